package importer

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// unitDirs are the folders in which systemd finds the system's units. A later folder overrides an
// earlier one.
var unitDirs = []string{"/lib/systemd/system", "/usr/lib/systemd/system", "/usr/local/lib/systemd/system", "/run/systemd/system", "/etc/systemd/system"}

// Locate returns the file to read for a path. That is the path itself or, for an instance such as
// postgresql@15-main.service that has no file of its own, its template.
func Locate(path string) string {
	if t := templateUnitName(path); !pathExists(path) && pathExists(t) {
		return t
	}
	return path
}

func templateUnitName(unit string) string {
	return cachedRegexp(`@[^/]*(\.service|\.timer)$`).ReplaceAllString(unit, "@$1")
}

// unit is a service, together with its timer and the drop-ins of both.
type unit struct {
	iniFile
	src  *source
	name string // with the instance, without .service
}

func loadUnit(src *source) (*unit, error) {
	file := strings.TrimSuffix(src.name, ".in")
	if m := cachedRegexp(`^# (/\S+\.(service|timer))\n`).FindStringSubmatch(src.text); m != nil && file == "" { // from systemctl cat
		file = filepath.Base(m[1])
	}
	u := &unit{src: src, name: fileStem(cmp.Or(file, cmp.Or(src.Name, "app")+".service"))}
	if err := u.parseUnitText("", src.text); err != nil {
		return nil, err
	}
	if prefix, instance, is := strings.Cut(u.name, "@"); is || src.Instance != "" {
		u.name = prefix + "@" + cmp.Or(src.Instance, instance, u.findOrAddSection("Install").takeSetting("DefaultInstance").textOrEmpty())
	}
	if err := u.loadDropIns(u.name + filepath.Ext(file)); err != nil {
		return nil, err
	}
	if timer := u.findOrAddSection("Timer"); len(timer.settings) > 0 && len(u.findOrAddSection("Service").settings) == 0 {
		service := u.expandSpecifiers(cmp.Or(timer.takeSetting("Unit").textOrEmpty(), u.name+".service"), new(notes))
		u.name = fileStem(service)
		if u.findUnitFile(service) == "" {
			return nil, fmt.Errorf("the timer starts %q, which is not in the same folder", service)
		}
		return u, u.loadWithDropIns(service)
	}
	if u.findUnitFile(u.name+".timer") != "" && filepath.Ext(file) == ".service" {
		return u, u.loadTimer()
	}
	return u, nil
}

// loadTimer reads the timer that has the name of the service, unless it starts another one.
func (u *unit) loadTimer() error {
	err := u.loadWithDropIns(u.name + ".timer")
	timer := u.findOrAddSection("Timer")
	if s := timer.takeSetting("Unit"); s != nil && u.expandSpecifiers(s.Text, new(notes)) != u.name+".service" {
		timer.settings = nil
	}
	return err
}

// searchDirs returns the folders that may have more files of the unit.
func (u *unit) searchDirs() []string {
	switch {
	case u.src.name == "":
		return nil
	case slices.Contains(unitDirs, u.src.dir):
		return unitDirs
	}
	return []string{u.src.dir}
}

// findUnitFile returns the file of another unit, or "". A masked unit has no file.
func (u *unit) findUnitFile(name string) string {
	for _, dir := range slices.Backward(u.searchDirs()) {
		if path := Locate(filepath.Join(dir, name)); pathExists(path) && !isMasked(path) {
			return path
		}
	}
	return ""
}

func isMasked(path string) bool {
	target, _ := os.Readlink(path)
	return target == os.DevNull
}

func (u *unit) loadWithDropIns(name string) error {
	if err := u.parseFile(u.findUnitFile(name)); err != nil {
		return err
	}
	return u.loadDropIns(name)
}

func (u *unit) loadDropIns(name string) error {
	files := make(map[string]string)
	for _, dir := range u.searchDirs() {
		for _, folder := range []string{templateUnitName(name) + ".d", name + ".d"} {
			entries, _ := os.ReadDir(filepath.Join(dir, folder)) // most units have none
			for _, e := range entries {
				files[e.Name()] = filepath.Join(dir, folder, e.Name())
			}
		}
	}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if filepath.Ext(file) != ".conf" || isMasked(files[file]) {
			continue
		}
		if err := u.parseFile(files[file]); err != nil {
			return err
		}
	}
	return nil
}

func (u *unit) parseFile(path string) error {
	text, err := u.src.readFile(path)
	if err != nil {
		return err
	}
	return u.parseUnitText(filepath.Base(path), text)
}

// parseUnitText reads the syntax of systemd.syntax(7).
func (u *unit) parseUnitText(file, text string) error {
	u.current = nil
	var parts []string
	first := 0
	for i, line := range strings.Split(text+"\n", "\n") {
		if isBlankOrComment(line, "#;") && (parts == nil || strings.TrimSpace(line) != "") {
			continue
		}
		if parts == nil {
			first = i + 1
		}
		line = strings.TrimRight(line, " \t")
		if (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 {
			parts = append(parts, line[:len(line)-1])
			continue
		}
		if _, err := u.addLine(strings.TrimSpace(strings.Join(append(parts, line), " ")), "=", file, first); err != nil {
			return err
		}
		parts = nil
	}
	return nil
}

// isUserUnit reports whether the unit is for systemd --user.
func (u *unit) isUserUnit() bool { return strings.HasSuffix(u.src.dir, "/systemd/user") }

// expandSpecifiers replaces specifiers such as %i. A specifier without a value stays, and is noted in n.
func (u *unit) expandSpecifiers(text string, n *notes) string {
	return cachedRegexp(`%[%A-Za-z]`).ReplaceAllStringFunc(text, func(specifier string) string {
		value, ok := u.specifierValues()[specifier[1]]
		switch {
		case !ok:
			n.noteSkipped(specifier, "its value depends on the machine; write it in its place")
		case strings.HasSuffix(u.name, "@") && strings.Contains("iIf", specifier[1:]):
			n.noteSkipped(specifier, "the unit is a template; import it with --instance NAME")
		default:
			return u.src.countExpansion(value)
		}
		return specifier
	})
}

func (u *unit) specifierValues() map[byte]string {
	prefix, instance, _ := strings.Cut(u.name, "@")
	last := prefix[strings.LastIndex(prefix, "-")+1:]
	values := map[byte]string{
		'%': "%", 'n': u.name + ".service", 'N': u.name, 'p': prefix, 'P': unescapeName(prefix), 'i': instance, 'I': unescapeName(instance),
		'j': last, 'J': unescapeName(last), 'f': "/" + unescapeName(cmp.Or(instance, prefix)), 'y': u.src.absPath(u.src.name), 'Y': u.src.dir,
		't': "/run", 'S': "/var/lib", 'C': "/var/cache", 'L': "/var/log", 'E': "/etc", 'D': "/usr/share", 'T': "/tmp", 'V': "/var/tmp",
		'u': "root", 'U': "0", 'g': "root", 'G': "0", 'h': "/root", 's': "/bin/sh",
	}
	if u.isUserUnit() {
		dir, uid, gid := os.Getenv("HOME"), fmt.Sprint(os.Getuid()), fmt.Sprint(os.Getgid())
		maps.Copy(values, map[byte]string{
			'u': currentUser(), 'U': uid, 'g': gid, 'G': gid, 'h': dir, 't': "/run/user/" + uid,
			'S': dir + "/.local/state", 'C': dir + "/.cache", 'L': dir + "/.local/state/log", 'E': dir + "/.config", 'D': dir + "/.local/share",
		})
	}
	return values
}

// unescapeName undoes systemd-escape(1).
func unescapeName(name string) string {
	words, _ := splitUnitWords(strings.ReplaceAll(name, "-", "/"))
	return strings.Join(words, " ")
}

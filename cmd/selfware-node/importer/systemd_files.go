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

// unitDirs are where systemd finds the units of the system; a later one overrides.
var unitDirs = []string{"/lib/systemd/system", "/usr/lib/systemd/system", "/usr/local/lib/systemd/system", "/run/systemd/system", "/etc/systemd/system"}

// Locate returns the file to read for a path: itself, or the template of an instance such as
// postgresql@15-main.service, which has no file.
func Locate(path string) string {
	if t := template(path); !exists(path) && exists(t) {
		return t
	}
	return path
}

func template(unit string) string {
	return pattern(`@[^/]*(\.service|\.timer)$`).ReplaceAllString(unit, "@$1")
}

// unit is a service, together with its timer and the drop-ins of both.
type unit struct {
	ini
	src  *source
	name string // with the instance, without .service
}

func loadUnit(src *source) (*unit, error) {
	file := strings.TrimSuffix(src.name, ".in")
	if m := pattern(`^# (/\S+\.(service|timer))\n`).FindStringSubmatch(src.text); m != nil && file == "" { // from systemctl cat
		file = filepath.Base(m[1])
	}
	u := &unit{src: src, name: stem(cmp.Or(file, cmp.Or(src.Name, "app")+".service"))}
	if err := u.parse("", src.text); err != nil {
		return nil, err
	}
	if prefix, instance, is := strings.Cut(u.name, "@"); is || src.Instance != "" {
		u.name = prefix + "@" + cmp.Or(src.Instance, instance, u.section("Install").take("DefaultInstance").text())
	}
	if err := u.loadDropIns(u.name + filepath.Ext(file)); err != nil {
		return nil, err
	}
	if timer := u.section("Timer"); len(timer.settings) > 0 && len(u.section("Service").settings) == 0 {
		service := u.expand(cmp.Or(timer.take("Unit").text(), u.name+".service"), new(notes))
		if u.name = stem(service); u.find(service) == "" {
			return nil, fmt.Errorf("the timer starts %q, which is not in the same folder", service)
		}
		return u, u.load(service)
	}
	if u.find(u.name+".timer") != "" && filepath.Ext(file) == ".service" {
		return u, u.loadTimer()
	}
	return u, nil
}

// loadTimer reads the timer that has the name of the service, unless it starts another one.
func (u *unit) loadTimer() error {
	err := u.load(u.name + ".timer")
	timer := u.section("Timer")
	if s := timer.take("Unit"); s != nil && u.expand(s.Text, new(notes)) != u.name+".service" {
		timer.settings = nil
	}
	return err
}

// dirs are the folders that may have more files of the unit.
func (u *unit) dirs() []string {
	switch {
	case u.src.name == "":
		return nil
	case slices.Contains(unitDirs, u.src.dir):
		return unitDirs
	}
	return []string{u.src.dir}
}

// find returns the file of another unit, or "". A masked unit has none.
func (u *unit) find(name string) string {
	for _, dir := range slices.Backward(u.dirs()) {
		if path := Locate(filepath.Join(dir, name)); exists(path) && !isMasked(path) {
			return path
		}
	}
	return ""
}

func isMasked(path string) bool {
	target, _ := os.Readlink(path)
	return target == os.DevNull
}

func (u *unit) load(name string) error {
	if err := u.parseFile(u.find(name)); err != nil {
		return err
	}
	return u.loadDropIns(name)
}

func (u *unit) loadDropIns(name string) error {
	files := make(map[string]string)
	for _, dir := range u.dirs() {
		for _, folder := range []string{template(name) + ".d", name + ".d"} {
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
	text, err := u.src.read(path)
	if err != nil {
		return err
	}
	return u.parse(filepath.Base(path), text)
}

// parse reads the syntax of systemd.syntax(7).
func (u *unit) parse(file, text string) error {
	u.current = nil
	var parts []string
	first := 0
	for i, line := range strings.Split(text+"\n", "\n") {
		if isComment(line, "#;") && (parts == nil || strings.TrimSpace(line) != "") {
			continue
		}
		if parts == nil {
			first = i + 1
		}
		if line = strings.TrimRight(line, " \t"); (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 {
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

// isOfUser tells whether the unit is one for systemd --user.
func (u *unit) isOfUser() bool { return strings.HasSuffix(u.src.dir, "/systemd/user") }

// expand replaces specifiers such as %i. One without a value stays, and is named in n.
func (u *unit) expand(text string, n *notes) string {
	return pattern(`%[%A-Za-z]`).ReplaceAllStringFunc(text, func(specifier string) string {
		value, ok := u.specifiers()[specifier[1]]
		switch {
		case !ok:
			n.skip(specifier, "its value depends on the machine; write it in its place")
		case strings.HasSuffix(u.name, "@") && strings.Contains("iIf", specifier[1:]):
			n.skip(specifier, "the unit is a template; import it with --instance NAME")
		default:
			return u.src.insert(value)
		}
		return specifier
	})
}

func (u *unit) specifiers() map[byte]string {
	prefix, instance, _ := strings.Cut(u.name, "@")
	last := prefix[strings.LastIndex(prefix, "-")+1:]
	values := map[byte]string{
		'%': "%", 'n': u.name + ".service", 'N': u.name, 'p': prefix, 'P': unescapeName(prefix), 'i': instance, 'I': unescapeName(instance),
		'j': last, 'J': unescapeName(last), 'f': "/" + unescapeName(cmp.Or(instance, prefix)), 'y': u.src.path(u.src.name), 'Y': u.src.dir,
		't': "/run", 'S': "/var/lib", 'C': "/var/cache", 'L': "/var/log", 'E': "/etc", 'D': "/usr/share", 'T': "/tmp", 'V': "/var/tmp",
		'u': "root", 'U': "0", 'g': "root", 'G': "0", 'h': "/root", 's': "/bin/sh",
	}
	if u.isOfUser() {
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
	words, _ := unitWords(strings.ReplaceAll(name, "-", "/"))
	return strings.Join(words, " ")
}

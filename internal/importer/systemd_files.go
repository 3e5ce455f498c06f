package importer

import (
	"cmp"
	"fmt"
	"maps"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
)

// unit is a service, together with its timer and the drop-ins of both.
type unit struct {
	iniFile
	src    *source
	notes  *notes // the comments at the top of the tree file
	search unitSearch
	id     string     // the name by which the service was imported, with the instance, without .service
	name   string     // the same as id, unless that is an alias
	path   string     // the file of the service
	owner  *user.User // set if the unit is for this user's systemd --user
	// isSystem is set if the unit is known to be for the system's systemd. That is not known of a file in
	// an ordinary folder.
	isSystem bool
}

// loadUnit reads the files that systemd would read for the source.
func loadUnit(src *source, n *notes) (*unit, error) {
	u := &unit{src: src, notes: n, path: src.absPath(src.name)}
	file := u.chooseSearchPath()
	u.id = fileStem(cmp.Or(file, cmp.Or(src.Name, "app")+".service"))
	if prefix, instance, is := strings.Cut(u.id, "@"); is || src.Instance != "" {
		u.id = prefix + "@" + cmp.Or(src.Instance, instance, u.readDefaultInstance())
	}
	u.name = u.id
	if err := u.loadSource(u.id + filepath.Ext(file)); err != nil {
		return nil, err
	}
	if strings.Contains(u.id, "@") {
		u.findOrAddSection("Install").takeSetting("DefaultInstance")
	}
	var err error
	if len(u.findOrAddSection("Timer").settings) > 0 && len(u.findOrAddSection("Service").settings) == 0 {
		err = u.loadServiceOfTimer()
	} else if filepath.Ext(file) == ".service" {
		err = u.loadTimerOfService()
	}
	u.guessOwner()
	return u, err
}

// chooseSearchPath decides where the other files of the unit are, and returns the unit's file name. The
// name is empty if it is not known.
func (u *unit) chooseSearchPath() (file string) {
	dir, file := u.src.dir, strings.TrimSuffix(u.src.name, ".in")
	if m := cachedRegexp(`^# (/\S+\.(service|timer))\n`).FindStringSubmatch(u.src.text); m != nil {
		// This may be the output of systemctl cat, which has all files of the unit and names each.
		original := searchForDir(filepath.Dir(m[1]))
		u.owner, u.isSystem = original.owner, original.isSystem
		if file == "" {
			return filepath.Base(m[1])
		}
	}
	switch {
	case file == "":
		return ""
	case matchesRegexp(startingDirPattern, dir):
		dir = filepath.Dir(dir)
	case isDropInPath(u.path):
		dir, file = filepath.Dir(dir), strings.TrimSuffix(filepath.Base(dir), ".d")
	}
	u.search = searchForDir(dir)
	if !u.search.isInstalled() {
		u.lookForInstalledUnit(dir, file)
	}
	if u.search.isInstalled() {
		u.owner, u.isSystem = u.search.owner, u.search.isSystem
	}
	return file
}

func isDropInPath(path string) bool {
	return matchesRegexp(`[^-]\.(service|timer)\.d/[^/]+\.conf$`, path)
}

// lookForInstalledUnit is for a file outside systemd's folders. If systemd uses that file through a link,
// its search path applies. If systemd has another file of the same name, a comment says so.
func (u *unit) lookForInstalledUnit(dir, file string) {
	for _, search := range []unitSearch{systemSearch(""), userSearch("", lookupAccount(importingUID()))} {
		installed := search.findUnit(file).path
		if isSameFile(installed, Locate(filepath.Join(dir, file))) {
			u.search = search
			return
		}
		if installed != "" {
			u.notes.addRemark("This machine also has %s, which was not read. To convert what systemd runs here, import that file.", installed)
		}
	}
}

// readDefaultInstance returns the DefaultInstance= of the source.
func (u *unit) readDefaultInstance() string {
	scratch := unit{notes: new(notes)}
	if scratch.parseUnitText("", u.src.text) != nil {
		return "" // the caller parses the text again, and reports the error
	}
	return scratch.findOrAddSection("Install").takeSetting("DefaultInstance").textOrEmpty()
}

// loadSource reads the source, or the file that overrides it, and then the drop-ins.
func (u *unit) loadSource(name string) error {
	found := u.search.findUnit(name)
	u.name = fileStem(found.name)
	isDropIn := isDropInPath(u.path)
	switch {
	case isDropIn && found.path != "":
		u.notes.addRemark("It is a drop-in, so its unit was read from %s.", found.path)
	case isDropIn:
		return fmt.Errorf("it is a drop-in of %q, which was not found; import the unit itself", name)
	case found.path == "" || strings.HasSuffix(u.src.name, ".in") || isSameFile(found.path, Locate(u.path)):
		if err := u.parseUnitText("", u.src.text); err != nil {
			return err
		}
		return u.loadDropIns(found)
	default:
		u.notes.addRemark("systemd uses %s in place of this file, so that was read.", found.path)
	}
	u.path = found.path
	return u.loadWithDropIns(found)
}

// loadServiceOfTimer reads the service that the timer starts.
func (u *unit) loadServiceOfTimer() error {
	service := u.expandSpecifiers(cmp.Or(u.findOrAddSection("Timer").takeSetting("Unit").textOrEmpty(), u.name+".service"), new(notes))
	found := u.search.findUnit(service)
	if found.path == "" {
		return fmt.Errorf("the timer starts %q, which is not in the same folder", service)
	}
	u.id, u.name, u.path = fileStem(service), fileStem(found.name), found.path
	return u.loadWithDropIns(found)
}

// loadTimerOfService reads the timer that has the name of the service, unless it starts another service.
func (u *unit) loadTimerOfService() error {
	found := u.search.findUnit(u.name + ".timer")
	if found.path == "" {
		return nil
	}
	err := u.loadWithDropIns(found)
	timer := u.findOrAddSection("Timer")
	if s := timer.takeSetting("Unit"); s != nil && u.expandSpecifiers(s.Text, new(notes)) != u.name+".service" {
		timer.settings = nil
	}
	return err
}

func (u *unit) loadWithDropIns(found unitFile) error {
	if err := u.parseFile(found.path); err != nil {
		return err
	}
	return u.loadDropIns(found)
}

func (u *unit) loadDropIns(found unitFile) error {
	if found.maskedBy != "" {
		u.notes.addRemark("%s is masked by %s, so systemd does not start it. The tree starts it all the same.", found.name, found.maskedBy)
	}
	paths, err := u.search.findDropIns(found.name)
	if err != nil {
		return err
	}
	for _, path := range paths {
		u.notes.addRemark("Includes the drop-in %s.", path)
		if err := u.parseFile(path); err != nil {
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
		if endsWithBackslash(line) {
			parts = append(parts, line[:len(line)-1])
			continue
		}
		if endsWithBackslash(strings.TrimRight(line, " \t")) {
			u.notes.addRemark("A space follows the backslash at the end of %s, so systemd does not continue that line.", formatPosition(file, i+1))
		}
		if err := u.addUnitLine(strings.TrimSpace(strings.Join(append(parts, line), " ")), file, first); err != nil {
			return err
		}
		parts = nil
	}
	return nil
}

// endsWithBackslash reports whether the last character of a line is a backslash that is not escaped.
func endsWithBackslash(line string) bool { return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 }

// addUnitLine adds a section header or a setting. As in systemd, other lines in a section are ignored.
func (u *unit) addUnitLine(line, file string, number int) error {
	switch {
	case line == "":
		return nil
	case strings.HasPrefix(line, ".include"):
		return fmt.Errorf("%s: systemd no longer supports .include; move the settings into a drop-in", formatPosition(file, number))
	case u.current != nil && line[0] != '[' && !strings.Contains(line, "=") && len(u.notes.skipped) < maxSettings:
		u.notes.noteSkipped(formatPosition(file, number), "it has no =, so systemd ignores it too")
		return nil
	}
	_, err := u.addLine(line, "=", file, number)
	return err
}

// guessOwner makes a unit belong to the importing user if it is not installed, names no user, and has
// settings that are typical of systemd --user.
func (u *unit) guessOwner() {
	service := u.findOrAddSection("Service")
	if u.owner != nil || u.isSystem || service.peekSetting("User", "DynamicUser") != nil {
		return
	}
	for _, s := range slices.Concat(service.settings, u.findOrAddSection("Unit").settings, u.findOrAddSection("Install").settings) {
		usesHome := strings.Contains(strings.ReplaceAll(s.Text, "%%", ""), "%h")
		if usesHome || s.Key == "WantedBy" && strings.Contains(s.Text, "default.target") || strings.Contains(s.Text, "graphical-session") {
			u.owner = lookupAccount(importingUID())
			u.notes.addRemark("%v suggests a unit for systemd --user. If it is a system unit, add User=root to it and import it again.", s)
			return
		}
	}
}

// startsAtBoot reports whether another unit, such as multi-user.target, starts the unit or would do so once it is enabled.
func (u *unit) startsAtBoot() bool {
	for _, key := range []string{"WantedBy", "RequiredBy", "UpheldBy"} {
		if u.findOrAddSection("Install").peekSetting(key).textOrEmpty() != "" {
			return true
		}
	}
	return u.search.hasStartingLink(u.id + ".service")
}

// isUserUnit reports whether the unit is for systemd --user.
func (u *unit) isUserUnit() bool { return u.owner != nil }

// lacksInstance reports whether %i has no known value: the unit is a template, or its name is not known.
func (u *unit) lacksInstance() bool {
	return strings.HasSuffix(u.name, "@") || u.src.name == "" && !strings.Contains(u.name, "@")
}

// expandSpecifiers replaces specifiers such as %i. A specifier without a value stays, and is noted in n.
func (u *unit) expandSpecifiers(text string, n *notes) string {
	return cachedRegexp(`%[%A-Za-z]`).ReplaceAllStringFunc(text, func(specifier string) string {
		value, ok := u.specifierValues()[specifier[1]]
		switch {
		case !ok:
			n.noteSkipped(specifier, "its value depends on the machine; write it in its place")
		case u.lacksInstance() && strings.Contains("iIf", specifier[1:]):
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
		'j': last, 'J': unescapeName(last), 'f': "/" + unescapeName(cmp.Or(instance, prefix)), 'y': u.path, 'Y': u.src.dir,
		't': "/run", 'S': "/var/lib", 'C': "/var/cache", 'L': "/var/log", 'E': "/etc", 'D': "/usr/share", 'T': "/tmp", 'V': "/var/tmp",
		'u': "root", 'U': "0", 'g': "root", 'G': "0", 'h': "/root", 's': "/bin/sh",
	}
	if u.src.name != "" {
		values['Y'] = filepath.Dir(u.path)
	}
	if !u.isUserUnit() {
		return values
	}
	home := u.owner.HomeDir
	maps.Copy(values, map[byte]string{
		'u': u.owner.Username, 'U': u.owner.Uid, 'g': u.owner.Gid, 'G': u.owner.Gid, 'h': home, 't': "/run/user/" + u.owner.Uid,
		'S': home + "/.local/state", 'C': home + "/.cache", 'L': home + "/.local/state/log", 'E': home + "/.config", 'D': home + "/.local/share",
	})
	if u.hasStateInConfig() {
		values['S'], values['L'] = home+"/.config", home+"/.config/log"
	}
	if home == "" {
		maps.DeleteFunc(values, func(specifier byte, _ string) bool { return strings.IndexByte("hSCLED", specifier) >= 0 })
	}
	return values
}

// hasStateInConfig reports whether the StateDirectory of a user's unit exists only in ~/.config, where an older systemd
// such as version 252 creates it.
func (u *unit) hasStateInConfig() bool {
	_, instance, _ := strings.Cut(u.name, "@")
	text := strings.NewReplacer("%i", instance, "%N", u.name).Replace(u.findOrAddSection("Service").peekSetting("StateDirectory").textOrEmpty())
	name, _, _ := strings.Cut(text, " ")
	return name != "" && pathExists(filepath.Join(u.owner.HomeDir, ".config", name)) && !pathExists(filepath.Join(u.owner.HomeDir, ".local/state", name))
}

// unescapeName undoes systemd-escape(1).
func unescapeName(name string) string {
	words, _ := splitUnitWords(strings.ReplaceAll(name, "-", "/"))
	return strings.Join(words, " ")
}

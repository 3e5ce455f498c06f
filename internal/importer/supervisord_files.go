package importer

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// This file reads the files of a supervisord configuration.

// loadSupervisord reads the source and the files that it includes. If the source is itself included by
// a main file, the programs of the source get the settings that they have in that configuration.
func loadSupervisord(src *source, d *draft) (*supervisord, error) {
	conf := &supervisord{src: src, d: d}
	if err := conf.parseINI("", src.text); err != nil {
		return nil, err
	}
	var err error
	if whole, main := conf.findMainFile(); whole != nil {
		d.addRemark("%s includes this file, so its settings apply too.", main)
		conf.replaceWithPartOf(whole, main)
	} else {
		err = conf.readIncludes(src.dir)
	}
	conf.applyDefaults()
	return conf, cmp.Or(err, src.checkSizeLimits())
}

// findMainFile looks for a main file that includes the source, in the folders above the source and in
// supervisord's usual places. It returns that file's sections and its path, or nil.
func (conf *supervisord) findMainFile() (*supervisord, string) {
	src := conf.src
	if src.name == "" || slices.ContainsFunc(conf.sections, func(sec *section) bool { return sec.name == "supervisord" }) {
		return nil, ""
	}
	own := src.absPath(src.name)
	for _, dir := range []string{src.dir, src.absPath(".."), src.absPath("../.."), "/etc", "/etc/supervisor"} {
		path := filepath.Join(dir, "supervisord.conf")
		if !pathExists(path) || isSameFile(path, own) {
			continue
		}
		whole := &supervisord{src: src, d: new(draft)}
		if err := whole.parseFile(path); err != nil {
			conf.d.noteSkipped("the settings of "+path+", which may include this file", err.Error())
		} else if slices.ContainsFunc(whole.findIncludes(dir), func(file string) bool { return isSameFile(file, own) }) {
			return whole, path
		}
	}
	return nil, ""
}

// replaceWithPartOf reads the whole configuration of a main file, and keeps what concerns the sections
// that conf has: those sections, the groups of their programs, and what programs inherit.
func (conf *supervisord) replaceWithPartOf(whole *supervisord, main string) {
	own := conf.src.absPath(conf.src.name)
	for _, file := range whole.findIncludes(filepath.Dir(main)) {
		if err := whole.parseFile(file); err != nil {
			conf.d.noteSkipped("the settings of "+file+", which may affect this file", err.Error())
		}
	}
	isOwn := make(map[string]bool)
	for _, sec := range conf.sections {
		isOwn[sec.name] = true
	}
	var kept []*section
	for _, sec := range whole.sections {
		programs := strings.Split(sec.peekSetting("programs").textOrEmpty(), ",")
		isOwnGroup := slices.ContainsFunc(programs, func(name string) bool { return isOwn["program:"+strings.TrimSpace(name)] })
		if !isOwn[sec.name] && !isOwnGroup && sec.name != "DEFAULT" && sec.name != "supervisord" {
			continue
		}
		kept = append(kept, sec)
		for _, s := range sec.settings {
			s.taken = s.taken || sec.name == "supervisord" // they need no comment in every included file
			if s.file == own {
				s.file = ""
			}
		}
	}
	conf.sections = kept
}

// applyDefaults gives every section the settings of [DEFAULT] that it does not have itself.
func (conf *supervisord) applyDefaults() {
	defaults := conf.findOrAddSection("DEFAULT")
	conf.findOrAddSection("supervisord")
	conf.sections = slices.DeleteFunc(conf.sections, func(sec *section) bool { return sec == defaults })
	for _, sec := range conf.sections {
		if !conf.src.countCopies(len(defaults.settings)) {
			return
		}
		var added []*setting
		for _, s := range defaults.settings {
			if sec.peekSetting(s.Key) == nil {
				// If the setting is not carried over, the comment at each program is enough.
				added = append(added, &setting{Value: s.Value, file: s.file, taken: true})
			}
		}
		sec.settings = append(added, sec.settings...)
	}
}

func (conf *supervisord) parseFile(path string) error {
	text, err := conf.src.readFile(path)
	if err != nil {
		return err
	}
	return conf.parseINI(path, text)
}

// parseINI reads the syntax of Python's configparser. A line that is indented further continues a value,
// text after a section's header is ignored, and a repeated key replaces the earlier one.
func (conf *supervisord) parseINI(file, text string) (err error) {
	conf.current = nil
	var last *setting
	var value strings.Builder
	depth := 0
	for i, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == "" {
			value.WriteString("\n")
		}
		if isBlankOrComment(line, "#;") {
			continue
		}
		indent := len(line) - len(strings.TrimLeft(line, " \t"))
		line = strings.TrimSpace(cachedRegexp(`\s[;#].*`).ReplaceAllString(line, ""))
		if last != nil && indent > depth {
			value.WriteString("\n" + line)
			last.Text = strings.TrimSpace(value.String())
			continue
		}
		line = cmp.Or(cachedRegexp(`^\[.+\]`).FindString(line), line)
		if last, err = conf.addLine(line, "=:", file, i+1); err != nil {
			return err
		}
		if last != nil {
			last.Key, depth = strings.ToLower(last.Key), indent
			conf.current.settings = slices.DeleteFunc(conf.current.settings, func(s *setting) bool { return s != last && s.Key == last.Key })
			value.Reset()
			value.WriteString(last.Text)
		}
	}
	return nil
}

// readIncludes reads the files listed in [include]. As in supervisord, they cannot include other files.
// dir is the folder of the main file.
func (conf *supervisord) readIncludes(dir string) error {
	for _, file := range conf.findIncludes(dir) {
		if err := conf.parseFile(file); err != nil {
			return err
		}
	}
	return nil
}

// findIncludes returns the files that [include] lists, in the order in which supervisord reads them.
func (conf *supervisord) findIncludes(dir string) (files []string) {
	s := conf.findOrAddSection("include").takeSetting("files")
	host, _ := os.Hostname() // without it, the pattern matches nothing, which is noted
	patterns := conf.expandVariables(s.textOrEmpty(), map[string]any{"here": dir, "host_node_name": host}, &conf.d.notes)
	for pattern := range strings.FieldsSeq(patterns) {
		matches := globAsPython(dir, pattern)
		if len(matches) == 0 {
			conf.d.noteSkipped("[include] "+s.String(), "no file here matches "+pattern)
		}
		files = append(files, matches...)
	}
	return files
}

// globAsPython returns the files that match a pattern, which may be relative to dir. As in Python, [!a]
// excludes a character, and a wildcard does not match the dot at the start of a name.
func globAsPython(dir, pattern string) []string {
	pattern = joinUnlessAbs(cachedRegexp(`[*?[\\]`).ReplaceAllString(dir, `\$0`), strings.ReplaceAll(pattern, "[!", "[^"))
	matches, _ := filepath.Glob(pattern) // a malformed pattern matches nothing
	wanted := strings.Split(filepath.Clean(pattern), "/")
	matches = slices.DeleteFunc(matches, func(path string) bool {
		for i, name := range strings.Split(filepath.Clean(path), "/") {
			if i < len(wanted) && strings.HasPrefix(name, ".") && !strings.HasPrefix(wanted[i], ".") {
				return true
			}
		}
		return false
	})
	slices.Sort(matches)
	return matches
}

package importer

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

var supervisordReasons = []skipReason{
	{"process_name numprocs_start", "a child has the name of its section, and instances count from 1"},
	{"priority", "it sets the order of the children, but they do not wait for each other; see strategy"},
	{"stopasgroup killasgroup", stopsWholeGroup},
	{"redirect_stderr stderr_*", oneStream},
	{"*_capture_maxbytes *_events_enabled serverurl", "the events and the API of supervisord are not available"},
	{"stdout_logfile_*", "the node rotates only its own log files"},
	{"stdout_*", nodeKeepsLog},
	{"exitcodes", "the program restarts after every exit"},
	{"startretries", "the program is not restarted"},
	{"autostart autorestart", badValue},
}

// supervisord is a configuration with the files that it includes.
type supervisord struct {
	iniFile
	src *source
	d   *draft
}

func fromSupervisord(src *source, d *draft) error {
	conf := &supervisord{src: src, d: d}
	if err := conf.parseINI("", src.text); err != nil {
		return err
	}
	if err := conf.readIncludes(); err != nil {
		return err
	}
	groups := conf.groupsByProgram()
	conf.findOrAddSection("supervisord").takeSettings("environment", "user", "umask", "directory") // programs inherit them
	slices.SortStableFunc(conf.sections, func(a, b *section) int {
		return cmp.Or(sectionPriority(cmp.Or(groups[a.name], a))-sectionPriority(cmp.Or(groups[b.name], b)), sectionPriority(a)-sectionPriority(b))
	})
	for _, sec := range conf.sections {
		why := "it only affects supervisord itself"
		switch kind, name, _ := strings.Cut(sec.name, ":"); kind {
		case "program":
			conf.convertProgram(sec, name, strings.TrimPrefix(cmp.Or(groups[sec.name], &section{}).name, "group:"))
			continue
		case "group":
			sec.noteUntakenSettings(&d.notes, supervisordReasons)
			continue
		case "eventlistener":
			why = "it needs the events of supervisord; see selfware-node events"
		case "fcgi-program":
			why = "it needs a socket from supervisord; run it with spawn-fcgi -n"
		}
		sec.noteUntakenSettings(&d.notes, []skipReason{{"*", "[" + sec.name + "]: " + why}})
	}
	d.setDefaultUser("supervisord", strings.HasPrefix(src.dir+"/", "/etc/"))
	return nil
}

func sectionPriority(sec *section) int {
	n, err := strconv.ParseInt(sec.peekSetting("priority").textOrEmpty(), 10, 32)
	if err != nil {
		return 999
	}
	return int(n)
}

// parseINI reads the syntax of Python's configparser, in which a line that is indented further continues
// a value.
func (conf *supervisord) parseINI(file, text string) (err error) {
	conf.current = nil
	var last *setting
	var value strings.Builder
	depth := 0
	for i, line := range strings.Split(text, "\n") {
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
		if last, err = conf.addLine(line, "=:", file, i+1); err != nil {
			return err
		}
		if last != nil {
			last.Key, depth = strings.ToLower(last.Key), indent
			value.Reset()
			value.WriteString(last.Text)
		}
	}
	return nil
}

// readIncludes reads the files listed in [include]. As in supervisord, they cannot include other files.
func (conf *supervisord) readIncludes() error {
	s := conf.findOrAddSection("include").takeSetting("files")
	for glob := range strings.FieldsSeq(s.textOrEmpty()) {
		files, _ := filepath.Glob(conf.src.absPath(conf.expandVariables(glob, map[string]any{"here": conf.src.dir}, &conf.d.notes)))
		if len(files) == 0 {
			conf.d.noteSkipped("[include] "+s.String(), "no file here matches "+glob)
		}
		for _, file := range files {
			text, err := conf.src.readFile(file)
			if err == nil {
				err = conf.parseINI(file, text)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// groupsByProgram maps the section name of each program in a group to the section of its group.
func (conf *supervisord) groupsByProgram() map[string]*section {
	groups := make(map[string]*section)
	for _, sec := range conf.sections {
		if strings.HasPrefix(sec.name, "group:") {
			for name := range strings.SplitSeq(sec.takeSetting("programs").textOrEmpty(), ",") {
				groups["program:"+strings.TrimSpace(name)] = sec
			}
		}
	}
	return groups
}

// expandVariables replaces %(name)s and %(name)02d. A reference without a value stays, and is noted in
// n.
func (conf *supervisord) expandVariables(text string, values map[string]any, n *notes) string {
	re := cachedRegexp(`%%|%\((\w+)\)(-?\d{0,2})[sd]`)
	return re.ReplaceAllStringFunc(text, func(ref string) string {
		if ref == "%%" {
			return "%"
		}
		m := re.FindStringSubmatch(ref)
		value, ok := values[m[1]]
		if name, isEnv := strings.CutPrefix(m[1], "ENV_"); isEnv && !ok {
			value, ok = os.LookupEnv(name)
			if ok {
				n.addRemark("%s has the value that it had during the import.", ref)
			}
		}
		if !ok {
			n.noteSkipped(ref, "it had no value during the import; write one in its place")
			return ref
		}
		return conf.src.countExpansion(fmt.Sprintf("%"+m[2]+"v", value))
	})
}

// convertProgram turns a section into one child with replicas, or into a child for each process if their
// settings depend on process_num.
func (conf *supervisord) convertProgram(sec *section, name, group string) {
	values := map[string]any{"program_name": name, "group_name": cmp.Or(group, name), "process_num": 0, "numprocs": 1}
	var scratch child
	first := conf.expandSettings(sec, values, &scratch)
	count := parseSettingOr(&scratch, first.takeSetting("numprocs"), parseCount, 1)
	start, _ := parseCount(first.takeSetting("numprocs_start").textOrEmpty())
	differ := slices.ContainsFunc(sec.settings, func(s *setting) bool { return s.Key != "process_name" && strings.Contains(s.Text, "%(process_num)") })
	for i := 0; (i == 0 || differ && i < count) && len(conf.d.children) <= maxPrograms && conf.src.checkSizeLimits() == nil; i++ {
		c := conf.d.addChild(name)
		c.skipped = slices.Clone(scratch.skipped)
		if group != "" {
			c.group = toIdentifier(group)
		}
		values["process_num"], values["numprocs"] = start+i, count
		own := conf.expandSettings(sec, values, c)
		if s := own.takeSetting("numprocs"); differ && count > 0 {
			own.takeSetting("numprocs_start")
			c.id = cmp.Or(own.takeSetting("process_name").textOrEmpty(), name)
		} else {
			c.setReplicas(count, s)
		}
		conf.convertProcess(own, c)
		conf.convertLogging(own, c)
		convertSupervisordRestarts(own, c)
		own.noteUntakenSettings(&c.notes, supervisordReasons)
	}
}

// expandSettings returns the settings of one process with their variables expanded. The inherited
// settings come first.
func (conf *supervisord) expandSettings(sec *section, values map[string]any, c *child) *section {
	own := new(section)
	inherited := slices.DeleteFunc(slices.Clone(conf.findOrAddSection("supervisord").settings), func(s *setting) bool { return !s.taken })
	for i, s := range slices.Concat(inherited, sec.settings) {
		values["here"] = conf.src.absPath(filepath.Dir(s.file))
		expanded := &setting{Value: s.Value, file: s.file}
		conf.src.countExpansion(s.String())
		expanded.Text = conf.expandVariables(conf.src.countExpansion(s.Text), values, &c.notes)
		own.settings = append(own.settings, expanded)
		if i < len(inherited) && s.Key == "environment" {
			for _, v := range parseSupervisordEnv(expanded, c) {
				values["ENV_"+v[0]] = v[1]
			}
		}
	}
	return own
}

// parseSupervisordEnv parses A="1",B=2 into names and values.
func parseSupervisordEnv(s *setting, c *child) (vars [][2]string) {
	const pair = `([\w.-]+)\s*=[ \t]*(?:"([^"]*)"|'([^']*)'|([^,\n"']*))[\s,]*`
	if !matchesRegexp(`^(`+pair+`)*$`, s.Text) {
		c.noteSkipped(s, `it is not NAME="value",NAME="value"`)
		return nil
	}
	for _, m := range cachedRegexp(pair).FindAllStringSubmatch(s.Text, -1) {
		vars = append(vars, [2]string{m[1], m[2] + m[3] + strings.TrimSpace(m[4])})
	}
	return vars
}

func (conf *supervisord) convertProcess(sec *section, c *child) {
	command := sec.takeSetting("command")
	if command == nil {
		c.leftOutBecause = "it has no command"
	}
	c.setKey("run", yamlList(c.commandWords(command)), command)
	c.setFromSetting("dir", sec.takeSetting("directory"), func(dir string) (string, bool) { return asText(conf.src.absPath(dir)) })
	c.setFromSetting("user", sec.takeSetting("user"), asText)
	c.setFromSetting("umask", sec.takeSetting("umask"), asUmask)
	for _, s := range sec.takeSettings("environment") {
		for _, v := range parseSupervisordEnv(s, c) {
			c.setEnv(v[0], v[1], s)
		}
	}
	c.setFromSetting("stop_signal", sec.takeSetting("stopsignal"), asSignal)
	c.setFromSetting("grace", sec.takeSetting("stopwaitsecs"), asSeconds)
	sec.takeIfMatches("stopasgroup", truePattern)
	sec.takeIfMatches("killasgroup", truePattern)
}

func (conf *supervisord) convertLogging(sec *section, c *child) {
	merged := sec.takeEnabled("redirect_stderr")
	if merged {
		c.setKey("log.merge", "true", sec.peekSetting("redirect_stderr"))
	}
	switch file := sec.peekSetting("stdout_logfile"); {
	case sec.takeEnabled("stdout_syslog") || sec.takeIfMatches("stdout_logfile", "syslog"):
		c.setKey("log.to", "syslog", file)
	case matchesRegexp(`^(?i:none|/dev/null)$`, file.textOrEmpty()):
		if merged { // otherwise stderr must still be kept
			c.setKey("log.to", "none", sec.takeSetting("stdout_logfile"))
		}
	case file.textOrEmpty() != "" && !sec.takeIfMatches("stdout_logfile", "auto"):
		c.logToFile(conf.src.absPath(file.Text), sec.takeSetting("stdout_logfile"))
	default:
		c.setFromSetting("log.max_size", sec.takeSetting("stdout_logfile_maxbytes"), asBytes)
		c.setFromSetting("log.keep", sec.takeSetting("stdout_logfile_backups"), asCount)
	}
}

func convertSupervisordRestarts(sec *section, c *child) {
	c.dormant = sec.takeDisabled("autostart") || c.dormant
	c.setKey("min_uptime", "1s", nil)
	c.setFromSetting("min_uptime", sec.takeSetting("startsecs"), asSeconds)
	restart := "transient"
	switch {
	case sec.takeIfMatches("autorestart", "unexpected"):
	case sec.takeIfMatches("autorestart", truePattern):
		restart = "permanent"
	case sec.takeIfMatches("autorestart", falsePattern):
		restart = "temporary"
	}
	c.setKey("restart_type", restart, nil)
	if restart != "permanent" {
		c.setFromSetting("finish_on", sec.takeSetting("exitcodes"), func(s string) (string, bool) {
			codes := mapStrings(mapStrings(strings.Split(s, ","), strings.TrimSpace), convertExitStatus)
			if !slices.Contains(codes, "0") {
				c.addRemark("Exit code 0 counts as success, although exitcodes does not list it.")
			}
			return "[" + strings.Join(codes, ", ") + "]", true
		})
	}
	if restart != "temporary" { // supervisord counts only failed starts, and always restarts after later crashes
		c.setFromSetting("max_restarts", sec.takeSetting("startretries"), asCount)
		c.neverGiveUp()
	}
}

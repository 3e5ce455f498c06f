package importer

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

var supervisordReasons = []reason{
	{"process_name numprocs_start", "a child has the name of its section, and instances count from 1"},
	{"priority", "it gives the order of the children, but none waits for another; see strategy"},
	{"stopasgroup killasgroup", wholeGroup},
	{"redirect_stderr stderr_*", oneStream},
	{"*_capture_maxbytes *_events_enabled serverurl", "there are no events and no API of supervisord"},
	{"stdout_logfile_*", "the node rotates only its own log files"},
	{"stdout_*", nodeKeepsLog},
	{"exitcodes", "the program restarts after every exit"},
	{"startretries", "the program is not restarted"},
	{"autostart autorestart", badValue},
}

// supervisord is a configuration with the files that it includes.
type supervisord struct {
	ini
	src *source
	d   *draft
}

func fromSupervisord(src *source, d *draft) error {
	conf := &supervisord{src: src, d: d}
	if err := conf.parse("", src.text); err != nil {
		return err
	}
	if err := conf.include(); err != nil {
		return err
	}
	groups := conf.groups()
	conf.section("supervisord").takeAll("environment", "user", "umask", "directory") // programs inherit them
	slices.SortStableFunc(conf.sections, func(a, b *section) int {
		return cmp.Or(priority(cmp.Or(groups[a.name], a))-priority(cmp.Or(groups[b.name], b)), priority(a)-priority(b))
	})
	for _, sec := range conf.sections {
		why := "it only concerns supervisord itself"
		switch kind, name, _ := strings.Cut(sec.name, ":"); kind {
		case "program":
			conf.program(sec, name, strings.TrimPrefix(cmp.Or(groups[sec.name], &section{}).name, "group:"))
			continue
		case "group":
			sec.skipRest(&d.notes, supervisordReasons)
			continue
		case "eventlistener":
			why = "it needs the events of supervisord; see selfware-node events"
		case "fcgi-program":
			why = "it needs a socket from supervisord; run it with spawn-fcgi -n"
		}
		sec.skipRest(&d.notes, []reason{{"*", "[" + sec.name + "]: " + why}})
	}
	return nil
}

func priority(sec *section) int {
	n, err := strconv.ParseInt(sec.peek("priority").text(), 10, 32)
	if err != nil {
		return 999
	}
	return int(n)
}

// parse reads the syntax of Python's configparser: a line that is indented further continues a value.
func (conf *supervisord) parse(file, text string) (err error) {
	conf.current = nil
	var last *setting
	var value strings.Builder
	depth := 0
	for i, line := range strings.Split(text, "\n") {
		if isComment(line, "#;") {
			continue
		}
		indent := len(line) - len(strings.TrimLeft(line, " \t"))
		line = strings.TrimSpace(pattern(`\s[;#].*`).ReplaceAllString(line, ""))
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

// include reads the files of [include]. As for supervisord, they cannot include others.
func (conf *supervisord) include() error {
	s := conf.section("include").take("files")
	for glob := range strings.FieldsSeq(s.text()) {
		files, _ := filepath.Glob(conf.src.path(conf.expand(glob, map[string]any{"here": conf.src.dir}, &conf.d.notes)))
		if len(files) == 0 {
			conf.d.skip("[include] "+s.String(), "no file here matches "+glob)
		}
		for _, file := range files {
			text, err := conf.src.read(file)
			if err == nil {
				err = conf.parse(file, text)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// groups returns the section of the group for the name of each section in one.
func (conf *supervisord) groups() map[string]*section {
	groups := make(map[string]*section)
	for _, sec := range conf.sections {
		if strings.HasPrefix(sec.name, "group:") {
			for name := range strings.SplitSeq(sec.take("programs").text(), ",") {
				groups["program:"+strings.TrimSpace(name)] = sec
			}
		}
	}
	return groups
}

// expand replaces %(name)s and %(name)02d. What has no value stays, and is named in n.
func (conf *supervisord) expand(text string, values map[string]any, n *notes) string {
	re := pattern(`%%|%\((\w+)\)(-?\d{0,2})[sd]`)
	return re.ReplaceAllStringFunc(text, func(ref string) string {
		if ref == "%%" {
			return "%"
		}
		m := re.FindStringSubmatch(ref)
		value, ok := values[m[1]]
		if name, isEnv := strings.CutPrefix(m[1], "ENV_"); isEnv && !ok {
			if value, ok = os.LookupEnv(name); ok {
				n.remark("%s has the value that it had during the import.", ref)
			}
		}
		if !ok {
			n.skip(ref, "it had no value during the import; write one in its place")
			return ref
		}
		return conf.src.insert(fmt.Sprintf("%"+m[2]+"v", value))
	})
}

// program makes replicas of a section, or a child for each process if they differ by their number.
func (conf *supervisord) program(sec *section, name, group string) {
	values := map[string]any{"program_name": name, "group_name": cmp.Or(group, name), "process_num": 0, "numprocs": 1}
	var scratch child
	first := conf.resolve(sec, values, &scratch)
	count := parseOr(&scratch, first.take("numprocs"), parseCount, 1)
	start, _ := parseCount(first.take("numprocs_start").text())
	differ := slices.ContainsFunc(sec.settings, func(s *setting) bool { return s.Key != "process_name" && strings.Contains(s.Text, "%(process_num)") })
	for i := 0; (i == 0 || differ && i < count) && len(conf.d.children) <= maxPrograms && conf.src.tooLarge() == nil; i++ {
		c := conf.d.add(name)
		if c.skipped = slices.Clone(scratch.skipped); group != "" {
			c.group = identifier(group)
		}
		values["process_num"], values["numprocs"] = start+i, count
		own := conf.resolve(sec, values, c)
		if s := own.take("numprocs"); differ && count > 0 {
			own.take("numprocs_start")
			c.id = cmp.Or(own.take("process_name").text(), name)
		} else {
			c.setReplicas(count, s)
		}
		conf.process(own, c)
		conf.output(own, c)
		supervisordRestarts(own, c)
		own.skipRest(&c.notes, supervisordReasons)
	}
}

// resolve returns the settings of one process, expanded, after those that it inherits.
func (conf *supervisord) resolve(sec *section, values map[string]any, c *child) *section {
	own := new(section)
	inherited := slices.DeleteFunc(slices.Clone(conf.section("supervisord").settings), func(s *setting) bool { return !s.taken })
	for i, s := range slices.Concat(inherited, sec.settings) {
		values["here"] = conf.src.path(filepath.Dir(s.file))
		expanded := &setting{Value: s.Value, file: s.file}
		conf.src.insert(s.String())
		expanded.Text = conf.expand(conf.src.insert(s.Text), values, &c.notes)
		own.settings = append(own.settings, expanded)
		if i < len(inherited) && s.Key == "environment" {
			for _, v := range supervisordEnv(expanded, c) {
				values["ENV_"+v[0]] = v[1]
			}
		}
	}
	return own
}

// supervisordEnv reads A="1",B=2 into names and values.
func supervisordEnv(s *setting, c *child) (vars [][2]string) {
	const pair = `([\w.-]+)\s*=[ \t]*(?:"([^"]*)"|'([^']*)'|([^,\n"']*))[\s,]*`
	if !matches(`^(`+pair+`)*$`, s.Text) {
		c.skip(s, `it is not NAME="value",NAME="value"`)
		return nil
	}
	for _, m := range pattern(pair).FindAllStringSubmatch(s.Text, -1) {
		vars = append(vars, [2]string{m[1], m[2] + m[3] + strings.TrimSpace(m[4])})
	}
	return vars
}

func (conf *supervisord) process(sec *section, c *child) {
	command := sec.take("command")
	if command == nil {
		c.unfit = "it has no command"
	}
	c.set("run", list(c.words(command)), command)
	c.carry("dir", sec.take("directory"), func(dir string) (string, bool) { return asText(conf.src.path(dir)) })
	c.carry("user", sec.take("user"), asText)
	c.carry("umask", sec.take("umask"), asUmask)
	for _, s := range sec.takeAll("environment") {
		for _, v := range supervisordEnv(s, c) {
			c.setEnv(v[0], v[1], s)
		}
	}
	c.carry("stop_signal", sec.take("stopsignal"), asSignal)
	c.carry("grace", sec.take("stopwaitsecs"), asSeconds)
	sec.takeIf("stopasgroup", yes)
	sec.takeIf("killasgroup", yes)
}

func (conf *supervisord) output(sec *section, c *child) {
	merged := sec.enabled("redirect_stderr")
	if merged {
		c.set("log.merge", "true", sec.peek("redirect_stderr"))
	}
	switch file := sec.peek("stdout_logfile"); {
	case sec.enabled("stdout_syslog") || sec.takeIf("stdout_logfile", "syslog"):
		c.set("log.to", "syslog", file)
	case matches(`^(?i:none|/dev/null)$`, file.text()):
		if merged { // otherwise the errors are wanted
			c.set("log.to", "none", sec.take("stdout_logfile"))
		}
	case file.text() != "" && !sec.takeIf("stdout_logfile", "auto"):
		c.logTo(conf.src.path(file.Text), sec.take("stdout_logfile"))
	default:
		c.carry("log.max_size", sec.take("stdout_logfile_maxbytes"), asBytes)
		c.carry("log.keep", sec.take("stdout_logfile_backups"), asCount)
	}
}

func supervisordRestarts(sec *section, c *child) {
	c.dormant = sec.disabled("autostart") || c.dormant
	c.set("min_uptime", "1s", nil)
	c.carry("min_uptime", sec.take("startsecs"), asSeconds)
	restart := "transient"
	switch {
	case sec.takeIf("autorestart", "unexpected"):
	case sec.takeIf("autorestart", yes):
		restart = "permanent"
	case sec.takeIf("autorestart", no):
		restart = "temporary"
	}
	if c.set("restart_type", restart, nil); restart != "permanent" {
		c.carry("finish_on", sec.take("exitcodes"), func(s string) (string, bool) {
			codes := each(each(strings.Split(s, ","), strings.TrimSpace), exitStatus)
			if !slices.Contains(codes, "0") {
				c.remark("Exit code 0 is no failure, though exitcodes does not have it.")
			}
			return "[" + strings.Join(codes, ", ") + "]", true
		})
	}
	if restart != "temporary" { // supervisord counts failed starts only, and restarts for ever after later crashes
		c.carry("max_restarts", sec.take("startretries"), asCount)
		c.neverGiveUp(time.Minute)
	}
}

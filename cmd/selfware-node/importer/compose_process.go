package importer

import (
	"cmp"
	"slices"
	"strings"
)

// process converts the settings of a service that runs on the machine itself.
func (s *composeService) process() {
	c := s.c
	c.set("dir", quote(s.p.src.dir), nil)
	c.carry("dir", s.take("working_dir"), func(dir string) (string, bool) { return asText(s.outside(dir)) })
	if from := s.take("user"); from != nil {
		user, group, both := strings.Cut(from.Text, ":")
		if c.set("user", quote(user), from); both {
			c.set("group", quote(group), from)
		}
	}
	c.carry("umask", s.take("umask"), asUmask)
	s.environment()
	c.carry("stop_signal", s.take("stop_signal"), asSignal)
	c.carry("grace", s.take("stop_grace_period"), asSeconds)
	s.hooks("before_start", "pre_start")
	s.hooks("after_start", "post_start")
	s.hooks("before_stop", "pre_stop")
	s.limits()
	s.privileges()
	if driver := s.peek("logging.driver"); s.takeIf("logging.driver", "none|syslog|journald") {
		c.set("log.to", strings.TrimSuffix(driver.Text, "d"), driver)
	}
}

// outside returns the folder of the machine that is mounted at dir in the container, or else dir.
func (s *composeService) outside(dir string) string {
	for _, v := range s.peek("volumes").items() {
		parts := strings.Split(cmp.Or(v.Text, item(v, "source").Text+":"+item(v, "target").Text), ":")
		if len(parts) < 2 || !matches(`^[./]`, parts[0]) {
			continue
		}
		if rest, inside := strings.CutPrefix(dir+"/", strings.TrimSuffix(parts[1], "/")+"/"); inside {
			s.c.remark("dir is the folder that was mounted at the working_dir %s.", dir)
			return resolve(s.p.src.path(parts[0]), rest)
		}
	}
	return dir
}

func (s *composeService) environment() {
	from := s.take("environment")
	for _, v := range from.items() {
		_, inFile := s.p.dotenv[v.Key]
		switch {
		case !from.IsMap || v.IsMap || v.IsList:
			s.c.skip(from, "a variable is not NAME=value in a list, or NAME: value in a map")
		case !v.IsNull:
			s.c.setEnv(v.Key, v.Text, from)
		case inFile:
			value, _ := s.p.lookup(v.Key, 0)
			s.c.setEnv(v.Key, value, from)
		default:
			s.c.push("env_inherit", quote(v.Key), from)
		}
	}
	from = s.take("env_file")
	for _, v := range from.items() {
		file := s.p.src.path(cmp.Or(v.Text, item(v, "path").Text))
		if item(v, "required").Text == "false" {
			file = "-" + file
		}
		if !item(v, "format").IsNull {
			s.c.skip("the format of "+from.String(), "quotes around a value are always removed")
		}
		s.c.push("env_file", quote(file), from)
	}
}

func (s *composeService) hooks(key, name string) {
	from := s.take(name)
	for _, v := range from.items() {
		sec := sectionOf(name+".", v)
		s.c.push(key, hook{argv: s.c.words(sec.take(name + ".command"))}.String(), from)
		sec.skipRest(&s.c.notes, composeReasons)
	}
}

func (s *composeService) limits() {
	const limits = "deploy.resources.limits."
	c := s.c
	c.carry("limits.memory", s.take("mem_limit", limits+"memory"), asBytes)
	c.carry("limits.cpu", s.take("cpus", limits+"cpus"), asCores)
	c.carry("limits.processes", s.take("pids_limit", limits+"pids"), asCount)
	c.carry("limits.cpu_weight", s.take("cpu_shares"), asWeight(1024))
	c.carry("limits.io_weight", s.take("blkio_config.weight"), asWeight(500))
	from := s.take("ulimits")
	for _, v := range from.items() {
		c.setUlimit(cmp.Or(v.Key, from.Key), v.Text+item(v, "soft").Text, v.Text+item(v, "hard").Text, from, parseLimit)
	}
}

// privileges carries over only what takes rights away. In a container, cap_add gives nothing to
// another user than root.
func (s *composeService) privileges() {
	if slices.Contains(each(s.peek("cap_drop").texts(), capability), "all") {
		var kept []string
		if matches(`^(root|"0"|)$`, s.c.get("user")) {
			kept = each(s.take("cap_add").texts(), capability)
		}
		s.c.set("capabilities", list(kept), s.take("cap_drop"))
	}
	options := s.peek("security_opt").texts()
	if slices.ContainsFunc(options, func(o string) bool { return matches(`^no-new-privileges([:=]true)?$`, o) }) {
		if s.c.set("no_new_privs", "true", nil); len(options) == 1 {
			s.take("security_opt")
		}
	}
}

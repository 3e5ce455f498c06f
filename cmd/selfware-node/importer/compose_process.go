package importer

import (
	"cmp"
	"slices"
	"strings"
)

// convertProcess converts the settings of a service that runs directly on the machine.
func (s *composeService) convertProcess() {
	c := s.c
	c.setKey("dir", yamlQuote(s.p.src.dir), nil)
	c.setFromSetting("dir", s.takeSetting("working_dir"), func(dir string) (string, bool) { return asText(s.hostDirFor(dir)) })
	if from := s.takeSetting("user"); from != nil {
		user, group, both := strings.Cut(from.Text, ":")
		c.setKey("user", yamlQuote(user), from)
		if both {
			c.setKey("group", yamlQuote(group), from)
		}
	}
	c.setFromSetting("umask", s.takeSetting("umask"), asUmask)
	s.convertEnvironment()
	c.setFromSetting("stop_signal", s.takeSetting("stop_signal"), asSignal)
	c.setFromSetting("grace", s.takeSetting("stop_grace_period"), asSeconds)
	s.convertHooks("before_start", "pre_start")
	s.convertHooks("after_start", "post_start")
	s.convertHooks("before_stop", "pre_stop")
	s.convertLimits()
	s.convertPrivileges()
	if driver := s.peekSetting("logging.driver"); s.takeIfMatches("logging.driver", "none|syslog|journald") {
		c.setKey("log.to", strings.TrimSuffix(driver.Text, "d"), driver)
	}
}

// hostDirFor returns the folder of the machine that is mounted at dir in the container, or dir itself if
// there is none.
func (s *composeService) hostDirFor(dir string) string {
	for _, v := range s.peekSetting("volumes").listItems() {
		parts := strings.Split(cmp.Or(v.Text, mapValue(v, "source").Text+":"+mapValue(v, "target").Text), ":")
		if len(parts) < 2 || !matchesRegexp(`^[./]`, parts[0]) {
			continue
		}
		if rest, inside := strings.CutPrefix(dir+"/", strings.TrimSuffix(parts[1], "/")+"/"); inside {
			s.c.addRemark("dir is the folder that was mounted at the working_dir %s.", dir)
			return joinUnlessAbs(s.p.src.absPath(parts[0]), rest)
		}
	}
	return dir
}

func (s *composeService) convertEnvironment() {
	from := s.takeSetting("environment")
	for _, v := range from.listItems() {
		_, inFile := s.p.dotenv[v.Key]
		switch {
		case !from.IsMap || v.IsMap || v.IsList:
			s.c.noteSkipped(from, "a variable is not NAME=value in a list, or NAME: value in a map")
		case !v.IsNull:
			s.c.setEnv(v.Key, v.Text, from)
		case inFile:
			value, _ := s.p.lookupVariable(v.Key, 0)
			s.c.setEnv(v.Key, value, from)
		default:
			s.c.appendToList("env_inherit", yamlQuote(v.Key), from)
		}
	}
	from = s.takeSetting("env_file")
	s.c.composeEnvFiles = true
	for _, v := range from.listItems() {
		file := s.p.src.absPath(cmp.Or(v.Text, mapValue(v, "path").Text))
		if mapValue(v, "required").Text == "false" {
			file = "-" + file
		}
		if !mapValue(v, "format").IsNull {
			s.c.composeEnvFiles = false
			s.c.noteSkipped("the format of "+from.String(), "quotes around a value are always removed")
		}
		s.c.appendToList("env_file", yamlQuote(file), from)
	}
}

func (s *composeService) convertHooks(key, name string) {
	from := s.takeSetting(name)
	for _, v := range from.listItems() {
		sec := sectionFromMap(name+".", v)
		s.c.appendToList(key, hook{argv: s.c.commandWords(sec.takeSetting(name + ".command"))}.String(), from)
		sec.noteUntakenSettings(&s.c.notes, composeReasons)
	}
}

func (s *composeService) convertLimits() {
	const limits = "deploy.resources.limits."
	c := s.c
	c.setFromSetting("limits.memory", s.takeSetting("mem_limit", limits+"memory"), asBytes)
	c.setFromSetting("limits.cpu", s.takeSetting("cpus", limits+"cpus"), asCores)
	c.setFromSetting("limits.processes", s.takeSetting("pids_limit", limits+"pids"), asCount)
	c.setFromSetting("limits.cpu_weight", s.takeSetting("cpu_shares"), asWeight(1024))
	c.setFromSetting("limits.io_weight", s.takeSetting("blkio_config.weight"), asWeight(500))
	from := s.takeSetting("ulimits")
	for _, v := range from.listItems() {
		c.setUlimit(cmp.Or(v.Key, from.Key), v.Text+mapValue(v, "soft").Text, v.Text+mapValue(v, "hard").Text, from, parseLimit)
	}
}

// convertPrivileges carries over only the settings that take rights away. In a container, cap_add gives
// nothing to a user other than root.
func (s *composeService) convertPrivileges() {
	if slices.Contains(mapStrings(s.peekSetting("cap_drop").itemTexts(), capabilityName), "all") {
		var kept []string
		if matchesRegexp(`^(root|"0"|)$`, s.c.valueOf("user")) {
			kept = mapStrings(s.takeSetting("cap_add").itemTexts(), capabilityName)
		}
		s.c.setKey("capabilities", yamlList(kept), s.takeSetting("cap_drop"))
	}
	options := s.peekSetting("security_opt").itemTexts()
	if slices.ContainsFunc(options, func(o string) bool { return matchesRegexp(`^no-new-privileges([:=]true)?$`, o) }) {
		s.c.setKey("no_new_privs", "true", nil)
		if len(options) == 1 {
			s.takeSetting("security_opt")
		}
	}
}

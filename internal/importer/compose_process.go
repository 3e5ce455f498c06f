package importer

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

// convertProcess converts the settings of a service that runs directly on the machine.
func (s *composeService) convertProcess() {
	c := s.c
	argv := slices.Concat(s.wordsOf(s.Entrypoint, s.peekSetting("entrypoint")), s.wordsOf(s.Command, s.peekSetting("command")))
	if len(argv) == 0 || argv[0] == "" || strings.HasPrefix(argv[0], "-") {
		c.leftOutBecause = cmp.Or(c.leftOutBecause, "it has neither a command nor an image")
	}
	c.setKey("run", yamlList(argv), s.takeSetting("entrypoint", "command"))
	c.setKey("dir", yamlQuote(s.Dir), nil)
	c.setFromSetting("dir", s.takeSetting("working_dir"), func(dir string) (string, bool) { return asText(s.hostDirFor(dir)) })
	s.convertUser()
	s.convertEnvFiles(s.convertEnvironment())
	s.convertProcessControls()
	c.suggestSignalToFirst("Docker")
	s.convertPrivileges()
	s.convertLogDriver()
}

// convertProcessControls converts the settings that work in the same way on the machine and in an image.
func (s *composeService) convertProcessControls() {
	c := s.c
	c.setFromSetting("umask", s.takeSetting("umask"), asUmask)
	c.setFromSetting("stop_signal", s.takeSetting("stop_signal"), asSignal)
	c.setFromSetting("grace", s.takeSetting("stop_grace_period"), asSeconds)
	s.convertHooks("before_start", "pre_start")
	s.convertHooks("after_start", "post_start")
	s.convertHooks("before_stop", "pre_stop")
	s.convertLimits()
}

func (s *composeService) convertLogDriver() {
	if driver := s.peekSetting("logging.driver"); s.takeIfMatches("logging.driver", "none|syslog|journald") {
		s.c.setKey("log.to", strings.TrimSuffix(driver.Text, "d"), driver)
	}
}

// wordsOf returns the words of a command. If Compose would refuse the command, the service is left out.
func (s *composeService) wordsOf(command compose.Command, from *setting) []string {
	s.hideOutsideText(from)
	if command.Err != nil {
		s.c.excludeFromTree(from, command.Err.Error())
	}
	if command.IgnoredFrom != "" {
		s.c.noteSkipped("the end of "+from.String(), "compose ignores everything from "+command.IgnoredFrom+" on, because it uses no shell; use sh -c if you need one")
	}
	return command.Words
}

func (s *composeService) convertUser() {
	from := s.takeSetting("user")
	user, group, _ := strings.Cut(from.textOrEmpty(), ":")
	if user != "" {
		s.c.setKey("user", yamlQuote(user), from)
	} else if !s.c.hasImage() {
		s.c.addRemark("It has no user, so it runs as the user of the node, usually as root, and no container confines it. Set user.")
	}
	if group != "" {
		s.c.setKey("group", yamlQuote(group), from)
	}
}

// hostDirFor returns the folder of the machine that is mounted at dir in the container, or dir itself if
// there is none.
func (s *composeService) hostDirFor(dir string) string {
	var innermost compose.Mount
	for _, m := range s.Mounts {
		if len(m.Target) > len(innermost.Target) && strings.HasPrefix(dir+"/", strings.TrimSuffix(m.Target, "/")+"/") {
			innermost = m
		}
	}
	if !innermost.IsBind {
		return dir
	}
	s.c.addRemark("dir is the folder that was mounted at the working_dir %s.", dir)
	return filepath.Join(innermost.Source, strings.TrimPrefix(dir, innermost.Target))
}

func (s *composeService) convertHooks(key, name string) {
	from := s.takeSetting(name)
	if from != nil && !from.IsList {
		s.c.noteBadValue(from, "it must be a list")
		return
	}
	for _, v := range s.Settings.Get(name).Items {
		sec := sectionFromCompose(name+".", v)
		argv := s.wordsOf(compose.DecodeCommand(v.Get("command")), cmp.Or(sec.takeSetting(name+".command"), from))
		h := hook{argv: s.encryptWords(argv, v.Get("command"))}
		if name == "pre_start" && s.c.hasImage() {
			s.addEntrypointToStep(&h, sec, v)
		}
		s.c.appendToList(key, h.String(), from)
		sec.takeIfMatches("pre_start.per_replica", truePattern)
		if s.c.hasImage() {
			s.applyKeyRules(sec)
		}
		sec.noteUntakenSettings(&s.c.notes, composeReasons)
		s.hookSettings = append(s.hookSettings, sec.settings...)
	}
}

// addEntrypointToStep lets a step of pre_start run like a container of the service's image. A step that already runs without
// the entry point stays as it is, because it may rely on that.
func (s *composeService) addEntrypointToStep(h *hook, sec *section, step *compose.Value) {
	if step.Get("image").Text == s.Image {
		sec.takeSetting("pre_start.image")
	}
	if own := step.Get("entrypoint"); !own.IsNull {
		sec.takeSetting("pre_start.entrypoint")
		words := s.wordsOf(compose.DecodeCommand(own), sec.peekSetting("pre_start.entrypoint"))
		if !slices.Equal(words, []string{""}) {
			h.argv = slices.Concat(s.encryptWords(words, own), h.argv)
		}
		return
	}
	runsWithout := func(old tree.Hook) bool { return !old.UsesEntrypoint && isSameCommand(old.Argv, h.argv) }
	h.usesEntrypoint = s.mayBehaveAsUnderDocker(func(running *tree.Program) bool { return !slices.ContainsFunc(running.BeforeStart, runsWithout) })
	if !h.usesEntrypoint && !s.hasOwnKey("before_start") {
		s.c.warnOfKey("pre_start", step, "the step already runs without the entry point, and keeps doing so until its command changes; "+
			"give it `entrypoint: []` to silence this warning")
	}
}

// takeLimit is like takeSetting, but returns nil for 0 and -1, which mean no limit.
func (s *composeService) takeLimit(keys ...string) *setting {
	if from := s.takeSetting(keys...); !matchesRegexp(`^(-1|0[.0]*[A-Za-z]*)$`, from.textOrEmpty()) {
		return from
	}
	return nil
}

func (s *composeService) convertLimits() {
	const limits = "deploy.resources.limits."
	c := s.c
	c.setFromSetting("limits.memory", s.takeLimit("mem_limit", limits+"memory"), asBytes)
	c.setFromSetting("limits.cpu", s.takeLimit("cpus", limits+"cpus"), asCores)
	c.setFromSetting("limits.processes", s.takeLimit("pids_limit", limits+"pids"), asCount)
	c.setFromSetting("limits.cpu_weight", s.takeSetting("cpu_shares"), asWeight(1024))
	c.setFromSetting("limits.io_weight", s.takeSetting("blkio_config.weight"), asWeight(500))
	from := s.takeSetting("ulimits")
	if from != nil && !from.IsMap {
		c.noteBadValue(from, "it must be a map")
		return
	}
	for _, v := range s.Settings.Get("ulimits").Items {
		c.setUlimit(v.Key, v.Text+v.Get("soft").Text, v.Text+v.Get("hard").Text, from, parseLimit)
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
	s.convertSecurityOptions()
}

func (s *composeService) convertSecurityOptions() {
	options := s.peekSetting("security_opt").itemTexts()
	if slices.ContainsFunc(options, func(o string) bool { return matchesRegexp(`^no-new-privileges([:=]true)?$`, o) }) {
		s.c.setKey("no_new_privs", "true", nil)
		if len(options) == 1 {
			s.takeSetting("security_opt")
		}
	}
}

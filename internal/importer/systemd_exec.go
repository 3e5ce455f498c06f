package importer

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
)

// command is one command of ExecStart= or the like.
type command struct {
	hook
	words []string // before variables are replaced
	from  *setting
}

// convertCommands converts all Exec…= settings.
func (v *service) convertCommands() {
	before, main, after := v.takeCommands("ExecStartPre"), v.takeCommands("ExecStart"), v.takeCommands("ExecStartPost")
	stop, cleanup := v.takeCommands("ExecStop"), v.takeCommands("ExecStopPost")
	if len(main) == 0 || len(main) > 1 && v.kind != "oneshot" {
		v.c.excludeFromTree(v.peekSetting("ExecStart"), "a service has exactly one command, unless it has Type=oneshot")
		return
	}
	if v.kind == "oneshot" { // a oneshot has started when its commands have exited
		main, after = append(main, after...), nil
		main, stop, cleanup = v.arrangeOneshot(main, stop, cleanup)
	} else if len(stop) > 0 {
		v.c.addRemark("ExecStop became before_stop, which does not run after the program has exited by itself.")
	}
	conditions, last := v.takeCommands("ExecCondition"), len(main)-1
	if len(conditions) > 0 {
		v.c.addRemark("ExecCondition became part of before_start. If the condition is not met, the start counts as failed.")
	}
	reload := v.takeCommands("ExecReload")
	v.setMainCommand(main[last], slices.Concat(conditions, before, main[:last], after, reload, stop, cleanup))
	v.addHooks("before_start", slices.Concat(conditions, before, main[:last]), v.startTimeout)
	v.addHooks("after_start", after, v.startTimeout)
	v.convertReload(reload)
	v.addHooks("before_stop", stop, v.stopTimeout)
	v.addHooks("after_stop", cleanup, v.stopTimeout)
}

// arrangeOneshot returns the start commands of a oneshot, and the commands for before_stop and after_stop.
func (v *service) arrangeOneshot(start, stop, cleanup []command) (_, _, _ []command) {
	atBoot := !v.isJob && v.unit.startsAtBoot()
	hasSuccessCodes := v.peekSetting("SuccessExitStatus").textOrEmpty() != ""
	needsProcess := len(stop)+len(cleanup) > 0 || atBoot && !hasSuccessCodes
	if needsProcess && v.takeEnabled("RemainAfterExit") {
		start = append(start, command{argv: []string{"/bin/sleep", "infinity"}})
		v.c.addRemark("RemainAfterExit: a sleep process represents the service once its commands have run.")
	} else {
		if len(stop) > 0 {
			v.c.addRemark("ExecStop became after_stop, which also runs after a failure.")
		}
		if atBoot {
			v.c.addRemark("systemd runs it at every boot. Here it stays finished; for a run after each reboot, add RemainAfterExit=yes and import again.")
		}
		stop, cleanup = nil, append(stop, cleanup...)
	}
	if len(start) > 1 && hasSuccessCodes {
		v.c.addRemark("SuccessExitStatus: finish_on does not apply to the commands in before_start, which must exit with code 0.")
	}
	return start, stop, cleanup
}

// setMainCommand sets run. hooks are all other commands of the service.
func (v *service) setMainCommand(cmd command, hooks []command) {
	v.c.setKey("run", yamlList(cmd.argv), cmd.from)
	if cmd.ignoreFailure {
		v.c.noteSkipped("the - of "+cmd.from.String(), "list the exit codes that mean success in finish_on")
	}
	if !cmd.privileged {
		return
	}
	// Hooks run as the program's user, and a hook that did not run as root must not become root.
	if slices.ContainsFunc(hooks, func(h command) bool { return !h.privileged }) {
		v.c.noteSkipped("the full privileges of "+cmd.from.String(), "run has the user and the restrictions of the child")
		return
	}
	v.user = ""
	v.c.setKey("user", "root", cmd.from)
	v.c.setKey("group", "", nil)
	v.c.addRemark("The prefix of its command makes it start as root, regardless of User= and Group=. Other restrictions still apply.")
}

func (v *service) addHooks(key string, commands []command, timeout time.Duration) {
	for _, cmd := range commands {
		cmd.timeout = timeout
		v.c.appendToList(key, cmd.String(), cmd.from)
	}
}

func (v *service) convertReload(commands []command) {
	if v.kind == "notify-reload" {
		signal, _ := asSignal(cmp.Or(v.takeSetting("ReloadSignal").textOrEmpty(), "HUP"))
		if len(commands) == 0 {
			v.c.setKey("reload", signal, v.peekSetting("ReloadSignal"))
			return
		}
		kill := "kill -s " + cmdline.Quote(strings.TrimPrefix(signal, "SIG")) + " $MAINPID"
		commands = append(commands, command{argv: shellCommand(kill)})
	}
	if len(commands) == 1 {
		const kill = `^(?:\S*/)?kill (?:-s |--signal[ =]|-)(\S+) \$\{?MAINPID\}?$`
		if m := cachedRegexp(kill).FindStringSubmatch(strings.Join(commands[0].words, " ")); m != nil {
			signal, _ := asSignal(m[1])
			v.c.setKey("reload", signal, commands[0].from)
			return
		}
	}
	v.addHooks("reload", commands, v.startTimeout)
}

// takeCommands takes all lines of a key and parses their commands. A semicolon on its own, without quotes
// or a backslash, separates commands in a line.
func (v *service) takeCommands(key string) (commands []command) {
	for _, s := range v.takeSettings(key) {
		scanned, closed := scanQuotedWords(s.Text, unescapeUnit)
		if !closed {
			v.c.excludeFromTree(s, openQuote)
		}
		var words []string
		for _, w := range append(scanned, quotedWord{raw: ";"}) {
			switch {
			case !utf8.ValidString(w.text):
				v.c.excludeFromTree(s, "an argument is not valid UTF-8, which a tree file cannot hold")
			case w.raw == `\;`:
				words = append(words, ";")
			case w.raw != ";":
				words = append(words, w.text)
			case len(words) > 0:
				commands, words = append(commands, v.parseCommand(words, s)), nil
			}
		}
	}
	return commands
}

// parseCommand parses one command, with the prefixes of systemd.service(5), "Command lines".
func (v *service) parseCommand(words []string, from *setting) command {
	prefixes := cachedRegexp(`^[-@:+!|]*`).FindString(words[0])
	words[0] = words[0][len(prefixes):]
	words = mapStrings(words, v.expandSpecifiers)
	if strings.Contains(prefixes, "@") && len(words) > 1 {
		v.c.noteSkipped("the @ of "+from.String(), "a program gets its own name as argument 0")
		words = slices.Delete(words, 1, 2)
	}
	if v.setsPath && !strings.Contains(prefixes, "|") && !strings.Contains(words[0], "/") {
		words[0] = v.locateProgram(words[0])
	}
	cmd := command{words: words, from: from, argv: words, ignoreFailure: strings.Contains(prefixes, "-")}
	cmd.privileged = strings.Contains(prefixes, "+") || strings.Count(prefixes, "!") == 1 && v.user != "" ||
		from.Key != "ExecStart" && v.takeEnabled("PermissionsStartOnly")
	cmd.privileged = cmd.privileged && !v.unit.isUserUnit() // such a unit never had more rights than its user
	switch {
	case strings.Contains(prefixes, "|"):
		cmd.argv = shellCommand(strings.Join(words, " "))
		v.c.addRemark("A command with the prefix | runs in /bin/sh, and not in the login shell of its user.")
	case !strings.Contains(prefixes, ":"):
		cmd.argv = v.substituteVariables(words)
	}
	if v.chdir != "" {
		cmd.argv = append([]string{"/usr/bin/env", "-C", v.chdir}, cmd.argv...)
	}
	return cmd
}

// locateProgram returns the path of a program in systemd's fixed folders. systemd ignores the PATH of the unit, which a
// node would search.
func (v *service) locateProgram(name string) string {
	for dir := range strings.FieldsSeq("/usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin") {
		if path := filepath.Join(dir, name); name != "" && pathExists(path) {
			return path
		}
	}
	v.c.addRemark("A node looks for %s in the PATH of the unit, and systemd does not; write its full path.", textutil.Shorten(name, maxQuoted))
	return name
}

// substituteVariables replaces $NAME, which must be a word of its own and whose value is split, and
// ${NAME}, whose value is not split. If a value is known only on the node, the result runs a shell that
// substitutes it there and then execs the program.
func (v *service) substituteVariables(words []string) []string {
	var argv, script []string
	late := false
	lookup := func(name string) string {
		value, known := v.env[name]
		late = late || !known || v.lateEnv
		if !known && matchesRegexp(`^(LOGNAME|SHELL|INVOCATION_ID|SERVICE_RESULT|PIDFILE|XDG_RUNTIME_DIR|MONITOR_\w+)$`, name) {
			v.c.noteSkipped("$"+name, "systemd sets this variable, and a node does not")
		}
		return v.unit.src.countExpansion(value)
	}
	for _, word := range v.dropInvalidReferences(words) {
		if !matchesRegexp(`^\$[A-Za-z_]\w*$`, word) {
			plain, quoted := substituteWord(word, lookup)
			argv, script = append(argv, plain), append(script, quoted)
			continue
		}
		value := lookup(word[1:])
		parts := splitUnitVariable(value)
		argv = append(argv, parts...)
		if strings.ContainsAny(value, `"'\`) { // a shell would not respect them
			script = append(script, mapStrings(parts, cmdline.Quote)...)
		} else {
			script = append(script, word)
		}
	}
	if !late {
		return argv
	}
	if slices.ContainsFunc(script, func(word string) bool { return strings.HasPrefix(word, "$") && word != "$MAINPID" }) {
		v.c.addRemark("A shell fills in the variables. It splits $NAME at spaces, also at those in quotes inside the value.")
	}
	return []string{"/bin/sh", "-fc", "exec " + strings.Join(script, " ")}
}

// dropInvalidReferences removes what systemd takes for a variable although no variable can have such a
// name, as in $HOME/bin or ${1}. systemd replaces it with nothing.
func (v *service) dropInvalidReferences(words []string) (kept []string) {
	const why = "systemd takes this for the name of a variable and replaces it with nothing, and so does the import"
	for _, word := range words {
		if matchesRegexp(`^\$([^{$]|$)`, word) && !matchesRegexp(`^\$[A-Za-z_]\w*$`, word) {
			v.c.noteSkipped("the argument "+textutil.Shorten(word, maxQuoted), why)
			continue
		}
		kept = append(kept, cachedRegexp(`\$\$|\$\{[^}:]*\}`).ReplaceAllStringFunc(word, func(ref string) string {
			if matchesRegexp(`^\$(\$|\{[A-Za-z_]\w*\})$`, ref) {
				return ref
			}
			v.c.noteSkipped(textutil.Shorten(ref, maxQuoted), why)
			return ""
		}))
	}
	return kept
}

// substituteWord returns two forms of a word: plain has its variables replaced, and quoted is for a
// shell that replaces them.
func substituteWord(word string, lookup func(string) string) (plain, quoted string) {
	const variable = `\$\$|\$\{[A-Za-z_]\w*\}`
	found := false
	plain = cachedRegexp(variable).ReplaceAllStringFunc(word, func(ref string) string {
		if ref == "$$" {
			return "$"
		}
		found = true
		return lookup(ref[2 : len(ref)-1])
	})
	if !found {
		return plain, cmdline.Quote(plain)
	}
	return plain, `"` + cachedRegexp(variable+"|[$`\"\\\\]").ReplaceAllStringFunc(word, func(special string) string {
		if strings.HasPrefix(special, "${") {
			return special
		}
		return `\` + special[:1]
	}) + `"`
}

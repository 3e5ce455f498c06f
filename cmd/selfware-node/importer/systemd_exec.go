package importer

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// command is one command of ExecStart= or the like.
type command struct {
	hook
	words []string // before variables are replaced
	from  *setting
}

// commands converts all of Exec…=.
func (v *service) commands() {
	before, main, after := v.takeCommands("ExecStartPre"), v.takeCommands("ExecStart"), v.takeCommands("ExecStartPost")
	stop, cleanup := v.takeCommands("ExecStop"), v.takeCommands("ExecStopPost")
	if len(main) == 0 || len(main) > 1 && v.kind != "oneshot" {
		v.c.leaveOut(v.peek("ExecStart"), "a service has exactly one command, unless it has Type=oneshot")
		return
	}
	if v.kind == "oneshot" { // its start is over when its commands have ended
		main, after = append(main, after...), nil
		if len(stop)+len(cleanup) > 0 && v.enabled("RemainAfterExit") {
			main = append(main, command{hook: hook{argv: []string{"sleep", "infinity"}}})
			v.c.remark("RemainAfterExit: sleep stands for the service between the commands that start and stop it.")
		} else {
			stop, cleanup = nil, append(stop, cleanup...)
		}
	}
	conditions, last := v.takeCommands("ExecCondition"), len(main)-1
	if len(conditions) > 0 {
		v.c.remark("ExecCondition is in before_start: if it does not hold, the start has failed.")
	}
	v.run(main[last])
	v.hooks("before_start", slices.Concat(conditions, before, main[:last]), v.startTimeout)
	v.hooks("after_start", after, v.startTimeout)
	v.reload()
	v.hooks("before_stop", stop, v.stopTimeout)
	v.hooks("after_stop", cleanup, v.stopTimeout)
}

func (v *service) run(cmd command) {
	v.c.set("run", list(cmd.argv), cmd.from)
	if cmd.ignoreFailure {
		v.c.skip("the - of "+cmd.from.String(), "name the exit codes that are no failure in finish_on")
	}
	if !cmd.privileged {
		return
	}
	// Hooks have the user of the program, and one that was not root must not become so.
	others := slices.ContainsFunc(v.settings, func(s *setting) bool {
		return matches(`^Exec(Condition|Start|Stop|Reload)`, s.Key) && !matches(`^([-@:]*(\+|![^!])|$)`, s.Text)
	})
	if others {
		v.c.skip("the full privileges of "+cmd.from.String(), "run has the user and the restrictions of the child")
		return
	}
	v.user = ""
	v.c.set("user", "root", cmd.from)
	v.c.set("group", "", nil)
	v.c.remark("By the prefix of its command it starts as root, whatever User= and Group= say. Other restrictions stay.")
}

func (v *service) hooks(key string, commands []command, timeout time.Duration) {
	for _, cmd := range commands {
		cmd.timeout = timeout
		v.c.push(key, cmd.String(), cmd.from)
	}
}

func (v *service) reload() {
	commands := v.takeCommands("ExecReload")
	if v.kind == "notify-reload" {
		signal, _ := asSignal(cmp.Or(v.take("ReloadSignal").text(), "HUP"))
		if len(commands) == 0 {
			v.c.set("reload", signal, v.peek("ReloadSignal"))
			return
		}
		kill := "kill -s " + shellQuote(strings.TrimPrefix(signal, "SIG")) + " $MAINPID"
		commands = append(commands, command{hook: hook{argv: inShell(kill)}})
	}
	if len(commands) == 1 {
		const kill = `^(?:\S*/)?kill (?:-s |--signal[ =]|-)(\S+) \$\{?MAINPID\}?$`
		if m := pattern(kill).FindStringSubmatch(strings.Join(commands[0].words, " ")); m != nil {
			signal, _ := asSignal(m[1])
			v.c.set("reload", signal, commands[0].from)
			return
		}
	}
	v.hooks("reload", commands, v.startTimeout)
}

// takeCommands reads the lines of a key. A semicolon on its own separates commands in a line.
func (v *service) takeCommands(key string) (commands []command) {
	for _, s := range v.takeAll(key) {
		words, ok := unitWords(pattern(`(\s)(';'|";")(\s|$)`).ReplaceAllString(s.Text, `$1\;$3`))
		if !ok {
			v.c.leaveOut(s, openQuote)
		}
		for words = append(words, ";"); len(words) > 0; {
			end := slices.Index(words, ";")
			if end > 0 {
				commands = append(commands, v.command(words[:end], s))
			}
			words = words[end+1:]
		}
	}
	return commands
}

// command reads the prefixes of systemd.service(5), "Command lines".
func (v *service) command(words []string, from *setting) command {
	prefixes := pattern(`^[-@:+!|]*`).FindString(words[0])
	words[0] = words[0][len(prefixes):]
	for i, word := range words {
		if words[i] = v.expand(word); word == `\;` {
			words[i] = ";"
		}
	}
	if strings.Contains(prefixes, "@") && len(words) > 1 {
		v.c.skip("the @ of "+from.String(), "a program gets its own name as argument 0")
		words = slices.Delete(words, 1, 2)
	}
	cmd := command{words: words, from: from, hook: hook{argv: words, ignoreFailure: strings.Contains(prefixes, "-")}}
	cmd.privileged = strings.Contains(prefixes, "+") || strings.Count(prefixes, "!") == 1 && v.user != "" ||
		from.Key != "ExecStart" && v.enabled("PermissionsStartOnly")
	cmd.privileged = cmd.privileged && !v.unit.isOfUser() // such a unit never had more rights than its user
	switch {
	case strings.Contains(prefixes, "|"):
		cmd.argv = inShell(strings.Join(words, " "))
	case !strings.Contains(prefixes, ":"):
		cmd.argv = v.substitute(words)
	}
	if v.chdir != "" {
		cmd.argv = append([]string{"env", "-C", v.chdir}, cmd.argv...)
	}
	return cmd
}

// substitute replaces $NAME, which is a word of its own and is split, and ${NAME}, which is not. If
// a value is only known on the node, a shell does it there and then becomes the program.
func (v *service) substitute(words []string) []string {
	var argv, script []string
	late := false
	lookup := func(name string) string {
		value, known := v.env[name]
		late = late || !known || v.lateEnv
		return v.unit.src.insert(value)
	}
	for _, word := range words {
		if !matches(`^\$[A-Za-z_]\w*$`, word) {
			plain, quoted := substituteWord(word, lookup)
			argv, script = append(argv, plain), append(script, quoted)
			continue
		}
		parts, _ := shellWords(lookup(word[1:]))
		argv, script = append(argv, parts...), append(script, word)
	}
	if !late {
		return argv
	}
	if slices.ContainsFunc(script, func(word string) bool { return word[0] == '$' && word != "$MAINPID" }) {
		v.c.remark("A shell fills in the variables. It splits $NAME at spaces, also at those in quotes inside the value.")
	}
	return []string{"/bin/sh", "-fc", "exec " + strings.Join(script, " ")}
}

// substituteWord returns a word with the values of its variables, and as a shell has to see it.
func substituteWord(word string, lookup func(string) string) (plain, quoted string) {
	const variable = `\$\$|\$\{[A-Za-z_]\w*\}`
	found := false
	plain = pattern(variable).ReplaceAllStringFunc(word, func(ref string) string {
		if ref == "$$" {
			return "$"
		}
		found = true
		return lookup(ref[2 : len(ref)-1])
	})
	if !found {
		return plain, shellQuote(plain)
	}
	return plain, `"` + pattern(variable+"|[$`\"\\\\]").ReplaceAllStringFunc(word, func(special string) string {
		if strings.HasPrefix(special, "${") {
			return special
		}
		return `\` + special[:1]
	}) + `"`
}

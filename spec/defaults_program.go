package spec

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// This file has the defaults of a program: $(NAME), env files and the age of logs. A changed
// Program restarts its process, so ExpandEnv and ComposeEnv are set only where they make a difference.

// The values of the keys expand and env_format.
const (
	expandPorts   = "ports"
	expandEnv     = "env"
	formatPlain   = "plain"
	formatCompose = "compose"
)

// logAgeNever stands for `max_age: never` in a draft. In a spec, that is a MaxAge of 0.
const logAgeNever time.Duration = -1

func expandEntry() entry[draft] {
	return bind(entry[draft]{name: "expand", workerOnly: true, restarts: true, field: "Program.ExpandEnv", examples: []any{expandEnv},
		doc: "Which names `$(NAME)` expands. With `ports`, those of `ports`, `uses`, `files` and `volumes`; other names stay as they are. With `env`, also those of `env`; " +
			"any other name is an error, and `$$(` stands for `$(`. The default is `env`."},
		enumKind(expandPorts, expandEnv), "", func(d *draft) *string { return &d.expand })
}

func envFormatEntry() entry[draft] {
	return bind(entry[draft]{name: "env_format", workerOnly: true, restarts: true, field: "Program.ComposeEnv", examples: []any{formatCompose},
		doc: "Syntax of the files in `env_file`. `compose` is that of Docker Compose, with `${NAME}` and comments after values. `plain` expands nothing. " +
			"Without this key, a value that depends on the format is refused, and a child that is already deployed keeps its format."},
		enumKind(formatPlain, formatCompose), "", func(d *draft) *string { return &d.envFormat })
}

// logAgeKind accepts a duration, what parseDays accepts, or the word never.
func logAgeKind() kind[time.Duration] {
	age := omitZero(durationKind(time.Hour, maxLogAge))
	return kind[time.Duration]{
		schema: map[string]any{"anyOf": []any{age.schema, enumKind("never").schema, map[string]any{"type": "string", "pattern": daysPattern}}},
		read: func(r *reader, n *node) (time.Duration, bool) {
			if n.typ == textValue && n.text == "never" {
				return logAgeNever, true
			}
			if days, isDays := parseDays(n.text); isDays {
				return days, r.checkDurationRange(n, days, time.Hour, maxLogAge)
			}
			return age.read(r, n)
		},
		write: func(d time.Duration) string {
			if d == logAgeNever {
				return "never"
			}
			return age.write(d)
		},
	}
}

// expandsEnv reports whether $(NAME) expands the names of env in a worker that was read from a file.
func (d *draft) expandsEnv() bool { return d.templateOrSelf().expand != expandPorts }

// resolveProgramKeys sets the fields that expand, env_format and log.max_age stand for, and checks each
// $(NAME).
func (c *checker) resolveProgramKeys(d *draft) {
	if d.sup != nil {
		return
	}
	if format := d.templateOrSelf().envFormat; len(d.envFiles) > 0 {
		d.program.ComposeEnv, d.program.EitherEnvFormat = format == formatCompose, format == ""
	}
	switch age := logAgeOf(&d.program); {
	case age == logAgeNever:
		d.program.Log = d.program.Log.WithMaxAge(0)
	case age == 0 && d.program.Func == "":
		d.program.Log = d.program.Log.WithMaxAge(tree.DefaultLogAge)
	}
	p := d.program
	setEnv(&p, d.env)
	setEnvFiles(&p, d.envFiles)
	d.program.ExpandEnv = d.expandsEnv() && expand.Matters(&p)
	c.resolveInstanceVariable(d, &p)
	c.checkValuesToEncrypt(d)
	if d.program.ExpandEnv && len(c.errs) == 0 && len(c.unexpandable) < MaxErrors { // a key with an error is left out, and its names would seem unknown
		c.unexpandable = append(c.unexpandable, c.findExpansionErrors(d, &p)...)
	}
}

// maxExpandedBytes limits the variables and commands of all programs in a tree after $(NAME) is expanded.
// Each program can expand to 1 MiB, so a small file could otherwise take minutes to check.
const maxExpandedBytes = 32 << 20

// findExpansionErrors returns an error for each $(NAME) in the program p of d that cannot be expanded.
func (c *checker) findExpansionErrors(d *draft, p *tree.Program) []Error {
	values := expand.PortsOf(p)
	if d.hasInstances() {
		values[tree.EnvInstance] = "name"
	}
	r, expanded := reader{path: c.path}, expand.Program(p, values)
	expand.Rewrite(*expanded.Program, func(_ string, _ expand.Place, text string) string {
		c.expandedBytes += len(text)
		return text
	})
	for _, value := range expanded.SecretEnv { // order-free: a sum
		c.expandedBytes += len(value)
	}
	if c.expandedBytes > maxExpandedBytes {
		c.addError(d.node, "use fewer or shorter variables", "with $(NAME) expanded, the programs of the tree have more than %d MiB of text", maxExpandedBytes>>20)
	}
	for _, m := range expanded.Mistakes {
		key, variable, _ := strings.Cut(m.Key, ".")
		at := d.nodeFor(key)
		if pair, given := at.get(variable); given {
			at = pair.value
		}
		if exact := at.findReference(m.Name); exact != nil {
			at = exact
		}
		m.Key = textutil.Shorten(m.Key, maxQuoted)
		r.addError(at, expansionHint(m, p), "%v", m)
	}
	return r.errs
}

// findReference returns the first text in n that has $(name), or nil.
func (n *node) findReference(name string) *node {
	if slices.Contains(expand.Names(n.text), name) {
		return n
	}
	inside := slices.Clone(n.items)
	for _, p := range n.pairs {
		inside = append(inside, p.value)
	}
	for _, child := range inside {
		if found := child.findReference(name); found != nil {
			return found
		}
	}
	return nil
}

func expansionHint(m expand.Mistake, p *tree.Program) string {
	name := textutil.Shorten(m.Name, maxQuoted)
	escape := fmt.Sprintf("write $$(%s) to pass on the text $(%[1]s), for example to a shell", name)
	switch {
	case errors.Is(m.Err, expand.ErrSecret):
		return "a secret can only be used in an argument or in env; use an exec check or a script"
	case errors.Is(m.Err, expand.ErrTooMuch):
		return "use fewer or shorter variables"
	case errors.Is(m.Err, expand.ErrCycle):
		return "write the whole value, or " + escape
	}
	known := p.Variables()
	for _, env := range []map[string]string{p.Env, p.SecretEnv, p.EncryptEnv} {
		known = append(known, slices.Sorted(maps.Keys(env))...)
	}
	if similar := didYouMean(m.Name, known); similar != "" {
		return escape + "; " + similar
	}
	if name == tree.EnvInstance {
		return "give the child replicas, each_node or a pool, or " + escape
	}
	if name == tree.EnvFiles {
		return "add files: ./build to the child, or " + escape
	}
	if name == "PORT" {
		return "add ports: {http: 8080} to the child, or " + escape
	}
	if volume, isVolume := strings.CutPrefix(name, "VOLUME_"); isVolume && tree.ValidPortName(volume) {
		return "add " + strings.ToLower(volume) + " to the volumes of the child, or " + escape
	}
	if name == strings.ToUpper(name) {
		return fmt.Sprintf(`add it to env, or %s; only a shell can read a variable of env_file, env_inherit or the node: [sh, -c, 'exec ./app "$%s"']`, escape, name)
	}
	return escape + ", or add it to env"
}

// setProgramKeys sets the keys expand and env_format of d where the program has the feature, for Diff.
func (d *draft) setProgramKeys() {
	if d.program.ExpandEnv {
		d.expand = expandEnv
	}
	switch {
	case d.program.ComposeEnv:
		d.envFormat = formatCompose
	case len(d.envFiles) > 0 && !d.program.EitherEnvFormat:
		d.envFormat = formatPlain
	}
}

// omitProgramDefaults prepares drafts for a file. It removes the values that are defaults, and
// adds the keys that turn a default off.
func omitProgramDefaults(children []*draft) {
	for _, child := range children {
		if child.sup != nil {
			omitProgramDefaults(child.children)
			continue
		}
		d := child.templateOrSelf()
		p := d.program
		setEnv(&p, d.env)
		d.expand = ""
		if !p.ExpandEnv && expand.Matters(&p) {
			d.expand = expandPorts
		}
		switch age := logAgeOf(&p); {
		case age == tree.DefaultLogAge:
			d.program.Log = p.Log.WithMaxAge(0)
		case age == 0 && p.Func == "":
			d.program.Log = p.Log.WithMaxAge(logAgeNever)
		}
	}
}

func logAgeOf(p *tree.Program) time.Duration {
	if p.Log == nil {
		return 0
	}
	return p.Log.MaxAge
}

// diffLogAge records whether the logs of a child will be deleted earlier than before. It returns restarts
// without the key log if only max_age has changed, because a running process can take a new max_age.
func (d *differ) diffLogAge(path string, old, new *draft, restarts []string) []string {
	before, after := &old.templateOrSelf().program, &new.templateOrSelf().program
	if was, is := logAgeOf(before), logAgeOf(after); is > 0 && (was == 0 || is < was) && old.sup == nil {
		d.shorterLogAges[path] = is
	}
	if *before.Log.WithMaxAge(time.Hour) == *after.Log.WithMaxAge(time.Hour) {
		return slices.DeleteFunc(restarts, func(key string) bool { return key == "log" })
	}
	return restarts
}

// describeExpiringLogs returns one sentence for each new max_age, with the children whose logs will be
// deleted earlier than before.
func describeExpiringLogs(changes []Change) (sentences []string) {
	const maxNamed = 20
	paths := make(map[time.Duration][]string)
	for _, c := range changes {
		if c.shorterLogAge > 0 {
			paths[c.shorterLogAge] = append(paths[c.shorterLogAge], c.Path)
		}
	}
	for _, age := range slices.Sorted(maps.Keys(paths)) {
		who, howOld := paths[age], formatDuration(age)
		if n := len(who) - maxNamed; n > 0 {
			who = append(who[:maxNamed], fmt.Sprintf("%d more", n))
		}
		if age%day == 0 {
			howOld = textutil.Count(int(age/day), "day", "days")
		}
		sentences = append(sentences, fmt.Sprintf("%s: logs will expire after %s, and existing logs that are older will be deleted; "+
			"set log: {max_age: never} to keep them", strings.Join(who, ", "), howOld))
	}
	return sentences
}

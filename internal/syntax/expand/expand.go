package expand

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

const (
	// maxAddedBytes limits how much text the variables of one program may add. Values that refer to each
	// other can double it with each step.
	maxAddedBytes = 1 << 20
	// maxDepth limits how long a chain of variables may be.
	maxDepth = 32
	// secretMark surrounds the name in the placeholder of a secret. No real argument has a zero byte.
	secretMark = "\x00"
)

// Place is the kind of a text in which $(NAME) is expanded.
type Place int

// The places.
const (
	Command  Place = iota // the first word of a command
	Argument              // any other word of a command
	Address               // the address or URL of a health check
	EnvValue
)

// Names returns the NAME of each $(NAME) in s that is not escaped as $$(NAME).
func Names(s string) (names []string) {
	replace(s, func(name string) string {
		names = append(names, name)
		return ""
	})
	return names
}

// replace replaces each $(NAME) in s by its value, and each $$( by $(. Text such as $(date +%s) is not a
// name, and stays as it is.
func replace(s string, valueOf func(name string) string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(s, "$(")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		name := LeadingName(after)
		switch {
		case strings.HasSuffix(before, "$"):
			out.WriteString("(")
		case name == "" || !strings.HasPrefix(after[len(name):], ")"):
			out.WriteString("$(")
		default:
			out.WriteString(valueOf(name))
			after = after[len(name)+1:]
		}
		s = after
	}
}

// LeadingName returns the name of a variable with which s begins, or "" if there is none.
func LeadingName(s string) string {
	for i := range len(s) {
		c := s[i]
		isLeadingDigit := i == 0 && c >= '0' && c <= '9'
		if isLeadingDigit || c != '_' && !textutil.IsAlphanumeric(rune(c)) {
			return s[:i]
		}
	}
	return s
}

// Rewrite returns a copy of p in which each text that may have $(NAME) is replaced by the result of f.
// key is the key of the tree file that holds the text. It is "env.NAME" for a variable.
func Rewrite(p tree.Program, f func(key string, at Place, text string) string) *tree.Program {
	command := func(key string, words []string) []string {
		words = slices.Clone(words)
		for i := range words {
			words[i] = f(key, min(Place(i), Argument), words[i])
		}
		return words
	}
	hooks := func(key string, list []tree.Hook) []tree.Hook {
		list = slices.Clone(list)
		for i := range list {
			list[i].Argv = command(key, list[i].Argv)
		}
		return list
	}
	check := func(key string, exec *[]string, addresses ...*string) {
		*exec = command(key, *exec)
		for _, address := range addresses {
			*address = f(key, Address, *address)
		}
	}
	p.Env = maps.Clone(p.Env)
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		p.Env[name] = f("env."+name, EnvValue, p.Env[name])
	}
	p.Argv = command("run", p.Argv)
	if p.Container != nil && p.Container.Entrypoint != nil {
		p.Container = new(*p.Container)
		p.Container.Entrypoint = &tree.Only{List: command("entrypoint", p.Container.Entrypoint.List)}
	}
	p.BeforeStart, p.AfterStart = hooks("before_start", p.BeforeStart), hooks("after_start", p.AfterStart)
	p.BeforeStop, p.AfterStop = hooks("before_stop", p.BeforeStop), hooks("after_stop", p.AfterStop)
	if p.Reload != nil {
		p.Reload = &tree.Reload{Signal: p.Reload.Signal, Run: hooks("reload", p.Reload.Run)}
	}
	if p.Probe != nil {
		p.Probe = new(*p.Probe)
		check("probe", &p.Probe.Exec, &p.Probe.TCP, &p.Probe.HTTP, &p.Probe.GRPC)
	}
	if p.Readiness != nil {
		p.Readiness = new(*p.Readiness)
		check("readiness", &p.Readiness.Exec, &p.Readiness.TCP, &p.Readiness.HTTP, &p.Readiness.GRPC)
	}
	if p.Liveness != nil {
		p.Liveness = new(*p.Liveness)
		check("liveness", &p.Liveness.Exec, &p.Liveness.TCP, &p.Liveness.HTTP, &p.Liveness.GRPC)
	}
	return &p
}

// PortsOf returns an example value for each variable of the ports and uses of p. It stands in for the
// real values, which only the node knows.
func PortsOf(p *tree.Program) tree.Variables {
	ports := make(tree.Variables)
	for _, name := range p.Variables() {
		ports[name] = "1"
	}
	return ports
}

// Matters reports whether ExpandEnv makes any difference to p.
func Matters(p *tree.Program) (matters bool) {
	ports := PortsOf(p)
	Rewrite(*p, func(_ string, _ Place, text string) string {
		matters = matters || replace(text, func(name string) string { return ports[name] }) != ports.Fill(text)
		return text
	})
	return matters
}

// The reasons why a name cannot be expanded.
var (
	ErrUnknown = errors.New("is not set by env, ports or uses")
	ErrCycle   = errors.New("refers to itself")
	ErrSecret  = errors.New("holds a secret, which error messages would show")
	ErrTooMuch = fmt.Errorf("expands to more than %d MiB, or through more than %d variables", maxAddedBytes>>20, maxDepth)
)

// Mistake is a name that cannot be expanded.
type Mistake struct {
	Key, Name string // Key is as in Rewrite
	Err       error
}

func (m Mistake) Error() string { return fmt.Sprintf("%s: $(%.60s) %v", m.Key, m.Name, m.Err) }

// Result is an expanded program.
type Result struct {
	// Program has the variables of ports in its Env. Its arguments may have placeholders for secrets.
	Program *tree.Program
	// SecretEnv has the variables of env whose values have placeholders. They are not in Program.Env.
	SecretEnv map[string]string
	// SecretArguments names the variables that put a secret into an argument.
	SecretArguments []string
	// Mistakes is empty if Program can be started.
	Mistakes []Mistake
}

// Program expands p. ports has the values of p.Variables.
func Program(p *tree.Program, ports tree.Variables) Result {
	e := expander{program: p, values: make(map[string]string)}
	maps.Copy(e.values, ports)
	e.Program = Rewrite(*p, func(key string, at Place, text string) string {
		if at == EnvValue {
			return e.lookUp(key, strings.TrimPrefix(key, "env."))
		}
		return e.expandText(key, at, text)
	})
	env := make(map[string]string)
	e.SecretEnv = make(map[string]string)
	for name, value := range e.Program.Env { // order-free: each by itself
		if strings.Contains(value, secretMark) {
			e.SecretEnv[name] = value
		} else {
			env[name] = value
		}
	}
	maps.Copy(env, ports)
	e.Program.Env = env
	return e.Result
}

type expander struct {
	Result
	program *tree.Program
	values  map[string]string // the variables that are expanded already
	chain   []string          // the variables that are being expanded
	added   int               // bytes that variables have added
}

func (e *expander) expandText(key string, at Place, text string) string {
	return replace(text, func(name string) string {
		if e.added > maxAddedBytes {
			return ""
		}
		value := e.lookUp(key, name)
		e.added += len(value)
		switch {
		case e.added > maxAddedBytes:
			e.addMistake(key, name, ErrTooMuch)
		case at == EnvValue || !strings.Contains(value, secretMark):
		case at != Address && e.program.Container != nil && e.isEncrypted(name): // even the first word may be an argument of the entry point
		case at != Argument:
			e.addMistake(key, name, ErrSecret)
		case !slices.Contains(e.SecretArguments, name):
			e.SecretArguments = append(e.SecretArguments, name)
		}
		return value
	})
}

// isEncrypted reports whether a variable has an encrypted value, or will get one.
func (e *expander) isEncrypted(name string) bool {
	return e.program.EncryptEnv[name] != "" || tree.IsEncryptedName(e.program.SecretEnv[name])
}

// lookUp returns the expanded value of a variable to which key refers.
func (e *expander) lookUp(key, name string) string {
	value, isExpanded := e.values[name]
	text, isInEnv := e.program.Env[name]
	switch {
	case isExpanded:
	case e.program.SecretEnv[name] != "" || e.isEncrypted(name):
		value = secretMark + name + secretMark
	case !isInEnv:
		e.addMistake(key, name, ErrUnknown)
	case slices.Contains(e.chain, name):
		e.addMistake(key, name, ErrCycle)
	case len(e.chain) >= maxDepth:
		e.addMistake(key, name, ErrTooMuch)
	default:
		e.chain = append(e.chain, name)
		value = e.expandText("env."+name, EnvValue, text)
		e.chain = e.chain[:len(e.chain)-1]
		e.values[name] = value
	}
	return value
}

func (e *expander) addMistake(key, name string, err error) {
	const maxMistakes = 20
	if len(e.Mistakes) < maxMistakes {
		e.Mistakes = append(e.Mistakes, Mistake{key, name, err})
	}
}

// FillSecrets returns a copy of texts with the placeholders replaced by their secrets. secretEnv has
// NAME=value for each secret. Its errors never contain a value.
func FillSecrets(texts, secretEnv []string) ([]string, error) {
	texts = slices.Clone(texts)
	added := 0
	for i, text := range texts {
		parts := strings.Split(text, secretMark)
		if len(parts)%2 == 0 {
			return nil, errors.New("an argument or a variable has a zero byte")
		}
		for j := 1; j < len(parts); j += 2 {
			prefix := parts[j] + "="
			at := slices.IndexFunc(secretEnv, func(entry string) bool { return strings.HasPrefix(entry, prefix) })
			if at < 0 {
				return nil, fmt.Errorf("there is no secret for the variable %.60q", parts[j])
			}
			added += len(secretEnv[at])
			if added > maxAddedBytes {
				return nil, fmt.Errorf("$(%.60s) %w", parts[j], ErrTooMuch)
			}
			parts[j] = secretEnv[at][len(prefix):]
		}
		texts[i] = strings.Join(parts, "")
	}
	return texts, nil
}

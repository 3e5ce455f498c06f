package tree

import (
	"maps"
	"slices"
	"strings"
)

// Variables have the values for Program.Variables in one run.
type Variables map[string]string

// Fill replaces each $(NAME) in a text by the value of NAME, and each $$(NAME) by $(NAME). Other names stay
// as they are, since a shell may follow.
func (v Variables) Fill(s string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(s, "$(")
		if out.WriteString(before); !found {
			return out.String()
		}
		name, _, closed := strings.Cut(after[:min(len(after), 65)], ")")
		switch value, known := v[name]; {
		case !closed || !known:
			out.WriteString("$(")
		case strings.HasSuffix(before, "$"):
			out.WriteString("(")
		default:
			out.WriteString(value)
			after = after[len(name)+1:]
		}
		s = after
	}
}

func (v Variables) words(words []string) []string {
	words = slices.Clone(words)
	for i := range words {
		words[i] = v.Fill(words[i])
	}
	return words
}

func (v Variables) hooks(hooks []Hook) []Hook {
	hooks = slices.Clone(hooks)
	for i := range hooks {
		hooks[i].Argv = v.words(hooks[i].Argv)
	}
	return hooks
}

func (v Variables) check(exec *[]string, targets ...*string) {
	*exec = v.words(*exec)
	for _, t := range targets {
		*t = v.Fill(*t)
	}
}

// With returns a copy of the program that has the variables in its environment, and filled in wherever
// $(NAME) may stand.
func (p Program) With(v Variables) *Program {
	env := make(map[string]string, len(p.Env)+len(v))
	for name, value := range p.Env { // order-free: a copy
		env[name] = v.Fill(value)
	}
	maps.Copy(env, v)
	p.Argv, p.Env = v.words(p.Argv), env
	p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop = v.hooks(p.BeforeStart), v.hooks(p.AfterStart), v.hooks(p.BeforeStop), v.hooks(p.AfterStop)
	if p.Reload != nil {
		p.Reload = &Reload{Signal: p.Reload.Signal, Run: v.hooks(p.Reload.Run)}
	}
	if p.Probe != nil {
		p.Probe = new(*p.Probe)
		v.check(&p.Probe.Exec, &p.Probe.TCP, &p.Probe.HTTP, &p.Probe.GRPC)
	}
	if p.Readiness != nil {
		p.Readiness = new(*p.Readiness)
		v.check(&p.Readiness.Exec, &p.Readiness.TCP, &p.Readiness.HTTP, &p.Readiness.GRPC)
	}
	if p.Liveness != nil {
		p.Liveness = new(*p.Liveness)
		v.check(&p.Liveness.Exec, &p.Liveness.TCP, &p.Liveness.HTTP, &p.Liveness.GRPC)
	}
	return &p
}

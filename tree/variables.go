package tree

import (
	"maps"
	"slices"
	"strings"
)

// Variables holds the values of Program.Variables for one life of a worker.
type Variables map[string]string

// Fill replaces each $(NAME) in s by the value of NAME, and each $$(NAME) by $(NAME). Unknown names stay
// as they are, since they may be meant for a shell.
func (v Variables) Fill(s string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(s, "$(")
		out.WriteString(before)
		if !found {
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

func (v Variables) fillArgs(words []string) []string {
	words = slices.Clone(words)
	for i := range words {
		words[i] = v.Fill(words[i])
	}
	return words
}

func (v Variables) fillHooks(hooks []Hook) []Hook {
	hooks = slices.Clone(hooks)
	for i := range hooks {
		hooks[i].Argv = v.fillArgs(hooks[i].Argv)
	}
	return hooks
}

func (v Variables) fillHealthCheck(exec *[]string, targets ...*string) {
	*exec = v.fillArgs(*exec)
	for _, t := range targets {
		*t = v.Fill(*t)
	}
}

// With returns a copy of the program with the variables added to its environment, and substituted
// wherever $(NAME) is allowed.
func (p Program) With(v Variables) *Program {
	env := make(map[string]string, len(p.Env)+len(v))
	for name, value := range p.Env { // order-free: a copy
		env[name] = v.Fill(value)
	}
	maps.Copy(env, v)
	p.Argv, p.Env = v.fillArgs(p.Argv), env
	if p.Container != nil && p.Container.Entrypoint != nil {
		p.Container = new(*p.Container)
		p.Container.Entrypoint = &Only{List: v.fillArgs(p.Container.Entrypoint.List)}
	}
	p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop = v.fillHooks(p.BeforeStart), v.fillHooks(p.AfterStart), v.fillHooks(p.BeforeStop), v.fillHooks(p.AfterStop)
	if p.Reload != nil {
		p.Reload = &Reload{Signal: p.Reload.Signal, Run: v.fillHooks(p.Reload.Run)}
	}
	if p.Probe != nil {
		p.Probe = new(*p.Probe)
		v.fillHealthCheck(&p.Probe.Exec, &p.Probe.TCP, &p.Probe.HTTP, &p.Probe.GRPC)
	}
	if p.Readiness != nil {
		p.Readiness = new(*p.Readiness)
		v.fillHealthCheck(&p.Readiness.Exec, &p.Readiness.TCP, &p.Readiness.HTTP, &p.Readiness.GRPC)
	}
	if p.Liveness != nil {
		p.Liveness = new(*p.Liveness)
		v.fillHealthCheck(&p.Liveness.Exec, &p.Liveness.TCP, &p.Liveness.HTTP, &p.Liveness.GRPC)
	}
	return &p
}

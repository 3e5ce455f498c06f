package agent

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file passes secrets to processes. Secrets arrive with the orders that name them. The agent keeps
// them in memory for as long as the order, so that it can restart a child without a leader. An order
// whose secrets have not arrived waits for them; the leader sends the order again once it can decrypt
// them.

// storeSecrets stores the secrets of a message in the orders that use them.
func (t *table) storeSecrets(d *link.Down) {
	values := make(map[string][]byte, len(d.Secrets))
	for _, s := range d.Secrets {
		values[s.Name] = s.Value
	}
	for i := range d.Orders {
		in := &d.Orders[i]
		if in.Program == nil {
			continue
		}
		names := in.Program.UsesSecrets()
		if len(names) == 0 {
			continue
		}
		e := t.getOrAddEntry(in.Path)
		o := e.findOrder(in.Epoch)
		if slices.ContainsFunc(names, func(name string) bool { _, came := values[name]; return !came }) {
			o.awaitsSecrets = o.secrets == nil
			continue
		}
		o.awaitsSecrets = false
		o.secrets = make(map[string][]byte, len(names))
		o.hasNewSecrets = in.Program.OnSecret != ""
		for _, name := range names {
			o.secrets[name] = values[name]
		}
	}
}

// secretsFor returns the secret files and variables that a program gets.
func (o *order) secretsFor(p *tree.Program) (s runner.Secrets) {
	for file, name := range p.Secrets { // order-free: a copy
		if s.Files == nil {
			s.Files = make(map[string][]byte, len(p.Secrets))
		}
		s.Files[file] = o.secrets[name]
	}
	for _, key := range slices.Sorted(maps.Keys(p.SecretEnv)) {
		if !strings.HasPrefix(key, reservedEnvPrefix) {
			s.Env = append(s.Env, key+"="+string(o.secrets[p.SecretEnv[key]]))
		}
	}
	return s
}

// renewSecrets gives a running life the current secrets.
func (a *Agent) renewSecrets(ref tree.Ref, o *order) {
	o.hasNewSecrets = false
	a.cfg.Runner.Renew(Launch{Ref: ref, Program: o.program, Secrets: o.secretsFor(o.program)})
}

package spec

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// treeDraft is a tree as it is in the file. Its spec has no children.
type treeDraft struct {
	spec     tree.Spec
	children []*draft
}

// draft is a child as it is in the file. It has the parts of a worker and those of a
// supervisor, until it is known which of the two it is. Its spec has neither Program,
// Supervisor nor Children; sup is nil for a worker. For a pool that was read, the worker is a
// copy of the template; a pool that is to be written has the template only in pool.
type draft struct {
	node     *node
	spec     tree.ChildSpec
	program  tree.Program // without its variables
	env      map[string]variable
	envFiles []string
	exits    tree.ExitRules
	job      tree.Job
	sup      *tree.SupervisorSpec
	pool     *poolDraft
	children []*draft
}

// place returns the position to report for a key: its value if there is one, otherwise the
// child.
func (d *draft) place(key string) *node {
	if d.pool != nil && d.pool.template.node != nil {
		if p, ok := d.pool.template.node.get(key); ok {
			return p.value
		}
	}
	if p, ok := d.node.get(key); ok {
		return p.value
	}
	return d.node
}

// build puts the parts together.
func (d *draft) build() tree.ChildSpec {
	c := d.spec
	if d.sup != nil {
		sup := *d.sup
		c.Supervisor, c.Placement = &sup, tree.Placement{}
		c.Children = buildAll(d.children)
		return c
	}
	program := d.program
	setEnv(&program, d.env)
	setEnvFiles(&program, d.envFiles)
	c.Program, c.Exits = &program, d.exitRules()
	if d.isJob() {
		c.Job = new(d.job)
	}
	if d.pool != nil {
		c.Pool = &tree.Pool{Size: d.pool.size, Max: d.pool.max, RestartPolicy: d.pool.policy}
	}
	return c
}

func buildAll(drafts []*draft) []tree.ChildSpec {
	var children []tree.ChildSpec
	for _, d := range drafts {
		children = append(children, d.build())
	}
	return children
}

// draftTree is the reverse of build, for writing and comparing. It fills in the defaults, which
// a spec that was not made by Parse may lack.
func draftTree(s tree.Spec) *treeDraft {
	t := &treeDraft{spec: s}
	t.spec.Strategy = cmp.Or(s.Strategy, tree.OneForOne)
	t.spec.RestartPolicy = fullPolicy(s.RestartPolicy)
	t.spec.Children = nil
	for _, c := range s.Children {
		t.children = append(t.children, draftChild(c))
	}
	return t
}

func draftChild(c tree.ChildSpec) *draft {
	d := &draft{spec: c}
	childTable().reset(d)
	if c.Pool != nil {
		template := c
		template.Pool, template.Update = nil, nil
		d.spec.ID, d.spec.Program, d.spec.Pool, d.spec.Exits = c.ID, nil, nil, nil
		d.pool = &poolDraft{template: draftChild(template), size: c.Pool.Size, max: c.Pool.Max, policy: fullPolicy(c.Pool.RestartPolicy), update: c.Update}
		return d
	}
	d.spec = c
	d.spec.Program, d.spec.Supervisor, d.spec.Children = nil, nil, nil
	d.spec.RestartType = cmp.Or(c.RestartType, tree.Permanent)
	d.spec.Placement.Mode = cmp.Or(c.Placement.Mode, tree.SpreadOut)
	if d.spec.Exits = nil; c.Exits != nil {
		d.exits = *c.Exits
	}
	if c.Job != nil {
		d.job = *c.Job
	}
	if c.Program != nil {
		d.program, d.env, d.envFiles = *c.Program, envOf(c.Program), c.Program.EnvFiles()
		d.program.StopSignal = cmp.Or(d.program.StopSignal, defaultSignal)
		d.program.Grace = cmp.Or(d.program.Grace, tree.DefaultGrace)
	}
	d.program.Readiness = fullReadiness(d.program.Readiness)
	d.program.Probe, d.program.Liveness = fullProbe(d.program.Probe), fullLiveness(d.program.Liveness)
	if c.Supervisor != nil {
		sup := *c.Supervisor
		sup.Strategy = cmp.Or(sup.Strategy, tree.OneForOne)
		sup.RestartPolicy = fullPolicy(sup.RestartPolicy)
		d.sup = &sup
		for _, child := range c.Children {
			d.children = append(d.children, draftChild(child))
		}
	}
	return d
}

func fullPolicy(p tree.RestartPolicy) tree.RestartPolicy {
	p.Scope = cmp.Or(p.Scope, tree.ScopeChild)
	return p
}

// fullProbe is a copy of p with its defaults; nil stays nil.
func fullProbe(p *tree.Probe) *tree.Probe {
	if p == nil {
		return nil
	}
	full := *p
	full.Interval = cmp.Or(p.Interval, DefaultProbeInterval)
	full.Timeout = cmp.Or(p.Timeout, DefaultProbeTimeout)
	full.StartTimeout = cmp.Or(p.StartTimeout, DefaultStartTimeout)
	full.SuccessThreshold = cmp.Or(p.SuccessThreshold, DefaultSuccessThreshold)
	return &full
}

// fullReadiness is a copy of q with its defaults; nil stays nil.
func fullReadiness(q *tree.Readiness) *tree.Readiness {
	if q == nil {
		return nil
	}
	full := *q
	full.Interval = cmp.Or(q.Interval, DefaultReadinessInterval)
	full.Timeout = cmp.Or(q.Timeout, DefaultProbeTimeout)
	full.FailureThreshold = cmp.Or(q.FailureThreshold, DefaultFailureThreshold)
	full.SuccessThreshold = cmp.Or(q.SuccessThreshold, DefaultSuccessThreshold)
	return &full
}

// fullLiveness is a copy of l with its defaults; nil stays nil.
func fullLiveness(l *tree.Liveness) *tree.Liveness {
	if l == nil {
		return nil
	}
	full := *l
	full.Interval = cmp.Or(l.Interval, DefaultLivenessInterval)
	full.Timeout = cmp.Or(l.Timeout, DefaultLivenessTimeout)
	full.FailureThreshold = cmp.Or(l.FailureThreshold, DefaultFailureThreshold)
	full.SuccessThreshold = cmp.Or(l.SuccessThreshold, DefaultSuccessThreshold)
	full.Severity = cmp.Or(l.Severity, tree.SeverityCritical)
	return &full
}

package view

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file is about workers that are to start or to stop, and what they wait for.

// unsettled counts a worker under its own obstacle, or leaves it for explainUnderWay.
func (w *walk) unsettled(c supervisor.Inspected, in scope) {
	f := w.obstacle(c)
	if f == nil && c.Wanted() {
		f = w.crashes(c, in)
		if f != nil && w.now-c.Since() > patience && (w.shut || w.lateBy(member{c, in.group}) > 0) {
			f = nil // its crash does not explain so long a wait
		}
	}
	if f == nil {
		w.underWay = append(w.underWay, member{c, in.group})
		return
	}
	if w.down(c, f); !c.PerNode() || c.Phase() != tree.PhasePending { // nobody waits for one that is away
		in.group.heldUpBy(f)
	}
}

func (w *walk) obstacle(c supervisor.Inspected) *finding {
	pending, absent := c.Phase() == tree.PhasePending, w.absent[c.Node()]
	switch {
	case pending:
		return w.unplaced(c)
	case absent != nil && w.isLost(c.Node()):
		return w.waitsForLost(c, absent)
	case absent != nil:
		return absent
	case c.Phase() == tree.PhaseStarting && !c.Spawned() && w.v.LockedOut(w.r.Leader) && len(c.Spec().Program.UsesSecrets()) > 0:
		return w.locked(Act)
	}
	return nil
}

func (s *survey) isLost(id string) bool {
	n, err := s.v.Node(id)
	return err == nil && n.State != fsm.NodeAlive
}

// waitsForLost raises the finding about a lost node if a worker has waited for it too long.
func (w *walk) waitsForLost(c supervisor.Inspected, f *finding) *finding {
	switch waited := w.now - f.since; {
	case f.Kind == NoQuorum || c.PerNode():
	case c.Exclusive() && waited > w.promise():
		f.Kind, f.Severity = ExclusiveWaits, Act
	case waited >= patience:
		f.Severity = Act
	}
	return f
}

// unplaced returns why a worker has no node; nil if it is about to get one.
func (w *walk) unplaced(c supervisor.Inspected) *finding {
	path := c.Path()
	if secret := w.t.LacksSecret(path); secret != "" {
		return w.find(SecretMissing, secret, Act, c.Since(), func(f *finding) {
			f.Path, f.does, f.do, f.Cause = w.name, "waits for a secret", "wait for a secret", "there is no secret "+secret
			f.advise(advise("Set it", "secret set", secret))
		}).has(path)
	}
	if f := w.missingPort(c); f != nil {
		return f
	}
	var drained *finding
	if n, err := w.v.Node(c.Node()); err == nil && n.State == fsm.NodeAlive {
		drained = w.maintenance(n)
	}
	lost := w.absent[c.Node()]
	if c.PerNode() && (lost != nil || drained != nil) {
		return cmp.Or(lost, drained)
	}
	why := w.refusal(c)
	switch f := cmp.Or(lost, drained); {
	case why == "":
		return lost
	case f == nil:
		return w.noNodeFits(c, why)
	case f.first == "":
		f.first, f.Cause = path, joined(f.Cause, path+" can go nowhere else: "+why)
	}
	if lost != nil && w.isLost(c.Node()) {
		return w.waitsForLost(c, lost)
	}
	f := cmp.Or(lost, drained)
	f.raise(w.after(c.Since(), patience, Watch, Act))
	return f
}

// missingPort lists a worker that uses a port which no tree declares; nil if it uses none such.
func (w *walk) missingPort(c supervisor.Inspected) *finding {
	use := w.v.ResolveUses(&tree.Request{Uses: c.Spec().Program.Used()})
	if use == "" {
		return nil
	}
	return w.find(WaitsForTree, w.name+":"+use, w.after(c.Since(), patience, Watch, Act), c.Since(), func(f *finding) {
		f.Path, f.does, f.do, f.Cause = w.name, "waits for "+use, "wait for "+use, "no tree declares that port"
		f.advise(editTree("Apply the tree "+tree.TreeName(use)+" with it, or take it out of uses", w.name))
	}).has(c.Path())
}

func (w *walk) noNodeFits(c supervisor.Inspected, why string) *finding {
	f := w.find(NoNodeFits, w.name+" "+why, w.after(c.Since(), patience, Watch, Act), c.Since(), func(f *finding) {
		f.ID, f.Path, f.Cause = string(NoNodeFits)+":"+c.Pool(), c.Pool(), why
		if c.PerNode() || c.Spec().Stays { // its siblings have reasons of their own
			f.ID = string(NoNodeFits) + ":" + c.Path()
		}
		f.does, f.do = "fits on no node", "fit on no node"
		f.advise(advise("See why each node refuses it", "why", c.Path()), editTree("Add a node, or ask for less", w.name))
	})
	if f.Path != c.Pool() {
		f.Path = w.name
	}
	return f.has(c.Path())
}

// ask is equal for workers that placement treats alike.
type ask struct {
	size
	starts     tree.Prerequisites
	pool, node string
}

// refusal returns why no node fits a worker; empty if one does.
func (w *walk) refusal(c supervisor.Inspected) string {
	spec := c.Spec()
	key := ask{size: size{spec.Placement.CPU, spec.Placement.Memory}, pool: c.Pool()}
	if key.pool == c.Path() && !pinned(spec) && len(spec.Program.Argv) > 0 {
		key.starts, key.pool = spec.Program.Prerequisites(), ""
	}
	if c.PerNode() || spec.Stays {
		key.node = c.Node()
	}
	why, known := w.refusals[key]
	switch {
	case known:
		return why
	case w.explained >= maxExplained && w.now-c.Since() < shortRun:
		return ""
	case w.explained >= maxExplained:
		return "too many wait to give the reason of each here"
	case w.refusals == nil:
		w.refusals = make(map[ask]string)
	}
	w.explained++
	if r, _ := decide.Explain(w.v, c.Path()); r.Node == "" {
		why = r.Why
	}
	w.refusals[key] = why
	return why
}

// explainUnderWay counts the workers that are late, and then the others under what holds them up.
func (w *walk) explainUnderWay() {
	inTime := slices.DeleteFunc(w.underWay, func(c member) bool {
		f := w.late(c)
		if f != nil {
			w.down(c.Inspected, f)
			c.group.heldUpBy(f)
		}
		return f != nil
	})
	for _, c := range inTime {
		switch {
		case !c.Wanted():
		case w.shut && (c.Queued() || c.Phase() != tree.PhaseStarting):
			w.down(c.Inspected, w.otherTree(c.Inspected))
		case c.group != nil && c.group.obstacle != nil:
			w.down(c.Inspected, c.group.obstacle)
		default:
			w.down(c.Inspected, w.starting(c.Inspected))
		}
	}
}

func (w *walk) starting(c supervisor.Inspected) *finding {
	if f := w.byKey[findingKey{Updating, w.name}]; f != nil {
		return f
	}
	return w.find(Starting, w.name, Note, c.Since(), func(f *finding) {
		f.Path, f.does, f.do = w.name, "is starting", "are starting"
		f.advise(seeWhy(c.Path()))
	}).has(c.Path())
}

// otherTree returns why a tree that this one comes after is not up.
func (w *walk) otherTree(c supervisor.Inspected) *finding {
	if w.awaited != nil {
		return w.awaited
	}
	var worst group
	for _, a := range w.v.Awaits(w.name) {
		f := w.walks[tree.TreeName(a.Path)].causeBelow(a.Path)
		if f == nil {
			f = w.find(WaitsForTree, w.name, w.after(c.Since(), patience, Watch, Act), c.Since(), func(f *finding) {
				f.Path, f.Headline, f.Cause = w.name, w.name+" waits for "+a.Path, a.Why
				if a.Missing || w.r.Tree != "" {
					f.advise(editTree("Bring up "+a.Path+", or take it out of after", w.name))
				} else {
					f.advise(offer("Start "+a.Path, "start", a.Path))
				}
			})
		}
		worst.heldUpBy(f)
	}
	w.awaited = worst.obstacle
	return w.awaited
}

// causeBelow returns the worst finding that keeps a worker at or below a path from running; nil if none does.
func (w *walk) causeBelow(path string) *finding {
	var worst group
	for i := 0; w != nil && i < len(w.causes); i++ {
		if f := w.causes[i]; slices.ContainsFunc(f.Affects, func(p string) bool { return under(path, p) }) {
			worst.heldUpBy(f)
		}
	}
	return worst.obstacle
}

// lateBy returns by how much a worker has exceeded the time that its order may take.
func (w *walk) lateBy(c member) time.Duration {
	from := c.Since()
	if c.Queued() || w.now-from <= w.promise() {
		return 0
	}
	if c.group != nil || len(w.t.Dependencies()) > 0 { // it may have got its order only then
		from = max(from, w.progress)
	}
	_, o, _ := w.v.Order(c.Path())
	p, allowed := c.Spec().Program, patience
	switch {
	case c.Phase() == tree.PhaseStopping:
		allowed += p.Grace + hookTime(p.BeforeStop, p.AfterStop)
	case c.Spawned():
		if allowed += p.MinUptime + hookTime(p.BeforeStart, p.AfterStart); p.Probe != nil {
			allowed += p.Probe.StartTimeout
		}
	case c.Exclusive():
		allowed = w.promise()
	}
	return w.now - max(from, o.NotBefore) - allowed
}

func hookTime(before, after []tree.Hook) (sum time.Duration) {
	for _, h := range slices.Concat(before, after) {
		sum += cmp.Or(h.Timeout, tree.DefaultHookTimeout)
	}
	return sum
}

// late lists a worker whose node should have reported by now; nil if it is in time.
func (w *walk) late(c member) *finding {
	by := w.lateBy(c)
	if by <= 0 {
		return nil
	}
	kind, severity, verb := SlowStart, w.after(w.now-by, longLoop, Watch, Act), "start"
	cause := "the time that its spec allows for that is over"
	if c.Phase() == tree.PhaseStopping {
		kind, verb = SlowStop, "stop"
	} else if c.Exclusive() && !c.Spawned() {
		kind, severity = ExclusiveWaits, Act
		cause = fmt.Sprintf("it is exclusive and needs a lease of its node, which should take %s at most", Span(w.promise()))
	}
	return w.find(kind, c.Pool(), severity, c.Since(), func(f *finding) {
		f.Path, f.Node, f.Cause, f.does, f.do = c.Pool(), c.Node(), cause, "takes too long to "+verb, "take too long to "+verb
		f.advise(seeWhy(c.Path()), seeLogs(c.Path()))
	}).has(c.Path())
}

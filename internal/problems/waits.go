package problems

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxExplained limits how often one list runs placement to explain why a child has no node.
const maxExplained = 100

// This file finds out what workers that are about to start or stop are waiting for.

// checkUnsettledWorker adds a pending, starting or stopping worker to the finding that blocks it, or
// leaves it for explainUnderWay.
func (w *treeWalk) checkUnsettledWorker(c core.Inspected, in supervisorScope) {
	f := w.findObstacle(c)
	if f == nil && c.Wanted() {
		f = w.checkCrashes(c, in)
		if f != nil && w.now-c.Since() > waitTolerance && (w.waitsForTrees || w.lateBy(groupMember{c, in.group}) > 0) {
			f = nil // its crash does not explain so long a wait
		}
		f = cmp.Or(f, w.checkUnhealthy(c))
	}
	if f == nil {
		w.underWay = append(w.underWay, groupMember{c, in.group})
		return
	}
	w.addDownWorker(c, f)
	if !c.PerNode() || c.Phase() != tree.PhasePending { // no sibling waits for a per-node instance that is away
		in.group.recordObstacle(f)
	}
}

func (w *treeWalk) findObstacle(c core.Inspected) *finding {
	pending, absent := c.Phase() == tree.PhasePending, w.absent[c.Node()]
	switch {
	case pending:
		return w.checkUnplacedWorker(c)
	case absent != nil && w.isLost(c.Node()):
		return w.escalateLostNode(c, absent)
	case absent != nil:
		return absent
	case c.Phase() != tree.PhaseStarting || c.Spawned():
		return nil
	case w.v.LockedOut(w.r.Leader) && len(c.Spec().Program.UsesSecrets()) > 0:
		return w.reportLocked(view.Act)
	}
	if f := w.checkErasureWait(c); f != nil {
		return f
	}
	return w.checkVolumesOfWorker(c)
}

func (s *survey) isLost(id string) bool {
	n, err := s.v.Node(id)
	return err == nil && n.State != fsm.NodeAlive
}

// escalateLostNode makes the finding about a lost node critical if a worker has waited too long for the
// node.
func (w *treeWalk) escalateLostNode(c core.Inspected, f *finding) *finding {
	switch waited := w.now - f.since; {
	case f.Kind == view.NoQuorum || c.PerNode():
	case c.Exclusive() && waited > w.maxExclusiveDowntime():
		f.Kind, f.Severity = view.ExclusiveWaits, view.Act
	case waited >= waitTolerance:
		f.Severity = view.Act
	}
	return f
}

// checkUnplacedWorker returns the finding that explains why a worker has no node, or nil if it is about
// to get one.
func (w *treeWalk) checkUnplacedWorker(c core.Inspected) *finding {
	path := c.Path()
	switch secret := w.t.LacksSecret(path); {
	case tree.IsEncryptedName(secret):
		return w.addFinding(view.SecretMissing, w.name, view.Act, c.Since(), func(f *finding) {
			f.Path, f.singular, f.plural, f.Cause = w.name, "waits for its encrypted values", "wait for their encrypted values", "the cluster was restored without the recovery code"
			f.addRemedies(view.Remedy{Text: "Apply the original file again, which has the values", Command: cmdline.Format("apply", "FILE")})
		}).addSubject(path)
	case secret != "":
		return w.addFinding(view.SecretMissing, secret, view.Act, c.Since(), func(f *finding) {
			f.Path, f.singular, f.plural, f.Cause = w.name, "waits for a secret", "wait for a secret", "there is no secret "+secret
			f.addRemedies(commandRemedy("Set it", "secret set", secret))
		}).addSubject(path)
	}
	if f := w.checkMissingPort(c); f != nil {
		return f
	}
	if f := w.checkVolumesOfWorker(c); f != nil {
		return f
	}
	var drained *finding
	if n, err := w.v.Node(c.Node()); err == nil && n.State == fsm.NodeAlive {
		drained = w.checkMaintenance(n)
	}
	lost := w.absent[c.Node()]
	if c.PerNode() && (lost != nil || drained != nil) {
		return cmp.Or(lost, drained)
	}
	why := w.whyNoNodeFits(c)
	switch f := cmp.Or(lost, drained); {
	case why == "":
		return lost
	case f == nil:
		return w.reportNoNodeFits(c, why)
	case f.first == "":
		f.first, f.Cause = path, textutil.JoinClauses(f.Cause, path+" can go nowhere else: "+why)
	}
	if lost != nil && w.isLost(c.Node()) {
		return w.escalateLostNode(c, lost)
	}
	f := cmp.Or(lost, drained)
	f.raiseSeverity(w.severityByAge(c.Since(), waitTolerance, view.Watch, view.Act))
	return f
}

// checkMissingPort reports a worker that uses a port that no tree declares. It returns nil for other
// workers.
func (w *treeWalk) checkMissingPort(c core.Inspected) *finding {
	use := w.v.ResolveUses(&tree.Request{Uses: c.Spec().Program.Used()})
	if use == "" {
		return nil
	}
	return w.addFinding(view.WaitsForTree, w.name+":"+use, w.severityByAge(c.Since(), waitTolerance, view.Watch, view.Act), c.Since(), func(f *finding) {
		f.Path, f.singular, f.plural, f.Cause = w.name, "waits for "+use, "wait for "+use, "no tree declares that port"
		f.addRemedies(editTreeRemedy("Add the port to the tree "+tree.TreeName(use)+", or remove it from uses", w.name))
	}).addSubject(c.Path())
}

func (w *treeWalk) reportNoNodeFits(c core.Inspected, why string) *finding {
	f := w.addFinding(view.NoNodeFits, w.name+" "+why, w.severityByAge(c.Since(), waitTolerance, view.Watch, view.Act), c.Since(), func(f *finding) {
		f.ID, f.Path, f.Cause = string(view.NoNodeFits)+":"+c.Pool(), c.Pool(), why
		if c.PerNode() || staysOnNode(c.Spec()) { // its siblings have reasons of their own
			f.ID = string(view.NoNodeFits) + ":" + c.Path()
		}
		f.singular, f.plural = "fits on no node", "fit on no node"
		if w.isBoundToRemovedNode(c) {
			if w.v.AwaitsNodeNamed(c.Node()) {
				f.singular, f.plural = "waits for the node "+c.Node(), "wait for the node "+c.Node()
				f.addRemedies(commandRemedy("Put its data on a machine, then join that machine with --name "+c.Node()+" and this token", "token"))
			}
			move := cmdline.FormatWithFlags("move", []string{c.Path()}, "--to=NODE")
			f.addRemedies(view.Remedy{Text: "Put its files on a node, then move it there", Command: move})
			return
		}
		if c.Spec().IsPinned() && (c.Node() == "" || c.Spec().Job != nil) {
			f.singular, f.plural = "waits for its node", "wait for their node"
			f.addRemedies(seeWhyRemedy(c.Path()), editTreeRemedy("If its data is on another node, name that node in nodes", w.name))
			return
		}
		if hasVolumes(c.Spec()) && !c.PerNode() && w.countMissingVolumes(c.Path()) == 0 {
			f.addRemedies(seeWhyRemedy(c.Path()), actionRemedy("Move it to another node, with its data", "move", c.Path()))
			return
		}
		f.addRemedies(commandRemedy("See why each node refuses it", "why", c.Path()), editTreeRemedy("Add a node, or lower its requirements", w.name))
	})
	if f.Path != c.Pool() {
		f.Path = w.name
	}
	return f.addSubject(c.Path())
}

// isBoundToRemovedNode reports whether a child with move_after: never waits for a node that cannot
// return, because the node has left, was replaced, or belongs to the cluster that the state was restored from.
func (w *treeWalk) isBoundToRemovedNode(c core.Inspected) bool {
	if !c.Spec().Stays || hasVolumes(c.Spec()) || c.PerNode() || c.Node() == "" {
		return false
	}
	n, err := w.v.Node(c.Node())
	return err != nil || n.State == fsm.NodeGone
}

// placementKey is equal for workers that placement treats alike.
type placementKey struct {
	size
	starts     tree.Prerequisites
	pool, node string
}

// whyNoNodeFits returns the reason why a worker fits on no node, or "" if it fits somewhere.
func (w *treeWalk) whyNoNodeFits(c core.Inspected) string {
	spec := c.Spec()
	key := placementKey{size: size{spec.Placement.CPU, spec.Placement.Memory}, pool: c.Pool()}
	if key.pool == c.Path() && !hasPlacementRules(spec) && spec.Program.Func == "" {
		key.starts, key.pool = spec.Program.Prerequisites(), ""
	}
	if c.PerNode() || spec.Stays {
		key.node = c.Node()
	}
	if hasVolumes(spec) { // the reason names its volume
		key.pool = c.Path()
	}
	why, known := w.refusals[key]
	switch {
	case known:
		return why
	case w.explained >= maxExplained && w.now-c.Since() < shortRun:
		return ""
	case w.explained >= maxExplained:
		return "too many children are waiting to explain each of them here"
	case w.refusals == nil:
		w.refusals = make(map[placementKey]string)
	}
	w.explained++
	if r, _ := decide.Explain(w.v, c.Path()); r.Node == "" {
		why = r.Why
	}
	w.refusals[key] = why
	return why
}

// explainUnderWay reports the workers that are late, and then adds each other worker to the finding that
// delays it.
func (w *treeWalk) explainUnderWay() {
	inTime := slices.DeleteFunc(w.underWay, func(c groupMember) bool {
		f := cmp.Or(w.checkWaitForMemory(c.Inspected), w.checkWaitForStore(c.Inspected))
		if f == nil {
			f = w.checkNotReadyYet(c)
		}
		if f == nil {
			f = w.checkLateWorker(c)
		}
		if f != nil {
			w.addDownWorker(c.Inspected, f)
			c.group.recordObstacle(f)
		}
		return f != nil
	})
	for _, c := range inTime {
		switch sibling, reason := w.t.AwaitedSibling(c.Path()); {
		case !c.Wanted():
		case w.waitsForTrees && (c.Queued() || c.Phase() != tree.PhaseStarting):
			w.addDownWorker(c.Inspected, w.findAwaitedTreeCause(c.Inspected))
		case sibling != "" && c.Queued():
			w.addDownWorker(c.Inspected, w.findAwaitedSiblingCause(c.Inspected, sibling, reason))
		case c.group != nil && c.group.obstacle != nil:
			w.addDownWorker(c.Inspected, c.group.obstacle)
		default:
			w.addDownWorker(c.Inspected, w.reportStarting(c.Inspected))
		}
	}
}

func (w *treeWalk) reportStarting(c core.Inspected) *finding {
	if f := w.byKey[findingKey{view.Updating, w.name}]; f != nil {
		return f
	}
	return w.addFinding(view.Starting, w.name, view.Note, c.Since(), func(f *finding) {
		f.Path, f.singular, f.plural = w.name, "is starting", "are starting"
		f.addRemedies(seeWhyRemedy(c.Path()))
	}).addSubject(c.Path())
}

// findAwaitedSiblingCause returns the finding that explains why a worker waits because of starts_after. An update ends such
// a wait at its deadline, but a first deploy does not.
func (w *treeWalk) findAwaitedSiblingCause(c core.Inspected, sibling, reason string) *finding {
	if f := w.causeBelow(sibling); f != nil && f.Severity != view.Note {
		return f
	}
	if w.now-c.Since() < tree.DefaultUpdateTime || w.byKey[findingKey{view.Updating, w.name}] != nil {
		return w.reportStarting(c)
	}
	return w.addFinding(view.SlowStart, c.Pool(), view.Watch, c.Since(), func(f *finding) {
		f.Path, f.Cause, f.singular, f.plural = c.Pool(), "it "+reason, "has not started yet", "have not started yet"
		f.addRemedies(seeWhyRemedy(sibling), seeLogsRemedy(sibling))
	}).addSubject(c.Path())
}

// findAwaitedTreeCause returns the finding that explains why a tree that this tree comes after is not
// up.
func (w *treeWalk) findAwaitedTreeCause(c core.Inspected) *finding {
	if w.awaited != nil {
		return w.awaited
	}
	var worst startGroup
	for _, a := range w.v.Awaits(w.name) {
		f := w.walks[tree.TreeName(a.Path)].causeBelow(a.Path)
		if f == nil {
			f = w.addFinding(view.WaitsForTree, w.name, w.severityByAge(c.Since(), waitTolerance, view.Watch, view.Act), c.Since(), func(f *finding) {
				f.Path, f.Headline, f.Cause = w.name, w.name+" waits for "+a.Path, a.Why
				if a.Missing || w.r.Tree != "" {
					f.addRemedies(editTreeRemedy("Bring up "+a.Path+", or remove it from after", w.name))
				} else {
					f.addRemedies(actionRemedy("Start "+a.Path, "start", a.Path))
				}
			})
		}
		worst.recordObstacle(f)
	}
	w.awaited = worst.obstacle
	return w.awaited
}

// causeBelow returns the worst finding that keeps a worker at or below a path from running; nil if none does.
func (w *treeWalk) causeBelow(path string) *finding {
	var worst startGroup
	for i := 0; w != nil && i < len(w.causes); i++ {
		if f := w.causes[i]; slices.ContainsFunc(f.Affects, func(p string) bool { return paths.IsWithin(p, path) }) {
			worst.recordObstacle(f)
		}
	}
	return worst.obstacle
}

// lateBy returns by how much a worker has exceeded the time that its start or stop may take.
func (w *treeWalk) lateBy(c groupMember) time.Duration {
	if c.Queued() || w.now-c.Since() <= w.maxExclusiveDowntime() {
		return 0
	}
	p, allowed := c.Spec().Program, waitTolerance
	switch {
	case c.Phase() == tree.PhaseStopping:
		allowed += p.Grace + hookTime(p.BeforeStop, p.AfterStop)
	case c.Spawned():
		allowed += startTime(p)
	case c.Exclusive():
		allowed = w.maxExclusiveDowntime()
	}
	return w.timeSinceOrder(c) - allowed
}

// timeSinceOrder returns for how long a worker's node has been allowed to start or stop it.
func (w *treeWalk) timeSinceOrder(c groupMember) time.Duration {
	from := c.Since()
	if c.group != nil || len(w.t.Dependencies()) > 0 { // it may have received its order only after the others
		from = max(from, w.progress)
	}
	_, o, _ := w.v.Order(c.Path())
	return w.now - max(from, o.NotBefore)
}

// startTime returns how long the hooks, min_uptime and the startup check of a program may take.
func startTime(p *tree.Program) time.Duration {
	sum := p.MinUptime + hookTime(p.BeforeStart, p.AfterStart)
	if p.Probe != nil {
		sum += p.Probe.StartTimeout
	}
	return sum
}

func hookTime(before, after []tree.Hook) (sum time.Duration) {
	for _, h := range slices.Concat(before, after) {
		sum += cmp.Or(h.Timeout, tree.DefaultHookTimeout)
	}
	return sum
}

// checkLateWorker reports a worker whose start or stop should have finished by now. It returns nil if
// the worker is on time.
func (w *treeWalk) checkLateWorker(c groupMember) *finding {
	by := w.lateBy(c)
	if by <= 0 {
		return nil
	}
	kind, severity, verb := view.SlowStart, w.severityByAge(w.now-by, longLoop, view.Watch, view.Act), "start"
	cause := "it has taken longer than the timeouts in its tree file allow"
	if c.Phase() == tree.PhaseStopping {
		kind, verb = view.SlowStop, "stop"
	} else if c.Exclusive() && !c.Spawned() {
		kind, severity = view.ExclusiveWaits, view.Act
		cause = fmt.Sprintf("it is exclusive and waits for its node to get a lease, which should take at most %s", view.Span(w.maxExclusiveDowntime()))
	}
	return w.addFinding(kind, c.Pool(), severity, c.Since(), func(f *finding) {
		f.Path, f.Node, f.Cause, f.singular, f.plural = c.Pool(), c.Node(), cause, "takes too long to "+verb, "take too long to "+verb
		f.addRemedies(seeWhyRemedy(c.Path()), seeLogsRemedy(c.Path()))
	}).addSubject(c.Path())
}

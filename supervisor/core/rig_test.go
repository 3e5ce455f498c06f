package core

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// failer is what *testing.T, *testing.B and *rapid.T share.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// rig drives one tree the way the replicated state does: a log index and a
// cluster time with each input. It hands every input to a restored copy as well,
// and checks after every input whatever must hold of any tree at any time.
type rig struct {
	// finishesMigrations makes obey end each running worker that a sibling waits for with UntilFinished.
	finishesMigrations bool

	migrations migrationChecker

	holdsClock bool // obey does not wait for a later time

	failer
	tree  *Tree
	twin  *Tree // restored from tree's state at some time, and fed the same since
	now   time.Duration
	index uint64
	last  tree.Input
	log   []entry
	// lives are the epochs that each path has had, oldest first.
	lives map[string][]tree.Epoch
	// charges are the times charged to each account, and never pruned.
	charges map[string][]time.Duration
	// members are the nodes that the tree was told of last.
	members []tree.Member
	// lost are the nodes that were lost and whose lease may hold: nobody obeys there.
	lost map[string]bool
	// resting are the nodes that are paused: nothing is placed there.
	resting map[string]bool
	// counts are the ends of each life that were answered with a charge.
	counts map[tree.Ref]int
	// asked is until when a path is not moved for the asking again.
	asked map[string]time.Duration
	// level is that of the cluster's rules.
	level int
	// isLost is the argument of SetLostCheck.
	isLost func(use string) bool
	// unheard is the argument of SetUnheard. Nobody obeys on these nodes.
	unheard map[string]bool
	// digest is that after the last input.
	digest Digest
}

// entry is one input as the log holds it.
type entry struct {
	in    tree.Input
	at    tree.Stamp
	level int // of the cluster's rules then
}

func newRig(f failer, spec tree.Spec) (*rig, error) {
	members := cluster(allNodes...)
	t, err := NewTreeOn(spec, members)
	if err != nil {
		return nil, err
	}
	r := &rig{
		failer: f, tree: t, members: members,
		lives: make(map[string][]tree.Epoch), charges: make(map[string][]time.Duration),
		lost: make(map[string]bool), resting: make(map[string]bool), counts: make(map[tree.Ref]int), asked: make(map[string]time.Duration),
	}
	t.Changed() // as for the twin, only later changes count
	r.raiseFor(spec)
	r.refresh()
	return r, nil
}

// raiseFor brings the cluster to the level that a file needs. Without it, nobody applies that.
func (r *rig) raiseFor(spec tree.Spec) {
	eachChild(&spec, func(_ string, c *tree.ChildSpec) {
		if len(c.StartsAfter) > 0 {
			r.level = max(r.level, finishedLevel)
		}
		if c.OnExhausted != nil || c.Job != nil {
			r.level = max(r.level, 1)
		}
	})
}

// cluster makes members of names; one with a ! before it is not here, and n5=n2 is another machine
// with the name n2.
func cluster(names ...string) []tree.Member {
	var members []tree.Member
	for _, name := range names {
		id, away := strings.CutPrefix(name, "!")
		id, name, other := strings.Cut(id, "=")
		if !other {
			name = id
		}
		members = append(members, tree.Member{ID: id, Name: name, Labels: map[string]string{"label": "on-" + id}, Here: !away})
	}
	return members
}

// encode gives the bytes of a tree's whole state.
func encode(f failer, t *Tree) string {
	f.Helper()
	return marshal(f, t.State())
}

// brief is encode without the history, which is most of it.
func brief(f failer, t *Tree) string {
	f.Helper()
	return briefState(f, t.State())
}

func briefState(f failer, s State) string {
	f.Helper()
	for i := range s.Nodes {
		s.Nodes[i].History = nil
	}
	for i := range s.Leaving {
		s.Leaving[i].History = nil
	}
	s.History = nil
	return marshal(f, s)
}

func marshal(f failer, s State) string {
	f.Helper()
	data, err := json.Marshal(s)
	if err != nil {
		f.Fatalf("cannot encode the state: %v", err)
	}
	return string(data)
}

// restore makes a tree from the bytes of another's state, as a replica does from
// a snapshot.
func restore(f failer, data string) *Tree {
	f.Helper()
	var s State
	if err := json.Unmarshal([]byte(data), &s); err != nil {
		f.Fatalf("cannot decode the state: %v", err)
	}
	t, err := FromState(s)
	if err != nil {
		f.Fatalf("cannot restore: %v", err)
	}
	t.Changed() // all of it, after a restore
	return t
}

// refresh makes a new twin, and checks that it is one, derived figures included.
func (r *rig) refresh() {
	r.Helper()
	data := encode(r, r.tree)
	if old := r.twin; old != nil && encode(r, old) != data {
		r.Fatalf("the restored tree has come to differ (P8):\n%s\n%s", data, encode(r, old))
	}
	r.twin = restore(r, data)
	r.twin.SetLevel(r.level)
	r.twin.SetUnheard(r.unheard)
	if again := encode(r, r.twin); again != data {
		r.Fatalf("a restored tree differs (P8):\n%s\n%s", data, again)
	}
	if a, b := batches(r.tree), batches(r.twin); !maps.Equal(a, b) {
		r.Fatalf("lives that end, by batch: %v; a recount gives %v", a, b)
	}
}

// batches are the counts of lives that end, by batch and path.
func batches(t *Tree) map[string]int {
	counts := make(map[string]int)
	for b, n := range t.queue.stopping {
		counts[fmt.Sprintf("%v under %s", b.epoch, b.under.path)] = n
	}
	return counts
}

// step gives the tree and its twin one input, and checks everything about it.
func (r *rig) step(in tree.Input) ([]tree.Decision, error) {
	r.Helper()
	r.index++
	r.last = in
	if nodes, ok := in.(tree.Nodes); ok && r.tree.FollowsNodes() && !r.tree.nodes.deleting {
		r.members = nodes.Members
	}
	if word, ok := in.(tree.LastWord); ok {
		r.last = tree.ChildEvent(word)
	}
	if edit, ok := in.(tree.Edit); ok {
		r.raiseFor(edit.Spec)
		edit.Compose = r.tree.IsCompose()
		in = edit
	}
	at := tree.Stamp{Index: r.index, Time: r.now, Generation: 1 + r.index/64}
	r.log = append(r.log, entry{in, at, r.level})
	before, seen, bound, held := brief(r, r.tree), views(r.tree), leased(r.tree), heldBack(r.tree)
	stood, copied := standing(r.tree), r.tree.Copy()
	r.forgetCounts(in)
	lives := r.presentLives()
	paused, progress, had := calmed(r.tree), updated(r.tree), programs(r.tree)
	served := servingInstances(r.tree)
	r.tree.SetLevel(r.level)
	r.twin.SetLevel(r.level)
	r.tree.SetLostCheck(r.isLost)
	r.twin.SetLostCheck(r.isLost)
	ds, err := r.tree.Step(in, at)
	twinDs, twinErr := r.twin.Step(in, at)
	after := brief(r, r.tree)
	if err != nil && (after != before || len(ds) > 0) {
		r.Fatalf("%+v failed (%v) and yet changed the tree:\n%s\n%s", in, err, before, after)
	}
	if err != nil && !errors.Is(err, tree.ErrStale) && !errors.Is(err, tree.ErrUnknown) && !errors.Is(err, tree.ErrRefused) {
		r.Fatalf("%+v: error of no known kind: %v", in, err)
	}
	changed, twinChanged := sortedChanges(r.tree), sortedChanges(r.twin)
	if len(slices.Compact(slices.Clone(changed))) < len(changed) {
		r.Fatalf("Changed names a path twice: %v", changed)
	}
	if fmt.Sprint(err) != fmt.Sprint(twinErr) || !reflect.DeepEqual(ds, twinDs) || after != brief(r, r.twin) ||
		!slices.Equal(changed, twinChanged) {
		r.Fatalf("a restored tree answers %+v otherwise (P8):\n%v %+v %v\n%v %+v %v\n%s\n%s",
			in, err, ds, changed, twinErr, twinDs, twinChanged, after, brief(r, r.twin))
	}
	ds = r.inWords(ds)
	if now := updated(r.tree); now != progress && !slices.Contains(changed, r.tree.Name()) {
		r.Fatalf("the update is at %s, before at %s, and Changed() does not name the tree", now, progress)
	}
	if lost, ok := in.(tree.NodeLost); ok && !lost.Fenced && (lost.Leased || r.lost[lost.Node]) {
		r.lost[lost.Node] = lost.Leased
	}
	if reset, ok := in.(tree.Reset); ok && err == nil {
		r.forgotten(reset, ds, held)
	}
	r.discardCaseWithDeadExtra()
	r.checkResting(seen, in)
	r.checkPaused(paused, ds)
	r.checkMended(had)
	r.checkGate(ds, lives)
	r.checkTurns(served, ds)
	r.migrations.check(r)
	r.checkLeased(bound, r.last)
	r.checkChanged(seen, changed)
	r.checkDecisions(ds, at)
	r.checkShutdowns(ds, stood, paused)
	r.checkTree()
	if err == nil { // otherwise nothing has changed
		r.checkDigest(after != before)
		r.checkCopy(copied, before)
	}
	return ds, err
}

// inWords gives decisions as readers get them. The tree has the words of level 0 itself.
func (r *rig) inWords(ds []tree.Decision) []tree.Decision {
	r.Helper()
	for i, d := range ds {
		ds[i] = d.InWords()
		if kept := !reflect.DeepEqual(ds[i], d); kept != (r.level > 0) {
			r.Fatalf("at level %d the tree keeps %q", r.level, d.Sentence)
		}
		if strings.Contains(ds[i].Sentence+ds[i].Cause.Detail, "\x1e") {
			r.Fatalf("people read %q, because of %q", ds[i].Sentence, ds[i].Cause.Detail)
		}
	}
	return ds
}

// updated is how far an update has come.
func updated(t *Tree) string {
	s, _ := t.Rollout()
	return fmt.Sprintf("%s, %d of %d, trying %v", s.Phase, s.Done, s.Total, s.Trying)
}

// forgetCounts: a restarted agent counts its restarts of each life from 0.
func (r *rig) forgetCounts(in tree.Input) {
	lost, ok := in.(tree.NodeLost)
	if !ok || !lost.Restarted {
		return
	}
	for _, n := range r.tree.hosts.workersOnHost(lost.Node) {
		delete(r.counts, tree.Ref{Path: n.path, Epoch: n.life.Epoch})
	}
}

// leased are the exclusive lives that may have a process, and their nodes.
func leased(t *Tree) map[tree.Ref]string {
	lives := make(map[tree.Ref]string)
	for _, n := range everyone(t) {
		if n.life.Exclusive && n.life.mayHaveProcess() {
			lives[tree.Ref{Path: n.path, Epoch: n.life.Epoch}] = n.life.Node
		}
	}
	return lives
}

// checkLeased: an exclusive life that may have a process is over, and followed by
// another, only once its agent has said so, or its node is lost without a lease
// (P13).
func (r *rig) checkLeased(before map[tree.Ref]string, in tree.Input) {
	r.Helper()
	after := leased(r.tree)
	perNode := make(map[string]int)
	for _, host := range after {
		perNode[host]++
	}
	if !maps.Equal(perNode, r.tree.hosts.leased) {
		r.Fatalf("exclusive lives counted %v, there are %v", r.tree.hosts.leased, perNode)
	}
	for ref, host := range before {
		if now, still := after[ref]; still {
			if now != host {
				r.Fatalf("the exclusive life %v went from %s to %s", ref, host, now)
			}
			continue
		}
		over := false
		switch in := in.(type) {
		case tree.ChildEvent:
			over = in.Path == ref.Path && in.Epoch == ref.Epoch && in.Type != tree.EventSpawned && in.Type != tree.EventStarted && in.Type != tree.EventAsked
		case tree.NodeLost:
			over = in.Node == host && !in.Leased && !slices.Contains(in.Keep, ref)
		}
		if !over {
			r.Fatalf("the exclusive life %v on %s is taken to be over after %+v (P13)", ref, host, in)
		}
	}
}

func sortedChanges(t *Tree) []string {
	paths := t.Changed()
	slices.Sort(paths)
	return paths
}

// view is what others see of one child.
type view struct {
	status  tree.Status
	order   tree.Order
	host    string
	request tree.Request
	ordered bool
	waiting bool
}

func views(t *Tree) map[string]view {
	all := make(map[string]view, len(t.nodes.byPath))
	for path, n := range t.nodes.byPath {
		var v view
		v.status, _ = t.Child(path)
		if n.parent != nil && n.parent.policy.Shared() {
			v.status.Budget = tree.Budget{} // of all its siblings: not told of each
		}
		v.host, v.order, v.ordered = t.Order(path)
		v.order.OnlyReplica = false // a hint, for which no order is sent again
		v.request, v.waiting = t.Request(path)
		all[path] = v
	}
	return all
}

// checkChanged: whatever looks different now, Changed has named.
func (r *rig) checkChanged(before map[string]view, changed []string) {
	r.Helper()
	after := views(r.tree)
	for path, v := range after {
		if old, ok := before[path]; (!ok || !reflect.DeepEqual(old, v)) && !slices.Contains(changed, path) {
			r.Fatalf("%s changed and Changed() does not say so: %+v, before %+v", path, v, old)
		}
	}
	for path := range before {
		if _, ok := after[path]; !ok && !before[path].status.Supervisor && !slices.Contains(changed, path) {
			r.Fatalf("%s left and Changed() does not say so", path)
		}
	}
}

// begins are the verdicts that settle what becomes of a child. Step gives one of
// them at most to each child; a confirmation or an escalation may come before it.
var begins = []tree.Verdict{tree.VerdictStart, tree.VerdictRestart, tree.VerdictMove, tree.VerdictFinish, tree.VerdictFail, tree.VerdictStop, tree.VerdictRemove}

// checkDecisions: each explains itself, one per child (P1, P7), and no window is
// exceeded: the charge that would do so escalates, and no other does (P3, P10).
func (r *rig) checkDecisions(ds []tree.Decision, at tree.Stamp) {
	r.Helper()
	decided := make(map[string]bool)
	for _, d := range ds {
		if d.Stamp != at || d.Sentence == "" || d.Cause.Kind == "" || d.Path == "" {
			r.Fatalf("a decision that explains nothing: %+v", d)
		}
		if slices.Contains(begins, d.Verdict) {
			isPostponedSkip := r.tree.compose.IsProject && d.Verdict == tree.VerdictFinish && d.Cause.Kind == tree.CauseRevert
			if decided[d.Path] && !isPostponedSkip {
				r.Fatalf("%s is decided on twice: %+v", d.Path, ds)
			}
			decided[d.Path] = true
		}
		if d.Verdict != tree.VerdictReset { // forgotten looks at them
			r.checkCharge(d)
		}
		r.checkWord(d)
	}
	_, edited := r.last.(tree.Edit)
	for path, n := range r.tree.nodes.byPath {
		for account, window := range map[string][]time.Duration{path: n.readRestartState().window, path + shares: n.readRestartState().shared} {
			if window == nil || edited || r.wasReset(path) { // an edit may change what counts together
				r.charges[account] = slices.Clone(window)
			}
		}
	}
}

// shares marks the account that the children of a supervisor share.
const shares = "/*"

// account names what the restarts of a path are charged to.
func (r *rig) account(path string) string {
	if n := r.tree.nodes.byPath[path]; n.parent != nil && n.parent.policy.Shared() {
		return n.parent.path + shares
	}
	return path
}

// checkCharge counts the charges in the window again, from the list of all.
func (r *rig) checkCharge(d tree.Decision) {
	r.Helper()
	if ev, ok := r.last.(tree.ChildEvent); ok && ev.Type == tree.EventRestarted {
		r.checkMerged(d, ev)
		return
	}
	if r.level >= admissionLevel && r.checkUncounted(d) {
		return
	}
	charged := d.After.Used != d.Before.Used
	over := d.Verdict == tree.VerdictEscalate && d.Cause.Kind != tree.CauseFatal || !charged && r.byItsRule(d)
	if !charged && !over {
		return
	}
	used, account := 0, r.account(d.Path)
	for _, c := range r.charges[account] {
		if c >= d.Time-d.Before.Period {
			used++
		}
	}
	switch {
	case used != d.Before.Used:
		r.Fatalf("%s: %d charges in its window, not %d: %+v", d.Path, used, d.Before.Used, d)
	case over != (used+d.Before.Held >= d.Before.Max):
		r.Fatalf("%s: %d charges of %d and the verdict is %s (P10)", d.Path, used, d.Before.Max, d.Verdict)
	case charged && d.After.Used != used+1:
		r.Fatalf("%s: charged more than once: %+v", d.Path, d)
	}
	if charged {
		r.charges[account] = append(r.charges[account], d.Time)
		if ev, ok := r.last.(tree.ChildEvent); ok && ev.Path == d.Path {
			r.counts[tree.Ref{Path: ev.Path, Epoch: ev.Epoch}]++
		}
	}
}

// checkUncounted checks the restarts that level 2 makes outside the restart limit, and reports whether d is one. A
// restart that waits for room in the window is counted at its own time, and must not exceed the limit then (P3).
func (r *rig) checkUncounted(d tree.Decision) bool {
	r.Helper()
	n := r.tree.nodes.byPath[d.Path]
	switch {
	case d.Verdict == tree.VerdictEscalate && d.Cause.Kind != tree.CauseFatal && d.Before.Used < d.Before.Max:
		r.Fatalf("%s escalates because of reserved restarts (P10): %+v", d.Path, d)
	case strings.Contains(d.Sentence, "it waits because"):
		account, used := r.account(d.Path), 1
		for _, c := range r.charges[account] {
			if account == d.Path {
				c = min(c, d.Time) // the child has run, so its earlier wait was ended early
			}
			used += boolToInt(c >= d.Time+d.Delay-d.Before.Period)
		}
		if used+d.Before.Held > d.Before.Max && d.Before.Held < d.Before.Max {
			r.Fatalf("%s restarts too early (P3): %+v", d.Path, d)
		}
		r.charges[account] = slices.Clone(n.restartWindow())
		if ev, ok := r.last.(tree.ChildEvent); ok {
			r.counts[tree.Ref{Path: ev.Path, Epoch: ev.Epoch}]++
		}
		return true
	}
	return strings.Contains(d.Sentence, "while a change is being rolled out") || n != nil && n.latestRetry() != nil && d.After == d.Before
}

// byItsRule reports whether a failure was answered by on_exhausted of the child.
func (r *rig) byItsRule(d tree.Decision) bool {
	n := r.tree.nodes.byPath[d.Path]
	ends := slices.Contains([]tree.Verdict{tree.VerdictRestart, tree.VerdictMove, tree.VerdictFail, tree.VerdictShutdown}, d.Verdict)
	return ends && d.Cause.Kind == tree.CauseCrash && n.spec != nil && n.spec.OnExhausted != nil
}

// checkMerged adds the restarts that a disconnected node reports to the list of all charges:
// those that are new, each at its own time. A full window drops its oldest charge.
func (r *rig) checkMerged(d tree.Decision, ev tree.ChildEvent) {
	r.Helper()
	ref := tree.Ref{Path: ev.Path, Epoch: ev.Epoch}
	fresh := ev.Restarts - r.counts[ref]
	if fresh <= 0 {
		r.Fatalf("%+v is merged, and %d of its restarts were before", ev, r.counts[ref])
	}
	r.counts[ref] = ev.Restarts
	var window []time.Duration
	account := r.account(d.Path)
	for _, c := range r.charges[account] {
		if c >= d.Time-d.Before.Period {
			window = append(window, c)
		}
	}
	if len(window) != d.Before.Used {
		r.Fatalf("%s: %d charges in its window: %+v", d.Path, len(window), d)
	}
	for _, age := range ev.Ages[max(0, len(ev.Ages)-fresh):] {
		if age <= d.Before.Period {
			window = append(window, max(0, d.Time-age))
		}
	}
	slices.Sort(window)
	window = window[max(0, len(window)-d.Before.Max):]
	r.charges[account] = window
	if got := r.tree.nodes.byPath[d.Path].restartWindow(); !slices.Equal(got, window) || d.After.Used != len(window) {
		r.Fatalf("%s: the window is %v, should be %v: %+v", d.Path, got, window, d)
	}
}

// checkTree holds the tree's derived figures against a recount, and the epochs
// against those seen before.
func (r *rig) checkTree() {
	r.Helper()
	t := r.tree
	counts := recounted(t)
	onNode := make(map[string][]string)
	for path, n := range t.nodes.byPath {
		if n.path != path {
			r.Fatalf("%s is filed under %s", n.path, path)
		}
	}
	for _, n := range everyone(t) {
		path := n.path
		if isLeaving := n.parent == nil && n != t.nodes.root && t.nodes.byPath[path] == n; isLeaving != t.nodes.leaving[n] || len(t.nodes.leaving) != len(t.nodes.byPath)-t.nodes.size {
			r.Fatalf("%s is leaving: %v; the index has %d of %d", path, isLeaving, len(t.nodes.leaving), len(t.nodes.byPath)-t.nodes.size)
		}
		if n.parent == nil && n != t.nodes.root && n.life.Phase != tree.PhaseStopping {
			r.Fatalf("%s left the tree, has no life that ends and is still there", path)
		}
		if c := counts[n]; (n == t.nodes.root || n.parent != nil) && c != [3]int{n.unsettled, n.ending, n.notUp} {
			r.Fatalf("%s counts %d unsettled, %d ending and %d amiss; a recount gives %v", path, n.unsettled, n.ending, n.notUp, c)
		}
		if n.isWorker() {
			r.checkLife(n)
		}
		if (len(n.readRestartState().loans) > 0) != t.reservations.reserving[n] || len(n.readRestartState().tallies) > maxTallies || len(n.readRestartState().window) > tree.MaxRestarts {
			r.Fatalf("%s: %d loans, in the list: %v; %d tallies; %d charges", path, len(n.readRestartState().loans), t.reservations.reserving[n], len(n.readRestartState().tallies), len(n.readRestartState().window))
		}
		if n.life.Node != "" {
			onNode[n.life.Node] = append(onNode[n.life.Node], path)
		}
	}
	r.checkIndexes(onNode)
	r.checkNamedPools()
}

// everyone lists all nodes, those included whose path belongs to a supervisor now.
func everyone(t *Tree) []*node {
	return slices.Concat(slices.Collect(maps.Values(t.nodes.byPath)), slices.Collect(maps.Values(t.nodes.outgoing)))
}

// recounted counts, for every node, the unsettled and the ending workers below, and those
// that are amiss: stopped, or failed though somebody would restart them.
func recounted(t *Tree) map[*node][3]int {
	counts := make(map[*node][3]int)
	t.nodes.root.walk(func(n *node) {
		if !n.isWorker() {
			return
		}
		for x := n; x != nil; x = x.parent {
			c, p := counts[x], n.life.Phase
			amiss := p == tree.PhaseStopped || p == tree.PhasePaused || p == tree.PhaseFailed && n.spec.RestartType != tree.Temporary
			unsettled := !n.life.isSettled() && n.spec.Job == nil
			counts[x] = [3]int{c[0] + boolToInt(unsettled && !n.isNamed()), c[1] + boolToInt(p == tree.PhaseStopping), c[2] + boolToInt(amiss && !n.isNamed())}
		}
	})
	return counts
}

func (r *rig) checkLife(n *node) {
	r.Helper()
	l := &n.life
	seen := r.lives[n.path]
	switch newest := slices.Max(append(slices.Clone(seen), 0)); {
	case l.Epoch == 0 || slices.Contains(seen, l.Epoch) && l.Epoch == newest:
	case l.Epoch < newest:
		r.Fatalf("%s: epoch %v after %v", n.path, l.Epoch, newest)
	default:
		r.lives[n.path] = append(seen, l.Epoch)
	}
	if l.mayHaveProcess() && (l.Node == "") != l.Stranded || l.Phase == tree.PhasePending && l.Node != "" {
		r.Fatalf("%s is %s on node %q", n.path, l.Phase, l.Node)
	}
	if k := l.Kept; k != nil && (k.Epoch != l.Epoch || n.job != nil || l.Node != "" || (l.Phase == tree.PhasePaused) != (n.effectivePause() != nil)) {
		r.Fatalf("%s is %+v, and keeps %+v", n.path, l, k)
	}
	if l.Phase == phaseRemoved {
		r.Fatalf("%s was removed and is still there", n.path)
	}
	if runs := l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStarting && l.Released || l.Kept != nil; n.nextSpec != nil && !r.tree.updates.isInRollout(n) && (!runs || n.effectivePause() == nil) {
		r.Fatalf("%s is %s, has no place in a rollout, and keeps its former spec", n.path, l.Phase)
	}
	filed := slices.Concat(slices.Collect(maps.Values(r.tree.queue.blocked))...)
	if n.awaitsOrder() && !slices.Contains(append(filed, r.tree.queue.due...), n) || len(filed) != r.tree.queue.blockedEntries {
		r.Fatalf("%s waits: %v; %d are filed as blocked, %d counted", n.path, n.awaitsOrder(), len(filed), r.tree.queue.blockedEntries)
	}
}

func (r *rig) checkIndexes(onNode map[string][]string) {
	r.Helper()
	t := r.tree
	if len(onNode) != len(t.hosts.onNode) {
		r.Fatalf("the index of nodes has %d, a recount %d", len(t.hosts.onNode), len(onNode))
	}
	ordered := make(map[string]string)
	for _, host := range slices.Sorted(maps.Keys(onNode)) {
		paths := t.On(host)
		slices.Sort(onNode[host])
		if slices.Sort(paths); !slices.Equal(paths, onNode[host]) {
			r.Fatalf("the index of %s has %v, a recount %v", host, paths, onNode[host])
		}
		for _, o := range t.Orders(host) {
			if other := ordered[o.Path]; other != "" {
				r.Fatalf("%s is ordered on %s and on %s", o.Path, other, host)
			}
			ordered[o.Path] = host
		}
	}
}

package preview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// MaxRounds is how many log entries a dry run follows.
	MaxRounds = 1000
	// maxExplained limits how often one dry run runs placement to explain why a child has no node.
	maxExplained = 100
)

// The values of Step.Does.
const stops, starts, waits, stays, copies, keeps = "stop", "start", "wait", "stay", "copy", "keep"

// extraInstance is the Step.Why of an instance that only runs while the others take turns.
const extraInstance = "an extra instance, which serves meanwhile"

// step is a Step of one run of a child, with the id of its node.
type step struct {
	view.Step
	epoch tree.Epoch
}

// comparisonKey returns a value that is equal for the same step in two simulations.
func (s step) comparisonKey() step { return step{view.Step{Does: s.Does, Path: s.Path}, s.epoch} }

// Simulation acts as the leader and the nodes for a copy of the state.
type Simulation struct {
	m       *fsm.Machine
	decider *decide.Decider
	now     time.Duration
	round   int
	// tree is the tree of the command, or "" for a node. Only its timers are fast-forwarded: those of its update if updates is
	// true, and those of its restarts and moves if plans is true.
	tree           string
	updates, plans bool
	// skipped has the times to which the clock was fast-forwarded. toSkip makes a simulation without a command do the same.
	skipped, toSkip []time.Duration
	takesTurns      bool            // a worker has had to wait for its turn
	extras          map[string]bool // paths of the extra instances that have started

	moves            []fsm.Transfer // of volumes, begun by the command
	staysWithVolumes bool           // a child with volumes keeps running on the drained node

	decisions []tree.Decision // of the command
	steps     []step
	partial   bool
}

// simulateCommand returns the effects of a command. It leaves out the steps that would happen without
// the command.
func simulateCommand(m *fsm.Machine, cmd fsm.Command, now time.Duration) (*Simulation, error) {
	state, err := m.Snapshot()
	if err != nil {
		return nil, err
	}
	simulateWithout := func(toSkip []time.Duration) (*Simulation, error) {
		r, err := simulateOnCopy(m, state, now)
		if err != nil {
			return nil, err
		}
		r.toSkip = toSkip
		return r, r.RunUntilSettled()
	}
	r, err := simulateWithout(nil)
	if err != nil {
		return nil, err
	}
	underWay, meanwhile := r.steps, r.steps
	r.steps = nil
	if r.round > 0 { // the copy has changed
		if r, err = simulateOnCopy(m, state, now); err != nil {
			return nil, err
		}
	}
	var isTarget func(path string) bool
	r.m.View(func(v fsm.View) { isTarget = matchTargets(v, cmd) })
	if err := r.runCommand(cmd); err != nil {
		return nil, err
	}
	if len(r.skipped) > 0 {
		later, err := simulateWithout(r.skipped)
		if err != nil {
			return nil, err
		}
		meanwhile = later.steps
	}
	r.dropOtherSteps(isTarget, underWay, meanwhile)
	if cmd.Type == fsm.TypeDrain && cmd.Node.On {
		r.m.View(func(v fsm.View) {
			r.addStayingSteps(v, cmd.Node.ID)
			r.addKeptVolumeSteps(v, cmd.Node.ID)
		})
	}
	r.m.View(r.addFailedMoveSteps)
	return r, nil
}

// matchTargets returns a function that reports whether a command names a child, or the node that the child is on.
func matchTargets(v fsm.View, cmd fsm.Command) func(path string) bool {
	switch {
	case cmd.Verb != nil:
		return func(path string) bool { return paths.IsWithin(path, cmd.Verb.Path) }
	case cmd.Scale != nil:
		return func(path string) bool { return paths.IsWithin(path, cmd.Scale.Path) }
	case cmd.Node != nil:
		nodeOf := maps.Clone(v.Where())
		return func(path string) bool { return nodeOf[path] == cmd.Node.ID }
	}
	return func(string) bool { return false }
}

// dropOtherSteps removes the steps that happen without the command: underWay at once, and meanwhile in all the time that r
// has skipped. A target loses only the first kind, because the command may take over its later steps, as a rollback does.
func (r *Simulation) dropOtherSteps(isTarget func(path string) bool, underWay, meanwhile []step) {
	isUnderWay, counts := make(map[step]bool), make(map[view.Step]int)
	for _, s := range underWay {
		isUnderWay[s.comparisonKey()] = true
	}
	for _, s := range meanwhile { // without the epochs, which differ for later runs
		counts[s.comparisonKey().Step]++
	}
	r.steps = slices.DeleteFunc(r.steps, func(s step) bool {
		key := s.comparisonKey()
		if isTarget(s.Path) {
			return isUnderWay[key]
		}
		counts[key.Step]--
		return counts[key.Step] >= 0
	})
}

// NewSimulation returns a simulation that changes m itself, beginning at the cluster time now.
func NewSimulation(m *fsm.Machine, now time.Duration) *Simulation {
	return &Simulation{m: m, now: now, extras: make(map[string]bool), decider: decide.NewDecider(decide.TimesOf(gossip.LAN))}
}

// simulateOnCopy returns a simulation that begins with state, a snapshot of original.
func simulateOnCopy(original *fsm.Machine, state []byte, now time.Duration) (*Simulation, error) {
	r := NewSimulation(fsm.New(), now)
	r.m.SetImageCheck(func(node string, ownNetwork bool) (why string) {
		original.View(func(v fsm.View) { why = v.WhyNoImage(node, ownNetwork) })
		return why
	})
	r.m.SetStoreChecks(func(node string) (why string) {
		original.View(func(v fsm.View) { why = v.WhyNoStore(node) })
		return why
	}, func(node string) (isFull bool) {
		original.View(func(v fsm.View) { isFull = v.IsStoreFull(node) })
		return isFull
	})
	err := r.m.Restore(state)
	r.m.View(func(v fsm.View) { r.now = max(now, v.Clock()) })
	return r, err
}

func (r *Simulation) runCommand(cmd fsm.Command) error {
	if cmd.Verb != nil {
		r.tree, r.updates = tree.TreeName(cmd.Verb.Path), strings.HasPrefix(cmd.Verb.Verb, fsm.VerbRollout)
	}
	r.plans = cmd.Type == fsm.TypeDrain || cmd.Verb != nil && (cmd.Verb.Verb == "restart" || cmd.Verb.Verb == "move")
	results, err := r.ApplyEntry([]fsm.Command{cmd})
	if err != nil {
		return err
	}
	r.decisions = results[0].Decisions
	if results[0].Err != nil {
		return results[0].Err
	}
	r.m.View(r.recordBegunMoves)
	return r.RunUntilSettled()
}

// ApplyEntry applies the commands as the next log entry.
func (r *Simulation) ApplyEntry(cmds []fsm.Command) ([]fsm.Result, error) {
	e, index := fsm.Entry{Time: r.now, Commands: cmds}, uint64(0)
	r.m.View(func(v fsm.View) { e.Wall, index = v.WallAt(r.now), v.Index()+1 })
	data, err := e.Encode()
	if err != nil {
		return nil, err
	}
	results, err := r.m.Apply(index, data)
	r.m.View(func(v fsm.View) {
		for _, result := range results {
			r.takesTurns = r.takesTurns || r.plans && slices.ContainsFunc(result.Decisions, func(d tree.Decision) bool { return waitsForTurn(v, d) })
		}
	})
	return results, err
}

// waitsForTurn reports whether a decision makes a worker wait for its planned restart or move.
func waitsForTurn(v fsm.View, d tree.Decision) bool {
	t := v.Tree(tree.TreeName(d.Path))
	if d.Verdict != tree.VerdictWait || t == nil {
		return false
	}
	c, _ := t.Child(d.Path)
	return c.Planned == d.Cause.Kind
}

// RunUntilSettled simulates rounds until nothing more happens, or until MaxRounds.
func (r *Simulation) RunUntilSettled() error {
	var changed []string
	for r.round = 0; r.round < MaxRounds; r.round++ {
		if len(changed) == 0 {
			changed, _ = r.m.TakeChanged()
		}
		var cmds []fsm.Command
		n := min(len(changed), tree.MaxInputs)
		r.m.View(func(v fsm.View) {
			cmds = r.simulateNodes(v, changed[:n])
			if cmds == nil {
				cmds = r.SimulateLeader(v)
			}
			if len(cmds) == 0 {
				cmds = r.simulateStores(v)
			}
		})
		changed = changed[n:]
		if len(cmds)+len(changed) == 0 {
			break
		}
		if _, err := r.ApplyEntry(cmds); err != nil {
			return err
		}
	}
	r.partial = r.round == MaxRounds
	r.m.View(r.addUnsettledSteps)
	return nil
}

// simulateNodes returns what the nodes would report after following the orders for these paths.
func (r *Simulation) simulateNodes(v fsm.View, paths []string) []fsm.Command {
	var events []tree.ChildEvent
	for _, path := range paths {
		node, o, ok := v.Order(path)
		if !ok {
			continue
		}
		ev, does := tree.ChildEvent{Path: path, Epoch: o.Epoch, Type: tree.EventStarted}, starts
		c, _ := v.Tree(tree.TreeName(path)).Child(path)
		if o.Action == tree.Halt {
			ev.Type, ev.Reason, ev.Ordered, does = tree.EventExited, tree.ExitNormal, true, stops
		} else if c.Phase != tree.PhaseStarting && c.Phase != tree.PhaseBackoff {
			continue
		}
		events = append(events, ev)
		s := step{view.Step{Round: r.round, Does: does, Path: path, Node: node}, o.Epoch}
		if c.Extra || r.extras[path] {
			s.Why, r.extras[path] = extraInstance, true
		}
		if does == stops || o.StartReason != string(tree.CauseRetry) {
			r.steps = append(r.steps, s)
		}
	}
	if events == nil {
		return nil
	}
	return []fsm.Command{{Type: fsm.TypeEvents, Events: events}}
}

// SimulateLeader returns what a leader would propose if it had contact with all nodes that are alive and not suspect.
func (r *Simulation) SimulateLeader(v fsm.View) []fsm.Command {
	seen := make(map[string]decide.Seen)
	for _, n := range v.Nodes() {
		seen[n.ID] = decide.Seen{Session: !n.IsUnheard()}
	}
	next := func() []fsm.Command { // moves for balance only depend on the time that the dry run skips
		return slices.DeleteFunc(r.decider.Next(v, r.now, seen), func(c fsm.Command) bool { return c.Evict != nil && c.Evict.Cause == tree.CauseRebalance })
	}
	cmds := next()
	for len(cmds) == 0 && len(r.toSkip) > 0 {
		r.now, r.toSkip = r.toSkip[0], r.toSkip[1:]
		cmds = next()
	}
	if at, ok := r.nextTimer(v); ok && len(cmds) == 0 {
		r.now, r.skipped = at, append(r.skipped, at)
		return next()
	}
	return cmds
}

// nextTimer returns the next time at which the update, the restarts or the moves of the command can go on.
func (r *Simulation) nextTimer(v fsm.View) (next time.Duration, found bool) {
	for _, name := range v.Timed() {
		t := v.Tree(name)
		isAwaited := r.updates || r.plans && len(t.Planned()) > 0
		if !isAwaited || r.tree != "" && name != r.tree {
			continue
		}
		if at, ok := t.NextAt(); ok && at > r.now && (!found || at < next) {
			next, found = at, true
		}
	}
	return next, found
}

// addStayingSteps adds a step for each child that keeps running on a drained node.
func (r *Simulation) addStayingSteps(v fsm.View, node string) {
	for _, l := range decide.Leavers(v, node) {
		if l.Stays {
			r.staysWithVolumes = r.staysWithVolumes || len(v.Tree(tree.TreeName(l.Path)).Volumes(l.Path)) > 0
			r.steps = append(r.steps, step{Round: r.round, Does: stays, Path: l.Path, Node: node, Why: l.Nowhere})
		}
	}
}

// addUnsettledSteps adds a step for each child that is still waiting, starting or stopping.
func (r *Simulation) addUnsettledSteps(v fsm.View) {
	explained := 0
	for _, name := range v.TreeNames() {
		t := v.Tree(name)
		for _, p := range t.Planned() {
			if c, _ := t.Find(p.Path); !p.Begun && !r.partial && c.Phase() == tree.PhaseRunning {
				why := "it keeps running until its turn: " + cmp.Or(p.WaitsFor, "another instance comes first")
				r.steps = append(r.steps, step{view.Step{Round: r.round, Does: waits, Path: p.Path, Node: c.Node(), Why: why}, c.Epoch()})
			}
		}
		for c := range t.Inspect() {
			s := step{view.Step{Round: r.round, Does: waits, Path: c.Path()}, c.Epoch()}
			switch phase := c.Phase(); {
			case !c.Worker():
				continue
			case phase == tree.PhaseStopping:
				s.Does, s.Node = stops, c.Node()
			case phase != tree.PhasePending && phase != tree.PhaseStarting:
				continue
			case r.partial:
				s.Does = starts
			case len(t.WaitsFor()) > 0:
				s.Why = "it comes after " + textutil.ShortList(t.WaitsFor())
			case phase == tree.PhaseStarting:
				s.Why = whyStartWaits(v, s.Path)
			case explained < maxExplained:
				explained++
				result, _ := decide.Explain(v, s.Path)
				s.Why = result.Why
			}
			r.steps = append(r.steps, s)
		}
	}
}

package view

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

const (
	// maxRounds is how many log entries a dry run follows.
	maxRounds = 1000
	// maxExplained is how often one answer asks placement why a child has no node.
	maxExplained = 100
)

// What a Step does.
const stops, starts, waits = "stop", "start", "wait"

// step is a Step of one run of a child, with the id of its node.
type step struct {
	Step
	epoch tree.Epoch
}

// key is equal for the same step in two rehearsals.
func (s step) key() step { return step{Step{Does: s.Does, Path: s.Path}, s.epoch} }

// rehearsal plays leader and nodes for a copy of the state.
type rehearsal struct {
	m       *fsm.Machine
	decider *decide.Decider
	now     time.Duration
	updates string // the tree for whose update time passes
	round   int

	decisions []tree.Decision // of the command
	steps     []step
	partial   bool
}

// rehearse returns what follows from a command, without what is under way and would happen anyway.
func rehearse(m *fsm.Machine, cmd fsm.Command, now time.Duration) (*rehearsal, error) {
	state, err := m.Snapshot()
	if err != nil {
		return nil, err
	}
	r, err := newRehearsal(state, now)
	if err == nil {
		err = r.play()
	}
	if err != nil {
		return nil, err
	}
	anyway := make(map[step]bool)
	for _, s := range r.steps {
		anyway[s.key()] = true
	}
	if r.steps = nil; r.round > 0 { // the copy has changed
		if r, err = newRehearsal(state, now); err != nil {
			return nil, err
		}
	}
	if err := r.carryOut(cmd); err != nil {
		return nil, err
	}
	r.steps = slices.DeleteFunc(r.steps, func(s step) bool { return anyway[s.key()] })
	return r, nil
}

func newRehearsal(state []byte, now time.Duration) (*rehearsal, error) {
	r := &rehearsal{m: fsm.New(), decider: decide.NewDecider(decide.TimesOf(gossip.LAN))}
	err := r.m.Restore(state)
	r.m.View(func(v fsm.View) { r.now = max(now, v.Clock()) })
	return r, err
}

func (r *rehearsal) carryOut(cmd fsm.Command) error {
	if cmd.Verb != nil && strings.HasPrefix(cmd.Verb.Verb, fsm.VerbRollout) {
		r.updates = tree.TreeName(cmd.Verb.Path)
	}
	results, err := r.apply([]fsm.Command{cmd})
	if err != nil {
		return err
	}
	if r.decisions = results[0].Decisions; results[0].Err != nil {
		return results[0].Err
	}
	return r.play()
}

func (r *rehearsal) apply(cmds []fsm.Command) ([]fsm.Result, error) {
	e, index := fsm.Entry{Time: r.now, Commands: cmds}, uint64(0)
	r.m.View(func(v fsm.View) { e.Wall, index = v.WallAt(r.now), v.Index()+1 })
	data, err := e.Encode()
	if err != nil {
		return nil, err
	}
	return r.m.Apply(index, data)
}

// play goes on until nothing more happens.
func (r *rehearsal) play() error {
	var changed []string
	for r.round = 0; r.round < maxRounds; r.round++ {
		if len(changed) == 0 {
			changed, _ = r.m.TakeChanged()
		}
		var cmds []fsm.Command
		n := min(len(changed), tree.MaxInputs)
		r.m.View(func(v fsm.View) {
			if cmds = r.obey(v, changed[:n]); cmds == nil {
				cmds = r.lead(v)
			}
		})
		if changed = changed[n:]; len(cmds)+len(changed) == 0 {
			break
		}
		if _, err := r.apply(cmds); err != nil {
			return err
		}
	}
	r.partial = r.round == maxRounds
	r.m.View(r.leftOver)
	return nil
}

// obey returns what the nodes report after they have followed the orders for these paths.
func (r *rehearsal) obey(v fsm.View, paths []string) []fsm.Command {
	var events []tree.ChildEvent
	for _, path := range paths {
		node, o, ok := v.Order(path)
		if !ok {
			continue
		}
		ev, does := tree.ChildEvent{Path: path, Epoch: o.Epoch, Type: tree.EventStarted}, starts
		if o.Action == tree.Halt {
			ev.Type, ev.Reason, ev.Ordered, does = tree.EventExited, tree.ExitNormal, true, stops
		} else if c, _ := v.Tree(tree.TreeName(path)).Child(path); c.Phase != tree.PhaseStarting && c.Phase != tree.PhaseBackoff {
			continue
		}
		if events = append(events, ev); does == stops || o.StartReason != string(tree.CauseRetry) {
			r.steps = append(r.steps, step{Step{Round: r.round, Does: does, Path: path, Node: node}, o.Epoch})
		}
	}
	if events == nil {
		return nil
	}
	return []fsm.Command{{Type: fsm.TypeEvents, Events: events}}
}

// lead returns what a leader proposes that hears all living nodes.
func (r *rehearsal) lead(v fsm.View) []fsm.Command {
	seen := make(map[string]decide.Seen)
	for _, n := range v.Nodes() {
		seen[n.ID] = decide.Seen{Session: n.State == fsm.NodeAlive}
	}
	cmds := r.decider.Next(v, r.now, seen)
	if t := v.Tree(r.updates); t != nil && len(cmds) == 0 {
		if at, ok := t.NextAt(); ok && at > r.now {
			r.now = at
			return r.decider.Next(v, r.now, seen)
		}
	}
	return cmds
}

// leftOver adds the children that have not come to rest.
func (r *rehearsal) leftOver(v fsm.View) {
	explained := 0
	for _, name := range v.TreeNames() {
		t := v.Tree(name)
		for c := range t.Inspect() {
			s := step{Step{Round: r.round, Does: waits, Path: c.Path()}, c.Epoch()}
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
				s.Why = "it comes after " + listed(t.WaitsFor())
			case phase == tree.PhaseStarting:
				s.Why = "a child before it is not up"
			case explained < maxExplained:
				explained++
				result, _ := decide.Explain(v, s.Path)
				s.Why = result.Why
			}
			r.steps = append(r.steps, s)
		}
	}
}

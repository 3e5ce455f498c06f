package core

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// State is a whole Tree as plain data, as a snapshot stores it. Everything else in a Tree is
// derived from it.
//
// The names of its types and fields are part of the digest by which replicas compare their states, so
// they never change. Some names need a translation: a life is one run of a child, a loan is a number of
// reserved restarts, and a watch marks a child that is being updated.
type State struct {
	Spec     tree.Spec         `json:"spec"`
	Failed   bool              `json:"failed,omitempty"`
	FailedAt time.Duration     `json:"failed_at,omitempty"`
	Deleting bool              `json:"deleting,omitempty"`
	Rollout  *rollout          `json:"rollout,omitempty"`
	Down     tree.Phase        `json:"down,omitempty"` // of the root
	Pause    *tree.PauseStatus `json:"pause,omitempty"`
	Begun    tree.Epoch        `json:"begun,omitempty"`
	Shared   []time.Duration   `json:"shared,omitempty"`
	History  []*tree.Decision  `json:"history,omitempty"`
	Versions []Version         `json:"versions,omitempty"`
	Edits    int               `json:"edits,omitempty"`
	Origin   *Origin           `json:"origin,omitempty"`
	// CheckedAnswers is the result of Tree.CheckedAnswers.
	CheckedAnswers *int `json:"checked_answers,omitempty"`
	// Scaled are the pools whose size an operator has set, by path.
	Scaled  []tree.Scaled     `json:"scaled,omitempty"`
	Born    tree.Epoch        `json:"born,omitempty"`
	Deps    []tree.Dependency `json:"deps,omitempty"`
	Follows []tree.Followed   `json:"follows,omitempty"`
	Unbegun bool              `json:"unbegun,omitempty"`
	// Members are the nodes of the cluster, by id, if a child uses each_node.
	Members []tree.Member `json:"members,omitempty"`
	Secrets []tree.Secret `json:"secrets,omitempty"`
	// Extra is Shape.Extra. Retry is the latest retry of the whole tree.
	Extra map[string]int `json:"extra,omitempty"`
	Retry *retry         `json:"retry,omitempty"`
	// Outages is extraInstances.outages.
	Outages map[string]outage `json:"outages,omitempty" level:"9"`
	// Compose is zero unless the tree is a Compose project, or still runs the migration of one.
	Compose composeState `json:"compose,omitzero" level:"5"`
	// ClosesListen is the result of Tree.ClosesListen.
	ClosesListen bool `json:"closes_listen,omitempty" level:"8"`
	// CodeRecords is explained in kept_code.go.
	CodeRecords codeRecords `json:"code_records,omitempty" level:"9"`
	// Nodes are all children in start order. Leaving are the children that were removed from the spec
	// but are still stopping.
	Nodes   []NodeState `json:"nodes"`
	Leaving []NodeState `json:"leaving,omitempty"`
}

// NodeState is one child. See life and node for the meaning of its fields.
type NodeState struct {
	Path      string            `json:"path"`
	Down      tree.Phase        `json:"down,omitempty"`
	Pause     *tree.PauseStatus `json:"pause,omitempty"`
	Begun     tree.Epoch        `json:"begun,omitempty"`
	Born      tree.Epoch        `json:"born,omitempty"`
	Window    []time.Duration   `json:"window,omitempty"`
	Shared    []time.Duration   `json:"shared,omitempty"`
	Loans     []loan            `json:"loans,omitempty"`
	Tallies   []tally           `json:"tallies,omitempty"`
	Asked     time.Duration     `json:"asked,omitempty"`
	Life      life              `json:"life"`
	History   []*tree.Decision  `json:"history,omitempty"`
	Spec      *tree.ChildSpec   `json:"spec,omitempty"` // of leaving children
	Held      *former           `json:"held,omitempty"`
	Watch     *watch            `json:"watch,omitempty"`
	Job       *jobState         `json:"job,omitempty"`
	Retry     *retry            `json:"retry,omitempty"`
	Restart   *plannedRestart   `json:"restart,omitempty"`
	Move      *plannedMove      `json:"move,omitempty"`
	HeldStart heldStart         `json:"held_start,omitempty"`
	Departure *departure        `json:"departure,omitempty" level:"7"`
}

// State returns the state of the tree. The result shares memory with the tree: encode it before
// the next Step.
func (t *Tree) State() State {
	s := t.stateWithoutNodes()
	t.nodes.root.walk(func(n *node) {
		if n.parent != nil {
			ns := n.stateWithoutHistory()
			ns.History = n.history.toStateFormat(n.path)
			s.Nodes = append(s.Nodes, ns)
		}
	})
	return s
}

// stateWithoutNodes returns the State without its Nodes.
func (t *Tree) stateWithoutNodes() State {
	s := State{
		Spec: t.nodes.spec, Failed: t.nodes.failed, FailedAt: t.nodes.failedAt, Deleting: t.nodes.deleting, Rollout: t.updates.rollout,
		Down: t.nodes.root.down, Pause: t.nodes.root.pause, Begun: t.nodes.root.readRestartState().begun, Shared: t.nodes.root.readRestartState().shared, History: t.nodes.root.history.toStateFormat(t.nodes.root.path), Scaled: t.Scaled(), Members: t.pools.members,
		Born: t.nodes.root.startedIn, Deps: t.otherTrees.deps, Follows: t.otherTrees.follows, Unbegun: t.otherTrees.nothingStarted,
		Versions: t.revisions.versions, Edits: t.revisions.edits, Origin: t.revisions.origin, Secrets: t.pools.secrets, Extra: t.extras.counts, Retry: t.nodes.root.latestRetry(),
		CheckedAnswers: t.updates.checkedAnswers, Compose: t.compose.composeState, ClosesListen: t.closesListen, Outages: t.extras.outages,
		CodeRecords: t.updates.codeRecords,
	}
	for _, n := range t.nodes.leavingNodes() {
		ns := n.stateWithoutHistory()
		ns.Spec, ns.History = n.spec, n.history.toStateFormat(n.path)
		s.Leaving = append(s.Leaving, ns)
	}
	return s
}

// stateWithoutHistory returns the NodeState of n, with History left empty.
func (n *node) stateWithoutHistory() NodeState {
	r := n.readRestartState()
	return NodeState{
		Path: n.path, Down: n.down, Begun: r.begun, Born: n.startedIn, Window: r.window, Shared: r.shared, Loans: r.loans, Tallies: r.tallies,
		Asked: r.askedUntil, Life: n.life, Held: n.previousSpec(), Watch: n.watch, Pause: n.pause, Job: n.job,
		Retry: r.retry, Restart: r.restart, Move: r.move, HeldStart: r.held, Departure: r.departure,
	}
}

// FromState makes the tree that a State describes. It returns an error if the data is not a valid
// State.
func FromState(s State) (*Tree, error) {
	sh := tree.Shape{Scaled: make(map[string]tree.Scaled, len(s.Scaled)), Members: s.Members, Secrets: s.Secrets, Extra: s.Extra}
	for _, p := range s.Scaled {
		sh.Scaled[p.Path] = p
	}
	t, err := newTreeWithCompose(s.Spec, sh, s.Compose)
	if err != nil {
		return nil, err
	}
	for i := 0; i < len(s.Nodes) && len(t.named.pools) > 0; i++ {
		t.restoreNamed(s.Nodes[i].Path)
	}
	if len(s.Nodes) != t.nodes.size-1 {
		return nil, fmt.Errorf("cannot restore tree %s: %d children in its state, %d in its spec", s.Spec.Name, len(s.Nodes), t.nodes.size-1)
	}
	t.nodes.failed, t.nodes.failedAt, t.nodes.deleting = s.Failed, s.FailedAt, s.Deleting
	t.nodes.root.pause = s.Pause
	t.nodes.root.down, t.nodes.root.restarts, t.nodes.root.history = s.Down, &restartState{begun: s.Begun, shared: s.Shared}, packHistory(s.History)
	t.nodes.root.startedIn, t.otherTrees.deps, t.otherTrees.follows = s.Born, s.Deps, s.Follows
	t.retries.setRetry(t.nodes.root, s.Retry)
	t.otherTrees.updateStartsBlocked()
	t.otherTrees.nothingStarted = s.Unbegun
	t.revisions.versions, t.revisions.edits, t.revisions.origin = s.Versions, s.Edits, s.Origin
	t.updates.checkedAnswers, t.closesListen, t.extras.outages = s.CheckedAnswers, s.ClosesListen, s.Outages
	known := make(map[string]string)
	for _, ns := range s.Nodes {
		l := &ns.Life
		internStrings(known, (*string)(&l.Phase), &l.Node, &l.Last, &l.Start)
		n := t.nodes.byPath[ns.Path]
		if n == nil {
			return nil, fmt.Errorf("cannot restore tree %s: its spec has no %q", s.Spec.Name, ns.Path)
		}
		t.restoreNode(n, ns)
	}
	for _, ns := range s.Leaving {
		heir := t.nodes.byPath[ns.Path]
		if ns.Spec == nil || heir != nil && heir.isWorker() {
			return nil, fmt.Errorf("cannot restore tree %s: bad leaving child %q", s.Spec.Name, ns.Path)
		}
		n := &node{path: ns.Path, spec: ns.Spec, ord: leavingOrd}
		if heir == nil {
			t.nodes.keepUntilStopped(n)
		} else {
			t.nodes.markOutgoing(n)
		}
		t.restoreNode(n, ns)
	}
	if len(t.pools.extrasForSpec(&t.nodes.spec)) != len(t.extras.counts) {
		return nil, fmt.Errorf("cannot restore tree %s: it has extra instances of a child that cannot have any", s.Spec.Name)
	}
	t.plans.forgetPlansOfRemoved()
	t.recomputeCounters()
	t.nodes.root.walk(t.changes.markChanged)
	if err := t.restoreRollout(s); err != nil {
		return nil, err
	}
	return t, nil
}

// restoreRollout restores the rollout that was under way when the State was saved.
func (t *Tree) restoreRollout(s State) error {
	if s.Rollout != nil {
		r := *s.Rollout
		t.updates.rollout = &r
	}
	t.updates.codeRecords = s.CodeRecords
	for _, ns := range s.Nodes {
		n := t.nodes.byPath[ns.Path]
		n.spec = t.pools.withKeptCode(n.spec, n.path, n.instanceName())
		if ns.Held == nil && ns.Watch == nil {
			continue
		}
		if ns.Watch == nil && n.isWorker() && !t.updates.isInRollout(n) { // a pause, now or when its life began, makes n keep its previous spec
			if n.life.isActive() {
				n.keepPreviousSpec(*ns.Held)
			}
			continue
		}
		if !t.updates.rollout.isActive() || !n.isWorker() || t.updates.rollout.policyOwner(n) == nil {
			return fmt.Errorf("cannot restore tree %s: %q has a place in a rollout that is not there", s.Spec.Name, ns.Path)
		}
		n.watch = ns.Watch
		if ns.Held != nil {
			n.keepPreviousSpec(*ns.Held)
		}
	}
	if t.updates.rollout != nil {
		t.updates.collectRolloutGroups()
	}
	return nil
}

// restoreNode gives a node its saved state, and adds it to the indexes.
func (t *Tree) restoreNode(n *node, ns NodeState) {
	n.down, n.startedIn, n.life, n.history = ns.Down, ns.Born, ns.Life, packHistory(ns.History)
	if len(ns.Window)+len(ns.Shared)+len(ns.Loans)+len(ns.Tallies) > 0 || ns.Asked != 0 || ns.Begun != 0 {
		n.restarts = &restartState{window: ns.Window, shared: ns.Shared, loans: ns.Loans, tallies: ns.Tallies, askedUntil: ns.Asked, begun: ns.Begun}
	}
	t.retries.setRetry(n, ns.Retry)
	if ns.Restart != nil || ns.Move != nil {
		t.plans.setPlannedRestart(n, ns.Restart)
		t.plans.setPlannedMove(n, ns.Move)
	}
	t.startOrder.setHeldStart(n, ns.HeldStart)
	t.setDeparture(n, ns.Departure)
	n.pause = ns.Pause
	if n.isWorker() && n.spec.Job != nil {
		n.job = cmp.Or(ns.Job, n.job)
	}
	if len(ns.Loans) > 0 {
		t.reservations.reserving[n] = true
	}
	t.hosts.updateHostIndex(n, "", n.life.Node)
	t.hosts.addToLeaseCount(&n.life, +1)
	t.queue.queueForOrder(n)
	t.changes.markChanged(n)
}

// internStrings replaces each string by an equal string in known, so that equal strings share memory.
func internStrings(known map[string]string, all ...*string) {
	for _, s := range all {
		if first, ok := known[*s]; ok {
			*s = first
		} else {
			known[*s] = *s
		}
	}
}

// Uproot returns a copy of the state for use in another cluster. Apart from the history, the copy
// mentions no node of the old cluster: it has no reserved restarts, and no node that a child prefers,
// avoids or waits for. All lives that had a node are on host instead. So when host is declared lost,
// they all end at once, and every supervisor acts once. at is the cluster time in the new cluster.
func (s State) Uproot(host string, at time.Duration) State {
	s.Nodes, s.Leaving, s.Outages = slices.Clone(s.Nodes), slices.Clone(s.Leaving), nil
	if _, isStalled := s.Rollout.stallDeadline(); isStalled { // its deadline starts again
		s.Rollout = shallowCopy(s.Rollout)
		s.Rollout.StalledUntil = 0
	}
	for _, nodes := range [][]NodeState{s.Nodes, s.Leaving} {
		for i := range nodes {
			nodes[i].moveToHost(host, at)
		}
	}
	return s
}

func (ns *NodeState) moveToHost(host string, at time.Duration) {
	ns.Loans, ns.Tallies, ns.Move, ns.Restart, ns.Departure = nil, nil, nil, nil, nil
	l := &ns.Life
	if l.Kept != nil {
		*l = l.keptLife()
	}
	l.Last, l.Avoid, l.Only, l.Away = "", nil, "", false
	if l.Node != "" || l.Stranded {
		l.Node, l.Stranded = host, false
	}
	if l.Bound != nil {
		l.Bound = &tree.PauseStatus{Node: host, By: l.Bound.By, Why: l.Bound.Why, Since: l.Bound.Since}
	}
	if ns.Watch != nil { // its update deadline starts again
		w := *ns.Watch
		w.Since = at
		ns.Watch = &w
	}
}

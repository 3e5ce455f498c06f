package api

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxExplained limits for how many children one answer explains why they wait for a node. Each
// explanation runs placement, which takes time while the state is locked.
const maxExplained = 100

// facts are the parts of an answer that are not in the replicated state.
type facts struct {
	leader   string
	term     uint64
	now      time.Duration // cluster time
	peers    map[string]RaftServer
	suspects map[string]string
	checksum Checksum
	upgrade  *Upgrade
	differed map[string]string
	halted   string // why no decisions are made; empty if they are
	known    *known // set in a stale answer while no leader is known
}

// gather collects the facts. It calls functions that may read the state, so it must not be
// called within a View.
func (s *Server) gather() facts {
	f := facts{now: s.ClusterTime(), term: s.cfg.Cluster.Term(), peers: make(map[string]RaftServer), upgrade: s.upgrade()}
	f.leader, _ = s.cfg.Cluster.Leader()
	for _, p := range s.cfg.Peers() {
		f.peers[p.ID] = p
	}
	f.suspects = s.cfg.Suspects()
	f.differed = s.cfg.Differed()
	if err := s.cfg.NoMajority(); err != nil {
		f.halted = err.Error()
	}
	m := s.cfg.Cluster.Machine()
	sum, _ := m.Sum()
	f.checksum = Checksum{Index: sum.Index, Agreed: m.Agreed(), Verdict: "none"}
	if f.checksum.Agreed > 0 {
		f.checksum.Verdict = "equal"
	}
	return f
}

// picture converts the state into what users see.
type picture struct {
	facts
	Asked
	v         fsm.View
	names     names
	explained int
	// afterwards completes the answer once the state is no longer locked.
	afterwards []func()
}

// picture calls look with the present state and facts, and returns the index of the state.
func (s *Server) picture(look func(*picture)) (index uint64) { return s.pictureFor(Asked{}, look) }

// pictureFor is picture for a read, which may be stale.
func (s *Server) pictureFor(in Asked, look func(*picture)) (index uint64) {
	f := s.gather()
	f.known = s.known(in)
	p := &picture{facts: f, Asked: in}
	s.machine(f.known).View(func(v fsm.View) {
		index, p.v, p.names = v.Index(), v, namesOf(v)
		look(p)
	})
	for _, complete := range p.afterwards {
		complete()
	}
	return index
}

// index returns the log index of this node's replica.
func (s *Server) index() (index uint64) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { index = v.Index() })
	return index
}

func (p *picture) status() Status {
	st := Status{
		Cluster: ClusterStatus{
			ID: p.v.ClusterID(), Leader: p.names.of(p.leader), Term: p.term, Index: p.v.Index(), Generation: p.v.Generation(),
			Checksum: p.checksum, Paced: decide.Paced(p.v), Level: p.v.Level(), Upgrade: p.upgrade, Undecided: p.halted, Open: !p.v.Access().Closed,
			Lock: p.lock(),
		},
		Nodes: p.nodes(), Trees: p.trees(),
	}
	if p.known != nil {
		st.Cluster.AsOf = p.known.AsOf
	}
	return st
}

func (p *picture) nodes() []NodeStatus {
	nodes := []NodeStatus{}
	for _, n := range p.v.Nodes() {
		if !n.Forgotten || n.Unfenced() {
			nodes = append(nodes, p.node(n))
		}
	}
	return nodes
}

func (p *picture) node(n *fsm.Node) NodeStatus {
	st := NodeStatus{
		ID: n.ID, Name: n.Name, Address: n.Address, Status: string(n.State), Voter: p.peers[n.ID].Voter,
		Leader: n.ID == p.leader, Children: p.v.Used(n.ID).Children, Labels: n.Labels, Reason: n.Reason,
		Version: n.Version, API: n.API, Paused: p.pausedNode(n), Upgrade: p.upgrade.keptBy(n.Name),
		Replica: p.differed[n.ID], Copy: p.peers[n.ID].copies(), Worker: n.Worker,
	}
	p.takenPorts(&st)
	if n.Unfenced() {
		st.Reason += "; exclusive children may run there until its lease has run out"
	}
	if n.State != fsm.NodeAlive {
		return st
	}
	switch {
	case n.Draining:
		st.Status = "draining"
	case n.Stopping:
		st.Status, st.Reason = "draining", joined(st.Reason, "it stops")
	case n.Paused != nil:
		st.Status = "paused"
	}
	if st.Health = n.Health.Level.String(); n.Health.Level == link.HealthDegraded {
		st.Reason = joined(st.Reason, "degraded: "+n.Health.Reason)
	}
	p.circuit(n, &st)
	p.lacks(n, &st)
	if lacks := p.peers[n.ID].behind(); lacks > fewEntries {
		st.Behind, st.Reason = lacks, joined(st.Reason, fmt.Sprintf("its log lacks %d entries", lacks))
	}
	word := p.suspects[n.ID]
	if word == "" && p.known != nil && !p.known.Alive[n.ID] && !n.Worker {
		word = "silent" // since this node started
	}
	// A leader that answers is alive, whatever gossip believes.
	if word != "" && !st.Leader {
		word := "gossip calls it " + word
		if n.Draining {
			word += "; it is draining"
		}
		st.Status, st.Reason = "suspect", joined(word, st.Reason)
	}
	return st
}

// circuit adds the reason why no children are placed on a node, or only a few.
func (p *picture) circuit(n *fsm.Node, st *NodeStatus) {
	c := p.v.Circuit(n.ID, p.v.Clock())
	st.Circuit = c.State.String()
	switch c.State {
	case breaker.Open:
		st.Reason = joined(st.Reason, "circuit open, no child is placed there: "+p.names.text(c.Why))
	case breaker.HalfOpen:
		st.Reason = joined(st.Reason, fmt.Sprintf("circuit half-open, %d more children may try it: %s", c.Room, p.names.text(c.Why)))
	}
}

// shownLacks is how many things that a node lacks are in its reason.
const shownLacks = 2

// lacks adds what the node could not start, but not what no node can: that is no fault of the node.
func (p *picture) lacks(n *fsm.Node, st *NodeStatus) {
	for _, l := range n.Lacking(p.v.Clock()) {
		if !p.v.Elsewhere(l.Of) || !p.shows(l.Path) {
			continue
		}
		if st.Lacks = append(st.Lacks, Lack{Path: l.Path, Why: l.Why}); len(st.Lacks) <= shownLacks {
			st.Reason = joined(st.Reason, l.Path+": "+l.Why)
		}
	}
	if more := len(st.Lacks) - shownLacks; more > 0 {
		st.Reason = joined(st.Reason, fmt.Sprintf("it cannot start %d more", more))
	}
}

// fewEntries is how many entries a server may lack while others are being written.
const fewEntries = 256

// behind returns how many log entries a server is not known to have; 0 if this node does not
// know.
func (s RaftServer) behind() uint64 {
	if s.Progress == nil {
		return 0
	}
	return s.Progress.Behind
}

// silence is how long a server may not answer before that is shown.
const silence = 5 * time.Second

// copies describes a server without a vote; nil if it has one, or is no server.
func (s RaftServer) copies() *Copy {
	if s.ID == "" || s.Voter {
		return nil
	}
	c := &Copy{}
	if p := s.Progress; p != nil {
		if p.Known {
			c.Lacks = &p.Behind
		}
		if p.Silent > silence {
			c.Silent = p.Silent
		}
	}
	return c
}

// joined joins two notes with a semicolon, unless one is empty.
func joined(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}

func (p *picture) treeNames() []string {
	return slices.DeleteFunc(p.v.TreeNames(), func(name string) bool { return !p.shows(name) })
}

func (p *picture) trees() []TreeStatus {
	trees := []TreeStatus{}
	for _, name := range p.treeNames() {
		trees = append(trees, p.tree(p.v.Tree(name), false))
	}
	return trees
}

// tree returns the status of a tree; with all, its supervisors are included. The reasons of its children
// are complete when pictureFor returns.
func (p *picture) tree(t *supervisor.Tree, all bool) TreeStatus {
	st := TreeStatus{Name: t.Name(), Status: string(t.Status()), Children: []ChildStatus{}, Rollout: p.rollout(t), After: t.Spec().After, WaitsFor: p.awaits(t.Name())}
	if root, ok := t.Child(t.Name()); ok {
		st.Paused = p.paused(root.Paused)
	}
	strategies := map[string]string{}
	if all {
		spec := t.Shape()
		strategiesOf(spec.Name, spec.Children, strategies)
	}
	size, _ := t.Size()
	st.Children = slices.Grow(st.Children, size)
	reasons := make([]supervisor.Reason, 0, size)
	t.EachStatus(func(c tree.Status, r supervisor.Reason) {
		if c.Supervisor && !all {
			return
		}
		if p.known != nil && c.Node == p.known.self { // it may have another reason
			c.Reason, r = r.String(), supervisor.Reason{}
		}
		child := p.child(c)
		child.Strategy = strategies[c.Path]
		st.Children, reasons = append(st.Children, child), append(reasons, r)
	})
	p.afterwards = append(p.afterwards, func() {
		for i, r := range reasons {
			st.Children[i].Reason = joined(p.names.text(r.String()), st.Children[i].Reason)
		}
	})
	return st
}

func strategiesOf(parent string, children []tree.ChildSpec, into map[string]string) {
	for _, c := range children {
		if c.Supervisor != nil {
			into[parent+"/"+c.ID] = string(c.Supervisor.Strategy)
			strategiesOf(parent+"/"+c.ID, c.Children, into)
		}
	}
}

func (p *picture) child(c tree.Status) ChildStatus {
	st := ChildStatus{
		Path: c.Path, Supervisor: c.Supervisor, Exclusive: c.Exclusive, Status: string(c.Phase), Node: p.names.of(c.Node), Epoch: uint64(c.Epoch),
		PID: c.PID, Restarts: c.Restarts, Moves: c.Moves, Reason: p.names.text(c.Reason),
		Ports: p.addressesOf(c.Path), Turn: string(c.Turn), Paused: p.paused(c.Paused), Job: p.job(c.Path, listedResults),
	}
	if c.Since > 0 { // a supervisor's status is computed from its children's, so it has no time of its own
		st.Since = p.wall(c.Since)
	}
	if b := p.budget(c); b.Used > 0 {
		st.Budget = b
	}
	if c.Phase == tree.PhaseFailed || c.Phase == tree.PhaseStopping {
		st.Reason = cmp.Or(p.names.text(view.StoppedBy(p.v.Tree(tree.TreeName(c.Path)), c.Path)), st.Reason)
	}
	if wait := p.waitingFor(c); wait != "" {
		st.Reason = joined(st.Reason, wait)
	}
	st.Reason = joined(st.Reason, p.waitsForUnlock(c))
	p.known.correct(&st, c)
	if c.Phase != tree.PhasePending || p.explained >= maxExplained {
		return st
	}
	p.explained++
	if r, waits := decide.Explain(p.v, c.Path); waits && r.Node == "" {
		if st.Reason != "" {
			st.Reason += "; "
		}
		st.Nowhere = true
		st.Reason += "waits for a node: " + p.names.text(r.Why)
	}
	return st
}

// budget returns a child's budget without the restarts that have left its window by now.
func (p *picture) budget(c tree.Status) tree.Budget {
	if c.Budget.Used > 0 {
		if child, ok := p.v.Tree(tree.TreeName(c.Path)).Find(c.Path); ok {
			return child.Budget(p.now)
		}
	}
	return c.Budget
}

func (p *picture) paused(by *tree.PauseStatus) *Paused {
	if by == nil {
		return nil
	}
	return &Paused{Path: by.Path, Node: p.names.of(by.Node), By: by.By, Why: by.Why, Since: p.wall(by.Since)}
}

// wall returns about what the leader's clock showed at a cluster time.
func (p *picture) wall(at time.Duration) time.Time { return time.UnixMilli(p.v.WallAt(at)).UTC() }

// find returns the status of a worker, a supervisor or a tree.
func (p *picture) find(path string) (*supervisor.Tree, tree.Status, error) {
	name := tree.TreeName(path)
	t := p.v.Tree(name)
	if t == nil {
		return nil, tree.Status{}, notFound("there is no tree %q", name)
	}
	st, ok := t.Child(path)
	if !ok {
		return nil, tree.Status{}, notFound("tree %s has no %q; see what it has: %s", name, path, cmdline.Format("tree", name))
	}
	return t, st, nil
}

func (p *picture) why(path string) (Why, error) {
	t, st, err := p.find(path)
	if err != nil {
		return Why{}, err
	}
	w := Why{Child: p.child(st), Budget: p.budget(st), Ports: p.portsOf(t, path), Decisions: p.names.decisions(t.History(path))}
	w.Child.Job = p.job(path, tree.MaxKeep)
	for _, d := range w.Decisions {
		w.DecidedAt, w.FirstAt = append(w.DecidedAt, p.wall(d.Time)), append(w.FirstAt, p.wall(d.FirstTime()))
	}
	if st.Supervisor {
		w.Child.Strategy = p.strategy(t, path)
	}
	if p.waitingFor(st) != "" || st.Supervisor && path == t.Name() {
		w.WaitsFor = p.awaits(t.Name())
	}
	w.HeldUpBy = p.v.HeldUpBy(path)
	if r, waits := decide.Explain(p.v, path); waits {
		w.Waiting = &Waiting{Why: p.names.text(r.Why), Refusals: []Refusal{}}
		for _, no := range r.Refusals {
			w.Waiting.Refusals = append(w.Waiting.Refusals, Refusal{Node: p.names.of(no.Node), Reason: p.names.text(no.Reason)})
		}
	}
	return w, nil
}

// epoch returns the present run of a worker. A worker that was not ordered to start yet will
// run in the present generation.
func (p *picture) epoch(path string) (Epoch, error) {
	_, st, err := p.find(path)
	if err != nil {
		return Epoch{}, err
	}
	if st.Supervisor {
		return Epoch{}, badRequest("%s is a supervisor and has no epoch; ask for one of its workers", path)
	}
	e := Epoch{
		Path: st.Path, Epoch: uint64(st.Epoch), Generation: cmp.Or(st.Generation, p.v.Generation()),
		Node: p.names.of(st.Node), Status: string(st.Phase), Exclusive: st.Exclusive,
	}
	e.Fence = fence.Token{Generation: e.Generation, Epoch: e.Epoch}.String()
	return e, nil
}

func (p *picture) strategy(t *supervisor.Tree, path string) string {
	spec := t.Shape()
	if path == spec.Name {
		return string(spec.Strategy)
	}
	found := map[string]string{}
	strategiesOf(spec.Name, spec.Children, found)
	return found[path]
}

func (p *picture) event(r fsm.Record) Event {
	ev := Event{
		Index: r.Index, N: r.N, At: time.UnixMilli(r.Wall).UTC(), Kind: string(r.Kind), Node: p.names.of(r.Node),
		Sentence: p.names.text(r.Sentence),
	}
	if r.Decision != nil {
		d := p.names.decision(*r.Decision)
		ev.Decision, ev.Path, ev.Verdict, ev.Node = &d, d.Path, string(d.Verdict), d.Node
	}
	return ev
}

package api

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// maxExplained limits for how many children one answer explains why they wait for a node. Each
// explanation runs placement, which takes time while the state is locked.
const maxExplained = 100

// nodeFacts holds what an answer needs that is not in the replicated state.
type nodeFacts struct {
	leader     string
	term       uint64
	now        time.Duration // cluster time
	peers      map[string]RaftServer
	suspects   map[string]string // what gossip calls the nodes that it does not consider alive
	leads      bool
	unheard    []string        // the nodes that this node, as leader, has no contact with
	gossiping  map[string]bool // the nodes that gossip considers alive
	checksum   apitype.Checksum
	upgrade    *apitype.Upgrade
	differed   map[string]string
	halted     string           // why no decisions are made; empty if they are
	leaderless *leaderlessState // set in a stale answer while no leader is known
}

// gatherFacts collects the nodeFacts. It calls functions that may read the state, so it must not be
// called within a View.
func (s *localState) gatherFacts() nodeFacts {
	f := nodeFacts{now: s.clusterTime(), term: s.cluster.Term(), peers: make(map[string]RaftServer), upgrade: s.pendingUpgrade()}
	f.leader, _ = s.cluster.Leader()
	for _, p := range s.node.Peers() {
		f.peers[p.ID] = p
	}
	f.suspects, f.gossiping = s.node.Suspects(), s.listGossipingNodes()
	f.leads, f.unheard, f.differed = s.cluster.Leads(), s.cluster.Unheard(), s.cluster.Differed()
	if err := s.cluster.NoMajority(); err != nil {
		f.halted = err.Error()
	}
	m := s.cluster.Machine()
	sum, _ := m.Sum()
	f.checksum = apitype.Checksum{Index: sum.Index, Agreed: m.Agreed(), Verdict: apitype.ChecksumNone}
	if f.checksum.Agreed > 0 {
		f.checksum.Verdict = apitype.ChecksumEqual
	}
	return f
}

func (s *localState) listGossipingNodes() map[string]bool {
	alive := make(map[string]bool)
	for _, m := range s.cluster.Members() {
		alive[m.NodeID] = m.State == gossip.Alive
	}
	return alive
}

// livenessReports returns what problems.Reports.IsSuspect needs.
func (f *nodeFacts) livenessReports(v fsm.View) problems.Reports {
	r := problems.Reports{Leader: f.leader, Silent: make(map[string]bool), Heard: make(map[string]bool)}
	for id := range f.suspects {
		r.Silent[id], r.Heard[id] = true, f.leads
	}
	for _, id := range f.unheard {
		r.Silent[id], r.Heard[id] = true, false
	}
	if f.leaderless != nil {
		for _, n := range v.Roster().All() {
			r.Silent[n.ID] = r.Silent[n.ID] || f.isUnseenSinceStart(n)
		}
	}
	return r
}

// isUnseenSinceStart reports whether there is no leader, and gossip has not seen a node since this node started.
func (f *nodeFacts) isUnseenSinceStart(n *fsm.Node) bool {
	return f.leaderless != nil && !f.leaderless.Alive[n.ID] && !n.Worker
}

// stateReader converts the replicated state into the types of the API.
type stateReader struct {
	nodeFacts
	Asked
	v          fsm.View
	names      nodeNames
	reports    problems.Reports // see livenessReports
	explained  int
	planned    map[string][]tree.Planned // by path, for the trees that addPlanned has seen
	volumeList volumestatus.List         // see volumes
	// afterUnlock holds functions that complete the answer once the state is no longer locked.
	afterUnlock []func()
}

// readState calls use with a reader for the current state, and returns the log index of that state.
func (s *localState) readState(use func(*stateReader)) (index uint64) {
	return s.readStateFor(Asked{}, use)
}

// readStateFor is like readState, but respects the options of a read request, which may be stale or
// restricted to one tree.
func (s *localState) readStateFor(in Asked, use func(*stateReader)) (index uint64) {
	f := s.gatherFacts()
	f.leaderless = s.stateWithoutLeader(in)
	p := &stateReader{nodeFacts: f, Asked: in}
	s.machineFor(f.leaderless).View(func(v fsm.View) {
		index, p.v, p.names, p.reports = v.Index(), v, namesFor(v, in.tree), f.livenessReports(v)
		use(p)
	})
	for _, complete := range p.afterUnlock {
		complete()
	}
	return index
}

func (p *stateReader) clusterStatus() apitype.Status {
	st := apitype.Status{
		Cluster: apitype.ClusterStatus{
			ID: p.v.ClusterID(), Leader: p.names.nameOf(p.leader), Term: p.term, Index: p.v.Index(), Generation: p.v.Generation(),
			Checksum: p.checksum, Paced: decide.Paced(p.v), Level: p.v.Level(), Upgrade: p.upgrade, Undecided: p.halted,
			Lock: p.lockState(),
		},
		Nodes: p.nodeStatuses(), Trees: p.treeStatuses(),
	}
	if p.leaderless != nil {
		st.Cluster.AsOf = p.leaderless.AsOf
	}
	return st
}

func (p *stateReader) nodeStatuses() []apitype.NodeStatus {
	nodes := []apitype.NodeStatus{}
	for _, n := range p.v.Nodes() {
		if !n.Forgotten || n.Unfenced() {
			nodes = append(nodes, p.nodeStatus(n))
		}
	}
	return nodes
}

func (p *stateReader) nodeStatus(n *fsm.Node) apitype.NodeStatus {
	st := apitype.NodeStatus{
		ID: n.ID, Name: n.Name, Address: n.Address, Status: apitype.NodeState(n.State), Voter: p.peers[n.ID].Voter,
		Leader: n.ID == p.leader, Children: p.v.Used(n.ID).Children, Labels: n.Labels, Reason: textutil.PastNodeLoss(n.Reason),
		Version: n.Version, API: n.API, Paused: p.nodePause(n), Upgrade: whyNodeBlocksUpgrade(p.upgrade, n.Name),
		Replica: p.differed[n.ID], Copy: p.peers[n.ID].copyStatus(), Worker: n.Worker, Untrusted: n.IsUntrusted(),
	}
	p.addListenFailures(&st)
	if n.Unfenced() {
		st.Reason += "; exclusive children may run there until its lease has expired"
	}
	if n.State == fsm.NodeDown {
		st.LostAt = n.Since
	}
	st.BrokenLink = p.leader != "" && problems.HasBrokenLink(n, p.gossiping, p.now)
	if n.State != fsm.NodeAlive {
		return st
	}
	switch {
	case n.Draining:
		st.Status = apitype.NodeDraining
	case n.Stopping:
		st.Status, st.Reason = apitype.NodeDraining, textutil.JoinClauses(st.Reason, "it is stopping")
	case n.Paused != nil:
		st.Status = apitype.NodePaused
	}
	st.Health = apitype.NodeHealth(n.Health.Level.String())
	if n.Health.Level == link.HealthDegraded {
		st.Reason = textutil.JoinClauses(st.Reason, "degraded: "+n.Health.Reason)
	}
	p.addCircuitState(n, &st)
	st.Reason = textutil.JoinClauses(st.Reason, p.v.WhyNoImage(n.ID, true))
	p.addStartFailures(n, &st)
	if lacks := p.peers[n.ID].entriesBehind(); lacks > maxNormalLag {
		st.Behind, st.Reason = lacks, textutil.JoinClauses(st.Reason, fmt.Sprintf("its log is %d entries behind", lacks))
	}
	switch {
	case p.reports.IsSuspect(n):
		st.Status, st.Reason = apitype.NodeSuspect, textutil.JoinClauses(p.describeSuspicion(n), st.Reason)
	case p.reports.Heard[n.ID] && n.State == fsm.NodeAlive && !st.Leader:
		st.Reason = textutil.JoinClauses("gossip calls it "+p.suspects[n.ID]+", but it answers the leader", st.Reason)
	}
	return st
}

// describeSuspicion says who cannot reach a suspect node. It also mentions a drain, which the node's status no longer shows.
func (p *stateReader) describeSuspicion(n *fsm.Node) string {
	why := "it does not answer the leader"
	if !n.Suspect && !slices.Contains(p.unheard, n.ID) {
		why = "gossip calls it " + cmp.Or(p.suspects[n.ID], "silent")
	}
	if n.Draining {
		why += "; it is draining"
	}
	return why
}

// addCircuitState adds the state of a node's circuit breaker to st, with the reason if it limits
// placement.
func (p *stateReader) addCircuitState(n *fsm.Node, st *apitype.NodeStatus) {
	c := p.v.Circuit(n.ID, p.v.Clock())
	st.Circuit = apitype.CircuitState(c.State.String())
	switch c.State {
	case breaker.Open:
		st.Reason = textutil.JoinClauses(st.Reason, "circuit open, no child is placed there: "+p.names.replaceIDs(c.Why))
	case breaker.HalfOpen:
		st.Reason = textutil.JoinClauses(st.Reason, fmt.Sprintf("circuit half-open, %d more children may try it: %s", c.Room, p.names.replaceIDs(c.Why)))
	}
}

// maxReasonItems limits how many failed starts, and how many failed ports, the reason of a node names.
const maxReasonItems = 2

// addStartFailures adds the children that the node could not start to st. It skips children that no node
// can start, because that is not the fault of this node, and those of deleted trees.
func (p *stateReader) addStartFailures(n *fsm.Node, st *apitype.NodeStatus) {
	for _, l := range n.Lacking(p.v.Clock()) {
		if p.v.Tree(tree.TreeName(l.Path)) == nil || !p.v.Elsewhere(l.Of) || !p.mayShow(l.Path) {
			continue
		}
		if l.Of.Container && p.v.WhyNoImage(n.ID, l.Of.Network) != "" {
			continue // the reason of the node says so already, once for all children
		}
		st.Lacks = append(st.Lacks, apitype.Lack{Path: l.Path, Why: l.Why})
		if len(st.Lacks) <= maxReasonItems {
			st.Reason = textutil.JoinClauses(st.Reason, l.Path+": "+l.Why)
		}
	}
	if more := len(st.Lacks) - maxReasonItems; more > 0 {
		st.Reason = textutil.JoinClauses(st.Reason, fmt.Sprintf("it cannot start %d more", more))
	}
}

// maxNormalLag is how many log entries a healthy server may be behind while new entries are being
// written.
const maxNormalLag = 256

// entriesBehind returns how many log entries a server is not known to have, or 0 if this node does not
// know.
func (s RaftServer) entriesBehind() uint64 {
	if s.Progress == nil {
		return 0
	}
	return s.Progress.Behind
}

// unreachableAfter is how long a server must fail to answer before the status shows it.
const unreachableAfter = 5 * time.Second

// copyStatus describes the replica of a server without a vote. It returns nil for a voter, and for a
// node that is not a raft server.
func (s RaftServer) copyStatus() *apitype.Copy {
	if s.ID == "" || s.Voter {
		return nil
	}
	c := &apitype.Copy{}
	if p := s.Progress; p != nil {
		if p.Known {
			c.Lacks = &p.Behind
		}
		if p.Silent > unreachableAfter {
			c.Silent = p.Silent
		}
	}
	return c
}

func (p *stateReader) treeNames() []string {
	return slices.DeleteFunc(p.v.TreeNames(), func(name string) bool { return !p.mayShow(name) })
}

func (p *stateReader) treeStatuses() []apitype.TreeStatus {
	trees := []apitype.TreeStatus{}
	for _, name := range p.treeNames() {
		trees = append(trees, p.treeStatus(p.v.Tree(name), false))
	}
	return trees
}

// treeStatus returns the status of a tree. The reasons of its children are complete only when
// readStateFor returns.
func (p *stateReader) treeStatus(t *core.Tree, withSupervisors bool) apitype.TreeStatus {
	st := apitype.TreeStatus{Name: t.Name(), Status: t.Status(), Children: []apitype.ChildStatus{}, Rollout: p.rolloutStatus(t), After: t.Spec().After, WaitsFor: p.awaitedPaths(t.Name())}
	st.CheckedAnswers = t.CheckedAnswers()
	st.Revision = t.Version()
	st.Compose = t.IsCompose()
	if root, ok := t.Child(t.Name()); ok {
		st.Paused = p.convertPause(root.Paused)
	}
	strategies := map[string]string{}
	if withSupervisors {
		spec := t.Shape()
		collectStrategies(spec.Name, spec.Children, strategies)
	}
	size, _ := t.Size()
	st.Children = slices.Grow(st.Children, size)
	reasons := make([]core.Reason, 0, size)
	t.EachStatus(func(c tree.Status, r core.Reason) {
		if c.Supervisor && !withSupervisors {
			return
		}
		if p.leaderless != nil && c.Node == p.leaderless.self { // correctLocalChild may replace the reason
			c.Reason, r = r.String(), core.Reason{}
		}
		child := p.childStatus(c)
		child.Strategy = strategies[c.Path]
		st.Children, reasons = append(st.Children, child), append(reasons, r)
	})
	p.afterUnlock = append(p.afterUnlock, func() {
		for i, r := range reasons {
			st.Children[i].Reason = textutil.JoinClauses(p.names.replaceIDs(r.String()), st.Children[i].Reason)
		}
	})
	return st
}

func collectStrategies(parent string, children []tree.ChildSpec, into map[string]string) {
	for _, c := range children {
		if c.Supervisor != nil {
			into[parent+"/"+c.ID] = string(c.Supervisor.Strategy)
			collectStrategies(parent+"/"+c.ID, c.Children, into)
		}
	}
}

// imageOf returns the name of the image that a worker runs, or "" if there is none.
func (p *stateReader) imageOf(path string) string {
	if t := p.v.Tree(tree.TreeName(path)); t != nil {
		if program := t.Program(path); program != nil && program.Container != nil {
			return program.Container.Image
		}
	}
	return ""
}

func (p *stateReader) childStatus(c tree.Status) apitype.ChildStatus {
	st := apitype.ChildStatus{
		Path: c.Path, Supervisor: c.Supervisor, Exclusive: c.Exclusive, Status: c.Phase, Node: p.names.nameOf(c.Node), Epoch: uint64(c.Epoch),
		PID: c.PID, Restarts: c.Restarts, Moves: c.Moves, Reason: p.names.replaceIDs(c.Reason),
		Ports: p.addressesOf(c.Path), Turn: c.Turn, Paused: p.convertPause(c.Paused), Job: p.jobStatus(c.Path, listedResults),
		Revision: c.Revision, KeptRevision: c.KeptRevision, NotReady: c.NotReady, Extra: c.Extra, StandIn: c.StandIn, Named: c.Named, Image: p.imageOf(c.Path), KeptOn: p.names.nameOf(keptNodeOf(p.v, c.Path)),
		WaitsForMemory: c.WaitsForMemory,
	}
	st.Idle = p.idleOf(c.Path)
	if c.Since > 0 { // a supervisor's status is computed from its children's, so it has no time of its own
		st.Since = p.wallTime(c.Since)
	}
	if b := p.currentRestartBudget(c); b.Used > 0 {
		st.Budget = b
	}
	if c.Phase == tree.PhaseFailed || c.Phase == tree.PhaseStopping {
		why := p.names.replaceIDs(problems.StoppedBy(p.v.Tree(tree.TreeName(c.Path)), c.Path))
		st.Reason, st.SupervisorGaveUp = cmp.Or(why, st.Reason), why != ""
	}
	st.Reason = textutil.JoinClauses(st.Reason, cmp.Or(p.describeAfterWait(c), p.describeSiblingWait(c)), p.describeUnlockWait(c), p.describeQuarantineWait(c))
	p.addUnreachable(&st, c)
	p.addPlanned(&st, c)
	st.WaitsFor = cmp.Or(st.WaitsFor, p.describeClientWait(c))
	p.leaderless.correctLocalChild(&st, c)
	if wait := p.describeVolumeWait(c); wait != "" {
		st.Reason = textutil.JoinClauses(st.Reason, wait)
		return st
	}
	if c.Phase != tree.PhasePending || p.explained >= maxExplained {
		return st
	}
	p.explained++
	if r, waits := decide.Explain(p.v, c.Path); waits && r.Node == "" {
		if st.Reason != "" {
			st.Reason += "; "
		}
		st.Nowhere = true
		st.Reason += "waits for a node: " + p.names.replaceIDs(r.Why)
	}
	return st
}

// addUnreachable marks a worker that has orders on a node that is suspect or lost.
func (p *stateReader) addUnreachable(st *apitype.ChildStatus, c tree.Status) {
	n := p.v.Roster().Node(c.Node)
	if n == nil || !slices.Contains([]tree.Phase{tree.PhaseBackoff, tree.PhaseStarting, tree.PhaseRunning, tree.PhaseStopping}, c.Phase) {
		return
	}
	st.Unreachable = n.State != fsm.NodeAlive
	if p.reports.IsSuspect(n) {
		st.Unreachable, st.Reason = true, textutil.JoinClauses(st.Reason, "its node "+n.Name+" is suspect")
	}
}

// describeQuarantineWait says that an exclusive worker waits for the leases from before a restore or a recovery, or returns "".
func (p *stateReader) describeQuarantineWait(c tree.Status) string {
	if c.PID != 0 || p.now >= p.v.Quarantine() {
		return ""
	}
	if _, o, ok := p.v.Order(c.Path); !ok || o.Action != tree.Run || !o.Exclusive {
		return ""
	}
	return "the cluster's state was restored or recovered, so it starts only when all earlier leases have expired"
}

// describeClientWait says which client a worker waits for after a stop or a delete, or returns "".
func (p *stateReader) describeClientWait(c tree.Status) (reason string) {
	if t := p.v.Tree(tree.TreeName(c.Path)); c.Phase == tree.PhaseStopping && t.IsStoppedByOperator(c.Path) {
		_, reason = t.AwaitedSibling(c.Path)
	}
	return reason
}

// describeSiblingWait says that a worker's start waits for other children of its tree, or returns "".
func (p *stateReader) describeSiblingWait(c tree.Status) string {
	if _, reason := p.v.Tree(tree.TreeName(c.Path)).AwaitedSibling(c.Path); reason != "" {
		return reason
	}
	if c.Supervisor || c.Phase != tree.PhaseStarting {
		return ""
	}
	if child, ok := p.v.Tree(tree.TreeName(c.Path)).Find(c.Path); ok && child.Queued() {
		return "waits for other children to start or stop first"
	}
	return ""
}

// currentRestartBudget returns a child's restart window without the restarts that have expired by now.
func (p *stateReader) currentRestartBudget(c tree.Status) tree.Budget {
	if c.Budget.Used > 0 {
		if child, ok := p.v.Tree(tree.TreeName(c.Path)).Find(c.Path); ok {
			return child.Budget(p.now)
		}
	}
	return c.Budget
}

func (p *stateReader) convertPause(by *tree.PauseStatus) *apitype.Paused {
	if by == nil {
		return nil
	}
	return &apitype.Paused{Path: by.Path, Node: p.names.nameOf(by.Node), By: by.By, Why: by.Why, Since: p.wallTime(by.Since)}
}

// wallTime converts a cluster time to the approximate time on the leader's wall clock.
func (p *stateReader) wallTime(at time.Duration) time.Time {
	return time.UnixMilli(p.v.WallAt(at)).UTC()
}

// findChild returns the status of a worker, a supervisor or a tree.
func (p *stateReader) findChild(path string) (*core.Tree, tree.Status, error) {
	name := tree.TreeName(path)
	t := p.v.Tree(name)
	if t == nil {
		return nil, tree.Status{}, notFound("there is no tree %q", name)
	}
	st, ok := t.Child(path)
	if !ok {
		return nil, tree.Status{}, explainUnknownChild(t, path)
	}
	return t, st, nil
}

func (p *stateReader) explainChildState(path string) (apitype.Why, error) {
	t, st, err := p.findChild(path)
	if err != nil {
		return apitype.Why{}, err
	}
	w := apitype.Why{Child: p.childStatus(st), Budget: p.currentRestartBudget(st), Ports: p.portsOf(t, path), Decisions: p.names.inDecisions(t.History(path))}
	w.Child.Job = p.jobStatus(path, tree.MaxKeep)
	for _, d := range w.Decisions {
		w.DecidedAt, w.FirstAt = append(w.DecidedAt, p.wallTime(d.Time)), append(w.FirstAt, p.wallTime(d.FirstTime()))
	}
	if st.Supervisor {
		w.Child.Strategy = p.supervisorStrategy(t, path)
		w.SuspectWorkers = p.listSuspectWorkers(t, path)
	}
	if p.describeAfterWait(st) != "" || st.Supervisor && path == t.Name() {
		w.WaitsFor = p.awaitedPaths(t.Name())
	}
	w.HeldUpBy = p.hideOtherTrees(p.v.HeldUpBy(path))
	_, w.StartOrder = t.AwaitedSibling(path)
	w.StandIn = p.names.replaceIDs(problems.DescribeStandIn(p.v, path))
	if wait := p.describeVolumeWait(st); wait != "" {
		w.Waiting = &apitype.Waiting{Why: wait, Refusals: []apitype.Refusal{}}
	}
	if r, waits := decide.Explain(p.v, path); waits {
		w.Waiting = &apitype.Waiting{Why: p.names.replaceIDs(r.Why), Refusals: []apitype.Refusal{}}
		for _, no := range r.Refusals {
			w.Waiting.Refusals = append(w.Waiting.Refusals, apitype.Refusal{Node: p.names.nameOf(no.Node), Reason: p.names.replaceIDs(no.Reason)})
		}
	}
	return w, nil
}

// listSuspectWorkers returns the first workers below the supervisor at path that are on suspect nodes.
func (p *stateReader) listSuspectWorkers(t *core.Tree, path string) (workers []string) {
	top, _ := t.Find(path)
	for c := range top.All() {
		if len(workers) < maxListedPaths && p.reports.IsSuspect(p.v.Roster().Node(p.v.Where()[c.Path()])) {
			workers = append(workers, c.Path())
		}
	}
	return workers
}

// currentEpoch returns the fencing token of a worker's current run. A worker that has not been ordered
// to start yet will get at least the returned token.
func (p *stateReader) currentEpoch(path string) (apitype.Epoch, error) {
	_, st, err := p.findChild(path)
	if err != nil {
		return apitype.Epoch{}, err
	}
	if st.Supervisor {
		return apitype.Epoch{}, badRequest("%s is a supervisor and has no epoch; ask for one of its workers", path)
	}
	e := apitype.Epoch{
		Path: st.Path, Epoch: uint64(st.Epoch), Generation: cmp.Or(st.Generation, p.v.FencePrefix()),
		Node: p.names.nameOf(st.Node), Status: st.Phase, Exclusive: st.Exclusive,
	}
	e.Fence = fence.Token{Generation: e.Generation, Epoch: e.Epoch}.String()
	return e, nil
}

func (p *stateReader) supervisorStrategy(t *core.Tree, path string) string {
	spec := t.Shape()
	if path == spec.Name {
		return string(spec.Strategy)
	}
	found := map[string]string{}
	collectStrategies(spec.Name, spec.Children, found)
	return found[path]
}

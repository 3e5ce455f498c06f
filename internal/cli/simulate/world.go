package simulate

import (
	"container/heap"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// world is a simulated cluster in virtual time.
type world struct {
	cfg    Config
	times  decide.Times
	delays decide.Delays
	now    time.Duration
	agenda agenda
	seq    int

	machine    *fsm.Machine
	index      uint64
	hosts      []*host
	voters     []*host
	partitions []map[string]bool // current partitions, each as the set of nodes on one side
	// unreachableSince holds, for each pair of nodes that cannot reach each other, when that began.
	unreachableSince map[[2]*host]time.Duration
	lead             *leadership // nil if there is no leader
	previousLeader   *host
	leaderLostAt     time.Duration // when the previous leader was last heard from
	electing         bool

	ledger       *ledger
	report       *Report
	lastReported recordPos // position of the last record that was added to the report
	// blame maps a node or a child to the fault that led to its current state.
	blame map[string]int
	// appliedByFault maps a tree to the fault that last applied it.
	appliedByFault map[string]int
	// crashes has the remaining crashes of children, by path.
	crashes map[string]*pendingCrashes
	runs    map[string]JobSummary // by path
	ports   map[string]*port      // by PATH:NAME
	// clientsStale is true if something has happened that clients may notice.
	clientsStale bool
	// runProgram simulates what a new process does. Tests replace it with programs that misbehave.
	runProgram func(*host, *process, tree.Order)
}

// recordPos is a position in the stream of records.
type recordPos struct {
	index uint64
	n     int
}

// Run simulates trees and faults in virtual time. The same Config gives the same Report.
func Run(cfg Config) (Report, error) {
	w, err := startWorld(cfg)
	if err != nil {
		return Report{}, err
	}
	w.runUntil(cfg.For)
	return w.finishReport(), nil
}

// startWorld returns a world at its beginning, with the faults on its agenda.
func startWorld(cfg Config) (*world, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	w := newWorld(cfg)
	if err := w.bootstrapCluster(); err != nil {
		return nil, err
	}
	for i, f := range cfg.Faults {
		w.scheduleAt(f.At, func() { w.injectFault(i, f) })
	}
	return w, nil
}

func (w *world) runUntil(end time.Duration) {
	for len(w.agenda) > 0 && w.agenda[0].at <= end {
		next := heap.Pop(&w.agenda).(action)
		w.now = next.at
		next.do()
		if len(w.agenda) == 0 || w.agenda[0].at > w.now {
			w.simulateClients()
		}
	}
	w.now = end
}

func newWorld(cfg Config) *world {
	p, _ := gossip.ParseProfile(cfg.Profile) // Validate has checked the profile
	cfg.Profile = string(p)
	w := &world{
		cfg: cfg, times: decide.TimesOf(p), delays: decide.DelaysOf(p, cfg.Typical),
		machine: fsm.NewAt(fsm.MaxLevel), unreachableSince: make(map[[2]*host]time.Duration), ledger: newLedger(),
		blame: make(map[string]int), appliedByFault: make(map[string]int), crashes: make(map[string]*pendingCrashes),
		runs:   make(map[string]JobSummary),
		ports:  make(map[string]*port),
		report: &Report{Nodes: cfg.Nodes, For: cfg.For, Assumed: cfg.assumedTimes(), Faults: cfg.Faults},
	}
	w.runProgram = runHealthyProgram
	for _, name := range NodeNames(cfg.Nodes) {
		w.hosts = append(w.hosts, newHost(w, name))
	}
	for _, t := range cfg.Trees {
		w.report.Trees = append(w.report.Trees, t.Name)
	}
	w.voters = w.hosts[:decide.VotersOf(cfg.Nodes)]
	return w
}

// bootstrapCluster sets up a cluster with all nodes connected and the trees applied.
func (w *world) bootstrapCluster() error {
	w.lead = newLeadership(w, w.hosts[0])
	cmds := []fsm.Command{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "simulation"}}}
	for _, h := range w.hosts {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNodeUp, Up: h.nodeUpCommand()})
		w.lead.addContact(h)
	}
	cmds = append(cmds, w.registerMirrorHosts()...)
	for _, name := range w.secretNames() {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeSecret, By: "simulation", Secret: &fsm.SecretChange{Name: name, Data: []byte("any")}})
	}
	for _, tree := range w.cfg.Trees {
		cmds = append(cmds, newApplyCommand(w.withoutAbsentTrees(tree), "simulation"))
		cmds = append(cmds, w.exampleNameCommands(&tree)...)
	}
	results, err := w.applyEntry(cmds)
	if err != nil {
		return err
	}
	for _, r := range results {
		if r.Err != nil {
			return fmt.Errorf("cannot begin: %w", r.Err)
		}
	}
	for _, h := range w.hosts {
		w.lead.admitNode(h)
	}
	w.lead.tickPeriodically()
	return nil
}

// secretNames lists the secrets that the trees use. In a simulation all of them exist.
func (w *world) secretNames() (names []string) {
	for _, t := range append(slices.Collect(maps.Values(w.cfg.Files)), w.cfg.Trees...) { // order-free: sorted below
		t.EachProgram(func(_ string, p *tree.Program) { names = append(names, p.UsesSecrets()...) })
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), tree.IsEncryptedName)
}

// newApplyCommand returns the command that applies a spec, with placeholders for the encrypted values that it names.
func newApplyCommand(spec *tree.Spec, by string) fsm.Command {
	cmd := fsm.Command{Type: fsm.TypeApplyTree, Tree: spec, By: by}
	spec.EachProgram(func(_ string, p *tree.Program) {
		for _, name := range p.UsesSecrets() {
			if tree.IsEncryptedName(name) {
				cmd.Encrypted = append(cmd.Encrypted, fsm.SecretChange{Name: name})
			}
		}
	})
	return cmd
}

// withoutAbsentTrees returns spec without the entries of after and uses that refer to trees outside this
// simulation. So those trees count as always up.
func (w *world) withoutAbsentTrees(spec tree.Spec) *tree.Spec {
	here := make(map[string]bool)
	for _, t := range w.cfg.Trees {
		here[t.Name] = true
	}
	for _, t := range w.cfg.Files { // order-free: a set is filled
		here[t.Name] = true
	}
	absent := func(path string) bool { return !here[tree.TreeName(path)] }
	spec.After, spec.Children = slices.DeleteFunc(slices.Clone(spec.After), absent), withoutAbsentUses(spec.Children, absent)
	return &spec
}

// applyTreeFile applies a tree file of the plan, as an operator would.
func (w *world) applyTreeFile(fault int, file string) {
	if w.lead == nil {
		w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: "there is no leader: nothing is applied"})
		return
	}
	tree := w.withoutAbsentTrees(w.cfg.Files[file])
	w.appliedByFault[tree.Name] = fault
	w.lead.waiting = append(w.lead.waiting, proposal{cmd: newApplyCommand(tree, "the plan"), onRefused: func(err error) {
		w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: fmt.Sprintf("%s is refused: %v", file, err)})
	}})
	for _, cmd := range w.exampleNameCommands(tree) { // for a pool that the file adds or enlarges
		w.lead.waiting = append(w.lead.waiting, proposal{cmd: cmd})
	}
	w.lead.proposeNext()
}

// applyEntry encodes the commands as one entry and applies it.
func (w *world) applyEntry(cmds []fsm.Command) ([]fsm.Result, error) {
	data, err := fsm.Entry{Time: w.lead.clusterTime(), Wall: w.wallClock().UnixMilli(), Commands: cmds}.Encode()
	if err != nil {
		return nil, err
	}
	w.index++
	w.clientsStale = true
	results, err := w.machine.Apply(w.index, data)
	if err == nil {
		w.reportNewRecords()
	}
	return results, err
}

// action is a function that is scheduled for a time.
type action struct {
	at  time.Duration
	seq int
	do  func()
}

// agenda is a heap of actions. The earliest action comes first. Actions for the same time come in the
// order in which they were added.
type agenda []action

func (a agenda) Len() int { return len(a) }
func (a agenda) Less(i, j int) bool {
	return a[i].at < a[j].at || a[i].at == a[j].at && a[i].seq < a[j].seq
}
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }

// Push implements heap.Interface.
func (a *agenda) Push(x any) { *a = append(*a, x.(action)) }

// Pop implements heap.Interface.
func (a *agenda) Pop() any {
	old := *a
	last := old[len(old)-1]
	*a = old[:len(old)-1]
	return last
}

func (w *world) scheduleAt(t time.Duration, do func()) {
	w.seq++
	heap.Push(&w.agenda, action{t, w.seq, do})
}

func (w *world) scheduleAfter(d time.Duration, do func()) { w.scheduleAt(w.now+d, do) }

// canReach reports whether two nodes can communicate.
func (w *world) canReach(a, b *host) bool {
	if !a.hasPower() || !b.hasPower() {
		return false
	}
	return !slices.ContainsFunc(w.partitions, func(side map[string]bool) bool { return side[a.id] != side[b.id] })
}

// orderedPair returns two nodes in a fixed order.
func orderedPair(a, b *host) [2]*host {
	if a.id > b.id {
		a, b = b, a
	}
	return [2]*host{a, b}
}

// reachesMajority reports whether the node can reach a majority of the voters.
func (w *world) reachesMajority(h *host) bool {
	near := 0
	for _, v := range w.voters {
		if w.canReach(h, v) {
			near++
		}
	}
	return 2*near > len(w.voters)
}

// injectFault carries out f, which is the fault with the given index in the plan.
func (w *world) injectFault(fault int, f spec.Fault) {
	w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: f.String()})
	switch {
	case f.Node != "":
		w.powerOff(fault, w.hostByName(f.Node), f.Down)
	case f.Leader != "":
		if w.lead == nil {
			w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: "there is no leader: nothing happens"})
			return
		}
		w.powerOff(fault, w.lead.host, f.For)
	case f.Drain != "":
		w.drainNode(fault, f.Drain, f.For)
	case f.Partition != nil:
		w.partitionNetwork(fault, f)
	case f.Apply != "":
		w.applyTreeFile(fault, f.Apply)
	default:
		hit := 0
		for _, h := range w.hosts {
			hit += h.crashMatchingChildren(fault, f)
		}
		if hit == 0 {
			w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: "no such child runs: nothing happens"})
		}
	}
}

func (w *world) hostByName(name string) *host {
	for _, h := range w.hosts {
		if h.id == name {
			return h
		}
	}
	panic("simulate: unknown node " + name) // ParseFaults and Draw name no other
}

// powerOff switches off a node's power for the time down, or for ever if down is 0.
func (w *world) powerOff(fault int, h *host, down time.Duration) {
	h.off++
	w.blame[h.id] = fault
	if h.off == 1 {
		h.losePower(fault)
		w.updateConnectivity(fault)
	}
	if down == 0 {
		return
	}
	w.scheduleAfter(down, func() {
		h.off--
		if h.off == 0 {
			h.boot++
			w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Node: h.id, Text: h.id + " has power again"})
			w.updateConnectivity(fault)
		}
	})
}

func (w *world) partitionNetwork(fault int, f spec.Fault) {
	side := make(map[string]bool)
	for _, name := range f.Partition {
		side[name] = true
	}
	w.partitions = append(w.partitions, side)
	w.updateConnectivity(fault)
	if f.For == 0 {
		return
	}
	w.scheduleAfter(f.For, func() {
		for k := range w.partitions {
			if maps.Equal(w.partitions[k], side) {
				w.partitions = append(w.partitions[:k:k], w.partitions[k+1:]...)
				break
			}
		}
		w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: "the partition has healed"})
		w.updateConnectivity(fault)
	})
}

// drainNode asks the leader to drain a node, as an operator would. A duration of 0 means for ever.
func (w *world) drainNode(fault int, node string, duration time.Duration) {
	ask := func(on bool) {
		if w.lead == nil {
			w.addEvent(Event{Kind: KindFault, Fault: fault + 1, Text: "there is no leader: nothing is drained"})
			return
		}
		w.lead.propose(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node, On: on}, By: "the plan"}, nil)
	}
	w.blame[node] = fault
	ask(true)
	if duration > 0 {
		w.scheduleAfter(duration, func() { ask(false) })
	}
}

// updateConnectivity updates sessions and leadership after a fault has changed which nodes can reach
// each other.
func (w *world) updateConnectivity(fault int) {
	w.clientsStale = true
	w.scheduleAfter(profiles.DetourTime, func() { w.clientsStale = true })
	for k, a := range w.hosts {
		for _, b := range w.hosts[k+1:] {
			p := orderedPair(a, b)
			if _, cut := w.unreachableSince[p]; w.canReach(a, b) {
				delete(w.unreachableSince, p)
			} else if !cut {
				w.unreachableSince[p] = w.now
			}
		}
	}
	if w.lead != nil && !w.reachesMajority(w.lead.host) {
		w.endTerm(fault)
	}
	if w.lead == nil {
		w.scheduleElection()
		return
	}
	for _, h := range w.hosts {
		near := w.canReach(w.lead.host, h)
		switch {
		case h.hasSession && !near:
			w.lead.markUnreachable(h)
			h.disconnect(fault)
		case !h.hasSession && near:
			w.dialLeaderAfter(h, w.delays.Trip)
		}
	}
}

// endTerm ends the leadership: entries that were being committed are lost, and the nodes have
// to find the next leader.
func (w *world) endTerm(fault int) {
	w.addEvent(Event{Kind: KindLeader, Node: w.lead.host.id, Text: w.lead.host.id + " no longer leads"})
	w.previousLeader, w.leaderLostAt = w.lead.host, w.now
	w.lead = nil
	for _, h := range w.hosts {
		if h.hasSession {
			h.disconnect(fault)
		}
	}
}

// scheduleElection schedules the election of the next leader, if a voter can lead.
func (w *world) scheduleElection() {
	if w.electing || w.firstElectableVoter() == nil {
		return
	}
	w.electing = true
	w.scheduleAfter(w.delays.Election, func() {
		w.electing = false
		if h := w.firstElectableVoter(); h != nil && w.lead == nil {
			w.beginTerm(h)
		}
	})
}

func (w *world) firstElectableVoter() *host {
	for _, v := range w.voters {
		if v.hasPower() && w.reachesMajority(v) {
			return v
		}
	}
	return nil
}

// beginTerm makes h the leader of a new term.
func (w *world) beginTerm(h *host) {
	w.lead = newLeadership(w, h)
	w.addEvent(Event{Kind: KindLeader, Node: h.id, Text: h.id + " leads"})
	w.lead.addContactsFromState()
	w.dialLeaderAfter(h, 0)
	for _, other := range w.hosts {
		if other != h && w.canReach(h, other) {
			w.dialLeaderAfter(other, w.delays.Dial)
		}
	}
	w.lead.tickPeriodically()
}

// dialLeaderAfter opens a node's session with the current leader after d, if that is still possible
// then.
func (w *world) dialLeaderAfter(h *host, d time.Duration) {
	lead := w.lead
	w.scheduleAfter(d, func() {
		if w.lead == lead && !h.hasSession && w.canReach(lead.host, h) {
			lead.openSession(h)
		}
	})
}

// nodeDescription describes this node to the leader.
func (h *host) nodeDescription() link.Node {
	return link.Node{
		ID: h.id, Name: h.id, Boot: fmt.Sprintf("%s.%d", h.id, h.boot), BootSeq: uint64(h.boot), Profile: h.w.cfg.Profile,
		Labels: h.w.cfg.Labels[h.id],
	}
}

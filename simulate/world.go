package simulate

import (
	"container/heap"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/link"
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

	machine *fsm.Machine
	index   uint64
	hosts   []*host
	voters  []*host
	cuts    []map[string]bool // present partitions: the nodes on one side
	// severed has the times since when two nodes cannot reach each other.
	severed  map[[2]*host]time.Duration
	lead     *leadership // nil: nobody leads
	former   *host
	silent   time.Duration // when the former leader was last heard
	electing bool

	ledger *ledger
	report *Report
	told   place // of the last record that was reported
	// blame has the fault that led to the present state of a node or child.
	blame map[string]int
	// changed has the fault that last applied a tree.
	changed map[string]int
	// crashes has the remaining crashes of children, by path.
	crashes map[string]*crashes
	runs    map[string]JobSummary // by path
	ports   map[string]*port      // by PATH:NAME
	// stirred: something has happened that clients may notice.
	stirred bool
}

// place is a position in the stream of records.
type place struct {
	index uint64
	n     int
}

// Run simulates trees and faults in virtual time. The same Config gives the same Report.
func Run(cfg Config) (Report, error) {
	w, err := start(cfg)
	if err != nil {
		return Report{}, err
	}
	w.runUntil(cfg.For)
	return w.finish(), nil
}

// start returns a world at its beginning, with the faults on its agenda.
func start(cfg Config) (*world, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	w := newWorld(cfg)
	if err := w.begin(); err != nil {
		return nil, err
	}
	for i, f := range cfg.Faults {
		w.at(f.At, func() { w.strike(i, f) })
	}
	return w, nil
}

func (w *world) runUntil(end time.Duration) {
	for len(w.agenda) > 0 && w.agenda[0].at <= end {
		next := heap.Pop(&w.agenda).(entry)
		w.now = next.at
		next.do()
		if len(w.agenda) == 0 || w.agenda[0].at > w.now {
			w.playClients()
		}
	}
	w.now = end
}

func newWorld(cfg Config) *world {
	p, _ := gossip.ParseProfile(cfg.Profile) // Validate did
	w := &world{
		cfg: cfg, times: decide.TimesOf(p), delays: decide.DelaysOf(p, cfg.Typical),
		machine: fsm.NewAt(fsm.MaxLevel), severed: make(map[[2]*host]time.Duration), ledger: newLedger(), blame: make(map[string]int), changed: make(map[string]int), crashes: make(map[string]*crashes),
		runs:   make(map[string]JobSummary),
		ports:  make(map[string]*port),
		report: &Report{Nodes: cfg.Nodes, For: cfg.For, Assumed: cfg.assumed(), Faults: cfg.Faults},
	}
	for _, name := range NodeNames(cfg.Nodes) {
		w.hosts = append(w.hosts, newHost(w, name))
	}
	for _, t := range cfg.Trees {
		w.report.Trees = append(w.report.Trees, t.Name)
	}
	w.voters = w.hosts[:decide.VotersOf(cfg.Nodes)]
	return w
}

// begin sets up a cluster with all nodes connected and the trees applied.
func (w *world) begin() error {
	w.lead = newLeadership(w, w.hosts[0])
	cmds := []fsm.Command{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "simulation"}}}
	for _, h := range w.hosts {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNodeUp, Up: h.hello()})
		w.lead.meet(h)
	}
	for _, name := range w.secrets() {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeSecret, By: "simulation", Secret: &fsm.SecretChange{Name: name, Data: []byte("any")}})
	}
	for _, tree := range w.cfg.Trees {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeApplyTree, Tree: w.played(tree), By: "simulation"})
	}
	results, err := w.apply(cmds)
	if err != nil {
		return err
	}
	for _, r := range results {
		if r.Err != nil {
			return fmt.Errorf("cannot begin: %w", r.Err)
		}
	}
	for _, h := range w.hosts {
		w.lead.admit(h)
	}
	w.lead.tick()
	return nil
}

// secrets lists those that the trees name. In a simulation all of them exist.
func (w *world) secrets() (names []string) {
	for _, t := range append(slices.Collect(maps.Values(w.cfg.Files)), w.cfg.Trees...) { // order-free: sorted below
		t.EachProgram(func(_ string, p *tree.Program) { names = append(names, p.UsesSecrets()...) })
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// played removes from after and uses of a tree what is not in this simulation, so that it
// counts as up all the time.
func (w *world) played(spec tree.Spec) *tree.Spec {
	here := make(map[string]bool)
	for _, t := range w.cfg.Trees {
		here[t.Name] = true
	}
	for _, t := range w.cfg.Files { // order-free: a set is filled
		here[t.Name] = true
	}
	absent := func(path string) bool { return !here[tree.TreeName(path)] }
	spec.After, spec.Children = slices.DeleteFunc(slices.Clone(spec.After), absent), withoutUses(spec.Children, absent)
	return &spec
}

// update applies a tree file of the plan, as an operator would.
func (w *world) update(i int, file string) {
	if w.lead == nil {
		w.say(Event{Kind: KindFault, Fault: i + 1, Text: "there is no leader: nothing is applied"})
		return
	}
	tree := w.played(w.cfg.Files[file])
	w.changed[tree.Name] = i
	w.lead.waiting = append(w.lead.waiting, proposal{cmd: fsm.Command{Type: fsm.TypeApplyTree, Tree: tree, By: "the plan"}, refused: func(err error) {
		w.say(Event{Kind: KindFault, Fault: i + 1, Text: fmt.Sprintf("%s is refused: %v", file, err)})
	}})
	w.lead.proposeNext()
}

// apply commits and applies an entry.
func (w *world) apply(cmds []fsm.Command) ([]fsm.Result, error) {
	data, err := fsm.Entry{Time: w.lead.clock(), Wall: w.wall().UnixMilli(), Commands: cmds}.Encode()
	if err != nil {
		return nil, err
	}
	w.index++
	w.stirred = true
	results, err := w.machine.Apply(w.index, data)
	if err == nil {
		w.tell()
	}
	return results, err
}

// entry is an action at a time.
type entry struct {
	at  time.Duration
	seq int
	do  func()
}

// agenda is a heap: the earliest entry comes first, and of several at the same time the one
// that was added first.
type agenda []entry

func (a agenda) Len() int { return len(a) }
func (a agenda) Less(i, j int) bool {
	return a[i].at < a[j].at || a[i].at == a[j].at && a[i].seq < a[j].seq
}
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }

// Push implements heap.Interface.
func (a *agenda) Push(x any) { *a = append(*a, x.(entry)) }

// Pop implements heap.Interface.
func (a *agenda) Pop() any {
	old := *a
	last := old[len(old)-1]
	*a = old[:len(old)-1]
	return last
}

func (w *world) at(t time.Duration, do func()) {
	w.seq++
	heap.Push(&w.agenda, entry{t, w.seq, do})
}

func (w *world) after(d time.Duration, do func()) { w.at(w.now+d, do) }

// reach is true if two nodes can communicate.
func (w *world) reach(a, b *host) bool {
	if !a.on() || !b.on() {
		return false
	}
	for _, side := range w.cuts {
		if side[a.id] != side[b.id] {
			return false
		}
	}
	return true
}

// pair returns two nodes in a fixed order.
func pair(a, b *host) [2]*host {
	if a.id > b.id {
		a, b = b, a
	}
	return [2]*host{a, b}
}

// mayLead: the node can reach a majority of the voters.
func (w *world) mayLead(h *host) bool {
	near := 0
	for _, v := range w.voters {
		if w.reach(h, v) {
			near++
		}
	}
	return 2*near > len(w.voters)
}

// strike carries out fault number i.
func (w *world) strike(i int, f spec.Fault) {
	w.say(Event{Kind: KindFault, Fault: i + 1, Text: f.String()})
	switch {
	case f.Node != "":
		w.power(i, w.host(f.Node), f.Down)
	case f.Leader != "":
		if w.lead == nil {
			w.say(Event{Kind: KindFault, Fault: i + 1, Text: "there is no leader: nothing happens"})
			return
		}
		w.power(i, w.lead.host, f.For)
	case f.Drain != "":
		w.drain(i, f.Drain, f.For)
	case f.Partition != nil:
		w.cut(i, f)
	case f.Apply != "":
		w.update(i, f.Apply)
	default:
		hit := 0
		for _, h := range w.hosts {
			hit += h.strike(i, f)
		}
		if hit == 0 {
			w.say(Event{Kind: KindFault, Fault: i + 1, Text: "no such child runs: nothing happens"})
		}
	}
}

func (w *world) host(name string) *host {
	for _, h := range w.hosts {
		if h.id == name {
			return h
		}
	}
	panic("simulate: unknown node " + name) // ParseFaults and Draw name no other
}

// power switches off a node's power, for a while or for ever.
func (w *world) power(i int, h *host, down time.Duration) {
	h.off++
	w.blame[h.id] = i
	if h.off == 1 {
		h.losePower(i)
		w.rewire(i)
	}
	if down == 0 {
		return
	}
	w.after(down, func() {
		if h.off--; h.off == 0 {
			h.boot++
			w.say(Event{Kind: KindFault, Fault: i + 1, Node: h.id, Text: h.id + " has power again"})
			w.rewire(i)
		}
	})
}

func (w *world) cut(i int, f spec.Fault) {
	side := make(map[string]bool)
	for _, name := range f.Partition {
		side[name] = true
	}
	w.cuts = append(w.cuts, side)
	w.rewire(i)
	if f.For == 0 {
		return
	}
	w.after(f.For, func() {
		for k := range w.cuts {
			if sameSide(w.cuts[k], side) {
				w.cuts = append(w.cuts[:k:k], w.cuts[k+1:]...)
				break
			}
		}
		w.say(Event{Kind: KindFault, Fault: i + 1, Text: "the partition has healed"})
		w.rewire(i)
	})
}

func sameSide(a, b map[string]bool) bool {
	if len(a) != len(b) {
		return false
	}
	for name := range a { // order-free: all must be there
		if !b[name] {
			return false
		}
	}
	return true
}

// drain asks the leader to drain a node, as an operator would.
func (w *world) drain(i int, node string, long time.Duration) {
	ask := func(on bool) {
		if w.lead == nil {
			w.say(Event{Kind: KindFault, Fault: i + 1, Text: "there is no leader: nothing is drained"})
			return
		}
		w.lead.propose(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node, On: on}, By: "the plan"}, nil)
	}
	w.blame[node] = i
	ask(true)
	if long > 0 {
		w.after(long, func() { ask(false) })
	}
}

// rewire updates sessions and leadership after fault i has changed which nodes can reach each
// other.
func (w *world) rewire(i int) {
	w.stirred = true
	w.after(silentTime, func() { w.stirred = true })
	for k, a := range w.hosts {
		for _, b := range w.hosts[k+1:] {
			p := pair(a, b)
			if _, cut := w.severed[p]; w.reach(a, b) {
				delete(w.severed, p)
			} else if !cut {
				w.severed[p] = w.now
			}
		}
	}
	if w.lead != nil && !w.mayLead(w.lead.host) {
		w.endTerm(i)
	}
	if w.lead == nil {
		w.elect()
		return
	}
	for _, h := range w.hosts {
		near := w.reach(w.lead.host, h)
		switch {
		case h.linked && !near:
			w.lead.miss(h)
			h.disconnect(i)
		case !h.linked && near:
			w.dial(h, w.delays.Trip)
		}
	}
}

// endTerm ends the leadership: entries that were being committed are lost, and the nodes have
// to find the next leader.
func (w *world) endTerm(i int) {
	w.say(Event{Kind: KindLeader, Node: w.lead.host.id, Text: w.lead.host.id + " no longer leads"})
	w.former, w.silent = w.lead.host, w.now
	w.lead = nil
	for _, h := range w.hosts {
		if h.linked {
			h.disconnect(i)
		}
	}
}

// elect finds the next leader as soon as a voter can lead.
func (w *world) elect() {
	if w.electing || w.candidate() == nil {
		return
	}
	w.electing = true
	w.after(w.delays.Election, func() {
		w.electing = false
		if h := w.candidate(); h != nil && w.lead == nil {
			w.takeOver(h)
		}
	})
}

func (w *world) candidate() *host {
	for _, v := range w.voters {
		if v.on() && w.mayLead(v) {
			return v
		}
	}
	return nil
}

// takeOver starts a new term.
func (w *world) takeOver(h *host) {
	w.lead = newLeadership(w, h)
	w.say(Event{Kind: KindLeader, Node: h.id, Text: h.id + " leads"})
	w.lead.inherit()
	w.dial(h, 0)
	for _, other := range w.hosts {
		if other != h && w.reach(h, other) {
			w.dial(other, w.delays.Dial)
		}
	}
	w.lead.tick()
}

// dial opens a node's session with the present leader after d, if that is still possible then.
func (w *world) dial(h *host, d time.Duration) {
	lead := w.lead
	w.after(d, func() {
		if w.lead == lead && !h.linked && w.reach(lead.host, h) {
			lead.join(h)
		}
	})
}

// node describes this node to the leader.
func (h *host) node() link.Node {
	return link.Node{
		ID: h.id, Name: h.id, Boot: fmt.Sprintf("%s.%d", h.id, h.boot), BootSeq: uint64(h.boot), Profile: h.w.cfg.Profile,
		Labels: h.w.cfg.Labels[h.id],
	}
}

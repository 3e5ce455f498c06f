package fsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// Limits of the state (P15).
const (
	MaxNodes    = 10_000
	MaxTrees    = 1_000
	MaxLives    = 200_000 // children of all trees, including those that are leaving
	MaxRecords  = 8_192   // of the event stream; older ones are dropped
	MaxRequests = 4_096   // request ids remembered
)

// Errors of a Result, in addition to those of package tree.
var (
	// ErrUnknownNode: there is no node with this name or id.
	ErrUnknownNode = errors.New("unknown node")
	// ErrLeft: the node has left the cluster for good.
	ErrLeft = errors.New("has left the cluster")
	// ErrUnknownTree: there is no tree with this name.
	ErrUnknownTree = errors.New("unknown tree")
	// ErrChanged: the tree is not in the state that the request requires.
	ErrChanged = errors.New("not as expected")
)

// Result is the answer to one command. Its decisions are as the state stores them; see InWords.
type Result struct {
	Index     uint64
	Err       error
	Decisions []tree.Decision
}

// Machine has the state. Only one goroutine may call Apply; any number may read.
type Machine struct {
	mu   sync.RWMutex
	s    state
	sums sums
	// roster is that of s, for readers without the lock.
	roster atomic.Pointer[Roster]
}

// state is everything that is replicated, and what is derived from it.
type state struct {
	clusterID  string
	generation uint64
	index      uint64
	clock      time.Duration
	wall       int64
	nodes      map[string]*Node
	trees      map[string]*supervisor.Tree
	records    []Record
	lost       mark // the last record that was dropped from the stream
	quarantine time.Duration
	requests   []request
	level      int
	storm      time.Duration      // the time by which all restarts so far have had their turn; see pace
	faults     map[string]fault   // by path
	circuits   map[string]circuit // by node id
	access     Access
	keys       Keys
	secrets    []Sealed // by name
	monitoring monitoring

	// These are derived: what each path uses of a node, and which paths wait for one.
	places  map[string]place
	where   map[string]string          // path -> node
	apart   map[string][]string        // path -> paths it is apart from
	listens map[string][]string        // path -> Program.Listens
	against map[string]map[string]bool // node id -> paths whose failures count against the node
	used    map[string]Used
	pending map[string]tree.Epoch
	indexes indexes
	changed map[string]bool // paths, since TakeChanged
	// graph says which trees come after which. affected are the trees whose neighbours may have
	// to be told about them at the end of the entry (after.go).
	graph    graph
	affected map[string]bool
	// nodesChanged: a node's record changed since TakeChanged.
	nodesChanged bool
	// left is the index at which a node left last, as far as this replica has seen it.
	left uint64

	digests digests
	images  []*Image // that may still need trees

	pos uint16 // position in the entry of the present input
}

// request is the answer to a user's request.
type request struct {
	ID   string `cbor:"1,keyasint"`
	Code string `cbor:"2,keyasint,omitempty"`
	Text string `cbor:"3,keyasint,omitempty"` // empty from level 1 on, if Code is enough
}

// New returns an empty machine.
func New() *Machine { return &Machine{s: newState()} }

func newState() state {
	return state{
		nodes: make(map[string]*Node), trees: make(map[string]*supervisor.Tree),
		places: make(map[string]place), used: make(map[string]Used),
		where: make(map[string]string), apart: make(map[string][]string), listens: make(map[string][]string),
		pending: make(map[string]tree.Epoch), changed: make(map[string]bool),
		faults: make(map[string]fault), circuits: make(map[string]circuit), against: make(map[string]map[string]bool),
		graph: graphOf(nil), affected: make(map[string]bool),
	}
}

// Apply applies the entry at a log index and returns the answers to its commands. After an error,
// nothing has changed and the node must stop, since this build cannot apply the entry. The
// exception is Diverged, which comes together with the answers: the entry was applied, and it
// shows that this replica differs from the others.
func (m *Machine) Apply(index uint64, data []byte) ([]Result, error) {
	e, err := decode(data)
	if err != nil {
		return nil, fmt.Errorf("log index %d: %w", index, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	verdict := m.sums.compare(index, e.Commands)
	s := &m.s
	before := s.clock
	s.index, s.wall, s.pos = index, e.Wall, 0
	s.clock = max(s.clock, e.Time)
	s.pass(before)
	results := make([]Result, len(e.Commands))
	for i := range e.Commands {
		results[i] = s.run(&e.Commands[i])
		results[i].Index = index
		s.noteCommand(&e.Commands[i])
	}
	s.propagate(&e)
	s.hashAhead()
	m.publish()
	if err := m.remember(e.Commands); err != nil {
		return nil, err
	}
	return results, verdict
}

// run applies one command. If it is a repeated request, it only returns the first answer again.
func (s *state) run(c *Command) Result {
	if c.Request == "" {
		return s.do(c)
	}
	for _, r := range s.requests {
		if r.ID == c.Request {
			return Result{Err: r.err()}
		}
	}
	res := s.do(c)
	if len(s.requests) >= MaxRequests {
		s.requests = slices.Delete(s.requests, 0, len(s.requests)-MaxRequests+1)
	}
	r := remember(c.Request, res.Err)
	if s.level == 0 && res.Err != nil {
		r.Text = s.keep(message.Of(res.Err))
	}
	s.requests = append(s.requests, r)
	return res
}

func (s *state) do(c *Command) Result {
	switch c.Type {
	case TypeInit:
		return s.init(c.Init)
	case TypeEvents:
		return s.events(s.eventsOf(c))
	case TypeAssign:
		return s.assign(c.Assign)
	case TypeNodeUp:
		return s.nodeUp(c.Up)
	case TypeNodeLost:
		return s.nodeLost(c.Node)
	case TypeNodeLeft:
		return s.nodeLeft(c.Node)
	case TypeNodeFenced:
		return s.nodeFenced(c.Node)
	case TypeDrain:
		return s.drain(c.Node, c.By)
	case TypeNodeStops:
		return s.nodeStops(c.Node)
	case TypeForget:
		return s.forget(c.Node.ID, c.By)
	case TypeEvict:
		return Result{Decisions: s.eachTree(tree.Evict(*c.Evict))}
	case TypeApplyTree:
		return s.applyTree(c)
	case TypeDeleteTree:
		return s.deleteTree(c)
	case TypeBatch:
		return s.batch(c)
	case TypeVerb:
		return s.verb(c.Verb, c.By)
	case TypeScale:
		return s.scale(c.Scale, c.By)
	case TypeReturned:
		return s.returned(c.Node)
	case TypeNodeHealth:
		return s.nodeHealth(c.Node, *c.Health)
	case TypePauseNode:
		return s.pauseNode(c.Pause, c.By)
	case TypeLevel:
		return s.raise(c.Scale.Size, c.By)
	case TypeAccess:
		return s.changeAccess(c.Access, c.By)
	case TypeKeys:
		return s.changeKeys(c.Keys, c.By)
	case TypeSecret:
		return s.changeSecret(c.Secret, c.By)
	case TypeNotify:
		return s.changeNotify(c.Notify, c.By)
	case TypeJobTick:
		return s.jobTick(c.Tick)
	case TypeRunJob:
		return s.runJob(c)
	case TypeChecksum:
		return Result{} // it changes nothing; see checksum.go
	}
	panic(fmt.Sprintf("fsm: command type %d passed decode", c.Type))
}

func (s *state) init(in *Init) Result {
	if s.clusterID != "" && s.clusterID != in.ClusterID {
		return Result{Err: refuse("cluster.other", outside(s.clusterID))}
	}
	s.clusterID = in.ClusterID
	s.generation = max(s.generation, in.Generation, 1)
	return Result{}
}

// step gives one input to a tree, with its own stamp.
func (s *state) step(t *supervisor.Tree, in tree.Input) ([]tree.Decision, error) {
	ds, err := s.stepHere(t, in)
	s.pos++
	return ds, err
}

// stepHere is like step but does not move on to the next stamp. Different trees may share a
// stamp, but the inputs of one tree may not.
func (s *state) stepHere(t *supervisor.Tree, in tree.Input) ([]tree.Decision, error) {
	s.preserve(t)
	t.SetPace(s.pace)
	t.SetLevel(s.level)
	t.SetWall(tree.WallTime(s.wall))
	ds, err := s.countedStep(t, in, tree.Stamp{Index: s.index, Pos: s.pos, Time: s.clock, Generation: s.generation})
	for i := range ds {
		s.recordDecision(&ds[i])
	}
	s.noteNeighbours(t.Name())
	s.follow(t)
	return ds, err
}

// eachTree gives an input to every tree, by name, with the same stamp. So a command takes one
// position in its entry, however many trees there are (see Entry.fits).
func (s *state) eachTree(in tree.Input) []tree.Decision {
	var all []tree.Decision
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		ds, _ := s.stepHere(s.trees[name], in) // for these inputs, the errors do not matter
		all = append(all, ds...)
	}
	s.pos++
	return all
}

// follow updates what is derived from a tree for each path that changed. It drops the tree if
// that was deleted and has no lives left.
func (s *state) follow(t *supervisor.Tree) {
	s.indexes.noteTree(t.Name())
	for _, path := range t.Changed() {
		s.digests.unhashed++
		was := s.where[path]
		s.place(t, path)
		s.notePath(t, path, was != "" && was != s.where[path])
		s.changed[path] = true
	}
	if t.Gone() {
		delete(s.trees, t.Name())
		s.monitoring = s.monitoring.of(s.trees)
		if s.graph.has(t.Name()) {
			s.rebuildGraph()
		}
		s.recordTree("tree.deleted", t.Name(), "")
	}
}

// place updates for one path what its node has in use.
func (s *state) place(t *supervisor.Tree, path string) {
	if host, ok := s.where[path]; ok {
		s.use(host, s.places[path], -1)
		delete(s.places, path)
		delete(s.where, path)
		delete(s.apart, path)
		delete(s.listens, path)
	}
	if host, p, ok := t.Placed(path); ok {
		taken := place{cpu: p.CPU, memory: p.Memory}
		s.use(host, taken, +1)
		if s.where[path] = host; taken != (place{}) {
			s.places[path] = taken
		}
		if ports := t.Program(path).Listens(); ports != nil {
			s.listens[path] = ports
		}
		if len(p.ApartFrom) > 0 {
			s.apart[path] = p.ApartFrom
		}
	}
}

// use adds what a path needs to what its node has in use, or subtracts it.
func (s *state) use(host string, p place, sign int) {
	u := s.used[host]
	u.CPU += int64(sign) * p.cpu
	u.Memory += int64(sign) * p.memory
	if u.Children += sign; u.Children == 0 {
		delete(s.used, host)
		return
	}
	s.used[host] = u
}

func (s *state) events(events []tree.ChildEvent) Result {
	var res Result
	for _, ev := range events {
		t := s.trees[tree.TreeName(ev.Path)]
		if t == nil {
			continue // its tree was deleted
		}
		host, in := s.where[ev.Path], tree.Input(ev)
		if n := s.nodes[host]; host != "" && (n == nil || n.State != NodeAlive) {
			in = tree.LastWord(ev)
		} else if ev.Unfit {
			in = s.unfit(t, ev)
		}
		ds, err := s.step(t, in)
		if crashed(ds, ev.Path) && ev.OOM != tree.OOMLimit {
			s.blame(host, ev)
		}
		if err != nil && !errors.Is(err, tree.ErrStale) && !errors.Is(err, tree.ErrUnknown) {
			res.Err = err
		}
		res.Decisions = append(res.Decisions, ds...)
	}
	return res
}

func (s *state) assign(assigns []tree.Assign) Result {
	var res Result
	for _, a := range assigns {
		t, n := s.trees[tree.TreeName(a.Path)], s.nodes[a.Node]
		if t == nil || n == nil || !n.Eligible() {
			continue // the leader will choose again, from the newer state
		}
		a.Node = n.ID // one string for all children there
		ds, err := s.step(t, a)
		if err == nil {
			s.admit(a.Node, tree.Ref{Path: a.Path, Epoch: a.Epoch})
		}
		if err != nil && !errors.Is(err, tree.ErrStale) && !errors.Is(err, tree.ErrUnknown) {
			res.Err = err
		}
		res.Decisions = append(res.Decisions, ds...)
	}
	return res
}

package supervisor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// HistoryLimit is the number of decisions that a child remembers, for the command `why`.
const HistoryLimit = 32

// Tree is one supervision tree: its spec, and the life of each child. It has no locks; one
// goroutine owns it. Only Step changes it.
type Tree struct {
	spec tree.Spec
	root *node
	// byPath has every child, including those that are leaving.
	byPath map[string]*node
	// outgoing and former are about children that change their form; see forms.go.
	outgoing map[string]*node
	former   map[string]int // derived
	most     int            // the most children that it can have
	each     int            // children with each_node

	addresses []tree.Address // of spec

	size    int                    // nodes in the spec, including the root
	members []tree.Member          // of the cluster, by id; none if there is no each_node
	scaled  map[string]tree.Scaled // pools whose size an operator has set, by path
	secrets []tree.Secret          // by name; see secrets.go
	// onNode lists the lives by the node that has them. It is not used if host is set.
	onNode map[string]map[*node]bool
	// leased counts, per node, the exclusive lives that may have a process there.
	leased map[string]int
	// reserving are the children whose budget has restarts reserved for a node.
	reserving map[*node]bool
	// stopping counts, per batch and subtree, the lives that are still ending (see mayStart).
	stopping map[batch]int
	// waiting are the children whose order may be due. Those that must wait for others are in
	// blocked, which has filed entries, some of them outdated. See blocked.go.
	waiting []*node
	blocked map[blocker][]*node
	filed   int
	changed []*node
	digests digests

	// deps is the state of the paths that the tree comes after, and follows are its own paths
	// that others come after, both as it was last told. While shut is set, nothing starts.
	// unbegun says that nothing has started since the whole tree had to wait. See after.go.
	deps    []tree.Dependency
	follows []tree.Followed
	shut    bool
	unbegun bool

	jobs []*node       // in start order; derived
	wall tree.WallTime // see SetWall

	pace tree.Pace
	// level is the level of the cluster's rules; see SetLevel.
	level int
	// host is the only node, if the tree is in one process. Lives start there at once, and need
	// no Assign.
	host string
	// unused are nodes that were allocated together, which is cheaper. Each keeps all others in
	// memory, so this is only for trees that no child ever leaves.
	unused []node
	// openings are the decisions about the children, by their place; nil if their histories have
	// these.
	openings  []opening
	templates []*tree.Decision // of recent decisions there
	failedAt  time.Duration
	failed    bool
	deleting  bool
	// versions are former specs; edits is how many there have been. See versions.go.
	versions []Version
	edits    int
	// rollout is the Edit that is being carried out child by child, or the last one if it was
	// reverted.
	rollout *rollout
	// waves are the parts of the rollout, in the start order of their supervisors. queued counts
	// the children that wait for their update. Both are derived.
	waves  []*wave
	queued int

	// These are valid during one Step.
	at    tree.Stamp
	epoch tree.Epoch
	out   []tree.Decision
	// terse: the caller of Step only needs decisions about the tree itself.
	terse bool
	// nowhere, if set, is the event that is being handled: no other node can start the child.
	nowhere  *tree.Nowhere
	room     []byte          // a buffer for words and histories
	unpacked []tree.Decision // a buffer for one history
}

// node is one child, a worker or a supervisor. The root has no spec. Instances share one, without an ID.
type node struct {
	path     string
	spec     *tree.ChildSpec
	parent   *node
	children []*node // of a supervisor, in start order
	*rules           // of a supervisor
	home     string  // id of the node of the cluster that an instance belongs to
	pos, ord int     // index among its siblings, and in the whole tree

	restarted *restartState // nil while it is empty
	// unsettled counts the workers at or below this node that are starting or stopping; ending
	// counts those whose life is still ending.
	unsettled, ending int
	// amiss counts the settled workers that neither run nor have finished (notUp).
	amiss int
	// born is the batch in which a supervisor last started: first, after a stop, or as a restart.
	born tree.Epoch
	// down is set while a supervisor does not run: it failed, was stopped or has finished.
	down tree.Phase
	// pause is set while an operator has paused this node.
	pause *tree.PauseStatus

	life    life
	history history
	digest  Digest
	job     *jobState // nil unless it is one; see job.go
	// exclusive: by its own spec, or by that of a supervisor above.
	exclusive bool
	dirty     bool // in Tree.changed
	toCheck   bool // in Tree.waiting
	outdated  bool // in Tree.digests

	// next is the spec that n gets when it is updated. Until then, spec has the parts of the
	// former one that n keeps. watch is set while n is being updated.
	next  *tree.ChildSpec
	watch *watch
}

// rules are what a supervisor decides by. Workers have none; most nodes are workers.
type rules struct {
	strategy tree.Strategy
	policy   tree.RestartPolicy
	auto     tree.AutoShutdown

	// If it orders its children: none before firstUnready is unsettled, and none after lastEnding
	// is still ending.
	firstUnready, lastEnding int
}

// life is a worker's present life, or the one that is about to start.
type life struct {
	Phase tree.Phase `json:"phase"`
	// Epoch of the life that starts, runs or ends, or that must start.
	Epoch tree.Epoch `json:"epoch,omitempty"`
	Node  string     `json:"node,omitempty"`
	// Last is the node of the life before.
	Last  string   `json:"last,omitempty"`
	Avoid []string `json:"avoid,omitempty"`
	Only  string   `json:"only,omitempty"`

	PID       int           `json:"pid,omitempty"`
	NotBefore time.Duration `json:"not_before,omitempty"`
	Start     string        `json:"start,omitempty"` // SELFWARE_START_REASON
	Since     time.Duration `json:"since,omitempty"`
	Reason    string        `json:"reason,omitempty"`

	// These are set while stopping. Next is the batch that ordered the stop, and the epoch of the
	// next life if Then is pending.
	Next tree.Epoch `json:"next,omitempty"`
	Then tree.Phase `json:"then,omitempty"`

	// Generation of the cluster when the order to start was given; 0 before that.
	Generation uint64 `json:"generation,omitempty"`

	Restarts int `json:"restarts,omitempty"`
	Moves    int `json:"moves,omitempty"`
	// Crashes counts crashes in a row on one node.
	Crashes int `json:"crashes,omitempty"`
	// Alone counts the restarts of this life that its node made while disconnected, as far as it
	// has reported them.
	Alone int `json:"alone,omitempty"`
	// Bound is the pause of the node that the child stays on or waits for.
	Bound *tree.PauseStatus `json:"bound,omitempty"`

	// The flags stand together, which saves padding.

	Spawned bool `json:"spawned,omitempty"`
	Delayed bool `json:"delayed,omitempty"`
	// Away, for a pending life: it belongs to a node that is not here, and waits for it.
	Away bool `json:"away,omitempty"`
	// Released: the order to start was given. Halted: the order to stop was given. Neither is
	// taken back, whatever happens to siblings.
	Released bool `json:"released,omitempty"`
	Halted   bool `json:"halted,omitempty"`
	// Stay, while stopping, keeps the next life on Node.
	Stay bool `json:"stay,omitempty"`
	// Exclusive lives start and run under a lease. This belongs to the life and not to the child:
	// a new spec does not change what already runs.
	Exclusive bool `json:"exclusive,omitempty"`
	// Asked: it has already asked to be moved.
	Asked bool `json:"asked,omitempty"`
	// Owed, while it waits for a resume: a life of it ended during the pause.
	Owed bool `json:"owed,omitempty"`
	// Unheeded, for a significant child: it ended for good during a pause, so its supervisor ends
	// on resume.
	Unheeded bool `json:"unheeded,omitempty"`
}

// phaseRemoved is what follows the life of a child that left the spec.
const phaseRemoved tree.Phase = "removed"

// held reports whether a process of this life may exist on a node.
func (l *life) held() bool {
	return l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStopping || l.Phase == tree.PhaseStarting && l.Released
}

// lasts reports whether a process of this life may exist and is not to end.
func (l *life) lasts() bool { return l.held() && l.Phase != tree.PhaseStopping }

// settled reports whether the child stays as it is until something happens.
func (l *life) settled() bool {
	switch l.Phase {
	case tree.PhaseRunning, tree.PhaseFinished, tree.PhaseFailed, tree.PhaseStopped, tree.PhasePaused, tree.PhaseScheduled, phaseRemoved:
		return true
	case tree.PhasePending:
		return l.Away
	}
	return false
}

// atRest reports whether no life runs or is about to start.
func (l *life) atRest() bool {
	if l.Phase == tree.PhasePaused || l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused {
		return false // a life starts on resume
	}
	return l.settled() && !l.held() || l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending
}

// returning reports whether the life is being stopped and another one follows.
func (l *life) returning() bool { return l.Phase == tree.PhaseStopping && l.Then == tree.PhasePending }

// stopped reports whether an operator stopped it, or it is ending because of that.
func (l *life) stopped() bool {
	return l.Phase == tree.PhaseStopped || l.Phase == tree.PhaseStopping && l.Then == tree.PhaseStopped
}

// NewTree checks the spec and returns a tree in which no child has started. The first Step must
// be a Start of the tree itself. An error names the invalid child.
func NewTree(spec tree.Spec) (*Tree, error) {
	return newTree(spec, tree.Shape{})
}

func newTree(spec tree.Spec, sh tree.Shape) (*Tree, error) {
	if err := spec.Validate(); err != nil {
		return nil, err
	}
	t := empty(spec)
	t.scaled, t.members, t.secrets = sh.Scaled, sh.Members, sh.Secrets
	t.setRoot(t.build(spec.Name, nil, nil, sh.Outline(spec).Children))
	return t, nil
}

// setRoot gives an empty tree its nodes.
func (t *Tree) setRoot(root *node) {
	spec := &t.spec
	t.root = root
	t.root.rules = &rules{strategy: spec.Strategy, policy: spec.RestartPolicy, auto: spec.AutoShutdown}
	t.root.inherit(spec.Exclusive)
	t.number()
	t.gate()
	t.unbegun = t.shut
}

func empty(spec tree.Spec) *Tree {
	return &Tree{
		spec:      spec,
		byPath:    make(map[string]*node, len(spec.Children)),
		onNode:    make(map[string]map[*node]bool),
		leased:    make(map[string]int),
		stopping:  make(map[batch]int),
		reserving: make(map[*node]bool),
	}
}

// newNode takes one of the nodes that were allocated together, if there are any left.
func (t *Tree) newNode() *node {
	if len(t.unused) == 0 {
		return new(node)
	}
	n := &t.unused[0]
	t.unused = t.unused[1:]
	return n
}

// build makes the nodes of a subtree. All are stopped.
func (t *Tree) build(path string, parent *node, spec *tree.ChildSpec, children []tree.ChildSpec) *node {
	n := t.newNode()
	n.path, n.parent, n.spec = path, parent, spec
	n.life.Phase = tree.PhaseStopped
	t.byPath[path] = n
	t.outdate(n)
	if spec != nil && spec.Supervisor != nil {
		n.rules = &rules{strategy: spec.Supervisor.Strategy, policy: spec.Supervisor.RestartPolicy, auto: spec.Supervisor.AutoShutdown}
	}
	if len(children) > 0 {
		n.children = make([]*node, 0, len(children))
		t.eachChild(n, children, func(path, home string, c *tree.ChildSpec) { t.buildChild(n, path, c).home = home })
	}
	if n.worker() {
		n.amiss = 1
		if spec.Job != nil {
			n.job = t.newJob()
		}
	}
	return n
}

// buildChild adds a subtree to s.
func (t *Tree) buildChild(s *node, path string, c *tree.ChildSpec) *node {
	n := t.build(path, s, c, c.Children)
	s.children = append(s.children, n)
	s.amiss += n.amiss
	return n
}

// inherit makes n and everything below it exclusive if n itself or a supervisor above is.
func (n *node) inherit(above bool) {
	n.exclusive = above || n.spec != nil && n.spec.Exclusive
	for _, c := range n.children {
		c.inherit(n.exclusive)
	}
}

// number sets every node's index among its siblings and in start order.
func (t *Tree) number() {
	ord := 0
	t.jobs = nil
	t.root.walk(func(n *node) {
		n.ord = ord
		ord++
		if n.job != nil {
			t.jobs = append(t.jobs, n)
		}
		for i, c := range n.children {
			c.pos = i
		}
	})
	t.size, t.most, t.each = ord, t.spec.SizeOn(len(t.members)), countEach(t.spec.Children)
	t.addresses = t.spec.Addresses()
}

// worker reports whether n has a process of its own.
func (n *node) worker() bool { return n.spec != nil && n.spec.Program != nil }

// walk visits n and everything below it in start order.
func (n *node) walk(visit func(*node)) {
	visit(n)
	for _, c := range n.children {
		c.walk(visit)
	}
}

// workers returns the workers at and below n in start order.
func (n *node) workers() []*node {
	var ws []*node
	n.walk(func(x *node) {
		if x.worker() {
			ws = append(ws, x)
		}
	})
	return ws
}

// Step applies one input and returns what was decided. If it returns ErrStale, ErrUnknown or
// ErrRefused, the tree is unchanged.
func (t *Tree) Step(in tree.Input, at tree.Stamp) ([]tree.Decision, error) {
	t.at, t.epoch, t.out = at, at.Epoch(), nil
	t.digests.rest = Digest{}
	if err := t.dispatch(in); err != nil {
		return nil, err
	}
	t.release()
	return t.out, nil
}

func (t *Tree) dispatch(in tree.Input) error {
	switch in := in.(type) {
	case tree.ChildEvent:
		return t.onEvent(in, true)
	case *seen:
		return t.onEventOf(in.child, in.ChildEvent, true)
	case tree.LastWord:
		return t.onEvent(tree.ChildEvent(in), false)
	case tree.Nowhere:
		return t.onNowhere(in)
	case tree.Assign:
		return t.onAssign(in)
	case tree.NodeLost:
		return t.onNodeLost(in)
	case tree.Returned:
		return t.onReturned(in)
	case tree.Drain:
		return t.onDrain(in)
	case tree.Evict:
		return t.onEvict(in)
	case tree.Start:
		return t.onStart(in)
	case tree.Stop:
		return t.onStop(in)
	case tree.Restart:
		return t.onRestart(in)
	case tree.Move:
		return t.onMove(in)
	case tree.Edit:
		return t.onEdit(in)
	case tree.Scale:
		return t.onScale(in)
	case tree.Nodes:
		return t.onNodes(in)
	case tree.Delete:
		return t.onDelete(in)
	case tree.Secrets:
		return t.onSecrets(in)
	case tree.JobTick:
		return t.onJobTick(in)
	case tree.RunJob:
		return t.onRunJob(in)
	case tree.Advance:
		return t.onAdvance()
	case tree.Rollout:
		return t.onRollout(in)
	case tree.Reset:
		return t.onReset(in)
	case tree.Depend:
		return t.onDepend(in)
	case tree.Follow:
		return t.onFollow(in)
	case tree.Pause:
		return t.onPause(in)
	case tree.Resume:
		return t.onResume(in)
	case tree.PauseNode:
		return t.onPauseNode(in)
	case tree.ResumeNode:
		return t.onResumeNode(in)
	}
	panic(fmt.Sprintf("supervisor: unknown input %T", in))
}

// find returns the node at a path.
func (t *Tree) find(path string) (*node, error) {
	if n := t.byPath[path]; n != nil {
		return n, nil
	}
	return nil, message.Refuse(tree.ErrUnknown, "no-child", text(t.spec.Name), outside(path))
}

// byOrd sorts nodes by start order. Those that are leaving come last, by path.
func byOrd(a, b *node) int {
	return cmp.Or(cmp.Compare(a.ord, b.ord), cmp.Compare(a.path, b.path))
}

// livesOn lists the children whose life is on a node or about to start there, in start order.
func (t *Tree) livesOn(host string) []*node {
	lives := make([]*node, 0, len(t.onNode[host]))
	if t.host != "" { // an index would have all children
		t.root.walk(func(n *node) {
			if n.life.Node == host {
				lives = append(lives, n)
			}
		})
		return lives
	}
	for n := range t.onNode[host] { // order-free: sorted below
		lives = append(lives, n)
	}
	slices.SortFunc(lives, byOrd)
	return lives
}

package core

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// HistoryLimit is the number of decisions that are stored for a child, for the command `why`.
const HistoryLimit = 32

// Tree is one supervision tree: its spec, and the life of each child. It has no locks; one
// goroutine owns it. Only Step changes it.
type Tree struct {
	spec tree.Spec
	root *node
	// byPath has every child, including those that are leaving.
	byPath map[string]*node
	// leaving is the set of workers in byPath that were removed, and are still stopping.
	leaving map[*node]bool
	// outgoing and oldFormWorkers are for children that change their form; see forms.go.
	outgoing         map[string]*node
	oldFormWorkers   map[string]int // derived: how many workers of the old form are stopping, by path
	maxChildren      int            // the maximum number of children
	eachNodeChildren int            // the number of children with each_node

	addresses []tree.Address // of spec
	routes    []site.Route   // of spec

	size    int                    // nodes in the spec, including the root
	members []tree.Member          // of the cluster, by id; none if there is no each_node
	scaled  map[string]tree.Scaled // pools whose size an operator has set, by path
	secrets []tree.Secret          // by name; see secrets.go
	named   namedPools
	// onNode indexes the workers by the cluster node that has their life. It is not used if host is set.
	onNode map[string]map[*node]bool
	// leased counts, per node, the exclusive lives that may have a process there.
	leased map[string]int
	// reserving is the set of children that have restarts reserved for a node.
	reserving map[*node]bool
	// stopping counts, per batch and subtree, the lives that are still stopping (see mayStart).
	stopping map[batch]int
	// orderQueue has the children whose order may be due. Children that must wait for others are in
	// blocked. blockedEntries counts the entries there, some of which are outdated. See blocked.go.
	orderQueue     []*node
	blocked        map[blocker][]*node
	blockedEntries int
	changed        []*node
	digests        digests

	// deps is the last known state of the paths that the tree comes after. follows lists the tree's own
	// paths that other trees come after. While startsBlocked is set, no child starts. nothingStarted
	// says that no child has started since the whole tree had to wait. See after.go.
	deps           []tree.Dependency
	follows        []tree.Followed
	startsBlocked  bool
	nothingStarted bool

	startOrder startOrder
	compose    composeState

	closesListen bool // see ClosesListen

	jobs      []*node       // in start order; derived
	wall      tree.WallTime // see SetWall
	fenceTime uint64        // see SetFenceTime

	pace tree.Pace
	// level is the level of the cluster's rules; see SetLevel.
	level int
	// host is set for the tree of an in-process supervisor, and names its only node. Lives start there
	// at once, and need no Assign.
	host string
	// preallocated are nodes that were allocated together, which is cheaper. Each of them keeps all
	// others in memory, so this is only for the first children of an in-process supervisor.
	preallocated []node
	// compactHistories replaces node.history in an in-process supervisor, and is indexed by node.ord. It
	// is nil in a cluster.
	compactHistories []compactHistory
	templates        []*tree.Decision // the recent templates of compactHistories
	plainSpecs       []*tree.ChildSpec
	freeSlots        []int
	spareRing        *decisionRing
	retiredUnsettled int
	failedAt         time.Duration
	failed           bool
	deleting         bool
	// versions are the previous specs that are kept, and edits counts all previous specs. See
	// versions.go.
	versions []Version
	edits    int
	origin   *Origin // of the current spec
	// checkedAnswers is replaced, never modified.
	checkedAnswers *int
	// rollout is the Edit that is being carried out child by child, or the last one if it was
	// reverted.
	rollout *rollout
	// rolloutGroups are the parts of the rollout, in the start order of their supervisors. queuedUpdates
	// counts the children that wait for their update. Both are derived.
	rolloutGroups []*rolloutGroup
	queuedUpdates int
	// extras is Shape.Extra; see extra.go. It is replaced, never modified.
	extras map[string]int
	// planned is the set of workers with a planned restart or move, and retrying the set of children with a
	// series of retries. Both are derived.
	planned, retrying map[*node]bool
	isLost            func(use string) bool // see SetLostCheck

	// These are valid during one Step.
	at    tree.Stamp
	epoch tree.Epoch
	out   []tree.Decision
	// revisionBefore is the revision of the spec when the Step began.
	revisionBefore int
	// rootDecisionsOnly makes Step return only the decisions about the root.
	rootDecisionsOnly bool
	// nowhere is set while Step handles a failed start that would fail on every other node too.
	nowhere  *tree.Nowhere
	buf      []byte          // a buffer for sentences and packed histories
	unpacked []tree.Decision // a buffer for one history
}

// node is the root or one child of the tree, either a worker or a supervisor. It is not a machine of the
// cluster; variables for those are called host. The root has no spec. The instances of a child share one
// spec, which has no ID.
type node struct {
	path             string
	spec             *tree.ChildSpec
	parent           *node
	children         []*node // of a supervisor, in start order
	*supervisorRules         // of a supervisor
	home             string  // id of the node of the cluster that an instance belongs to
	pos, ord         int     // index among its siblings, and in the whole tree; but see named.go

	restarts *restartState // nil while it is empty
	// unsettled counts the workers at or below this node that are starting or stopping, except for jobs.
	// ending counts the workers that are stopping.
	unsettled, ending int
	// notUp counts the workers at or below this node for which isDownForDependents is true.
	notUp int
	// startedIn is the batch in which a supervisor last started: first, after a stop, or as a restart.
	startedIn tree.Epoch
	// down is set while a supervisor does not run: it failed, was stopped or has finished.
	down tree.Phase
	// pause is set while an operator has paused this node.
	pause *tree.PauseStatus

	life    life
	history history
	digest  Digest
	job     *jobState // nil unless the node is a job; see job.go
	// exclusive is set by the node's own spec, or by the spec of a supervisor above.
	exclusive    bool
	dirty        bool // in Tree.changed
	inOrderQueue bool // in Tree.orderQueue
	outdated     bool // in Tree.digests
	retired      bool // it is being removed from an in-process supervisor; see library_edits.go
	isAdded      bool // by Handle.Add; its ord is then only an index, see library_positions.go
	// owesRun is set for a child with AutoRemove until its component is called. No failure of a sibling ends it before that.
	owesRun bool
	// previousRevision is the revision that the node keeps while nextSpec is set; 0 if it is not known.
	previousRevision int32

	// nextSpec is the spec that the node gets when it is updated. Until then, spec has the parts of the
	// previous spec that the node keeps. watch is set while the node is being updated.
	nextSpec *tree.ChildSpec
	watch    *watch
}

// supervisorRules holds the fields that only a supervisor needs. They are separate because most nodes
// are workers.
type supervisorRules struct {
	strategy     tree.Strategy
	policy       tree.RestartPolicy
	autoShutdown tree.AutoShutdown

	// These bounds apply if the supervisor orders its children: no child before firstUnready is
	// unsettled, and no child after lastEnding is stopping.
	firstUnready, lastEnding int
	// gaps counts the entries of children that stand for a dropped child; see library_positions.go.
	gaps int
}

// NewTree checks the spec and returns a tree in which no child has started. The first Step must
// be a Start of the tree itself. An error names the invalid child.
func NewTree(spec tree.Spec) (*Tree, error) {
	return newTree(spec, tree.Shape{})
}

func newTree(spec tree.Spec, sh tree.Shape) (*Tree, error) {
	return newTreeWithCompose(spec, sh, composeState{})
}

func newTreeWithCompose(spec tree.Spec, sh tree.Shape, compose composeState) (*Tree, error) {
	if err := spec.Validate(); err != nil {
		return nil, err
	}
	t := newEmptyTree(spec)
	t.scaled, t.members, t.secrets, t.extras = sh.Scaled, sh.Members, sh.Secrets, sh.Extra
	t.compose = compose
	t.setRoot(t.buildSubtree(spec.Name, nil, nil, sh.Outline(compose.withOldForms(spec)).Children))
	t.root.walk(func(n *node) { t.setHeldStart(n, heldFirstStart) })
	return t, nil
}

// setRoot gives an empty tree its nodes.
func (t *Tree) setRoot(root *node) {
	spec := &t.spec
	t.root = root
	t.root.supervisorRules = &supervisorRules{strategy: spec.Strategy, policy: spec.RestartPolicy, autoShutdown: spec.AutoShutdown}
	t.root.inheritExclusive(spec.Exclusive)
	t.renumberNodes()
	t.updateStartsBlocked()
	t.markWaiting()
}

func newEmptyTree(spec tree.Spec) *Tree {
	return &Tree{
		spec:      spec,
		byPath:    make(map[string]*node, len(spec.Children)),
		onNode:    make(map[string]map[*node]bool),
		leased:    make(map[string]int),
		stopping:  make(map[batch]int),
		reserving: make(map[*node]bool),
	}
}

// newNode returns a preallocated node if one is left, and otherwise allocates one.
func (t *Tree) newNode() *node {
	if len(t.preallocated) == 0 {
		return new(node)
	}
	n := &t.preallocated[0]
	t.preallocated = t.preallocated[1:]
	return n
}

// buildSubtree makes the nodes of a subtree. All are stopped.
func (t *Tree) buildSubtree(path string, parent *node, spec *tree.ChildSpec, children []tree.ChildSpec) *node {
	n := t.newNode()
	n.path, n.parent, n.spec = path, parent, spec
	n.life.Phase = tree.PhaseStopped
	t.byPath[path] = n
	t.invalidateDigest(n)
	if spec != nil && spec.Supervisor != nil {
		n.supervisorRules = &supervisorRules{strategy: spec.Supervisor.Strategy, policy: spec.Supervisor.RestartPolicy, autoShutdown: spec.Supervisor.AutoShutdown}
	}
	if len(children) > 0 {
		n.children = make([]*node, 0, len(children))
		t.eachChild(n, children, func(path, home string, c *tree.ChildSpec) { t.buildChild(n, path, c).home = home })
	}
	if n.isWorker() {
		n.notUp = 1
		if spec.Job != nil {
			n.job = t.newJob()
		}
	}
	return n
}

// buildChild adds a subtree to s.
func (t *Tree) buildChild(s *node, path string, c *tree.ChildSpec) *node {
	n := t.buildSubtree(path, s, c, c.Children)
	s.children = append(s.children, n)
	s.notUp += n.notUp
	return n
}

// inheritExclusive sets the field exclusive of n and of all nodes below it. A node is exclusive if its
// own spec or a supervisor above says so.
func (n *node) inheritExclusive(parentExclusive bool) {
	n.exclusive = parentExclusive || n.spec != nil && n.spec.Exclusive
	for _, c := range n.children {
		c.inheritExclusive(n.exclusive)
	}
}

// renumberNodes sets every node's index among its siblings and in start order, and recomputes the fields
// of t that depend on the shape.
func (t *Tree) renumberNodes() {
	ord := 0
	t.jobs, t.named = nil, namedPools{}
	t.clearStartOrder()
	t.root.walk(func(n *node) {
		if n.isNamed() {
			n.pos, n.ord = 0, n.parent.ord
			t.named.addPlaced(n, n.life.Node, +1)
			return
		}
		n.ord = ord
		ord++
		t.addToStartOrder(n)
		if n.spec.IsNamedPool() {
			t.named.addPool(n)
			t.addToStartOrder(&node{parent: n, spec: &n.spec.Children[0]}) // for all instances that it has or will get
		}
		if n.job != nil {
			t.jobs = append(t.jobs, n)
		}
		n.renumberChildren()
	})
	t.size = ord + t.named.countInstances()
	t.recountSizes()
	t.addresses, t.routes = t.spec.Addresses(), t.spec.Routes()
}

// isWorker reports whether n runs a program, and so is not a supervisor.
func (n *node) isWorker() bool { return n.spec != nil && n.spec.Program != nil }

// walk visits n and everything below it in start order.
func (n *node) walk(visit func(*node)) {
	visit(n)
	for _, c := range n.children {
		if !isGap(c) {
			c.walk(visit)
		}
	}
}

// workersInSubtree returns the workers at and below n in start order.
func (n *node) workersInSubtree() []*node {
	var ws []*node
	n.walk(func(x *node) {
		if x.isWorker() {
			ws = append(ws, x)
		}
	})
	return ws
}

// Step applies one input and returns what was decided. If it returns ErrStale, ErrUnknown or
// ErrRefused, the tree is unchanged.
func (t *Tree) Step(in tree.Input, at tree.Stamp) ([]tree.Decision, error) {
	t.at, t.epoch, t.out, t.revisionBefore = at, at.Epoch(), nil, t.currentNumber()
	t.invalidateRest()
	compose := t.compose // the input may end what has worked until now, so that is recorded first
	t.recordSuccesses()
	t.trackFirstDeploy(tree.DefaultMinReady)
	dispatch := (*Tree).dispatchInput
	if t.oldRulesApply() {
		dispatch = (*Tree).dispatchByOldRules
	}
	if err := dispatch(t, in); err != nil {
		t.compose = compose
		return nil, err
	}
	t.endStrandedForOperator(in)
	t.forgetEndedMigrations()
	t.releaseOrders()
	t.recordMigrations()
	t.trackMigrationWait()
	return t.out, nil
}

func (t *Tree) dispatchInput(in tree.Input) error {
	switch in := in.(type) {
	case tree.ChildEvent:
		return t.onEvent(in, true)
	case *LocalEvent:
		return t.onWorkerEvent(in.Child.node(), in.ChildEvent, true)
	case tree.LastWord:
		return t.onEvent(tree.ChildEvent(in), false)
	case tree.Nowhere:
		return t.onNoNodeCanStart(in)
	case tree.Assign:
		return t.onAssign(in)
	case tree.NodeLost:
		return t.onNodeLost(in)
	case tree.SettleKept:
		return t.onSettleKept(in)
	case tree.Returned:
		return t.onNodeReturned(in)
	case tree.Drain:
		return t.onDrain(in)
	case tree.Undrain:
		return t.onUndrain(in)
	case tree.CancelMove:
		return t.onCancelMove(in)
	case tree.ReleaseUpdates:
		return t.onReleaseUpdates(in)
	case tree.ExtendDeadlines:
		return t.onExtendDeadlines()
	case tree.Retry:
		return t.onRetry(in)
	case tree.Evict:
		return t.onEvict(in)
	case tree.Nodes:
		return t.onMembersChanged(in)
	case tree.JobTick:
		return t.onJobTick(in)
	case tree.Advance:
		return t.onRolloutAdvance()
	case tree.PassUpdate:
		return t.onPassUpdate(in)
	case tree.FailUpdate:
		return t.onFailUpdate(in)
	case tree.Depend:
		return t.onDependencyStates(in)
	case tree.Follow:
		return t.onDependentsChanged(in)
	}
	return t.dispatchOperatorInput(in)
}

func (t *Tree) dispatchOperatorInput(in tree.Input) error {
	switch in := in.(type) {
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
	case *LocalAdd:
		return t.onAdd(in)
	case LocalRetire:
		return t.onRetire(in)
	case *LocalDrop:
		return t.onDrop(in)
	case tree.ChangeNames:
		return t.onChangeNames(in)
	case tree.Scale:
		return t.onScale(in)
	case tree.Delete:
		return t.onDelete(in)
	case tree.Secrets:
		return t.onSecrets(in)
	case tree.RunJob:
		return t.onRunJob(in)
	case tree.Rollout:
		return t.onRolloutCommand(in)
	case tree.Reset:
		return t.onReset(in)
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

// findNode returns the node at a path.
func (t *Tree) findNode(path string) (*node, error) {
	if n := t.byPath[path]; n != nil {
		return n, nil
	}
	return nil, message.Refuse(tree.ErrUnknown, "no-child", text(t.spec.Name), plainText(path))
}

// leavingOrd is the ord of all nodes that are leaving.
const leavingOrd = math.MaxInt

// compareStartOrder sorts nodes by start order. Leaving nodes come last, sorted by path.
func compareStartOrder(a, b *node) int {
	if a.isAdded || b.isAdded {
		return comparePositions(a, b)
	}
	return cmp.Or(cmp.Compare(a.ord, b.ord), cmp.Compare(a.path, b.path))
}

// workersOnHost lists the children whose life is on a node or about to start there, in start order.
func (t *Tree) workersOnHost(host string) []*node {
	lives := make([]*node, 0, len(t.onNode[host]))
	if t.host != "" { // an in-process tree has no index, since all lives are on one node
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
	slices.SortFunc(lives, compareStartOrder)
	return lives
}

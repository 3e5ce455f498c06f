package simulate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// Limits of Explain.
const (
	// MaxSchedules is how many children Explain accepts at once.
	MaxSchedules = 200
	// maxCrashes is the number of crashes after which Explain stops, if the child neither gives
	// up nor repeats itself.
	maxCrashes = 5000
)

// Schedule shows what happens to a child that crashes immediately each time it starts.
type Schedule struct {
	Path        string           `json:"path"`
	RestartType tree.RestartType `json:"restart_type"`
	// Supervisor is the supervisor of the child, Strategy its strategy.
	Supervisor string        `json:"supervisor"`
	Strategy   tree.Strategy `json:"strategy"`
	// Budget is the child's restart limit, with no restarts counted yet. Shared is true if its siblings
	// count against the same limit.
	Budget    tree.Budget  `json:"budget"`
	Shared    bool         `json:"shared,omitempty"`
	Backoff   tree.Backoff `json:"backoff"`
	MoveAfter int          `json:"move_after,omitempty"`
	// Job is true if the child is a job. Steps then covers one run, and Budget.Max limits how often the
	// run is repeated.
	Job bool `json:"job,omitempty"`
	// Exits are the child's exit rules. The simulated crashes match none of the rules.
	Exits *tree.ExitRules `json:"exits,omitempty"`
	Steps []Step          `json:"steps"`
	// Significant describes what happens if the child is significant, exits by itself and is not
	// restarted.
	Significant string `json:"significant,omitempty"`
	// Endless is true if the child is restarted for ever, always in the same way. End says how the
	// schedule ends, why it does not end, or after how many crashes Explain stopped.
	Endless bool   `json:"endless,omitempty"`
	End     string `json:"end"`
}

// Step is one decision of a schedule.
type Step struct {
	At time.Duration `json:"at"`
	// Crash is the number of the child's crash that led to this step.
	Crash   int           `json:"crash"`
	Path    string        `json:"path"` // the child, or a supervisor above it
	Verdict tree.Verdict  `json:"verdict"`
	Wait    time.Duration `json:"wait"`
	Window  tree.Budget   `json:"window"`
	Node    string        `json:"node,omitempty"`
	// With lists the children that restart together with it.
	With []string `json:"with,omitempty"`
	// Then describes the consequence, if it is more than a restart.
	Then string `json:"then,omitempty"`
}

// Explain returns the schedules of the workers at and below a path; of all workers if the path
// is empty.
func Explain(spec tree.Spec, path string) ([]Schedule, error) {
	shape := tree.Shape{Members: appendRequiredNodes(spec.Children, nil), Names: NamesToExplain(&spec, path)}
	workers, err := workersBelow(spec, shape, path)
	if err != nil {
		return nil, err
	}
	if len(workers) > MaxSchedules {
		return nil, fmt.Errorf("cannot explain %d children at once: give the path of a part of the tree with at most %d", len(workers), MaxSchedules)
	}
	all := make([]Schedule, len(workers))
	for i, w := range workers {
		if all[i], err = explainWorker(spec, shape, w); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// worker is a worker of a tree, with its own spec and the spec of its supervisor. above lists all
// supervisors above it, outermost first.
type worker struct {
	path       string
	child      *tree.ChildSpec
	parent     string
	supervisor tree.SupervisorSpec
	above      []string
}

// listWorkers returns the workers that a tree has with the nodes and the names of a shape, in start order.
func listWorkers(spec *tree.Spec, shape tree.Shape) []worker {
	root := tree.SupervisorSpec{Strategy: spec.Strategy, RestartPolicy: spec.RestartPolicy, AutoShutdown: spec.AutoShutdown}
	if spec.SizeOn(len(shape.Members)) > tree.MaxChildren { // the tree is refused when it is applied
		shape.Members = nil
	}
	return workersOfSupervisor(spec.Name, root, nil, shape.Expand(*spec).Children)
}

// appendRequiredNodes adds nodes until each child with each_node has an instance. A single node is
// enough, unless such children need different labels or names.
func appendRequiredNodes(children []tree.ChildSpec, nodes []tree.Member) []tree.Member {
	for i := range children {
		c := &children[i]
		nodes = appendRequiredNodes(c.Children, nodes)
		if !c.EachNode {
			continue
		}
		need := &c.Placement
		k := slices.IndexFunc(nodes, func(m tree.Member) bool {
			for key, value := range need.Needs { // order-free: all must agree
				if has, ok := m.Labels[key]; ok && has != value {
					return false
				}
			}
			return len(need.Nodes) == 0 || slices.Contains(need.Nodes, m.Name)
		})
		if k < 0 {
			name := fmt.Sprintf("n%d", len(nodes)+1)
			if len(need.Nodes) > 0 {
				name = need.Nodes[0]
			}
			k = len(nodes)
			nodes = append(nodes, tree.Member{ID: name, Name: name, Labels: make(map[string]string), Here: true})
		}
		maps.Copy(nodes[k].Labels, need.Needs)
	}
	return nodes
}

func workersOfSupervisor(parent string, sup tree.SupervisorSpec, above []string, children []tree.ChildSpec) []worker {
	above = append(slices.Clone(above), parent)
	var all []worker
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if c.Supervisor != nil {
			all = append(all, workersOfSupervisor(path, *c.Supervisor, above, c.Children)...)
		} else {
			all = append(all, worker{path, c, parent, sup, above})
		}
	}
	return all
}

func workersBelow(spec tree.Spec, shape tree.Shape, path string) ([]worker, error) {
	all := listWorkers(&spec, shape)
	var found []worker
	for _, m := range all {
		if path == "" || m.path == path || strings.HasPrefix(m.path, path+"/") {
			found = append(found, m)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("cannot explain %q: tree %s has no worker there; it has %s", path, spec.Name, formatWorkerPaths(all))
	}
	return found, nil
}

// formatWorkerPaths lists the paths of the first few workers.
func formatWorkerPaths(all []worker) string {
	var names []string
	for _, m := range all[:min(len(all), 5)] {
		names = append(names, m.path)
	}
	if len(all) > 5 {
		names = append(names, "…")
	}
	if len(names) == 0 {
		return "no worker at all"
	}
	return strings.Join(names, ", ")
}

func explainWorker(spec tree.Spec, shape tree.Shape, m worker) (Schedule, error) {
	spec.After = nil // there is no other tree
	t, err := core.NewTreeOn(spec, shape.Members)
	if err != nil {
		return Schedule{}, err
	}
	policy := m.supervisor.RestartPolicy
	s := Schedule{
		Path: m.path, RestartType: m.child.RestartType, Supervisor: m.parent, Strategy: m.supervisor.Strategy,
		Shared: policy.Scope == tree.ScopeSupervisor, Backoff: policy.Backoff, MoveAfter: m.child.MoveAfter, Exits: m.child.Exits,
		Significant: describeAutoShutdown(&spec, m), Job: m.child.Job != nil,
	}
	l := &crashLoop{
		tree: t, spec: spec, target: m, schedule: &s,
		countedRestarts: make(map[string][]time.Duration), seenAt: make(map[string]time.Duration),
	}
	for _, w := range listWorkers(&spec, shape) {
		l.workers = append(l.workers, w.path)
	}
	for _, pool := range slices.Sorted(maps.Keys(shape.Names)) {
		l.stepTree(tree.ChangeNames{Path: pool, Add: shape.Names[pool]})
	}
	status, _ := t.Child(m.path)
	s.Budget = status.Budget
	l.stepTree(tree.Start{Path: spec.Name})
	if s.Job {
		l.stepTree(tree.RunJob{Path: m.path})
	}
	for s.End == "" {
		if !l.runDueActions() && s.End == "" {
			l.advanceToNextStart()
		}
	}
	return s, nil
}

// crashLoop runs a tree in which one child keeps crashing.
type crashLoop struct {
	tree     *core.Tree
	spec     tree.Spec
	target   worker
	workers  []string
	schedule *Schedule

	now   time.Duration
	index uint64
	crash int
	// countedRestarts holds the times of the counted restarts by path, as long as they may be within the
	// window.
	countedRestarts map[string][]time.Duration
	// seenAt maps each result of windowStateKey to the time when it occurred.
	seenAt map[string]time.Duration
	// beyondLimit is true if on_exhausted has caused a restart beyond the restart limit.
	beyondLimit bool
	// retryDelay is the delay before the latest of those restarts.
	retryDelay time.Duration
}

func (l *crashLoop) stepTree(in tree.Input) []tree.Decision {
	l.index++
	// An error does not matter: the orders are read again before the next input.
	ds, _ := l.tree.Step(in, tree.Stamp{Index: l.index, Time: l.now, Generation: 1})
	return ds
}

// runDueActions carries out everything that is due now: placements, starts, stops and crashes. It
// returns false if there was nothing to do.
func (l *crashLoop) runDueActions() (busy bool) {
	for _, r := range l.tree.Unplaced() {
		l.stepTree(tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: chooseNodeFor(r)})
		busy = true
	}
	for _, path := range l.workers {
		_, o, ok := l.tree.Order(path)
		st, _ := l.tree.Child(path)
		switch {
		case !ok:
		case o.Action == tree.Halt:
			l.sendChildEvent(o, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGTERM", Ordered: true})
			busy = true
		case st.Phase != tree.PhaseStarting && st.Phase != tree.PhaseBackoff || o.NotBefore > l.now:
		case path == l.target.path:
			l.crashTarget(o)
			return true
		default:
			l.sendChildEvent(o, tree.ChildEvent{Type: tree.EventStarted})
			busy = true
		}
	}
	return busy
}

// chooseNodeFor chooses a node for a run: its previous node, unless the child must leave that node.
func chooseNodeFor(r tree.Request) string {
	if r.Home != "" {
		return r.Home
	}
	for _, node := range []string{r.Last, "n1", "n2"} {
		if node != "" && !slices.Contains(r.Avoid, node) {
			return node
		}
	}
	return "n3"
}

func (l *crashLoop) sendChildEvent(o tree.Order, ev tree.ChildEvent) []tree.Decision {
	ev.Path, ev.Epoch = o.Path, o.Epoch
	return l.stepTree(ev)
}

// advanceToNextStart advances the time to the next start that is due. If there is none, it ends the
// schedule.
func (l *crashLoop) advanceToNextStart() {
	next := time.Duration(-1)
	for _, path := range l.workers {
		if _, o, ok := l.tree.Order(path); ok && o.NotBefore > l.now && (next < 0 || o.NotBefore < next) {
			next = o.NotBefore
		}
	}
	if next >= 0 {
		l.now = next
		return
	}
	switch st, _ := l.tree.Child(l.target.path); {
	case l.tree.Status() == tree.TreeFailed && l.spec.RetryAfter > 0:
		l.schedule.End = describeTreeRetry(&l.spec)
	case l.tree.Status() == tree.TreeFailed:
		l.schedule.End = "the tree has failed and stays stopped (on_exhausted: stop) until it is started by hand"
	case l.tree.Status() == tree.TreeFinished:
		l.schedule.End = "the tree has finished and stays stopped until it is started by hand"
	case l.schedule.Job:
		l.schedule.End = "the run has failed; the job waits for its next one, and the rest of the tree keeps running"
	case st.Phase == tree.PhaseFailed:
		l.schedule.End = "it stays down; the rest of the tree keeps running"
	default:
		l.schedule.End = fmt.Sprintf("it is %s", st.Phase)
	}
}

// crashTarget starts the target and lets it crash.
func (l *crashLoop) crashTarget(o tree.Order) {
	l.crash++
	l.sendChildEvent(o, tree.ChildEvent{Type: tree.EventSpawned})
	ds := l.sendChildEvent(o, crashMatchingNoRule(l.target.child.Exits))
	for _, d := range ds {
		if d.Path == l.target.path && !isCausedByOthers(d) || slices.Contains(l.target.above, d.Path) {
			if l.schedule.Job {
				d.Before, d.After = tree.Budget{}, tree.Budget{} // a job has no restart window
			}
			l.appendStep(d, ds)
		}
	}
	key := l.windowStateKey()
	if at, again := l.seenAt[key]; again && !l.schedule.Job {
		l.markEndless(l.now - at)
	} else if l.crash >= maxCrashes {
		l.schedule.End = fmt.Sprintf("the simulation stopped after %d crashes, %v: until then it neither gave up nor repeated itself", l.crash, l.now)
	}
	l.seenAt[key] = l.now
}

// crashMatchingNoRule returns a crash that matches no exit rule. It uses the first exit code that no
// rule names, or SIGKILL if the rules name all codes.
func crashMatchingNoRule(rules *tree.ExitRules) tree.ChildEvent {
	ev := plainCrash
	for ; ev.Code <= 255; ev.Code++ {
		if said, _ := rules.Ruling(&ev); said == "" {
			return ev
		}
	}
	return tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGKILL"}
}

// appendStep adds a decision about the target, or about a supervisor above it, to the schedule.
func (l *crashLoop) appendStep(d tree.Decision, all []tree.Decision) {
	step := Step{At: l.now, Crash: l.crash, Path: d.Path, Verdict: d.Verdict, Wait: d.Delay, Window: d.After, Node: d.Node}
	if d.After.Used > d.Before.Used {
		l.countedRestarts[d.Path] = append(l.countedRestarts[d.Path], l.now)
	}
	switch d.Verdict {
	case tree.VerdictRestart, tree.VerdictMove:
		if d.After == d.Before {
			l.beyondLimit, l.retryDelay = true, d.Delay
		}
		step.With = restartedWith(d.Path, l.target.path, all)
		if d.Path != l.target.path {
			l.clearRestartsBelow(d.Path)
			step.Then = "everything below it starts over, with no restarts counted"
		}
	case tree.VerdictEscalate:
		step.Then = parentPath(d.Path) + " gives up"
	case tree.VerdictShutdown:
		step.Then = parentPath(d.Path) + " ends (auto_shutdown)"
	case tree.VerdictFinish:
		step.Then = l.describeNoRestart(d)
	case tree.VerdictFail:
		step.Then = l.describeNoRestart(d)
	}
	l.schedule.Steps = append(l.schedule.Steps, step)
}

// describeNoRestart says why the subject of d is not restarted, or what follows from that.
func (l *crashLoop) describeNoRestart(d tree.Decision) string {
	switch {
	case d.Path == l.spec.Name:
		return "everything stops"
	case l.schedule.Job:
		return "no repeat follows"
	case d.Path == l.target.path && l.schedule.RestartType == tree.Temporary:
		return "temporary children are never restarted"
	case d.Path == l.target.path && l.spec.Pool(l.target.parent) != nil && l.spec.Pool(l.target.parent).Named:
		return "it stays down, and the other instances keep running"
	case d.Path == l.target.path:
		return "it stays down (on_exhausted: give_up)"
	}
	return "it is not restarted, and what is below it stops"
}

// restartedWith returns the children that restart because of path, except for the child that crashed.
func restartedWith(path, crashed string, all []tree.Decision) (with []string) {
	for _, d := range all {
		if d.Verdict == tree.VerdictRestart && d.Cause.Path == path && d.Path != path && d.Path != crashed {
			with = append(with, d.Path)
		}
	}
	return with
}

// clearRestartsBelow clears the counted restarts below a supervisor that starts over.
func (l *crashLoop) clearRestartsBelow(path string) {
	for p := range l.countedRestarts { // order-free: each by itself
		if strings.HasPrefix(p, path+"/") {
			delete(l.countedRestarts, p)
		}
	}
}

func parentPath(path string) string {
	parent, _, _ := strings.CutLast(path, "/")
	return parent
}

// describeAutoShutdown says what happens when a significant worker exits by itself and is not restarted.
// It returns "" if the worker is not significant.
func describeAutoShutdown(spec *tree.Spec, m worker) string {
	if !m.child.Significant {
		return ""
	}
	when := "when it ends as it should"
	if m.child.RestartType == tree.Temporary {
		when = "when it ends, for whatever reason"
	}
	if m.supervisor.AutoShutdown == tree.AutoAll {
		when += ", and no other significant child of " + m.parent + " runs"
	}
	if m.parent == spec.Name {
		return fmt.Sprintf("%s, the tree has finished and all of it stops (auto_shutdown: %s)", when, m.supervisor.AutoShutdown)
	}
	return fmt.Sprintf("%s, %s ends and all of it stops (auto_shutdown: %s)", when, m.parent, m.supervisor.AutoShutdown)
}

// isCausedByOthers reports whether the child restarts together with other children, rather than because
// of its own exit.
func isCausedByOthers(d tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseEscalation, tree.CauseGroup:
		return true
	case tree.CauseShutdown: // the shutdown of the supervisor above
		return d.Verdict == tree.VerdictRestart
	}
	return false
}

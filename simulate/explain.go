package simulate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor"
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
	// Budget is the child's restart budget, still unused. Shared: its siblings use it, too.
	Budget    tree.Budget  `json:"budget"`
	Shared    bool         `json:"shared,omitempty"`
	Backoff   tree.Backoff `json:"backoff"`
	MoveAfter int          `json:"move_after,omitempty"`
	// Job: it has a schedule. The steps are those of one run, and Budget.Max limits its repeats.
	Job bool `json:"job,omitempty"`
	// Exits are its exit rules. The simulated crashes match none of them.
	Exits *tree.ExitRules `json:"exits,omitempty"`
	Steps []Step          `json:"steps"`
	// Significant tells what follows if the child is significant and ends by itself for good.
	Significant string `json:"significant,omitempty"`
	// Endless: it is restarted for ever, always in the same way. End tells how the schedule
	// ends, why it does not, or after how many crashes Explain stopped.
	Endless bool   `json:"endless,omitempty"`
	End     string `json:"end"`
}

// Step is one decision of a schedule.
type Step struct {
	At time.Duration `json:"at"`
	// Crash is the number of the child's crash that led to it.
	Crash   int           `json:"crash"`
	Path    string        `json:"path"` // the child, or a supervisor above it
	Verdict tree.Verdict  `json:"verdict"`
	Wait    time.Duration `json:"wait"`
	Window  tree.Budget   `json:"window"`
	Node    string        `json:"node,omitempty"`
	// With lists the children that restart together with it.
	With []string `json:"with,omitempty"`
	// Then tells what follows if that is more than a restart.
	Then string `json:"then,omitempty"`
}

// Explain returns the schedules of the workers at and below a path; of all workers if the path
// is empty.
func Explain(spec tree.Spec, path string) ([]Schedule, error) {
	on := stage(spec.Children, nil)
	workers, err := workersBelow(spec, on, path)
	if err != nil {
		return nil, err
	}
	if len(workers) > MaxSchedules {
		return nil, fmt.Errorf("cannot explain %d children at once: give the path of a part of the tree with at most %d", len(workers), MaxSchedules)
	}
	all := make([]Schedule, len(workers))
	for i, w := range workers {
		if all[i], err = explain(spec, on, w); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// member is a worker with its specification and that of its supervisor. above lists all
// supervisors above it, outermost first.
type member struct {
	path       string
	child      *tree.ChildSpec
	parent     string
	supervisor tree.SupervisorSpec
	above      []string
}

// members returns the workers of a tree on some nodes, in start order.
func members(spec *tree.Spec, on []tree.Member) []member {
	root := tree.SupervisorSpec{Strategy: spec.Strategy, RestartPolicy: spec.RestartPolicy, AutoShutdown: spec.AutoShutdown}
	children := spec.Expand().Children
	if spec.EachNode() {
		if tree, err := supervisor.NewTreeOn(*spec, on); err == nil { // otherwise it has too many children, and is refused when it is applied
			children = tree.Shape().Children
		}
	}
	return membersOf(spec.Name, root, nil, children)
}

// stage returns nodes on which each child with each_node has an instance: a single node, unless
// such children need different labels or names.
func stage(children []tree.ChildSpec, on []tree.Member) []tree.Member {
	for i := range children {
		c := &children[i]
		if on = stage(c.Children, on); !c.EachNode {
			continue
		}
		need := &c.Placement
		k := slices.IndexFunc(on, func(m tree.Member) bool {
			for key, value := range need.Needs { // order-free: all must agree
				if has, ok := m.Labels[key]; ok && has != value {
					return false
				}
			}
			return len(need.Nodes) == 0 || slices.Contains(need.Nodes, m.Name)
		})
		if k < 0 {
			name := fmt.Sprintf("n%d", len(on)+1)
			if len(need.Nodes) > 0 {
				name = need.Nodes[0]
			}
			k, on = len(on), append(on, tree.Member{ID: name, Name: name, Labels: make(map[string]string), Here: true})
		}
		maps.Copy(on[k].Labels, need.Needs)
	}
	return on
}

func membersOf(parent string, sup tree.SupervisorSpec, above []string, children []tree.ChildSpec) []member {
	above = append(slices.Clone(above), parent)
	var all []member
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if c.Supervisor != nil {
			all = append(all, membersOf(path, *c.Supervisor, above, c.Children)...)
		} else {
			all = append(all, member{path, c, parent, sup, above})
		}
	}
	return all
}

func workersBelow(spec tree.Spec, on []tree.Member, path string) ([]member, error) {
	all := members(&spec, on)
	var found []member
	for _, m := range all {
		if path == "" || m.path == path || strings.HasPrefix(m.path, path+"/") {
			found = append(found, m)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("cannot explain %q: tree %s has no worker there; it has %s", path, spec.Name, some(all))
	}
	return found, nil
}

// some returns the names of a few workers.
func some(all []member) string {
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

func explain(spec tree.Spec, on []tree.Member, m member) (Schedule, error) {
	spec.After = nil // there is no other tree
	t, err := supervisor.NewTreeOn(spec, on)
	if err != nil {
		return Schedule{}, err
	}
	policy := m.supervisor.RestartPolicy
	s := Schedule{
		Path: m.path, RestartType: m.child.RestartType, Supervisor: m.parent, Strategy: m.supervisor.Strategy,
		Shared: policy.Scope == tree.ScopeSupervisor, Backoff: policy.Backoff, MoveAfter: m.child.MoveAfter, Exits: m.child.Exits,
		Significant: significance(&spec, m), Job: m.child.Job != nil,
	}
	status, _ := t.Child(m.path)
	s.Budget = status.Budget
	l := &loop{tree: t, spec: spec, target: m, s: &s, charged: make(map[string][]time.Duration), seen: make(map[string]time.Duration)}
	for _, w := range members(&spec, on) {
		l.workers = append(l.workers, w.path)
	}
	l.step(tree.Start{Path: spec.Name})
	if s.Job {
		l.step(tree.RunJob{Path: m.path})
	}
	for s.End == "" {
		if !l.pass() && s.End == "" {
			l.wait()
		}
	}
	return s, nil
}

// loop runs a tree in which one child keeps crashing.
type loop struct {
	tree    *supervisor.Tree
	spec    tree.Spec
	target  member
	workers []string
	s       *Schedule

	now   time.Duration
	index uint64
	crash int
	// charged has the times of the counted restarts by path, as long as they may be within the
	// window.
	charged map[string][]time.Duration
	// seen has the time at which the windows had a certain state.
	seen map[string]time.Duration
	// ruled: it was restarted beyond its budget, by on_exhausted.
	ruled bool
}

func (l *loop) step(in tree.Input) []tree.Decision {
	l.index++
	// An error does not matter: the orders are read again before the next input.
	ds, _ := l.tree.Step(in, tree.Stamp{Index: l.index, Time: l.now, Generation: 1})
	return ds
}

// pass carries out everything that is due now: placements, starts, stops and crashes. It
// returns false if there was nothing to do.
func (l *loop) pass() (busy bool) {
	for _, r := range l.tree.Unplaced() {
		l.step(tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: anyNode(r)})
		busy = true
	}
	for _, path := range l.workers {
		_, o, ok := l.tree.Order(path)
		st, _ := l.tree.Child(path)
		switch {
		case !ok:
		case o.Action == tree.Halt:
			l.event(o, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGTERM", Ordered: true})
			busy = true
		case st.Phase != tree.PhaseStarting && st.Phase != tree.PhaseBackoff || o.NotBefore > l.now:
		case path == l.target.path:
			l.onCrash(o)
			return true
		default:
			l.event(o, tree.ChildEvent{Type: tree.EventStarted})
			busy = true
		}
	}
	return busy
}

// anyNode chooses a node for a run: the previous one, unless the child must leave it.
func anyNode(r tree.Request) string {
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

func (l *loop) event(o tree.Order, ev tree.ChildEvent) []tree.Decision {
	ev.Path, ev.Epoch = o.Path, o.Epoch
	return l.step(ev)
}

// wait advances to the next start that is due, or ends the schedule.
func (l *loop) wait() {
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
		l.s.End = fmt.Sprintf("the tree has failed and is stopped; %v later it starts again with no restarts counted (on_exhausted), and the same follows", l.spec.RetryAfter)
	case l.tree.Status() == tree.TreeFailed:
		l.s.End = "the tree has failed and stays stopped (on_exhausted: stop) until it is started by hand"
	case l.tree.Status() == tree.TreeFinished:
		l.s.End = "the tree has finished and stays stopped until it is started by hand"
	case l.s.Job:
		l.s.End = "the run has failed; the job waits for its next one, and the rest of the tree keeps running"
	case st.Phase == tree.PhaseFailed:
		l.s.End = "it stays down; the rest of the tree keeps running"
	default:
		l.s.End = fmt.Sprintf("it is %s", st.Phase)
	}
}

// onCrash starts the target and lets it crash.
func (l *loop) onCrash(o tree.Order) {
	l.crash++
	l.event(o, tree.ChildEvent{Type: tree.EventSpawned})
	ds := l.event(o, plainExit(l.target.child.Exits))
	for _, d := range ds {
		if d.Path == l.target.path && !withOthers(d) || slices.Contains(l.target.above, d.Path) {
			if l.s.Job {
				d.Before, d.After = tree.Budget{}, tree.Budget{} // it has no window
			}
			l.note(d, ds)
		}
	}
	key := l.windows()
	if at, again := l.seen[key]; again && !l.s.Job {
		l.endless(l.now - at)
	} else if l.crash >= maxCrashes {
		l.s.End = fmt.Sprintf("the simulation stopped after %d crashes, %v: until then it neither gave up nor repeated itself", l.crash, l.now)
	}
	l.seen[key] = l.now
}

// plainExit returns a crash that matches no exit rule: with the first exit code that no rule
// names, or by SIGKILL if there is none.
func plainExit(rules *tree.ExitRules) tree.ChildEvent {
	ev := plainCrash
	for ; ev.Code <= 255; ev.Code++ {
		if said, _ := rules.Ruling(&ev); said == "" {
			return ev
		}
	}
	return tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGKILL"}
}

// note adds a decision about the target, or about a supervisor above it, to the schedule.
func (l *loop) note(d tree.Decision, all []tree.Decision) {
	step := Step{At: l.now, Crash: l.crash, Path: d.Path, Verdict: d.Verdict, Wait: d.Delay, Window: d.After, Node: d.Node}
	if d.After.Used > d.Before.Used {
		l.charged[d.Path] = append(l.charged[d.Path], l.now)
	}
	switch d.Verdict {
	case tree.VerdictRestart, tree.VerdictMove:
		l.ruled = l.ruled || d.After == d.Before
		step.With = restartedWith(d.Path, l.target.path, all)
		if d.Path != l.target.path {
			l.clearBelow(d.Path)
			step.Then = "everything below it starts over, with no restarts counted"
		}
	case tree.VerdictEscalate:
		step.Then = parent(d.Path) + " gives up"
	case tree.VerdictShutdown:
		step.Then = parent(d.Path) + " ends (auto_shutdown)"
	case tree.VerdictFinish:
		step.Then = l.failure(d)
	case tree.VerdictFail:
		step.Then = l.failure(d)
	}
	l.s.Steps = append(l.s.Steps, step)
}

// failure returns why something that failed is not restarted.
func (l *loop) failure(d tree.Decision) string {
	switch {
	case d.Path == l.spec.Name:
		return "everything stops"
	case l.s.Job:
		return "no repeat follows"
	case d.Path == l.target.path && l.s.RestartType == tree.Temporary:
		return "temporary children are never restarted"
	case d.Path == l.target.path:
		return "it stays down (on_exhausted: give_up)"
	}
	return "it is not restarted, and what is below it stops"
}

// restartedWith returns the children that restart because of path, without the one that
// crashed.
func restartedWith(path, crashed string, all []tree.Decision) (with []string) {
	for _, d := range all {
		if d.Verdict == tree.VerdictRestart && d.Cause.Path == path && d.Path != path && d.Path != crashed {
			with = append(with, d.Path)
		}
	}
	return with
}

// clearBelow clears the counted restarts below a supervisor that starts over.
func (l *loop) clearBelow(path string) {
	for p := range l.charged { // order-free: each by itself
		if strings.HasPrefix(p, path+"/") {
			delete(l.charged, p)
		}
	}
}

func parent(path string) string {
	if i := strings.LastIndexByte(path, '/'); i >= 0 {
		return path[:i]
	}
	return path
}

// windows describes everything that decides what follows: the ages of the counted restarts of
// the target and the supervisors above it, and the number of crashes on the present node.
func (l *loop) windows() string {
	var b strings.Builder
	for _, path := range append(slices.Clone(l.target.above), l.target.path) {
		st, _ := l.tree.Child(path)
		l.charged[path] = slices.DeleteFunc(l.charged[path], func(at time.Duration) bool { return l.now-at > st.Budget.Period })
		fmt.Fprint(&b, path, " ")
		for _, at := range l.charged[path] {
			fmt.Fprint(&b, l.now-at, " ")
		}
	}
	here := 0
	for _, s := range slices.Backward(l.s.Steps) {
		if s.Verdict == tree.VerdictMove {
			break
		}
		here++
	}
	if l.s.MoveAfter > 0 {
		fmt.Fprint(&b, min(here, l.s.MoveAfter))
	}
	return b.String()
}

// endless ends a schedule that repeats itself for ever: the topmost path with counted restarts
// never exceeds its budget, because its window is too short.
func (l *loop) endless(round time.Duration) {
	l.s.Endless = true
	if l.ruled {
		l.s.End = fmt.Sprintf("it never ends: the same repeats every %v (on_exhausted)", round)
		return
	}
	top, most := l.target.path, tree.Budget{}
	for _, s := range l.s.Steps {
		switch {
		case s.Verdict != tree.VerdictRestart && s.Verdict != tree.VerdictMove:
		case len(s.Path) < len(top):
			top, most = s.Path, s.Window
		case s.Path == top && s.Window.Used > most.Used:
			most = s.Window
		}
	}
	l.s.End = fmt.Sprintf("it never ends: the same repeats every %v, and %s never has more than %d of %d restarts in %v",
		round, top, most.Used, most.Max, most.Period)
}

package supervisor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// act is what a component does in one life.
type act struct {
	up    time.Duration // when it says that it is ready; negative: never
	after time.Duration // when it ends by itself; negative: never
	how   string        // nil, error, rotten (an error that panics), panic, goexit, fatal, or a verdict
	deaf  time.Duration // how long it goes on after it was told to stop
}

// deed is what is done to the tree from outside.
type deed struct {
	pause time.Duration
	what  string // crash, exit, start, stop, restart, pause, resume, add, remove
	path  string
}

// story is a tree, what its components do in their lives, one after the other and
// again, and what is done to it.
type story struct {
	spec       tree.Spec
	acts       map[string][]act
	checks     map[string]act // what the check of a worker does in each life, if it has a check
	autoRemove map[string]bool
	grace      time.Duration
	deeds      []deed
	cancels    bool // ends by its context, else by Stop
}

var spans = rapid.SampledFrom([]time.Duration{0, time.Second, 2 * time.Second, 2500 * time.Millisecond, 7 * time.Second})

// drawSpec draws a tree of at most 12 children, 4 levels deep.
func drawSpec(rt *rapid.T) tree.Spec {
	left := 12
	root, children := drawSupervisor(rt, 1, &left)
	return tree.Spec{Name: "t", Strategy: root.Strategy, RestartPolicy: root.RestartPolicy, AutoShutdown: root.AutoShutdown, Children: children}
}

func drawSupervisor(rt *rapid.T, depth int, left *int) (s *tree.SupervisorSpec, children []tree.ChildSpec) {
	s = &tree.SupervisorSpec{
		Strategy:     rapid.SampledFrom([]tree.Strategy{tree.OneForOne, tree.OneForAll, tree.RestForOne}).Draw(rt, "strategy"),
		AutoShutdown: rapid.SampledFrom([]tree.AutoShutdown{"", tree.AutoNever, tree.AutoAny, tree.AutoAll}).Draw(rt, "auto_shutdown"),
		RestartPolicy: tree.RestartPolicy{
			MaxRestarts: rapid.IntRange(0, 5).Draw(rt, "max"),
			MaxSeconds:  time.Duration(rapid.IntRange(1, 30).Draw(rt, "seconds")) * time.Second,
			Scope:       rapid.SampledFrom([]tree.Scope{"", "", tree.ScopeSupervisor}).Draw(rt, "scope"),
			Backoff: rapid.SampledFrom([]tree.Backoff{
				{}, {}, {Kind: tree.Fixed, Base: time.Second}, {Kind: tree.Exponential, Base: time.Second, Max: 5 * time.Second},
			}).Draw(rt, "backoff"),
		},
	}
	for _, id := range []string{"c", "a", "d", "b"}[:rapid.IntRange(1, 4).Draw(rt, "children")] {
		if *left == 0 {
			break
		}
		*left--
		c := tree.ChildSpec{ID: id, RestartType: rapid.SampledFrom([]tree.RestartType{tree.Permanent, tree.Permanent, tree.Transient, tree.Temporary}).Draw(rt, "type")}
		c.Significant = s.AutoShutdown.Shuts() && c.RestartType != tree.Permanent && rapid.IntRange(0, 2).Draw(rt, "significant") > 0
		if !s.RestartPolicy.Shared() && rapid.IntRange(0, 3).Draw(rt, "override") == 0 {
			c.MaxRestarts = new(rapid.IntRange(0, 5).Draw(rt, "max_restarts"))
		}
		if depth < 4 && rapid.IntRange(0, 2).Draw(rt, "kind") == 0 {
			c.Supervisor, c.Children = drawSupervisor(rt, depth+1, left)
		}
		children = append(children, c)
	}
	return s, children
}

func drawStory(rt *rapid.T) story {
	s := story{
		spec: drawSpec(rt), acts: make(map[string][]act), checks: make(map[string]act), autoRemove: make(map[string]bool),
		grace: spans.Draw(rt, "grace"), cancels: rapid.Bool().Draw(rt, "cancels"),
	}
	s.spec.RetryAfter = rapid.SampledFrom([]time.Duration{0, 20 * time.Second}).Draw(rt, "retry")
	s.cast(rt, s.spec.Name, s.spec.Children)
	paths := append(slices.Sorted(maps.Keys(s.acts)), slices.Sorted(maps.Keys(supervisors(s.spec)))...)
	for range rapid.IntRange(0, 15).Draw(rt, "deeds") {
		s.deeds = append(s.deeds, deed{
			spans.Draw(rt, "pause"),
			rapid.SampledFrom([]string{"crash", "crash", "exit", "start", "stop", "restart", "pause", "resume", "resume", "add", "add", "remove", "remove"}).Draw(rt, "what"),
			rapid.SampledFrom(paths).Draw(rt, "path"),
		})
		if last := s.deeds[len(s.deeds)-1]; last.what == "remove" && rapid.Bool().Draw(rt, "returns") {
			s.deeds = append(s.deeds, deed{spans.Draw(rt, "pause"), "add", last.path})
		}
	}
	return s
}

// cast gives every worker its part.
func (s *story) cast(rt *rapid.T, parent string, children []tree.ChildSpec) {
	for _, c := range children {
		path := parent + "/" + c.ID
		if c.Supervisor != nil {
			s.cast(rt, path, c.Children)
			continue
		}
		s.acts[path] = rapid.SliceOfN(rapid.Custom(drawAct), 1, 4).Draw(rt, "acts")
		s.autoRemove[path] = c.RestartType == tree.Temporary && rapid.Bool().Draw(rt, "autoRemove")
		if rapid.IntRange(0, 2).Draw(rt, "hasCheck") == 2 {
			s.checks[path] = drawAct(rt)
		}
	}
}

func drawAct(rt *rapid.T) act {
	maybe := rapid.OneOf(spans, rapid.Just(-time.Second))
	return act{
		up: rapid.SampledFrom([]time.Duration{0, 0, 0, time.Second, -1}).Draw(rt, "up"), after: maybe.Draw(rt, "after"),
		how:  rapid.SampledFrom([]string{"nil", "error", "error", "error", "rotten", "panic", "goexit", "finish", "fail", "escalate", "fatal"}).Draw(rt, "how"),
		deaf: rapid.OneOf(rapid.Just(time.Duration(0)), spans).Draw(rt, "deaf"),
	}
}

// begun is one start or return of a component, as it happened.
type begun struct {
	tree.Ref
	at time.Duration
}

// due is one start as it was ordered, for a time.
type due struct {
	begun
	ordered time.Duration
}

// witness watches what runs, and what the tree ordered.
type witness struct {
	mu      sync.Mutex
	l       *eventLoop
	story   story
	lives   map[string]int // how often it began
	running map[string]int // how many goroutines are in Run
	starts  []begun
	returns []begun
	faults  []string
	built   map[string]Child // by path, to add them again
	added   int

	checking             map[string]int // how many checks are in Run
	runs                 map[*localChild]int
	checked, autoRemoved int

	// The tree is asked for all its orders after each input.
	ordered []due
	given   map[tree.Ref]bool
	revoked map[tree.Ref]time.Duration // when an ordered life was to stop, or over
}

func (w *witness) fault(format string, args ...any) {
	w.faults = append(w.faults, fmt.Sprintf(format, args...))
}

// component acts the child's part.
func (w *witness) component(path string) Component {
	return ComponentFunc(func(ctx context.Context) error {
		ref := tree.Ref{Path: path, Epoch: ctx.Value(lifeKey{}).(*localLife).epoch}
		a := w.enter(ref, ctx.Value(lifeKey{}).(*localLife).child)
		defer w.leave(ref)
		switch {
		case a.up == 0:
			Ready(ctx)
		case a.up > 0:
			defer time.AfterFunc(a.up, func() { Ready(ctx) }).Stop()
		}
		return a.play(ctx)
	})
}

// check plays the part of the child's check.
func (w *witness) check(path string, a act) Component {
	return ComponentFunc(func(ctx context.Context) error {
		w.enterCheck(path)
		defer w.leaveCheck(tree.Ref{Path: path, Epoch: ctx.Value(lifeKey{}).(*localLife).epoch})
		return a.play(ctx)
	})
}

// fatal is an error with which a check escalates.
type fatal struct{ error }

func (fatal) Fatal() bool     { return true }
func (f fatal) Unwrap() error { return f.error }

func (a act) play(ctx context.Context) error {
	var end <-chan time.Time
	if a.after >= 0 {
		end = time.After(a.after)
	}
	select {
	case <-ctx.Done():
		time.Sleep(a.deaf)
	case <-end:
	}
	switch a.how {
	case "error":
		return errBroken
	case "rotten":
		return (*rotten)(nil)
	case "fatal":
		return fatal{errBroken}
	case "finish":
		return Finish(nil)
	case "fail":
		return DoNotRestart(errBroken)
	case "escalate":
		return Escalate(errBroken)
	case "panic":
		panic("boom")
	case "goexit":
		runtime.Goexit()
	}
	return nil
}

func (w *witness) enterCheck(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checked++
	if w.checking[path]++; w.checking[path] > 1 {
		w.fault("the check of %s runs twice", path)
	}
}

func (w *witness) leaveCheck(ref tree.Ref) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checking[ref.Path]--
	w.returns = append(w.returns, begun{ref, w.l.now()})
}

// checkAutoRemoved checks that no child with AutoRemove is left that has ended.
func (w *witness) checkAutoRemoved() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.l.filterWorkers(func(c *localChild) bool { return w.story.autoRemove[c.node.Path()] }) {
		hasEnded := c.life == nil && (w.runs[c] > 0 || c.node.IsAtRest())
		if hasEnded && !c.node.IsRetired() && !c.node.IsStillNeeded() {
			w.fault("%s has ended, and is not removed", c.node.Path())
		}
	}
}

func (w *witness) enter(ref tree.Ref, c *localChild) act {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.starts = append(w.starts, begun{ref, w.l.now()})
	if w.running[ref.Path]++; w.running[ref.Path] > 1 {
		w.fault("%s runs twice", ref.Path)
	}
	if w.runs[c]++; w.runs[c] > 1 && w.story.autoRemove[ref.Path] {
		w.fault("%s has AutoRemove, and runs again", ref.Path)
	}
	acts := w.story.acts[ref.Path]
	w.lives[ref.Path]++
	return acts[(w.lives[ref.Path]-1)%len(acts)]
}

func (w *witness) leave(ref tree.Ref) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running[ref.Path]--
	w.returns = append(w.returns, begun{ref, w.l.now()})
}

// step calls Step of the tree, and records what it orders.
func (w *witness) step(in tree.Input, at tree.Stamp) ([]tree.Decision, error) {
	due, _ := w.l.tree.RetryAt()
	before := w.l.tree.Children()
	ds, err := w.l.tree.Step(in, at)
	w.mu.Lock()
	defer w.mu.Unlock()
	if s, ok := in.(tree.Start); ok && s.By == tree.RetryBy && (err != nil || at.Time < due) {
		w.fault("it began again at %v, not at %v: %v", at.Time, due, err)
	}
	if err == nil {
		w.checkEdits(in, before)
	}
	w.levels(at.Time)
	return ds, err
}

// checkEdits checks that an addition or a removal leaves all other children alone, and that no input revives a
// child that is being removed.
func (w *witness) checkEdits(in tree.Input, before []tree.Status) {
	isEdit := false
	switch in := in.(type) {
	case *core.LocalAdd:
		w.added++
		isEdit = true
	case *core.LocalDrop:
		if in.By == autoRemovedBy {
			w.autoRemoved++
		}
		isEdit = true
	case core.LocalRetire:
		isEdit = true
	}
	for _, was := range before {
		now, _ := w.l.tree.Child(was.Path)
		switch n := w.l.tree.Lookup(was.Path); {
		case n == nil:
			if w.running[was.Path]+w.checking[was.Path] > 0 {
				w.fault("%s has left the tree while it runs", was.Path)
			}
		case n.IsRetired():
			if n.IsWorker() && !n.IsAtRest() || !n.IsWorker() && now.Phase == tree.PhaseRunning {
				w.fault("%+v has revived %s", in, n.Path())
			}
		case isEdit && (now.Epoch != was.Epoch || now.Budget != was.Budget || n.IsWorker() && now.Phase != was.Phase):
			w.fault("%T has changed %+v to %+v", in, was, now)
		}
	}
}

// levels compares all the tree's orders with those before.
func (w *witness) levels(now time.Duration) {
	run := make(map[tree.Ref]bool)
	for _, o := range w.l.tree.Orders(core.LocalNode) {
		if s, _ := w.l.tree.Child(o.Path); o.Action != tree.Run || s.Phase == tree.PhaseStopping {
			continue
		}
		run[o.Ref] = true
		if !w.given[o.Ref] {
			w.given[o.Ref] = true
			w.ordered = append(w.ordered, due{begun{o.Ref, max(now, o.NotBefore)}, now})
		}
	}
	for ref := range w.given {
		if _, known := w.revoked[ref]; !known && !run[ref] {
			w.revoked[ref] = now
		}
	}
}

// build makes the story's supervisor of a spec.
func (w *witness) build(name string, is tree.SupervisorSpec, children []tree.ChildSpec, path string) (*Supervisor, error) {
	b := New(name).WithStrategy(is.Strategy).WithRestartPolicy(is.RestartPolicy).WithAutoShutdown(is.AutoShutdown)
	if path == name {
		b.WithRetryAfter(w.story.spec.RetryAfter).WithLog(make(chan Entry)) // for which the tree tells everything
	}
	for _, c := range children {
		child := Child{ID: c.ID, RestartType: c.RestartType, MaxRestarts: c.MaxRestarts, Significant: c.Significant}
		below := path + "/" + c.ID
		if c.Supervisor != nil {
			nested, err := w.build(c.ID, *c.Supervisor, c.Children, below)
			if err != nil {
				return nil, err
			}
			child.Component = nested
		} else {
			child.Ready, child.Grace, child.Component = true, max(1, w.story.grace), w.component(below)
			child.AutoRemove = w.story.autoRemove[below]
			if a, ok := w.story.checks[below]; ok {
				child.Check = w.check(below, a)
			}
		}
		b.Add(child)
		w.built[below] = child
	}
	return b.Build()
}

// live runs the story in a bubble, until nothing of it runs any more.
func (w *witness) live(ctx context.Context) error {
	spec := w.story.spec
	s, err := w.build(spec.Name, tree.SupervisorSpec{Strategy: spec.Strategy, RestartPolicy: spec.RestartPolicy, AutoShutdown: spec.AutoShutdown}, spec.Children, spec.Name)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.l = newEventLoop(ctx, s)
	w.l.decide = w.step
	h := w.l.handle
	h.loopDone.Go(w.l.run)
	for _, d := range w.story.deeds {
		time.Sleep(d.pause)
		h.readInLoop(w.overdue)
		h.readInLoop(w.checkAutoRemoved)
		w.do(h, d)
	}
	if w.story.cancels {
		cancel()
	} else if err := h.Stop(ctx); !explained(err) {
		return err
	}
	if err := h.Wait(); !explained(err) {
		return err
	}
	if left := len(w.l.removals.byNode); left > 0 {
		return fmt.Errorf("%d children were never removed", left)
	}
	if alive := h.Alive(); len(alive) > 0 {
		return fmt.Errorf("still alive: %v", alive)
	}
	return nil
}

// explained reports whether an error is one that components of a story may cause: they spend a
// budget, or fail while they stop.
func explained(err error) bool {
	_, panicked := errors.AsType[*PanicError](err)
	return err == nil || panicked || errors.Is(err, ErrExhausted) || errors.Is(err, errBroken) || errors.Is(err, errGoexit)
}

// overdue looks whether a tree that gave up should have begun again.
func (w *witness) overdue() {
	if at, again := w.l.tree.RetryAt(); again && !w.l.closing && at < w.l.now() {
		w.fault("it was to begin again at %v, and has not at %v", at, w.l.now())
	}
}

// do does a deed; that it may be refused is part of the story.
func (w *witness) do(h *Handle, d deed) {
	switch d.what {
	case "add":
		if c, ok := w.built[d.path]; ok {
			_ = h.Add(strings.TrimSuffix(d.path, "/"+c.ID), c)
		}
	case "remove":
		_ = h.Remove(cancelledContext(), d.path)
	case "crash":
		_ = h.Send(Crashed(d.path, nil))
	case "exit":
		_ = h.Send(Exited(d.path, tree.ExitNormal))
	case "start":
		_, _ = h.Do(tree.Start{Path: d.path, By: "test"})
	case "stop":
		_, _ = h.Do(tree.Stop{Path: d.path, By: "test"})
	case "restart":
		_, _ = h.Do(tree.Restart{Path: d.path, By: "test"})
	case "pause":
		_, _ = h.Do(tree.Pause{Path: d.path, By: "test"})
	case "resume":
		_, _ = h.Do(tree.Resume{Path: d.path, By: "test"})
	}
}

// judge compares what began with what was ordered.
func (w *witness) judge() {
	began := make(map[tree.Ref]time.Duration)
	for _, s := range w.starts {
		if _, twice := began[s.Ref]; twice {
			w.fault("%v began twice", s.Ref)
		}
		if began[s.Ref] = s.at; !w.given[s.Ref] {
			w.fault("%v began unordered", s.Ref)
		}
	}
	prompt := make(map[tree.Ref]bool) // began when it was ordered
	var ordered []begun
	for _, o := range w.ordered {
		at, did := began[o.Ref]
		over, revoked := w.revoked[o.Ref]
		switch free := w.free(o.begun); {
		case !did && (!revoked || over > free):
			w.fault("%v was ordered for %v and never began", o.Ref, free)
		case did && revoked && over < at:
			w.fault("%v began at %v, and was no longer ordered at %v", o.Ref, at, over)
		case did && at != free:
			w.fault("%v began at %v, not at %v", o.Ref, at, free)
		case did && at == o.ordered:
			prompt[o.Ref] = true
			ordered = append(ordered, o.begun)
		}
	}
	starts := slices.DeleteFunc(slices.Clone(w.starts), func(s begun) bool { return !prompt[s.Ref] })
	for path, strategy := range supervisors(w.story.spec) {
		for e := range w.given {
			did, should := below(starts, path, e.Epoch), below(ordered, path, e.Epoch)
			if strategy.Ordered() && !slices.Equal(did, should) {
				w.fault("%s: began %v, ordered %v", path, did, should)
			}
		}
	}
}

// free is when an ordered life can begin: when it is time, and those before it have
// returned.
func (w *witness) free(o begun) time.Duration {
	at := o.at
	for _, r := range w.returns {
		if r.Path == o.Path && r.Epoch < o.Epoch {
			at = max(at, r.at)
		}
	}
	return at
}

// below lists the lives of a supervisor's own workers that were decided on together.
func below(all []begun, path string, batch tree.Epoch) (refs []tree.Ref) {
	for _, s := range all {
		if s.Epoch == batch && s.Path[:strings.LastIndexByte(s.Path, '/')] == path {
			refs = append(refs, s.Ref)
		}
	}
	return refs
}

func supervisors(s tree.Spec) map[string]tree.Strategy {
	all := map[string]tree.Strategy{s.Name: s.Strategy}
	var visit func(path string, children []tree.ChildSpec)
	visit = func(path string, children []tree.ChildSpec) {
		for _, c := range children {
			if c.Supervisor != nil {
				all[path+"/"+c.ID] = c.Supervisor.Strategy
				visit(path+"/"+c.ID, c.Children)
			}
		}
	}
	visit(s.Name, s.Children)
	return all
}

// TestLocalProperties: whatever the tree and its components, no child runs twice at
// once, what the tree orders begins, once, as soon as it can and in that order, and
// nothing else does; and it all ends.
func TestLocalProperties(t *testing.T) {
	starts, added := reach.NewCounter(t, "starts"), reach.NewCounter(t, "added children")
	checks, autoRemoved := reach.NewCounter(t, "checks"), reach.NewCounter(t, "children that left by AutoRemove")
	reach.Check(t, func(rt *rapid.T) {
		w := &witness{
			story: drawStory(rt), lives: make(map[string]int), running: make(map[string]int),
			given: make(map[tree.Ref]bool), revoked: make(map[tree.Ref]time.Duration), built: make(map[string]Child),
			checking: make(map[string]int), runs: make(map[*localChild]int),
		}
		var err error
		synctest.Test(t, func(t *testing.T) { err = w.live(t.Context()) })
		if err != nil {
			rt.Fatal(err)
		}
		if w.judge(); len(w.faults) > 0 {
			rt.Fatal(strings.Join(w.faults, "\n"))
		}
		starts.Add(len(w.starts))
		added.Add(w.added)
		checks.Add(w.checked)
		autoRemoved.Add(w.autoRemoved)
	}, starts, added, checks, autoRemoved)
}

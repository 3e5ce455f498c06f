package core

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// manyModel is the rule for a flat tree some of whose children have instances, in the
// plainest words. An instance over its budget is a failure of its child, and that one
// over its own is a failure of the tree.
type manyModel struct {
	spec   tree.Spec
	charge map[string][]time.Duration // by account, for ever
	up     map[string]bool            // runs, or is about to
	down   map[string]bool            // children that ended for good, instances and all
	size   map[string]int             // of pools, by path
	failed bool
}

func newMany(spec tree.Spec) *manyModel {
	m := &manyModel{spec: spec, size: make(map[string]int)}
	for _, c := range spec.Children {
		if c.Pool != nil {
			m.size["t/"+c.ID] = c.Pool.Size
		}
	}
	m.start()
	return m
}

func (m *manyModel) start() {
	m.failed, m.charge, m.up, m.down = false, make(map[string][]time.Duration), make(map[string]bool), make(map[string]bool)
	for _, c := range m.spec.Children {
		for _, path := range m.paths(c) {
			m.up[path] = true
		}
	}
}

// paths are those of the processes of a child.
func (m *manyModel) paths(c tree.ChildSpec) []string {
	path := m.spec.Name + "/" + c.ID
	if !c.Many() {
		return []string{path}
	}
	var all []string
	for i := range c.Replicas + m.size[path] {
		all = append(all, path+"/"+strconv.Itoa(i+1))
	}
	return all
}

// spend charges an account and tells whether the budget allowed it.
func (m *manyModel) spend(account string, shared string, p tree.RestartPolicy, override *int, now time.Duration) bool {
	budget := p.MaxRestarts
	if p.Scope == tree.ScopeSupervisor {
		account = shared
	} else if override != nil {
		budget = *override
	}
	used := 0
	for _, at := range m.charge[account] {
		if now-at <= p.MaxSeconds {
			used++
		}
	}
	if used >= budget {
		return false
	}
	m.charge[account] = append(m.charge[account], now)
	return true
}

// end says what becomes of whom when a process of the child at pos has ended.
func (m *manyModel) end(pos int, path string, normal bool, now time.Duration) map[string]tree.Verdict {
	c := m.spec.Children[pos]
	child, root := m.spec.Name+"/"+c.ID, m.spec.Name
	switch {
	case c.RestartType != tree.Permanent && normal:
		m.up[path] = false
		return map[string]tree.Verdict{path: tree.VerdictFinish}
	case c.RestartType == tree.Temporary:
		m.up[path] = false
		return map[string]tree.Verdict{path: tree.VerdictFail}
	}
	verdicts := make(map[string]tree.Verdict)
	override := c.MaxRestarts
	if c.Many() {
		p := m.spec.RestartPolicy
		if c.Pool != nil {
			p, override = c.Pool.RestartPolicy, nil
		}
		if m.spend(path, child+"/*", p, c.MaxRestarts, now) {
			return map[string]tree.Verdict{path: tree.VerdictRestart}
		}
		verdicts[path] = tree.VerdictEscalate
	}
	if !m.spend(child, root+"/*", m.spec.RestartPolicy, override, now) {
		m.failed = true
		verdicts[child], verdicts[root] = tree.VerdictEscalate, tree.VerdictFail
		return verdicts
	}
	verdicts[child] = tree.VerdictRestart
	for i := range m.spec.Children {
		if s := m.spec.Strategy; i == pos || s == tree.OneForAll || s == tree.RestForOne && i > pos {
			m.again(m.spec.Children[i], i == pos, verdicts)
		}
	}
	return verdicts
}

// again starts a child as new: all its instances, with empty windows.
func (m *manyModel) again(c tree.ChildSpec, itself bool, verdicts map[string]tree.Verdict) {
	child := m.spec.Name + "/" + c.ID
	if c.Replicas > 0 && c.RestartType == tree.Temporary {
		if !m.down[child] {
			verdicts[child] = tree.VerdictFail
		}
		m.down[child] = true
	}
	if m.down[child] {
		for _, path := range m.paths(c) {
			m.up[path] = false
		}
		return
	}
	if c.Many() {
		delete(m.charge, child+"/*")
	}
	for _, path := range m.paths(c) {
		switch {
		case c.Many():
			delete(m.charge, path)
			if m.up[path] = true; verdicts[path] != tree.VerdictEscalate {
				verdicts[path] = tree.VerdictRestart
			}
		case itself:
		case c.RestartType != tree.Temporary:
			verdicts[path], m.up[path] = tree.VerdictRestart, true
		case m.up[path]:
			verdicts[path], m.up[path] = tree.VerdictStop, false
		}
	}
}

// TestInstancesReference compares the verdicts of a tree with those of the model.
func TestInstancesReference(t *testing.T) {
	exits := reach.NewCounter(t, "exits")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawMany(rt)
		w, model := newWalk(rt, spec), newMany(spec)
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			switch rapid.IntRange(0, 5).Draw(rt, "do") {
			case 0:
				w.now += timeSteps.Draw(rt, "pause")
			case 1, 2:
				w.obey(allNodes)
			case 3:
				scaleMany(rt, w, model)
			default:
				exits.CountIf(compareMany(rt, w, model))
			}
		}
	}, exits)
}

func drawMany(rt *rapid.T) tree.Spec {
	spec := tree.Spec{Name: "t", Strategy: strategies.Draw(rt, "strategy"), RestartPolicy: drawPolicy(rt)}
	for _, id := range []string{"a", "b", "c"} {
		c := tree.ChildSpec{ID: id, RestartType: restartTypes.Draw(rt, "type"), Program: &tree.Program{Argv: []string{"v1"}}}
		shared := spec.RestartPolicy.Shared()
		if rapid.IntRange(0, 2).Draw(rt, "pool") == 0 {
			c.Pool = &tree.Pool{Size: rapid.IntRange(0, 3).Draw(rt, "size"), Max: 3, RestartPolicy: drawPolicy(rt)}
			shared = c.Pool.RestartPolicy.Shared()
		} else {
			c.Replicas = rapid.IntRange(0, 3).Draw(rt, "replicas")
		}
		if !shared && rapid.Bool().Draw(rt, "override") {
			n := rapid.IntRange(0, 3).Draw(rt, "max_restarts")
			c.MaxRestarts = &n
		}
		spec.Children = append(spec.Children, c)
	}
	return spec
}

// scaleMany gives a pool another size. One that was going and is wanted again is up, and
// has spent what it had, for it had not gone yet.
func scaleMany(rt *rapid.T, w *walk, model *manyModel) {
	c := model.spec.Children[rapid.IntRange(0, 2).Draw(rt, "scaled")]
	path, size := "t/"+c.ID, rapid.IntRange(0, 4).Draw(rt, "to")
	ds, err := w.step(tree.Scale{Path: path, Size: size, By: "ann"})
	if c.Pool == nil || size > 3 {
		if !errors.Is(err, tree.ErrRefused) {
			rt.Fatalf("scaling %s to %d: %v", path, size, err)
		}
		return
	}
	before := model.paths(c)
	model.size[path] = size
	after := model.paths(c)
	want := make(map[string]tree.Verdict)
	for _, p := range before[min(len(before), size):] {
		want[p] = tree.VerdictRemove
		delete(model.up, p)
		if w.tree.nodes.byPath[p] == nil { // it had no life that had to end first
			delete(model.charge, p)
		}
	}
	for _, p := range after[min(len(after), len(before)):] {
		n := w.tree.nodes.byPath[p]
		if len(n.history.toStateFormat(n.path)) < 2 || n.readRestartState().window == nil {
			delete(model.charge, p)
		}
		if model.up[p] = !model.failed; model.failed {
			continue
		}
		if want[p] = tree.VerdictStart; n.life.Phase == tree.PhaseStopping {
			want[p] = tree.VerdictRestart
		}
	}
	if size != len(before) {
		want[path] = tree.VerdictScale
	}
	got := make(map[string]tree.Verdict)
	for _, d := range ds {
		got[d.Path] = d.Verdict
	}
	if err != nil || !maps.Equal(got, want) {
		rt.Fatalf("%s is scaled from %d to %d: %v %v, the model says %v", path, len(before), size, err, got, want)
	}
}

// compareMany ends one life, or starts the tree again if it has failed.
func compareMany(rt *rapid.T, w *walk, model *manyModel) (isCompared bool) {
	if model.failed {
		w.must(tree.Start{Path: "t", By: "ann"})
		model.start()
		return false
	}
	pos := rapid.IntRange(0, len(model.spec.Children)-1).Draw(rt, "child")
	if len(model.paths(model.spec.Children[pos])) == 0 {
		return false
	}
	path := rapid.SampledFrom(model.paths(model.spec.Children[pos])).Draw(rt, "process")
	if l := w.tree.nodes.byPath[path].life; !l.mayHaveProcess() || l.Phase == tree.PhaseStopping {
		return false
	}
	normal := rapid.IntRange(0, 3).Draw(rt, "normal") == 0
	ev := tree.ChildEvent{Path: path, Epoch: w.tree.nodes.byPath[path].life.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	if normal {
		ev.Reason, ev.Code = tree.ExitNormal, 0
	}
	got := make(map[string]tree.Verdict)
	ds, err := w.step(ev)
	for _, d := range ds {
		if got[d.Path] != tree.VerdictEscalate { // what its supervisor then does is told apart
			got[d.Path] = d.Verdict
		}
	}
	if want := model.end(pos, path, normal, w.now); err != nil || !maps.Equal(got, want) {
		rt.Fatalf("%s ends at %v (normal: %v): %v %v, the model says %v", path, w.now, normal, err, got, want)
	}
	for _, path := range slices.Sorted(maps.Keys(model.up)) {
		l := w.tree.nodes.byPath[path].life
		if is := !l.isSettled() && !(l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending) || l.Phase == tree.PhaseRunning; is != model.up[path] && !model.failed {
			rt.Fatalf("%s is %s, the model says up: %v", path, l.Phase, model.up[path])
		}
	}
	return true
}

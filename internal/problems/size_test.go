package problems

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/view"
)

func crowd(t testing.TB, children int) *world {
	w := newWorld(t)
	w.do(fmt.Sprintf("apply {name: big, children: [{id: w, run: x, replicas: %d, memory: 1MiB}]}", children))
	return w
}

func allocs(w *world) float64 { return testing.AllocsPerRun(5, func() { w.overview() }) }

func TestHealthyChildrenAllocateNothing(t *testing.T) {
	need.NoRaceDetector(t, "it changes allocations")
	if few, many := allocs(crowd(t, 9)), allocs(crowd(t, 900)); many > few+10 {
		t.Errorf("%v allocations for 9 children, %v for 900", few, many)
	}
}

func TestLongListKeepsTheWorst(t *testing.T) {
	w := newWorld(t)
	for i := range view.MaxProblems + 20 {
		w.do(fmt.Sprintf("apply {name: t%d, children: [{id: w, run: x}]}", i), fmt.Sprintf("pause t%d", i))
	}
	w.do("apply {name: z, children: [{id: w, run: x, max_restarts: 0}]}", "crash z/w")
	if o := w.overview(); len(o.Problems) != view.MaxProblems || o.Problems[0].Kind != view.TreeFailed || o.Act != 1 || o.Notes != view.MaxProblems+20 {
		t.Errorf("%d problems, %d to act on, %d notes; the first: %+v", len(o.Problems), o.Act, o.Notes, o.Problems[0])
	}
}

func TestFailedTreesDoNotHideALostNode(t *testing.T) {
	w := newWorld(t)
	for i := range view.MaxProblems {
		w.do(fmt.Sprintf("apply {name: t%d, children: [{id: w, run: x, cpu: 99}]}", i))
	}
	w.do("wait 2m", "lose n3")
	if o := w.overview(); o.Act != view.MaxProblems || len(o.Problems) != view.MaxProblems || o.Problems[view.MaxProblems-1].Node != "n3" {
		t.Errorf("%s The last: %+v", o.Sentence, o.Problems[len(o.Problems)-1])
	}
}

// crashed has so many children, no two of which are instances of one, and each has just crashed.
func crashed(t testing.TB, children int) *world {
	w := newWorld(t)
	var ids []string
	for i := range children {
		ids = append(ids, fmt.Sprint("c", i))
	}
	spec, all := statetest.Shop(ids...), fsm.Command{Type: fsm.TypeEvents}
	spec.RestartPolicy.MaxRestarts = 5
	w.apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	w.M.View(func(v fsm.View) {
		for _, id := range ids {
			all.Events = append(all.Events, w.command(v, "crash", "shop/"+id).Events...)
		}
	})
	w.apply(all)
	return w
}

func TestCrashesBeyondTheListAreOnlyCounted(t *testing.T) {
	few, many := crashed(t, view.MaxProblems), crashed(t, 5*view.MaxProblems)
	if a, b, o := allocs(few), allocs(many), many.overview(); b > a*1.1 || o.Notes != 5*view.MaxProblems || len(o.Problems) != view.MaxProblems {
		t.Errorf("%v and %v allocations; %d notes, %d listed", a, b, o.Notes, len(o.Problems))
	}
}

func TestLongDryRunCountsAll(t *testing.T) {
	w, children := newWorld(t), ""
	for i := range preview.MaxRounds/2 + 10 {
		children += fmt.Sprintf("{id: c%d, run: x},", i)
	}
	w.do("apply {name: row, strategy: one_for_all, children: [" + children + "]}")
	p, err := preview.DryRun(w.M, view.Action{Operation: "restart", Target: "row"}, "", w.Clock)
	if err != nil || !p.Partial || p.Stops != preview.MaxRounds/2+10 || p.Starts != p.Stops || len(p.Steps) != view.MaxSteps {
		t.Errorf("%v: %s with %d steps", err, p.Sentence, len(p.Steps))
	}
}

func BenchmarkTenThousand(b *testing.B) {
	w := crowd(b, 10_000)
	b.Run("list", func(b *testing.B) {
		for b.Loop() {
			w.overview()
		}
	})
	b.Run("list-all-crashed", func(b *testing.B) {
		for w := crashed(b, 10_000); b.Loop(); {
			w.overview()
		}
	})
	b.Run("dry-run", func(b *testing.B) {
		for b.Loop() {
			_, err := preview.DryRun(w.M, view.Action{Operation: "restart", Target: "big/w/1"}, "", w.Clock)
			w.must(err)
		}
	})
}

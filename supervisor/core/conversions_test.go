package core

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

var withData = withVolumes(tree.Volume{Name: "data"})

func (w *walk) expectStale(in tree.Input) {
	w.Helper()
	if _, err := w.step(in); !errors.Is(err, tree.ErrStale) {
		w.Fatalf("%+v is not stale: %v", in, err)
	}
}

// expectTreeChanged checks that Changed names the tree after an input. The walk cannot go on afterwards, because the
// restored copy of the tree does not get that input.
func (w *walk) expectTreeChanged(in tree.Input) {
	w.Helper()
	_, err := w.tree.Step(in, tree.Stamp{Index: w.index + 1, Time: w.now, Generation: 1 + w.index/64})
	if changed := w.tree.Changed(); err != nil || !slices.Contains(changed, w.tree.Name()) {
		w.Fatalf("after %+v, the changed paths are %v, and the error is %v", in, changed, err)
	}
}

func TestReleaseAndExtensionChangeTheTree(t *testing.T) {
	w := runSingleWeb(t, conversionLevel, withData, withDatabase("db"))
	w.must(tree.Edit{Spec: webSpec(0, withMirror(tree.MinMirror), withDatabase("db"))})
	w.expectTreeChanged(tree.ReleaseUpdates{Paths: []string{"t/web"}})

	w = runSingleWeb(t, conversionLevel, withData)
	w.must(tree.Edit{Spec: webSpec(0, withData, newProgram)})
	w.now += time.Second
	w.expectTreeChanged(tree.ExtendDeadlines{})
}

func TestConversionKeepsTheWorkerUntilItIsReleased(t *testing.T) {
	w := runSingleWeb(t, conversionLevel, withData, withDatabase("db"))
	release := tree.ReleaseUpdates{Paths: []string{"t/none", "t/web"}}
	w.expectStale(release)
	w.must(tree.Edit{Spec: webSpec(0, withMirror(tree.MinMirror), withDatabase("db2"))})
	w.expectOrder("t/web", tree.Run)
	w.expectOrder("t/db", tree.Run) // it does not overtake t/web
	w.must(release)
	w.expectStale(release)
	w.obeyAll()
	if got := w.tree.Program("t/web").Mirror; got != tree.MinMirror {
		t.Errorf("the mirror has %d bytes after the update", got)
	}
}

func TestConversionDoesNotWaitAtLevel3(t *testing.T) {
	w := runSingleWeb(t, conversionLevel-1, withData)
	w.must(tree.Edit{Spec: webSpec(0, withMirror(tree.MinMirror))})
	w.expectOrder("t/web", tree.Halt)
}

func TestMirrorAfterUpdate(t *testing.T) {
	w := runSingleWeb(t, conversionLevel, withVolumes(tree.Volume{Name: "data"}, tree.Volume{Name: "old"}), withDatabase("db"))
	w.must(tree.Edit{Spec: webSpec(0, withMirror(tree.MinMirror), withDatabase("db"))})
	for _, c := range []struct {
		path, volume string
		want         int64
	}{{"t/web", "t/data", tree.MinMirror}, {"t/web", "t/old", 0}, {"t/db", "t/db", 0}, {"t", "t/data", 0}, {"t/none", "t/data", 0}} {
		if got := w.tree.MirrorAfterUpdate(c.path, c.volume); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestDeadlineIsExtendedUntilTheWorkerServes(t *testing.T) {
	w := runSingleWeb(t, conversionLevel, withData)
	w.must(tree.Edit{Spec: webSpec(0, withData, newProgram)})
	w.now += 50 * time.Second
	w.must(tree.ExtendDeadlines{})
	if at, _ := w.tree.NextAt(); at != w.now+time.Minute {
		t.Errorf("at %v, the deadline is %v", w.now, at)
	}
	w.obeyUntilTrial()
	w.expectStale(tree.ExtendDeadlines{})
}

func TestOnlyAWorkerThatGetsAMirrorWaitsForAnEarlyCopy(t *testing.T) {
	w := runSingleWeb(t, conversionLevel, withData, withDatabase("db"))
	w.must(tree.Edit{Spec: webSpec(0, withMirror(tree.MinMirror), withDatabase("db2"))})
	for path, want := range map[string]bool{"t/web": true, "t/db": false, "t/none": false} {
		if got := w.tree.WaitsForEarlyCopy(path); got != want {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
}

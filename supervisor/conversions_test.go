package supervisor

import (
	"errors"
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

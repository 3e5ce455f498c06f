package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// describeVolumes prints what package fsm and the leader read about the volumes at a path.
func (s *script) describeVolumes(path string) string {
	var out strings.Builder
	movable, err := s.tree.MovableVolumeUsers(path)
	fmt.Fprintf(&out, "%s has %v, may be evicted: %v; a move takes %v", path, s.tree.Volumes(path), s.tree.MayEvict(path), movable)
	if err != nil {
		fmt.Fprintf(&out, " (%v)", err)
	}
	if r, _ := s.tree.Asks(path); r.Stays && s.tree.Volumes(path) != nil {
		fmt.Fprintf(&out, "; stays with %s", r.Volume)
	}
	return out.String() + "\n"
}

var sharedVolume = tree.Volume{Name: "files", Shared: true}

func TestSharedVolumesBeforeAndAfterAnUpdate(t *testing.T) {
	w := runWeb(t, 2, stopFirst, withVolumes(sharedVolume, tree.Volume{Name: "own"}))
	twice := func(s *tree.Spec) {
		s.Children[0].Program = &tree.Program{Container: &tree.Container{Image: "web"}, Volumes: []tree.Volume{
			{Name: "new", Shared: true, Path: "/a"}, {Name: "new", Shared: true, Path: "/b"}, {Name: "own", Path: "/c"},
		}}
	}
	w.must(tree.Edit{Spec: webSpec(2, stopFirst, twice), By: "ann"})
	for path, want := range map[string]string{"t/web/1": "[t/new] []", "t/web/2": "[t/files] [t/new t/own/2]", "t/web": "[] []", "t/none": "[] []"} {
		if shared, after := w.tree.SharedVolumes(path); fmt.Sprint(shared, after) != want {
			t.Errorf("%s has %v, and then %v; want %s", path, shared, after, want)
		}
	}
}

func TestInstancesWithASharedVolumeMoveTogether(t *testing.T) {
	for _, c := range []struct {
		volume tree.Volume
		cause  tree.CauseKind
		stops  int
	}{
		{sharedVolume, tree.CauseDrain, 2},
		{sharedVolume, tree.CauseOperator, 2},
		{tree.Volume{Name: "own"}, tree.CauseDrain, 1},
	} {
		w := newWalk(t, webSpec(2, withVolumes(c.volume)))
		w.level = takeoverLevel
		for range 10 {
			w.obey([]string{"n1"})
		}
		lives := []tree.Ref{w.expectOrder("t/web/1", tree.Run).Ref, w.expectOrder("t/web/2", tree.Run).Ref}
		w.must(tree.Evict{Node: "n1", Lives: lives, Cause: c.cause, To: "n2"})
		if stops := slices.DeleteFunc(w.tree.Orders("n1"), func(o tree.Order) bool { return o.Action != tree.Halt }); len(stops) != c.stops {
			t.Errorf("%+v: the orders to stop are %+v", c, stops)
		}
	}
}

func TestWhyAWorkerCannotMoveNow(t *testing.T) {
	usesSecret := func(s *tree.Spec) { s.Children[0].Program.SecretEnv = map[string]string{"KEY": "t/key"} }
	comesAfter := func(s *tree.Spec) { s.After = []string{"base"} }
	pause, stop := tree.Pause{Path: "t/web", By: "ann"}, tree.Stop{Path: "t/web", By: "ann"}
	for _, c := range []struct {
		inputs []tree.Input
		want   string
	}{
		{nil, ""},
		{[]tree.Input{pause}, "is paused"},
		{[]tree.Input{stop, pause}, ""},
		{[]tree.Input{tree.Edit{Spec: webSpec(2, stopFirst, usesSecret, comesAfter), By: "ann"}}, "could not start again, because its tree waits for another tree"},
		{[]tree.Input{tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: 1}}}}, "waits for its turn to restart with a new secret or a changed file"},
	} {
		w := runWeb(t, 2, stopFirst, usesSecret)
		for _, in := range c.inputs {
			w.must(in)
		}
		if got := w.tree.WhyCannotMoveNow("t/web/2") + w.tree.WhyCannotMoveNow("t/none"); got != c.want {
			t.Errorf("after %+v: got %q, want %q", c.inputs, got, c.want)
		}
	}
}

func TestWhetherAWorkerIsStoppedOrHasFailed(t *testing.T) {
	crash := func(w *walk) {
		run := w.expectOrder("t/web", tree.Run)
		w.must(tree.ChildEvent{Path: run.Path, Epoch: run.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
	}
	for name, c := range map[string]struct {
		retryAfter      time.Duration
		do              func(*walk)
		stopped, failed bool
	}{
		"running":       {do: func(*walk) {}},
		"stopped":       {do: func(w *walk) { w.must(tree.Stop{Path: "t/web", By: "ann"}) }, stopped: true},
		"gave up":       {do: crash, failed: true},
		"until a retry": {retryAfter: time.Minute, do: crash, failed: true},
	} {
		w := runWeb(t, 0, func(s *tree.Spec) {
			s.Children[0].MaxRestarts, s.Children[0].OnExhausted = new(int), &tree.Exhausted{RetryAfter: c.retryAfter, RetryMax: 2 * c.retryAfter}
		})
		c.do(w)
		if stopped, failed := w.tree.IsStoppedByOperator("t/web"), w.tree.HasFailed("t/web"); stopped != c.stopped || failed != c.failed {
			t.Errorf("%s: stopped: %v, failed: %v", name, stopped, failed)
		}
		if w.tree.IsStoppedByOperator("t/none") || w.tree.HasFailed("t/none") {
			t.Error("an unknown worker is stopped or has failed")
		}
	}
}

func withMirror(size int64) func(*tree.Spec) {
	return func(s *tree.Spec) {
		s.Children[0].Program.Volumes, s.Children[0].Program.Mirror = []tree.Volume{{Name: "data"}}, size
	}
}

func TestMirroredWorkerNeedsALeaseButIsNotExclusive(t *testing.T) {
	for _, exclusive := range []bool{false, true} {
		w := runWeb(t, 0, withMirror(tree.MinMirror), func(s *tree.Spec) { s.Exclusive = exclusive })
		status, _ := w.tree.Child("t/web")
		if o := w.expectOrder("t/web", tree.Run); !o.Exclusive || o.LeaseOnly == exclusive || o.Local != nil || status.Exclusive != exclusive {
			t.Errorf("exclusive: %v; the order is %+v, and the status is %+v", exclusive, o, status)
		}
	}
}

func TestOnlyAGrowingMirrorNeedsNoRestart(t *testing.T) {
	for _, c := range []struct {
		before, after int64
		want          tree.Action
	}{{tree.MinMirror, tree.MaxMirror, tree.Run}, {0, tree.MinMirror, tree.Halt}, {tree.MinMirror, 0, tree.Halt}} {
		w := runWeb(t, 0, withMirror(c.before))
		w.must(tree.Edit{Spec: webSpec(0, withMirror(c.after)), By: "ann"})
		w.expectOrder("t/web", c.want)
	}
}

func TestOnlyAFirstStartWaitsForTheRemovedUserOfAVolume(t *testing.T) {
	for level, want := range map[int]string{finishedLevel - 1: "true true", finishedLevel: "false true"} {
		p := newPlayerAt(t, level, "t\n  db shared=data\n  backup shared=data", "boot")
		p.edit("t\n  sql shared=data\n  backup shared=data")
		p.play("place t/sql n1", "crash t/backup")
		_, _, startsFirstTime := p.tree.Order("t/sql")
		_, _, restarts := p.tree.Order("t/backup")
		p.expect(want, startsFirstTime, restarts)
	}
}

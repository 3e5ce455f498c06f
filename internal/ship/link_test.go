package ship

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/store/plan"
)

// newBareLink returns a link without a goroutine or a store.
func newBareLink(ctx context.Context) *link {
	return newLink(&term{c: New(Config{}), ctx: ctx}, "n2")
}

func planWith(seq uint64, folders ...plan.Wanted) plan.Plan {
	return plan.Plan{Version: plan.Version{Generation: 1, Term: 1, Seq: seq}, Folders: folders}
}

func TestFolderCountsOnlyWhileNoPlanAllowsDeletingIt(t *testing.T) {
	l, a := newBareLink(t.Context()), folder("a")
	answer := func() { l.recordReport(plan.Report{Plan: l.sent.Version, Have: []plan.Folder{a}}) }
	send := func(folders ...plan.Wanted) func() {
		return func() { l.recordSending(planWith(l.sent.Version.Seq+1, folders...)) }
	}
	for i, step := range []struct {
		do   func()
		kept bool
	}{
		{send(plan.Wanted{Folder: a, Prefetch: true}), false},
		{answer, false},
		{send(plan.Wanted{Folder: a}), false},
		{answer, true},
		{send(plan.Wanted{Folder: a}, plan.Wanted{Folder: folder("b")}), true},
		{send(), false}, // it may arrive, although no answer does
		{send(plan.Wanted{Folder: a}), false},
		{answer, true},
	} {
		step.do()
		if got := l.t.statusOf("n2").kept[a]; got != step.kept {
			t.Errorf("after step %d, kept is %v", i, got)
		}
	}
}

func TestFetchWithoutProgressStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBareLink(t.Context())
		l.recordSending(planWith(1, plan.Wanted{Folder: folder("a"), Sources: []plan.Peer{{ID: "n1"}}}))
		for i, step := range []struct {
			done    int64
			stalled bool
		}{{0, false}, {5, false}, {5, true}, {6, false}} {
			time.Sleep(stalledAfter)
			l.recordReport(plan.Report{Plan: l.sent.Version, Fetches: []plan.Fetch{{Folder: folder("a"), Done: step.done}}})
			if got := l.t.statusOf("n2").stalled; got != step.stalled {
				t.Errorf("after report %d, stalled is %v", i, got)
			}
		}
	})
}

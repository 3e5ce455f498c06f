package store

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

func TestFetchTakesNoTimeAndOnlyMissingBlocks(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		first, second, otherTree := newFolder(t, "shop", "abca"), newFolder(t, "shop", "abcx"), newFolder(t, "blog", "abca")
		start := time.Now()
		n[0].upload(first, second, otherTree)
		n[1].follow(first.from(n[0]))
		n[0].wantSent(3)
		n[1].follow(first.from(), second.from(n[0]))
		n[0].wantSent(1)
		n[1].follow(first.from(), second.from(), otherTree.from(n[0]))
		n[0].wantSent(3)
		n[1].wantHave(first, second, otherTree)
		if waited, requests := time.Since(start), n[0].requests.Load(); waited > 0 || requests != 3 {
			t.Errorf("waited for %v, and asked for blocks %d times", waited, requests)
		}
	})
}

func TestOnlyTheNewestUnwantedFoldersAreSearchedForBlocks(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		wanted := newFolder(t, "shop", "W")
		n[0].upload(wanted, newFolder(t, "shop", "X"))
		for i := range rune(maxUnwantedSources) {
			n[0].upload(newFolder(t, "shop", string('a'+i)))
		}
		n[0].follow(wanted.from())
		answer, err := n[0].begin(newFolder(t, "shop", "WXa"))
		wantMissing(t, answer, err, 1)
	})
}

// wantFetching checks which of the folders in the node's report have received something.
func wantFetching(n *testNode, want ...bool) {
	n.c.t.Helper()
	var got []bool
	for _, fetch := range n.report().Fetches {
		got = append(got, fetch.Done > 0 && fetch.Done < fetch.Total && fetch.Failed == "")
	}
	if !slices.Equal(got, want) {
		n.c.t.Fatalf("the fetches are %+v, want progress in %v", n.report().Fetches, want)
	}
}

func TestTwoFetchesRunInPlanOrder(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		a, b, c := newFolder(t, "a", "abcd"), newFolder(t, "b", "abcd"), newFolder(t, "c", "abcd")
		urgent := newFolder(t, "urgent", "x")
		n[0].upload(a, b, c)
		n[1].upload(urgent)
		n[0].stallAfter(block)
		for range 2 {
			n[2].follow(c.from(n[0]), b.from(n[0]), a.from(n[0]))
		}
		wantFetching(n[2], true, true, false)
		if requests := n[0].requests.Load(); requests != 2 {
			t.Errorf("blocks were requested %d times, want 2", requests)
		}
		n[2].follow(urgent.from(n[1]), c.from(n[0]), b.from(n[0]), a.from(n[0]))
		n[2].wantHave(urgent)
		wantFetching(n[2], true, true, false)
		n[2].follow(b.from(n[0]), a.from(n[0]))
		wantFetching(n[2], true, true)
	})
}

func TestFetchFallsBackToTheNextSource(t *testing.T) {
	faults := map[string]func(*testNode){
		"unreachable": func(n *testNode) { n.stop() },
		"stalled":     func(n *testNode) { n.stallAfter(block) },
		"disk replaced": func(n *testNode) {
			n.stop()
			check(n.c.t, folder.RemoveAll(n.dir))
			n.start()
		},
		"wrong block": func(n *testNode) {
			n.onSend = func(_ context.Context, _ int, data []byte) error {
				data[len(data)-1]++
				return nil
			}
		},
	}
	for name, inject := range faults {
		t.Run(name, func(t *testing.T) {
			inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
				f := newFolder(t, "shop", "abcd")
				n[0].upload(f)
				n[1].upload(f)
				inject(n[0])
				n[2].follow(f.from(n[0], n[1]))
				if name == "stalled" {
					n[2].wantHave()
					passTime(sourceStallTime)
				}
				n[2].wantHave(f)
				n[1].wantSent(map[bool]int{false: 4, true: 3}[n[0].sent.Load() > block])
			})
		})
	}
}

func TestFetchBacksOffAndSaysWhy(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "ab")
		n[2].follow(f.from())
		if fetch := n[2].onlyFetch(); fetch.Failed != "" {
			t.Errorf("a folder without sources has failed: %s", fetch.Failed)
		}
		n[0].upload(f)
		n[0].onSend = func(context.Context, int, []byte) error { return os.ErrClosed }
		n[1].stop()
		n[2].follow(f.from(n[0], n[1]))
		passTime(time.Minute)
		failed := n[2].onlyFetch().Failed
		if !strings.Contains(failed, "from n1: the stream of blocks was cut off") || !strings.Contains(failed, "from n2: connection refused") {
			t.Errorf("the report says %q", failed)
		}
		if attempts := n[0].requests.Load(); attempts != 9 {
			t.Errorf("%d attempts in a minute, want 9", attempts)
		}
		n[0].stallAfter(-1)
		passTime(maxBackoff)
		n[2].wantHave(f)
	})
}

func TestNewSourcesTakeEffectAtOnce(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		stalled, failing := newFolder(t, "a", "abcd"), newFolder(t, "b", "x")
		n[0].upload(stalled)
		n[1].upload(stalled, failing)
		n[0].stallAfter(block)
		n[2].follow(stalled.from(n[0]), failing.from(n[0]))
		passTime(10 * time.Second)
		n[2].follow(stalled.from(n[1]), failing.from(n[0], n[1]))
		n[2].wantHave(stalled, failing)
	})
}

func TestFetchResumesAfterRestart(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcdefgh")
		n[0].upload(f)
		n[0].stallAfter(4 * block)
		n[1].follow(f.from(n[0]))
		done := int(n[1].onlyFetch().Done / block)
		if done < 3 {
			t.Fatalf("only %d blocks arrived before the stall", done)
		}
		n[1].restart()
		n[0].stallAfter(-1)
		n[0].sent.Store(0)
		n[1].follow(f.from(n[0]))
		n[1].wantHave(f)
		n[0].wantSent(8 - done)
	})
}

func TestUploadCompletesAStalledFetch(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		n[0].stallAfter(block)
		n[1].follow(f.from(n[0]))
		if sent := n[1].upload(f); sent != 3 {
			t.Errorf("uploaded %d blocks, want 3", sent)
		}
		passTime(time.Minute)
		n[1].wantHave(f)
		if fetches := n[1].report().Fetches; len(fetches) > 0 {
			t.Errorf("the report still has %+v", fetches)
		}
	})
}

func TestWorkerNodesReadOnlyWhatThePlanAllows(t *testing.T) {
	inCluster(t, "n1 w1", func(t *testing.T, _ *testCluster, n []*testNode) {
		allowed, other := newFolder(t, "shop", "a"), newFolder(t, "shop", "b")
		n[0].upload(allowed, other)
		// The worker node gets its plan before the source does.
		n[1].follow(allowed.from(n[0]))
		n[0].follow(plan.Wanted{Folder: allowed.id, Workers: []string{"w1"}}, plan.Wanted{Folder: other.id, Workers: []string{"w2"}})
		n[1].wantHave(allowed)

		worker, ctx := n[0].clientAs("w1"), t.Context()
		for _, f := range []*testFolder{other, newFolder(t, "shop", "unknown")} {
			_, err := worker.fetchManifest(ctx, f.id)
			wantError(t, err, ErrForbidden, "may not fetch")
			_, err = readBlocks(worker, f, blockSet(0))
			wantError(t, err, ErrForbidden, "may not fetch")
		}
		_, planErr := worker.SendPlan(ctx, plan.Plan{Version: plan.Version{Term: 9}})
		_, reportErr := worker.WaitReport(ctx, plan.Report{})
		_, beginErr := worker.BeginUpload(ctx, allowed.id, "", nil)
		_, previewErr := worker.PreviewUpload(ctx, allowed.id, nil)
		for _, err := range []error{
			planErr, reportErr, beginErr, previewErr, worker.UploadBlocks(ctx, allowed.id, nil), worker.FinishUpload(ctx, allowed.id),
		} {
			wantError(t, err, ErrForbidden, "worker node")
		}
		_, err := worker.ExportVolume(ctx, "shop/data", 1, 0)
		wantError(t, err, ErrForbidden, "worker node")
		wantError(t, worker.ImportVolume(ctx, 1, strings.NewReader("")), ErrForbidden, "worker node")

		n[0].follow(allowed.from())
		_, err = worker.fetchManifest(ctx, allowed.id)
		wantError(t, err, ErrForbidden, "may not fetch")
	})
}

func TestFetchGetsTheNormalPriorityWhenItBecomesUrgent(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		n[0].stallAfter(0)
		wanted := f.from(n[0])
		for i, inBackground := range []int64{1, 0} {
			wanted.Urgent = inBackground == 0
			n[1].follow(wanted)
			source, target := n[0].inBackground.Load(), n[1].inBackground.Load()
			if requests := n[0].requests.Load(); source != inBackground || target != inBackground || requests != int64(i+1) {
				t.Errorf("urgent is %v: after %d requests, the source has %d tasks in the background, and the target %d", wanted.Urgent, requests, source, target)
			}
		}
		n[1].follow(wanted)
		if requests := n[0].requests.Load(); requests != 2 {
			t.Errorf("the same plan again has interrupted the fetch: there were %d requests", requests)
		}
	})
}

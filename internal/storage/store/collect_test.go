package store

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

func wantNothingStored(n *testNode) {
	n.c.t.Helper()
	if report, paths := n.report(), n.storedPaths(); !report.Empty || len(paths) > 0 {
		n.c.t.Fatalf("%s reports %+v, and has %v", n.name, report, paths)
	}
}

func TestFolderIsDeletedByAPlanAfterAnHour(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		kept, dropped := newFolder(t, "shop", "a"), newFolder(t, "shop", "b")
		n[0].upload(kept, dropped)
		n[0].follow(kept.from(), dropped.from())
		passTime(5 * KeepTime)
		n[0].follow(kept.from())
		passTime(KeepTime - time.Second)
		n[0].follow(kept.from())
		n[0].wantHave(kept, dropped)

		passTime(24 * KeepTime)
		_, err := n[0].client.SendPlan(t.Context(), plan.Plan{})
		check(t, err)
		n[0].wantHave(kept, dropped)

		n[0].follow(kept.from())
		n[0].wantHave(kept)
		n[0].follow()
		passTime(KeepTime)
		_, err = n[0].client.SendPlan(t.Context(), plan.Plan{Version: n[0].report().Plan})
		check(t, err)
		wantNothingStored(n[0])
	})
}

func TestTheHourBeginsAgain(t *testing.T) {
	for name, event := range map[string]func(*testNode, *testFolder){
		"in a plan": func(n *testNode, f *testFolder) { n.follow(f.from()) },
		"uploaded":  func(n *testNode, f *testFolder) { n.upload(f) },
		"restarted": func(n *testNode, _ *testFolder) { n.restart() },
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
				f := newFolder(t, "shop", "a")
				n[0].upload(f)
				passTime(2 * KeepTime)
				event(n[0], f)
				n[0].follow()
				passTime(KeepTime - time.Second)
				n[0].follow()
				n[0].wantHave(f)
				passTime(time.Second)
				n[0].follow()
				wantNothingStored(n[0])
			})
		})
	}
}

func TestFolderInUseIsNotDeleted(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "a")
		n[0].upload(f)
		passTime(KeepTime)
		n[0].use(f)
		n[0].follow()
		n[0].wantHave(f)

		n[0].change(func() { n[0].users = func() ([]string, error) { return nil, errors.New("the agent is down") } })
		n[0].follow()
		n[0].wantHave(f)

		// A start finds the folder just before it is renamed, so only the second look shows that user.
		renamed := false
		n[0].change(func() {
			n[0].users = func() ([]string, error) {
				if _, err := os.Stat(n[0].path(f)); err == nil {
					return nil, nil
				}
				renamed = true
				return []string{n[0].path(f)}, nil
			}
		})
		n[0].follow()
		n[0].wantHave(f)
		if !renamed {
			t.Error("the store did not look for users after the rename")
		}

		n[0].use()
		n[0].follow()
		wantNothingStored(n[0])
	})
}

func TestPlanThatArrivesDuringADeletionSavesTheFolder(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "a")
		n[0].upload(f)
		passTime(KeepTime)
		resume := make(chan struct{})
		n[0].change(func() {
			n[0].users = func() ([]string, error) {
				if _, err := os.Stat(n[0].path(f)); err != nil {
					<-resume
				}
				return nil, nil
			}
		})
		n[0].follow()
		n[0].follow(f.from())
		n[0].wantHave()
		close(resume)
		n[0].wantHave(f)
	})
}

func TestFolderThatIsBeingReadIsNotDeleted(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		passTime(KeepTime)
		stream, err := n[0].client.Blocks(t.Context(), f.id, blockSet(0, 1, 2, 3))
		check(t, err)
		defer stream.Close()
		n[0].follow()
		n[0].wantHave(f)
		passTime(callerStallTime)
		n[0].follow()
		wantNothingStored(n[0])
	})
}

func TestAbandonedUploadExpires(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abc")
		n[0].uploadPart(f, 0)
		passTime(KeepTime - time.Minute)
		check(t, n[0].sendBlocks(f, blockSet(1)))
		passTime(KeepTime - time.Minute)
		answer, err := n[0].preview(f)
		wantMissing(t, answer, err, 2)
		passTime(buildIdleTime)
		wantNothingStored(n[0])
	})
}

func TestInterruptedDeletionIsCompleted(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "a")
		n[0].upload(f)
		n[0].stop()
		check(t, os.Rename(n[0].path(f), layout(n[0].dir).leftoverPath(f.id)))
		n[0].start()
		n[0].wantHave()
		n[0].follow()
		if copies := copiesOf(n[0], f); copies != 0 {
			t.Errorf("%d copies are left", copies)
		}
		passTime(KeepTime + buildIdleTime)
		wantNothingStored(n[0])
	})
}

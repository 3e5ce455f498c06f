package local

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/notice"
)

func TestImageIsDeletedOnlyAfterItsRelease(t *testing.T) {
	for name, l := range map[string]steps.Leftover{
		"removed":  {ID: modelImageID, IsSuperseded: true, IsUnneeded: true},
		"replaced": {ID: modelImageID, IsSuperseded: true, IsOutdated: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newModelCluster(t, kill{})
				c.mirror = record.Mirror{ID: modelImageID, Phase: record.Filling, Size: modelSize}
				passADay := func() {
					for _, pause := range []time.Duration{0, keepOutdated} {
						c.a.stop()
						c.b.stop()
						wait.Sleep(t.Context(), pause)
						c.a.start()
						c.b.start()
						wait.Sleep(t.Context(), 5*time.Second)
						synctest.Wait()
					}
				}
				c.a.start()
				c.b.start()
				c.runUntil("the standby is in sync", func() bool { return c.mirror.IsProtected() })
				c.change(func() { c.mirror, c.leftover = record.Mirror{}, l })
				passADay()
				for _, n := range []*modelNode{c.a, c.b} {
					notices := n.agent.Notices()
					if len(notices) != 1 || notices[0].Kind != notice.StrandedDataKept || !exists(filepath.Join(n.image().content(), "data", "file")) {
						t.Fatalf("P23: %s has deleted its image, or reports %+v", n.place.Node, notices)
					}
				}

				c.check(os.RemoveAll(filepath.Dir(c.a.agent.Notices()[0].Detail)))
				wait.Sleep(t.Context(), 2*reviewInterval)
				if notices := c.a.agent.Notices(); len(notices) > 0 {
					t.Errorf("after the deletion, the node reports %+v", notices)
				}

				c.change(func() { c.leftover.IsReleased = true })
				wait.Sleep(t.Context(), 5*time.Second)
				c.change(func() { c.leftover = l }) // another leader
				passADay()
				if !c.b.hasNoImages() {
					t.Error("a released image stays")
				}
			})
		})
	}
}

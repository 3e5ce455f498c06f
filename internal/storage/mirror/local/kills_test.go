package local

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/volume"
)

// TestKillAtEachSave takes a volume through its whole life, and kills an agent just before or after one save of its state.
func TestKillAtEachSave(t *testing.T) {
	for node, saves := range runWholeLife(t, kill{}) {
		t.Logf("%s saves %d times", node, saves)
		for save := 1; save <= saves; save++ {
			runWholeLife(t, kill{node, save, false})
			runWholeLife(t, kill{node, save, true})
		}
	}
}

// runWholeLife returns how often each node has saved its state.
func runWholeLife(t *testing.T, k kill) (saves map[string]int) {
	synctest.Test(t, func(t *testing.T) {
		c := newModelCluster(t, k)
		a, b := c.a, c.b
		c.mirror = record.Mirror{ID: modelImageID, Phase: record.Filling, Size: modelSize}
		a.start()
		b.start()
		c.runUntil("the standby is in sync, and has a mount point", func() bool { return c.mirror.IsProtected() && exists(b.folder()) })

		c.change(func() { a.LoseLink(&b.Copy); a.isCutOff, c.isFenced = true, true })
		c.runUntil("the standby has taken over", func() bool { return c.home == b })
		c.change(func() { a.IsAhead, a.isCutOff = true, false })
		c.runUntil("the previous home has a new image after the split brain", c.mirror.IsProtected)

		c.change(func() { b.LoseLink(&a.Copy); b.Rescue(); a.isCutOff = true })
		c.runUntil("the rescued home works alone", func() bool { return true })
		if err := b.agent.CheckRepair(modelVolume); err == nil || !strings.Contains(err.Error(), "free at least 33") {
			t.Errorf("without room for the image, the check returns %v", err)
		}
		_, err := b.agent.Repair(t.Context(), modelVolume)
		c.check(err)
		c.change(func() { a.isCutOff = false })
		c.runUntil("the standby is back", c.mirror.IsProtected)

		c.change(func() { c.mirror.Phase, c.mirror.Next = record.Emptying, modelImageID+1 })
		c.runUntil("the volume is plain, and both images are kept", func() bool { return a.isOutdated() && b.isOutdated() })
		a.stop()
		b.stop()
		wait.Sleep(t.Context(), keepOutdated)
		a.start()
		b.start()
		c.runUntil("all images are deleted", func() bool { return a.hasNoImages() && b.hasNoImages() && !exists(a.folder()) })
		saves = map[string]int{"a": a.saves, "b": b.saves}
	})
	return saves
}

func (n *modelNode) isOutdated() bool {
	s, _ := readState(n.image().dir)
	return s.OutdatedAt != 0 && exists(filepath.Join(n.image().content(), "data", "file"))
}

func (n *modelNode) hasNoImages() bool {
	entries, err := os.ReadDir(filepath.Join(n.place.Store, volume.MirrorsFolder))
	return err == nil && len(entries) == 0
}

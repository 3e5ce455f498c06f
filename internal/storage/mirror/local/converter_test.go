package local

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
)

func TestEarlyCopyLastsWhileACommandUsesTheVolume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newModelCluster(t, kill{})
		c.mirror = record.Mirror{ID: modelImageID, Phase: record.Plain, Early: record.EarlyCopyRunning, Size: modelSize}
		c.a.hasConsole.Store(true)
		c.a.start()
		for _, want := range []record.EarlyCopy{record.EarlyCopyRunning, record.EarlyCopyEnded} {
			wait.Sleep(t.Context(), time.Minute)
			c.change(func() {
				if c.mirror.Early != want {
					t.Errorf("the early copy is %q, want %q", c.mirror.Early, want)
				}
			})
			c.a.hasConsole.Store(false)
		}
	})
}

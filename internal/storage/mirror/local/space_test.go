package local

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/fsm/mirror/record"
)

func TestStandbyWithoutMountPointDoesNotProtect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newModelCluster(t, kill{})
		obstacle := filepath.Join(c.b.place.Store, "volumes")
		c.check(os.WriteFile(obstacle, nil, 0o600))
		c.mirror = record.Mirror{ID: modelImageID, Phase: record.Filling, Size: modelSize}
		c.a.start()
		c.b.start()
		rounds := 0
		c.runUntil("a catch-up would have ended", func() bool { rounds++; return rounds > 30 })
		reports := c.b.agent.Reports()
		if c.mirror.IsProtected() || !strings.Contains(reports[0].Fault, "mount point") {
			t.Fatalf("the mirror is %+v, and its standby reports %+v", c.mirror, reports)
		}
		c.check(os.Remove(obstacle))
		c.runUntil("the standby is in sync", func() bool { return c.mirror.IsProtected() })
	})
}

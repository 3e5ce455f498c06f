package volume

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
)

func TestFirstScanFailsIfThePauseCannotFit(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 1<<20))
		if canClone(c.T, c.a.place.Store) {
			c.Skip("needs a temporary folder whose file system cannot clone")
		}
		c.runWriter(func() { c.Error("the users were frozen") })
		transfer := plan.Transfer{Kind: plan.Backup, Volumes: []plan.Volume{c.volume}, MaxPause: 10 * time.Millisecond}
		c.a.m.cfg.Free = func() (int64, error) { // a copy looks at the free space
			wait.Sleep(c.Context(), 2*transfer.MaxPause)
			return unlimited, nil
		}
		f, err := os.OpenFile(filepath.Join(c.a.data(), "table"), os.O_WRONLY, 0)
		if err != nil {
			c.Fatal(err)
		}
		err = c.a.m.scanVolume(c.Context(), c.volume, transfer, new(scanResult))
		if err == nil || !strings.HasPrefix(err.Error(), "its last pass would not fit") {
			c.Errorf("with an open file: got %v", err)
		}
		f.Close()
		if err := c.a.m.scanVolume(c.Context(), c.volume, transfer, new(scanResult)); err != nil {
			c.Errorf("with a closed file: %v", err)
		}
	})
}

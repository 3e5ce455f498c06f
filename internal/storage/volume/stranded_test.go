package volume

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
)

// expectStranded returns the folder of the only notice of a node, which must be about a stranded copy with a file.
func (n *testNode) expectStranded(file string) string {
	n.c.Helper()
	notices := n.m.Report().Notices
	if len(notices) != 1 || notices[0].Kind != notice.StrandedDataKept || notices[0].Subject != pgdata || notices[0].Bytes == 0 {
		n.c.Fatalf("P23: the node reports %+v", notices)
	}
	_, err := os.Stat(filepath.Join(notices[0].Detail, file))
	n.c.must(err)
	return notices[0].Detail
}

func TestStrandedCopyStaysUntilTheUserDeletesIt(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("newest", []byte("order"))
		c.a.stop()
		c.removed, c.home = []plan.Volume{c.volume}, nil
		c.create(c.b)
		c.a.start()
		c.publish()
		for range 3 { // moves delete older retired copies
			c.moveToOtherNode()
		}
		c.a.stop()
		c.b.stop()
		c.pass(2 * keepRetired)
		c.a.start()
		c.b.start()
		c.pass(0)
		c.a.expectStranded("newest") // without a plan
		c.publish()
		c.must(os.RemoveAll(filepath.Dir(c.a.expectStranded("newest"))))
		c.pass(strandedPoll)
		if notices := c.a.m.Report().Notices; len(notices) > 0 {
			c.Errorf("after the deletion, the node reports %+v", notices)
		}
	})
}

func TestNewHomeThatIsLostAtTheCommitKeepsItsCopy(t *testing.T) {
	for name, prepare := range map[string]func(c *testCluster){
		"move":                          func(c *testCluster) { c.precopy() },
		"restore that uses up a backup": func(c *testCluster) { c.backUp(); c.beginRestore() },
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, func(c *testCluster) {
				c.create(c.a)
				c.write("newest", []byte("order"))
				prepare(c)
				c.freeze()
				c.awaitSuccess()
				c.b.restart()
				c.commit()
				c.removed, c.home, c.backups = []plan.Volume{c.volume}, nil, nil
				c.publish()
				c.pass(time.Second)
				c.b.expectStranded("newest")
			})
		})
	}
}

func TestMountPointStrandsACopyThatWasNotConverted(t *testing.T) {
	for source, want := range map[uint64]bool{0: true, 5: false, 7: true} {
		runCluster(t, func(c *testCluster) {
			c.plant(homeDir(c.a.place.Store, pgdata), ownStamp(3, 5))
			c.must(NewImageHelper(c.a.place, nil, nil).MakeMountPoint(pgdata, 8, source))
			if got := c.a.place.listRetired()[0].isStranded(); got != want {
				c.Errorf("after a conversion of generation %d, stranded is %v", source, got)
			}
		})
	}
}

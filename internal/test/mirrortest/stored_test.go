package mirrortest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestStoredMirror starts this build on the data dirs and stores that versions 0.4 and 0.8 have written in this lab. The
// mirror has its data, becomes protected, and fails over at the newest level.
func TestStoredMirror(t *testing.T) {
	t.Run("0.4", func(t *testing.T) { testStoredMirror(t, frozen.Version04) })
	t.Run("0.8", func(t *testing.T) { testStoredMirror(t, frozen.Version08+"/shop") })
}

func testStoredMirror(t *testing.T, folder string) {
	c := newMachines(t, hardware{})
	// The guests do not see a checkout in /var/tmp.
	check(t, os.CopyFS(c.dir+"/stored", os.DirFS(filepath.Join(lab.Root(), "internal/test/compat/testdata", folder))))
	check(t, runOnHost(c.unpackScript("outside", c.dir+"/outside", c.dir+"/outside.store")))
	c.repairEverything()
	for _, g := range c.guests {
		g.run(c.unpackScript(g.name(), "/run/system/node", "/run/disk/store") + " && touch /run/enabled")
	}
	runInVolume := func(script, want string) {
		t.Helper()
		if got := c.command("exec", "shop/db", "--", "sh", "-ec", "cd $VOLUME_DB; "+script); got != want {
			t.Fatalf("%s printed %q, want %q", script, got, want)
		}
	}
	runInVolume("cat word link", "second\ndb\n")
	c.command("upgrade", "--finish", "--yes")
	mirror := c.waitForVolumes("the mirror is protected", func(v volume) bool { return v.Name != "shop/db" || isProtected(v) })[0]
	runInVolume("echo third >word; sync word", "")
	for _, g := range c.guests {
		if g.name() == mirror.Node {
			g.cutPower()
		}
	}
	c.waitForVolumes("the standby has taken over", func(v volume) bool { return v.Name != "shop/db" || v.Node == mirror.Mirror.Standby })
	runInVolume("cat word link", "third\ndb\n")
}

// unpackScript returns a shell script that unpacks the stored data dir and store of a node.
func (c *cluster) unpackScript(node, data, store string) string {
	stored := filepath.Join(c.dir, "stored", node)
	return fmt.Sprintf("mkdir %[2]s %[3]s && tar xzf %[1]s-data.tar.gz -C %[2]s && tar xzf %[1]s-store.tar.gz -C %[3]s", stored, data, store)
}

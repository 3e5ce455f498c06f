package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// takeSnapshot copies folders of a machine. putBack replaces the folders by those copies.
func (c *counterCluster) takeSnapshot(dirs ...string) (putBack func()) {
	c.T.Helper()
	saved := c.T.TempDir()
	c.T.Cleanup(func() { lab.MakeFoldersWritable(saved) })
	copyFolder := func(from, into string) {
		if output, err := exec.Command("cp", "-a", from, into).CombinedOutput(); err != nil {
			c.T.Fatalf("%v: %s", err, output)
		}
	}
	for _, dir := range dirs {
		copyFolder(dir, saved)
	}
	return func() {
		for _, dir := range dirs {
			lab.MakeFoldersWritable(dir)
			c.remove(dir)
			copyFolder(filepath.Join(saved, filepath.Base(dir)), filepath.Dir(dir))
		}
	}
}

func stampPath(home *lab.Node) string {
	return filepath.Join(filepath.Dir(volume.Path(home.Dir+".store", counterVolume)), "stamp")
}

func (c *counterCluster) readMark(home *lab.Node) uint64 {
	c.T.Helper()
	var stamp struct{ Mark uint64 }
	text, err := os.ReadFile(stampPath(home))
	if err == nil {
		err = json.Unmarshal(text, &stamp)
	}
	if err != nil {
		c.T.Fatal(err)
	}
	return stamp.Mark
}

// outdateSnapshots waits until every earlier snapshot counts as an older copy. A stop of the node is not enough on a
// busy machine, because it waits only briefly for the leader. The home raises a mark only when the leader has recorded
// the previous one, so the second raise proves that the first is in the log.
func (c *counterCluster) outdateSnapshots(home *lab.Node) {
	c.T.Helper()
	for range 2 {
		before := c.readMark(home)
		c.run("restart", counterPath)
		c.waitForCounting(home, "v1")
		poll.Until(c.T, "the home raises the mark", func() bool { return c.readMark(home) > before })
	}
}

// The snapshot is from the child's last run, so only the mark that the node raises when it stops can show its age.
func TestStorePutBackToASnapshot(t *testing.T) {
	c := newCounterCluster(t, 1)
	c.Apply(c.tree(""))
	home := c.Nodes[0]
	c.waitForCounting(home, "v1")
	stamp := stampPath(home)
	c.expectFile(stamp, `"mark"`)
	putBack := c.takeSnapshot(volume.Path(home.Dir+".store", counterVolume), stamp)
	c.waitForCounting(home, "v1")
	c.Stop(home)
	putBack()
	c.Start(home)
	c.expect("volumes accept "+counterVolume, "status")
	c.expect("older copy", "why", counterPath)
	c.checkCounts()

	c.writeFile(c.shared, "acknowledged", "") // the operator gives up these values
	c.run("volumes", "accept", counterVolume)
	c.waitForCounting(home, "v1")
	c.waitForNoProblem()
	c.expect("nothing to accept", "volumes", "accept", counterVolume)
}

// expectFile waits until a file contains a text.
func (c *counterCluster) expectFile(path, want string) {
	c.T.Helper()
	poll.Until(c.T, path+" has "+want, func() bool {
		text, _ := os.ReadFile(path)
		return strings.Contains(string(text), want)
	})
}

func TestOlderCopyIsNotMovedByADrain(t *testing.T) {
	c, home, _ := startCounter(t, "")
	c.run("stop", counterPath)
	c.expect(": stopped", "why", counterPath)
	c.Stop(home)
	putBack := c.takeSnapshot(home.Dir + ".store")
	c.Start(home)
	c.Settled()
	c.run("start", counterPath)
	c.waitForCounting(home, "v1")
	c.outdateSnapshots(home)
	c.Stop(home)
	putBack()
	c.Start(home)
	c.expect("volumes accept "+counterVolume, "status")
	c.run("drain", home.Name, "--timeout", "0")
	c.expect("its last move failed", "volumes")
	c.checkCounts()

	c.writeFile(c.shared, "acknowledged", "")
	c.expect("Accepted", "volumes", "accept", counterVolume)
	c.waitForVolume("the drain to move the volume", func(v apitype.Volume) bool { return v.Node != home.Name })
	moved, _ := c.homeAndOther()
	c.waitForCounting(moved, "v1")
}

func TestNodeWithoutItsStore(t *testing.T) {
	c, home, other := startCounter(t, "")
	c.run("move", counterPath, "--to", other.Name)
	store, unmounted := home.Dir+".store", home.Dir+".unmounted"
	c.Stop(home)
	if err := os.Rename(store, unmounted); err != nil {
		t.Fatal(err)
	}
	c.Start(home)
	c.Settled()
	c.expect(home.Name+" cannot open its store", "status")
	c.expect("mount its disk", "move", counterPath, "--to", home.Name)
	c.Apply("name: cache\nchildren: [{id: a, run: sleep 600, replicas: 3, volumes: [data]}]") // none may go to home
	if _, err := os.Lstat(store); err == nil {
		t.Fatal("the node has created another store")
	}

	c.CLI("volumes", "create-store", "--data", home.Dir)
	c.expect("runs on "+home.Name, "move", counterPath, "--to", home.Name)
	c.waitForCounting(home, "v1")
	lab.MakeFoldersWritable(unmounted)
}

func TestWholeMachinePutBackToASnapshot(t *testing.T) {
	c, home, _ := startCounter(t, "nodes: [n2]") // nodes join through n1
	c.Kill(home)
	putBack := c.takeSnapshot(home.Dir, home.Dir+".store")
	c.Start(home)
	c.waitForCounting(home, "v1")
	c.outdateSnapshots(home)
	c.Stop(home)
	c.expect(home.Name+" is lost", "status")
	putBack()
	c.Start(home)
	c.expect("put back to a snapshot", "status")
	c.WaitForExit(home)
	c.remove(home.Dir)
	c.joinUnderOldName(home)
	c.expect("an older copy is still in "+volume.Path(home.Dir+".store", counterVolume), "status")

	c.writeFile(c.shared, "acknowledged", "") // the older copy lacks the later counts
	if output := c.followAdvice(home, "tar -C"); strings.Contains(output, "powered off") {
		t.Errorf("the import, which runs on %s itself, prints:\n%s", home.Name, output)
	}
	c.waitForCounting(home, "v1")
}

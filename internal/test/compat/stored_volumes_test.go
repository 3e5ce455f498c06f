package compat

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
)

// TestStoredStoreRuns starts this build on a data dir and a store of version 0.3. The files, the image and the
// volumes work at the old level and at the newest one, and the paused update continues.
func TestStoredStoreRuns(t *testing.T) {
	if !inNamespaces(t, func() build { return presentBuild(t) }) {
		return
	}
	c := newClusterForStoredImage(t)
	first, second := c.Nodes[0], c.NewNode("n2", 2)
	unpackStored(t, frozen.Version03, "data.tar.gz", first.Dir)
	unpackStored(t, frozen.Version03, "store.tar.gz", first.Dir+".store")
	c.Start(first)
	checkStoredSite(c)
	checkJSONFields(c, frozen.Version03)
	if level := c.Status().Cluster.Level; level != 2 {
		t.Fatalf("the stored cluster is at level %d, want 2", level)
	}
	c.Nodes = append(c.Nodes, second)
	c.Join(second)
	c.Start(second)
	c.Settled()
	moveChild(c, "site/notes", second)
	checkStoredData(c)

	// The volumes site/box and site/spare reach the newest level as version 0.3 has left them.
	c.CLI("upgrade", "--finish", "--yes", "--data", first.Dir)
	waitForLevel(c, fsm.MaxLevel)
	c.CLI("restart", "site/box", "--data", first.Dir)
	checkStoredSite(c)
	moveChild(c, "site/box", second)
	moveChild(c, "site/notes", first)
	checkStoredData(c)
	checkExports(c, "notes", "box", "spare")
	resumeStoredUpdate(c)
}

// TestStoredBackupRestores restores a backup and the exported volumes of version 0.3 in a new cluster.
func TestStoredBackupRestores(t *testing.T) {
	if !inNamespaces(t, func() build { return presentBuild(t) }) {
		return
	}
	c := newClusterForStoredImage(t)
	c.Form(1)
	dir := c.Nodes[0].Dir
	c.CLI("raft", "snapshot", "restore", storedFile(frozen.Version03, "backup.snap"), "--yes",
		"--recovery-code-file", storedFile(frozen.Version03, "recovery-code.txt"), "--data", dir)
	c.Settled()
	for _, volume := range []string{"notes", "box"} {
		c.CLI("volumes", "import", "site/"+volume, storedFile(frozen.Version03, volume+".tar"), "--replace", "--data", dir)
	}
	checkStoredSite(c)
	resumeStoredUpdate(c)
}

// newClusterForStoredImage returns a cluster of one node that has not started. It skips the test if this
// machine cannot run the stored image, which has no program and mounts the machine's busybox.
func newClusterForStoredImage(t *testing.T) *lab.Cluster {
	t.Helper()
	if runtime.GOARCH != "amd64" {
		t.Skip("needs amd64")
	}
	imagetest.Tiny(t, imagetest.Options{}) // skips unless busybox is linked statically
	return lab.NewCluster(t, lab.Config{Bin: presentBuild(t).bin, Block: loopback.ReserveFixed(t, storedPrefix), Nodes: 1})
}

// checkStoredSite checks that the tree of site.yaml runs with its data, and that its update waits after the canary.
func checkStoredSite(c *lab.Cluster) {
	c.T.Helper()
	c.Settled()
	checkStoredData(c)
	waitForPausedUpdate(c, "site")
	waitForVersions(c, "site/web", "one", "one", "two")
	waitForOutput(c, "site/box", "from the image\nfrom the mount\n", "cat /motd /conf/word")
	waitForOutput(c, "site/notes", "db-password\n", "echo $DB")
}

// checkStoredData checks that each child can read and write the files in its volume, as its own user.
func checkStoredData(c *lab.Cluster) {
	c.T.Helper()
	const script = "id -u && cat private link sub/deep && : >>private && mkdir sub/new new && rmdir sub/new new"
	waitForOutput(c, "site/notes", "65534\nnotes\nnotes\ndeep\n", "cd $VOLUME_NOTES && "+script)
	waitForOutput(c, "site/box", "1000\nbox\nbox\ndeep\nseed\n", "cd /data && "+script+" && cat seed")
}

// resumeStoredUpdate completes the paused update, and then goes back to the files of the first revision.
func resumeStoredUpdate(c *lab.Cluster) {
	c.T.Helper()
	c.CLI("rollout", "resume", "site", "--data", c.Nodes[0].Dir)
	waitForVersions(c, "site/web", "two", "two", "two")
	waitForEndOfUpdate(c, "site")
	c.CLI("rollout", "revert", "site", "--data", c.Nodes[0].Dir)
	waitForVersions(c, "site/web", "one", "one", "one")
}

// checkExports stops the children of these volumes, and checks that each export has the same files as the export of
// version 0.3.
func checkExports(c *lab.Cluster, volumes ...string) {
	c.T.Helper()
	dir := c.Nodes[0].Dir
	for _, volume := range volumes {
		name := "site/" + volume
		if _, used := lab.Workers(c.Status())[name]; used {
			c.CLI("stop", name, "--data", dir)
			c.Wait("the stop of "+name, func(s apitype.Status) string {
				return strings.TrimSuffix(lab.Workers(s)[name].Status, "stopped")
			})
		}
		want := describeArchive(c.T, readStored(c.T, frozen.Version03, volume+".tar"))
		if got := describeArchive(c.T, []byte(c.CLI("volumes", "export", name, "--data", dir))); !slices.Equal(got, want) {
			c.T.Errorf("the export of %s has\n%s\nbut that of version 0.3 has\n%s", name, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

// describeArchive returns a sorted line for each entry of a tar archive, with its type, mode, owner and content.
func describeArchive(t *testing.T, archive []byte) (lines []string) {
	t.Helper()
	for files := tar.NewReader(bytes.NewReader(archive)); ; {
		h, err := files.Next()
		if err == io.EOF {
			slices.Sort(lines)
			return lines
		}
		content, readErr := io.ReadAll(files)
		if err := errors.Join(err, readErr); err != nil {
			t.Fatalf("cannot read the archive: %v", err)
		}
		lines = append(lines, fmt.Sprintf("%s %v %d:%d %q %q", path.Clean(h.Name), h.FileInfo().Mode(), h.Uid, h.Gid, h.Linkname, content))
	}
}

package compat

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// This file checks the tree of version 0.3, which has shipped files, an image, volumes and a paused update.

// restoreSite restores the backup of the cluster and the exported volumes.
func restoreSite(s stored) {
	restoreBackup("backup.snap")(s)
	for _, volume := range []string{"notes", "box"} {
		s.command("volumes", "import", "site/"+volume, s.file(volume+".tar"), "--replace")
	}
}

// checkSite checks that the tree runs with its data, and that its update waits after the canary.
func checkSite(s stored) {
	checkSiteVolumes(s)
	waitForPausedUpdate(s.Cluster, "site")
	waitForVersions(s.Cluster, "site/web", "one", "one", "two")
	waitForOutput(s.Cluster, "site/box", "from the image\nfrom the mount\n", "cat /motd /conf/word")
	waitForOutput(s.Cluster, "site/notes", "db-password\n", "echo $DB")
}

// checkSiteVolumes checks that each child can read and write the files in its volume, as its own user.
func checkSiteVolumes(s stored) {
	const script = "id -u && cat private link sub/deep && : >>private && mkdir sub/new new && rmdir sub/new new"
	waitForOutput(s.Cluster, "site/notes", "65534\nnotes\nnotes\ndeep\n", "cd $VOLUME_NOTES && "+script)
	waitForOutput(s.Cluster, "site/box", "1000\nbox\nbox\ndeep\nseed\n", "cd /data && "+script+" && cat seed")
}

// moveSiteVolumes moves both volumes to a new node. Version 0.3 has recorded no owners for them.
func moveSiteVolumes(s stored) {
	second := s.NewNode("n2", 2)
	s.Nodes = append(s.Nodes, second)
	s.Join(second)
	s.Start(second)
	s.Settled()
	moveChild(s.Cluster, "site/notes", second)
	moveChild(s.Cluster, "site/box", second)
	checkSiteVolumes(s)
}

// resumeSiteUpdate completes the paused update, and then goes back to the files of the first revision.
func resumeSiteUpdate(s stored) {
	s.command("rollout", "resume", "site")
	waitForVersions(s.Cluster, "site/web", "two", "two", "two")
	waitForEndOfUpdate(s.Cluster, "site")
	s.command("rollout", "revert", "site")
	waitForVersions(s.Cluster, "site/web", "one", "one", "one")
}

// checkSiteExports stops the children that have volumes, and checks that each export has the same files as the export of
// version 0.3.
func checkSiteExports(s stored) {
	for _, volume := range []string{"notes", "box", "spare"} {
		name := "site/" + volume
		if _, used := lab.Workers(s.Status())[name]; used {
			s.command("stop", name)
			s.Wait("the stop of "+name, func(status apitype.Status) string {
				return strings.TrimSuffix(string(lab.Workers(status)[name].Status), "stopped")
			})
		}
		want := describeArchive(s.T, s.readFile(volume+".tar"))
		if got := describeArchive(s.T, []byte(s.command("volumes", "export", name))); !slices.Equal(got, want) {
			s.T.Errorf("the export of %s has\n%s\nbut that of version 0.3 has\n%s", name, strings.Join(got, "\n"), strings.Join(want, "\n"))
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

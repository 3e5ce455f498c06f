package folder

import (
	"maps"
	"os"
	"testing"
	"time"
)

// writeRevision lets a Writer build a shipped folder, checks the result, and returns it.
func writeRevision(t *testing.T, all nodes, options imageOptions) sourceFolder {
	t.Helper()
	to := newDestination(t, tempDir(t))
	to.imageOptions = options
	to.completeFrom(t, newSource(t, all), unsyncedDisk{})
	wantFolder(t, to.final, all)
	return openSource(t, to.final)
}

// overwriteFile changes the content of a read-only file in place, and gives it a time.
func overwriteFile(t *testing.T, name, data string, modTime int64) {
	check(t, os.Chmod(name, 0o644))
	check(t, os.WriteFile(name, []byte(data), 0))
	check(t, os.Chmod(name, ModeReadOnly))
	check(t, os.Chtimes(name, time.Time{}, time.Unix(0, modTime)))
}

func TestUnchangedShippedFilesAreLinked(t *testing.T) {
	before := nodes{".": dirNode(), "etc": dirNode()}
	for _, name := range []string{"same", "etc/same", "content", "mode", "time", "written", "chmod", "chown"} {
		before[name] = fileNode(name)
	}
	after := maps.Clone(before)
	after["content"], after["copy"] = fileNode("CONTENT"), fileNode("same")
	after["mode"] = node{mode: ModeExecutable, data: "mode", modTime: someTime}
	after["time"] = node{mode: ModeReadOnly, data: "time", modTime: someTime + 1}
	old := writeRevision(t, before, imageOptions{})
	overwriteFile(t, old.dir+"/written", "WRITTEN", someTime+1)
	check(t, os.Chmod(old.dir+"/chmod", 0o666))
	keepsOwner := os.Chown(old.dir+"/chown", os.Geteuid()+1, -1) != nil // only root can give a file away

	fresh := writeRevision(t, after, imageOptions{earlier: old.Reader})
	for name := range before {
		wantSameFile(t, old.dir+"/"+name, fresh.dir+"/"+name, name == "same" || name == "etc/same" || name == "chown" && keepsOwner)
	}
}

func TestFileIsVerifiedBeforeItIsLinked(t *testing.T) {
	all := nodes{".": dirNode(), "same": fileNode("same"), "damaged": fileNode("damaged")}
	old := writeRevision(t, all, imageOptions{})
	overwriteFile(t, old.dir+"/damaged", "DAMAGED", someTime)
	fresh := writeRevision(t, all, imageOptions{earlier: old.Reader})
	wantSameFile(t, old.dir+"/same", fresh.dir+"/same", true)
}

func TestLinkReplacesAPartlyWrittenFile(t *testing.T) {
	all := nodes{".": dirNode(), "a": fileNode("whole")}
	old, to := writeRevision(t, all, imageOptions{}), newDestination(t, tempDir(t))
	nodes{".": dirNode(), "a": fileNode("wh")}.writeTo(t, to.partial)
	to.earlier = old.Reader
	to.completeFrom(t, old, unsyncedDisk{})
	wantSameFile(t, old.dir+"/a", to.final+"/a", true)
}

func TestOnlyUnchangedFilesKeepTheirTimes(t *testing.T) {
	previous := manifestOf(fileEntry("changed", "old"), fileEntry("same", "same"))
	for last, want := range map[string]int64{"z.py": 0, "z.pyc": 7, "z.jsa": 7} {
		m := manifestOf(fileEntry("changed", "new"), fileEntry("same", "same"), fileEntry(last, "same"))
		for i := range m.Entries {
			m.Entries[i].ModTime = 7
		}
		m.KeepUnchangedTimes(previous)
		if changed, same, added := m.Entries[1].ModTime, m.Entries[2].ModTime, m.Entries[3].ModTime; changed != 7 || same != want || added != 7 {
			t.Errorf("with %s the times are %d, %d and %d", last, changed, same, added)
		}
	}
	image, later := imageOf(nodes{"a": fileNode("a")}).manifest(), imageOf(nodes{"a": {mode: ModeReadOnly, data: "a"}}).manifest()
	checksum := later.Checksum()
	later.KeepUnchangedTimes(image)
	if later.Checksum() != checksum {
		t.Error("the times of an image were changed")
	}
}

package store

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/need"
	imagelayout "github.com/selfware/selfware/internal/wire/layout"
)

// newImage makes an image whose setuid program "data" has the blocks of newFolder. It also has a file that is the same in
// all images, and a link to the folder outside.
func newImage(t *testing.T, content, outside string) *testFolder {
	dir := t.TempDir()
	root := filepath.Join(dir, imagelayout.RootFolder)
	check(t, os.Rename(newFolder(t, "shop", content).dir, root))
	check(t, os.WriteFile(filepath.Join(root, "lib"), []byte("library"), 0o644))
	check(t, os.WriteFile(filepath.Join(dir, imagelayout.ConfigFile), []byte("{}"), 0o644))
	f := scanFolder(t, "shop", dir)
	m := f.manifest
	for i := range m.Entries {
		m.Entries[i].ModTime = 0
	}
	data, _ := m.Find("rootfs/data")
	m.Entries[0].Mode, m.Entries[data].Mode, m.Entries[data].UID = imagelayout.FolderMode, 0o4111, 7
	m.Entries = append(m.Entries, folder.Entry{Path: "rootfs/out", Kind: folder.Symlink, Mode: 0o777, Target: outside})
	encoded, err := m.Encode()
	check(t, err)
	f.id.Digest, f.encoded = m.Digest(), encoded
	return f
}

func needOwners(t *testing.T) {
	need.Root(t)
	can, err := folder.CanSetOwners(t.TempDir())
	check(t, err)
	if !can {
		t.Skip("needs a root that can give files to the users of containers")
	}
}

// wantImage checks that the node reports an image and serves all its blocks, and whether a start would find it.
func (n *testNode) wantImage(f *testFolder, startable bool) {
	f.t.Helper()
	if report := n.report(); !slices.Contains(report.Have, f.id) {
		f.t.Fatalf("%s does not have the image; fetches: %+v", n.name, report.Fetches)
	}
	all := folder.NewIndex(f.manifest).Needed()
	if count, err := readBlocks(n.client, f, all); err != nil || count != all.Len() {
		f.t.Fatalf("%s served %d of %d blocks (error: %v)", n.name, count, all.Len(), err)
	}
	info, err := os.Stat(n.path(f) + "/rootfs/data")
	if startable != (err == nil) || startable && (!folder.HasContainerOwner(info) || info.Mode() != os.ModeSetuid|0o111) {
		f.t.Fatalf("a start on %s finds %+v (error: %v)", n.name, info, err)
	}
}

func (n *testNode) restartAs(root bool) {
	n.notRoot.Store(!root)
	n.restart()
}

func TestStoreWithoutRootKeepsServesAndDeletesImages(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		outside := newFolder(t, "shop", "z").dir
		f := newImage(t, "ab", outside)
		n[0].restartAs(false)
		n[1].restartAs(false)
		n[0].upload(f)
		n[1].follow(f.from(n[0]))
		check(t, os.Mkdir(layout(n[1].dir).leftoverPath(f.id), 0o700))
		n[1].restart()
		n[1].follow(f.from())
		n[1].wantImage(f, false)
		if copies := copiesOf(n[1], f); copies != 1 {
			t.Errorf("there are %d copies", copies)
		}

		n[1].follow()
		passTime(KeepTime)
		n[1].follow()
		if _, err := os.Stat(outside + "/data"); err != nil || len(n[1].storedPaths()) > 0 {
			t.Errorf("the store still has %q; the file behind the image's link: %v", n[1].storedPaths(), err)
		}
	})
}

func TestImageGetsItsOwnersWhenTheStoreBecomesRoot(t *testing.T) {
	needOwners(t)
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newImage(t, "ab", "/")
		n[0].restartAs(false)
		n[0].upload(f)
		n[0].wantImage(f, false)
		n[0].restartAs(true)
		n[0].wantHave()
		n[0].follow(f.from())
		n[0].wantImage(f, true)

		check(t, os.Chown(n[0].path(f), 0, 0))
		n[0].restart()
		if _, err := os.Stat(n[0].path(f)); err == nil {
			t.Error("a start finds an image that has lost its owners")
		}
		n[0].follow(f.from())
		n[0].wantImage(f, true)
		n[0].follow(f.from())
		if copies := copiesOf(n[0], f); copies != 1 {
			t.Errorf("there are %d copies", copies)
		}
	})
}

func TestDamageInASharedFileIsRepairedInEachImage(t *testing.T) {
	needOwners(t)
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newImage(t, "ab", "/"), newImage(t, "ac", "/")
		n[0].upload(old, next)
		n[1].upload(old, next)
		check(t, os.WriteFile(n[0].path(old)+"/rootfs/lib", []byte("LIBRARY"), 0o644))
		if data, err := os.ReadFile(n[0].path(next) + "/rootfs/lib"); string(data) != "LIBRARY" {
			t.Fatalf("the images do not share the file: %q, %v", data, err)
		}
		check(t, os.Remove(n[0].path(next)+"/rootfs/data"))
		check(t, os.Symlink(n[1].path(next)+"/rootfs/data", n[0].path(next)+"/rootfs/data"))
		for _, f := range []*testFolder{old, next} {
			if _, err := readBlocks(n[0].client, f, folder.NewIndex(f.manifest).Needed()); err == nil {
				t.Fatal("the store served a damaged image")
			}
		}
		n[0].wantHave()
		n[0].follow(old.from(n[1]), next.from(n[1]))
		n[0].wantImage(old, true)
		n[0].wantImage(next, true)
	})
}

package store

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
)

// newRevision makes a folder with the file of newFolder, and a file "kept" of eight blocks that always has the same time.
func newRevision(t *testing.T, content string) *testFolder {
	kept := newFolder(t, "shop", "12345678")
	check(t, os.Chtimes(filepath.Join(kept.dir, "data"), time.Time{}, time.Unix(1e9, 0)))
	return kept.withSecondFile(content)
}

// wantShared checks whether two folders on the node have the same file "kept".
func (n *testNode) wantShared(a, b *testFolder, want bool) {
	a.t.Helper()
	first, err := os.Stat(n.path(a) + "/kept")
	check(a.t, err)
	second, err := os.Stat(n.path(b) + "/kept")
	check(a.t, err)
	if os.SameFile(first, second) != want {
		a.t.Errorf("on %s, the folders share their file: %v, want %v", n.name, !want, want)
	}
}

// damageKeptFile changes the file "kept" in place. Its size, mode and time stay the same.
func (n *testNode) damageKeptFile(f *testFolder) {
	path := n.path(f) + "/kept"
	data, err := os.ReadFile(path)
	check(f.t, err)
	data[0]++
	check(f.t, os.Chmod(path, 0o644))
	check(f.t, os.WriteFile(path, data, 0))
	check(f.t, os.Chmod(path, folder.ModeReadOnly))
	check(f.t, os.Chtimes(path, time.Time{}, time.Unix(1e9, 0)))
}

func TestRevisionsShareFilesOnlyWhereChildrenCannotWrite(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newRevision(t, "a"), newRevision(t, "b")
		n[2].restartAs(false)
		n[0].upload(old, next)
		for _, other := range n[1:] {
			other.follow(old.from(n[0]))
			other.follow(old.from(n[0]), next.from(n[0]))
		}
		for i, want := range []bool{true, true, false} {
			n[i].wantHave(old, next)
			n[i].wantShared(old, next, want)
		}
		n[1].follow(next.from())
		passTime(KeepTime)
		n[1].follow(next.from())
		n[1].wantHave(next)
	})
}

func TestSmallFoldersShareNoFiles(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		kept := newFolder(t, "shop", "1")
		old, next := kept.withSecondFile("a"), kept.withSecondFile("b")
		n[0].upload(old, next)
		n[0].wantShared(old, next, false)
	})
}

func TestFreshCheckoutSharesFilesOnEveryNode(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newRevision(t, "a"), newFolder(t, "shop", "12345678").withSecondFile("b")
		n[0].upload(old)
		n[1].follow(old.from(n[0]))
		_, err := n[0].beginAbridged(next, old, old.manifest.Fingerprints())
		check(t, err)
		n[0].upload(next)
		n[1].follow(old.from(n[0]), next.from(n[0]))
		for _, node := range n {
			node.wantHave(old, next)
			node.wantShared(old, next, true)
		}
	})
}

func TestChangedFileIsNotPassedToTheNextRevision(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newRevision(t, "a"), newRevision(t, "b")
		n[0].upload(old)
		n[0].damageKeptFile(old)
		if sent := n[0].upload(next); sent != 2 {
			t.Errorf("uploaded %d blocks, want 2", sent)
		}
		n[0].wantHave(next)
		n[0].follow(old.from(), next.from())
		n[0].wantHave(old, next)
	})
}

func TestRebuildTrustsNoSharedFile(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newRevision(t, "a"), newRevision(t, "b")
		n[0].upload(old, next)
		n[0].damageKeptFile(old)
		if _, err := readBlocks(n[0].client, old, folder.NewIndex(old.manifest).Needed()); err == nil {
			t.Fatal("the store served a damaged file")
		}
		n[0].upload(old)
		n[0].follow(old.from(), next.from())
		n[0].wantHave(old, next)
	})
}

func TestUpdateNeedsNoRoomForSharedFiles(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next, last := newRevision(t, "a"), newRevision(t, "b"), newRevision(t, "c")
		n[0].room.Store(roomFor(11))
		n[0].upload(old)
		answer, err := n[0].preview(next)
		wantMissing(t, answer, err, 0)
		n[0].upload(next)
		n[0].wantHave(old, next)

		n[0].damageKeptFile(next)
		_, err = n[0].begin(last)
		wantError(t, err, ErrNoSpace, "need 576 KiB")
	})
}

func TestPrefetchIsKeptIfDeletingItFreesTooLittle(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next, other := newRevision(t, "a"), newRevision(t, "b"), newFolder(t, "blog", "abcd")
		n[0].upload(old, next)
		n[0].room.Store(roomFor(10))
		n[0].follow(old.from(), next.prefetchFrom())
		_, err := n[0].begin(other)
		wantError(t, err, ErrNoSpace, "")
		n[0].wantHave(old, next)

		n[0].follow(old.prefetchFrom(), next.prefetchFrom())
		n[0].upload(other)
		n[0].wantHave(other)
	})
}

func TestLargeManifestIsNotSearchedForOneBlock(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		large, small, medium := newFolder(t, "shop", "z"), newFolder(t, "shop", "a"), newFolder(t, "shop", "abcdef")
		n[0].upload(large)
		// The store notices this damage as soon as it reads the manifest.
		check(t, os.Truncate(layout(n[0].dir).path(manifestsDir, large.id), smallManifestBytes+1))
		n[0].upload(small)
		n[0].wantHave(large, small)
		if _, err := n[0].begin(medium); err != nil || len(n[0].report().Have) != 1 {
			t.Errorf("the manifest was not read for five blocks (error: %v)", err)
		}
	})
}

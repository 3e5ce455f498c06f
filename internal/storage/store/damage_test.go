package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
)

func copiesOf(n *testNode, f *testFolder) int {
	paths, err := filepath.Glob(n.path(f) + "*")
	check(f.t, err)
	return len(paths)
}

func TestDamagedSenderRebuildsUnderARunningChild(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		n[1].upload(f)
		n[0].follow(f.from())
		n[0].use(f)
		workingDir, err := os.OpenRoot(n[0].path(f))
		check(t, err)
		defer workingDir.Close()
		n[0].damageBlock(f, 2)

		n[2].follow(f.from(n[0], n[1]))
		n[2].wantHave(f)
		n[1].wantSent(2)
		n[0].wantHave()

		n[0].follow(f.from(n[1]))
		n[0].wantHave(f)
		n[1].wantSent(1)
		n[0].restart()
		n[0].follow(f.from())
		n[0].wantHave(f)
		if _, err := workingDir.ReadFile("data"); err != nil {
			t.Errorf("the child lost its working directory: %v", err)
		}
		n[0].use()
		n[0].follow(f.from())
		if copies := copiesOf(n[0], f); copies != 1 {
			t.Errorf("there are %d copies after the child has exited", copies)
		}
	})
}

func TestOnlyCopyStaysUntilAnUploadRepairsIt(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		n[0].damageBlock(f, 1)
		if count, err := readBlocks(n[0].client, f, blockSet(0, 1, 2)); count != 1 || err == nil {
			t.Fatalf("read %d blocks with the error %v", count, err)
		}
		n[0].restart()
		n[0].wantHave()
		n[0].follow(f.from())
		passTime(2 * KeepTime)
		n[0].follow(f.from())
		if count, err := readBlocks(n[0].client, f, blockSet(0, 2, 3)); count != 3 || n[0].onlyFetch().Failed == "" {
			t.Fatalf("read %d good blocks (error: %v); the fetch is %+v", count, err, n[0].onlyFetch())
		}
		if got, want := n[0].onlyFetch().Damage, `the file "data" was changed or deleted`; got != want {
			t.Errorf("after a restart, the report describes the damage as %q, want %q", got, want)
		}
		answer, err := n[0].preview(f)
		wantMissing(t, answer, err, 1)
		if sent := n[0].upload(f); sent != 1 {
			t.Errorf("uploaded %d blocks, want 1", sent)
		}
		n[0].wantHave(f)
	})
}

func TestTwoDamagedCopiesMakeAGoodOne(t *testing.T) {
	inCluster(t, "n1 n2 n3", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].upload(f)
		n[1].upload(f)
		n[0].damageBlock(f, 1)
		n[1].damageBlock(f, 3)
		n[2].follow(f.from(n[0], n[1]))
		passTime(minBackoff)
		n[2].wantHave(f)
	})
}

func TestDamageIsNoticedWhileBlocksAreReused(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		old, next := newFolder(t, "shop", "ab"), newFolder(t, "shop", "abc")
		n[0].upload(old)
		n[0].damageBlock(old, 0)
		if sent := n[0].upload(next); sent != 2 {
			t.Errorf("uploaded %d blocks, want 2", sent)
		}
		n[0].wantHave(next)
		n[0].follow(old.from(), next.from())
		n[0].wantHave(old, next)
	})
}

func TestDamagedManifestIsFetchedAgain(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "ab")
		n[0].upload(f)
		n[1].upload(f)
		check(t, os.WriteFile(layout(n[0].dir).path(manifestsDir, f.id), []byte("rubbish"), 0o600))
		_, err := n[0].client.fetchManifest(t.Context(), f.id)
		wantError(t, err, ErrNotFound, "cannot read")
		n[0].wantHave()
		n[0].follow(f.from(n[1]))
		n[0].wantHave(f)
		n[1].wantSent(0)
	})
}

func TestVanishedFolderIsFetchedAgain(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "ab")
		n[0].upload(f)
		n[1].follow(f.from(n[0]))
		check(t, folder.RemoveAll(filepath.Join(n[1].dir, filesDir)))
		n[1].follow(f.from(n[0]))
		n[1].wantHave(f)
	})
}

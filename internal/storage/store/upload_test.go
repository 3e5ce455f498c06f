package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

func wantMissing(t *testing.T, answer Upload, err error, numbers ...int) {
	t.Helper()
	check(t, err)
	got := slices.Collect(answer.Missing.All())
	if answer.Complete || !slices.Equal(got, numbers) || answer.MissingBytes != int64(len(numbers))*block {
		t.Fatalf("got %+v, want the missing blocks %v", answer, numbers)
	}
}

func TestUploadSendsOnlyWhatTheTreeLacks(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		first, second := newFolder(t, "shop", "abca"), newFolder(t, "shop", "abxc")
		reordered, otherTree := newFolder(t, "shop", "xcba"), newFolder(t, "blog", "abca")
		for i, step := range []struct {
			folder *testFolder
			blocks int
		}{{first, 3}, {first, 0}, {second, 1}, {reordered, 0}, {otherTree, 3}} {
			preview, err := n[0].preview(step.folder)
			check(t, err)
			if sent := n[0].upload(step.folder); sent != step.blocks || preview.Missing.Len() != sent {
				t.Errorf("step %d: sent %d blocks after a preview of %d, want %d", i, sent, preview.Missing.Len(), step.blocks)
			}
		}
		n[0].wantHave(first, second, reordered, otherTree)
		_, err := n[0].client.fetchManifest(t.Context(), plan.Folder{Tree: "blog", Digest: second.id.Digest})
		wantError(t, err, ErrNotFound, "of tree blog")
	})
}

func TestReaderOfAllTreesUploadsNoFolderTwice(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		production, staging := newFolder(t, "shop", "abc"), newFolder(t, "staging", "abc")
		n[0].upload(production)
		client := n[0].client.ReadingAllTrees()
		preview, err := client.PreviewUpload(t.Context(), staging.id, bytes.NewReader(staging.encoded))
		check(t, err)
		upload, err := client.BeginUpload(t.Context(), staging.id, "", bytes.NewReader(staging.encoded))
		if err != nil || !upload.Complete || preview.MissingBytes != 0 {
			t.Errorf("got %+v after the preview %+v (error: %v)", upload, preview, err)
		}
		n[0].wantHave(production, staging)
	})
}

func TestUploadedFolderCanBeReadBack(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f, empty := newFolder(t, "shop", "abc"), scanFolder(t, "shop", t.TempDir())
		n[0].upload(f, empty)
		n[0].wantHave(f, empty)
		m, err := n[0].client.fetchManifest(t.Context(), f.id)
		if err != nil || m.Checksum() != f.manifest.Checksum() {
			t.Errorf("got another manifest (error: %v)", err)
		}
		if count, err := readBlocks(n[0].client, f, blockSet(0, 2)); count != 2 || err != nil {
			t.Errorf("read %d blocks, want 2 (error: %v)", count, err)
		}
		_, err = readBlocks(n[0].client, f, blockSet(3))
		wantError(t, err, ErrBadInput, "no block 3")
		if answer, err := n[0].preview(f); !answer.Complete || err != nil {
			t.Errorf("the preview is %+v (error: %v)", answer, err)
		}
	})
}

func TestPreviewWritesNothing(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		answer, err := n[0].preview(newFolder(t, "shop", "ab"))
		wantMissing(t, answer, err, 0, 1)
		if paths := n[0].storedPaths(); len(paths) > 0 || !n[0].report().Empty {
			t.Errorf("the store is not empty: %v", paths)
		}
	})
}

func TestUploadResumesAfterRestart(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].uploadPart(f, 0, 2)
		wantError(t, n[0].client.FinishUpload(t.Context(), f.id), ErrConflict, "bytes are missing")
		n[0].restart()
		n[0].wantHave()
		if _, err := os.Stat(n[0].path(f)); err == nil {
			t.Fatal("a partial folder has its final name")
		}
		answer, err := n[0].preview(f)
		wantMissing(t, answer, err, 1, 3)
		answer, err = n[0].begin(f)
		wantMissing(t, answer, err, 1, 3)
		n[0].restart()
		check(t, n[0].sendBlocks(f, blockSet(1, 3)))
		n[0].restart()
		for range 2 {
			check(t, n[0].client.FinishUpload(t.Context(), f.id))
		}
		n[0].wantHave(f)
	})
}

func TestUploadReusesAnInterruptedUploadOfOtherFiles(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		n[0].uploadPart(newFolder(t, "shop", "abcd"), 0, 1)
		answer, err := n[0].begin(newFolder(t, "shop", "abcx"))
		wantMissing(t, answer, err, 2, 3)
	})
}

func TestManyUploadsOfOneFolder(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcdefgh")
		var clients sync.WaitGroup
		for range 4 {
			clients.Go(func() { n[0].upload(f) })
		}
		clients.Wait()
		n[0].wantHave(f)
	})
}

func TestSlowUploadSucceedsWhenAnotherFinishesTheFolder(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		answer, err := n[0].begin(f)
		check(t, err)
		stream := f.streamOf(answer.Missing)
		body, feed := io.Pipe()
		slow := make(chan error)
		go func() { slow <- n[0].client.UploadBlocks(t.Context(), f.id, body) }()
		_, _ = feed.Write(stream[:block+100])
		synctest.Wait()
		if sent := n[0].upload(f); sent != 3 {
			t.Errorf("the second client sent %d blocks, want 3", sent)
		}
		_, _ = feed.Write(stream[block+100:])
		check(t, errors.Join(feed.Close(), <-slow, n[0].client.FinishUpload(t.Context(), f.id)))
		n[0].wantHave(f)
	})
}

func TestStalledUploadIsEnded(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "ab")
		n[0].uploadPart(f, 0)
		body, feed := io.Pipe()
		defer feed.Close()
		stalled := make(chan error, 1)
		go func() { stalled <- n[0].client.UploadBlocks(t.Context(), f.id, body) }()
		_, _ = feed.Write([]byte{1})
		passTime(callerStallTime + KeepTime + buildIdleTime)
		if paths := n[0].storedPaths(); len(paths) > 0 || <-stalled == nil {
			t.Errorf("the upload succeeded, or left %v", paths)
		}
	})
}

func TestBadUploadsAreRefused(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "ab")
		escaping := &folder.Manifest{Entries: []folder.Entry{
			f.manifest.Entries[0], {Path: "link", Kind: folder.Symlink, Mode: folder.ModeSymlink, Target: "../other"},
		}}
		encoded, err := escaping.Encode()
		check(t, err)
		for want, upload := range map[string]testFolder{
			"instead of":              {id: newFolder(t, "shop", "x").id, encoded: f.encoded},
			"invalid manifest":        {id: f.id, encoded: f.encoded[:20]},
			"leads out of the folder": {id: plan.Folder{Tree: "shop", Digest: escaping.Digest()}, encoded: encoded},
			"not the name of a tree":  {id: plan.Folder{Tree: "../shop", Digest: f.id.Digest}, encoded: f.encoded},
			"not a digest":            {id: plan.Folder{Tree: "shop", Digest: "sha256:.."}, encoded: f.encoded},
		} {
			upload.t = t
			_, err := n[0].begin(&upload)
			wantError(t, err, ErrBadInput, want)
			_, err = n[0].preview(&upload)
			wantError(t, err, ErrBadInput, want)
		}
		wantError(t, n[0].sendBlocks(f, blockSet(0, 1)), ErrNotFound, "has not begun")
		wantError(t, n[0].client.FinishUpload(t.Context(), f.id), ErrNotFound, "has not begun")
		if paths := n[0].storedPaths(); len(paths) > 0 {
			t.Errorf("the refused uploads left %v", paths)
		}
	})
}

func TestWrongBlocksAreRefused(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].uploadPart(f)
		wrong := newFolder(t, "shop", "axcd").streamOf(blockSet(0, 1, 2, 3))
		wantError(t, n[0].client.UploadBlocks(t.Context(), f.id, bytes.NewReader(wrong)), ErrBadInput, `"data" does not match`)
		wantError(t, n[0].client.UploadBlocks(t.Context(), f.id, strings.NewReader("")), ErrBadInput, "cannot receive")
		answer, err := n[0].begin(f)
		wantMissing(t, answer, err, 1, 2, 3)
	})
}

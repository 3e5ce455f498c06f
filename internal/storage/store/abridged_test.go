package store

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// beginAbridged begins an upload with a manifest that was abridged for the given fingerprints.
func (n *testNode) beginAbridged(f, base *testFolder, fingerprints []byte) (Upload, error) {
	data, err := f.manifest.EncodeAbridged(fingerprints)
	check(f.t, err)
	return n.client.BeginUpload(f.t.Context(), f.id, base.id.Digest, bytes.NewReader(data))
}

// withSecondFile returns a copy of a folder that also has the file of newFolder(content).
func (f *testFolder) withSecondFile(content string) *testFolder {
	dir := newFolder(f.t, f.id.Tree, content).dir
	check(f.t, os.Link(filepath.Join(f.dir, "data"), filepath.Join(dir, "kept")))
	return scanFolder(f.t, f.id.Tree, dir)
}

func TestUploadWithAnAbridgedManifest(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		base := newFolder(t, "shop", "abc")
		next := base.withSecondFile("x")
		n[0].upload(base)
		body, err := n[0].client.Fingerprints(t.Context(), base.id)
		check(t, err)
		defer body.Close()
		fingerprints, err := io.ReadAll(body)
		check(t, err)
		answer, err := n[0].beginAbridged(next, base, fingerprints)
		wantMissing(t, answer, err, 0)
		n[0].restart() // the stored manifest must be the whole one
		check(t, n[0].sendBlocks(next, answer.Missing))
		check(t, n[0].client.FinishUpload(t.Context(), next.id))
		n[0].wantHave(base, next)
	})
}

func TestAbridgedManifestNeedsTheRightBase(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		base, wrong := newFolder(t, "shop", "abc"), newFolder(t, "shop", "abd")
		n[0].upload(base, wrong)
		_, err := n[0].beginAbridged(base.withSecondFile("x"), wrong, base.manifest.Fingerprints())
		wantError(t, err, ErrBadInput, "has the digest")
		otherTree := newFolder(t, "blog", "abc")
		_, err = n[0].beginAbridged(otherTree.withSecondFile("x"), base, base.manifest.Fingerprints())
		wantError(t, err, ErrNotFound, "of tree blog")
		_, err = n[0].client.Fingerprints(t.Context(), otherTree.id)
		wantError(t, err, ErrNotFound, "of tree blog")
		n[0].wantHave(base, wrong)
	})
}

func TestPreviewCountsShiftedBlocksLikeAnUpload(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		first, dir := newFolder(t, "shop", "abc"), t.TempDir()
		data, err := os.ReadFile(filepath.Join(first.dir, "data"))
		check(t, err)
		check(t, os.WriteFile(filepath.Join(dir, "data"), append([]byte("new"), data...), 0o644))
		second := scanFolder(t, "shop", dir)
		n[0].upload(first)
		answer, err := n[0].preview(second)
		wantMissing(t, answer, err, 0)
		answer, err = n[0].begin(second)
		wantMissing(t, answer, err, 0)
	})
}

package volume

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// The administrator of one tree may import its volumes, but may run programs only as one user.
func TestImportGivesNoProgramMoreRights(t *testing.T) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, h := range []*tar.Header{
		{Typeflag: tar.TypeDir, Name: "shared", Mode: 0o2775},
		{Typeflag: tar.TypeReg, Name: "tool", Mode: 0o6755, PAXRecords: map[string]string{xattrRecord + capabilityXattr: netRaw}},
	} {
		if err := w.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
	}
	w.Close()
	root := t.TempDir()
	if err := unpack(t.Context(), root, &archive, func() (int64, error) { return math.MaxInt32, nil }, func(int64) {}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]fs.FileMode{"tool": 0o755, "shared": fs.ModeDir | fs.ModeSetgid | 0o775} {
		if info, err := os.Stat(filepath.Join(root, name)); err != nil || info.Mode() != want {
			t.Errorf("%s is %+v (%v), want the mode %v", name, info, err, want)
		}
	}
	if _, err := unix.Getxattr(filepath.Join(root, "tool"), capabilityXattr, nil); err == nil {
		t.Error("the program has kept its capabilities")
	}
}

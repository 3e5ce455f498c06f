package clusterbackup

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
)

const content = "the content of a file"

// smallBackup returns a backup with one folder, with or without its block.
func smallBackup(t *testing.T, withBlock bool) []byte {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	check(os.WriteFile(filepath.Join(dir, "file"), []byte(content), 0o644))
	m, _, err := folder.Scan(t.Context(), dir, nil)
	check(err)
	encoded, err := m.Encode()
	check(err)
	var out bytes.Buffer
	w := newRecordWriter(&out)
	check(w.writeRecord(recordSnapshot, []byte("state")))
	if withBlock {
		check(w.writeRecord(recordBlock, []byte(content)))
	}
	check(w.writeRecord(recordManifest, append([]byte("shop\x00"), encoded...)))
	check(w.writeEnd())
	return out.Bytes()
}

func TestOpenFindsEveryDamage(t *testing.T) {
	good := smallBackup(t, true)
	damaged := [][]byte{append(slices.Clone(good), 0), smallBackup(t, false)}
	for i := range good {
		flipped := slices.Clone(good)
		flipped[i] ^= 1
		damaged = append(damaged, flipped, good[:i])
	}
	for i, data := range damaged {
		if _, err := Open(t.Context(), bytes.NewReader(data)); err == nil {
			t.Errorf("damaged backup %d was accepted", i)
		}
	}
}

func TestOpenRefusesABackupWithoutASnapshot(t *testing.T) {
	var out bytes.Buffer
	if err := newRecordWriter(&out).writeEnd(); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), bytes.NewReader(out.Bytes())); err != errDamaged {
		t.Error(err)
	}
}

func TestOpenRefusesANewerFormat(t *testing.T) {
	data := smallBackup(t, true)
	data[len(Magic)+3]++
	if _, err := Open(t.Context(), bytes.NewReader(data)); err == nil || !strings.Contains(err.Error(), "format 2") {
		t.Error(err)
	}
}

func TestBlocksAreCheckedWhenTheyAreReadAgain(t *testing.T) {
	data := smallBackup(t, true)
	b, err := Open(t.Context(), bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	f, hash := b.Deliveries()[0].Folders[0], folder.HashBlock([]byte(content))
	if block, err := f.ReadBlock(hash, nil); err != nil || string(block) != content {
		t.Errorf("%q, %v", block, err)
	}
	data[bytes.Index(data, []byte(content))]++
	if _, err := f.ReadBlock(hash, nil); err == nil {
		t.Error("a changed block was accepted")
	}
}

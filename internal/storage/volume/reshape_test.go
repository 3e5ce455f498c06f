package volume

import (
	"errors"
	"os"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
)

// A backup gives a changed file a new inode, so it must make the file's hard links again.
func TestBackupLinksAChangedFileAgain(t *testing.T) {
	source, spare := t.TempDir(), t.TempDir()
	for dir, content := range map[string]string{source: "new", spare: "old"} {
		if err := errors.Join(os.WriteFile(dir+"/a", []byte(content), 0o600), os.Link(dir+"/a", dir+"/b")); err != nil {
			t.Fatal(err)
		}
	}
	want, scanErr := new(scanner).scan(t.Context(), source)
	c, err := openTargetCopy(t.Context(), spare, nil)
	if err := errors.Join(scanErr, err); err != nil {
		t.Fatal(err)
	}
	defer c.close()
	c.base = &backupBase{manifest: new(folder.Manifest), isOwn: make(map[string]bool)}
	if _, err := c.reshape(t.Context(), want); err != nil {
		t.Fatal(err)
	}
	file, _ := os.Stat(spare + "/a")
	if link, err := os.Stat(spare + "/b"); !os.SameFile(file, link) {
		t.Errorf("b is no link to a: %v", err)
	}
}

// An unreadable file of an interrupted backup may be a link to a file of the previous backup, so it must come from the source.
func TestBackupFetchesAnUnreadableFileAgain(t *testing.T) {
	previous, spare := t.TempDir(), t.TempDir()
	err := errors.Join(os.WriteFile(previous+"/a", []byte("data"), 0o600), os.Link(previous+"/a", previous+"/b"),
		os.Link(previous+"/a", spare+"/a"), os.Link(previous+"/a", spare+"/b"))
	want, scanErr := new(scanner).scan(t.Context(), previous)
	c, openErr := openTargetCopy(t.Context(), spare, nil)
	if err := errors.Join(err, scanErr, openErr); err != nil {
		t.Fatal(err)
	}
	defer c.close()
	findEntry(c.have, "a").Blocks[0] = unreadableHash
	c.base = &backupBase{root: previous, manifest: want, isOwn: make(map[string]bool)}
	missing, err := c.reshape(t.Context(), want)
	if err != nil || missing.Len() != 1 {
		t.Fatalf("%d blocks are missing, want 1: %v", missing.Len(), err)
	}
	old, _ := os.Stat(previous + "/a")
	file, _ := os.Stat(spare + "/a")
	link, _ := os.Stat(spare + "/b")
	if os.SameFile(file, old) || !os.SameFile(file, link) {
		t.Error("a and b must be one new file")
	}
	if text, err := os.ReadFile(previous + "/a"); string(text) != "data" {
		t.Errorf("the previous backup now has %q: %v", text, err)
	}
}

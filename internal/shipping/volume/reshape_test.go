package volume

import (
	"errors"
	"os"
	"testing"

	"github.com/selfware/selfware/internal/shipping/folder"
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

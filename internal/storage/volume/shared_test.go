package volume

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
)

const containerRoot, webUser, otherUser = layout.FirstID, layout.FirstID + 33, layout.FirstID + 101

// sharedFixture is an empty volume, and an image folder with uploads/seed that belongs to webUser.
type sharedFixture struct {
	*testing.T
	data    string
	content *os.File
}

func newSharedFixture(t *testing.T) sharedFixture {
	need.Root(t)
	f, image := sharedFixture{T: t, data: filepath.Join(t.TempDir(), dataFolder)}, t.TempDir()
	f.check(os.Mkdir(f.data, privateMode), os.Mkdir(image+"/uploads", 0o755), os.WriteFile(image+"/uploads/seed", nil, 0o644))
	if err := GiveFolderToUser(image, webUser, webUser); errors.Is(err, unix.EINVAL) {
		t.Skip("needs a root that can give files to the users of containers")
	}
	var err error
	f.content, err = os.Open(image)
	f.check(err)
	t.Cleanup(func() { f.content.Close() })
	return f
}

func (f sharedFixture) check(errs ...error) {
	f.Helper()
	if err := errors.Join(errs...); err != nil {
		f.Fatal(err)
	}
}

func (f sharedFixture) prepare(user int, u Use) error {
	u.UID, u.GID, u.Shared = user, user, true
	return PrepareForUse(f.data, u)
}

func (f sharedFixture) expectOwner(name string, want uint32) {
	f.Helper()
	if got, err := readOwner(filepath.Join(f.data, name)); err != nil || got.UID != want {
		f.Errorf("%s belongs to %d, want %d: %v", name, got.UID, want, err)
	}
}

func TestImageFillsASharedVolumeThatAReaderHasOpen(t *testing.T) {
	f := newSharedFixture(t)
	f.check(f.prepare(otherUser, Use{ReadOnly: true}), f.prepare(otherUser, Use{ReadOnly: true, Subfolder: "uploads"}))
	mounted, err := os.OpenRoot(f.data + "/uploads")
	f.check(err)
	defer mounted.Close()
	var starts sync.WaitGroup
	errs := make([]error, 4)
	for i := range errs {
		starts.Go(func() { errs[i] = f.prepare(containerRoot, Use{Content: f.content}) })
	}
	starts.Wait()
	_, err = mounted.Stat("seed")
	f.check(append(errs, err)...)
	f.expectOwner(".", webUser)
	f.expectOwner("uploads", webUser)
}

func TestOnlyTheFirstWriterGetsASharedVolume(t *testing.T) {
	f := newSharedFixture(t)
	f.check(f.prepare(otherUser, Use{ReadOnly: true}), f.prepare(webUser, Use{}), os.WriteFile(f.data+"/page", nil, 0o644))
	f.check(f.prepare(otherUser, Use{Content: f.content}), f.prepare(0, Use{}))
	f.expectOwner(".", webUser)
	if _, err := os.Stat(f.data + "/uploads"); err == nil {
		t.Error("a volume with data got the files of an image")
	}
	f.check(f.prepare(otherUser, Use{Subfolder: "var/cache"}))
	f.expectOwner("var/cache", webUser)

	f.check(f.prepare(1234, Use{}), f.prepare(1235, Use{})) // programs without an image replace the containers
	f.expectOwner(".", 1234)
}

func TestReaderSeesTheOwnersOfAnImportedVolume(t *testing.T) {
	f := newSharedFixture(t)
	f.check(os.Mkdir(f.data+"/old", 0o700), os.Chown(f.data+"/old", 33, 33), writeRecord(f.data, ownerRecord{TopMode: new(uint32(0o750))}))
	f.check(f.prepare(otherUser, Use{ReadOnly: true}))
	f.expectOwner("old", webUser)
	f.expectOwner(".", containerRoot)
	if info, err := os.Stat(f.data); err != nil || info.Mode().Perm() != 0o750 {
		t.Errorf("the top folder is %v: %v", info, err)
	}
}

func TestSubfolderGoesToItsWriter(t *testing.T) {
	f := newSharedFixture(t)
	f.check(f.prepare(otherUser, Use{Subfolder: "a/b", Content: f.content}), f.prepare(webUser, Use{Subfolder: "c"}))
	f.expectOwner("a", containerRoot)
	f.expectOwner("a/b/uploads/seed", otherUser)
	f.expectOwner("c", webUser)

	f.check(f.prepare(webUser, Use{Subfolder: "a/b/uploads/seed"}))
	f.expectOwner("a/b/uploads/seed", otherUser)

	f.check(os.Symlink(t.TempDir(), f.data+"/link"))
	if err := f.prepare(webUser, Use{Subfolder: "link/x"}); err == nil || !strings.Contains(err.Error(), "link is a file or a symbolic link") {
		t.Errorf("a subfolder behind a link gives the error %v", err)
	}
}

func TestInterruptedFillingIsCompleted(t *testing.T) {
	f := newSharedFixture(t)
	f.check(f.prepare(webUser, Use{}))
	dir := filepath.Join(filepath.Dir(f.data), mergingFolder)
	f.check(os.MkdirAll(filepath.Join(dir, fillingContent), 0o755), os.WriteFile(filepath.Join(dir, fillingContent, "second"), nil, 0o644))
	f.check(os.WriteFile(f.data+"/first", nil, 0o644), os.WriteFile(filepath.Join(dir, fillingPlan), []byte("{}"), 0o600))
	f.check(f.prepare(webUser, Use{}))
	f.expectOwner("second", 0)
}

func TestWriterReplacesOnlyTheUnchangedFilesOfAReader(t *testing.T) {
	for _, tc := range []struct{ subfolder, written string }{{}, {subfolder: "html"}, {written: "welcome"}, {written: "upload"}} {
		f, image := newSharedFixture(t), t.TempDir()
		welcome, err := os.Open(image)
		f.check(err, os.WriteFile(image+"/welcome", nil, 0o644))
		f.check(f.prepare(otherUser, Use{ReadOnly: true, Subfolder: tc.subfolder, Content: welcome}), welcome.Close())
		f.check(f.prepare(webUser, Use{Subfolder: tc.subfolder})) // this image has nothing there
		top, hasData := filepath.Join(f.data, tc.subfolder), tc.written != ""
		_, err = os.Stat(top + "/welcome")
		f.check(err)
		if hasData {
			f.check(os.WriteFile(filepath.Join(top, tc.written), []byte("data"), 0o644))
		}
		f.check(f.prepare(webUser, Use{Subfolder: tc.subfolder, Content: f.content}))
		if kept, filled := hasRegularFile(top, "welcome"), hasRegularFile(top, "uploads/seed"); kept != hasData || filled == hasData {
			t.Errorf("%+v: has the reader's file: %v; has the writer's file: %v", tc, kept, filled)
		}
	}
}

package volume

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
)

func TestPrepareForContainer(t *testing.T) {
	need.Root(t)
	const root, app = layout.FirstID, layout.FirstID + 999
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); errors.Is(err, unix.EINVAL) {
			t.Skip("needs a root that can give files to the users of containers")
		} else if err != nil {
			t.Fatal(err)
		}
	}
	expectOwner := func(path string, want uint32) {
		t.Helper()
		var st unix.Stat_t
		if err := unix.Lstat(path, &st); err != nil || st.Uid != want {
			t.Errorf("%s belongs to %d, want %d: %v", path, st.Uid, want, err)
		}
	}
	image, empty, imported := t.TempDir(), filepath.Join(t.TempDir(), dataFolder), filepath.Join(t.TempDir(), dataFolder)
	check(os.WriteFile(image+"/seed", nil, 0o600), os.Chown(image+"/seed", app, app), os.Chown(image, app, app))
	check(os.Mkdir(empty, 0o700), os.Mkdir(imported, 0o700), os.WriteFile(imported+"/old", nil, 0o600), os.Chown(imported+"/old", 999, 999))
	content, err := os.Open(image)
	check(err)
	defer content.Close()

	check(PrepareForContainer(empty, Use{UID: root, GID: root, Content: content}))
	expectOwner(empty, app)
	expectOwner(empty+"/seed", app)
	check(os.Remove(empty+"/seed"), PrepareForContainer(empty, Use{UID: root, GID: root, Content: content}))
	if !linux.IsEmptyFolder(empty) {
		t.Error("a volume that its program has emptied was filled again")
	}

	check(PrepareForContainer(imported, Use{UID: root, GID: root, Content: content}))
	expectOwner(imported, root)
	expectOwner(imported+"/old", app)
	if _, err := os.Stat(imported + "/seed"); err == nil {
		t.Error("a volume with data got the files of the image")
	}

	check(ChangeOwner(imported, 1234, 1234))
	expectOwner(imported+"/old", 1234)
	if info, err := os.Stat(filepath.Dir(imported)); err != nil || info.Mode().Perm() != passMode {
		t.Errorf("a program without an image cannot reach the volume again: %v, %v", info, err)
	}
}

package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/layout"
	"github.com/selfware/selfware/internal/test/need"
)

const appUser = layout.FirstID + 999

// writeEntries returns a new folder with entries such as file=text, folder/ and link>target.
func writeEntries(t *testing.T, entries string) string {
	t.Helper()
	need.Root(t)
	dir := filepath.Join(t.TempDir(), dataFolder)
	err := os.Mkdir(dir, 0o755)
	for entry := range strings.FieldsSeq(entries) {
		name, text, isFile := strings.Cut(dir+"/"+entry, "=")
		name, target, isLink := strings.Cut(name, ">")
		err = errors.Join(err, os.MkdirAll(filepath.Dir(name), 0o755))
		if isFile {
			err = errors.Join(err, os.WriteFile(name, []byte(text), 0o644))
		} else if isLink {
			err = errors.Join(err, os.Symlink(target, name))
		}
	}
	err = errors.Join(err, GiveFolderToUser(dir, layout.FirstID, layout.FirstID))
	if errors.Is(err, unix.EINVAL) {
		t.Skip("needs a root that can give files to the users of containers")
	} else if err != nil {
		t.Fatal(err)
	}
	return dir
}

// prepareAndExpect prepares a volume, and compares files with entries such as file=text.
func prepareAndExpect(t *testing.T, data string, u Use, entries string) {
	t.Helper()
	u.GID = u.UID
	if err := PrepareForUse(data, u); err != nil {
		t.Fatal(err)
	}
	for entry := range strings.FieldsSeq(entries) {
		name, want, _ := strings.Cut(entry, "=")
		if got, err := os.ReadFile(filepath.Join(data, name)); err != nil || string(got) != want {
			t.Errorf("%s has %q, want %q: %v", name, got, want, err)
		}
	}
}

func expectWritableByApp(t *testing.T, data, names string) {
	t.Helper()
	for name := range strings.FieldsSeq(names) {
		var st unix.Stat_t
		if err := unix.Lstat(filepath.Join(data, name), &st); err != nil || st.Uid != appUser || st.Mode&0o200 == 0 {
			t.Errorf("%s has the owner %d and the mode %o: %v", name, st.Uid, st.Mode, err)
		}
	}
}

func TestFirstContentReplacesOnlyStubs(t *testing.T) {
	content := writeEntries(t, "edited=git stub=git blank= up/a=git hollow/a=git new/deep/a=git link>stub "+
		"was-file/a=git was-folder=git full=git taken/a=git")
	for _, isShared := range []bool{false, true} {
		data := writeEntries(t, "edited=own stub= blank= up/1=own hollow/ was-file= was-folder/ full/1=own taken=own lock=")
		if err := os.Chown(data, appUser, appUser); err != nil { // the image starts as root, and changes its user
			t.Fatal(err)
		}
		for range 2 {
			prepareAndExpect(t, data, Use{UID: layout.FirstID, Shared: isShared, FirstContent: content},
				"edited=own stub=git up/1=own up/a=git hollow/a=git new/deep/a=git link=git "+
					"was-file/a=git was-folder=git full/1=own taken=own lock=")
			expectWritableByApp(t, data, "stub blank hollow hollow/a new/deep new/deep/a")
		}
	}
}

func TestFirstContentFollowsNoLink(t *testing.T) {
	outside := writeEntries(t, "empty=")
	data := writeEntries(t, "folder>"+outside+" file>"+outside+"/empty dangling>"+outside+"/new")
	content := writeEntries(t, "folder/a=git folder/empty=git file=git dangling=git other=git")
	prepareAndExpect(t, data, Use{UID: appUser, FirstContent: content}, "file= other=git")
	if entries, err := os.ReadDir(outside); len(entries) != 1 {
		t.Errorf("the folder outside the volume has %v: %v", entries, err)
	}
}

func TestFirstContentSparesAFileThatIsBeingWritten(t *testing.T) {
	data := writeEntries(t, "a=old")
	file, err := os.Create(data + "/a")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	prepareAndExpect(t, data, Use{UID: appUser, Shared: true, FirstContent: writeEntries(t, "a=git")}, "a=")
}

func TestFirstContentWinsOverTheImage(t *testing.T) {
	outside, content := writeEntries(t, ""), writeEntries(t, "index=git css/a=git")
	image, err := os.Open(writeEntries(t, "index=image built=image css>"+outside))
	if err != nil {
		t.Fatal(err)
	}
	defer image.Close()
	for _, isShared := range []bool{false, true} {
		data := filepath.Join(t.TempDir(), dataFolder)
		if err := os.Mkdir(data, 0o700); err != nil {
			t.Fatal(err)
		}
		if isShared { // a reader starts first
			prepareAndExpect(t, data, Use{UID: appUser + 1, Shared: true, ReadOnly: true, FirstContent: content}, "index=git")
		}
		writer := Use{UID: appUser, Shared: isShared, Content: image, FirstContent: content}
		prepareAndExpect(t, data, writer, "index=git built=image css/a=git")
		expectWritableByApp(t, data, "index css css/a")
	}
	if !isEmptyFolder(outside) {
		t.Error("the copy has followed a link of the image")
	}
}

func TestFirstContentOfASubfolder(t *testing.T) {
	data, content := writeEntries(t, "own=1"), writeEntries(t, "a=git")
	prepareAndExpect(t, data, Use{UID: appUser, Shared: true, Subfolder: "x/y", FirstContent: content}, "x/y/a=git")
	prepareAndExpect(t, data, Use{UID: appUser, Shared: true, Subfolder: "file", FirstContent: content + "/a"}, "file=git")
	expectWritableByApp(t, data, "x/y x/y/a file")
}

// listFiles returns the entries of a folder that are no folders, as writeEntries takes them.
func listFiles(t *testing.T, dir string) string {
	t.Helper()
	var files []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		files = append(files, name+"="+string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(files, " ")
}

func TestSideFilesStayAwayFromDatabases(t *testing.T) {
	for name, c := range map[string]struct{ volume, shipped, want string }{
		"beside a database": {"a.db=own", "a.db-wal=git a.db-shm=git a.db-journal=git a.db.wal=git", "a.db=own"},
		"of any name":       {"store=own", "store-wal=git", "store=own"},
		"behind a link":     {"real=own store>real", "store-wal=git", "real=own store=own"},
		"an emptied log":    {"a.db=own a.db-journal=", "a.db-journal=git", "a.db=own a.db-journal="},
		"a changed seed":    {"sub/a.db=own", "sub/a.db=git sub/a.db-wal=git", "sub/a.db=own"},
		"without its database": {
			"x=own", "a.db-wal=git b.SQLite3-shm=git c.duckdb.wal=git new/d.sqlite-journal=git new/y=git", "new/y=git x=own",
		},
		"with an empty database": {"x=own", "a.db= a.db-wal=git new/b.db= new/b.db-wal=git", "a.db= new/b.db= x=own"},
		"a seed":                 {"x=own", "a.db=git a.db-wal=git", "a.db=git a.db-wal=git x=own"},
		"a seed in a new folder": {"x=own", "new/a.db=git new/a.db-wal=git", "new/a.db=git new/a.db-wal=git x=own"},
		"an emptied seed":        {"a.db=", "a.db=git a.db-wal=git", "a.db=git a.db-wal=git"},
		"an interrupted copy":    {"a.db-wal=git", "a.db=git a.db-wal=git", "a.db=git a.db-wal=git"},
		"other files":            {"x=own", "0001.wal=git trade-journal=git", "0001.wal=git trade-journal=git x=own"},
		"beside a folder":        {"trade/a=own", "trade-journal=git", "trade/a=own trade-journal=git"},
		"folders":                {"pg=own", "pg-wal/a=git a.db-wal/b=git", "a.db-wal/b=git pg=own pg-wal/a=git"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, isShared := range []bool{false, true} {
				data := writeEntries(t, c.volume)
				for range 2 {
					prepareAndExpect(t, data, Use{UID: appUser, Shared: isShared, FirstContent: writeEntries(t, c.shipped)}, "")
					if got := listFiles(t, data); got != c.want {
						t.Fatalf("the volume has %s, want %s", got, c.want)
					}
				}
			}
		})
	}
}

func TestSideFileSparesADatabaseThatIsBeingCreated(t *testing.T) {
	data := writeEntries(t, "")
	file, err := os.Create(data + "/a.db")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	prepareAndExpect(t, data, Use{UID: appUser, Shared: true, FirstContent: writeEntries(t, "a.db=git a.db-wal=git")}, "")
	if got := listFiles(t, data); got != "a.db=" {
		t.Errorf("the volume has %s", got)
	}
}

func TestSideFileSparesADatabaseOfTheImage(t *testing.T) {
	image, err := os.Open(writeEntries(t, "a.db=image store=image seed=image"))
	if err != nil {
		t.Fatal(err)
	}
	defer image.Close()
	content := writeEntries(t, "a.db-wal=git store-wal=git seed=git seed-wal=git")
	for _, isShared := range []bool{false, true} {
		data := filepath.Join(t.TempDir(), dataFolder)
		if err := os.Mkdir(data, 0o700); err != nil {
			t.Fatal(err)
		}
		prepareAndExpect(t, data, Use{UID: appUser, Shared: isShared, Content: image, FirstContent: content}, "")
		if got := listFiles(t, data); got != "a.db=image seed=git seed-wal=git store=image" {
			t.Errorf("the volume has %s", got)
		}
	}
}

// The node creates a folder for a missing subfolder. In the place of a side file, that would keep the database from opening.
func TestSideFileThatIsMountedByItselfIsEmpty(t *testing.T) {
	data, content := writeEntries(t, "a.db=own"), writeEntries(t, "a.db-wal=git")
	prepareAndExpect(t, data, Use{UID: appUser, Shared: true, Subfolder: "a.db-wal", FirstContent: content + "/a.db-wal"}, "a.db-wal=")
	expectWritableByApp(t, data, "a.db-wal")
}

func TestLogOfASeedIsCopiedFirst(t *testing.T) {
	data := writeEntries(t, "")
	missing, err := findMissingEntries(data, Use{FirstContent: writeEntries(t, "a.db=git a.db-wal=git")})
	if err != nil || len(missing) != 2 || missing[0].path != "a.db-wal" {
		t.Fatalf("got %v, %v", missing, err)
	}
	if err := os.WriteFile(data+"/a.db", []byte("own"), 0o644); err != nil { // by a process that shares the volume
		t.Fatal(err)
	}
	if err := copyMissingEntries(data, missing, Use{}); err != nil || listFiles(t, data) != "a.db=own" {
		t.Errorf("the volume has %s: %v", listFiles(t, data), err)
	}
}

package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/process/firstcontent"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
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

// newVolume returns the data folder of a volume that has just been created.
func newVolume(t *testing.T) string {
	t.Helper()
	data := filepath.Join(t.TempDir(), dataFolder)
	if err := os.Mkdir(data, privateMode); err != nil {
		t.Fatal(err)
	}
	return data
}

// inOneTree returns uses as a node gets them from one revision of a tree.
func inOneTree(uses ...Use) []Use {
	var all []tree.VolumeUse
	for i, u := range uses {
		uses[i].GID, uses[i].Own = u.UID, tree.VolumeUse{Subfolder: u.Subfolder, ReadOnly: u.ReadOnly, Content: u.FirstContent}
		if u.FirstContent != "" && !slices.Contains(all, uses[i].Own) {
			all = append(all, uses[i].Own)
		}
	}
	for i := range uses {
		uses[i].AllUses = all
	}
	return uses
}

// sharedUse returns the use of a container that writes to a shared volume.
func sharedUse(subfolder, content string) Use {
	return Use{UID: appUser, Shared: true, Subfolder: subfolder, FirstContent: content}
}

// openImage returns the folder that an image has at the path of a volume. entries is as for writeEntries.
func openImage(t *testing.T, entries string) *os.File {
	t.Helper()
	image, err := os.Open(writeEntries(t, entries))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { image.Close() })
	return image
}

// startAndExpect prepares a volume, and compares all its files with the result of listFiles.
func startAndExpect(t *testing.T, data string, u Use, want string) {
	t.Helper()
	if err := PrepareForUse(data, u); err != nil {
		t.Fatal(err)
	}
	if got := listFiles(t, data); got != want {
		t.Errorf("the volume has %q, want %q", got, want)
	}
}

// changeAsProgram deletes entries of a volume, and then adds entries as writeEntries does.
func changeAsProgram(t *testing.T, data, deleted, added string) {
	t.Helper()
	var err error
	for name := range strings.FieldsSeq(deleted) {
		err = errors.Join(err, os.RemoveAll(filepath.Join(data, name)))
	}
	if err := errors.Join(err, firstcontent.CopyOver(writeEntries(t, added), data, rootOfContainers)); err != nil {
		t.Fatal(err)
	}
}

// prepareAndExpect prepares a volume, and compares some files with entries such as file=text.
func prepareAndExpect(t *testing.T, data string, u Use, entries string) {
	t.Helper()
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

func TestFirstContentEntersOnce(t *testing.T) {
	content, later := writeEntries(t, "dir/a=git journal=git"), writeEntries(t, "journal=later new=later")
	for _, u := range []Use{{UID: appUser}, {UID: appUser, Shared: true}, {UID: appUser, Shared: true, Content: openImage(t, "")}, {UID: 0}} {
		data := newVolume(t)
		u.FirstContent = content
		startAndExpect(t, data, inOneTree(u)[0], "dir/a=git journal=git")
		changeAsProgram(t, data, "dir journal", "")
		startAndExpect(t, data, inOneTree(u)[0], "")
		u.FirstContent = later
		startAndExpect(t, data, inOneTree(u)[0], "")
		if err := FillFromFiles(data, inOneTree(u)[0]); err != nil || !linux.IsEmptyFolder(data) {
			t.Errorf("the volume has %q: %v", listFiles(t, data), err)
		}
	}
}

// Version 0.8 left the same traces as a start without first content.
func TestUsedVolumeIsNotNewEvenIfEmpty(t *testing.T) {
	content := writeEntries(t, "journal=git")
	for _, earlier := range []Use{{UID: 0}, {UID: appUser}, {UID: appUser, Shared: true, ReadOnly: true}, sharedUse("x", "")} {
		data := newVolume(t)
		startAndExpect(t, data, earlier, "")
		changeAsProgram(t, data, "x", "")
		startAndExpect(t, data, inOneTree(sharedUse("", content))[0], "")
	}
	imported := newVolume(t)
	if err := writeRecord(imported, ownerRecord{TopMode: new(uint32(0o755))}); err != nil {
		t.Fatal(err)
	}
	startAndExpect(t, imported, inOneTree(Use{UID: appUser, FirstContent: content, Content: openImage(t, "")})[0], "")
}

func TestNewVolumeGetsAllFilesInAnyOrderOfStarts(t *testing.T) {
	top := writeEntries(t, "icons/cart=git logo=git")
	reader := sharedUse("", top)
	reader.ReadOnly = true
	for name, first := range map[string]Use{"subfolder": sharedUse("icons", top+"/icons"), "reader": reader, "no content": sharedUse("", "")} {
		t.Run(name, func(t *testing.T) {
			data, uses := newVolume(t), inOneTree(first, sharedUse("", top))
			prepareAndExpect(t, data, uses[0], "")
			startAndExpect(t, data, uses[1], "icons/cart=git logo=git")
			expectWritableByApp(t, data, "logo icons icons/cart")
		})
	}
}

func TestLaterStartBringsNoDeletedFileBack(t *testing.T) {
	top := writeEntries(t, "icons/cart=git icons/flag= icons/\xff=git logo=git")
	uses := inOneTree(sharedUse("", top), sharedUse("icons", top+"/icons"))
	uses[1].Content = openImage(t, "")
	for i := range uses {
		data := newVolume(t)
		prepareAndExpect(t, data, uses[i], "icons/cart=git")
		changeAsProgram(t, data, "icons", "")
		startAndExpect(t, data, uses[1-i], "logo=git")
	}
}

func TestLaterDeployBringsNoFiles(t *testing.T) {
	top := writeEntries(t, "a/1=git b/2=git")
	a, b := sharedUse("a", top+"/a"), sharedUse("b", top+"/b")
	data := newVolume(t)
	startAndExpect(t, data, inOneTree(a)[0], "a/1=git")
	for _, u := range inOneTree(a, b, sharedUse("", top)) {
		startAndExpect(t, data, u, "a/1=git")
	}

	// The content changes before its child has started. It enters only where no program may have written.
	data = newVolume(t)
	startAndExpect(t, data, inOneTree(a, sharedUse("", top))[0], "a/1=git")
	startAndExpect(t, data, inOneTree(a, sharedUse("", writeEntries(t, "a/journal=later b/2=later")))[1], "a/1=git b/2=later")
}

func TestNextStartCompletesAnInterruptedCopy(t *testing.T) {
	data, u := newVolume(t), inOneTree(Use{UID: appUser, FirstContent: writeEntries(t, "a=git b=git")})[0]
	err := withFirstContent(data, u, func(path string, u Use) error {
		return errors.Join(prepareOwnerAndImageFiles(path, u), addFirstContent(path, u, contentList{"a": true}), errors.New("crash"))
	})
	if err == nil || listFiles(t, data) != "a=git" {
		t.Fatalf("the volume has %q: %v", listFiles(t, data), err)
	}
	startAndExpect(t, data, u, "a=git b=git")
}

func TestCopiesOfAVolumeKeepItsWait(t *testing.T) {
	top := writeEntries(t, "icons/cart=git logo=git")
	uses := inOneTree(sharedUse("icons", top+"/icons"), sharedUse("", top))
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.backUp()
		startAndExpect(c.T, c.a.data(), uses[0], "icons/cart=git")
		changeAsProgram(c.T, c.a.data(), "icons/cart", "")

		copier, mirror := NewCopier(filepath.Dir(c.a.data())), c.TempDir()
		defer copier.Close()
		c.must(errors.Join(copier.CopyEarly(c.Context(), mirror), copier.Finish(c.Context(), mirror)))
		startAndExpect(c.T, filepath.Join(mirror, dataFolder), uses[1], "logo=git")

		c.precopy()
		c.finishMove()
		startAndExpect(c.T, c.home.data(), uses[1], "logo=git")

		c.beginCopyingRestore(c.a) // of the backup from before the first start
		c.freeze()
		c.awaitSuccess()
		c.publish()
		c.complete()
		startAndExpect(c.T, c.home.data(), uses[1], "")
	})
}

func TestFirstContentReplacesOnlyStubs(t *testing.T) {
	outside := writeEntries(t, "empty=")
	content := writeEntries(t, "edited=git stub=git blank= up/a=git hollow/a=git new/deep/a=git link>stub "+
		"was-file/a=git was-folder=git full=git taken/a=git folder/a=git folder/empty=git file=git dangling=git open=git")
	data, uses := newVolume(t), inOneTree(Use{UID: layout.FirstID, Shared: true}, sharedUse("", content))
	prepareAndExpect(t, data, uses[0], "")
	changeAsProgram(t, data, "", "edited=own stub= blank= up/1=own hollow/ was-file= was-folder/ full/1=own taken=own lock= "+
		"folder>"+outside+" file>"+outside+"/empty dangling>"+outside+"/new")
	file, err := os.Create(data + "/open")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	prepareAndExpect(t, data, uses[1], "edited=own stub=git up/1=own up/a=git hollow/a=git new/deep/a=git link=git "+
		"was-file/a=git was-folder=git full/1=own taken=own lock= open=")
	expectWritableByApp(t, data, "stub blank hollow hollow/a new/deep new/deep/a")
	if got := listFiles(t, outside); got != "empty=" {
		t.Errorf("the folder outside the volume has %s", got)
	}
}

func TestFirstContentWinsOverTheImage(t *testing.T) {
	outside, content := writeEntries(t, ""), writeEntries(t, "index=git css/a=git")
	image := openImage(t, "index=image built=image css>"+outside)
	for _, isShared := range []bool{false, true} {
		data := newVolume(t)
		uses := inOneTree(Use{UID: appUser, Shared: isShared, Content: image, FirstContent: content},
			Use{UID: appUser + 1, Shared: true, ReadOnly: true, FirstContent: content})
		if isShared { // a reader starts first
			prepareAndExpect(t, data, uses[1], "index=git")
		}
		prepareAndExpect(t, data, uses[0], "index=git built=image css/a=git")
		expectWritableByApp(t, data, "index css css/a")
	}
	if !linux.IsEmptyFolder(outside) {
		t.Error("the copy has followed a link of the image")
	}
}

func TestImageOfAWriterDeletesNoFirstContent(t *testing.T) {
	reader := Use{UID: appUser, Shared: true, ReadOnly: true, FirstContent: writeEntries(t, "index=git")}
	for _, content := range []string{"", writeEntries(t, "")} {
		data, uses := newVolume(t), inOneTree(reader, sharedUse("", content))
		uses[1].Content = openImage(t, "built=image")
		startAndExpect(t, data, uses[0], "index=git")
		prepareAndExpect(t, data, uses[1], "index=git")
	}
}

func TestMountedFileNeverBecomesAFolder(t *testing.T) {
	data, u := newVolume(t), inOneTree(sharedUse("x/file", writeEntries(t, "file=git")+"/file"))[0]
	startAndExpect(t, data, u, "x/file=git")
	changeAsProgram(t, data, "x", "")
	startAndExpect(t, data, u, "x/file=")
	expectWritableByApp(t, data, "x/file")
}

func TestSideFileSparesADatabaseOfTheImage(t *testing.T) {
	image := openImage(t, "a.db=image store=image seed=image")
	content := writeEntries(t, "a.db-wal=git b.db-wal=git store-wal=git seed=git seed-wal=git trade-journal=git")
	for _, isShared := range []bool{false, true} {
		u := inOneTree(Use{UID: appUser, Shared: isShared, Content: image, FirstContent: content})[0]
		startAndExpect(t, newVolume(t), u, "a.db=image seed=git seed-wal=git store=image trade-journal=git")
	}
}

func TestLogOfASeedIsCopiedFirst(t *testing.T) {
	u := Use{FirstContent: writeEntries(t, "a.db=git a.db-wal=git")}
	missing, err := findMissingEntries(newVolume(t), u, contentList{"a.db": true, "a.db-wal": true})
	if err != nil || len(missing) != 2 || missing[0].path != "a.db-wal" {
		t.Errorf("got %v, %v", missing, err)
	}
}

package source

import (
	"archive/zip"
	"bytes"
	"fmt"
	"testing"

	"github.com/selfware/selfware/tree"
)

// Listing the folder would find the link first, so this error can only come from the count.
func TestFolderWithTooManyEntriesIsRefusedBeforeItIsListed(t *testing.T) {
	files := map[string]string{ignoreFile: "ignored", "ignored/a": "", "ignored/b": "", "sub/a": "", "sub/b": ""}
	lim := defaultLimits()
	lim.maxEntries = 4
	_, err := tryOpen(t, tree.Files{Path: makeFolder(t, files)}, Options{}, lim)
	must(t, err)
	files["link"] = "-> /outside"
	_, err = tryOpen(t, tree.Files{Path: makeFolder(t, files)}, Options{}, lim)
	expectError(t, err, "more than 4 entries")
}

// Unpacking would fail at the third member, so this error can only come from the count.
func TestArchiveWithTooManyEntriesIsRefusedBeforeItIsUnpacked(t *testing.T) {
	lim := defaultLimits()
	lim.maxEntries, lim.uncountedEntries = 4, 2
	archive := makeTar(t, file("a", ""), file("b", ""), file("/c", ""), file("d", ""), file("e", ""))
	expectDownloadError(t, serve(t, "a", archive), lim, "more than 4 entries")
	expectDownloadError(t, serve(t, "a", gzipped(t, archive)), lim, "more than 4 entries")
	s, err := tryOpen(t, serve(t, "a", gzipped(t, makeTar(t, file("a", "1"), file("b", "2"), file("c", "3"), file("d", "4")))), Options{}, lim)
	must(t, err)
	expectFiles(t, s, "a b c d")
}

func TestStatedZipEntries(t *testing.T) {
	for _, count := range []int{3, 70_000} { // more than 65,535 need the format zip64
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		for i := range count {
			_, err := w.CreateHeader(&zip.FileHeader{Name: fmt.Sprint(i)})
			must(t, err)
		}
		must(t, w.SetComment("a comment"))
		must(t, w.Close())
		if got := statedZipEntries(bytes.NewReader(b.Bytes()), int64(b.Len())); got != uint64(count) {
			t.Errorf("got %d, want %d", got, count)
		}
	}
}

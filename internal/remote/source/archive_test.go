package source

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

type testEntry struct {
	tar.Header
	content string
}

func file(name, content string) testEntry {
	e := testEntry{tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o640, Size: int64(len(content))}, content}
	if strings.HasPrefix(content, "#!") {
		e.Mode = 0o4750
	}
	return e
}

func entryOfType(flag byte, name, target string) testEntry {
	return testEntry{Name: name, Typeflag: flag, Linkname: target}
}

func dir(name string) testEntry              { return entryOfType(tar.TypeDir, name, "") }
func symlink(name, target string) testEntry  { return entryOfType(tar.TypeSymlink, name, target) }
func hardLink(name, target string) testEntry { return entryOfType(tar.TypeLink, name, target) }

func makeTar(t *testing.T, entries ...testEntry) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, e := range entries {
		must(t, w.WriteHeader(&e.Header))
		_, err := io.WriteString(w, e.content)
		must(t, err)
	}
	must(t, w.Close())
	return b.Bytes()
}

func makeZip(t *testing.T, entries ...testEntry) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, e := range entries {
		h := zip.FileHeader{Name: e.Name, Method: zip.Deflate}
		if !strings.Contains(e.Name, `\`) { // otherwise it is made on Windows
			h.SetMode(e.FileInfo().Mode())
		}
		content, err := w.CreateHeader(&h)
		must(t, err)
		_, err = io.WriteString(content, e.content+e.Linkname)
		must(t, err)
	}
	must(t, w.Close())
	return b.Bytes()
}

func gzipped(t *testing.T, data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(data)
	must(t, err)
	must(t, w.Close())
	return b.Bytes()
}

func mustOpenDownload(t *testing.T, name string, content []byte) *Source {
	t.Helper()
	s, err := tryOpen(t, serve(t, name, content), Options{}, defaultLimits())
	must(t, err)
	return s
}

// appTarBzip2 has the same files as the archives below. Go cannot write bzip2.
const appTarBzip2 = "QlpoOTFBWSZTWQaNov4AAKP7gMmACABoAP+AAqJ6JV4ABAggAJIMqaaNAGhoD1Bo9QRU1TAnpGmIDIGmm2vfznxJlQrKm7cWIKY5" +
	"YRErhxovCbWNkkQgGU36w47X6tRWimeelqvCkw6xpFsUZGjA5rqAjAwlHyJLBCgm0hEbti09EzqB8pVQryCB+LuSKcKEgDRtF/A="

func TestArchiveHasTheDigestOfItsFolder(t *testing.T) {
	want := mustOpenPath(t, makeFolder(t, map[string]string{"app/api": "#!", "app/lib/a": "a", "app/current": "-> lib"}), Options{}).Manifest.Digest()
	entries := []testEntry{dir("./"), dir("./app/"), file("./app/lib/a", "a"), symlink("app/current", "lib"), file("app/api", "#!"), file("app/.git/HEAD", "x"), dir("app/lib/")}
	comment := testEntry{Typeflag: tar.TypeXGlobalHeader, PAXRecords: map[string]string{"comment": "as git archive writes it"}}
	bzip2, err := base64.StdEncoding.DecodeString(appTarBzip2)
	must(t, err)
	for format, content := range map[string][]byte{
		"tar": makeTar(t, entries...), "tar.gz": gzipped(t, makeTar(t, slices.Insert(entries, 0, comment)...)), "zip": makeZip(t, entries...), "tar.bz2": bzip2,
	} {
		s := mustOpenDownload(t, "download", content)
		expectFiles(t, s, "app/api* app/current app/lib/a")
		if got := s.Manifest.Digest(); got != want || len(s.Warnings) > 0 {
			t.Errorf("%s: got %s and the warnings %q, want %s", format, got, s.Warnings, want)
		}
	}
}

func TestWhatADownloadBecomes(t *testing.T) {
	for _, c := range []struct {
		name    string
		content []byte
		want    string
	}{
		{"api", []byte("\x7fELF"), "api*"},
		{"api.gz", gzipped(t, []byte("\x7fELF")), "api*"},
		{"app.jar", makeZip(t, file("Main.class", "x")), "app.jar*"},
		{"", makeZip(t, file(`lib\a`, "x")), "lib/a"},
		{"a", makeTar(t, file("BZh", "x")), "BZh"},
		{"a", makeTar(t, file(ignoreFile, "*"), file("a", "x")), "a"},
		{"a", makeTar(t, file("a", "#!"), hardLink("b", "./a"), hardLink("b", "b"), file("a", "replaced")), "a b*"},
	} {
		expectFiles(t, mustOpenDownload(t, c.name, c.content), c.want)
	}
}

func TestWarningsAboutAnArchive(t *testing.T) {
	got := strings.Join(mustOpenDownload(t, "a.tar", makeTar(t, file(".env", "A=1"), entryOfType(tar.TypeChar, "null", ""))).Warnings, "\n")
	for _, want := range []string{`/a.tar: left out "null"`, `/a.tar: ".env" may contain secrets`} {
		if !strings.Contains(got, want) || strings.Contains(got, "token") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestBadEntries(t *testing.T) {
	for _, c := range []struct {
		entries []testEntry
		want    string
	}{
		{[]testEntry{file("a/../../\x1b", "x")}, `cannot unpack "a/../../\x1b": the name contains ".."`},
		{[]testEntry{file("/a", "x")}, "the name is absolute"},
		{[]testEntry{file(strings.Repeat("a/", 300)+"a", "x")}, "256 levels"},
		{[]testEntry{file(strings.Repeat("\x1b", 300), "x")}, "file name too long"},
		{[]testEntry{symlink("a", "..")}, "leads out of the folder"},
		{[]testEntry{symlink("a", "/missing")}, "leads out of the folder"},
		{[]testEntry{symlink("a", "."), symlink("b", "a/..")}, "leads out of the folder"},
		{[]testEntry{symlink("a", ".."), file("a/b/c", "x")}, `written through the link "a"`},
		{[]testEntry{dir("d/"), symlink("a", "d"), file("a/b", "x")}, `written through the link "a"`},
		{[]testEntry{symlink("a", "b"), file("a", "x")}, "both as a link and as a file"},
		{[]testEntry{file("a/b", "x"), symlink("a", "b")}, "both as a folder and as a link"},
		{[]testEntry{file("a", "x"), file("a/b", "x")}, `"a" both as a file and as a folder`},
		{[]testEntry{file(".", "x")}, "both as a folder and as a file"},
		{[]testEntry{dir("a/")}, "there are no files to ship"},
	} {
		expectDownloadError(t, serve(t, "a", makeTar(t, c.entries...)), defaultLimits(), c.want)
		expectDownloadError(t, serve(t, "a", makeZip(t, c.entries...)), defaultLimits(), c.want)
	}
	for _, target := range []string{"../a", "/a", "missing", "link", "."} {
		archive := makeTar(t, file("a", "x"), symlink("link", "a"), hardLink("b", target))
		expectDownloadError(t, serve(t, "a", archive), defaultLimits(), "not an earlier file of the archive")
	}
}

func TestBadDownloads(t *testing.T) {
	long := file("a", strings.Repeat("abcdefgh", 1000))
	plain, zipped := makeTar(t, long), makeZip(t, long)
	compressed := gzipped(t, plain)
	for _, c := range []struct {
		name    string
		content []byte
		want    string
	}{
		{"a", nil, "the download is empty"},
		{"a", plain[:2000], "damaged or incomplete"},
		{"a", compressed[:len(compressed)/2], "damaged or incomplete"},
		{"a", zipped[:len(zipped)-10], "damaged or incomplete"},
		{"a", []byte("BZh9 and nothing useful"), "damaged or incomplete"},
		{"a", makeZip(t, file(`..\a`, "x")), `the name contains ".."`},
		{"a", []byte("\xfd7zXZ\x00"), "the format xz is not supported"},
		{"a.tar.gz", []byte("<html>Please log in</html>"), "named like an archive"},
		{"a.tar.gz", gzipped(t, makeTar(t)), "named like an archive"},
		{"latest/", []byte("#!"), "does not end in a name"},
		{"a%2F..", []byte("#!"), "does not end in a name"},
	} {
		expectDownloadError(t, serve(t, c.name, c.content), defaultLimits(), c.want)
	}
}

func TestLimitsOfAnArchive(t *testing.T) {
	zeros := file("a", string(make([]byte, 2<<20)))
	var empty, links []testEntry
	for i := range 20 {
		empty, links = append(empty, file(fmt.Sprint(i), "")), append(links, hardLink(fmt.Sprint(i), "a"))
	}
	header := makeTar(t, testEntry{Name: "a", PAXRecords: map[string]string{"comment": strings.Repeat("a", 400)}})[:2*tarBlockSize]
	lowRatio := func(l *limits) { l.minExpansion = 1 << 20 }
	for _, c := range []struct {
		content []byte
		lower   func(*limits)
		want    string
	}{
		{gzipped(t, makeTar(t, zeros)), lowRatio, "decompression bomb"},
		{makeZip(t, zeros), lowRatio, "decompression bomb"},
		{gzipped(t, []byte(zeros.content)), lowRatio, "decompression bomb"},
		{gzipped(t, bytes.Repeat(header, 2000)), lowRatio, "decompression bomb"},
		{gzipped(t, makeTar(t, slices.Insert(links, 0, file("a", zeros.content[:100<<10]))...)), lowRatio, "decompression bomb"},
		{makeZip(t, zeros), func(l *limits) { l.maxBytes = 1 << 20 }, "larger than 1.0 MiB"},
		{makeZip(t, zeros), func(l *limits) { l.room = func() int64 { return 1 << 20 } }, "set TMPDIR"},
		{[]byte("#!"), func(l *limits) { l.room = func() int64 { return 0 } }, "set TMPDIR"},
		{makeTar(t, empty...), func(l *limits) { l.maxEntries = 19 }, "more than 19 entries"},
		{makeZip(t, empty...), func(l *limits) { l.maxEntries = 19 }, "more than 19 entries"},
		{makeTar(t, file("a/b/c/d", "")), func(l *limits) { l.maxEntries = 3 }, "more than 3 entries"},
	} {
		lim := defaultLimits()
		c.lower(&lim)
		expectDownloadError(t, serve(t, "a", c.content), lim, c.want)
	}
}

// The archive ends after the header, so this error can only come from the size that the header states.
func TestHugeEntryIsRefusedBeforeItIsRead(t *testing.T) {
	var b bytes.Buffer
	must(t, tar.NewWriter(&b).WriteHeader(&tar.Header{Name: "a", Size: 1 << 40}))
	lim := defaultLimits()
	lim.room = func() int64 { return 1 << 50 }
	expectDownloadError(t, serve(t, "a", b.Bytes()), lim, "expand to more than 256 MiB")
}

package source

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/tree"
)

// makeFolder writes files by their paths. A file is executable if it begins with "#!", and a link if it begins
// with "-> ".
func makeFolder(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		file := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(file), 0o755))
		switch target, isLink := strings.CutPrefix(content, "-> "); {
		case isLink:
			must(t, os.Symlink(target, file))
		case strings.HasPrefix(content, "#!"):
			must(t, os.WriteFile(file, []byte(content), 0o755))
		default:
			must(t, os.WriteFile(file, []byte(content), 0o644))
		}
	}
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tryOpen opens and closes a source, and checks that no temporary file is left.
func tryOpen(t *testing.T, f tree.Files, opts Options, lim limits) (*Source, error) {
	t.Helper()
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	s, err := openWithLimits(t.Context(), f, opts, lim)
	if err == nil {
		for number := range s.Blocks.Index().Len() {
			_, err := s.Blocks.ReadBlock(number, nil)
			must(t, err)
		}
		must(t, s.Close())
	}
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("temporary files are left: %v", left)
	}
	return s, err
}

func mustOpenPath(t *testing.T, path string, opts Options) *Source {
	t.Helper()
	s, err := tryOpen(t, tree.Files{Path: path}, opts, defaultLimits())
	must(t, err)
	return s
}

// expectFiles compares the files and links of s with a list in which "*" follows each executable file.
func expectFiles(t *testing.T, s *Source, want string) {
	t.Helper()
	var got []string
	for _, e := range s.Manifest.Entries {
		switch {
		case e.Kind == folder.File && e.Mode == folder.ModeExecutable:
			got = append(got, e.Path+"*")
		case e.Kind != folder.Dir:
			got = append(got, e.Path)
		}
	}
	if strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestFolderIsRelativeToTheTreeFile(t *testing.T) {
	dir := makeFolder(t, map[string]string{"app/build/api": "#!", "app/build/lib/a": "a", "app/build/current": "-> lib", "app/deploy/shop.yaml": "", "link": "-> app/deploy"})
	const want = "api* current lib/a"
	expectFiles(t, mustOpenPath(t, "./build", Options{Dir: dir + "/app"}), want)
	expectFiles(t, mustOpenPath(t, "../build/", Options{Dir: dir + "/link"}), want)
	expectFiles(t, mustOpenPath(t, dir+"/app/build", Options{Dir: dir + "/link"}), want)
	t.Chdir(dir + "/app")
	expectFiles(t, mustOpenPath(t, "build", Options{}), want)
}

func TestSingleFileBecomesAFolder(t *testing.T) {
	dir := makeFolder(t, map[string]string{"bin/api": "#!", "bin/other": "x", "bin/app.tar": "not unpacked", "latest": "-> bin/api"})
	for path, want := range map[string]string{"bin/api": "api*", "bin/app.tar": "app.tar", "latest": "latest*"} {
		expectFiles(t, mustOpenPath(t, path, Options{Dir: dir}), want)
	}
}

func TestIgnoredFiles(t *testing.T) {
	dir := makeFolder(t, map[string]string{
		ignoreFile: "# logs\n*.log\n!keep.log\n/top\ncache/\ndocs/**/*.md\nvenv\n", "sub/" + ignoreFile: "/only-here\n!sub.log\n",
		"a.log": "", "keep.log": "", "top": "", "only-here": "", "cache/a": "", "docs/a/b/c.md": "", "docs/a.txt": "", "venv/python": "-> /usr/bin/python",
		"sub/top": "", "sub/cache": "", "sub/only-here": "", "sub/sub.log": "", "sub/b.log": "",
		".git/HEAD": "", "sub/.git": "gitdir: x", ".hg/a": "", ".DS_Store": "", ".gitignore": "*",
	})
	expectFiles(t, mustOpenPath(t, dir, Options{}), ".gitignore docs/a.txt keep.log only-here sub/cache sub/sub.log sub/top")
}

func TestIgnoreFileAsEditorsSaveIt(t *testing.T) {
	for name, text := range map[string]string{
		"CRLF": "a\r\nb\r\n", "CR": "a\rb", "byte order mark": "\ufeffa\nb", "trailing spaces": "a  \n\nb \n",
		"UTF-16LE": "\xff\xfea\x00\r\x00\n\x00b\x00", "UTF-16BE": "\xfe\xff\x00a\x00\n\x00b",
	} {
		t.Run(name, func(t *testing.T) {
			expectFiles(t, mustOpenPath(t, makeFolder(t, map[string]string{ignoreFile: text, "a": "", "b": "", "c": ""}), Options{}), "c")
		})
	}
}

func TestEditingTheTreeFileKeepsTheDigest(t *testing.T) {
	digestWith := func(text string) string {
		dir := makeFolder(t, map[string]string{"app/api": "#!", "app/deploy/real.yaml": text, "app/shop.yaml": "-> deploy/real.yaml", "app/" + ignoreFile: "# " + text, "link": "-> app"})
		t.Chdir(dir)
		s := mustOpenPath(t, ".", Options{Dir: "link", TreeFile: "link/shop.yaml"})
		expectFiles(t, s, "api*")
		return s.Manifest.Digest()
	}
	if before, after := digestWith("replicas: 1"), digestWith("replicas: 20"); before != after {
		t.Errorf("the digest changed from %s to %s", before, after)
	}
}

func TestBadFolders(t *testing.T) {
	for _, c := range []struct {
		files map[string]string
		want  string
	}{
		{map[string]string{"other": ""}, "build: there is no folder or file"},
		{map[string]string{"build/.git/HEAD": ""}, "there are no files to ship"},
		{map[string]string{"build/a/b": "", "build/" + ignoreFile: "b"}, "there are no files to ship"},
		{map[string]string{"build/a": "-> ../other", "other": ""}, `the link "a" to "../other" leads out of the folder`},
		{map[string]string{"build/a": "", "build/sub/" + ignoreFile: "a\n[[:nope:]]"}, `cannot use "sub/.selfwareignore": line 2: "[[:nope:]]" is not a pattern`},
		{map[string]string{"build/a": "", "build/" + ignoreFile: "a\x00"}, "zero byte"},
		{map[string]string{"build/a": "", "build/" + ignoreFile: "-> missing"}, `cannot use ".selfwareignore": no such file`},
		{map[string]string{"build/a": "", "build/" + ignoreFile + "/a": ""}, "it must be a text file"},
		{map[string]string{"build/a": "", "build/" + ignoreFile: strings.Repeat("a", maxIgnoreFileBytes+1)}, "at most 1.0 MiB"},
	} {
		_, err := tryOpen(t, tree.Files{Path: "build"}, Options{Dir: makeFolder(t, c.files)}, defaultLimits())
		expectError(t, err, c.want)
	}
}

func TestPipesAreNeverOpened(t *testing.T) {
	dir := makeFolder(t, map[string]string{"a": ""})
	must(t, syscall.Mkfifo(dir+"/pipe\x1b", 0o600))
	want := []string{`.: left out "pipe\x1b", because devices, sockets and pipes cannot be shipped.`}
	if got := mustOpenPath(t, ".", Options{Dir: dir}).Warnings; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	_, err := Open(t.Context(), tree.Files{Path: "pipe\x1b"}, Options{Dir: dir})
	expectError(t, err, `"pipe\x1b": it is neither a folder nor a regular file`)
}

func TestOpenStopsWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	dir := makeFolder(t, map[string]string{"a": "a"})
	for _, f := range []tree.Files{{Path: dir}, {Path: dir + "/a"}, serve(t, "a", []byte("a"))} {
		if _, err := Open(ctx, f, Options{}); !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %v", Name(f), err)
		}
	}
}

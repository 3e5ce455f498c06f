package imagetest

import (
	"crypto/sha256"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

// leftOut matches the files of packages that no image needs. It includes /etc, which the machine's owner may have edited.
var leftOut = regexp.MustCompile(`^/(etc|var|(usr/)?lib/(systemd|tmpfiles\.d))(/|$)` +
	`|^/usr/share/(doc|doc-base|man|info|locale|lintian|vim|bash-completion|zoneinfo/(right|posix))(/|$)` +
	`|/(gconv|bitcode|llvmjit)`)

// machineFiles collects files of this machine for a layer. The key is the path, which has no symbolic link in its parents.
type machineFiles map[string]File

// findPackages returns the installed packages that match the patterns of dpkg-query.
func findPackages(patterns ...string) (installed []string) {
	args := append([]string{"--show", "--showformat", "${db:Status-Status} ${binary:Package}\n"}, patterns...)
	out, _ := exec.Command("dpkg-query", args...).Output() // It fails if any pattern has no match.
	for line := range strings.Lines(string(out)) {
		if name, found := strings.CutPrefix(strings.TrimSpace(line), "installed "); found {
			installed = append(installed, name)
		}
	}
	return installed
}

// collectPackages returns the files of Debian packages, and the libraries that those load. It skips the test if a required
// package is not installed. The names may be patterns.
func collectPackages(t testing.TB, required, optional []string) machineFiles {
	t.Helper()
	need.Program(t, "dpkg-query")
	for _, pattern := range required {
		if len(findPackages(pattern)) == 0 {
			t.Skip("needs the package " + pattern)
		}
	}
	packages := findPackages(slices.Concat(required, optional)...)
	out, err := exec.Command("dpkg-query", append([]string{"--listfiles"}, packages...)...).Output()
	check(t, err)
	files := machineFiles{}
	for path := range strings.SplitSeq(string(out), "\n") {
		if !filepath.IsAbs(path) || leftOut.MatchString(path) {
			continue
		}
		if _, err := files.addPath(filepath.Clean(path)); !errors.Is(err, fs.ErrNotExist) {
			check(t, err)
		}
	}
	return files
}

// addPath adds an entry, what leads to it, and the libraries that it loads. It returns the entry's key.
func (m machineFiles) addPath(path string) (string, error) {
	if _, found := m[path]; found || path == "/" {
		return path, nil
	}
	parent, err := m.addPathAndTarget(filepath.Dir(path))
	if err != nil {
		return "", err
	}
	path = filepath.Join(parent, filepath.Base(path))
	if _, found := m[path]; found {
		return path, nil
	}
	info, err := os.Lstat(path)
	if err != nil {
		return "", err
	}
	f := File{Path: path, Mode: int64(info.Mode().Perm())}
	switch {
	case info.IsDir():
		f.Path += "/"
	case info.Mode().IsRegular():
		f.source, f.sourceInfo = path, info
	default:
		if f.Link, err = os.Readlink(path); err != nil {
			return "", err
		}
	}
	m[path] = f
	return path, m.addLibrariesOf(f)
}

// addPathAndTarget is like addPath, but also follows a symbolic link. It returns the key of the link's target.
func (m machineFiles) addPathAndTarget(path string) (string, error) {
	const maxLinks = 40
	for range maxLinks {
		key, err := m.addPath(path)
		if err != nil || m[key].Link == "" {
			return key, err
		}
		path = m[key].Link
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(key), path)
		}
	}
	return "", fmt.Errorf("%q leads through too many links", path)
}

// addLibrariesOf adds the shared libraries that a program or a library loads.
func (m machineFiles) addLibrariesOf(f File) error {
	if f.source == "" {
		return nil
	}
	program, err := elf.Open(f.source)
	if err != nil {
		return nil // it is some other kind of file
	}
	defer program.Close()
	names, err := program.ImportedLibraries()
	for _, name := range names {
		paths, globErr := filepath.Glob("/usr/lib/*-linux-gnu*/" + name)
		err = errors.Join(err, globErr)
		for _, path := range paths {
			_, addErr := m.addPathAndTarget(path)
			err = errors.Join(err, addErr)
		}
	}
	return err
}

// sortedExcept returns the files that a lower layer lacks, and all folders. Parents come before their children.
func (m machineFiles) sortedExcept(lower machineFiles) (files []File) {
	for _, path := range slices.Sorted(maps.Keys(m)) {
		if _, found := lower[path]; !found || strings.HasSuffix(m[path].Path, "/") {
			files = append(files, m[path])
		}
	}
	return files
}

// loadCachedLayer returns a layer that is kept in the user's cache folder, and builds it if necessary. The cache's key
// covers the names, sizes and times of the files.
func loadCachedLayer(t testing.TB, files []File, isZstd bool) layer {
	t.Helper()
	key := sha256.New()
	fmt.Fprintln(key, isZstd)
	for _, f := range files {
		h := f.tarHeader()
		fmt.Fprintf(key, "%q %q %q %o %d %d %d %d\n", h.Name, h.Linkname, f.Data, h.Mode, h.Uid, h.Gid, h.Size, h.ModTime.Unix())
	}
	cache, err := os.UserCacheDir()
	check(t, err)
	dir := filepath.Join(cache, "selfware-imagetest", fmt.Sprintf("%x", key.Sum(nil)))
	if _, err := os.Stat(dir); err != nil {
		buildCachedLayer(t, dir, files, isZstd)
	}
	l := layer{open: func() (io.ReadCloser, error) { return os.Open(filepath.Join(dir, "blob")) }}
	info, err := os.ReadFile(filepath.Join(dir, "info.json"))
	check(t, err)
	check(t, json.Unmarshal(info, &l.layerInfo))
	return l
}

// buildCachedLayer creates dir in one step, because other test processes may build the same layer.
func buildCachedLayer(t testing.TB, dir string, files []File, isZstd bool) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(dir), 0o700))
	work, err := os.MkdirTemp(filepath.Dir(dir), "unfinished")
	check(t, err)
	defer os.RemoveAll(work)
	blob, err := os.Create(filepath.Join(work, "blob"))
	check(t, err)
	info, err := writeLayer(blob, files, isZstd)
	check(t, errors.Join(err, blob.Close()))
	encoded, err := json.Marshal(info)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(work, "info.json"), encoded, 0o600))
	if err := os.Rename(work, dir); !errors.Is(err, fs.ErrExist) {
		check(t, err)
	}
}

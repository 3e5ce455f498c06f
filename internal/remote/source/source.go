package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/tree"
)

// Options says where the tree file is, and how to report the progress of a download.
type Options struct {
	// Dir is the folder of the tree file, at which a relative path starts. If it is empty, the working directory is used.
	Dir string
	// TreeFile is the path of the tree file, as it would be opened, or "". It is left out of a folder that contains it,
	// so that editing it does not change the digest.
	TreeFile string
	// LeftOut has the paths of further files that are left out like TreeFile.
	LeftOut []string
	// Includes, if set, chooses the entries of a local folder. It gets the folder without links, and a path inside it.
	Includes func(dir, entry string) bool
	// MountPoints are the places inside a local folder at which a container has other mounts.
	MountPoints []MountPoint
	// MayBeEmpty accepts a folder or an archive without files.
	MayBeEmpty bool
	// Progress, if set, is called during a download, by the goroutine that called Open. The total is -1 if the
	// server does not state it.
	Progress func(done, total int64)
}

// Source is a folder that is ready to be uploaded.
type Source struct {
	Manifest *folder.Manifest
	// Dir is where the folder is on this machine, and Blocks reads from it.
	Dir    string
	Blocks *folder.Reader
	// File is the name of the only file in the folder, if the source is that file and not a folder or an archive.
	// List does not set it.
	File string
	// Warnings are sentences for the user. Each begins with the Name of the source.
	Warnings []string

	rules   *ignoreRules // nil unless the source is a local folder
	tempDir string       // "" if there is none
}

// Name returns the path of f, or its URL without the parts that may be secret.
func Name(f tree.Files) string {
	if f.URL != "" {
		return textutil.PublicURL(f.URL)
	}
	if quoted := strconv.Quote(f.Path); quoted != `"`+f.Path+`"` {
		return quoted
	}
	return f.Path
}

// Open reads or downloads the Path or the URL of f. Its errors begin with the Name of f. The caller must call Close.
func Open(ctx context.Context, f tree.Files, opts Options) (*Source, error) {
	return openWithLimits(ctx, f, opts, defaultLimits())
}

func openWithLimits(ctx context.Context, f tree.Files, opts Options, lim limits) (*Source, error) {
	s := new(Source)
	var err error
	switch {
	case f.URL != "":
		err = s.openURL(ctx, f, opts, lim)
	case f.Path != "":
		err = s.openPath(ctx, f.Path, opts, lim)
	default:
		return nil, errors.New("files has neither a path nor a URL")
	}
	if err == nil {
		err = checkHasFiles(s.Manifest, opts)
	}
	if folder.IsNoSpace(err) {
		err = noRoomError()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", Name(f), err), s.Close())
	}
	if f.Path != "" && s.File == "" {
		s.addMountPoints(opts.MountPoints)
	}
	for i, warning := range s.Warnings {
		s.Warnings[i] = Name(f) + ": " + warning
	}
	return s, nil
}

// Close releases the folder and removes all temporary files.
func (s *Source) Close() error {
	var err error
	if s.Blocks != nil {
		err = s.Blocks.Close()
	}
	return errors.Join(err, os.RemoveAll(s.tempDir))
}

// List is like Open for the Path of f, but reads no content except for ignore files. The result has only a Dir and a
// Manifest without hashes, and need not be closed.
func List(ctx context.Context, f tree.Files, opts Options) (*Source, error) {
	s := new(Source)
	if err := s.listPath(ctx, f.Path, opts); err != nil {
		return nil, fmt.Errorf("%s: %w", Name(f), err)
	}
	return s, nil
}

func (s *Source) listPath(ctx context.Context, path string, opts Options) error {
	path, info, err := findSource(path, opts.Dir)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		file := folder.Entry{Kind: folder.File, Mode: folder.ModeReadOnly, Size: info.Size()}
		if info.Mode()&0o111 != 0 {
			file.Mode = folder.ModeExecutable
		}
		s.Dir, file.Path = filepath.Split(path)
		s.Manifest = &folder.Manifest{Entries: []folder.Entry{{Path: ".", Kind: folder.Dir, Mode: folder.ModeExecutable}, file}}
		return nil
	}
	return s.walkWithIgnoreRules(ctx, path, opts, folder.MaxEntries, func(ctx context.Context, skip folder.SkipFunc) (err error) {
		s.Manifest, err = folder.List(ctx, s.Dir, skip)
		if err != nil {
			return err
		}
		return checkHasFiles(s.Manifest, opts)
	})
}

// findSource returns the folder or the regular file that a path in a tree file names. dir is as in Options.
func findSource(path, dir string) (found string, info fs.FileInfo, err error) {
	if !filepath.IsAbs(path) && dir != "" {
		path = dir + "/" + path // Join would resolve ".." wrongly if dir is a link
	}
	info, err = os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil, fmt.Errorf("there is no folder or file %q; build it first, or correct the path, which is relative to the tree file", filepath.Clean(path))
	case err != nil:
		return "", nil, withoutPath(err)
	case !info.IsDir() && !info.Mode().IsRegular():
		return "", nil, errors.New("it is neither a folder nor a regular file")
	}
	return path, info, nil
}

func (s *Source) openPath(ctx context.Context, path string, opts Options, lim limits) error {
	path, info, err := findSource(path, opts.Dir)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return s.openSingleFile(ctx, path, info, lim)
	}
	return s.walkWithIgnoreRules(ctx, path, opts, lim.maxEntries, s.scanFolder)
}

// walkWithIgnoreRules sets s.Dir to the folder at path, and calls walk with a function that skips what is ignored there.
func (s *Source) walkWithIgnoreRules(ctx context.Context, path string, opts Options, maxEntries int, walk func(context.Context, folder.SkipFunc) error) (err error) {
	s.Dir, err = realPath(path)
	if err != nil {
		return withoutPath(err)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	counter := entryCounter{maxEntries: maxEntries, entries: 1} // the folder itself is an entry
	err = counter.countFolder(ctx, s.Dir, "", newIgnoreRules(s.Dir, opts).skipFunc(cancel))
	if err != nil {
		err = fmt.Errorf("%w; list what is not needed in %s", err, ignoreFile)
	} else {
		s.rules = newIgnoreRules(s.Dir, opts)
		err = walk(ctx, s.rules.skipFunc(cancel))
	}
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// openSingleFile makes a folder with a copy of one file. The file may be a link, or lie in a folder that cannot be
// listed.
func (s *Source) openSingleFile(ctx context.Context, path string, info fs.FileInfo, lim limits) error {
	file, err := os.Open(path)
	if err != nil {
		return withoutPath(err)
	}
	defer file.Close()
	u, err := s.newUnpacker(lim, info.Size())
	if err != nil {
		return err
	}
	defer u.root.Close()
	name := filepath.Base(path)
	err = u.writeMember(ctx, member{name: name, kind: folder.File, executable: info.Mode()&0o111 != 0, modTime: info.ModTime(), size: info.Size(), content: file})
	if err != nil {
		return withoutPath(err)
	}
	after, err := file.Stat()
	if err != nil || after.Size() != info.Size() || !after.ModTime().Equal(info.ModTime()) {
		return &folder.ChangedError{Path: name}
	}
	s.File = name
	return s.scanFolder(ctx, nil)
}

func (s *Source) openURL(ctx context.Context, f tree.Files, opts Options, lim limits) error {
	file, size, err := downloadFile(ctx, f, opts.Progress, lim)
	if err != nil {
		return err
	}
	defer file.Close()
	u, err := s.newUnpacker(lim, size)
	if err != nil {
		return err
	}
	defer u.root.Close()
	if err := u.unpackDownload(ctx, file, size, lastElement(f.URL)); err != nil {
		return err
	}
	s.File, s.Warnings = u.singleFile, specialFileWarnings(u.special)
	return s.scanFolder(ctx, func(path string, _ bool) bool { return isAlwaysLeftOut(path) })
}

// scanFolder sets the manifest and the blocks of s.Dir, and adds warnings.
func (s *Source) scanFolder(ctx context.Context, skip folder.SkipFunc) error {
	manifest, special, err := folder.Scan(ctx, s.Dir, skip)
	if err != nil {
		return err
	}
	s.Manifest = manifest
	s.Blocks, err = folder.NewReader(s.Dir, manifest)
	if err != nil {
		return err
	}
	s.Warnings = append(s.Warnings, specialFileWarnings(special)...)
	if s.rules == nil {
		s.Warnings = append(s.Warnings, s.secretWarnings()...)
	}
	return nil
}

func checkHasFiles(m *folder.Manifest, opts Options) error {
	if !opts.MayBeEmpty && !slices.ContainsFunc(m.Entries, func(e folder.Entry) bool { return e.Kind == folder.File }) {
		return errors.New("there are no files to ship: the folder is empty, or everything in it is ignored")
	}
	return nil
}

// realPath returns an absolute path without links.
func realPath(path string) (string, error) {
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		path = dir + "/" + path
	}
	return filepath.EvalSymlinks(path)
}

// withoutPath removes the file names that package os puts in its errors. They are not quoted, and may contain control
// characters.
func withoutPath(err error) error {
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		return withoutPath(inner.Err)
	}
	if inner, ok := errors.AsType[*os.LinkError](err); ok {
		return withoutPath(inner.Err)
	}
	return err
}

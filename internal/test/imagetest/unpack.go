package imagetest

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
)

// The names with which a layer deletes a file of the layers below it, or all that they have in a folder.
const (
	whiteoutPrefix = ".wh."
	opaqueMarker   = ".wh..wh..opq"
)

// Folder is like Unpack, but makes a temporary folder and returns its path.
func (i Image) Folder(t testing.TB) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "image")
	i.Unpack(t, dir)
	return dir
}

// Unpack creates dir and its parents, and writes the image there as a store would: see package layout. It does not sync.
// It skips the test unless the test can set the owners.
func (i Image) Unpack(t testing.TB, dir string) {
	t.Helper()
	need.Root(t)
	check(t, os.MkdirAll(filepath.Dir(dir), 0o711))
	can, err := folder.CanSetOwners(filepath.Dir(dir))
	check(t, err)
	if !can {
		t.Skip("needs a root that can give files to the users of containers")
	}
	check(t, os.Mkdir(dir, layout.FolderMode))
	top, err := os.OpenRoot(dir)
	check(t, err)
	defer top.Close()
	check(t, top.Chown(".", layout.FirstID, layout.FirstID))
	config, err := json.Marshal(i.config)
	check(t, err)
	check(t, unpackEntry(top, File{Path: layout.ConfigFile}.tarHeader(), strings.NewReader(string(config))))
	check(t, makeFolders(top, layout.RootFolder))
	root, err := top.OpenRoot(layout.RootFolder)
	check(t, err)
	defer root.Close()
	for _, l := range i.layers {
		check(t, unpackLayer(root, l))
	}
}

func unpackLayer(root *os.Root, l layer) error {
	plain, err := l.openPlain()
	if err != nil {
		return err
	}
	defer plain.Close()
	for archive := tar.NewReader(plain); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = unpackEntry(root, h, archive)
		}
		if err != nil {
			return err
		}
	}
}

// unpackEntry applies one entry of a layer. An opaque marker must come before the other entries of its folder.
func unpackEntry(root *os.Root, h *tar.Header, content io.Reader) error {
	name := path.Clean(h.Name)
	parent, base := path.Dir(name), path.Base(name)
	if err := makeFolders(root, parent); err != nil {
		return err
	}
	var err error
	switch {
	case base == opaqueMarker:
		return emptyFolder(root, parent)
	case strings.HasPrefix(base, whiteoutPrefix):
		return root.RemoveAll(path.Join(parent, strings.TrimPrefix(base, whiteoutPrefix)))
	case h.Typeflag == tar.TypeDir:
		err = makeFolders(root, name)
	case h.Typeflag == tar.TypeSymlink:
		return errors.Join(root.RemoveAll(name), root.Symlink(h.Linkname, name), root.Lchown(name, layout.FirstID+h.Uid, layout.FirstID+h.Gid))
	default:
		data, readErr := io.ReadAll(content)
		err = errors.Join(readErr, root.RemoveAll(name), root.WriteFile(name, data, 0o600))
	}
	return errors.Join(err, root.Chown(name, layout.FirstID+h.Uid, layout.FirstID+h.Gid), root.Chmod(name, h.FileInfo().Mode()&^fs.ModeType),
		root.Chtimes(name, h.ModTime, h.ModTime))
}

// makeFolders creates a folder and its parents, if they are missing. They belong to the containers' root.
func makeFolders(root *os.Root, name string) error {
	if _, err := root.Stat(name); !errors.Is(err, fs.ErrNotExist) || name == "." {
		return err
	}
	if err := makeFolders(root, path.Dir(name)); err != nil {
		return err
	}
	return errors.Join(root.Mkdir(name, 0o700), root.Chown(name, layout.FirstID, layout.FirstID), root.Chmod(name, 0o755))
}

func emptyFolder(root *os.Root, name string) error {
	children, err := fs.ReadDir(root.FS(), name)
	for _, child := range children {
		err = errors.Join(err, root.RemoveAll(path.Join(name, child.Name())))
	}
	return err
}

package store

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// diskFormat is the version of the layout below Config.Dir.
const diskFormat = 1

// The names in a store's folder. Package volume has further names there.
const (
	formatFile   = "format"
	lockFile     = "lock"
	filesDir     = "files"     // TREE/HEX: complete folders
	manifestsDir = "manifests" // TREE/HEX: the manifests of complete and partial folders
	partialDir   = "partial"   // TREE/HEX: folders that are being uploaded or fetched
	damagedDir   = "damaged"   // TREE/HEX: a file for each folder that must be rebuilt, with the reason
)

// Everybody may pass through the folders that lead to shipped files, but only the store may list them.
const (
	passableMode fs.FileMode = 0o711
	privateMode  fs.FileMode = 0o700
)

const digestPrefix = "sha256:"

// FilesPath returns the path of a tree's shipped files or image in the store at dir. If that folder exists, it is complete,
// and an image has its owners.
func FilesPath(dir, treeName, digest string) string {
	return filepath.Join(dir, filesDir, treeName, strings.TrimPrefix(digest, digestPrefix))
}

// Exists reports whether a store has ever been created at dir.
func Exists(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, formatFile))
	return !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, unix.ENOTDIR)
}

// layout is the path of a store's folder.
type layout string

// path returns the place of a folder in one of the store's areas.
func (l layout) path(area string, f plan.Folder) string {
	return filepath.Join(string(l), area, f.Tree, strings.TrimPrefix(f.Digest, digestPrefix))
}

// leftoverPath returns a new name beside a complete folder, for a copy that is about to replace the folder or has made
// way. A process whose working directory is in such a copy can go on using it. A read-only folder can be renamed
// within its parent without being root.
func (l layout) leftoverPath(f plan.Folder) string {
	return l.path(filesDir, f) + "." + rand.Text()
}

// checkFolderName refuses names that could lead out of the store.
func checkFolderName(f plan.Folder) error {
	if !tree.ValidID(f.Tree) {
		return errorf(ErrBadInput, "%q is not the name of a tree", f.Tree)
	}
	if !tree.ValidDigest(f.Digest) {
		return errorf(ErrBadInput, "%q is not a digest: it must be sha256: and 64 hex digits", f.Digest)
	}
	return nil
}

// createAndLock creates the store's folder if necessary, locks it, and checks its format. Closing the file releases the lock.
func (l layout) createAndLock() (*os.File, error) {
	if !filepath.IsAbs(string(l)) {
		return nil, fmt.Errorf("the store's folder %q must be an absolute path", l)
	}
	if err := os.MkdirAll(filepath.Dir(string(l)), 0o755); err != nil {
		return nil, err
	}
	if err := makeDir(string(l), passableMode); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(filepath.Join(string(l), lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	err = unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		err = fmt.Errorf("%w: %s", ErrLocked, l)
	}
	if err == nil {
		err = l.checkFormat()
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// ErrLocked is the error of New if the folder is locked.
var ErrLocked = errors.New("another process uses the store's folder")

// checkFormat refuses a store of a newer version, and marks a new store with this version.
func (l layout) checkFormat() error {
	path := filepath.Join(string(l), formatFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		// The operator may have created the folder.
		if err := os.Chmod(string(l), passableMode); err != nil {
			return err
		}
		return linux.WriteFileDurably(path, fmt.Appendln(nil, diskFormat), 0o600)
	}
	if err != nil {
		return err
	}
	format, err := strconv.Atoi(strings.TrimSpace(string(data)))
	switch {
	case err != nil || format < 1:
		return fmt.Errorf("%s does not contain the version of a store; choose another folder with --store", path)
	case format > diskFormat:
		return fmt.Errorf("the store %s has format %d, but this version reads only format %d; upgrade this node", l, format, diskFormat)
	}
	return nil
}

// makeParents creates the parents of a folder's place in an area, and returns that place.
func (l layout) makeParents(area string, f plan.Folder) (string, error) {
	mode := privateMode
	if area == filesDir {
		mode = passableMode
	}
	path := l.path(area, f)
	if err := makeDir(filepath.Join(string(l), area), mode); err != nil {
		return "", err
	}
	return path, makeDir(filepath.Dir(path), mode)
}

// diskEntry is a name in one of the store's areas.
type diskEntry struct {
	id plan.Folder
	// suffix is what follows the digest. It is empty or begins with a dot.
	suffix string
}

// listArea returns the entries of an area. It skips names that the store would not have written.
func (l layout) listArea(area string) ([]diskEntry, error) {
	trees, err := os.ReadDir(filepath.Join(string(l), area))
	if err != nil {
		return nil, ignoreMissing(err)
	}
	var found []diskEntry
	for _, t := range trees {
		if !t.IsDir() {
			continue
		}
		entries, err := os.ReadDir(filepath.Join(string(l), area, t.Name()))
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			hex, _, _ := strings.Cut(e.Name(), ".")
			if f := (plan.Folder{Tree: t.Name(), Digest: digestPrefix + hex}); checkFolderName(f) == nil {
				found = append(found, diskEntry{id: f, suffix: e.Name()[len(hex):]})
			}
		}
	}
	return found, nil
}

// makeDir durably creates a folder with exactly this mode, whatever the umask. It leaves an existing folder alone.
func makeDir(path string, mode fs.FileMode) error {
	err := os.Mkdir(path, mode)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(os.Chmod(path, mode), linux.SyncDir(filepath.Dir(path)))
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

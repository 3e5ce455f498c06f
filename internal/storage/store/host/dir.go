package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/volume"
)

// EnvTemporary is set for the nodes of `selfware-node dev`, whose volumes may be on tmpfs.
const EnvTemporary = "SELFWARE_TEMPORARY_STORE"

// Dir returns the absolute path of a node's store. configured is the setting from --store, or "". The default is beside
// the data dir, because children may not enter that.
func Dir(dataDir, configured string) string { return cmp.Or(configured, Absolute(dataDir)+".store") }

// Absolute returns path as a clean, absolute path, or unchanged if the working directory is gone.
func Absolute(path string) string {
	whole, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	return whole
}

// CheckApart returns an error if one of the two folders contains the other. Both must be absolute and clean.
func CheckApart(storeDir, dataDir string) error {
	contains := func(outer, inner string) bool {
		return strings.HasPrefix(inner+"/", strings.TrimSuffix(outer, "/")+"/")
	}
	switch {
	case contains(dataDir, storeDir):
		return fmt.Errorf("cannot use --store %s: it is inside the data dir, which children may not enter; choose a folder beside it", storeDir)
	case contains(storeDir, dataDir):
		return fmt.Errorf("cannot use --store %s: it contains the data dir; choose a folder of its own", storeDir)
	}
	return nil
}

// NearestExisting returns dir if it exists, and otherwise the closest folder above it that exists.
func NearestExisting(dir string) string {
	for {
		_, err := os.Stat(dir)
		if err == nil || dir == filepath.Dir(dir) {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// CheckDir returns an error if this process cannot keep a store at dir. It creates nothing.
func CheckDir(dir string) error {
	existing := NearestExisting(dir)
	info, err := os.Stat(existing)
	switch {
	case err != nil:
	case !info.IsDir():
		err = unix.ENOTDIR
	default:
		err = unix.Access(existing, unix.W_OK|unix.X_OK)
	}
	if pathErr, is := errors.AsType[*fs.PathError](err); is {
		err = pathErr.Err
	}
	if err != nil {
		return fmt.Errorf("cannot keep files and volumes in %s: %s: %w; create that folder for the node's user, or stop the node and "+
			"repeat its init or join command with --store DIR", dir, existing, err)
	}
	return nil
}

// CheckNewDir returns an error if dir is not a folder, or has other content than a store. A store changes the mode of
// its folder, and deletes what it takes for its own leftovers.
func CheckNewDir(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist), err == nil && store.Exists(dir):
		return nil
	case err != nil:
		return fmt.Errorf("cannot use --store %s: %w", dir, err)
	}
	for _, e := range entries {
		if name := e.Name(); name != "lost+found" && name != "lock" && name != "format.new" { // the last two: its creation was interrupted
			return fmt.Errorf("cannot use --store %s: it holds %q, and is not a store; choose an empty or a new folder", dir, name)
		}
	}
	return nil
}

// HasVolumes reports whether the store at dir has a volume, or may have one.
func HasVolumes(dir string) bool {
	if !store.Exists(dir) {
		return false
	}
	// The paths of all volumes match this pattern.
	found, err := fs.Glob(os.DirFS(dir), volume.Path("", "*/*"))
	return err != nil || len(found) > 0
}

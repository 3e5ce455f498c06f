package volume

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/linux"
)

// The names of folders and files; see the package comment.
const (
	volumesFolder   = "volumes"
	incomingFolder  = "incoming"
	retiredFolder   = "retired"
	discardedFolder = "discarded"
	backupsFolder   = "backups"
	scratchFolder   = "scratch"
	resticFolder    = "restic"
	manifestFile    = "manifest"
	dataFolder      = "data"
	stampFile       = "stamp"
)

// The modes of folders. Workers of any user must reach their data, but may list nothing on the way.
const (
	passMode    fs.FileMode = 0o711
	privateMode fs.FileMode = 0o700
)

// Place says where the volumes of a node are, and whose they must be.
type Place struct {
	Store   string // the store's folder
	Cluster string // the cluster's id
	Node    string // the node's id
}

// Path returns the folder that a worker gets for a volume. The name is a full name, such as shop/cache/2, for which
// tree.ValidVolumeName holds.
func Path(store, name string) string { return filepath.Join(homeDir(store, name), dataFolder) }

// nameOfPath is the reverse of Path, and returns "" for the path of anything else. It looks only at the end of the path,
// because the agent may know the store's folder by another path.
func nameOfPath(path string) string {
	parts := strings.Split(filepath.Clean(path), "/")
	parts = parts[max(0, len(parts)-4):]
	if len(parts) < 4 || parts[0] != volumesFolder || parts[3] != dataFolder {
		return ""
	}
	return parts[1] + "/" + unflatten(parts[2])
}

// homeDir returns the folder that has the data and the stamp of an installed volume.
func homeDir(store, name string) string {
	treeName, rest, _ := strings.Cut(name, "/")
	return filepath.Join(store, volumesFolder, treeName, flatten(rest))
}

// flatten turns the name of a volume into one component of a path, and unflatten reverses that.
func flatten(name string) string   { return strings.ReplaceAll(name, "/", "@") }
func unflatten(name string) string { return strings.ReplaceAll(name, "@", "/") }

// incomingRoot returns the folder of this node's transfers. A node of another cluster, or with another id, gets another
// folder, because an unfinished copy has no stamp that could say whose it is.
func (p Place) incomingRoot() string { return filepath.Join(p.Store, incomingFolder, p.ownerName()) }

func (p Place) ownerName() string {
	sum := sha256.Sum256([]byte(p.Cluster + "\x00" + p.Node))
	return hex.EncodeToString(sum[:8])
}

// backupsRoot is like incomingRoot, for the backups that this node has or is making.
func (p Place) backupsRoot() string { return filepath.Join(p.Store, backupsFolder, p.ownerName()) }

// backupDir returns the folder of the backup of a volume that has this number.
func (p Place) backupDir(name string, id, number uint64) string {
	return filepath.Join(p.backupsRoot(), fmt.Sprintf("%d@%s+%d", number, flatten(name), id))
}

// scratchPath returns a path in the folder whose content is deleted when the store starts.
func (p Place) scratchPath(name string) string { return filepath.Join(p.Store, scratchFolder, name) }

// incomingDir returns the folder in which a transfer builds a generation of a volume.
func (p Place) incomingDir(name string, generation uint64) string {
	return filepath.Join(p.incomingRoot(), strconv.FormatUint(generation, 10)+"@"+flatten(name))
}

// makeDirs creates a folder and its missing parents with exactly this mode, and syncs their entries. It also syncs
// the entry of a folder that exists, because its creator may have been interrupted.
func makeDirs(dir string, mode fs.FileMode) error {
	err := os.Mkdir(dir, mode)
	if errors.Is(err, fs.ErrNotExist) {
		if err := makeDirs(filepath.Dir(dir), passMode); err != nil {
			return err
		}
		err = os.Mkdir(dir, mode)
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err := os.Chmod(dir, mode); err != nil {
		return err
	}
	return linux.SyncDir(filepath.Dir(dir))
}

// renameDurably renames a folder, and syncs both parents.
func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(linux.SyncDir(filepath.Dir(to)), linux.SyncDir(filepath.Dir(from)))
}

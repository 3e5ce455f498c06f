package claim

import (
	"context"
	"os"
	"time"
)

// Store is what the runner needs of the node's store. Its methods may block on the disk, and are called concurrently.
type Store interface {
	// CheckFolders returns nil if the files are complete and each volume is the ordered copy. waited is how long the
	// start has waited so far.
	CheckFolders(f *Folders, waited time.Duration) *Obstacle
	// ChangeOwner gives a volume to a user, unless it belongs to that user already. For a shared volume, v.Writers decides.
	ChangeOwner(v Volume, uid, gid int) error
	// NoteUse says that a child is starting on the volumes at paths, or has exited. It never blocks.
	NoteUse(paths []string)
	// RecordUser says that a child with this uid has run on a volume. It does nothing if the store knows the volume's user.
	RecordUser(v Volume, uid int) error

	// CheckImages returns an error if the store cannot keep images with their owners.
	CheckImages() error
	// ContainersDir returns the folder for the files that containers write outside their volumes. It may not exist yet.
	ContainersDir() string
	// PrepareForContainer gives a volume to a container's user. If the volume is new, it first gets a copy of the folder
	// content, unless that is nil. For a shared volume, v.Writers decides who gets it.
	PrepareForContainer(v Volume, content *os.File, uid, gid int) error

	// SaveSockets remembers the open sockets in the volume at path.
	SaveSockets(path string) error
	// RestoreSockets puts back the saved sockets that are still open, unless another open socket has taken their place.
	RestoreSockets(path string) error

	// PrepareWorkFolder creates f.ProgramFolder, and gives its scratch folders to a user. With keep, it leaves a work
	// folder that exists. It also copies shipped content into the volumes that have no files.
	PrepareWorkFolder(ctx context.Context, f *Folders, keep bool, uid, gid int) error
	// RemoveUnusedWorkFolders removes all work folders but those of some children. children returns their paths. A child
	// must be listed there before PrepareWorkFolder is called for it.
	RemoveUnusedWorkFolders(children func() []string) error
}

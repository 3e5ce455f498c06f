package volume

import (
	"os"
	"sync"

	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/tree"
)

// Use describes the process that is about to start on a volume.
type Use struct {
	// UID and GID are the ids that the machine sees.
	UID, GID int
	Shared   bool
	Writers  claim.Writers
	// ReadOnly, Subfolder and Content are for containers. Content is the image's folder at the volume's place, or nil.
	ReadOnly  bool
	Subfolder string
	Content   *os.File
	// FirstContent, Own and AllUses are FirstContent, Use and AllUses of claim.Volume.
	FirstContent string
	Own          tree.VolumeUse
	AllUses      []tree.VolumeUse
}

// preparing has a *sync.Mutex for the path of each volume, so that processes which start at once take turns.
var preparing sync.Map

func lockPreparation(path string) (unlock func()) {
	lock, _ := preparing.LoadOrStore(path, new(sync.Mutex))
	lock.(*sync.Mutex).Lock()
	return lock.(*sync.Mutex).Unlock
}

// PrepareForUse makes the volume at path usable for a process. A volume that is not shared is prepared as by ChangeOwner
// or PrepareForContainer.
//
// A shared volume is given to the first user that may write to all of it, and again when it goes from containers to programs
// without an image, or the other way round. writers.go has the rules for later changes of its owner. As long as a shared volume
// or a subfolder has no files, each container copies its Content there. The Content of a container that writes also replaces
// placeholders.
func PrepareForUse(path string, u Use) error {
	defer lockPreparation(path)()
	return withFirstContent(path, u, prepareOwnerAndImageFiles)
}

// FillFromFiles only gives the volume at path its first content. It is for a program whose user may not exist yet.
func FillFromFiles(path string, u Use) error {
	defer lockPreparation(path)()
	return withFirstContent(path, u, func(string, Use) error { return nil })
}

func prepareOwnerAndImageFiles(path string, u Use) error {
	user := owner{uint32(u.UID), uint32(u.GID)}
	var err error
	switch {
	case u.Shared && user.isInContainer():
		err = prepareSharedForContainer(path, user, u)
	case u.Shared:
		err = prepareSharedForProcess(path, user, u)
	case !user.isInContainer():
		err = ChangeOwner(path, u.UID, u.GID)
	case u.Subfolder == "":
		err = PrepareForContainer(path, u)
	default:
		err = PrepareForContainer(path, Use{UID: u.UID, GID: u.GID})
	}
	if err == nil && u.Subfolder != "" {
		err = prepareSubfolder(path, user, u)
	}
	return err
}

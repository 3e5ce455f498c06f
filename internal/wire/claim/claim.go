package claim

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// Folders are the shipped files and the volumes of a process. A value is never modified once it is shared. The keeper
// stores it for the next agent, so the field names must not change.
type Folders struct {
	// Files is the path of the shipped files or of the image, and Tree and Digest identify them. It is "" if there are none.
	Files  string `json:",omitempty"`
	Tree   string `json:",omitempty"`
	Digest string `json:",omitempty"`
	// Unfit is set instead of Files if the program has no folder for this node. It says why.
	Unfit   string   `json:",omitempty"`
	Volumes []Volume `json:",omitempty"`
	// Mounts has the shipped files of a container's mounts and of its first content, in their order.
	Mounts []Mount `json:",omitempty"`
	// WorkDir is set if a program without an image has Scratch folders or volumes inside its files. It then runs in a work
	// folder below WorkDir, which belongs to the child with the path Child.
	WorkDir string   `json:",omitempty"`
	Child   string   `json:",omitempty"`
	Scratch []string `json:",omitempty"`
}

// Mount is a shipped folder that a container mounts.
type Mount struct {
	Digest string
	Path   string // on this node
}

// Volume is a tree.Volume of an order, with its place on this node.
type Volume struct {
	Name               string // the full name, such as shop/cache/2
	Path               string
	Generation, Opened uint64
	Mark               uint64 `json:",omitempty"`
	Shared, ReadOnly   bool   `json:",omitempty"`
	Subfolder          string `json:",omitempty"`
	// InFiles is the relative path of the volume inside the shipped files, or "".
	InFiles string `json:",omitempty"`
	// FirstContent is the shipped folder or file on this node that a new volume gets, or "". It need not exist for InFiles.
	FirstContent string `json:",omitempty"`
	// Use is how this process uses the volume. AllUses has the uses with first content that the tree has for a shared volume.
	Use     tree.VolumeUse   `json:",omitzero"`
	AllUses []tree.VolumeUse `json:",omitempty"`
	// Writers is added by the runner, for ChangeOwner and PrepareForContainer.
	Writers Writers `json:"-"`
}

// VolumePaths returns the paths of the volumes. f may be nil.
func (f *Folders) VolumePaths() (paths []string) {
	if f == nil {
		return nil
	}
	for _, v := range f.Volumes {
		paths = append(paths, v.Path)
	}
	return paths
}

// ShippedPaths returns the paths of the files or the image, and of the mounts. f may be nil.
func (f *Folders) ShippedPaths() (paths []string) {
	if f == nil || f.Files == "" {
		return nil
	}
	paths = append(paths, f.Files)
	for _, m := range f.Mounts {
		paths = append(paths, m.Path)
	}
	return paths
}

// Paths returns the paths of all folders. f may be nil.
func (f *Folders) Paths() []string { return slices.Concat(f.ShippedPaths(), f.VolumePaths()) }

// Outcome is what an Obstacle means for a start.
type Outcome int

// The outcomes.
const (
	Wait  Outcome = iota // the start waits, and checks again
	Unfit                // the start fails, and another node may try
	Fail                 // the start fails
)

// Obstacle is why a process cannot start on its folders now.
type Obstacle struct {
	Outcome Outcome
	// Reason is for people, such as "fetching its files: 40 of 100 MB".
	Reason string
}

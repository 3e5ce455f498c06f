package tree

import (
	"slices"
	"strings"
)

// Volume is a folder that keeps the data of a worker, and moves with it. It belongs to the tree, not to the worker,
// so a worker may be renamed.
type Volume struct {
	// Name is unique in the tree, unless the volume is Shared. ValidPortName says which names are allowed.
	Name string `json:"name"`
	// Path is where the volume appears inside a container. For other programs it is "", or a relative path inside
	// Program.Files.
	Path string `json:"path,omitempty"`
	// Shared makes all instances of all workers that list the name use one volume. Each of them must set it. A
	// container may list a shared volume several times, with different paths.
	Shared bool `json:"shared,omitempty" level:"3"`
	// ReadOnly keeps a container from changing the volume.
	ReadOnly bool `json:"read_only,omitempty" level:"3"`
	// Subfolder is a relative path inside the volume. If it is set, a container sees only that folder at Path.
	Subfolder string `json:"subfolder,omitempty" level:"3"`
	// NoCopy keeps a new volume from starting with what the image has at Path.
	NoCopy bool `json:"no_copy,omitempty" level:"9"`
	// Generation and Opened are set only in an Order. Generation identifies the copy of the volume that is current.
	// The node must not start the worker on any other copy, nor on a copy that was sealed for a move whose number
	// is at least Opened. With Generation 0 the worker must not start at all.
	Generation uint64 `json:"generation,omitempty"`
	Opened     uint64 `json:"opened,omitempty"`
	// Mark is set only in an Order, too. A copy with a lower mark is an earlier state of that generation, such as a
	// snapshot of the disk, and the worker must not start on it.
	Mark uint64 `json:"mark,omitempty" level:"3"`
}

// Variable returns the name of the variable that holds the path of the volume, such as VOLUME_PGDATA.
func (v Volume) Variable() string {
	return "VOLUME_" + strings.ToUpper(strings.ReplaceAll(v.Name, "-", "_"))
}

// FullName returns the name of the volume in the cluster, such as shop/cache. Each instance has a volume of its own,
// such as shop/cache/2. Instance 1 has the name without a number, so that a single worker keeps its data when it
// gets replicas. A shared volume has that name for all instances.
func (v Volume) FullName(treeName, instance string) string {
	if v.Shared || instance == "" || instance == "1" {
		return treeName + "/" + v.Name
	}
	return treeName + "/" + v.Name + "/" + instance
}

// ValidVolumeName reports whether name has the form of Volume.FullName.
func ValidVolumeName(name string) bool {
	parts := strings.Split(name, "/")
	if len(parts) < 2 || len(parts) > 3 || !ValidID(parts[0]) || !ValidPortName(parts[1]) {
		return false
	}
	return len(parts) == 2 || ValidID(parts[2]) && parts[2] != "1"
}

// CancelMove says that the volumes of these workers stay where they are, so the workers need not stop for a move.
type CancelMove struct {
	Paths []string `json:"paths"`
}

func (CancelMove) isInput() {}

// SettleKept continues or ends the lives that were kept when their node was lost (NodeLost.Tied). Continue and End have the
// paths of their workers. Reason says why lives end, and may be a message.
type SettleKept struct {
	Node     string   `json:"node"`
	Continue []string `json:"continue,omitempty"`
	End      []string `json:"end,omitempty"`
	Reason   string   `json:"reason,omitempty"`
}

func (SettleKept) isInput() {}

// ReleaseUpdates says that these workers may stop for an update that adds or removes their mirror, because most of their data
// has been copied.
type ReleaseUpdates struct {
	Paths []string `json:"paths"`
}

func (ReleaseUpdates) isInput() {}

// ExtendDeadlines restarts the deadline of each worker that is being updated and does not serve, because a volume of the tree
// has been under conversion until now.
type ExtendDeadlines struct{}

func (ExtendDeadlines) isInput() {}

// hasVolumes reports whether the child is a worker with volumes.
func (c *ChildSpec) hasVolumes() bool { return c.Program != nil && len(c.Program.Volumes) > 0 }

// hasUnsharedVolumes reports whether the child is a worker with a volume that only one process may use.
func (c *ChildSpec) hasUnsharedVolumes() bool {
	return c.Program != nil && slices.ContainsFunc(c.Program.Volumes, func(v Volume) bool { return !v.Shared })
}

// hasVolumePathsInFiles reports whether p has no image, and a volume that appears inside its shipped folder.
func (p *Program) hasVolumePathsInFiles() bool {
	return p.Container == nil && slices.ContainsFunc(p.Volumes, func(v Volume) bool { return v.Path != "" })
}

// isValidSubpath accepts a clean, relative path that is below the folder in which it starts.
func isValidSubpath(name string) bool { return name != "" && ValidHostPath("/"+name) }

// volumeListing is a volume together with the path of a worker that lists it.
type volumeListing struct {
	Volume
	worker string
}

// validateVolumes checks the volumes of all workers below parent. users has the last listing of each volume that has
// been seen, by its variable, so that two names which differ only in case count as the same.
func validateVolumes(parent string, children []ChildSpec, users map[string]volumeListing) error {
	for i := range children {
		c := &children[i]
		if c.Supervisor == nil && !c.hasVolumes() {
			continue
		}
		path := parent + "/" + c.ID
		if err := validateVolumesOfChild(path, c, users); err != nil {
			return err
		}
		if err := validateVolumes(path, c.Children, users); err != nil {
			return err
		}
	}
	return nil
}

func validateVolumesOfChild(path string, c *ChildSpec, users map[string]volumeListing) error {
	if !c.hasVolumes() {
		return nil
	}
	if c.MoveAfter > 0 || c.Rebalance || c.Exits != nil && len(c.Exits.MoveOn) > 0 {
		return specError("spec.volume.moves", text(path))
	}
	for _, v := range c.Program.Volumes {
		other, isListed := users[v.Variable()]
		mayListAgain := v.Shared && other.Shared && v.Name == other.Name && (other.worker != path || c.Program.Container != nil)
		switch {
		case !ValidPortName(v.Name) || v.Generation != 0 || v.Opened != 0 || v.Mark != 0:
			return specError("spec.volume.name", text(path), plainText(v.Name))
		case isListed && !mayListAgain && (v.Shared || other.Shared):
			return specError("spec.volume.unshared", text(path), text(v.Name), text(other.worker))
		case isListed && !mayListAgain:
			return specError("spec.volume.twice", text(path), text(v.Name), text(other.worker))
		case v.Shared && (c.EachNode || c.Placement.Instances == ApartStrictly):
			return specError("spec.volume.apart", text(path), text(v.Name))
		case v.Subfolder != "" && !isValidSubpath(v.Subfolder):
			return specError("spec.volume.subfolder", text(path), plainText(v.Subfolder))
		case c.Program.Container == nil && (v.ReadOnly || v.Subfolder != ""):
			return specError("spec.volume.image", text(path), text(v.Name))
		}
		users[v.Variable()] = volumeListing{v, path}
	}
	return nil
}

// validatePathsInFiles checks the scratch folders and the paths of the volumes of a program without an image.
func validatePathsInFiles(worker string, p *Program) error {
	paths := slices.Clone(p.Scratch)
	for _, v := range p.Volumes {
		if v.Path != "" {
			paths = append(paths, v.Path)
		}
	}
	switch {
	case len(p.Scratch) > 0 && len(p.Files) == 0 && p.Func == "": // a function has its own error
		return specError("spec.files.missing", text(worker))
	case len(p.Scratch) > MaxMounts:
		return specError("spec.files.many", text(worker), numberText(MaxMounts))
	}
	for i, name := range paths {
		overlaps := func(other string) bool {
			return strings.HasPrefix(name+"/", other+"/") || strings.HasPrefix(other, name+"/")
		}
		if !isValidSubpath(name) || slices.ContainsFunc(paths[:i], overlaps) {
			return specError("spec.files.path", text(worker), plainText(name))
		}
	}
	return nil
}

// TransferPhase is how far a transfer of volumes has come.
type TransferPhase string

const (
	// TransferChoosing: the leader chooses the target, or checks the target that an operator has named.
	TransferChoosing TransferPhase = "choosing"
	// TransferCopying: the target copies the volumes while their worker runs.
	TransferCopying TransferPhase = "copying"
	// TransferStopping: the worker stops when its turn comes, and is not placed again.
	TransferStopping TransferPhase = "stopping"
	// TransferFinal: no worker runs on the volumes, and the target completes its copy.
	TransferFinal TransferPhase = "final"
)

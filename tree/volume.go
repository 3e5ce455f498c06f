package tree

import "strings"

// Volume is a folder that keeps the data of a worker, and moves with it. It belongs to the tree, not to the worker,
// so a worker may be renamed.
type Volume struct {
	// Name is unique in the tree. ValidPortName says which names are allowed.
	Name string `json:"name"`
	// Path is where the volume appears inside a container. It is "" for other programs.
	Path string `json:"path,omitempty"`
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
// gets replicas.
func (v Volume) FullName(treeName, instance string) string {
	if instance == "" || instance == "1" {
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

// hasVolumes reports whether the child is a worker with volumes.
func (c *ChildSpec) hasVolumes() bool { return c.Program != nil && len(c.Program.Volumes) > 0 }

// validateVolumes checks the volumes of all workers below parent. users has the path of the worker for each volume
// that has been seen, by its variable, so that two names which differ only in case count as the same.
func validateVolumes(parent string, children []ChildSpec, users map[string]string) error {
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

func validateVolumesOfChild(path string, c *ChildSpec, users map[string]string) error {
	if !c.hasVolumes() {
		return nil
	}
	if c.MoveAfter > 0 || c.Rebalance || c.Exits != nil && len(c.Exits.MoveOn) > 0 {
		return specError("spec.volume.moves", text(path))
	}
	for _, v := range c.Program.Volumes {
		switch other := users[v.Variable()]; {
		case !ValidPortName(v.Name) || v != Volume{Name: v.Name, Path: v.Path}:
			return specError("spec.volume.name", text(path), plainText(v.Name))
		case other != "":
			return specError("spec.volume.twice", text(path), text(v.Name), text(other))
		}
		users[v.Variable()] = path
	}
	return nil
}

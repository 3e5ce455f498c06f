package diskreport

// NodeDisks is what a node knows about its full disks. It is empty while all disks have room.
type NodeDisks struct {
	Full         []Disk        `json:",omitempty"`
	MemoryLayers []MemoryLayer `json:",omitempty"`
}

// Fill says how full a disk is. If the disk is shorter of inodes than of bytes, it counts inodes.
type Fill struct {
	Used, Size int64
	OfInodes   bool `json:",omitempty"`
}

// Share returns the share that is in use, from 0 to 1. A file system that reports no size is never full.
func (f Fill) Share() float64 {
	if f.Size <= 0 {
		return 0
	}
	return float64(f.Used) / float64(f.Size)
}

// Disk is a file system that is full or nearly full.
type Disk struct {
	Fill
	// Dir is the data dir, if it is on this disk. Otherwise it is the store, and StoreOnly is true.
	Dir        string
	StoreOnly  bool `json:",omitempty"`
	MountPoint string
	// Consumers has the few largest consumers, the largest first.
	Consumers []Consumer `json:",omitempty"`
}

// Consumer is something that takes space on a disk.
type Consumer struct {
	Kind Kind
	// Name is the path of a child, or the name of a volume or a tree. It is "" if the consumer belongs to no tree.
	Name string `json:",omitempty"`
	// Folder is where it is. If it has several folders, this is the first of them.
	Folder string `json:",omitempty"`
	// Amount is in bytes or in inodes, like the Fill of its disk.
	Amount int64
	// Incomplete says that there were too many files to count. The amount is then too low or, for Other, too high.
	Incomplete bool `json:",omitempty"`
}

// Kind says what a Consumer is.
type Kind string

// The kinds of consumers.
const (
	Container Kind = "container" // what a container has written outside its volumes
	Volume    Kind = "volume"
	Incoming  Kind = "incoming" // a copy of a volume that is being moved or imported
	Retired   Kind = "retired"  // an outdated copy of a volume
	Backup    Kind = "backup"   // a backup of a volume, or its spare
	Logs      Kind = "logs"
	Files     Kind = "files"    // the shipped files and the images of a tree
	Deleting  Kind = "deleting" // ended containers, and copies of volumes that are being deleted
	State     Kind = "state"    // the raft log and its snapshots
	Other     Kind = "other"    // all that is not selfware's
)

// MemoryLayer is a container that keeps its files in memory, because the store's disk was full when it started.
type MemoryLayer struct {
	Fill
	Path string
}

// OrphanedCopy is the data of a volume that an earlier node has left in the store of a running node.
type OrphanedCopy struct {
	Volume string `json:"volume"`
	Node   string `json:"node" doc:"Id of the running node"`
	Path   string `json:"path" doc:"The folder with the data"`
	Older  bool   `json:"older,omitempty" doc:"The volume was used after this copy was made"`
}

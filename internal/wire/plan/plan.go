package plan

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// Plan says what the store of one node must keep, fetch and copy.
type Plan struct {
	Version Version  `cbor:"version"`
	Folders []Wanted `cbor:"folders,omitempty"`
	Volumes Volumes  `cbor:"volumes,omitzero"`
	// CheckImages is set if the cluster has images. Each time the plan arrives, the node then updates Report.ImageLacks.
	CheckImages bool `cbor:"check_images,omitempty"`
}

// IsEmpty reports whether the plan asks nothing of a node that has no store.
func (p *Plan) IsEmpty() bool {
	return !p.HasVolumesHere() && !p.Volumes.IsStandby && len(p.Folders)+len(p.Volumes.Incoming)+len(p.Volumes.Outgoing)+len(p.Volumes.Backups) == 0
}

// Equal reports whether two plans are the same. It is quick even if they have many volumes.
func (p Plan) Equal(other Plan) bool {
	a, b := &p.Volumes, &other.Volumes
	if !slices.Equal(a.All, b.All) || !slices.Equal(a.Backups, b.Backups) || !slices.Equal(a.HomeIsDown, b.HomeIsDown) {
		return false
	}
	a.All, a.Backups, a.HomeIsDown = b.All, b.Backups, b.HomeIsDown // DeepEqual skips slices that share their elements
	return reflect.DeepEqual(p, other)
}

// HasVolumesHere reports whether the node is the home of a volume.
func (p *Plan) HasVolumesHere() bool {
	return slices.ContainsFunc(p.Volumes.All, func(v Volume) bool { return v.Here })
}

// Version orders plans. A store ignores a plan that is older than the plan that it has.
type Version struct {
	Generation uint64 `cbor:"generation"` // of the cluster
	Term       uint64 `cbor:"term"`       // of the leader
	Seq        uint64 `cbor:"seq"`        // within the term
}

// Compare returns -1, 0 or +1 if v is older than, equal to or newer than other.
func (v Version) Compare(other Version) int {
	return cmp.Or(cmp.Compare(v.Generation, other.Generation), cmp.Compare(v.Term, other.Term), cmp.Compare(v.Seq, other.Seq))
}

// Folder identifies shipped files. Trees never share a folder or a block.
type Folder struct {
	Tree   string `cbor:"tree" json:"tree"`
	Digest string `cbor:"digest" json:"digest"`
}

// Compare orders folders by tree, and then by digest.
func (f Folder) Compare(other Folder) int {
	return cmp.Or(cmp.Compare(f.Tree, other.Tree), cmp.Compare(f.Digest, other.Digest))
}

// Peer is another node.
type Peer struct {
	ID      string `cbor:"id"`
	Name    string `cbor:"name"`
	Address string `cbor:"address"` // of its cluster port
	// Worker is set for a worker node.
	Worker bool `cbor:"worker,omitempty"`
}

// Wanted is a folder that a node must keep. The node fetches missing folders in the order of Plan.Folders.
type Wanted struct {
	Folder `cbor:"folder"`
	// Prefetch is set if the node has the folder only in case a child fails over to it. The node may drop such a folder
	// to make room for one that it needs.
	Prefetch bool `cbor:"prefetch,omitempty"`
	// Urgent is set if the folder belongs to the current program of a child that is assigned to the node, or is moving to
	// it. The child cannot start there without the folder, so the node fetches it with the normal priority.
	Urgent bool `cbor:"urgent,omitempty"`
	// Sources are nodes that have the folder, the best first.
	Sources []Peer `cbor:"sources,omitempty"`
	// Workers are the ids of the worker nodes that may fetch the folder from this node.
	Workers []string `cbor:"workers,omitempty"`
}

// Volumes is the part of a Plan that is about volumes. A leader sorts All and Backups by name.
type Volumes struct {
	// All lists every volume of the cluster, so that the node can tell which of its copies are outdated.
	All     []Volume `cbor:"all,omitempty"`
	Removed []Volume `cbor:"removed,omitempty"` // only Name and ID are set
	// Released has the Name, the ID and the Generation of each volume that was removed or replaced while the node was its
	// home, and answered. The node may delete these copies. A new leader does not repeat the releases of its predecessor.
	Released []Volume `cbor:"released,omitempty"`
	// HomeIsDown names the volumes whose home is not running, or has left the cluster. Their retired copies are kept.
	HomeIsDown []string `cbor:"home_is_down,omitempty"`
	// LastGeneration is fsm.View.LastGeneration. The plan says nothing about copies with a higher generation.
	LastGeneration uint64     `cbor:"last_generation,omitempty"`
	Incoming       []Transfer `cbor:"incoming,omitempty"`
	Outgoing       []Transfer `cbor:"outgoing,omitempty"`
	// RecordsMarks is set if the node has volumes, whose Copy.Mark the leader records.
	RecordsMarks bool `cbor:"records_marks,omitempty"`
	// Backups are the backups that the node must keep. The Generation of each is its fsm.BackupCopy.Number.
	Backups []Volume `cbor:"backups,omitempty"`
	// IsStandby is set if the node keeps the second copy of a mirrored volume, for which it needs a store.
	IsStandby bool `cbor:"is_standby,omitempty"`
}

// Volume is the current generation of a volume; see fsm.Volume.
type Volume struct {
	Name       string `cbor:"name"`
	ID         uint64 `cbor:"id"`
	Generation uint64 `cbor:"generation,omitempty"`
	// Here is set if the node that receives the plan is the volume's home.
	Here bool `cbor:"here,omitempty"`
	// Mark and AcceptsOlder are set only for the home.
	Mark         uint64 `cbor:"mark,omitempty"`
	AcceptsOlder bool   `cbor:"accepts_older,omitempty"`
	// Created is fsm.Volume.Created. In Volumes.Backups, it is the instant of the backup.
	Created tree.WallTime `cbor:"created,omitempty"`
}

// Compare orders volumes by name.
func (v Volume) Compare(other Volume) int { return cmp.Compare(v.Name, other.Name) }

// TransferKind is fsm.TransferKind.
type TransferKind string

// The kinds of transfers.
const (
	Create  TransferKind = "create"
	Import  TransferKind = "import"
	Move    TransferKind = "move"
	Restore TransferKind = "restore"
	// Backup is an fsm.BackupRun. It copies like a move, but its result becomes a backup, and the volumes stay as they are.
	Backup TransferKind = "backup"
)

// Transfer builds the next generation of volumes on a node; see fsm.Transfer.
type Transfer struct {
	Generation uint64       `cbor:"generation"`
	Kind       TransferKind `cbor:"kind"`
	// Volumes has the current generation of each volume. A volume that does not exist yet has Generation 0, and the
	// generation of the transfer as its ID.
	Volumes []Volume `cbor:"volumes"`
	// Peer, for a move, is the source in Incoming and the target in Outgoing.
	Peer Peer `cbor:"peer,omitzero"`
	// Final is set once the volumes' worker has stopped for the last pass.
	Final bool `cbor:"final,omitempty"`
	// Program, for an incoming move, is what the target must be able to start, if the volumes have a worker.
	Program *tree.Program `cbor:"program,omitempty"`
	// OtherPrograms are like Program, for the other children that shared volumes link to the first.
	OtherPrograms []*tree.Program `cbor:"other_programs,omitempty"`

	// MaxPause, for a backup, is how long the source may freeze the users of the volumes.
	MaxPause time.Duration `cbor:"max_pause,omitempty"`
	// Began, for a backup, is when its run began.
	Began tree.WallTime `cbor:"began,omitempty"`
	// Recorded is set once the copies of a backup are in Volumes.Backups.
	Recorded bool `cbor:"recorded,omitempty"`
	// Repository is set when it is the turn of a recorded backup to be stored there, and for a restore of Snapshots.
	Repository *Repository `cbor:"repository,omitempty"`
	// FromCopy, Snapshots and Bytes are the Copy, Snapshots and Bytes of an fsm.Restore.
	Bytes     int64    `cbor:"bytes,omitempty"`
	FromCopy  uint64   `cbor:"from_copy,omitempty"`
	Snapshots []string `cbor:"snapshots,omitempty"`
	// Sources is set instead of FromCopy if a restore copies its backup from the Peer, which may be the same node. It has the
	// Name and the Generation of one of that node's Volumes.Backups for each of Volumes.
	Sources []Volume `cbor:"sources,omitempty"`
}

// Repository is a repository of restic; see tree.Backup.
type Repository struct {
	Address string        `cbor:"address" json:"address"`
	Keep    time.Duration `cbor:"keep,omitempty" json:"keep,omitempty"`
	// Env and SecretEnv have NAME=value for each variable. The values in SecretEnv must not appear in any message.
	Env       []string `cbor:"env,omitempty" json:"env,omitempty"`
	SecretEnv [][]byte `cbor:"secret_env,omitempty" json:"secret_env,omitempty"`
	// Restored has the ids of the snapshots that must not expire, because they were restored within the last day.
	Restored []string `cbor:"restored,omitempty" json:"restored,omitempty"`
	// RestoreTimes says when the volumes were restored lately. The last backup before each of these times must not expire.
	RestoreTimes []tree.WallTime `cbor:"restore_times,omitempty" json:"-"`
	// Fault is set if the leader cannot read one of the secrets. It says why.
	Fault string `cbor:"fault,omitempty" json:"fault,omitempty"`
	// MayBeMissing makes a list of snapshots empty if the repository does not exist. Otherwise that is an error.
	MayBeMissing bool `cbor:"-" json:"may_be_missing,omitempty"`
	// Task and At are for storing a backup. At is its instant as the log has it.
	Task repostate.Task `cbor:"task,omitzero" json:"-"`
	At   tree.WallTime  `cbor:"at,omitempty" json:"-"`
}

// Report says what a store has.
type Report struct {
	// Run is a random number that the store chooses when it starts. Seq grows whenever the report changes within a run.
	// Plan is the version of the plan that the store follows; it is zero after a restart, until a plan arrives.
	Run  uint64  `cbor:"run,omitempty"`
	Seq  uint64  `cbor:"seq"`
	Plan Version `cbor:"plan"`
	// Arch is the node's architecture, as GOARCH names it.
	Arch string `cbor:"arch"`
	// ImageLacks is zero unless the plan has CheckImages.
	ImageLacks ImageLacks `cbor:"image_lacks,omitzero"`
	// Empty is set if the store has nothing at all, so that an empty plan need not be sent again.
	Empty bool `cbor:"empty,omitempty"`
	// Free is how many bytes the store may still use.
	Free int64 `cbor:"free,omitempty"`
	// Have lists the folders that are complete, verified and synced.
	Have      []Folder         `cbor:"have,omitempty"`
	Fetches   []Fetch          `cbor:"fetches,omitempty"`
	Copies    []Copy           `cbor:"copies,omitempty"`
	Transfers []TransferReport `cbor:"transfers,omitempty"`
	Orphans   []Orphan         `cbor:"orphans,omitempty"`
	// MissingBackups has the numbers of those Volumes.Backups that the node does not find.
	MissingBackups []uint64 `cbor:"missing_backups,omitempty"`
	// Notices are the problems that the store's node passes on to the list of problems.
	Notices []notice.Notice `cbor:"notices,omitempty"`
}

// ImageLacks says why a node cannot run images, and what to do about it. It is zero if the node lacks nothing.
type ImageLacks struct {
	// Runtime is the reason why the node can run no image at all.
	Runtime string `cbor:"runtime,omitempty"`
	// Network is the reason why the node cannot give a container a network of its own.
	Network string `cbor:"network,omitempty"`
}

// Fetch is a wanted folder that the node does not have yet.
type Fetch struct {
	Folder `cbor:"folder"`
	// Done and Total are bytes. Total is 0 until the node has the manifest.
	Done  int64 `cbor:"done,omitempty"`
	Total int64 `cbor:"total,omitempty"`
	// Failed says why the last attempt failed. The node keeps trying. NoSpace is set if the reason is a lack of space.
	Failed  string `cbor:"failed,omitempty"`
	NoSpace bool   `cbor:"no_space,omitempty"`
	// Damage is set if the node has a damaged copy of the folder. It says what the node found, and names the file.
	Damage string `cbor:"damage,omitempty"`
	// Needed and Free are set with NoSpace: the bytes that the folder needs, and the bytes that the store may still use.
	Needed int64 `cbor:"needed,omitempty"`
	Free   int64 `cbor:"free,omitempty"`
}

// Copy is a volume whose home is the node, according to the plan.
type Copy struct {
	Name string `cbor:"name"`
	// Path is the folder that the worker gets.
	Path string `cbor:"path"`
	// Bytes is the disk space that the volume used when it was last measured.
	Bytes int64 `cbor:"bytes,omitempty"`
	// Fault says what the node found instead of the current generation. It is empty if all is well.
	Fault string `cbor:"fault,omitempty"`
	// Older is set with Fault if the node has an older copy of the volume, which an operator may accept.
	Older bool `cbor:"older,omitempty"`
	// Generation and Mark are set if the copy has a mark on disk that the plan does not have yet.
	Generation uint64 `cbor:"generation,omitempty"`
	Mark       uint64 `cbor:"mark,omitempty"`
}

// Compare orders copies by name, as Report.Copies has them.
func (c Copy) Compare(other Copy) int { return cmp.Compare(c.Name, other.Name) }

// Orphan is a copy of one of the plan's volumes that another node has left in this store, usually because the machine
// has joined again with a new data dir.
type Orphan struct {
	Name string `cbor:"name"`
	// Path is the folder with its data.
	Path       string `cbor:"path"`
	Generation uint64 `cbor:"generation"`
	Mark       uint64 `cbor:"mark,omitempty"`
}

// TransferReport is the progress of an incoming transfer.
type TransferReport struct {
	Generation uint64 `cbor:"generation"`
	// Pass counts from 1. It is 0 while the transfer waits for another transfer. Done and Total are bytes of this pass.
	Pass  int   `cbor:"pass,omitempty"`
	Done  int64 `cbor:"done,omitempty"`
	Total int64 `cbor:"total,omitempty"`
	// Estimate is how long the last pass is expected to take; 0 if that is not known yet.
	Estimate time.Duration `cbor:"estimate,omitempty"`
	// Copied is set when further passes would gain nothing, so the worker should stop.
	Copied bool `cbor:"copied,omitempty"`
	// Ready is set when the new generation is complete, verified and synced, so the transfer may be committed.
	Ready bool `cbor:"ready,omitempty"`
	// Failed says why the transfer cannot succeed. A creation keeps trying; the other kinds must be aborted.
	Failed string `cbor:"failed,omitempty"`
	// NoSpace is set with Failed if the node has no room for the volumes.
	NoSpace bool `cbor:"no_space,omitempty"`
	// Instant is set for a backup that is Ready. Stored is set once that backup is in its Repository.
	Instant Instant `cbor:"instant,omitzero"`
	Stored  bool    `cbor:"stored,omitempty"`
	// Repository is set with Stored if the plan has a Task. IsOtherRepository is set with Failed if the Task's ID was not found.
	Repository        repostate.State `cbor:"repository,omitzero"`
	IsOtherRepository bool            `cbor:"is_other_repository,omitempty"`
}

// Instant describes the moment whose data a backup has. It is also stored in the backup's stamp.
type Instant struct {
	// At is by the clock of the volumes' home. Paused is how long their users were frozen.
	At     tree.WallTime `cbor:"at" json:"at"`
	Paused time.Duration `cbor:"paused,omitempty" json:"paused,omitempty"`
	// Bytes is the size of all volumes.
	Bytes int64 `cbor:"bytes,omitempty" json:"bytes,omitempty"`
}

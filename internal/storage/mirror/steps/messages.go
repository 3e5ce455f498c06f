package steps

import "github.com/selfware/selfware/fsm/mirror/record"

// Request is what a node sends to the leader. The answer is a Plan.
type Request struct {
	// Change is committed first, if it is set.
	Change *record.Change `json:",omitempty"`
	// Known is the Digest of the node's plan. Without a Change, the leader waits a while for a plan that differs.
	Known   string   `json:",omitempty"`
	Reports []Report `json:",omitempty"`
	// Fault is what the leader should record as record.Host.Fault.
	Fault string `json:",omitempty"`
}

// Report describes an image that a node has.
type Report struct {
	// ID identifies the mirror, and VolumeID identifies its volume.
	ID       uint64
	Volume   string
	VolumeID uint64
	Disk     Disk `json:",omitempty"`
	// Pair is Local.Pair.
	Pair uint64 `json:",omitempty"`
	// IsKept is set if the image is complete, and belongs to no Task. HasSetAside is set if the node also has an earlier image.
	IsKept, HasSetAside bool `json:",omitempty"`
	// IsStranded is set if the image is superseded, but not released. It stays until the user deletes it.
	IsStranded bool `json:",omitempty"`
	// Stall is set by a home that has a current copy, and whose standby does not catch up.
	Stall Stall `json:",omitzero"`
	// BlockedMove is the Task.Move for which the home cannot release the volume, because of Fault.
	BlockedMove uint64 `json:",omitempty"`
	// Percent says how far the standby has caught up.
	Percent                int  `json:",omitempty"`
	IsConnected, IsMounted bool `json:",omitempty"`
	// IsComparisonDue is set while the standby waits for its turn to compare the copies. While IsComparing is set, Percent is the
	// progress of that comparison.
	IsComparisonDue, IsComparing bool `json:",omitempty"`
	// Conversion describes the progress of a conversion.
	Conversion string `json:",omitempty"`
	// Used and Capacity are the bytes of the mounted file system.
	Used, Capacity int64 `json:",omitempty"`
	// UsedInodes and Inodes count its files. Damage says why it needs a repair.
	UsedInodes, Inodes int64  `json:",omitempty"`
	Damage             string `json:",omitempty"`
	// Allocated is the disk space of the image, and Free is the space that its disk had at that moment.
	Allocated, Free int64 `json:",omitempty"`
	// Fault says why the node cannot go on.
	Fault string `json:",omitempty"`
	// FaultSince is when the node last had no Fault, and DifferedAt when the two copies last differed, in Unix seconds.
	FaultSince, DifferedAt int64 `json:",omitempty"`
}

// Stall says for how many whole minutes the standby of a Pair has made no progress.
type Stall struct {
	Pair    uint64
	Minutes int
}

// HasCompleteCopy reports whether an operator can promote a copy of the node that has sent the report.
func (r Report) HasCompleteCopy(m *record.Mirror, node string, which record.Copy) bool {
	switch {
	case which == record.SetAside:
		return r.HasSetAside
	case node == m.Standby && r.Pair != m.Pair && !m.MayHaveSecondCopy(): // it is about to reset its image
		return false
	}
	return r.IsKept || r.Disk != Diskless && r.Disk != Inconsistent
}

// HasRoomToSetAside reports whether the node could keep its image beside a new image of a size. An image that it has set
// aside before would make way.
func (r Report) HasRoomToSetAside(size int64) bool {
	const metadataRoom = 64 << 20
	return r.Free >= size+metadataRoom || r.HasSetAside && r.Free > 0
}

// Plan says which mirrors a node must keep. It was current at some moment after the node sent its request.
type Plan struct {
	// Generation and Index order the plans of a cluster.
	Generation, Index uint64
	// Digest is equal for two plans that ask for the same.
	Digest string
	// IsRefused is set if the Change of the request has had no effect.
	IsRefused bool `json:",omitempty"`
	// Self is the node's record. It has no Key until the node has registered.
	Self      record.Host
	Tasks     []Task     `json:",omitempty"`
	Leftovers []Leftover `json:",omitempty"`
}

// IsOlderThan reports whether p comes from an earlier state of the cluster than other.
func (p *Plan) IsOlderThan(other *Plan) bool {
	return p.Generation < other.Generation || p.Generation == other.Generation && p.Index < other.Index
}

// Task is a mirror of which a node is the home or the standby.
type Task struct {
	record.Mirror
	// Volume is the full name. VolumeID and Generation are those of the volume. Mark is set only during a conversion.
	Volume                     string
	VolumeID, Generation, Mark uint64
	IsHome                     bool
	// Peer is the other node. It has no Key if there is none, or if it must get no data.
	Peer record.Host
	// IsFailoverDue is set while the standby should take over.
	IsFailoverDue bool
	// ReplacesStandby is set while another node should become the standby.
	ReplacesStandby bool
	// GrowTo is the size to which the home should grow the mirror, or 0. FullNode is the name of a node that has no room for it.
	GrowTo   int64
	FullNode string
	// DelaysGrowth is set while the home should wait for the standby to extend its image.
	DelaysGrowth bool
	// DelaysComparison is set unless it is the standby's turn to compare the copies.
	DelaysComparison bool
	// Move is the number of the volume's move, once its workers have stopped.
	Move uint64
}

// Leftover says what happens to a reported image that belongs to no Task. An image that is not listed is kept.
type Leftover struct {
	ID uint64
	// Generation is the generation of the volume, if the node is its home and the volume is a plain folder.
	Generation uint64 `json:",omitempty"`
	// IsUnneeded is set if the image may be deleted at once, and IsOutdated if it may be deleted after a day. Both count only
	// with IsReplaced, or once a plan has had IsReleased.
	IsUnneeded, IsOutdated bool `json:",omitempty"`
	// IsSuperseded is set if the volume is removed, or has a later generation. IsReleased is set if its home was running then.
	// A new leader does not repeat the releases of its predecessor.
	IsSuperseded, IsReleased bool `json:",omitempty"`
	// IsReplaced is set if two other nodes have the mirror in sync. The image may then go early if it is incomplete, or room is short.
	IsReplaced bool `json:",omitempty"`
	// IsErased is set with IsUnneeded if an erasure covers the volume. The image then goes, whatever it has.
	IsErased bool `json:",omitempty"`
}

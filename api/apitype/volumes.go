package apitype

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/tree"
)

// VolumeState is the state of a volume.
type VolumeState string

const (
	VolumeReady       VolumeState = "ready"
	VolumeCreating    VolumeState = "creating"
	VolumeImporting   VolumeState = "importing"
	VolumeMoving      VolumeState = "moving"
	VolumeRestoring   VolumeState = "restoring"
	VolumeUnavailable VolumeState = "unavailable"
	VolumeFaulty      VolumeState = "faulty"
)

// Volume is a folder with the data of a worker.
type Volume struct {
	Name string `json:"name" example:"shop/pgdata"`
	Node string `json:"node" doc:"Name of the node that has the volume, or that is creating it"`
	// Status is unavailable if the node is lost or not in this cluster, and faulty if the node does not find the data.
	Status   VolumeState `json:"status" enum:"ready,creating,importing,moving,restoring,unavailable,faulty"`
	User     string      `json:"user,omitempty" doc:"Path of the worker that has the volume in its tree file; absent if the volume is unused"`
	EachNode bool        `json:"each_node,omitempty" doc:"It belongs to an each_node instance, so it never moves"`
	Bytes    int64       `json:"bytes,omitempty" doc:"Disk space at the last measurement; absent if it is not known"`
	Path     string      `json:"path,omitempty" doc:"The folder on its node; absent if it is not known"`
	Since    time.Time   `json:"since,omitzero" doc:"When the volume came to its node"`
	Fault    string      `json:"fault,omitempty" doc:"Why the volume is unavailable or faulty, or is not created"`
	Stays    string      `json:"stays,omitempty" doc:"Why the volume does not leave its drained node"`

	AwaitsRetry bool `json:"awaits_retry,omitempty" doc:"Only a failed move keeps the volume on its drained node, and the drain will try again"`

	Group    *VolumeGroup    `json:"group,omitempty" doc:"Absent unless the volume is shared, or its child has a shared volume"`
	Backup   *Backup         `json:"backup,omitempty" doc:"The latest copy of the volume; absent if it has none"`
	Transfer *VolumeTransfer `json:"transfer,omitempty"`
	Failure  *VolumeFailure  `json:"failure,omitempty"`
	Mirror   *VolumeMirror   `json:"mirror,omitempty" doc:"Absent unless the volume is mirrored, or its worker has the key mirror"`
}

// VolumeMirror says whether a mirrored volume would survive the loss of its node.
type VolumeMirror struct {
	State   tree.MirrorState `json:"state" enum:"protected,catching_up,unprotected,converting" doc:"Only a protected volume fails over"`
	Size    int64            `json:"size" doc:"Size of each copy in bytes"`
	Standby string           `json:"standby,omitempty" doc:"Name of the node with the second copy"`
	Percent int              `json:"percent,omitempty" doc:"How far the standby has caught up, or the comparison has come"`
	Why     string           `json:"why,omitempty" doc:"Why the volume is unprotected, or does not catch up"`

	InSync    bool        `json:"in_sync,omitempty" doc:"The standby has every confirmed write, even if it cannot take over now"`
	TakesOver bool        `json:"takes_over,omitempty" doc:"The standby is about to replace the home; why says when"`
	Copies    *KeptCopies `json:"copies,omitempty" doc:"Absent if both of its lists would be empty"`

	Comparing  bool   `json:"comparing,omitempty" doc:"The weekly comparison of the two copies is under way"`
	Conversion string `json:"conversion,omitempty" doc:"How far the conversion to a mirror or to a plain volume has come"`

	FailedOverFrom  string `json:"failed_over_from,omitempty" doc:"Name of the previous node, if the volume came to its node by a failover"`
	ConversionError string `json:"conversion_error,omitempty" doc:"Why the volume could not be given the form that its tree file asks for"`
}

// KeptCopies says which nodes keep a replaced copy of a mirrored volume, and which could not.
type KeptCopies struct {
	KeptOn   []string `json:"kept_on,omitempty" doc:"Names of the nodes that have kept a copy from before a promotion or a change of standby"`
	NoRoomOn []string `json:"no_room_on,omitempty" doc:"Names of the nodes that would have no room to keep their copy after a promotion of another copy"`
}

// Kept returns Copies, or its zero value if there is none. m may be nil.
func (m *VolumeMirror) Kept() KeptCopies {
	if m == nil || m.Copies == nil {
		return KeptCopies{}
	}
	return *m.Copies
}

// VolumeGroup names the children that shared volumes link to a volume.
type VolumeGroup struct {
	Children []string `json:"children" doc:"Paths of all children that run and move with the volume"`
	SharedBy []string `json:"shared_by,omitempty" doc:"Paths of the children that use the volume; absent unless it is shared"`
}

// MovesWith returns Group.Children, or nil if the volume has no group.
func (v Volume) MovesWith() []string { return cmp.Or(v.Group, &VolumeGroup{}).Children }

// SharedBy returns Group.SharedBy, or nil if the volume has no group.
func (v Volume) SharedBy() []string { return cmp.Or(v.Group, &VolumeGroup{}).SharedBy }

// VolumeTransfer is the creation, import, move or restore of a volume. The volumes of one worker or group move in one transfer.
type VolumeTransfer struct {
	ID uint64 `json:"id"`
	To string `json:"to,omitempty" doc:"Name of the target node; absent until it is chosen"`
	// Phase is copying while the worker still runs, stopping until it has stopped, and final while it is down.
	Phase    tree.TransferPhase `json:"phase" enum:"choosing,copying,stopping,final"`
	Pass     int                `json:"pass,omitempty" doc:"Number of the current pass over the data, from 1"`
	Done     int64              `json:"done,omitempty" doc:"Bytes of this pass that are done"`
	Total    int64              `json:"total,omitempty" doc:"Bytes of this pass"`
	Estimate time.Duration      `json:"estimate,omitempty" doc:"Nanoseconds that the last pass is expected to take, while the worker is down"`
	Hold     time.Duration      `json:"hold,omitempty" doc:"The shortest hold among the ports of the worker, in nanoseconds"`
	Job      string             `json:"job,omitempty" doc:"Path of a job whose run must end before the children that share the volume stop"`
}

// VolumeFailure says why the last move of a volume failed.
type VolumeFailure struct {
	Why   string    `json:"why"`
	To    string    `json:"to,omitempty" doc:"Name of the target node, if one was chosen"`
	At    time.Time `json:"at"`
	Count int       `json:"count" doc:"How many moves in a row have failed"`
}

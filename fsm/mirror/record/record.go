package record

import "time"

// Phase says where the data of a volume is.
type Phase string

// The phases. No worker starts on a volume while it is Filling or Emptying.
const (
	Filling  Phase = "filling"  // in a plain folder, which the home copies into a new image
	Active   Phase = "active"   // in the image
	Emptying Phase = "emptying" // in the image, which the home copies into a plain folder
	Plain    Phase = "plain"    // in a plain folder, because Filling has failed or has not begun
)

// Sync says what is known about the standby's copy.
type Sync string

// The values of Sync.
const (
	// Behind means that the standby may lack confirmed writes, and that the home has them all.
	Behind Sync = ""
	// InSync means that the standby may take over.
	InSync Sync = "in sync"
	// Rejoining means that the standby is catching up, or has lost its disk or its connection while it was InSync. Either
	// copy may be the newer one.
	Rejoining Sync = "rejoining"
)

// Copy names one of the two copies that a node can have of a mirror.
type Copy string

// The values of Copy.
const (
	InPlace  Copy = "in place"  // the image that the node uses, or has used last
	SetAside Copy = "set aside" // the image that the node had before it became the standby again
)

// Mirror is the record of one mirrored volume. A value in the state is replaced, never modified.
type Mirror struct {
	// ID names the images of this mirror. It becomes the generation of the volume when Filling ends.
	ID    uint64 `cbor:"1,keyasint"`
	Phase Phase  `cbor:"2,keyasint"`
	// Size is the size of the image in bytes. It never shrinks.
	Size int64 `cbor:"3,keyasint"`
	// Slot is unique among the mirrors of the cluster, and selects a TCP port inside the tunnel.
	Slot int `cbor:"4,keyasint,omitempty"`
	// Epoch grows whenever the volume gets another home. Version grows whenever a change that is on its way must
	// be refused.
	Epoch   uint64 `cbor:"5,keyasint,omitempty"`
	Version uint64 `cbor:"6,keyasint,omitempty"`

	// Standby is the id of the node with the second copy, or "". Pair changes whenever a standby is assigned. A standby
	// whose copy belongs to another Pair receives all data again.
	Standby string `cbor:"7,keyasint,omitempty"`
	Pair    uint64 `cbor:"8,keyasint,omitempty"`
	Sync    Sync   `cbor:"9,keyasint,omitempty"`
	// HasSynced is set once the standby has been InSync in this Pair. Until then it may be about to discard its copy.
	HasSynced bool `cbor:"20,keyasint,omitempty"`
	// Since is the cluster time at which the volume last became protected or unprotected.
	Since time.Duration `cbor:"10,keyasint,omitempty"`

	// These three are set only while the standby is InSync. Yielded means that the home cannot vouch for its disk. Offered
	// means that the standby has disconnected with all data. Released is the move for which the home has unmounted.
	Yielded  bool   `cbor:"11,keyasint,omitempty"`
	Offered  bool   `cbor:"12,keyasint,omitempty"`
	Released uint64 `cbor:"13,keyasint,omitempty"`

	// InDoubt is set by a forced recovery, which may have lost changes of this record. Nothing changes until an operator
	// chooses a copy. Forced is set from that choice until the home has mounted its copy.
	InDoubt bool `cbor:"14,keyasint,omitempty"`
	Forced  bool `cbor:"15,keyasint,omitempty"`
	// ForcedPair is the Pair with which an operator last chose a copy, and ForcedCopy is that choice. A copy with a lower
	// Pair may have writes that the volume lacks.
	ForcedPair uint64 `cbor:"30,keyasint,omitempty" level:"4"`
	ForcedCopy Copy   `cbor:"31,keyasint,omitempty" level:"4"`

	// IsMounted is set once the home has mounted the volume in this Epoch. Backups wait for that.
	IsMounted bool `cbor:"21,keyasint,omitempty"`

	// FailedOverFrom is the name of the previous home, if the volume has come to its home by a failover.
	FailedOverFrom string `cbor:"22,keyasint,omitempty"`

	// IsNew is set from the end of Filling until a standby first proposes Rejoin. So at most one image of a standby is created
	// under it, and none has been connected before.
	IsNew bool `cbor:"40,keyasint,omitempty" level:"4"`

	// Early is set from BeginEarlyCopy until Filling or Emptying begins.
	Early EarlyCopy `cbor:"41,keyasint,omitempty" level:"4"`
	// Next is the generation of the plain folder that Emptying builds.
	Next uint64 `cbor:"16,keyasint,omitempty"`
	// Failure says why the last conversion has failed. It is not tried again while the tree file asks for FailedSize.
	Failure    string `cbor:"17,keyasint,omitempty"`
	FailedSize int64  `cbor:"18,keyasint,omitempty"`
	// Refusals has the nodes that have recently been unable to keep the second copy, oldest first.
	Refusals []Refusal `cbor:"19,keyasint,omitempty"`
}

// Refusal says why a node could not be the standby.
type Refusal struct {
	Node string        `cbor:"1,keyasint"`
	Why  string        `cbor:"2,keyasint"`
	At   time.Duration `cbor:"3,keyasint"` // cluster time
}

// Host is a node that can keep mirrors.
type Host struct {
	Node string `cbor:"1,keyasint"` // its id
	// Key is its public key for WireGuard, and Endpoint its address and UDP port.
	Key      string `cbor:"2,keyasint,omitempty"`
	Endpoint string `cbor:"3,keyasint,omitempty"`
	// Number is unique among the hosts, and selects the node's address inside the tunnel.
	Number int `cbor:"4,keyasint,omitempty"`
	// Fault says what is wrong with the disk of its store, or is empty.
	Fault string `cbor:"5,keyasint,omitempty" level:"4"`
	// NoRoomFor is the size of its smallest mirror for which it has no room to set a copy aside, or 0.
	NoRoomFor int64 `cbor:"6,keyasint,omitempty" level:"4"`
}

// HasImage reports whether the data of the volume is in an image. m may be nil.
func (m *Mirror) HasImage() bool { return m != nil && (m.Phase == Active || m.Phase == Emptying) }

// IsConverting reports whether the home is copying the data into an image or out of it. m may be nil.
func (m *Mirror) IsConverting() bool { return m != nil && (m.Phase == Filling || m.Phase == Emptying) }

// MayHaveSecondCopy reports whether the standby may have a complete copy, current or not. m may be nil.
func (m *Mirror) MayHaveSecondCopy() bool {
	return m.HasImage() && (m.HasSynced || m.Sync == Rejoining || m.InDoubt)
}

// IsProtected reports whether the standby's copy may be used for a failover. m may be nil. What users are shown also depends
// on the nodes, and comes from package status.
func (m *Mirror) IsProtected() bool { return m.HasImage() && m.Sync == InSync && !m.InDoubt }

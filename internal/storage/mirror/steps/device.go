package steps

// Link is the state of a DRBD device's connection.
type Link int

// The values of Link.
const (
	StandAlone Link = iota // it does not try to connect
	Connecting             // it has no connection yet, or is losing it
	CatchingUp             // one disk is being updated from the other
	Connected
)

// Disk is the state of a DRBD device's disk, as DRBD names it.
type Disk string

// The values of Disk that the rules distinguish.
const (
	Diskless     Disk = ""
	Inconsistent Disk = "Inconsistent" // it is being updated, or has had a write error
	Consistent   Disk = "Consistent"   // it was attached without a connection, so the peer may have newer data
	UpToDate     Disk = "UpToDate"
)

// Device is the state of a DRBD device. The zero value also stands for a device that does not exist.
type Device struct {
	IsPrimary bool
	// IsFrozen is set while DRBD holds back all reads and writes, because it has lost its peer.
	IsFrozen bool
	// IsHeld is set while the device does not update its peer's disk, even if it is connected.
	IsHeld         bool
	Link           Link
	Disk, PeerDisk Disk
	// Differs is set if a finished comparison has found blocks that the two disks do not have in common.
	Differs bool
	// IsComparing is set while the two disks are being compared.
	IsComparing bool
	// Percent is the progress of CatchingUp, or of the comparison.
	Percent int
}

// IsSynced reports whether the device is connected, and both disks have the same data.
func (d Device) IsSynced() bool {
	return d.Link == Connected && d.Disk == UpToDate && d.PeerDisk == UpToDate && !d.Differs && !d.IsFrozen
}

// Local is what a node has of a mirror.
type Local struct {
	Device
	// HasImage is set if the image is complete. Pair is the record.Mirror.Pair for which the image was last connected.
	HasImage bool
	Pair     uint64
	// IsTooSmall is set if the image is smaller than the mirror's size.
	IsTooSmall bool
	// MustResize is set if the device is smaller than its image.
	MustResize bool
	IsMounted  bool
	// IsAnnounced is set once the mounted volume is ready for workers, and the leader knows that.
	IsAnnounced bool
	// IsMarkedCurrent is set if the guard has ended a freeze while the image had every confirmed write. The next attach clears it.
	IsMarkedCurrent bool
	// Rejections counts how often in a row DRBD has ended a connection by itself, and has not tried again.
	Rejections int
}

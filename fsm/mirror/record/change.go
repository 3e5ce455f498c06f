package record

// Op is the operation of a Change.
type Op string

// The home proposes these operations.
const (
	// Drop: the home has all data on its own disk, and goes on without the standby.
	Drop Op = "drop"
	// CatchUp: the home is about to update the standby's disk. From the end of that update on, a home whose disk fails
	// writes only to the standby.
	CatchUp Op = "catch up"
	// Add: the home is connected to the standby, and both disks are up to date.
	Add Op = "add"
	// Yield: the home has restarted or lost its disk, so the standby should take over.
	Yield Op = "yield"
	// Release: the home has unmounted the volume for the move in Change.Number, and both disks are up to date.
	Release Op = "release"
	// Renew: DRBD refuses to update the standby's copy, so the standby must receive all data again.
	Renew Op = "renew"
	// Grow raises Size to Change.Number. Both nodes have room for that.
	Grow Op = "grow"
	// Mounted: the files of the volume are at their usual place.
	Mounted Op = "mounted"
	// Converted ends the conversion that builds the generation in Change.Number. It has failed if there is a Why.
	Converted Op = "converted"
)

// The standby proposes these operations.
const (
	// Rejoin: the standby is about to attach its disk or to connect.
	Rejoin Op = "rejoin"
	// Offer: the standby has disconnected, and its disk is up to date.
	Offer Op = "offer"
	// Refuse: the standby cannot keep a copy, for the reason in Change.Why.
	Refuse Op = "refuse"
)

// The leader proposes these operations.
const (
	Convert  Op = "convert"  // begins Filling or Emptying
	Cancel   Op = "cancel"   // ends a conversion that is no longer wanted, and forgets one that has failed
	Assign   Op = "assign"   // makes Change.Node the standby; "" removes the standby
	Register Op = "register" // records Change.Host; a host without a key is removed
)

// Force is an operator's choice of the copy on Change.Node, which may lack confirmed writes.
const Force Op = "force"

// Change is a command about one mirror.
type Change struct {
	Op     Op     `cbor:"1,keyasint"`
	Volume string `cbor:"2,keyasint,omitempty"`
	// Node is the id of the node that proposes the change, or that Assign and Force name.
	Node string `cbor:"3,keyasint,omitempty"`
	// ID, Epoch and Version are those of the record that the node has read.
	ID      uint64 `cbor:"4,keyasint,omitempty"`
	Epoch   uint64 `cbor:"5,keyasint,omitempty"`
	Version uint64 `cbor:"6,keyasint,omitempty"`
	Number  uint64 `cbor:"7,keyasint,omitempty"`
	Why     string `cbor:"8,keyasint,omitempty"`
	Host    *Host  `cbor:"9,keyasint,omitempty"`
	// Copy is the copy that Force chooses, which Node has reported as complete. If it is empty, Node must be the home or the standby.
	Copy Copy `cbor:"20,keyasint,omitempty" level:"4"`
}

// IsFromHome reports whether only the home of a volume may propose op.
func (op Op) IsFromHome() bool {
	switch op {
	case Drop, CatchUp, Add, Yield, Release, Renew, Grow, Mounted, Converted, EndEarlyCopy:
		return true
	}
	return false
}

// IsFromStandby reports whether only the standby of a volume may propose op.
func (op Op) IsFromStandby() bool { return op == Rejoin || op == Offer || op == Refuse }

// Apply returns the record after a change that the home or the standby has proposed. ok is false if the change is refused.
// Of Mounted and Converted it checks only the sender.
func (m Mirror) Apply(home string, c Change) (_ Mirror, ok bool) {
	mayPropose := c.Op.IsFromHome() && c.Node == home || c.Op.IsFromStandby() && c.Node == m.Standby
	if !mayPropose || c.ID != m.ID || c.Epoch != m.Epoch || m.InDoubt {
		return m, false
	}
	if c.Version != m.Version && c.Op != Mounted && c.Op != Converted {
		return m, false
	}
	switch c.Op {
	case Drop:
		return m.withSync(Behind), true
	case Rejoin:
		m.IsNew = false
		if m.Sync == Behind {
			return m.withSync(Behind), true
		}
		return m.withSync(Rejoining), true
	case CatchUp:
		return m.withSync(Rejoining), m.Standby != ""
	case Add:
		return m.withSync(InSync), m.Standby != ""
	case Renew:
		return m.WithStandby(m.Standby)
	case Refuse:
		return m.WithStandby("")
	case Grow:
		m.Size = max(m.Size, int64(c.Number))
		return m, true
	case EndEarlyCopy:
		ok = m.Early == EarlyCopyRunning && c.Number == m.GenerationBeingBuilt()
		m.Early = EarlyCopyEnded
		return m, ok
	case Yield:
		m.Yielded = true
	case Offer:
		m.Offered = true
	case Release:
		m.Released = c.Number
	case Mounted, Converted:
		m.Forced, m.IsMounted = false, m.IsMounted || c.Op == Mounted
		return m, true
	}
	return m, m.Sync == InSync
}

func (m Mirror) withSync(sync Sync) Mirror {
	m.Version++
	m.HasSynced = m.HasSynced || sync == InSync
	m.Sync, m.Yielded, m.Offered, m.Released = sync, false, false, 0
	return m
}

// WithStandby returns the record with another standby, or with none. ok is false unless the home is known to have all data.
func (m Mirror) WithStandby(node string) (_ Mirror, ok bool) {
	ok = m.Sync == Behind && !m.InDoubt
	m.Standby, m.Pair, m.HasSynced = node, m.Pair+1, false
	return m.withSync(Behind), ok
}

// AfterFailover returns the record after the standby, which has Offered, has become the home.
func (m Mirror) AfterFailover(previousHome string) Mirror {
	m.Standby, m.Epoch, m.IsMounted = previousHome, m.Epoch+1, false
	return m.withSync(Behind)
}

// AfterSwap returns the record after the standby has become the home, which has Released the volume.
func (m Mirror) AfterSwap(previousHome string) Mirror {
	m.Standby, m.Epoch, m.IsMounted, m.FailedOverFrom = previousHome, m.Epoch+1, false, ""
	return m.withSync(InSync)
}

// AfterForce returns the record after an operator has chosen one copy. Only an operator can go back to the other copy.
func (m Mirror) AfterForce() Mirror {
	m.Standby, m.Pair, m.Epoch, m.FailedOverFrom = "", m.Pair+1, m.Epoch+1, ""
	m.InDoubt, m.Forced, m.HasSynced, m.IsMounted = false, true, false, false
	return m.withSync(Behind)
}

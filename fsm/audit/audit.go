package audit

// Action is what an operator has asked for. Its numbers are in the log, and must not change.
type Action uint8

// The actions on a tree. Their subject is a path or a volume.
const (
	Reload Action = iota + 1
	Move
	Repair
	RunBackup
	CancelBackup
	Restore
	CancelRestore
)

// The actions on the cluster.
const (
	Renew    Action = iota + 64 // its subject is a host name
	Transfer                    // its subject is a node, or empty
	Unlock
	Secure
)

// IsOnTree reports whether the subject of the action belongs to a tree.
func (a Action) IsOnTree() bool { return a < Renew }

// Entry is the body of a command that changes nothing but the event stream.
type Entry struct {
	Action  Action `cbor:"1,keyasint"`
	Subject string `cbor:"2,keyasint,omitempty"`
}

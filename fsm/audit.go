package fsm

import (
	"github.com/selfware/selfware/tree"
)

// This file records the requests of operators that lead to no decision, and so would be in no event. The API writes an
// AuditEntry to the log for each of them, so that the events name who has asked.

// AuditAction is what an operator has asked for. Its numbers are in the log, and must not change.
type AuditAction uint8

// The actions on a tree. Their subject is a path or a volume.
const (
	AuditReload AuditAction = iota + 1
	AuditMove
	AuditRepair
	AuditRunBackup
	AuditCancelBackup
	AuditRestore
	AuditCancelRestore
)

// The actions on the cluster.
const (
	AuditRenew    AuditAction = iota + 64 // its subject is a host name
	AuditTransfer                         // its subject is a node, or empty
	AuditUnlock
	AuditSecure
)

// IsOnTree reports whether the subject of the action belongs to a tree.
func (a AuditAction) IsOnTree() bool { return a < AuditRenew }

// AuditEntry is the body of a command that changes nothing but the event stream.
type AuditEntry struct {
	Action  AuditAction `cbor:"1,keyasint"`
	Subject string      `cbor:"2,keyasint,omitempty"`
}

// auditMessages has the id of the message for each action.
var auditMessages = map[AuditAction]string{
	AuditReload:        "audit.reload",
	AuditMove:          "audit.move",
	AuditRepair:        "audit.repair",
	AuditRunBackup:     "audit.backup",
	AuditCancelBackup:  "audit.backup.cancel",
	AuditRestore:       "audit.restore",
	AuditCancelRestore: "audit.restore.cancel",
	AuditRenew:         "audit.renew",
	AuditTransfer:      "audit.transfer",
	AuditUnlock:        "audit.unlock",
	AuditSecure:        "audit.secure",
}

func (s *state) recordAudit(e *AuditEntry, by string) Result {
	kind, treeName := KindNode, ""
	if e.Action.IsOnTree() {
		kind, treeName = KindTree, tree.TreeName(e.Subject)
	}
	sentence := newMessage(auditMessages[e.Action], plainText(treeName), plainText(e.Subject), plainText(by))
	s.appendRecord(Record{Kind: kind, Sentence: s.storedText(sentence)})
	return Result{}
}

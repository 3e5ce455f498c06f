package fsm

import (
	"github.com/selfware/selfware/fsm/audit"
	"github.com/selfware/selfware/tree"
)

// auditMessages has the id of the message for each action.
var auditMessages = map[audit.Action]string{
	audit.Reload:        "audit.reload",
	audit.Move:          "audit.move",
	audit.Repair:        "audit.repair",
	audit.RunBackup:     "audit.backup",
	audit.CancelBackup:  "audit.backup.cancel",
	audit.Restore:       "audit.restore",
	audit.CancelRestore: "audit.restore.cancel",
	audit.Renew:         "audit.renew",
	audit.Transfer:      "audit.transfer",
	audit.Unlock:        "audit.unlock",
	audit.Secure:        "audit.secure",
}

func (s *state) recordAudit(e *audit.Entry, by string) Result {
	kind, treeName := KindNode, ""
	if e.Action.IsOnTree() {
		kind, treeName = KindTree, tree.TreeName(e.Subject)
	}
	sentence := newMessage(auditMessages[e.Action], plainText(treeName), plainText(e.Subject), plainText(by))
	s.appendRecord(Record{Kind: kind, Sentence: s.storedText(sentence)})
	return Result{}
}

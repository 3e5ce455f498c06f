package node

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// RemovedError is why a node ends at each start: the cluster does not let it in any more.
type RemovedError struct {
	Why string `json:"why"`
	// Copy: the data dir is a copy of that of a node which runs.
	Copy bool `json:"copy,omitempty"`
	// Member is the address of a node through which a new one can join.
	Member string `json:"member,omitempty"`
}

func (e *RemovedError) Error() string { return "this node is not in its cluster any more: " + e.Why }

// removedFile is the note by which commands know that it is of no use to start the node of a data dir.
const removedFile = "removed"

// Removed returns why the node of a data dir is not in its cluster any more, if it knows that; else nil.
func Removed(dir string) *RemovedError {
	e := &RemovedError{}
	data, err := os.ReadFile(filepath.Join(dir, removedFile))
	if err != nil || json.Unmarshal(data, e) != nil {
		return nil
	}
	return e
}

// removed notes that the node has been removed, if it has, and returns a *RemovedError if the cluster
// has not let this start of it in. A node that leaves while it runs has done what it was asked to,
// which is no error.
func (n *Node) removed() error {
	select {
	case <-n.cluster.Left():
	default:
		return nil
	}
	d := n.cluster.Departure()
	e := &RemovedError{Why: d.Why, Copy: d.Copy, Member: d.Through}
	data, err := json.Marshal(e)
	if err == nil {
		err = os.WriteFile(filepath.Join(n.dir, removedFile), data, 0o600)
	}
	if err != nil {
		n.log.Warn("cannot note in the data dir that the node was removed", "why", err)
	}
	if n.accepted.Load() {
		return nil
	}
	return e
}

package node

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// RemovedError means that the cluster no longer accepts this node, so that every start of the node
// fails.
type RemovedError struct {
	Why string `json:"why"`
	// Copy is true if the data dir is a copy of the data dir of a running node.
	Copy bool `json:"copy,omitempty"`
	// Recovered is true if the cluster was recovered without this node.
	Recovered bool `json:"recovered,omitempty"`
	// Member is the address of a node through which a new node can join.
	Member string `json:"member,omitempty"`
}

func (e *RemovedError) Error() string { return "this node is not in its cluster any more: " + e.Why }

// removedFile contains a RemovedError. It tells commands that starting the node is pointless.
const removedFile = "removed"

// Removed returns why the node in dir is no longer in its cluster. It returns nil if no removal is
// recorded.
func Removed(dir string) *RemovedError {
	e := &RemovedError{}
	data, err := os.ReadFile(filepath.Join(dir, removedFile))
	if err != nil || json.Unmarshal(data, e) != nil {
		return nil
	}
	return e
}

// logDeparture says why the node stops for good. Only after a recovery is its data dir still worth keeping.
func (n *Node) logDeparture() {
	d, advice := n.cluster.Departure(), "its data dir is of no more use"
	if d.Recovered {
		advice = "keep its data dir until you are sure that the recovery was no mistake"
	}
	n.log.Error("this node is not in the cluster any more; "+advice, "why", d.Why)
}

// recordRemoval writes removedFile if the node has been removed from the cluster. It returns a
// *RemovedError only if the cluster never accepted this start. A node that leaves while it runs has done
// what it was asked to do, which is not an error.
func (n *Node) recordRemoval() error {
	select {
	case <-n.cluster.Left():
	default:
		return nil
	}
	d := n.cluster.Departure()
	e := &RemovedError{Why: d.Why, Copy: d.Copy, Recovered: d.Recovered, Member: d.Through}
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

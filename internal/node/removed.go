package node

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/linux"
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
	switch {
	case err != nil:
		return nil
	case json.Unmarshal(data, e) != nil: // see writeRemoval
		return &RemovedError{Why: "the cluster was recovered without this node", Recovered: true}
	}
	return e
}

// Retired is like Removed, but returns only a recovery that keeps the node from starting. Together with other nodes that
// the recovery has left behind, the node could form a second cluster. A worker node cannot, so it never retires.
func Retired(dir string) *RemovedError {
	gone := Removed(dir)
	if gone == nil || !gone.Recovered {
		return nil
	}
	if s, err := Load(dir); err == nil && s.Worker() {
		return nil
	}
	return gone
}

// ForgetRemoval lets a retired node start again.
func ForgetRemoval(dir string) error {
	if err := os.Remove(filepath.Join(dir, removedFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return linux.SyncDir(dir)
}

// writeRemoval writes removedFile. For a recovery it first creates the file empty, which works even on a full disk.
func writeRemoval(dir string, e *RemovedError) error {
	path := filepath.Join(dir, removedFile)
	data, err := json.Marshal(e)
	if err == nil && e.Recovered {
		err = errors.Join(os.WriteFile(path, nil, 0o600), linux.SyncDir(dir))
	}
	if err != nil {
		return err
	}
	return writeFileAtomic(path, data, 0o600)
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
	n.removalMu.Lock()
	defer n.removalMu.Unlock()
	if err := writeRemoval(n.dir, e); err != nil {
		n.log.Warn("cannot note in the data dir that the node was removed", "why", err)
	}
	if n.accepted.Load() {
		return nil
	}
	return e
}

// clearRemoval deletes removedFile when the cluster has accepted this start. Old voters may still accept a node while it
// stops because of a recovery, so the file stays then.
func (n *Node) clearRemoval() {
	n.removalMu.Lock()
	defer n.removalMu.Unlock()
	if Retired(n.dir) == nil {
		os.Remove(filepath.Join(n.dir, removedFile))
	}
}

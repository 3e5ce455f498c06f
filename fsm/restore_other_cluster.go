package fsm

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/savedstate"
	"github.com/selfware/selfware/tree"
)

// This file restores a state that was saved in another cluster, for example a cluster whose machines
// were all lost. The leader computes the new state once, and all replicas adopt it unchanged.

// detachFromCluster removes everything that refers to the nodes of the snapshot's cluster, and puts all
// lives on a single placeholder node that has the id of that cluster. clock is the cluster time at which
// the trees continue. This cluster has no key for the other cluster's secrets, so they are replaced with
// secrets, which are encrypted with this cluster's keys.
func (snap *snapshot) detachFromCluster(clock time.Duration, secrets []Sealed) {
	snap.Nodes = nil
	snap.Faults = nil
	snap.Circuits = nil
	snap.Quarantine = 0
	snap.Storm = 0
	snap.Secrets = secrets
	for i := range snap.Trees {
		snap.Trees[i] = snap.Trees[i].Uproot(snap.ClusterID, clock)
		snap.Trees[i].Secrets = secretsOfTree(secrets, snap.Trees[i].Spec.Name)
	}
}

// adoptForeignState turns s, the state that was built from snap, into the next state of this cluster.
func (s *state) adoptForeignState(snap *snapshot, saved savedNodes, current *state) error {
	s.access = current.access.shiftedBy(s.clock - current.clock)
	s.origin = snap.originAfter(current.origin, saved)
	uncounted := s.monitoring.filteredTo(s.trees)
	s.adoptForeignTrees(current)
	s.monitoring = uncounted.filteredTo(s.trees) // the metrics must not show the restore as restarts and moves
	return s.removePlaceholder(saved)
}

// adoptForeignTrees turns s, a detached state of another cluster, into the next state of this cluster.
// The cluster id, the nodes, the events and the answers to requests are taken from current. All lives of
// the other cluster end, as if it had lost every node at once: nothing counts as a restart, stopped
// children stay stopped, and all other children are placed on this cluster's nodes. These nodes run no
// life of the trees yet, so they need not report their lives.
func (s *state) adoptForeignTrees(current *state) {
	from := s.clusterID
	s.clusterID, s.requests = current.clusterID, slices.Clone(current.requests)
	s.records, s.droppedPos = slices.Clone(current.retainedRecords()), current.lastDroppedPos()
	// No epoch in the trees may be newer than future epochs, so continue after both log indexes.
	s.index = max(s.index, current.index) + 1
	s.pos = 0
	s.wall = max(s.wall, current.wall)
	later := s.clock - current.clock
	for i := range s.records {
		s.records[i].Time += later
	}
	for _, n := range current.nodes { // order-free: each is copied alone
		next := *n
		next.Since += later
		if n.Paused != nil {
			pause := *n.Paused
			pause.Since, pause.Until = pause.Since+later, pause.Until+later
			next.Paused = &pause
		}
		s.putNode(&next)
	}
	for _, id := range slices.Sorted(maps.Keys(current.circuits)) { // reopen them, because their trials were for other children
		s.openCircuit(id, text(current.circuits[id].Why))
	}
	why := newMessage("cluster.restored", plainText(from))
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(why)})
	s.stepAllTrees(tree.ResumeNode{Node: from, By: string(newMessage("by-cluster")), Why: string(why), Draining: s.drainingNodeIDs()})
	s.stepAllTrees(tree.NodeLost{Node: from, Reason: string(why)})
	s.sendMembersToTrees()
	s.propagateDependencies(&Entry{})
}

// SavedKeys returns the keys and secrets in a snapshot, still encrypted.
func SavedKeys(data []byte) (Keys, []Sealed, error) {
	type part struct {
		Keys    Keys     `cbor:"18,keyasint,omitzero"`
		Secrets []Sealed `cbor:"19,keyasint,omitempty"`
	}
	snap, err := savedstate.DecodePart[part](data)
	return snap.Keys, snap.Secrets, err
}

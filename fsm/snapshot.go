package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/wire/savedstate"
	"github.com/selfware/selfware/supervisor/core"
)

// snapshot is the state as plain data, with everything in a fixed order. The names and numbers of its
// fields are a stored format.
type snapshot struct {
	// Schema is release.Schema plus the level, so a build that does not know the level reports that
	// it is too old.
	Schema     uint8         `cbor:"1,keyasint"`
	ClusterID  string        `cbor:"2,keyasint"`
	Generation uint64        `cbor:"3,keyasint"`
	Index      uint64        `cbor:"4,keyasint"`
	Clock      time.Duration `cbor:"5,keyasint"`
	Wall       int64         `cbor:"6,keyasint"`
	Nodes      []*Node       `cbor:"7,keyasint"`
	Trees      []core.State  `cbor:"8,keyasint"`
	Records    []Record      `cbor:"9,keyasint"`
	Requests   []request     `cbor:"10,keyasint"`
	// LostIndex and LostN are the position of the last dropped record, or 0 if no record was dropped.
	LostIndex uint64 `cbor:"11,keyasint,omitempty"`
	LostN     int    `cbor:"12,keyasint,omitempty"`
	// Quarantine is View.Quarantine.
	Quarantine time.Duration `cbor:"13,keyasint,omitempty"`
	Storm      time.Duration `cbor:"14,keyasint,omitempty"`
	Faults     []fault       `cbor:"15,keyasint,omitempty"`
	Circuits   []circuit     `cbor:"16,keyasint,omitempty"`

	Access  Access   `cbor:"17,keyasint,omitzero"`
	Keys    Keys     `cbor:"18,keyasint,omitzero"`
	Secrets []Sealed `cbor:"19,keyasint,omitempty"`

	Monitoring monitoring `cbor:"25,keyasint,omitzero"`

	Origin  origin      `cbor:"31,keyasint,omitzero"`
	Volumes volumeTable `cbor:"32,keyasint,omitzero"`

	Network ContainerNetwork `cbor:"40,keyasint,omitzero"`
	Backups backupTable      `cbor:"41,keyasint,omitzero"`

	Sites Sites `cbor:"49,keyasint,omitzero"`

	FenceTime uint64 `cbor:"50,keyasint,omitempty" level:"8"`
}

// The CBOR keys of the fields of snapshot that are written or read separately.
const (
	keySchema  uint64 = 1
	keyTrees   uint64 = 8
	keyRecords uint64 = 9
)

// Snapshot returns the whole encoded state. Image does the same without holding all bytes at once.
func (m *Machine) Snapshot() ([]byte, error) { return m.Image().encodeToBytes() }

// Hash returns the SHA-256 of the encoded state and its log index. Replicas at the same index
// have the same hash (P9).
func (m *Machine) Hash() (uint64, string, error) {
	i := m.Image()
	hash, err := i.sha256Hex()
	return i.index, hash, err
}

func (s *state) encode() ([]byte, error) { return s.newImage().encodeToBytes() }

// baseSnapshot returns the snapshot without trees and records.
func (s *state) baseSnapshot() *snapshot {
	lost := s.lastDroppedPos()
	snap := snapshot{
		Schema: uint8(release.Schema + s.level), ClusterID: s.clusterID, Generation: s.generation, Index: s.index, Clock: s.clock,
		Wall: s.wall, Requests: s.requests, Storm: s.stormUntil, Sites: s.sites,
		LostIndex: lost.index, LostN: lost.n, Quarantine: s.quarantine,
		Access: s.access, Keys: s.keys, Secrets: s.secrets, Monitoring: s.monitoring, Origin: s.origin, Volumes: s.volumes,
		Network: s.network, Backups: s.backups, FenceTime: s.fenceTime,
	}
	for _, id := range s.nodeIDs() {
		snap.Nodes = append(snap.Nodes, s.nodes[id])
	}
	for _, path := range slices.Sorted(maps.Keys(s.faults)) {
		snap.Faults = append(snap.Faults, s.faults[path])
	}
	for _, id := range slices.Sorted(maps.Keys(s.circuits)) {
		snap.Circuits = append(snap.Circuits, s.circuits[id])
	}
	return &snap
}

// Restore replaces the whole state. After an error, the state is unchanged.
func (m *Machine) Restore(data []byte) error { return m.RestoreFrom(bytes.NewReader(data)) }

// RestoreFrom is Restore for a snapshot that is not in memory.
func (m *Machine) RestoreFrom(data io.Reader) error {
	s, err := loadSnapshot(data)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s, m.sums = s, checksumHistory{}
	m.updateIndexes()
	return nil
}

func decodeSnapshot(data []byte) (snap snapshot, err error) {
	if err := decMode.Unmarshal(data, &snap); err != nil {
		if newer, also := savedstate.Describe(data); also == nil && newer.Level > MaxLevel {
			return snap, unknownSchemaError(newer.Level + release.Schema) // a newer schema has fields that this build cannot decode
		}
		return snap, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return snap, nil
}

func unknownSchemaError(schema int) error {
	return fmt.Errorf("cannot restore a snapshot of schema %d: this build knows %d to %d; run a newer selfware-node", schema, release.Schema, release.Schema+MaxLevel)
}

// buildState builds the state from the snapshot. trees are trees of the snapshot that the caller has
// already built, in addition to snap.Trees.
func (snap *snapshot) buildState(trees ...*core.Tree) (state, error) {
	s := newState()
	if err := s.loadLevel(int(snap.Schema)); err != nil {
		return s, err
	}
	s.clusterID = snap.ClusterID
	s.generation, s.fenceTime = snap.Generation, snap.FenceTime
	s.index = snap.Index
	s.clock = snap.Clock
	s.wall, s.records, s.requests = snap.Wall, snap.Records, snap.Requests
	s.droppedPos = recordPos{snap.LostIndex, snap.LostN}
	s.quarantine = snap.Quarantine
	s.stormUntil = snap.Storm
	s.access = snap.Access
	s.keys = snap.Keys
	s.sites = snap.Sites
	s.secrets = snap.Secrets
	s.origin = snap.Origin
	if slices.Contains(snap.Volumes.Volumes, nil) {
		return s, errors.New("cannot restore a snapshot: it holds an empty volume record")
	}
	s.volumes = snap.Volumes
	s.network = snap.Network
	s.backups = snap.Backups
	for _, n := range snap.Nodes {
		if n == nil {
			return s, errors.New("cannot restore a snapshot: it holds an empty node record")
		}
		s.putNode(n)
	}
	for _, ts := range snap.Trees {
		t, err := core.FromState(ts)
		if err != nil {
			return s, err
		}
		trees = append(trees, t)
	}
	for _, t := range trees {
		s.trees[t.Name()] = t
		t.SetLevel(s.level)
		s.updateDerivedState(t)
	}
	s.rebuildGraph() // the trees remember their last inputs, so this sends them nothing new
	s.monitoring = snap.Monitoring
	for _, f := range snap.Faults {
		s.setFault(f)
	}
	for _, c := range snap.Circuits {
		s.circuits[c.Node] = c.withoutInvalidTrials()
	}
	s.nodesChanged, s.lastLeftIndex = true, s.index
	return s, nil
}

// Successor turns an older snapshot into a snapshot that can replace the current state. Its clock does
// not go back and its generation is new, so later epochs never equal earlier epochs (P1). Each node must
// report which lives it has. Lives that are gone are restarted, which does not count against their
// restart limit.
//
// The nodes may still run exclusive lives that started in the discarded period. These lives have lost
// their lease and ended by the cluster time now + wait. Until then no lease is granted. The caller must
// grant no lease from now until the restore is done.
//
// If the snapshot comes from another cluster, this cluster takes over its trees; see adoptForeignState.
// It then also restores values, which a snapshot of this cluster does not need. If by is not empty, the
// event stream says who asked for the restore.
func (m *Machine) Successor(values Resealed, by string, data []byte, now, wait time.Duration) ([]byte, error) {
	snap, err := decodeSnapshot(data)
	if err != nil {
		return nil, err
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	clock, from := max(snap.Clock, m.s.clock, now), snap.ClusterID
	if from == "" || m.s.clusterID == "" {
		return nil, fmt.Errorf("cannot restore a snapshot of cluster %q: this is %q", from, m.s.clusterID)
	}
	saved := snap.findSavedNodes()
	if from != m.s.clusterID {
		secrets, err := snap.mergeSecrets(&m.s, values.Secrets)
		if err != nil {
			return nil, err
		}
		clock = snap.Clock + max(m.s.clock, now) // the past of this cluster follows the saved past, so that no time is in both
		snap.detachFromCluster(clock, secrets)
	}
	s, err := snap.buildState()
	if err != nil {
		return nil, err
	}
	if err := s.adoptLevel(&m.s); err != nil {
		return nil, err
	}
	s.clock = clock
	left := s.nodesThatLeftLater(&m.s)
	s.keepCurrentAccess(&m.s)
	s.keepCurrentSites(&m.s)
	s.keepHandledJobTimes(&m.s)
	s.keepCurrentVolumes(&m.s)
	s.network = m.s.network                           // running containers have their addresses from it
	s.monitoring = m.s.monitoring.filteredTo(s.trees) // keep the counters: a decrease would look like many restarts
	s.quarantine = max(s.quarantine, m.s.quarantine)
	s.fenceTime = max(s.fenceTime, m.s.fenceTime)
	s.beginGeneration(max(s.generation, m.s.generation)+1, wait)
	if from != m.s.clusterID {
		err = s.adoptForeignState(&snap, saved, &m.s)
	} else {
		s.origin.Clusters = mergeClusterIDs(s.origin.Clusters, m.s.origin.Clusters)
		s.repeatDepartures(left, &m.s)
		s.clearNodeBoots()
	}
	if err == nil {
		err = s.keepCurrentNames(&m.s, from != m.s.clusterID, max(snap.Index, m.s.index))
	}
	if err != nil {
		return nil, err
	}
	if by != "" {
		s.index = max(s.index, m.s.index) + 1
		s.pos = 0
		s.wall = max(s.wall, m.s.wall)
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("state.restored", plainText(by)))})
	}
	return s.encode()
}

// keepCurrentAccess copies grants and keys from the current state, so that a restore does not bring back
// what was revoked since the snapshot: people, keys, the trust in worker nodes, and nodes that have left.
func (s *state) keepCurrentAccess(current *state) {
	s.access, s.keys = current.access, current.keys
	for id, n := range s.nodes { // order-free: each is changed alone
		next := *n
		switch now := current.nodes[id]; {
		case now == nil: // it was replaced
			next.Key = nil
			next.Envelope = nil
			next.Succeeded = n.Succeeded || n.Worker
		case now.State == NodeGone:
			next = *now
		default:
			next.Profile = now.Profile // it says how long the node's lease is
			next.Trust = now.Trust
			next.Key = now.Key
			next.Ephemeral = now.Ephemeral
			next.Envelope = now.Envelope
		}
		s.putNode(&next)
	}
	for _, id := range current.nodeIDs() {
		if n := current.nodes[id]; s.nodes[id] == nil && len(n.Key) > 0 {
			s.keepNodeJoinedLater(*n)
		}
	}
}

// nodesThatLeftLater returns the nodes that are members in the snapshot s, and have left in current.
func (s *state) nodesThatLeftLater(current *state) (left []*Node) {
	for _, id := range s.nodeIDs() {
		saved, now := s.nodes[id], current.nodes[id]
		if now != nil && now.State == NodeGone && (saved.State != NodeGone || saved.Unfenced()) {
			left = append(left, saved)
		}
	}
	return left
}

// repeatDepartures tells the restored trees that nodes have left, so that their children run elsewhere.
// It need not wait for the leases of these nodes, because the quarantine of the restore does.
func (s *state) repeatDepartures(left []*Node, current *state) {
	if len(left) == 0 {
		return
	}
	s.index = max(s.index, current.index) + 1 // the new epochs follow those of both states
	s.pos = 0
	s.wall = max(s.wall, current.wall)
	for _, saved := range left {
		now := *current.nodes[saved.ID]
		s.markLostOrLeft(saved, NodeGone, &NodeRef{Reason: now.Reason})
		s.putNode(&now)
	}
	s.propagateDependencies(&Entry{})
}

// keepNodeJoinedLater keeps the record of a node that joined after the snapshot, as a node without
// children. The record holds what the node cannot report itself: its key, its envelope, whether it has
// left, and the labels of a worker node.
func (s *state) keepNodeJoinedLater(n Node) {
	if other := s.nodeByName(n.Name); other != nil && !n.Succeeded {
		replaced := *other
		replaced.Succeeded = true
		s.putNode(&replaced)
	}
	if n.State == NodeAlive {
		n.State, n.Reason = NodeDown, "it has joined since the restored state was saved"
	}
	n.Fenced = true
	n.Paused = nil
	n.Lacks = nil
	n.Stopping = false
	s.putNode(&n)
}

// Raise begins a new generation for a forced recovery (P1). Like Successor in a restore, it cannot know
// what the lost nodes decided last, so it starts a quarantine of length wait. Cluster time stands still
// without a leader, so the quarantine begins to run when the first leader is elected.
func (m *Machine) Raise(wait time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s.clearNodeBoots()
	m.s.doubtMirrors()
	m.s.beginGeneration(Recovered(m.s.generation), wait)
	m.updateIndexes()
}

// recoveryStep is the difference between the generations of two forced recoveries.
const recoveryStep = 1000

// Recovered returns the generation after a forced recovery. It leaves a gap, since each restore
// takes a generation too, and the recovered node may have missed restores that the lost majority
// made.
func Recovered(generation uint64) uint64 { return (generation/recoveryStep + 1) * recoveryStep }

// beginGeneration begins a generation, and a quarantine for the lives that ran before it.
func (s *state) beginGeneration(generation uint64, quarantine time.Duration) {
	s.generation, s.nodesChanged = generation, true
	s.skipFenceSecond()
	s.quarantine = max(s.quarantine, s.clock+quarantine)
}

// clearNodeBoots clears the Boot of every node, so that each node must report again which lives it has.
func (s *state) clearNodeBoots() {
	for _, n := range s.nodes { // order-free: each is changed alone
		next := *n
		next.Boot = ""
		s.putNode(&next)
	}
}

package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
)

// snapshot is the state as plain data, with everything in a fixed order. Names and numbers of its
// fields are a format.
type snapshot struct {
	// Schema is the constant Schema plus the level. So a build that does not know the level says
	// that it is too old.
	Schema     uint8              `cbor:"1,keyasint"`
	ClusterID  string             `cbor:"2,keyasint"`
	Generation uint64             `cbor:"3,keyasint"`
	Index      uint64             `cbor:"4,keyasint"`
	Clock      time.Duration      `cbor:"5,keyasint"`
	Wall       int64              `cbor:"6,keyasint"`
	Nodes      []*Node            `cbor:"7,keyasint"`
	Trees      []supervisor.State `cbor:"8,keyasint"`
	Records    []Record           `cbor:"9,keyasint"`
	Requests   []request          `cbor:"10,keyasint"`
	// The place of the last record that was dropped; 0 if none was.
	LostIndex uint64 `cbor:"11,keyasint,omitempty"`
	LostN     int    `cbor:"12,keyasint,omitempty"`
	// Quarantine is View.Quarantine.
	Quarantine time.Duration `cbor:"13,keyasint,omitempty"`
	Storm      time.Duration `cbor:"14,keyasint,omitempty"`
	Faults     []fault       `cbor:"15,keyasint,omitempty"`
	Circuits   []circuit     `cbor:"16,keyasint,omitempty"`
	// From level 1 on.
	Access  Access   `cbor:"17,keyasint,omitzero"`
	Keys    Keys     `cbor:"18,keyasint,omitzero"`
	Secrets []Sealed `cbor:"19,keyasint,omitempty"`

	Monitoring monitoring `cbor:"25,keyasint,omitzero"`
}

// Keys of the fields of snapshot that are written or read apart from the others.
const (
	keySchema  uint64 = 1
	keyTrees   uint64 = 8
	keyRecords uint64 = 9
)

// Snapshot returns the whole encoded state. Image does the same without holding all bytes at once.
func (m *Machine) Snapshot() ([]byte, error) { return m.Image().bytes() }

// Hash returns the SHA-256 of the encoded state and its log index. Replicas at the same index
// have the same hash (P9).
func (m *Machine) Hash() (uint64, string, error) {
	i := m.Image()
	hash, err := i.hash()
	return i.index, hash, err
}

func (s *state) encode() ([]byte, error) { return s.image().bytes() }

// rest returns the snapshot without trees and records.
func (s *state) rest() *snapshot {
	lost := s.forgotten()
	snap := snapshot{
		Schema: uint8(Schema + s.level), ClusterID: s.clusterID, Generation: s.generation, Index: s.index, Clock: s.clock,
		Wall: s.wall, Requests: s.requests, Storm: s.storm,
		LostIndex: lost.index, LostN: lost.n, Quarantine: s.quarantine,
		Access: s.access, Keys: s.keys, Secrets: s.secrets, Monitoring: s.monitoring,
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
	s, err := load(data)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s, m.sums = s, sums{}
	m.publish()
	return nil
}

func unpack(data []byte) (snap snapshot, err error) {
	if err := decMode.Unmarshal(data, &snap); err != nil {
		if newer, also := Describe(data); also == nil && newer.Level > MaxLevel {
			return snap, unknownSchema(newer.Level + Schema) // it has fields of its own
		}
		return snap, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return snap, nil
}

func unknownSchema(schema int) error {
	return fmt.Errorf("cannot restore a snapshot of schema %d: this build knows %d to %d; run a newer selfware-node", schema, Schema, Schema+MaxLevel)
}

// state builds the state. trees are those of the snapshot that are built already.
func (snap *snapshot) state(trees ...*supervisor.Tree) (state, error) {
	s := newState()
	if s.level = int(snap.Schema) - Schema; s.level < 0 || s.level > MaxLevel {
		return s, unknownSchema(int(snap.Schema))
	}
	s.clusterID, s.generation, s.index, s.clock = snap.ClusterID, snap.Generation, snap.Index, snap.Clock
	s.wall, s.records, s.requests = snap.Wall, snap.Records, snap.Requests
	s.lost, s.quarantine, s.storm = mark{snap.LostIndex, snap.LostN}, snap.Quarantine, snap.Storm
	s.access, s.keys, s.secrets = snap.Access, snap.Keys, snap.Secrets
	for _, n := range snap.Nodes {
		if n == nil {
			return s, errors.New("cannot restore a snapshot: it holds an empty node record")
		}
		s.putNode(n)
	}
	for _, ts := range snap.Trees {
		t, err := supervisor.FromState(ts)
		if err != nil {
			return s, err
		}
		trees = append(trees, t)
	}
	for _, t := range trees {
		s.trees[t.Name()] = t
		s.follow(t)
	}
	s.rebuildGraph() // the trees know what they were told, so this tells them nothing new
	s.monitoring = snap.Monitoring
	for _, f := range snap.Faults {
		s.setFault(f)
	}
	for _, c := range snap.Circuits {
		s.circuits[c.Node] = c.repaired()
	}
	s.nodesChanged, s.left = true, s.index
	return s, nil
}

// Successor turns an older snapshot into one that can replace the present state. Its clock does
// not go back and its generation is new. So epochs made after it never equal earlier ones (P1).
// Each node must say which lives it has; lives that are gone restart, and nothing is charged. The
// nodes may still run exclusive lives that started in the discarded time. These have ended, for
// want of a lease, when wait has passed since now, which is cluster time. Until then no lease is
// granted. The caller must grant none from now until the restore is done.
//
// A snapshot of another cluster gives its trees to this one; see moveIn.
func (m *Machine) Successor(data []byte, now, wait time.Duration) ([]byte, error) {
	return m.SuccessorBy("", data, now, wait)
}

// SuccessorBy is Successor with a record of who asked for it, if by is not empty.
func (m *Machine) SuccessorBy(by string, data []byte, now, wait time.Duration) ([]byte, error) {
	snap, err := unpack(data)
	if err != nil {
		return nil, err
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	clock, from := max(snap.Clock, m.s.clock, now), snap.ClusterID
	if from == "" || m.s.clusterID == "" {
		return nil, fmt.Errorf("cannot restore a snapshot of cluster %q: this is %q", from, m.s.clusterID)
	}
	if from != m.s.clusterID {
		snap.uproot(clock, m.s.secrets)
	}
	s, err := snap.state()
	if err != nil {
		return nil, err
	}
	if s.level > m.s.level {
		return nil, fmt.Errorf("cannot restore a snapshot of level %d: the cluster is at level %d; finish its upgrade first", s.level, m.s.level)
	}
	s.level, s.clock = m.s.level, clock
	s.keepOut(&m.s)
	s.keepHandled(&m.s)
	s.monitoring = m.s.monitoring.of(s.trees) // a counter that fell would look like many restarts
	s.quarantine = max(s.quarantine, m.s.quarantine)
	s.begin(max(s.generation, m.s.generation)+1, wait)
	if from != m.s.clusterID {
		s.moveIn(&m.s)
	} else {
		s.askNodes()
	}
	if by != "" && s.level > 0 {
		s.index, s.pos, s.wall = max(s.index, m.s.index)+1, 0, max(s.wall, m.s.wall)
		s.record(Record{Kind: KindNode, Sentence: s.keep(say("state.restored", outside(by)))})
	}
	return s.encode()
}

// keepOut takes over who may do what from the present state. So what was withdrawn since the snapshot
// does not come back: people, keys, and nodes that have left.
func (s *state) keepOut(here *state) {
	s.access, s.keys = here.access, here.keys
	for id, n := range s.nodes { // order-free: each is changed alone
		next := *n
		switch now := here.nodes[id]; {
		case now == nil: // it was replaced
			next.Key, next.Envelope, next.Succeeded = nil, nil, n.Succeeded || n.Worker
		case now.State == NodeGone:
			next = *now
		default:
			next.Key, next.Ephemeral, next.Envelope = now.Key, now.Ephemeral, now.Envelope
		}
		s.putNode(&next)
	}
	for _, id := range here.nodeIDs() {
		if n := here.nodes[id]; s.nodes[id] == nil && len(n.Key) > 0 {
			s.keepNewcomer(*n)
		}
	}
}

// keepNewcomer keeps the record of a node that has joined since the snapshot, as one without children. It
// has what the node cannot say itself: its key, its envelope, that it has left, the labels of a worker node.
func (s *state) keepNewcomer(n Node) {
	if other := s.named(n.Name); other != nil && !n.Succeeded {
		replaced := *other
		replaced.Succeeded = true
		s.putNode(&replaced)
	}
	if n.State == NodeAlive {
		n.State, n.Reason = NodeDown, "it has joined since the restored state was saved"
	}
	n.Fenced, n.Paused, n.Lacks, n.Stopping = true, nil, nil, false
	s.putNode(&n)
}

// Raise begins a new generation, for a forced recovery (P1). Like Successor for a restore, it
// cannot know what the lost nodes decided last. Cluster time stands still until there is a
// leader, so wait begins with the first one.
func (m *Machine) Raise(wait time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s.askNodes()
	m.s.begin(Recovered(m.s.generation), wait)
	m.publish()
}

// recoveryStep is the difference between the generations of two forced recoveries.
const recoveryStep = 1000

// Recovered returns the generation after a forced recovery. It leaves a gap, since each restore
// takes a generation too, and the recovered node may have missed restores that the lost majority
// made.
func Recovered(generation uint64) uint64 { return (generation/recoveryStep + 1) * recoveryStep }

// begin begins a generation, and the quarantine of what ran before it.
func (s *state) begin(generation uint64, wait time.Duration) {
	s.generation, s.nodesChanged = generation, true
	s.quarantine = max(s.quarantine, s.clock+wait)
}

// askNodes forgets every start of a node. So each must say again which lives it has.
func (s *state) askNodes() {
	for _, n := range s.nodes { // order-free: each is changed alone
		next := *n
		next.Boot = ""
		s.putNode(&next)
	}
}

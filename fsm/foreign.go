package fsm

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file restores a state that was saved in another cluster, such as one whose machines are all
// lost. The leader computes the new state once, and all replicas take it over as it is.

// uproot removes what speaks of nodes of the snapshot's cluster, and puts all lives on a single node,
// which has the id of that cluster. clock is the cluster time at which the trees go on. Nobody here has
// the key to the secrets of the other cluster; secrets are those that are here.
func (snap *snapshot) uproot(clock time.Duration, secrets []Sealed) {
	snap.Nodes, snap.Faults, snap.Circuits = nil, nil, nil
	snap.Quarantine, snap.Storm, snap.Secrets = 0, 0, secrets
	for i := range snap.Trees {
		snap.Trees[i] = snap.Trees[i].Uproot(snap.ClusterID, clock)
		snap.Trees[i].Secrets = secretsOf(secrets, snap.Trees[i].Spec.Name)
	}
}

// moveIn gives the trees of another cluster, which were uprooted, to this one. It keeps its id, its
// nodes, its events and the answers to its requests. All lives of the other cluster are over, as if
// it had lost every node at once: nothing is charged, what had been stopped stays so, and all else
// is placed on nodes that are here. None of these has a life of these trees yet, so they need not be
// asked for any.
func (s *state) moveIn(here *state) {
	from := s.clusterID
	s.clusterID, s.requests = here.clusterID, slices.Clone(here.requests)
	s.records, s.lost = slices.Clone(here.kept()), here.forgotten()
	// No epoch in the trees may be newer than those to come. So the log goes on after both.
	s.index, s.pos, s.wall = max(s.index, here.index)+1, 0, max(s.wall, here.wall)
	later := s.clock - here.clock
	for _, n := range here.nodes { // order-free: each is copied alone
		next := *n
		next.Since += later
		if n.Paused != nil {
			pause := *n.Paused
			pause.Since, pause.Until = pause.Since+later, pause.Until+later
			next.Paused = &pause
		}
		s.putNode(&next)
	}
	for _, id := range slices.Sorted(maps.Keys(here.circuits)) { // what was tried there are other children
		s.open(id, text(here.circuits[id].Why))
	}
	why := say("cluster.restored", outside(from))
	if s.level == 0 {
		why = outside(message.Today.Words(why))
	}
	s.record(Record{Kind: KindNode, Sentence: s.keep(why)})
	s.eachTree(tree.ResumeNode{Node: from, By: string(say("by-cluster")), Why: string(why), Draining: s.draining()})
	s.eachTree(tree.NodeLost{Node: from, Reason: string(why)})
	s.tellNodes()
	s.propagate(&Entry{})
}

// Saved describes a snapshot.
type Saved struct {
	ClusterID string
	Level     int
	// Index of the log, and the leader's wall clock, when it was saved.
	Index uint64
	At    time.Time
	Trees []string // by name
	// Secrets are the names of the secrets. Recoverable: a recovery code opens them.
	Secrets     []string
	Recoverable bool
}

// lenient reads a part of a snapshot.
var lenient = must(cbor.DecOptions{MaxArrayElements: 4 << 20, MaxMapPairs: 4 << 20, MaxNestedLevels: 512, UTF8: cbor.UTF8DecodeInvalid}.DecMode())

// Describe says what a snapshot holds, also one of a newer version.
func Describe(data []byte) (Saved, error) {
	var snap struct {
		Schema    uint8  `cbor:"1,keyasint"`
		ClusterID string `cbor:"2,keyasint"`
		Index     uint64 `cbor:"4,keyasint"`
		Wall      int64  `cbor:"6,keyasint"`
		Trees     []struct {
			Spec struct {
				Name string `json:"name"`
			} `json:"spec"`
		} `cbor:"8,keyasint"`
		Keys    Keys     `cbor:"18,keyasint,omitzero"`
		Secrets []Sealed `cbor:"19,keyasint,omitempty"`
	}
	if err := lenient.Unmarshal(data, &snap); err != nil {
		return Saved{}, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	saved := Saved{ClusterID: snap.ClusterID, Level: int(snap.Schema) - Schema, Index: snap.Index, At: time.UnixMilli(snap.Wall)}
	for _, t := range snap.Trees {
		saved.Trees = append(saved.Trees, t.Spec.Name)
	}
	for _, s := range snap.Secrets {
		saved.Secrets = append(saved.Secrets, s.Name)
	}
	saved.Recoverable = len(snap.Keys.Envelope) > 0
	return saved, nil
}

// SavedKeys returns the keys and secrets that a snapshot holds, as they are encrypted there.
func SavedKeys(data []byte) (Keys, []Sealed, error) {
	var snap struct {
		Keys    Keys     `cbor:"18,keyasint,omitzero"`
		Secrets []Sealed `cbor:"19,keyasint,omitempty"`
	}
	if err := lenient.Unmarshal(data, &snap); err != nil {
		return Keys{}, nil, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return snap.Keys, snap.Secrets, nil
}

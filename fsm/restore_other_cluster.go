package fsm

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/access"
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

// Saved describes a snapshot.
type Saved struct {
	ClusterID string
	Level     int
	// Index and At are the log index and the leader's wall clock when the snapshot was saved.
	Index uint64
	At    time.Time
	Trees []string // by name
	// Secrets lists the names of the secrets. Recoverable is true if a recovery code can decrypt them.
	Secrets     []string
	Recoverable bool

	// Another cluster takes over none of the following.

	// Grants says who had access to the API, without the grants that had expired. Notify says where problems were posted.
	Grants []access.Grant
	Notify Notify
	// HasHeartbeat is true if the cluster sent a heartbeat, and HasWorkerTokens if worker nodes could join it with a token.
	HasHeartbeat, HasWorkerTokens bool
	// IsLocked is true if the key to the secrets was kept off all disks.
	IsLocked bool
}

// lenientDecMode ignores unknown fields, so it can decode a part of a snapshot.
var lenientDecMode = must(cbor.DecOptions{MaxArrayElements: 4 << 20, MaxMapPairs: 4 << 20, MaxNestedLevels: 512, UTF8: cbor.UTF8DecodeInvalid}.DecMode())

// Describe summarizes a snapshot. It also works for snapshots of newer versions.
func Describe(data []byte) (Saved, error) {
	var snap struct {
		Schema    uint8         `cbor:"1,keyasint"`
		ClusterID string        `cbor:"2,keyasint"`
		Index     uint64        `cbor:"4,keyasint"`
		Clock     time.Duration `cbor:"5,keyasint"`
		Wall      int64         `cbor:"6,keyasint"`
		Trees     []struct {
			Spec struct {
				Name string `json:"name"`
			} `json:"spec"`
		} `cbor:"8,keyasint"`
		Access     Access     `cbor:"17,keyasint,omitzero"`
		Monitoring monitoring `cbor:"25,keyasint,omitzero"`
		Keys       Keys       `cbor:"18,keyasint,omitzero"`
		Secrets    []Sealed   `cbor:"19,keyasint,omitempty"`
	}
	if err := lenientDecMode.Unmarshal(data, &snap); err != nil {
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
	saved.Grants = slices.DeleteFunc(snap.Access.Grants, func(g access.Grant) bool { return g.Ended(snap.Clock) })
	saved.HasWorkerTokens = slices.ContainsFunc(snap.Access.WorkerTokens, func(t WorkerToken) bool { return !t.isExpired(snap.Clock) })
	saved.Notify, saved.IsLocked = snap.Monitoring.Notify, snap.Keys.Locked
	saved.HasHeartbeat = snap.Monitoring.Heartbeat.Version != 0
	return saved, nil
}

// SavedKeys returns the keys and secrets in a snapshot, still encrypted.
func SavedKeys(data []byte) (Keys, []Sealed, error) {
	var snap struct {
		Keys    Keys     `cbor:"18,keyasint,omitzero"`
		Secrets []Sealed `cbor:"19,keyasint,omitempty"`
	}
	if err := lenientDecMode.Unmarshal(data, &snap); err != nil {
		return Keys{}, nil, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return snap.Keys, snap.Secrets, nil
}

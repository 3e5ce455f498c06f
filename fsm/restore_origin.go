package fsm

import (
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has what a cluster takes over from the backup of another cluster in addition to the trees:
// secrets, and the wall times of the history. It takes over nothing that lets somebody in or posts to the
// outside, because a grant may have been revoked since the backup, and the restore may be a rehearsal.

// origin is what the state remembers about the other clusters whose backups were restored in it.
type origin struct {
	// Clusters has their ids, oldest first.
	Clusters []string `cbor:"1,keyasint,omitempty"`
	// Walls gives the wall time for the cluster times up to the last backup, in order. It replaces the
	// records of the other cluster, which are not restored.
	Walls []wallMark `cbor:"2,keyasint,omitempty"`
	// NodeNames has the names of the nodes in the last backup, sorted.
	NodeNames []string `cbor:"3,keyasint,omitempty"`
}

// AwaitsNodeNamed reports whether the restored backup of another cluster had a node with this name, and
// this cluster has none. Children that were pinned to that node start when a node with the name joins.
func (v View) AwaitsNodeNamed(name string) bool {
	_, found := slices.BinarySearch(v.s.origin.NodeNames, name)
	return found && v.s.nodeByName(name) == nil
}

// HasRestoredStateOf reports whether a backup of another cluster was restored in this one, directly or by way of a third.
// clusterID is the id that the other cluster had before any forced recovery.
func (v View) HasRestoredStateOf(clusterID string) bool {
	return slices.ContainsFunc(v.s.origin.Clusters, func(id string) bool { return id == clusterID || strings.HasPrefix(id, clusterID+".") })
}

// These limit the lists in origin. Beyond them, the oldest entries are dropped.
const (
	maxOriginClusters = 100
	maxWallMarks      = 256
)

// wallMark is a cluster time, and the leader's wall clock at that time in Unix milliseconds.
type wallMark struct {
	Time time.Duration `cbor:"1,keyasint"`
	Wall int64         `cbor:"2,keyasint"`
}

func (m wallMark) wallAt(at time.Duration) int64 { return m.Wall + (at - m.Time).Milliseconds() }

// wallAt returns the wall time of a cluster time. It returns false if at is later than the last backup.
func (o *origin) wallAt(at time.Duration) (int64, bool) {
	i := sort.Search(len(o.Walls), func(i int) bool { return o.Walls[i].Time >= at })
	if i == len(o.Walls) {
		return 0, false
	}
	return o.Walls[i].wallAt(at), true
}

// wallMarks returns the marks from which origin.wallAt computes the same times as View.WallAt does in the
// saved cluster, to within a second. The two clocks run alike while there is a leader, so few marks are
// needed.
func (snap *snapshot) wallMarks() []wallMark {
	marks := []wallMark{{snap.Clock, snap.Wall}} // newest first
	addIfNeeded := func(m wallMark) {
		next := marks[len(marks)-1]
		drift := time.Duration(next.wallAt(m.Time)-m.Wall) * time.Millisecond
		if m.Time < next.Time && drift.Abs() > time.Second && len(marks) < maxWallMarks {
			marks = append(marks, m)
		}
	}
	for _, r := range slices.Backward(snap.Records) {
		addIfNeeded(wallMark{r.Time, r.Wall})
	}
	for _, m := range slices.Backward(snap.Origin.Walls) {
		addIfNeeded(m)
	}
	slices.Reverse(marks)
	return marks
}

// mergeClusterIDs returns the ids of all lists, each once.
func mergeClusterIDs(lists ...[]string) (all []string) {
	for _, id := range slices.Concat(lists...) {
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	return all[max(0, len(all)-maxOriginClusters):]
}

// Resealed holds values from the backup of another cluster, encrypted again with the state key of this
// cluster.
type Resealed struct {
	Secrets []SecretChange
}

// mergeSecrets returns the current secrets together with the resealed secrets. The resealed secrets keep
// their saved versions, so the restored trees see no change and restart nothing.
func (snap *snapshot) mergeSecrets(current *state, resealed []SecretChange) ([]Sealed, error) {
	secrets := slices.Clone(current.secrets)
	for _, c := range resealed {
		i, found := searchSecrets(snap.Secrets, c.Name)
		switch {
		case !found:
			return nil, refusalError("secret.unknown", plainText(c.Name))
		case c.Key != current.keys.State:
			return nil, tree.ErrStale
		}
		secrets = putSecret(secrets, Sealed{Name: c.Name, Version: snap.Secrets[i].Version, Key: c.Key, Data: c.Data})
	}
	return secrets, checkSecretLimits(secrets)
}

// originAfter returns what a cluster with the origin current remembers once it has restored the snapshot.
func (snap *snapshot) originAfter(current origin, saved savedNodes) origin {
	names := slices.AppendSeq(slices.Clone(snap.Origin.NodeNames), maps.Values(saved.nameByID)) // order-free: sorted below
	slices.Sort(names)
	return origin{
		Clusters:  mergeClusterIDs(snap.Origin.Clusters, current.Clusters, []string{snap.ClusterID}),
		Walls:     snap.wallMarks(),
		NodeNames: slices.Compact(names),
	}
}

// shiftedBy returns a copy of a for a cluster time that has jumped forward, so that nothing expires
// because of the jump.
func (a Access) shiftedBy(jump time.Duration) Access {
	shiftDeadline := func(deadline *time.Duration) {
		if *deadline > 0 {
			*deadline += jump
		}
	}
	a.Grants, a.WorkerTokens = slices.Clone(a.Grants), slices.Clone(a.WorkerTokens)
	for i := range a.Grants {
		a.Grants[i].Used += jump
		shiftDeadline(&a.Grants[i].Until)
		shiftDeadline(&a.Grants[i].Invited)
	}
	for i := range a.WorkerTokens {
		shiftDeadline(&a.WorkerTokens[i].Until)
	}
	return a
}

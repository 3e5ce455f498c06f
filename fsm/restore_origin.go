package fsm

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/tree"
)

// This file has what a cluster takes over from the backup of another cluster in addition to the trees:
// secrets, grants, the receiver of notifications, and the wall times of the history.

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
	Secrets   []SecretChange
	NotifyURL Sealed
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

// adoptForeignSettings takes over the grants and the receiver of notifications from the snapshot of
// another cluster. s already has those of the current state, and they take precedence, so whoever
// restores keeps their access.
func (s *state) adoptForeignSettings(snap *snapshot, current *state, notifyURL Sealed) {
	s.access = current.access.shiftedBy(s.clock - current.clock)
	// A cluster with trees is in use, and has its own users. After an earlier restore from the same
	// cluster, a missing grant may have been revoked here.
	if len(current.trees) == 0 && !slices.Contains(current.origin.Clusters, snap.ClusterID) {
		age := time.Duration(max(0, current.wall-snap.Wall)) * time.Millisecond
		for _, g := range snap.Access.Grants {
			s.adoptGrant(g, snap.Clock+age)
		}
	}
	saved := snap.Monitoring.Notify
	if s.monitoring.Notify.Format == "" && saved.Format != "" && len(notifyURL.Data) > 0 {
		notifyURL.Version = max(s.index, current.index) + 1
		s.monitoring.Notify = Notify{Format: saved.Format, Dashboard: saved.Dashboard, URL: notifyURL}
	}
	s.origin = origin{
		Clusters: mergeClusterIDs(snap.Origin.Clusters, current.origin.Clusters, []string{snap.ClusterID}),
		Walls:    snap.wallMarks(),
	}
}

// adoptGrant adds a grant of another cluster, unless its name is taken or it cannot be used. savedNow is
// the cluster time that the other cluster would have by now, so the grant expires when it would have
// expired there.
func (s *state) adoptGrant(g access.Grant, savedNow time.Duration) {
	g.Invitation, g.Invited = nil, 0 // a login token names the CA of the other cluster
	i, taken := s.findGrant(g.Name)
	usable := len(g.Hash) > 0 || g.Local || g.From != ""
	if taken || !usable || g.Ended(savedNow) || g.Validate() != nil || len(s.access.Grants) >= MaxGrants {
		return
	}
	if g.Until > 0 {
		g.Until += s.clock - savedNow
	}
	if g.Idle > 0 {
		g.Used = max(0, g.Used+s.clock-savedNow)
	}
	s.access.Grants = slices.Insert(s.access.Grants, i, g)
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

package volumestatus

import (
	"slices"

	"github.com/selfware/selfware/fsm"
)

// ErasureProgress is what the leader knows about one place of the unfinished erasures.
type ErasureProgress struct {
	Place fsm.ErasurePlace `json:"place"`
	// Tree is set for a repository.
	Tree string `json:"tree,omitempty"`
	// Why says why the last pass has left something. IsUnreachable is set if waiting will not help until someone acts.
	Why           string `json:"why,omitempty"`
	IsUnreachable bool   `json:"is_unreachable,omitempty"`
	// FailedUpTo, for a repository, is the number of the last erasure that existed at the pass that has failed.
	FailedUpTo uint64 `json:"failed_up_to,omitempty"`
	// Cleared has the erasures whose snapshots have left a repository, and that wait only for a last look after the stores.
	Cleared []uint64 `json:"cleared,omitempty"`
}

// ErasureWait is a place that an erasure has yet to clear.
type ErasureWait struct {
	fsm.ErasurePlace
	// Name is the name of the node, or the path of a child that has the repository.
	Name string
	// Why and IsUnreachable are those of ErasureProgress.
	Why           string
	IsUnreachable bool
}

// Describe names the place in a sentence.
func (w ErasureWait) Describe() string {
	switch w.Kind {
	case fsm.PlaceLogs:
		return "the logs on " + w.Name
	case fsm.PlaceStore:
		return "the volumes and backups on " + w.Name
	}
	return "the snapshots in the repository of " + w.Name
}

// ListErasureWaits returns the places that may still have data of an erasure.
func ListErasureWaits(v fsm.View, e fsm.Erasure, progress []ErasureProgress) (waits []ErasureWait) {
	awaitsStore := slices.ContainsFunc(e.Pending, func(p fsm.ErasurePlace) bool { return p.Kind == fsm.PlaceStore })
	for _, place := range e.Pending {
		var known ErasureProgress
		isOfPlace := func(p ErasureProgress) bool { return p.Place == place && (p.Tree == "" || p.Tree == e.Tree()) }
		if i := slices.IndexFunc(progress, isOfPlace); i >= 0 {
			known = progress[i]
		}
		w := ErasureWait{ErasurePlace: place, Name: place.ID, Why: known.Why, IsUnreachable: known.IsUnreachable}
		switch n := v.Roster().Node(place.ID); {
		case awaitsStore && slices.Contains(known.Cleared, e.Number):
			continue
		case place.Kind == fsm.PlaceRepository:
			w.Name, _ = v.FindRepository(e.Tree(), place.ID)
			if e.Number > known.FailedUpTo {
				w.Why, w.IsUnreachable = "", false
			}
		case n != nil && n.State == fsm.NodeDown:
			w.Name, w.Why, w.IsUnreachable = n.Name, n.Name+" is lost", true
		case n != nil:
			w.Name = n.Name
		}
		waits = append(waits, w)
	}
	return waits
}

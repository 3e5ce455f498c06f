package volumestatus

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/storereport"
)

// ErasureWait is a place that an erasure has yet to clear.
type ErasureWait struct {
	storereport.ErasurePlace
	// Name is the name of the node, or the path of a child that has the repository.
	Name string
	// Why and IsUnreachable are those of ErasureProgress.
	Why           string
	IsUnreachable bool
}

// Describe names the place in a sentence.
func (w ErasureWait) Describe() string {
	switch w.Kind {
	case storereport.PlaceLogs:
		return "the logs on " + w.Name
	case storereport.PlaceStore:
		return "the volumes and backups on " + w.Name
	}
	return "the snapshots in the repository of " + w.Name
}

// ListErasureWaits returns the places that may still have data of an erasure.
func ListErasureWaits(v fsm.View, e fsm.Erasure, progress []storereport.ErasureProgress) (waits []ErasureWait) {
	awaitsStore := slices.ContainsFunc(e.Pending, func(p storereport.ErasurePlace) bool { return p.Kind == storereport.PlaceStore })
	for _, place := range e.Pending {
		var known storereport.ErasureProgress
		isOfPlace := func(p storereport.ErasureProgress) bool {
			return p.Place == place && (p.Tree == "" || p.Tree == e.Tree())
		}
		if i := slices.IndexFunc(progress, isOfPlace); i >= 0 {
			known = progress[i]
		}
		w := ErasureWait{ErasurePlace: place, Name: place.ID, Why: known.Why, IsUnreachable: known.IsUnreachable}
		switch n := v.Roster().Node(place.ID); {
		case awaitsStore && slices.Contains(known.Cleared, e.Number):
			continue
		case place.Kind == storereport.PlaceRepository:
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

package nodereport

import (
	"cmp"
	"slices"
	"time"
)

// Sleep describes a run that has been asleep. Only its node knows that. The pid in the cluster's state is then out of date.
type Sleep struct {
	Path        string    `json:"path"`
	Epoch       uint64    `json:"epoch"`
	AsleepSince time.Time `json:"asleep_since,omitzero" doc:"When it fell asleep, by the clock of its node; absent while it is awake"`
	PID         int       `json:"pid,omitempty" doc:"Its process, while it is awake"`
	Wakes       int       `json:"wakes" doc:"How often it was woken in this run"`
}

// IsAsleep reports whether the run has no process. s may be nil.
func (s *Sleep) IsAsleep() bool { return s != nil && !s.AsleepSince.IsZero() }

// FindSleep returns the entry of a run in a list that is sorted by path, or nil.
func FindSleep(list []Sleep, path string, epoch uint64) *Sleep {
	i, found := slices.BinarySearchFunc(list, path, func(s Sleep, path string) int { return cmp.Compare(s.Path, path) })
	if !found || list[i].Epoch != epoch {
		return nil
	}
	return &list[i]
}

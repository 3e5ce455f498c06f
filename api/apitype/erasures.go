package apitype

import "time"

// Erasure is an unfinished erasure of named instances, or of one snapshot. The cluster continues it until no place is left.
type Erasure struct {
	ID       uint64         `json:"id"`
	Paths    []string       `json:"paths,omitempty" doc:"Paths of the erased instances"`
	Volumes  []string       `json:"volumes,omitempty" doc:"Their volumes; absent if only the logs are erased"`
	Snapshot string         `json:"snapshot,omitempty" doc:"Name of the removed snapshot" example:"shop/pgdata@3f2a9c1d"`
	Since    time.Time      `json:"since"`
	Places   []PendingPlace `json:"places" doc:"The places that may still have data"`
}

// PendingPlace is a place that an erasure has yet to clear.
type PendingPlace struct {
	What        string `json:"what" example:"the logs on n2"`
	Why         string `json:"why,omitempty" doc:"Why it is not cleared yet"`
	Unreachable bool   `json:"unreachable,omitempty" doc:"It cannot be cleared until its node or its repository works again"`
}

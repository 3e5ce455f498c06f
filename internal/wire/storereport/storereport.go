package storereport

import (
	"github.com/selfware/selfware/tree"
)

// Advice is what the list of problems needs to know about a mirror, besides the replicated state. The leader sends it as JSON.
type Advice struct {
	// Promotions has the names of the nodes whose copies should be offered to an operator.
	Promotions []string `json:"promotions,omitempty"`
	// Kept has those of them whose copies were replaced earlier. They come last in Promotions.
	Kept []string `json:"kept,omitempty"`
	// Stall says why the standby does not catch up, if that has lasted for a minute.
	Stall string `json:"stall,omitempty"`
}

// EarlierBackup is the result of a search for the snapshots of an earlier volume that had the name of a new volume.
type EarlierBackup struct {
	Volume string `json:"volume"`
	// Candidates has the last snapshot of each earlier volume. It is empty until the repository has answered.
	Candidates []Candidate `json:"candidates,omitempty"`
	// Fault says why the repository could not be read.
	Fault string `json:"fault,omitempty"`
}

// Candidate is the last backup of an earlier volume.
type Candidate struct {
	Name  string        `json:"name"`
	At    tree.WallTime `json:"at"`
	Bytes int64         `json:"bytes,omitempty"`
	// Created is when that volume was created, or 0 if that is not known.
	Created tree.WallTime `json:"created,omitempty"`
	// VolumeID tells that volume from the others with its name.
	VolumeID string `json:"volume_id,omitempty"`
}

// PlaceKind says what an ErasurePlace holds.
type PlaceKind string

const (
	// PlaceLogs is the folder of logs on a node.
	PlaceLogs PlaceKind = "logs"
	// PlaceStore is the store of a node, with all its copies of volumes and backups.
	PlaceStore PlaceKind = "store"
	// PlaceRepository is a repository of restic.
	PlaceRepository PlaceKind = "repository"
)

// ErasurePlace is a place that may have erased data.
type ErasurePlace struct {
	Kind PlaceKind `cbor:"1,keyasint"`
	// ID is the id of a node, or the repostate.Digest of a repository's address.
	ID string `cbor:"2,keyasint"`
}

// ErasureProgress is what the leader knows about one place of the unfinished erasures.
type ErasureProgress struct {
	Place ErasurePlace `json:"place"`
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

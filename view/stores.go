package view

import (
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/storereport"
)

// StoreReport is what the stores of the nodes have reported to the leader, as far as it is a problem.
type StoreReport struct {
	// Faults says, by the name of a volume, what its node has found instead of the current copy.
	Faults map[string]string `json:"faults,omitempty"`
	// NotCreated says, by the name of a volume, why its node has failed to create it.
	NotCreated map[string]string `json:"not_created,omitempty"`
	Files      []ScarceFiles     `json:"files,omitempty"`
	// Older names the volumes in Faults whose node has an older copy.
	Older []string `json:"older,omitempty"`
	// Unusable says, by the id of a node, why that node cannot open its store.
	Unusable map[string]string         `json:"unusable,omitempty"`
	Orphans  []diskreport.OrphanedCopy `json:"orphans,omitempty"`
	// WentBack has the ids of the lost nodes that the leader refuses, because their machines were put back to a snapshot.
	WentBack []string `json:"went_back,omitempty"`
	// Mirrors has an entry for each mirrored volume, by its name.
	Mirrors map[string]storereport.Advice `json:"mirrors,omitempty"`
	// EarlierBackups says what the repositories of new volumes have, by the path of the backup.
	EarlierBackups map[string]storereport.EarlierBackup `json:"earlier_backups,omitempty"`
	// Erasures says how far the leader has come in each place of the unfinished erasures.
	Erasures []storereport.ErasureProgress `json:"erasures,omitempty"`
}

// ScarceFiles are shipped files of a current revision that less than a majority of the voters has.
type ScarceFiles struct {
	Path   string `json:"path" doc:"A child that uses the files"`
	Nodes  int    `json:"nodes" doc:"Reachable nodes that have the files"`
	Voters int    `json:"voters" doc:"Voters that have the files"`
	Damage string `json:"damage,omitempty" doc:"Which file was changed on which nodes, if a copy is damaged"`
}

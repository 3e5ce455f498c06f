package notice

import "time"

// MaxPerNode is how many notices of one node are shown.
const MaxPerNode = 100

// Kind says what a notice is about. It is also the kind of the resulting problem, so it never changes. A node ignores the
// kinds of newer nodes.
type Kind string

// The kinds for mirrored volumes. The subject is the volume.
const (
	VolumeStuck        Kind = "volume_stuck"
	VolumeNearlyFull   Kind = "volume_nearly_full"
	VolumeCopiesDiffer Kind = "volume_copies_differ"
	VolumeDamaged      Kind = "volume_damaged"
)

// HeartbeatFailing means that the last heartbeat of the leader has failed. It has no subject.
const HeartbeatFailing Kind = "heartbeat_failing"

// NotifyFailing means that the node's posts to the receiver of alerts keep failing. It has no subject.
const NotifyFailing Kind = "notify_failing"

// PortsExposed means that the node cannot close the ports of its programs to other machines. It has no subject.
const PortsExposed Kind = "ports_exposed"

// The kinds for memory. They are no problems themselves, but explain a node that is degraded, or a kill.
const (
	// MemoryShort: more than DegradedUsage of the machine's memory is in use. Detail has the figures.
	MemoryShort Kind = "memory_short"
	// LargestChild: Subject is one of the children that use the most memory, and Detail says how much. The largest is first.
	LargestChild Kind = "largest_child"
)

// The kinds for a failed liveness check. Subject and Epoch name the run, and Detail says how it has failed.
const (
	// Unhealthy: the node is stopping the run. It is no kind of problem, but explains a child that is not ready.
	Unhealthy Kind = "unhealthy"
	// LivenessFailing: the check has the severity warning, or the child is paused, so the run continues.
	LivenessFailing Kind = "liveness_failing"
)

// DescribeFailedLiveness returns why a child is stopped, given the result of its liveness check.
func DescribeFailedLiveness(result string) string { return "its liveness check failed: " + result }

// DegradedUsage is the share of its memory or its disk above which a node is degraded.
const DegradedUsage = 0.90

// Notice is a problem that a node reports. Nodes send it to each other as JSON, so the field names must not change.
type Notice struct {
	Kind Kind `json:"kind" cbor:"kind"`
	// Subject is the path of a child or the name of a volume. Only readers who may see its tree see the notice. It is
	// empty for a notice about the node itself.
	Subject string `json:"subject,omitempty" cbor:"subject,omitempty"`
	// Epoch is set if the notice is about one run of the child. It may arrive after that run has ended.
	Epoch uint64 `json:"epoch,omitempty" cbor:"epoch,omitempty"`
	// Since is by the clock of the node. It is zero if that time is not known.
	Since time.Time `json:"since,omitzero" cbor:"since,omitzero"`
	// Detail is what the row for the kind needs, usually the cause.
	Detail string `json:"detail,omitempty" cbor:"detail,omitempty"`
	// Bytes is the disk space of the data that the notice is about, or 0 if that is not known.
	Bytes int64 `json:"bytes,omitempty" cbor:"bytes,omitempty"`
}

// The kinds of notices.
const (
	// BackupMissing: the node does not find a backup that it should have. Subject is the volume.
	BackupMissing Kind = "backup_missing"
	// FunctionStuck: the Go function of the child Subject has not returned within its grace period, which ended at Since.
	FunctionStuck Kind = "function_stuck"
	// ReplacedDataKept: the node has data of the volume Subject that a restore or an import has replaced. Detail is its
	// folder, and Since is when it was set aside.
	ReplacedDataKept Kind = "replaced_data_kept"
	// StrandedDataKept: the node has what may be the only copy of data of the volume Subject, and keeps it until the user deletes
	// it. Detail is the folder with the data or, for a mirror, the file with its image. The parent of Detail is the whole copy.
	StrandedDataKept Kind = "stranded_data_kept"
	// VolumeInUse: a command of `exec --new` uses the volume Subject, and Detail names it. That is a problem only while
	// something waits for the command.
	VolumeInUse Kind = "volume_in_use"
	// SiteLimitReached: a site or a client has to give way in the proxy. Subject is the child of the site, or empty.
	SiteLimitReached Kind = "site_limit_reached"
)

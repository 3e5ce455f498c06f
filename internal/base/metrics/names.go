package metrics

// Type is the type of a metric.
type Type string

// The types, with the names that both formats use.
const (
	TypeGauge     Type = "gauge"
	TypeCounter   Type = "counter"
	TypeHistogram Type = "histogram"
)

// Page is the path at which a metric is served.
type Page string

// ClusterPage has the metrics of the replicated state. NodePage has the metrics that only the scraped
// node knows.
const (
	ClusterPage Page = "/metrics/cluster"
	NodePage    Page = "/metrics"
)

// Family describes a metric. Help must not contain a quote, a backslash or a newline.
type Family struct {
	Page   Page
	Type   Type
	Name   string
	Help   string
	Labels []string
}

var registered []*Family

// All returns every metric. The caller must not change them.
func All() []*Family { return registered }

func (p Page) register(t Type, name, help string, labels ...string) *Family {
	f := &Family{p, t, "selfware_" + name, help, labels}
	registered = append(registered, f)
	return f
}

// The metrics of the cluster.
var (
	ClusterInfo  = ClusterPage.register(TypeGauge, "cluster_info", "Always 1. The labels give the id and the profile of the cluster.", "cluster", "profile")
	QuorumMargin = ClusterPage.register(TypeGauge, "quorum_margin", "Number of voters that can still be lost without losing the quorum; -1 if there is no quorum.")
	Voters       = ClusterPage.register(TypeGauge, "voters", "Number of voters, including unreachable ones.")
	FailoverRoom = ClusterPage.register(TypeGauge, "failover_room", "1 if the other nodes have capacity for the children of the fullest node.")
	Problem      = ClusterPage.register(TypeGauge, "problem", "Number of current problems; absent if there are none. Severity: act (critical), watch (warning), note (info).", "severity", "kind", "tree")
	Nodes        = ClusterPage.register(TypeGauge, "nodes", "Number of nodes by status: alive, suspect, draining, paused, lost, left.", "status")
	CircuitOpen  = ClusterPage.register(TypeGauge, "node_circuit_open", "1 while no children are placed on the node because its circuit breaker is open.", "node")
	TreeChildren = ClusterPage.register(TypeGauge, "tree_children",
		"Number of workers by state: up, starting, waiting (for a node, a back-off, a schedule or their exit), down (failed permanently), stopped (or finished), paused.", "tree", "state")
	TreeFailed    = ClusterPage.register(TypeGauge, "tree_failed", "1 if the root supervisor of the tree has given up.", "tree")
	RolloutHalted = ClusterPage.register(TypeGauge, "rollout_halted", "1 while a rolling update of the tree is halted.", "tree")
	Restarts      = ClusterPage.register(TypeCounter, "restarts_total",
		"Restarts of workers, moves included. Cause: crash, oom, probe, liveness, group, escalation, update, operator, node.", "tree", "cause")
	Moves       = ClusterPage.register(TypeCounter, "moves_total", "Restarts of workers on a different node. Cause: crash, oom, operator (also if the program asked to move), node.", "tree", "cause")
	Escalations = ClusterPage.register(TypeCounter, "escalations_total", "Number of times that a supervisor in the tree has given up.", "tree")
	BudgetUsed  = ClusterPage.register(TypeGauge, "budget_used_ratio",
		"Fraction of a restart limit that is used, for the 1,000 highest. A limit that siblings share has the path of the first sibling. "+
			"A named pool has one series, with the highest fraction among its instances.", "tree", "path")
	PoolNames    = ClusterPage.register(TypeGauge, "pool_names", "Number of names in a named pool, for the first 1,000 such pools.", "tree", "path")
	PoolMaxNames = ClusterPage.register(TypeGauge, "pool_max_names", "The max of a named pool. No name can be added once the pool has this many.", "tree", "path")
	PauseStart   = ClusterPage.register(TypeGauge, "pause_start_timestamp_seconds", "Unix time at which a path was paused, for the 1,000 oldest pauses.", "path")

	VolumeProtected = ClusterPage.register(TypeGauge, "volume_protected", "1 while a mirrored volume has a standby that can take over.", "tree", "volume")
)

// The metrics of the first 1,000 jobs of the cluster.
var (
	JobRuns = ClusterPage.register(TypeCounter, "job_runs_total",
		"Ended runs of a job. Result: succeeded, failed, timed_out, cancelled.", "tree", "path", "result")
	JobSkipped      = ClusterPage.register(TypeCounter, "job_skipped_total", "Due times of a job that were skipped because the previous run had not ended.", "tree", "path")
	JobLastSuccess  = ClusterPage.register(TypeGauge, "job_last_success_timestamp_seconds", "Unix time at which a job last succeeded; 0 if it never has.", "tree", "path")
	JobLastDuration = ClusterPage.register(TypeGauge, "job_last_success_duration_seconds", "Duration of the last successful run of a job, including its retries.", "tree", "path")
	JobRunning      = ClusterPage.register(TypeGauge, "job_running_seconds", "Time for which the process of a job has been running; 0 between runs.", "tree", "path")
	JobLastDue      = ClusterPage.register(TypeGauge, "job_last_due_timestamp_seconds", "Unix time at which a job was last due; absent until it is first due, and while it is stopped.", "tree", "path")
	JobNextDue      = ClusterPage.register(TypeGauge, "job_next_due_timestamp_seconds", "Unix time at which a job is due next; absent if it is stopped or runs only on request.", "tree", "path")
)

// The metrics of URLs.
var (
	CertificateExpiry = ClusterPage.register(TypeGauge, "certificate_expiry_timestamp_seconds", "Unix time at which the certificate of a host expires; 0 while it has none.", "tree", "host")
	HTTPRequests      = NodePage.register(TypeCounter, "http_requests_total", "Answers to the requests for a URL that this node has accepted. Code: 1xx to 5xx.", "tree", "url", "code")
	HTTPFailures      = NodePage.register(TypeCounter, "http_failed_requests_total", "Requests for a URL that got a 5xx status, or no answer from a program that hangs.", "tree", "url")
	HTTPLatency       = NodePage.register(TypeHistogram, "http_request_seconds", "Time from the arrival of a request for a URL until its answer began.", "tree", "url")
)

// The metrics of a node.
var (
	BuildInfo       = NodePage.register(TypeGauge, "build_info", "Always 1. The label gives the version of the node.", "version")
	ProcessCPU      = NodePage.register(TypeCounter, "process_cpu_seconds_total", "CPU time used by the agent.")
	ProcessResident = NodePage.register(TypeGauge, "process_resident_memory_bytes", "Resident memory of the agent.")
	ProcessVirtual  = NodePage.register(TypeGauge, "process_virtual_memory_bytes", "Virtual memory size of the agent.")
	ProcessThreads  = NodePage.register(TypeGauge, "process_threads", "Number of threads in the agent.")
	ProcessOpenFDs  = NodePage.register(TypeGauge, "process_open_fds", "Number of file descriptors that the agent has open.")
	ProcessMaxFDs   = NodePage.register(TypeGauge, "process_max_fds", "Maximum number of file descriptors that the agent can open.")
	ProcessStart    = NodePage.register(TypeGauge, "process_start_time_seconds", "Unix time at which the agent started.")
	KeeperResident  = NodePage.register(TypeGauge, "keeper_resident_memory_bytes", "Resident memory of the keeper.")
	LeaderKnown     = NodePage.register(TypeGauge, "leader_known", "1 if this node knows which node is the leader.")
	Leads           = NodePage.register(TypeGauge, "leads", "1 if this node is the leader.")
	MachineState    = NodePage.register(TypeGauge, "machine_state", "Result of the memory, disk and clock checks: 0 healthy, 1 degraded, 2 unhealthy.", "check")
	Commit          = NodePage.register(TypeHistogram, "commit_seconds", "Time from the arrival of an event or a command at the leader until it is committed.")
	DiskWrite       = NodePage.register(TypeHistogram, "disk_write_seconds", "Duration of writes to the raft log, including the sync to disk.")
	LogSyncs        = NodePage.register(TypeCounter, "raft_log_syncs_total", "Number of times that the raft log was synced to disk.")
	LogBytes        = NodePage.register(TypeCounter, "raft_log_written_bytes_total", "Bytes written to the raft log.")
	APIRequest      = NodePage.register(TypeHistogram, "api_request_seconds", "Duration of API requests from clients, excluding streams. Kind: local, read, write.", "kind")
	Reconnects      = NodePage.register(TypeCounter, "reconnects_total", "Number of times that the agent has reconnected to a leader.")
	GossipScore     = NodePage.register(TypeGauge, "gossip_score", "Gossip health score of this node, from 0 (healthy) to 7.")
	LimitReached    = NodePage.register(TypeCounter, "limit_reached_total", "Number of times that work was refused or delayed because a limit was reached.", "limit")
	Notifications   = NodePage.register(TypeCounter, "notifications_total", "Notifications that this node has posted to the receiver set with notify. Result: sent, failed.", "result")

	ChildCPU         = NodePage.register(TypeCounter, "child_cpu_seconds_total", "CPU time used by a child since it last started.", "tree", "path")
	ChildThrottled   = NodePage.register(TypeCounter, "child_cpu_throttled_seconds_total", "Time for which a child was throttled by its CPU limit; absent if it has no CPU limit.", "tree", "path")
	ChildMemory      = NodePage.register(TypeGauge, "child_memory_bytes", "Memory used by a child, excluding inactive page cache.", "tree", "path")
	ChildMemoryLimit = NodePage.register(TypeGauge, "child_memory_limit_bytes", "Memory limit that the kernel enforces on a child; absent if it has no memory limit.", "tree", "path")
	ChildProcesses   = NodePage.register(TypeGauge, "child_processes", "Number of processes of a child.", "tree", "path")
	ChildStart       = NodePage.register(TypeGauge, "child_start_time_seconds", "Unix time at which a child last started.", "tree", "path")
	ChildAsleep      = NodePage.register(TypeGauge, "child_asleep", "1 if a child with idle is asleep; absent until it has slept. At most 2,000 children have this series.", "tree", "path")
	ChildWakes       = NodePage.register(TypeCounter, "child_wakes_total", "Number of times that a child was woken in its current run.", "tree", "path")
	ChildrenAsleep   = NodePage.register(TypeGauge, "children_asleep", "Number of children that are asleep on this node.", "tree")
	Unmeasured       = NodePage.register(TypeGauge, "children_unmeasured",
		"Number of children without series of their own: all after the 2,000 with the fewest siblings on the node. "+
			"Their memory and processes are summed by tree, with an empty path.")
	UnmeasuredCPU = NodePage.register(TypeGauge, "children_unmeasured_cpu_cores", "CPU cores used by the children that have no series of their own.", "tree")
)

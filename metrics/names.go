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
	ClusterInfo  = ClusterPage.register(TypeGauge, "cluster_info", "Always 1.", "cluster", "profile")
	QuorumMargin = ClusterPage.register(TypeGauge, "quorum_margin", "Voters that may still be lost; -1 without a quorum.")
	Voters       = ClusterPage.register(TypeGauge, "voters", "Nodes with a vote, whether they answer or not.")
	FailoverRoom = ClusterPage.register(TypeGauge, "failover_room", "1 if the children of the fullest node fit on the others.")
	Problem      = ClusterPage.register(TypeGauge, "problem", "Problems in the list; absent if there is none. Severity: act, watch, note.", "severity", "kind", "tree")
	Nodes        = ClusterPage.register(TypeGauge, "nodes", "Nodes by status: alive, suspect, draining, paused, lost, left.", "status")
	CircuitOpen  = ClusterPage.register(TypeGauge, "node_circuit_open", "1 while a node gets no children because its circuit is open.", "node")
	TreeChildren = ClusterPage.register(TypeGauge, "tree_children",
		"Workers by state: up, starting, waiting (for a node, a back-off, a schedule or their end), down (failed for good), stopped (or finished), paused.", "tree", "state")
	TreeFailed    = ClusterPage.register(TypeGauge, "tree_failed", "1 if the root supervisor has given up.", "tree")
	RolloutHalted = ClusterPage.register(TypeGauge, "rollout_halted", "1 while an update is halted.", "tree")
	Restarts      = ClusterPage.register(TypeCounter, "restarts_total",
		"Restarts of workers, moves included. Cause: crash, oom, probe, liveness, group, escalation, update, operator, node.", "tree", "cause")
	Moves       = ClusterPage.register(TypeCounter, "moves_total", "Restarts on another node. Cause: crash, oom, operator (or the program has asked), node.", "tree", "cause")
	Escalations = ClusterPage.register(TypeCounter, "escalations_total", "Times that a supervisor has given up.", "tree")
	BudgetUsed  = ClusterPage.register(TypeGauge, "budget_used_ratio",
		"Share of a restart budget in use; the fullest 1,000. One that siblings share has the path of the first.", "tree", "path")
	PauseStart = ClusterPage.register(TypeGauge, "pause_start_timestamp_seconds", "When a path was paused; the oldest 1,000.", "path")
)

// The metrics of a node.
var (
	BuildInfo       = NodePage.register(TypeGauge, "build_info", "Always 1.", "version")
	ProcessCPU      = NodePage.register(TypeCounter, "process_cpu_seconds_total", "Processor time of the agent.")
	ProcessResident = NodePage.register(TypeGauge, "process_resident_memory_bytes", "Resident memory of the agent.")
	ProcessVirtual  = NodePage.register(TypeGauge, "process_virtual_memory_bytes", "Address space of the agent.")
	ProcessThreads  = NodePage.register(TypeGauge, "process_threads", "Threads of the agent.")
	ProcessOpenFDs  = NodePage.register(TypeGauge, "process_open_fds", "Descriptors that the agent has open.")
	ProcessMaxFDs   = NodePage.register(TypeGauge, "process_max_fds", "Descriptors that the agent may have open.")
	ProcessStart    = NodePage.register(TypeGauge, "process_start_time_seconds", "When the agent started.")
	KeeperResident  = NodePage.register(TypeGauge, "keeper_resident_memory_bytes", "Resident memory of the keeper.")
	LeaderKnown     = NodePage.register(TypeGauge, "leader_known", "1 if this node knows a leader.")
	Leads           = NodePage.register(TypeGauge, "leads", "1 if this node leads.")
	MachineState    = NodePage.register(TypeGauge, "machine_state", "Checks of memory, disk and clock: 0 healthy, 1 degraded, 2 unhealthy.", "check")
	Commit          = NodePage.register(TypeHistogram, "commit_seconds", "From a fact or a command at the leader to its commit.")
	DiskWrite       = NodePage.register(TypeHistogram, "disk_write_seconds", "Writes to the raft log, each with its sync.")
	LogSyncs        = NodePage.register(TypeCounter, "raft_log_syncs_total", "Syncs of the raft log.")
	LogBytes        = NodePage.register(TypeCounter, "raft_log_written_bytes_total", "Bytes written to the raft log.")
	APIRequest      = NodePage.register(TypeHistogram, "api_request_seconds", "Requests of clients, without streams. Kind: local, read, write.", "kind")
	Reconnects      = NodePage.register(TypeCounter, "reconnects_total", "Connections that the agent has opened to reach a leader, after the first.")
	GossipScore     = NodePage.register(TypeGauge, "gossip_score", "How much gossip doubts the health of this node, from 0 to 7.")
	LimitReached    = NodePage.register(TypeCounter, "limit_reached_total", "Times that a limit has refused or held up something.", "limit")
	Notifications   = NodePage.register(TypeCounter, "notifications_total", "Posts of this node to the receiver of notify. Result: sent, failed.", "result")

	ChildCPU         = NodePage.register(TypeCounter, "child_cpu_seconds_total", "Processor time of a child in its present run.", "tree", "path")
	ChildThrottled   = NodePage.register(TypeCounter, "child_cpu_throttled_seconds_total", "Time for which its quota has held it back; absent without one.", "tree", "path")
	ChildMemory      = NodePage.register(TypeGauge, "child_memory_bytes", "Its memory, without inactive page cache.", "tree", "path")
	ChildMemoryLimit = NodePage.register(TypeGauge, "child_memory_limit_bytes", "The limit that the kernel enforces; absent without one.", "tree", "path")
	ChildProcesses   = NodePage.register(TypeGauge, "child_processes", "Its processes.", "tree", "path")
	ChildStart       = NodePage.register(TypeGauge, "child_start_time_seconds", "When its present run began.", "tree", "path")
	Unmeasured       = NodePage.register(TypeGauge, "children_unmeasured",
		"Children beyond the first 2,000 by path. Their memory and processes are summed up by tree, with an empty path.")
	UnmeasuredCPU = NodePage.register(TypeGauge, "children_unmeasured_cpu_cores", "Cores that those children use.", "tree")
)

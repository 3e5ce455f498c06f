package view

// The kinds of problems; docs/reference/problems.md says when each is listed.
const (
	NoQuorum       Kind = "no_quorum"
	NoMargin       Kind = "no_margin"
	NoFailoverRoom Kind = "no_failover_room"
	ReplicasDiffer Kind = "replicas_differ"
	VersionsDiffer Kind = "versions_differ"
	Locked         Kind = "locked"
	MovesLimited   Kind = "moves_limited"

	NodeLost         Kind = "node_lost"
	NodeDegraded     Kind = "node_degraded"
	CircuitOpen      Kind = "circuit_open"
	DiskSlow         Kind = "disk_slow"
	Drained          Kind = "drained"
	PortTaken        Kind = "port_taken"
	LimitNotEnforced Kind = "limit_not_enforced"

	TreeFailed     Kind = "tree_failed"
	ChildFailed    Kind = "child_failed"
	JobFailed      Kind = "job_failed"
	NoNodeFits     Kind = "no_node_fits"
	SecretMissing  Kind = "secret_missing"
	WaitsForTree   Kind = "waits_for_tree"
	ExclusiveWaits Kind = "exclusive_waits"
	Starting       Kind = "starting"
	SlowStart      Kind = "slow_start"
	SlowStop       Kind = "slow_stop"
	Paused         Kind = "paused"
	Retry          Kind = "retry"

	Restarted   Kind = "restarted"
	CrashLoop   Kind = "crash_loop"
	Flapping    Kind = "flapping"
	BudgetLow   Kind = "budget_low"
	BudgetSpent Kind = "budget_spent"
	OutOfMemory Kind = "out_of_memory"
	NearLimit   Kind = "near_limit"
	NotReady    Kind = "not_ready"

	Updating       Kind = "updating"
	UpdateHalted   Kind = "update_halted"
	UpdateReverted Kind = "update_reverted"
)

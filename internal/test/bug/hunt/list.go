package main

import (
	"strings"
	"time"
)

// bug is one seeded bug, and who must catch it.
type bug struct {
	name    string
	promise string // of the design
	what    string // it does
	// pkg is the package of the checker, test its test; a slash leads to a subtest.
	pkg, test string
	// says must stand in what the checker prints; empty: that the test has failed.
	says   string
	env    []string
	budget time.Duration // 0: 30 s
	// explored: the exploration of the core must find it, too, in scopes that have this in
	// their names; empty: it is not asked.
	explored string
	// scene is a test of the simulation that must find the promise broken, too; empty: none is asked.
	scene string
	// volumeRun is what the workload "volume" of jepsen-lite must find too. If it is empty, that workload is not run.
	volumeRun string
}

// inVolumeRun returns b with the workload "volume" of jepsen-lite as its checker, which must print a finding.
func (b bug) inVolumeRun(finding string) bug {
	return bug{
		name: b.name, promise: b.promise, what: b.what, pkg: "jepsen-lite", test: "TestVolumeRun", says: finding,
		env: []string{"SELFWARE_TEST_ALL=1"}, budget: 6 * time.Minute,
	}
}

// inNetworkSuite returns b with a checker of P27, which runs on real nodes.
func (b bug) inNetworkSuite(test string) bug {
	b.promise, b.pkg, b.test, b.says = "P27", "internal/test/nettest", test, "P27: "
	b.env, b.budget = []string{"SELFWARE_LAB=1"}, 6*time.Minute
	return b
}

// exploration is that checker.
func (b bug) exploration() bug {
	return bug{
		name: b.name, pkg: "internal/test/explore", test: "TestScopes", says: "VIOLATION", budget: 3 * time.Minute,
		env: []string{"SELFWARE_EXPLORE=" + b.explored},
	}
}

// simulation is the checker of scene.
func (b bug) simulation() bug {
	return bug{name: b.name, pkg: "internal/test/simtest", test: b.scene, says: b.promise + ": "}
}

func (b bug) limit() time.Duration {
	if b.budget == 0 {
		return 30 * time.Second
	}
	return b.budget
}

// pattern is the argument of -test.run.
func (b bug) pattern() string {
	parts := strings.Split(b.test, "/")
	for i, p := range parts {
		parts[i] = "^" + p + "$"
	}
	return strings.Join(parts, "/")
}

// blamed: the checker itself has failed, not something on the way to it.
func (b bug) blamed(output string) bool {
	if b.says != "" {
		return strings.Contains(output, b.says)
	}
	top, _, _ := strings.Cut(b.test, "/")
	return strings.Contains(output, "--- FAIL: "+top)
}

// fewSeeds shortens a search of the simulation, and keeps it from shrinking the plans that fail.
var fewSeeds = []string{"SELFWARE_SEEDS=4", "SELFWARE_SHRINK=0"}

// bugs are all that are seeded, by layer. Checkers are as near to their bug as may
// be, so that they are fast; what only the whole can show is left to the whole.
var bugs = []bug{
	{name: "escalate-late", promise: "P10", what: "a supervisor gives up one crash too late", pkg: "supervisor/core", test: "TestScripts", explored: "flat one PPP, 2 ends"},
	{name: "charge-twice", promise: "P3", what: "a crash counts as two restarts", pkg: "supervisor/core", test: "TestScripts", explored: "max 2, alone, 3 ends"},
	{name: "stopped-starts-again", promise: "P11", what: "a group restart starts what an operator stopped", pkg: "supervisor/core", test: "TestScripts", explored: "flat all PPP, 1 ends 1 verbs"},
	{name: "group-order-ignored", promise: "P4", what: "children do not wait for earlier siblings", pkg: "supervisor/core", test: "TestScripts", explored: "flat all PPP, 2 ends"},
	{name: "dependency-not-awaited", promise: "P4", what: "a tree starts before its dependencies are up", pkg: "supervisor/core", test: "TestScripts", explored: "after, 1 ends"},
	{name: "dependents-not-awaited", promise: "P4", what: "a dependency starts before its dependents have stopped", pkg: "fsm", test: "TestChainOfTrees"},
	{name: "circle-accepted", promise: "P5", what: "trees may wait for each other for ever", pkg: "fsm", test: "TestCycleOfTrees"},
	{name: "stop-order-ignored", promise: "P4", what: "earlier siblings stop before later ones", pkg: "supervisor/core", test: "TestScripts", explored: "flat all PPP, 2 ends"},
	{name: "start-before-stop-confirmed", promise: "P4", what: "a run starts while the previous run is stopping", pkg: "supervisor/core", test: "TestScripts", explored: "flat all PPP, 2 ends"},
	{name: "dedupe-off", promise: "P7", what: "an earlier run's exit counts for the current run", pkg: "supervisor/core", test: "TestScripts", explored: "max 2, alone, 3 ends"},
	{name: "node-lost-charges", promise: "P10", what: "a lost node counts as a restart", pkg: "supervisor/core", test: "TestScripts", explored: "max 2, alone, 3 ends"},
	{name: "start-before-fence", promise: "P13", what: "exclusive children move before the lease has expired", pkg: "supervisor/core", test: "TestScripts", explored: "exclusive, max 2, alone"},
	{name: "loan-forgotten", promise: "P3", what: "restarts reserved for a lost node are used elsewhere too", pkg: "supervisor/core", test: "TestScripts", explored: "max 2, alone, 3 ends"},
	{name: "pause-forgets-loan", promise: "P3", what: "restarts stay reserved after an exit during a pause", pkg: "supervisor/core", test: "TestScripts"},
	{name: "pause-moves-lost", promise: "P11", what: "paused children move when their node is lost", pkg: "supervisor/core", test: "TestScripts", explored: "1 pauses 1 losses"},
	{name: "reset-frees-loans", promise: "P3", what: "a reset releases restarts reserved for disconnected nodes", pkg: "supervisor/core", test: "TestScripts", explored: "alone, reset"},
	{name: "word-unheard", promise: "P3", what: "exit rules and a child's exit requests are ignored", pkg: "tree", test: "TestRuling", explored: "flat one PP, 2 ends 1 words"},
	{name: "asks-without-end", promise: "P15", what: "a child is moved whenever it asks", pkg: "supervisor/core", test: "TestScripts"},
	{name: "significant-ignored", promise: "P5", what: "a significant child's exit does not stop its supervisor", pkg: "supervisor/core", test: "TestScripts", says: "auto_shutdown.txt", explored: "significant any, 2 ends 1 nodes"},
	{name: "auto-shutdown-first", promise: "P5", what: "a supervisor stops after its first significant child instead of its last", pkg: "internal/test/simtest", test: "TestAutoShutdown", says: "was not the last significant child", explored: "significant all, 3 ends"},
	{name: "exclusive-restarts-alone", promise: "P13", what: "a disconnected node may restart exclusive children", pkg: "supervisor/core", test: "TestNothingDelegatedForExclusive", explored: "exclusive, max 2, alone"},
	{name: "update-parallel-ignored", promise: "P5", what: "all changed children are updated at once", pkg: "supervisor/core", test: "TestRolloutReference", explored: "rolling, 1 ends 1 verbs"},
	{name: "update-without-min-ready", promise: "P5", what: "an update does not wait for min_ready", pkg: "supervisor/core", test: "TestRolloutReference", explored: "rolling, revert"},
	{name: "update-never-reverts", promise: "P5", what: "a failed update is not rolled back", pkg: "supervisor/core", test: "TestScripts", explored: "rolling, revert"},

	{name: "snapshot-forgets-window", promise: "P3", what: "a restore loses the restart counts", pkg: "fsm", test: "TestWindowSurvivesRestore"},
	{name: "wall-clock-window", promise: "P3", what: "restart limits use the leader's wall clock", pkg: "fsm", test: "TestClock"},
	{name: "request-done-twice", promise: "P7", what: "a repeated request is done again", pkg: "fsm", test: "TestRepeatedRequest"},
	{name: "condition-ignored", promise: "P6", what: "a change is made although the tree was changed meanwhile", pkg: "fsm", test: "TestCompareAndSet"},
	{name: "epoch-reuse-after-restore", promise: "P1", what: "a restore does not raise the generation", pkg: "fsm", test: "TestFencesGrow"},
	{name: "fence-ignores-clock", promise: "P1", what: "fencing tokens fall after an undone recovery", pkg: "internal/test/simtest", test: "TestRecoveries", says: "P1: ", budget: 2 * time.Minute},
	{name: "job-runs-without-lease", promise: "P13", what: "a node that is cut off keeps its run while the next begins", pkg: "internal/test/simtest", test: "TestRecoveries", says: "two runs of a job overlap", budget: 2 * time.Minute},
	{name: "quarantine-skipped", promise: "P13", what: "leases are granted right after a restore", pkg: "fsm", test: "TestQuarantine"},
	{name: "restore-revives-tokens", promise: "P17", what: "the backup of another cluster brings its tokens", pkg: "fsm", test: "TestBackupOfAnotherClusterLetsNobodyInAndPostsNothing"},
	{name: "restore-partial", promise: "P8", what: "a damaged snapshot replaces the state", pkg: "fsm", test: "TestRegressions/nomad24412-partial-restore"},
	{name: "apply-undoes-scale", promise: "P2", what: "an apply sets a scaled pool back to the file's size", pkg: "supervisor/core", test: "TestScripts", explored: "pool"},
	{name: "odd-leader-stays", promise: "P9", what: "a leader whose replica differs stays the leader", pkg: "cluster", test: "TestDivergedLeader"},
	{name: "wrong-state-saved", promise: "P9", what: "a state that differs gets into a snapshot", pkg: "cluster", test: "TestRestartWhileItDiffers"},
	{name: "checksum-blind", promise: "P9", what: "a differing hash goes unnoticed", pkg: "fsm", test: "TestChecksum"},
	{name: "records-gap", promise: "P8", what: "trimming the event stream loses records", pkg: "fsm", test: "TestFullStreamStaysFull"},
	{name: "copied-data-dir-admitted", promise: "P13", what: "a node may run twice", pkg: "fsm", test: "TestStarts"},
	{name: "new-boot-keeps-lives", promise: "P5", what: "processes that a new agent lacks count as running", pkg: "fsm", test: "TestNewBootKeepsLives"},

	{name: "bad-child-blamed-on-nodes", promise: "P5", what: "a child that fails everywhere counts against every node", pkg: "fsm", test: "TestBadChild"},
	{name: "trial-never-freed", promise: "P5", what: "a circuit breaker waits forever for a trial's result", pkg: "supervisor/breaker", test: "TestHalfOpenDoesNotWedge"},
	{name: "each-node-roams", promise: "P5", what: "the instance of a lost node starts on another", pkg: "placement", test: "TestScripts"},
	{name: "lost-node-holds-up-others", promise: "P5", what: "later siblings wait for each_node instances of lost nodes", pkg: "supervisor/core", test: "TestScripts", explored: "each"},
	{name: "instances-pile-up", promise: "P5", what: "instances of one child share a node although others have none", pkg: "placement", test: "TestScripts"},
	{name: "unhealthy-node-gets-lives", promise: "P5", what: "an unhealthy node's circuit stays closed", pkg: "fsm", test: "TestUnhealthyNode"},
	{name: "degraded-node-not-spared", promise: "P5", what: "placement does not avoid degraded nodes", pkg: "placement", test: "TestScripts"},
	{name: "open-node-gets-lives", promise: "P5", what: "placement ignores open circuits", pkg: "placement", test: "TestScripts"},

	{name: "store-error-swallowed", promise: "P14", what: "a failed write of the log counts as done", pkg: "cluster/raftstore", test: "TestRaft614WriteError"},
	{name: "bad-disk-only-steps-down", promise: "P14", what: "the process keeps running after a failed write", pkg: "cluster/raftstore", test: "TestRaft614WriteError"},
	{name: "disk-hang-unnoticed", promise: "P14", what: "a write may hang for ever", pkg: "cluster/raftstore", test: "TestHang"},
	{name: "vote-two-writes", promise: "P2", what: "a crash between two writes leaves half a vote", pkg: "cluster/raftstore", test: "TestRegressions/raft661-vote-crash"},
	{name: "nosync", promise: "P2", what: "the log is not synced", pkg: "cluster/raftstore", test: "TestRegressions/nats-lazy-fsync"},
	{name: "ignored-fsync-error", promise: "P14", what: "a failed fsync of the data dir is ignored", pkg: "cluster/raftstore", test: "TestSyncDirsTells"},
	{name: "heartbeat-fast-path", promise: "P2", what: "heartbeats overtake other raft messages (raft#695)", pkg: "cluster/raftnet", test: "TestRaft695Cause"},
	{name: "wrong-key-accepted", promise: "P17", what: "any key opens the cluster's port", pkg: "cluster/mux", test: "TestStrangers"},

	{name: "ack-before-commit", promise: "P2", what: "commands are acknowledged before they are committed", pkg: "cluster", test: "TestQuorumLostIsUncertain", says: "apply without a quorum: <nil>"},
	{name: "read-without-verify", promise: "P6", what: "reads assume that this node is still the leader", pkg: "cluster", test: "TestVerifyAsksAgain"},
	{name: "verify-by-late-answers", promise: "P6", what: "outdated answers confirm the leader", pkg: "cluster", test: "TestVerifyAsksAgain"},
	{name: "barrier-skipped", promise: "P6", what: "a new leader acts before it has caught up", pkg: "cluster", test: "TestLeadsOnlyWhenCaughtUp"},
	{name: "gossip-condemns", promise: "P16", what: "gossip alone declares a node lost", pkg: "internal/decide", test: "TestJudge"},
	{name: "no-last-knock", promise: "P16", what: "a node that returns within its grace period is declared lost", pkg: "cluster", test: "TestProbeAfterGrace"},
	{name: "gossip-condemns-without-lease", promise: "P13", what: "a lost node's exclusive children move at once", pkg: "internal/decide", test: "TestNextFences"},
	{name: "new-leader-does-not-wait", promise: "P13", what: "a new leader treats unknown leases as expired", pkg: "cluster", test: "TestLeaseCounts"},
	{name: "replaces-too-early", promise: "P13", what: "the leader waits for a lease without a safety margin", pkg: "internal/decide", test: "TestTimesLeaveRoom"},
	{name: "grant-without-verify", promise: "P13", what: "a leader grants a lease without a majority's confirmation", pkg: "cluster", test: "TestNoGrantWithoutAQuorum"},
	{name: "verify-before-receipt", promise: "P13", what: "a renewal relies on a confirmation that began before it", pkg: "cluster", test: "TestRenewalWaitsForItsOwnProof"},
	{name: "grant-while-condemning", promise: "P13", what: "a node gets a lease while it is being declared lost", pkg: "cluster", test: "TestGrantIsRefused"},
	{name: "grant-outlives-session", promise: "P13", what: "a renewal from an earlier session is granted", pkg: "cluster", test: "TestGrantIsRefused"},
	{name: "any-survivor-stops-us", promise: "P5", what: "recover on a removed machine stops the healthy cluster", pkg: "cluster", test: "TestRemovedMachineStopsNobody"},
	{name: "guests-restart-in-place", promise: "P5", what: "after a restart of all machines, the last one runs everything", pkg: "internal/test/simtest", test: "TestChildrenReturnAfterAllMachinesStop"},
	{name: "brake-off", promise: "P16", what: "moves after a mass failure have no rate limit", pkg: "internal/decide", test: "TestRateLimitedMoves"},

	{name: "exclusive-starts-without-lease", promise: "P13", what: "an agent starts an exclusive child without a lease", pkg: "internal/agent", test: "TestExclusiveLifeWaitsForTheLease"},
	{name: "trust-from-receipt", promise: "P13", what: "the lease counts from the grant's arrival", pkg: "internal/agent", test: "TestGrantCountsFromItsRenewal"},
	{name: "agent-restart-trusts-now", promise: "P13", what: "a new agent treats the previous lease as just renewed", pkg: "internal/agent", test: "TestNewAgentTrustsNoOldLease"},
	{name: "orders-outlive-session", promise: "P13", what: "orders that a new session omits stay in force", pkg: "internal/agent", test: "TestStopsWhatIsHaltedOrDroppedOrNotNamed"},
	{name: "outdated-orders-obeyed", promise: "P12", what: "an agent follows outdated orders", pkg: "internal/agent", test: "TestStaleAndRepeatedDownsAreIgnored"},
	{name: "adopt-forgets", promise: "P13", what: "a new agent forgets the processes that it adopted", pkg: "internal/agent", test: "TestAdoption"},
	{name: "events-lost-with-session", promise: "P5", what: "unacknowledged events are not sent again", pkg: "internal/agent", test: "TestUnacknowledgedEventsComeAgain"},
	{name: "alone-deaf", promise: "P3", what: "a disconnected node restarts finished or failed children", pkg: "internal/agent", test: "TestPlanDisconnected"},
	{name: "alone-without-budget", promise: "P3", what: "a disconnected node exceeds its reserved restarts", pkg: "internal/agent", test: "TestPlanDisconnected"},

	{name: "keeper-ignores-deadline", promise: "P13", what: "the keeper kills nothing when the lease expires", pkg: "internal/process/runner", test: "TestExclusiveWithoutAgent"},
	{name: "keeper-starts-expired", promise: "P13", what: "the keeper starts an exclusive child after the lease", pkg: "internal/process/runner", test: "TestExclusive"},
	{name: "hung-agent-kept", promise: "P5", what: "the keeper waits for a hung agent for ever", pkg: "internal/process/keeper", test: "TestHungAgentIsReplaced", budget: time.Minute},
	{name: "trial-needs-no-answer", promise: "P5", what: "an upgrade succeeds although the new agent hangs", pkg: "internal/process/keeper", test: "TestRollbackOfHungAgent", says: "P5: "},
	{name: "hold-revives", promise: "P13", what: "a late renewal cancels an overdue kill", pkg: "internal/process/keeper", test: "TestHoldDoesNotRevive"},
	{name: "group-left-behind", promise: "P13", what: "subprocesses outlive the main process", pkg: "internal/process/runner", test: "TestGroupDiesWithItsLeader"},
	{name: "killed-by-pid-alone", promise: "P13", what: "an unrelated process with a reused pid is killed", pkg: "internal/process/runner", test: "TestLeftoversAreNeverKilledByPidAlone"},

	{name: "api-reads-stale", promise: "P6", what: "reads return the local replica's unconfirmed state", pkg: "internal/server/api", test: "TestReadsAreVerified"},
	{name: "empty-argument-accepted", promise: "-", what: "an empty argument counts as none", pkg: "internal/cli", test: "TestEveryCommandRefusesEmptyNames"},
	{name: "repository-without-parent", promise: "P28", what: "a repository is created below an empty mount point", pkg: "internal/storage/restic", test: "TestRepositoryIsCreatedOnlyIfItsParentExists"},
	{name: "unreadable-snapshot-unreported", promise: "P28", what: "a list that lacks an unreadable snapshot counts as complete", pkg: "internal/storage/restic", test: "TestUnreadableSnapshotHidesOnlyItself"},
	{name: "prune-leaves-erased-data", promise: "P45", what: "an erasure removes snapshots, but not their data", pkg: "internal/storage/restic", test: "TestErasedDataLeavesTheRepository", says: "P45: ", env: []string{"SELFWARE_TEST_ALL=1"}},
	{name: "erasure-spares-stranded", promise: "P45", what: "a node that was lost keeps its copy of an erased volume", pkg: "internal/test/simtest", test: "TestErasureOutlastsLostNodesAndLeaders", says: "P45: "},
	{name: "revert-is-not-asked", promise: "P41", what: "a rollback takes a volume away without a confirmation", pkg: "internal/server/api", test: "TestUnconfirmedRequestsLoseNothing", says: "P41: "},
	{name: "refused-key-is-dropped", promise: "P43", what: "a key of Compose that cannot be honoured is dropped", pkg: "internal/importer", test: "TestNoComposeKeyIsDroppedSilently", says: "P43: "},
	{name: "request-key-ignored", promise: "P7", what: "the idempotency key is ignored", pkg: "internal/server/api", test: "TestOneKeyIsDoneOnce"},
	{name: "signal-before-shut", promise: "P18", what: "a program gets its stop signal while connections are on their way", pkg: "internal/relay", test: "TestPlannedMovesLoseNothing", scene: "TestPortsUnderOneFault/relay-kill"},
	{name: "hold-ends-cleanly", promise: "P18", what: "a connection whose wait expires is closed instead of reset", pkg: "internal/relay", test: "TestHoldEndsWithReset", scene: "TestPortsUnderOneFault/one-way-in"},
	{name: "eof-closes-both", promise: "P18", what: "closing one direction also closes the other", pkg: "internal/relay", test: "TestHalfClose", scene: "TestPortsUnderOneFault/relay-kill"},
	{name: "suspicion-moves-traffic", promise: "P18", what: "a relay avoids a suspect node that answers its pings", pkg: "internal/relay", test: "TestWrongSuspicionMovesNoTraffic", says: "P18: "},
	{name: "pause-resets-connections", promise: "P18", what: "a relay resets its connections to a node that has only paused", pkg: "internal/relay", test: "TestPauseBreaksNoConnection", says: "P18: "},
	{name: "clients-wait-for-unreachable", promise: "P18", what: "a client keeps waiting for a gate after the ping has failed", pkg: "internal/relay", test: "TestNewClientsAvoidUnreachableNode", says: "P18: "},
	{name: "connecting-client-stays", promise: "P18", what: "a container keeps connecting to an instance on an unreachable node", pkg: "internal/test/nettest", test: "TestContainersAvoidUnreachableNode", says: "P18: ", env: []string{"SELFWARE_LAB=1"}, budget: 6 * time.Minute},
	{name: "older-run-heard", promise: "P19", what: "an older run answers after a newer run has answered", pkg: "internal/relay", test: "TestOlderRunIsNotHeard", scene: "TestPortsUnderOneFault/relay-cut-out"},
	{name: "gate-without-clock", promise: "P19", what: "a frozen machine resumes, and passes data after its lease", pkg: "internal/relay", test: "TestNoByteAfterTheLease", scene: "TestPortsUnderOneFault/freeze"},
	{name: "foreign-host-served", promise: "P17", what: "a page of another site may use the API", pkg: "internal/server/api", test: "TestHostsAndOrigins"},

	{name: "proposes-before-fetching", promise: "P21", what: "a tree is proposed before the voters have its files", pkg: "internal/test/simtest", test: "TestFilesSurviveLossesDuringAnApply/leader", says: "P21: "},
	{name: "collects-by-age", promise: "P21", what: "the files of previous revisions are deleted after an hour", pkg: "internal/test/simtest", test: "TestRollbackAfterGarbageCollection", says: "P21: "},
	{name: "deletes-before-dropping", promise: "P21", what: "a full store deletes the files of a revision that the log still keeps", pkg: "internal/test/simtest", test: "TestRevisionsGiveWayAfterTheLog", says: "P21: "},
	{name: "votes-before-fetching", promise: "P21", what: "the voters change before the new voter has the files", pkg: "internal/test/simtest", test: "TestFilesFollowTheVoters", says: "P21: "},
	{name: "rename-before-sync", promise: "P22", what: "a shipped folder gets its final name before its files are on disk", pkg: "internal/storage/folder", test: "TestPowerCutNeverLeavesAWrongFolder", says: "P22: "},
	{name: "files-skipped-by-time", promise: "P23", what: "the last pass of a move skips a file whose times are unchanged, although it was open for writing", pkg: "internal/storage/volume", test: "TestMoveCopiesWritesThroughMmap", says: "P23: ", volumeRun: "with an older mapped file"},
	{name: "ready-before-sync", promise: "P23", what: "the target of a move reports that it is ready before its copy is on disk", pkg: "internal/storage/volume", test: "TestReadySurvivesAPowerCut", says: "P23: "},
	{name: "last-pass-waits-for-one-writer", promise: "P23", what: "the last pass of a move begins when the first user of a shared volume has stopped", pkg: "internal/decide", test: "TestLastPassWaitsForAllWorkersOfAGroup", says: "P23: "},
	{name: "thaw-before-snapshot", promise: "P28", what: "the users of a volume run again before the last pass of a backup has copied their files", pkg: "internal/storage/volume", test: "TestBackupHasOneInstant", says: "P28: "},
	{name: "backup-writes-shared-file", promise: "P28", what: "a backup changes a file that the previous backup has too", pkg: "internal/storage/volume", test: "TestBackupHasOneInstant", says: "P28: "},
	{name: "failover-after-one-offer", promise: "P29", what: "the standby takes over when it has offered one of a child's volumes", pkg: "internal/test/simtest", test: "TestMirrorsWithOneCurrentCopy/standby", says: "P29: "},
	{name: "rejoin-trusts-home", promise: "P29", what: "a standby that has restarted counts as behind, although the home's disk may have failed", pkg: "internal/test/simtest", test: "TestMirrorsWithOneCurrentCopy/home", says: "P29: "},
	{name: "failover-ignores-lease", promise: "P30", what: "the standby does not take over when the home's lease has ended", pkg: "internal/test/simtest", test: "TestMirrorsWithOneCurrentCopy/home", says: "P30: "},
	{name: "silence-ends-tied-run", promise: "P35", what: "a child with a plain volume is restarted when its lost node returns", pkg: "internal/test/simtest", test: "TestRunsWithVolumesOutlastFaults/pause", says: "P35: "},
	bug{name: "lost-node-forgets-volumes", promise: "P23", what: "the child of a lost node starts on another node, with a new volume"}.inVolumeRun("with an empty volume"),

	{name: "admission-ignores-failures", promise: "P24", what: "instances that have crashed or are not ready do not count as out of service", pkg: "internal/cli/simulate", test: "TestPairs", says: "P24: ", budget: time.Minute},
	{name: "admission-trusts-suspect-node", promise: "P24", what: "an instance on a suspect node counts as serving", pkg: "internal/cli/simulate", test: "TestPairs", says: "P24: ", budget: time.Minute},
	{name: "rollback-waits-for-failing", promise: "P36", what: "a rollback waits for an instance that was failing before", pkg: "internal/cli/simulate", test: "TestRollbacks", says: "every update ends", budget: time.Minute},
	{name: "failing-worker-undoes-update", promise: "P36", what: "a worker that was failing before fails a deploy", pkg: "internal/cli/simulate", test: "TestRollbacks", says: "undoes no update", budget: time.Minute},
	{name: "untried-revision-passes", promise: "P36", what: "a revision is good although its only node is down", pkg: "internal/cli/simulate", test: "TestRollbacks", says: "works after it", budget: time.Minute},
	{name: "revision-never-accepted", promise: "P36", what: "a rollback takes back every addition since a child that is not ready", pkg: "internal/cli/simulate", test: "TestRollbacks", says: "only itself", budget: time.Minute},
	{name: "stopping-name-not-added", promise: "P37", what: "a name that is added again while it stops is lost", pkg: "internal/cli/simulate", test: "TestNames", says: "exactly the names", budget: time.Minute},
	{name: "new-name-needs-a-turn", promise: "P37", what: "no trial proves a revision for a named pool", pkg: "internal/cli/simulate", test: "TestNames", says: "is updated in waves", budget: time.Minute},
	{name: "store-on-trial-goes-back", promise: "P39", what: "a rollback gives old code to a worker that is still on trial", pkg: "internal/cli/simulate", test: "TestRollbacksOfConvertedData", says: "no worker gets code older", budget: time.Minute},
	{name: "wave-gets-untried-revision", promise: "P37", what: "an apply during a wave restarts the whole wave with its revision", pkg: "internal/cli/simulate", test: "TestNames", says: "a bad revision reaches", budget: time.Minute},
	{name: "added-instance-gets-change", promise: "P24", what: "an instance that is added during an update gets the untried revision", pkg: "internal/cli/simulate", test: "TestPairs", says: "P24: ", budget: time.Minute},
	{name: "update-before-migration", promise: "P24", what: "the previous migration counts as the migration of a new revision", pkg: "supervisor/core", test: "TestScripts", says: "FAIL: TestScripts/level4_start"},
	{name: "failed-change-escalates", promise: "P24", what: "crashes with a broken change count, and stop the other instances", pkg: "internal/cli/simulate", test: "TestPairs", says: "P24: ", budget: time.Minute},
	{name: "unready-child-not-listed", promise: "P25", what: "no problem lists a child that does not answer", pkg: "internal/cli/simulate", test: "TestPairs", says: "P25: ", budget: time.Minute},
	{name: "suspicion-not-listed", promise: "P25", what: "a follower says All right while the leader suspects a node", pkg: "internal/server/api", test: "TestSuspicionInTheLog", says: "the overview is"},
	{name: "hung-child-not-reported", promise: "P25", what: "a child that has failed its liveness check is ready until it exits", pkg: "jepsen-lite", test: "TestHangRun", says: "was hung or missing", env: []string{"SELFWARE_TEST_ALL=1"}, budget: 6 * time.Minute},
	{name: "retry-ignores-starts-after", promise: "P5", what: "a child waits for its retry although the child that it starts after is up again", pkg: "internal/cli/simulate", test: "TestPairs", says: "P5: ", budget: time.Minute},
	{name: "node-not-protected", promise: "P26", what: "the keeper and the agent have no precedence over the children", pkg: "jepsen-lite", test: "TestLoadRun", says: "undisturbed   P26      NOT VALID", budget: 10 * time.Minute},
	bug{name: "client-address-not-marked", what: "a container sees the router instead of the relay's client"}.inNetworkSuite("TestExactBytesAndRealAddresses"),
	{name: "networks-not-checked", promise: "P42", what: "a container reaches a declared port on a network that it lacks", pkg: "internal/wire/netmap", test: "TestNetworksDecideOnDeclaredPorts", says: "P42: "},
	{name: "names-not-apart", promise: "P44", what: "a named instance uses the port of another name", pkg: "internal/wire/netmap", test: "TestNamedInstancesAreApart", says: "P44: "},
	bug{name: "tree-not-checked", what: "a container reaches the containers of other trees"}.inNetworkSuite("TestOthersReachNoUndeclaredPort"),
	bug{name: "container-not-marked", what: "a container reaches the closed ports of other nodes"}.inNetworkSuite("TestContainersReachNoClosedPort"),
	bug{name: "forwarding-not-guarded", what: "the machine forwards packets for other machines"}.inNetworkSuite("TestOthersReachNoUndeclaredPort"),

	{name: "stop-ignores-requests", promise: "P31", what: "a planned stop does not wait for the requests to a URL", pkg: "internal/relay", test: "TestPlannedStopsFailNoRequest", says: "P31: "},
	{name: "url-finds-port-by-name", promise: "P31", what: "a request goes to the port that has its URL only in the next revision", pkg: "internal/relay", test: "TestURLLeadsToItsPortInTheRevisionOfTheRun", says: "P31: "},
	{name: "post-repeated", promise: "P31", what: "a POST is repeated after the program has closed the connection", pkg: "internal/relay", test: "TestOnlySafeRequestsAreRepeated", says: "P31: "},
	{name: "post-sent-elsewhere", promise: "P31", what: "a POST is repeated when its node is unreachable", pkg: "internal/relay", test: "TestOnlySafeRequestsLeaveUnreachableNode", says: "P31: "},
	{name: "get-waits-for-unreachable", promise: "P31", what: "a GET waits for an unreachable node although another instance is ready", pkg: "internal/relay", test: "TestOnlySafeRequestsLeaveUnreachableNode", says: "P31: "},
	{name: "repeat-abandons-first", promise: "P31", what: "a repeated GET gives up its first attempt", pkg: "internal/relay", test: "TestRepeatedRequestTakesFirstAnswer", says: "P31: "},
	{name: "outage-blames-instance", promise: "P31", what: "the results of an outage count against an instance", pkg: "internal/relay", test: "TestOutageCountsAgainstNoInstance", says: "P31: "},
	{name: "wildcard-has-no-owner", promise: "P31", what: "a token takes a host that the wildcard of another tree covers", pkg: "internal/server/api", test: "TestTokensTakeNoRequestsFromOtherTrees", says: "P31: "},
	{name: "name-takes-host", promise: "P46", what: "a name is added although a tree file has its host", pkg: "fsm", test: "TestNamesAndFilesNeverShareAHost", says: "P46: "},
	{name: "attempt-stored-late", promise: "P32", what: "the delay until the next order is stored only when an order has failed", pkg: "internal/leader/issuer", test: "TestYearWithElectionsAndOutages", says: "P32: "},
	{name: "newest-client-gives-way", promise: "P33", what: "a full node refuses every new client", pkg: "internal/relay/share", test: "TestSmallSiteSurvivesAnyFlood", says: "P33: "},
	{name: "path-cannot-climb", promise: "P34", what: "a path with .. reaches a restricted path through a public one", pkg: "internal/relay/proxy", test: "FuzzPassedRequestIsPublic", says: "P34: "},

	{name: "suspicion-is-loss", promise: "P16", what: "the default profile loses a node soon after it has become suspect", pkg: "internal/test/simtest", test: "TestSuspicions", says: "has stopped a process", env: fewSeeds, budget: time.Minute},
	{name: "suspicion-too-early", promise: "P16", what: "a node is suspect after a few lost packets", pkg: "internal/test/simtest", test: "TestBadNetworkRaisesNoSuspicion", says: "no reason for a suspicion"},
	{name: "suspicion-in-every-profile", promise: "P16", what: "the profiles that lose a node quickly also suspect it", pkg: "internal/test/simtest", test: "TestOtherProfilesHaveNoSuspicion", says: "has a suspicion"},
	{name: "stand-in-without-ports", promise: "P38", what: "a worker without ports gets a stand-in", pkg: "internal/test/simtest", test: "TestSuspicions", says: "site/queue must get no second process", env: fewSeeds, budget: time.Minute},
	{name: "stand-in-of-exclusive", promise: "P38", what: "an exclusive child gets a stand-in", pkg: "internal/test/simtest", test: "TestSuspicions", says: "site/lock must get no second process", env: fewSeeds, budget: time.Minute},
	{name: "stand-in-lacks-database", promise: "P38", what: "a child gets a stand-in although its database is silent too", pkg: "internal/test/simtest", test: "TestSuspicions", says: "site/shop must get no second process", env: fewSeeds, budget: time.Minute},
	{name: "stand-in-never-starts", promise: "P38", what: "a child waits until its silent node is lost", pkg: "internal/test/simtest", test: "TestSuspicions", says: "has no process on a reachable node", env: fewSeeds, budget: time.Minute},
	{name: "stand-in-exit-counts", promise: "P38", what: "the exit of a stand-in counts as a crash, and escalates", pkg: "internal/test/simtest", test: "TestSuspicions", says: "P38: ", env: fewSeeds, budget: time.Minute},
	{name: "stand-in-stays", promise: "P38", what: "a stand-in is never removed", pkg: "internal/test/simtest", test: "TestSuspicions", says: "an extra instance still runs", env: fewSeeds, budget: time.Minute},
	{name: "suspect-node-gets-children", promise: "P38", what: "children are placed on a suspect node although another fits", pkg: "internal/test/simtest", test: "TestSilentNodeGetsNothing", says: "was placed on a silent node"},
	{name: "wake-outlives-lease", promise: "P47", what: "the keeper does not kill a woken process when its lease expires", pkg: "internal/test/simtest", test: "TestSleepers", says: "P47: two processes", env: fewSeeds, budget: 2 * time.Minute},
	{name: "sleep-is-a-crash", promise: "P47", what: "the next agent takes the exit of a child that was falling asleep for a crash", pkg: "internal/test/simtest", test: "TestSleepers", says: "P47: no process", env: fewSeeds, budget: 2 * time.Minute},
	{name: "deploy-ignores-memory", promise: "P47", what: "a deploy wakes all sleepers of a wave at once", pkg: "internal/test/simtest", test: "TestSleepers", says: "P47: a deploy has woken", env: fewSeeds, budget: 2 * time.Minute},
	{name: "client-waits-for-wave", promise: "P47", what: "a client does not start a sleeper that waits for memory", pkg: "internal/test/simtest", test: "TestSleepers", says: "while the deploy waits for memory", env: fewSeeds, budget: 2 * time.Minute},
	{name: "loss-ignores-brake", promise: "P16", what: "nodes that fall silent together are lost as quickly as one", pkg: "internal/test/simtest", test: "TestBrakeOutlastsSilentVoters", says: "a healthy child was restarted"},
	{name: "suspicion-ignores-brake", promise: "P16", what: "nodes that fall silent together become suspect", pkg: "internal/test/simtest", test: "TestBrakeOutlastsSilentVoters", says: "no reason for a suspicion"},
	{name: "brake-ignores-returns", promise: "P16", what: "the brake ends while nodes are still coming back", pkg: "internal/test/simtest", test: "TestBrakeOutlastsSlowReturn", says: "P16: ", budget: time.Minute},
	{name: "brake-hides-losses", promise: "P5", what: "nodes that die together are never lost", pkg: "internal/test/simtest", test: "TestBrakeHandlesRealLosses", says: "has no new process"},

	{name: "update-brings-secret-along", promise: "P40", what: "an update that adds a secret keeps a child on its untrusted node", pkg: "internal/decide", test: "TestUntrustedNodeUnderRandomSteps", says: "P40: "},

	{name: "queued-child-not-listed", promise: "P5", what: "no problem lists a child that waits for a sibling", pkg: "internal/test/simtest", test: "TestListHasWhatIsDown", says: "is not in the list of problems"},
	{name: "window-forgotten-on-leader-change", promise: "P3", what: "a new leader's cluster time jumps", pkg: "internal/test/simtest", test: "TestWindowSurvivesLeaderChange"},
}

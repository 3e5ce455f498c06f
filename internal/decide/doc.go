// Package decide holds the decisions that a leader makes by itself, as pure functions: which nodes are
// suspect or lost, which failed trees are started again, where children run, and which nodes vote. A Decider takes
// the leader's observations and returns the commands to propose. Package cluster uses it while a node
// leads, and package simulate uses it for simulated clusters.
//
//   - decide.go: when a node is lost (detectNodeLoss), and what the leader proposes next.
//   - suspects.go: when a node is suspect, and which children get a stand-in.
//   - brake.go: why many silent nodes are neither suspect nor lost at once.
//   - assign.go: a node for each child that waits for one.
//   - jobs.go: which jobs are due, by the wall clock that the caller passes in.
//   - ratelimit.go: a rate limit on moves when many nodes are lost at once.
//   - voters.go: which nodes vote in raft.
//   - times.go: the timeouts of each profile, which depend on each other.
//   - gap.go: the longest downtime of a child, computed from these timeouts.
//
// The tests have a table for each decision, and check properties of the rate limit and of the
// voters on random clusters. Package internal/test/simtest runs whole clusters under faults.
package decide

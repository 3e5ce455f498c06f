// Package lab starts real nodes for tests: processes of a selfware-node binary, each with its own
// loopback address, data dir and log. Every test that needs such nodes uses it.
//
// StartCluster reserves a block of addresses, starts the nodes, and returns when the cluster has
// settled. A test then acts, and waits for the state that it needs with Cluster.Wait. After it has
// restarted a node or an agent, it calls Cluster.Settled. No wait has a deadline of its own: see
// package poll.
//
// Cluster.Status is what the cluster reports. Cluster.Processes is what really runs, found in /proc
// by a mark in the environment. Cluster.MissingChildren compares the two.
//
// # Faults
//
// The test fails if a node ignores SIGTERM, or if a process of a child is left after all nodes have
// stopped. Both are then killed. If the test process dies, the kernel kills its nodes. A failed test
// prints the end of each node's log, unless Config.Logs keeps the logs.
//
// A cluster keeps some promises only if its agents get a processor in time. Before a test reports
// such a promise as broken, it calls Cluster.SkipIfStarved. Wait, CLI and RequireSameProcesses call it too.
package lab

// Package lab gives tests a cluster of real nodes: processes of a selfware-node
// binary on loopback addresses, with data dirs, logs and children of their own.
//
// StartCluster returns when all nodes are alive and vote. What the cluster says
// (Status, Until) and what the machine shows (Lives, found in /proc by a mark in their
// environment) are compared by EveryChildRuns.
//
// # Faults
//
// A node that does not end within 20 s of SIGTERM, and a process of a child that is
// there after all nodes have stopped, fail the test and are killed. The logs of a test
// that failed are printed, or stay where Config.Logs says.
//
// # Tests
//
// It is used by those of internal/test/e2e and internal/test/compat.
package lab

// Package node runs a node of a cluster within a Go program, on Linux.
//
// Start prepares the node's data dir, begins or joins a cluster, and runs the node in the background. The node's
// children are functions of the program (package function), which the cluster places, restarts and moves like any
// other child. The node runs no processes, but it can share a cluster with nodes of selfware-node.
//
// Use package api/client to apply trees. docs/guides/go-library.md has an introduction, and
// docs/reference/go-library.md has the exact rules.
package node

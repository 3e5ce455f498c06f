// Selfware-node is all of selfware in one binary: the node, and the commands that inspect and change a cluster.
// Package internal/cli has the commands.
package main

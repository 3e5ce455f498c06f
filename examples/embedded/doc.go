// Command embedded starts a cluster of three nodes in one process, and lets the cluster run a Go
// function. It then closes the node on which the function runs, and shows where the function moves:
//
//	go run ./examples/embedded
package main

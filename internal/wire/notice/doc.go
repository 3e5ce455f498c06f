// Package notice is the one way for a node to report a problem that only it knows.
//
// A part of the node lists its current notices whenever it is asked (internal/node/notices.go). They travel with the node's usage,
// and package problems turns each into a problem, by the row for its kind (internal/problems/notices.go). Notices are never replicated, so
// a fact that decides anything, such as a failover, must be in the log instead.
package notice

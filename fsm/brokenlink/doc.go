// Package brokenlink recognizes a node that is lost only because it has no connection to the leader. Its programs still
// run and may still serve, so an operator must not replace their data.
package brokenlink

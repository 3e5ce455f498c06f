// Package admin has the commands that maintain the cluster itself: its machines, join tokens, keys, Raft log and
// notifications.
package admin

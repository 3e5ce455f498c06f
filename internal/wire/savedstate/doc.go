// Package savedstate reads a summary from a snapshot of the replicated state, without the state machine, so that a client
// can describe a backup. It ignores what it does not know, so it also reads the snapshots of newer versions. It is pure.
package savedstate

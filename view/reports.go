package view

import "time"

// Reports is what the replicated state does not know. Nodes are given by id. The zero value has
// nothing to complain of, which suits a simulated or a past state.
type Reports struct {
	// Tree, if set, is the only tree that the reader may see.
	Tree string
	// Leader is the node that leads, if that is known. NoLeader: the reporting node finds none.
	Leader   string
	NoLeader bool
	// Age is the time since the last word from a leader.
	Age    time.Duration
	Voters []string
	// Silent are the nodes that do not answer the reporting one, lost or not.
	Silent map[string]bool
	// Undecided is why nothing is decided, if no majority of the replicas has the same state.
	Undecided string
	// Differed describes the last difference of a node's replica from the majority's.
	Differed map[string]string
	Nodes    map[string]NodeReport
}

// NodeReport is what only a node itself measures.
type NodeReport struct {
	// DiskP99 is the 99th percentile of its recent writes to the raft log.
	DiskP99 time.Duration
	// Children need only have those with limits, and those that are no longer ready.
	Children []ChildReport
}

// ChildReport is a running child with its limits and its readiness.
type ChildReport struct {
	Path                    string
	Memory, MemoryLimit     int64 // bytes
	Processes, ProcessLimit int64
	// NotEnforced says which of its limits the node does not enforce, and why.
	NotEnforced string
	// NotReady is why its readiness check fails, after it has passed in this run.
	NotReady    string
	NotReadyFor time.Duration
}

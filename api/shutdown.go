package api

import (
	"context"
	"time"
)

// Times for stopping the server. During an upgrade nobody renews the node's lease until the server has
// stopped, so together they must stay far below the shortest lease (1.1 s, in the profile fast).
const (
	// firstRequestGrace is how long after it was accepted a connection may still send its first request.
	firstRequestGrace = 50 * time.Millisecond
	// finishGrace is how long requests have to finish before they are canceled.
	finishGrace = 150 * time.Millisecond
	// cancelGrace is how long canceled requests have to send their error.
	cancelGrace = 50 * time.Millisecond
	// leftGrace replaces finishGrace on a node that has left the cluster. It has no lease to keep, and the
	// answer to the request that removed it may still be on its way.
	leftGrace = 5 * time.Second
	// stopPoll is how often a stopping server checks whether its connections are closed.
	stopPoll = 2 * time.Millisecond
)

// closeConnections ends all requests and closes all connections within a fixed time, whatever the clients
// do. The listeners must be closed already.
func (s *Server) closeConnections(tables []*connTable, cancelRequests context.CancelFunc) {
	grace := finishGrace
	if s.hasLeftCluster() {
		grace = leftGrace
	}
	waitForRequests(tables, grace)
	cancelRequests()
	waitForRequests(tables, cancelGrace)
	for _, t := range tables {
		t.closeAll()
	}
}

// waitForRequests closes idle connections until no connection is left, or until the time is up.
func waitForRequests(tables []*connTable, limit time.Duration) {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(stopPoll) {
		open := 0
		for _, t := range tables {
			open += t.closeIdle()
		}
		if open == 0 {
			return
		}
	}
}

// hasLeftCluster reports whether this node was removed from its cluster. *cluster.Node can tell; other
// implementations of Cluster need not.
func (s *Server) hasLeftCluster() bool {
	node, ok := s.cfg.Cluster.(interface{ Left() <-chan struct{} })
	if !ok {
		return false
	}
	select {
	case <-node.Left():
		return true
	default:
		return false
	}
}

package cluster

import (
	"context"
	"fmt"
	"maps"
	"net"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// A worker node has only a certificate and a session: no replica, no vote, no state key and no join
// token. It does not take part in gossip either, because whoever has the gossip key can impersonate
// every node. So the leader sends it the addresses of the servers.

// Enroll adds a worker node and returns its keys. token is the hash of the secret of a worker token. If
// the token is not valid, the error is access.ErrUnknown. The request can be repeated. Leader only.
func (n *Node) Enroll(ctx context.Context, token []byte, name string, public []byte) (*link.Keys, error) {
	if err := n.Verify(ctx); err != nil {
		return nil, err
	}
	id, now, valid := keys.WorkerID(public), n.Now(), false
	n.rep.m.View(func(v fsm.View) { valid = v.Access().WorkerToken(token, now) >= 0 })
	record, _ := nodeRecord(n.rep.m, id)
	repeated := record.NeverStarted() && record.State != fsm.NodeGone
	if !valid && !repeated {
		return nil, access.ErrUnknown // refuse here, so that unauthenticated clients cannot fill the log
	}
	k := n.currentKeys()
	if _, err := n.openStateKey(k.State); err != nil {
		return nil, err
	}
	part, err := n.keysForNode(&k, link.Hello{Node: link.Node{ID: id}, Key: public})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", tree.ErrRefused, err)
	}
	if !repeated {
		enroll := &fsm.Enrollment{Token: token, ID: id, Name: name, Key: public}
		if _, err := n.Submit(ctx, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Enroll: enroll}}); err != nil {
			return nil, err
		}
	}
	return part, nil
}

// ClusterID is the id by which nodes know their cluster; a forced recovery changes it.
func (n *Node) ClusterID() string { return n.cfg.ClusterID }

// PassedOn returns the listener for API connections that worker nodes forward.
func (n *Node) PassedOn() net.Listener { return n.mux.Listener(mux.API) }

// workerID returns the id of the session's node if it is a worker node, and "" otherwise.
func (s *session) workerID() string {
	if id := s.hello.Node.ID; keys.IsWorker(id) {
		return id
	}
	return ""
}

// stripUntrustedFields clears the fields that a worker node may not report: those about replicas, votes
// and keys.
func (s *session) stripUntrustedFields(up link.Up) link.Up {
	if s.workerID() != "" {
		up.Applied, up.Campaigns, up.Sum, up.Replica, up.Envelope = 0, false, nil, nil, nil
	}
	return up
}

// announceServers sends the addresses of the raft servers to each worker node that lacks the current
// list, so that it can find the next leader.
func (l *leader) announceServers() {
	var servers map[string]string
	for _, c := range l.contacts { // order-free: each by itself
		if c.session == nil || !c.admitted || c.session.workerID() == "" {
			continue
		}
		if servers == nil {
			servers = make(map[string]string)
			for _, s := range l.n.Servers() {
				servers[string(s.ID)] = string(s.Address)
			}
		}
		if !maps.Equal(c.servers, servers) {
			c.servers = servers
			c.session.updateOutbox(func(o *outbox) { o.servers = servers })
		}
	}
}

package cluster

import (
	"context"
	"fmt"
	"maps"
	"net"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// This file is about worker nodes. One has a certificate and a session, and nothing else of the cluster: no
// replica, no vote, no state key, no join token. Nor does it take part in gossip, where whoever has the key
// can speak for every node. So the leader tells it where the other servers are.

// Enroll adds a worker node, and returns its keys. token is the hash of the secret of a token for worker nodes;
// the error is access.ErrUnknown if that is not valid. The request can be repeated. Leader only.
func (n *Node) Enroll(ctx context.Context, token []byte, name string, public []byte) (*link.Keys, error) {
	if err := n.Verify(ctx); err != nil {
		return nil, err
	}
	id, now, valid := keys.WorkerID(public), n.Now(), false
	n.rep.m.View(func(v fsm.View) { valid = v.Access().WorkerToken(token, now) >= 0 })
	record, _ := enteredIn(n.rep.m, id)
	repeated := record.NeverStarted() && record.State != fsm.NodeGone
	if !valid && !repeated {
		return nil, access.ErrUnknown // before it gets into the log, which no stranger may fill
	}
	k := n.presentKeys()
	if _, err := n.stateKey(k.State); err != nil {
		return nil, err
	}
	part, err := n.partOf(&k, link.Hello{Node: link.Node{ID: id}, Key: public})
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

// PassedOn is the listener for clients of the API that worker nodes pass on.
func (n *Node) PassedOn() net.Listener { return n.mux.Listener(mux.API) }

// worker returns the id of the session's node if it is a worker node; else it is empty.
func (s *session) worker() string {
	if id := s.hello.Node.ID; keys.IsWorker(id) {
		return id
	}
	return ""
}

// believable leaves out of a message what a worker node has no say in: replicas, votes and keys.
func (s *session) believable(up link.Up) link.Up {
	if s.worker() != "" {
		up.Applied, up.Campaigns, up.Sum, up.Replica, up.Envelope = 0, false, nil, nil, nil
	}
	return up
}

// announceServers tells worker nodes where the next leader may be, if they do not know.
func (l *leader) announceServers() {
	var servers map[string]string
	for _, c := range l.contacts { // order-free: each by itself
		if c.session == nil || !c.admitted || c.session.worker() == "" {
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
			c.session.put(func(o *outbox) { o.servers = servers })
		}
	}
}

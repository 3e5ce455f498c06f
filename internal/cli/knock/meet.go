package knock

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/wire/link"
)

// Newcomer is the node that wants to join.
type Newcomer struct {
	Name    string
	Bind    string // IP that it listens on
	Address string // host:port that it advertises, with the cluster port
}

// member is a node of the cluster, as its API lists it.
type member struct {
	ID, Name, Address string
	Status            apitype.NodeState
	Leader            bool
}

func (m member) isAlive() bool { return m.Status != apitype.NodeLost && m.Status != apitype.NodeLeft }

// reachCheck holds the state of one call of Meet.
type reachCheck struct {
	Newcomer
	contactAddr string // address of the node through which the new node joins
	dialer      mux.Dialer
	listening   bool   // the new node's port is open during the check
	profile     string // the cluster's profile
}

// Meet checks that the new node and the leader can reach each other at their advertised addresses. A
// session needs one direction, and a vote the other. Meet returns nil if they can, and also if it cannot
// tell: when there is no leader, or when the node is being prepared for another machine. It retries for
// up to patience, because the leader may have just changed. It calls say with anything that may keep the
// node out for now. Meet also refuses a cluster with a node that is too old for this version.
//
// It returns the profile of the cluster, or "" if no node reported it.
func Meet(ctx context.Context, who Newcomer, addr, token string, patience time.Duration, say func(string)) (profile string, err error) {
	t, err := mux.ParseToken(token)
	if err != nil {
		return "", fmt.Errorf("cannot join: %w", err)
	}
	if addr, err = withDefaultPort(addr); err != nil {
		return "", err
	}
	m := &reachCheck{Newcomer: who, contactAddr: addr}
	m.dialer = mux.Dialer{
		Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		HandshakeTimeout: attemptTimeout,
		TLS:              new(mux.TLS),
	}
	if err := m.checkVersionsOfMembers(ctx); err != nil {
		return "", err
	}
	m.profile = m.fetchProfile(ctx)
	stop, err := m.openClusterPort(ctx)
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		return m.profile, nil // the node is meant for another machine, or else its start will report the address
	}
	defer stop()
	err = m.checkWithRetries(ctx, patience, say)
	return m.profile, err
}

func (m *reachCheck) checkWithRetries(ctx context.Context, patience time.Duration, say func(string)) error {
	end, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for said := false; ; {
		all, _ := m.fetchMembers(ctx)
		for _, other := range all {
			if other.Name == m.Name && other.isAlive() && !said {
				say(fmt.Sprintf("the name %s belongs to a node that is %s: this node can join only after that node is gone, or with another --name", m.Name, other.Status))
				said = true
			}
		}
		leader, err := m.findLeader(ctx, all)
		if err == nil && leader.Address == "" {
			return nil // the cluster has no leader at the moment
		}
		if err == nil {
			err = m.checkBothDirections(ctx, leader, all)
		}
		switch {
		case err == nil:
			return nil
		case !waitToRetry(end) && ctx.Err() != nil:
			return context.Cause(ctx)
		case end.Err() != nil:
			return err
		}
	}
}

// openClusterPort opens the new node's port, so that the leader can connect back. If that fails, for
// instance because the node that this one will replace still runs there, the leader is not asked to
// connect back.
func (m *reachCheck) openClusterPort(ctx context.Context) (stop func(), err error) {
	_, port, err := net.SplitHostPort(m.Address)
	if err != nil {
		return func() {}, err
	}
	lis, err := net.Listen("tcp", net.JoinHostPort(m.Bind, port))
	if err != nil {
		return func() {}, err
	}
	server, err := mux.New(mux.Config{Listener: lis, Self: m.dialer.Self, TLS: m.dialer.TLS})
	if err != nil {
		lis.Close()
		return func() {}, err
	}
	server.Listener(mux.Join) // connections that nobody accepts are closed; the handshake is enough
	m.listening = true
	ctx, cancel := context.WithCancel(ctx)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Run(ctx) })
	return func() { cancel(); serving.Wait() }, nil
}

// fetchProfile asks the contact node for the cluster's profile. It does not ask the leader, because a
// new cluster has no leader for some seconds.
func (m *reachCheck) fetchProfile(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	return m.dialer.AskProfile(ctx, m.contactAddr)
}

// dialFromBindAddress connects from the address that the new node will use. Connections that only fetch
// information may use any source address.
func (m *reachCheck) dialFromBindAddress(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	if ip := net.ParseIP(m.Bind); ip != nil && !ip.IsUnspecified() {
		d.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return d.DialContext(ctx, "tcp", addr)
}

// fetchMembers lists the nodes that the contact node knows. A node without a vote knows none.
func (m *reachCheck) fetchMembers(ctx context.Context) (all []member, err error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	conn, err := m.dialer.DialPurpose(ctx, m.contactAddr, mux.Join)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	text, err := mux.AskNodes(conn)
	if err == nil {
		err = json.Unmarshal([]byte(text), &all)
	}
	return all, err
}

// checkVersionsOfMembers returns an error if a node of the cluster is too old for this version.
func (m *reachCheck) checkVersionsOfMembers(ctx context.Context) error {
	all, _ := m.fetchMembers(ctx) // Knock has checked the contact node
	var addrs []string
	for _, other := range all {
		if other.isAlive() {
			addrs = append(addrs, other.Address)
		}
	}
	return checkVersions(ctx, addrs...)
}

// findLeader finds the leader as a node does, by opening a session. A follower answers with the leader's
// address. The leader refuses this session, because the node id in it differs from the id of the
// connection, and is then looked up in all.
func (m *reachCheck) findLeader(ctx context.Context, all []member) (member, error) {
	conn, err := m.dialer.DialPurpose(ctx, m.contactAddr, mux.Session)
	if err != nil {
		return member{}, err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(attemptTimeout))
	stream := link.NewStream(conn)
	if err := stream.Write(link.Up{Hello: &link.Hello{}}); err != nil {
		return member{}, err
	}
	var down link.Down
	if err := stream.Read(&down); err != nil {
		return member{}, err
	}
	found := member{Name: "the leader", Address: down.Leader}
	peer := conn.(*mux.Conn).Peer()
	for _, n := range all {
		if down.Redirect && n.Address == down.Leader || !down.Redirect && n.ID == peer {
			found = n
		}
	}
	found.Leader = !down.Redirect // the contact node is the leader
	return found, nil
}

// checkSameIPFamily refuses an IPv6 node in a cluster of IPv4 nodes, and the other way round.
func (m *reachCheck) checkSameIPFamily(leader member, all []member) error {
	ours := ipFamily(m.Address)
	mixed := slices.ContainsFunc(all, func(n member) bool { return n.isAlive() && ipFamily(n.Address) == ours })
	if theirs := ipFamily(leader.Address); ours != theirs && !mixed {
		return fmt.Errorf("cannot join: %s has the %s address %s, and this node would have the %s address %s; all nodes of a cluster need the same kind: give --bind with an %s address of this machine",
			leader.Name, theirs, hostOf(leader.Address), ours, hostOf(m.Address), theirs)
	}
	return nil
}

func ipFamily(addr string) string {
	if ip, err := netip.ParseAddr(hostOf(addr)); err == nil && ip.Is6() && !ip.Is4In6() {
		return "IPv6"
	}
	return "IPv4"
}

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// checkBothDirections connects to the leader, and asks it to connect back.
func (m *reachCheck) checkBothDirections(ctx context.Context, leader member, all []member) error {
	if err := m.checkSameIPFamily(leader, all); err != nil {
		return err
	}
	own := m.dialer
	own.Dial = m.dialFromBindAddress
	conn, err := own.DialPurpose(ctx, leader.Address, mux.Join)
	if err != nil {
		if other, any := m.dialer.DialPurpose(ctx, leader.Address, mux.Join); any == nil {
			other.Close()
			return fmt.Errorf("cannot join: from the address %s this machine does not reach %s at %s (%s); give another --bind", m.Bind, leader.Name, leader.Address, shortReason(err))
		}
	} else {
		defer conn.Close()
		switch peer := conn.(*mux.Conn).Peer(); {
		case peer == m.dialer.Self.NodeID:
			err = errors.New("this machine has the same address")
		case leader.ID != "" && peer != leader.ID:
			err = fmt.Errorf("node %s answers at that address", peer)
		}
	}
	if err != nil {
		better := "and an address that other machines can reach"
		if leader.Leader && hostOf(m.contactAddr) != hostOf(leader.Address) {
			better = hostOf(m.contactAddr)
		}
		return fmt.Errorf("cannot join through %s: %s tells other nodes to reach it at %s, but this machine cannot (%s); start it with --advertise %s",
			m.contactAddr, leader.Name, leader.Address, shortReason(err), better)
	}
	back := m.Address
	if !m.listening {
		back = ""
	}
	profile, err := mux.AskDialBack(conn, back)
	m.profile = cmp.Or(profile, m.profile)
	if no := new(mux.UnreachableError); errors.As(err, &no) {
		return fmt.Errorf("cannot join: %s cannot reach this node at %s (%s); give --advertise with an address of this machine that the other nodes reach",
			leader.Name, m.Address, no.Why)
	}
	return nil
}

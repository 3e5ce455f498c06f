package knock

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/link"
)

// Newcomer is the node that wants to join.
type Newcomer struct {
	Name    string
	Bind    string // IP that it listens on
	Address string // host:port that it gives out, with the cluster port
}

// member is a node of the cluster, as its API lists it.
type member struct {
	ID, Name, Address, Status string
	Leader                    bool
}

func (m member) alive() bool { return m.Status != "lost" && m.Status != "left" }

// meeting is one call of Meet.
type meeting struct {
	Newcomer
	through string // address of the node that was asked
	dialer  mux.Dialer
	serves  bool   // this node's port is open meanwhile
	profile string // of the cluster
}

// Meet checks that the new node and the leader reach each other at the addresses that both give out,
// since a session needs the one and a vote the other. It returns nil if they do, or if that cannot be
// told: without a leader, on another machine than the one the node is for, or with a leader of
// release 042555e, which does not connect back. It keeps trying for the time patience, since the
// leader may have just changed. say is called with what may keep the node out for now.
//
// It returns the profile of the cluster, or "" if nobody said.
func Meet(ctx context.Context, who Newcomer, addr, token string, patience time.Duration, say func(string)) (profile string, err error) {
	t, err := mux.ParseToken(token)
	if err != nil {
		return "", fmt.Errorf("cannot join: %w", err)
	}
	if addr, err = joinAddress(addr); err != nil {
		return "", err
	}
	m := &meeting{Newcomer: who, through: addr}
	m.dialer = mux.Dialer{
		Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		HandshakeTimeout: tryTime,
		TLS:              new(mux.TLS),
	}
	m.profile = m.expects(ctx)
	stop, err := m.listen(ctx)
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		return m.profile, nil // prepared here for another machine, or the start will say so
	}
	defer stop()
	err = m.run(ctx, patience, say)
	return m.profile, err
}

func (m *meeting) run(ctx context.Context, patience time.Duration, say func(string)) error {
	end, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for said := false; ; {
		all, _ := m.members(ctx)
		for _, other := range all {
			if other.Name == m.Name && other.alive() && !said {
				say(fmt.Sprintf("the name %s belongs to a node that is %s: this one is let in when that is gone, or with another --name", m.Name, other.Status))
				said = true
			}
		}
		leader, err := m.leader(ctx, all)
		if err == nil && leader.Address == "" {
			return nil // it has none now
		}
		if err == nil {
			err = m.meet(ctx, leader, all)
		}
		switch {
		case err == nil:
			return nil
		case !pause(end) && ctx.Err() != nil:
			return context.Cause(ctx)
		case end.Err() != nil:
			return err
		}
	}
}

// listen opens this node's port, for the leader to connect back. If it cannot, for instance because
// a node runs there that this one will replace, the leader is not asked to.
func (m *meeting) listen(ctx context.Context) (stop func(), err error) {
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
	server.Listener(mux.Join) // a connection that nobody takes is closed; the handshake is enough
	m.serves = true
	ctx, cancel := context.WithCancel(ctx)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Run(ctx) })
	return func() { cancel(); serving.Wait() }, nil
}

// expects asks the given node for the profile of the cluster, since a new cluster has no leader for some
// seconds. A node of release 042555e does not say.
func (m *meeting) expects(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, tryTime)
	defer cancel()
	conn, err := m.dialer.DialPurpose(ctx, m.through, mux.Join)
	if err != nil {
		return ""
	}
	defer conn.Close()
	profile, _ := mux.AskDialBack(conn, "")
	return profile
}

// dial connects from the address that the node will use. Other questions may take any way.
func (m *meeting) dial(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	if ip := net.ParseIP(m.Bind); ip != nil && !ip.IsUnspecified() {
		d.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return d.DialContext(ctx, "tcp", addr)
}

// members lists the nodes, as the one that was asked knows them. One without a vote knows none.
func (m *meeting) members(ctx context.Context) (all []member, err error) {
	ctx, cancel := context.WithTimeout(ctx, tryTime)
	defer cancel()
	conn, err := m.dialer.DialPurpose(ctx, m.through, mux.Join)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if text, err := mux.AskNodes(conn); err == nil && json.Unmarshal([]byte(text), &all) == nil {
		return all, nil
	}
	return m.membersByAPI(ctx)
}

// membersByAPI asks a node of release 042555e, whose API tells everybody.
func (m *meeting) membersByAPI(ctx context.Context) (all []member, err error) {
	once := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return m.dialer.DialPurpose(ctx, m.through, mux.HTTP)
	}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/v1/nodes?stale=true", nil)
	if err != nil {
		return nil, err
	}
	res, err := once.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, errors.New(res.Status)
	}
	err = json.NewDecoder(io.LimitReader(res.Body, 64<<20)).Decode(&all)
	return all, err
}

// leader finds the leader as a node does: by a session. One that does not lead answers with the
// leader's address. The leader refuses this session, since its node has another id than its
// connection, and is then found in the list.
func (m *meeting) leader(ctx context.Context, all []member) (member, error) {
	conn, err := m.dialer.DialPurpose(ctx, m.through, mux.Session)
	if err != nil {
		return member{}, err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(tryTime))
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
	found.Leader = !down.Redirect // it is the node that was asked
	return found, nil
}

// sameFamily refuses an IPv6 node in a cluster of IPv4 nodes, and the other way round.
func (m *meeting) sameFamily(leader member, all []member) error {
	ours := family(m.Address)
	mixed := slices.ContainsFunc(all, func(n member) bool { return n.alive() && family(n.Address) == ours })
	if theirs := family(leader.Address); ours != theirs && !mixed {
		return fmt.Errorf("cannot join: %s has the %s address %s, and this node would have the %s address %s; all nodes of a cluster need the same kind: give --bind with an %s address of this machine",
			leader.Name, theirs, host(leader.Address), ours, host(m.Address), theirs)
	}
	return nil
}

func family(addr string) string {
	if ip, err := netip.ParseAddr(host(addr)); err == nil && ip.Is6() && !ip.Is4In6() {
		return "IPv6"
	}
	return "IPv4"
}

func host(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// meet connects to the leader, and has it connect back.
func (m *meeting) meet(ctx context.Context, leader member, all []member) error {
	if err := m.sameFamily(leader, all); err != nil {
		return err
	}
	own := m.dialer
	own.Dial = m.dial
	conn, err := own.DialPurpose(ctx, leader.Address, mux.Join)
	if err != nil {
		if other, any := m.dialer.DialPurpose(ctx, leader.Address, mux.Join); any == nil {
			other.Close()
			return fmt.Errorf("cannot join: from the address %s this machine does not reach %s at %s (%s); give another --bind", m.Bind, leader.Name, leader.Address, short(err))
		}
	} else {
		defer conn.Close()
		switch peer := conn.(*mux.Conn).Peer(); {
		case peer == m.dialer.Self.NodeID:
			err = errors.New("this machine has that address, too")
		case leader.ID != "" && peer != leader.ID:
			err = fmt.Errorf("node %s is there", peer)
		}
	}
	if err != nil {
		better := "an address at which other machines reach it"
		if leader.Leader && host(m.through) != host(leader.Address) {
			better = host(m.through)
		}
		return fmt.Errorf("cannot join through %s: %s tells other nodes to reach it at %s, and from here that fails (%s); start it with --advertise %s",
			m.through, leader.Name, leader.Address, short(err), better)
	}
	back := m.Address
	if !m.serves {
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

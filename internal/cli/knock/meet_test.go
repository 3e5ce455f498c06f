package knock

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/wire/link"
)

// memberAt is a node of a cluster, as far as a newcomer meets it. leader is what it gives out as the
// leader's address; empty if it leads itself.
func memberAt(t *testing.T, token mux.Token, id, leader string, all *[]member) (addr string) {
	t.Helper()
	lis := listen(t)
	self := mux.Identity{ClusterID: token.ClusterID, NodeID: id, Key: token.Key}
	port := withKeys(t)
	m, err := mux.New(mux.Config{Listener: lis, Self: self, TLS: port})
	if err != nil {
		t.Fatal(err)
	}
	sessions, joins := m.Listener(mux.Session), m.Listener(mux.Join)
	go accept(sessions, func(conn net.Conn) {
		var up link.Up
		stream := link.NewStream(conn)
		if stream.Read(&up) != nil || up.Hello == nil {
			return
		}
		down := link.Down{Redirect: true, Leader: leader}
		if leader == "" {
			down = link.Down{Refused: "its connection has another id"}
		}
		_ = stream.Write(down)
	})
	go accept(joins, func(conn net.Conn) {
		(&mux.Dialer{Self: self, TLS: port}).DialBack(t.Context(), conn, "fast", func() string {
			text, _ := json.Marshal(*all)
			return string(text)
		})
	})
	go func() { _ = m.Run(t.Context()) }()
	return lis.Addr().String()
}

// withKeys are the keys of a node in a cluster that has some.
func withKeys(t *testing.T) *mux.TLS {
	t.Helper()
	node, err := keys.NewNodeKey()
	if err != nil {
		t.Fatal(err)
	}
	ca, err := keys.NewCA("c-1")
	if err != nil {
		t.Fatal(err)
	}
	port := new(mux.TLS)
	if err := port.SetKeys(mux.Keys{Node: node, CA: [][]byte{ca.Certificate()}}); err != nil {
		t.Fatal(err)
	}
	return port
}

func accept(lis net.Listener, serve func(net.Conn)) {
	for {
		conn, err := lis.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			serve(conn)
		}()
	}
}

// TestJoinIsRefusedBesideAnOldNode, whether that node is the contact or another member.
func TestJoinIsRefusedBesideAnOldNode(t *testing.T) {
	token := mux.Token{ClusterID: "c-1", Key: mux.NewKey()}
	ip := loopback.Reserve(t).IP(1)
	oldAPI, err := net.Listen("tcp", ip+":7402")
	if err != nil {
		t.Fatal(err)
	}
	defer oldAPI.Close()
	go http.Serve(oldAPI, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"schema":1,"level":6}`) }))
	oldPort, err := net.Listen("tcp", ip+":7401")
	if err != nil {
		t.Fatal(err)
	}
	defer oldPort.Close()
	go accept(oldPort, func(net.Conn) {})

	_, atContact := Knock(t.Context(), ip, token.Encode(), time.Minute, func(string) {})
	recent := memberAt(t, token, "n1-1", "", &[]member{{ID: "n2-1", Address: ip + ":7401", Status: "alive"}})
	_, atMember := Meet(t.Context(), Newcomer{"n9", "127.0.0.1", "127.0.0.1:0"}, recent, token.Encode(), 0, func(string) {})
	for _, err := range []error{atContact, atMember} {
		if err == nil || !strings.Contains(err.Error(), "runs version 0.7") {
			t.Errorf("got %v", err)
		}
	}
}

// TestMeet: a node that the others could not reach, or that could not reach the leader, is told so
// before it joins, with the address and what to do.
func TestMeet(t *testing.T) {
	token := mux.Token{ClusterID: "c-1", Key: mux.NewKey()}
	free := listen(t)
	_, port, _ := net.SplitHostPort(free.Addr().String())
	free.Close()
	var all []member
	leads := memberAt(t, token, "n1-1", "", &all)
	follows := memberAt(t, token, "n2-1", leads, &[]member{})
	lost := memberAt(t, token, "n3-1", "127.0.0.1:1", &[]member{})
	waits := memberAt(t, token, "n4-1", "", &[]member{}) // it knows no nodes yet
	other := memberAt(t, token, "n5-1", "", &all)
	right := Newcomer{Name: "n9", Bind: "127.0.0.1", Address: "127.0.0.1:" + port}
	given := func(addr string) []member {
		return []member{{ID: "n1-1", Name: "n1", Address: addr, Status: "alive"}, {ID: "n5-1", Name: "n5", Address: other, Status: "alive"}}
	}
	for _, tt := range []struct {
		name, through string
		all           []member
		who           Newcomer
		err, said     string
	}{
		{"all is well", leads, given(leads), right, "", ""},
		{"through a node that does not lead", follows, nil, right, "", ""},
		{"no leader is known", waits, nil, right, "", ""},
		{"the leader gives out another machine's address", leads, given("127.0.0.1:1"), right,
			"n1 tells other nodes to reach it at 127.0.0.1:1, but this machine cannot (connection refused); start it with --advertise ", ""},
		{"the leader has the address of another node", leads, given(other), right, "(node n5-1 answers at that address)", ""},
		{"the leader has this machine's address", leads, given(right.Address), right, "(this machine has the same address)", ""},
		{"the leader is not to be reached", lost, nil, right, "the leader tells other nodes to reach it at 127.0.0.1:1", ""},
		{"this node gives out a wrong address", leads, given(leads), Newcomer{"n9", "127.0.0.1", "127.0.0.9:" + port},
			"n1 cannot reach this node at 127.0.0.9:" + port + " (connection refused); give --advertise", ""},
		{"another kind of address", leads, given(leads), Newcomer{"n9", "127.0.0.1", "[fd00::9]:" + port},
			"n1 has the IPv4 address 127.0.0.1, and this node would have the IPv6 address fd00::9", ""},
		{"the name is taken", leads, given(leads), Newcomer{"n5", "127.0.0.1", right.Address}, "", "the name n5 belongs to a node that is alive"},
		{"prepared for another machine", leads, given(leads), Newcomer{"n9", "192.0.2.7", "192.0.2.7:7401"}, "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			all = tt.all
			said := ""
			profile, err := Meet(t.Context(), tt.who, tt.through, token.Encode(), 0, func(line string) { said += line })
			if profile != "fast" {
				t.Errorf("the profile is %q", profile)
			}
			if tt.err == "" && err != nil || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
				t.Errorf("got %v, want %q", err, tt.err)
			}
			if !strings.HasPrefix(said, tt.said) || tt.said == "" && said != "" {
				t.Errorf("said %q, want %q", said, tt.said)
			}
		})
	}
}

package control

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/tree"
)

func TestClosedPort(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ports := []tree.Port{{Name: "dns", Listen: 1, Protocol: tree.ProtocolUDP}, {Name: "http", Listen: listener.Addr().(*net.TCPAddr).Port}}
	c := New(Config{Machine: bareMachine{}})
	c.runs["shop/db"] = &run{Ports: []tree.Port{{Name: "sql"}}, Up: true}
	if c.ClosedPort("shop/db") == "" || c.HasListened("shop/db") {
		t.Error("a child that never had a listener counts as listening")
	}
	c.runs["shop/web"] = &run{Ports: ports, Up: true}
	poll.Until(t, "the listening port to count as open", func() bool { return c.ClosedPort("shop/web") == "" })
	c.runs["shop/web"].Ports = append(ports, tree.Port{Name: "admin"}) // nothing can listen on port 0
	if got := c.ClosedPort("shop/web"); got != "admin (0/tcp)" {
		t.Errorf("the closed port is %q", got)
	}
	c.runs["shop/web"].Ports = []tree.Port{{Name: "admin", Optional: true}, ports[1]}
	if got := c.ClosedPort("shop/web"); got != "" {
		t.Errorf("beside a port that listens, the closed port is %q", got)
	}
	c.runs["shop/web"].Ports = []tree.Port{{Name: "admin", Optional: true}}
	if got := c.ClosedPort("shop/web"); got != "admin (0/tcp)" {
		t.Errorf("if no port listens, the closed port is %q", got)
	}
	if !c.HasListened("shop/web") {
		t.Error("the earlier listener is forgotten")
	}
	c.runs["shop/web"].Shut = true
	if got := c.ClosedPort("shop/web") + c.ClosedPort("shop/other"); got != "" {
		t.Errorf("a child that stops or has no ports has the closed port %q", got)
	}
}

func TestRelayFault(t *testing.T) {
	serving := relay.Report{Sum: "sum"}
	for name, tc := range map[string]struct {
		relay    *session
		failures int
		age      time.Duration
		want     string
	}{
		"it serves":         {&session{current: true, report: serving}, 9, time.Hour, ""},
		"it starts":         {&session{current: true}, 1, 0, ""},
		"it hangs":          {&session{current: true, report: serving, missedChecks: maxQuietChecks}, 1, time.Hour, "does not answer"},
		"it keeps exiting":  {nil, maxQuickExits + 1, 0, "exits soon"},
		"it is out of date": {&session{current: true}, 1, time.Hour, "has not taken over"},
	} {
		c := New(Config{Machine: bareMachine{}})
		c.known.Addresses.Sum, c.failures, c.started = "sum", tc.failures, time.Now().Add(-tc.age)
		if tc.relay != nil {
			c.sessions[1] = tc.relay
		}
		if got := c.RelayFault(); !strings.Contains(got, tc.want) || (got == "") != (tc.want == "") {
			t.Errorf("%s: the fault is %q, want %q", name, got, tc.want)
		}
	}
}

package system

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// sendRuns gives the relay its address and these runs, and returns the first report that follows and
// satisfies done.
func (n *realNode) sendRuns(done func(relay.Report) bool, runs ...relay.Run) (report relay.Report) {
	n.Helper()
	n.updates++
	addresses := &link.Addresses{Sum: fmt.Sprint(n.updates), List: []link.Address{{Path: "shop/web", Port: n.port, Wanted: true}}}
	err := n.relay.agent.Write(relay.Update{Ports: link.PortsDown{Addresses: addresses}, Runs: &relay.Runs{List: runs}})
	for err == nil && (report.Sum != addresses.Sum || !done(report)) {
		report = relay.Report{}
		err = n.relay.agent.Read(&report)
	}
	if err != nil {
		n.Fatal(err)
	}
	return report
}

func TestUDPClientLeavesAnInstanceThatIsNotReady(t *testing.T) {
	n := newRealNode(t, false)
	other := n.port
	other.Listen = int(reserved(t))
	second := must(net.ListenPacket("udp", fmt.Sprint("127.0.0.1:", other.Listen)))
	defer second.Close()
	setReady := func(first bool) {
		n.sendRuns(func(relay.Report) bool { return true },
			relay.Run{Path: "shop/web/1", Epoch: 1, Ports: []tree.Port{n.port}, Checked: true, Up: first},
			relay.Run{Path: "shop/web/2", Epoch: 1, Ports: []tree.Port{other}, Checked: true, Up: !first})
	}
	setReady(true)
	n.eventually(n.tryUDP, nil)
	setReady(false)
	n.eventually(func() error {
		n.udp.Write([]byte("x"))
		second.SetDeadline(time.Now().Add(100 * time.Millisecond))
		_, _, err := second.ReadFrom(make([]byte, 1))
		return err
	}, nil)
}

func TestPublishedPortOfAProgramOnIPv6IsReported(t *testing.T) {
	n := newRealNode(t, false)
	n.port.Protocol, n.port.Publish, n.port.Listen = "", int(reserved(t)), int(reserved(t))
	lis, err := net.Listen("tcp", fmt.Sprint("[::1]:", n.port.Listen))
	if err != nil {
		t.Skip("this machine has no IPv6: ", err)
	}
	defer lis.Close()
	run := relay.Run{Path: "shop/web", Epoch: 1, Ports: []tree.Port{n.port}, Up: true}
	report := n.sendRuns(func(r relay.Report) bool { return len(r.Faults) > 0 }, run)
	if f := report.Faults[0]; !f.Published || !strings.HasPrefix(f.Why, "shop/web listens only on ::1") {
		t.Errorf("got %+v", f)
	}
	defer must(net.Listen("tcp", fmt.Sprint("127.0.0.1:", n.port.Listen))).Close()
	n.sendRuns(func(r relay.Report) bool { return len(r.Faults) == 0 }, run)
}

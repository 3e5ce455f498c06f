package control

import (
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/network/portfilter"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// emptyMachine is a machine on which all ports are free.
type emptyMachine struct{ bareMachine }

func (emptyMachine) Reserve(int, bool) (func(), error) { return func() {}, nil }
func (emptyMachine) Listener(sockets.Port) string      { return "" }
func (emptyMachine) Serves(tree.Ref) bool              { return true }

type recordingFilter struct {
	ports           []portfilter.Port
	members         []netip.Addr
	marksContainers bool
}

func (f *recordingFilter) Add(ports []portfilter.Port) { f.ports = append(f.ports, ports...) }
func (f *recordingFilter) Replace(plan portfilter.Plan) {
	f.ports, f.members, f.marksContainers = plan.Ports, plan.Members, plan.MarksContainers
}

// filterTest is a controller with its filter.
type filterTest struct {
	*Controller
	t      *testing.T
	record *recordingFilter
}

var webRef = tree.Ref{Path: "shop/web", Epoch: 1}

func newFilterTest(t *testing.T) filterTest {
	f := new(recordingFilter)
	return filterTest{New(Config{Machine: emptyMachine{}, Filter: f, Members: func() []string { return []string{"10.0.0.9:7401"} }, Relabel: func() {}}), t, f}
}

func (c filterTest) adoptWeb(ports ...tree.Port) {
	memo, _ := json.Marshal(relay.Run{Ref: webRef, Ports: ports})
	c.Adopt(string(memo), false)
}

func (c filterTest) declare(path string, port tree.Port, closesListen bool) {
	c.learnAddresses(link.Address{Path: path, Port: port, ClosesListen: closesListen, IsClosedToContainers: true})
}

func (c filterTest) learnAddresses(list ...link.Address) {
	c.Learn(&link.Down{Ports: &link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(list), List: list}}})
	c.updateFilter()
}

func (c filterTest) wantClosed(when string, want ...portfilter.Port) {
	c.t.Helper()
	if !slices.Equal(c.record.ports, want) {
		c.t.Errorf("%s, the closed ports are %v, want %v", when, c.record.ports, want)
	}
}

func TestChosenPortIsClosedWhileItsRunExists(t *testing.T) {
	c, port := newFilterTest(t), tree.Port{Name: "dns", At: 53, Publish: 53, Protocol: tree.ProtocolBoth}
	c.declare(webRef.Path, port, false)
	if _, _, _, err := c.Open(webRef, &tree.Program{Ports: []tree.Port{port}}, fence.Token{}); err != nil {
		t.Fatal(err)
	}
	c.wantClosed("before the start", portfilter.Port{Number: FirstPort + 1}, portfilter.Port{IsUDP: true, Number: FirstPort + 1})
	c.Close(webRef)
	c.updateFilter()
	c.wantClosed("after the exit")
}

func TestFixedPortOfEarlierVersionClosesAtNextApply(t *testing.T) {
	c, fixed := newFilterTest(t), tree.Port{Name: "game", At: 1, Listen: 25565}
	chosen := portfilter.Port{Number: 20001}
	c.record.ports = []portfilter.Port{{Number: 7}}
	c.adoptWeb(fixed, tree.Port{Name: "admin", At: 2, Listen: 20001})
	c.Up(webRef)
	c.updateFilter()
	c.wantClosed("while the agent knows no addresses", portfilter.Port{Number: 7})
	c.declare(webRef.Path, fixed, false)
	c.wantClosed("after the upgrade", chosen)
	c.declare(webRef.Path, fixed, true)
	c.wantClosed("after the apply", portfilter.Port{Number: 25565}, chosen)
	c.declare(webRef.Path, tree.Port{Name: "game", At: 1, Publish: 25565}, true)
	c.wantClosed("while an update publishes the number", chosen)
}

func TestPortClosesToContainersAtNextApplyOfItsTree(t *testing.T) {
	c, port := newFilterTest(t), tree.Port{Name: "http", At: 1}
	if _, _, _, err := c.Open(webRef, &tree.Program{Ports: []tree.Port{port}}, fence.Token{}); err != nil {
		t.Fatal(err)
	}
	closed := portfilter.Port{Number: FirstPort + 1}
	c.wantClosed("while the agent knows no addresses", closed)
	other := link.Address{Path: "blog/web", Port: tree.Port{At: 2}, IsClosedToContainers: true}
	c.learnAddresses(other, link.Address{Path: webRef.Path, Port: port})
	c.wantClosed("after the apply of another tree", portfilter.Port{Number: closed.Number, AdmitsContainers: true})
	c.learnAddresses(other, link.Address{Path: webRef.Path, Port: port, IsClosedToContainers: true})
	c.wantClosed("after the apply", closed)
	c.learnAddresses(other)
	c.wantClosed("while the program of a deleted tree stops", closed)
}

func TestNodeWithoutPortsMarksContainersOnlyForOtherMachines(t *testing.T) {
	program := link.Address{Path: webRef.Path, Port: tree.Port{At: 1}, IsClosedToContainers: true}
	container, earlier := program, program
	container.Inside, earlier.IsClosedToContainers = 80, false
	for name, test := range map[string]struct {
		address   link.Address
		otherNode string
		want      bool
	}{
		"a program":           {program, "10.0.0.2:7401", true},
		"on the same machine": {program, "10.0.0.1:7411", false},
		"a container":         {container, "10.0.0.2:7401", false},
		"a tree from level 8": {earlier, "10.0.0.2:7401", false},
	} {
		c := newFilterTest(t)
		c.Learn(&link.Down{Ports: &link.PortsDown{Absent: &link.Absent{Members: []string{"10.0.0.1:7401", test.otherNode}}}})
		c.learnAddresses(test.address)
		if c.record.marksContainers != test.want {
			t.Errorf("%s: MarksContainers is %v", name, c.record.marksContainers)
		}
	}
}

func TestPortThatAnotherChildPublishesOpensOnlyIfThatIsSafe(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	c, number := newFilterTest(t), listener.Addr().(*net.TCPAddr).Port
	c.adoptWeb(tree.Port{Listen: number}, tree.Port{Listen: 1})
	c.declare("other/game", tree.Port{At: 2, Publish: number}, false)
	c.wantClosed("if the program listens on loopback", portfilter.Port{Number: 1})
	c.declare("other/game", tree.Port{At: 2, Publish: 1}, false)
	c.wantClosed("if it does not", portfilter.Port{Number: uint16(number)}, portfilter.Port{Number: 1})
}

func TestMembersComeFromLeaderIfItNamesThem(t *testing.T) {
	c := newFilterTest(t)
	c.declare(webRef.Path, tree.Port{At: 1}, false)
	for _, step := range []struct {
		fromLeader []string
		want       string
	}{{nil, "[10.0.0.9]"}, {[]string{"10.0.0.1:7401", "[2001:db8::2]:7401"}, "[10.0.0.1 2001:db8::2]"}, {nil, "[10.0.0.9]"}} {
		c.Learn(&link.Down{Ports: &link.PortsDown{Absent: &link.Absent{Members: step.fromLeader}}})
		c.refreshOwnMembers()
		c.updateFilter()
		if got := fmt.Sprint(c.record.members); got != step.want {
			t.Errorf("with %v from the leader, the members are %s, want %s", step.fromLeader, got, step.want)
		}
	}
}

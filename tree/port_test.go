package tree

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// checkNames fails the test unless valid accepts all names in accepted, and none in refused.
func checkNames(t *testing.T, valid func(string) bool, accepted, refused []string) {
	t.Helper()
	for _, name := range accepted {
		if !valid(name) {
			t.Errorf("%q is refused", name)
		}
	}
	for _, name := range refused {
		if valid(name) {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestValidPortName(t *testing.T) {
	checkNames(t, ValidPortName, []string{"a", "9", "Web-2_x", strings.Repeat("x", 32)}, []string{"", "a.b", "a b", strings.Repeat("x", 33)})
}

func TestValidVariable(t *testing.T) {
	checkNames(t, ValidVariable, []string{"A", "_", "A9", "db_url", "SELFWARE"}, []string{"", "0A", "9A", "A-B", "A.B", "A B", "SELFWARE_NODE"})
}

func TestValidLoopback(t *testing.T) {
	checkNames(t, ValidLoopback, []string{"127.0.0.1", "127.10.0.255", "127.255.255.254"}, []string{
		"", "localhost", "::1", "10.0.0.1", "127.0.0.0", "127.255.255.255", "127.0.1", "127.0.0.0.1", "127.0.0.256", "127.0.0.01", "127.0.0.+1", "127.0..1",
	})
}

func TestValidUse(t *testing.T) {
	checkNames(t, ValidUse, []string{"shop/db", "shop/db/1", "shop/db:sql"}, []string{"", "shop/", "/db", "shop/d b", "shop/db:", "shop/db:a.b", ":sql"})
}

// TestValidatePortSettings tries each limit of a port from both sides.
func TestValidatePortSettings(t *testing.T) {
	for _, c := range []struct {
		port     Port
		replicas int
		eachNode bool
		valid    bool
	}{
		{port: Port{At: 1}, valid: true},
		{port: Port{At: 0}},
		{port: Port{At: MaxPort, Publish: MaxPort, Listen: MaxPort}, valid: true},
		{port: Port{At: MaxPort + 1}},
		{port: Port{At: 1, Publish: MaxPort + 1}},
		{port: Port{At: 1, Publish: -1}},
		{port: Port{At: 1, Listen: MaxPort + 1}},
		{port: Port{At: 1, Listen: -1}},
		{port: Port{At: 1, Hold: MaxHold}, valid: true},
		{port: Port{At: 1, Hold: MaxHold + 1}},
		{port: Port{At: 1, Hold: -1}},
		{port: Port{At: 1, IP: "127.0.0.2"}, valid: true},
		{port: Port{At: 1, IP: "10.0.0.2"}},
		{port: Port{At: 1, Protocol: ProtocolUDP}, valid: true},
		{port: Port{At: 1, Protocol: ProtocolBoth}, valid: true},
		{port: Port{At: 1, Protocol: "sctp"}},
		{port: Port{At: 1, Proxy: true}, valid: true},
		{port: Port{At: 1, Proxy: true, Protocol: ProtocolUDP}},
		// With Each, the port of the last instance must exist too.
		{port: Port{At: MaxPort}, replicas: 3, valid: true},
		{port: Port{At: MaxPort, Each: true}, valid: true},
		{port: Port{At: MaxPort + 1, Each: true}},
		{port: Port{At: MaxPort - 2, Publish: MaxPort - 2, Each: true}, replicas: 3, valid: true},
		{port: Port{At: MaxPort - 1, Each: true}, replicas: 3},
		{port: Port{At: 1, Publish: MaxPort - 1, Each: true}, replicas: 3},
		{port: Port{At: 1}, eachNode: true, valid: true},
		{port: Port{At: 1, Each: true}, eachNode: true},
	} {
		want := `shop/a: the settings of its port "web" are out of range`
		if c.valid {
			want = ""
		}
		c.port.Name = "web"
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			checkWorker(t, want, func(w *ChildSpec) {
				w.Program.Ports, w.Replicas, w.EachNode = []Port{c.port}, c.replicas, c.eachNode
			})
		})
	}
}

// TestValidatePortsAndUses checks the number of ports and uses, and the variables that they make.
func TestValidatePortsAndUses(t *testing.T) {
	ports := func(n int) (all []Port) {
		for i := range n {
			all = append(all, Port{Name: fmt.Sprint("p", i), At: 1000 + i})
		}
		return all
	}
	uses := func(n int) map[string]string {
		all := make(map[string]string)
		for i := range n {
			all[fmt.Sprint("DB", i)] = "shop/db"
		}
		return all
	}
	const tooMany, badNames = "shop/a: a child has at most 32 ports, and uses at most 64", "shop/a: each name in ports and uses"
	for name, c := range map[string]struct {
		ports []Port
		uses  map[string]string
		want  string
	}{
		"at both limits":               {ports(MaxPorts), uses(MaxUses), ""},
		"too many ports":               {ports(MaxPorts + 1), nil, tooMany},
		"too many uses":                {nil, uses(MaxUses + 1), tooMany},
		"two ports with one variable":  {[]Port{{Name: "a-b", At: 1}, {Name: "c", At: 2}, {Name: "A_B", At: 3}}, nil, badNames},
		"a use named PORT with a port": {ports(1), map[string]string{"PORT": "shop/db"}, badNames},
		"a use named PORT alone":       {nil, map[string]string{"PORT": "shop/db"}, ""},
		"a bad variable":               {nil, map[string]string{"1DB": "shop/db"}, badNames},
		"a bad path":                   {nil, map[string]string{"DB": "shop//db"}, badNames},
		"a long port name":             {[]Port{{Name: strings.Repeat("x", 33), At: 1}}, nil, "the settings of its port"},
	} {
		t.Run(name, func(t *testing.T) {
			checkWorker(t, c.want, func(w *ChildSpec) { w.Program.Ports, w.Program.Uses = c.ports, c.uses })
		})
	}
}

// TestPortsOfProgram checks the lists that placement and the runner derive from ports and uses.
func TestPortsOfProgram(t *testing.T) {
	p := &Program{
		Ports: []Port{
			{Name: "web", Listen: 80}, {Name: "my-admin"}, {Name: "dns", Listen: 53, Protocol: ProtocolBoth}, {Name: "log", Listen: 1, Protocol: ProtocolUDP},
		},
		Uses: map[string]string{"DB": "shop/db", "CACHE": "shop/redis:main", "ALSO_DB": "shop/db"},
	}
	for _, c := range []struct{ got, want []string }{
		{p.Listens(), []string{"80/tcp", "53/tcp", "53/udp", "1/udp"}},
		{p.Used(), []string{"shop/db", "shop/redis:main"}},
		{p.Variables(), []string{"PORT", "PORT_WEB", "PORT_MY_ADMIN", "PORT_DNS", "PORT_LOG", "ALSO_DB", "CACHE", "DB"}},
		{new(Program).Variables(), nil},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestDefaultHold(t *testing.T) {
	if lan, wan := DefaultHold("lan"), DefaultHold("wan"); lan != 15*time.Second || wan != 45*time.Second || DefaultHold("cloud") != wan {
		t.Errorf("lan: %v, wan: %v", lan, wan)
	}
}

func TestPortWithoutAt(t *testing.T) {
	container := &ChildSpec{Program: &Program{Container: new(Container)}}
	for _, c := range []struct {
		port    Port
		address string
		level   int
		valid   bool
	}{
		{Port{Inside: 1}, ":1", 3, true},
		{Port{Inside: 1, IP: "127.0.0.2"}, ":1", 3, false},
		{Port{Inside: 80, At: 1}, "127.0.0.1:1", 0, true},
		{Port{Inside: 80, At: -1}, "127.0.0.1:-1", 0, false},
		{Port{}, "127.0.0.1:0", 0, false},
	} {
		c.port.Name = "http"
		if address, need, valid := c.port.HostPort(), c.port.NeedsLevel(), c.port.isValidFor(container); address != c.address || need.Level != c.level || valid != c.valid {
			t.Errorf("%+v: got %s, level %d, valid: %v", c, address, need.Level, valid)
		}
	}
}

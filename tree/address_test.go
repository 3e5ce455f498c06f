package tree

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

// workerWithPorts returns a single worker that has these ports.
func workerWithPorts(id string, ports ...Port) ChildSpec {
	return ChildSpec{ID: id, Program: &Program{Argv: []string{id}, Ports: ports}}
}

// TestAddresses checks that a port has one address, or one for each possible instance if it sets Each.
func TestAddresses(t *testing.T) {
	db := workerWithPorts("db", Port{Name: "sql", At: 5432}, Port{Name: "peer", At: 7000, Publish: 8000, Each: true})
	db.Replicas = 2
	pool := workerWithPorts("pool", Port{Name: "rpc", At: 9000, Each: true})
	pool.Pool = &Pool{Size: 1, Max: 2}
	dns := workerWithPorts("dns", Port{Name: "dns", IP: "127.0.0.53", At: 53})
	dns.EachNode = true
	s := Spec{Name: "shop", Children: []ChildSpec{
		workerWithPorts("single", Port{Name: "web", At: 80, Each: true}),
		workerWithPorts("none"),
		{ID: "data", Supervisor: &SupervisorSpec{}, Children: []ChildSpec{db, pool}},
		dns,
	}}
	var got []string
	for _, a := range s.Addresses() {
		got = append(got, fmt.Sprint(a.ID(), " ", a.HostPort(), " ", a.Publish, " ", a.EachNode))
	}
	want := []string{
		"shop/single:web 127.0.0.1:80 0 false",
		"shop/data/db:sql 127.0.0.1:5432 0 false",
		"shop/data/db/1:peer 127.0.0.1:7000 8000 false",
		"shop/data/db/2:peer 127.0.0.1:7001 8001 false",
		"shop/data/pool/1:rpc 127.0.0.1:9000 0 false",
		"shop/data/pool/2:rpc 127.0.0.1:9001 0 false",
		"shop/dns:dns 127.0.0.53:53 0 true",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestAddressesStopAfterLimit checks that a list that is too long has one address more than the limit.
// That is enough for the caller to refuse the tree.
func TestAddressesStopAfterLimit(t *testing.T) {
	single := workerWithPorts("single", Port{Name: "web", At: 80})
	instances := workerWithPorts("many", Port{Name: "rpc", At: 1000, Each: true})
	instances.Replicas = 2 * MaxAddresses
	for _, children := range [][]ChildSpec{{instances}, slices.Repeat([]ChildSpec{single}, 2*MaxAddresses)} {
		s := Spec{Name: "shop", Children: children}
		if got := len(s.Addresses()); got != MaxAddresses+1 {
			t.Errorf("%d children: %d addresses", len(children), got)
		}
	}
}

// TestEachNodeHasNoNumberedAddresses checks a combination that Validate refuses. The instances of such a
// child have the names of nodes, so no address may lead to an instance "1".
func TestEachNodeHasNoNumberedAddresses(t *testing.T) {
	c := workerWithPorts("dns", Port{Name: "dns", At: 53, Each: true})
	c.EachNode = true
	if got := c.Addresses("shop/dns"); len(got) > 0 {
		t.Errorf("got %+v", got)
	}
}

func TestAddressServes(t *testing.T) {
	a := &Address{Path: "shop/db"}
	checkNames(t, a.Serves, []string{"shop/db", "shop/db/1"}, []string{"", "shop", "shop/db2", "shop/db2/1", "shop/web"})
}

func TestFindAddress(t *testing.T) {
	all := []Address{{Path: "shop/web", Name: "http"}, {Path: "shop/db", Name: "sql"}, {Path: "shop/db", Name: "admin"}}
	for use, want := range map[string]*Address{
		"shop/db": &all[1], "shop/db:sql": &all[1], "shop/db:admin": &all[2], "shop/db:http": nil, "shop/db:": nil, "shop": nil,
	} {
		if got := FindAddress(all, use); got != want {
			t.Errorf("%q: got %+v, want %+v", use, got, want)
		}
	}
}

// TestClaim checks which two ports can share a number, whichever is claimed first.
func TestClaim(t *testing.T) {
	const otherIP = "127.0.0.2"
	for _, c := range []struct {
		a, b     Port
		conflict int // the number, or 0
	}{
		{Port{At: 1}, Port{At: 1}, 1},
		{Port{At: 80}, Port{At: 81}, 0},
		{Port{At: 80}, Port{At: 80, IP: Localhost}, 80},
		{Port{At: 80}, Port{At: 80, IP: otherIP}, 0},
		{Port{At: 80}, Port{At: 80, Protocol: ProtocolUDP}, 0},
		{Port{At: 80}, Port{At: 80, Protocol: ProtocolBoth}, 80},
		{Port{At: 80, Protocol: ProtocolUDP}, Port{At: 80, Protocol: ProtocolUDP}, 80},
		{Port{At: 80}, Port{At: 81, Listen: 80}, 80},
		{Port{At: 80, IP: otherIP}, Port{At: 81, Listen: 80}, 0},
		{Port{At: 80}, Port{At: 81, Publish: 80}, 80},
		{Port{At: 80, Listen: 90}, Port{At: 81, Listen: 90}, 0},
		{Port{At: 80, Listen: 90}, Port{At: 81, Publish: 90}, 90},
		{Port{At: 80, Publish: 90}, Port{At: 81, Publish: 90}, 90},
		{Port{At: 80, Publish: 90}, Port{At: 80, Publish: 90}, 80}, // the first conflict is reported
	} {
		for _, pair := range [][2]Port{{c.a, c.b}, {c.b, c.a}} {
			numbers, first := Numbers{}, &Address{Port: pair[0]}
			numbers.Claim(first)
			number, owner := numbers.Claim(&Address{Port: pair[1]})
			if number != c.conflict || (owner == first) != (c.conflict != 0) {
				t.Errorf("%+v: conflict on %d with %+v, want %d", pair, number, owner, c.conflict)
			}
		}
	}
	if number, _ := (Numbers{}).Claim(&Address{At: 80, Publish: 80}); number != 0 {
		t.Error("a port cannot be published under its own number")
	}
}

func TestPortLabels(t *testing.T) {
	taken, unpublished := TakenLabel+"shop/db:sql", UnpublishedLabel+"shop/db:sql"
	for _, label := range []string{taken, unpublished} {
		if id, ok := LabelAddress(label); !ok || id != "shop/db:sql" {
			t.Errorf("%s: %q, %v", label, id, ok)
		}
	}
	labels := map[string]string{taken: "in use", unpublished: "in use", "disk": "ssd"}
	if got := WithoutPortLabels(labels); !maps.Equal(got, map[string]string{"disk": "ssd"}) || len(labels) != 3 {
		t.Errorf("got %v, and the original is now %v", got, labels)
	}
	if got := WithoutPortLabels(map[string]string{taken: "in use"}); got != nil {
		t.Errorf("got %#v, want nil", got)
	}
}

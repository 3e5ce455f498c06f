package agent

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

func TestContainerGetsItsMountsAndVolumes(t *testing.T) {
	program := &tree.Program{Volumes: []tree.Volume{{Path: "/data"}}, Container: &tree.Container{
		Entrypoint: new(tree.Only),
		Mounts: []tree.Mount{
			{Path: "/etc/app.conf", Files: tree.Files{Digest: "b"}, File: "app.conf"},
			{Path: "/media", Host: "/srv/media"},
			{Path: "/www", Files: tree.Files{Digest: "a"}},
		},
	}}
	folders := &claim.Folders{
		Mounts:  []claim.Mount{{Digest: "a", Path: "/store/a"}, {Digest: "b", Path: "/store/b"}},
		Volumes: []claim.Volume{{Path: "/store/data"}},
	}
	want := []oci.Mount{
		{Source: "/store/b/app.conf", Path: "/etc/app.conf", ReadOnly: true},
		{Source: "/srv/media", Path: "/media", OfMachine: true},
		{Source: "/store/a", Path: "/www", ReadOnly: true},
		{Source: "/store/data", Path: "/data", IsVolume: true},
	}
	if got := containerOf(program, folders); !slices.Equal(got.Mounts, want) || !got.SetsEntrypoint {
		t.Errorf("got %+v, want an empty entry point and the mounts %+v", got, want)
	}
	if got := containerOf(program, nil); !slices.Equal(got.Mounts, want[1:2]) {
		t.Errorf("without folders: got %+v", got.Mounts)
	}
	if got := containerOf(new(tree.Program), folders); got != nil {
		t.Errorf("a program without an image has the container %+v", got)
	}
}

func TestHostNameOfContainer(t *testing.T) {
	long := strings.Repeat("x", 64)
	for _, tc := range []struct {
		path, instance, wantIP, wantName string
		hostNetwork                      bool
	}{
		{"shop/web", "", "169.254.1.3", "web", false},
		{"shop/web/2", "2", "127.0.0.1", "web-2", true},
		{"shop/" + long + "/2", "2", "169.254.1.3", long, false},
	} {
		name, hosts := hostsOf(tc.path, &order{instance: tc.instance, program: &tree.Program{Container: &tree.Container{HostNetwork: tc.hostNetwork}}}, nil, nil)
		if name != tc.wantName || !strings.Contains(hosts, tc.wantIP+"\t"+name+"\n") {
			t.Errorf("%+v: got the name %q and\n%s", tc, name, hosts)
		}
	}
}

func TestOwnNamesAndTheMachine(t *testing.T) {
	const own, service, machine = "169.254.1.3\t", "198.18.0.7\t", "198.19.255.253\t"
	services := netns.Services{"shop/mq": netip.MustParseAddr("198.18.0.7")}
	program := &tree.Program{Container: &tree.Container{Hostname: "rabbit.test", Hosts: map[string]string{"broker": "shop/mq", "gate": tree.HostGateway}}}
	for onlyReplica, child := range map[bool]string{true: own, false: service} {
		name, hosts := hostsOf("shop/mq/2", &order{instance: "2", onlyReplica: onlyReplica, program: program}, services, nil)
		for _, line := range []string{own + "rabbit.test", own + "rabbit", own + "mq-2", child + "mq", child + "broker", machine + "gate", machine + machineHostName} {
			if name != "rabbit.test" || !strings.Contains(hosts, line+"\n") {
				t.Errorf("only replica %v: want %q, got the name %q and\n%s", onlyReplica, line, name, hosts)
			}
		}
	}
}

// hostsTable records the changes of /etc/hosts.
type hostsTable struct {
	Processes
	hosts map[tree.Ref]string
}

func (h hostsTable) SetHosts(ref tree.Ref, text string) { h.hosts[ref] = text }

type fixedServices struct {
	Ports
	services netns.Services
}

func (f fixedServices) Services() netns.Services { return f.services }
func (fixedServices) Networks() netmap.Networks  { return nil }

func TestRunningContainersGetNewNames(t *testing.T) {
	hosts := make(map[tree.Ref]string)
	services := netns.Services{"shop/db": netip.MustParseAddr("198.18.0.1")}
	a := &Agent{table: newTable(), cfg: Config{Runner: hostsTable{hosts: hosts}, Ports: fixedServices{services: services}}}
	image, running := &tree.Program{Container: new(tree.Container)}, []life{{epoch: 1}}
	a.table.getOrAddEntry("shop/web").child = child{orders: []order{{epoch: 1, program: image}, {epoch: 2, program: image}}, lives: running}
	a.table.getOrAddEntry("shop/plain").child = child{orders: []order{{epoch: 1, program: new(tree.Program)}}, lives: running}
	a.updateHosts()
	if len(hosts) != 1 || !strings.Contains(hosts[tree.Ref{Path: "shop/web", Epoch: 1}], "198.18.0.1\tdb\n") {
		t.Fatalf("want the database in the hosts of only the running container, got %v", hosts)
	}
	clear(hosts)
	a.updateHosts()
	if len(hosts) > 0 {
		t.Errorf("no name has changed, but the hosts were written again: %v", hosts)
	}
}

func (fixedServices) PrepareContainer(string, *tree.Container) bool { return true }

package daemontest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// visitor is the address of the test on the network of a site.
const visitor = "192.0.2.254"

// sources is the operator's folder, with a copy of examples/ and with bin/shopd. The nodes cannot see into it.
const sources = "/srv/sources"

// site is three nodes on a bridge. Each has its own loopback, /run, data folders and store. They share the rest
// of /srv.
type site struct {
	*lab.Cluster
	stores string // has a store for each node; it is on a disk, because volumes are refused on tmpfs
	siteOptions
}

type siteOptions struct {
	profile string // "" for the default
	// prepareMachine is called whenever a machine has got its network, before its node starts. It may be nil.
	prepareMachine func(*site, *lab.Node)
}

// nodeScript is the script that runs a node on its machine. Its arguments: name, folder, binary.
const nodeScript = `#!/bin/sh
cd %[2]s
exec nsenter --net=/run/netns/%[1]s unshare --mount --ipc sh -ec '
	mount -t tmpfs -o mode=755 tmpfs /run; mount -t tmpfs tmpfs /dev/shm
	for d in redis etcd nginx; do
		[ -d /var/lib/$d ] || continue
		mkdir -p $d; chown --reference /var/lib/$d $d; mount --bind $d /var/lib/$d
	done
	[ ! -e resolv.conf ] || mount --bind resolv.conf /etc/resolv.conf
	mount -t tmpfs tmpfs ` + sources + `
	HOME=$PWD exec "$@"' sh %[3]q "$@"
`

func newSite(t *testing.T) *site { return newSiteWith(t, "", siteOptions{}) }

// newSiteWith is newSite with a folder in which the nodes' logs are kept, and with options.
func newSiteWith(t *testing.T, logs string, options siteOptions) *site {
	s := &site{Cluster: lab.NewCluster(t, lab.Config{Bin: os.Getenv(binaryVar), Nodes: 3, Logs: logs}), siteOptions: options}
	s.stores = s.sh("d=$(mktemp -d /var/tmp/selfware-stores-XXXXXX); chmod 755 $d; echo $d")
	// Without a MAC address of its own, the bridge borrows one from a machine, and changes it when that machine goes.
	s.sh("mount -t tmpfs -o mode=755 tmpfs /srv; ip link add lan address 02:00:00:00:00:fe up type bridge; ip address add " + visitor + "/24 dev lan")
	t.Cleanup(s.end)
	s.sh(fmt.Sprintf("mkdir %s; cp -r examples %[1]s; ln -s %q %[1]s/bin", sources, filepath.Dir(s.Bin)))
	for i, n := range s.Nodes {
		home := "/srv/" + n.Name
		n.IP, n.Bin, n.Dir = fmt.Sprint("192.0.2.", i+1), home+"/boot", home+"/data"
		s.sh(fmt.Sprintf("mkdir -p %s/examples; cp -r examples/front %[1]s/examples", home)) // the proxies read their files there
		if err := os.WriteFile(n.Bin, fmt.Appendf(nil, nodeScript, n.Name, home, s.Bin), 0o755); err != nil {
			t.Fatal(err)
		}
		s.connect(n)
	}
	s.formCluster()
	return s
}

// connect gives a machine a new network namespace, with a link to the bridge.
func (s *site) connect(n *lab.Node) {
	s.T.Helper()
	s.addToNetwork(n.Name, n.IP)
	if s.prepareMachine != nil {
		s.prepareMachine(s, n)
	}
}

// addToNetwork creates a named network namespace that has an address on the bridge.
func (s *site) addToNetwork(name, ip string) {
	s.T.Helper()
	s.sh(fmt.Sprintf(`n=%s; ip netns add $n; ip link add $n up master lan type veth peer name eth0 netns $n
		ip -n $n address add %s/24 dev eth0; ip -n $n link set eth0 up; ip -n $n link set lo up`, name, ip))
}

// formCluster starts all nodes, which have no data dirs yet, as a new cluster.
func (s *site) formCluster() {
	s.T.Helper()
	for i, n := range s.Nodes {
		how := "init"
		if i > 0 {
			how = "join " + s.Nodes[0].IP + " --token " + s.sh("sw token")
		}
		how += " --profile " + cmp.Or(s.profile, "lan")
		s.sh(fmt.Sprintf("on %s %q %s --data %q --name %[1]s --bind 0.0.0.0 --advertise %[5]s --store %[6]s/%[1]s --no-run",
			n.Name, s.Bin, how, n.Dir, n.IP, s.stores))
		s.Start(n)
		s.expect("sw nodes | grep -c alive", fmt.Sprint(i+1))
	}
	s.until(func() string { return lab.MissingVoters(s.status(), len(s.Nodes)) })
}

// cutPower takes a machine's link down, kills all its processes, and removes its network with all sockets.
func (s *site) cutPower(n *lab.Node) {
	s.T.Helper()
	// All processes stop before any dies, so that none can react to the death of another.
	s.sh(fmt.Sprintf("ip link set %s down; kill -STOP $(ip netns pids %[1]s) || true", n.Name))
	s.expect(fmt.Sprintf(`pids=$(ip netns pids %s); [ -z "$pids" ] && echo none || kill -KILL $pids`, n.Name), "none")
	s.WaitForExit(n)
	s.sh(fmt.Sprintf("ip link del %s; ip netns del %[1]s", n.Name))
}

func (s *site) end() {
	if s.T.Failed() {
		out, _ := s.try("sw tree; sw ports; sw events | tail -n 20; for t in $(cat /srv/trees); do sw logs -n 30 $t; done")
		s.T.Log(out)
	}
	for _, n := range s.Nodes {
		if n.IsRunning() {
			s.Stop(n)
		}
	}
	s.sh("for n in $(ls /run/netns); do ip link del $n; ip netns del $n; done; ip link del lan; umount -l /srv; rm -r " + s.stores)
}

// try runs a script in the checkout. In it "on NODE" runs a command in the network of a node, sw is the
// command for a node that runs, and get fetches a URL.
func (s *site) try(script string) (string, error) {
	asked := s.Nodes[0]
	if !asked.IsRunning() {
		asked = s.Nodes[1]
	}
	prelude := fmt.Sprintf(`on() { at=$1; shift; nsenter --net=/run/netns/$at "$@"; }; sw() { on %s %q --data %q "$@"; }
		get() { curl -fsS -m 20 --connect-timeout 5 "$@"; }; `, asked.Name, s.Bin, asked.Dir)
	cmd := exec.Command("sh", "-ec", prelude+script)
	cmd.Dir, cmd.Env = lab.Root(), []string{"PATH=" + os.Getenv("PATH"), lab.ShortWait}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (s *site) sh(script string) string {
	s.T.Helper()
	out, err := s.try(script)
	if err != nil {
		s.T.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// until waits until nothing is missing.
func (s *site) until(missing func() string) {
	s.T.Helper()
	poll.Wait(s.T, "the site", missing)
}

// expect waits until a script prints a text.
func (s *site) expect(script, want string) {
	s.T.Helper()
	s.until(func() string {
		if out, err := s.try(script); err != nil || !strings.Contains(out, want) {
			return fmt.Sprintf("%s: want %q, got %v\n%s", script, want, err, out)
		}
		return ""
	})
}

// apply applies a file of examples/, whose tree has the name of the file.
func (s *site) apply(example string) {
	s.T.Helper()
	s.sh("basename " + example + " >> /srv/trees; sw apply --wait --timeout 1m " + sources + "/examples/" + example + ".yaml")
}

func (s *site) status() (st apitype.Status) {
	s.T.Helper()
	if err := json.Unmarshal([]byte(s.sh("sw status --json")), &st); err != nil {
		s.T.Fatal(err)
	}
	return st
}

// find returns the node and the process of a child.
func (s *site) find(path string) (node *lab.Node, pid int) {
	s.T.Helper()
	for _, t := range s.status().Trees {
		for _, c := range t.Children {
			for _, n := range s.Nodes {
				if c.Path == path && c.Node == n.Name && c.PID > 0 {
					return n, c.PID
				}
			}
		}
	}
	s.T.Fatalf("%s runs nowhere", path)
	return nil, 0
}

// other returns the name of another node.
func (s *site) other(n *lab.Node) string {
	if n == s.Nodes[0] {
		return s.Nodes[1].Name
	}
	return s.Nodes[0].Name
}

package nettest

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// The main thread must never enter another network, because /proc/self shows the namespace of that thread.
func init() { runtime.LockOSThread() }

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == witnessWord {
		runWitness(os.Args[2:])
	}
	lab.Main(m)
}

const (
	lanPrefix = "198.51.100."
	// siteVariable is set for the process that runs one test. It names the binary of the nodes.
	siteVariable = "SELFWARE_SITE_BIN"
)

// visitor is the test's own network.
var visitor = host{name: "the visitor", namespace: "/proc/self/ns/net", addr: lanPrefix + "254"}

// site is a cluster whose nodes have a network namespace each.
type site struct {
	*lab.Cluster
	// program is the binary of the nodes. Cluster.Bin is a script that runs it on the machine that --data names.
	program string
	// shared is a folder that the containers of the witness have as /shared.
	shared      string
	witnessKeys string
}

// needSuite skips the test unless "make test-network" runs it.
func needSuite(t *testing.T) {
	t.Helper()
	need.Lab(t, "test-network")
}

// buildWithBug returns a binary that has the seeded bug which the environment names.
var buildWithBug = sync.OnceValues(func() (string, error) {
	program := lab.SharedFile("with-bug")
	overlay, err := bug.Overlay(lab.Root(), filepath.Dir(program))
	if err != nil {
		return "", err
	}
	flags, err := bug.LinkerFlags(os.Getenv(bug.Variable))
	if err != nil {
		return "", err
	}
	return program, lab.Build(lab.Root(), program, "-overlay", overlay, "-ldflags", flags)
})

// runOnSite runs the calling test again in namespaces of its own. There it calls test with a cluster that runs.
func runOnSite(t *testing.T, nodes int, test func(*site)) {
	runOnMachines(t, lab.Config{Nodes: nodes}, func(s *site) {
		s.Form(nodes)
		test(s)
	})
}

// runOnMachines is like runOnSite, but no node has started yet.
func runOnMachines(t *testing.T, cfg lab.Config, test func(*site)) {
	if program := os.Getenv(siteVariable); program != "" {
		test(newSite(t, program, cfg))
		return
	}
	imagetest.NeedContainers(t)
	need.Program(t, "nsenter", "nft", "wireguard-go")
	t.Parallel()
	program := lab.Binary(t)
	if os.Getenv(bug.Variable) != "" {
		var err error
		program, err = buildWithBug()
		check(t, err)
	}
	imagetest.RerunInNamespaces(t, t.Name(), siteVariable+"="+program)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const enterMachine = `#!/bin/sh
for word; do
	[ "$previous" != --data ] || dir=$word
	previous=$word
done
exec nsenter --net="$dir.net" %q "$@"
`

func newSite(t *testing.T, program string, cfg lab.Config) *site {
	imagetest.NeedOwnNetwork(t)
	imagetest.LetContainersPass(t)
	dir := t.TempDir()
	check(t, os.WriteFile(dir+"/enter-machine", fmt.Appendf(nil, enterMachine, program), 0o755))
	cfg.Bin = dir + "/enter-machine"
	s := &site{Cluster: lab.NewCluster(t, cfg), program: program, shared: t.TempDir()}
	// The machines have no name server, so other names than those of the cluster fail at once.
	s.runShell(visitor, fmt.Sprintf(`echo nameserver 127.0.0.1 >%[1]s/resolv.conf; mount --bind %[1]s/resolv.conf /etc/resolv.conf
		chmod 777 %s; ip link add lan up type bridge; ip address add %s/24 dev lan`, dir, s.shared, visitor.addr))
	for i, n := range s.Nodes {
		n.IP = fmt.Sprint(lanPrefix, i+1)
		check(t, os.Symlink(s.addHost(visitor, n.Name, n.IP).namespace, n.Dir+".net"))
		s.runShell(visitor, "ip link set "+n.Name+" master lan")
	}
	// Package lab asks the API without a credential, so it must be root on the node's own machine.
	http.DefaultTransport = &http.Transport{DialContext: func(_ context.Context, network, address string) (net.Conn, error) {
		ip, _, _ := net.SplitHostPort(address)
		return machineOf(s.Node("n"+strings.TrimPrefix(ip, lanPrefix))).dial(network, address)
	}}
	return s
}

// addHost creates a network namespace with a link to a neighbor, on which that link has the given name. The gateway of the
// new host has the number 254.
func (s *site) addHost(neighbor host, name, addr string) host {
	namespace, err := netns.CreateNetwork()
	check(s.T, err)
	s.T.Cleanup(func() { namespace.Close() })
	h := host{name: name, namespace: fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), namespace.Fd()), addr: addr}
	s.runShell(neighbor, fmt.Sprintf("ip link add %s up type veth peer name eth0 netns %s", name, h.namespace))
	// A new namespace inherits forwarding from the real machine.
	s.runShell(h, fmt.Sprintf(`echo 0 >/proc/sys/net/ipv4/ip_forward; ip link set lo up; ip link set eth0 addrgenmode none up
		ip address add %s/24 dev eth0; ip route add default via %s254`, addr, addr[:strings.LastIndexByte(addr, '.')+1]))
	return h
}

func machineOf(n *lab.Node) host {
	return host{name: "the machine " + n.Name, namespace: n.Dir + ".net", addr: n.IP}
}

// runShell runs a script in the network of a host, and returns its output.
func (s *site) runShell(h host, script string) string {
	s.T.Helper()
	output, err := exec.Command("nsenter", "--net="+h.namespace, "sh", "-ec", script).CombinedOutput()
	if err != nil {
		s.T.Fatalf("on %s: %s: %v\n%s", h.name, script, err, output)
	}
	return strings.TrimSpace(string(output))
}

// operate runs a command on the first node.
func (s *site) operate(args ...string) string {
	s.T.Helper()
	return s.CLI(append([]string{args[0], "--data", s.Nodes[0].Dir}, args[1:]...)...)
}

// applyWitnesses applies a tree of edition 2, and waits until its children run. See formatWitnesses.
func (s *site) applyWitnesses(name string, children ...string) {
	s.T.Helper()
	s.Submit(s.formatWitnesses(name, children...))
	s.waitUntilRunning(name)
}

// formatWitnesses returns a tree file. Each child is given by its keys, and runs the witness unless it has the key run.
func (s *site) formatWitnesses(name string, children ...string) string {
	if s.witnessKeys == "" {
		self, _ := os.Executable()
		witness := filepath.Join(s.T.TempDir(), "witness")
		check(s.T, lab.CopyProgram(self, witness))
		mounts := fmt.Sprintf("/witness: {host: %q, read_only: true}, /shared: {host: %q}", witness, s.shared)
		folders, _ := filepath.Glob("/lib*") // the test binary may be linked dynamically
		for _, folder := range folders {
			mounts += fmt.Sprintf(", %s: {host: %[1]s, read_only: true}", folder)
		}
		archive := imagetest.Tiny(s.T, imagetest.Options{}).Archive(s.T, "example.com/witness:1")
		s.witnessKeys = fmt.Sprintf("image: %q, mounts: {%s}, env: MARK, grace: 1s", "docker-archive:"+archive, mounts)
	}
	text := "edition: 2\nname: " + name + "\nchildren:\n"
	for _, keys := range children {
		if !strings.Contains(keys, "run:") {
			keys += fmt.Sprintf(", run: /witness %s %d %d", witnessWord, declaredPort, undeclaredPort)
		}
		text += "  - {" + keys + ", " + s.witnessKeys + "}\n"
	}
	return text
}

// waitUntilRunning waits until all workers of a tree run on nodes that run.
func (s *site) waitUntilRunning(treeName string) {
	s.T.Helper()
	s.Wait("the tree "+treeName, func(status apitype.Status) string {
		missing := "it has no workers"
		for path, child := range lab.Workers(status) {
			if !strings.HasPrefix(path, treeName+"/") {
				continue
			}
			if child.Status != "running" || child.PID == 0 || !s.Node(child.Node).IsRunning() {
				return fmt.Sprintf("%s is %s on %q: %s", path, child.Status, child.Node, child.Reason)
			}
			missing = ""
		}
		return missing
	})
}

// findContainer waits until a child has a process, and returns its network.
func (s *site) findContainer(path string) (h host) {
	s.T.Helper()
	s.Wait("the container of "+path, func(apitype.Status) string {
		for _, p := range s.Processes() {
			if p.Path != path {
				continue
			}
			h = host{name: path, namespace: fmt.Sprintf("/proc/%d/ns/net", p.PID), node: p.Node}
			if h.addr = h.findAddress("eth0"); h.addr != "" {
				return ""
			}
		}
		return "it has no process"
	})
	return h
}

// moveChild moves a child, and waits until it has a process on the other node only.
func (s *site) moveChild(path, node string) {
	s.T.Helper()
	s.operate("move", path, "--to", node, "--timeout", "0")
	s.Wait("the move of "+path, func(apitype.Status) string {
		if now := s.findContainer(path).node; now != node {
			return "it is on " + now
		}
		return ""
	})
}

package e2e

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// edgeTree has a child for the worker node, and one for the others.
const edgeTree = `name: canarytree
update: none
children:
  - id: edge
    run: [sh, -c, 'echo canaryline $(wc -c <$CREDENTIALS_DIRECTORY/key); exec sleep 100000']
    needs: {zone: dmz}
    secrets: {key: canarytree/key}
    env: MARK
  - {id: core, run: sleep 100000, nodes: [n2], env: MARK}
`

// edgeTreeWithFiles returns edgeTree with a shipped file, without which the child for the worker node cannot start.
func edgeTreeWithFiles(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "env")
	if err := os.WriteFile(file, []byte("SHIPPED=canaryfile\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return strings.Replace(edgeTree, "    needs:", fmt.Sprintf("    files: %q\n    env_file: env\n    needs:", file), 1)
}

// piped runs a command with standard input and variables, and returns its output without the last newline.
func (c *cluster) piped(stdin string, env []string, args ...string) string {
	c.T.Helper()
	return strings.TrimSpace(c.CLIWithInput(stdin, env, args...))
}

func (c *cluster) refuses(why string, args ...string) {
	c.T.Helper()
	if out, errOut, code := lab.Run(c.T, c.Bin, args...); code == 0 || !strings.Contains(errOut, why) {
		c.T.Errorf("%s: exit code %d, and no %q in\n%s%s", args, code, why, out, errOut)
	}
}

// record captures the packets from and to the addresses of a block, and no others. The function returns those so far.
func record(t *testing.T, block loopback.Block) func() []byte {
	network := binary.BigEndian.Uint32(net.ParseIP(block.IP(1)).To4()) >> 8
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Skipf("needs root, to capture packets: %v", err)
	}
	var filter []unix.SockFilter
	for _, address := range []uint32{12, 16} { // places in the IP header
		filter = append(filter,
			unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: address},
			unix.SockFilter{Code: unix.BPF_ALU | unix.BPF_RSH, K: 8},
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: network, Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET, K: 1 << 17})
	}
	filter = append(filter, unix.SockFilter{Code: unix.BPF_RET})
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, 32<<20)
	if err = unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}); err == nil {
		err = unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: unix.ETH_P_IP >> 8, Ifindex: 1}) // IPv4 on loopback
	}
	wire := os.NewFile(uintptr(fd), "packets")
	t.Cleanup(func() { wire.Close() })
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var all []byte
	go func() {
		for packet := make([]byte, 1<<17); ; {
			n, err := wire.Read(packet)
			if err != nil {
				return
			}
			mu.Lock()
			all = append(all, packet[:n]...)
			mu.Unlock()
		}
	}()
	return func() []byte { mu.Lock(); defer mu.Unlock(); return all }
}

// TestNothingReadablePasses between the nodes, a worker node and a client, on any port: during joins, an apply that
// uploads files through the worker node, fetches, orders, logs and rotate.
func TestNothingReadablePasses(t *testing.T) {
	t.Parallel()
	c := &cluster{lab.NewCluster(t, lab.Config{Nodes: 4})}
	recorded := record(t, c.Block)
	first, worker := c.Nodes[0], c.Nodes[3]
	asRoot := func(args ...string) string { return c.piped("", nil, append(args, "--data", first.Dir)...) }
	// Form and Settled would ask the API in clear. The command line uses each node's Unix socket.
	c.Init()
	for _, p := range c.Nodes[:3] {
		if p != first {
			c.Join(p)
		}
		c.Start(p)
		// Until a node has its certificate, the next node could only ask for its version in clear.
		poll.NoError(t, "the keys of "+p.Name, func() error { _, err := os.Stat(filepath.Join(p.Dir, "keys.json")); return err })
	}
	token := asRoot("token", "--worker", "--label", "zone=dmz", "--once")
	for range 2 { // as a container does at each start
		c.CLI("join", first.IP, "--token", token, "--data", worker.Dir, "--name", worker.Name, "--bind", worker.IP, "--no-run")
	}
	c.Start(worker)
	c.refuses("has expired, or was already used", "join", first.IP, "--token", token, "--data", t.TempDir(), "--name", "other", "--no-run")
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, []byte(asRoot("access", "ca")), 0o600); err != nil {
		t.Fatal(err)
	}
	ci := []string{"SELFWARE_CA=" + ca, "SELFWARE_CREDENTIAL=" + asRoot("access", "add", "ci", "--role", "admin", "--print")}
	poll.Until(t, "all four nodes are up", func() bool { return strings.Count(asRoot("nodes"), " alive ") == 4 })
	c.piped("canaryvalue", ci, "secret", "set", "canarytree/key", "--api", first.IP)
	c.piped(c.ExpandMark(edgeTreeWithFiles(t)), ci, "apply", "-", "--wait", "--api", worker.IP)
	for _, through := range []*lab.Node{c.Nodes[1], worker} {
		if got := c.piped("", ci, "logs", "canarytree/edge", "--api", through.IP); got != "canaryline 11" {
			t.Errorf("the log through %s: %q", through.Name, got)
		}
	}
	c.refuses("this is a worker node", "stop", "canarytree", "--data", worker.Dir)
	c.refuses("has no token", "token", "--data", worker.Dir)
	if before, after := asRoot("token"), asRoot("token", "--rotate"); before == after {
		t.Error("the token is the same")
	}
	closed := recorded()
	c.Wait("root asks in clear on the same machine", func(apitype.Status) string {
		if !bytes.Contains(recorded()[len(closed):], []byte("canarytree")) || len(closed) < 50<<10 {
			return fmt.Sprintf("the recording does not have that, after %d bytes", len(closed))
		}
		return ""
	})
	for _, word := range []string{"canary", "sleep 1", "HTTP/1", "sw1-a", "sw1-b", token[:12], "swc1-"} {
		if at := bytes.Index(closed, []byte(word)); at >= 0 {
			t.Errorf("%q can be read", closed[at:min(len(closed), at+80)])
		}
	}
	c.hidesTokens(token, strings.TrimPrefix(ci[1], "SELFWARE_CREDENTIAL="), asRoot("token"))
	var epoch apitype.Epoch
	if err := lab.Get(worker.API()+"/v1/epoch/canarytree/edge", &epoch); err != nil || epoch.Node != worker.Name {
		t.Errorf("a child of the worker node asks for its epoch: %+v, %v", epoch, err)
	}
}

// hidesTokens fails if a log at level debug, or any answer to an admin, has one of these or a private key.
func (c *cluster) hidesTokens(tokens ...string) {
	all := c.answers(c.Nodes[0])
	for _, p := range c.Nodes {
		all[c.LogFile(p)], _ = os.ReadFile(c.LogFile(p))
	}
	const pkcs8 = "\x30\x81\x87\x02\x01\x00\x30\x13\x06" // begins each private key on P-256
	for where, text := range all {
		for _, secret := range append(tokens, pkcs8, base64.StdEncoding.EncodeToString([]byte(pkcs8))) {
			if bytes.Contains(text, []byte(secret)) {
				c.T.Errorf("%s has %q", where, secret)
			}
		}
	}
}

// twoMachines starts a new cluster on all addresses, and asks it from a second network namespace. It runs in
// namespaces of its own, with which all of it ends.
const twoMachines = `
mount -t tmpfs none /run; ip link set lo up; ip netns add other
ip link add here type veth peer name there netns other
ip address add 10.9.0.1/24 dev here; ip link set here up
ip -n other address add 10.9.0.2/24 dev there; ip -n other link set there up
"$0" init --data "$1" --name n1 --bind 0.0.0.0 --advertise 10.9.0.1 >&2 &
shop='{name: shop, children: [{id: a, run: sleep 1000}]}'
curl -sf --noproxy '*' --retry 120 --retry-delay 1 --retry-all-errors http://10.9.0.1:7402/v1/health >&2
echo "$shop" | "$0" apply - --data "$1" >&2
ask() { ip netns exec other curl -s --noproxy '*' -o /dev/null -w '%{http_code} ' "$@"; }
for path in health version epoch/shop/a status trees/shop/spec hash raft/snapshot; do ask http://10.9.0.1:7402/v1/$path; done
ask -X PUT -H 'Content-Type: application/yaml' -d "$shop" http://10.9.0.1:7402/v1/trees/shop
kill $!; wait
`

func TestNewClusterIsClosedToOtherMachines(t *testing.T) {
	t.Parallel()
	need.Root(t)
	need.Program(t, "unshare", "ip", "curl")
	out, log, _ := lab.Run(t, "unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", twoMachines, lab.Binary(t), t.TempDir())
	if out != "200 200 200 401 401 401 401 401 " {
		t.Errorf("%q\n%s", out, log)
	}
}

// TestLock: after a power cut all runs but what needs secrets, until somebody has the code.
func TestLock(t *testing.T) {
	c := startCluster(t, 1, "lan")
	p, both := c.Nodes[0], []string{"canarytree/core", "canarytree/edge"}
	c.refuses("recovery-code", "lock", "--data", p.Dir)
	code := c.CLI("recovery-code", "--data", p.Dir)
	c.CLI("lock", "--data", p.Dir)
	c.piped("canaryvalue", nil, "secret", "set", "canarytree/key", "--data", p.Dir)
	c.Submit(strings.Replace(edgeTree, "    needs: {zone: dmz}\n", "", 1))
	allRun := func(s apitype.Status) string { return c.MissingChildren(s, both) }
	c.Wait("both run", allRun)
	c.Kill(p)
	c.Start(p)
	c.Wait("one waits", func(s apitype.Status) string {
		if why := lab.Workers(s)[both[1]].Reason; s.Cluster.Lock != apitype.Locked || !strings.Contains(why, "waits for unlock") {
			return string(s.Cluster.Lock) + ": " + why
		}
		return c.MissingChildren(s, both[:1])
	})
	c.piped(code, nil, "unlock", "--data", p.Dir)
	c.Wait("both run after unlock", allRun)
	credentials := t.TempDir()
	if err := os.WriteFile(filepath.Join(credentials, "recovery-code"), []byte(code), 0o600); err != nil {
		t.Fatal(err)
	}
	c.Kill(p)
	p.Env = []string{"CREDENTIALS_DIRECTORY=" + credentials}
	c.Start(p)
	c.Wait("both run with the credential of systemd", allRun)
}

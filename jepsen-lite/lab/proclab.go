package lab

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/jepsen-lite/vswitch"
)

const (
	gossipPort, clusterPort, apiPort = 7400, 7401, 7402

	startLimit = 60 * time.Second // for all nodes to find each other
	stopLimit  = 30 * time.Second // for a node to shut down gracefully
	killLimit  = 10 * time.Second // for processes to be gone after SIGKILL

	mtu = 1500
)

// procLab is a lab of processes that the tester starts itself. Each node has its own network namespace
// (netns) or its own loopback address (loopback).
type procLab struct {
	cfg    Config
	can    Caps
	thread *forkThread
	sw     *vswitch.Switch // nil on loopback
	block  int             // third byte of all addresses
	dir    *labDir

	mu    sync.Mutex
	nodes []*procNode
	host  int // last byte of the address that was given out last

	spare   *procNode // for copies of nodes; nil before the first
	earlier []string  // see Machines.Earlier

	token  string
	closed bool
}

// Can implements Lab.
func (l *procLab) Can() Caps { return l.can }

// Witness implements Lab. The folder has the same path for the tester and for children.
func (l *procLab) Witness() Place { return Place{l.dir.witnessDir(), l.dir.witnessDir()} }

// Network implements Lab.
func (l *procLab) Network() Network {
	if l.sw == nil {
		return nil
	}
	return switchNetwork{l.sw}
}

// Nodes implements Lab.
func (l *procLab) Nodes() []Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make([]Node, len(l.nodes))
	for i, n := range l.nodes {
		all[i] = n
	}
	return all
}

// Start implements Lab.
func (l *procLab) Start(ctx context.Context) error {
	if err := l.ensureBinary(ctx); err != nil {
		return err
	}
	for range l.cfg.Nodes {
		if _, err := l.addNode(ctx); err != nil {
			return err
		}
	}
	return Settle(ctx, l, startLimit)
}

// ensureBinary builds the nodes' binary, unless a usable one was configured.
func (l *procLab) ensureBinary(ctx context.Context) error {
	if l.cfg.Binary != "" && !l.cfg.Clocks {
		path, err := filepath.Abs(l.cfg.Binary)
		l.cfg.Binary = path
		return err
	}
	l.cfg.Binary = filepath.Join(l.dir.path, "selfware-node")
	if l.cfg.Clocks {
		return BuildClocks(ctx, l.cfg.Binary, l.cfg.Tags)
	}
	return Build(ctx, l.cfg.Binary, l.cfg.Tags)
}

// addNode creates and starts a node. It joins the first running node, or initializes the cluster if no
// node runs.
func (l *procLab) addNode(ctx context.Context) (*procNode, error) {
	n, err := l.prepareNode("n" + strconv.Itoa(len(l.nodes)+1))
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	joinAddr := l.joinAddress()
	l.nodes = append(l.nodes, n)
	l.mu.Unlock()
	if joinAddr != "" {
		err = n.prepareJoin(ctx, joinAddr)
	} else if _, err = n.runCLI(ctx, append([]string{"init"}, n.setupFlags()...)...); err == nil {
		err = l.readToken(ctx, n)
	}
	if err != nil {
		return nil, err
	}
	return n, n.Start(ctx)
}

// setupFlags returns the flags with which init and join prepare the node's data dir.
func (n *procNode) setupFlags() []string {
	return []string{"--data", n.dir, "--name", n.name, "--bind", n.IP(), "--no-run", "--profile", cmp.Or(n.lab.cfg.Profile, "lan")}
}

// prepareJoin prepares the node's empty data dir for joining through joinAddr.
func (n *procNode) prepareJoin(ctx context.Context, joinAddr string) error {
	_, err := n.runCLI(ctx, append([]string{"join", joinAddr, "--token", n.lab.token}, n.setupFlags()...)...)
	return err
}

// readToken reads the cluster's join token from the data dir of n.
func (l *procLab) readToken(ctx context.Context, n *procNode) error {
	token, err := n.runCLI(ctx, "token", "--data", n.dir)
	l.token = strings.TrimSpace(token)
	return err
}

// joinAddress returns the address of a running node, or "" if there is none.
func (l *procLab) joinAddress() string {
	for _, n := range l.nodes {
		if _, err := n.Keeper(); err == nil && !n.Left() {
			return n.IP()
		}
	}
	return ""
}

// prepareNode creates a node with its network, disk and clock.
func (l *procLab) prepareNode(name string) (*procNode, error) {
	n := &procNode{lab: l, name: name, ip: l.nextFreeAddress(), log: filepath.Join(l.cfg.Dir, name+".log")}
	var err error
	if l.sw != nil {
		if n.ns, err = l.attachNewNamespace(n.name, n.ip); err != nil {
			return nil, err
		}
	}
	if n.disk, err = l.dir.makeDisk(n.name, l.cfg); err != nil {
		return nil, err
	}
	if l.cfg.HungDisks {
		if err := n.prepareHang(); err != nil {
			return nil, err
		}
	}
	n.dir = filepath.Join(n.disk.mountPoint(), "data")
	n.http = newSocketClient(n)
	if l.cfg.Clocks {
		n.clock, err = openClock(filepath.Join(l.dir.path, n.name+".clock"))
	}
	return n, err
}

// nextFreeAddress returns an address that no node has. The last byte counts up from 1 and wraps around.
func (l *procLab) nextFreeAddress() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		l.host = l.host%254 + 1
		ip := fmt.Sprintf("127.98.%d.%d", l.block, l.host)
		if l.sw != nil {
			ip = fmt.Sprintf("10.98.%d.%d", l.block, l.host)
		}
		if !slices.ContainsFunc(l.nodesWithSpare(), func(n *procNode) bool { return n.IP() == ip }) {
			return ip
		}
	}
}

// nodesWithSpare returns all nodes and the spare machine. The caller must hold mu.
func (l *procLab) nodesWithSpare() []*procNode {
	if l.spare == nil {
		return slices.Clone(l.nodes)
	}
	return append(slices.Clone(l.nodes), l.spare)
}

// attachNewNamespace creates a network namespace and attaches it to the switch.
func (l *procLab) attachNewNamespace(name, ip string) (*vswitch.Namespace, error) {
	ns, err := vswitch.NewNamespace()
	if err != nil {
		return nil, newUnableError("%v", err)
	}
	addr := netip.MustParseAddr(ip)
	dev, err := ns.Tun(netip.PrefixFrom(addr, 24), mtu)
	if err == nil {
		err = l.sw.Attach(name, addr, dev)
	}
	if err != nil {
		ns.Close()
		return nil, newUnableError("%v", err)
	}
	return ns, nil
}

// Join implements Lab.
func (l *procLab) Join(ctx context.Context) (Node, error) {
	n, err := l.addNode(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot join a node: %w", err)
	}
	return n, pollUntil(ctx, startLimit, n.name+" is alive", func() string {
		s, err := Status(ctx, l)
		if err != nil {
			return err.Error()
		}
		for _, other := range s.Nodes {
			if other.Name == n.name && other.Status == apitype.NodeAlive {
				return ""
			}
		}
		return "it is not"
	})
}

// Leave implements Lab.
func (l *procLab) Leave(ctx context.Context, node Node) error {
	for _, n := range l.nodes {
		if _, err := n.Keeper(); err != nil || n.name == node.Name() || n.Left() {
			continue
		}
		if _, err := n.runCLI(ctx, "leave", node.Name(), "--data", n.dir); err != nil {
			return fmt.Errorf("cannot take %s out: %w", node.Name(), err)
		}
		gone := node.(*procNode)
		gone.mu.Lock()
		gone.left = true
		gone.mu.Unlock()
		return nil
	}
	return fmt.Errorf("cannot take %s out: there is no other node to ask", node.Name())
}

// PowerCut implements Lab.
func (l *procLab) PowerCut(_ context.Context, nodes ...Node) (Lost, error) {
	if !l.can.Has(CanPowerCut) {
		return Lost{}, newUnableError("disks are no images of their own: Config.PowerCuts")
	}
	disks := make([]*disk, len(nodes))
	for i, n := range nodes {
		disks[i] = n.(*procNode).disk
	}
	return cutPowerOfNodes(nodes, disks)
}

// Close implements Lab.
func (l *procLab) Close() error {
	l.mu.Lock()
	nodes := l.nodesWithSpare()
	again := l.closed
	l.closed = true
	l.mu.Unlock()
	if again {
		return nil
	}
	var errs []error
	for _, n := range nodes {
		errs = append(errs, ResumeDisk(n))
		if _, err := n.Keeper(); err == nil {
			errs = append(errs, n.Kill())
		}
		n.http.CloseIdleConnections()
		if n.clock != nil {
			errs = append(errs, n.clock.page.Close())
		}
	}
	l.thread.close()
	if l.sw != nil {
		l.sw.Close()
	}
	for _, n := range nodes {
		if n.ns != nil {
			errs = append(errs, n.ns.Close())
		}
	}
	return errors.Join(append(errs, l.dir.remove())...)
}

// runCLI runs a selfware-node command in the node's network, and returns its standard output.
func (n *procNode) runCLI(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.binaryPath(), args...)
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &errOut, time.Second
	if err := n.lab.thread.startCommand(cmd, n.ns); err != nil {
		return "", fmt.Errorf("cannot run selfware-node: %w", err)
	}
	if err := cmd.Wait(); err != nil {
		return "", fmt.Errorf("selfware-node %s: %w: %s", args[0], err, strings.TrimSpace(errOut.String()))
	}
	return out.String(), nil
}

// switchNetwork implements Network with a vswitch.Switch.
type switchNetwork struct{ sw *vswitch.Switch }

// Set implements Network.
func (s switchNetwork) Set(from, to string, ports Ports, rule Rule) error {
	return s.sw.Set(from, to, uint8(ports), vswitch.Rule(rule))
}

// Heal implements Network.
func (s switchNetwork) Heal() error { s.sw.Heal(); return nil }

// Traffic implements Network.
func (s switchNetwork) Traffic(from, to string) (Traffic, error) {
	t, err := s.sw.Traffic(from, to)
	return Traffic(t), err
}

// newSwitch returns a switch with one class for each port of a node.
func newSwitch(seed uint64) *vswitch.Switch {
	return vswitch.New(vswitch.Config{Seed: seed, Other: uint8(Other), Ports: map[uint16]uint8{
		gossipPort: uint8(Gossip), clusterPort: uint8(Cluster), apiPort: uint8(API),
	}})
}

// newProcLab returns the netns or loopback lab, with all capabilities that this machine allows.
func newProcLab(cfg Config) (Lab, error) {
	l := &procLab{cfg: cfg, can: CanKill | CanPause | CanFreeze | CanJoin | CanUpgrade | CanMove, block: os.Getpid()%250 + 1}
	root := os.Getuid() == 0
	if cfg.Backend == "netns" {
		if !root {
			return nil, newUnableError("network namespaces need root; --backend loopback does not")
		}
		l.sw = newSwitch(cfg.Seed)
		l.can |= CanCut | CanShape
	}
	if cfg.PowerCuts && !root {
		return nil, newUnableError("disk images need root")
	}
	if cfg.HungDisks {
		if err := HungDisks(); err != nil {
			return nil, err
		}
		l.can |= CanDiskHang
	}
	var err error
	if l.dir, err = newLabDir(root); err != nil {
		return nil, err
	}
	switch {
	case root && cfg.RealDisk:
		l.can |= CanLoad | CanDiskFlood
	case root:
		l.can |= CanLoad | CanDiskFull
	}
	if cfg.PowerCuts {
		l.can |= CanPowerCut
	}
	if cfg.Clocks {
		l.can |= CanClock
	}
	if canTrace() {
		l.can |= CanDiskError
	}
	l.thread = newForkThread()
	return l, nil
}

// canTrace reports whether strace, which injects errors, is installed.
func canTrace() bool {
	_, err := exec.LookPath("strace")
	return err == nil
}

// Upgrade implements Lab. It alternates between the lab's binary and a copy of it.
func (l *procLab) Upgrade(ctx context.Context, node Node) error {
	n := node.(*procNode)
	next := l.cfg.Binary
	if n.binaryPath() == next {
		next = filepath.Join(l.dir.path, "selfware-node.other")
		if err := copyBinaryIfMissing(l.cfg.Binary, next); err != nil {
			return err
		}
	}
	if _, err := n.runCLI(ctx, "upgrade", "--data", n.dir, "--binary", next); err != nil {
		return fmt.Errorf("cannot upgrade %s: %w", n.name, err)
	}
	n.mu.Lock()
	n.upgradedBinary = next
	n.mu.Unlock()
	return nil
}

func copyBinaryIfMissing(from, to string) error {
	if _, err := os.Stat(to); err == nil {
		return nil
	}
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, data, 0o755)
	}
	if err != nil {
		return fmt.Errorf("cannot copy the binary: %w", err)
	}
	return nil
}

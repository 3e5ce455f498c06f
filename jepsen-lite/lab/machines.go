package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"
)

// Machines performs an operator's tasks: it changes the addresses of machines, copies their disks and
// recovers clusters. The affected nodes must be down, except for a node through which others join.
type Machines interface {
	// Swap gives two nodes each other's address.
	Swap(a, b Node) error
	// Move gives a node an unused address.
	Move(n Node) error
	// Through gives n the address of other, so that n can find its cluster.
	Through(ctx context.Context, n, other Node) error
	// Copy copies the data dir of a node to a spare machine with its own address. There is one such
	// machine, named "copy", and Lab.Nodes does not include it.
	Copy(n Node) (Node, error)
	// Passed reports whether the cluster has accepted a start of n that happened after the copy was
	// made. The copy must not have been started yet.
	Passed(n, copied Node) bool
	// Exit waits for a node to exit by itself, and returns its exit code.
	Exit(n Node, limit time.Duration) (code int, err error)
	// Recover makes the node with the most advanced log the only voter of the cluster. It returns that
	// node and the index of its last entry.
	Recover(ctx context.Context, left []Node) (n Node, last uint64, err error)
	// Earlier returns copies of the raft folders from before each recovery, oldest first.
	Earlier() []string
	// Renew empties the data dir of a node and lets it join through another one.
	Renew(ctx context.Context, n, through Node) error
}

// Machines implements Lab.
func (l *procLab) Machines() Machines { return procMachines{l} }

// procMachines implements Machines for a procLab.
type procMachines struct{ l *procLab }

// Swap implements Machines.
func (o procMachines) Swap(a, b Node) error {
	return o.l.changeAddresses(map[*procNode]string{a.(*procNode): b.IP(), b.(*procNode): a.IP()})
}

// Move implements Machines.
func (o procMachines) Move(n Node) error {
	return o.l.changeAddresses(map[*procNode]string{n.(*procNode): o.l.nextFreeAddress()})
}

// changeAddresses gives nodes new addresses, all at once.
func (l *procLab) changeAddresses(to map[*procNode]string) error {
	ports := make(map[string]netip.Addr)
	for n, ip := range to {
		if _, err := n.Keeper(); err == nil {
			return fmt.Errorf("cannot give %s another address while it runs", n.name)
		}
		ports[n.name] = netip.MustParseAddr(ip)
	}
	if l.sw != nil {
		if err := l.sw.Readdress(ports); err != nil {
			return err
		}
	}
	var errs []error
	for n, ip := range to {
		if n.ns != nil {
			errs = append(errs, n.ns.SetAddress(netip.PrefixFrom(ports[n.name], 24), mtu))
		}
		n.mu.Lock()
		n.ip = ip
		n.mu.Unlock()
		errs = append(errs, n.writeBindAddress())
	}
	return errors.Join(errs...)
}

// writeBindAddress writes the node's address into its node.json.
func (n *procNode) writeBindAddress() error {
	path := filepath.Join(n.dir, "node.json")
	text, err := os.ReadFile(path)
	settings := make(map[string]json.RawMessage)
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	if err == nil {
		settings["bind"] = json.RawMessage(`"` + n.IP() + `"`)
		text, err = json.MarshalIndent(settings, "", "  ")
	}
	if err == nil {
		err = os.WriteFile(path, text, 0o644)
	}
	if err != nil {
		return fmt.Errorf("cannot change the address of %s: %w", n.name, err)
	}
	return nil
}

// Through implements Machines.
func (o procMachines) Through(ctx context.Context, n, other Node) error {
	node := n.(*procNode)
	_, err := node.runCLI(ctx, "join", other.IP(), "--token", o.l.token, "--data", node.dir, "--no-run")
	return err
}

// Copy implements Machines.
func (o procMachines) Copy(n Node) (Node, error) {
	from := n.(*procNode)
	if _, err := from.Keeper(); err == nil {
		return nil, fmt.Errorf("cannot copy %s while it runs", from.name)
	}
	if o.l.spare == nil {
		spare, err := o.l.prepareNode("copy")
		if err != nil {
			return nil, err
		}
		o.l.mu.Lock()
		o.l.spare = spare
		o.l.mu.Unlock()
	}
	to := o.l.spare
	err := errors.Join(to.Kill(), os.RemoveAll(to.dir))
	if err == nil {
		err = runTool("cp", "-a", from.dir, to.dir)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot copy %s: %w", from.name, err)
	}
	program := from.binaryPath()
	to.mu.Lock()
	to.upgradedBinary = program
	to.mu.Unlock()
	return to, to.writeBindAddress()
}

// Passed implements Machines. A node records its starts, and drops the older ones once the cluster has
// accepted it.
func (o procMachines) Passed(n, copied Node) bool {
	now, err := readStartRange(n)
	before, err2 := readStartRange(copied)
	return err == nil && err2 == nil && now.First > before.Last
}

// startRange holds the numbers of the first and last start that a data dir has recorded.
type startRange struct{ First, Last uint64 }

func readStartRange(n Node) (s startRange, err error) {
	text, err := os.ReadFile(filepath.Join(n.DataDir(), "starts"))
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

// Exit implements Machines.
func (o procMachines) Exit(n Node, limit time.Duration) (code int, err error) {
	node := n.(*procNode)
	if err := node.waitForExit(limit); err != nil {
		return 0, err
	}
	node.mu.Lock()
	defer node.mu.Unlock()
	return node.exitCode, nil
}

// Recover implements Machines.
func (o procMachines) Recover(ctx context.Context, left []Node) (Node, uint64, error) {
	best, last, err := findMostAdvancedNode(ctx, left)
	if err != nil {
		return nil, 0, err
	}
	earlier := filepath.Join(o.l.dir.path, fmt.Sprintf("recovered-%d", len(o.l.earlier)+1))
	if err := runTool("cp", "-a", filepath.Join(best.dir, "raft"), earlier); err != nil {
		return nil, 0, err
	}
	args := []string{"recover", "--yes", "--data", best.dir}
	for _, n := range left {
		if n.DataDir() != best.dir {
			args = append(args, n.DataDir())
		}
	}
	if _, err := best.runCLI(ctx, args...); err != nil {
		return nil, 0, err
	}
	o.l.earlier = append(o.l.earlier, earlier)
	return best, last, o.l.readToken(ctx, best)
}

// findMostAdvancedNode returns the node whose log reaches furthest, and the index of its last entry.
func findMostAdvancedNode(ctx context.Context, nodes []Node) (*procNode, uint64, error) {
	if len(nodes) == 0 {
		return nil, 0, errors.New("cannot recover a cluster of which no node is left")
	}
	args := []string{"recover", "--json"}
	for _, n := range nodes {
		args = append(args, "--data", n.DataDir())
	}
	text, err := nodes[0].(*procNode).runCLI(ctx, args...)
	var report struct {
		Furthest string
		Dirs     []struct {
			Path  string
			Index uint64
		}
	}
	if err == nil {
		err = json.Unmarshal([]byte(text), &report)
	}
	for i, d := range report.Dirs { // in the order in which they were given
		if err == nil && d.Path == report.Furthest {
			return nodes[i].(*procNode), d.Index, nil
		}
	}
	return nil, 0, fmt.Errorf("cannot find out which node reaches furthest: %w", err)
}

// Earlier implements Machines.
func (o procMachines) Earlier() []string { return o.l.earlier }

// Renew implements Machines.
func (o procMachines) Renew(ctx context.Context, n, through Node) error {
	node := n.(*procNode)
	if err := os.RemoveAll(node.dir); err != nil {
		return fmt.Errorf("cannot empty the data dir of %s: %w", node.name, err)
	}
	if err := o.l.readToken(ctx, through.(*procNode)); err != nil { // the keys may have been replaced
		return err
	}
	return node.prepareJoin(ctx, through.IP())
}

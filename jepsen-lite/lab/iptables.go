package lab

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"sync"
)

// iptablesNetwork is the network between containers. A cut is an iptables rule in the namespace of the
// receiving container.
type iptablesNetwork struct {
	lab *composeLab

	mu   sync.Mutex
	cuts map[[2]string]Ports   // from, to
	past map[[2]string]Traffic // the counters of rules that were removed
}

// iptablesChain holds the lab's rules. INPUT jumps to it.
const iptablesChain = "JEPSEN-LITE"

func newIptablesNetwork(l *composeLab) *iptablesNetwork {
	return &iptablesNetwork{lab: l, cuts: make(map[[2]string]Ports), past: make(map[[2]string]Traffic)}
}

// Set implements Network.
func (t *iptablesNetwork) Set(from, to string, ports Ports, rule Rule) error {
	if rule != (Rule{}) && rule != (Rule{Cut: true}) {
		return newUnableError("containers' links can be cut, and no more")
	}
	n, err := t.findNode(to)
	if err != nil {
		return err
	}
	m, err := t.findNode(from)
	if err != nil {
		return err
	}
	// A node that is down has no rules. Keeper writes them when it finds the node running again.
	_, _ = n.Keeper()
	_, _ = m.Keeper()
	t.mu.Lock()
	defer t.mu.Unlock()
	link := [2]string{from, to}
	if rule.Cut {
		t.cuts[link] |= ports
	} else {
		t.cuts[link] &^= ports
	}
	return t.writeRules(n)
}

// Heal implements Network.
func (t *iptablesNetwork) Heal() error {
	t.mu.Lock()
	clear(t.cuts)
	t.mu.Unlock()
	return t.rewriteAllRules()
}

// rewriteAllRules writes the rules of all running containers, whose addresses and namespaces may have
// changed.
func (t *iptablesNetwork) rewriteAllRules() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	var errs []error
	for _, n := range t.lab.nodes {
		errs = append(errs, t.writeRules(n))
	}
	return errors.Join(errs...)
}

func (t *iptablesNetwork) findNode(name string) (*composeNode, error) {
	for _, n := range t.lab.nodes {
		if n.name == name {
			return n, nil
		}
	}
	return nil, fmt.Errorf("there is no node %q", name)
}

// pidAndIP returns the node's last known pid and address. It does not call Keeper, which might write the
// rules and so deadlock.
func (n *composeNode) pidAndIP() (pid int, ip string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, err := State(n.keeper); err != nil {
		return 0, ""
	}
	return n.keeper.PID, n.ip
}

// writeRules makes the rules of one container match t.cuts. A container that is down has no network, and
// gets its rules when it is found running again.
func (t *iptablesNetwork) writeRules(to *composeNode) error {
	pid, _ := to.pidAndIP()
	if pid == 0 {
		return nil
	}
	if err := t.saveDropCounters(to, pid); err != nil {
		return err
	}
	_, _ = runIptables(pid, "-N", iptablesChain) // the chain may already exist
	if _, err := runIptables(pid, "-C", "INPUT", "-j", iptablesChain); err != nil {
		if _, err := runIptables(pid, "-I", "INPUT", "-j", iptablesChain); err != nil {
			return err
		}
	}
	if _, err := runIptables(pid, "-F", iptablesChain); err != nil {
		return err
	}
	for link, ports := range t.cuts {
		if link[1] != to.name || ports == 0 {
			continue
		}
		from, err := t.findNode(link[0])
		if err != nil {
			return err
		}
		if _, ip := from.pidAndIP(); ip != "" {
			for _, rule := range dropRules(ip, link[0], ports) {
				if _, err := runIptables(pid, append([]string{"-A", iptablesChain}, rule...)...); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// dropRules returns the rules that drop packets from ip whose source or destination port is in ports.
// Each rule has a comment with the name of the sending node.
func dropRules(ip, name string, ports Ports) (rules [][]string) {
	end := []string{"-m", "comment", "--comment", "from=" + name, "-j", "DROP"}
	from := []string{"-s", ip}
	if ports == AllPorts {
		return [][]string{append(from, end...)}
	}
	for _, p := range []struct {
		ports  Ports
		number int
	}{{Gossip, gossipPort}, {Cluster, clusterPort}, {API, apiPort}} {
		if ports&p.ports == 0 {
			continue
		}
		for _, proto := range []string{"tcp", "udp"} {
			for _, side := range []string{"--sport", "--dport"} {
				rule := append([]string{"-s", ip, "-p", proto, side, strconv.Itoa(p.number)}, end...)
				rules = append(rules, rule)
			}
		}
	}
	return rules
}

// runIptables runs iptables in the network namespace of a process.
func runIptables(pid int, args ...string) (string, error) {
	line := append([]string{"-t", strconv.Itoa(pid), "-n", "iptables", "-w", "5"}, args...)
	var out, errOut bytes.Buffer
	cmd := exec.Command("nsenter", line...)
	cmd.Stdout, cmd.Stderr = &out, &errOut
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("iptables %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(errOut.String()))
	}
	return out.String(), nil
}

// saveDropCounters adds the counters of a container's current rules to t.past.
func (t *iptablesNetwork) saveDropCounters(to *composeNode, pid int) error {
	now, err := readDropCounters(pid)
	for from, n := range now {
		link := [2]string{from, to.name}
		sum := t.past[link]
		sum.Cut += n
		t.past[link] = sum
	}
	return err
}

// readDropCounters returns how many packets the lab's rules have dropped, by sending node.
func readDropCounters(pid int) (map[string]uint64, error) {
	text, err := runIptables(pid, "-L", iptablesChain, "-n", "-v", "-x")
	if err != nil {
		return nil, nil // the chain is not there yet
	}
	return parseCounters(text)
}

func parseCounters(text string) (map[string]uint64, error) {
	counts := make(map[string]uint64)
	for line := range strings.Lines(text) {
		_, comment, ok := strings.Cut(line, "/* from=")
		if !ok {
			continue
		}
		name, _, _ := strings.Cut(comment, " ")
		packets, err := strconv.ParseUint(strings.Fields(line)[0], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("cannot read the counters of iptables: %q", line)
		}
		counts[name] += packets
	}
	return counts, nil
}

// Traffic implements Network: only what was cut is counted.
func (t *iptablesNetwork) Traffic(from, to string) (sum Traffic, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, n := range t.lab.nodes {
		var now map[string]uint64
		if pid, _ := n.pidAndIP(); pid != 0 {
			if now, err = readDropCounters(pid); err != nil {
				return sum, err
			}
		}
		for _, m := range t.lab.nodes {
			link := [2]string{m.name, n.name}
			if from == "" && to == "" || link == [2]string{from, to} {
				sum.Cut += t.past[link].Cut + now[m.name]
			}
		}
	}
	return sum, nil
}

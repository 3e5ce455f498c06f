package systemdtest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/poll"
)

// clusterSize is the number of machines that scripts/systemd-machine.sh boots by default.
const clusterSize = 3

// cluster is three machines whose nodes are in one cluster. A test has it for itself.
type cluster struct {
	t        *testing.T
	name     string
	machines []*machine
	since    string // when ready has ended, for journalctl
	spent    bool   // no other test can use it
	bug      string // see seed
}

// machine is a Debian with systemd and a node.
type machine struct {
	t    *testing.T
	name string // also that of its node
	bug  string
}

// newCluster gives a cluster without trees.
func newCluster(t *testing.T) *cluster {
	t.Helper()
	t.Parallel()
	c, err := all.take()
	if err != nil {
		t.Fatal(err)
	}
	c.use(t)
	t.Cleanup(c.end)
	c.seed()
	c.ready()
	if c.bug != "" {
		t.Log(bug.Ready(c.bug))
	}
	return c
}

// seed switches on the bug that this test must catch, if it is hunted.
func (c *cluster) seed() {
	for pair := range strings.SplitSeq(os.Getenv(bug.OfTests), ",") {
		if test, name, _ := strings.Cut(pair, "="); test == c.t.Name() {
			c.bug, c.spent = name, true
		}
	}
	for _, m := range c.machines {
		if m.bug = c.bug; c.bug != "" {
			m.do("mkdir -p /etc/systemd/system/selfware-node.service.d")
			m.write("/etc/systemd/system/selfware-node.service.d/bug.conf", "[Service]\nEnvironment="+bug.Variable+"="+c.bug+"\n")
			m.do("systemctl daemon-reload; systemctl restart selfware-node")
		}
	}
}

// use has a test, or a part of it, fail when something about the cluster fails.
func (c *cluster) use(t *testing.T) {
	c.t = t
	for _, m := range c.machines {
		m.t = t
	}
}

// underBothUnits runs a test on the machine with the shipped unit, then on that with the released one.
func underBothUnits(t *testing.T, test func(*cluster, *machine)) {
	t.Helper()
	c := newCluster(t)
	for i, unit := range []string{"shipped", "released"} {
		t.Run(unit, func(t *testing.T) {
			c.use(t)
			if i > 0 {
				c.ready()
			}
			test(c, c.machines[i])
		})
		c.use(t)
	}
}

// ready begins anew: all nodes run and have a vote, and there are no trees.
func (c *cluster) ready() {
	c.t.Helper()
	for _, m := range c.machines {
		m.do("systemctl start selfware-node")
	}
	c.until("all nodes run", allAlive)
	for _, tree := range c.status().Trees {
		c.machines[0].do("selfware-node delete " + tree.Name + " --yes --wait")
	}
	for _, m := range c.machines {
		m.journal() // what was before is not about this test
	}
	c.since = c.machines[0].do("date +'%F %T.%6N'")
}

// end gives the cluster to the next test. After a failure it may be in any state, and is removed.
func (c *cluster) end() {
	switch {
	case c.t.Failed():
		for _, m := range c.machines {
			out, _ := m.try("journalctl -q --no-pager -n 40 -u selfware-node --since '" + c.since + "'")
			c.t.Logf("the journal of %s:\n%s", m.name, out)
		}
	case !c.spent:
		all.give(c)
		return
	}
	if err := script("down", "SELFWARE_MACHINES="+c.name); err != nil {
		c.t.Log(err)
	}
}

// apply applies a tree on this machine, which HERE stands for in it, and waits until it runs.
func (m *machine) apply(tree string) {
	m.t.Helper()
	m.write("/tmp/tree.yaml", strings.ReplaceAll(tree, "HERE", m.name))
	m.do("env SELFWARE_STABLE_FOR=1s selfware-node apply /tmp/tree.yaml --wait --timeout 60s")
}

// status is what the first node that answers says.
func (c *cluster) status() (s apitype.Status) {
	c.t.Helper()
	c.until("a node answers", func(now apitype.Status) string { s = now; return "" })
	return s
}

// until waits until check finds nothing missing in the status.
func (c *cluster) until(what string, check func(apitype.Status) string) {
	c.t.Helper()
	poll.Wait(c.t, what, func() string {
		missing := "no node answers"
		for _, m := range c.machines {
			var s apitype.Status
			out, err := m.try("selfware-node status --json")
			if err != nil || json.Unmarshal([]byte(out), &s) != nil {
				continue
			}
			if missing = check(s); missing == "" {
				return ""
			}
		}
		return missing
	})
}

// allAlive says which node is not there, or has no vote yet.
func allAlive(s apitype.Status) string {
	if len(s.Nodes) < clusterSize { // the status of a new cluster lists a node only after the leader has admitted it
		return fmt.Sprintf("the status lists only %d of %d nodes", len(s.Nodes), clusterSize)
	}
	for _, n := range s.Nodes {
		if n.Status != "alive" || !n.Voter {
			return fmt.Sprintf("%s is %s, voter: %t", n.Name, n.Status, n.Voter)
		}
	}
	return ""
}

// child is the state of a child.
func (c *cluster) child(path string) apitype.ChildStatus {
	c.t.Helper()
	child, ok := find(c.status(), path)
	if !ok {
		c.t.Fatalf("there is no %s", path)
	}
	return child
}

func find(s apitype.Status, path string) (apitype.ChildStatus, bool) {
	for _, tree := range s.Trees {
		for _, child := range tree.Children {
			if child.Path == path {
				return child, true
			}
		}
	}
	return apitype.ChildStatus{}, false
}

// elsewhere says what keeps a child from running on another machine than this one.
func (m *machine) elsewhere(path string) func(apitype.Status) string {
	return func(s apitype.Status) string {
		child, _ := find(s, path)
		if child.Status == "running" && child.Node != m.name {
			return ""
		}
		return fmt.Sprintf("%s is %s on %s: %s", path, child.Status, child.Node, child.Reason)
	}
}

// try runs a command line as root. The error has its exit code, and what it printed.
func (m *machine) try(line string) (out string, err error) { return m.input("", line) }

func (m *machine) input(in, line string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", "exec", "-i", "-e", bug.Variable+"="+m.bug, m.name, "bash", "-c", line)
	cmd.Stdin = strings.NewReader(in)
	var out, said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &said
	err := cmd.Run()
	if err != nil {
		err = fmt.Errorf("%s: %s: %w\n%s%s", m.name, line, errors.Join(err, ctx.Err()), out.String(), said.String())
	}
	return strings.TrimSpace(out.String()), err
}

// do runs a command line that must succeed.
func (m *machine) do(line string) string {
	m.t.Helper()
	out, err := m.try(line)
	if err != nil {
		m.t.Fatal(err)
	}
	return out
}

// fails runs a command line that must fail, and gives what it prints.
func (m *machine) fails(line string) string {
	m.t.Helper()
	out, err := m.try(line)
	if err == nil {
		m.t.Fatalf("%s: %s succeeds:\n%s", m.name, line, out)
	}
	return err.Error()
}

func (m *machine) write(file, text string) {
	m.t.Helper()
	if _, err := m.input(text, "cat >"+file); err != nil {
		m.t.Fatal(err)
	}
}

// until waits until a command line succeeds.
func (m *machine) until(what, line string) {
	m.t.Helper()
	poll.Wait(m.t, what, func() string {
		if _, err := m.try(line); err != nil {
			return err.Error()
		}
		return ""
	})
}

// journal is what the unit has logged since the last call.
func (m *machine) journal() string {
	m.t.Helper()
	return m.do("journalctl --sync; journalctl -q --no-pager -u selfware-node --cursor-file=/root/journal.cursor")
}

// main is the main process of the unit.
func (m *machine) main() string {
	m.t.Helper()
	return m.do("systemctl show -P MainPID selfware-node")
}

// docker does something to machines as a whole: restart is a clean reboot, kill a power cut.
func docker(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("docker", args...).CombinedOutput(); err != nil {
		t.Fatalf("docker %v: %v\n%s", args, err, out)
	}
}

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/seed"
)

// TestCompose types the README's commands for docker-compose: three nodes, a tree, and the chaos script
// that kills the leader. Under make test-all it builds the whole Dockerfile, and goes on with the other
// chaos scripts, a restart of all nodes, and new addresses.
func TestCompose(t *testing.T) {
	d := newCompose(t)
	d.buildImage()

	commands := guide.Read(t, "../../README.md", "Kill the leader of three nodes").Commands("compose")
	setUp, chaos, tearDown := commands[:len(commands)-2], commands[len(commands)-2], commands[len(commands)-1]
	for _, c := range setUp {
		d.typeCommand(c)
	}
	first := d.settled()
	checkTable(t, "kill-leader", d.typeCommand(chaos))
	d.healthy()
	checkHistory(t, first, d.settled())
	t.Run("other faults", func(t *testing.T) {
		need.TestAll(t)
		checkOtherFaults(t, &composed{t, d.tool, d.env, d.ports, d.image})
	})
	checkPublished(t, d)
	checkShop(t, d)
	t.Run("restart", func(t *testing.T) {
		need.TestAll(t)
		checkComposeRestart(t, &composed{t, d.tool, d.env, d.ports, d.image})
	})
	d.typeCommand(tearDown)
	t.Run("full disks", func(t *testing.T) {
		need.TestAll(t)
		need.Root(t) // the script enters the networks of its containers
		own := &composed{t, d.tool, d.env, d.ports, d.image}
		t.Logf("chaos-disk-full:\n%s", own.must(5*time.Minute, "scripts/chaos-disk-full.sh", "--no-build", "--seed", fmt.Sprint(seed.For(t))))
	})
}

// numberOrSpace matches what differs from run to run in a chaos script's table.
var numberOrSpace = regexp.MustCompile(`[\d\s]+`)

// typeCommand runs a command of the README, checks that it prints what the README shows, and returns its output.
func (d *composed) typeCommand(c guide.Command) string {
	d.t.Helper()
	line := strings.Replace(c.Line, "docker-compose", strings.Join(d.tool, " "), 1)
	if !need.IsTestAll() {
		line = strings.Replace(line, " --build", "", 1) // buildImage has made the image
	}
	out := d.must(15*time.Minute, "sh", "-c", "exec "+line)
	d.t.Logf("$ %s\n%s", line, out)
	for shown := range strings.SplitSeq(c.Output, "…") {
		if !strings.Contains(numberOrSpace.ReplaceAllString(out, ""), numberOrSpace.ReplaceAllString(shown, "")) {
			d.t.Errorf("%s did not print %q", line, shown)
		}
	}
	return out
}

func (d *composed) runChaosScript(name string) {
	d.t.Helper()
	table := d.must(3*time.Minute, "scripts/chaos-"+name+".sh")
	d.t.Logf("chaos-%s:\n%s", name, table)
	checkTable(d.t, name, table)
}

// checkOtherFaults runs the remaining chaos scripts, restarts all nodes, and gives them new addresses.
func checkOtherFaults(t *testing.T, d *composed) {
	first := d.settled()
	for _, script := range []string{"kill-child", "kill-node", "rolling"} {
		d.runChaosScript(script)
	}
	broken := d.settled()
	checkHistory(t, first, broken)

	d.must(poll.Deadline, d.compose("restart")...)
	d.healthy()
	checkHistory(t, broken, d.settled())

	before := d.addresses()
	d.must(poll.Deadline, d.compose("down")...)
	// Started in another order, every node but the second gets another address.
	for _, node := range []string{"node3", "node2", "node1"} {
		d.must(poll.Deadline, d.compose("up", "-d", "--no-deps", node)...)
	}
	if after := d.addresses(); maps.Equal(before, after) {
		t.Errorf("the addresses are the same, so nothing is shown: %v", after)
	}
	d.healthy()
	checkHistory(t, broken, d.settled())
}

// checkShop: the file of the demo runs in containers, and the host has its page from each of them.
func checkShop(t *testing.T, d *composed) {
	t.Helper()
	d.must(poll.Deadline, d.compose("exec", "-T", "node1", "selfware-node", "apply", "/examples/shop.yaml", "--wait")...)
	for _, node := range []string{"node1", "node2", "node3"} {
		address := strings.TrimSpace(d.must(poll.Deadline, d.compose("port", node, "7480")...))
		if page := d.must(poll.Deadline, "curl", "-fsS", "--noproxy", "*", address); !strings.Contains(page, "The shop has done") {
			t.Errorf("the page from %s:\n%s", node, page)
		}
	}
}

// checkTable: the script has measured something, and says that all is well.
func checkTable(t *testing.T, script, table string) {
	t.Helper()
	rows := strings.Count(table, " ms  ")
	if rows == 0 || !strings.Contains(table, "nothing was lost") || !strings.Contains(table, "the list of problems showed the fault") || strings.Contains(table, "LOST") {
		t.Errorf("chaos-%s.sh has %d rows with a time to recover:\n%s", script, rows, table)
	}
}

// checkHistory: it is the same cluster, and has forgotten no child and no restart.
func checkHistory(t *testing.T, before, after apitype.Status) {
	t.Helper()
	if before.Cluster.ID != after.Cluster.ID || before.Cluster.Index > after.Cluster.Index {
		t.Errorf("the cluster was %+v and is %+v", before.Cluster, after.Cluster)
	}
	now := lab.Workers(after)
	for path, was := range lab.Workers(before) {
		is, ok := now[path]
		if !ok || is.Restarts < was.Restarts || is.Moves < was.Moves || is.Epoch < was.Epoch {
			t.Errorf("%s was %+v and is %+v", path, was, is)
		}
	}
}

// checkPublished: on the published ports the host is told how each node is, and more if it has a
// credential, as docs/guides/cluster-in-containers.md has it.
func checkPublished(t *testing.T, d *composed) {
	t.Helper()
	access := func(args ...string) string {
		return d.must(poll.Deadline, slices.Concat(d.compose("exec", "-T", "node1", "selfware-node", "access"), args)...)
	}
	ca, token := filepath.Join(t.TempDir(), "ca.pem"), strings.TrimSpace(access("add", "host", "--role", "view", "--print"))
	if err := os.WriteFile(ca, []byte(access("ca")), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, port := range d.ports {
		host := fmt.Sprintf("127.0.0.1:%d", port)
		d.must(poll.Deadline, "curl", "-fsS", host+"/v1/health")
		d.must(poll.Deadline, "curl", "-fsS", "--cacert", ca, "-H", "Authorization: Bearer "+token, "https://"+host+"/v1/status")
		if said, _, err := d.run(poll.Deadline, "curl", "-fsS", host+"/v1/status"); err == nil {
			t.Errorf("%s tells everybody: %s", host, said)
		}
	}
}

// composed is a project of docker-compose that ends with the test.
type composed struct {
	t     *testing.T
	tool  []string // docker-compose, or docker compose
	env   []string
	ports []int
	image string
}

var composeNodes = []string{"node1", "node2", "node3"}

func newCompose(t *testing.T) *composed {
	t.Helper()
	need.NotShort(t)
	t.Parallel()
	d := &composed{t: t, tool: []string{"docker-compose"}, env: os.Environ()}
	if exec.Command("docker", "compose", "version").Run() == nil {
		d.tool = []string{"docker", "compose"}
	}
	if err := errorsOf(exec.Command("docker", "info"), exec.Command(d.tool[0], "version"), exec.Command("jq", "--version")); err != nil {
		if os.Getenv("CI") == "" {
			t.Skipf("needs the program docker, with compose and jq: %v", err)
		}
		t.Fatalf("no docker here: %v", err)
	}
	need.Program(t, "curl")
	block := loopback.Reserve(t)
	// Each checkout has its own image, or two that are tested at the same time would overwrite each other's.
	d.image = fmt.Sprintf("selfware-e2e:%08x", crc32.ChecksumIEEE([]byte(lab.Root())))
	d.env = append(d.env, fmt.Sprintf("COMPOSE_PROJECT_NAME=selfware-e2e-%d", os.Getpid()), "SELFWARE_IMAGE="+d.image)
	if !need.IsTestAll() {
		d.env = append(d.env, "SELFWARE_POLL=1") // the test does not judge how long a recovery took
	}
	for i := range composeNodes {
		port := block.Port(i)
		d.ports = append(d.ports, port)
		d.env = append(d.env, fmt.Sprintf("API_PORT%d=%d", i+1, port))
	}
	t.Cleanup(d.end)
	return d
}

func errorsOf(commands ...*exec.Cmd) error {
	for _, c := range commands {
		if out, err := c.CombinedOutput(); err != nil {
			return fmt.Errorf("%v: %w: %s", c.Args, err, out)
		}
	}
	return nil
}

func (d *composed) end() {
	if d.t.Failed() {
		out, _, err := d.run(poll.Deadline, d.compose("logs", "--no-color", "--tail=80")...)
		d.t.Logf("logs of all nodes (%v):\n%s", err, out)
	}
	if _, stderr, err := d.run(poll.Deadline, d.compose("down", "-v", "--remove-orphans")...); err != nil {
		d.t.Errorf("cannot clean up: %v\n%s", err, stderr)
	}
}

func (d *composed) compose(args ...string) []string { return slices.Concat(d.tool, args) }

// run runs a command in the root of the checkout, and kills it after so long. It
// does not hang on the test's context, which has ended when tests clean up.
func (d *composed) run(limit time.Duration, args ...string) (stdout, stderr string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = lab.Root(), d.env, 5*time.Second
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	if err = cmd.Run(); ctx.Err() != nil {
		err = fmt.Errorf("not done within %v", limit)
	}
	return out.String(), errOut.String(), err
}

func (d *composed) must(limit time.Duration, args ...string) string {
	d.t.Helper()
	stdout, stderr, err := d.run(limit, args...)
	if err != nil {
		d.t.Fatalf("%s: %v\n%s\n%s", strings.Join(args, " "), err, stdout, stderr)
	}
	return stdout
}

func (d *composed) container(node string) string {
	d.t.Helper()
	return strings.TrimSpace(d.must(poll.Deadline, d.compose("ps", "-q", node)...))
}

// healthy waits until docker calls every container healthy.
func (d *composed) healthy() {
	d.t.Helper()
	for _, node := range composeNodes {
		id := d.container(node)
		poll.Wait(d.t, node+" healthy", func() string {
			out, _, err := d.run(poll.Deadline, "docker", "inspect", "-f", "{{.State.Status}} {{.State.Health.Status}}", id)
			if err == nil && strings.TrimSpace(out) == "running healthy" {
				return ""
			}
			return fmt.Sprint(out, err)
		})
	}
}

// settled waits until all nodes are alive and all workers run, and gives the
// status.
func (d *composed) settled() (s apitype.Status) {
	d.t.Helper()
	id := d.container("node1")
	poll.Wait(d.t, "everything runs", func() string {
		out, stderr, err := d.run(poll.Deadline, "docker", "exec", id, "selfware-node", "status", "--json")
		if err != nil {
			return fmt.Sprint(err, stderr)
		}
		s = apitype.Status{}
		if err := json.Unmarshal([]byte(out), &s); err != nil {
			return err.Error()
		}
		return unsettled(s)
	})
	return s
}

func unsettled(s apitype.Status) string {
	if len(s.Nodes) != len(composeNodes) || len(lab.Workers(s)) == 0 {
		return fmt.Sprintf("%d nodes, %d workers", len(s.Nodes), len(lab.Workers(s)))
	}
	for _, n := range s.Nodes {
		if n.Status != "alive" {
			return n.Name + " is " + string(n.Status)
		}
	}
	for path, c := range lab.Workers(s) {
		if c.Status != "running" {
			return fmt.Sprintf("%s is %s: %s", path, c.Status, c.Reason)
		}
	}
	return ""
}

func (d *composed) addresses() map[string]string {
	d.t.Helper()
	all := make(map[string]string)
	for _, node := range composeNodes {
		out := d.must(poll.Deadline, "docker", "inspect", "-f", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", d.container(node))
		all[node] = strings.TrimSpace(out)
	}
	return all
}

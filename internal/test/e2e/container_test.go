package e2e

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

// imagesVariable is set for the tests that rerunWithImages starts.
const imagesVariable = "SELFWARE_TEST_IMAGES"

func usesImages() bool { return os.Getenv(imagesVariable) != "" }

// rerunWithImages runs a test of this package in another process, in which usesImages is true.
func rerunWithImages(t *testing.T, test string) {
	t.Helper()
	imagetest.NeedContainers(t)
	t.Parallel()
	imagetest.RerunInNamespaces(t, test, imagesVariable+"=1", "SELFWARE_TEST_BIN="+lab.Binary(t))
}

// containerTree has a server that greets with a mounted file and then echoes, a client that stays connected to it, and a job.
const containerTree = `edition: 2
name: box
children:
  - {id: server, image: %[1]q, run: nc -ll -p 7000 -e greet, mounts: {/conf: %[2]q}, env: MARK, nodes: [n1], grace: 100ms,
     ports: {main: {at: 7000, publish: 7001, hold: 1m}}}
  - {id: client, image: %[1]q, run: [sh, -c, "sleep 100000 | nc server 7000"], uses: {SERVER: box/server}, env: MARK, nodes: [n2], grace: 100ms}
  - {id: job, image: %[1]q, run: [sh, -c], schedule: manual, env: MARK, nodes: [n3]}
`

// TestImages follows a tree of images from its apply to its deletion.
func TestImages(t *testing.T) {
	if !usesImages() {
		rerunWithImages(t, t.Name())
		return
	}
	c := startCluster(t, 3, "lan")
	imagetest.LetContainersPass(t)
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	greet := imagetest.File{Path: "/bin/greet", Data: "#!/bin/sh\necho $(cat /conf/word) from $SELFWARE_NODE\nexec cat\n"}
	archive, conf := imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{greet}}).Archive(t, "example.com/box:1"), t.TempDir()
	if err := os.WriteFile(filepath.Join(conf, "word"), []byte("hello"), 0o644); err != nil {
		t.Fatal(err)
	}
	c.Submit(fmt.Sprintf(containerTree, "docker-archive:"+archive, conf))
	poll.Wait(t, "the greeting in the log of the client", func() string {
		stdout, stderr, _ := lab.Run(t, c.Bin, "logs", "box/client", "--data", n3.Dir)
		if !strings.Contains(stdout, "hello from n1") {
			return "it has: " + stdout + stderr
		}
		return ""
	})
	c.requireContainersSurviveAgents(n1, n2)
	c.waitForUsage("box/client", 3)

	c.CLI("move", "box/server", "--to", n3.Name, "--data", n1.Dir)
	stdout, stderr, code := lab.Run(t, c.Bin, "run-job", "--data", n1.Dir, "box/job", "nc server 7000 </dev/null >&2; echo $$; exit 3")
	if stdout != "1\n" || !strings.Contains(stderr, "hello from n3\n") || code != 3 {
		t.Errorf("run-job: exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	poll.Wait(t, "no container on n1 after the move", c.tracesOf(n1).describeAll)

	killed := c.tracesOf(n3)
	bundles := killed.bundlesInStore()
	if len(bundles) == 0 || len(killed.processes()) == 0 || len(killed.inKernel()) == 0 {
		t.Fatalf("the test does not find the container on n3: %s", killed.describeAll())
	}
	c.Kill(n3)
	poll.Wait(t, "the end of the containers of a killed keeper", func() string {
		return strings.Join(append(killed.processes(), killed.inKernel()...), ", ")
	})
	c.Start(n3)
	poll.Until(t, "the removal of the bundles of a killed keeper", func() bool {
		return !slices.ContainsFunc(killed.bundlesInStore(), func(bundle string) bool { return slices.Contains(bundles, bundle) })
	})
	if left := globAll(append(cgroupfs.LegacyCopies(killed.cgroup), killed.cgroup)...); len(left) > 0 {
		t.Errorf("the killed keeper has left the cgroups %q", left)
	}
	c.Settled()
	c.CLI("delete", "box", "--data", n1.Dir)
	for _, n := range c.Nodes {
		poll.Wait(t, "no container on "+n.Name+" after the delete", c.tracesOf(n).describeAll)
	}
}

// requireContainersSurviveAgents kills the agent of the client's node, and upgrades the node of the server.
func (c *cluster) requireContainersSurviveAgents(server, client *lab.Node) {
	c.T.Helper()
	conn, line, err := greeted(net.JoinHostPort(client.IP, "7001"))
	if err != nil || line != "hello from n1" {
		c.T.Fatalf("the server says %q, %v", line, err)
	}
	defer conn.Close()
	echo := func(when string) {
		fmt.Fprintln(conn, when)
		if line, err := bufio.NewReader(conn).ReadString('\n'); line != when+"\n" {
			c.SkipIfStarved(when + ": the connection has ended")
			c.T.Fatalf("%s: the server says %q, %v", when, line, err)
		}
	}
	describe := func() []string {
		return slices.Concat(c.DescribeProcesses(), c.tracesOf(server).processes(), c.tracesOf(client).processes())
	}
	echo("at first")
	before := describe() // the client's nc exits if its own connection ends
	// A busy machine may take an agent's absence for the loss of its node.
	for _, n := range []*lab.Node{server, client} {
		c.CLI("pause-node", n.Name, "--data", server.Dir)
		defer c.CLI("resume-node", n.Name, "--data", server.Dir)
	}
	c.KillAgent(client)
	c.Settled()
	echo("after a killed agent")
	c.CLI("upgrade", "--data", server.Dir, "--binary", c.Bin)
	c.Settled()
	echo("after an upgrade")
	c.RequireSameProcesses("after a killed agent and an upgrade", before, describe())
}

// waitForUsage waits until the figures that top shows have the memory and all processes of a child.
func (c *cluster) waitForUsage(path string, processes int) {
	c.T.Helper()
	poll.Wait(c.T, "the usage of "+path, func() string {
		var nodes []apitype.NodeUsage
		err := lab.Get(c.Nodes[0].API()+"/v1/usage?path="+path, &nodes)
		for _, n := range nodes {
			if len(n.Children) == 1 && n.Children[0].Processes == processes && n.Children[0].Memory > 0 {
				return ""
			}
		}
		return fmt.Sprintf("%+v, %v", nodes, err)
	})
}

// containerTraces finds what the containers of one keeper have put on the machine.
type containerTraces struct {
	node          *lab.Node
	cgroup, token string
}

// tracesOf returns the traces of the keeper that a node has now.
func (c *cluster) tracesOf(n *lab.Node) containerTraces {
	c.T.Helper()
	record, err := os.ReadFile(filepath.Join(n.Dir, "run", "lives"))
	_, rest, found := strings.Cut(string(record), "\ng ")
	if !found {
		c.T.Fatalf("the keeper of %s has recorded no cgroup: %q, %v", n.Name, record, err)
	}
	cgroup, _, _ := strings.Cut(rest, "\n")
	return containerTraces{n, cgroup, cgroup[strings.LastIndexByte(cgroup, '-')+1:]}
}

func (k containerTraces) describeAll() string {
	return strings.Join(slices.Concat(k.processes(), k.inKernel(), k.bundlesInStore(), k.openNamespaces(),
		globAll(k.cgroup+"/0?*"), globAll(cgroupfs.LegacyCopies(k.cgroup+"/0?*")...)), ", ")
}

func (k containerTraces) bundlesInStore() []string {
	return globAll(k.node.Dir + ".store/containers/*")
}

// processes lists the processes of containers.
func (k containerTraces) processes() (found []string) {
	for _, folder := range globAll("/proc/[0-9]*") {
		cgroup, _ := os.ReadFile(folder + "/cgroup") // the process may have exited
		if !strings.Contains(string(cgroup), k.token) {
			continue
		}
		status, _ := os.ReadFile(folder + "/status")
		if strings.Contains(string(status), fmt.Sprint("\nUid:\t", layout.FirstID)) && !strings.Contains(string(status), "(zombie)") {
			found = append(found, folder)
		}
	}
	return found
}

// inKernel lists the mounts in the node's store, and the bundles in memory.
func (k containerTraces) inKernel() []string {
	found := globAll("/run/selfware-"+k.token+"/containers/*", "/dev/shm/selfware-"+k.token+"/containers/*")
	mounts, _ := os.ReadFile("/proc/self/mounts")
	for line := range strings.Lines(string(mounts)) {
		if strings.Contains(line, k.node.Dir) || strings.Contains(line, k.token) {
			found = append(found, line)
		}
	}
	return found
}

// openNamespaces lists the namespaces of containers that the node's agent or relay holds open.
func (k containerTraces) openNamespaces() (found []string) {
	own, _ := os.Readlink("/proc/self/ns/net")
	agent, _ := os.ReadFile(filepath.Join(k.node.Dir, "run", "agent.pid"))
	files := globAll("/proc/" + strings.TrimSpace(string(agent)) + "/fd/*")
	for _, pid := range k.node.RelayPIDs() {
		files = append(files, globAll(fmt.Sprintf("/proc/%d/fd/*", pid))...)
	}
	for _, file := range files {
		if target, _ := os.Readlink(file); target != own && (strings.HasPrefix(target, "net:") || strings.HasPrefix(target, "user:")) {
			found = append(found, file+" is "+target)
		}
	}
	return found
}

func globAll(patterns ...string) (paths []string) {
	for _, pattern := range patterns {
		matches, _ := filepath.Glob(pattern) // the patterns are valid
		paths = append(paths, matches...)
	}
	return paths
}

package compat

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestUpgradeWithContainers upgrades three nodes of the previous release that have containers, shipped files, volumes and a
// paused update, takes them back, and upgrades them again. No upgrade restarts a child or closes a connection. Each
// version uses the volumes that the other has written. After the level has risen, a downgrade changes nothing.
func TestUpgradeWithContainers(t *testing.T) {
	if !inNamespacesWithRelease(t) {
		return
	}
	old, now := previousAndPresent(t)
	c := startContainers(t, old)
	home := c.homeOf("box/db")
	c.upgradeKeepingContainers(home, now)
	c.moveVolumes(c.nodeAfter(home)) // to the release
	c.moveVolumes(home)              // and from it
	c.upgradeAll(now)
	c.restartContainers()
	c.moveVolumes(c.nodeAfter(home))

	c.upgradeAll(old)
	c.restartContainers()
	c.moveVolumes(home)

	c.upgradeAll(now)
	c.requireFirstLevel()
	c.restartContainers()
	c.keepingContainers(func() {
		c.finish(now, fsm.MaxLevel)
		c.staysBeside(home, old)
	})
	c.restartContainers()
	c.moveVolumes(c.nodeAfter(home))
	c.CLI("rollout", "resume", "box", "--data", home.Dir)
	waitForVersions(c.Cluster, "box/web", "two", "two", "two")
	waitForEndOfUpdate(c.Cluster, "box")
	c.CLI("delete", "box", "--data", home.Dir)
	poll.Wait(t, "the end of all containers", func() string {
		return strings.Join(slices.DeleteFunc(c.DescribeProcesses(), func(p string) bool { return !strings.HasPrefix(p, "box/") }), "\n")
	})
}

// inNamespacesWithRelease is inNamespaces for a test in which the previous release runs containers.
func inNamespacesWithRelease(t *testing.T) bool {
	t.Helper()
	needWhole(t)
	return inNamespaces(t, func() build {
		_, now := previousAndPresent(t)
		return now
	})
}

// containersTree is the format of a tree file. It takes an image, a second image that only the instances
// of "web" use, and a folder of files.
const containersTree = `name: box
children:
  - {id: db, image: %[1]q, run: nc -ll -p 7000 -e cat, user: app, volumes: {db: /data}, env: MARK, grace: 100ms,
     ports: {echo: {at: 7000, publish: 7001, hold: 1m}}}
  - {id: plain, files: %[3]q, run: ./run, user: nobody, volumes: [plain], env: MARK}
  - {id: web, image: %[2]q, run: sleep 100000, replicas: 3, spread: strict, env: MARK, grace: 100ms,
     update: {canary: 1, min_ready: 100ms, order: stop_first}}
`

// volumeFolders has the path of each child's volume, as a shell in that child writes it.
var volumeFolders = map[string]string{"box/db": "/data", "box/plain": "$VOLUME_PLAIN"}

// containers is a cluster of several versions that also runs containersTree.
type containers struct {
	*mixed
	written string // the content of the file "log" in each volume
}

func startContainers(t *testing.T, b build) *containers {
	t.Helper()
	image := func(version string) string {
		files := []imagetest.File{{Path: "/version", Data: version}, {Path: "/data/", UID: imagetest.AppID, GID: imagetest.AppID}}
		return "docker-archive:" + imagetest.Tiny(t, imagetest.Options{Files: files}).Archive(t, "example.com/box:"+version)
	}
	one, two, files := image("one"), image("two"), t.TempDir()
	if err := os.WriteFile(filepath.Join(files, "run"), []byte("#!/bin/sh\nexec sleep 100000\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	c := &containers{mixed: start(t, b, 5)}
	c.Apply(fmt.Sprintf(containersTree, one, one, files))
	c.Submit(fmt.Sprintf(containersTree, one, two, files))
	waitForPausedUpdate(c.Cluster, "box")
	c.checkContainers()
	return c
}

func (c *containers) homeOf(child string) *lab.Node {
	return c.Node(lab.Workers(c.Status())[child].Node)
}

func (c *containers) nodeAfter(p *lab.Node) *lab.Node {
	return c.Nodes[(slices.Index(c.Nodes, p)+1)%len(c.Nodes)]
}

// upgradeAll switches each node that runs another version to b, the leader first, and then uses the commands of b.
func (c *containers) upgradeAll(b build) {
	c.T.Helper()
	for _, p := range c.inOrder(true) {
		if c.runs[p] != b.version {
			c.upgradeKeepingContainers(p, b)
		}
	}
	c.Bin = b.bin
}

func (c *containers) upgradeKeepingContainers(p *lab.Node, b build) {
	c.T.Helper()
	c.keepingContainers(func() { c.upgrade(p, b) })
}

// keepingContainers calls change, and checks that the children keep their processes, that a connection to a container
// stays open, and that a file which a container has written outside its volumes is still there.
func (c *containers) keepingContainers(change func()) {
	c.T.Helper()
	conn, err := net.DialTimeout("tcp", c.Nodes[0].IP+":7001", poll.Deadline)
	if err != nil {
		c.T.Fatal(err)
	}
	defer conn.Close()
	c.requireEcho(conn)
	waitForOutput(c.Cluster, "box/db", "", "echo kept >/tmp/note")
	before := c.mainProcesses()
	change()
	c.requireEcho(conn)
	waitForOutput(c.Cluster, "box/db", "kept\n", "cat /tmp/note")
	c.checkContainers()
	c.RequireSameProcesses(c.versions(), before, c.mainProcesses())
}

func (c *containers) requireEcho(conn net.Conn) {
	c.T.Helper()
	_ = conn.SetDeadline(time.Now().Add(poll.Deadline)) // a broken connection fails the read below
	fmt.Fprintln(conn, "hello")
	if line, err := bufio.NewReader(conn).ReadString('\n'); line != "hello\n" {
		message := fmt.Sprintf("%s: box/db answers %q, %v", c.versions(), line, err)
		c.SkipIfStarved(message)
		c.T.Fatal(message)
	}
}

// mainProcesses describes the first process of each child of the tree. Others come and go with connections and commands.
func (c *containers) mainProcesses() (lines []string) {
	c.T.Helper()
	const children = 5
	c.Wait("the processes of box", func(s apitype.Status) string {
		workers := lab.Workers(s)
		lines = slices.DeleteFunc(c.DescribeProcesses(), func(line string) bool {
			path, _, _ := strings.Cut(line, " ")
			return !strings.HasPrefix(path, "box/") || !strings.Contains(line, fmt.Sprintf(" pid %d,", workers[path].PID))
		})
		if len(lines) != children {
			return fmt.Sprintf("want %d, have %q", children, lines)
		}
		return ""
	})
	return lines
}

// restartContainers restarts both children that have a volume, so that the version which their node runs now starts them.
func (c *containers) restartContainers() {
	c.T.Helper()
	before := c.mainProcesses()
	for _, child := range []string{"box/db", "box/plain"} {
		c.CLI("restart", child, "--data", c.Nodes[0].Dir)
	}
	poll.Wait(c.T, "the end of the restarted processes", func() string {
		return strings.Join(slices.DeleteFunc(c.DescribeProcesses(), func(line string) bool {
			return strings.HasPrefix(line, "box/web") || !slices.Contains(before, line)
		}), "\n")
	})
	c.checkContainers()
}

// moveVolumes moves both children that have a volume to a node, unless they are there.
func (c *containers) moveVolumes(to *lab.Node) {
	c.T.Helper()
	for child := range volumeFolders {
		if c.homeOf(child) != to {
			moveChild(c.Cluster, child, to)
		}
	}
	c.checkContainers()
	c.check()
}

// checkContainers checks that each volume has all lines that were written to it, and adds a line. It also checks
// that the update is still paused, and that each instance of "web" can open a connection to "db".
func (c *containers) checkContainers() {
	c.T.Helper()
	line := fmt.Sprint("line ", strings.Count(c.written, "\n"))
	for child, folder := range volumeFolders {
		waitForOutput(c.Cluster, child, c.written, fmt.Sprintf("cd %s && touch log && cat log", folder))
		if out := runScript(c.Cluster, child, fmt.Sprintf("echo %s >>%s/log", line, folder)); out != "" {
			c.T.Fatalf("%s: %s cannot write to its volume: %s", c.versions(), child, out)
		}
	}
	c.written += line + "\n"
	waitForPausedUpdate(c.Cluster, "box")
	waitForVersions(c.Cluster, "box/web", "one", "one", "two")
	for path := range lab.Workers(c.Status()) {
		if strings.HasPrefix(path, "box/web") {
			waitForOutput(c.Cluster, path, "hello\n", "nc db 7000 -e sh -c 'echo hello; head -n 1 >/tmp/answer' && cat /tmp/answer")
		}
	}
}

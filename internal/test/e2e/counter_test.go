package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// counterProgram counts in its volume, and acknowledges each value in the folder that is its argument. It does not exit
// while that folder has a file "hold".
const counterProgram = `#!/bin/sh
trap 'while [ -e "$1/hold" ]; do sleep 0.05; done; exit 0' TERM
n=$(tail -n 1 "$VOLUME_DATA/count")
while n=$((n + 1)) && echo $n >>"$VOLUME_DATA/count"; do
	echo "$n $SELFWARE_NODE $(cat version)$WORD" >>"$1/acknowledged"
	sleep 0.1
done
`

const (
	counterPath   = "shop/db"
	counterVolume = "shop/data"
)

// counterCluster is a cluster that runs counterProgram.
type counterCluster struct {
	*cluster
	source string // the folder that is shipped
	shared string // the program's argument
}

// startCounterCluster starts three nodes without trees.
func startCounterCluster(t *testing.T) *counterCluster {
	t.Helper()
	need.TestAll(t)
	return newCounterCluster(t, 3)
}

// newCounterCluster starts a cluster without trees. When the test ends, it checks that no acknowledged value was lost.
func newCounterCluster(t *testing.T, nodes int) *counterCluster {
	t.Helper()
	c := &counterCluster{cluster: startCluster(t, nodes, "lan"), source: t.TempDir(), shared: t.TempDir()}
	c.writeFile(c.source, "run", counterProgram)
	c.writeFile(c.source, "version", "v1")
	c.writeFile(c.shared, "acknowledged", "")
	t.Cleanup(c.checkCounts)
	return c
}

// startCounter also runs the program, with more keys for its child, and returns its node and another one.
func startCounter(t *testing.T, keys string) (c *counterCluster, home, other *lab.Node) {
	t.Helper()
	c = startCounterCluster(t)
	c.Apply(c.tree(keys))
	home, other = c.homeAndOther()
	return c, home, other
}

func (c *counterCluster) tree(keys string) string {
	const format = "edition: 2\nname: shop\nupdate: {min_ready: 1s}\nchildren:\n  - {id: db, files: %q, run: [./run, %q], volumes: [data], grace: 2m, %s}\n"
	return fmt.Sprintf(format, c.source, c.shared, keys)
}

func (c *counterCluster) writeFile(dir, name, text string) {
	c.T.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
		c.T.Fatal(err)
	}
}

func (c *counterCluster) remove(path string) {
	c.T.Helper()
	if err := os.RemoveAll(path); err != nil {
		c.T.Fatal(err)
	}
}

// run runs a command through the first running node.
func (c *counterCluster) run(args ...string) string {
	c.T.Helper()
	return c.CLI(append([]string{"--data", c.RunningNodes()[0].Dir}, args...)...)
}

// expect waits until a command prints a text, whether it succeeds or not.
func (c *counterCluster) expect(want string, args ...string) {
	c.T.Helper()
	poll.Wait(c.T, fmt.Sprintf("%q from %v", want, args), func() string {
		stdout, stderr, _ := lab.Run(c.T, c.Bin, append([]string{"--data", c.RunningNodes()[0].Dir}, args...)...)
		if !strings.Contains(stdout+stderr, want) {
			return "it prints:\n" + stdout + stderr
		}
		return ""
	})
}

// waitForVolume waits until counterVolume meets a condition.
func (c *counterCluster) waitForVolume(what string, holds func(apitype.Volume) bool) (v apitype.Volume) {
	c.T.Helper()
	poll.Wait(c.T, what, func() string {
		var all []apitype.Volume
		err := lab.Get(c.RunningNodes()[0].API()+"/v1/volumes", &all)
		i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == counterVolume })
		if i < 0 || !holds(all[i]) {
			return fmt.Sprintf("the volumes are %+v (%v)", all, err)
		}
		v = all[i]
		return ""
	})
	return v
}

func (c *counterCluster) homeAndOther() (home, other *lab.Node) {
	c.T.Helper()
	home = c.Node(c.waitForVolume("the volume", func(v apitype.Volume) bool { return v.Status == "ready" }).Node)
	return home, c.Nodes[(slices.Index(c.Nodes, home)+1)%len(c.Nodes)]
}

// acknowledged returns the lines that the program has written.
func (c *counterCluster) acknowledged() []string {
	c.T.Helper()
	text, err := os.ReadFile(filepath.Join(c.shared, "acknowledged"))
	if err != nil {
		c.T.Fatal(err)
	}
	return slices.Collect(strings.Lines(string(text)))
}

// waitForCounting waits until a version of the program acknowledges another value on a node.
func (c *counterCluster) waitForCounting(on *lab.Node, version string) {
	c.T.Helper()
	before := len(c.acknowledged())
	c.Wait(version+" to count on "+on.Name, func(s apitype.Status) string {
		lines, db := c.acknowledged(), lab.Workers(s)[counterPath]
		if len(lines) == before || !strings.HasSuffix(lines[len(lines)-1], " "+on.Name+" "+version+"\n") || db.Status != "running" {
			return fmt.Sprintf("the last line is %q, and the child is %+v", lines[max(0, len(lines)-1):], db)
		}
		return ""
	})
}

func (c *counterCluster) checkCounts() {
	last := 0
	for _, line := range c.acknowledged() {
		n, _ := strconv.Atoi(strings.Fields(line)[0]) // 0 is reported below
		if n <= last {
			c.T.Errorf("P23: the line %q was acknowledged after the value %d", line, last)
		}
		last = n
	}
	c.remove(filepath.Join(c.shared, "hold"))
}

// holdMove begins a move, and keeps it in a phase until release is called. The leader aborts a move that is kept in the
// phase "final" for 10 s.
func (c *counterCluster) holdMove(to *lab.Node, phase string) (release func()) {
	c.T.Helper()
	waitForPhase := func(phase string) {
		c.waitForVolume("the phase "+phase, func(v apitype.Volume) bool { return v.Transfer != nil && string(v.Transfer.Phase) == phase })
	}
	letProgramExit := func() { c.remove(filepath.Join(c.shared, "hold")) }
	c.leadElsewhere(to)
	if phase == "copying" {
		release = c.freezeStore(to)
		c.run("move", counterPath, "--to", to.Name, "--timeout", "0")
		waitForPhase(phase)
		return release
	}
	c.writeFile(c.shared, "hold", "")
	c.run("move", counterPath, "--to", to.Name, "--timeout", "0")
	waitForPhase("stopping")
	if phase == "stopping" {
		return letProgramExit
	}
	release = c.freezeStore(to)
	letProgramExit()
	waitForPhase(phase)
	return release
}

// leadElsewhere makes sure that a node does not lead, so that uploads do not need its store.
func (c *counterCluster) leadElsewhere(n *lab.Node) {
	c.T.Helper()
	if c.Leader() == n {
		next := c.Follower()
		c.run("raft", "transfer", next.Name)
		c.WaitForLeader(next)
	}
}

// waitForNoProblem waits until the cluster lists no problem, except those of a busy machine.
func (c *counterCluster) waitForNoProblem() {
	c.T.Helper()
	poll.Wait(c.T, "an empty list of problems", func() string {
		var list view.Overview
		if err := lab.Get(c.RunningNodes()[0].API()+"/v1/problems", &list); err != nil {
			return err.Error()
		}
		for _, p := range list.Problems {
			if p.Kind != "disk_slow" && p.Kind != "node_saturated" {
				return fmt.Sprintf("it has %+v", p)
			}
		}
		return ""
	})
}

// freezeStore stops the store process of a node until thaw is called.
func (c *counterCluster) freezeStore(n *lab.Node) (thaw func()) {
	c.T.Helper()
	pid := waitForAnotherStore(c.T, n, nil)[0]
	poll.StopProcess(c.T, pid)
	return func() {
		if slices.Contains(n.StorePIDs(), pid) { // a new agent kills it
			_ = syscall.Kill(pid, syscall.SIGCONT)
		}
	}
}

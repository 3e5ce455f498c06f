package mirrortest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
)

// patience limits every wait. The guests are slow, and a catch-up may have to copy whole images.
const patience = 4 * time.Minute

// waitFor waits until try returns nil.
func waitFor(t testing.TB, what string, try func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for err := try(); err != nil; err = try() {
		if !wait.Sleep(ctx, time.Second/2) {
			t.Fatalf("gave up waiting until %s: %v", what, err)
		}
	}
}

func waitUntil(t testing.TB, what string, holds func() bool) {
	t.Helper()
	waitFor(t, what, func() error {
		if !holds() {
			return errors.New("not yet")
		}
		return nil
	})
}

type volume = apitype.Volume

// cluster has the nodes n1 and n2 in guests, and the node outside. These three vote. A third guest has the node n3.
type cluster struct {
	t       testing.TB
	dir     string
	guests  []*guest
	outside *exec.Cmd
	// program is the binary for commands, and for the nodes that are not started yet.
	program string
}

func newCluster(t testing.TB) *cluster { return newClusterWith(t, 640, gossip.LAN) }

// hardware describes the guests. The zero value stands for two guests, each with 640 MiB of memory and a store of 12 GiB.
type hardware struct{ guests, memoryMiB, storeGiB int }

// newMachines returns a cluster whose guests are off, and which has no nodes yet.
func newMachines(t testing.TB, h hardware) *cluster {
	dir, err := os.MkdirTemp(programs, "")
	check(t, err)
	c := &cluster{t: t, dir: dir, program: filepath.Join(programs, "selfware-node")}
	for i := range cmp.Or(h.guests, 2) {
		c.guests = append(c.guests, newGuest(t, i+1, h, dir))
	}
	t.Cleanup(c.close)
	return c
}

func newClusterWith(t testing.TB, mebibytes int, profile gossip.Profile) *cluster {
	return newClusterOn(t, hardware{memoryMiB: mebibytes}, profile)
}

func newClusterOn(t testing.TB, h hardware, profile gossip.Profile) *cluster {
	c := newMachines(t, h)
	c.startNodes(profile)
	return c
}

func (c *cluster) startNodes(profile gossip.Profile) {
	c.startOutside("init", "--name", "outside", "--bind", outsideAddress, "--profile", string(profile), "--token-file", c.dir+"/token")
	c.repairEverything()
	for _, g := range c.guests[:2] {
		c.beginJoin(g)
	}
	waitFor(c.t, "all nodes vote", func() error {
		if nodes, err := c.tryCommand("nodes"); err != nil || strings.Count(nodes, "voter")+strings.Count(nodes, "leader") < 3 {
			return fmt.Errorf("%s (%v)", nodes, err)
		}
		return nil
	})
	for _, g := range c.guests[2:] {
		c.beginJoin(g)
		waitUntil(c.t, g.name()+" has joined", func() bool { return strings.Contains(c.command("nodes"), g.name()) })
	}
	for _, g := range c.guests {
		g.run("touch /run/system/joined; sync")
	}
}

func (c *cluster) beginJoin(g *guest) {
	g.installProgram(c.program)
	const join = "selfware-node join %s --name %s --data /run/system/node --store /run/disk/store --token-file %s/token"
	g.run(fmt.Sprintf("("+join+"; touch /run/enabled) >>/run/system/log 2>&1 &", outsideAddress, g.name(), c.dir))
}

func (c *cluster) close() {
	if c.t.Failed() {
		for _, args := range [][]string{{"status"}, {"volumes"}, {"tree"}, {"events"}} {
			output, err := c.tryCommand(args...)
			c.t.Logf("%s (%v):\n%s", args[0], err, output[max(0, len(output)-7000):])
		}
		for _, g := range c.guests {
			c.t.Log(g.describe())
		}
	}
	c.killOutside()
	for _, g := range c.guests {
		g.cutPower()
	}
	os.RemoveAll(c.dir)
}

func (c *cluster) startOutside(args ...string) {
	log, err := os.OpenFile(filepath.Join(c.dir, "outside.log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(c.t, err)
	defer log.Close()
	c.outside = exec.Command(c.program, append(args, "--data", c.dir+"/outside")...)
	c.outside.Stdout, c.outside.Stderr = log, log
	check(c.t, c.outside.Start())
}

// killOutside kills the keeper of the node outside, which takes its other processes along.
func (c *cluster) killOutside() {
	if c.outside != nil {
		_ = c.outside.Process.Kill()
		_ = c.outside.Wait()
		c.outside = nil
	}
}

// repairEverything ends all faults of machines and links, and waits until all guests answer.
func (c *cluster) repairEverything() {
	if c.outside == nil {
		c.startOutside("run")
	}
	for _, g := range c.guests {
		g.setLink("master lab")
		g.setLink("type bridge_slave isolated off")
		g.sendSignal(syscall.SIGCONT)
		g.powerOn()
		g.store.isHung.Store(false)
	}
	for _, g := range c.guests {
		g.waitForBoot()
	}
}

// tryCommand runs selfware-node against the node outside.
func (c *cluster) tryCommand(args ...string) (string, error) {
	return c.tryCommandFor(patience, args...)
}

func (c *cluster) tryCommandFor(limit time.Duration, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	output, err := exec.CommandContext(ctx, c.program, append([]string{"--data", c.dir + "/outside"}, args...)...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%v: %w: %s", args, err, output)
	}
	return string(output), err
}

// command repeats a command until it succeeds, because an overloaded guest can cause an election at any time.
func (c *cluster) command(args ...string) (output string) {
	c.t.Helper()
	waitFor(c.t, args[0]+" succeeds", func() (err error) {
		output, err = c.tryCommand(args...)
		return err
	})
	return output
}

func (c *cluster) treeFile() string { return filepath.Join(c.dir, "t.yaml") }

// applyTree applies the tree "t" with these children, and does not wait for them.
func (c *cluster) applyTree(children ...string) {
	c.t.Helper()
	c.command("apply", c.writeTree(children...))
}

// writeTree writes the file of the tree "t", and returns its path.
func (c *cluster) writeTree(children ...string) string {
	c.t.Helper()
	path := c.treeFile()
	check(c.t, os.WriteFile(path, []byte("name: t\nchildren:\n"+strings.Join(children, "")), 0o644))
	_, err := c.tryCommand("validate", path)
	check(c.t, err)
	return path
}

// waitForVolumes waits until the cluster has volumes, and holds is true for all of them.
func (c *cluster) waitForVolumes(what string, holds func(apitype.Volume) bool) (all []apitype.Volume) {
	c.t.Helper()
	waitFor(c.t, what, func() error {
		output, err := c.tryCommand("volumes", "--json")
		all = nil
		if err := cmp.Or(err, json.Unmarshal([]byte(output), &all)); err != nil {
			return err
		}
		if len(all) == 0 || slices.ContainsFunc(all, func(v volume) bool { return !holds(v) }) {
			return errors.New(output)
		}
		return nil
	})
	return all
}

func isProtected(v apitype.Volume) bool {
	return v.Status == "ready" && v.Mirror != nil && v.Mirror.State == "protected"
}

// waitUntilProtected returns the home and the standby of the first volume.
func (c *cluster) waitUntilProtected() (home, standby *guest) {
	c.t.Helper()
	first := c.waitForVolumes("all volumes are protected", isProtected)[0]
	return c.guestNamed(first.Node), c.guestNamed(first.Mirror.Standby)
}

func (c *cluster) guestNamed(name string) *guest {
	return c.guests[slices.IndexFunc(c.guests, func(g *guest) bool { return g.name() == name })]
}

func (c *cluster) waitUntilHomeIs(g *guest) {
	c.t.Helper()
	c.waitForVolumes("all volumes are on "+g.name(), func(v volume) bool { return v.Node == g.name() && v.Transfer == nil })
}

func (c *cluster) waitForProblem(kind string) {
	c.t.Helper()
	waitFor(c.t, "status has the problem "+kind, func() error {
		if output, _ := c.tryCommand("status", "--check", "--json"); !strings.Contains(output, `"`+kind+`"`) {
			return errors.New(output)
		}
		return nil
	})
}

// checkCopiesAreIdentical stops the tree for a moment, and compares the images of the home and the standby.
func (c *cluster) checkCopiesAreIdentical() {
	c.t.Helper()
	c.command("stop", "t")
	const sumImages = `cd /run/disk/store/mirrors; for id in [0-9]*; do dd if=$id/image bs=4M iflag=direct status=none | cksum; done`
	waitFor(c.t, "the copies are identical", func() error { // the node itself may still write to a volume
		home, standby := c.waitUntilProtected()
		for _, g := range c.guests {
			g.run("sync")
		}
		if first, second := home.run(sumImages), standby.run(sumImages); first != second {
			return fmt.Errorf("the home has\n%s\nand the standby has\n%s", first, second)
		}
		return nil
	})
	c.command("start", "t")
}

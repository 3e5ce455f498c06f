package e2e

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// followAdvice runs, on a node, each command in the output of status that contains a text. It returns what they print.
func (c *counterCluster) followAdvice(on *lab.Node, text string) string {
	c.T.Helper()
	const preamble = `bin=$1 dir=$2; selfware-node() { "$bin" --data "$dir" "$@"; }; set -e -o pipefail`
	script := preamble
	status := c.CLI("status", "--data", on.Dir)
	for line := range strings.Lines(status) {
		if _, command, isAdvice := strings.Cut(line, " do: "); isAdvice && strings.Contains(command, text) {
			script += "\n" + command
		}
	}
	output, err := exec.Command("bash", "-c", script, "bash", c.Bin, on.Dir).CombinedOutput()
	if err != nil || script == preamble {
		c.T.Fatalf("cannot follow the advice with %q: %v\n%s\n%s", text, err, output, status)
	}
	return string(output)
}

// The machine has lost its data dir, but not its store. One look at status must be enough to get both volumes back.
func TestAdviceForTwoLostVolumes(t *testing.T) {
	c := startCounterCluster(t)
	c.Apply(strings.Replace(c.tree("nodes: [n2]"), "[data]", "[data, wal]", 1)) // nodes join through n1
	home, _ := c.homeAndOther()
	c.waitForCounting(home, "v1")
	c.Stop(home)
	c.expect("shop/db waits for its volumes shop/data and shop/wal", "status")
	c.remove(home.Dir)
	c.joinUnderOldName(home)
	c.expect("-c . | selfware-node volumes import shop/wal", "status")
	c.followAdvice(home, "tar -C")
	c.waitForCounting(home, "v1")
	c.waitForNoProblem()
}

func TestAdviceForAStrandedCopy(t *testing.T) {
	c := startCounterCluster(t)
	c.Apply(c.tree("nodes: [n2]"))
	home, _ := c.homeAndOther()
	c.waitForCounting(home, "v1")
	c.run("stop", counterPath)
	c.Stop(home)
	c.expect("keeps that copy until you delete it", "volumes", "remove", counterVolume)
	c.Start(home)
	c.expect(home.Name+" keeps an earlier copy of the volume shop/data (", "status")
	c.followAdvice(home, "tar -C")
	c.run("start", counterPath)
	c.waitForCounting(c.Node(c.waitForVolume("the volume", func(v apitype.Volume) bool { return v.Status == "ready" }).Node), "v1")
	c.followAdvice(home, "rm -r")
	poll.Until(t, "the end of the problem", func() bool { return !strings.Contains(c.run("status"), "earlier copy") })
}

package compat

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// runScript runs a shell script inside a child. If that fails, the result has the error.
func runScript(c *lab.Cluster, child, script string) string {
	c.T.Helper()
	out, errOut, code := lab.Run(c.T, c.Bin, "exec", "--data", c.Nodes[0].Dir, child, "--", "sh", "-c", script)
	if code != 0 {
		return fmt.Sprintf("exit code %d: %s%s", code, out, errOut)
	}
	return out
}

// waitForOutput repeats a shell script inside a child until it succeeds with this output.
func waitForOutput(c *lab.Cluster, child, want, script string) {
	c.T.Helper()
	c.Wait(fmt.Sprintf("the output of %q in %s", script, child), func(s apitype.Status) string {
		if worker := lab.Workers(s)[child]; worker.Status != "running" {
			return fmt.Sprintf("the child is %s (%s)", worker.Status, worker.Reason)
		}
		if got := runScript(c, child, script); got != want {
			return fmt.Sprintf("it is %q, want %q", got, want)
		}
		return ""
	})
}

// waitForVersions waits until the instances of a child have these words in their file "version", in sorted order.
func waitForVersions(c *lab.Cluster, child string, want ...string) {
	c.T.Helper()
	c.Wait("the versions of "+child, func(s apitype.Status) string {
		var got []string
		for path, worker := range lab.Workers(s) {
			if !strings.HasPrefix(path, child) {
				continue
			}
			if worker.Status != "running" {
				return fmt.Sprintf("%s is %s (%s)", path, worker.Status, worker.Reason)
			}
			got = append(got, strings.TrimSpace(runScript(c, path, "cat version")))
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Sprintf("they are %q, want %q", got, want)
		}
		return ""
	})
}

// rolloutOf returns the update of a tree, or nil if it has none.
func rolloutOf(s apitype.Status, tree string) *apitype.Rollout {
	for _, t := range s.Trees {
		if t.Name == tree {
			return t.Rollout
		}
	}
	return nil
}

// waitForPausedUpdate waits until the update of a tree has paused after one canary.
func waitForPausedUpdate(c *lab.Cluster, tree string) {
	c.T.Helper()
	c.Wait("the paused update of "+tree, func(s apitype.Status) string {
		if r := rolloutOf(s, tree); r == nil || r.Status != "halted" || !r.Canary || r.Done != 1 {
			return fmt.Sprintf("it is %+v", r)
		}
		return ""
	})
}

func waitForEndOfUpdate(c *lab.Cluster, tree string) {
	c.T.Helper()
	c.Wait("the end of the update of "+tree, func(s apitype.Status) string {
		if r := rolloutOf(s, tree); r != nil {
			return fmt.Sprintf("it is %+v", r)
		}
		return ""
	})
}

// moveChild moves a child with its volumes, and checks that it runs on the target.
func moveChild(c *lab.Cluster, child string, to *lab.Node) {
	c.T.Helper()
	c.CLI("move", child, "--to", to.Name, "--timeout", poll.Deadline.String(), "--data", c.Nodes[0].Dir)
	if node := lab.Workers(c.Status())[child].Node; node != to.Name {
		c.T.Fatalf("after its move to %s, %s is on %q", to.Name, child, node)
	}
}

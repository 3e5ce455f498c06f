package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestRemovedNode: a node ends in peace when it is removed. Started again, it ends with the code after
// which the shipped unit leaves it alone, and the commands that it prints bring the machine back.
func TestRemovedNode(t *testing.T) {
	t.Parallel()
	unit, err := os.ReadFile(filepath.Join(checkout, "deploy", "selfware-node.service"))
	if err != nil || !strings.Contains(string(unit), fmt.Sprintf("\nRestartPreventExitStatus=%d %d %d\n", exitUsage, exitRemoved, exitBadDataDir)) {
		t.Errorf("the unit would start a removed node again and again (%v)", err)
	}
	c := lab.NewCluster(t, lab.Config{Bin: binary, Block: freeBlock(t), Nodes: 2, Profile: "fast"})
	first, second := c.Nodes[0], c.Nodes[1]
	both := func(s api.Status) string {
		for _, n := range s.Nodes {
			if n.Name == second.Name && n.Status == "alive" {
				return ""
			}
		}
		return "the second node is missing"
	}
	c.CLI("init", "--data", first.Dir, "--name", first.Name, "--bind", first.IP, "--profile", "fast", "--no-run")
	c.Start(first)
	c.Join(second, "fast")
	c.Start(second)
	c.Until(20*time.Second, "two nodes", both)

	c.CLI("leave", second.Name, "--data", first.Dir)
	if code, late := second.Ended(20 * time.Second); late || code != exitDone {
		t.Errorf("the removed node ended with %d, late: %v", code, late)
	}
	if r := runBinary(t, ".", "", "status", "--data", second.Dir); !strings.Contains(r.err, "selfware-node join ") || strings.Contains(r.err, "selfware-node run") {
		t.Errorf("commands do not tell that the node is removed: %s", r.err)
	}
	c.Start(second)
	if code, late := second.Ended(20 * time.Second); late || code != exitRemoved {
		t.Fatalf("started again, it ended with %d, late: %v", code, late)
	}
	log, err := os.ReadFile(c.LogFile(second))
	if err != nil {
		t.Fatal(err)
	}
	advice := regexp.MustCompile(`(?m)^ +(mv .*)\n +(selfware-node join .*)$`).FindStringSubmatch(string(log))
	if advice == nil {
		t.Fatalf("it does not say what to do:\n%s", log)
	}
	cmd := exec.Command("sh", "-c", advice[1]+" && "+advice[2]+" --no-run")
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(binary)+":"+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c.Start(second)
	c.Until(20*time.Second, "it is back", both)
}

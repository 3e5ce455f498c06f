package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestRemovedNode: a node ends in peace when it is removed. Started again, it ends with the code after
// which the shipped unit leaves it alone, and the commands that it prints bring the machine back.
func TestRemovedNode(t *testing.T) {
	t.Parallel()
	unit, err := os.ReadFile(filepath.Join(checkout, "deploy", "selfware-node.service"))
	if err != nil || !strings.Contains(string(unit), fmt.Sprintf("\nRestartPreventExitStatus=%d %d %d\n", exit.Usage, exit.Removed, exit.BadDataDir)) {
		t.Errorf("the unit would start a removed node again and again (%v)", err)
	}
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 2})
	first, second := c.Nodes[0], c.Nodes[1]
	c.CLI("leave", second.Name, "--data", first.Dir)
	if code := c.WaitForExit(second); code != exit.Done {
		t.Errorf("the removed node ended with %d", code)
	}
	if r := runBinary(t, ".", "", "status", "--data", second.Dir); !strings.Contains(r.err, "selfware-node join ") || strings.Contains(r.err, "selfware-node run") {
		t.Errorf("commands do not tell that the node is removed: %s", r.err)
	}
	c.Start(second)
	if code := c.WaitForExit(second); code != exit.Removed {
		t.Fatalf("started again, it ended with %d", code)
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
	c.Settled()
}

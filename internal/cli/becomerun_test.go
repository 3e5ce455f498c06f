package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestTokenIsNotLeft: after a join no process of the node has the token in its arguments or its
// environment, where others of the machine could read it.
func TestTokenIsNotLeft(t *testing.T) {
	need.Root(t) // a keeper shows its environment to nobody else
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 1})
	first := c.Nodes[0]
	token := strings.TrimSpace(c.CLI("token", "--data", first.Dir))
	second := c.NewNode("n2", 2)
	second.Env = []string{flags.EnvToken + "=" + token}
	c.Nodes = append(c.Nodes, second)
	dir := second.Dir
	cmd := exec.Command(binary, "join", first.IP, "--token", token, "--data", dir, "--name", second.Name, "--bind", second.IP, "--log-level", "warn")
	c.StartCommand(second, cmd)
	c.Settled()
	for _, of := range []string{"keeper", "agent", "watcher"} {
		pid, err := os.ReadFile(filepath.Join(dir, "run", of+".pid"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{"cmdline", "environ"} {
			text, err := os.ReadFile(fmt.Sprintf("/proc/%s/%s", strings.TrimSpace(string(pid)), file))
			if err != nil || len(text) == 0 && of != "watcher" {
				t.Fatalf("%s of the %s: %q, %v", file, of, text, err)
			}
			if strings.Contains(string(text), token) {
				t.Errorf("the %s of the %s has the token: %q", file, of, text)
			}
		}
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", cmd.Process.Pid))
	if want := "run\x00--data\x00" + dir + "\x00--log-level=warn\x00"; !strings.Contains(string(text), want) {
		t.Errorf("it became %q, not %q", text, want)
	}
}

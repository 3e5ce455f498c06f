package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestDeploySaysWhichCheckFails has health checks that pass only when apply has explained their failure.
func TestDeploySaysWhichCheckFails(t *testing.T) {
	t.Parallel()
	output, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	l := startLive(t, map[string]string{"mill.yaml": fmt.Sprintf(`name: mill
children:
  - id: wheel
    run: sleep 999
    probe: {exec: [grep, -q, "wheel is still starting: its startup check has not passed: ", %[1]s], interval: 1s}
  - id: sieve
    run: sleep 999
    readiness: {exec: [grep, -q, "sieve is still starting: its readiness check fails: ", %[1]s], interval: 1s}
`, output.Name())})
	cmd := exec.CommandContext(t.Context(), binary, "apply", "mill.yaml", "--wait", "--data", l.data)
	cmd.Dir, cmd.Stdout, cmd.Stderr = l.dir, output, output
	if err := cmd.Run(); err != nil {
		text, _ := os.ReadFile(output.Name())
		t.Fatalf("%v: %s", err, text)
	}
	if out := l.run(t, "why wheel"); strings.Contains(out, "has not passed") {
		t.Errorf("the failure is still shown:\n%s", out)
	}
}

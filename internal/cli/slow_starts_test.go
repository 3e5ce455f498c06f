package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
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

func TestDeploySaysWhyAVolumeIsNotCreated(t *testing.T) {
	server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode([]apitype.Volume{
			{Name: "blog/data", User: "blog/db", Node: "n1", Status: "creating", Fault: "no space"},
			{Name: "shop/data", User: "shop/db", Node: "n1", Status: "creating", Fault: "no space"},
			{Name: "shop/logs", User: "shop/db", Node: "n1", Status: "creating"},
		})
	})
	defer server.Close()
	cl, err := client.New(client.Config{API: server.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	var out strings.Builder
	s := newSlowStarts(&out, cl)
	for range 2 {
		clear(s.askedAt)
		s.explainWaits(t.Context(), apitype.TreeStatus{Name: "shop", Children: []apitype.ChildStatus{{Path: "shop/db", Status: "starting"}}})
	}
	if want := "  the volume shop/data cannot be created on n1: no space\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

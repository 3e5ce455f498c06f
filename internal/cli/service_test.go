package cli

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestMissingAddressHasACommand: a node whose address is gone from the machine says what to type, and
// that gives it another one.
func TestMissingAddressHasACommand(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	runBinary(t, dir, "", "init", "--no-run", "--data", "d", "--bind", "203.0.113.1")
	r := runBinary(t, dir, "", "run", "--data", "d")
	advice := regexp.MustCompile(`:\n +selfware-node (init --data d --no-run --bind) \S+\n +selfware-node run --data d\n`).FindStringSubmatch(r.err)
	if r.code != 1 || advice == nil || !strings.Contains(r.err, "this machine has no such address") {
		t.Fatalf("exit code %d, and it prints\n%s", r.code, r.err)
	}
	r = runBinary(t, dir, "", append(strings.Fields(advice[1]), "127.0.0.9")...)
	if s, err := node.Load(filepath.Join(dir, "d")); err != nil || s.Bind != "127.0.0.9" {
		t.Errorf("the node is at %s after that (%v): %s", s.Bind, err, r.err)
	}
}

// TestFormerProgramComesBack: after a failed upgrade the command says how the file of the former
// program gets its place back.
func TestFormerProgramComesBack(t *testing.T) {
	t.Parallel()
	installed := filepath.Join(t.TempDir(), "selfware-node")
	install := func(from string) {
		if out, err := exec.Command("install", "-m", "755", from, installed).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	install(binary)
	c := lab.StartCluster(t, lab.Config{Bin: installed, Nodes: 1, Profile: "fast"})
	install("/bin/true")
	r := runBinary(t, filepath.Dir(installed), "", "upgrade", "--data", c.Nodes[0].Dir, "--binary", filepath.Base(installed))
	_, advice, ok := strings.Cut(r.err, "  install ")
	if r.code != 1 || !ok {
		t.Fatalf("exit code %d, and it prints\n%s", r.code, r.err)
	}
	need.Root(t) // only root may read the file that the keeper runs
	if out, err := exec.Command("sh", "-c", "install "+advice).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	was, err := os.ReadFile(binary)
	is, err2 := os.ReadFile(installed)
	if err != nil || err2 != nil || !bytes.Equal(was, is) {
		t.Errorf("it is another file (%v, %v)", err, err2)
	}
	if r := runBinary(t, t.TempDir(), "", "upgrade", "--data", c.Nodes[0].Dir, "--binary", "/bin/true"); strings.Contains(r.err, "install ") {
		t.Errorf("the file of the node is in its place, but it prints\n%s", r.err)
	}
}

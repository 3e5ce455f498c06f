package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestJoinLimitsWaitForTokenFile: the time limit of join also applies to --token-file, under both of its
// names, and the error tells an empty file from a missing file.
func TestJoinLimitsWaitForTokenFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "empty"), []byte("\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		flags, want string
		code        int
	}{
		{"--token-file empty --timeout 300ms", "empty is still empty after 300ms", exit.Failed},
		{"--token-file empty --timeout 0", "empty is empty", exit.Failed},
		{"--token-file missing --timeout 300ms", "missing did not appear within 300ms", exit.Failed},
		{"--token-file missing --timeout 0", "missing does not exist", exit.Failed},
	} {
		r := runBinary(t, dir, "", strings.Fields("join 127.0.0.1:9 --data d "+test.flags)...)
		if r.code != test.code || !strings.Contains(r.err, test.want) {
			t.Errorf("%s: exit code %d, want %d and %q\n%s", test.flags, r.code, test.code, test.want, r.err)
		}
	}
}

func TestMemberStartsDespiteTokenFileOfAnotherCluster(t *testing.T) {
	t.Parallel()
	dir := testDir(t)
	file := filepath.Join(dir, "d", "token")
	token, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	c := lab.NewCluster(t, lab.Config{Bin: binary, Nodes: 1})
	c.Init()
	member := c.Nodes[0]
	c.Start(member)
	c.Settled()
	c.Stop(member)
	join := []string{"join", "127.0.0.1:9", "--data", member.Dir}
	for _, flags := range [][]string{{"--token", strings.TrimSpace(string(token))}, {"--token-file", file, "--no-run"}} {
		if r := runBinary(t, dir, "", append(join, flags...)...); r.code != exit.Failed || !strings.Contains(r.err, "use another --data") {
			t.Errorf("%q: exit code %d\n%s", flags, r.code, r.err)
		}
	}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.Command(binary, append(join, "--token-file", file)...)
	cmd.Stdout, cmd.Stderr = log, log
	c.StartCommand(member, cmd)
	c.Settled()
	if said, err := os.ReadFile(log.Name()); err != nil || !strings.Contains(string(said), "warning: the token in "+file) {
		t.Errorf("got no warning (%v):\n%s", err, said)
	}
}

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestJournal: if stderr is the journal of systemd, each line of keeper, agent and watcher has a priority and
// no time, after an upgrade too. A file takes the place of the journal here.
func TestJournal(t *testing.T) {
	t.Parallel()
	c := lab.NewCluster(t, lab.Config{Bin: binary, Nodes: 1, Profile: "fast"})
	n := c.Nodes[0]
	file := c.LogFile(n)
	var s syscall.Stat_t
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Stat(file, &s); err != nil {
		t.Fatal(err)
	}
	n.Env = []string{fmt.Sprintf("JOURNAL_STREAM=%d:%d", s.Dev, s.Ino)}
	c.Form(1)
	c.CLI("upgrade", "--data", n.Dir, "--binary", binary)
	c.Settled()
	c.Submit("name: shop\nchildren:\n  - {id: stays, run: sleep 99}\n  - {id: fails, run: sh -c 'exit 3', restart_type: temporary}\n")
	wants := []string{
		`(?m)^<6>level=INFO msg="node runs" node=n1 `, `(?m)^<6>level=INFO msg=upgrading part=keeper `, `(?m)^<6>level=INFO msg="child started" .* path=shop/stays pid=`,
		`(?m)^<4>level=WARN msg="child ended" .* path=shop/fails `,
	}
	var log []byte
	c.Wait("all have logged", func(apitype.Status) string {
		log, _ = os.ReadFile(file)
		for _, want := range wants {
			if !regexp.MustCompile(want).Match(log) {
				return "the log has no line " + want
			}
		}
		return ""
	})
	for line := range strings.Lines(string(log)) {
		if !regexp.MustCompile(`^<[3-7]>level=`).MatchString(line) {
			t.Errorf("this line is not for the journal: %s", line)
		}
	}
	// Only root can read the environment of the watcher.
	pid, _ := os.ReadFile(filepath.Join(n.Dir, "run", "watcher.pid"))
	if env, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/environ"); !strings.Contains(string(env), n.Env[0]) && !os.IsPermission(err) {
		t.Errorf("the watcher does not know the journal: %q, %v", env, err)
	}
}

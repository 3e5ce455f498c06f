package cli

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// live is a cluster of one real node, for commands that need one.
type live struct {
	*lab.Cluster
	dir  string // where the commands run
	data string
}

// startLive starts the node, and writes files into the folder of its commands.
func startLive(t *testing.T, files map[string]string) live {
	t.Helper()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 1, Profile: "lan"})
	l := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}
	for name, text := range files {
		path := filepath.Join(l.dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

// run runs a command that must succeed.
func (l live) run(t *testing.T, line string) (out string) {
	t.Helper()
	r := runBinary(t, l.dir, "", append(strings.Fields(line), "--data", l.data)...)
	if r.code != 0 {
		t.Fatalf("%s: exit code %d, %s%s", line, r.code, r.out, r.err)
	}
	return r.out
}

// TestTreeFile: what `tree --file` prints is the file that is in force.
func TestTreeFile(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": `# the night shift
name: lab
restart_policy: {max_restarts: 2, max_seconds: 10m}
on_exhausted: {retry_after: 5m}
children:
  - {id: oven, run: sleep 99, grace: 2m, memory: 64MiB, env: {MODE: "a: b"}}
  - {id: pens, pool: {size: 1, max: 3, template: {run: sleep 99}}}
`})
	l.run(t, "apply lab.yaml")
	l.run(t, "scale lab/pens 2")
	text := l.run(t, "tree --file lab")
	for _, want := range []string{"max_seconds: 600", "retry_after: 5m", "grace: 2m", "memory: 64MiB"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
	if err := os.WriteFile(filepath.Join(l.dir, "back.yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"back.yaml", "lab.yaml"} {
		if out := l.run(t, "plan "+file); !strings.Contains(out, "tree lab: no changes") {
			t.Errorf("plan %s: %s", file, out)
		}
	}
	l.run(t, "apply back.yaml")
}

// TestSeveralFiles: a folder and several files are applied, planned and deleted as one.
func TestSeveralFiles(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{
		"set/mill.yaml": "name: mill\nchildren: [{id: wheel, run: sleep 99}]\n",
		"set/bake.yml":  "name: bake\nafter: mill\nchildren: [{id: oven, run: sleep 99}]\n",
		"set/notes.txt": "not a tree",
		"shop.json":     `{"name": "shop", "children": [{"id": "till", "run": "sleep 99"}]}`,
		"turned.yaml":   "name: mill\nafter: bake\nchildren: [{id: wheel, run: sleep 99}]\n",
		"typo.yaml":     "name: typo\nchilren: []\n",
		"none/notes":    "",
	})
	fails := func(line string, code int, want string) {
		t.Helper()
		r := runBinary(t, l.dir, "", append(strings.Fields(line), "--data", l.data)...)
		if r.code != code || !strings.Contains(r.err, want) {
			t.Errorf("%s: exit code %d, %s; want %d and %q", line, r.code, r.err, code, want)
		}
	}
	trees := func(want string) {
		t.Helper()
		if out := l.run(t, "tree"); !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
	if out := l.run(t, "validate set -f shop.json"); strings.Count(out, " is valid\n") != 3 {
		t.Errorf("validate prints %s", out)
	}
	if out := l.run(t, "plan set"); !strings.Contains(out, "tree mill is new") || strings.Contains(out, "it will wait") || strings.Contains(out, "--if-match") {
		t.Errorf("plan prints %s", out)
	}
	fails("apply set typo.yaml", 1, "typo.yaml:2:1: ")
	fails("apply -f none", 1, "cannot find a tree file in the folder none")
	trees("no trees")
	if out := l.run(t, "apply -f set --wait"); !strings.Contains(out, ". Applied mill (revision 1)") || !strings.Contains(out, "tree bake is running") {
		t.Errorf("apply prints %s", out)
	}
	fails("apply shop.json turned.yaml", 1, "mill comes after bake, bake comes after mill; none of the trees was changed")
	fails("apply turned.yaml set", 1, "cannot use set/mill.yaml: the tree mill is also in turned.yaml")
	fails("apply set --if-match 0815", 2, "each tree has its own tag")
	fails("tree shop", 1, "there is no tree")
	fails("delete mill shop", 1, "none of the trees was changed")
	trees("└─ wheel  running")
	if out := l.run(t, "delete -f set --wait"); !strings.Contains(out, "tree bake is gone\ntree mill is gone\n") {
		t.Errorf("delete prints %s", out)
	}
	l.run(t, "apply -f shop.json")
}

// TestShortNames: commands that only read take the end of a path, if it is the end of one path.
func TestShortNames(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{
		"mill.yaml": `name: mill
children:
  - {id: wheel, run: [sh, -c, "echo turns; exec sleep 99"]}
  - id: shed
    supervisor: {}
    children:
      - {id: cat, run: [sh, -c, "echo purrs; exec sleep 99"]}
      - {id: bake, run: [sh, -c, "echo mill bread; exec sleep 99"]}
`,
		"bake.yaml": "name: bake\nchildren: [{id: cat, run: [sh, -c, 'echo sleeps; exec sleep 99']}]\n",
	})
	l.run(t, "apply -f mill.yaml -f bake.yaml --wait")
	for line, want := range map[string]string{
		"logs wheel":                "turns\n",
		"logs shed/cat":             "purrs\n",
		"logs mill/shed/cat":        "purrs\n",
		"logs bake":                 "bake/cat | sleeps\n", // a full path, though another one ends in it
		"logs shed --grep urr":      "mill/shed/cat  | purrs\n",
		"logs shed -n 0":            "",
		"events --after-index 0 up": "",
	} {
		if out := l.run(t, line); out != want {
			t.Errorf("%s prints\n%s, want\n%s", line, out, want)
		}
	}
	for line, want := range map[string]string{
		"logs wheel --json": `{"stream":"stdout","text":"turns",`, "logs bake --json": `{"path":"bake/cat","stream":"stdout","text":"sleeps",`,
		"logs shed": "mill/shed/bake | mill bread\n",
		"why wheel": "mill/wheel", "why shed --json": `"path": "mill/shed"`, "explain shed/bake": "mill/shed/bake", "events bake": "tree bake is new",
	} {
		if out := l.run(t, line); !strings.Contains(out, want) || strings.Contains(out, "mill is new") {
			t.Errorf("%s prints\n%s, want %q", line, out, want)
		}
	}
	for line, want := range map[string]string{
		"logs cat": `"cat" is ambiguous: write the full path, one of bake/cat, mill/shed/cat`, "why cat": "bake/cat, mill/shed/cat", "events cat": "bake/cat, mill/shed/cat",
		"logs dog": `there is no tree "dog"`, "why dog": `there is no tree "dog"`, "stop wheel": "unknown tree", "restart shed/bake": "unknown tree",
	} {
		if r := runBinary(t, l.dir, "", append(strings.Fields(line), "--data", l.data)...); r.code != 1 || !strings.Contains(r.err, want) {
			t.Errorf("%s: exit code %d, %s; want %q", line, r.code, r.err, want)
		}
	}
	for _, line := range []string{"why mill/cat", "restart mill/cat --dry-run", "pause mill/cat", "resume mill/cat", "stop mill/wheel mill/cat"} {
		if out := l.run(t, line); !strings.Contains(out, "mill/shed/cat") {
			t.Errorf("%s prints\n%s", line, out)
		}
	}
	l.run(t, "start mill/wheel")
	if r := runBinary(t, l.dir, "", "exec", "--data", l.data, "mill/bake", "--", "echo", "mill/cat"); r.out != "mill/cat\n" {
		t.Errorf("exec without the supervisor: %s%s", r.out, r.err)
	}
	if r := runBinary(t, l.dir, "", "exec", "--data", l.data, "wheel", "--", "true"); !strings.Contains(r.err, "write the full path, mill/wheel") {
		t.Errorf("exec with a short name: %s", r.err)
	}
}

// TestFollowTree: a followed tree has the lines of all its children, also of one that comes later.
func TestFollowTree(t *testing.T) {
	t.Parallel()
	worker := "  - {id: %s, run: [sh, -c, 'echo %[1]s begins; exec sleep 99']}\n"
	one := "name: mill\nchildren:\n" + fmt.Sprintf(worker, "wheel")
	l := startLive(t, map[string]string{"one.yaml": one, "two.yaml": one + fmt.Sprintf(worker, "sieve")})
	l.run(t, "apply one.yaml --wait")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, "logs", "-f", "mill", "--data", l.data)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	for _, want := range []string{"mill/wheel | wheel begins", "mill/sieve | sieve begins"} {
		if !lines.Scan() || lines.Text() != want {
			t.Errorf("got %q, want %q", lines.Text(), want)
		}
		l.run(t, "apply two.yaml")
	}
	cancel()
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != 0 {
		t.Errorf("after Ctrl-C the exit code is %d", code)
	}
}

// TestRestoreInAnotherCluster: while children run there, and over a restart of its node. The secrets come
// along with the recovery code alone.
func TestRestoreInAnotherCluster(t *testing.T) {
	t.Parallel()
	old := startLive(t, map[string]string{"mill.yaml": "name: mill\nchildren:\n  - {id: wheel, exclusive: true, run: sleep 99, secrets: {key: mill/key}}\n  - {id: cat, run: sleep 99}\n"})
	if r := runBinary(t, old.dir, "a secret", "secret", "set", "mill/key", "--data", old.data); r.code != 0 {
		t.Fatalf("%+v", r)
	}
	old.run(t, "apply mill.yaml --wait")
	old.run(t, "stop mill/cat")
	old.run(t, "raft snapshot save early")
	if err := os.WriteFile(filepath.Join(old.dir, "code"), []byte(old.run(t, "recovery-code")), 0o600); err != nil {
		t.Fatal(err)
	}
	old.expect(t, "raft snapshot restore early --yes --recovery-code-file code", 1, `(?s)before its cluster had a recovery code.*restore without --recovery-code-file`)
	old.run(t, "access add ci --role operate --print")
	if r := runBinary(t, old.dir, "http://127.0.0.1:9/hook", "notify", "set", "--format", "json", "--data", old.data); r.code != 0 {
		t.Fatalf("%+v", r)
	}
	service := httptest.NewServer(http.NotFoundHandler())
	defer service.Close()
	if r := runBinary(t, old.dir, service.URL, "notify", "heartbeat", "--data", old.data); r.code != 0 {
		t.Fatalf("%+v", r)
	}
	old.run(t, "lock")
	old.run(t, "token --worker")
	old.run(t, "raft snapshot save state")
	l := startLive(t, map[string]string{"shop.yaml": "name: shop\nchildren: [{id: till, exclusive: true, run: sleep 98}]\n"})
	l.run(t, "apply shop.yaml --wait")
	before := l.Status()
	file := filepath.Join(old.dir, "state")
	if r := runBinary(t, l.dir, "", "raft", "snapshot", "restore", file, "--yes", "--data", l.data); r.code != 1 || !strings.Contains(r.err, "has trees (shop); add --replace") {
		t.Errorf("without --replace: exit code %d, %s", r.code, r.err)
	}
	r := runBinary(t, l.dir, "", "raft", "snapshot", "restore", file, "--yes", "--replace", "--data", l.data)
	_, advised, found := strings.Cut(r.err, "restore again:\n  selfware-node ")
	if r.code != 0 || !found || !strings.Contains(r.err, "that need them cannot start: mill/key") {
		t.Fatalf("without the recovery code: exit code %d, %s", r.code, r.err)
	}
	for _, command := range []string{"access add ci --role operate --print", "token --worker", "notify set --format json", "notify heartbeat", "lock"} {
		if !strings.Contains(r.out, "\n  selfware-node "+command+"\n") {
			t.Errorf("the restore does not advise %s:\n%s", command, r.out)
		}
	}
	l.expect(t, strings.Replace(strings.TrimSpace(advised), "code.txt", filepath.Join(old.dir, "code"), 1), 0, `now has 1 tree from cluster .*\nrestored 1 secret\n`)
	l.expect(t, "notify show", 0, `^Alerts are off`)
	running := func() {
		t.Helper()
		l.Wait("wheel alone runs", func(s apitype.Status) string {
			if len(s.Trees) != 1 || s.Trees[0].Name != "mill" || s.Trees[0].Children[0].Status != "running" || s.Trees[0].Children[1].Status != "stopped" {
				return fmt.Sprintf("%+v", s.Trees)
			}
			return ""
		})
		if err := syscall.Kill(before.Trees[0].Children[0].PID, 0); err == nil {
			t.Error("the till still runs, though its tree was replaced")
		}
	}
	running()
	l.Kill(l.Nodes[0])
	l.Start(l.Nodes[0])
	running()

	l.run(t, "recovery-code")
	for _, line := range regexp.MustCompile(`(?m)^  selfware-node (.*)`).FindAllStringSubmatch(r.out, -1) {
		if r := runBinary(t, l.dir, service.URL, append(strings.Fields(line[1]), "--data", l.data)...); r.code != 0 {
			t.Errorf("the advice %s fails: %+v", line[1], r)
		}
	}
}

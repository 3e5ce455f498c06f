package e2e

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const goodTree = `name: good
restart_policy: {backoff: {fixed: 0s}}
children:
  - {id: a, run: [sleep, "100000"], env: MARK}
  - {id: b, run: [sleep, "100000"], env: MARK}
`

// bad is one piece of bad input: what is done, and what the error must say.
type bad struct {
	name string
	do   func(t *testing.T, c *cluster) (stdout, stderr string, code int)
	code int
	says []string
}

// file applies a tree file of this text.
func file(text string, flags ...string) func(*testing.T, *cluster) (string, string, int) {
	return func(t *testing.T, c *cluster) (string, string, int) {
		path := filepath.Join(t.TempDir(), "tree.yaml")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return lab.Run(t, c.Bin, append([]string{"apply", path, "--data", c.Nodes[0].Dir}, flags...)...)
	}
}

// cmd runs the binary; DIR is the first node's data dir, IP its address, FRESH
// an empty folder.
func cmd(args ...string) func(*testing.T, *cluster) (string, string, int) {
	return func(t *testing.T, c *cluster) (string, string, int) {
		r := strings.NewReplacer("DIR", c.Nodes[0].Dir, "IP", c.Nodes[0].IP, "FRESH", filepath.Join(t.TempDir(), "new"))
		mine := make([]string, len(args))
		for i, a := range args {
			mine[i] = r.Replace(a)
		}
		return lab.Run(t, c.Bin, mine...)
	}
}

func badInput(block loopback.Block) []bad {
	return []bad{
		{"malformed file", file("name: x\nchildren: [\n"), 1, []string{"tree.yaml:"}},
		{"no yaml at all", file("\x00\x01\x02"), 1, []string{"tree.yaml"}},
		{"empty file", file(""), 1, []string{"tree.yaml"}},
		{"unknown key", file("name: x\nchildren:\n  - id: a\n    run: sleep 1\n    restart_typ: permanent\n"), 1,
			[]string{"tree.yaml:5:5", `"restart_typ"`, `"restart_type"`}},
		{"duplicate id", file("name: x\nchildren:\n  - {id: a, run: sleep 1}\n  - {id: a, run: sleep 1}\n"), 1, []string{"tree.yaml:4", `"a"`}},
		{"cycle of aliases", file("name: x\nchildren: &c\n  - {id: a, supervisor: {strategy: one_for_one}, children: *c}\n"), 1, []string{"tree.yaml:"}},
		{"window that can never trip", file("name: x\nrestart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 30s}}\nchildren: [{id: a, run: sleep 1}]\n"), 1,
			[]string{"5 × 30s", "60"}},
		{"missing program", file("name: missing\non_exhausted: stop\nrestart_policy: {max_restarts: 2, backoff: {fixed: 0s}}\nchildren: [{id: x, run: [no-such-program-here], on_exhausted: escalate}]\n",
			"--wait", "--timeout", poll.Deadline.String()), 1, []string{"missing/x", "no-such-program-here"}},
		{"unknown child", cmd("why", "good/zzz", "--data", "DIR"), 1, []string{"good/zzz"}},
		{"unknown tree", cmd("stop", "nope", "--data", "DIR"), 1, []string{"nope"}},
		{"unknown node", cmd("drain", "n9", "--data", "DIR"), 1, []string{"n9"}},
		{"move to an unknown node", cmd("move", "good/a", "--to", "n9", "--data", "DIR"), 1, []string{"n9"}},
		{"damaged token", cmd("join", "IP", "--token", "sw1-abcdef", "--data", "FRESH", "--bind", block.IP(9), "--no-run"), 1, []string{"token"}},
		{"init of a dir that joined", func(t *testing.T, c *cluster) (string, string, int) {
			return lab.Run(t, c.Bin, "init", "--data", c.Nodes[1].Dir, "--no-run")
		}, 1, []string{"cannot init", "joined"}},
		{"settings that conflict", cmd("init", "--data", "DIR", "--name", "other", "--no-run"), 1, []string{"--name", "n1", "other"}},
		{"data dir in use", cmd("run", "--data", "DIR"), 1, []string{"another node process uses it"}},
		{"wrong cluster", wrongCluster, 1, []string{"cluster"}},
		{"wrong token", wrongKey, 1, []string{"token"}},
		{"port in use", portInUse, 1, []string{"already in use", block.IP(1)}},
		{"data dir of another version", otherVersion, 1, []string{"format 99"}},
		{"data dir of another node", otherNode, 1, []string{"belongs to node"}},
		{"copied data dir", copied, 1, []string{"was its data dir copied", block.IP(2)}},
		{"copied data dir, same address", copiedWhole, 1, []string{"already in use", block.IP(2)}},
		{"wiped raft log", wiped, 1, []string{"must join again with an empty data dir"}},
	}
}

// otherToken gives a token of a cluster of its own.
func otherToken(t *testing.T, c *cluster) string {
	dir := filepath.Join(t.TempDir(), "other")
	c.CLI("init", "--data", dir, "--name", "o1", "--bind", c.Block.IP(8), "--no-run")
	return strings.TrimSpace(c.CLI("token", "--data", dir))
}

func wrongCluster(t *testing.T, c *cluster) (string, string, int) {
	return joinNothing(t, c, otherToken(t, c))
}

// wrongKey joins with the right cluster's id and another key.
func wrongKey(t *testing.T, c *cluster) (string, string, int) {
	right := strings.TrimSpace(c.CLI("token", "--data", c.Nodes[0].Dir))
	return joinNothing(t, c, forge(t, right))
}

// joinNothing tries a token and checks that nothing was written.
func joinNothing(t *testing.T, c *cluster, token string) (string, string, int) {
	dir := filepath.Join(t.TempDir(), "joiner")
	out, errOut, code := lab.Run(t, c.Bin, "join", c.Nodes[0].IP, "--token", token, "--data", dir, "--bind", c.Block.IP(9), "--no-run")
	if _, err := os.Stat(filepath.Join(dir, "node.json")); err == nil {
		t.Error("a data dir was prepared though joining failed")
	}
	return out, errOut, code
}

func portInUse(t *testing.T, c *cluster) (string, string, int) {
	dir := filepath.Join(t.TempDir(), "clash")
	c.CLI("init", "--data", dir, "--name", "clash", "--bind", c.Nodes[0].IP, "--no-run")
	return lab.Run(t, c.Bin, "run", "--data", dir)
}

// edited prepares a data dir and then damages it.
func edited(t *testing.T, c *cluster, damage func(dir string) error) (string, string, int) {
	dir := filepath.Join(t.TempDir(), "edited")
	c.CLI("init", "--data", dir, "--name", "e1", "--bind", c.Block.IP(7), "--no-run")
	if err := damage(dir); err != nil {
		t.Fatal(err)
	}
	return lab.Run(t, c.Bin, "run", "--data", dir)
}

func otherVersion(t *testing.T, c *cluster) (string, string, int) {
	return edited(t, c, func(dir string) error {
		path := filepath.Join(dir, "node.json")
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(path, []byte(strings.Replace(string(data), `"format": 1`, `"format": 99`, 1)), 0o644)
	})
}

func otherNode(t *testing.T, c *cluster) (string, string, int) {
	return edited(t, c, func(dir string) error {
		return os.WriteFile(filepath.Join(dir, "raft", "node-id"), []byte("somebody-else\n"), 0o600)
	})
}

// copiedWhole starts a copy of a running node's data dir as it is.
func copiedWhole(t *testing.T, c *cluster) (string, string, int) {
	return lab.Run(t, c.Bin, "run", "--data", copyOf(t, c.Nodes[1]))
}

func copyOf(t *testing.T, p *lab.Node) string {
	dir := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(dir, onlyFiles{os.DirFS(p.Dir)}); err != nil {
		t.Fatal(err)
	}
	return dir
}

// copied starts a copy of a running node's data dir at another address.
func copied(t *testing.T, c *cluster) (string, string, int) {
	dir := copyOf(t, c.Nodes[1])
	path := filepath.Join(dir, "node.json")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	data = []byte(strings.Replace(string(data), c.Nodes[1].IP, c.Block.IP(6), 1))
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	return lab.Run(t, c.Bin, "run", "--data", dir)
}

// onlyFiles hides sockets, which cannot be copied.
type onlyFiles struct{ fs.FS }

func (f onlyFiles) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Type()&fs.ModeSocket != 0 }), err
}

func wiped(t *testing.T, c *cluster) (string, string, int) {
	return edited(t, c, func(dir string) error {
		return os.WriteFile(filepath.Join(dir, "boot"), []byte("3\n"), 0o600)
	})
}

// TestBadInput: each gets a clear error and a non-zero exit, and the children
// that run notice nothing.
func TestBadInput(t *testing.T) {
	c := startCluster(t, 3, "lan")
	c.Apply(goodTree)
	before := c.DescribeProcesses()
	if len(before) != 2 {
		t.Fatalf("want two lives, got %+v", before)
	}
	for _, b := range badInput(c.Block) {
		t.Run(b.name, func(t *testing.T) {
			out, errOut, code := b.do(t, c)
			if code != b.code {
				t.Errorf("exit code %d, want %d", code, b.code)
			}
			if strings.Contains(errOut, "goroutine ") || strings.Contains(errOut, "panic") {
				t.Errorf("a stack trace is no error message:\n%s", errOut)
			}
			for _, want := range b.says {
				if !strings.Contains(errOut, want) {
					t.Errorf("the error should say %q:\n%s%s", want, out, errOut)
				}
			}
			if t.Failed() {
				return
			}
			t.Logf("%s", strings.TrimSpace(errOut))
		})
	}
	c.RequireSameProcesses("after bad input", before, c.DescribeProcesses())
}

// TestFullDisk fills a node's disk: its agent stops and says why, and so does each
// that its keeper starts. Its children run elsewhere, nothing acknowledged is lost;
// with room again the node comes back by itself, and gives up what it still ran.
func TestFullDisk(t *testing.T) {
	need.Root(t)
	need.NotShort(t)
	disk := filepath.Join(t.TempDir(), "disk")
	if err := os.Mkdir(disk, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=3m"); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(disk, syscall.MNT_DETACH) })
	c := startCluster(t, 3, "lan")
	c.Apply(goodTree)
	small := &lab.Node{Name: "n4", Dir: filepath.Join(disk, "n4"), IP: c.Block.IP(4)}
	// n3 makes room for the node on the small disk, which then votes.
	c.CLI("leave", "n3", "--data", c.Nodes[0].Dir)
	c.Kill(c.Nodes[2])
	c.Join(small)
	c.Nodes[2] = small
	c.Start(small)
	c.Wait("n4 to vote", func(s apitype.Status) string {
		for _, n := range s.Nodes {
			if n.Name == "n4" && n.Voter && n.Status == "alive" {
				return ""
			}
		}
		return fmt.Sprintf("%+v", s.Nodes)
	})
	filler := filepath.Join(disk, "filler")
	fill(t, filler)
	c.untilAgentEnds(small, func(i int) {
		c.CLI("restart", "good/a", "--data", c.Nodes[0].Dir)
	})
	if log, _ := os.ReadFile(c.LogFile(small)); !strings.Contains(string(log), "no space left") {
		t.Errorf("the full node should say so; its log ends:\n%s", log[max(0, len(log)-2000):])
	}
	c.Wait("children elsewhere", func(s apitype.Status) string {
		for path, child := range lab.Workers(s) {
			if child.Status != "running" || child.Node == "n4" {
				return fmt.Sprintf("%s is %s on %s", path, child.Status, child.Node)
			}
		}
		return ""
	})
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	c.Wait("n4 back", func(s apitype.Status) string {
		for _, n := range s.Nodes {
			if n.Name == "n4" && n.Status == "alive" {
				return c.MissingChildren(s, []string{"good/a", "good/b"})
			}
		}
		return "n4 is not alive"
	})
}

// fill takes all the room that is left.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for block := make([]byte, 4096); ; {
		if _, err := f.Write(block); err != nil {
			return
		}
	}
}

// untilAgentEnds gives the node work until its agent has ended by itself.
func (c *cluster) untilAgentEnds(p *lab.Node, work func(i int)) {
	c.T.Helper()
	first := c.AgentPID(p)
	for i := range 200 {
		if now := c.AgentPID(p); now != first || syscall.Kill(first, 0) != nil {
			return
		}
		work(i)
	}
	c.T.Fatalf("the agent of %s still runs on its full disk", p.Name)
}

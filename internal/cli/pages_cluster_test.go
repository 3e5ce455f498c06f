package cli

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// first is the page whose commands create the cluster. It runs before all other pages.
const first = "docs/guides/install.md"

// guide stands for the machines that the pages describe: three nodes on loopback addresses.
type guide struct {
	*lab.Cluster
	bin    string // used in place of /usr/local/bin
	unit   string // the text of deploy/selfware-node.service
	folder string // the working directory for the commands of a page
}

// TestPagesOnCluster runs the "console cluster" blocks of all pages in order. It compares the output with
// the page, except for the parts that differ from run to run.
func TestPagesOnCluster(t *testing.T) {
	t.Parallel()
	unit, err := os.ReadFile(filepath.Join(checkout, "deploy", "selfware-node.service"))
	if err != nil {
		t.Fatal(err)
	}
	g := &guide{bin: t.TempDir(), unit: string(unit)}
	g.Cluster = lab.NewCluster(t, lab.Config{Bin: filepath.Join(g.bin, "selfware-node"), Nodes: 3})
	for _, n := range g.Nodes {
		n.Env = []string{host.EnvTemporary + "=1"} // the folder of a test may be on tmpfs
	}
	texts := pages(t)
	blocks, _ := blocksOf(first, texts[first])
	g.follow(t, blocks)
	if t.Failed() {
		return // there is no cluster for the other pages
	}
	delete(texts, first)
	for _, page := range slices.Sorted(maps.Keys(texts)) {
		blocks, _ := blocksOf(page, texts[page])
		t.Run(subtestName(page), func(t *testing.T) { g.follow(t, blocks) })
	}
}

// follow runs the commands of one page, and then deletes all trees. A yaml block whose first line is
// "# NAME.yaml" is saved under that name.
func (g *guide) follow(t *testing.T, blocks []block) {
	g.folder = t.TempDir()
	top, err := filepath.Abs(checkout)
	for name, target := range map[string]string{"bin": filepath.Dir(binary), "examples": filepath.Join(top, "examples"), "deploy": filepath.Join(top, "deploy")} {
		if err = errors.Join(err, os.Symlink(target, filepath.Join(g.folder, name))); err != nil {
			t.Fatal(err)
		}
	}
	done := false
	for _, b := range blocks {
		switch name, _, _ := strings.Cut(b.text, "\n"); {
		case b.kind == "yaml" && strings.HasPrefix(name, "# ") && strings.HasSuffix(name, ".yaml"):
			if err := os.WriteFile(filepath.Join(g.folder, name[2:]), []byte(b.text), 0o644); err != nil {
				t.Fatal(err)
			}
		case b.kind == "console cluster":
			for _, c := range b.calls(t) {
				g.call(t, b, c)
			}
			done = true
		}
	}
	if !done {
		return
	}
	for _, tree := range g.Status().Trees {
		g.CLI("delete", tree.Name, "--wait", "--yes", "--data", g.Nodes[0].Dir)
	}
}

// readOnlyCommand matches commands that change nothing. They are repeated until their output matches the
// page, because the cluster may need a moment to reach that state.
var readOnlyCommand = regexp.MustCompile(`^selfware-node (status|tree|nodes|why|events|logs|plan|explain)\b`)

// jobWaitNotice matches what run-job prints while a run waits. The pages share a cluster, and after a restore on an earlier page,
// an exclusive job waits until the old leases have expired.
var jobWaitNotice = regexp.MustCompile(`(?m)^selfware-node: run \d+ of \S+ is waiting: .*\n`)

func (g *guide) call(t *testing.T, b block, c call) {
	t.Helper()
	node := g.Nodes[0]
	for _, n := range g.Nodes {
		if n.Name == c.node {
			node = n
		}
	}
	switch c.text {
	case "systemctl enable --now selfware-node", "systemctl start selfware-node":
		g.Start(node) // as ExecStart does
		return
	case "systemctl stop selfware-node":
		g.Stop(node)
		return
	case "rm -rf /var/lib/selfware /var/lib/selfware.store":
		lab.MakeFoldersWritable(node.Dir + ".store") // the pages assume root
	}
	began := time.Now()
	wrong := ""
	poll.Try(func() string {
		printed, code := g.shell(t, node, c.text)
		printed = jobWaitNotice.ReplaceAllString(printed, "")
		if code != 0 == c.showsError() && c.withMaskedOutput().matchesOutput(masked(printed)) {
			t.Logf("%v: %s (%v)\n%s", b, c.text, time.Since(began).Round(time.Millisecond), printed)
			wrong = ""
			return ""
		}
		wrong = fmt.Sprintf("%v: %s: exit code %d, and it prints\n%s", b, c.text, code, printed)
		if !readOnlyCommand.MatchString(c.text) {
			return "" // a command that changes something runs only once
		}
		return wrong
	})
	if wrong != "" {
		t.Error(wrong)
	}
}

var execReloadLine = regexp.MustCompile(`(?m)^ExecReload=(.*)$`)

// shell runs a command line on a node. It replaces the page's folders and addresses with those of the
// test, and changes them back in the output.
func (g *guide) shell(t *testing.T, node *lab.Node, line string) (printed string, code int) {
	t.Helper()
	line = strings.ReplaceAll(line, "systemctl reload selfware-node", execReloadLine.FindStringSubmatch(g.unit)[1])
	if strings.Contains(line, "sw1-…") {
		line = strings.ReplaceAll(line, "sw1-…", strings.TrimSpace(g.CLI("token", "--data", g.Nodes[0].Dir)))
	}
	address := g.Block.Prefix()
	line = strings.NewReplacer("/var/lib/selfware", node.Dir, "/usr/local/bin", g.bin, "/etc/systemd/system", g.bin, "10.0.0.", address).Replace(line)
	for _, ip := range regexp.MustCompile(`\b\d+\.\d+\.\d+\.\d+\b`).FindAllString(line, -1) {
		if !strings.HasPrefix(ip, "127.") {
			t.Fatalf("%s: %s is not the address of a test node", line, ip)
		}
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
	cmd.Dir = g.folder
	cmd.Env = append(os.Environ(), "PATH="+g.bin+":"+os.Getenv("PATH"), "SELFWARE_DATA="+node.Dir, lab.ShortWait)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return strings.NewReplacer(node.Dir, "/var/lib/selfware", g.bin, "/usr/local/bin", address, "10.0.0.").Replace(string(out)), cmd.ProcessState.ExitCode()
}

// degradedNodeReport matches what a deploy says about its nodes if the machine of the test is overloaded.
var degradedNodeReport = regexp.MustCompile(`Meanwhile, status reports:\n(. n\d is degraded.*\n(    .*\n)*)+`)

// outputMasks lists the parts of the output that differ from run to run, each with its placeholder.
var outputMasks = []struct {
	what *regexp.Regexp
	as   string
}{
	{regexp.MustCompile(`(?m)^\d\w*( of \w+ at most)?: waiting for .*\n`), ""}, // only on a slow machine
	{degradedNodeReport, ""},
	// Pages show the output at a terminal, where the date comes first. In a pipe it comes last.
	{regexp.MustCompile(`(?m)^( *\d+\. )\d{4}-\d\d-\d\d [\d:.]+ [-+\d:]+  (.*)$`), "$1$2  DATE"},
	{regexp.MustCompile(`\b\d{4}-\d\d-\d\dT[\d:.]+(Z|[-+][\d:]+)`), "DATE"},
	{regexp.MustCompile(`\b\d\d:\d\d:\d\d(\.\d+)?\b`), "TIME"},
	{regexp.MustCompile(`\b(\d+(\.\d+)?(ns|µs|ms|s|m|h))+\b`), "LONG"},
	{regexp.MustCompile(`\bc-[0-9a-f]{12}\b`), "CLUSTER"},
	{regexp.MustCompile(`\b(index|term|epoch|pid|kill -9) +\d+\b`), "$1 N"},
	{regexp.MustCompile(`(?m)^(\W*)\d+\b`), "${1}N"},
	{regexp.MustCompile(`\b(asked|scaled) by \w+`), "$1 by USER"},
	{regexp.MustCompile(`\bn[1-3](-[0-9a-f]{8})?\b`), "NODE"},
	{regexp.MustCompile(`\b\d{4,}\b`), "N"},
	{regexp.MustCompile(`([^\n ]) +`), "$1 "},
}

// withMaskedOutput returns the call with outputMasks applied to the output that the page shows.
func (c call) withMaskedOutput() call {
	if len(c.shows) > 0 {
		c.shows = strings.Split(masked(strings.Join(c.shows, "\n")), "\n")
	}
	return c
}

func masked(text string) string {
	for _, v := range outputMasks {
		text = v.what.ReplaceAllString(text, v.as)
	}
	return text
}

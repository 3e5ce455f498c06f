package cli

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// devAddressPrefix is where the dev command puts its nodes: at 127.0.0.11 and the following addresses.
const devAddressPrefix = "127.0.0."

// TestPagesDemo checks the output of "make demo" against the README. It kills the processes that the demo
// suggests: first a child, then the leader, and then the child again, which escalates.
func TestPagesDemo(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	loopback.ReserveFixed(t, devAddressPrefix)
	text, err := os.ReadFile(filepath.Join(checkout, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	blocks, _ := blocksOf("README.md", string(text))
	for _, b := range blocks {
		if b.kind != "console demo" {
			continue
		}
		for _, c := range b.calls(t) {
			printed := runDemo(t)
			shown := lowerRestartLimit.Replace(strings.Join(c.shows, "\n"))
			c.shows = strings.Split(maskChildPaths(shown), "\n")
			if !c.withMaskedOutput().matchesOutput(masked(maskChildPaths(printed))) {
				t.Errorf("%v: it prints\n%s", b, printed)
			}
			t.Log(printed)
		}
		return
	}
	t.Error("the README does not show the demo")
}

// lowerRestartLimit changes the shop's tree file and the README's events to a limit of one restart in ten minutes. So the
// second crash escalates, even on a slow machine.
var lowerRestartLimit = strings.NewReplacer(
	"max_restarts: 5\n  max_seconds: 60\n", "max_restarts: 1\n  max_seconds: 600\n",
	"1 of 5 in 1m0s", "1 of 1 in 10m0s",
	"5 of 5 in 1m0s", "1 of 1 in 10m0s",
)

// maskChildPaths hides the paths of children, because the killed node runs different ones each time.
func maskChildPaths(text string) string {
	return regexp.MustCompile(`\bshop/[a-z0-9/]+`).ReplaceAllString(text, "CHILD")
}

var (
	// suggestedKill matches a line in which the demo suggests what to kill.
	suggestedKill = regexp.MustCompile(`^ *kill -9 (\d+) *# (child|node) `)
	// suggestedInspection matches a command that the demo suggests for a second terminal.
	suggestedInspection = regexp.MustCompile(`^  (/\S+ --data \S+ (?:status|tree))$`)
)

// runDemo runs the shop on three nodes until its supervisor gives up, and returns the output.
func runDemo(t *testing.T) string {
	t.Helper()
	dir := prepareShop(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, "dev", "examples/shop.yaml")
	cmd.Dir = dir
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGINT) }
	cmd.WaitDelay = 30 * time.Second
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	suggestions := 0
	var inspections []string
	var page string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(&printed, lines.Text())
		if m := suggestedInspection.FindStringSubmatch(lines.Text()); m != nil {
			inspections = append(inspections, m[1])
		}
		if url, ok := strings.CutPrefix(lines.Text(), "Watch it at "); ok {
			page = url
		}
		if strings.Contains(lines.Text(), "shop has failed") {
			cancel()
		}
		m := suggestedKill.FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		if m[2] == "child" {
			suggestions++
		}
		switch {
		case suggestions == 1 && m[2] == "child", suggestions == 2 && m[2] == "node":
			killSuggestedProcess(t, m[1])
			if m[2] == "child" { // killing a node also resets the connections through its relay
				loadPage(t, page)
			} else if len(inspections) > 0 {
				waitUntilANodeIsDown(t, strings.Fields(inspections[0])[2])
			}
			for _, command := range inspections {
				if out, err := exec.CommandContext(ctx, "sh", "-c", command).CombinedOutput(); err != nil {
					t.Errorf("after kill -9 of the %s, %s: %v\n%s", m[2], command, err, out)
				}
			}
		case suggestions == 3 && m[2] == "child":
			loadPage(t, page)
			killSuggestedProcess(t, m[1])
		}
	}
	_ = cmd.Wait() // it was interrupted
	if len(inspections) != 2 {
		t.Errorf("the demo suggests %q, want two commands for a second terminal", inspections)
	}
	return printed.String()
}

func killSuggestedProcess(t *testing.T, number string) {
	t.Helper()
	pid, err := strconv.Atoi(number)
	if err == nil {
		err = syscall.Kill(pid, syscall.SIGKILL)
	}
	if err != nil {
		t.Error(err)
	}
}

// waitUntilANodeIsDown waits until a node of the demo in dir refuses connections. The agent of a killed node lives a
// moment longer, and a command that chose it in that moment would fail.
func waitUntilANodeIsDown(t *testing.T, dir string) {
	t.Helper()
	poll.Until(t, "the killed node to close its socket", func() bool {
		for _, name := range []string{"n1", "n2", "n3"} {
			conn, err := net.Dial("unix", node.Socket(filepath.Join(dir, name)))
			if err != nil {
				return true
			}
			conn.Close()
		}
		return false
	})
}

// loadPage loads the shop's page many times, each over a new connection. None may fail.
func loadPage(t *testing.T, url string) {
	t.Helper()
	visitor := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}
	for range 50 {
		res, err := visitor.Get(url)
		if err != nil {
			t.Errorf("the page does not load: %v", err)
			return
		}
		if res.Body.Close(); res.StatusCode != http.StatusOK {
			t.Errorf("the page answers %s", res.Status)
		}
	}
}

// prepareShop makes a folder with the demo's program and tree file, changed to use free ports and a lower restart limit.
func prepareShop(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	build := exec.Command("go", "build", "-ldflags", "-s -w", "-o", filepath.Join(dir, "bin", "shopd"), "./examples/shopd")
	build.Dir = checkout
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	tree, err := os.ReadFile(filepath.Join(checkout, "examples", "shop.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var free []string
	block := loopback.Reserve(t)
	for i, port := range []string{"7480", "7481", "7482"} {
		free = append(free, port, strconv.Itoa(block.Port(i)))
	}
	if err := os.Mkdir(filepath.Join(dir, "examples"), 0o755); err != nil {
		t.Fatal(err)
	}
	changed := lowerRestartLimit.Replace(strings.NewReplacer(free...).Replace(string(tree)))
	if err := os.WriteFile(filepath.Join(dir, "examples", "shop.yaml"), []byte(changed), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

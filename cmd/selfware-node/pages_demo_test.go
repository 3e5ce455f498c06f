package main

import (
	"bufio"
	"context"
	"fmt"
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

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
)

// TestPagesDemo: the output of "make demo" is the one in the README, if the suggested processes
// are killed: first a child, then the leader.
func TestPagesDemo(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	loopback.ReserveFixed(t, "127.0.0.") // the command dev takes 127.0.0.11 and the following addresses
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
			printed := demo(t)
			c.shows = strings.Split(anyChild(strings.Join(c.shows, "\n")), "\n")
			if !c.shown().fits(masked(anyChild(printed))) {
				t.Errorf("%v: it prints\n%s", b, printed)
			}
			t.Log(printed)
		}
		return
	}
	t.Error("the README does not show the demo")
}

// anyChild: who runs on the node that is killed differs.
func anyChild(text string) string {
	return regexp.MustCompile(`\bshop/[a-z0-9/]+`).ReplaceAllString(text, "CHILD")
}

var (
	// advice is how the demo says what to kill.
	advice = regexp.MustCompile(`^ *kill -9 (\d+) *# (child|node) `)
	// looking is how it says what to look at meanwhile.
	looking = regexp.MustCompile(`^  (/\S+ --data \S+ (?:status|tree))$`)
)

// demo runs the shop on three nodes until a killed node's children run elsewhere, and gives
// what was printed.
func demo(t *testing.T) string {
	t.Helper()
	dir := shop(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, "dev", "shop.yaml")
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
	told := 0 // how often
	var looks []string
	var page string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(&printed, lines.Text())
		if m := looking.FindStringSubmatch(lines.Text()); m != nil {
			looks = append(looks, m[1])
		}
		if url, ok := strings.CutPrefix(lines.Text(), "Watch it at "); ok {
			page = url
		}
		m := advice.FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		if m[2] == "child" {
			told++
		}
		switch {
		case told == 1 && m[2] == "child", told == 2 && m[2] == "node":
			pid, _ := strconv.Atoi(m[1])
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
				t.Error(err)
			}
			if m[2] == "child" { // a node takes the connections of its relay with it
				loadPage(t, page)
			}
			for _, command := range looks {
				if out, err := exec.CommandContext(ctx, "sh", "-c", command).CombinedOutput(); err != nil {
					t.Errorf("after kill -9 of the %s, %s: %v\n%s", m[2], command, err, out)
				}
			}
		case told == 3 && m[2] == "child":
			loadPage(t, page)
			cancel() // all has settled once more
		}
	}
	_ = cmd.Wait() // it was interrupted
	if len(looks) != 2 {
		t.Errorf("it says %q, not two commands to look with", looks)
	}
	return printed.String()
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

// shop makes a folder with the demo's programs and tree. The ports are free ones.
func shop(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	build := exec.Command("go", "build", "-o", filepath.Join(dir, "bin", "shopd"), "./examples/shopd")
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
	if err := os.WriteFile(filepath.Join(dir, "shop.yaml"), []byte(strings.NewReplacer(free...).Replace(string(tree))), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

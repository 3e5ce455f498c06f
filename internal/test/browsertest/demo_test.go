package browsertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
)

// startDemo runs what `make demo` runs, except that a killed node stays down. It returns a function that waits for a
// pattern in the output, and returns the first group of the pattern.
func startDemo(t *testing.T) (awaitOutput func(pattern string) string) {
	if out, err := exec.Command("make", "-C", "../../..", "build", "bin/shopd").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	output, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	cmd := exec.CommandContext(t.Context(), "bin/selfware-node", "dev", "--no-restart", "examples/shop.yaml")
	cmd.Dir, cmd.Stdout, cmd.Stderr = "../../..", output, output
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return func(pattern string) string {
		var match [][]byte
		poll.Until(t, "the demo prints "+pattern, func() bool {
			text, _ := os.ReadFile(output.Name())
			match = regexp.MustCompile(pattern).FindSubmatch(text)
			return match != nil
		})
		return string(match[1])
	}
}

// TestDemo follows the first minute of a new user: open the dashboard, and kill the node that the demo suggests.
func TestDemo(t *testing.T) {
	awaitOutput := startDemo(t)
	home := awaitOutput(`The dashboard is at (\S+/ui/)`)
	pid, _ := strconv.Atoi(awaitOutput(`kill -9 (\d+) +# node`))
	b := newTab(t, laptop).open(home + "c/shop/store")
	b.await(`document.querySelector('.curve')?.getAttribute('d').includes('L')`) // the node has recorded a point
	b.inspect("demo-child")
	b.open(home + "t/shop").inspect("demo-tree")
	b.open(home).shows("#trees", "6 of 6 running")
	b.shows("#nodes article:first-child", "cores used")
	b.inspect("demo")

	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	b.shows(".away .departed", " to n")
	b.shows(".placed .moved", " from n")
	b.shows("#trees", "6 of 6 running")
	b.await(`document.getAnimations().length === 0`)
	b.inspect("demo-moved")
}

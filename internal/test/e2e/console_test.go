package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const consoleTree = `edition: 2
name: shop
children:
  - id: web
    image: docker-archive:%s
    run: [sleep, "3600"]
    grace: 100ms
    nodes: [n2]
    volumes: {uploads: {path: /uploads, shared: true}}
    backup: {schedule: manual, max_pause: 1m}
`

// TestTransfersWaitForAConsole follows the advice of status, after the operation itself has named the console.
func TestTransfersWaitForAConsole(t *testing.T) {
	need.TestAll(t)
	image := imagetest.Tiny(t, imagetest.Options{})
	if !usesImages() {
		rerunWithImages(t, t.Name())
		return
	}
	c := startCluster(t, 3, "wan")
	imagetest.LetContainersPass(t)
	dir := c.Nodes[0].Dir
	c.Apply(fmt.Sprintf(consoleTree, image.Archive(t, "example.com/box:1")))
	c.CLI("run-job", "shop/web/backup", "--data", dir)
	advice := regexp.MustCompile("waits for `exec --new shop/web -- sh` \\(process ([1-9][0-9]+)\\)")
	for _, operation := range []string{"volumes restore shop/uploads --yes", "drain HOME"} {
		c.Settled()
		before := lab.Workers(c.Status())["shop/web"]
		operation = strings.Replace(operation, "HOME", before.Node, 1)
		startUntilOutput(c, "opened", "exec", "--new", "shop/web", "--", "sh", "-c", "echo opened; sleep 600")
		transfer := startUntilOutput(c, "waits for `exec", strings.Fields(operation)...)
		if now := lab.Workers(c.Status())["shop/web"]; now.Epoch != before.Epoch || now.Status != "running" {
			t.Fatalf("%s has stopped the service beside an open console: %+v", operation, now)
		}
		var match []string
		poll.Until(t, "status to name the console", func() bool {
			match = advice.FindStringSubmatch(c.CLI("status", "--data", dir))
			return match != nil
		})
		if line, _ := os.ReadFile("/proc/" + match[1] + "/cmdline"); !strings.Contains(string(line), "600") {
			t.Fatalf("status names the process %q", line)
		}
		if err := exec.Command("sh", "-c", "kill -9 "+match[1]).Run(); err != nil {
			t.Fatal(err)
		}
		if err := transfer.Wait(); err != nil {
			t.Fatalf("%s after the end of the console: %v", operation, err)
		}
	}
}

// startUntilOutput starts a command of the client, and returns when it has printed a text.
func startUntilOutput(c *cluster, text string, args ...string) *exec.Cmd {
	c.T.Helper()
	out, err := os.Create(filepath.Join(c.T.TempDir(), "output"))
	if err != nil {
		c.T.Fatal(err)
	}
	defer out.Close()
	cmd := exec.CommandContext(c.T.Context(), c.Bin, append([]string{"--data", c.Nodes[0].Dir}, args...)...)
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		c.T.Fatal(err)
	}
	c.T.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
	poll.Wait(c.T, text, func() string {
		if printed, _ := os.ReadFile(out.Name()); !strings.Contains(string(printed), text) {
			return fmt.Sprintf("%s has printed %q", args[0], printed)
		}
		return ""
	})
	return cmd
}

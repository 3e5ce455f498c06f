package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestTokenIsNotLeft: after a join no process of the node has the token in its arguments or its
// environment, where others of the machine could read it.
func TestTokenIsNotLeft(t *testing.T) {
	c := lab.StartCluster(t, lab.Config{Bin: binary, Block: freeBlock(t), Nodes: 1})
	first := c.Nodes[0]
	token := strings.TrimSpace(c.CLI("token", "--data", first.Dir))
	ip := first.IP + "0"
	dir := filepath.Join(t.TempDir(), "n2")
	cmd := exec.Command(binary, "join", first.IP, "--token", token, "--data", dir, "--name", "n2", "--bind", ip, "--log-level", "warn")
	cmd.Env = append(os.Environ(), envToken+"="+token)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(ended)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		<-ended
	})
	for end := time.Now().Add(30 * time.Second); lab.Get("http://"+ip+":7402/v1/status", new(api.Status)) != nil; <-time.After(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the node does not answer within 30 s")
		}
	}
	for _, of := range []string{"keeper", "agent", "watcher"} {
		pid, err := os.ReadFile(filepath.Join(dir, "run", of+".pid"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{"cmdline", "environ"} {
			text, err := os.ReadFile(fmt.Sprintf("/proc/%s/%s", strings.TrimSpace(string(pid)), file))
			if err != nil || len(text) == 0 && of != "watcher" {
				t.Fatalf("%s of the %s: %q, %v", file, of, text, err)
			}
			if strings.Contains(string(text), token) {
				t.Errorf("the %s of the %s has the token: %q", file, of, text)
			}
		}
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", cmd.Process.Pid))
	if want := "run\x00--data\x00" + dir + "\x00--log-level=warn\x00"; !strings.Contains(string(text), want) {
		t.Errorf("it became %q, not %q", text, want)
	}
}

package runner

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/imagetest"
)

// installFakeTool puts a shell script before a real program in PATH. A fake runc stands in for crun too.
func installFakeTool(t *testing.T, s imageStore, name, script string) {
	t.Helper()
	dir := filepath.Join(s.dir, "bin")
	err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	if name == "runc" {
		err = errors.Join(err, os.Symlink(name, filepath.Join(dir, "crun")))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

// expectNoTrialFiles checks at once that a trial has left no process, mount, file or log.
func (g *rig) expectNoTrialFiles(s imageStore) {
	g.Helper()
	mounts, _ := os.ReadFile("/proc/self/mounts")
	logs, _ := filepath.Glob(filepath.Join(g.cfg.Dir, "logs", ServiceMark+"*"))
	if len(g.Services())+len(logs) > 0 || strings.Contains(string(mounts), s.dir) {
		g.Errorf("left: the services %v and the logs %v; mounts:\n%s", g.Services(), logs, mounts)
	}
	for _, folder := range append(g.trialFolders(), s.ContainersDir()) {
		if !isMissing(folder) {
			g.Errorf("%s is left", folder)
		}
	}
	g.expectNothingLeft(s)
	eventually(g, "the trial's router is removed", func() bool { return g.ContainerNetwork().Status().RouterID == "" })
}

// waitForHangingTool returns the pid of the fake tool of a trial, once it runs sleep.
func (g *rig) waitForHangingTool() (pid int) {
	eventually(g, "the tool hangs", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		for _, p := range g.byKey {
			if name, _ := os.ReadFile("/proc/" + strconv.Itoa(p.pid) + "/comm"); string(name) == "sleep\n" {
				pid = p.pid
			}
		}
		return pid != 0
	})
	return pid
}

func TestTrialContainerNeedsNoStore(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	s.dir = filepath.Join(s.dir, "missing", "store")
	g := newRig(t, Config{Store: s})
	if err := g.TryContainer(t.Context()); err != nil {
		t.Error(err)
	}
	g.expectNoTrialFiles(s)
	if !isMissing(filepath.Dir(s.dir)) {
		t.Error("the trial has created a folder for the store")
	}
	if err := errors.Join(os.MkdirAll(s.dir, 0o700), os.Chmod(filepath.Dir(s.dir), 0o711), g.TryContainer(t.Context())); err != nil {
		t.Errorf("with an empty folder that only root may enter: %v", err)
	}
}

func TestTrialsDisturbNoContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	addr, results := g.addressOf("c"), make(chan error)
	for range 2 {
		go func() { results <- g.TryContainer(t.Context()) }()
	}
	if err := errors.Join(<-results, <-results); err != nil {
		t.Error(err)
	}
	g.expectNetwork(spec, addr)
}

func TestTrialQuotesTheError(t *testing.T) {
	for _, c := range []struct{ tool, script, want string }{
		{"runc", "echo no such mapping >&2; exit 1", "the container runtime has failed: no such mapping"},
		{"runc", `echo '{"level":"error","msg":"runc run failed: bad path"}' >$4; exit 1`, "bad path"},
		{"runc", "exit 0", "the container runtime has failed"},
	} {
		t.Run(c.tool, func(t *testing.T) {
			s := newImageStore(t, imagetest.Options{})
			installFakeTool(t, s, c.tool, c.script)
			g := newRig(t, Config{Store: s})
			if err := g.TryContainer(t.Context()); err == nil || err.Error() != c.want {
				t.Errorf("got %v, want %s", err, c.want)
			}
			g.expectNoTrialFiles(s)
		})
	}
}

func TestCancelledTrialLeavesNothing(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	installFakeTool(t, s, "runc", "exec sleep 1000")
	g := newRig(t, Config{Store: s})
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() { result <- g.TryContainer(ctx) }()
	pid := g.waitForHangingTool()
	cancel()
	if err := <-result; !errors.Is(err, context.Canceled) || running(pid) {
		t.Errorf("got %v; the tool runs: %v", err, running(pid))
	}
	g.expectNoTrialFiles(s)
}

func TestTrialHasATimeLimit(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	installFakeTool(t, s, "runc", "exec sleep 1000")
	g := newRig(t, Config{Store: s})
	if err := g.tryContainerWithin(t.Context(), 100*time.Millisecond); err == nil || !strings.HasSuffix(err.Error(), " within 100ms") {
		t.Errorf("got %v", err)
	}
	g.expectNoTrialFiles(s)
}

// TestAbandonedTrialIsRemoved: the next agent removes the files and the mount of a trial whose agent was killed.
func TestAbandonedTrialIsRemoved(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	folder := filepath.Join(s.dir, "doctor")
	root := filepath.Join(folder, "0123", "root")
	if err := errors.Join(os.MkdirAll(root, 0o700), unix.Mount("tmpfs", root, "tmpfs", 0, "size=4k")); err != nil {
		t.Fatal(err)
	}
	defer unix.Unmount(root, unix.MNT_DETACH)
	newRig(t, Config{Store: s})
	eventually(t, "the folder is removed", func() bool { return isMissing(folder) })
}

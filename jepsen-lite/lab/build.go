package lab

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/jepsen-lite/clock"
)

// Module returns the root of this module's source, from which binaries are built. The tester's working
// directory must be inside the module.
func Module() (string, error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", newUnableError("nodes are built with go, which does not run here: %v", err)
	}
	file := strings.TrimSpace(string(out))
	root := filepath.Dir(file)
	if _, err := os.Stat(filepath.Join(root, "cmd", "selfware-node")); file == "" || file == os.DevNull || err != nil {
		return "", newUnableError("this is not inside of selfware's module, so there is nothing to build nodes from; give a binary")
	}
	return root, nil
}

// Clocks returns an error if Config.Clocks cannot work here. Skewing clocks needs a special build from
// source, so no released binary can stand in for it.
func Clocks() error {
	if _, err := Module(); err != nil {
		return newUnableError("clock-* need a selfware-node whose clocks can be set, which no --binary is: it is built from source for them; run jepsen-lite with go in its PATH and selfware's module as its working directory")
	}
	return nil
}

// Build builds this module's selfware-node as for a release, with the given tags and additional flags.
func Build(ctx context.Context, out, tags string, flags ...string) error {
	root, err := Module()
	if err != nil {
		return err
	}
	args := append([]string{"build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w -X main.version=jepsen-lite", "-tags", tags, "-o", out}, flags...)
	cmd := exec.CommandContext(ctx, "go", append(args, "./cmd/selfware-node")...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build selfware-node: %w\n%s", err, text)
	}
	return nil
}

// BuildClocks builds a selfware-node whose clocks can be skewed.
func BuildClocks(ctx context.Context, out, tags string) error {
	root, err := Module()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", labDirPrefix+"overlay-")
	if err != nil {
		return fmt.Errorf("cannot build with an overlay: %w", err)
	}
	defer os.RemoveAll(dir)
	overlay, err := clock.Overlay(dir, filepath.Join(root, "cmd", "selfware-node"))
	if err != nil {
		return newUnableError("%v", err)
	}
	return Build(ctx, out, tags, "-overlay", overlay)
}

// pageClock is a Clock that is controlled through a shared page of memory.
type pageClock struct {
	path string
	page *clock.Page
}

func openClock(path string) (*pageClock, error) {
	page, err := clock.Open(path)
	if err != nil {
		return nil, err
	}
	return &pageClock{path, page}, nil
}

// Set implements Clock.
func (c *pageClock) Set(f ClockFault) error { c.page.Set(clock.Fault(f)); return nil }

// Reads implements Clock.
func (c *pageClock) Reads() (uint64, error) { return c.page.Reads(), nil }

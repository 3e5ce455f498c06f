package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// This file runs commands as a user would, for the rows that measure the commands too.

// commandTimeout limits a command. Shipping 2 GB to three nodes on one slow disk takes minutes.
const commandTimeout = 20 * time.Minute

// newCommand returns a command that dies with the benchmark, and receives no signals from the terminal.
func newCommand(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.WaitDelay = time.Second
	return cmd
}

// runCommand runs a command to its end, and returns its standard output. If started is not nil, it is called with the
// pid of the command.
func runCommand(cmd *exec.Cmd, started func(pid int)) (string, error) {
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Start(); err != nil {
		return "", fmt.Errorf("cannot start a process: %w", err)
	}
	defer time.AfterFunc(commandTimeout, func() { _ = cmd.Process.Kill() }).Stop()
	if started != nil {
		started(cmd.Process.Pid)
	}
	if err := cmd.Wait(); err != nil {
		return "", fmt.Errorf("%s failed: %w: %s", filepath.Base(cmd.Path), err, strings.TrimSpace(stderr.String()))
	}
	return stdout.String(), nil
}

// newClientCommand returns a selfware-node command for the node at target, which is a data dir or an API address. Its cache
// is in the cluster's folder.
func (c *realCluster) newClientCommand(ctx context.Context, target string, args ...string) *exec.Cmd {
	flag := "--data"
	if _, err := netip.ParseAddrPort(target); err == nil {
		flag = "--api"
	}
	cmd := newCommand(ctx, c.binary, append([]string{flag, target}, args...)...)
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+filepath.Join(c.dir, "cache"))
	return cmd
}

// applyFile writes a tree file, and runs `selfware-node apply` on it. started is as for runCommand.
func (c *realCluster) applyFile(ctx context.Context, target, text string, started func(pid int)) error {
	path := filepath.Join(c.dir, "tree.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return err
	}
	_, err := runCommand(c.newClientCommand(ctx, target, "apply", "--yes", path), started)
	return err
}

// retryUntilReady calls try until it succeeds. After readyTimeout it returns the last error.
func retryUntilReady(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for {
		err := try()
		if err == nil {
			return nil
		}
		if cause := sleepOrCancel(ctx, 20*time.Millisecond); cause != nil {
			return errors.Join(err, cause)
		}
	}
}

package drbd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// searchPath has the folders in which distributions install the programs. A service's PATH often lacks some of them.
const searchPath = "/usr/lib/drbd:/lib/drbd:/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin"

// commandTimeout limits the commands whose work does not depend on the amount of data.
const commandTimeout = 20 * time.Second

// findProgram returns the path of a program, or "".
func findProgram(name string) string {
	for _, dir := range filepath.SplitList(searchPath) {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// runQuickly is like runProgram, with a time limit.
func runQuickly(ctx context.Context, name string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	return runProgram(ctx, name, args...)
}

// runProgram returns the output of a program. It returns when ctx ends, even if the program is stuck in the kernel.
func runProgram(ctx context.Context, name string, args ...string) (string, error) {
	path := findProgram(name)
	if path == "" {
		return "", fmt.Errorf("the program %s is not installed", name)
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Env, cmd.Dir, cmd.Stdout, cmd.Stderr = []string{"PATH=" + searchPath, "LC_ALL=C"}, "/", &output, &output
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // the next agent must not meet its work
	ended := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // the signal is sent when the forking thread exits
		defer runtime.UnlockOSThread()
		ended <- cmd.Run()
	}()
	select {
	case err := <-ended:
		if err != nil {
			return "", fmt.Errorf("%s %s: %w: %.300s", name, args[0], err, strings.Join(strings.Fields(output.String()), " "))
		}
		return strings.TrimSpace(output.String()), nil
	case <-ctx.Done():
		return "", fmt.Errorf("%s %s: %w", name, args[0], ctx.Err())
	}
}

func runSetup(ctx context.Context, args ...string) error {
	_, err := runQuickly(ctx, "drbdsetup-84", args...)
	return err
}

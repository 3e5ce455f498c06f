package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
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
	output, err := awaitOutput(ctx, name, func() ([]byte, error) { return runToEnd(ctx, name, args...) })
	return strings.TrimSpace(string(output)), err
}

// awaitOutput returns the result of work, or an error with its name if ctx ends first.
func awaitOutput(ctx context.Context, name string, work func() ([]byte, error)) ([]byte, error) {
	var output []byte
	ended := make(chan error, 1)
	go func() {
		var err error
		output, err = work()
		ended <- err
	}()
	select {
	case err := <-ended:
		return output, err
	case <-ctx.Done():
		return nil, fmt.Errorf("%s does not answer: %w", name, ctx.Err())
	}
}

// runToEnd kills the program when ctx ends, and returns only when it has exited.
func runToEnd(ctx context.Context, name string, args ...string) ([]byte, error) {
	path := findProgram(name)
	if path == "" {
		return nil, fmt.Errorf("the program %s is not installed", name)
	}
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Env, cmd.Dir = []string{"PATH=" + searchPath, "LC_ALL=C"}, "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // the next agent must not meet its work
	runtime.LockOSThread()                                             // the signal is sent when the forking thread exits
	defer runtime.UnlockOSThread()
	output, err := cmd.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w: %.300s", name, args[0], err, strings.Join(strings.Fields(string(output)), " "))
	}
	return output, nil
}

func (d Device) runSetup(ctx context.Context, args ...string) error {
	return d.runWithin(ctx, commandTimeout, "drbdsetup-84", args...)
}

// runSlowSetup is runSetup for the commands that read or write the whole bitmap. Do not use it while a freeze may have to be ended.
func (d Device) runSlowSetup(ctx context.Context, args ...string) error {
	return d.runWithin(ctx, d.bitmapTimeout(), "drbdsetup-84", args...)
}

// runMeta changes the metadata on a loop device, while DRBD is not attached to it.
func (d Device) runMeta(ctx context.Context, loop string, command ...string) error {
	return d.runWithin(ctx, d.bitmapTimeout(), "drbdmeta", append([]string{d.minor(), "v08", loop, "flex-external"}, command...)...)
}

// bitmapTimeout allows a second for each GiB of the image, for which DRBD makes eight synchronous writes.
func (d Device) bitmapTimeout() time.Duration {
	return commandTimeout + time.Duration(d.ImageSize()>>30)*time.Second
}

func (d Device) runWithin(ctx context.Context, limit time.Duration, name string, args ...string) error {
	_, err := d.runCommand(ctx, limit, func(ctx context.Context) ([]byte, error) { return runToEnd(ctx, name, args...) })
	return err
}

// openCommands counts the commands that have not ended, by the minor number of their device.
var openCommands = struct {
	sync.Mutex
	count map[int]int
}{count: make(map[int]int)}

func (d Device) addOpenCommands(change int) (count int) {
	openCommands.Lock()
	defer openCommands.Unlock()
	openCommands.count[d.Minor] += change
	return openCommands.count[d.Minor]
}

// runCommand gives DRBD a command, and waits for at most limit.
func (d Device) runCommand(ctx context.Context, limit time.Duration, command func(context.Context) ([]byte, error)) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	d.addOpenCommands(1)
	return awaitOutput(ctx, "DRBD", func() ([]byte, error) {
		defer d.addOpenCommands(-1)
		return command(ctx)
	})
}

// CheckNoLateCommand returns an error while a command that has timed out may still take effect. The kernel cannot cancel one,
// so decide nothing about the device until then. A late Resume could otherwise end a later freeze, whose loss of the peer is
// not committed.
func (d Device) CheckNoLateCommand() error {
	if d.addOpenCommands(0) > 0 {
		return errors.New("DRBD has not answered an earlier command; see the kernel's log")
	}
	return nil
}

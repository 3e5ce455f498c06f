package restic

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
)

const (
	// exitTimeout is how long restic may take to remove its lock after SIGINT.
	exitTimeout = 5 * time.Second
	// lockPatience is longer than the 30 minutes after which restic calls the lock of another machine stale.
	lockPatience = 35 * time.Minute
	maxLockPause = time.Minute
)

// ErrNotInstalled means that the node does not have the program.
var ErrNotInstalled = errors.New("restic is not installed; install it on every node, for example with: apt install restic")

// Client runs restic for one repository.
type Client struct {
	plan.Repository
	// CacheDir is a private folder that restic may create, and that may be deleted between its runs.
	CacheDir string
	// AliasDir is a folder in which Store may create links. It must be outside CacheDir, which restic never stores.
	AliasDir string
	// CheckRoom returns an error unless Restore may write that many bytes.
	CheckRoom func(bytes int64) error
}

// CheckInstalled returns ErrNotInstalled unless this machine has restic.
func CheckInstalled() error {
	if _, err := exec.LookPath("restic"); err != nil {
		return ErrNotInstalled
	}
	return nil
}

// call is one run of restic.
type call struct {
	args []string
	// name begins an error. The default is "restic" with the first argument.
	name string
	// dir is the working folder, and alias is the path by which restic knows it. Both may be "".
	dir, alias string
	patience   patience
	// hopeless, if set, matches error output at which the call fails at once.
	hopeless *regexp.Regexp
	// logsSSH makes ssh write its messages directly to the error output, and not through restic.
	logsSSH bool
}

// output is what a successful call has printed.
type output struct {
	stdout []byte
	stderr string
}

// run runs restic until it exits, ctx ends, or it makes no progress.
//
// If ssh cannot connect, restic may exit before it has passed on the reason. So run tries once more with logsSSH, unless the
// user has options for ssh.
func (c Client) run(ctx context.Context, call call) (output, error) {
	out, err := c.runOnce(ctx, call)
	if !resticSays(err, noSessionText) || strings.Contains(c.valueOf(flagsVariable), "sftp.") {
		return out, err
	}
	call.logsSSH = true
	return c.runOnce(ctx, call)
}

func (c Client) runOnce(ctx context.Context, call call) (output, error) {
	if c.Fault != "" {
		return output{}, errors.New(c.Fault)
	}
	if err := CheckInstalled(); err != nil {
		return output{}, err
	}
	cmd, err := c.newCommand(call)
	if err != nil {
		return output{}, err
	}
	defer closeFiles(cmd.ExtraFiles)
	running, stop := context.WithCancel(ctx)
	defer stop()
	var stdout bytes.Buffer
	stderr := &errorOutput{hopeless: call.hopeless, stop: stop}
	cmd.Dir, cmd.Env = cmp.Or(call.dir, "/"), append(c.environment(), "PWD="+call.alias)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, stderr, exitTimeout
	if err := cmd.Start(); err != nil {
		return output{}, fmt.Errorf("cannot run restic: %w", err)
	}
	exited := make(chan struct{})
	go func() {
		_ = cmd.Wait() // ProcessState has the result
		close(exited)
		stop()
	}()
	stalled := call.patience.waitForStall(running, func() (work, bool) { return measureWork(cmd.Process.Pid) })
	name, printed := cmp.Or(call.name, "restic "+call.args[0]), stderr.String()
	endProcess(cmd.Process, exited)
	switch {
	case ctx.Err() != nil:
		return output{}, fmt.Errorf("%s has not finished: %w", name, context.Cause(ctx))
	case stalled > 0:
		return output{}, c.newFailure(fmt.Sprintf("%s was ended after %s without progress", name, stalled), printed, 0)
	case stderr.hasStopped():
		return output{}, c.newFailure(name, printed, 0)
	case cmd.ProcessState.ExitCode() < 0:
		return output{}, c.newFailure(name+" was killed ("+cmd.ProcessState.String()+")", printed, 0)
	case !cmd.ProcessState.Success():
		return output{}, c.newFailure(name, printed, cmd.ProcessState.ExitCode())
	}
	return output{stdout.Bytes(), printed}, nil
}

// endProcess interrupts restic unless it has exited, and then kills it with its subprocesses. It returns even if restic is
// stuck in the kernel, as on a mount whose server is gone.
func endProcess(restic *os.Process, exited <-chan struct{}) {
	select {
	case <-exited:
		return
	default:
	}
	var family []*os.Process
	for _, member := range listFamily(restic.Pid) {
		if p, err := os.FindProcess(member.pid); err == nil {
			family = append(family, p)
		}
	}
	waitForExit := func() {
		select {
		case <-exited:
		case <-time.After(exitTimeout):
		}
	}
	if restic.Signal(os.Interrupt) == nil {
		waitForExit()
	}
	for _, p := range family {
		_, _ = p.Kill(), p.Release() // it may have exited
	}
	waitForExit()
}

// runAfterUnlock is like run. If the repository is locked, it removes the stale locks and tries once more.
func (c Client) runAfterUnlock(ctx context.Context, locking call) error {
	_, err := c.run(ctx, locking)
	if !resticSaysLocked(err) {
		return err
	}
	if _, err := c.run(ctx, call{args: []string{"unlock"}, patience: transferPatience}); err != nil {
		return err
	}
	_, err = c.run(ctx, locking)
	return err
}

// runWhenUnlocked is like runAfterUnlock, and waits until a lock that is not stale yet has gone or has become stale.
func (c Client) runWhenUnlocked(ctx context.Context, locking call) error {
	deadline := time.Now().Add(lockPatience)
	for pause := time.Second; ; pause = min(2*pause, maxLockPause) {
		err := c.runAfterUnlock(ctx, locking)
		if !resticSaysLocked(err) || time.Now().After(deadline) || !wait.Sleep(ctx, pause) {
			return err
		}
	}
}

package restic

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/shipping/store/plan"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/internal/wait"
)

const (
	// exitTimeout is how long restic may take to remove its lock after SIGINT.
	exitTimeout = 5 * time.Second
	// lockPatience is longer than the 30 minutes after which restic calls the lock of another machine stale.
	lockPatience = 35 * time.Minute
	maxLockPause = time.Minute
	// maxErrorBytes is how much of restic's error output is kept, and maxErrorLines how many lines of it are quoted.
	maxErrorBytes = 8 << 10
	maxErrorLines = 3
)

// ErrNotInstalled means that the node does not have the program.
var ErrNotInstalled = errors.New("restic is not installed; install it on every node, for example with: apt install restic")

// Client runs restic for one repository.
type Client struct {
	plan.Repository
	// CacheDir is a private folder that restic may create, and that may be deleted between its runs.
	CacheDir string
}

// CheckInstalled returns ErrNotInstalled unless this machine has restic.
func CheckInstalled() error {
	if _, err := exec.LookPath("restic"); err != nil {
		return ErrNotInstalled
	}
	return nil
}

// failure is the error of a run of restic. Its text has no secrets.
type failure struct {
	command, output string
	exitCode        int
}

func (f *failure) Error() string {
	lines := slices.DeleteFunc(strings.Split(f.output, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	first := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "Fatal") })
	if first < 0 {
		first = max(0, len(lines)-maxErrorLines)
	}
	quote := strings.Join(strings.Fields(strings.Join(lines[first:min(first+maxErrorLines, len(lines))], " ")), " ")
	if quote == "" {
		return fmt.Sprintf("restic %s has exited with code %d", f.command, f.exitCode)
	}
	return "restic " + f.command + ": " + strings.TrimPrefix(quote, "Fatal: ")
}

// resticSaysLocked, and the next function, match the text of restic, since only its newer versions have exit codes for this.
func resticSaysLocked(err error) bool {
	f, is := errors.AsType[*failure](err)
	return is && (f.exitCode == 11 || strings.Contains(f.output, "repository is already locked"))
}

// resticSaysNoRepository reports whether restic cannot find the repository. Older versions also say that if its server
// cannot be reached.
func resticSaysNoRepository(err error) bool {
	f, is := errors.AsType[*failure](err)
	return is && (f.exitCode == 10 || strings.Contains(f.output, "Is there a repository at the following location"))
}

// run runs restic in a folder, and returns its standard output.
func (c Client) run(ctx context.Context, dir string, args ...string) ([]byte, error) {
	if c.Fault != "" {
		return nil, errors.New(c.Fault)
	}
	if err := CheckInstalled(); err != nil {
		return nil, err
	}
	var stdout bytes.Buffer
	var stderr tail
	cmd := exec.CommandContext(ctx, "restic", args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, c.environment(), &stdout, &stderr
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, exitTimeout
	err := cmd.Run()
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("restic %s has not finished: %w", args[0], context.Cause(ctx))
	case hasExited:
		return stdout.Bytes(), &failure{command: args[0], output: c.withoutSecrets(string(stderr)), exitCode: exit.ExitCode()}
	case err != nil:
		return nil, fmt.Errorf("cannot run restic: %w", err)
	}
	return stdout.Bytes(), nil
}

// runAfterUnlock is like run. If the repository is locked, it removes the stale locks and tries once more.
func (c Client) runAfterUnlock(ctx context.Context, dir string, args ...string) ([]byte, error) {
	output, err := c.run(ctx, dir, args...)
	if !resticSaysLocked(err) {
		return output, err
	}
	if _, err := c.run(ctx, dir, "unlock"); err != nil {
		return nil, err
	}
	return c.run(ctx, dir, args...)
}

// runWhenUnlocked is like runAfterUnlock, and waits until a lock that is not stale yet has gone or has become stale.
func (c Client) runWhenUnlocked(ctx context.Context, dir string, args ...string) ([]byte, error) {
	deadline := time.Now().Add(lockPatience)
	for pause := time.Second; ; pause = min(2*pause, maxLockPause) {
		output, err := c.runAfterUnlock(ctx, dir, args...)
		if !resticSaysLocked(err) || time.Now().After(deadline) || !wait.Sleep(ctx, pause) {
			return output, err
		}
	}
}

// environment returns the variables of restic. Later ones override earlier ones. The address is not an argument, because
// every user of the machine could read a password in it.
func (c Client) environment() []string {
	env := []string{"PATH=" + os.Getenv("PATH"), "RESTIC_CACHE_DIR=" + c.CacheDir}
	if home, err := os.UserHomeDir(); err == nil { // for the keys of sftp
		env = append(env, "HOME="+home)
	}
	env = append(env, c.Env...)
	for _, variable := range c.SecretEnv {
		env = append(env, string(variable))
	}
	return append(env, "RESTIC_REPOSITORY="+c.Address, "TZ=UTC")
}

func (c Client) withoutSecrets(text string) string {
	kind, rest, _ := strings.Cut(c.Address, ":")
	if strings.Contains(rest, "://") {
		text = strings.ReplaceAll(text, c.Address, kind+":"+textutil.PublicURL(rest))
	}
	for _, variable := range c.SecretEnv {
		if _, value, _ := strings.Cut(string(variable), "="); strings.TrimSpace(value) != "" {
			text = strings.ReplaceAll(text, strings.TrimSpace(value), "(secret)")
		}
	}
	return strings.ToValidUTF8(text, "")
}

// tail keeps the last whole lines of what is written to it, so that no secret is cut in two.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = append(*t, p...)
	if excess := len(*t) - maxErrorBytes; excess > 0 {
		_, rest, _ := bytes.Cut((*t)[excess:], []byte("\n"))
		*t = slices.Clone(rest)
	}
	return len(p), nil
}

package ssh

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
)

const (
	// defaultTimeout leaves time to check a host key and to type a passphrase.
	defaultTimeout = 2 * time.Minute
	// outputMarker is printed before a script starts. What precedes it comes from the startup files of the shell.
	outputMarker = "selfware-output-begins"
	maxOutput    = 16 << 20
	maxErrorText = 8 << 10
	// sshFailed is the exit code with which ssh reports its own errors.
	sshFailed = 255
)

// sudoMarker is printed before sudo starts. Without it, a failure has nothing to do with sudo.
const sudoMarker = "selfware-sudo-begins"

// asRoot is a script that runs its arguments as root.
const asRoot = `if [ "$(id -u)" = 0 ]; then exec "$@"; fi; echo ` + sudoMarker + `; exec sudo -n -- "$@"`

// decodeAndRun is a script that replaces the escapes of printf in its arguments, and runs them.
const decodeAndRun = `for w do shift; case $w in *\\*) w=$(printf %b. "$w"); w=${w%.};; esac; set -- "$@" "$w"; done; exec "$@"`

// scriptPrelude runs before every script. The PATH of an ordinary account lacks the folders with the tools for root.
const scriptPrelude = `export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"; echo ` + outputMarker + "; "

// Command is a script for sh on another machine.
type Command struct {
	// Script must be a fixed text. Everything that varies belongs in Args, which it reads as "$1", "$2" and so on.
	Script string
	Args   []string
	// Root runs the script with `sudo -n`, unless the account is root.
	Root bool
	// Stdin may be nil. Send secrets here, because every account on both machines can see Args.
	Stdin io.Reader
	// Timeout is two minutes if it is 0. The script may keep running after the timeout.
	Timeout time.Duration
}

// Error reports that ssh or the remote command exited with a code other than 0.
type Error struct {
	Code int
	// Stderr is the end of the error output, without control characters other than newlines.
	Stderr string
}

// Error returns the error output, or the exit code if there was no output.
func (e *Error) Error() string {
	return cmp.Or(e.Stderr, fmt.Sprintf("ssh exited with code %d", e.Code))
}

// Unreachable reports whether ssh could not connect or log in, or has lost the connection.
func (e *Error) Unreachable() bool { return e.Code == sshFailed }

// Run runs a command and returns its standard output, even if it fails. The error begins with the destination. It wraps
// an *Error for an exit code, and context.DeadlineExceeded for a timeout.
func (h Host) Run(ctx context.Context, c Command) (string, error) {
	limit := cmp.Or(c.Timeout, defaultTimeout)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("the command did not finish within %v: %w", limit, context.DeadlineExceeded))
	defer cancel()
	stdout, stderr := &tailBuffer{limit: maxOutput}, &tailBuffer{limit: maxErrorText}
	cmd := h.newProcess(ctx, nil, c.shellLine())
	cmd.Stdin, cmd.Stdout, cmd.Stderr = c.Stdin, stdout, stderr
	err := explainExit(cmd.Run(), stderr)
	_, output, started := bytes.Cut(stdout.data, []byte(outputMarker+"\n"))
	var exit *Error
	switch {
	case err != nil && ctx.Err() != nil:
		err = context.Cause(ctx)
	case stdout.overflowed:
		err = errors.New("the command printed too much")
	case started:
	case err == nil:
		err = errors.New(describeRefusal(stdout))
	case !errors.As(err, &exit), exit.Unreachable():
	case !bytes.Contains(stdout.data, []byte(sudoMarker+"\n")):
		err = fmt.Errorf("%s\n%w", describeRefusal(stdout), err)
	default:
		err = fmt.Errorf("cannot become root: %w; connect as root, or allow the account to use sudo without a password", err)
	}
	if err != nil {
		return string(output), fmt.Errorf("%s: %w", h, err)
	}
	return string(output), nil
}

// describeRefusal quotes what an account has printed instead of running a command. On many cloud images, root only
// prints the name of the account to use.
func describeRefusal(stdout *tailBuffer) string {
	end := tailBuffer{data: stdout.data[max(0, len(stdout.data)-maxErrorText):]}
	return strings.TrimSpace("the command was not run; the account or the key may be restricted to another command\n" + end.printableText())
}

// shellLine returns the text for the account's login shell.
func (c Command) shellLine() string {
	words := append([]string{"sh", "-c", scriptPrelude + c.Script, "sh"}, c.Args...)
	if c.Root {
		words = append([]string{"sh", "-c", asRoot, "sh"}, words...)
	}
	// Quotes do not protect newlines and exclamation marks from csh and tcsh.
	encode := strings.NewReplacer(`\`, `\\`, "\n", `\n`, "!", `\0041`)
	for i, word := range words {
		words[i] = encode.Replace(word)
	}
	words = append([]string{"sh", "-c", decodeAndRun, "sh"}, words...)
	// Backslashes stand outside the quotes, because fish reads them as escapes even inside.
	escape := strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`)
	for i, word := range words {
		words[i] = "'" + escape.Replace(word) + "'"
	}
	return strings.Join(words, " ")
}

// newProcess prepares an ssh process. Its options override whatever in the user's configuration would forward
// something, or disturb the command's input and output.
func (h Host) newProcess(ctx context.Context, flags []string, remote ...string) *exec.Cmd {
	args := []string{"-T"}
	for _, option := range append(h.sharingOptions(),
		"ForwardAgent=no", "ForwardX11=no", "ClearAllForwardings=yes", "PermitLocalCommand=no", "RemoteCommand=none",
		fmt.Sprintf("ConnectTimeout=%.0f", h.connectTimeout(ctx).Seconds()), "ServerAliveInterval=10", "ServerAliveCountMax=3",
	) {
		args = append(args, "-o", option)
	}
	return h.newPlainProcess(ctx, append(args, flags...), remote...)
}

// newPlainProcess prepares an ssh process that has only the given options and the destination.
func (h Host) newPlainProcess(ctx context.Context, args []string, remote ...string) *exec.Cmd {
	if h.user != "" {
		args = append(args, "-l", h.user)
	}
	if h.port != "" {
		args = append(args, "-p", h.port)
	}
	cmd := exec.CommandContext(ctx, "ssh", slices.Concat(args, []string{"--", h.name}, remote)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // lets ssh restore the terminal at a prompt
	cmd.WaitDelay = time.Second                                              // the shared connection may keep the pipes open
	return cmd
}

// explainExit converts the result of an ssh process.
func explainExit(err error, stderr *tailBuffer) error {
	var exit *exec.ExitError
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return nil
	case errors.As(err, &exit):
		failure := &Error{Code: exit.ExitCode(), Stderr: stderr.printableText()}
		// That is all that ssh says if it cannot ask about an unknown key. For a changed key, it gives its own advice.
		if failure.Stderr == "Host key verification failed." {
			return fmt.Errorf("%w Connect once with ssh to check and accept the key, or add it to known_hosts", failure)
		}
		return failure
	case errors.Is(err, exec.ErrNotFound):
		return fmt.Errorf("cannot run ssh: %w; install the OpenSSH client", exec.ErrNotFound)
	}
	return fmt.Errorf("cannot run ssh: %w", err)
}

// tailBuffer keeps the last bytes that were written to it.
type tailBuffer struct {
	limit      int
	data       []byte
	overflowed bool
}

// Write implements io.Writer.
func (b *tailBuffer) Write(p []byte) (int, error) {
	b.data = append(b.data, p...)
	if excess := len(b.data) - b.limit; excess > 0 {
		b.data, b.overflowed = b.data[excess:], true
	}
	return len(p), nil
}

func (b *tailBuffer) printableText() string {
	var lines []string
	for line := range strings.Lines(string(b.data)) {
		lines = append(lines, strings.TrimRight(textutil.BlankUnprintable(line), " "))
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

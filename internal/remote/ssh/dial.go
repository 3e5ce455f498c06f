package ssh

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

const (
	// dialTimeout limits the opening of a tunnel. promptTimeout replaces it if ssh may be waiting for the user.
	dialTimeout   = 12 * time.Second
	promptTimeout = 25 * time.Second
	// closeGrace is how long ssh has to send the last bytes of a closed tunnel.
	closeGrace = 5 * time.Second
	// maxBanner limits what the startup files of the remote shell may print.
	maxBanner = 64 << 10
)

type noPromptsKey struct{}

// WithoutPrompts returns a context in which Dial fails rather than let ssh ask a question on the terminal.
func WithoutPrompts(ctx context.Context) context.Context {
	return context.WithValue(ctx, noPromptsKey{}, true)
}

// Dial returns a connection to the API of the node on the machine. It runs DialCommand there, so it needs neither root
// nor TCP forwarding. ctx applies only until the connection is open.
func (h Host) Dial(ctx context.Context) (net.Conn, error) {
	if ctx.Value(noPromptsKey{}) == nil && hasTerminal() && !h.hasSharedConnection() {
		// An ssh that can ask for a passphrase also receives Ctrl-C, which must not cut the tunnel. So this ssh
		// only opens the shared connection.
		conn, err := h.openTunnel(ctx, true, promptTimeout)
		if err != nil || !h.hasSharedConnection() {
			return conn, err
		}
		conn.Close()
	}
	return h.openTunnel(ctx, false, dialTimeout)
}

func hasTerminal() bool {
	tty, err := os.Open("/dev/tty")
	return err == nil && tty.Close() == nil
}

func (h Host) openTunnel(ctx context.Context, withTerminal bool, limit time.Duration) (net.Conn, error) {
	if !h.hasSharedConnection() {
		limit += max(0, h.connectTimeout(ctx)-directTimeout)
	}
	t, err := h.startTunnel(withTerminal)
	if err != nil {
		return nil, err
	}
	opening, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	keepOpen := context.AfterFunc(opening, func() { t.stopProcess(); t.Conn.Close() })
	err = skipToGreeting(t)
	if err == nil && keepOpen() {
		return t, nil
	}
	t.Conn.Close()
	exit := <-t.exited
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case opening.Err() != nil:
		h.Disconnect(ctx) // the shared connection may be dead
		return nil, fmt.Errorf("no answer through SSH within %v", limit)
	case exit == nil, errors.Is(err, errNoTunnel):
		return nil, errNoTunnel
	case strings.Contains(exit.Error(), `unknown command "`+DialCommand):
		return nil, errors.New("its selfware-node is version 0.4 or older, which cannot be reached through SSH; upgrade it")
	}
	return nil, exit
}

var errNoTunnel = errors.New("`selfware-node " + DialCommand + "` was not run; the account or the key may be restricted to another command")

// skipToGreeting reads up to the end of the greeting, and no further.
func skipToGreeting(r io.Reader) error {
	seen := make([]byte, maxBanner)
	for i := range seen {
		if _, err := io.ReadFull(r, seen[i:i+1]); err != nil {
			return err
		}
		if bytes.HasSuffix(seen[:i+1], []byte(greeting)) {
			return nil
		}
	}
	return errNoTunnel
}

// tunnel is a connection to the standard input and output of an ssh process.
type tunnel struct {
	net.Conn
	stopProcess func()
	exited      chan error
}

func (h Host) startTunnel(withTerminal bool) (*tunnel, error) {
	ours, theirs, err := newSocketPair()
	if err != nil {
		return nil, fmt.Errorf("cannot run ssh: %w", err)
	}
	defer theirs.Close()
	ctx, stop := context.WithCancel(context.Background())
	t := &tunnel{Conn: ours, stopProcess: stop, exited: make(chan error, 1)}
	stderr := &tailBuffer{limit: maxErrorText}
	cmd := h.newProcess(ctx, nil, "selfware-node "+DialCommand)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = theirs, theirs, stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: !withTerminal}
	if err := cmd.Start(); err != nil {
		t.Close()
		return nil, explainExit(err, stderr)
	}
	go func() { t.exited <- explainExit(cmd.Wait(), stderr) }()
	return t, nil
}

// Close closes the input of ssh, which then exits. If it does not, it is stopped.
func (t *tunnel) Close() error {
	time.AfterFunc(closeGrace, t.stopProcess)
	return t.Conn.Close()
}

// newSocketPair returns a connection, and its other end for a child process.
func newSocketPair() (net.Conn, *os.File, error) {
	syscall.ForkLock.RLock() // macOS has no SOCK_CLOEXEC
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	syscall.CloseOnExec(fds[1])
	ours, theirs := os.NewFile(uintptr(fds[0]), "ssh"), os.NewFile(uintptr(fds[1]), "ssh")
	defer ours.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		theirs.Close()
		return nil, nil, err
	}
	return conn, theirs, nil
}

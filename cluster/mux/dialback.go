package mux

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"time"
)

// A node that wants to join may ask, on a connection for Join, whether it can be reached: it sends
// its address on a line. The other side says what the cluster expects of its nodes, connects to the
// address for Join too unless it is empty, and says whether that worked; a line each. Instead of an
// address it may ask for the nodes of the cluster. Releases up to 042555e close the connection.

const (
	maxLine      = 512
	maxNodes     = 16 << 20 // bytes of the list of nodes
	askNodes     = "nodes"
	reachable    = "reachable"
	unreachable  = "unreachable: "
	dialBackTime = 3 * time.Second
)

// ErrNoDialBack: the other side does not connect back, because it is of an older release or ends.
var ErrNoDialBack = errors.New("the other side does not connect back")

// UnreachableError: the other side could not connect to the address.
type UnreachableError struct{ Addr, Why string }

func (e *UnreachableError) Error() string {
	return fmt.Sprintf("the other side cannot connect to %s: %s", e.Addr, e.Why)
}

// AskDialBack asks the node at the other end of a connection for Join to connect to addr, where this
// node serves Join as well. The error is nil if that has succeeded, or if addr is empty. expects is
// what the other side said first.
func AskDialBack(conn net.Conn, addr string) (expects string, err error) {
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTime))
	if _, err := io.WriteString(conn, addr+"\n"); err != nil {
		return "", fmt.Errorf("%w: %w", ErrNoDialBack, err)
	}
	lines := bufio.NewReader(io.LimitReader(conn, 2*maxLine))
	if expects, err = readLine(lines); err != nil {
		return "", fmt.Errorf("%w: %w", ErrNoDialBack, err)
	}
	if addr == "" {
		return expects, nil
	}
	answer, err := readLine(lines)
	switch why, no := strings.CutPrefix(answer, unreachable); {
	case err != nil:
		return expects, fmt.Errorf("%w: %w", ErrNoDialBack, err)
	case no:
		return expects, &UnreachableError{Addr: addr, Why: why}
	case answer != reachable:
		return expects, fmt.Errorf("%w: it says %q", ErrNoDialBack, answer)
	}
	return expects, nil
}

// AskNodes asks the node at the other end of a connection for Join for the nodes that it knows. The answer
// is what DialBack has there, or something else if that is of an older version.
func AskNodes(conn net.Conn) (string, error) {
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTime))
	if _, err := io.WriteString(conn, askNodes+"\n"); err != nil {
		return "", err
	}
	return readLine(bufio.NewReader(io.LimitReader(conn, maxNodes)))
}

// DialBack serves a connection for Join until ctx ends or the other side is done. Most only test the
// handshake and are closed at once. expects is one line, and nodes returns one.
func (d *Dialer) DialBack(ctx context.Context, conn net.Conn, expects string, nodes func() string) {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(DefaultHandshakeTimeout))
	addr, err := readLine(bufio.NewReader(io.LimitReader(conn, maxLine)))
	if err != nil || d.answerProbe(ctx, conn, addr) {
		return
	}
	if addr == askNodes {
		_, _ = io.WriteString(conn, nodes()+"\n")
		return
	}
	if _, err := io.WriteString(conn, expects+"\n"); err != nil || addr == "" {
		return
	}
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTime))
	ctx, cancel := context.WithTimeout(ctx, dialBackTime)
	defer cancel()
	answer := reachable
	if back, err := d.dial(ctx, conn.(*Conn).Peer(), addr, Join); err == nil {
		back.Close()
	} else {
		answer = unreachable + reason(err)
	}
	_, _ = io.WriteString(conn, answer[:min(len(answer), maxLine-1)]+"\n")
}

// reason is why a dial failed, on one line and without the address.
func reason(err error) string {
	var no syscall.Errno
	switch {
	case errors.As(err, &no):
		return no.Error()
	case errors.Is(err, context.DeadlineExceeded):
		return "no answer"
	case errors.Is(err, ErrWrongNode):
		return "another node is there"
	}
	return strings.Join(strings.Fields(err.Error()), " ")
}

func readLine(r *bufio.Reader) (string, error) {
	line, err := r.ReadString('\n')
	return strings.TrimSuffix(line, "\n"), err
}

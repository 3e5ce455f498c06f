package mux

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A node that wants to join may ask, on a Join connection, whether it can be reached. It sends its
// address on one line. The other side answers with one line that says what the cluster expects of its
// nodes. Unless the address is empty, it then opens a Join connection to that address and sends a second
// line with the result. Instead of an address, the node may send a request for the list of nodes.

const (
	maxLine          = 512
	maxNodeListBytes = 16 << 20 // bytes of the list of nodes
	askNodes         = "nodes"
	reachable        = "reachable"
	unreachable      = "unreachable: "
	dialBackTimeout  = 3 * time.Second
)

// ErrNoDialBack: the other side does not connect back, for example because it is shutting down.
var ErrNoDialBack = errors.New("the other side does not connect back")

// UnreachableError: the other side could not connect to the address.
type UnreachableError struct{ Addr, Why string }

func (e *UnreachableError) Error() string {
	return fmt.Sprintf("the other side cannot connect to %s: %s", e.Addr, e.Why)
}

// AskDialBack asks the node at the other end of a Join connection to connect to addr, where this node
// also serves Join. The error is nil if that succeeded, or if addr is empty. expects is the other side's
// first line: what the cluster expects of its nodes.
func AskDialBack(conn net.Conn, addr string) (expects string, err error) {
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTimeout))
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

// AskProfile returns the profile of the node at addr, or "" if that node does not answer before ctx ends.
func (d *Dialer) AskProfile(ctx context.Context, addr string) string {
	conn, err := d.DialPurpose(ctx, addr, Join)
	if err != nil {
		return ""
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	profile, _ := AskDialBack(conn, "")
	return profile
}

// AskNodes asks the node at the other end of a Join connection for its list of nodes. The answer is the
// result of the function nodes that was passed to DialBack there.
func AskNodes(conn net.Conn) (string, error) {
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTimeout))
	if _, err := io.WriteString(conn, askNodes+"\n"); err != nil {
		return "", err
	}
	return readLine(bufio.NewReader(io.LimitReader(conn, maxNodeListBytes)))
}

// DialBack serves a Join connection until ctx ends or the other side is done. Most of these connections
// only test the handshake and are closed at once. expects and the result of nodes must each be a single
// line.
func (d *Dialer) DialBack(ctx context.Context, conn net.Conn, expects string, nodes func() string) {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(DefaultHandshakeTimeout))
	addr, err := readLine(bufio.NewReader(io.LimitReader(conn, maxLine)))
	if err != nil || d.answerProbe(ctx, conn, addr) || d.answerQuestion(ctx, conn, addr) {
		return
	}
	if addr == askNodes {
		_, _ = io.WriteString(conn, nodes()+"\n")
		return
	}
	if _, err := io.WriteString(conn, expects+"\n"); err != nil || addr == "" {
		return
	}
	_ = conn.SetDeadline(time.Now().Add(2 * dialBackTimeout))
	ctx, cancel := context.WithTimeout(ctx, dialBackTimeout)
	defer cancel()
	answer := reachable
	if back, err := d.connect(ctx, conn.(*Conn).Peer(), addr, Join); err == nil {
		back.Close()
	} else {
		answer = unreachable + describeDialError(err)
	}
	_, _ = io.WriteString(conn, answer[:min(len(answer), maxLine-1)]+"\n")
}

// describeDialError says why a dial failed, on one line and without the address.
func describeDialError(err error) string {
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

// askProbe, followed by a port, is another request on a Join connection.
const (
	askProbe       = "probe "
	maxProbeAnswer = 64 << 10
)

// Probe probes a machine by its cluster address, and returns the result as one line.
type Probe func(context.Context, netip.AddrPort) string

// AskProbe asks the node at the other end of a Join connection to probe the ports of this machine. port
// is the cluster port that this machine would use. The answer is the result of that node's Dialer.Probe.
func AskProbe(conn net.Conn, port uint16) (string, error) {
	_ = conn.SetDeadline(time.Now().Add(dialBackTimeout))
	if _, err := fmt.Fprint(conn, askProbe, port, "\n"); err != nil {
		return "", err
	}
	return readLine(bufio.NewReader(io.LimitReader(conn, maxProbeAnswer)))
}

// answerProbe answers line if it is a probe request, and reports whether it was. It probes only the
// machine that the request came from.
func (d *Dialer) answerProbe(ctx context.Context, conn net.Conn, line string) bool {
	number, asked := strings.CutPrefix(line, askProbe)
	port, badPort := strconv.ParseUint(number, 10, 16)
	from, badAddr := netip.ParseAddrPort(conn.RemoteAddr().String())
	if asked && badPort == nil && badAddr == nil && d.Probe != nil {
		_, _ = io.WriteString(conn, d.Probe(ctx, netip.AddrPortFrom(from.Addr(), uint16(port)))+"\n")
	}
	return asked
}

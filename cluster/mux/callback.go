package mux

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// askProbe, and a port, is a further question on a connection for Join (dialback.go).
const (
	askProbe    = "probe "
	maxCallback = 64 << 10
)

// Probe probes a machine by its cluster address, and returns the result as one line.
type Probe func(context.Context, netip.AddrPort) string

// AskProbe asks the node at the other end of a connection for Join to probe the ports of this machine, whose
// cluster port would be port. The answer is that of Dialer.Probe there, or something else from an older version.
func AskProbe(conn net.Conn, port uint16) (string, error) {
	_ = conn.SetDeadline(time.Now().Add(dialBackTime))
	if _, err := fmt.Fprint(conn, askProbe, port, "\n"); err != nil {
		return "", err
	}
	return readLine(bufio.NewReader(io.LimitReader(conn, maxCallback)))
}

// answerProbe answers if a line is that question. Only the machine that asks is probed.
func (d *Dialer) answerProbe(ctx context.Context, conn net.Conn, line string) bool {
	number, asked := strings.CutPrefix(line, askProbe)
	port, badPort := strconv.ParseUint(number, 10, 16)
	from, badAddr := netip.ParseAddrPort(conn.RemoteAddr().String())
	if asked && badPort == nil && badAddr == nil && d.Probe != nil {
		_, _ = io.WriteString(conn, d.Probe(ctx, netip.AddrPortFrom(from.Addr(), uint16(port)))+"\n")
	}
	return asked
}

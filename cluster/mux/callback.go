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

// askProbe, followed by a port, is another request on a Join connection (see dialback.go).
const (
	askProbe       = "probe "
	maxProbeAnswer = 64 << 10
)

// Probe probes a machine by its cluster address, and returns the result as one line.
type Probe func(context.Context, netip.AddrPort) string

// AskProbe asks the node at the other end of a Join connection to probe the ports of this machine. port
// is the cluster port that this machine would use. The answer is the result of that node's Dialer.Probe.
// An older version answers something else.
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

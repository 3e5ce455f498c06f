package node

import (
	"context"
	"net"
	"strconv"
	"testing"
)

// TestIPv6: nodes join on IPv6 addresses, with or without brackets.
func TestIPv6(t *testing.T) {
	probe, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skip("needs IPv6: ", err)
	}
	probe.Close()
	l := emptyLab(t)
	first := t.TempDir()
	for i, bind := range []string{"::1", "[::1]"} {
		n, err := startProgram(context.Background(), program{
			Dir: []string{first, t.TempDir()}[i], Name: "n" + strconv.Itoa(i+1), Profile: "fast", Bind: bind, Port: l.block.Port(4 * i),
			Join: l.door(), Token: l.token, wrap: new(cable).wrap,
		})
		if err != nil {
			t.Fatal(err)
		}
		l.nodes = append(l.nodes, n)
		if i == 0 {
			l.until("it leads", func() bool { return l.leader() != nil })
			if l.token, err = Token(first); err != nil {
				t.Fatal(err)
			}
		}
	}
	l.until("both are alive", func() bool { return len(l.alive()) == 2 })
}

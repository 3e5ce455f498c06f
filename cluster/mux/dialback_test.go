package mux

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
)

// TestDialBack: a node that wants to join learns whether the other side reaches the address that it
// gives out, and finds this node there and no other.
func TestDialBack(t *testing.T) {
	for addr, want := range map[string]string{
		"":              "",
		"10.0.0.2:7401": "",
		"10.0.0.3:7401": "connection refused",
		"10.0.0.4:7401": "no answer",
		"10.0.0.5:7401": "another node is there",
	} {
		synctest.Test(t, func(t *testing.T) {
			ports := make(map[string]*pipeListener)
			for _, name := range []string{"old", "new", "third"} {
				ports[name] = newPipeListener()
			}
			old := startMux(t, Config{Listener: ports["old"], Self: ident("old")}).Listener(Join)
			for _, name := range []string{"new", "third"} {
				startMux(t, Config{Listener: ports[name], Self: ident(name)}).Listener(Join)
			}
			back := &Dialer{Self: ident("old"), Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				switch addr {
				case "10.0.0.2:7401":
					return ports["new"].dial(ctx, addr)
				case "10.0.0.3:7401":
					return nil, syscall.ECONNREFUSED
				case "10.0.0.5:7401":
					return ports["third"].dial(ctx, addr)
				}
				<-ctx.Done()
				return nil, ctx.Err()
			}}
			go func() {
				if conn, err := old.Accept(); err == nil {
					back.DialBack(t.Context(), conn, "fast", nil)
				}
			}()
			err := askFrom(t, ports["old"], addr)
			var no *UnreachableError
			if want == "" && err != nil || want != "" && (!errors.As(err, &no) || no.Addr != addr || !strings.Contains(no.Why, want)) {
				t.Errorf("%s: got %v, want %q", addr, err, want)
			}
		})
	}
}

func askFrom(t *testing.T, port *pipeListener, addr string) error {
	t.Helper()
	conn, err := (&Dialer{Self: ident("new"), Dial: port.dial}).DialPurpose(t.Context(), "old", Join)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	expects, err := AskDialBack(conn, addr)
	if expects != "fast" && !errors.Is(err, ErrNoDialBack) {
		t.Errorf("%s: the cluster expects %q", addr, expects)
	}
	return err
}

// TestNoDialBack: a node that shuts down closes the connection. That says nothing about the address.
func TestNoDialBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		port := newPipeListener()
		lis := startMux(t, Config{Listener: port, Self: ident("old")}).Listener(Join)
		go func() {
			if conn, err := lis.Accept(); err == nil {
				conn.Close()
			}
		}()
		if err := askFrom(t, port, "10.0.0.2:7401"); !errors.Is(err, ErrNoDialBack) {
			t.Errorf("got %v", err)
		}
	})
}

// TestAskNodes: a node that wants to join gets the list that the other side has for it.
func TestAskNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		port := newPipeListener()
		lis := startMux(t, Config{Listener: port, Self: ident("old")}).Listener(Join)
		go func() {
			conn, _ := lis.Accept()
			(&Dialer{Self: ident("old")}).DialBack(t.Context(), conn, "fast", func() string { return "[n1, n2]" })
		}()
		conn := made((&Dialer{Self: ident("new"), Dial: port.dial}).DialPurpose(t.Context(), "old", Join))
		defer conn.Close()
		if got, err := AskNodes(conn); err != nil || got != "[n1, n2]" {
			t.Errorf("got %q, %v", got, err)
		}
	})
}

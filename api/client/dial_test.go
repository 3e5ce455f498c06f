package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestClientMovesPastAHungNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, ca := caOf(t)
		var first string
		c := newClient(t, Config{
			API: "root@hung", Addresses: []string{"root@next"}, CA: ca, Timeout: dialTimeout / 2,
			Switched: func(address string) { first = address },
			Dial: func(context.Context, string) (net.Conn, error) {
				here, there := net.Pipe()
				t.Cleanup(func() { there.Close() })
				return here, nil
			},
		})
		if _, err := c.Status(t.Context()); !errors.Is(err, context.DeadlineExceeded) || first != "root@next" {
			t.Errorf("after the hung node, %q is first: %v", first, err)
		}
	})
}

func TestClientMovesPastADeadNode(t *testing.T) {
	ca, text := caOf(t)
	alive := encrypted(t, ca, time.Now(), func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") })
	var first string
	c := newClient(t, Config{
		API: "root@dead", Addresses: []string{"root@[::1]:22"}, CA: text,
		Switched: func(address string) { first = address },
		Dial: func(_ context.Context, address string) (net.Conn, error) {
			if address == "root@[::1]:22" {
				return net.Dial("tcp", alive.Listener.Addr().String())
			}
			return nil, errors.New("no route")
		},
	})
	if _, err := c.Status(t.Context()); err != nil || first != "root@[::1]:22" {
		t.Errorf("after the dead node, %q is first: %v", first, err)
	}
}

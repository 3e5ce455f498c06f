package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"time"
)

func TestClientMovesPastDeadAndHungNodes(t *testing.T) {
	ca, text := caOf(t)
	listeners := map[string]net.Listener{
		"root@hung":     encrypted(t, ca, time.Now(), func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }).Listener,
		"root@[::1]:22": encrypted(t, ca, time.Now(), func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") }).Listener,
	}
	var first string
	c := newClient(t, Config{
		API: "root@hung", Addresses: []string{"root@dead", "root@[::1]:22"}, CA: text, Timeout: 50 * time.Millisecond,
		Switched: func(address string) { first = address },
		Dial: func(_ context.Context, address string) (net.Conn, error) {
			if lis := listeners[address]; lis != nil {
				return net.Dial("tcp", lis.Addr().String())
			}
			return nil, errors.New("no route")
		},
	})
	if _, err := c.Status(t.Context()); !errors.Is(err, context.DeadlineExceeded) || first != "root@dead" {
		t.Fatalf("after the hung node, %q is first: %v", first, err)
	}
	c.cfg.Timeout = time.Minute
	if _, err := c.Status(t.Context()); err != nil || first != "root@[::1]:22" {
		t.Errorf("after the dead node, %q is first: %v", first, err)
	}
}

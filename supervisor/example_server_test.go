package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/supervisor"
)

// listen accepts connections, and adds a child for each of them.
func listen(addr string) supervisor.ComponentFunc {
	count := 0 // it outlasts a restart of listen, as the connections do
	return func(ctx context.Context) error {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			return err
		}
		defer l.Close()
		context.AfterFunc(ctx, func() { l.Close() })
		supervisor.Ready(ctx)
		h, _ := supervisor.Self(ctx)
		for {
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			count++
			err = h.Add("", supervisor.Child{
				ID:          fmt.Sprint("conn-", count),
				Component:   echo(conn),
				RestartType: supervisor.Temporary, // a failure ends only this connection
				AutoRemove:  true,                 // then the child leaves the tree
			})
			if err != nil {
				slog.Warn("cannot serve a connection", "error", err)
				conn.Close()
			}
		}
	}
}

// echo serves one connection.
func echo(conn net.Conn) supervisor.ComponentFunc {
	return func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { conn.Close() }) // ctx also ends when echo returns
		_, err := io.Copy(conn, conn)
		return err
	}
}

// addTenants adds a child for each tenant.
func addTenants(tenants map[string]supervisor.Component) supervisor.ComponentFunc {
	return func(ctx context.Context) error {
		h, _ := supervisor.Self(ctx)
		for name, work := range tenants {
			err := h.Add("", supervisor.Child{
				ID:          "tenant-" + name,
				Component:   work,
				OnExhausted: &supervisor.Exhausted{RetryAfter: 30 * time.Second, RetryMax: 5 * time.Minute},
			})
			if err != nil && !errors.Is(err, supervisor.ErrIDTaken) { // after a restart, the child is still there
				slog.Error("cannot add a tenant", "error", err)
			}
		}
		return supervisor.Finish(nil)
	}
}

// A server has a child for each connection, and one for each tenant.
func ExampleHandle_Add() {
	const addr = "127.0.71.2:8080"
	ctx := context.Background()
	tenants := map[string]supervisor.Component{"ann": supervisor.ComponentFunc(clock)}
	sup, err := supervisor.New("shop").
		AddChild("tenants", addTenants(tenants)).
		Add(supervisor.Child{ID: "listen", Ready: true, Component: listen(addr)}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(ctx)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("up:", h.Ready(ctx))
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		fmt.Println(err)
		return
	}
	defer conn.Close()
	var answer string
	fmt.Fprintln(conn, "hello")
	_, err = fmt.Fscanln(conn, &answer)
	fmt.Println(answer, err)
	fmt.Println("removed:", h.Remove(ctx, "conn-1"))
	fmt.Println("stopped:", h.Stop(ctx))
	// Output:
	// up: <nil>
	// hello <nil>
	// removed: <nil>
	// stopped: <nil>
}

func TestBadTenantDoesNotEndTheProgram(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fails := supervisor.OfFunc(func() error { return errors.New("no database") })
		good := supervisor.ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return nil })
		sup, err := supervisor.New("shop").AddChild("tenants", addTenants(map[string]supervisor.Component{"ann": good, "bob": fails, "bad name": good})).Build()
		if err != nil {
			t.Fatal(err)
		}
		h, _ := sup.Start(t.Context())
		time.Sleep(time.Hour)
		if _, err := h.Do(supervisor.Restart{Path: "tenants"}); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		ann, _ := h.Child("tenant-ann")
		bob, _ := h.Child("tenant-bob")
		if ann.Phase != supervisor.PhaseRunning || ann.Restarts > 0 || bob.Phase != supervisor.PhaseBackoff || bob.Restarts > 20 {
			t.Errorf("%+v\n%+v", ann, bob)
		}
		if err := h.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

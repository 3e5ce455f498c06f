package proxy

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// world is a proxy and a program on virtual time. The program never answers the path /wait.
type world struct {
	*testing.T
	testGates
	s       *Server
	program *clientQueue
	// handler, if set, replaces the program.
	handler atomic.Pointer[http.HandlerFunc]
	// hasNoInstance holds each request until its visitor leaves.
	hasNoInstance atomic.Bool
}

func (w *world) Connect(ctx context.Context, target Target) (Conn, error) {
	if w.hasNoInstance.Load() {
		<-ctx.Done()
		return nil, ErrNoInstance
	}
	near, far := net.Pipe()
	w.program.add(far)
	return testConn{near, target.Route.Address}, nil
}

func inWorld(t *testing.T, table site.Table, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, program: newClientQueue()}
		program := &http.Server{Handler: http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			if handler := w.handler.Load(); handler != nil {
				(*handler)(out, r)
				return
			}
			if r.URL.Path == "/wait" {
				<-r.Context().Done()
			}
			echoRequest(out, r)
		})}
		go program.Serve(w.program)
		w.s = New(w, "")
		w.s.limits.overload.measure = func() load { return load{} }
		w.s.SetSites(&table, nil)
		defer pass(time.Minute)
		defer program.Close()
		defer w.s.Close()
		test(w)
	})
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// visit is a connection that a client keeps open.
type visit struct {
	net.Conn
	statuses chan int // closed with the connection
}

// open connects and sends text, in which "|" ends a line.
func (w *world) open(from, text string) visit {
	client, server := net.Pipe()
	v := visit{client, make(chan int, 1)}
	w.s.ServeConn(connFrom{server, from}, false, func() {})
	go io.WriteString(client, strings.ReplaceAll(text, "|", "\r\n"))
	go func() {
		defer close(v.statuses)
		if answer, err := http.ReadResponse(bufio.NewReader(client), nil); err == nil {
			v.statuses <- answer.StatusCode
			io.Copy(io.Discard, client)
		}
	}()
	pass(time.Millisecond)
	return v
}

// Values for expect, beside statuses.
const (
	isClosed = 0
	isOpen   = -1
)

func (w *world) expect(v visit, want int) {
	w.Helper()
	got := isOpen
	select {
	case got = <-v.statuses:
	default:
	}
	if got != want {
		w.Errorf("the client got %d, want %d", got, want)
	}
}

// expectBlame checks the client or the site that the report of a limit names.
func (w *world) expectBlame(limit site.Limit, want string) {
	w.Helper()
	if r := w.s.Answer(w.Context(), &site.Query{Limits: true}).Limits[limit]; r.Times == 0 || r.Client+r.Key != want {
		w.Errorf("%s has the report %+v, want %q", limit, r, want)
	}
}

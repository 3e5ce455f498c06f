package api

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// pipeListener accepts one connection in memory.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, open := <-l; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error   { return nil }
func (l pipeListener) Addr() net.Addr { return &net.UnixAddr{} }

// TestBulkBodyHasOnlyAStallLimit sends one byte after each pause, in simulated time.
func TestBulkBodyHasOnlyAStallLimit(t *testing.T) {
	for pause, wantAll := range map[time.Duration]bool{stallTimeout - time.Second: true, stallTimeout + time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			defer client.Close()
			lis, received := make(pipeListener, 1), make(chan string, 1)
			lis <- server
			close(lis)
			_ = http.Serve(lis, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				e := newBulkConn(w, r)
				defer e.endReading()
				body, _ := io.ReadAll(e.openBody())
				received <- string(body)
			}))
			go io.Copy(io.Discard, client)
			_, _ = io.WriteString(client, "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\n")
			for range 10 {
				<-time.After(pause)
				_, _ = io.WriteString(client, "x")
			}
			if got := <-received; (got == strings.Repeat("x", 10)) != wantAll {
				t.Errorf("with pauses of %v the handler read %q", pause, got)
			}
		})
	}
}

func TestForwardedRefusalDoesNotWaitForTheUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer client.Close()
		lis := make(pipeListener, 1)
		lis <- server
		close(lis)
		_ = http.Serve(lis, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			conn := newBulkConn(w, r)
			defer conn.endReading()
			go io.Copy(io.Discard, conn.openBody())
			synctest.Wait()
			conn.WriteHeader(http.StatusConflict)
			_ = copyBody(conn, strings.NewReader("refused"), bulk)
		}))
		began := time.Now()
		_, _ = io.WriteString(client, "PUT / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 10\r\n\r\n")
		answer, _ := io.ReadAll(client)
		if took := time.Since(began); !strings.Contains(string(answer), "refused") || took > 2*lingerTimeout {
			t.Errorf("after %v the answer is %q", took, answer)
		}
	})
}

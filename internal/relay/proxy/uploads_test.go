package proxy

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// dialThroughProxy returns a TCP connection to a proxy in front of a program that speaks only HTTP/1.
func dialThroughProxy(t *testing.T, http2 bool, handler http.HandlerFunc) (net.Conn, *bufio.Reader) {
	program := httptest.NewServer(handler)
	t.Cleanup(program.Close)
	s, to := New(testGates{program.Listener.Addr().String()}, ""), routeTo("shop/web", "http://shop.test")
	t.Cleanup(s.Close)
	to.HTTP2 = http2
	s.SetSites(&site.Table{Routes: []site.Route{to}}, nil)
	listener := httptest.NewUnstartedServer(nil).Listener
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	server, _ := listener.Accept()
	s.ServeConn(server, false, func() {})
	client.SetDeadline(time.Now().Add(time.Minute))
	return client, bufio.NewReader(client)
}

func readAnswer(t *testing.T, in *bufio.Reader, want int) *http.Response {
	t.Helper()
	answer, err := http.ReadResponse(in, nil)
	if err != nil || answer.StatusCode != want {
		t.Fatalf("the answer is %v, %v; want %d", answer, err, want)
	}
	return answer
}

func TestUploadGoesOnAfterAnswerBegins(t *testing.T) {
	for _, length := range [][]string{nil, {"4"}} {
		client, in := dialThroughProxy(t, false, func(w http.ResponseWriter, r *http.Request) {
			w.Header()["Content-Length"] = length
			io.CopyN(io.Discard, r.Body, 1)
			http.NewResponseController(w).EnableFullDuplex()
			http.NewResponseController(w).Flush()
			n, _ := io.Copy(io.Discard, r.Body)
			fmt.Fprint(w, n)
		})
		io.WriteString(client, "POST / HTTP/1.1\r\nHost: shop.test\r\nExpect: 100-continue\r\nContent-Length: 9001\r\n\r\n")
		readAnswer(t, in, 100)
		io.WriteString(client, "x")
		answer := readAnswer(t, in, 200)
		client.Write(make([]byte, 9000))
		if got, err := io.ReadAll(answer.Body); string(got) != "9000" {
			t.Errorf("the program has read %q bytes: %v", got, err)
		}
	}
}

// The client sends one byte of its upload, and no more until it has the whole answer.
func TestWholeAnswerReachesClientThatPausesItsUpload(t *testing.T) {
	const chunked = "Transfer-Encoding: chunked\r\n\r\n2\r\nno\r\n"
	const withSum = chunked + "0\r\nSum: 7\r\n\r\n"
	uploads := map[string]string{
		"length":         "Content-Length: 9000\r\n\r\nx",
		"expect, length": "Expect: 100-continue\r\nContent-Length: 9000\r\n\r\nx",
		"expect, chunks": "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n",
	}
	answers := map[string]struct {
		status              int
		rest, body, trailer string
	}{
		"length":       {status: 413, rest: "Content-Length: 2\r\n\r\nno", body: "no"},
		"no body":      {status: 204, rest: "\r\n"},
		"chunks":       {status: 200, rest: chunked + "0\r\n\r\n", body: "no"},
		"trailer":      {status: 200, rest: "Trailer: Sum\r\n" + withSum, body: "no", trailer: "7"},
		"late trailer": {status: 200, rest: withSum, body: "no", trailer: "7"},
	}
	for uploadName, upload := range uploads {
		for answerName, want := range answers {
			t.Run(uploadName+"/"+answerName, func(t *testing.T) {
				client, in := dialThroughProxy(t, false, answerAfterOneByte(want.status, want.rest))
				io.WriteString(client, "POST / HTTP/1.1\r\nHost: shop.test\r\n"+upload)
				if strings.HasPrefix(upload, "Expect") {
					readAnswer(t, in, 100)
				}
				answer := readAnswer(t, in, want.status)
				body, err := io.ReadAll(answer.Body)
				if err != nil || string(body) != want.body || answer.Trailer.Get("Sum") != want.trailer {
					t.Errorf("the body is %q, with the trailers %v: %v", body, answer.Trailer, err)
				}
				client.(*net.TCPConn).CloseWrite()
				if rest, err := io.ReadAll(in); !answer.Close || len(rest) > 0 || err != nil {
					t.Errorf("the answer %v is followed by %q, %v", answer, rest, err)
				}
			})
		}
	}
}

// answerAfterOneByte returns a program that sends a status line and the rest of an answer, and closes the connection.
func answerAfterOneByte(status int, rest string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		io.CopyN(io.Discard, r.Body, 1)
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		fmt.Fprintf(conn, "HTTP/1.1 %d Early\r\n%s", status, rest)
	}
}

func TestBrokenEarlyAnswerDoesNotLookComplete(t *testing.T) {
	client, in := dialThroughProxy(t, false, answerAfterOneByte(200, "Transfer-Encoding: chunked\r\n\r\n2\r\nno\r\n"))
	io.WriteString(client, "PUT / HTTP/1.1\r\nHost: shop.test\r\nExpect: 100-continue\r\n")
	io.WriteString(client, "Content-Length: 9000000\r\n\r\nx")
	readAnswer(t, in, 100)
	if body, err := io.ReadAll(readAnswer(t, in, 200).Body); err != io.ErrUnexpectedEOF {
		t.Errorf("the body is %q: %v", body, err)
	}
}

func TestRefusalOfUploadReachesClient(t *testing.T) {
	client, in := dialThroughProxy(t, false, func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		io.WriteString(conn, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
		conn.Close()
	})
	const size = 32 << 20
	fmt.Fprintf(client, "POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: %d\r\n\r\n", size)
	if _, err := client.Write(make([]byte, size)); err != nil {
		t.Fatal(err)
	}
	readAnswer(t, in, 413)
}

func TestWebSocketWithHTTP2(t *testing.T) {
	const upgrade = "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
	client, in := dialThroughProxy(t, true, func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols"+upgrade)
		io.Copy(conn, conn)
	})
	io.WriteString(client, "GET / HTTP/1.1\r\nHost: shop.test"+upgrade)
	readAnswer(t, in, 101)
	for _, lines := range []int{1, 100_000, 1} {
		sent := bytes.Repeat([]byte("a line\n"), lines)
		go client.Write(sent)
		if got, err := io.ReadAll(io.LimitReader(in, int64(len(sent)))); !bytes.Equal(got, sent) {
			t.Fatalf("%d of %d bytes came back: %v", len(got), len(sent), err)
		}
	}
}

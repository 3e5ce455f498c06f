package httpstest

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// flood is a number of TLS connections from one address. Each sends the same bytes, and then reads nothing.
type flood struct {
	name, protocol string
	conns          int
	text           string
}

const (
	floodAddress = "127.9.9.9"
	openSocket   = "GET /echo HTTP/1.1\r\nHost: shop.test\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n"
)

func http2Frame(kind, flags byte, stream int, payload string) string {
	head := append(binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind)), flags)
	return string(binary.BigEndian.AppendUint32(head, uint32(stream))) + payload
}

// http2Posts begins a connection whose client takes no body of an answer, and opens streams with 120 headers each.
func http2Posts(host string, streams int) string {
	text := "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + http2Frame(4, 0, 0, "\x00\x04\x00\x00\x00\x00")
	headers := fmt.Sprintf("\x83\x87\x04\x05/wait\x01%c%s", len(host), host)
	for i := range 120 {
		headers += fmt.Sprintf("\x00\x04h%03d\x01x", i)
	}
	for i := range streams {
		text += http2Frame(1, 4, 2*i+1, headers)
	}
	return text
}

// listFloods returns floods that would each take more than the relay's share of memory.
func listFloods() []flood {
	large := "POST /wait HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 9\r\n" + strings.Repeat("Cookie: "+strings.Repeat("x", 500)+"\r\n", 120)
	return []flood{
		{"unfinished headers", "http/1.1", 10000, large},
		{"stalled uploads", "http/1.1", 5000, large + "\r\n"},
		{"unread downloads", "h2", 40, strings.ReplaceAll(http2Posts("shop.test", 250), "/wait", "/much")},
		{"unread refusals", "h2", 400, http2Posts("none.test", 250)},
		{"unread uploads", "h2", 1500, http2Posts("none.test", 1) + strings.Repeat(http2Frame(0, 0, 1, strings.Repeat("x", 16000)), 64)},
	}
}

// sendFloods sends the floods at the same time. The node may close any of the connections that it returns.
func (c *cluster) sendFloods(n *lab.Node, floods ...flood) (all []net.Conn) {
	const senders = 8
	var mu sync.Mutex
	var sending sync.WaitGroup
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(floodAddress)}, Timeout: poll.Deadline}
	for i := range senders * len(floods) {
		f := floods[i/senders]
		config := &tls.Config{ServerName: "shop.test", RootCAs: c.roots, NextProtos: []string{f.protocol}, CurvePreferences: []tls.CurveID{tls.X25519}}
		sending.Go(func() {
			for range f.conns / senders {
				if conn, err := tls.DialWithDialer(dialer, "tcp", n.IP+":443", config); err == nil {
					conn.NetConn().(*net.TCPConn).SetLinger(0)
					conn.SetWriteDeadline(time.Now().Add(poll.Deadline))
					io.WriteString(conn, f.text)
					mu.Lock()
					all = append(all, conn.NetConn())
					mu.Unlock()
				}
			}
		})
	}
	sending.Wait()
	return all
}

// watchDeclaredPort requests the port of the shop on new connections, until one fails or stop is called.
func (c *cluster) watchDeclaredPort() (stop func() (slowest time.Duration, failure error)) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: poll.Deadline}
	var slowest time.Duration
	var failure error
	var isStopped atomic.Bool
	var watching sync.WaitGroup
	watching.Go(func() {
		for pace := time.Tick(100 * time.Millisecond); failure == nil && !isStopped.Load(); <-pace {
			began := time.Now()
			_, _, failure = fetch(client, http.MethodGet, "http://"+c.Block.IP(100)+":8080/")
			slowest = max(slowest, time.Since(began))
		}
	})
	return func() (time.Duration, error) {
		isStopped.Store(true)
		watching.Wait()
		return slowest.Round(time.Millisecond), failure
	}
}

// takePeakMemory returns the most MiB that a process has had since the last call.
func takePeakMemory(t *testing.T, pid int) (peak int) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	if _, err := fmt.Sscan(rest, &peak); err != nil {
		t.Fatal("the relay is gone")
	}
	os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)
	return peak >> 10
}

// TestFloodsLeaveOthersServed checks P33. It uses up the processors, so it runs alone.
func TestFloodsLeaveOthersServed(t *testing.T) {
	c := startClusterAlone(t, 1)
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	n, relay := c.Nodes[0], c.Nodes[0].RelayPIDs()[0]
	quiet, err := tls.Dial("tcp", n.IP+":443", &tls.Config{ServerName: "shop.test", RootCAs: c.roots})
	if err != nil {
		t.Fatal(err)
	}
	defer quiet.Close()
	io.WriteString(quiet, openSocket)
	http.ReadResponse(bufio.NewReader(quiet), nil)
	expectOthersServed := func(name string, floods ...flood) {
		stopWatching := c.watchDeclaredPort()
		for _, conn := range c.sendFloods(n, floods...) {
			defer conn.Close()
		}
		atURL := getPage(c.clientVia(n, true), 0)
		io.WriteString(quiet, "x")
		_, atSocket := quiet.Read(make([]byte, 1))
		slowest, atPort := stopWatching()
		peak := takePeakMemory(t, relay)
		t.Logf("%s: the relay had up to %d MiB, and the declared port took up to %v", name, peak, slowest)
		if peak >= 1024 || atPort != nil || atURL != nil || atSocket != nil {
			t.Errorf("P33: %s: %d MiB; the declared port: %v; the URL: %v; a quiet WebSocket: %v", name, peak, atPort, atURL, atSocket)
		}
	}
	expectOthersServed("7,000 WebSockets", flood{protocol: "http/1.1", conns: 7000, text: openSocket})
	if p := c.findProblem(view.SiteLimitReached); p != nil {
		t.Errorf("WebSockets within the limits have had to give way: %s", p.Cause)
	}
	for _, f := range listFloods() {
		expectOthersServed(f.name, f)
	}
	expectOthersServed("all together", listFloods()...)
	poll.Until(t, "the problem", func() bool {
		p := c.findProblem(view.SiteLimitReached)
		return p != nil && strings.Contains(p.Cause, floodAddress)
	})
	page, _, _ := fetch(http.DefaultClient, http.MethodGet, n.API()+"/metrics")
	if _, rest, found := strings.Cut(page, `selfware_limit_reached_total{limit="url_memory"} `); !found || rest[0] == '0' {
		t.Error("no metric says that the limit of memory was reached")
	}
}

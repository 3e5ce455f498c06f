package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// withPort is a cluster that runs the port server as net/echo. Its relays share at; published chooses one of them.
type withPort struct {
	*cluster
	at string
}

func startWithPort(t *testing.T, keys string) withPort {
	c := withPort{cluster: startCluster(t, 3, "lan")}
	c.at = c.Block.IP(100) + ":17001"
	c.Apply(c.echoTree(keys))
	c.health(http.StatusOK)
	return c
}

// echoTree returns the tree file, with more keys for net/echo.
func (c withPort) echoTree(keys string) string {
	self, _ := os.Executable()
	host := "127.0.0.1"
	if usesImages() {
		host = "0.0.0.0"
	}
	return fmt.Sprintf(`{name: net, children: [{id: echo, run: [%q, %s, "%s:$(PORT)"], env: MARK, nodes: [n1], %s,
  ports: {main: {at: %q, publish: 17002, protocol: both, hold: 1m}}}]}`, self, portServerWord, host, keys, c.at)
}

func published(p *lab.Node) string { return p.IP + ":17002" }

func (c withPort) do(args ...string) string {
	c.T.Helper()
	return c.CLI(append(args, "--data", c.Nodes[0].Dir)...)
}

func (c withPort) health(want int) {
	c.T.Helper()
	for _, p := range c.Nodes {
		poll.NoError(c.T, "health at "+p.Name, func() error {
			res, err := http.Get(p.API() + "/v1/ports/net/echo/health")
			if err == nil && (res.Body.Close() != nil || res.StatusCode != want || res.ContentLength != 0) {
				return errors.New(res.Status)
			}
			return err
		})
	}
}

func (c withPort) greeted(addr, want string) net.Conn {
	c.T.Helper()
	conn, line, err := greeted(addr)
	if usesImages() { // a container sees the router for a client on a loopback address
		want = strings.Fields(want)[0] + " " + netmap.Gateway.String()
	}
	if err != nil || line != want {
		c.T.Fatalf("%s says %q, %v; want %q", addr, line, err, want)
	}
	c.T.Cleanup(func() { conn.Close() })
	return conn
}

// crowd connects through some nodes again and again until end is called. No connection may fail.
func (c withPort) crowd(through ...*lab.Node) (end func()) {
	ctx, cancel := context.WithCancel(c.T.Context())
	var clients sync.WaitGroup
	failures := make([]error, 6) // one for each client
	interval := need.Size(25*time.Millisecond, 5*time.Millisecond)
	for i := range failures {
		clients.Go(func() {
			for pace := time.Tick(interval); ctx.Err() == nil; <-pace {
				conn, _, err := greeted(published(through[i%len(through)]))
				if err != nil {
					failures[i] = err
					return
				}
				conn.Close()
			}
		})
	}
	c.T.Cleanup(clients.Wait)
	return func() {
		c.T.Helper()
		cancel()
		clients.Wait()
		c.requireConnected(errors.Join(failures...))
	}
}

// requireConnected fails the test if a connection has failed. A port works only while its child keeps
// its lease, so on a starved machine the test is skipped instead.
func (c withPort) requireConnected(err error) {
	c.T.Helper()
	if err != nil {
		c.SkipIfStarved(err.Error())
		c.T.Fatal(err)
	}
}

func (c withPort) hasRelays(p *lab.Node, want int) {
	c.T.Helper()
	wrong := poll.Try(func() string {
		if pids := p.RelayPIDs(); len(pids) != want {
			return fmt.Sprintf("%s has the relays %v, and should have %d", p.Name, pids, want)
		}
		return ""
	})
	if wrong != "" {
		c.SkipIfStarved(wrong) // if a node was declared lost, its connections have closed, and the old relay has exited
		c.T.Fatal(wrong)
	}
}

// TestPortFollowsItsChild is P18, by all the ways in which a child is stopped on purpose.
func TestPortFollowsItsChild(t *testing.T) {
	c := startWithPort(t, "exclusive: true")
	worker := c.NewNode("w", 4)
	c.CLI("join", c.Nodes[0].IP, "--token", strings.TrimSpace(c.do("token", "--worker")), "--data", worker.Dir, "--name", worker.Name, "--bind", worker.IP, "--no-run")
	c.Nodes = slices.Insert(c.Nodes, 2, worker)
	c.Start(worker)
	c.Settled()
	c.health(http.StatusOK)
	end := c.crowd(c.Nodes[:3]...)
	c.do("rotate")
	for _, to := range []string{"w", "n3", "n1", "n2"} {
		c.do("move", "net/echo", "--to", to)
		c.greeted(c.at, to+" 127.0.0.1").Close()
	}
	c.do("restart", "net/echo")
	c.do("drain", "n2")
	c.do("move", "net/echo", "--to", "n3")
	c.Stop(c.Nodes[3])
	c.Nodes = c.Nodes[:3]
	c.greeted(published(c.Nodes[1]), "n1 127.66.0.1").Close()
	end()
	c.do("stop", "net/echo")
	poll.NoError(c.T, "refusal", func() error {
		conn, err := net.Dial("tcp", c.at)
		if errors.Is(err, syscall.ECONNREFUSED) {
			return nil
		} else if err == nil {
			conn.Close()
		}
		return errors.New("it is not refused")
	})
	c.health(http.StatusServiceUnavailable)
	c.do("delete", "net")
	c.hasRelays(c.Nodes[0], 0)
}

// TestPortOutlivesAgentAndUpgrade: and a killed relay resets its own, and is replaced.
func TestPortOutlivesAgentAndUpgrade(t *testing.T) {
	c := startWithPort(t, "grace: 1s")
	for _, n := range c.Nodes { // a busy machine may take an agent's absence for the loss of its node
		c.do("pause-node", n.Name)
	}
	var open []net.Conn
	for i := range 1000 {
		open = append(open, c.greeted(published(c.Nodes[min(i%10, 2)%2]), "n1 127.66.0.1"))
	}
	end := c.crowd(c.Nodes...)
	c.KillAgent(c.Nodes[1])
	c.Settled()
	c.health(http.StatusOK)
	next := filepath.Join(t.TempDir(), "next")
	if err := lab.CopyProgram(c.Bin, next); err != nil {
		t.Fatal(err)
	}
	for _, p := range c.Nodes[:2] {
		c.CLI("upgrade", "--data", p.Dir, "--binary", next)
		c.hasRelays(p, 2)
		c.Settled()
	}
	for _, conn := range open {
		conn.Write([]byte{1})
		_, err := conn.Read([]byte{0})
		c.requireConnected(err)
		conn.Close()
	}
	c.hasRelays(c.Nodes[0], 1)
	c.hasRelays(c.Nodes[1], 1)
	end()
	conn := c.greeted(published(c.Nodes[0]), "n1 127.66.0.1")
	kill9(t, c.Nodes[0].RelayPIDs()[0])
	if _, err := conn.Read([]byte{0}); !errors.Is(err, syscall.ECONNRESET) {
		t.Error(err)
	}
	c.health(http.StatusOK)
	c.greeted(published(c.Nodes[1]), "n1 127.66.0.1")
}

func TestWaysToAPort(t *testing.T) {
	c := startWithPort(t, "grace: 1s")
	size := 128 << 20 // far more than all buffers on the way
	if need.IsTestAll() {
		size = 1 << 30
	}
	c.longStream(published(c.Nodes[0]), "n1 127.66.0.1", size)
	c.longStream(published(c.Nodes[1]), "n1 127.66.0.1", size/8)
	c.commands()
	c.takenNumber()
	for addr, want := range map[string]string{c.at: "n2 127.0.0.1\n", published(c.Nodes[1]): "n3 127.66.0.1\n"} {
		conn, err := net.Dial("udp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		c.datagram(conn, "")
		c.do("move", "net/echo", "--to", want[:2])
		if text := strings.Repeat("x", 60_000); c.datagram(conn, text) != want+text {
			t.Errorf("%s does not answer with %q", addr, want)
		}
	}
}

func (c withPort) datagram(conn net.Conn, text string) string {
	buf := make([]byte, 64<<10)
	conn.SetDeadline(time.Now().Add(time.Minute))
	conn.Write([]byte(text))
	n, err := conn.Read(buf)
	if err != nil {
		c.T.Fatal(err)
	}
	return string(buf[:n])
}

// longStream sends bytes there and back, to a reader that begins late and slowly.
func (c withPort) longStream(addr, greeting string, size int) {
	conn, block := c.greeted(addr, greeting), make([]byte, 1<<20+1)
	rand.NewChaCha8([32]byte{}).Read(block)
	sent, got := crc32.NewIEEE(), crc32.NewIEEE()
	var writer sync.WaitGroup
	writer.Go(func() {
		for range size >> 20 {
			io.MultiWriter(conn, sent).Write(block)
		}
		conn.(*net.TCPConn).CloseWrite()
	})
	for range 50_000 {
		io.CopyN(got, conn, 1)
	}
	_, err := io.Copy(got, conn)
	if writer.Wait(); err != nil || got.Sum32() != sent.Sum32() {
		c.T.Fatalf("%s: %v, checksum %x for %x", addr, err, got.Sum32(), sent.Sum32())
	}
}

func (c withPort) commands() {
	connect := exec.Command(c.Bin, "connect", "net/echo", "--data", c.Nodes[2].Dir)
	connect.Stdin = strings.NewReader("text")
	if out, err := connect.CombinedOutput(); err != nil || string(out) != "n1 127.0.0.1\ntext" {
		c.T.Errorf("connect: %q, %v", out, err)
	}
	forward := exec.CommandContext(c.T.Context(), c.Bin, "forward", "net/echo:main", "0", "--data", c.Nodes[1].Dir)
	out, _ := forward.StdoutPipe()
	var local string
	if err := forward.Start(); err != nil {
		c.T.Fatal(err)
	}
	fmt.Fscanf(out, "forwarding %s", &local)
	c.longStream(local, "n1 127.0.0.1", 8<<20)
	if err := errors.Join(forward.Process.Signal(os.Interrupt), forward.Wait()); err != nil {
		c.T.Errorf("forward: %v", err)
	}
	c.greeted(published(c.Nodes[0]), "n1 127.66.0.1")
	var ports []apitype.Port
	if text := c.do("ports", "--json"); json.Unmarshal([]byte(text), &ports) != nil || ports[0].Status != "serving" || ports[0].Clients.Open == 0 {
		c.T.Error(text)
	}
}

// takenNumber: a child that uses an address waits while another program has it, and is told who.
func (c withPort) takenNumber() {
	addr, said := strings.Replace(c.at, "17001", "17003", 1), filepath.Join(c.T.TempDir(), "said")
	other, err := net.Listen("tcp", addr)
	if err != nil {
		c.T.Fatal(err)
	}
	defer other.Close()
	c.Submit(fmt.Sprintf(`{name: user, children: [{id: w, uses: {DB: db/sql}, run: [sh, -c, 'echo $DB $(DB) >%s; exec sleep 1000'], env: MARK}]}`, said))
	c.Submit(fmt.Sprintf(`{name: db, children: [{id: sql, run: sleep 1000, ports: {p: %q}, env: MARK}]}`, addr))
	for _, args := range [][]string{{"why", "user/w"}, {"nodes"}, {"ports"}} {
		poll.NoError(c.T, "the owner", func() error {
			if out := c.do(args...); !strings.Contains(out, fmt.Sprintf("(pid %d)", os.Getpid())) {
				return errors.New(out)
			}
			return nil
		})
	}
	other.Close()
	poll.NoError(c.T, "the start", func() error {
		if text, _ := os.ReadFile(said); string(text) != addr+" "+addr+"\n" {
			return fmt.Errorf("it has said %q", text)
		}
		return nil
	})
}

func TestChildThatIsNoLongerReadyIsAProblem(t *testing.T) {
	broken := filepath.Join(t.TempDir(), "broken")
	c := startWithPort(t, fmt.Sprintf(`readiness: {exec: [test, "!", -e, %q], interval: 200ms}`, broken))
	await := func(port string, listed bool) {
		poll.NoError(c.T, port, func() error {
			said := c.do("status") + c.do("ports") + c.do("why", "net/echo")
			if strings.Count(said, port) != 2 || strings.Contains(said, "net/echo runs, but is not ready") != listed {
				return errors.New(said)
			}
			return nil
		})
	}
	await("serving", false)
	if err := os.WriteFile(broken, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	c.health(http.StatusServiceUnavailable)
	await("holding", true)
	os.Remove(broken)
	await("serving", false)
}

func TestOnlyARelayThatHangsIsReplaced(t *testing.T) {
	c := startWithPort(t, "grace: 1s")
	idle := c.greeted(published(c.Nodes[1]), "n1 127.66.0.1")
	hung := c.Nodes[2].RelayPIDs()[0]
	poll.StopProcess(t, hung)
	c.health(http.StatusOK)
	c.greeted(published(c.Nodes[2]), "n1 127.66.0.1")
	idle.Write([]byte{1})
	if _, err := idle.Read([]byte{0}); err != nil || slices.Contains(c.Nodes[2].RelayPIDs(), hung) {
		t.Errorf("relays %v, of which %d hung; a connection through others: %v", c.Nodes[2].RelayPIDs(), hung, err)
	}
}

package httpstest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == witnessWord {
		runWitness()
	}
	if need.IsLab() {
		imagetest.RestartInNamespaces()
	}
	lab.Main(m)
}

// cluster is a real cluster whose trees run the witness.
type cluster struct {
	*lab.Cluster
	shared string
	roots  *x509.CertPool
}

func startCluster(t *testing.T, nodes int) *cluster {
	t.Helper()
	t.Parallel()
	return startClusterAlone(t, nodes)
}

func startClusterAlone(t *testing.T, nodes int) *cluster {
	t.Helper()
	need.Lab(t, "test-https")
	if !imagetest.HasOwnNetwork() {
		t.Fatal("cannot create a network namespace; run the suite as root")
	}
	return &cluster{Cluster: lab.StartCluster(t, lab.Config{Nodes: nodes}), shared: t.TempDir(), roots: x509.NewCertPool()}
}

// witness returns the keys of a child that runs the witness.
func (c *cluster) witness(revision string) string {
	program, _ := os.Executable()
	return fmt.Sprintf("run: [%s, %s], env: {SHARED: %s, REVISION: %q}", program, witnessWord, c.shared, revision)
}

// shop returns a tree with replicas of the witness. portKeys are further keys of their port.
func (c *cluster) shop(revision string, replicas int, portKeys string) string {
	return fmt.Sprintf("edition: 2\nname: shop\nupdate: {min_ready: 3s}\nchildren:\n- {id: web, %s, replicas: %d, ports: {http: {at: %q, %s}}}",
		c.witness(revision), replicas, c.Block.IP(100)+":8080", portKeys)
}

// try runs a command on a running node, and returns all its output and its exit code.
func (c *cluster) try(stdin string, args ...string) (string, int) {
	c.T.Helper()
	stdout, stderr, code := lab.RunWithInput(c.T, stdin, nil, c.Bin, append([]string{"--data", c.RunningNodes()[0].Dir}, args...)...)
	return stdout + stderr, code
}

func (c *cluster) do(args ...string) string {
	c.T.Helper()
	return c.CLI(append([]string{"--data", c.RunningNodes()[0].Dir}, args...)...)
}

func (c *cluster) writeFile(name, text string) string {
	c.T.Helper()
	path := filepath.Join(c.shared, name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		c.T.Fatal(err)
	}
	return path
}

func (c *cluster) tryApply(text string) (string, int) {
	c.T.Helper()
	return c.try("", "apply", c.writeFile("tree.yaml", text), "--wait", "--timeout", poll.Deadline.String())
}

func (c *cluster) expectText(text string, parts ...string) {
	c.T.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			c.T.Fatalf("%q is missing in:\n%s", part, text)
		}
	}
}

func (c *cluster) urls() (all apitype.URLs) {
	c.T.Helper()
	if err := json.Unmarshal([]byte(c.do("urls", "--json")), &all); err != nil {
		c.T.Fatal(err)
	}
	return all
}

// findProblem returns the first problem of a kind, or nil.
func (c *cluster) findProblem(kind view.Kind) *view.Problem {
	var all view.Overview
	if lab.Get(c.RunningNodes()[0].API()+"/v1/problems", &all) != nil {
		return nil
	}
	if i := slices.IndexFunc(all.Problems, func(p view.Problem) bool { return p.Kind == kind }); i >= 0 {
		return &all.Problems[i]
	}
	return nil
}

// applyPrivateShop applies a tree whose URL is https://shop.test, and waits until every node serves it.
func (c *cluster) applyPrivateShop(text string) {
	c.T.Helper()
	c.Apply(text)
	c.roots.AppendCertsFromPEM([]byte(c.do("urls", "ca")))
	for _, n := range c.Nodes {
		c.awaitAnswer(n, "https://shop.test/")
	}
}

// clientVia returns a client that connects to one node, whatever the host name is. It follows no redirects.
func (c *cluster) clientVia(n *lab.Node, http2 bool) *http.Client {
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: c.roots}, ForceAttemptHTTP2: http2,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			_, port, _ := net.SplitHostPort(address)
			return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(n.IP, port))
		},
	}
	c.T.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport, Timeout: poll.Deadline, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// fetch sends a request. A status other than 200 is an error. A POST has a body that the client cannot send twice.
func fetch(client *http.Client, method, url string) (body string, answer *http.Response, err error) {
	var sent io.Reader
	if method == http.MethodPost {
		sent = io.NopCloser(strings.NewReader("an order"))
	}
	request, err := http.NewRequest(method, url, sent)
	if err == nil {
		answer, err = client.Do(request)
	}
	if err != nil {
		return "", nil, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, url, answer.Status, text)
	}
	return string(text), answer, err
}

// awaitAnswer waits until a URL answers through a node, on a new connection.
func (c *cluster) awaitAnswer(n *lab.Node, url string) (answer *http.Response) {
	c.T.Helper()
	poll.NoError(c.T, url+" through "+n.Name, func() (err error) {
		client := c.clientVia(n, false)
		defer client.CloseIdleConnections()
		_, answer, err = fetch(client, http.MethodGet, url)
		return err
	})
	return answer
}

func (c *cluster) readNotes() []string {
	text, _ := os.ReadFile(filepath.Join(c.shared, "notes")) // it is missing before the first note
	return strings.Fields(string(text))
}

// load sends requests to https://shop.test through all nodes, with HTTP/1.1 and HTTP/2.
type load struct {
	sent     atomic.Int64
	stopped  atomic.Bool
	clients  sync.WaitGroup
	mu       sync.Mutex
	failures []error
}

// startLoad calls send again and again, from two clients for each node.
func (c *cluster) startLoad(send func(client *http.Client, number int64) error) *load {
	l := new(load)
	for i := range 2 * len(c.Nodes) {
		client := c.clientVia(c.Nodes[i/2], i%2 == 0)
		l.clients.Go(func() {
			for pace := time.Tick(10 * time.Millisecond); !l.stopped.Load(); <-pace {
				if err := send(client, l.sent.Add(1)); err != nil {
					l.mu.Lock()
					l.failures = append(l.failures, err)
					l.mu.Unlock()
				}
			}
		})
	}
	c.T.Cleanup(func() { l.stop() })
	return l
}

func (l *load) stop() (failures []error) {
	l.stopped.Store(true)
	l.clients.Wait()
	return l.failures
}

// awaitMore waits until the load has sent more requests.
func (l *load) awaitMore(t *testing.T, requests int64) {
	t.Helper()
	goal := l.sent.Load() + requests
	poll.Until(t, "more requests", func() bool { return l.sent.Load() >= goal })
}

func getPage(client *http.Client, _ int64) error {
	_, _, err := fetch(client, http.MethodGet, "https://shop.test/")
	return err
}

// sendNumbered sends a POST with its number, or a GET.
func sendNumbered(client *http.Client, number int64) error {
	if number%3 != 0 {
		return getPage(client, number)
	}
	_, _, err := fetch(client, http.MethodPost, fmt.Sprint("https://shop.test/note?", number))
	return err
}

// expectNoRepeatedPost fails the test if the programs have received a numbered POST twice.
func (c *cluster) expectNoRepeatedPost() {
	c.T.Helper()
	notes := slices.Sorted(slices.Values(c.readNotes()))
	if all := len(notes); all == 0 || len(slices.Compact(notes)) != all {
		c.T.Errorf("P31: some of %d POSTs have reached programs twice", all)
	}
}

// upgradeAll upgrades each node to a copy of its binary.
func (c *cluster) upgradeAll() {
	c.T.Helper()
	next := filepath.Join(c.T.TempDir(), "next")
	if err := lab.CopyProgram(c.Bin, next); err != nil {
		c.T.Fatal(err)
	}
	for _, n := range c.Nodes {
		before := n.RelayPIDs()
		c.CLI("upgrade", "--data", n.Dir, "--binary", next)
		poll.Until(c.T, "a new relay on "+n.Name, func() bool {
			return slices.ContainsFunc(n.RelayPIDs(), func(pid int) bool { return !slices.Contains(before, pid) })
		})
		c.Settled()
	}
}

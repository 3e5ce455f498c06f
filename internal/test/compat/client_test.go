package compat

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// mayPass are answers after which a client sends the same request, with the same id,
// again: the leader has changed, or the node that was asked ends.
var mayPass = []string{apitype.CodeNoLeader, apitype.CodeUncertain, apitype.CodeUnreachable}

// client writes all the time, to all nodes in turn.
type client struct {
	tree  tree
	mark  func(string) string
	nodes []*lab.Node
	over  chan struct{}
	done  sync.WaitGroup
	turn  sync.Mutex // held during a round of requests

	mu      sync.Mutex
	written int      // requests that succeeded
	again   int      // attempts that did not, and were made again
	refused []string // requests that failed
	entries int      // of the requests that succeeded, those to ledgerPath
}

// ledgerPath is the route of a tree that gets one new revision in each round. If a write to it is lost, its revision stays
// below the number of confirmed writes for good.
const ledgerPath = "/v1/trees/ledger"

// ask is one request.
type ask struct {
	method, path, body string
}

// asks is a round of requests, none of which touches the children below shop/calm. A resume
// that is done twice, since a node does not know its id any more, is refused.
func (c *client) asks(round int) []ask {
	verb := func(verb, path string) ask {
		return ask{http.MethodPost, "/v1/" + verb, fmt.Sprintf(`{"path": %q}`, path)}
	}
	return []ask{
		{http.MethodPut, "/v1/trees/shop", c.mark(c.tree.text(round))},
		{http.MethodPut, ledgerPath, fmt.Sprintf(`{name: ledger, children: [{id: a, run: echo %d, schedule: manual}]}`, round)},
		verb("move", "shop/busy/wanderer"),
		{http.MethodPost, "/v1/scale", fmt.Sprintf(`{"path": "shop/busy/jobs", "size": %d}`, 1+round%3)},
		verb("restart", "shop/busy/pair"),
		verb("pause", "shop/busy/flaky"),
		verb("resume", "shop/busy/flaky"),
		verb("stop", "shop/busy/pair/second"),
		verb("start", "shop/busy/pair/second"),
		verb("reset", "shop/busy"),
	}
}

// start begins to write. It ends with the test.
func (c *client) start(t *testing.T) {
	c.over = make(chan struct{})
	t.Cleanup(func() {
		close(c.over)
		c.done.Wait()
	})
	c.done.Go(func() {
		for round := 1; c.play(round); round++ {
		}
	})
}

// play sends the requests of a round, one after the other; false at the end of the test.
func (c *client) play(round int) bool {
	c.turn.Lock()
	defer c.turn.Unlock()
	pause := time.NewTicker(slowInShortForm(50 * time.Millisecond))
	defer pause.Stop()
	for i, a := range c.asks(round) {
		c.do(a, 100*round+i)
		select {
		case <-pause.C:
		case <-c.over:
			return false
		}
	}
	return true
}

// do sends a request until it is answered, to one node after the other.
func (c *client) do(a ask, n int) {
	try := 0
	late := poll.Try(func() string {
		node := c.nodes[(n+try)%len(c.nodes)]
		try++
		code, err := c.try(node, a, fmt.Sprintf("compat-%d", n))
		if err == nil {
			c.countSuccess(a)
			return ""
		}
		why := fmt.Sprintf("%s %s %.80s, id %d, try %d, by %s: %v", a.method, a.path, a.body, n, try, node.Name, err)
		if code != "" && !slices.Contains(mayPass, code) {
			c.count(func() { c.refused = append(c.refused, why) })
			return ""
		}
		c.count(func() { c.again++ })
		select {
		case <-c.over:
			return ""
		default:
			return why
		}
	})
	if late != "" {
		c.count(func() { c.refused = append(c.refused, late+"; and so for "+poll.Deadline.String()) })
	}
}

// try sends a request once. Without a code nobody has answered.
func (c *client) try(node *lab.Node, a ask, id string) (code string, err error) {
	r, err := http.NewRequest(a.method, node.API()+a.path, bytes.NewBufferString(a.body))
	if err != nil {
		return apitype.CodeBadRequest, err
	}
	r.Header.Set("Idempotency-Key", id)
	r.Header.Set("Content-Type", "application/json")
	if a.method == http.MethodPut {
		r.Header.Set("Content-Type", "application/yaml")
	}
	res, err := node.AdminClient().Do(r)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode == http.StatusOK {
		return "", err
	}
	var p apitype.Problem
	if err := json.Unmarshal(body, &p); err != nil {
		return apitype.CodeInternal, fmt.Errorf("%s: %s", res.Status, body)
	}
	return cmp.Or(p.Code, apitype.CodeInternal), fmt.Errorf("%s: %s", p.Code, p.Detail)
}

func (c *client) count(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

func (c *client) countSuccess(a ask) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.written++
	if a.path == ledgerPath {
		c.entries++
	}
}

// confirmedEntries returns how many writes to ledgerPath the cluster has confirmed.
func (c *client) confirmedEntries() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries
}

// says gives how many requests have succeeded, and those that were refused.
func (c *client) says() (written, again int, refused []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.written, c.again, slices.Clone(c.refused)
}

package cloudtest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// Answers of the other instance: its node, its server, whether it claims the address, and whether it is ready.
var (
	starting = `["", 0, false, false]`
	standby  = fmt.Sprintf(`["peer", %d, false, true]`, peerServer)
	holding  = fmt.Sprintf(`["peer", %d, true, true]`, peerServer)
)

// cluster stands in for the script's node, the other instance, and the node of that instance.
type cluster struct {
	nodeIsDown, peerNodeIsDown atomic.Bool
	nodesStatus                atomic.Int32           // of /v1/nodes, or 0 for a list
	peer                       atomic.Pointer[string] // its answer, or nil if it gives none
	hangs                      atomic.Bool            // a missing answer is a timeout, and no reset
	peerChecks                 atomic.Int32
}

func (c *cluster) startServers(t *testing.T) (nodePort, peerPort int) {
	start := func(handler http.HandlerFunc) int {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server.Listener.Addr().(*net.TCPAddr).Port
	}
	giveNoAnswer := func(r *http.Request) {
		if c.hangs.Load() {
			<-r.Context().Done()
		}
		panic(http.ErrAbortHandler)
	}
	peerNodePort := start(func(_ http.ResponseWriter, r *http.Request) {
		if c.peerNodeIsDown.Load() || r.URL.Path != "/v1/urls/health" {
			giveNoAnswer(r)
		}
	})
	nodePort = start(func(w http.ResponseWriter, r *http.Request) {
		switch status := int(c.nodesStatus.Load()); {
		case c.nodeIsDown.Load() || r.Header.Get("Authorization") != "":
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.RequestURI == "/v1/urls/health":
		case r.RequestURI != "/v1/nodes":
			w.WriteHeader(http.StatusNotFound)
		case status != 0:
			w.WriteHeader(status)
		default:
			fmt.Fprintf(w, `[{"name": "gone"}, {"name": "peer", "api": "127.0.0.1:%d"}]`, peerNodePort)
		}
	})
	peerPort = start(func(w http.ResponseWriter, r *http.Request) {
		c.peerChecks.Add(1)
		answer := c.peer.Load()
		if answer == nil {
			giveNoAnswer(r)
		}
		fmt.Fprint(w, *answer)
	})
	return nodePort, peerPort
}

func (c *cluster) killPeer() {
	c.peer.Store(nil)
	c.peerNodeIsDown.Store(true)
}

func (c *claim) waitForPeerChecks(count int32) {
	c.t.Helper()
	want := c.peerChecks.Load() + count
	poll.Until(c.t, "more checks of the other instance", func() bool { return c.peerChecks.Load() >= want })
}

// startAsStandby starts the script while the other instance has the address.
func (c *claim) startAsStandby() {
	c.t.Helper()
	c.account.Holder = peerServer
	c.peer.Store(&holding)
	c.start()
	c.waitForStatus("ok, peer has the address", peerServer)
}

// wantNoAction lets the script check the other instance and the provider a few times.
func (c *claim) wantNoAction() {
	c.t.Helper()
	c.waitForPeerChecks(2)
	c.waitForRequests(2)
	if actions := c.Account().Actions; actions != 0 || strings.Contains(c.read("ip-calls"), Address) {
		c.t.Errorf("the script has taken the address, with %d actions:\n%s", actions, c.read("log"))
	}
}

func TestStandbyTakesTheAddressWithoutPollingTheProvider(t *testing.T) {
	need.NotShort(t)
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.instance, c.constants = 2, []string{"ADDRESS_INTERVAL = 3600", "PEER_TIMEOUT = 0.5"}
		c.hangs.Store(true)
		c.account.NeedsUnassign = c.provider == "hetzner"
		c.startAsStandby()
		before := c.Account().Requests
		c.waitForPeerChecks(10)
		if requests := c.Account().Requests - before; requests != 0 {
			t.Errorf("%d requests to the provider while nothing has changed", requests)
		}
		c.killPeer()
		c.waitForStatus("ok, this machine", ownServer)
	})
}

func TestStandbyLeavesTheAddress(t *testing.T) {
	need.NotShort(t)
	for name, fault := range map[string]func(*claim){
		"the holder's agent restarts":   func(c *claim) { c.peerNodeIsDown.Store(true) },
		"the holder's instance is down": func(c *claim) { c.peer.Store(nil) },
		"the holder's instance starts":  func(c *claim) { c.peer.Store(&starting) },
		"the holder has yet to know":    func(c *claim) { c.peer.Store(&standby) },
		"another program has the port":  func(c *claim) { c.peer.Store(new("<html>")) },
		"this node has lost its majority": func(c *claim) {
			c.nodesStatus.Store(http.StatusServiceUnavailable)
			c.waitForPeerChecks(2)
			c.killPeer()
		},
		"a third machine has taken the address": func(c *claim) {
			c.Change(func(a *Account) { a.Holder = otherServer })
			c.killPeer()
		},
	} {
		t.Run(name, func(t *testing.T) {
			forEachProvider(t, func(_ *testing.T, c *claim) {
				c.startAsStandby()
				fault(c)
				c.wantNoAction()
			})
		})
	}
}

func TestStandbyWaitsForAHolderThatRefusesConnections(t *testing.T) {
	need.NotShort(t)
	forEachProvider(t, func(_ *testing.T, c *claim) {
		c.constants = []string{"FAILOVER_AFTER = 3600"}
		c.startAsStandby()
		c.killPeer()
		c.wantNoAction()
	})
}

// The alert for a read-only token, which only the holder notices, is critical only if no instance is ready.
func TestStandbyIsReadyOnlyIfTheHolderIs(t *testing.T) {
	need.NotShort(t)
	forEachProvider(t, func(_ *testing.T, c *claim) {
		c.startAsStandby()
		c.peer.Store(new(fmt.Sprintf(`["peer", %d, true, false]`, peerServer)))
		c.waitForStatus("waiting for the other instance", peerServer)
	})
}

// Both instances think that the other is down if only the link between their nodes is broken.
func TestAddressIsNotTakenBackOverABrokenLink(t *testing.T) {
	need.NotShort(t)
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.account.Holder = ownServer
		c.start()
		c.waitForStatus("ok, this machine", ownServer)
		c.killPeer()
		c.Change(func(a *Account) { a.Holder = peerServer })
		c.waitForStatus("waiting for the other instance", peerServer)
		c.waitForRequests(2)
		if actions := c.Account().Actions; actions != 0 {
			t.Errorf("%d actions", actions)
		}
	})
}

func TestOnlyOneInstanceTakesAnAddressThatNeitherHas(t *testing.T) {
	need.NotShort(t)
	for name, prepare := range map[string]func(*claim){
		"this is instance 2":               func(c *claim) { c.instance = 2 },
		"the other instance has asked":     func(c *claim) { c.peer.Store(&holding) },
		"the other instance may be holder": func(c *claim) { c.peer.Store(&starting) },
		"this node has no majority":        func(c *claim) { c.nodesStatus.Store(http.StatusServiceUnavailable) },
	} {
		t.Run(name, func(t *testing.T) {
			forEachProvider(t, func(_ *testing.T, c *claim) {
				prepare(c)
				c.start()
				c.waitForPeerChecks(2)
				c.wantNoAction()
			})
		})
	}
}

func TestNewsDoesNotShortenTheWaitForAProviderThatRefuses(t *testing.T) {
	need.NotShort(t)
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.account.RateLimited, c.constants = true, []string{"FIRST_RETRY_DELAY = 3600"}
		c.start()
		c.waitForStatus("the provider answers 429", otherServer)
		for _, answer := range []*string{&holding, &standby, &holding} {
			c.peer.Store(answer)
			c.waitForPeerChecks(2)
		}
		if requests := c.Account().Requests; requests != 1 {
			t.Errorf("%d requests, want 1", requests)
		}
	})
}

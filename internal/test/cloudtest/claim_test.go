package cloudtest

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	python      = "/usr/bin/python3"
	otherServer = 1
	ownServer   = 2
	exitMove    = 75
)

// fakeIP stands in for the program ip. The node listens on the second address, as it does with a private --bind.
const fakeIP = `#!/bin/sh
echo "$@" >> ip-calls
echo '[{"ifname": "eth0", "addr_info": [{"local": "127.0.0.2", "scope": "global"}]},
	{"ifname": "eth1", "addr_info": [{"local": "127.0.0.1", "scope": "global"}]}]'
`

// claim is one run of the script, with its provider and its node.
type claim struct {
	Mock
	t                             *testing.T
	provider, address, token, dir string
	requestTimeout                string
	nodeIsDown                    atomic.Bool
	cmd                           *exec.Cmd
}

func forEachProvider(t *testing.T, test func(*testing.T, *claim)) {
	need.Program(t, python)
	for _, provider := range []string{"hetzner", "digitalocean"} {
		t.Run(provider, func(t *testing.T) {
			c := &claim{t: t, provider: provider, address: Address, token: Token + "\n", dir: t.TempDir(), requestTimeout: "10"}
			c.account = Account{Servers: []string{"127.0.0.3", "127.0.0.2"}, Holder: otherServer}
			test(t, c)
			if strings.Contains(c.read("log")+c.read("status")+c.read("ip-calls"), Token) || strings.Contains(c.read("log"), "Traceback") {
				t.Errorf("the script has crashed or shown the token:\n%s", c.read("log"))
			}
		})
	}
}

func (c *claim) start() {
	api := httptest.NewServer(c)
	c.t.Cleanup(api.Close)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.nodeIsDown.Load() || r.URL.Path != "/v1/urls/health" || r.Header.Get("Authorization") != "" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	c.t.Cleanup(node.Close)
	CopyScript(c.t, "../../../examples/address/claim.py", filepath.Join(c.dir, "claim.py"), api.URL, "NODE_INTERVAL = 0.01", "ADDRESS_INTERVAL = 0.02",
		"MAX_RETRY_AFTER = 0.2", "REQUEST_TIMEOUT = "+c.requestTimeout, fmt.Sprint("NODE_API_PORT = ", node.Listener.Addr().(*net.TCPAddr).Port))
	for name, text := range map[string]string{"ip": fakeIP, "token": c.token} {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o700); err != nil {
			c.t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Minute)
	c.cmd = exec.CommandContext(ctx, "sh", "-c", `exec "$@" > log 2>&1`, "sh", python, "claim.py", c.provider, "status")
	c.cmd.Dir, c.cmd.Env = c.dir, []string{"PATH=" + c.dir, "CREDENTIALS_DIRECTORY=" + c.dir, "ADDRESS=" + c.address}
	c.t.Cleanup(func() { cancel(); _ = c.cmd.Wait() })
	if err := c.cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
}

func (c *claim) read(file string) string {
	text, _ := os.ReadFile(filepath.Join(c.dir, file))
	return string(text)
}

func (c *claim) waitForStatus(prefix string, holder int) {
	c.t.Helper()
	poll.Wait(c.t, "the status "+prefix, func() string {
		if got := c.Account().Holder; got != holder || !strings.HasPrefix(c.read("status"), prefix) {
			return fmt.Sprintf("server %d has the address, and the log is:\n%s", got, c.read("log"))
		}
		return ""
	})
}

func (c *claim) waitForRequests(count int) {
	c.t.Helper()
	want := c.Account().Requests + count
	poll.Until(c.t, "more requests", func() bool { return c.Account().Requests >= want })
}

func (c *claim) wantExit(code int, words string, holder int) {
	c.t.Helper()
	err := c.cmd.Wait()
	if a := c.Account(); c.cmd.ProcessState.ExitCode() != code || !strings.Contains(c.read("log"), words) || a.Holder != holder || a.Locked {
		c.t.Errorf("got %v and %+v, want code %d, holder %d and %q in:\n%s", err, a, code, holder, words, c.read("log"))
	}
}

func TestAddressIsClaimedOnceAndNeverGivenBack(t *testing.T) {
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.account.ActionTime = 150 * time.Millisecond
		c.start()
		c.waitForStatus("ok", ownServer)
		c.waitForRequests(3)
		isOnInterface := strings.Contains(c.read("ip-calls"), "address replace "+Address+"/32 dev eth0")
		if c.Account().Actions != 1 || isOnInterface != (c.provider == "hetzner") {
			t.Errorf("%d actions; calls of ip:\n%s", c.Account().Actions, c.read("ip-calls"))
		}
		_ = c.cmd.Process.Signal(syscall.SIGTERM)
		c.wantExit(-1, "ok", ownServer)
	})
}

func TestAddressIsClaimedAgainAfterEachFault(t *testing.T) {
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.start()
		c.waitForStatus("ok", ownServer)
		for status, fault := range map[string]*bool{
			"the token is refused": &c.account.Revoked, "the provider answers 429": &c.account.RateLimited, "the provider answers 42": &c.account.Locked,
			"cannot understand": &c.account.Garbled, "waiting for the provider": &c.account.ActionsFail,
		} {
			c.Change(func(a *Account) { *fault, a.Holder = true, otherServer })
			c.waitForStatus(status, otherServer)
			c.Change(func(*Account) { *fault = false })
			c.waitForStatus("ok", ownServer)
		}
		if c.provider == "hetzner" {
			c.Change(func(a *Account) { a.NeedsUnassign, a.Holder = true, otherServer })
			c.waitForStatus("ok", ownServer)
		} else {
			began := time.Now()
			c.Change(func(a *Account) { a.RateLimited = true })
			c.waitForRequests(2)
			if took := time.Since(began); took < 200*time.Millisecond {
				t.Errorf("the script has ignored Retry-After, and asked again within %v", took)
			}
		}
		c.nodeIsDown.Store(true)
		c.wantExit(exitMove, "this node serves no sites", ownServer)
	})
}

func TestRefusedTokenIsNoticedBeforeAFailover(t *testing.T) {
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.account.Holder, c.account.ReadOnly = ownServer, true
		c.start()
		c.waitForStatus("the token is refused", ownServer)
		c.Change(func(a *Account) { a.ReadOnly = false })
		c.waitForStatus("ok", ownServer)
		c.Change(func(a *Account) { a.Revoked = true })
		c.waitForStatus("the token is refused", ownServer)
		if actions := c.Account().Actions; actions != 0 {
			t.Errorf("%d actions on an address that was already here", actions)
		}
	})
}

func TestUnknownAddressIsNotAddedToTheMachine(t *testing.T) {
	forEachProvider(t, func(t *testing.T, c *claim) {
		c.address = "203.0.113.11"
		c.start()
		c.waitForStatus("the ", otherServer)
		if !strings.Contains(c.read("status"), c.address) || strings.Contains(c.read("ip-calls"), c.address) {
			t.Errorf("status: %scalls of ip:\n%s", c.read("status"), c.read("ip-calls"))
		}
	})
}

func TestScriptExitsWithoutTakingTheAddress(t *testing.T) {
	for words, test := range map[string]struct {
		code    int
		prepare func(*claim)
	}{
		"this node serves no sites":    {exitMove, func(c *claim) { c.nodeIsDown.Store(true) }},
		"no server that the token":     {exitMove, func(c *claim) { c.account.Servers = c.account.Servers[:1] }},
		"the provider does not answer": {exitMove, func(c *claim) { c.account.Hangs, c.requestTimeout = true, "0.15" }},
		"cannot use ADDRESS":           {1, func(c *claim) { c.address += "/32" }},
		"cannot use the secret":        {1, func(c *claim) { c.token += "second line" }},
	} {
		t.Run(words, func(t *testing.T) {
			forEachProvider(t, func(_ *testing.T, c *claim) {
				test.prepare(c)
				c.start()
				c.wantExit(test.code, words, otherServer)
			})
		})
	}
}

// alarmAtTimerCall sends a request, and delivers the alarm during the nth call of setitimer, as after a pause of the machine.
const alarmAtTimerCall = `
import itertools, signal, sys, claim
calls, set_timer = itertools.count(1), signal.setitimer
def set_timer_late(*arguments):
    if next(calls) == int(sys.argv[2]):
        signal.raise_signal(signal.SIGALRM)
    set_timer(*arguments)
signal.setitimer = set_timer_late
try:
    claim.send_request(sys.argv[1], {})
except claim.NoAnswer:
    print("no answer; the timer is", signal.getitimer(signal.ITIMER_REAL)[0])
`

func TestAlarmAtEitherEndOfARequestIsATimeout(t *testing.T) {
	need.Program(t, python)
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for _, call := range []string{"1", "2"} {
		cmd := exec.CommandContext(t.Context(), python, "-B", "-c", alarmAtTimerCall, server.URL, call)
		cmd.Dir = "../../../examples/address"
		if out, err := cmd.CombinedOutput(); string(out) != "no answer; the timer is 0.0\n" {
			t.Errorf("with an alarm at call %s, the script printed (%v):\n%s", call, err, out)
		}
	}
}

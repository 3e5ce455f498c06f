package cloudtest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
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
	peerServer  = 3 // the machine of the other instance
	exitMove    = 75
)

// fakeIP stands in for the program ip. The node listens on the second address, as it does with a private --bind.
const fakeIP = `#!/bin/sh
echo "$@" >> ip-calls
echo '[{"ifname": "eth0", "addr_info": [{"local": "127.0.0.2", "scope": "global"}]},
	{"ifname": "eth1", "addr_info": [{"local": "127.0.0.1", "scope": "global"}]}]'
`

// claim is one run of the script, with its provider and its cluster.
type claim struct {
	Mock
	cluster
	t                             *testing.T
	provider, address, token, dir string
	instance                      int
	constants                     []string // they override those of start
	cmd                           *exec.Cmd
}

func forEachProvider(t *testing.T, test func(*testing.T, *claim)) {
	need.Program(t, python)
	for _, provider := range []string{"hetzner", "digitalocean"} {
		t.Run(provider, func(t *testing.T) {
			c := &claim{t: t, provider: provider, address: Address, token: Token + "\n", dir: t.TempDir(), instance: 1}
			c.account = Account{Servers: []string{"127.0.0.3", "127.0.0.2", "127.0.0.4"}, Holder: otherServer}
			c.peer.Store(&standby)
			test(t, c)
			if strings.Contains(c.read("log")+c.read("ip-calls"), Token) || strings.Contains(c.read("log"), "Traceback") {
				t.Errorf("the script has crashed or shown the token:\n%s", c.read("log"))
			}
		})
	}
}

func (c *claim) start() {
	api := httptest.NewServer(c)
	c.t.Cleanup(api.Close)
	nodePort, peerPort := c.startServers(c.t)
	constants := []string{
		"NODE_INTERVAL = 0.01", "FIRST_RETRY_DELAY = 0.01", "ADDRESS_INTERVAL = 0.02", "MAX_RETRY_AFTER = 0.2", "PEER_TIMEOUT = 10",
		"FAILOVER_AFTER = 0", fmt.Sprint("NODE_API_PORT = ", nodePort),
	}
	CopyScript(c.t, "../../../examples/address/claim.py", filepath.Join(c.dir, "claim.py"), api.URL, append(constants, c.constants...)...)
	for name, text := range map[string]string{"ip": fakeIP, "token": c.token} {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o700); err != nil {
			c.t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Minute)
	firstPort := peerPort
	if c.instance == 1 {
		firstPort--
	}
	c.cmd = exec.CommandContext(ctx, "sh", "-c", `exec "$@" > log 2>&1`, "sh", python, "claim.py", c.provider, fmt.Sprint(firstPort))
	c.cmd.Dir, c.cmd.Env = c.dir, []string{
		"PATH=" + c.dir, "CREDENTIALS_DIRECTORY=" + c.dir, "ADDRESS=" + c.address,
		"PORT=0", "SELFWARE_NODE=own", fmt.Sprint("SELFWARE_INSTANCE=", c.instance),
	}
	c.t.Cleanup(func() { cancel(); _ = c.cmd.Wait() })
	if err := c.cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
}

func (c *claim) read(file string) string {
	text, _ := os.ReadFile(filepath.Join(c.dir, file))
	return string(text)
}

// status returns the last line of the log, without the address.
func (c *claim) status() string {
	lines := strings.Split(strings.TrimSpace(c.read("log")), "\n")
	return strings.TrimPrefix(lines[len(lines)-1], c.address+": ")
}

func (c *claim) waitForStatus(prefix string, holder int) {
	c.t.Helper()
	poll.Wait(c.t, "the status "+prefix, func() string {
		if got := c.Account().Holder; got != holder || !strings.HasPrefix(c.status(), prefix) {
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
		if !strings.Contains(c.status(), c.address) || strings.Contains(c.read("ip-calls"), c.address) {
			t.Errorf("status: %s\ncalls of ip:\n%s", c.status(), c.read("ip-calls"))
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
		"the provider does not answer": {exitMove, func(c *claim) { c.account.Hangs, c.constants = true, []string{"REQUEST_TIMEOUT = 0.15"} }},
		"keep the child off worker":    {exitMove, func(c *claim) { c.nodesStatus.Store(http.StatusUnauthorized) }},
		"needs `replicas: 2`":          {1, func(c *claim) { c.instance = 3 }},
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
    claim.send_request(sys.argv[1], 10)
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

package systemdtest

import (
	"strings"
	"testing"
)

// redis on one machine, which saves what it has when it is asked to end, and at no other time.
const redis = `
name: data
children:
  - id: redis
    run: redis-server --save "3600 1000" --dir /var/lib/redis --port 6379
    user: redis
    probe: {tcp: "127.0.0.1:6379"}
    nodes: [HERE]
`

// withRedis runs redis on this machine, with something that is not on its disk yet.
func (m *machine) withRedis() {
	m.t.Helper()
	m.do("rm -f /var/lib/redis/*")
	m.apply(redis)
	m.do("redis-cli set key only-in-memory")
}

// saved fails the test if redis had no time to save what it had.
func (m *machine) saved() {
	m.t.Helper()
	if _, err := m.try("grep -q only-in-memory /var/lib/redis/dump.rdb"); err != nil {
		m.t.Errorf("redis had no time to save: %v", err)
	}
}

// held is a tree whose child creates /var/tmp/held.stopping at its stop signal, and does not exit while
// /var/tmp/held.wait exists. It ignores SIGTERM, so its stop signal can only come from the node.
const held = `
name: held
children:
  - id: child
    run:
      - bash
      - -c
      - |
        cd /var/tmp
        trap '' TERM
        trap 'touch held.stopping; while [ -e held.wait ]; do sleep 0.1; done; touch held.exited; exit' USR1
        touch held.started
        while :; do sleep 0.1; done
    stop_signal: SIGUSR1
    grace: 1m
    nodes: [HERE]
`

// TestSystemctlKillIsAStop checks that the node stops in order when all processes of its unit get SIGTERM.
//
// The agent gets another SIGTERM from its keeper, but the kernel merges the two if the first is still pending. So the
// test repeats the command while the node is stopping.
func TestSystemctlKillIsAStop(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		m.do("rm -f /var/tmp/held.* && touch /var/tmp/held.wait")
		m.apply(held)
		m.until("the held child has set its traps", "test -e /var/tmp/held.started")
		main := m.main()
		m.do("systemctl kill selfware-node")
		m.until("the node stops the held child", "test -e /var/tmp/held.stopping")
		m.do("systemctl kill selfware-node")
		m.do("rm /var/tmp/held.wait")
		m.until("the unit is back", `main=$(systemctl show -P MainPID selfware-node) && [ "$main" != 0 ] && [ "$main" != `+main+` ]`)
		m.saved()
		m.do("test -e /var/tmp/held.exited")
		if log := m.journal(); strings.Contains(log, "status=1/FAILURE") || strings.Contains(log, "Failed with result") {
			c.t.Errorf("the node did not exit as it does after a stop:\n%s", log)
		}
	})
}

// TestHangupIsIgnored: to an administrator it means "read your configuration".
func TestHangupIsIgnored(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		main, child := m.main(), c.child("data/redis")
		m.do("kill -HUP " + main)
		m.do("systemctl reload selfware-node") // fails if the node is about to end
		m.do("kill -HUP " + main)
		m.do("systemctl reload selfware-node")
		if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
			c.t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), child, now)
		}
	})
}

// TestBrokenLogPipe: when journald is stopped with its sockets, whoever writes to it gets SIGPIPE.
func TestBrokenLogPipe(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		main, child := m.main(), c.child("data/redis")
		m.do("systemctl stop systemd-journald.socket systemd-journald-dev-log.socket systemd-journald-audit.socket systemd-journald")
		m.do("kill -9 $(cat /var/lib/selfware/run/agent.pid)") // the keeper says so, and the next agent that it runs
		m.until("there is another agent", "selfware-node status")
		m.do("systemctl start systemd-journald.socket systemd-journald-dev-log.socket systemd-journald")
		if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
			c.t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), child, now)
		}
		m.do("systemctl restart selfware-node") // it has a log again
	})
}

// TestStopLeavesNoProcess, not even those that made a session of their own.
func TestStopLeavesNoProcess(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.apply(`
name: daemons
children:
  - {id: parent, run: [bash, -c, "setsid sleep 4711 & exec sleep 4712"], nodes: [HERE]}
`)
		m.until("both run", "pgrep -f 'sleep 4711' && pgrep -f 'sleep 4712'")
		m.do("systemctl stop selfware-node")
		if out, err := m.try("pgrep -a sleep"); err == nil {
			c.t.Errorf("they have outlived the node: %s", out)
		}
		c.until("it runs elsewhere", m.elsewhere("daemons/parent"))
		m.do("systemctl start selfware-node")
	})
}

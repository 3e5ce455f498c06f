package systemdtest

import (
	"strings"
	"testing"
)

// TestJournalPriorities: `journalctl -p` chooses by them, and the journal has a time of its own.
func TestJournalPriorities(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.do("kill -9 $(cat /var/lib/selfware/run/agent.pid)")
		errors := "journalctl --sync; journalctl -q -o cat -p err -u selfware-node --since '5 min ago'"
		m.until("the end of the agent is an error", errors+" | grep 'the agent has exited'")
		if log := m.journal(); strings.Contains(log, "time=") {
			c.t.Errorf("lines have a time of their own:\n%s", log)
		}
		if log := m.do(errors); strings.Contains(log, `msg="node runs"`) {
			c.t.Errorf("what is normal is an error:\n%s", log)
		}
	})
}

// TestQuietJournal: a reload and a stop are no faults, to this node or to others, and whoever reads
// finds what has started and ended.
func TestQuietJournal(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.apply("{name: calm, children: [{id: sleep, run: sleep 1d, nodes: [HERE]}]}")
		m.do("systemctl reload selfware-node; systemctl stop selfware-node")
		c.until("it runs elsewhere", m.elsewhere("calm/sleep"))
		log := m.journal()
		for _, want := range []string{"child started", "child ended", "calm/sleep"} {
			if !strings.Contains(log, want) {
				c.t.Errorf("%q is not in the journal:\n%s", want, log)
			}
		}
		for _, each := range c.machines {
			errors := each.do("journalctl -q --no-pager -p err -u selfware-node --since '" + c.since + "'")
			if errors != "" || strings.Contains(log, "Got ping for unexpected node") {
				c.t.Errorf("%s has errors in its journal:\n%s", each.name, errors)
			}
		}
	})
}

// TestProcessNames: ps, top and pgrep show them.
func TestProcessNames(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		agent := m.do("cat /var/lib/selfware/run/agent.pid")
		names := m.do("ps -o comm= -p " + m.main() + "," + agent)
		if names != "selfware-node\nselfware-node" {
			c.t.Errorf("keeper and agent are called %q", names)
		}
	})
}

// TestDaemonIsExplained: Debian's redis.conf sends redis into the background, where nobody supervises it.
func TestDaemonIsExplained(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.write("/tmp/tree.yaml", "{name: daemon, children: [{id: redis, run: redis-server /etc/redis/redis.conf, user: redis, nodes: ["+m.name+"]}]}")
		m.do("mkdir -p /run/redis && chown redis /run/redis && selfware-node apply /tmp/tree.yaml")
		m.until("somebody says what to do", "selfware-node why daemon/redis | grep background")
	})
}

package systemdtest

import (
	"strings"
	"testing"
)

// slow are two children on one machine: one ends at once, the other takes longer than 8 s, which was all that a
// node gave, and says so in a file.
const slow = `
name: slow
children:
  - {id: quick, run: sleep 1d, nodes: [HERE]}
  - id: slow
    run: [bash, -c, "trap 'sleep 12; date >/var/tmp/ended; exit' TERM; while :; do sleep 0.1; done"]
    grace: 30s
    nodes: [HERE]
`

// TestEachChildGetsItsGrace: a node that is stopped waits for each child as long as a drain would.
func TestEachChildGetsItsGrace(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.do("rm -f /var/tmp/ended")
		m.apply(slow)
		m.do("systemctl stop selfware-node")
		m.do("test -s /var/tmp/ended")
		m.do("systemctl start selfware-node")
	})
}

// TestKilledChildrenAreInTheJournal: whoever looks why data was lost finds which child was killed.
func TestKilledChildrenAreInTheJournal(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.apply(`
name: deaf
children:
  - {id: ears, run: [bash, -c, "trap '' TERM; while :; do sleep 0.1; done"], grace: 1s, nodes: [HERE]}
`)
		m.do("systemctl stop selfware-node")
		if log := m.journal(); !strings.Contains(log, "deaf/ears") || !strings.Contains(log, "kill") {
			c.t.Errorf("nothing says that deaf/ears was killed:\n%s", log)
		}
		m.do("systemctl start selfware-node")
	})
}

// TestChildrenMoveAsTheyEnd: while one takes its time, the others already run elsewhere.
func TestChildrenMoveAsTheyEnd(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.do("rm -f /var/tmp/ended")
		m.apply(slow)
		m.do("systemctl stop --no-block selfware-node")
		c.until("the quick one runs elsewhere", m.elsewhere("slow/quick"))
		if out, err := m.try("ls /var/tmp/ended"); err == nil {
			c.t.Errorf("it had to wait for the slow one: %s", out)
		}
		m.do("systemctl start selfware-node") // waits for the end of the stop
		m.do("test -s /var/tmp/ended")
	})
}

// TestStopWhileTheAgentStandsStill: the keeper stops the children then.
func TestStopWhileTheAgentStandsStill(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		m.do("kill -STOP $(cat /var/lib/selfware/run/agent.pid); systemctl stop selfware-node")
		m.saved()
		m.do("systemctl start selfware-node")
	})
}

// TestDatabaseWaitsForItsClient: the client needs 7 s before its last write. In a hook, that is longer than the keeper
// waits for the first stop signal.
func TestDatabaseWaitsForItsClient(t *testing.T) {
	const flush = "sleep 7; redis-cli -p 6390 incr flushes >/var/tmp/flushed"
	for name, client := range map[string]string{
		"signal": `run: [bash, -c, "trap '` + flush + `; exit' TERM; while :; do sleep 0.1; done"]`,
		"hook":   `run: sleep 1d, before_stop: {run: [sh, -c, "` + flush + `"]}`,
	} {
		t.Run(name, func(t *testing.T) {
			underBothUnits(t, func(c *cluster, m *machine) {
				m.do("rm -f /var/tmp/flushed")
				m.apply(`
name: ordered
children:
  - {id: db, run: [redis-server, --port, $(PORT), --save, ""], ports: {redis: 6390}, nodes: [HERE]}
  - {id: app, starts_after: [db], grace: 30s, nodes: [HERE], ` + client + `}
`)
				m.do("redis-cli -p 6390 set flushes 41") // a database that has moved has lost this
				m.do("systemctl stop selfware-node")
				m.do("grep -x 42 /var/tmp/flushed")
				m.do("systemctl start selfware-node")
			})
		})
	}
}

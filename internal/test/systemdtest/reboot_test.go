package systemdtest

import (
	"strconv"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestReboot: each child has its grace, what ran there goes on elsewhere, and the node comes back with
// its machine.
func TestReboot(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		m.do("rm -f /var/tmp/ended")
		m.apply(slow)
		docker(c.t, "restart", m.name)
		m.saved()
		m.do("test -s /var/tmp/ended")
		c.until("redis runs elsewhere", m.elsewhere("data/redis"))
		c.until("the node is back", allAlive)
	})
}

// TestPowerCut of one machine, then of all.
func TestPowerCut(t *testing.T) {
	c := newCluster(t)
	m := c.machines[0]
	m.apply("{name: light, children: [{id: bulb, run: sleep 1d, nodes: [HERE]}]}")
	docker(t, "kill", m.name)
	c.until("it runs elsewhere", m.elsewhere("light/bulb"))
	docker(t, "kill", c.machines[1].name, c.machines[2].name)
	docker(t, "start", m.name, c.machines[1].name, c.machines[2].name)
	c.until("all nodes are back", allAlive)
	c.until("it runs again", running("light/bulb"))
}

// TestPausedNodeKeepsItsChildren over a reboot, and starts them when it is resumed.
func TestPausedNodeKeepsItsChildren(t *testing.T) {
	c := newCluster(t)
	m, other := c.machines[0], c.machines[1]
	m.apply("{name: kept, children: [{id: here, run: sleep 1d, nodes: [HERE]}]}")
	other.do("selfware-node pause-node " + m.name + " --for 20m --why 'a new kernel'")
	docker(t, "restart", m.name)
	m.until("the node is back", "selfware-node status")
	if child := c.child("kept/here"); child.Status == "running" {
		t.Errorf("it did not wait for its node: %+v", child)
	}
	other.do("selfware-node resume-node " + m.name)
	c.until("it runs", running("kept/here"))
	if child := c.child("kept/here"); child.Node != m.name || child.Restarts > 0 {
		t.Errorf("it did not stay with its node, or was charged: %+v", child)
	}
}

// TestDrainWaits for each child as long as its grace says.
func TestDrainWaits(t *testing.T) {
	c := newCluster(t)
	m := c.machines[0]
	m.do("rm -f /var/tmp/ended")
	m.apply(slow)
	m.do("selfware-node drain " + m.name + " && test -s /var/tmp/ended && selfware-node undrain " + m.name)
	if child := c.child("slow/slow"); child.Node == m.name || child.Status != "running" {
		t.Errorf("it has not moved: %+v", child)
	}
}

// TestKeeperKilled: systemd starts the node again, and its children, of which none was left.
func TestKeeperKilled(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.apply("{name: held, children: [{id: one, run: sleep 1d, nodes: [HERE]}]}")
		was := c.child("held/one")
		m.do("kill -9 " + m.main())
		c.until("it runs anew, here or elsewhere", func(s apitype.Status) string {
			if now, _ := find(s, "held/one"); now.Epoch == was.Epoch {
				return "it is the same"
			}
			return running("held/one")(s)
		})
		c.until("the node is back", allAlive)
		m.do("! test -e /proc/" + strconv.Itoa(was.PID))
	})
}

// running says what keeps a child from running.
func running(path string) func(apitype.Status) string {
	return func(s apitype.Status) string {
		if child, _ := find(s, path); child.Status != "running" {
			return path + " is " + string(child.Status) + ": " + child.Reason
		}
		return ""
	}
}

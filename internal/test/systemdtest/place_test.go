package systemdtest

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestMissingProgram: one machine lacks the program of a child, and has the fewest children.
func TestMissingProgram(t *testing.T) {
	c := newCluster(t)
	for _, m := range c.machines[1:] {
		m.write("/usr/local/bin/only", "#!/bin/sh\nexec sleep 1d\n")
		m.do("chmod +x /usr/local/bin/only")
		m.apply("{name: on-" + m.name + ", children: [{id: one, run: sleep 1d, nodes: [HERE]}, {id: two, run: sleep 1d, nodes: [HERE]}]}")
	}
	c.machines[0].apply("{name: rare, children: [{id: only, run: only}]}")
	if child := c.child("rare/only"); child.Status != "running" || child.Restarts > 0 {
		t.Errorf("the missing program was charged: %+v", child)
	}
}

// TestNodeWithoutRoot cannot start a child as another user. The unit offers User= in a comment.
func TestNodeWithoutRoot(t *testing.T) {
	c := newCluster(t)
	m := c.machines[0]
	m.do(`groupadd -f --system selfware; useradd --system -g selfware selfware
		mkdir /etc/systemd/system/selfware-node.service.d
		printf '[Service]\nUser=selfware\n' >/etc/systemd/system/selfware-node.service.d/user.conf
		systemctl daemon-reload; systemctl restart selfware-node`)
	c.until("the node is back", allAlive)
	for _, other := range c.machines[1:] {
		other.apply("{name: on-" + other.name + ", children: [{id: one, run: sleep 1d, nodes: [HERE]}, {id: two, run: sleep 1d, nodes: [HERE]}]}")
	}
	m.apply("{name: asks, children: [{id: redis, run: redis-server --port 6379, user: redis, dir: /var/lib/redis}]}")
	if child := c.child("asks/redis"); child.Status != "running" || child.Restarts > 0 {
		t.Errorf("the node without root was charged: %+v", child)
	}
	m.do("rm -r /etc/systemd/system/selfware-node.service.d; systemctl daemon-reload; systemctl restart selfware-node")
}

// TestTwoNodesOnOneMachine: a vote moves away from it when another machine can have it. So its power
// may fail.
func TestTwoNodesOnOneMachine(t *testing.T) {
	c := newCluster(t)
	c.spent = true
	m, other, third := c.machines[0], c.machines[1], c.machines[2]
	m.do(`install -m 644 deploy/selfware-node@.service /etc/systemd/system/
		selfware-node join "$(hostname -i)" --token "$(selfware-node token)" --no-run \
			--data /var/lib/selfware-b --name second --bind "$(hostname -i)" --port 7500
		systemctl enable --now selfware-node@b`)
	votes := func(name string, want bool) func(apitype.Status) string {
		return func(s apitype.Status) string {
			for _, n := range s.Nodes {
				if n.Name == name && n.Voter == want {
					return ""
				}
			}
			return name + " has a vote, or has none"
		}
	}
	third.do("systemctl stop selfware-node")
	c.until("the second node stands in", votes("second", true))
	third.do("systemctl start selfware-node")
	c.until("the third machine has its vote back", votes(third.name, true))
	c.until("one of the two nodes has none", func(s apitype.Status) string {
		if votes("second", false)(s) == "" {
			return ""
		}
		return votes(m.name, false)(s)
	})
	docker(t, "kill", m.name)
	other.until("somebody leads", "selfware-node nodes | grep ' leader '")
	other.apply("{name: after, children: [{id: all, run: sleep 1d}]}")
}

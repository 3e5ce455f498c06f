package systemdtest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestStartThatFails: systemctl start says that the node cannot run, and systemctl status why. The next
// attempt waits for what may pass by itself, and there is none for the rest.
func TestStartThatFails(t *testing.T) {
	c := newCluster(t)
	m := c.machines[0]
	m.do("systemctl stop selfware-node && mv /var/lib/selfware /var/lib/away")
	m.fails("systemctl start selfware-node")
	m.do("systemctl is-failed selfware-node")
	if why := m.do("systemctl show -P StatusText selfware-node"); !strings.Contains(why, "prepare it with `selfware-node init`") {
		t.Errorf("systemctl status says %q", why)
	}
	m.do("rm -r /var/lib/selfware; mv /var/lib/away /var/lib/selfware; cp /var/lib/selfware/node.json /tmp/")
	m.do(`sed -i 's/"bind": "\(.*\)\.[0-9]*"/"bind": "\1.99"/' /var/lib/selfware/node.json`)
	m.fails("systemctl start selfware-node")
	m.until("it waits", "systemctl show -P StatusText selfware-node | grep 'waiting: .* has no such address.* --no-run --bind'")
	m.do("cp /tmp/node.json /var/lib/selfware/ && timeout 30 systemctl start selfware-node && selfware-node nodes --stale")
}

// TestNewUnit: the steps of docs/guides/maintenance.md bring the unit of the first release up to date, and no child
// notices.
func TestNewUnit(t *testing.T) {
	c := newCluster(t)
	m := c.machines[1]
	m.withRedis()
	main, child := m.main(), c.child("data/redis")
	m.do("cp /etc/systemd/system/selfware-node.service /tmp/released.service")
	m.write("/etc/systemd/system/selfware-node.service", c.machines[0].do("cat /etc/systemd/system/selfware-node.service"))
	m.do("install -m 755 bin/selfware-node /usr/local/bin/ && systemctl daemon-reload && systemctl reload selfware-node")
	if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
		t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), child, now)
	}
	m.do("systemctl restart selfware-node && selfware-node nodes --stale") // it answers at once
	m.do("cp /tmp/released.service /etc/systemd/system/selfware-node.service && systemctl daemon-reload && systemctl restart selfware-node")
}

// TestGroup: a member of the group selfware needs neither --data nor to be root, and who is not one is
// told about it.
func TestGroup(t *testing.T) {
	c := newCluster(t)
	m := c.machines[0]
	m.do("groupadd -f -r selfware && { id ann || useradd ann; } && gpasswd -d ann selfware; systemctl reload selfware-node")
	if out := m.fails("su ann -c 'selfware-node nodes'"); !strings.Contains(out, "`usermod -aG selfware ann`") {
		t.Errorf("ann is told: %s", out)
	}
	m.do("usermod -aG selfware ann && su ann -c 'selfware-node nodes'")
}

// delayRaftLog is a Perl program that takes a lease on the raft log. The next process that opens the log has to wait
// for three seconds.
const delayRaftLog = `
use constant {F_SETLEASE => 1024, F_WRLCK => 1};
$SIG{IO} = sub {};
open(my $log, "+<", "/var/lib/selfware/raft/raft.db") or die $!;
fcntl($log, F_SETLEASE, F_WRLCK) or die $!;
open(my $mark, ">", "/run/log-is-delayed") or die $!;
sleep 600; # until SIGIO says that another process opens the log
sleep 3;
unlink "/run/log-is-delayed";
`

// TestStartReturnsWhenTheNodeAnswers checks that a command may follow "systemctl start" at once. The second start is
// slow, because an agent is often ready before the command even if systemd does not wait for it.
func TestStartReturnsWhenTheNodeAnswers(t *testing.T) {
	m := newCluster(t).machines[0]
	m.do("systemctl stop selfware-node && systemctl start selfware-node && selfware-node status")

	m.write("/run/delay.pl", delayRaftLog)
	m.do("systemctl stop selfware-node && systemd-run perl /run/delay.pl")
	m.until("the raft log is delayed", "test -e /run/log-is-delayed")
	m.do("systemctl start selfware-node && test ! -e /run/log-is-delayed && selfware-node status")
}

// TestVerify: systemd has no doubts about the unit.
func TestVerify(t *testing.T) {
	m := newCluster(t).machines[0]
	if said := m.do("systemd-analyze verify selfware-node.service 2>&1"); said != "" {
		t.Error(said)
	}
}

// TestStoppedNodeSaysHowToStartIt, and not how to run a second one by hand.
func TestStoppedNodeSaysHowToStartIt(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.do("systemctl stop selfware-node")
		if said := m.fails("selfware-node status"); !strings.Contains(said, "systemctl start selfware-node") {
			c.t.Error(said)
		}
	})
}

// TestAnotherAddress: the node waits for the address that it had, and says what to do about another one.
func TestAnotherAddress(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		was := m.do("hostname -i")
		is := was + "9" // .11 and .119
		m.do("systemctl stop selfware-node; ip addr del " + was + "/24 dev eth0; systemctl start --no-block selfware-node")
		m.until("it has tried", "journalctl -u selfware-node --since '"+c.since+"' | grep 'no such address'")
		m.do("ip addr add " + was + "/24 dev eth0")
		c.until("it runs when it has its address", allAlive)

		for _, move := range [][2]string{{was, is}, {is, was}} {
			m.journal()
			m.do("systemctl stop selfware-node; ip addr del " + move[0] + "/24 dev eth0; ip addr add " + move[1] + "/24 dev eth0")
			m.do("systemctl start --no-block selfware-node")
			m.until("it says what to do", "journalctl -u selfware-node --since '"+c.since+"' | grep -e '--no-run --bind "+move[1]+"'")
			lines := strings.SplitSeq(m.journal(), "\n")
			for line := range lines {
				if _, command, found := strings.Cut(line, "  selfware-node "); found {
					m.do("systemctl stop selfware-node; selfware-node " + command + " && systemctl start selfware-node")
					break
				}
			}
			c.until("the cluster knows the new address", func(s apitype.Status) string {
				for _, n := range s.Nodes {
					if n.Name == m.name && strings.HasPrefix(n.Address, move[1]+":") {
						return allAlive(s)
					}
				}
				return "it does not"
			})
		}
	})
}

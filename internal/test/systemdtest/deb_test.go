package systemdtest

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/guide"
)

// site is machines that have nothing of selfware but the files of two releases.
type site struct {
	*cluster
	subnet string // with its last dot
}

// TestReleaseDeb follows the pages in docs/guides on three machines, from the installation to the removal.
func TestReleaseDeb(t *testing.T) {
	needRelease(t)
	s := newSite(t)
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"install", s.install}, {"doctor", s.doctor}, {"upgrade", s.upgrade}, {"bad upgrade", s.badUpgrade},
		{"accidents", s.accidents}, {"bundle", s.bundle}, {"remove", s.remove},
	} {
		ended := false
		t.Run(step.name, func(t *testing.T) { s.use(t); step.run(); ended = true })
		if s.use(t); !ended {
			return
		}
	}
}

func newSite(t *testing.T) *site {
	s := &site{cluster: &cluster{t: t, name: fmt.Sprintf("t%ddeb", os.Getpid()), since: "today", spent: true}}
	if _, err := io.WriteString(all.names, s.name+"\n"); err != nil {
		t.Fatal(err)
	}
	if err := script("up", "SELFWARE_MACHINES="+s.name); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.end)
	for i := range 3 {
		m := &machine{t: t, name: fmt.Sprint(s.name, i+1)}
		s.machines = append(s.machines, m)
		m.do("rm -rf bin deploy /etc/dpkg/dpkg.cfg.d/docker") // the last would drop man pages
		host(t, "for deb in $old/*.deb $new/*.deb; do docker cp $deb "+m.name+":/root; done")
	}
	s.subnet = strings.TrimSuffix(s.machines[0].do("hostname -i"), "11")
	return s
}

// follow types the commands of one kind under a heading of a page in docs/guides, and returns their number.
func (s *site) follow(page, heading, kind string, replace ...string) int {
	s.t.Helper()
	here := strings.NewReplacer(append(replace, "10.0.0.", s.subnet+"1", "amd64", runtime.GOARCH)...)
	commands := guide.Read(s.t, page, heading).Commands(kind)
	for _, c := range commands {
		line := here.Replace(c.Line)
		if strings.Contains(line, "sw1-…") {
			line = strings.ReplaceAll(line, "sw1-…", s.machines[0].do("selfware-node token"))
		}
		s.t.Logf("n%d$ %s\n%s", c.Machine+1, c.Line, s.machines[c.Machine].do(line))
	}
	return len(commands)
}

// whole waits until so many nodes vote, and the example runs.
func (s *site) whole(voters int) {
	s.t.Helper()
	s.until("the cluster is whole", func(st apitype.Status) string {
		alive := 0
		for _, n := range st.Nodes {
			if n.Voter && n.Status == "alive" {
				alive++
			}
		}
		if child, _ := find(st, "many/tick/1"); alive != voters || child.Status != "running" {
			return fmt.Sprintf("%d voters, and %+v", alive, child)
		}
		return ""
	})
}

func (s *site) install() {
	began := time.Now()
	commands := s.follow("install.md", "Install from packages", "package", "_1.0.0_", "_1.0.0~rc1_")
	s.whole(3)
	fmt.Printf("from install to three nodes with a tree: %d commands, %v\n", commands, time.Since(began).Round(time.Second))
	if commands > 12 {
		s.t.Errorf("it takes %d commands", commands)
	}
	s.machines[0].do(complete("/usr") + " && useradd -G selfware ann && runuser -u ann selfware-node status")
}

// doctor breaks the network and the setup of n2, and mends them.
func (s *site) doctor() {
	n1, n2 := s.machines[0], s.machines[1]
	const well = "selfware-node doctor | grep -cE '^✔ (ports|unit|needrestart|token) +(30 probes|n1, n2, n3)' | grep -x 4"
	n1.until("all is well", well)
	firewall := "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' " + n2.name + ") iptables %s INPUT -p tcp --dport 7403 -j DROP"
	host(s.t, fmt.Sprintf(firewall, "-A"))
	n2.do(`ip link set eth0 mtu 1300 && chmod 644 /var/lib/selfware/token
		mv /etc/needrestart/restart.d/selfware-node.service /root
		printf '[Service]\nOOMPolicy=stop\n' | install -D -m 644 /dev/stdin /etc/systemd/system/selfware-node.service.d/own.conf`)
	out := n1.fails("time selfware-node doctor")
	s.t.Log(out)
	contains(s.t, out, "n2: 7403/tcp (relay) from n1, n3: no answer", "n1: 7400/udp (gossip) from n2: small datagrams pass",
		"chmod 600 /var/lib/selfware/token", "n2: it differs from the shipped unit in OOMPolicy", "▲ needrestart  n2", "▲ machine-id")
	host(s.t, fmt.Sprintf(firewall, "-D"))
	n2.do(`ip link set eth0 mtu 1500 && chmod 600 /var/lib/selfware/token
		mv /root/selfware-node.service /etc/needrestart/restart.d && systemctl revert selfware-node`)
	n1.until("all is well again", well)
}

// pids lists the keeper and the children of the tree crowd.
const pids = "systemctl show -P MainPID selfware-node; pgrep -xf 'sleep 1d'"

func (s *site) upgrade() {
	n1 := s.machines[0]
	n1.apply("name: crowd\nchildren:\n  - {id: one, run: sleep 1d, replicas: 200, needs: {disk: ssd}}\n")
	before := n1.do(pids)
	s.follow("maintenance.md", "Upgrade with packages", "package")
	n1.until("all have the new version", `selfware-node nodes --json | grep -c '"version": "`+final+`"' | grep -x 3`)
	if after := n1.do(pids); after != before || len(strings.Fields(after)) != 201 {
		s.t.Errorf("the pids were %v, and are %v", strings.Fields(before), strings.Fields(after))
	}
}

// badUpgrade: a package whose program cannot take over is installed, says so, and the former one runs on.
func (s *site) badUpgrade() {
	n1 := s.machines[0]
	before := n1.do(pids)
	contains(s.t, n1.do(`dpkg-deb -R selfware_1.0.0_*.deb bad && cp /bin/false bad/usr/bin/selfware-node && dpkg-deb -Znone -b bad && dpkg -i bad.deb 2>&1`),
		"selfware-node.service still runs the former version")
	n1.do("dpkg -i selfware_1.0.0_*.deb")
	if after := n1.do(pids); after != before {
		s.t.Errorf("the pids were %v, and are %v", strings.Fields(before), strings.Fields(after))
	}
	n1.do("selfware-node delete crowd --wait")
}

func (s *site) accidents() {
	for _, section := range []struct{ page, heading string }{
		{"maintenance.md", "Replace a machine"}, {"disaster-recovery.md", "The majority is lost"}, {"backup.md", "Back up the cluster"},
	} {
		s.follow(section.page, section.heading, "cluster")
		s.whole(3)
	}
	for _, m := range s.machines {
		m.do("systemctl stop selfware-node && rm -r /var/lib/selfware")
	}
	s.follow("../reference/recovery.md", "Restore the state into a new cluster", "package")
	s.whole(1)
}

// bundle finds the log in the journal, also that of a stopped node.
func (s *site) bundle() {
	for _, state := range []string{"stop", "start"} {
		s.machines[0].do("systemctl " + state + " selfware-node")
		s.machines[0].until("it has the log", `selfware-node bundle - | tar -xzO --wildcards '*/log.txt' | grep 'msg="child started".*path=many/tick'`)
	}
}

func (s *site) remove() {
	n1 := s.machines[0]
	s.whole(1)
	n1.do("apt-get remove -y selfware && test -e /etc/needrestart/conf.d/selfware.conf")
	n1.fails("pgrep 'selfware|sleep'")
	n1.do("dpkg -i selfware_1.0.0_*.deb && systemctl is-enabled selfware-node && ! systemctl is-active selfware-node")
	contains(s.t, n1.do("apt-get purge -y selfware && test -s /var/lib/selfware/token"), "/var/lib/selfware is kept")
	if left := n1.do("find /etc /usr /run -name '*selfware*'"); left != "" {
		s.t.Errorf("left after purge:\n%s", left)
	}
}

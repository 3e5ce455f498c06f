package machinetest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// shopTree is examples/site as a tree file.
const shopTree = `name: shop
children:
  - id: db
    image: docker-archive:db.tar
    env: {POSTGRES_PASSWORD: secret}
    volumes: {data: /var/lib/postgresql/data}
    ports: {sql: {listen: 5432}}
    probe: {exec: pg_isready -h 127.0.0.1, interval: 10s, timeout: 30s, start_timeout: 10m}
    mirror: 512MiB
    backup: {schedule: "@hourly"}
  - id: web
    image: docker-archive:web.tar
    env: {DATABASE_URL: "postgres://postgres:secret@db:5432/postgres"}
    replicas: 2
    ports: {http: {listen: 8000, url: "https://shop.example.com"}}
`

// TestUpgradeFromPreviousRelease takes over a cluster that was installed by hand from packages, and upgrades it
// under writes.
func TestUpgradeFromPreviousRelease(t *testing.T) {
	needMachines(t)
	s := bootShop(t, debian13, debian13, debian13)
	s.runStep("project", s.copyProject)
	s.runStep("install", s.installPreviousRelease)
	s.runStep("deploy", func() {
		s.run(usePebble)
		s.writeFile("shop.yaml", shopTree)
		s.runAndLog("selfware-node apply shop.yaml --wait --timeout 15m")
		s.waitForMirror()
	})
	s.runStep("upgrade", func() {
		deb, err := buildDeb()
		check(s.t, err)
		s.installClientFromDeb(deb)
		flags := fmt.Sprintf(" --yes --from %q", filepath.Dir(deb))
		s.expectUpgrade(func() {
			s.runAndLog("selfware-node machines add root@203.0.113.1 root@203.0.113.2 root@203.0.113.3" + flags)
			if report := s.runAndLog("selfware-node machines upgrade" + flags); strings.Contains(report, "restarted during the upgrade") {
				s.t.Error("the upgrade reports restarts, or does not know of them")
			}
		})
		for _, m := range s.machines {
			m.expect("dpkg-query --show selfware", "selfware\t1.0.0")
			m.expectMemoryReserve()
		}
		s.run(fmt.Sprintf(`selfware-node status --json | grep -w '"level": %d'`, release.Level))
	})
	s.runStep("failure", func() { s.cutPowerOfDatabase() })
}

// installPreviousRelease forms a cluster and logs the laptop in.
func (s *shop) installPreviousRelease() {
	source := s.t.TempDir()
	check(s.t, frozen.Unpack(lab.Root(), source))
	deb, err := buildRelease(source, release.Name(release.PreviousLevel)+".0")
	check(s.t, err)
	s.installClientFromDeb(deb)
	first := s.machines[0]
	for i, m := range s.machines {
		m.upload(deb, "selfware.deb")
		m.run("apt-get install -qy ./selfware.deb runc tini drbd-utils dmsetup e2fsprogs")
		command := "init --profile wan"
		if m != first {
			command = "join 203.0.113.1 --token " + first.run("selfware-node token")
		}
		m.run(fmt.Sprintf("selfware-node %s --no-run --data /var/lib/selfware --bind 203.0.113.%d", command, i+1))
		m.run("systemctl enable --now selfware-node")
		first.waitFor(m.name+" has joined", "selfware-node nodes | grep -E '^"+m.name+" +alive'")
	}
	s.run(first.run("selfware-node access add ann --role admin | grep -o 'selfware-node login .*'"))
}

package machinetest

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
)

// maxLeakPause is the longest time that a slow leak may keep the shop from saving an order.
const maxLeakPause = 10 * time.Second

// TestMemory checks that a full and busy machine kills nothing, and that a slow leak harms only itself.
func TestMemory(t *testing.T) {
	needMachines(t)
	s := bootShop(t, debian13)
	m := s.machines[0]
	s.runStep("deploy", func() {
		s.installClient(lab.Binary(s.t))
		s.copyProject()
		s.runAndLog("selfware-node machines add --yes root@203.0.113.1")
		s.run(usePebble)
		s.run("sed -i '/mirror:/d; /replicas:/d; s/@hourly/@yearly/' compose.yaml")
		s.followSection("Deploy the site")
		m.run("systemctl is-active earlyoom && systemctl is-enabled earlyoom")
	})
	s.runStep("busy", func() { s.workOnFullMachine(m) })
	s.runStep("leak", func() {
		s.writeManyLogs(m)
		s.leakSlowly(m)
	})
}

const (
	showAvailableMiB = `awk '/^MemAvailable/ { print int($2 / 1024) }' /proc/meminfo`
	showNodeCacheMiB = `awk '$1 == "file" { print int($2 / 2^20) }' /sys/fs/cgroup/system.slice/selfware-node.service/node/memory.stat`
	showOOMKills     = "sed -n 's/^oom_kill //p' /proc/vmstat"

	listNodeAndDatabase = "cat /var/lib/selfware/run/{keeper,agent}.pid; pgrep -ox postgres"
	listShopProcesses   = listNodeAndDatabase + "; pgrep -f '^python /app.py'; true"
)

func (s *shell) readNumber(line string) int {
	s.t.Helper()
	number, err := strconv.Atoi(s.run(line))
	check(s.t, err)
	return number
}

// busyTree has a container that fills the machine to 85 %. Then it keeps reading a file that does not fit into the rest.
// It reads through a mapping too, because that makes the kernel age its pages quickly.
const busyTree = `name: busy
children:
  - id: reader
    image: docker-archive:web.tar
    restart_type: temporary
    grace: 1s
    scratch: [/var/tmp]
    run:
      - python
      - -c
      - |
        import mmap, time
        def read_meminfo(name):
            return next(int(line.split()[1]) for line in open("/proc/meminfo") if line.startswith(name))
        kept = []
        while read_meminfo("MemAvailable") > 0.15 * read_meminfo("MemTotal"):
            kept.append(b"x" * (1 << 20))
        file = open("/var/tmp/large", "w+b", buffering=0)
        for _ in range(400):
            file.write(kept[0])
        mapped = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)
        for _ in range(1000):
            file.seek(0)
            while file.read(1 << 20):
                pass
            for _ in range(3):
                mapped[::mmap.PAGESIZE]
            print("has read the file", flush=True)
            time.sleep(3)
`

// workOnFullMachine checks that nothing is killed during fast reads, a backup and a deploy.
func (s *shop) workOnFullMachine(m *machine) {
	const listFailures = "selfware-node events | grep -E '(busy|shop)/[^ ]+ failed'"
	processes, kills := m.run(listNodeAndDatabase), m.run(showOOMKills)
	s.writeFile("busy.yaml", busyTree)
	s.saveOrdersDuring(func() {
		s.run("selfware-node apply busy.yaml")
		s.waitFor("the reads have begun", "selfware-node logs busy/reader | grep 'has read the file' || "+listFailures)
		s.runAndLog("selfware-node run-job shop/db/backup")
		s.run(`sed -i "s/{.*DATABASE_URL/{RELEASE: r$(date +%s), DATABASE_URL/" compose.yaml`)
		s.runAndLog("selfware-node apply compose.yaml --wait --timeout 15m")
	})
	s.expect(listFailures+" || true", "")
	m.expect("pgrep -f '^python -c import mmap' | wc -l", "1")
	m.expect(listNodeAndDatabase, processes)
	m.expect(showOOMKills, kills)
	s.run("selfware-node delete busy --yes --wait")
}

// logsTree has children that each print a little less than the size at which a log is rotated.
const logsTree = `name: logs
children:
  - id: talk
    replicas: 28
    run: [sh, -c, "yes $(seq -s x 300) | head -c 7M; exec sleep 1d"]
`

// writeManyLogs makes the node resemble one that has run for long. Its memory reserve must not keep their cache.
func (s *shop) writeManyLogs(m *machine) {
	s.writeFile("logs.yaml", logsTree)
	s.run("selfware-node apply logs.yaml")
	m.waitFor("the node has written the logs", "test $(du -sm /var/lib/selfware/logs | cut -f1) -ge 190")
	m.waitFor("the node has freed their cache", "test $("+showNodeCacheMiB+") -lt 80")
}

// slowLeakTree has a container that takes some MiB at once, and then 1 MiB every second.
const slowLeakTree = `name: slow
children:
  - id: drip
    image: docker-archive:web.tar
    nodes: [%s]
    restart_type: temporary
    run: [python, -c, "import time; first = b'x' * (%d << 20); kept = [(b'x' * (1 << 20), time.sleep(1)) for _ in range(1000)]"]
`

// leakSlowly checks that a leak without a limit is announced, that only the leak is killed, and that the shop goes on.
func (s *shop) leakSlowly(m *machine) {
	const slowMiB = 120
	processes := m.run(listShopProcesses)
	s.writeFile("slow.yaml", fmt.Sprintf(slowLeakTree, m.name, m.readNumber(showAvailableMiB)-slowMiB))
	var event string
	pause := s.measurePauseDuring(func() {
		s.run("selfware-node apply slow.yaml")
		event = s.waitFor("the leak has ended", "selfware-node events | grep -E 'slow/drip.*(failed|was lost with)'")
	})
	s.t.Logf("the longest pause was %v: %s", pause, event)
	if pause > maxLeakPause || !strings.Contains(event, "out of memory") {
		s.t.Errorf("want a pause of at most %v, and a kill that is reported as out of memory", maxLeakPause)
	}
	m.expect(listShopProcesses, processes)
	m.runAndLog("journalctl -q -u earlyoom | tail -n 8; journalctl -q -u selfware-node | grep 'this node is .*memory: '")
	s.run("selfware-node delete slow --yes --wait")
}

// measurePauseDuring returns the longest time between two orders during an action. It uses the database's clock, because
// the clock of a lone machine is slower than the laptop's.
func (s *shop) measurePauseDuring(action func()) time.Duration {
	const psql = "selfware-node exec shop/db -- psql -U postgres -qAtc "
	last := s.readNumber(psql + `'alter table orders add if not exists saved timestamptz default clock_timestamp();
		select coalesce(max(id), 0) from orders'`)
	s.saveOrdersDuring(action)
	return time.Millisecond * time.Duration(s.readNumber(psql+fmt.Sprintf(`'select round(1000 * extract(epoch from max(pause)))
		from (select saved - lag(saved) over (order by saved) as pause from orders where id > %d) as pauses'`, last)))
}

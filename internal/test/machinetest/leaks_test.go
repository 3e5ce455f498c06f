package machinetest

import (
	"fmt"
	"regexp"
	"strings"
)

// hogScript stands in for a database and for a leak. Its arguments are a name, the number of its processes, the MiB that
// they take together at the start, and whether they then leak 4 MiB per second. A leak stops at the first kill on the machine.
const hogScript = `
my ($name, $processes, $mib, $leaks) = @ARGV;
my ($chunk, @kept) = (1 << 20);
sub count_kills { open my $file, "<", "/proc/vmstat"; return (grep /^oom_kill /, <$file>)[0] }
my $kills = count_kills();
if ($processes > 1) {
	$SIG{CHLD} = "IGNORE"; # a zombie would keep its score
	my $is_worker;
	for (1 .. $processes) { last if $is_worker = !fork }
	sleep until $is_worker;
}
push @kept, "x" x $chunk for 1 .. $mib / $processes;
open my $ready, ">", "/run/hog-$name";
while ($leaks && count_kills() eq $kills) {
	push @kept, "x" x $chunk;
	select undef, undef, undef, $processes / 4;
}
sleep;
`

// leakShape is a leak beside a database of constant size.
type leakShape struct {
	name                                    string
	leakProcesses, dbProcesses, dbMebibytes int
	// isOutside is true if the leak is no child.
	isOutside bool
}

var leakShapes = []leakShape{
	{name: "one-process", leakProcesses: 1, dbProcesses: 1, dbMebibytes: 200},
	{name: "four-workers", leakProcesses: 4, dbProcesses: 1, dbMebibytes: 250},
	{name: "database-larger-in-sum", leakProcesses: 1, dbProcesses: 8, dbMebibytes: 400}, // like PostgreSQL
	{name: "outside", leakProcesses: 1, dbProcesses: 1, dbMebibytes: 200, isOutside: true},
}

const (
	// leakRoomMiB is the memory that is available when a leak begins.
	leakRoomMiB = 200
	// listDatabase lists the processes of the stand-in for a database.
	listDatabase = "pgrep -f '^perl /srv/hog db'"
)

// applyHog runs hogScript as the only child of a tree, and waits until it has taken its first memory. volumes is a
// list in YAML.
func (m *machine) applyHog(name, args, volumes string) {
	m.t.Helper()
	m.writeFile(name+".yaml", fmt.Sprintf("name: %[1]s\nchildren:\n  - {id: hog, run: perl /srv/hog %[1]s %s, volumes: %s}\n", name, args, volumes))
	m.run(fmt.Sprintf("rm -f /run/hog-%[1]s; selfware-node apply %[1]s.yaml --wait --stable-for 3s --timeout 10m", name))
	m.waitFor(name+" has taken its memory", "test -e /run/hog-"+name)
}

// checkLeak checks that the leak is killed and not the database.
func checkLeak(m *machine, shape leakShape) {
	m.writeFile("/srv/hog", hogScript)
	m.applyHog("db", fmt.Sprint(shape.dbProcesses, shape.dbMebibytes, 0), "[data]")
	database, kills := m.run(listDatabase), m.run(showOOMKills)
	normalMiB := m.readNumber(showAvailableMiB) - leakRoomMiB
	args := fmt.Sprint(shape.leakProcesses, normalMiB, 1)
	if shape.isOutside {
		m.run("systemd-run --collect perl /srv/hog outside " + args)
	} else {
		m.applyHog("web", args, "[]")
	}
	m.waitFor("a process is killed", "test $("+showOOMKills+") -gt "+kills)
	victim := m.runAndLog("journalctl -q -k | grep 'Killed process' | tail -n 1")
	if isRaised := strings.Contains(victim, "oom_score_adj:300"); isRaised == shape.isOutside || !strings.Contains(victim, "(perl)") {
		m.t.Error("want a kill of the leak, with a raised score only if it is a child")
	}
	if shape == leakShapes[0] {
		followMemoryAdvice(m, normalMiB)
	}
	m.expect(listDatabase, database)
	if !shape.isOutside {
		m.run("selfware-node delete web --yes --wait")
	}
	m.run("selfware-node delete db --yes --wait")
}

// followMemoryAdvice sets the limit that the problem about web/hog advises. The leak must then end at that limit.
func followMemoryAdvice(m *machine, normalMiB int) {
	m.waitFor("the kill is a problem", "selfware-node status --check | grep 'web/hog runs out of memory'")
	problems := m.runAndLog("selfware-node status --check || true")
	if !strings.Contains(problems, "db/hog with ") || !strings.Contains(problems, "limits.memory") || strings.Contains(problems, "more memory") {
		m.t.Fatal("want the largest children, the advice to set a limit, and no more memory for web/hog")
	}
	limit := fmt.Sprintf("${0}\n${1}  limits: {memory: %dMiB}", normalMiB+leakRoomMiB/2)
	m.writeFile("web.yaml", regexp.MustCompile(`(?m)^( *)- id: hog$`).ReplaceAllString(m.run("selfware-node tree --file web"), limit))
	m.runAndLog("cat web.yaml; selfware-node apply web.yaml")
	m.waitFor("the leak ends at its limit", "selfware-node events | grep 'web/hog.*killed at its limit'")
}

package deploytest

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// report is what a process of the application says about itself.
type report struct{ child, node, role, process, version, event string }

func (r report) String() string {
	return fmt.Sprintf("%s %s (%s, version %s, on %s)", r.role, r.process, r.child, r.version, r.node)
}

// monitor receives the reports of production's processes, and judges their order.
type monitor struct {
	judge    *judge
	visitors *visitors

	mu        sync.Mutex
	active    map[string]report // by process: the servers that listen, and the migrations and consoles that work
	held      map[string]bool   // the roles whose processes must go on working
	migrated  map[string]bool   // the versions whose migration has succeeded
	started   map[string]bool   // the versions of which web has started
	mayEnd    map[string]bool   // the migrations that the team has ended itself
	newestRun report            // the migration that has started last
}

func newMonitor(j *judge, v *visitors) *monitor {
	return &monitor{
		judge: j, visitors: v, active: make(map[string]report),
		held: make(map[string]bool), migrated: make(map[string]bool), mayEnd: make(map[string]bool),
		started: make(map[string]bool),
	}
}

func (m *monitor) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	get := req.FormValue
	r := report{get("child"), get("node"), get("role"), get("process"), get("version"), get("event")}
	if strings.HasPrefix(r.child, "staging/") {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if r != m.active[r.process] {
		m.judge.Printf("    %s %s", r, r.event)
	}
	if r.event == "listens" || r.event == "works" || r.event == "hangs" {
		m.active[r.process] = r
	} else {
		delete(m.active, r.process)
	}
	switch r.role {
	case "migrate":
		m.judgeMigrationLocked(r)
	case "web", "worker", "db":
		m.judgeServiceLocked(r)
	}
	if m.held[r.role] {
		w.WriteHeader(http.StatusAccepted)
	}
}

func (m *monitor) judgeMigrationLocked(r report) {
	switch r.event {
	case "starts":
		if last := m.newestRun; last.process != "" {
			_, works := m.active[last.process]
			m.judge.require(oneMigration, !works || m.mayEnd[last.process], fmt.Sprintf("%s starts beside %s", r, last))
			delete(m.active, last.process)
		}
		m.newestRun = r
	case "stops":
		if !m.mayEnd[r.process] {
			m.judge.require(migrationGoesOn, false, r.String()+" received SIGTERM")
		}
	case "succeeds":
		m.migrated[r.version] = true
	}
	if r.process != m.newestRun.process {
		m.judge.require(oneMigration, false, fmt.Sprintf("%s still runs after the start of %s", r, m.newestRun))
	}
}

func (m *monitor) judgeServiceLocked(r report) {
	// A process that gets SIGTERM just before it has its handler can still report "listens", but never "stops". If an earlier
	// run really kept serving, requireServing would see its pages.
	if r.event == "starts" {
		maps.DeleteFunc(m.active, func(_ string, old report) bool {
			return old.role == r.role && old.child == r.child && old.node == r.node
		})
	}
	if r.event == "starts" && r.role == "web" {
		m.started[r.version] = true
	}
	if r.event == "starts" && r.role != "db" {
		m.judge.require(migrationFirst, m.migrated[r.version], r.String()+" has started")
	}
	// The proxy holds requests, so visitors cannot tell a short pause from a busy machine.
	if r.event == "stops" && m.visitors.expectation() == steady {
		m.judge.require(noPause, len(m.listActiveLocked(r.role)) > 0, r.String()+" stops, and no other listens")
	}
}

func (m *monitor) listActive(role string) (processes []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.listActiveLocked(role)
}

func (m *monitor) listActiveLocked(role string) []string {
	hasOtherRole := func(process string) bool { return m.active[process].role != role }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.active)), hasOtherRole)
}

func (m *monitor) isActive(role string) bool { return len(m.listActive(role)) > 0 }

func (m *monitor) hasMigrated(version string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.migrated[version]
}

func (m *monitor) hasWebStarted(version string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.started[version]
}

func (m *monitor) isMigrationStuck() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.active[m.newestRun.process].event == "hangs"
}

// setHeld says whether migrations or consoles go on working.
func (m *monitor) setHeld(role string, isHeld bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.held[role] = isHeld
}

// allowEndOfMigration excuses the end of the run that has started last.
func (m *monitor) allowEndOfMigration() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mayEnd[m.newestRun.process] = true
}

// forgetProcesses is for processes that have ended without a report.
func (m *monitor) forgetProcesses(hasEnded func(report) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.active, func(_ string, r report) bool { return hasEnded(r) })
}

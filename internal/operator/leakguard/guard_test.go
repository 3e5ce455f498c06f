package leakguard

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// fakeMachine has 1000 MiB, and the children db and web. Each child has one process in its cgroup, and one below it.
type fakeMachine struct {
	t     *testing.T
	dir   string
	guard *Guard
	now   time.Time
	// use is what the children and the rest of the machine have taken.
	use sizes
}

// sizes are in MiB. cache is the page cache of db, which the machine counts as available.
type sizes struct{ db, web, outside, cache int64 }

var childNames = []string{"db", "web"}

func newFakeMachine(t *testing.T) *fakeMachine {
	m := &fakeMachine{t: t, dir: t.TempDir(), now: time.Now()}
	for _, name := range childNames {
		m.writeFile(name+"/cgroup.procs", name+"-1\n")
		m.writeFile(name+"/program/cgroup.procs", name+"-2\n")
		m.setScore(name+"-1", normalScore)
		m.setScore(name+"-2", normalScore)
	}
	m.guard = New(func() []Child { return []Child{{"db", m.dir + "/db"}, {"web", m.dir + "/web"}} }, slog.New(slog.DiscardHandler))
	m.guard.procDir = m.dir + "/proc"
	m.grow(1, sizes{outside: 100})
	return m
}

func (m *fakeMachine) writeFile(name, text string) {
	file := filepath.Join(m.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		m.t.Fatal(err)
	}
}

func (m *fakeMachine) setScore(pid, score string) { m.writeFile("proc/"+pid+"/oom_score_adj", score) }

// grow adds step to the use of memory several times, and lets the guard check the machine each time.
func (m *fakeMachine) grow(times int, step sizes) {
	for range times {
		m.use = sizes{m.use.db + step.db, m.use.web + step.web, m.use.outside + step.outside, m.use.cache + step.cache}
		m.writeFile("db/memory.stat", fmt.Sprintf("anon 0\nfile %d\nshmem %d\n", (m.use.db+m.use.cache)<<20, m.use.db<<20))
		m.writeFile("web/memory.stat", fmt.Sprintf("anon_thp 0\nanon %d\n", m.use.web<<20))
		m.guard.checkMachine(machineMemory{used: (m.use.db + m.use.web + m.use.outside) << 20, total: 1000 << 20}, m.now)
	}
}

// expectScores checks the scores of the two processes of db, and then those of web.
func (m *fakeMachine) expectScores(want string) {
	m.t.Helper()
	var scores []string
	for _, name := range childNames {
		scores = append(scores, readText(m.dir+"/proc/"+name+"-1/oom_score_adj"), readText(m.dir+"/proc/"+name+"-2/oom_score_adj"))
	}
	if got := strings.Join(scores, " "); got != want {
		m.t.Errorf("with %+v, the scores are %s, want %s", m.use, got, want)
	}
}

func (m *fakeMachine) expectNotices(want ...string) {
	m.t.Helper()
	var got []string
	for _, n := range m.guard.Notices(m.now) {
		got = append(got, n.Subject+" "+n.Detail)
	}
	if !slices.Equal(got, want) {
		m.t.Errorf("with %+v, the notices are %q, want %q", m.use, got, want)
	}
}

func TestChoiceOfChild(t *testing.T) {
	const nobody, web = "0 0 0 0", "0 0 999 999"
	type phase struct {
		times int
		step  sizes
	}
	for name, c := range map[string]struct {
		phases []phase
		want   string
	}{
		"leak beside a larger database":   {[]phase{{1, sizes{db: 600, web: 100}}, {14, sizes{web: 10}}}, web},
		"leak in small steps":             {[]phase{{1, sizes{db: 600, web: 100}}, {140, sizes{web: 1}}}, web},
		"leak after the database warms":   {[]phase{{50, sizes{db: 10}}, {34, sizes{web: 10}}}, web},
		"leak that leaves enough":         {[]phase{{1, sizes{db: 600}}, {19, sizes{web: 10}}}, nobody},
		"leak outside":                    {[]phase{{1, sizes{db: 600}}, {24, sizes{outside: 10}}}, nobody},
		"leak outside, database grows":    {[]phase{{1, sizes{db: 600}}, {24, sizes{outside: 7, db: 3}}}, nobody},
		"leak outside, database reads":    {[]phase{{1, sizes{db: 600}}, {24, sizes{outside: 10, cache: 20}}}, nobody},
		"leak outside, database is warm":  {[]phase{{78, sizes{db: 10}}, {6, sizes{outside: 10}}}, nobody},
		"peak of a database after a leak": {[]phase{{1, sizes{db: 300}}, {48, sizes{web: 10}}, {1, sizes{db: 60}}}, nobody},
		"start that fills the machine":    {[]phase{{1, sizes{db: 840}}}, nobody},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFakeMachine(t)
			for _, p := range c.phases {
				m.grow(p.times, p.step)
			}
			m.expectScores(c.want)
		})
	}
}

// newLeakingMachine returns a machine on which web has leaked, and has a raised score.
func newLeakingMachine(t *testing.T) *fakeMachine {
	m := newFakeMachine(t)
	m.grow(1, sizes{db: 600, web: 100})
	m.grow(14, sizes{web: 10})
	m.expectScores("0 0 999 999")
	return m
}

func TestScoreIsLoweredAfterKillButLeakIsStillNamed(t *testing.T) {
	m := newLeakingMachine(t)
	m.grow(1, sizes{web: -100})
	m.expectScores("0 0 0 0")
	m.expectNotices("web from 100 MiB to 240 MiB")
	m.now = m.now.Add(noticeLifetime + time.Second)
	m.expectNotices()
}

func TestScoreStaysWhileFreedMemoryLooksUsed(t *testing.T) {
	m := newLeakingMachine(t)
	m.grow(1, sizes{web: -100, outside: 85})
	m.expectScores("0 0 999 999")
	m.grow(1, sizes{outside: -85})
	m.expectScores("0 0 0 0")
}

func TestShortageWithAnotherCauseNamesNoChild(t *testing.T) {
	m := newLeakingMachine(t)
	m.grow(1, sizes{web: -140})
	m.grow(14, sizes{outside: 10})
	m.expectScores("0 0 0 0")
	m.expectNotices()
}

func TestOwnScoreOfProcessIsKept(t *testing.T) {
	m := newFakeMachine(t)
	m.setScore("web-2", "300")
	m.grow(84, sizes{web: 10})
	m.expectScores("0 0 999 300")
	m.grow(1, sizes{web: -500})
	m.expectScores("0 0 0 300")
}

func TestNextAgentLowersScore(t *testing.T) {
	m := newLeakingMachine(t)
	next := New(m.guard.listChildren, m.guard.log)
	next.procDir = m.guard.procDir
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := next.Run(ctx); err != nil {
		t.Fatal(err)
	}
	m.expectScores("0 0 0 0")
}

package leakguard

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/operator/notice"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/internal/wait"
)

const (
	// checkInterval is how often the memory of the machine is read.
	checkInterval = 2 * time.Second
	// noticeLifetime is how long a leak is reported. The list of problems shows a kill for as long.
	noticeLifetime = time.Hour
)

// Child is a child that runs. A path occurs twice while one run replaces another.
type Child struct {
	Path string
	// Cgroup is the folder of its cgroup.
	Cgroup string
}

// Guard watches the children of one node. Notices may be called during Run.
type Guard struct {
	listChildren func() []Child
	log          *slog.Logger
	procDir      string
	history      history
	chosen       string // the path of the child that should be killed first, or ""
	raised       []Child

	mu         sync.Mutex
	lastLeak   growth
	lastLeakAt time.Time // zero if there is nothing to report
}

// New returns a Guard for the children that listChildren returns.
func New(listChildren func() []Child, log *slog.Logger) *Guard {
	return &Guard{listChildren: listChildren, log: log, procDir: "/proc"}
}

// Run watches the machine until ctx ends. It leaves no score raised.
func (g *Guard) Run(ctx context.Context) error {
	g.lowerScores(g.listChildren()) // an earlier agent may have been killed
	for wait.Sleep(ctx, checkInterval) {
		g.checkMachine(readMachineMemory(), time.Now())
	}
	g.lowerScores(g.raised)
	return nil
}

func (g *Guard) checkMachine(machine machineMemory, now time.Time) {
	if machine.total == 0 {
		return
	}
	hasRisen := len(g.history) > 0 && machine.taken() >= g.history[len(g.history)-1].taken()+machine.bytesOf(stepShare)
	if g.history.needsMeasurement(machine) {
		g.history.add(g.measureChildren(machine))
	}
	// A choice stays until the shortage ends or gets worse. After a kill, new kernels count the freed memory as used for a
	// minute, which looks like growth outside the children. A second kill may follow in that time.
	switch leak, found := g.history.findLeak(); {
	case machine.used <= machine.bytesOf(notice.DegradedUsage):
		g.chosen = ""
	case found:
		g.chosen = leak.path
		g.recordLeak(leak, now)
	case hasRisen:
		g.chosen = ""
		g.recordLeak(growth{}, time.Time{})
	}
	g.raiseOnly(g.listChosenRuns())
}

func (g *Guard) listChosenRuns() []Child {
	if g.chosen == "" {
		return nil
	}
	return slices.DeleteFunc(g.listChildren(), func(c Child) bool { return c.Path != g.chosen })
}

func (g *Guard) measureChildren(machine machineMemory) measurement {
	children := make(map[string]int64)
	for _, c := range g.listChildren() {
		children[c.Path] += readCgroupMemory(c.Cgroup)
	}
	m := measurement{machine, make(map[string]int64)}
	for path, bytes := range children {
		if bytes >= machine.bytesOf(minChildShare) {
			m.children[path] = bytes
		}
	}
	return m
}

// raiseOnly raises the OOM scores of these children, and lowers those that were raised before.
func (g *Guard) raiseOnly(children []Child) {
	if slices.Equal(children, g.raised) {
		return
	}
	g.lowerScores(g.raised)
	for _, c := range children {
		g.log.Warn("memory is short, so the child that has grown the most will be killed first", "child", c.Path)
		replaceScores(g.procDir, c.Cgroup, normalScore, raisedScore)
	}
	g.raised = children
}

func (g *Guard) lowerScores(children []Child) {
	for _, c := range children {
		replaceScores(g.procDir, c.Cgroup, raisedScore, normalScore)
	}
}

func (g *Guard) recordLeak(leak growth, at time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lastLeak, g.lastLeakAt = leak, at
}

// Notices names the child that had grown the most when memory was last short. The notice stays after a kill has freed
// the memory, because that is when people look.
func (g *Guard) Notices(now time.Time) []notice.Notice {
	g.mu.Lock()
	defer g.mu.Unlock()
	if now.Sub(g.lastLeakAt) > noticeLifetime {
		return nil
	}
	sizes := "from " + textutil.Bytes(g.lastLeak.from) + " to " + textutil.Bytes(g.lastLeak.to)
	return []notice.Notice{{Kind: notice.ChildGrew, Subject: g.lastLeak.path, Detail: sizes}}
}

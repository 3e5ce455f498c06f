package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/poll"
)

// withAndWithoutCgroups runs a test twice: the keeper has two ways to know the processes of a child.
func withAndWithoutCgroups(t *testing.T, test func(*testing.T, *rig)) {
	for name, groupsOnly := range map[string]string{"cgroups": "", "groups": "1"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("RUNNER_TEST_GROUPS", groupsOnly)
			test(t, newRig(t, Config{}))
		})
	}
}

// slowServer writes its pid, notes each SIGTERM, and ends with code 7 when it finds the file go.
const slowServer = `trap 'echo >> asked' TERM; echo $$ > pid; until [ -e go ]; do sleep 0.01; done; : > saved; exit 7`

// wrapped is a child whose first process is a shell, in a folder with slowServer as the script "server".
type wrapped struct {
	t *testing.T
	Spec
}

func wrap(t *testing.T, wrapper string) *wrapped {
	w := &wrapped{t, Spec{Dir: t.TempDir(), Argv: []string{"sh", "-c", wrapper}, Grace: time.Hour}}
	writeFile(t, w.at("server"), slowServer, 0o644)
	return w
}

func (w *wrapped) at(name string) string { return filepath.Join(w.Dir, name) }

// read waits until a file has a whole line.
func (w *wrapped) read(name string) string {
	w.t.Helper()
	var text []byte
	eventually(w.t, "a line in "+name, func() bool {
		text, _ = os.ReadFile(w.at(name))
		return strings.HasSuffix(string(text), "\n")
	})
	return string(text)
}

func (w *wrapped) server() int { return pids(w.t, w.read("pid"))[0] }

func reaped(t *testing.T, pid int) {
	t.Helper()
	eventually(t, fmt.Sprint(pid, " is reaped"), func() bool { return unix.Kill(pid, 0) != nil })
}

// wrappers leave the server in their group, in a session of its own, and as an orphan without environment.
var wrappers = []string{"sh server; :", "setsid sh server & wait", "(env -i setsid sh server &); exec sleep 1000"}

// TestRegressionServerBehindWrapperHasItsGrace: it gets the signal once, also if it is suspended, and
// outlasts its wrapper.
func TestRegressionServerBehindWrapperHasItsGrace(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		for _, wrapper := range wrappers {
			w := wrap(t, wrapper)
			g.start(w.Spec)
			first := g.wait("c", Up).PID
			poll.StopProcess(t, w.server())
			g.Stop("c", "test")
			reaped(t, first)
			w.read("asked")
			touch(t, w.at("go"))
			e := g.wait("c", Exited)
			if _, err := os.Stat(w.at("saved")); err != nil || e.Signal != "SIGTERM" || e.Remark != "" || w.read("asked") != "\n" {
				t.Errorf("%s: %+v, %v, asked %q", wrapper, e, err, w.read("asked"))
			}
		}
	})
}

// TestRegressionWhoOutlastsTheGraceIsNamed, and killed. The grace is cut while the stop is under way.
func TestRegressionWhoOutlastsTheGraceIsNamed(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		for _, wrapper := range append(wrappers, "exec sh server") {
			w := wrap(t, wrapper)
			g.start(w.Spec)
			server := w.server()
			g.Stop("c", "test")
			w.read("asked")
			g.SetStop("c", "", time.Millisecond)
			e := g.wait("c", Exited)
			if !strings.Contains(e.Remark, fmt.Sprintf("sh (pid %d)", server)) || !strings.Contains(e.Remark, "grace of 1ms after SIGTERM") || running(server) {
				t.Errorf("%s: %+v", wrapper, e)
			}
		}
	})
}

// TestRegressionNewGraceCountsForWhatRuns, as does a new signal, over changes of the runner.
func TestRegressionNewGraceCountsForWhatRuns(t *testing.T) {
	h := newHeirs(t, 3)
	g, w := h.next(), wrap(t, wrappers[0])
	w.StopSignal, w.Grace = "SIGKILL", time.Nanosecond
	g.start(w.Spec)
	g.wait("c", Up)
	w.server()
	g.SetStop("c", "SIGTERM", time.Hour)
	h.crash(g)
	g = h.next()
	g.Stop("c", "test")
	w.read("asked")
	h.crash(g)
	g = h.next()
	touch(t, w.at("go"))
	g.wait("c", Exited)
	made(t, w.at("saved"))
}

// TestLeaseEndsTheGraceOfAllProcesses, by the runner if the keeper stands still.
func TestLeaseEndsTheGraceOfAllProcesses(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		defer unix.Kill(g.keeper.pid, unix.SIGCONT)
		for _, keeperIsStopped := range []bool{false, true} {
			for _, wrapper := range wrappers {
				w := wrap(t, wrapper)
				w.Exclusive = true
				g.Hold(BootTime() + time.Hour)
				g.start(w.Spec)
				first, server := g.wait("c", Up).PID, w.server()
				g.Stop("c", "test")
				reaped(t, first)
				if keeperIsStopped {
					poll.StopProcess(t, g.keeper.pid)
				}
				g.Hold(BootTime())
				eventually(t, "the server is killed", func() bool { return !running(server) })
				unix.Kill(g.keeper.pid, unix.SIGCONT)
				if e := g.wait("c", Exited); !e.Fenced {
					t.Errorf("%s: %+v", wrapper, e)
				}
			}
		}
	})
}

// TestCrashTakesOwnOrphansOnly: those of another child stay.
func TestCrashTakesOwnOrphansOnly(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		w, other := wrap(t, wrappers[2]), wrap(t, wrappers[2])
		other.Key = "other"
		g.start(w.Spec)
		g.start(other.Spec)
		own, foreign := w.server(), other.server()
		eventually(t, "it is an orphan", func() bool { stat, _ := leftover.ReadStat(foreign); return stat.Parent == g.keeper.pid })
		unix.Kill(g.wait("c", Up).PID, unix.SIGKILL)
		g.wait("c", Exited)
		if running(own) || !running(foreign) {
			t.Errorf("its own runs: %v, the other's: %v", running(own), running(foreign))
		}
	})
}

package runner

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// These starters outlive the server, and exit with code 0 when the file "leave" exists. The exit status of the server goes to
// the starter or to the keeper.
const (
	untilLeave        = "until [ -e leave ]; do sleep 0.01; done"
	reapingStarter    = "sh server & " + untilLeave + "; wait"
	orphaningStarter  = "(setsid sh server &); " + untilLeave
	starterWithWorker = "sleep 1000 & " + orphaningStarter
)

// daemonChild is a child with a pid file, whose server exits when the file "go" exists.
type daemonChild struct{ *wrapped }

func newDaemon(t *testing.T, starter, exit string) daemonChild {
	w := wrap(t, starter)
	w.PIDFile = "pid"
	writeFile(t, w.at("server"), "echo $$ > pid; until [ -e go ]; do sleep 0.01; done; "+exit, 0o644)
	return daemonChild{w}
}

// exitInOrder lets the server exit, and then its starter.
func (d daemonChild) exitInOrder() {
	server := d.server()
	touch(d.t, d.at("go"))
	eventually(d.t, "the server has exited", func() bool { return !running(server) })
	touch(d.t, d.at("leave"))
}

// needExitInfo skips a test that needs the exit status of a process which another process has reaped.
func needExitInfo(t *testing.T) {
	p, err := os.StartProcess("/bin/sh", []string{"sh", "-c", "exit 1"}, new(os.ProcAttr))
	if err != nil {
		t.Fatal(err)
	}
	stat, statErr := leftover.ReadStat(p.Pid)
	watch := watchExit(p.Pid, stat.Start)
	defer watch.close()
	if _, err := p.Wait(); errors.Join(statErr, err) != nil {
		t.Fatal(statErr, err)
	}
	if watch.readStatus() == 0 {
		t.Skip("needs Linux 6.15")
	}
}

func TestDaemonExitsBeforeItsStarter(t *testing.T) {
	need.NotShort(t)
	needExitInfo(t)
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		for _, starter := range []string{reapingStarter, orphaningStarter, starterWithWorker} {
			for exit, want := range map[string]string{"exit 7": "7 ", "kill -USR1 $$": "-1 SIGUSR1", "exit 0": "0 "} {
				if starter == starterWithWorker && exit == "exit 0" {
					continue // the runner would wait for a successor
				}
				d := newDaemon(t, starter, exit)
				g.start(d.Spec)
				g.wait("c", Up)
				d.exitInOrder()
				if e := g.wait("c", Exited); fmt.Sprint(e.Code, " ", e.Signal) != want || e.Requested {
					t.Errorf("%s, %s: got %+v", starter, exit, e)
				}
			}
		}
	})
}

// TestDaemonAndStarterExitWhileTheKeeperStalls: the keeper may reap both before it reads which is the main process.
func TestDaemonAndStarterExitWhileTheKeeperStalls(t *testing.T) {
	needExitInfo(t)
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		defer unix.Kill(g.keeper.pid, unix.SIGCONT)
		for _, starter := range []string{reapingStarter, orphaningStarter} {
			d := newDaemon(t, "echo $$ > starter; until [ -e begin ]; do sleep 0.01; done; "+starter, "exit 7")
			g.start(d.Spec)
			g.wait("c", Spawned)
			first := pids(t, d.read("starter"))[0]
			poll.StopProcess(t, g.keeper.pid)
			touch(t, d.at("begin"))
			g.wait("c", Up)
			d.exitInOrder()
			eventually(t, "the starter has exited", func() bool { return !running(first) })
			unix.Kill(g.keeper.pid, unix.SIGCONT)
			if e := g.wait("c", Exited); e.Code != 7 {
				t.Errorf("%s: got %+v", starter, e)
			}
		}
	})
}

// TestKeeperKeepsTheStatusOfAnOrphanedDaemon: no runner is there when it exits, so this works on every kernel.
func TestKeeperKeepsTheStatusOfAnOrphanedDaemon(t *testing.T) {
	h := newHeirs(t, 2)
	g, d := h.next(), newDaemon(t, orphaningStarter, "exit 7")
	g.start(d.Spec)
	g.wait("c", Up)
	g.start(Spec{Key: "later", Argv: []string{"sleep", "1000"}}) // the keeper has then read all earlier messages
	g.wait("later", Up)
	h.crash(g)
	touch(t, d.at("go"))
	reaped(t, d.server())
	touch(t, d.at("leave"))
	if e := h.next().wait("c", Exited); e.Code != 7 {
		t.Errorf("got %+v", e)
	}
}

func TestAdoptedDaemonExitsBeforeItsStarter(t *testing.T) {
	needExitInfo(t)
	h := newHeirs(t, 2)
	g, d := h.next(), newDaemon(t, reapingStarter, "exit 7")
	g.start(d.Spec)
	g.wait("c", Up)
	g.start(Spec{Key: "later", Argv: []string{"sleep", "1000"}}) // the keeper then has the note of the daemon
	g.wait("later", Up)
	h.crash(g)
	g = h.next()
	d.exitInOrder()
	if e := g.wait("c", Exited); e.Code != 7 {
		t.Errorf("got %+v", e)
	}
}

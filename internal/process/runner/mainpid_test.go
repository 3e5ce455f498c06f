package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// TestPIDFile: the child is the process that the file names, with its exit code, wherever it runs. What
// the file said before the start does not count.
func TestPIDFile(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		for _, starter := range []string{"sh server &", "setsid sh -c 'sh server &' &", "exec sh server"} {
			for _, stop := range []bool{false, true} {
				w := wrap(t, starter)
				w.PIDFile = "pid"
				writeFile(t, w.at("pid"), fmt.Sprintln(os.Getpid()), 0o644)
				g.start(w.Spec)
				if up := g.wait("c", Up); up.PID != w.server() || up.PID == os.Getpid() {
					t.Fatalf("%s: %s, and the server is %d", starter, up, w.server())
				}
				// If the server exited while its starter still ran, the starter would receive its exit code.
				eventually(t, "the keeper waits for the server", func() bool {
					g.mu.Lock()
					defer g.mu.Unlock()
					return g.byKey["c"].family.PID == g.byKey["c"].pid
				})
				if stop {
					g.Stop("c", "test")
					w.read("asked")
				}
				touch(t, w.at("go"))
				if e := g.wait("c", Exited); e.Code != 7 {
					t.Errorf("%s: %+v", starter, e)
				}
			}
		}
	})
}

// TestPIDFileNamesASuccessor, as when nginx upgrades itself; no runner is there at that time.
func TestPIDFileNamesASuccessor(t *testing.T) {
	h := newHeirs(t, 2)
	g, w := h.next(), wrap(t, `setsid sh -c 'echo $$ > pid; until [ -e next ]; do sleep 0.01; done; rm pid; setsid sh server &' &`)
	w.PIDFile = w.at("pid")
	g.start(w.Spec)
	former := g.wait("c", Up).PID
	h.crash(g)
	touch(t, w.at("next"))
	reaped(t, former)
	server := w.server()
	g = h.next()
	if e := g.wait("c", NewMain); e.PID != server {
		t.Errorf("%s, and the server is %d", e, server)
	}
	unix.Kill(server, unix.SIGUSR1)
	if e := g.wait("c", Exited); e.Signal != "SIGUSR1" {
		t.Errorf("got %s", e)
	}
}

func TestPIDFileThatNamesNothing(t *testing.T) {
	g := newRig(t, Config{})
	starters := map[string]string{
		"sleep 1000 &":                   "pid cannot be read: no such file",
		"echo $PPID > pid; sleep 1000 &": "pid names no process of this child",
		"mkfifo pid; sleep 1000 &":       "pid names no process of this child",
		"exit 0":                         "all of its processes ended before its pid_file",
		"sleep 1000 & exit 3":            "code=3",
	}
	for starter := range starters {
		w := wrap(t, starter)
		w.Key, w.Name, w.PIDFile, w.Probe = starter, "c", "pid", &Probe{Exec: []string{"true"}, StartTimeout: time.Second}
		g.start(w.Spec)
	}
	for starter, want := range starters {
		if e := g.wait(starter, Up, Exited, Failed); !strings.Contains(e.String(), want) {
			t.Errorf("got %s, want %s", e, want)
		}
	}
}

// TestMainProcessEndsBehindItsWrapper: the child has failed, though its first process goes on.
func TestMainProcessEndsBehindItsWrapper(t *testing.T) {
	g, w := newRig(t, Config{}), wrap(t, "sh server; exec sleep 1000")
	w.PIDFile = "pid"
	g.start(w.Spec)
	g.wait("c", Up)
	touch(t, w.at("go"))
	if e := g.wait("c", Exited); e.Requested || e.Unwell.Reason != fmt.Sprintf("its main process (pid %d) has ended", w.server()) {
		t.Errorf("got %+v", e)
	}
}

func FuzzPIDFile(f *testing.F) {
	for _, text := range []string{"12\n", "\ufeff 12\r\n", "12\n/var/lib/data\n", "-1", "0", "", "secret"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		path := filepath.Join(t.TempDir(), "pid")
		writeFile(t, path, text, 0o644)
		pid, err := readPIDFile(nil, path)
		if err != errNoPID && (pid <= 0 || !strings.Contains(text, fmt.Sprint(pid))) {
			t.Errorf("got %d, %v", pid, err)
		}
	})
}

// TestRegressionDaemonFailsBeforeItsWorker: if the keeper did not know it as the main process yet, the
// exit code was that of the worker.
func TestRegressionDaemonFailsBeforeItsWorker(t *testing.T) {
	g := newRig(t, Config{})
	const daemon = `(while kill -0 $$; do sleep 0.01; done; sleep 0.2 & exit 5) &`
	g.start(Spec{Argv: []string{"sh", "-c", daemon}, Dir: t.TempDir(), PIDFile: "pid"})
	if e := g.wait("c", Exited, Failed); e.Code != 5 {
		t.Errorf("got %s", e)
	}
}

// TestStopSignalToTheMainProcess: the exit code shows which signal has ended the server's subprocess.
func TestStopSignalToTheMainProcess(t *testing.T) {
	const server = `sleep 1000 & trap 'kill -USR1 $!; wait $!; exit $?' TERM; echo $$ > pid; wait`
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		for starter, pidFile := range map[string]string{"exec sh server": "", "sh server &": "pid", "setsid sh -c 'sh server &' &": "pid"} {
			w := wrap(t, starter)
			w.PIDFile, w.SignalsFirst = pidFile, true
			writeFile(t, w.at("server"), server, 0o644)
			g.start(w.Spec)
			g.wait("c", Up)
			w.read("pid")
			g.Stop("c", "test")
			if e := g.wait("c", Exited); e.Code != 128+int(unix.SIGUSR1) {
				t.Errorf("%s: %+v", starter, e)
			}
		}
	})
}

package runner

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/execstream"
)

const (
	// leavesProcesses starts an orphan that fails, a daemon with a child, and a background process.
	leavesProcesses = "(false &); (setsid sh -c 'sleep 1000; :' &); sleep 1000 & "
	// hangsInPipeline also creates /tmp/hangs, and never exits.
	hangsInPipeline = leavesProcesses + "sh -c 'touch /tmp/hangs; sleep 1000; :' | cat; touch /tmp/continued"
)

// waitForHang waits until hangsInPipeline has started its processes in the container whose first process is pid.
func (g *rig) waitForHang(pid int) {
	g.Helper()
	eventually(g, "the command hangs", func() bool { return os.Remove(fmt.Sprintf("/proc/%d/root/tmp/hangs", pid)) == nil })
}

// expectNothingInherited waits until pid is the only process in its container. It must be a program that reaps nothing, so
// that any process which it inherits stays.
func (g *rig) expectNothingInherited(pid int, after string) {
	g.Helper()
	eventually(g, "no process is left after "+after, func() bool {
		if inherited := leftover.Children(pid); len(inherited) > 0 {
			g.Fatalf("after %s, the program has inherited %v", after, inherited)
		}
		all, _ := filepath.Glob(fmt.Sprintf("/proc/%d/root/proc/[0-9]*", pid))
		return len(all) == 1
	})
	if !isMissing(fmt.Sprintf("/proc/%d/root/tmp/continued", pid)) {
		g.Fatalf("after %s, the shell has run its next command", after)
	}
}

func TestProgramInheritsNothingFromCommands(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	h := newHeirs(t, 2)
	h.store = s
	g := h.next()
	spec := s.spec("exec sleep 1000")
	spec.User = "app"
	spec.Hooks = &Hooks{AfterStart: []Hook{
		{Argv: []string{"sh", "-c", leavesProcesses + "true"}},
		{Argv: []string{"sh", "-c", leavesProcesses + "wait"}, Timeout: 300 * time.Millisecond, IgnoreFailure: true},
	}}
	g.start(spec)
	pid := g.wait("c", Up).PID
	g.expectNothingInherited(pid, "hooks")

	hang, check := []string{"sh", "-c", hangsInPipeline}, spec
	check.Container = spec.Container.ForCommand("c", true)
	ctx, cancel := context.WithCancel(t.Context())
	go g.runExecProbe(ctx, &check, new(checkOutput), hang)
	g.waitForHang(pid)
	cancel()
	g.expectNothingInherited(pid, "a killed check")
	for i := range 8 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i*i)*time.Millisecond)
		if err := g.runExecProbe(ctx, &check, new(checkOutput), []string{"sh", "-c", leavesProcesses + "wait"}); err == nil {
			t.Error("a check that hangs has passed")
		}
		cancel()
		g.expectNothingInherited(pid, "a check that was killed during its start")
	}

	startExec := func(terminal *execstream.Terminal) execstream.Process {
		command, err := g.Exec(t.Context(), spec, execstream.Command{Argv: hang, Terminal: terminal})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(command.Close)
		g.waitForHang(pid)
		return command
	}
	terminals := []*execstream.Terminal{nil, {Columns: 80, Rows: 24}}
	for _, terminal := range terminals {
		startExec(terminal).Close()
		g.expectNothingInherited(pid, "a killed exec")
	}

	frozen := startExec(nil)
	g.mu.Lock()
	freezer := frozen.(*execSession).proc.family.Cgroup + "/cgroup.freeze"
	g.mu.Unlock()
	setFreezer := func(value string) {
		if err := os.WriteFile(freezer, []byte(value), 0); err != nil {
			t.Fatal(err)
		}
	}
	setFreezer("1")
	frozen.Signal(syscall.SIGKILL)
	frozen.Wait()
	setFreezer("0")
	g.expectNothingInherited(pid, "a kill while the reaper could not run")

	for _, terminal := range terminals {
		startExec(terminal)
	}
	go g.runExecProbe(t.Context(), &check, new(checkOutput), hang)
	g.waitForHang(pid)
	h.crash(g)
	h.next().expectNothingInherited(pid, "a crash of the agent")
}

func TestReaperDoesNotChangeTheResultOfACheck(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	for _, size := range []uint64{4 << 30, 2 << 30} { // with a reaper, and without
		limited := spec
		limited.Limits = map[string]Limit{"as": {size, size}, "data": {size / 8, size / 8}}
		if text, _ := g.execIn(limited, "ulimit -v", nil); text != fmt.Sprint(size>>10) {
			t.Errorf("with an address space of %d bytes, exec wrote %q", size, text)
		}
	}
	spec.Container, spec.Env = spec.Container.ForCommand("c", true), []string{"GOMEMLIMIT=invalid"}
	for script, want := range map[string]string{
		"exit 3":                               "sh exited with 3",
		"kill -SEGV $$":                        "sh ended by SIGSEGV",
		"kill -HUP 0":                          "sh ended by SIGHUP",
		"kill -KILL 0":                         "sh ended by SIGKILL",
		"! grep -q needle /proc/$PPID/cmdline": "<nil>",
		"test ! -e /proc/$$/fd/3 -a ! -e /proc/$$/fd/4": "<nil>",
		"test $GOMEMLIMIT$GOMAXPROCS$A0 = invalid":      "<nil>",
	} {
		if got := fmt.Sprint(g.runExecProbe(t.Context(), &spec, nil, []string{"sh", "-c", script})); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
	for program, want := range map[string]string{"nowhere": "not found in $PATH", "/etc/passwd": "permission denied"} {
		if _, err := g.Exec(t.Context(), spec, execstream.Command{Argv: []string{program}}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", program, err, want)
		}
		if text, code := typeInto(g.execWithTerminal(spec, program), ""); !strings.Contains(text, want) || code == 0 {
			t.Errorf("%s with a terminal: got %q and code %d, want %s", program, text, code, want)
		}
	}
}

func TestPrivateBinaryIsCopiedForTheReaper(t *testing.T) {
	path := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(path, []byte("#!/bin/sh\necho ran"), 0o700); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(path)
	if err == nil {
		file, err = makeExecutableForAll(file)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	cmd := exec.Command(descriptorPath(3))
	cmd.ExtraFiles = []*os.File{file}
	output, err := cmd.Output()
	if info, _ := file.Stat(); string(output) != "ran\n" || info.Mode() != 0o555 {
		t.Errorf("the copy has the mode %v, and wrote %q: %v", info.Mode(), output, err)
	}
}

package agent

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

func TestKey(t *testing.T) {
	for _, ref := range []tree.Ref{{Path: "shop/web/api", Epoch: 7}, {Path: "a@b", Epoch: 1<<64 - 1}} {
		if got, ok := ParseKey(Key(ref)); !ok || got != ref {
			t.Errorf("%v became %v, %v", ref, got, ok)
		}
	}
	for _, key := range []string{"", "@1", "shop", "shop@", "shop@-1", "shop@1x", "shop@18446744073709551616"} {
		if got, ok := ParseKey(key); ok {
			t.Errorf("%q became %v", key, got)
		}
	}
}

func TestExitOf(t *testing.T) {
	ref := tree.Ref{Path: "a", Epoch: 1}
	tests := []struct {
		in   Event
		want tree.ChildEvent
	}{
		{Event{Kind: runner.Exited, PID: 9}, tree.ChildEvent{Type: tree.EventExited, PID: 9, Reason: tree.ExitNormal, Detail: "exit code 0"}},
		{Event{Kind: runner.Exited, Code: 3}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 3, Detail: "exit code 3"}},
		{Event{Kind: runner.Exited, Code: 3, BeforeUp: true}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 3, Detail: "exit code 3, before it was up"}},
		{Event{Kind: runner.Exited, BeforeUp: true, Background: "it went away"}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitNormal, Background: true, Detail: "exit code 0: it went away"}},
		{Event{Kind: runner.Exited, Code: -1, Signal: "SIGSEGV"}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGSEGV", Detail: "killed by SIGSEGV"}},
		{Event{Kind: runner.Exited, Code: -1, Signal: "SIGKILL", Requested: true}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGKILL", Detail: "killed by SIGKILL, on request"}},
		{Event{Kind: runner.Exited, Code: -1, Err: "its exit status is lost"}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: -1, Detail: "its exit status is lost"}},
		{Event{Kind: runner.Exited, Unwell: health.Unhealthy("no answer", health.Critical)}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitTimeout, Detail: "unhealthy: no answer"}},
		{Event{Kind: runner.Exited, Code: -1, Signal: "SIGKILL", Unwell: health.Unhealthy("lost", health.Fatal)}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitTimeout, Signal: "SIGKILL", Detail: "unhealthy: lost", Fatal: true}},
		{Event{Kind: runner.Exited, Code: 3, Word: "fail", Because: "caf\xe9"}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 3, Detail: "exit code 3", Word: "fail", Because: "caf?"}},
		{Event{Kind: runner.Failed, Err: "no such program", BeforeUp: true}, tree.ChildEvent{Type: tree.EventCrashed, Detail: "no such program"}},
		{Event{Kind: runner.Failed, Err: "stopped before it was started", Requested: true}, tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Detail: "stopped before it was started"}},
	}
	for _, tt := range tests {
		tt.want.Path, tt.want.Epoch = "a", 1
		if got := exitEventOf(ref, tt.in); !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%v:\n got %+v\nwant %+v", tt.in, got, tt.want)
		}
	}
}

// TestExitSignals: exits are reported with the signal names that a tree file may use, and every
// signal that ends a process has one.
func TestExitSignals(t *testing.T) {
	known := make(map[string]bool)
	for _, name := range tree.ExitSignals() {
		known[name] = true
		if sig := unix.SignalNum(name); sig == 0 || unix.SignalName(sig) != name {
			t.Errorf("%s is told as %s", name, unix.SignalName(unix.SignalNum(name)))
		}
	}
	harmless := []unix.Signal{unix.SIGCHLD, unix.SIGCONT, unix.SIGSTOP, unix.SIGTSTP, unix.SIGTTIN, unix.SIGTTOU, unix.SIGURG, unix.SIGWINCH}
	for sig := unix.Signal(1); sig < 32; sig++ {
		ends := true
		for _, h := range harmless {
			ends = ends && sig != h
		}
		if known[unix.SignalName(sig)] != ends {
			t.Errorf("%s ends a process: %v, and may be named: %v", unix.SignalName(sig), ends, known[unix.SignalName(sig)])
		}
	}
}

func TestClip(t *testing.T) {
	for _, s := range []string{"", "short", "bad \xff\xfe", strings.Repeat("é", 400), strings.Repeat("a", 511) + "世界", strings.Repeat("\xf0", 5000)} {
		got := sanitizeText(s)
		if !utf8.ValidString(got) || len(got) > maxDetail+3 {
			t.Errorf("%.20q became %d bytes, valid %v", s, len(got), utf8.ValidString(got))
		}
		if len(s) < maxDetail && utf8.ValidString(s) && got != s {
			t.Errorf("%q became %q", s, got)
		}
	}
}

// TestLastLines: few lines, the last one in any case, as one.
func TestLastLines(t *testing.T) {
	long := strings.Repeat("a", 300)
	for tail, want := range map[string]string{
		"":                                   "",
		"\n\n":                               "",
		"cannot read config\n":               "cannot read config",
		"one\ntwo\n\n  three\r\nfour\n":      "two | three | four",
		"half a lin":                         "half a lin",
		"bad \xff\n":                         "bad ?",
		long + "\n" + long + "\nit is bad\n": long + " | it is bad",
		"at first\n" + long + long + "\n":    sanitizeText(long + long),
	} {
		if got := joinLastLines(tail); got != want {
			t.Errorf("%.40q became %q, want %q", tail, got, want)
		}
	}
}

func TestEnvironment(t *testing.T) {
	base := map[string]string{"A": "base", "B": "base", "SELFWARE_NODE": "forged"}
	o := &order{reason: "crash", attempt: 3, generation: 3, program: &tree.Program{Env: map[string]string{
		"B": "own", "C": "", "SELFWARE_EPOCH": "forged", "SELFWARE_FENCE": "forged", "SELFWARE_OTHER": "forged",
	}}}
	got := buildEnv(base, "n1", tree.Ref{Path: "shop/api", Epoch: 1 << 40}, o)
	want := []string{
		"A=base", "B=own", "C=", "SELFWARE_ATTEMPT=3", "SELFWARE_CHILD=shop/api",
		"SELFWARE_EPOCH=1099511627776", "SELFWARE_FENCE=00000003-0000010000000000", "SELFWARE_GENERATION=3", "SELFWARE_NODE=n1", "SELFWARE_START_REASON=crash",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// TestSpecOf fails if runnerSpecOf forgets a field of a program.
func TestSpecOf(t *testing.T) {
	umask := 0o27
	p := &tree.Program{
		Argv: []string{"api", "-v"}, EnvFile: "env", Dir: "/srv", User: "u", Group: "g", Umask: &umask,
		Limits:     map[string]tree.Limit{"nofile": {Soft: 10, Hard: -1}},
		NoNewPrivs: true, Capabilities: &tree.Only{List: []string{"chown"}}, Writes: &tree.Only{List: []string{"d"}},
		StopSignal: "SIGINT", Grace: time.Second, MinUptime: time.Minute, Notify: true,
		Probe:     &tree.Probe{TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Notify: true, Interval: 1, Timeout: 2, StartTimeout: 3, SuccessThreshold: 4},
		Readiness: &tree.Readiness{TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Interval: 1, Timeout: 2, FailureThreshold: 3, SuccessThreshold: 4},
		Liveness: &tree.Liveness{
			TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Heartbeat: 9, Interval: 1, Timeout: 2, FailureThreshold: 3, SuccessThreshold: 4,
			Severity: tree.SeverityFatal,
		},
		PIDFile: "pid", NotifySocket: "path",
	}
	secrets := runner.Secrets{Env: []string{"C=d"}}
	want := runner.Spec{
		Key: "shop/api@5", Name: "shop/api", Argv: p.Argv, Env: []string{"A=b"}, EnvFile: "env", Dir: "/srv", Secrets: secrets,
		User: "u", Group: "g", Umask: &umask, Limits: map[string]runner.Limit{"nofile": {Soft: 10, Hard: 1<<64 - 1}},
		NoNewPrivs: true, Capabilities: &tree.Only{List: []string{"chown"}}, Writes: &tree.Only{List: []string{"d"}},
		StopSignal: "SIGINT", Grace: time.Second, MinUptime: time.Minute, Exclusive: true, LeaseOnly: true, Notify: true, Tail: true, IsWake: true, Paused: true,
		Probe:     &runner.Probe{TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Notify: true, Interval: 1, Timeout: 2, StartTimeout: 3, SuccessThreshold: 4},
		Readiness: &runner.Readiness{TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Interval: 1, Timeout: 2, FailureThreshold: 3, SuccessThreshold: 4},
		Liveness: &runner.Liveness{
			TCP: "t", HTTP: "h", GRPC: "g", Exec: []string{"e"}, Heartbeat: 9, Interval: 1, Timeout: 2, FailureThreshold: 3, SuccessThreshold: 4,
			Severity: health.Fatal,
		},
		PIDFile: "pid", NotifySocket: "path",
	}
	p.Log, want.Log.Epoch, want.Log.To = &tree.Log{To: "none"}, 5, "none"
	p.MoreEnvFiles, p.EnvInherit, p.Resources = []string{"-more"}, []string{"LC_ALL"}, &tree.Resources{Memory: 1, Required: true}
	want.MoreEnvFiles, want.EnvInherit, want.Resources = p.MoreEnvFiles, p.EnvInherit, &runner.Resources{Memory: 1, Required: true}
	want.Hooks = giveHooks(p)
	want.Memo, want.Folders = "m", &claim.Folders{Files: "/files"}
	want.Writers = map[string][]claim.Writer{"shop/data": nil}
	p.SignalsFirst, want.SignalsFirst = true, true
	p.ComposeEnv, want.ComposeEnv = true, true
	p.EitherEnvFormat, want.EitherEnvFormat = true, true
	p.Container, want.Container = &tree.Container{HostNetwork: true}, &oci.Container{HostNetwork: true}
	p.Ports, want.ProxyPorts = []tree.Port{{Protocol: tree.ProtocolBoth}, {Proxy: true}}, []int{2}
	listens := []sockets.Port{{Network: "tcp", Number: 1}, {Network: "udp", Number: 1}, {Network: "tcp", Number: 2}}
	p.Probe.Delay, want.Probe.Delay, want.Probe.DelayPorts = 5, 5, listens
	want.Ports = listens
	got := runnerSpecOf(Launch{Path: "shop/api", Epoch: 5, Program: p, Listens: listens, Env: []string{"A=b"}, Secrets: secrets, Exclusive: true, LeaseOnly: true, Paused: true, Tail: true, IsWake: true, Memo: "m", Folders: want.Folders, writers: want.Writers})
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	got.Probe.Listens = runnerSpecOf(Launch{Program: new(tree.Program), Listens: []sockets.Port{{}}}).Probe.Listens // in place of a probe
	for _, v := range []any{got, *got.Probe, *got.Readiness, *got.Liveness} {
		for _, f := range reflect.VisibleFields(reflect.TypeOf(v)) {
			if f.IsExported() && reflect.ValueOf(v).FieldByIndex(f.Index).IsZero() {
				t.Errorf("%T.%s is not set", v, f.Name)
			}
		}
	}
}

// nobody is an empty table of processes.
type nobody struct{ adapter }

func (nobody) Live() []link.Life { return nil }

func TestConfigValidate(t *testing.T) {
	good := func() Config {
		return Config{
			Node: link.Node{ID: "i", Name: "n"}, Runner: nobody{},
			Dial: func(context.Context) (link.Link, error) { return nil, nil },
		}
	}
	if _, err := New(good()); err != nil {
		t.Error(err)
	}
	for name, spoil := range map[string]func(*Config){
		"no id":     func(c *Config) { c.Node.ID = "" },
		"no name":   func(c *Config) { c.Node.Name = "" },
		"no runner": func(c *Config) { c.Runner = nil },
		"no dial":   func(c *Config) { c.Dial = nil },
		"backwards": func(c *Config) { c.Silence = -1 },
	} {
		c := good()
		spoil(&c)
		if _, err := New(c); err == nil || !strings.HasPrefix(err.Error(), "cannot use agent config: ") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

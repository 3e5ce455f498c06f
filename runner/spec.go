package runner

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
)

// Defaults for zero values in Spec and Probe.
const (
	DefaultGrace         = 10 * time.Second
	DefaultProbeInterval = 250 * time.Millisecond
	DefaultProbeTimeout  = time.Second
	DefaultStartTimeout  = 60 * time.Second

	DefaultReadinessInterval = time.Second
)

// Spec says what to run, for one process of a child.
type Spec struct {
	Key     string   // unique among the processes that have not ended; chosen by the caller
	Name    string   // slash-separated path of the child, and of its log folder
	Argv    []string // the program and its arguments; no shell
	Env     []string // KEY=VALUE; overrides EnvFile and the base environment
	EnvFile string   // file of KEY=VALUE lines, relative to Dir; "" = none
	Dir     string   // working directory; "" = the node's own

	MoreEnvFiles []string   `json:",omitempty"` // read after EnvFile; with "-" before its path, any of them may be missing
	EnvInherit   []string   `json:",omitempty"` // names of further variables of the node that it gets
	Resources    *Resources `json:",omitempty"` // limits of all its processes together; nil = none

	User   string           // name or number; "" = the node's own
	Group  string           // name or number; "" = the primary group of User
	Umask  *int             // nil = the node's own
	Limits map[string]Limit // by name as in ulimit(1): nofile, core, nproc, as, ...
	Sandbox
	Secrets Secrets `json:"-"`

	// Log says what becomes of its output. A hook has the Name and the Log of its child, with Log.Source set.
	Log logs.Config `json:",omitzero"`

	StopSignal string        // "SIGTERM" if ""
	Grace      time.Duration // from StopSignal to SIGKILL; 0 = DefaultGrace

	PIDFile      string // names the main process of a program that goes into the background; relative to Dir
	NotifySocket string // "path" or "abstract", which implies Notify; "" = as the command seems to need

	// Memo is kept with the process, for the caller of the next runner.
	Memo string `json:",omitempty"`

	Exclusive bool // runs only until the moment that Hold names
	Notify    bool // gets a NOTIFY_SOCKET, also if neither Probe nor Liveness needs one
	Tail      bool // its last event has the end of its output, unless Stop or Kill was called

	MinUptime time.Duration // the child is up after this long; 0 = as soon as exec has succeeded
	Probe     *Probe        // if set, it must pass too before the child is up
	Readiness *Readiness    // if set, it is checked after those, and must pass as well before the child is up
	Liveness  *Liveness     // if set, the child is stopped when its start is over and it is unhealthy

	Hooks *Hooks `json:",omitempty"` // nil = none

	privilegedFor account // of a privileged hook: the user of its child
}

// Probe asks a starting child whether it is ready. Exactly one of TCP, HTTP, GRPC, Exec
// and Notify is set. It is asked until it has passed, and never after that.
type Probe struct {
	TCP  string   // host:port that accepts a connection
	HTTP string   // URL that answers a GET with status 200 to 399; redirects are not followed
	GRPC string   // host:port or host:port/service, whose gRPC health service says SERVING
	Exec []string // program that exits with 0, run with the child's environment, folder and user

	// Listens, in place of all of them, waits until there is a listener on each of these ports of localhost.
	Listens []sockets.Port `json:",omitempty"`

	// Notify waits until the child says READY=1, as to systemd (sd_notify(3)). It may put off its
	// StartTimeout with EXTEND_TIMEOUT_USEC.
	Notify bool

	Interval     time.Duration // between two attempts; 0 = DefaultProbeInterval
	Timeout      time.Duration // of one attempt; 0 = DefaultProbeTimeout
	StartTimeout time.Duration // until it has passed, then the child is killed; 0 = DefaultStartTimeout

	SuccessThreshold int // passes in a row that count as one; 0 = 1
}

// Readiness asks a child whose start is over whether it can do its work, until it ends. Exactly one
// of the first four fields is set; they mean the same as in a Probe. The child is up when it passes
// for the first time, however late. Later results are shown by Live and in the log, and have no
// other effect.
type Readiness struct {
	TCP, HTTP, GRPC string
	Exec            []string

	Interval, Timeout                  time.Duration // 0 = DefaultReadinessInterval, DefaultProbeTimeout
	FailureThreshold, SuccessThreshold int           // in a row; 0 = 3 and 1
}

// Liveness asks a child whose start is over whether it is still healthy, until it ends. Exactly one
// of TCP, HTTP, GRPC, Exec and Heartbeat is set; the first four mean the same as in a Probe. A
// child that is Unhealthy is stopped as by Stop, and its Exited has the reason. With severity
// Warning it is only logged.
type Liveness struct {
	TCP, HTTP, GRPC string
	Exec            []string

	// Heartbeat is how often the child must say WATCHDOG=1, as to systemd. It is Unhealthy when
	// twice that time has passed since the last one. The child finds the interval in WATCHDOG_USEC.
	Heartbeat time.Duration

	// Zero values stand for the defaults of package health. With Heartbeat, only Severity counts.
	Interval, Timeout                  time.Duration
	FailureThreshold, SuccessThreshold int
	Severity                           health.Severity // "" = Critical
}

// EventKind says what an Event reports.
type EventKind int

// The events of a process are Spawned, Up and then Exited or Failed. Spawned and Up are missing if
// it ends earlier. After Exited or Failed its key is free. Asked may come once at any time before
// that, and again from each runner that takes the process over.
const (
	Spawned   EventKind = iota + 1 // exec succeeded
	Up                             // MinUptime passed, and so did the probe and then Readiness, if there are any
	Asked                          // the child asks to be moved; Word says so
	Exited                         // the process ended, and the rest of its group is killed
	Failed                         // it could not be started, or was killed because it was not ready in time
	Found                          // something is there now for want of which an earlier process, that of Key, was Unfit
	NewMain                        // it is up, and PID is its main process from now on
	Changed                        // some of its WatchFiles have; Because names them. It is repeated until ReloadFiles or Stop is called
	Preparing                      // its before_start has begun to run
	Silent                         // it should be restarted: its WATCHDOG_PID may be why no heartbeat has come
)

// String returns the kind in lower case.
func (k EventKind) String() string {
	switch k {
	case Spawned:
		return "spawned"
	case Up:
		return "up"
	case Asked:
		return "asked"
	case Exited:
		return "exited"
	case Failed:
		return "failed"
	case Found:
		return "found"
	case NewMain:
		return "new main"
	case Changed:
		return "changed"
	case Preparing:
		return "preparing"
	case Silent:
		return "silent"
	}
	return fmt.Sprintf("kind(%d)", int(k))
}

// Event says what happened to one process.
type Event struct {
	Key       string
	Kind      EventKind
	PID       int // 0 if it was never forked
	At        time.Time
	Code      int    // Exited: exit code, or -1 if a signal ended it
	Signal    string // Exited: such as "SIGKILL", "" if it exited by itself
	Requested bool   // Stop or Kill was called
	Err       string // Failed: why, in words. Exited: the same, if more is known than Code and Signal
	// Background, of Exited with code 0: it went into the background, and how it stays in the foreground.
	Background string
	// Remark, of Exited, is what else people should know about its end, such as who outlasted the grace.
	Remark   string
	BeforeUp bool // Exited, Failed: Up was never reported
	Fenced   bool // Exited, Failed: it is exclusive, and the moment that Hold named was over
	Unfit    bool // Failed: it was not started, because this node lacks what it needs; it is not to blame
	// Unenforced, with Unfit: what it lacks is a way to enforce Resources that are required.
	Unenforced bool
	// OutOfMemory, of Exited: that is why the kernel killed it. AtLimit: the limit was its own.
	OutOfMemory, AtLimit bool
	// Unwell, of Exited: it was stopped because Liveness found this. Otherwise it is Healthy.
	Unwell health.HealthStatus
	// Word, of Exited and Asked, is the last exit request of the child (X_SELFWARE=): finish, fail,
	// move or escalate; "" = none. Because is its reason, at most 256 bytes of UTF-8.
	Word, Because string
	// Tail is the end of what it wrote to stderr or, if that is nothing, to stdout; see Spec.Tail.
	Tail string
	// Hooks says how before_stop and after_stop have failed; "" if they have not.
	Hooks string
}

// String prints the event in one line.
func (e Event) String() string {
	s := fmt.Sprintf("%s %s pid=%d", e.Key, e.Kind, e.PID)
	if e.Kind == Exited {
		s += fmt.Sprintf(" code=%d signal=%q", e.Code, e.Signal)
	}
	if e.Requested {
		s += " requested"
	}
	if e.Err != "" {
		s += ": " + e.Err
	}
	if !e.Unwell.IsHealthy() {
		s += ": " + e.Unwell.String()
	}
	return s
}

// Process is a process that has not ended.
type Process struct {
	Key, Name string
	Memo      string    // of its Spec
	PID       int       // 0 while it waits to be forked
	StartTime uint64    // kernel clock ticks since boot, field 22 of /proc/PID/stat
	Since     time.Time // when it was forked
	Up        bool      // Up was reported
	Stopping  bool      // by Stop or Kill, or because it is unhealthy
	KillAt    time.Time // Stopping: when its grace is over
	Status    string    // its last STATUS= and ERRNO=, and whether it is reloading; "" = none of these
	// Unenforced says which of its Resources are not enforced, and why; "" = all are.
	Unenforced string
	// Unready is why it is not ready; "" = it is, or has no readiness check.
	Unready string
	// ReadyUntil is when it stopped being ready; zero if it is, or never was.
	ReadyUntil time.Time
	// Health is the last result of its liveness check, as package health names it; "" = it has
	// none, or its start is not over. Severity belongs to Unhealthy, Reason to all that is not
	// Healthy.
	Health, Severity, Reason string
	// Hooks says which hook runs, and why the last reload has failed.
	Hooks string
}

// check returns the first fault of s that shows without looking at the system.
func (s *Spec) check() error {
	if len(s.Argv) == 0 || s.Argv[0] == "" {
		return errors.New("cannot start: no command is given")
	}
	if err := logs.CheckName(s.Name); err != nil {
		return fmt.Errorf("cannot start %q: %v", s.Argv[0], err)
	}
	if _, err := parseSignal(s.StopSignal); err != nil {
		return fmt.Errorf("cannot start %q: %v", s.Argv[0], err)
	}
	if s.Grace < 0 || s.MinUptime < 0 {
		return fmt.Errorf("cannot start %q: grace and min_uptime must not be negative", s.Argv[0])
	}
	if s.Umask != nil && (*s.Umask < 0 || *s.Umask > 0o777) {
		return fmt.Errorf("cannot start %q: umask %#o is not within 0 and 0777", s.Argv[0], *s.Umask)
	}
	err := s.Probe.check()
	if err == nil {
		err = s.Readiness.check()
	}
	if err == nil {
		err = s.Liveness.check()
	}
	if err != nil {
		return fmt.Errorf("cannot start %q: %v", s.Argv[0], err)
	}
	return nil
}

func (p *Probe) check() error {
	if p == nil {
		return nil
	}
	return target{p.TCP, p.HTTP, p.GRPC, p.Exec}.check("a probe", "notify", p.Notify || len(p.Listens) > 0)
}

// parseSignal reads "SIGTERM", "TERM" or "" (SIGTERM).
func parseSignal(name string) (syscall.Signal, error) {
	if name == "" {
		return syscall.SIGTERM, nil
	}
	for _, try := range []string{name, "SIG" + name} {
		if sig := wire.SignalNumber(try); sig != 0 {
			return sig, nil
		}
	}
	return 0, fmt.Errorf("stop signal %q is not known", name)
}

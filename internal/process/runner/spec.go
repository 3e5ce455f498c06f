package runner

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/nodereport"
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
//
// A note stores it under Go's field names, which a runner of another version matches without regard to case. So Spec can
// use a type of package tree only if that type's JSON differs by case alone. Probe, Readiness, Liveness, Resources, Hook and
// logs.Settings have fields of two words, which tree joins with an underscore. Limit writes Unlimited as a number that
// does not fit into tree.Limit.
type Spec struct {
	Key     string   // unique among the processes that have not ended; chosen by the caller
	Name    string   // slash-separated path of the child, and of its log folder
	Argv    []string // the program and its arguments; no shell
	Env     []string // KEY=VALUE; overrides EnvFile and the base environment
	EnvFile string   // file of KEY=VALUE lines, relative to Dir; "" = none
	Dir     string   // working directory; "" = the node's own

	MoreEnvFiles []string   `json:",omitempty"` // read after EnvFile; a "-" before a path makes that file optional
	ComposeEnv   bool       `json:",omitempty"` // the env files have the syntax of Docker Compose
	EnvInherit   []string   `json:",omitempty"` // names of further variables to copy from the node's environment
	Resources    *Resources `json:",omitempty"` // limits for all its processes together; nil = none

	// EitherEnvFormat says that the format of the env files is not known. The start is refused if a value depends on it.
	EitherEnvFormat bool `json:",omitempty"`
	// followsStart is set for a check, a hook or a command of a child that has started. If an env file has been edited since,
	// EitherEnvFormat must not make them fail, so they take the first format that can read it.
	followsStart bool

	User   string           // name or number; "" = the node's own
	Group  string           // name or number; "" = the primary group of User
	Umask  *int             // nil = the node's own
	Limits map[string]Limit // by name as in ulimit(1): nofile, core, nproc, as, ...
	Sandbox
	Secrets Secrets `json:"-"`

	// Folders are the shipped files and the volumes of the child; nil = none. The start waits for them.
	Folders *claim.Folders `json:",omitempty"`
	// Writers has the writers of the child's shared volumes, by the full name of each volume.
	Writers map[string][]claim.Writer `json:"-"`

	// Container is set if the program runs from the image in Folders. Argv may then be empty.
	Container *oci.Container `json:",omitempty"`

	// Log says where the output goes. A hook has the Name and the Log of its child, with Log.Source set.
	Log logs.Config `json:",omitzero"`

	StopSignal string        // "SIGTERM" if ""
	Grace      time.Duration // from StopSignal to SIGKILL; 0 = DefaultGrace
	// SignalsFirst sends StopSignal only to the main process, instead of its process group.
	SignalsFirst bool `json:",omitempty"`

	PIDFile      string // names the main process of a program that goes into the background; relative to Dir
	NotifySocket string // "path" or "abstract", either of which implies Notify; "" = guessed from the command

	// Memo is stored with the process, for the caller of the next runner.
	Memo string `json:",omitempty"`

	Exclusive bool // runs only until the deadline set by Hold
	LeaseOnly bool // with Exclusive: other containers may still connect to it directly
	Notify    bool // gets a NOTIFY_SOCKET even if neither Probe nor Liveness needs one
	Tail      bool // its last event has the last bytes of its output, unless Stop or Kill was called

	MinUptime time.Duration // the child is up after this long; 0 = as soon as exec has succeeded
	Probe     *Probe        // if set, it must pass too before the child is up
	Readiness *Readiness    // if set, it is checked after MinUptime and Probe, and must also pass before the child is up
	Liveness  *Liveness     // if set, it is checked once the start is complete, and an unhealthy child is stopped
	Paused    bool          `json:"-"` // neither Probe nor Liveness ends the child, until SetPaused changes this

	// IsWake is true if a client waits for this start. Its health checks are then repeated quickly until they have passed.
	IsWake bool `json:"-"`

	// Ports are the ports that the node has given to the child.
	Ports []sockets.Port `json:",omitempty"`
	// ProxyPorts are the ports on which the child expects a header of the PROXY protocol. TCP, HTTP and
	// gRPC checks send that header when they connect to one of them.
	ProxyPorts []int `json:",omitempty"`

	Hooks *Hooks `json:",omitempty"` // nil = none

	privilegedFor account // for a privileged hook: the user of its child
}

// Probe is the startup check of a child. Exactly one of TCP, HTTP, GRPC, Exec and Notify is set. The
// check is repeated until it has passed, and never runs after that.
type Probe struct {
	TCP  string   // host:port that accepts a connection
	HTTP string   // URL that answers a GET with status 200 to 399; redirects are not followed
	GRPC string   // host:port or host:port/service, whose gRPC health service says SERVING
	Exec []string // program that exits with 0, run with the child's environment, folder and user

	// Listens is an alternative to the other kinds of check. It waits until each of these ports of
	// localhost has a listener.
	Listens []sockets.Port `json:",omitempty"`

	// Notify waits until the child sends READY=1, as it would to systemd (sd_notify(3)). The child can
	// extend its StartTimeout with EXTEND_TIMEOUT_USEC.
	Notify bool

	Interval     time.Duration // between two attempts; 0 = DefaultProbeInterval
	Timeout      time.Duration // of one attempt; 0 = DefaultProbeTimeout
	StartTimeout time.Duration // if the check has not passed by then, the child is killed; 0 = DefaultStartTimeout

	SuccessThreshold int // how many attempts in a row must pass; 0 = 1

	// Delay is the time from the fork to the first attempt. It ends early when one of DelayPorts has a listener. For a
	// container with a network of its own and without DelayPorts, any TCP port counts that is not on loopback.
	Delay      time.Duration  `json:",omitempty"`
	DelayPorts []sockets.Port `json:",omitempty"`
}

// Readiness checks whether a child can do its work, from the end of its start until it exits. Exactly
// one of the first four fields is set; they mean the same as in a Probe. The child is up when the check
// passes for the first time, however late that is. Later results appear in Live, and each change between
// ready and not ready is a ReadinessChanged event.
type Readiness struct {
	TCP, HTTP, GRPC string
	Exec            []string

	Interval, Timeout                  time.Duration // 0 = DefaultReadinessInterval, DefaultProbeTimeout
	FailureThreshold, SuccessThreshold int           // in a row; 0 = 3 and 1
}

// Liveness checks whether a child is still healthy, from the end of its start until it exits. Exactly
// one of TCP, HTTP, GRPC, Exec and Heartbeat is set; the first four mean the same as in a Probe. An
// Unhealthy child is stopped as by Stop, and its Exited event has the reason. With severity Warning the
// failure is only logged.
type Liveness struct {
	TCP, HTTP, GRPC string
	Exec            []string

	// Heartbeat is how often the child must send WATCHDOG=1, as it would to systemd. The child is
	// Unhealthy when twice that time has passed since its last heartbeat. It finds the interval in
	// WATCHDOG_USEC.
	Heartbeat time.Duration

	// Zero values stand for the defaults of package health. With Heartbeat, only Severity counts.
	Interval, Timeout                  time.Duration
	FailureThreshold, SuccessThreshold int
	Severity                           health.Severity // "" = Critical
}

// EventKind says what an Event reports.
type EventKind int

// The events of a process are Spawned, Up, and then Exited or Failed. Spawned and Up are missing if the
// process ends earlier. After Exited or Failed its key is free. Asked can come once at any time before
// that, and again from each runner that takes the process over.
const (
	Spawned          EventKind = iota + 1 // exec succeeded
	Up                                    // MinUptime passed, and so did the probe and then Readiness, if there are any
	Asked                                 // the child asks to be moved; Word is "move"
	Exited                                // the process exited, and the rest of its group has been killed
	Failed                                // it could not be started, or was killed because it was not ready in time
	Found                                 // the earlier process of Key was Unfit, and what it lacked is there now
	NewMain                               // the child is up, and PID is its main process from now on
	Changed                               // some of its WatchFiles changed; Because names them. Repeated until ReloadFiles or Stop is called
	Preparing                             // its before_start has begun to run
	Silent                                // it should be restarted, because its WATCHDOG_PID may be why no heartbeat has arrived
	ReadinessChanged                      // the child is not ready because of Err, or is ready again if Err is empty; it is up, unless Unwell says why it is being stopped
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
	case ReadinessChanged:
		return "readiness changed"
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
	Err       string // Failed: the reason. Exited: the reason, if more is known than Code and Signal
	// Background is set on Exited with code 0 if the program went into the background. It says how to
	// keep the program in the foreground.
	Background string
	// Remark has further details about an Exited, such as which processes outlasted the grace period.
	Remark   string
	BeforeUp bool // Exited, Failed: Up was never reported
	Fenced   bool // Exited, Failed: the child is exclusive, and the deadline set by Hold had passed
	Unfit    bool // Failed: the child is not to blame; it was not started because this node lacks something it needs
	// Unenforced is set with Unfit if the node cannot enforce Resources that are required.
	Unenforced bool
	// OutOfMemory is set on Exited if the kernel killed the child for lack of memory. AtLimit is set too
	// if the child had reached its own limit.
	OutOfMemory, AtLimit bool
	// Unwell is the result of Liveness for which an Exited child was stopped. Otherwise it is Healthy.
	Unwell health.HealthStatus
	// Word is the child's last exit request (X_SELFWARE=) on Exited and Asked: finish, fail, move or
	// escalate; "" = none. Because is the reason that the child gave, at most 256 bytes of UTF-8.
	Word, Because string
	// Tail is the last output on stderr or, if there was none, on stdout; see Spec.Tail.
	Tail string
	// Hooks says how before_stop and after_stop failed; "" if they did not.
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
	Memo      string    // from its Spec
	PID       int       // 0 while it waits to be forked
	StartTime uint64    // kernel clock ticks since boot, field 22 of /proc/PID/stat
	Since     time.Time // when it was forked
	Up        bool      // Up was reported
	Stopping  bool      // by Stop or Kill, or because it is unhealthy
	KillAt    time.Time // if Stopping: when its grace period ends
	Status    string    // its last STATUS= and ERRNO=, and whether it is reloading; "" = none of these
	// ChildFacts reaches other nodes, and can become a problem. The runner leaves the facts about ports empty.
	nodereport.ChildFacts
	// Health is the last result of the liveness check, as package health names it; "" if there is no
	// such check, or the start is not complete. Severity is set for Unhealthy, and Reason for every
	// result except Healthy.
	Health, Severity, Reason string
	// Hooks says which hook is running, and why the last reload failed.
	Hooks string
	// WaitingSince is when the wait for its Folders began, if Waiting is set.
	WaitingSince time.Time
	// StartupFailure is set if the start has waited some seconds for its startup check, or for the process to listen on a
	// port. It says why the check fails, or where the process listens instead.
	StartupFailure string
}

// validate returns the first problem in s that can be found without looking at the system.
func (s *Spec) validate() error {
	if s.Container == nil && (len(s.Argv) == 0 || s.Argv[0] == "") {
		return errors.New("cannot start: no command is given")
	}
	if err := logs.CheckName(s.Name); err != nil {
		return fmt.Errorf("cannot start %q: %v", s.commandName(), err)
	}
	if _, err := parseSignal(s.StopSignal); err != nil {
		return fmt.Errorf("cannot start %q: %v", s.commandName(), err)
	}
	if s.Grace < 0 || s.MinUptime < 0 {
		return fmt.Errorf("cannot start %q: grace and min_uptime must not be negative", s.commandName())
	}
	if s.Umask != nil && (*s.Umask < 0 || *s.Umask > 0o777) {
		return fmt.Errorf("cannot start %q: umask %#o is not within 0 and 0777", s.commandName(), *s.Umask)
	}
	err := s.Probe.validate()
	if err == nil {
		err = s.Readiness.validate()
	}
	if err == nil {
		err = s.Liveness.validate()
	}
	if err != nil {
		return fmt.Errorf("cannot start %q: %v", s.commandName(), err)
	}
	return nil
}

// commandName returns the name of the program for messages. For a container it may be only in the image, and then
// the name of the child is used.
func (s *Spec) commandName() string {
	if len(s.Argv) == 0 {
		return s.Name
	}
	return nameInFile(s.Argv[0])
}

func (p *Probe) validate() error {
	if p == nil {
		return nil
	}
	return checkTarget{p.TCP, p.HTTP, p.GRPC, p.Exec}.validate("a probe", "notify", p.Notify || len(p.Listens) > 0)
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

package tree

import "time"

// Only is a list of all that is allowed; it may be empty.
type Only struct {
	List []string `json:"list,omitempty"`
}

// Program is the process of a worker, or the function that runs instead of one. The agent reads
// it. Package supervisor only passes it on, compares it, and reads Func.
type Program struct {
	// Argv is the command, without a shell; empty for a function.
	Argv []string `json:"argv"`
	// Func is the name of a function that the program of an embedded node has registered. Of the
	// other fields, a function can have only Env, Grace, MinUptime, a Probe with Notify, and a
	// Liveness with Heartbeat.
	Func    string            `json:"func,omitempty"`
	Env     map[string]string `json:"env,omitempty"`
	EnvFile string            `json:"env_file,omitempty"`
	Dir     string            `json:"dir,omitempty"`
	User    string            `json:"user,omitempty"`
	Group   string            `json:"group,omitempty"`
	// MoreEnvFiles are read after EnvFile. With "-" before its path, any of them may be missing.
	MoreEnvFiles []string `json:"more_env_files,omitempty" level:"1" key:"env_file: [a, b]"`
	// EnvInherit names variables of the node that the process gets, beside those that all get.
	EnvInherit []string `json:"env_inherit,omitempty" level:"1"`
	// Resources limit all its processes together; nil: nothing does.
	Resources *Resources `json:"resources,omitempty" level:"1" key:"limits"`
	// Umask is the octal permission bits; nil keeps that of the node.
	Umask *int `json:"umask,omitempty"`
	// NoNewPrivs keeps setuid bits from giving the process more rights than its user has.
	NoNewPrivs bool `json:"no_new_privs,omitempty" level:"1"`
	// Capabilities are all that it has; nil: those of its user.
	Capabilities *Only `json:"capabilities,omitempty" level:"1"`
	// Writes are the files and folders in which it may change something; nil: where its user may.
	Writes *Only `json:"writes,omitempty" level:"1"`
	// Secrets are files that it finds in CREDENTIALS_DIRECTORY, by name, and SecretEnv are variables.
	// Both have the name of a secret for each.
	Secrets   map[string]string `json:"secrets,omitempty" level:"1"`
	SecretEnv map[string]string `json:"secret_env,omitempty" level:"1"`
	// OnSecret is the signal that says that Secrets have new values; if it is empty, the process
	// restarts.
	OnSecret string `json:"on_secret,omitempty" level:"1"`
	// SecretVersion is the newest of the secrets that a new value restarts it for. Only a Shape sets
	// it; it is 0 in a Spec.
	SecretVersion uint64 `json:"secret_version,omitempty" level:"1"`
	// JobRun is the number of the run of a job. Only an Order has it; it is 0 in a Spec.
	JobRun int `json:"job_run,omitempty" level:"1"`
	// Log says where its output goes; nil: into the files of its node.
	Log *Log `json:"log,omitempty" level:"1"`
	// Ports are where it takes connections. Uses has variables, and for each the address that is its value: the
	// path of a child, with ":" and the name of a port or without.
	Ports []Port            `json:"ports,omitempty" level:"1"`
	Uses  map[string]string `json:"uses,omitempty" level:"1"`
	// Notify gives the process a NOTIFY_SOCKET, even if neither Probe nor Liveness needs one.
	Notify bool             `json:"notify,omitempty"`
	Limits map[string]Limit `json:"limits,omitempty"`
	// StopSignal is SIGTERM if empty; Grace is 10 s if 0.
	StopSignal string        `json:"stop_signal,omitempty"`
	Grace      time.Duration `json:"grace,omitempty"`
	// PIDFile is where a program that goes into the background writes the pid of its main process.
	PIDFile string `json:"pid_file,omitempty" level:"1"`
	// NotifySocket is the kind of NOTIFY_SOCKET: "path" or "abstract". If it is empty, the node chooses.
	NotifySocket string `json:"notify_socket,omitempty" level:"1"`
	// MinUptime confirms the start once the process has run for this long; 0 confirms it as soon
	// as the process runs. If there is a Probe, that confirms the start instead.
	MinUptime time.Duration `json:"min_uptime,omitempty"`
	Probe     *Probe        `json:"probe,omitempty"`
	// Readiness is checked from then on until the process ends. The child is up when this check
	// has passed for the first time; there is no time limit for that. Later results are only
	// shown.
	Readiness *Readiness `json:"readiness,omitempty"`
	// Liveness checks the process once its start is confirmed, whether it is ready or not.
	Liveness *Liveness `json:"liveness,omitempty"`
	// These hooks run at four points of each run, the commands of each in order.
	BeforeStart []Hook `json:"before_start,omitempty" level:"1"`
	AfterStart  []Hook `json:"after_start,omitempty" level:"1"`
	BeforeStop  []Hook `json:"before_stop,omitempty" level:"1"`
	AfterStop   []Hook `json:"after_stop,omitempty" level:"1"`
	// Reload is nil if the program cannot reload.
	Reload *Reload `json:"reload,omitempty" level:"1"`
	// WatchFiles are files, folders and patterns. UpdatePolicy.How says what follows when they change.
	WatchFiles []string `json:"watch_files,omitempty" level:"1"`
}

// EnvFiles returns all its files with variables, in the order in which they are read.
func (p *Program) EnvFiles() []string {
	if p.EnvFile == "" {
		return p.MoreEnvFiles
	}
	return append([]string{p.EnvFile}, p.MoreEnvFiles...)
}

// Limit is one ulimit; Unlimited is -1.
type Limit struct {
	Soft int64 `json:"soft"`
	Hard int64 `json:"hard"`
}

// Probe confirms a start: exactly one of TCP (host:port), HTTP (URL), GRPC
// (host:port, or host:port/service), Exec (argv) and Notify (the program says READY=1,
// as to systemd).
type Probe struct {
	TCP          string        `json:"tcp,omitempty"`
	HTTP         string        `json:"http,omitempty"`
	GRPC         string        `json:"grpc,omitempty"`
	Exec         []string      `json:"exec,omitempty"`
	Notify       bool          `json:"notify,omitempty"`
	Interval     time.Duration `json:"interval,omitempty"`
	Timeout      time.Duration `json:"timeout,omitempty"`
	StartTimeout time.Duration `json:"start_timeout,omitempty"`
	// SuccessThreshold is how many successes in a row confirm the start; 0 means 1. StartTimeout
	// limits the failures.
	SuccessThreshold int `json:"success_threshold,omitempty"`
}

// Severity says what follows when a running worker is unhealthy.
type Severity string

const (
	// SeverityWarning: the node reports it, and nothing else happens.
	SeverityWarning Severity = "warning"
	// SeverityCritical: it counts as a crash, as if the process had ended by itself.
	SeverityCritical Severity = "critical"
	// SeverityFatal: the supervisor gives up at once, whatever its budget.
	SeverityFatal Severity = "fatal"
)

// Readiness checks whether a started worker can do its work. It has exactly one of TCP, HTTP,
// GRPC and Exec, as in a Probe.
type Readiness struct {
	TCP              string        `json:"tcp,omitempty"`
	HTTP             string        `json:"http,omitempty"`
	GRPC             string        `json:"grpc,omitempty"`
	Exec             []string      `json:"exec,omitempty"`
	Interval         time.Duration `json:"interval,omitempty"`
	Timeout          time.Duration `json:"timeout,omitempty"`
	FailureThreshold int           `json:"failure_threshold,omitempty"`
	SuccessThreshold int           `json:"success_threshold,omitempty"`
}

// Liveness checks whether a running worker is still healthy. It has exactly one of TCP, HTTP,
// GRPC and Exec, as in a Probe, and Heartbeat (the program sends WATCHDOG=1 this often, as to
// systemd; if none comes for twice as long, it is unhealthy).
type Liveness struct {
	TCP              string        `json:"tcp,omitempty"`
	HTTP             string        `json:"http,omitempty"`
	GRPC             string        `json:"grpc,omitempty"`
	Exec             []string      `json:"exec,omitempty"`
	Heartbeat        time.Duration `json:"heartbeat,omitempty"`
	Interval         time.Duration `json:"interval,omitempty"`
	Timeout          time.Duration `json:"timeout,omitempty"`
	FailureThreshold int           `json:"failure_threshold,omitempty"`
	SuccessThreshold int           `json:"success_threshold,omitempty"`
	Severity         Severity      `json:"severity,omitempty"`
}

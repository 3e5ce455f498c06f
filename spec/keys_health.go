package spec

import (
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Defaults of a probe that Parse fills in.
const (
	defaultProbeInterval = 250 * time.Millisecond
	defaultProbeTimeout  = time.Second
	defaultStartTimeout  = 60 * time.Second
)

// Defaults of a liveness check that Parse fills in. They are the same as in Kubernetes.
const (
	defaultLivenessInterval = 10 * time.Second
	defaultLivenessTimeout  = time.Second
	defaultFailureThreshold = 3
	defaultSuccessThreshold = 1
)

// defaultReadinessInterval is the time between two readiness checks.
const defaultReadinessInterval = time.Second

// maxThreshold limits the number of results in a row that a check can require.
const maxThreshold = 1000

var probeTable = table[tree.Probe]{name: "probe", doc: "How to tell that a program has started. Give exactly one of " + textutil.AndList(inBackquotes(probeTypeKeys)) + ".",
	entries: append(checkTypeEntries("Probe", checkTypeFields[tree.Probe]{
		tcp: func(p *tree.Probe) *string { return &p.TCP }, http: func(p *tree.Probe) *string { return &p.HTTP },
		grpc: func(p *tree.Probe) *string { return &p.GRPC }, exec: func(p *tree.Probe) *[]string { return &p.Exec },
	}),
		bind(entry[tree.Probe]{name: "notify", field: "Probe.Notify", examples: []any{true},
			doc: "The program itself reports that it has started, as to systemd: READY=1 to the socket in NOTIFY_SOCKET (sd_notify(3), Type=notify). " +
				"With EXTEND_TIMEOUT_USEC= it may extend start_timeout."},
			trueKind(), false, func(p *tree.Probe) *bool { return &p.Notify }),
		bind(entry[tree.Probe]{name: "delay", field: "Probe.Delay", examples: []any{"10s"},
			doc: "Time before the first check, which counts towards start_timeout. It ends early when the program listens on one of its `ports`, " +
				"or when a container without `ports` listens on any TCP port that other containers can reach."},
			omitZero(durationKind(time.Millisecond, maxDuration)), 0, func(p *tree.Probe) *time.Duration { return &p.Delay }),
		bind(entry[tree.Probe]{name: "interval", field: "Probe.Interval", doc: "Time between two checks.", examples: []any{"500ms"}},
			durationKind(time.Millisecond, maxDuration), defaultProbeInterval, func(p *tree.Probe) *time.Duration { return &p.Interval }),
		bind(entry[tree.Probe]{name: "timeout", field: "Probe.Timeout", doc: "Time that one check may take.", examples: []any{"2s"}},
			durationKind(time.Millisecond, maxDuration), defaultProbeTimeout, func(p *tree.Probe) *time.Duration { return &p.Timeout }),
		bind(entry[tree.Probe]{name: "start_timeout", field: "Probe.StartTimeout", doc: "A program that has not started after this long is killed, which counts as a crash.", examples: []any{"30s"}},
			durationKind(time.Millisecond, maxDuration), defaultStartTimeout, func(p *tree.Probe) *time.Duration { return &p.StartTimeout }),
		bind(entry[tree.Probe]{name: "success_threshold", field: "Probe.SuccessThreshold", doc: "Successes in a row after which the program has started.", examples: []any{2}},
			intKind(1, maxThreshold), defaultSuccessThreshold, func(p *tree.Probe) *int { return &p.SuccessThreshold }),
	)}

var livenessTable = table[tree.Liveness]{name: "liveness",
	doc: "How to tell that a program has become unhealthy. The checks begin when it has started, even if it is not ready, " +
		"so give a program that starts slowly a `probe`. Give exactly one of " + textutil.AndList(inBackquotes(livenessTypeKeys)) + ".",
	entries: append(checkTypeEntries("Liveness", checkTypeFields[tree.Liveness]{
		tcp: func(l *tree.Liveness) *string { return &l.TCP }, http: func(l *tree.Liveness) *string { return &l.HTTP },
		grpc: func(l *tree.Liveness) *string { return &l.GRPC }, exec: func(l *tree.Liveness) *[]string { return &l.Exec },
	}),
		bind(entry[tree.Liveness]{name: "heartbeat", field: "Liveness.Heartbeat", examples: []any{"30s"},
			doc: "The program itself reports that it is healthy, at least this often, as to systemd: WATCHDOG=1 to the socket in NOTIFY_SOCKET. WATCHDOG_USEC " +
				"tells it how often (sd_notify(3), WatchdogSec). It is unhealthy after twice that time without a report, or when it sends WATCHDOG=trigger."},
			omitZero(durationKind(time.Millisecond, maxDuration)), 0, func(l *tree.Liveness) *time.Duration { return &l.Heartbeat }),
		bind(entry[tree.Liveness]{name: "interval", field: "Liveness.Interval", doc: "Time between two checks. The first comes this long after the program has started.", examples: []any{"5s"}},
			durationKind(time.Millisecond, maxDuration), defaultLivenessInterval, func(l *tree.Liveness) *time.Duration { return &l.Interval }),
		bind(entry[tree.Liveness]{name: "timeout", field: "Liveness.Timeout", doc: "Time that one check may take.", examples: []any{"2s"}},
			durationKind(time.Millisecond, maxDuration), defaultLivenessTimeout, func(l *tree.Liveness) *time.Duration { return &l.Timeout }),
		bind(entry[tree.Liveness]{name: "failure_threshold", field: "Liveness.FailureThreshold", doc: "Failures in a row after which the program is unhealthy.", examples: []any{1}},
			intKind(1, maxThreshold), defaultFailureThreshold, func(l *tree.Liveness) *int { return &l.FailureThreshold }),
		bind(entry[tree.Liveness]{name: "success_threshold", field: "Liveness.SuccessThreshold", examples: []any{2},
			doc: "Successes in a row after which a program with a warning is healthy again."},
			intKind(1, maxThreshold), defaultSuccessThreshold, func(l *tree.Liveness) *int { return &l.SuccessThreshold }),
		bind(entry[tree.Liveness]{name: "severity", field: "Liveness.Severity", examples: []any{"fatal"},
			doc: "What happens when the program is unhealthy: `warning` is only reported; `critical` is a crash, so it is stopped, and " +
				"restarted as `restart_type` and the restart policy say; `fatal` makes its supervisor give up at once, without a restart."},
			enumKind(tree.SeverityWarning, tree.SeverityCritical, tree.SeverityFatal), tree.SeverityCritical,
			func(l *tree.Liveness) *tree.Severity { return &l.Severity }),
	)}

var readinessTable = table[tree.Readiness]{name: "readiness",
	doc: "How to tell whether a program that has started can do its work. Give exactly one of " + textutil.AndList(inBackquotes(readinessTypeKeys)) + ".",
	entries: append(checkTypeEntries("Readiness", checkTypeFields[tree.Readiness]{
		tcp: func(q *tree.Readiness) *string { return &q.TCP }, http: func(q *tree.Readiness) *string { return &q.HTTP },
		grpc: func(q *tree.Readiness) *string { return &q.GRPC }, exec: func(q *tree.Readiness) *[]string { return &q.Exec },
	}),
		bind(entry[tree.Readiness]{name: "interval", field: "Readiness.Interval", doc: "Time between two checks.", examples: []any{"5s"}},
			durationKind(time.Millisecond, maxDuration), defaultReadinessInterval, func(q *tree.Readiness) *time.Duration { return &q.Interval }),
		bind(entry[tree.Readiness]{name: "timeout", field: "Readiness.Timeout", doc: "Time that one check may take.", examples: []any{"2s"}},
			durationKind(time.Millisecond, maxDuration), defaultProbeTimeout, func(q *tree.Readiness) *time.Duration { return &q.Timeout }),
		bind(entry[tree.Readiness]{name: "failure_threshold", field: "Readiness.FailureThreshold", doc: "Failures in a row after which the program is no longer ready.", examples: []any{1}},
			intKind(1, maxThreshold), defaultFailureThreshold, func(q *tree.Readiness) *int { return &q.FailureThreshold }),
		bind(entry[tree.Readiness]{name: "success_threshold", field: "Readiness.SuccessThreshold", doc: "Successes in a row after which the program is ready.", examples: []any{2}},
			intKind(1, maxThreshold), defaultSuccessThreshold, func(q *tree.Readiness) *int { return &q.SuccessThreshold }),
	)}

// The keys that select the type of a health check. A startup, readiness or liveness check must have
// exactly one key from its list.
var (
	probeTypeKeys     = []string{"tcp", "http", "grpc", "exec", "notify"}
	readinessTypeKeys = []string{"tcp", "http", "grpc", "exec"}
	livenessTypeKeys  = []string{"tcp", "http", "grpc", "exec", "heartbeat"}
)

// intervalKeys control how a program is checked. They have no effect with notify and heartbeat,
// since the program then reports by itself.
var intervalKeys = []string{"delay", "interval", "timeout", "failure_threshold", "success_threshold"}

// checkTypeFields points to the fields for the types of check that startup, readiness and liveness
// checks share.
type checkTypeFields[T any] struct {
	tcp, http, grpc func(*T) *string
	exec            func(*T) *[]string
}

// checkTypeEntries returns the keys tcp, http, grpc and exec. typeName is the name of T in package tree.
func checkTypeEntries[T any](typeName string, at checkTypeFields[T]) []entry[T] {
	return []entry[T]{
		bind(entry[T]{name: "tcp", field: typeName + ".TCP", doc: "host:port that must accept a TCP connection from the node of the worker.", examples: []any{"127.0.0.1:6379"}},
			hostPortKind(), "", at.tcp),
		bind(entry[T]{name: "http", field: typeName + ".HTTP", doc: "URL that must answer a GET from the node of the worker with a status from 200 to 399.", examples: []any{"http://127.0.0.1:8080/healthz"}},
			urlKind(), "", at.http),
		bind(entry[T]{name: "grpc", field: typeName + ".GRPC", examples: []any{"127.0.0.1:9090", "127.0.0.1:9090/shop.Cart"},
			doc: "host:port, or host:port/service, of a gRPC server without TLS. Its health service (grpc.health.v1) must answer the node of the worker with SERVING."},
			grpcKind(), "", at.grpc),
		bind(entry[T]{name: "exec", field: typeName + ".Exec", doc: "Command that must exit with 0, written like `run`. It runs with the environment, directory and user of the worker.", examples: []any{"redis-cli -p 6379 ping"}},
			commandKind(), nil, at.exec),
	}
}

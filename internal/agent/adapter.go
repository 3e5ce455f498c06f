package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

// Adapter returns a Processes that is backed by a runner.
func Adapter(r *runner.Runner) Processes { return adapter{r} }

type adapter struct{ r *runner.Runner }

func (a adapter) Start(l Launch) error { return a.r.Start(runnerSpecOf(l)) }

func (a adapter) Renew(l Launch) { a.r.Renew(Key(l.Ref), l.Secrets.Files, l.Program.OnSecret) }

func (a adapter) Stop(ref tree.Ref, reason string) { a.r.Stop(Key(ref), reason) }

func (a adapter) SetStop(ref tree.Ref, p *tree.Program) { a.r.SetStop(Key(ref), p.StopSignal, p.Grace) }

func (a adapter) SetPaused(ref tree.Ref, paused bool) { a.r.SetPaused(Key(ref), paused) }

func (a adapter) SetLogAge(ref tree.Ref, age time.Duration) { a.r.SetLogAge(Key(ref), age) }

func (a adapter) SetHosts(ref tree.Ref, text string) { a.r.SetHosts(Key(ref), text) }

func (a adapter) UpdateFolders(ref tree.Ref, f *claim.Folders) { a.r.UpdateFolders(Key(ref), f) }

func (a adapter) Hurry(ref tree.Ref, left time.Duration) { a.r.Hurry(Key(ref), left) }

func (a adapter) ReloadFiles(ref tree.Ref) { a.r.ReloadFiles(Key(ref)) }

func (a adapter) MarkAsleep(ref tree.Ref, isAsleep bool) { a.r.MarkAsleep(Key(ref), isAsleep) }

func (a adapter) Retain(wanted func(path string) bool) { a.r.Retain(wanted) }

func (a adapter) Hold(until time.Duration) { a.r.Hold(until) }

func (a adapter) Settle(ref tree.Ref) { a.r.Settle(Key(ref)) }

func (a adapter) Events() <-chan Event { return a.r.Events() }

func (a adapter) Live() []link.Life {
	var lives []link.Life
	for _, p := range a.r.Live() {
		if ref, ok := ParseKey(p.Key); ok {
			life := link.Life{Ref: ref, PID: p.PID, Up: p.Up}
			if p.Up {
				life.NotReady = p.NotReady
			}
			lives = append(lives, life)
		}
	}
	return lives
}

// runnerSpecOf translates a Launch into the runner's Spec.
func runnerSpecOf(l Launch) runner.Spec {
	p := l.Program
	s := runner.Spec{
		Key: Key(l.Ref), Name: l.Path,
		Argv: p.Argv, Env: l.Env, EnvFile: p.EnvFile, Dir: p.Dir,
		MoreEnvFiles: p.MoreEnvFiles, EnvInherit: p.EnvInherit, Resources: (*runner.Resources)(p.Resources),
		User: p.User, Group: p.Group, Umask: p.Umask, Secrets: l.Secrets,
		Sandbox:    runner.Sandbox{NoNewPrivs: p.NoNewPrivs, Capabilities: p.Capabilities, Writes: p.Writes},
		StopSignal: p.StopSignal, Grace: p.Grace, MinUptime: p.MinUptime, Exclusive: l.Exclusive, LeaseOnly: l.LeaseOnly, Notify: p.Notify, Tail: l.Tail,
	}
	s.ComposeEnv, s.EitherEnvFormat, s.SignalsFirst = p.ComposeEnv, p.EitherEnvFormat, p.SignalsFirst
	s.PIDFile, s.NotifySocket = p.PIDFile, p.NotifySocket
	if len(p.Limits) > 0 {
		s.Limits = make(map[string]runner.Limit, len(p.Limits))
		for name, limit := range p.Limits {
			s.Limits[name] = runner.Limit{Soft: uint64(limit.Soft), Hard: uint64(limit.Hard)} // -1 becomes the maximum, which also means unlimited
		}
	}
	s.Log.Epoch, s.Log.Number = uint64(l.Epoch), p.JobRun
	if p.Log != nil {
		s.Log.Settings = logs.Settings(*p.Log)
	}
	if q := p.Probe; q != nil {
		s.Probe = &runner.Probe{
			TCP: q.TCP, HTTP: q.HTTP, GRPC: q.GRPC, Exec: q.Exec, Notify: q.Notify,
			Interval: q.Interval, Timeout: q.Timeout, StartTimeout: q.StartTimeout, SuccessThreshold: q.SuccessThreshold,
		}
		if q.Delay > 0 {
			s.Probe.Delay, s.Probe.DelayPorts = q.Delay, l.Listens
		}
	}
	if q := p.Readiness; q != nil {
		s.Readiness = &runner.Readiness{
			TCP: q.TCP, HTTP: q.HTTP, GRPC: q.GRPC, Exec: q.Exec, Interval: q.Interval, Timeout: q.Timeout,
			FailureThreshold: q.FailureThreshold, SuccessThreshold: q.SuccessThreshold,
		}
	}
	s.Memo, s.Ports, s.ProxyPorts = l.Memo, l.Listens, proxyPortsOf(l)
	if required := requiredPortsOf(l); s.Probe == nil && len(required) > 0 {
		s.Probe = &runner.Probe{Listens: required}
	}
	s.Liveness, s.Paused, s.IsWake = runnerLivenessOf(p.Liveness), l.Paused, l.IsWake
	s.Hooks = runnerHooksOf(p)
	s.Container = containerOf(p, l.Folders)
	if s.Container != nil {
		s.Container.Hostname, s.Container.Hosts = l.Hostname, l.Hosts
		s.Container.DefaultHostname, s.Container.Aliases, s.Container.Access = l.defaultHostname, l.aliases, l.access
	}
	addFoldersToSpec(&s, l.Folders)
	s.Writers = l.writers
	return s
}

// requiredPortsOf returns Launch.Listens without the optional ports.
func requiredPortsOf(l Launch) (required []sockets.Port) {
	var isOptional []bool
	for _, p := range l.Program.Ports {
		isOptional = append(isOptional, slices.Repeat([]bool{p.Optional}, len(p.Protocol.Networks()))...)
	}
	for i, port := range l.Listens {
		if i >= len(isOptional) || !isOptional[i] {
			required = append(required, port)
		}
	}
	return required
}

// proxyPortsOf returns the ports on which a process expects a PROXY header. Launch.Listens has one entry
// for each network of each port, in the order of Program.Ports.
func proxyPortsOf(l Launch) (ports []int) {
	next := 0
	for _, p := range l.Program.Ports {
		if p.Proxy && next < len(l.Listens) {
			ports = append(ports, l.Listens[next].Number)
		}
		next += len(p.Protocol.Networks())
	}
	return ports
}

func runnerLivenessOf(l *tree.Liveness) *runner.Liveness {
	if l == nil {
		return nil
	}
	out := &runner.Liveness{
		TCP: l.TCP, HTTP: l.HTTP, GRPC: l.GRPC, Exec: l.Exec, Heartbeat: l.Heartbeat, Interval: l.Interval, Timeout: l.Timeout,
		FailureThreshold: l.FailureThreshold, SuccessThreshold: l.SuccessThreshold, Severity: health.Severity(l.Severity),
	}
	if s, err := health.ParseSeverity(string(l.Severity)); err == nil {
		out.Severity = s // otherwise the runner refuses the invalid value
	}
	return out
}

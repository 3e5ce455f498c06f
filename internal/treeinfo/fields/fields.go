package fields

import (
	"slices"
	"strings"
)

// Field is a row of the table.
type Field struct {
	// Name is Type.Field, for a type of package tree.
	Name string
	// Keys are the keys of the tree file that set the field, each as map.key, separated by spaces.
	Keys    string
	Workers Workers
	Bundle  Visibility
	// scoped limits what a scoped caller may write in the field.
	scoped *rule
}

// Workers says which workers may have a field of tree.Program.
type Workers int

// The values of Workers.
const (
	NotOfProgram      Workers = iota // the field belongs to another type
	AnyWorker                        // processes and functions
	ProcessOnly                      // a tree file is refused if a function has the key
	CheckedSeparately                // packages spec and tree each have a check with its own message
)

// Visibility says what a support bundle shows of the text in a field. Numbers, choices from a list and the keys
// of maps are always shown.
type Visibility int

// The values of Visibility.
const (
	Hidden      Visibility = iota // only the length
	Shown                         // for names of children, nodes, users, files and secrets, and addresses without a path
	CommandLine                   // only the program and the names of long flags
	NoText                        // the field is a number, a choice, or a struct whose fields have their own rows
)

// All is the table.
var All = []Field{
	// The keys for processes come first. Their order is that of the JSON schema and of the errors in a tree file.
	//
	// A scoped caller may set what takes effect with the rights of the user, or takes rights away. A pid file is
	// never shown, and can only name a process of the child. A file can only name secrets of its own tree. Hooks run
	// as the user. Every program can connect to every port.
	{"Program.StopSignal", "child.stop_signal", ProcessOnly, Shown, anyValue},
	{"Program.SignalsFirst", "child.stop_signal_to", ProcessOnly, NoText, anyValue},
	{"Program.PIDFile", "child.pid_file", ProcessOnly, Shown, anyValue},
	{"Program.NotifySocket", "child.notify_socket", ProcessOnly, Shown, anyValue},
	{"Program.EnvFile", "child.env_file", ProcessOnly, Shown, noEnvFile},
	{"Program.MoreEnvFiles", "child.env_file", ProcessOnly, Shown, noEnvFile},
	{"Program.ComposeEnv", "child.env_format", ProcessOnly, NoText, anyValue},
	{"Program.EitherEnvFormat", "child.env_format", ProcessOnly, NoText, anyValue},
	{"Program.EnvInherit", "child.env_inherit", ProcessOnly, Shown, noEnvInherit},
	{"Program.Resources", "child.limits", ProcessOnly, NoText, anyValue},
	{"Program.Dir", "child.dir", ProcessOnly, Shown, anyValue},
	{"Program.User", "child.user", ProcessOnly, Shown, ownUser},
	{"Program.Group", "child.group", ProcessOnly, Shown, noGroup},
	{"Program.Umask", "child.umask", ProcessOnly, NoText, anyValue},
	{"Program.Log", "child.log", ProcessOnly, NoText, anyValue},
	{"Program.Limits", "child.ulimits", ProcessOnly, NoText, inheritedUlimits},
	{"Program.NoNewPrivs", "child.no_new_privs", ProcessOnly, NoText, anyValue},
	{"Program.Capabilities", "child.capabilities", ProcessOnly, NoText, noCapabilities},
	{"Program.Writes", "child.writes", ProcessOnly, NoText, anyValue},
	{"Program.Secrets", "child.secrets", ProcessOnly, Shown, anyValue},
	{"Program.OnSecret", "child.on_secret", ProcessOnly, Shown, anyValue},
	{"Program.Readiness", "child.readiness", ProcessOnly, NoText, anyValue},
	{"Program.BeforeStart", "child.before_start", ProcessOnly, NoText, anyValue},
	{"Program.AfterStart", "child.after_start", ProcessOnly, NoText, anyValue},
	{"Program.BeforeStop", "child.before_stop", ProcessOnly, NoText, shortStop},
	{"Program.AfterStop", "child.after_stop", ProcessOnly, NoText, shortStop},
	{"Program.Reload", "child.reload", ProcessOnly, NoText, anyValue},
	{"Program.WatchFiles", "child.watch_files", ProcessOnly, Shown, noWatchFiles},
	{"Program.Ports", "child.ports", ProcessOnly, NoText, withinShare},
	{"Program.Uses", "child.uses", ProcessOnly, Shown, anyValue},
	{"Program.Idle", "child.idle", ProcessOnly, NoText, anyValue},
	{"Program.Files", "child.files", ProcessOnly, NoText, anyValue},
	{"Program.Mirror", "child.mirror", ProcessOnly, NoText, keptMirror},
	{"Program.Volumes", "child.volumes", ProcessOnly, NoText, withinShare},
	{"Program.Scratch", "child.scratch", ProcessOnly, Shown, anyValue},
	{"Program.Container", "child.image", ProcessOnly, NoText, anyValue},

	{"Program.Argv", "child.run", CheckedSeparately, CommandLine, anyValue},
	{"Program.Func", "child.func", AnyWorker, Shown, ownUser},
	{"Program.Env", "child.env", AnyWorker, Hidden, anyValue},
	{"Program.SecretEnv", "env.secret env.encrypted", AnyWorker, Shown, anyValue},
	{"Program.EncryptEnv", "env.encrypt", AnyWorker, Hidden, anyValue},
	{"Program.ExpandEnv", "child.expand", AnyWorker, NoText, anyValue},
	{"Program.Notify", "child.notify", AnyWorker, NoText, anyValue},
	{"Program.Grace", "child.grace", AnyWorker, NoText, shortStop},
	{"Program.MinUptime", "child.min_uptime", AnyWorker, NoText, anyValue},
	{"Program.Probe", "child.probe", CheckedSeparately, NoText, anyValue},
	{"Program.Liveness", "child.liveness", CheckedSeparately, NoText, anyValue},
	{"Program.SecretVersion", "", AnyWorker, NoText, anyValue},
	{"Program.FillsInstance", "", AnyWorker, NoText, anyValue},
	{"Program.JobRun", "", AnyWorker, NoText, anyValue},

	{"Only.List", "", NotOfProgram, Shown, anyValue},
	{"Limit.Soft", "ulimits.soft", NotOfProgram, NoText, inheritedUlimits},
	{"Limit.Hard", "ulimits.hard", NotOfProgram, NoText, inheritedUlimits},

	// Digests and the names of volumes are looked up only within the tree. No node reads a path or a URL.
	{"Files.Arch", "", NotOfProgram, Shown, anyValue},
	{"Files.Path", "", NotOfProgram, Shown, anyValue},
	{"Files.URL", "files.url mounts.url", NotOfProgram, Hidden, anyValue},
	{"Files.SHA256", "files.sha256 mounts.sha256", NotOfProgram, Shown, anyValue},
	{"Files.Digest", "files.digest mounts.digest", NotOfProgram, Shown, anyValue},
	{"Volume.Name", "", NotOfProgram, Shown, anyValue},
	{"Volume.Path", "volumes.path", NotOfProgram, Shown, anyValue},
	{"Volume.Shared", "volumes.shared", NotOfProgram, NoText, anyValue},
	{"Volume.ReadOnly", "volumes.read_only", NotOfProgram, NoText, anyValue},
	{"Volume.Subfolder", "volumes.subfolder", NotOfProgram, Shown, anyValue},
	{"Volume.NoCopy", "volumes.no_copy", NotOfProgram, NoText, anyValue},
	{"Volume.Generation", "", NotOfProgram, NoText, anyValue},
	{"Volume.Opened", "", NotOfProgram, NoText, anyValue},
	{"Volume.Mark", "", NotOfProgram, NoText, anyValue},

	// The command that applies the file reads the image, so no node uses its name. A container sees the machine only
	// through host mounts and the host network.
	{"Container.Image", "image.name", NotOfProgram, Shown, anyValue},
	{"Container.Folders", "image.digests", NotOfProgram, NoText, anyValue},
	{"Container.Info", "child.image_info", NotOfProgram, NoText, anyValue},
	{"ImageInfo.Version", "image_info.version", NotOfProgram, Shown, anyValue},
	{"ImageInfo.HealthCheck", "image_info.healthcheck", NotOfProgram, Hidden, anyValue},
	{"Container.Entrypoint", "child.entrypoint", NotOfProgram, CommandLine, anyValue},
	{"Container.Mounts", "child.mounts", NotOfProgram, NoText, anyValue},
	{"Container.Scratch", "child.scratch", NotOfProgram, Shown, anyValue},
	{"Container.EmptyScratch", "scratch.empty", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.UID", "scratch.uid", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.GID", "scratch.gid", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.Mode", "scratch.mode", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.InMemory", "scratch.in_memory", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.Size", "scratch.size", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.Exec", "scratch.exec", NotOfProgram, NoText, anyValue},
	{"EmptyFolder.ReadOnly", "scratch.read_only", NotOfProgram, NoText, anyValue},
	{"Container.ReadOnly", "child.read_only", NotOfProgram, NoText, anyValue},
	{"Container.UnsetEnv", "child.env_unset", NotOfProgram, Shown, anyValue},
	{"Container.FirstContent", "child.first_content", NotOfProgram, NoText, anyValue},
	{"Container.HostNetwork", "child.network", NotOfProgram, NoText, noHostNetwork},
	{"Container.Hosts", "child.hosts", NotOfProgram, Shown, anyValue},
	{"Container.Hostname", "child.hostname", NotOfProgram, Shown, anyValue},
	{"Container.Expose", "child.expose", NotOfProgram, NoText, anyValue},
	{"Container.ExposeInside", "child.expose", NotOfProgram, NoText, anyValue},
	{"Container.PortFromEnv", "child.port_from", NotOfProgram, NoText, anyValue},
	{"Container.Init", "child.init", NotOfProgram, NoText, anyValue},
	{"Container.CapabilitiesForRoot", "child.capabilities_for", NotOfProgram, NoText, anyValue},
	{"Container.SignalsFirst", "child.stop_signal_to", NotOfProgram, NoText, anyValue},
	{"Container.SecretAccess", "secrets.secret", NotOfProgram, NoText, anyValue},
	{"FileAccess.Owner", "secrets.owner", NotOfProgram, Shown, anyValue},
	{"FileAccess.Group", "secrets.group", NotOfProgram, Shown, anyValue},
	{"FileAccess.Mode", "secrets.mode", NotOfProgram, NoText, anyValue},
	{"Mount.Path", "", NotOfProgram, Shown, anyValue},
	{"Mount.Files", "", NotOfProgram, NoText, anyValue},
	{"Mount.File", "mounts.file", NotOfProgram, Shown, anyValue},
	{"Mount.Host", "mounts.host", NotOfProgram, Shown, noHostMounts},
	{"Mount.ReadOnly", "mounts.read_only", NotOfProgram, NoText, anyValue},

	// Limits only take away, but weights take from the children of other trees.
	{"Resources.Memory", "limits.memory", NotOfProgram, NoText, anyValue},
	{"Resources.MemoryHigh", "limits.memory_high", NotOfProgram, NoText, anyValue},
	{"Resources.Processes", "limits.processes", NotOfProgram, NoText, anyValue},
	{"Resources.CPU", "limits.cpu", NotOfProgram, NoText, anyValue},
	{"Resources.Required", "limits.required", NotOfProgram, NoText, anyValue},
	{"Resources.CPUWeight", "limits.cpu_weight", NotOfProgram, NoText, defaultWeights},
	{"Resources.IOWeight", "limits.io_weight", NotOfProgram, NoText, defaultWeights},

	{"Log.Merge", "log.merge", NotOfProgram, NoText, anyValue},
	{"Log.To", "log.to", NotOfProgram, Shown, noLogSettings},
	{"Log.File", "log.file to.file", NotOfProgram, Shown, noLogSettings},
	{"Log.Socket", "log.socket", NotOfProgram, Shown, noLogSettings},
	{"Log.MaxSize", "log.max_size", NotOfProgram, NoText, noLogSettings},
	{"Log.Keep", "log.keep", NotOfProgram, NoText, noLogSettings},
	{"Log.MaxAge", "log.max_age", NotOfProgram, NoText, noLogSettings},

	{"Hook.Argv", "hook.run", NotOfProgram, CommandLine, anyValue},
	{"Hook.IgnoreFailure", "hook.ignore_failure", NotOfProgram, NoText, anyValue},
	{"Hook.UsesEntrypoint", "hook.with_entrypoint", NotOfProgram, NoText, anyValue},
	{"Hook.Privileged", "hook.privileged", NotOfProgram, NoText, noPrivilegedHook},
	{"Hook.Timeout", "hook.timeout", NotOfProgram, NoText, shortStop},
	{"Reload.Signal", "", NotOfProgram, Shown, anyValue},
	{"Reload.Run", "", NotOfProgram, NoText, anyValue},

	// The cluster refuses an address that another tree has.
	{"Port.Name", "", NotOfProgram, Shown, anyValue},
	{"Port.IP", "", NotOfProgram, Shown, anyValue},
	{"Port.Proxy", "ports.proxy", NotOfProgram, NoText, anyValue},
	{"Port.Protocol", "ports.protocol", NotOfProgram, NoText, anyValue},
	{"Port.Hold", "ports.hold", NotOfProgram, NoText, anyValue},
	{"Port.HoldForUpdate", "ports.hold_for_update", NotOfProgram, NoText, anyValue},
	{"Port.Drain", "ports.drain", NotOfProgram, NoText, anyValue},
	{"Port.OnceListening", "ports.ready", NotOfProgram, NoText, anyValue},
	{"Port.Each", "ports.each", NotOfProgram, NoText, withinShare},
	{"Port.At", "ports.at", NotOfProgram, NoText, unprivilegedPorts},
	{"Port.Listen", "ports.listen", NotOfProgram, NoText, unprivilegedPorts},
	{"Port.Inside", "ports.listen", NotOfProgram, NoText, anyValue},
	{"Port.Optional", "ports.optional", NotOfProgram, NoText, anyValue},
	{"Port.Publish", "ports.publish", NotOfProgram, NoText, unprivilegedPorts},

	// Package api compares each new URL with the host names that the caller was granted, and with those of other trees.
	{"ChildSpec.Sites", "child.ports", NotOfProgram, NoText, anyValue},
	{"Site.Port", "", NotOfProgram, Shown, anyValue},
	{"Site.URLs", "ports.url", NotOfProgram, Hidden, anyValue},
	{"Site.RedirectFrom", "ports.redirect_from", NotOfProgram, Shown, anyValue},
	{"Site.StripPath", "ports.strip_path", NotOfProgram, NoText, anyValue},
	{"Site.Certificate", "ports.certificate", NotOfProgram, Shown, anyValue},
	{"Site.Allow", "ports.allow", NotOfProgram, Shown, anyValue},
	{"Site.BasicAuth", "ports.basic_auth", NotOfProgram, Shown, anyValue},
	{"Site.ResponseTimeout", "ports.response_timeout", NotOfProgram, NoText, anyValue},
	{"Site.HTTP2", "ports.http2", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.MaxErrors", "update.max_errors", NotOfProgram, NoText, anyValue},

	// Health checks decide only about their own child. The node sends them, with its own account.
	{"Probe.TCP", "probe.tcp", NotOfProgram, Shown, anyValue},
	{"Probe.HTTP", "probe.http", NotOfProgram, Hidden, noCheckOfAPI},
	{"Probe.GRPC", "probe.grpc", NotOfProgram, Hidden, anyValue},
	{"Probe.Exec", "probe.exec", NotOfProgram, CommandLine, anyValue},
	{"Probe.Interval", "probe.interval", NotOfProgram, NoText, longIntervals},
	{"Probe.Notify", "probe.notify", NotOfProgram, NoText, anyValue},
	{"Probe.Timeout", "probe.timeout", NotOfProgram, NoText, anyValue},
	{"Probe.Delay", "probe.delay", NotOfProgram, NoText, anyValue},
	{"Probe.StartTimeout", "probe.start_timeout", NotOfProgram, NoText, anyValue},
	{"Probe.SuccessThreshold", "probe.success_threshold", NotOfProgram, NoText, anyValue},
	{"Readiness.TCP", "readiness.tcp", NotOfProgram, Shown, anyValue},
	{"Readiness.HTTP", "readiness.http", NotOfProgram, Hidden, noCheckOfAPI},
	{"Readiness.GRPC", "readiness.grpc", NotOfProgram, Hidden, anyValue},
	{"Readiness.Exec", "readiness.exec", NotOfProgram, CommandLine, anyValue},
	{"Readiness.Interval", "readiness.interval", NotOfProgram, NoText, longIntervals},
	{"Readiness.Timeout", "readiness.timeout", NotOfProgram, NoText, anyValue},
	{"Readiness.FailureThreshold", "readiness.failure_threshold", NotOfProgram, NoText, anyValue},
	{"Readiness.SuccessThreshold", "readiness.success_threshold", NotOfProgram, NoText, anyValue},
	{"Liveness.TCP", "liveness.tcp", NotOfProgram, Shown, anyValue},
	{"Liveness.HTTP", "liveness.http", NotOfProgram, Hidden, noCheckOfAPI},
	{"Liveness.GRPC", "liveness.grpc", NotOfProgram, Hidden, anyValue},
	{"Liveness.Exec", "liveness.exec", NotOfProgram, CommandLine, anyValue},
	{"Liveness.Interval", "liveness.interval", NotOfProgram, NoText, longIntervals},
	{"Liveness.Heartbeat", "liveness.heartbeat", NotOfProgram, NoText, anyValue},
	{"Liveness.Timeout", "liveness.timeout", NotOfProgram, NoText, anyValue},
	{"Liveness.FailureThreshold", "liveness.failure_threshold", NotOfProgram, NoText, anyValue},
	{"Liveness.SuccessThreshold", "liveness.success_threshold", NotOfProgram, NoText, anyValue},
	{"Liveness.Severity", "liveness.severity", NotOfProgram, NoText, anyValue},

	// Placement chooses among the nodes. Only reservations and apart_from keep other children off a node.
	{"Placement.Needs", "child.needs", NotOfProgram, Shown, anyValue},
	{"Placement.Nodes", "child.nodes", NotOfProgram, Shown, anyValue},
	{"Placement.Mode", "child.placement", NotOfProgram, NoText, anyValue},
	{"Placement.Instances", "child.spread", NotOfProgram, NoText, anyValue},
	{"Placement.ApartFrom", "child.apart_from", NotOfProgram, Shown, apartWithinTree},
	{"Placement.CPU", "child.cpu", NotOfProgram, NoText, keptReservations},
	{"Placement.Memory", "child.memory", NotOfProgram, NoText, keptReservations},

	// Package api compares the name with the tree of a scoped caller.
	{"Spec.Name", "tree.name", NotOfProgram, Shown, anyValue},
	{"Spec.After", "tree.after", NotOfProgram, Shown, noAfter},

	// The API also checks the shares for each scale.
	{"ChildSpec.Replicas", "child.replicas", NotOfProgram, NoText, withinShare},
	{"ChildSpec.EachNode", "child.each_node", NotOfProgram, NoText, withinShare},
	{"Pool.Size", "pool.size", NotOfProgram, NoText, withinShare},
	{"Pool.Named", "pool.named", NotOfProgram, NoText, anyValue},
	{"Pool.Max", "pool.max", NotOfProgram, NoText, withinShare},

	// Structure, restarts, updates and schedules act only within the tree. Another tree waits for this tree only if
	// its own file says so. The number of workers bounds the rate of restarts.
	{"Spec.Edition", "tree.edition", NotOfProgram, NoText, anyValue},
	{"Spec.HasLevel9Rules", "", NotOfProgram, NoText, anyValue},
	{"Spec.RetryMax", "on_exhausted.max", NotOfProgram, NoText, anyValue},
	{"Exhausted.RetryMax", "on_exhausted.max", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Rebalance", "child.rebalance", NotOfProgram, NoText, anyValue},
	{"ChildSpec.StartsAfter", "child.starts_after", NotOfProgram, NoText, anyValue},
	{"StartCondition.ID", "", NotOfProgram, Shown, anyValue},
	{"StartCondition.Until", "", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.PerChild", "update.per_child", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.Order", "update.order", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.Canary", "update.canary", NotOfProgram, NoText, anyValue},
	{"Spec.Strategy", "tree.strategy", NotOfProgram, NoText, anyValue},
	{"Spec.RestartPolicy", "tree.restart_policy", NotOfProgram, NoText, anyValue},
	{"Spec.RetryAfter", "tree.on_exhausted", NotOfProgram, NoText, anyValue},
	{"Spec.AutoShutdown", "tree.auto_shutdown", NotOfProgram, NoText, anyValue},
	{"Spec.UnhealthyWhenDrained", "tree.unhealthy_when_drained", NotOfProgram, NoText, anyValue},
	{"Spec.VolumeNames", "tree.volume_names", NotOfProgram, Shown, anyValue},
	{"Spec.Networks", "tree.networks", NotOfProgram, NoText, anyValue},
	{"Network.Internal", "networks.internal", NotOfProgram, NoText, anyValue},
	{"Network.Isolated", "networks.isolated", NotOfProgram, NoText, anyValue},
	{"Network.AcrossNames", "networks.across_names", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Networks", "child.networks", NotOfProgram, Shown, anyValue},
	{"Spec.Exclusive", "tree.exclusive", NotOfProgram, NoText, anyValue},
	{"Spec.Update", "tree.update", NotOfProgram, NoText, anyValue},
	{"Spec.Children", "tree.children", NotOfProgram, NoText, anyValue},
	{"ChildSpec.ID", "child.id", NotOfProgram, Shown, anyValue},
	{"ChildSpec.RestartType", "child.restart_type", NotOfProgram, NoText, anyValue},
	{"ChildSpec.MaxRestarts", "child.max_restarts", NotOfProgram, NoText, anyValue},
	{"ChildSpec.OnExhausted", "child.on_exhausted", NotOfProgram, NoText, anyValue},
	{"ChildSpec.MoveAfter", "child.move_after", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Stays", "child.move_after", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Exclusive", "child.exclusive", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Significant", "child.significant", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Update", "child.update pool.update", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Pool", "child.pool pool.template", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Job", "child.schedule", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Exits", "", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Placement", "", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Program", "", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Supervisor", "child.supervisor", NotOfProgram, NoText, anyValue},
	{"ChildSpec.Children", "child.children", NotOfProgram, NoText, anyValue},
	{"SupervisorSpec.Strategy", "supervisor.strategy", NotOfProgram, NoText, anyValue},
	{"SupervisorSpec.RestartPolicy", "supervisor.restart_policy", NotOfProgram, NoText, anyValue},
	{"SupervisorSpec.Update", "supervisor.update", NotOfProgram, NoText, anyValue},
	{"SupervisorSpec.AutoShutdown", "supervisor.auto_shutdown", NotOfProgram, NoText, anyValue},
	{"Pool.RestartPolicy", "pool.restart_policy", NotOfProgram, NoText, anyValue},
	{"Exhausted.RetryAfter", "on_exhausted.retry_after", NotOfProgram, NoText, anyValue},
	{"ExitRules.FinishOn", "child.finish_on", NotOfProgram, NoText, anyValue},
	{"ExitRules.NeverRestartOn", "child.never_restart_on", NotOfProgram, NoText, anyValue},
	{"ExitRules.MoveOn", "child.move_on", NotOfProgram, NoText, anyValue},
	{"ExitRules.EscalateOn", "child.escalate_on", NotOfProgram, NoText, anyValue},
	{"RestartPolicy.MaxRestarts", "restart_policy.max_restarts", NotOfProgram, NoText, anyValue},
	{"RestartPolicy.MaxSeconds", "restart_policy.max_seconds", NotOfProgram, NoText, anyValue},
	{"RestartPolicy.Scope", "restart_policy.scope", NotOfProgram, NoText, anyValue},
	{"RestartPolicy.Backoff", "restart_policy.backoff", NotOfProgram, NoText, anyValue},
	{"Backoff.Kind", "backoff.fixed backoff.exponential", NotOfProgram, NoText, anyValue},
	{"Backoff.Base", "exponential.base", NotOfProgram, NoText, anyValue},
	{"Backoff.Max", "exponential.max", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.Parallel", "update.parallel", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.IsParallelWritten", "update.parallel", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.MinReady", "update.min_ready", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.Deadline", "update.deadline", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.AutoRevert", "update.auto_revert", NotOfProgram, NoText, anyValue},
	{"UpdatePolicy.How", "update.how", NotOfProgram, NoText, anyValue},
	{"Job.Schedule", "child.schedule", NotOfProgram, Shown, anyValue},
	{"Job.TimeZone", "child.time_zone", NotOfProgram, Shown, anyValue},
	{"Job.Overlap", "child.overlap", NotOfProgram, NoText, anyValue},
	{"Job.Missed", "child.missed", NotOfProgram, NoText, anyValue},
	{"Job.Timeout", "child.timeout", NotOfProgram, NoText, anyValue},
	{"Job.Keep", "child.keep", NotOfProgram, NoText, anyValue},

	// restic runs with the node's rights, and its variables and back ends can run commands. A longer pause lets a backup
	// use more of the node's disk at once.
	{"ChildSpec.Backup", "child.backup", NotOfProgram, NoText, anyValue},
	{"Backup.Schedule", "backup.schedule", NotOfProgram, Shown, anyValue},
	{"Backup.TimeZone", "backup.time_zone", NotOfProgram, Shown, anyValue},
	{"Backup.Keep", "backup.keep", NotOfProgram, NoText, anyValue},
	{"Backup.MaxPause", "backup.max_pause", NotOfProgram, NoText, plainBackup},
	{"Backup.NoCheck", "backup.check", NotOfProgram, NoText, plainBackup},
	{"Backup.To", "backup.to", NotOfProgram, Hidden, plainBackup},
	{"Backup.Env", "backup.env", NotOfProgram, Hidden, plainBackup},
	{"Backup.SecretEnv", "env.secret", NotOfProgram, Shown, plainBackup},
}

// ProcessKeys returns the keys of a child that a function cannot have.
func ProcessKeys() (keys []string) {
	for _, f := range All {
		key := strings.TrimPrefix(f.Keys, "child.")
		if f.Workers == ProcessOnly && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// InBundle returns what a bundle shows of the field Type.Field. A field without a row is hidden.
func InBundle(name string) Visibility {
	for i := range All {
		if All[i].Name == name {
			return All[i].Bundle
		}
	}
	return Hidden
}

package api

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has the table that decides, for every key of a tree file, what a caller whose rights are for one
// tree may write. Such a caller must not get more rights than its user has, and must not delay, displace or
// outrank another tree. TestEveryKeyHasARule fails when a key has no row.

// Limits of a tree that is applied with rights for one tree.
const (
	// maxScopedWorkers bounds how long a tree in which everything crashes can delay the restarts of other
	// trees. The cluster restarts 500 children a second.
	maxScopedWorkers = 500
	// maxScopedAddresses leaves most of the cluster's tree.MaxAddresses to other trees.
	maxScopedAddresses = 256
	// maxScopedStopTime bounds how long a worker can delay the restart of its node, and so of the children
	// of other trees that wait for that node.
	maxScopedStopTime = 10 * time.Minute
	// minScopedInterval bounds the work that health checks make for the node, outside the child's limits.
	minScopedInterval = 100 * time.Millisecond
)

// keyRule is a row of the table. A check returns why a value is refused, or "" if it is allowed. The text
// continues a sentence that begins with the path of the tree or the worker. A row without a check allows
// every value.
type keyRule struct {
	keys        string // separated by spaces, each as map.key
	checkTree   func(*tree.Spec) string
	checkWorker func(scopedWorker) string
	// notForProgram: the keys can harm other trees, but give the running program nothing.
	notForProgram bool
}

// scopedWorker is a worker, or the template of a pool, in a file that is being checked.
type scopedWorker struct {
	*tree.Program
	placement tree.Placement
	tree      string
	user      string // that the caller may run programs as
	apiPort   int
}

var keyRules = []keyRule{
	// within compares the name with the caller's tree.
	{keys: "tree.name"},

	// Structure, restarts and updates act only within the tree. Another tree waits for this one only if its own
	// file says so. The rate of restarts is bounded by the number of workers.
	{keys: "tree.children tree.strategy tree.restart_policy tree.on_exhausted tree.auto_shutdown tree.update tree.exclusive"},
	{keys: "child.id child.children child.supervisor child.pool child.update child.exclusive child.significant"},
	{keys: "child.restart_type child.max_restarts child.on_exhausted child.move_after on_exhausted.retry_after"},
	{keys: "child.finish_on child.never_restart_on child.move_on child.escalate_on"},
	{keys: "supervisor.strategy supervisor.restart_policy supervisor.auto_shutdown supervisor.update"},
	{keys: "pool.template pool.restart_policy pool.update"},
	{keys: "restart_policy.max_restarts restart_policy.max_seconds restart_policy.scope restart_policy.backoff"},
	{keys: "backoff.fixed backoff.exponential exponential.base exponential.max"},
	{keys: "update.parallel update.min_ready update.deadline update.auto_revert update.how"},
	{keys: "child.schedule child.time_zone child.overlap child.missed child.timeout child.keep"},

	// A tree does not restart until the trees that come after it have stopped.
	{keys: "tree.after", checkTree: checkAfter, notForProgram: true},
	// scale cannot go beyond pool.max, and pool.size is at most pool.max.
	{keys: "child.replicas child.each_node pool.size pool.max", checkTree: checkWorkerCount, notForProgram: true},

	// These choose among the nodes, and keep no other child off any node.
	{keys: "child.needs child.nodes child.placement child.spread"},
	// apart_from works in both directions, and what one tree has reserved no other can have.
	{keys: "child.apart_from", checkWorker: checkApartFrom, notForProgram: true},
	{keys: "child.cpu child.memory", checkWorker: checkReservations, notForProgram: true},

	// A function has no user, so it is refused as well.
	{keys: "child.user child.func", checkWorker: checkUser},
	// These take effect with the rights of the user, or take rights away. A pid file is never shown, and can
	// only name a process of the child. A file can only name secrets of its own tree.
	{keys: "child.run child.dir child.umask child.env env.secret child.secrets child.on_secret child.no_new_privs child.writes"},
	{keys: "child.stop_signal child.pid_file child.notify child.notify_socket child.min_uptime"},
	// For these the node uses its own rights.
	{keys: "child.group", checkWorker: refuseIf("group", func(p *tree.Program) bool { return p.Group != "" })},
	{keys: "child.env_file", checkWorker: refuseIf("env_file", func(p *tree.Program) bool { return p.EnvFile != "" || len(p.MoreEnvFiles) > 0 })},
	{keys: "child.env_inherit", checkWorker: refuseIf("env_inherit", func(p *tree.Program) bool { return len(p.EnvInherit) > 0 })},
	{keys: "child.watch_files", checkWorker: refuseIf("watch_files", func(p *tree.Program) bool { return len(p.WatchFiles) > 0 })},
	{keys: "child.capabilities", checkWorker: refuseIf("capabilities", hasCapabilities)},
	{keys: "child.ulimits ulimits.soft ulimits.hard", checkWorker: checkUlimits},

	// Limits only take away, but weights take from the children of other trees.
	{keys: "child.limits limits.memory limits.memory_high limits.processes limits.cpu limits.required"},
	{keys: "limits.cpu_weight limits.io_weight", checkWorker: checkWeights},

	// All but merge and `to: none` have the node write somewhere else, or keep more on its disk.
	{keys: "child.log log.merge"},
	{keys: "log.to to.file log.file log.socket log.max_size log.keep log.max_age", checkWorker: refuseIf("log", hasLogSettings)},

	// Hooks run as the user. The time for stopping holds up a node that stops.
	{keys: "child.before_start child.after_start child.reload hook.run hook.ignore_failure"},
	{keys: "hook.privileged", checkWorker: refuseIf("a privileged hook", hasPrivilegedHook)},
	{keys: "child.grace child.before_stop child.after_stop hook.timeout", checkWorker: checkStopTime, notForProgram: true},

	// Health checks decide only about their own child. The node sends them, as root.
	{keys: "child.probe probe.tcp probe.grpc probe.exec probe.notify probe.timeout probe.start_timeout probe.success_threshold"},
	{keys: "child.readiness readiness.tcp readiness.grpc readiness.exec readiness.timeout readiness.failure_threshold readiness.success_threshold"},
	{keys: "child.liveness liveness.tcp liveness.grpc liveness.exec liveness.timeout liveness.failure_threshold liveness.success_threshold"},
	{keys: "liveness.heartbeat liveness.severity"},
	{keys: "probe.interval readiness.interval liveness.interval", checkWorker: checkIntervals, notForProgram: true},
	{keys: "probe.http readiness.http liveness.http", checkWorker: checkHealthURLs, notForProgram: true},

	// Every program can connect to every port, and the cluster refuses an address that another tree has.
	{keys: "child.uses ports.proxy ports.protocol ports.hold"},
	{keys: "child.ports ports.each", checkTree: checkAddressCount, notForProgram: true},
	{keys: "ports.at ports.listen ports.publish", checkWorker: checkPorts},
}

// checkKeys refuses a tree file that a caller with rights for one tree may not apply. user is the one that
// the caller may run programs as.
func (s *Server) checkKeys(user string, file *tree.Spec) error {
	return s.checkRules(keyRules, user, file)
}

// checkProgramRights refuses a tree file in which a program gets more than its user has.
func (s *Server) checkProgramRights(user string, file *tree.Spec) error {
	rules := slices.DeleteFunc(slices.Clone(keyRules), func(r keyRule) bool { return r.notForProgram })
	return s.checkRules(rules, user, file)
}

func (s *Server) checkRules(rules []keyRule, user string, file *tree.Spec) error {
	refusal := func(path, why string) error {
		return forbidden("%s %s. Your rights are for one tree: change the file, or ask somebody who may apply all trees", path, why)
	}
	for path, child := range workersIn(file.Name, file.Children) {
		w := scopedWorker{Program: child.Program, placement: child.Placement, tree: file.Name, user: user, apiPort: portOf(s.cfg.Self.API)}
		for _, rule := range rules {
			if rule.checkWorker == nil {
				continue
			}
			if why := rule.checkWorker(w); why != "" {
				return refusal(path, why)
			}
		}
	}
	for _, rule := range rules {
		if rule.checkTree == nil {
			continue
		}
		if why := rule.checkTree(file); why != "" {
			return refusal(file.Name, why)
		}
	}
	return nil
}

// refuseIf returns the check for a setting with which the node would do more than the program's user may.
func refuseIf(setting string, isSet func(*tree.Program) bool) func(scopedWorker) string {
	return func(w scopedWorker) string {
		if !isSet(w.Program) {
			return ""
		}
		return beyondUser(setting, w.user)
	}
}

func hasCapabilities(p *tree.Program) bool {
	return p.Capabilities != nil && len(p.Capabilities.List) > 0
}

func hasLogSettings(p *tree.Program) bool {
	l := p.Log
	return l != nil && *l != tree.Log{Merge: l.Merge} && *l != tree.Log{Merge: l.Merge, To: "none"}
}

func hasPrivilegedHook(p *tree.Program) bool {
	hooks := slices.Concat(p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop)
	if p.Reload != nil {
		hooks = append(hooks, p.Reload.Run...)
	}
	return slices.ContainsFunc(hooks, func(h tree.Hook) bool { return h.Privileged })
}

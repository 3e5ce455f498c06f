package fields

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// Limits of a tree that is applied with rights for one tree.
const (
	// maxScopedStopTime bounds how long a worker can delay the restart of its node, and so of the children
	// of other trees that wait for that node.
	maxScopedStopTime = 10 * time.Minute
	// minScopedInterval bounds the work that health checks make for the node, outside the child's limits.
	minScopedInterval = 100 * time.Millisecond
)

// workersIn visits the workers at all levels below a supervisor, with their paths. A worker with instances is
// visited once.
func workersIn(parent string, children []tree.ChildSpec) iter.Seq2[string, *tree.ChildSpec] {
	return func(yield func(string, *tree.ChildSpec) bool) {
		for i := range children {
			path := parent + "/" + children[i].ID
			if children[i].Program != nil && !yield(path, &children[i]) {
				return
			}
			for path, worker := range workersIn(path, children[i].Children) {
				if !yield(path, worker) {
					return
				}
			}
		}
	}
}

func checkAfter(file *tree.Spec) string {
	if len(file.After) == 0 {
		return ""
	}
	return fmt.Sprintf("has `after`, so a restart of %s would have to wait until this tree has stopped", file.After[0])
}

func checkApartFrom(w scopedWorker) string {
	for _, path := range w.placement.ApartFrom {
		if tree.TreeName(path) != w.tree {
			return fmt.Sprintf("has `apart_from: %s`, which would keep that child of another tree off its node", path)
		}
	}
	return ""
}

func checkUser(w scopedWorker) string {
	if w.User == w.caller.User || w.Container != nil {
		return ""
	}
	return fmt.Sprintf("must have `user: %s`: you may run programs as that user alone", w.caller.User)
}

func checkWeights(w scopedWorker) string {
	if w.Resources == nil || max(w.Resources.CPUWeight, w.Resources.IOWeight) <= tree.DefaultWeight {
		return ""
	}
	return fmt.Sprintf("has a weight above %d in `limits`, which would outrank other trees", tree.DefaultWeight)
}

func checkUlimits(w scopedWorker) string {
	for _, name := range slices.Sorted(maps.Keys(w.Limits)) {
		most, limit := w.caller.HighestUlimit(name), w.Limits[name]
		if max(uint64(limit.Soft), uint64(limit.Hard)) > most { // unlimited is -1, which becomes the largest value
			return fmt.Sprintf("has `ulimits.%s` above %d, which the node would raise with its own rights", name, most)
		}
	}
	return ""
}

func checkStopTime(w scopedWorker) string {
	total := min(cmp.Or(w.Grace, tree.DefaultGrace), 2*maxScopedStopTime) // bounded, so that the sum cannot overflow
	for _, hook := range slices.Concat(w.BeforeStop, w.AfterStop) {
		total += min(cmp.Or(hook.Timeout, tree.DefaultHookTimeout), 2*maxScopedStopTime)
	}
	if total <= maxScopedStopTime {
		return ""
	}
	return fmt.Sprintf("can take more than %.0f minutes to stop, with its `grace` and the timeouts of `before_stop` and `after_stop`; that would hold up the restart of its node",
		maxScopedStopTime.Minutes())
}

// healthCheck is what the three kinds of health checks have in common.
type healthCheck struct {
	key, url string
	interval time.Duration // 0 is the default
}

func healthChecksOf(p *tree.Program) (all []healthCheck) {
	if c := p.Probe; c != nil {
		all = append(all, healthCheck{"probe", c.HTTP, c.Interval})
	}
	if c := p.Readiness; c != nil {
		all = append(all, healthCheck{"readiness", c.HTTP, c.Interval})
	}
	if c := p.Liveness; c != nil {
		all = append(all, healthCheck{"liveness", c.HTTP, c.Interval})
	}
	return all
}

func checkIntervals(w scopedWorker) string {
	for _, c := range healthChecksOf(w.Program) {
		if c.interval != 0 && c.interval < minScopedInterval {
			return fmt.Sprintf("has `%s.interval` below %v, which would keep its node busy at the cost of other trees", c.key, minScopedInterval)
		}
	}
	return ""
}

// exampleName stands for the name of an instance, which the caller can choose later.
const exampleName = "selfware-instance-name"

// checkHealthURLs refuses a health check of the API, because the node would send it with its own account, which is
// usually root. TCP and gRPC checks cannot send a request that the API serves.
func checkHealthURLs(w scopedWorker) string {
	apiPort := portOf(w.caller.APIAddress)
	for _, c := range healthChecksOf(withExpandedURLs(w.Program)) {
		u, err := url.Parse(c.url)
		if strings.Contains(c.url, exampleName) && (err != nil || strings.Contains(u.Scheme+u.Host, exampleName)) {
			return fmt.Sprintf("has `%s.http` with $(%s) before its path, where a name could make the node call its own API", c.key, tree.EnvInstance)
		}
		if err == nil && apiPort != 0 && portOf(u.Host) == apiPort {
			return fmt.Sprintf("has `%s.http` with port %d, where the node would call its own API", c.key, apiPort)
		}
	}
	return ""
}

// withExpandedURLs returns p with $(NAME) expanded as its node would do it. A value that only the node knows is
// replaced by an example of the same form.
func withExpandedURLs(p *tree.Program) *tree.Program {
	if !slices.ContainsFunc(healthChecksOf(p), func(c healthCheck) bool { return strings.Contains(c.url, "$(") }) {
		return p
	}
	values := expand.PortsOf(p)
	values[tree.EnvInstance] = exampleName
	for _, name := range slices.Sorted(maps.Keys(p.Uses)) {
		values[name] = tree.Localhost + ":1"
	}
	if len(p.Files) > 0 {
		values[tree.EnvFiles] = "/files"
	}
	for _, v := range p.Volumes {
		values[v.Variable()] = "/volume"
		if p.Container != nil {
			values[v.Variable()] = v.Path
		}
	}
	if p.ExpandEnv {
		return expand.Program(p, values).Program
	}
	return p.With(values)
}

// portOf returns the port of host:port, or 0 if there is none.
func portOf(hostport string) int {
	_, text, _ := net.SplitHostPort(hostport)
	port, _ := strconv.Atoi(text)
	return port
}

// checkPorts refuses ports for which every node would use its own rights: to accept connections from other
// machines, to connect to something that need not be the program, or to take a number that is reserved for root.
func checkPorts(w scopedWorker) string {
	for _, port := range w.Ports {
		setting := ""
		switch {
		case port.Publish != 0 && !w.kept.published[publishedPortOf(w.child, port)]:
			setting = ".publish"
		case port.Listen != 0:
			setting = ".listen"
		case port.At != 0 && port.At < 1024:
			setting = " below 1024"
		default:
			continue
		}
		return beyondUser("ports."+port.Name+setting, w.caller.User)
	}
	return ""
}

func beyondUser(setting, user string) string {
	return fmt.Sprintf("has %s, with which the node does more for it than the user %s may", setting, user)
}

// refuseIf returns the check for a setting with which the node would do more than the program's user may.
func refuseIf(setting string, isSet func(*tree.Program) bool) func(scopedWorker) string {
	return func(w scopedWorker) string {
		if !isSet(w.Program) {
			return ""
		}
		return beyondUser(setting, w.caller.User)
	}
}

func hasCapabilities(p *tree.Program) bool {
	return p.Capabilities != nil && len(p.Capabilities.List) > 0
}

func hasLogSettings(p *tree.Program) bool {
	l := p.Log
	if l != nil && l.MaxAge == tree.DefaultLogAge { // a tree file sets it for every process
		l = l.WithMaxAge(0)
	}
	return l != nil && *l != tree.Log{Merge: l.Merge} && *l != tree.Log{Merge: l.Merge, To: "none"}
}

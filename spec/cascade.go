package spec

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// cascade describes what a child that keeps failing takes down with it.
type cascade struct {
	child      string // path of the failing child
	supervisor string // path of the supervisor that gives up because of the child
	workers    int    // number of workers below that supervisor
	staysDown  bool   // those workers stay down; otherwise they restart again and again
}

// String returns a warning that describes the cascade and the setting that prevents it. It returns "" if
// no other worker is affected.
func (f cascade) String() string {
	if f.workers < 2 {
		return ""
	}
	what := "every child of " + f.supervisor + " will be restarted with it, again and again"
	switch {
	case !strings.Contains(f.supervisor, "/"):
		what = "the whole tree " + f.supervisor + " will stop and stay down"
	case f.staysDown:
		what = "every child of " + f.supervisor + " will stop and stay down"
	}
	return fmt.Sprintf("if %s keeps failing and reaches its restart limit, %s; to keep the other children running, "+
		"add the line `on_exhausted: {retry_after: 5m}` to %[1]s and to every other child whose failure should not affect the rest", f.child, what)
}

// findWorstCascade returns the cascade that affects the most workers. It ignores a child, supervisor or
// tree that has on_exhausted, since the author of the file has chosen what happens there. In edition 2
// the tree always has on_exhausted.
func findWorstCascade(root *node, t *treeDraft) (worst cascade) {
	_, decided := root.get("on_exhausted")
	decided = decided || t.spec.Edition == tree.EditionServices
	worst.examineSupervisor(cascade{supervisor: t.spec.Name, staysDown: true}, t.spec.RestartPolicy, t.children, decided)
	return worst
}

// never is the time until giving up for a supervisor that never gives up.
const never = time.Duration(math.MaxInt64)

// examineSupervisor completes f, the cascade of the supervisor f.supervisor, and stores it in *worst if
// it is the worst so far.
//
// It assumes that every child fails as soon as it starts. The cause of the cascade is the child that
// makes the supervisor give up first, and after is how long that takes. hasOnExhausted is true if this
// supervisor or a supervisor above it has on_exhausted.
func (worst *cascade) examineSupervisor(f cascade, p tree.RestartPolicy, children []*draft, hasOnExhausted bool) (_ cascade, after time.Duration) {
	after = never
	for _, d := range children {
		_, said := d.templateOrSelf().node.get("on_exhausted")
		one, wait := cascade{child: f.supervisor + "/" + d.spec.ID, workers: 1}, time.Duration(0)
		escalates := !said && d.spec.RestartType != tree.Temporary && !d.isJob()
		if d.hasInstances() {
			one.workers, wait = cmp.Or(d.maxInstances(), 2), d.timeToRestartLimit(d.instancePolicy(p), 0)
		}
		if d.sup != nil {
			permanent := d.spec.RestartType == tree.Permanent
			one, wait = worst.examineSupervisor(cascade{supervisor: one.child, staysDown: !permanent}, d.sup.RestartPolicy, d.children, hasOnExhausted || said)
			escalates = !said && permanent && wait != never
		}
		f.workers += one.workers
		if !escalates {
			continue
		}
		if all := d.timeToRestartLimit(p, wait); all <= p.MaxSeconds && all < after {
			f.child, after = one.child, all
		}
	}
	if after != never && !hasOnExhausted && f.workers >= worst.workers {
		*worst = f
	}
	return f, after
}

// timeToRestartLimit returns how long a child takes to reach its restart limit if every run fails after
// uptime.
func (d *draft) timeToRestartLimit(p tree.RestartPolicy, uptime time.Duration) time.Duration {
	n := p.MaxRestarts
	if d.spec.MaxRestarts != nil {
		n = *d.spec.MaxRestarts
	}
	waits, _ := sumBackoffs(p.Backoff, n)
	return waits + time.Duration(n)*uptime
}

// instancePolicy returns the restart policy for the instances of a child: the policy of its pool, or
// else the policy of its supervisor.
func (d *draft) instancePolicy(supervisorPolicy tree.RestartPolicy) tree.RestartPolicy {
	if d.pool != nil {
		return d.pool.policy
	}
	return supervisorPolicy
}

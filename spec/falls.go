package spec

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// fall is what a child that keeps failing takes down with it.
type fall struct {
	child   string // its path
	of      string // the supervisor that gives up because of it
	workers int    // below that
	good    bool   // for good; otherwise they restart again and again
}

// String says so in one sentence, with the line that prevents it; "" if nobody else falls.
func (f fall) String() string {
	if f.workers < 2 {
		return ""
	}
	what := "all of " + f.of + " restarts with it, again and again"
	switch {
	case !strings.Contains(f.of, "/"):
		what = "the whole tree " + f.of + " stops for good"
	case f.good:
		what = "all of " + f.of + " stops for good"
	}
	return fmt.Sprintf("if a child such as %s keeps failing, %s; add to each child that the others can do without: on_exhausted: {retry_after: 5m}", f.child, what)
}

// worstFall finds the fall of the most workers. If the file has on_exhausted, at a child, a supervisor
// or the tree, its author knows what happens there, so that is no fall.
func worstFall(root *node, t *treeDraft) (worst fall) {
	_, decided := root.get("on_exhausted")
	worst.below(fall{of: t.spec.Name, good: true}, t.spec.RestartPolicy, t.children, decided)
	return worst
}

// never is the time after which a supervisor gives up that does not.
const never = time.Duration(math.MaxInt64)

// below completes f, which is the fall of a supervisor: because of the child that makes it give up
// first, if each fails at once whenever it starts. after is how long that takes.
func (worst *fall) below(f fall, p tree.RestartPolicy, children []*draft, decided bool) (_ fall, after time.Duration) {
	after = never
	for _, d := range children {
		_, said := d.worker().node.get("on_exhausted")
		one, wait := fall{child: f.of + "/" + d.spec.ID, workers: 1}, time.Duration(0)
		escalates := !said && d.spec.RestartType != tree.Temporary && !d.isJob()
		if d.many() {
			one.workers, wait = cmp.Or(d.most(), 2), d.spends(d.instancePolicy(p), 0)
		}
		if d.sup != nil {
			permanent := d.spec.RestartType == tree.Permanent
			one, wait = worst.below(fall{of: one.child, good: !permanent}, d.sup.RestartPolicy, d.children, decided || said)
			escalates = !said && permanent && wait != never
		}
		f.workers += one.workers
		if !escalates {
			continue
		}
		if all := d.spends(p, wait); all <= p.MaxSeconds && all < after {
			f.child, after = one.child, all
		}
	}
	if after != never && !decided && f.workers >= worst.workers {
		*worst = f
	}
	return f, after
}

// spends returns how long the budget of a child lasts if it always fails so long after its start.
func (d *draft) spends(p tree.RestartPolicy, after time.Duration) time.Duration {
	n := p.MaxRestarts
	if d.spec.MaxRestarts != nil {
		n = *d.spec.MaxRestarts
	}
	waits, _ := waits(p.Backoff, n)
	return waits + time.Duration(n)*after
}

// instancePolicy is the policy by which the instances of a child restart. above is that of its
// supervisor.
func (d *draft) instancePolicy(above tree.RestartPolicy) tree.RestartPolicy {
	if d.pool != nil {
		return d.pool.policy
	}
	return above
}

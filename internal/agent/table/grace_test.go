package table

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

func TestWithGraceHasTheRealDeadline(t *testing.T) {
	const lease, grace = 4 * time.Second, 40 * time.Second
	const ofGrace, ofLease = grace * 19 / 20, (lease - leaseMargin) * 19 / 20
	for name, c := range map[string]struct {
		isExclusive, isFailing bool
		renewals               int // one per second
		deadline, ends         time.Duration
	}{
		"no lease":                 {false, true, 0, ofGrace, ofGrace},
		"a lease that is renewed":  {true, false, 60, ofGrace, ofGrace},
		"a lease that has failed":  {true, true, 0, ofLease, ofLease},
		"a lease that fails later": {true, false, 10, ofGrace, 10*time.Second + lease - leaseMargin},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, began := newRig(t), time.Now()
			r.cfg.IsLeaseFailing = func() bool { return c.isFailing }
			var deadline, ended time.Time
			if err := r.funcs.Register("f", func(ctx context.Context, _ function.Life) error {
				<-ctx.Done()
				cleanup, cancel := supervisor.WithGrace(ctx)
				defer cancel()
				<-cleanup.Done()
				deadline, _ = cleanup.Deadline()
				ended = time.Now()
				return nil
			}); err != nil {
				t.Fatal(err)
			}
			l := launch("t/a", 1, tree.Program{Grace: grace})
			l.Exclusive = c.isExclusive
			r.Hold(r.cfg.Clock() + lease)
			r.start(l)
			r.Stop(l.Ref, "test")
			for range c.renewals {
				time.Sleep(time.Second)
				r.Hold(r.cfg.Clock() + lease)
			}
			time.Sleep(grace)
			if err := r.end(); err != nil || len(r.fatal) > 0 || deadline.Sub(began) != c.deadline || ended.Sub(began) != c.ends {
				t.Errorf("%s: deadline %v, end %v, errors %v and %v; want %v and %v", name, deadline.Sub(began), ended.Sub(began), err, r.fatal, c.deadline, c.ends)
			}
		})
	}
}

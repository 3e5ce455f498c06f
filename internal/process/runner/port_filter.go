package runner

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/network/portfilter"
)

// PortFilter returns what closes the ports of the node's programs to other machines.
func (r *Runner) PortFilter() *portfilter.Filter { return r.portFilter }

// waitForPortFilter is the step that keeps a child from listening on a port before that port is closed.
func (r *Runner) waitForPortFilter(p *proc) error {
	if p.kind != kindChild || p.start.spec.Memo == "" || !r.portFilter.IsClosing() { // only a child with ports has a memo
		return nil
	}
	return r.runInBackground(p, backgroundWork{patience: time.Millisecond, run: func(ctx context.Context) startStep {
		r.portFilter.WaitUntilClosed(ctx)
		return func(*Runner, *proc) error { return nil }
	}})
}

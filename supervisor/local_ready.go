package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// Ready waits until all children are up: each component runs, and has called Ready if its child
// needs that (Child.Ready). A child that has finished counts as up. It returns an error that names
// those that are not up, and why, if ctx ends before that, or if a child is down and stays down. If
// the supervisor ends meanwhile, that is ErrStopped or, if it gave up, what Wait returns.
func (h *Handle) Ready(ctx context.Context) error {
	up := make(chan error, 1)
	h.ask(func() {
		h.local.waiters = append(h.local.waiters, up)
		h.local.answerReady()
	})
	select {
	case err := <-up:
		return err
	case <-h.local.done:
		return cmp.Or(h.local.err, ErrStopped)
	case <-ctx.Done():
	}
	err := context.Cause(ctx)
	h.read(func() {
		h.local.waiters = slices.DeleteFunc(h.local.waiters, func(w chan<- error) bool { return w == up })
		err = h.local.notUp(err)
	})
	return err
}

// answerReady answers those who wait until all are up, if that can be said now.
func (l *local) answerReady() {
	if len(l.waiters) == 0 {
		return
	}
	var answer error
	switch _, again := l.tree.RetryAt(); {
	case l.closing:
		answer = cmp.Or(l.outcome(), ErrStopped)
	case l.tree.root.unsettled > 0 || again:
		return
	case len(l.down()) > 0:
		answer = l.notUp(nil)
	}
	for _, w := range l.waiters {
		w <- answer
	}
	l.waiters = nil
}

// down lists the workers that are not up, or about to be.
func (l *local) down() (down []*localChild) {
	for _, c := range l.children {
		if c != nil && c.node.life.Phase != tree.PhaseRunning && c.node.life.Phase != tree.PhaseFinished {
			down = append(down, c)
		}
	}
	return down
}

// notUp names the workers that are not up. why may be nil.
func (l *local) notUp(why error) error {
	var names []string
	for _, c := range l.down() {
		s, _ := l.status(c.node.path)
		names = append(names, fmt.Sprintf("%s is %s (%s)", s.Path, s.Phase, s.Reason))
	}
	what := l.name + " is not up: "
	if why != nil {
		return fmt.Errorf("%s%w: %s", what, why, strings.Join(names, "; "))
	}
	return errors.New(what + strings.Join(names, "; "))
}

// slowStart is how long a component may take to call Ready until the log says that it has not.
const slowStart = tree.DefaultGrace

// slow says that a component has yet to call Ready. Others may wait for it.
func (l *local) slow(f *localLife) {
	if !f.current() || f.toldToStop || f.up.Load() {
		return
	}
	path := f.child.node.path
	l.speaker.say(slog.LevelWarn, fmt.Sprintf("%s is not up after %s: it has not called supervisor.Ready%s",
		path, short(slowStart), l.waitingFor(f.child.node)), "child", path)
}

// waitingFor says how many children start only when n is up.
func (l *local) waitingFor(n *node) string {
	waiting := 0
	for _, x := range l.tree.root.workers() {
		if x.waits() && n.precedes(x) {
			waiting++
		}
	}
	switch waiting {
	case 0:
		return ""
	case 1:
		return "; one child waits for it"
	}
	return fmt.Sprintf("; %d children wait for it", waiting)
}

package supervisor

import (
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file warns about settings that are valid but cannot have the intended effect. Build does not
// refuse them, since existing programs run with them.

// warnAboutSettings logs the warnings, the first time that a supervisor starts.
func (l *eventLoop) warnAboutSettings() {
	if !l.sup.warned.CompareAndSwap(false, true) || !l.logger.isEnabled(slog.LevelWarn) {
		return
	}
	s := l.sup.spec
	if s.RetryAfter > 0 && s.RetryAfter < time.Microsecond {
		l.warnMissingUnit(s.Name, "RetryAfter", s.RetryAfter)
	}
	l.warnAboutPolicy(s.Name, s.RestartPolicy, s.Children)
	for _, c := range l.children {
		l.warnAboutGrace(c)
	}
}

// warnAboutGrace logs that the grace period of c lacks a unit. c may be nil.
func (l *eventLoop) warnAboutGrace(c *localChild) {
	if c != nil && c.grace < time.Microsecond {
		l.warnMissingUnit(c.node.Path(), "Grace", c.grace)
	}
}

func (l *eventLoop) warnAboutPolicy(path string, p RestartPolicy, children []tree.ChildSpec) {
	if base := p.Backoff.Base; base > 0 && base < time.Microsecond {
		l.warnMissingUnit(path, "Backoff.Base", base)
	}
	if b := p.Backoff; b.Kind == Exponential && b.Max < b.Base {
		l.logger.logLine(slog.LevelWarn, fmt.Sprintf("%s: Backoff.Max is %s, less than the Base of %s: each restart comes after %s, without a back-off; set Max to the longest wait, such as time.Minute",
			path, formatDuration(b.Max), formatDuration(b.Base), formatDuration(b.Max)))
	}
	told := false // the limit of the policy has been checked, for all children without their own limit
	for i := range children {
		c := &children[i]
		l.warnAboutChild(path, c)
		if c.RestartType == Temporary || p.Shared() && len(children) > 1 {
			continue // it never restarts, or its siblings use up the limit too
		}
		most := p.MaxRestarts
		if c.MaxRestarts != nil {
			most = *c.MaxRestarts
		} else if told {
			continue
		}
		told = told || c.MaxRestarts == nil
		if waits, sum := describeBackoffs(p, most); sum > p.MaxSeconds {
			l.logger.logLine(slog.LevelWarn, fmt.Sprintf("%s/%s may restart %d times in %s but can never reach that limit, because it waits before each restart: %s = %s. If it always fails, it restarts forever; lower MaxRestarts, or raise MaxSeconds",
				path, c.ID, most, formatDuration(p.MaxSeconds), waits, formatDuration(sum)))
		}
	}
}

// warnAboutChild logs the warnings about a child of the supervisor at path that do not depend on that supervisor.
func (l *eventLoop) warnAboutChild(path string, c *tree.ChildSpec) {
	if c.Supervisor != nil {
		l.warnAboutPolicy(path+"/"+c.ID, c.Supervisor.RestartPolicy, c.Children)
	}
	if x := c.OnExhausted; x != nil && x.RetryAfter > 0 && x.RetryAfter < time.Microsecond {
		l.warnMissingUnit(path+"/"+c.ID, "RetryAfter", x.RetryAfter)
	}
}

// describeBackoffs lists the back-offs before the given number of restarts in a row, and returns their
// sum. It stops as soon as the sum exceeds the period of the policy.
func describeBackoffs(p RestartPolicy, restarts int) (string, time.Duration) {
	var words []string
	sum := time.Duration(0)
	for i := 0; i < restarts && sum <= p.MaxSeconds; i++ {
		wait := p.Backoff.Duration(i)
		sum += wait
		words = append(words, formatDuration(wait))
		if len(words) > 8 {
			words = append(words[:4], "...", formatDuration(wait))
		}
	}
	return strings.Join(words, " + "), sum
}

// warnMissingUnit logs that a duration was probably meant to have a unit.
func (l *eventLoop) warnMissingUnit(path, field string, d time.Duration) {
	l.logger.logLine(slog.LevelWarn, fmt.Sprintf("%s: %s is %v; if it is meant to be %d seconds, write %d * time.Second", path, field, d, d, d))
}

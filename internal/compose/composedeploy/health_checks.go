package composedeploy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// This file implements upload.HealthCheckUser. Docker keeps an unhealthy container running, so a worker may share the image of a
// server whose check it can never pass. A HEALTHCHECK is therefore used only if another service waits for it.

// DefaultDeadline is the default of update.deadline in a tree file.
const DefaultDeadline = 5 * time.Minute

// CheckConverter returns a program with the checks that a service gets from the HEALTHCHECK of its image.
type CheckConverter func(image.HealthCheck) (*tree.Program, error)

// listWaiters returns the ids of the children of a tree that wait until a child is ready.
func listWaiters(t tree.Spec, id string) (waiters []string) {
	for _, c := range t.Children {
		if slices.Contains(c.StartsAfter, tree.StartCondition{ID: id, Until: tree.UntilReady}) {
			waiters = append(waiters, c.ID)
		}
	}
	return waiters
}

// IsAwaited reports whether another service waits until a service is healthy.
func (p *Project) IsAwaited(id string) bool { return len(listWaiters(p.Tree, id)) > 0 }

// WantsHealthCheck reports whether a service uses the HEALTHCHECK of its image.
func (p *Project) WantsHealthCheck(id string) bool {
	return p.ImageChecks[id] != nil && p.IsAwaited(id)
}

// CanHealthCheckWait reports whether an earlier version has deployed a service without its check, although the same services
// waited for it.
func (p *Project) CanHealthCheckWait(id string) bool {
	running, earlier := ProgramsByService(p.Running)[id], listWaiters(p.Running, id)
	hasNewWaiter := slices.ContainsFunc(listWaiters(p.Tree, id), func(waiter string) bool { return !slices.Contains(earlier, waiter) })
	return !hasNewWaiter && !hasCheckCommand(running) && containerOf(running).Info.HealthCheck == ""
}

func hasCheckCommand(p *tree.Program) bool {
	return p != nil && p.Readiness != nil && len(p.Readiness.Exec) > 0
}

// AdoptHealthCheck gives a check to c, which is a child of s. It also changes p.Tree, for StartTime.
func (p *Project) AdoptHealthCheck(s *tree.Spec, c *tree.ChildSpec, check image.HealthCheck) error {
	checked, err := p.ImageChecks[c.ID](check)
	if err != nil {
		return err
	}
	own := indexWorkers(p.Tree.Children)[c.ID]
	copyChecks(c.Program, checked)
	copyChecks(own.Program, checked)
	if !p.Services[c.ID].Settings.Get("healthcheck").Get("start_period").IsNull {
		return nil // the deadline allows for it already
	}
	for _, update := range []*tree.UpdatePolicy{s.Update, c.Update, p.Tree.Update, own.Update} {
		if update != nil && 2*check.StartPeriod > cmp.Or(update.Deadline, DefaultDeadline) {
			update.Deadline = 2 * check.StartPeriod
		}
	}
	return nil
}

// KeepRunningHealthCheck gives c the command that checks it in the running tree, and reports whether there is one. A command with
// encrypted words comes from a healthcheck that the service no longer has.
func (p *Project) KeepRunningHealthCheck(c *tree.ChildSpec) bool {
	running := ProgramsByService(p.Running)[c.ID]
	if !hasCheckCommand(running) || strings.Contains(strings.Join(running.Readiness.Exec, " "), risk.ComposeArgumentPrefix) {
		return false
	}
	copyChecks(c.Program, running)
	return true
}

// copyChecks replaces the readiness check of a program. It keeps a startup check, which can only come from x-selfware.
func copyChecks(to, from *tree.Program) {
	to.Readiness, to.Probe, to.ExpandEnv = from.Readiness, cmp.Or(to.Probe, from.Probe), to.ExpandEnv || from.ExpandEnv
}

// WarnOfHealthCheck gives the line that would use the HEALTHCHECK of a service's image, unless the project has replaced that check.
func (p *Project) WarnOfHealthCheck(c *tree.ChildSpec, check image.HealthCheck, warn func(string)) {
	if p.ImageChecks[c.ID] == nil || c.Job != nil {
		return
	}
	var words, keys []string
	for _, word := range check.Test {
		words = append(words, quote(word))
	}
	for key, d := range map[string]time.Duration{"interval": check.Interval, "timeout": check.Timeout, "start_period": check.StartPeriod, "start_interval": check.StartInterval} {
		if d > 0 {
			keys = append(keys, fmt.Sprintf(", %s: %v", key, d))
		}
	}
	if check.Retries > 0 {
		keys = append(keys, fmt.Sprint(", retries: ", check.Retries))
	}
	slices.Sort(keys)
	warn(fmt.Sprintf("the HEALTHCHECK of its image is not used, because no service waits for it; if the service runs the program "+
		"that it checks, add `healthcheck: {test: [%s]%s}`; otherwise `healthcheck: {disable: true}` silences this warning", strings.Join(words, ", "), strings.Join(keys, "")))
}

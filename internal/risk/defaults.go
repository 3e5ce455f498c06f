package risk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/logstream"
	"github.com/selfware/selfware/tree"
)

// This file has the risks that come from leaving a key out, as a file does that was written for other defaults.

// addExpiringLogs lists the workers whose logs are deleted earlier than before.
func (l *comparer) addExpiringLogs() {
	byOldAge := make(map[time.Duration][]string)
	for _, name := range slices.Sorted(maps.Keys(l.before)) {
		if l.after[name] == nil || l.before[name].Program.Func != "" {
			continue
		}
		if was, is := logAgeOf(l.before[name]), logAgeOf(l.after[name]); is > 0 && (was == 0 || is < was) {
			byOldAge[was] = append(byOldAge[was], name)
		}
	}
	for _, age := range slices.Sorted(maps.Keys(byOldAge)) {
		change, setting := "begin to expire", "log: {max_age: never}"
		if age > 0 {
			change, setting = "expire earlier", fmt.Sprintf("log: {max_age: %gh}", age.Hours())
		}
		names := byOldAge[age]
		l.risks.AddHarmful(HistoryShortened, "the logs of "+listSomeNames(names)+" "+change+", so old logs are deleted", l.advice.AdviseSetting(nameOneOrEach(names), setting))
	}
}

// addSmallerLogs lists the workers of whose logs the node keeps fewer bytes than before.
func (l *comparer) addSmallerLogs() {
	for _, name := range slices.Sorted(maps.Keys(l.before)) {
		if l.after[name] == nil {
			continue
		}
		oldFiles, oldSize := logLimitsOf(l.before[name])
		files, size := logLimitsOf(l.after[name])
		if files < oldFiles || int64(files+1)*size < int64(oldFiles+1)*oldSize {
			l.risks.AddHarmful(HistoryShortened, "the node keeps fewer or smaller log files of "+name+", so old logs are deleted",
				l.advice.AdviseSetting(name, fmt.Sprintf("log: {keep: %d, max_size: %dKiB}", oldFiles, oldSize>>10)))
		}
	}
}

func logLimitsOf(w *tree.ChildSpec) (rotatedFiles int, fileSize int64) {
	log := cmp.Or(w.Program.Log, &tree.Log{})
	return cmp.Or(log.Keep, logstream.DefaultKeep), cmp.Or(log.MaxSize, logstream.DefaultFileSize)
}

func logAgeOf(w *tree.ChildSpec) time.Duration {
	if w.Program.Log == nil {
		return 0
	}
	return w.Program.Log.MaxAge
}

// addNewRetries lists the workers that are retried, although their failure has stopped a supervisor or the tree for good.
func (l *comparer) addNewRetries() {
	before, after := l.findOutcomes(l.Running), l.findOutcomes(l.Next)
	var names []string
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if before[name] == stopsSupervisor && after[name] == isRetried {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		l.risks.AddHarmful(Retried, "a failure of "+listSomeNames(names)+" is retried without end, instead of stopping the tree or its supervisor for good",
			"keep each `on_exhausted` that `selfware-node tree --file "+l.Running.Name+"` prints")
	}
}

// outcome is what happens in the end to a worker that keeps failing.
type outcome int

const (
	endsAlone outcome = iota
	stopsSupervisor
	isRetried
)

// findOutcomes returns the outcome of each worker, by the result of nameWorker.
func (l *comparer) findOutcomes(t tree.Spec) map[string]outcome {
	outcomes := make(map[string]outcome)
	var visit func(parent string, children []tree.ChildSpec, ofEscalation outcome)
	visit = func(parent string, children []tree.ChildSpec, ofEscalation outcome) {
		for i := range children {
			c, path := &children[i], parent+"/"+children[i].ID
			result := findOutcome(c, ofEscalation)
			if c.Program != nil {
				outcomes[l.nameWorker(path)] = result
			}
			visit(path, c.Children, result)
		}
	}
	if t.RetryAfter > 0 {
		visit(t.Name, t.Children, isRetried)
	} else {
		visit(t.Name, t.Children, stopsSupervisor)
	}
	return outcomes
}

// findOutcome returns the outcome of a worker, or of the workers that make the supervisor c give up. ofEscalation is the outcome if
// c escalates.
func findOutcome(c *tree.ChildSpec, ofEscalation outcome) outcome {
	isSupervisor := c.Program == nil
	switch {
	case c.Job != nil:
		return endsAlone
	case c.OnExhausted != nil && c.OnExhausted.RetryAfter > 0:
		return isRetried
	case isSupervisor && (c.OnExhausted != nil || c.RestartType == tree.Transient || c.RestartType == tree.Temporary):
		return stopsSupervisor
	case c.OnExhausted != nil || c.RestartType == tree.Temporary:
		return endsAlone
	}
	return ofEscalation
}

// listSomeNames returns the first few names as a phrase.
func listSomeNames(names []string) string {
	const maxNamed = 10
	if more := len(names) - maxNamed; more > 0 {
		names = append(names[:maxNamed:maxNamed], fmt.Sprintf("%d more", more))
	}
	return textutil.AndList(names)
}

func nameOneOrEach(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return "each of them"
}

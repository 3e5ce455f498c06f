package web

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm/eventcode"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

func (p *page) describeWorker(h *head, t *core.Tree, c core.Outline) {
	does := map[tree.Phase]string{
		tree.PhaseRunning: "runs", tree.PhaseStarting: "starts", tree.PhaseStopping: "stops", tree.PhaseBackoff: "waits to restart",
		tree.PhasePending: "waits to start", tree.PhaseAway: "waits for its node", tree.PhaseFailed: "has failed", tree.PhaseFinished: "has finished",
	}
	if p.sleepOf(c.Status).IsAsleep() {
		does[tree.PhaseRunning] = "is asleep"
	}
	if p.isUnreachable(c.Node) {
		does[tree.PhaseRunning] = "was last seen"
	}
	if p.isStoppedByItsSupervisor(c.Status) {
		does[c.Phase] = "has stopped with its supervisor"
	}
	h.Headline += " " + cmp.Or(does[c.Phase], "is "+string(c.Phase))
	if node := p.names.Of(c.Node); node != "" {
		h.Headline += " on " + node
		h.Links = append(h.Links, link{Text: "Node " + node, URL: nodeURL(node)})
	}
	h.Links = append(h.Links, link{Text: "Log", URL: "#log"}, link{Text: "Timeline", URL: withQuery(timePath, "path", c.Path)})
	h.Lines = append(h.Lines, fmt.Sprintf("In this state for %s. Restarts so far: %s, moves: %s.", p.formatAge(c.Since), textutil.Number(c.Restarts), textutil.Number(c.Moves)))
	if sleep := p.sleepOf(c.Status); sleep != nil {
		h.Lines = append(h.Lines, "It has a process only while it has clients. Wakes in this run: "+textutil.Number(sleep.Wakes)+".")
	}
	u := p.usageOf(c.Status)
	switch {
	case u != nil && u.Waiting != "":
		h.Lines = append(h.Lines, withFullStop("Its start waits: "+u.Waiting))
	case waitsForEarlierChildren(c):
		h.Lines = append(h.Lines, "It waits for the children that start before it.")
	case c.Phase == tree.PhaseStarting:
		p.afterView = append(p.afterView, func(ctx context.Context, f *frame) { f.addWhyStarting(ctx, h, c.Path) })
	}
	if p.isSuspect(p.v.Where()[c.Path]) {
		h.Lines = append(h.Lines, "Its node is suspect: it does not answer, but is not lost yet.")
	}
	if standIn := problems.DescribeStandIn(p.v, c.Path); standIn != "" {
		h.Lines = append(h.Lines, p.capitalizeUnlessName(withFullStop(p.sentenceForViewer(standIn))))
	}
	if c.Extra && !c.StandIn {
		h.Lines = append(h.Lines, "It is an extra instance, which only runs while the other instances are replaced.")
	}
	if secret := t.LacksSecret(c.Path); secret != "" {
		h.Lines = append(h.Lines, "It needs the secret "+secret+".")
	} else if c.Phase == tree.PhasePending {
		if r, waits := decide.Explain(p.v, c.Path); waits && r.Node == "" {
			h.Lines = append(h.Lines, withFullStop("It waits for a node: "+p.sentenceForViewer(r.Why)))
		}
	}
}

func waitsForEarlierChildren(c core.Outline) bool {
	return c.Phase == tree.PhaseStarting && c.Below.Queued()
}

// addWhyStarting adds a line about the hook or the health check for which a worker waits, if its node answers.
func (f *frame) addWhyStarting(ctx context.Context, h *head, path string) {
	why, _ := f.whyStarting.get(ctx, time.Second, func(ctx context.Context) (string, error) { return f.source.WhyStarting(ctx, path) })
	if why != "" {
		h.Lines = append(h.Lines, withFullStop("Its start waits: "+why))
	}
}

// workerFacts says what a worker runs. Only viewers who may read tree files get its command and its folder.
func (p *page) workerFacts(t *core.Tree, c core.Outline) (facts []fact) {
	switch {
	case c.Revision == t.Version():
		facts = append(facts, fact{Label: "Revision", Value: fmt.Sprintf("%d (current)", c.Revision)})
	case c.Revision > 0:
		facts = append(facts, fact{Label: "Revision", Value: fmt.Sprintf("%d (the current revision is %d)", c.Revision, t.Version())})
	}
	program := c.Below.Spec().Program
	if program.Container != nil {
		facts = append(facts, fact{"Image", program.Container.Image, true})
	}
	if p.rights.Role >= access.Operate {
		facts = append(facts, fact{"Command", cmdline.Join(program.Command()), true}, fact{"Function", program.Func, true},
			fact{"Folder", program.Dir, true}, fact{Label: "User", Value: program.User})
		for _, files := range program.Files {
			facts = append(facts, fact{strings.TrimSpace("Files " + files.Arch), truncateUTF8(files.Digest, len("sha256:")+12), true})
		}
	}
	if pid := p.pidOf(c.Status, program); pid != 0 {
		facts = append(facts, fact{Label: "Process id", Value: fmt.Sprint(pid)})
	}
	if program.Idle > 0 {
		facts = append(facts, fact{Label: "Falls asleep", Value: "after " + textutil.Duration(program.Idle) + " without a client"})
	}
	if c.Exclusive {
		facts = append(facts, fact{Label: "Exclusive", Value: "at most one process in the cluster"})
	}
	return withoutEmptyFacts(facts)
}

// pidOf returns the pid of a worker, or 0. The pid in the state is out of date once the worker has slept.
func (p *page) pidOf(st tree.Status, program *tree.Program) int {
	if sleep := p.sleepOf(st); sleep != nil {
		return sleep.PID
	}
	if program.Idle > 0 && p.usageOf(st) == nil {
		return 0
	}
	return st.PID
}

func formatMemoryUsage(u *nodereport.ChildUsage) string {
	if u.MemoryLimit > 0 {
		return formatMiB(u.Memory) + " of " + formatMiB(u.MemoryLimit)
	}
	return formatMiB(u.Memory)
}

// addWorkerBlocks adds the blocks below the headline of a worker's page.
func (p *page) addWorkerBlocks(t *core.Tree, c core.Outline) {
	history := t.History(c.Path)
	p.addBlock("facts", p.workerFacts(t, c))
	p.addWorkerCharts(t, c, history)
	p.addServiceBlocks(t, c)
	p.addBlock("lanes", p.workerRunsChart(c.Status, history))
	b := p.describeRestartLimits(t.Ladder(c.Path, p.moment.Now))
	if s := shapeOfPhase(c.Phase); s == shapeAct || s == shapeStopped {
		b.Next = ""
	}
	isListed := slices.ContainsFunc(p.list.Problems, func(q view.Problem) bool { return q.Kind == view.OutOfMemory && affectsPath(&q, c.Path) })
	b.Peak, b.Limit = proposeMemoryLimit(p.usageOf(c.Status), isListed && wasLastKilledAtOwnLimit(history))
	p.addBlock("budgets", b)
	p.addWorkerStory(t, c, history)
}

// addWorkerStory adds the decisions about a worker, and its log.
func (p *page) addWorkerStory(t *core.Tree, c core.Outline, history []tree.Decision) {
	why := new(workerHistory)
	for i, d := range slices.Backward(history) {
		if d.Verdict == tree.VerdictUp && i < len(history)-1 {
			continue // the lanes show it
		}
		e := event{Key: fmt.Sprint(d.Index, ".", d.Pos, d.Verdict), At: p.formatTime(p.wallTime(d.Time)), Shape: shapeOfDecision(&d)}
		e.Text = strings.TrimPrefix(p.sentenceForViewer(d.Sentence), c.Path+" ")
		if d.Times() > 1 {
			e.More = link{Text: fmt.Sprintf("%s times in %s", textutil.Number(d.Times()), view.Span(d.Time-d.FirstTime())), URL: withQuery(timePath, "path", c.Path)}
		}
		why.Events = append(why.Events, e)
	}
	p.addBlock("story", why)
	workers := []string{c.Path}
	if parent, ok := t.Outline(parentOf(c.Path), p.moment.Now); ok && p.query.Get("log") == "siblings" {
		for other := range parent.Below.All() {
			if other.Worker() && other.Path() != c.Path && len(workers) <= maxLogs {
				workers = append(workers, other.Path())
			}
		}
	}
	p.afterView = append(p.afterView, func(ctx context.Context, f *frame) { p.addLog(ctx, f, why, workers) })
}

// restartLimits shows what further crashes would do.
type restartLimits struct {
	Next  string
	Rungs []restartLimitRow
	// Peak is a sentence about the worker's peak memory. Limit is a suggested line for its tree file.
	Peak, Limit string
}

type restartLimitRow struct {
	Path   string
	Budget restartMeter
	Frees  stamp
	Then   string
}

func (p *page) describeRestartLimits(ladder []core.Rung) (b restartLimits) {
	if len(ladder) == 0 {
		return restartLimits{Next: "It has no restart limit: its supervisor does not restart it after a crash."}
	}
	for i, r := range ladder {
		row := restartLimitRow{Path: r.Path, Budget: restartMeter(r.Budget), Then: r.Ends + " stops, and stays down"}
		switch {
		case r.Ends == "":
			row.Then = describeRestart(ladder[i+1])
		case r.RetryAfter > 0:
			row.Then = r.Ends + " stops, and starts again " + formatBackoff(r.RetryAfter)
		}
		if r.Budget.Used > 0 {
			row.Frees = p.formatTime(p.wallTime(r.Frees))
		}
		b.Rungs = append(b.Rungs, row)
	}
	next := b.Rungs[len(ladder)-1].Then
	if i := slices.IndexFunc(ladder, func(r core.Rung) bool { return !r.Budget.Spent() }); i >= 0 {
		next = describeRestart(ladder[i])
	}
	b.Next = "At the next crash, " + next + "."
	return b
}

func describeRestart(r core.Rung) string {
	text := r.Path + " restarts " + formatBackoff(r.Delay)
	if r.Workers > 1 {
		text += ", " + formatChildCount(r.Workers) + " in all"
	}
	return text
}

// wasLastKilledAtOwnLimit reports whether a worker's latest kill for memory was at its own limit, and not for a full machine.
func wasLastKilledAtOwnLimit(history []tree.Decision) bool {
	for _, d := range slices.Backward(history) {
		if d.Cause.Kind == tree.CauseOOM {
			return !eventcode.IsStoredCauseFullMachine(d)
		}
	}
	return false
}

// proposeMemoryLimit suggests a limit 50 % above the peak. For a child that was killed at its limit, the
// limit counts as the peak, whatever its current run uses.
func proposeMemoryLimit(u *nodereport.ChildUsage, killed bool) (peak, limit string) {
	const step = 16 << 20
	if u == nil || u.MemoryPeak == 0 {
		return "", ""
	}
	most := u.MemoryPeak
	peak = "Its memory has peaked at " + formatMiB(most) + " MiB in this run."
	if killed && u.MemoryLimit > 0 {
		most, peak = u.MemoryLimit, "Its memory has reached the limit of "+formatMiB(u.MemoryLimit)+" MiB."
	}
	proposed := (most + most/2 + step - 1) / step * step
	if proposed <= u.MemoryLimit {
		return peak, ""
	}
	return peak, fmt.Sprintf("limits: {memory: %dMiB}", proposed>>20)
}

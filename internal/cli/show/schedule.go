package show

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/tree"
)

// Schedules prints what happens to each child if it crashes immediately each time it starts.
func Schedules(w io.Writer, all []simulate.Schedule, s Style) {
	fmt.Fprintln(w, "If a child crashes immediately each time it starts, and nothing else happens:")
	for _, one := range all {
		fmt.Fprintln(w)
		printRestartSchedule(w, one, s)
	}
	fmt.Fprintln(w, "\nIn a cluster each wait is randomly up to 10% shorter, so that children that crashed together do not restart together.")
}

func printRestartSchedule(w io.Writer, one simulate.Schedule, s Style) {
	fmt.Fprintf(w, "%s: %s, %s of %s; %s\n", s.colorize(bold, Clean(one.Path)), one.RestartType, one.Strategy, Clean(one.Supervisor), describeRestartPolicy(one))
	if one.Significant != "" {
		fmt.Fprintf(w, "  significant: %s\n", one.Significant)
	}
	t := table{style: s, head: []string{"AT", "CRASH", "VERDICT", "WHO", "WAIT", "WINDOW", "NODE", "THEN"}}
	rounds := splitIntoRounds(one.Steps)
	for i, round := range rounds {
		if i > 0 && repeatsPreviousRound(rounds[i-1], round) {
			t.addRow(textCell("…"), textCell(formatCrashRange(round)), textCell("as before"), textCell(""), textCell(""), textCell(""), textCell(""), textCell(""))
			round = round[countChildRestarts(round):]
		}
		for _, step := range round {
			t.addRow(stepCells(step)...)
		}
	}
	t.print(w, "  ")
	fmt.Fprintf(w, "  => %s\n", one.End)
	for _, l := range one.Exits.Lists() {
		if len(l.Exits) > 0 {
			fmt.Fprintf(w, "  %s %s\n", formatExitList(l.Exits), exitRuleOutcomes[l.Verdict])
		}
	}
}

// exitRuleOutcomes describes the effect of each exit rule.
var exitRuleOutcomes = map[tree.Verdict]string{
	tree.VerdictFinish:   "means success: the child has finished, and no restart is counted (finish_on)",
	tree.VerdictFail:     "is final: the child has failed and stays down, and no restart is counted (never_restart_on)",
	tree.VerdictMove:     "counts as a crash, and moves the child to another node at once (move_on)",
	tree.VerdictEscalate: "is fatal: its supervisor gives up at once (escalate_on)",
}

// formatExitList formats a list of codes and signals: "exit code 0, 3 or SIGTERM".
func formatExitList(list []tree.Exit) string {
	isCode := func(x tree.Exit) bool { return x != tree.ExitOOM && !strings.HasPrefix(string(x), "SIG") }
	var words []string
	for i, x := range list {
		word := string(x)
		switch {
		case x == tree.ExitOOM:
			word = "out of memory"
		case isCode(x) && (i == 0 || !isCode(list[i-1])):
			word = "exit code " + word
		}
		words = append(words, word)
	}
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

func describeRestartPolicy(one simulate.Schedule) string {
	whose := "for this child"
	if one.Shared {
		whose = "for this child and its siblings together"
	}
	b := one.Backoff
	wait := "no wait"
	switch {
	case b.Kind == tree.Exponential:
		wait = fmt.Sprintf("wait %v, doubled up to %v", b.Base, b.Max)
	case b.Base > 0:
		wait = fmt.Sprintf("wait %v", b.Base)
	}
	switch {
	case one.Job && one.RestartType == tree.Temporary:
		return "a job whose failed runs are not retried"
	case one.Job:
		return fmt.Sprintf("a job with up to %s for each run, %s", textutil.Count(one.Budget.Max, "retry", "retries"), wait)
	}
	text := fmt.Sprintf("at most %s in %s %s, %s", textutil.Count(one.Budget.Max, "restart", "restarts"), textutil.Duration(one.Budget.Period), whose, wait)
	if one.MoveAfter > 0 {
		text += fmt.Sprintf(", move after %s", textutil.Count(one.MoveAfter, "crash", "crashes in a row"))
	}
	return text
}

func stepCells(step simulate.Step) []cell {
	wait, window := "-", "-"
	if step.Verdict == tree.VerdictRestart || step.Verdict == tree.VerdictMove {
		wait = step.Wait.String()
	}
	if step.Window.Max > 0 || step.Window.Period > 0 {
		window = formatRestartLimit(step.Window)
	}
	then := step.Then
	if n := len(step.With); n > 0 {
		with := fmt.Sprintf("with %s", strings.Join(step.With[:min(n, 3)], ", "))
		if n > 3 {
			with += fmt.Sprintf(" and %d more", n-3)
		}
		then = strings.TrimPrefix(then+"; "+with, "; ")
	}
	return []cell{
		textCell(formatElapsed(step.At)), numberCell(step.Crash), statusCell(string(step.Verdict)), textCell(step.Path), textCell(wait), textCell(window), cellOrDash(step.Node), textCell(then),
	}
}

// formatElapsed formats a time since the start, to the millisecond.
func formatElapsed(at time.Duration) string { return at.Round(time.Millisecond).String() }

// splitIntoRounds splits the steps after each restart of a supervisor above the child.
func splitIntoRounds(steps []simulate.Step) (rounds [][]simulate.Step) {
	from := 0
	for i, step := range steps {
		if i+1 == len(steps) || steps[i+1].Crash != step.Crash && step.Path != steps[0].Path {
			rounds = append(rounds, steps[from:i+1])
			from = i + 1
		}
	}
	return rounds
}

// countChildRestarts returns the number of steps at the start of a round that restart the child itself.
func countChildRestarts(round []simulate.Step) (n int) {
	for n < len(round) && round[n].Path == round[0].Path && round[n].Verdict != tree.VerdictEscalate {
		n++
	}
	return n
}

// repeatsPreviousRound reports whether the steps of the child itself are the same in both rounds.
func repeatsPreviousRound(before, now []simulate.Step) bool {
	n := countChildRestarts(now)
	if n < 2 || n != countChildRestarts(before) || n == len(now) {
		return false
	}
	for i := range n {
		a, b := before[i], now[i]
		if a.Verdict != b.Verdict || a.Wait != b.Wait || a.Window != b.Window {
			return false
		}
	}
	return true
}

// formatCrashRange returns the numbers of the crashes that are not printed one by one, such as "4-9".
func formatCrashRange(round []simulate.Step) string {
	return fmt.Sprintf("%d-%d", round[0].Crash, round[countChildRestarts(round)-1].Crash)
}

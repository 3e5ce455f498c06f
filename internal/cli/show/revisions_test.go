package show

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// atCanary returns a tree whose first instance is updated, and which has an extra instance.
func atCanary() apitype.TreeStatus {
	return apitype.TreeStatus{
		Name: "shop", Status: "running", Revision: 4,
		Rollout: &apitype.Rollout{Status: "halted", Paused: true, Canary: true, Done: 1, Total: 2},
		Children: []apitype.ChildStatus{
			{Path: "shop/1", Status: "running", Revision: 4},
			{Path: "shop/2", Status: "running", Revision: 3, Turn: "waits"},
			{Path: "shop/3", Status: "running", Revision: 4, Extra: true},
		},
	}
}

func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("nothing matches %q in\n%s", pattern, text)
		}
	}
}

func TestRevisionsAreShown(t *testing.T) {
	var forPerson, forScript, asTree, why strings.Builder
	printTreeTable(&forPerson, atCanary(), false, Style{Person: true})
	wantMatches(t, forPerson.String(), `2 of 2 children running  revision 4\n  waiting \(1 of 2 done\)`, `NODE +REVISION +PID`, `shop/2 +running +- +3 `, `shop/3 .*extra instance`)
	printTreeTable(&forScript, atCanary(), false, Style{})
	wantMatches(t, forScript.String(), `NODE +PID`, `shop/2 .*revision 3\n`)
	Tree(&asTree, atCanary(), Style{})
	wantMatches(t, asTree.String(), `shop .*revision 4\n`, `2 .*revision 3; waiting to be updated`)
	Why(&why, apitype.Why{Child: atCanary().Children[1], Command: []string{"sh", "-c", "a\x1b b"}, Dir: "/srv/v3"}, Style{})
	wantMatches(t, why.String(), `revision: 3\ncommand: sh -c 'a\\x1b b'\nfolder: /srv/v3\n`)
}

func TestHistoryShowsMessagesAndRollbacks(t *testing.T) {
	var out strings.Builder
	at := time.Now()
	Versions(&out, []apitype.FileVersion{
		{Number: 3, AppliedAt: at, AppliedBy: "auto_revert", Rollback: true, Restores: 1, Reason: "shop/a failed (exit code 3)"},
		{Number: 2, Until: &at, Unfinished: true, Message: "two\nlines\x1b[2J"},
		{Number: 1, Until: &at, AppliedAt: at, AppliedBy: "ann", Unfinished: true},
	}, Style{})
	wantMatches(t, out.String(), `auto_revert +rollback to revision 1 because shop/a failed \(exit code 3\): `,
		`"two lines\\x1b\[2J": .*\(failed, and was rolled back\)`, `:\d\d +ann +created the tree \(update not finished\)`)
}

// settleOn waits for a tree whose status never changes, and which has these events.
func settleOn(t *testing.T, status apitype.TreeStatus, events ...apitype.Event) (output string, err error) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var out strings.Builder
		w := waitFor(&out, func(context.Context) (apitype.TreeStatus, error) { return status, nil })
		w.Events = func(context.Context) (news []apitype.Event, _ error) {
			news, events = events, nil
			return news, nil
		}
		err = w.Settle(ctx, "shop")
		output = out.String()
	})
	return output, err
}

func TestWaitSucceedsAtTheCanary(t *testing.T) {
	for _, oldInstance := range []string{"running", "backoff", "failed"} {
		status := atCanary()
		status.Children[1].Status = tree.Phase(oldInstance)
		out, err := settleOn(t, status)
		if err != nil {
			t.Errorf("with an old instance that is %s: %v", oldInstance, err)
		}
		wantMatches(t, out, "with 1 instance left", "rollout resume shop", "rollout revert shop")
	}
}

func TestWaitFailsWhileAnInstanceIsNotReady(t *testing.T) {
	status := statusOf("running", "running", "", 1)
	status.Children[1].NotReady = "status 503"
	if _, err := settleOn(t, status); err == nil || !strings.Contains(err.Error(), "shop/a is not ready: status 503") {
		t.Errorf("got %v", err)
	}
}

// TestWaitIgnoresThePreviousRevisionGivingUp deploys a fix for instances that are in a crash loop.
func TestWaitIgnoresThePreviousRevisionGivingUp(t *testing.T) {
	s := settlingTree{Wait: &Wait{}, workers: map[string]apitype.ChildStatus{"shop/a": {Turn: "waits"}}}
	spent := tree.Budget{Used: 2, Max: 2, Period: time.Minute}
	s.recordIfCrash(apitype.Event{Path: "shop/a", Decision: &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseCrash}, Delay: time.Minute, Before: spent}})
	if err := s.permanentFailure(false); err != nil {
		t.Error(err)
	}
}

// TestReportQuotesTheRunThatFailed rolls back an extra instance, which runs once more before it is removed.
func TestReportQuotesTheRunThatFailed(t *testing.T) {
	s := settlingTree{
		Wait: &Wait{LastLinesOfRun: func(_, _ string, epoch uint64) []string { return []string{fmt.Sprint("output of run ", epoch)} }},
		tree: rolls("reverted", 0, ""), lastNode: map[string]string{}, lastEpoch: map[string]tree.Epoch{}, runs: map[string]*runHistory{},
	}
	s.recordEvent(apitype.Event{Path: "shop/4", Decision: &tree.Decision{Verdict: tree.VerdictUp, Epoch: 7}})
	s.recordEvent(apitype.Event{Path: "shop", Decision: &tree.Decision{Verdict: tree.VerdictUpdate, Cause: tree.Cause{Path: "shop/4"}}})
	s.recordEvent(apitype.Event{Path: "shop/4", Decision: &tree.Decision{Verdict: tree.VerdictRestart, Epoch: 8}})
	wantMatches(t, s.updateError().Error(), "output of run 7")
}

func TestImagesAreShown(t *testing.T) {
	var asTable, asTree, why strings.Builder
	status := atCanary()
	status.Children[1].Image = "redis:7"
	printTreeTable(&asTable, status, false, Style{Person: true})
	wantMatches(t, asTable.String(), `shop/2 .*image redis:7\n`)
	Tree(&asTree, status, Style{})
	wantMatches(t, asTree.String(), `2 .*image redis:7\n`)
	Why(&why, apitype.Why{Child: status.Children[1]}, Style{})
	wantMatches(t, why.String(), `revision: 3\nimage: redis:7\n`)
}

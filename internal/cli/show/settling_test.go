package show

import (
	"cmp"
	"context"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/tree"
)

// waitFor waits for a tree of which there are neither events nor logs.
func waitFor(out io.Writer, look func(context.Context) (apitype.TreeStatus, error)) *Wait {
	return &Wait{
		W: out, Stable: 5 * time.Second,
		Tree:      func(ctx context.Context, _ string) (apitype.TreeStatus, error) { return look(ctx) },
		Events:    func(context.Context) ([]apitype.Event, error) { return nil, nil },
		LastLines: func(string, string) []string { return nil },
	}
}

// stage is what shop/a is from some second after the apply on, and what was decided for that. The
// apply has index 10.
type stage struct {
	second   int
	index    uint64
	status   string
	decision *tree.Decision
}

func waitThrough(job *apitype.JobStatus, story []stage) *Wait {
	began, told := time.Now(), 0
	at := func(m stage) time.Time { return began.Add(time.Duration(m.second) * time.Second) }
	w := waitFor(io.Discard, func(context.Context) (t apitype.TreeStatus, _ error) {
		for _, m := range story {
			if !at(m).After(time.Now()) {
				t = statusOf("running", m.status, "", m.index<<16)
				t.Children[1].Job = job
			}
		}
		return t, nil
	})
	w.Events = func(context.Context) (events []apitype.Event, _ error) {
		for ; told < len(story) && !at(story[told]).After(time.Now()); told++ {
			m := story[told]
			events = append(events, apitype.Event{Index: m.index, At: at(m), Path: "shop/a", Node: "n2", Decision: m.decision, Sentence: "shop/a failed"})
		}
		return events, nil
	}
	w.Index, w.LastLines = 10, func(_, node string) []string { return []string{"no config\x1b on " + node} }
	return w
}

func TestHowLongApplyWaits(t *testing.T) {
	cause := tree.Cause{Kind: tree.CauseCrash}
	crash, escalate := &tree.Decision{Verdict: tree.VerdictRestart, Cause: cause}, &tree.Decision{Verdict: tree.VerdictEscalate}
	retry := &tree.Decision{Verdict: tree.VerdictRestart, Cause: cause, Delay: time.Hour, Before: tree.Budget{Used: 2, Max: 2, Period: time.Minute}}
	asked := &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseOperator}}
	runs := stage{0, 10, "running", &tree.Decision{Verdict: tree.VerdictStart}}
	for name, c := range map[string]struct {
		story            []stage
		job              *apitype.JobStatus
		timeout, seconds int
		err              string
	}{
		"new":                   {story: []stage{runs}, seconds: 5},
		"slow to start":         {story: []stage{{0, 10, "starting", nil}, {3, 10, "running", nil}}, seconds: 8},
		"unchanged":             {story: []stage{{-1, 9, "running", asked}}},
		"unchanged, not yet up": {story: []stage{{-9, 9, "backoff", crash}, {2, 9, "running", nil}}, seconds: 7},
		"crashed long before":   {story: []stage{{-6, 9, "running", crash}}},
		"crashed just before":   {story: []stage{{-1, 9, "running", crash}}, seconds: 5},
		"fixed by the change":   {story: []stage{{-1, 9, "failed", escalate}, runs}, timeout: 2, seconds: 2},
		"crashes once":          {story: []stage{runs, {2, 11, "running", crash}}, seconds: 7},
		"finishes":              {story: []stage{runs, {1, 10, "finished", nil}}, seconds: 1},
		"has a schedule":        {story: []stage{{0, 11, "starting", crash}}, job: &apitype.JobStatus{}},
		"timeout without crash": {story: []stage{runs}, timeout: 2, seconds: 2},
		"timeout after a crash": {story: []stage{runs, {1, 11, "running", crash}}, timeout: 3, seconds: 3, err: "to run for 5s without a crash\nthe deploy did not succeed: shop/a failed on n2"},
		"never up":              {story: []stage{{0, 10, "starting", nil}}, timeout: 7, seconds: 7, err: "shop/a is starting"},
		"its supervisor gives up and restarts": {story: []stage{runs, {2, 11, "running", escalate}}, seconds: 2,
			err: "last output of shop/a:\n  no config\\x1b on n2"},
		"gives up for an hour": {story: []stage{runs, {2, 11, "backoff", retry}}, seconds: 2, err: "but it does not stay up; the change stays applied"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(cmp.Or(c.timeout, 60))*time.Second)
			defer cancel()
			began := time.Now()
			err := waitThrough(c.job, c.story).Settle(ctx, "shop", "shop") // two trees take no longer than one
			if took := time.Since(began); int(took.Seconds()) != c.seconds || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s: %v after %v; want %q after %d s", name, err, took, c.err, c.seconds)
			}
		})
	}
}

// TestTreeGivesUpBetweenTwoRequests checks the report when the events are newer than the tree's status.
func TestTreeGivesUpBetweenTwoRequests(t *testing.T) {
	status := "running"
	w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) { return statusOf(status, status, "", 10<<16), nil })
	w.Events = func(context.Context) ([]apitype.Event, error) {
		status = "failed"
		return []apitype.Event{{Index: 11, Path: "shop/a", Decision: &tree.Decision{Verdict: tree.VerdictEscalate}}}, nil
	}
	if err := w.Settle(t.Context(), "shop"); err == nil || !strings.Contains(err.Error(), "all its children are stopped") {
		t.Errorf("got %v", err)
	}
}

func TestReportSaysThatTheChangeStaysUnlessTheTreeHasFailed(t *testing.T) {
	for status, want := range map[string]bool{"degraded": true, "failed": false} {
		synctest.Test(t, func(t *testing.T) {
			w := waitThrough(nil, []stage{{0, 11, "failed", &tree.Decision{Verdict: tree.VerdictEscalate}}})
			w.Tree = func(context.Context, string) (apitype.TreeStatus, error) {
				return statusOf(status, "failed", "", 10<<16), nil
			}
			err := w.Settle(t.Context(), "shop")
			if err == nil {
				t.Fatalf("%s: the wait has reported no failure", status)
			}
			saysItStays := strings.Contains(err.Error(), "; the change stays applied")
			if saysItStays != want {
				t.Errorf("%s: the report is: %v", status, err)
			}
		})
	}
}

func TestReportOfAHaltedUpdateSaysWhereTheChangeStays(t *testing.T) {
	for status, want := range map[string]bool{"halted": true, "reverted": false} {
		failed := &tree.Decision{Verdict: tree.VerdictUpdate, Cause: tree.Cause{Kind: tree.CauseUpdate, Path: "shop/a", Detail: "exit code 1"}}
		synctest.Test(t, func(t *testing.T) {
			w := waitThrough(nil, []stage{{0, 11, "running", failed}})
			w.Tree = func(context.Context, string) (apitype.TreeStatus, error) {
				return rolls(status, 0, "shop/a failed"), nil
			}
			err := w.Settle(t.Context(), "shop")
			if err == nil || strings.Contains(err.Error(), "the instance that failed still has the change") != want {
				t.Errorf("%s: the report is: %v", status, err)
			}
		})
	}
}

func TestLogGetsOneLineOfProgressAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		began := time.Now()
		w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
			if done := int(time.Since(began) / (10 * time.Second)); done < 3 {
				return rolls("updating", done, "", "shop/a"), nil
			}
			return statusOf("running", "running", "", 1), nil
		})
		w.Stable = 40 * time.Second
		display := &progress.Display{W: &log}
		err := w.Settle(display.In(t.Context()), "shop")
		if want := "1s: waiting for the update of shop (0 of 5 done, now shop/a)\n1m1s: waiting for shop to stay up for 40s\n"; err != nil || log.String() != want {
			t.Errorf("got %q and %v, want %q", &log, err, want)
		}
	})
}

// An update has watched the services that it changed, so Stable is 0. That must not excuse a service that crashes meanwhile.
func TestServiceMustStayUpAfterACrash(t *testing.T) {
	start := stage{0, 10, "running", &tree.Decision{Verdict: tree.VerdictStart}}
	crash := &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseCrash}}
	exit := &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseExit}}
	for name, c := range map[string]struct {
		story   []stage
		seconds int
		err     string
	}{
		"no crash":           {story: []stage{{0, 10, "running", nil}}},
		"before the change":  {story: []stage{{-1, 9, "running", crash}}},
		"exit code 0":        {story: []stage{{0, 11, "running", exit}}},
		"one crash":          {story: []stage{start, {0, 11, "running", crash}}, seconds: 5},
		"a back-off":         {story: []stage{start, {0, 11, "backoff", crash}, {2, 11, "running", nil}}, seconds: 7},
		"it is then stopped": {story: []stage{{0, 11, "running", crash}, {2, 11, "stopped", nil}}, seconds: 2},
		"it keeps crashing": {
			story:   []stage{{0, 11, "running", crash}, {4, 12, "running", crash}, {8, 13, "running", crash}},
			seconds: 10, err: "to run for 8s without a crash\nthe deploy did not succeed: shop/a failed on n2",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			w, began := waitThrough(nil, c.story), time.Now()
			w.Stable, w.StableAfterCrash = 0, 5*time.Second
			err := w.Settle(ctx, "shop")
			isExpected := (err == nil) == (c.err == "") && (err == nil || strings.Contains(err.Error(), c.err))
			if took := time.Since(began); int(took.Seconds()) != c.seconds || !isExpected {
				t.Errorf("%s: %v after %v; want %q after %d s", name, err, took, c.err, c.seconds)
			}
		})
	}
}

func TestApplyWaitsUntilAHaltIsFinal(t *testing.T) {
	for outcome, want := range map[string]string{"reverted": "was rolled back", "halted": "`selfware-node rollout revert shop`"} {
		synctest.Test(t, func(t *testing.T) {
			endOfTrial := time.Now().Add(3 * time.Second)
			w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
				status := statusOf("running", "running", "", 10<<16)
				status.Rollout = &apitype.Rollout{Status: tree.RolloutPhase(outcome), Correction: outcome == "halted"}
				if time.Now().Before(endOfTrial) {
					status.Rollout = &apitype.Rollout{Status: "halted", Correction: true, Until: &endOfTrial}
				}
				return status, nil
			})
			if err := w.Settle(t.Context(), "shop"); err == nil || !strings.Contains(err.Error(), want) || time.Now().Before(endOfTrial) {
				t.Errorf("%v before the end of the trial, the result is %v; want %q", time.Until(endOfTrial), err, want)
			}
		})
	}
}

func TestRollbackIsReportedBesideAWorkerThatIsDown(t *testing.T) {
	for _, state := range []string{"backoff", "starting", "away"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
				status := statusOf("running", state, "", 9<<16)
				status.Rollout = &apitype.Rollout{Status: "reverted"}
				return status, nil
			})
			const want = "the update was rolled back; 0 of 1 instance serves; shop/a is down"
			if err := w.Settle(ctx, "shop"); err == nil || !strings.Contains(err.Error(), want) || ctx.Err() != nil {
				t.Errorf("got %v, want %q before the timeout", err, want)
			}
		})
	}
}

func TestWaitOutlastsARestartOfTheNode(t *testing.T) {
	for downtime, succeeds := range map[time.Duration]bool{3 * time.Second: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			back := time.Now().Add(downtime)
			w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
				if time.Now().Before(back) {
					return apitype.TreeStatus{}, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
				}
				return statusOf("running", "running", "", 10<<16), nil
			})
			if err := w.Settle(t.Context(), "shop"); (err == nil) != succeeds {
				t.Errorf("with a node that is down for %v, the result is %v", downtime, err)
			}
		})
	}
}

func TestWaitOutlastsALongElection(t *testing.T) {
	const serverWait = 10 * time.Second
	for _, code := range []string{apitype.CodeNoLeader, apitype.CodeUncertain} {
		for downtime, succeeds := range map[time.Duration]bool{15 * time.Second: true, time.Hour: false} {
			synctest.Test(t, func(t *testing.T) {
				back := time.Now().Add(downtime)
				w := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
					if time.Sleep(min(serverWait, time.Until(back))); time.Now().Before(back) {
						return apitype.TreeStatus{}, &apitype.Problem{Code: code}
					}
					return statusOf("running", "running", "", 10<<16), nil
				})
				if err := w.Settle(t.Context(), "shop"); (err == nil) != succeeds {
					t.Errorf("with %s for %v, the result is %#v", code, downtime, err)
				}
			})
		}
	}
}

func TestHaltedCorrectionNamesTheOtherUpdatedServices(t *testing.T) {
	status := apitype.TreeStatus{Name: "shop", Rollout: &apitype.Rollout{Status: "halted", Correction: true, Trying: []string{"shop/side", "shop/web"}}}
	halted := &settlingTree{Wait: waitFor(io.Discard, nil), tree: status, failedUpdate: childFailure{path: "shop/side"}}
	if text := halted.updateError().Error(); !strings.Contains(text, "without further checks, in shop/web\n") {
		t.Errorf("the report is:\n%s", text)
	}
}

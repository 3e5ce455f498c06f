package show

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

var update = flag.Bool("update", false, "rewrite the golden files")

var now = time.Date(2025, 3, 1, 12, 0, 0, 0, time.UTC)

func shop() apitype.TreeStatus {
	return apitype.TreeStatus{Name: "shop", Status: "degraded", Children: []apitype.ChildStatus{
		{Path: "shop/store", Exclusive: true, Status: "running", Node: "n1", Epoch: 12, PID: 4711, Restarts: 1, Since: now.Add(-90 * time.Second), Reason: "shop/store runs on n1"},
		{Path: "shop/web", Supervisor: true, Strategy: "one_for_one", Status: "running"},
		{Path: "shop/web/api", Status: "backoff", Node: "n2", Epoch: 14, Restarts: 3, Moves: 1, Since: now.Add(-3 * time.Hour), Reason: "shop/web/api failed on n2 (exit code 1): restart it after 4s"},
		{Path: "shop/web/wärmer", Status: "pending", Since: now.Add(-50 * time.Hour), Reason: "no node fits: 3 of 3 lack disk=ssd"},
		{Path: "shop/last", Status: "finished", Node: "", Epoch: 9, Since: now.Add(-5 * time.Second), Reason: "shop/last finished\x1b[31m"},
	}}
}

func cluster() apitype.Status {
	return apitype.Status{
		Cluster: apitype.ClusterStatus{ID: "c-1", Leader: "n1", Term: 3, Index: 1042, Generation: 1},
		Nodes: []apitype.NodeStatus{
			{ID: "n1-a", Name: "n1", Address: "127.0.0.11:7401", API: "127.0.0.11:7402", Status: "alive", Voter: true, Leader: true, Children: 1, Labels: map[string]string{"zone": "b", "disk": "ssd"}},
			{ID: "n2-b", Name: "n2", Address: "127.0.0.12:7401", Status: "lost", Voter: true, Reason: "its agent ended"},
			{ID: "long-c", Name: "a-long-name", Address: "127.0.0.13:7401", Status: "draining"},
		},
		Trees: []apitype.TreeStatus{shop(), {Name: "empty", Status: "stopped"},
			{Name: "waits", Status: "degraded", After: []string{"shop"}, WaitsFor: []apitype.Awaited{{Path: "shop", Why: "shop/web/api is backoff"}}}},
	}
}

func why() apitype.Why {
	minute := time.Minute
	b := func(used int) tree.Budget { return tree.Budget{Used: used, Max: 5, Period: minute} }
	return apitype.Why{
		Child: shop().Children[2], Budget: b(3),
		Decisions: []tree.Decision{
			{Index: 480, Path: "shop/web/api", Verdict: tree.VerdictStart, Cause: tree.Cause{Kind: tree.CauseInitial}, Before: b(0), After: b(0), Sentence: "shop/web/api starts (initial)"},
			{Index: 512, Path: "shop/web/api", Verdict: tree.VerdictRestart, Node: "n2", Cause: tree.Cause{Kind: tree.CauseCrash, Path: "shop/web/api", Detail: "exit code 1"}, Before: b(2), After: b(3), Delay: 4 * time.Second, Sentence: "shop/web/api failed on n2 (exit code 1): restart it after 4s"},
			{Index: 530, Path: "shop/web/api", Verdict: tree.VerdictMove, Cause: tree.Cause{Kind: tree.CauseGroup, Path: "shop/store"}, Before: b(3), After: b(3), Sentence: "shop/web/api moves with shop/store"},
		},
		Waiting: &apitype.Waiting{Why: "no node fits", Refusals: []apitype.Refusal{{Node: "n1", Reason: "lacks disk=ssd"}, {Node: "a-long-name", Reason: "is draining"}}},
	}
}

// explained is one tree with children of all kinds.
func explained() apitype.Explanation {
	worker := func(id string, kind tree.RestartType, exclusive bool) tree.ChildSpec {
		return tree.ChildSpec{ID: id, RestartType: kind, Exclusive: exclusive, Program: &tree.Program{Argv: []string{"x"}}}
	}
	group := func(id string, exclusive bool, children ...tree.ChildSpec) tree.ChildSpec {
		return tree.ChildSpec{
			ID: id, RestartType: tree.Permanent, Exclusive: exclusive,
			Supervisor: &tree.SupervisorSpec{Strategy: tree.OneForOne}, Children: children,
		}
	}
	e, err := api.Explain("lan", tree.Spec{Name: "shop", Strategy: tree.RestForOne, Children: []tree.ChildSpec{
		worker("store", tree.Permanent, true), worker("cache", tree.Permanent, false),
		group("jobs", true, worker("nightly", tree.Permanent, false), worker("once", tree.Temporary, false)),
		group("web", false, worker("api", tree.Transient, false)),
	}}, "shop")
	if err != nil {
		panic(err)
	}
	return e
}

func TestGolden(t *testing.T) {
	s := Style{Now: now}
	one := 1
	tests := map[string]func(io.Writer){
		"status":       func(w io.Writer) { Status(w, cluster(), s) },
		"status-color": func(w io.Writer) { Status(w, cluster(), Style{Color: true, Now: now}) },
		"status-empty": func(w io.Writer) {
			Status(w, apitype.Status{Cluster: apitype.ClusterStatus{ID: "c-1", Generation: 2}}, s)
		},
		"trees": func(w io.Writer) {
			rooted := shop()
			rooted.Children = append([]apitype.ChildStatus{{Path: "shop", Supervisor: true, Strategy: "rest_for_one"}}, rooted.Children...)
			Trees(w, []apitype.TreeStatus{rooted, {Name: "other", Status: "running", Children: []apitype.ChildStatus{{Path: "other/one", Status: "running", Node: "n1", PID: 7}}}}, s)
		},
		"trees-none":   func(w io.Writer) { Trees(w, nil, s) },
		"why":          func(w io.Writer) { Why(w, why(), s) },
		"explain":      func(w io.Writer) { Explanation(w, explained(), s) },
		"explain-none": func(w io.Writer) { Explanation(w, apitype.Explanation{Profile: "lan"}, s) },
		"peers": func(w io.Writer) {
			Peers(w, []apitype.Peer{{ID: "n1-a", Name: "n1", Address: "127.0.0.11:7401", Voter: true, Leader: true}, {ID: "n2-b", Address: "127.0.0.12:7401", Voter: true}, {ID: "n3-c", Name: "n3", Address: "127.0.0.13:7401"}}, s)
		},
		"access": func(w io.Writer) {
			Access(w, apitype.Grants{Grants: []apitype.GrantStatus{
				{Name: "ann", Role: "operate", By: "root", Invited: true, Until: now.Add(20 * time.Minute)},
				{Name: "ci", Role: "admin", Tree: "shop", As: "shop", By: "ann", Used: now.Add(-26 * time.Hour), Until: now.Add(90 * 24 * time.Hour)},
				{Name: "mon", Role: "view", From: "10.0.0.9"}, {Name: "bob", Role: "view", Local: true},
			}}, s)
		},
		"access-none": func(w io.Writer) { Access(w, apitype.Grants{}, s) },
		"event": func(w io.Writer) {
			at := time.Date(2025, 3, 1, 12, 0, 0, 7e6, time.Local)
			Event(w, apitype.Event{At: at, Kind: "decision", Verdict: "restart", Path: "shop/store", Node: "n1", Sentence: "shop/store failed on n1"}, s)
			Event(w, apitype.Event{At: at, Kind: "node", Node: "n3", Sentence: "node n3 is lost\nno: it is \x1b[5mback"}, s)
		},
		"plan": func(w io.Writer) {
			Plan(w, apitype.Plan{Tree: "shop"}, s)
			old := tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"x"}}}}}
			changed := tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "a", RestartType: tree.Permanent, MaxRestarts: &one, Program: &tree.Program{Argv: []string{"y"}}}}}
			Plan(w, apitype.Plan{Tree: "shop", New: true, Tag: apitype.TagNone, Changes: spec.Diff(nil, &old)}, s)
			Plan(w, apitype.Plan{Tree: "shop", Tag: "0a1b", Changes: spec.Diff(&old, &changed)}, s)
		},
	}
	for name, print := range tests {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			print(&b)
			path := filepath.Join("testdata", name+".txt")
			if *update {
				if err := os.WriteFile(path, b.Bytes(), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if b.String() != string(want) {
				t.Errorf("got:\n%s\nwant:\n%s", b.String(), want)
			}
			for line := range strings.Lines(b.String()) {
				if strings.HasSuffix(strings.TrimRight(line, "\n"), " ") {
					t.Errorf("space at the end of %q", line)
				}
			}
		})
	}
}

// TestColorKeepsWidth: without its color codes the colored text equals the plain one.
func TestColorKeepsWidth(t *testing.T) {
	var plainText, colored bytes.Buffer
	Status(&plainText, cluster(), Style{Now: now})
	Status(&colored, cluster(), Style{Color: true, Now: now})
	text := colored.String()
	for _, code := range []string{"0", bold, dim, red, green, yellow, cyan} {
		text = strings.ReplaceAll(text, "\x1b["+code+"m", "")
	}
	if text != plainText.String() {
		t.Errorf("got:\n%s\nwant:\n%s", text, plainText.String())
	}
	if strings.Contains(text, "\x1b") {
		t.Error("a child's own escape code came through")
	}
}

// steps answers with one tree after the other, then with the last for ever.
type steps []apitype.TreeStatus

func (s *steps) look(context.Context) (apitype.TreeStatus, error) {
	t := (*s)[0]
	if len(*s) > 1 {
		*s = (*s)[1:]
	}
	return t, nil
}

func statusOf(status, child, reason string, epoch uint64) apitype.TreeStatus {
	return apitype.TreeStatus{Name: "shop", Status: tree.TreeStatus(status), Children: []apitype.ChildStatus{
		{Path: "shop/web", Supervisor: true, Status: "running"},
		{Path: "shop/a", Status: tree.Phase(child), Reason: reason, Nowhere: child == "pending" && reason != "", Epoch: epoch, Node: "n1"},
	}}
}

// rolls is a tree that runs while a rollout is somewhere.
func rolls(status string, done int, why string, trying ...string) apitype.TreeStatus {
	tr := statusOf("running", "running", "", 1)
	tr.Rollout = &apitype.Rollout{Status: tree.RolloutPhase(status), Done: done, Total: 5, Why: why, Trying: trying}
	return tr
}

func TestRolloutLine(t *testing.T) {
	until := now.Add(10 * time.Second)
	timed := &apitype.Rollout{Status: "updating", Done: 3, Total: 10, Trying: []string{"shop/a"}, Until: &until}
	for _, c := range []struct {
		r    *apitype.Rollout
		want string
	}{
		{timed, "updating (3 of 10 done), waiting for shop/a (until " + until.Local().Format("15:04:05") + " at the latest)"},
		{rolls("updating", 0, "", "1", "2", "3", "4", "5").Rollout, "updating (0 of 5 done), waiting for 1, 2, 3 and 2 more"},
		{rolls("updating", 2, "").Rollout, "updating (2 of 5 done), waiting until the next child can be updated"},
		{rolls("reverting", 1, "a failed", "b").Rollout, "reverting (1 of 5 done), waiting for b: a failed"},
		{rolls("halted", 1, "a\x1b failed").Rollout, `halted (1 of 5 done): a\x1b failed ` + "(apply a fixed file, or run `rollout resume` or `rollout revert`)"},
		{&apitype.Rollout{Status: "updating", Done: 1, Total: 5, MemoryWaits: 3, MemoryNodes: []string{"n1", "n2"}}, "updating (1 of 5 done), 3 children wait for free memory on n1, n2"},
		{rolls("reverted", 5, "a failed").Rollout, "reverted to the previous revision: a failed"},
		{&apitype.Rollout{Status: "reverted", Why: "asked by ann", RevertedAt: now}, "reverted to the previous revision at " + now.Local().Format(time.DateTime) + ": asked by ann"},
	} {
		if got := describeRollout(c.r, Style{}); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
	var out bytes.Buffer
	tr := rolls("updating", 1, "", "shop/a")
	tr.Children[1].Turn = "tries"
	Tree(&out, tr, Style{})
	printTreeTable(&out, tr, false, Style{})
	if text := out.String(); strings.Count(text, "updating (1 of 5 done), waiting for shop/a") != 2 || strings.Count(text, "is being updated") != 2 {
		t.Errorf("a tree in a rollout prints\n%s", text)
	}
}

// waits has a tree's child under a pause, with a new spec to come.
func waits(t apitype.TreeStatus) apitype.TreeStatus {
	t.Children = slices.Clone(t.Children)
	t.Children[0].Paused, t.Children[0].Turn = &apitype.Paused{Path: t.Name}, "waits"
	return t
}

func TestSettle(t *testing.T) {
	pending, running := statusOf("degraded", "pending", "", 1), statusOf("running", "running", "", 1)
	staged := statusOf("running", "away", "", 1)
	staged.Children = append(staged.Children, apitype.ChildStatus{Path: "shop/stage-2/wordpress", Status: "away"})
	tests := []struct {
		name  string
		steps steps
		err   string
		out   string
	}{
		{"it has a long path", steps{staged}, "", "shop/a                  away      on n1\n  shop/stage-2/wordpress  away"},
		{"it starts", steps{pending, running}, "", "tree shop is running (after 5.25s): 1 of 1 instance serves\n"},
		{"it is done", steps{statusOf("running", "finished", "", 1)}, "", "tree shop is running"},
		{"it is paused", steps{waits(running)}, "", "; shop/web is paused and will be updated when you resume it\n"},
		{"all of it is stopped", steps{statusOf("stopped", "stopped", "", 1)}, "", "tree shop is stopped"},
		{"it runs and dies", steps{running, statusOf("degraded", "backoff", "exit code 1", 2)}, "timed out after 10s waiting for tree shop:\nshop/a is waiting to restart: exit code 1", "backoff"},
		{"it dies and runs again", steps{running, statusOf("running", "running", "", 2)}, "", "tree shop is running"},
		{"the tree fails", steps{pending, statusOf("failed", "stopped", "gave up", 1)}, "the deploy of shop failed:\nshop/a is stopped: gave up", ""},
		{"a child fails for good", steps{statusOf("running", "failed", "exit code 1", 1)}, "shop/a has failed: exit code 1", ""},
		{"it rolls", steps{rolls("updating", 0, "", "shop/a"), rolls("updating", 1, "", "shop/b"), running}, "", "tree shop is running"},
		{"it halts", steps{rolls("updating", 0, "", "shop/a"), rolls("halted", 1, "shop/b failed")}, "cause:  shop/b failed\nresult: the update is halted, with 1 of 5 children updated", ""},
		{"it is taken back", steps{rolls("reverting", 0, "shop/b failed", "shop/a"), rolls("reverted", 1, "shop/b failed")},
			"cause:  shop/b failed\nresult: the update was rolled back", "reverting (0 of 5 done), waiting for shop/a\n"},
		{"it stands still", steps{rolls("updating", 0, "")}, "timed out after 10s waiting for tree shop:\nupdating (0 of 5 done), waiting until the next child can be updated", ""},
		{"it finds no node", steps{statusOf("degraded", "pending", "no node fits", 1)}, "shop/a is pending: no node fits", "(no node fits)"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				var out bytes.Buffer
				err := waitFor(&out, tt.steps.look).Settle(ctx, "shop")
				if tt.err == "" && err != nil || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
					t.Errorf("got %v, want %q", err, tt.err)
				}
				if !strings.Contains(out.String(), tt.out) {
					t.Errorf("printed %q, want %q", out.String(), tt.out)
				}
			})
		})
	}
}

// TestSettleEnds: an error of the node or an interrupt by the user ends the wait at once.
func TestSettleEnds(t *testing.T) {
	broken := errors.New("broken")
	err := waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) { return apitype.TreeStatus{}, broken }).Settle(t.Context(), "shop")
	if !errors.Is(err, broken) {
		t.Errorf("got %v, want the node's error", err)
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	err = waitFor(io.Discard, func(context.Context) (apitype.TreeStatus, error) {
		cancel(broken)
		return statusOf("degraded", "pending", "", 1), nil
	}).Settle(ctx, "shop")
	if !errors.Is(err, broken) {
		t.Errorf("got %v, want the reason of the end", err)
	}
}

func TestAge(t *testing.T) {
	s := Style{Now: now}
	for d, want := range map[time.Duration]string{
		-time.Second: "0s", 0: "0s", 59 * time.Second: "59s", 61 * time.Second: "1m01s", 2 * time.Hour: "2h00m",
		47*time.Hour + 59*time.Minute: "47h59m", 49 * time.Hour: "2d",
	} {
		if got := s.formatAge(now.Add(-d)); got != want {
			t.Errorf("%v: got %s, want %s", d, got, want)
		}
	}
	for d, want := range map[time.Duration]string{0: "0s", time.Minute: "1m", 90 * time.Second: "1m30s", time.Hour: "1h", 1500 * time.Millisecond: "1.5s"} {
		if got := textutil.Duration(d); got != want {
			t.Errorf("span %v: got %s, want %s", d, got, want)
		}
	}
	if got := s.formatAge(time.Time{}); got != "-" {
		t.Errorf("no time: got %s", got)
	}
}

// TestSays: status texts of children and warnings of liveness checks are shown in the tables.
// Healthy children without a status text have no note.
func TestSays(t *testing.T) {
	warned := &apitype.Says{Status: "3 waiting\x1b[2J", Health: "Unhealthy", Severity: "Warning", Reason: "503 from /healthz"}
	child := func(id string, s *apitype.Says) apitype.ChildStatus {
		return apitype.ChildStatus{Path: "shop/" + id, Status: "running", Node: "n1", PID: 7, Says: s}
	}
	tree := apitype.TreeStatus{Name: "shop", Status: "running", Children: []apitype.ChildStatus{
		child("a", warned), child("b", &apitype.Says{Health: "Healthy"}), child("c", nil), child("d", &apitype.Says{Health: "Degraded", Reason: "slow"}),
	}}
	var status, shown, why bytes.Buffer
	Status(&status, apitype.Status{Trees: []apitype.TreeStatus{tree}}, Style{})
	Trees(&shown, []apitype.TreeStatus{tree}, Style{})
	for _, out := range []string{status.String(), shown.String()} {
		for _, want := range []string{"Unhealthy (Warning): 503 from /healthz; says: 3 waiting", "Degraded: slow"} {
			if !strings.Contains(out, want) {
				t.Errorf("%q is missing in\n%s", want, out)
			}
		}
		if strings.Contains(out, "Healthy") || strings.Contains(out, "\x1b") {
			t.Errorf("too much is said:\n%q", out)
		}
	}
	Why(&why, apitype.Why{Child: tree.Children[0]}, Style{})
	Why(&why, apitype.Why{Child: tree.Children[1]}, Style{})
	for _, want := range []string{"\nit says: 3 waiting", "\nliveness check: Unhealthy (Warning): 503 from /healthz\n", "\nliveness check: Healthy\n"} {
		if !strings.Contains(why.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &why)
		}
	}
}

// TestUpgradeLine names who is waited for, or the time.
func TestUpgradeLine(t *testing.T) {
	n3 := apitype.Blocker{Node: "n3", Why: "runs an older version (v1)"}
	for want, up := range map[string]*apitype.Upgrade{
		"upgrade: the cluster cannot move to level 1 yet: n3 runs an older version (v1)": {Level: 1, Blocked: []apitype.Blocker{n3}, Held: []apitype.Blocker{{Node: "n1"}}},
		"and 2 more": {Level: 1, Held: []apitype.Blocker{n3, n3, n3, n3, n3}},
		"in 42m0s":   {Level: 1, In: "42m0s"},
	} {
		if line := describeUpgrade(up); !strings.Contains(line, want) {
			t.Errorf("%q is not in %q", want, line)
		}
	}
}

// TestDates: people see date, time and zone first. For scripts each line begins as ever, and has
// them at its end.
func TestDates(t *testing.T) {
	local := time.Local
	time.Local = time.FixedZone("", 5*3600+1800)
	defer func() { time.Local = local }()
	y := why()
	y.Decisions, y.DecidedAt = y.Decisions[:2], []time.Time{now, {}}
	e := apitype.Event{At: now, Verdict: "up", Path: "shop/store", Node: "n1", Sentence: "it runs"}
	for _, test := range []struct {
		dates              Dates
		event, first, next string
	}{
		{NoDates, "17:30:00.000  up        shop/store            n1        it runs\n", "\n  1. index 480  start  cause initial\n", "\n  2. index 512"},
		{DatesFirst, "2025-03-01 17:30:00.000 +05:30  up        shop/store            n1        it runs\n", "\n  1. 2025-03-01 17:30:00.000 +05:30  index 480  start  cause initial\n", "\n  2. index 512"},
		{DatesLast, "17:30:00.000  up        shop/store            n1        it runs  2025-03-01T17:30:00.000+05:30\n", "\n  1. index 480  start  cause initial  2025-03-01T17:30:00.000+05:30\n", "cause crash (exit code 1)\n"},
	} {
		var event, decisions bytes.Buffer
		Event(&event, e, Style{Dates: test.dates})
		Why(&decisions, y, Style{Dates: test.dates, Now: now})
		if got := event.String(); got != test.event {
			t.Errorf("event %q, want %q", got, test.event)
		}
		for _, want := range []string{test.first, test.next} {
			if !strings.Contains(decisions.String(), want) {
				t.Errorf("%q is not in\n%s", want, &decisions)
			}
		}
	}
}

package verdict

import (
	"cmp"
	"path"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// wave is the trial of the names a, b and c, while d and e wait for their update. The maps are by name.
type wave struct {
	// before has the statuses in the baseline, and now those that differ from 200 during the trial.
	before, now map[string]int
	// brokenCart has the names that get a few visitors for a page that used to work, and now fails.
	brokenCart []string
}

// findBlamedName returns the name that fails the update, or "" if all pass.
func (w wave) findBlamedName(t *testing.T) string {
	route := site.Route{Host: "*.saas.test", Named: true, Address: "saas/t:http"}
	cart := site.PageOf(route.Key(), "GET", "/cart")
	state := State{Routes: []site.Route{route}}
	baseline := &site.Baseline{Pages: []site.PageBaseline{{Child: "saas/t", Page: cart, Requests: 60}}}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		worker := Worker{Path: "saas/t/" + name, Child: "saas/t", Turn: tree.TurnWaits}
		if name < "d" {
			worker.Turn = tree.TurnTries
			state.Trials = append(state.Trials, Trial{Worker: worker, Policy: tree.UpdatePolicy{MinReady: 10 * time.Second}, TimeLeft: time.Hour, IsAwaited: true})
		}
		state.Workers = append(state.Workers, worker)
		if status := w.before[name]; status != 0 {
			baseline.URLs = append(baseline.URLs, site.AnsweringURL{Key: route.Key(), Address: route.AddressFor(name), Status: status})
		}
	}
	u := NewUpdate(baseline)
	for now := time.Duration(0); now < time.Minute; now += LookInterval {
		report := new(site.Report)
		for _, name := range w.brokenCart { // two errors each, which is too few for one name
			errors := min(max(int64(now/time.Second)-5, 0), 2)
			counts := site.Counts{Requests: errors, Errors: errors}
			report.Runs = append(report.Runs, site.RunTraffic{Path: "saas/t/" + name, Counts: counts, Pages: []site.PageTraffic{{Page: cart, Counts: counts}}})
		}
		do := u.Look(now, state, map[string]*site.Report{"n1": report})
		if do.Failure != nil {
			return path.Base(do.Failure.Path)
		}
		if len(do.Passes) == len(state.Trials) {
			return ""
		}
		for _, r := range do.Requests {
			u.AddReply(r, site.Reply{Status: cmp.Or(w.now[path.Base(r.Instance)], 200)})
		}
	}
	t.Fatal("there is no verdict")
	return ""
}

func TestNamesAreJudgedByTheirOwnPast(t *testing.T) {
	type statuses = map[string]int
	for name, c := range map[string]struct {
		wave
		blamed string
	}{
		"good":                             {wave{before: statuses{"a": 200}}, ""},
		"breaks one name":                  {wave{before: statuses{"a": 200}, now: statuses{"c": 500}}, "c"},
		"loses a page":                     {wave{before: statuses{"b": 200}, now: statuses{"b": 404}}, "b"},
		"a name never had the page":        {wave{before: statuses{"a": 200}, now: statuses{"b": 404}}, ""},
		"a name was broken":                {wave{before: statuses{"a": 500, "b": 200}, now: statuses{"a": 500}}, ""},
		"broken peers excuse nothing":      {wave{before: statuses{"a": 200, "d": 500, "e": 403}, now: statuses{"a": 500, "d": 500, "e": 403}}, "a"},
		"all names fail":                   {wave{before: statuses{"a": 200}, now: statuses{"a": 500, "b": 500, "c": 500, "d": 500, "e": 500}}, ""},
		"few errors of one name":           {wave{before: statuses{"a": 200}, brokenCart: []string{"b"}}, ""},
		"errors add up":                    {wave{before: statuses{"a": 200}, brokenCart: []string{"b", "c"}}, "b"},
		"errors of names that fail anyway": {wave{before: statuses{"a": 200, "b": 500, "c": 500}, brokenCart: []string{"b", "c"}}, ""},
	} {
		if got := c.findBlamedName(t); got != c.blamed {
			t.Errorf("%s: the update fails for %q, want %q", name, got, c.blamed)
		}
	}
}

func TestBaselineHasTheNamesWhoseVisitorsGetErrors(t *testing.T) {
	state := State{
		Routes:  []site.Route{{Host: "*.saas.test", Named: true, Address: "saas/t:http"}},
		Workers: []Worker{{Path: "saas/t/a", Child: "saas/t"}, {Path: "saas/t/b", Child: "saas/t"}},
	}
	report := &site.Report{Runs: []site.RunTraffic{{Path: "saas/t/a", Requests: 9, Errors: 1}, {Path: "saas/t/b", Requests: 2, Errors: 2}}}
	baseline := &site.Baseline{URLs: AddFailingNames(nil, state, map[string]*site.Report{"n1": report})}
	if failing := listFailingNames(baseline, state.Routes); len(failing) != 1 || !failing["saas/t/b"] {
		t.Errorf("got %v", failing)
	}
}

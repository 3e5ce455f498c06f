package core

import "testing"

const (
	crashOfA      = "crash t/a, settle now"
	twoCrashesOfA = crashOfA + ", " + crashOfA
)

func TestUpdateListsTheWorkersThatAreDown(t *testing.T) {
	for name, c := range map[string]struct{ children, steps, want string }{
		"all serve":                   {"a", "wait 1s", "[]"},
		"the list is sorted":          {"z; a", "crash t/z, crash t/a", "[t/a t/z]"},
		"a worker has finished":       {"a transient", "exit t/a", "[]"},
		"an operator has stopped one": {"a", "stop t/a", "[]"},
		"a job is between its runs":   {"a schedule=manual", "wait 1s", "[]"},
		"one instance is down":        {"a replicas=2", "crash t/a/2", "[t/a/2]"},
		"all instances are down":      {"a replicas=2", "crash t/a/1, crash t/a/2", "[t/a]"},
		"a whole supervisor is down":  {"g supervisor;   a", "crash t/g/a", "[t/g/a]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, c.children)
			p.playHistory(c.steps + ", apply " + c.children + "; added")
			p.expect(c.want, p.tree.State().Rollout.Down)
		})
	}
}

func TestServiceThatHadNotServedAtLevel7CountsAsFailing(t *testing.T) {
	p := newProjectWith(t, servedLevel, "web; side")
	p.playHistory("crash t/side, apply web run=2; side run=2")
	r := p.tree.State().Rollout
	p.expect("[t/web] false []", r.Served, r.ListsFailing, r.Failing)

	p.playHistory("level 8, wait 1s")
	p.expect("false true", p.tree.wasFailing(p.inspect("t/web").n), p.tree.wasFailing(p.inspect("t/side").n))
}

func TestOnlyTheWorkerThatRecoversBeforeItsTurnIsNoLongerFailing(t *testing.T) {
	p := newShop(t, failingLevel, "db; a starts_after=db:ready; b")
	p.playHistory(twoCrashesOfA + ", crash t/b, settle now, crash t/b, apply db run=2; a run=2 starts_after=db:ready; b")
	p.expect("[t/a t/b]", p.tree.State().Rollout.Failing)
	p.playHistory("wait 10s, settle now, wait 1s")
	p.expect("[t/b]", p.tree.State().Rollout.Failing)
}

func TestWhichFailuresFormASeries(t *testing.T) {
	for name, c := range map[string]struct{ steps, want string }{
		"two crashes":                    {twoCrashesOfA, "true"},
		"it has become steady":           {twoCrashesOfA + ", wait 10s", "false"},
		"an operator has stopped it":     {twoCrashesOfA + ", stop t/a", "false"},
		"a long run has followed":        {twoCrashesOfA + ", wait 61s, unready t/a", "false"},
		"a run of a minute lies between": {crashOfA + ", wait 1m, crash t/a", "true"},
		"a longer run lies between":      {crashOfA + ", wait 61s, crash t/a", "false"},
		"a long run ends an old series":  {twoCrashesOfA + ", wait 61s, crash t/a", "false"},
		"that run was paused":            {crashOfA + ", wait 40s, rest t/a, wake t/a, wait 40s, crash t/a", "false"},
		"its update is not proven yet":   {twoCrashesOfA + ", apply a run=2, settle now", "true"},
		"it recovered before its update": {twoCrashesOfA + ", wait 10s, apply a run=2, settle now", "false"},
		"it exits with code 0":           {"exit t/a, settle now, exit t/a", "false"},
		"an operator restarts it":        {"restart t/a, settle now, restart t/a", "false"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, "a")
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.isFailing(p.inspect("t/a").n))
		})
	}
}

func TestExitsWithCode0BeyondTheRestartLimitAreFailures(t *testing.T) {
	p := newShop(t, failingLevel, "a max_restarts=0 on_exhausted=10s")
	p.play("exit t/a", "settle", "exit t/a")
	p.expect("true", p.tree.isFailing(p.inspect("t/a").n))
}

func TestServiceThatDoesNotServeIsFailingOnlyDuringTheFirstDeploy(t *testing.T) {
	for steps, want := range map[string]string{
		"wait 0s":               "unfinished false",
		"restart t/a":           "unfinished true",
		"wait 10s, restart t/a": "finished false",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newProjectWith(t, failingLevel, "a")
			p.playHistory(steps)
			p.expect(want, p.tree.compose.FirstDeploy, p.tree.isFailing(p.inspect("t/a").n))
		})
	}
}

func TestLifeRemembersFromLevel8ThatTheWorkerStayedUnready(t *testing.T) {
	for name, c := range map[string]struct {
		level       int
		steps, want string
	}{
		"level 7":      {failingLevel - 1, "unready t/a, wait 10s, crash t/a", "false"},
		"level 8":      {failingLevel, "unready t/a, wait 10s, crash t/a", "true"},
		"it was ready": {failingLevel, "wait 10s, crash t/a", "false"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, c.level, "a")
			p.playHistory(c.steps)
			p.expect(c.want, p.inspect("t/a").n.life.WasUnready)
		})
	}
}

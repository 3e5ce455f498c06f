package core

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/tree"
)

// job returns the job shop/job.
func (p player) job() Job {
	p.t.Helper()
	j, ok := p.tree.Job("shop/job")
	if !ok {
		p.t.Fatal("shop/job is not a job")
	}
	return j
}

// runResults returns the number and the status of each run of shop/job, newest first.
func (p player) runResults() (results []string) {
	for _, run := range p.job().Runs(tree.MaxKeep) {
		results = append(results, fmt.Sprint(run.Number, ":", run.Status))
	}
	return results
}

// tick sets the timer of shop/job as a leader would.
func (p player) tick(due, next tree.WallTime) {
	p.t.Helper()
	p.must(tree.JobTick{Path: "shop/job", Version: p.job().Timer().Version, Now: max(due, 1), Due: due, Next: next})
}

func TestJobs(t *testing.T) {
	p := newPlayer(t, "shop\n  z schedule=manual\n  web\n  a schedule=manual", "start")
	var paths []string
	for j := range p.tree.Jobs() {
		paths = append(paths, j.Path())
	}
	p.expect("[shop/z shop/a]", paths)
	for j := range p.tree.Jobs() { // a caller may stop early
		p.expect("shop/z", j.Path())
		break
	}
	for _, path := range []string{"shop/web", "shop/x"} {
		_, isJob := p.tree.Job(path)
		_, err := p.step(tree.JobTick{Path: path})
		p.expect("false stale", isJob, err)
	}
}

// TestNeedsTick checks the two reasons for a tick: a timeout, which counts from the start of the process,
// and a queued run that can start.
func TestNeedsTick(t *testing.T) {
	p := newPlayer(t, "shop\n  job temporary schedule=manual overlap=queue timeout=1m", "start", "run-job shop/job", "run-job shop/job", "place shop/job n1")
	p.expect("false", p.job().NeedsTick(time.Hour))
	p.play("at 10s", "spawned shop/job")
	p.expect("false true", p.job().NeedsTick(70*time.Second-1), p.job().NeedsTick(70*time.Second))
	p.play("exit shop/job")
	p.expect("true", p.job().NeedsTick(p.now))
	p.play("tick shop/job", "settle", "exit shop/job")
	p.expect("false", p.job().NeedsTick(time.Hour))
}

// TestRunRecord checks the times, the attempts and the exit status of a run with three attempts.
func TestRunRecord(t *testing.T) {
	p := newPlayer(t, "shop max=2\n  job transient schedule=manual", "start", "run-job shop/job")
	check := func(want string) {
		t.Helper()
		run := p.job().Runs(1)[0]
		code := "none"
		if run.Code != nil {
			code = fmt.Sprint(*run.Code)
		}
		p.expect(want, fmt.Sprintf("%s %d-%d attempts=%d code=%s signal=%s", run.Status, run.Started, run.Ended, len(run.Attempts), code, run.Signal))
	}
	playAt := func(wall tree.WallTime, directive string) {
		p.refresh()
		p.tree.SetWall(wall)
		p.twin.SetWall(wall)
		cmd, args, _ := datadriven.ParseLine(directive)
		p.must(p.parse(nil, cmd, args))
	}
	p.play("place shop/job n1")
	playAt(100, "spawned shop/job")
	check("running 100-0 attempts=1 code=none signal=")
	playAt(200, "crash shop/job code=3")
	check("starting 100-0 attempts=1 code=none signal=")
	p.play("place shop/job n1")
	playAt(300, "crash shop/job code=4") // before the node has reported a start
	p.play("place shop/job n1")
	playAt(400, "crash shop/job signal=SIGKILL")
	check("failed 100-400 attempts=3 code=none signal=SIGKILL")
	p.play("run-job shop/job", "place shop/job n1")
	playAt(500, "exit shop/job")
	check("succeeded 500-500 attempts=1 code=0 signal=")
	p.play("run-job shop/job", "place shop/job n1")
	playAt(600, "crash shop/job code=3 fatal")
	check("failed 600-600 attempts=1 code=3 signal=")
}

// TestEndOfRunIsNoCrash checks the cause of a failed run. A crash would count against the circuit breaker
// of the node.
func TestEndOfRunIsNoCrash(t *testing.T) {
	p := newPlayer(t, "shop\n  job temporary schedule=manual", "start")
	for directive, want := range map[string]string{"crash shop/job": "exit", "crash shop/job oom=limit": "oom"} {
		p.play("run-job shop/job", "settle", directive)
		p.expect(want, p.tree.journal.lastDecision(p.tree.nodes.byPath["shop/job"]).Cause.Kind)
	}
}

// TestHandledTimes checks that consecutive due times form one period, and that a gap begins another.
func TestHandledTimes(t *testing.T) {
	p := newPlayer(t, "shop\n  job schedule=@hourly", "start")
	p.tick(0, 10)
	p.tick(10, 20)
	p.tick(20, 30)
	p.expect("[{10 20}]", p.job().Timer().Handled)
	p.tick(50, 60) // 30 and 40 were missed
	p.tick(60, 70)
	p.expect("[{10 20} {50 60}]", p.job().Timer().Handled)
	p.expect("[1:starting] 3", p.runResults(), p.job().Skipped())
}

// TestTimerIsCleared checks when the leader has to compute the next due time again. The handled times
// are kept.
func TestTimerIsCleared(t *testing.T) {
	const spec = "shop\n  job schedule=@hourly"
	for name, c := range map[string]struct {
		change func(player)
		want   string
	}{
		"stop":         {func(p player) { p.play("stop shop/job") }, "0 [{10 10}]"},
		"new schedule": {func(p player) { p.edit("shop\n  job schedule=@daily") }, "0 [{10 10}]"},
		"new program":  {func(p player) { p.edit(spec + " run=v2") }, "20 [{10 10}]"},
		"pause":        {func(p player) { p.play("rest shop/job") }, "20 [{10 10}]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayer(t, spec, "start")
			p.tick(0, 10)
			p.tick(10, 20)
			c.change(p)
			p.expect(c.want, p.job().Timer().Next, p.job().Timer().Handled)
		})
	}
}

// TestAddSpan checks that spans which touch are merged, and that a full list merges its closest spans.
func TestAddSpan(t *testing.T) {
	points := func(times ...tree.WallTime) (spans []tree.Span) {
		for _, at := range times {
			spans = append(spans, tree.Span{From: at, To: at})
		}
		return spans
	}
	for _, c := range []struct {
		spans []tree.Span
		add   tree.Span
		want  string
	}{
		{points(20), tree.Span{From: 10, To: 19}, "[{10 19} {20 20}]"},
		{points(20), tree.Span{From: 10, To: 20}, "[{10 20}]"},
		{points(10, 20, 30, 50), tree.Span{From: 15, To: 40}, "[{10 10} {15 40} {50 50}]"},
		{points(10, 20, 30, 40, 50, 60, 70, 80), tree.Span{From: 82, To: 83}, "[{10 10} {20 20} {30 30} {40 40} {50 50} {60 60} {70 70} {80 83}]"},
		{points(10, 20, 30, 40, 50, 60, 70, 80), tree.Span{From: 90, To: 90}, "[{10 20} {30 30} {40 40} {50 50} {60 60} {70 70} {80 80} {90 90}]"},
	} {
		if got := fmt.Sprint(addSpan(slices.Clone(c.spans), c.add)); got != c.want {
			t.Errorf("%v and %v: got %s, want %s", c.spans, c.add, got, c.want)
		}
	}
}

// TestKeepHandled checks that a tree from a snapshot uses no due time and no run number a second time.
func TestKeepHandled(t *testing.T) {
	p := newPlayer(t, "shop\n  job schedule=@hourly overlap=queue\n  other", "start")
	snapshot := restore(t, encode(t, p.tree))
	before := snapshot.Digest(jsonHasher{t})
	p.edit("shop\n  job schedule=@hourly overlap=queue\n  other schedule=manual\n  added schedule=manual")
	p.tick(0, 10)
	p.tick(10, 20)
	p.tick(20, 30)
	snapshot.KeepHandled(p.tree)
	j := snapshot.nodes.byPath["shop/job"].job
	p.expect("2 [{10 20}]", j.Runs, j.Timer.Handled)
	if snapshot.Digest(jsonHasher{t}) == before {
		t.Error("the digest has not changed")
	}
}

// TestRunsFromEarlierGeneration checks what follows from a restore of the cluster. Runs that waited are
// cancelled, and a run in progress is not retried, since they may all have taken place since the snapshot.
func TestRunsFromEarlierGeneration(t *testing.T) {
	p := newPlayer(t, "shop\n  job transient schedule=@hourly overlap=queue", "start", "run-job shop/job", "settle", "run-job shop/job")
	p.tick(0, 10)
	p.expect("[2:queued 1:running]", p.runResults())
	p.index += 64 // the rig raises the generation every 64 inputs
	if _, err := p.step(tree.JobTick{Path: "shop/job", Version: p.job().Timer().Version, Now: 10, Due: 10}); !errors.Is(err, tree.ErrStale) {
		t.Errorf("a due time from the timer of the earlier generation: %v", err)
	}
	p.tick(0, 20)
	p.expect("[2:cancelled 1:running]", p.runResults())
	p.play("crash shop/job")
	p.expect("[2:cancelled 1:failed]", p.runResults())
}

func TestArgumentsOfRun(t *testing.T) {
	p := newPlayer(t, "shop\n  job schedule=manual overlap=queue\n  function schedule=manual func=f", "start")
	for _, c := range []struct {
		path string
		args []string
		want error
	}{
		{"shop/job", []string{strings.Repeat("x", tree.MaxArgs-1)}, nil},
		{"shop/job", []string{strings.Repeat("x", tree.MaxArgs-1), ""}, tree.ErrRefused},
		{"shop/job", []string{"a\x00b"}, tree.ErrRefused},
		{"shop/function", []string{"a"}, tree.ErrRefused},
		{"shop/function", nil, nil},
		{"shop/x", nil, tree.ErrUnknown},
	} {
		if _, err := p.step(tree.RunJob{Path: c.path, Args: c.args}); !errors.Is(err, c.want) {
			t.Errorf("%s with %.10q: got %v, want %v", c.path, c.args, err, c.want)
		}
	}
	p.play("settle")
	p.expect("1", p.tree.Orders("n1")[0].Program.JobRun)
}

// TestScheduledJobHasEpoch checks that a job gets the epoch of the input that schedules it, like a worker
// that starts.
func TestScheduledJobHasEpoch(t *testing.T) {
	p := newPlayer(t, "shop\n  job schedule=manual", "start", "stop shop/job", "start shop/job")
	p.expect("3.0", p.epoch("shop/job"))
}

// TestRestartNumbersAttempts checks that an attempt which is restarted before its node has reported a
// start keeps its own number.
func TestRestartNumbersAttempts(t *testing.T) {
	p := newPlayer(t, "shop\n  job transient schedule=manual", "start", "run-job shop/job", "place shop/job n1", "restart shop/job", "settle")
	attempts := p.job().Runs(0)[0].Attempts
	p.expect("2 1 2", len(attempts), attempts[0].Number, attempts[1].Number)
}

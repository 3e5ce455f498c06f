package core

import (
	"fmt"
	"testing"
	"time"
)

func TestEarlyRetryFollowsStartsAfter(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, migratingTree, "boot nodes=(n1)", "exit t/migrate", "settle", "crash t/web")
	p.expect("[t/db]", p.tree.Retrying()[0].Uses)
}

// Each worker starts after the two workers before it, so there are thousands of ways from the last to the first.
func TestEarlyRetryFollowsEveryIndirectServer(t *testing.T) {
	spec := "t max=0\n  w0\n  w1"
	for i := 2; i < 20; i++ {
		spec += fmt.Sprintf("\n  w%d starts_after=w%d:ready starts_after=w%d:ready", i, i-1, i-2)
	}
	p := newPlayerAt(t, dependencyLevel, spec+" on_exhausted=30s retry_max=5m", "boot nodes=(n1)", "crash t/w19")
	uses := p.tree.Retrying()[0].Uses
	p.expect("19 t/w0", len(uses), uses[0])
}

func TestFailedEarlyRetryKeepsThePlannedTime(t *testing.T) {
	for name, spec := range map[string]string{
		"worker":     "t max=0\n  s supervisor max=0\n    web on_exhausted=30s retry_max=5m",
		"supervisor": "t max=0\n  s supervisor max=0 on_exhausted=30s retry_max=5m\n    web",
		"tree":       "t max=0 retry_after=30s retry_max=5m\n  s supervisor max=0\n    web",
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, dependencyLevel, spec, "boot nodes=(n1)", "crash t/s/web")
			failEarly := func(retryAt, failAt, want string) {
				t.Helper()
				p.play("at "+retryAt, "retry "+p.tree.Retrying()[0].Path, "settle now", "at "+failAt, "crash t/s/web")
				p.expect(want, p.tree.Retrying()[0].At)
			}
			failEarly("10s", "12s", "30s")
			failEarly("20s", "22s", "30s")
			failEarly("29s", "33s", "34s") // the planned retry would have found the server ready
			p.play("at 34s")
			if name == "tree" {
				p.play("start t by=on_exhausted")
			}
			p.play("settle now", "at 35s", "crash t/s/web")
			p.expect("1m35s", p.tree.Retrying()[0].At)
			p.play("level 6")
			failEarly("40s", "42s", "2m42s")
		})
	}
}

func TestEarlyRetryKeepsATimeThatThePaceHasMoved(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, "t max=0\n  web on_exhausted=30s retry_max=5m", "boot nodes=(n1)")
	p.halveDelays()
	p.crashDirectly("t/web")
	p.index, p.twin = p.index+1, nil
	p.tree.Changed()
	p.refresh()
	p.play("at 5s", "retry t/web", "settle now", "at 7s")
	p.expect("8s", p.crashDirectly("t/web")[0].Delay)
}

// A new default for the longest delay changes most children of a tree at its next apply.
func TestNewRetryMaxStartsNoChildThatHasEnded(t *testing.T) {
	const spec = "t max=0\n  a on_exhausted=30s retry_max=%[1]s\n  s supervisor max=0 on_exhausted=give_up\n    b on_exhausted=30s retry_max=%[1]s\n    c"
	for level, want := range map[int]string{retryMaxLevel - 1: "running running", retryMaxLevel: "failed failed"} {
		p := newPlayerAt(t, level, fmt.Sprintf(spec, "5m"), "boot nodes=(n1)", "crash t/a says=fail", "crash t/s/c", "settle")
		p.edit(fmt.Sprintf(spec, "30s"))
		p.play("settle")
		p.expect(want, p.tree.nodes.byPath["t/a"].life.Phase, p.tree.nodes.byPath["t/s/c"].life.Phase)
	}
}

func TestRemovedWorkerLosesItsSeriesOfRetries(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, "t max=0\n  db\n  web on_exhausted=30s retry_max=5m", "boot", "crash t/web", "settle")
	web := p.inspect("t/web").n
	p.expect("true 1", web.latestRetry() != nil, len(p.tree.retries.retrying))
	p.edit("t max=0\n  db")
	p.expect("false 0", web.latestRetry() != nil, len(p.tree.retries.retrying))
}

func TestWorkerEndsItsRetriesByStayingUpForThePeriodOfItsRestartLimit(t *testing.T) {
	for uptime, want := range map[time.Duration]string{9 * time.Second: "1m0s", 10 * time.Second: "30s"} {
		p := newPlayerAt(t, dependencyLevel, "t max=0 in=10s\n  web on_exhausted=30s retry_max=5m", "boot", "crash t/web", "settle")
		p.play(fmt.Sprint("at ", p.now+uptime), "crash t/web")
		p.expect(want, p.tree.Retrying()[0].At-p.now)
	}
}

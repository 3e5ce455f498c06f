package core

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/tree"
)

// reportUnhealthy gives the tree the event with which a node says that it is stopping a worker for its health.
func (p player) reportUnhealthy(path string, kind tree.EventType) ([]tree.Decision, error) {
	p.t.Helper()
	return p.step(tree.ChildEvent{Path: path, Epoch: p.epoch(path), Type: kind, PID: 7, Reason: tree.ExitTimeout, NotReady: "its liveness check failed: 503"})
}

func TestUnhealthyWorkerIsRecordedOnce(t *testing.T) {
	p := newPlayerAt(t, unhealthyLevel, "t\n  web", "boot nodes=(n1)", "at 5s", "unready t/web", "at 9s")
	ds, err := p.reportUnhealthy("t/web", tree.EventStarted)
	if err != nil || len(ds) != 1 {
		t.Fatalf("got %+v, %v", ds, err)
	}
	p.expect("t/web is being stopped on n1, because its liveness check failed: 503", ds[0].Sentence)
	p.expect("its liveness check failed: 503 5s", pair(p.inspect("t/web").NotReady()))
	p.refresh()
	if _, err := p.reportUnhealthy("t/web", tree.EventStarted); !errors.Is(err, tree.ErrStale) {
		t.Errorf("a repeated report gives %v", err)
	}
	p.play("crash t/web reason=timeout", "settle")
	p.expect("1 ", p.child("t/web").Budget.Used, p.child("t/web").NotReady)
}

func TestUnhealthyWorkerNeedNotBeUp(t *testing.T) {
	p := newPlayerAt(t, unhealthyLevel, "t\n  web", "start", "place t/web n1", "spawned t/web")
	ds, err := p.reportUnhealthy("t/web", tree.EventSpawned)
	p.expect("1 <nil> starting", len(ds), err, p.child("t/web").Phase)
}

func TestUnhealthyInstanceDoesNotServe(t *testing.T) {
	for level, decisions := range map[int]string{6: "0", unhealthyLevel: "1"} {
		for name, disrupt := range map[string]func(player){
			"restart": func(p player) { p.play("restart t/web rolling") },
			"update":  func(p player) { p.edit("t edition=2 update=1:10s\n  web replicas=2 run=v2") },
			"drain":   func(p player) { p.play("evict n1 lives=(t/web/1,t/web/2) cause=drain") },
		} {
			t.Run(name, func(t *testing.T) {
				p := newPlayerAt(t, level, "t edition=2 update=1:10s\n  web replicas=2", "boot nodes=(n1)")
				ds, _ := p.reportUnhealthy("t/web/2", tree.EventStarted)
				p.expect(decisions, len(ds))
				disrupt(p)
				p.expectSignalled("web/2")
			})
		}
	}
}

package core

import (
	"testing"
)

const orderedUpdates = "t rest_for_one update=1:10s\n"

func TestBrokenWorkerDoesNotOvertakeAFinishedWorkerFromLevel4(t *testing.T) {
	for level, want := range map[int]string{finishedLevel - 1: "[t/m]", finishedLevel: "[t/db]"} {
		p := newPlayerAt(t, level, orderedUpdates+"  db\n  m transient\n  web", "boot", "exit t/m", "unready t/web")
		p.edit(orderedUpdates + "  db run=2\n  m transient run=2\n  web run=2")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Trying)
	}
}

func TestFinishedWorkerDoesNotOvertakeAWorkerWithAnotherPolicy(t *testing.T) {
	const group = orderedUpdates + "  g supervisor update=1:10s\n"
	p := newPlayerAt(t, finishedLevel, group+"    a\n    b\n  m transient", "boot", "exit t/m")
	p.edit(group + "    a run=2\n    b run=2\n  m transient run=2")
	r, _ := p.tree.Rollout()
	p.expect("[t/g/a]", r.Trying)
}

func TestAddedWorkerWaitsForAFinishedWorkerUnlessTheUpdateIsHalted(t *testing.T) {
	p := newPlayerAt(t, finishedLevel, orderedUpdates+"  db\n  m transient", "boot", "exit t/m")
	p.edit(orderedUpdates + "  db run=2\n  m transient run=2\n  web")
	p.play("settle now")
	p.expect("starting", p.child("t/web").Phase)
	p.play("pause", "settle now")
	p.expect("running", p.child("t/web").Phase)
}

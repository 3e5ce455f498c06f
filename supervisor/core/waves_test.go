package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

const wavesPolicy = "t level9 update=1:10s:revert"

// newLargePool starts a tree with the pool t/p, whose instances c001, c002 and so on are steady.
func newLargePool(t *testing.T, file string, size int) player {
	p := newPlayerAt(t, release.Level, file, "start")
	var names []string
	for i := range size {
		names = append(names, fmt.Sprintf("c%03d", i+1))
	}
	p.must(tree.ChangeNames{Path: "t/p", Add: names})
	p.playHistory("settle now, wait 2m")
	return p
}

func (p player) listTrying() []string {
	r, _ := p.tree.Rollout()
	return r.Trying
}

// passWaves lets at most count waves pass their trials, and returns their sizes.
func (p player) passWaves(count int) (sizes []int) {
	for len(sizes) < count && len(p.listTrying()) > 0 {
		sizes = append(sizes, len(p.listTrying()))
		p.playHistory("settle now, wait 10s")
	}
	return sizes
}

func TestSizesOfWaves(t *testing.T) {
	for name, c := range map[string]struct {
		root string
		size int
		want string
	}{
		"default":                {wavesPolicy, 20, "[1 1 2 4 5 5 2]"},
		"per child":              {wavesPolicy + ":per_child", 12, "[1 1 2 3 3 2]"},
		"small pool":             {wavesPolicy, 7, "[1 1 1 1 1 1 1]"},
		"parallel: 1 is written": {wavesPolicy + ":written", 9, "[1 1 1 1 1 1 1 1 1]"},
		"parallel: 2":            {"t level9 update=2:10s", 16, "[2 2 2 2 2 2 2 2]"},
		"stored by version 0.9":  {"t update=1:10s", 9, "[1 1 1 1 1 1 1 1 1]"},
	} {
		t.Run(name, func(t *testing.T) {
			file := c.root + "\n  p named=99"
			p := newLargePool(t, file, c.size)
			p.edit(file + " run=2")
			p.expect(c.want, p.passWaves(99))
		})
	}
}

const largePool = wavesPolicy + "\n  p named=99"

func TestEachInstanceOfAWaveIsWatchedForMinReady(t *testing.T) {
	p := newLargePool(t, largePool, 16)
	p.edit(largePool + " run=2")
	p.passWaves(2)
	p.playHistory("stopped t/p/c003, up t/p/c003, wait 4s, settle now, wait 5s")
	p.expect("[t/p/c003 t/p/c004]", p.listTrying())
	p.playHistory("wait 1s")
	p.expect("[t/p/c004 t/p/c005 t/p/c006]", p.listTrying())
}

func TestInstancesWithoutATrialDoNotWidenAWave(t *testing.T) {
	p := newLargePool(t, largePool, 16)
	for i := range 8 {
		p.play(fmt.Sprintf("stop t/p/c%03d", i+1))
	}
	p.playHistory("settle now")
	p.edit(largePool + " run=2")
	p.expect("[1 1 2 4]", p.passWaves(99))
}

func TestWavesWaitForTheApprovalOfCanaries(t *testing.T) {
	const file = wavesPolicy + ":canary3\n  p named=99"
	p := newLargePool(t, file, 16)
	p.edit(file + " run=2")
	p.expect("[1 1 1]", p.passWaves(99))
	p.play("resume", "advance")
	p.expect("[3 4 4 2]", p.passWaves(99))
}

func TestOtherWorkersWaitForAWave(t *testing.T) {
	const file = wavesPolicy + "\n  a run=%[1]d\n  p named=99 run=%[1]d\n  z replicas=2 run=%[1]d"
	p := newLargePool(t, fmt.Sprintf(file, 1), 12)
	p.edit(fmt.Sprintf(file, 2))
	p.expect("[1 1 1 2 3 3 2 1 1]", p.passWaves(99))
}

func TestFailureStartsNoFurtherTrial(t *testing.T) {
	const file = "t level9 update=1:10s\n  p named=99"
	p := newLargePool(t, file, 16)
	p.edit(file + " run=2")
	p.passWaves(3)
	p.playHistory("settle now, wait 9s, crash t/p/c006, settle now, wait 1m")
	r, _ := p.tree.Rollout()
	p.expect("halted [t/p/c005 t/p/c006 t/p/c007 t/p/c008]", r.Phase, r.Trying)
}

func TestRollbackHasWaves(t *testing.T) {
	p := newLargePool(t, largePool, 12)
	p.edit(largePool + " run=2")
	p.passWaves(5)
	p.playHistory("settle now, crash t/p/c012")
	p.expect("[2 2 3 3 2]", p.passWaves(99))
	p.expectOutcome("reverted p=v1")
}

func TestChangeDuringAWaveIsTriedAlone(t *testing.T) {
	for steps, want := range map[string]string{
		"wait 1s":                      "[t/p/c008]",
		"settle now":                   "[t/p/c008]",
		"settle now, unready t/p/c006": "[t/p/c006]",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newLargePool(t, largePool, 16)
			p.edit(largePool + " run=2")
			p.passWaves(3)
			p.playHistory(steps)
			p.edit(largePool + " run=3")
			p.expect(want, p.listTrying())
			p.expect("[1 1 2 4 4 4]", p.passWaves(99))
		})
	}
}

func TestRollbackToARevisionOfVersion09KeepsAWrittenParallel(t *testing.T) {
	for written, want := range map[string]string{"": "[1 1 2 2 2]", ":written": "[1 1 1 1 1 1 1 1]"} {
		p := newLargePool(t, strings.Replace(largePool, " level9", "", 1), 8)
		old := p.tree.Spec()
		p.edit(wavesPolicy + written + "\n  p named=99 run=2")
		p.passWaves(99)
		restored, _, err := p.tree.KeepProtections(old)
		p.must(tree.Edit{Spec: restored, By: "ann", Restores: 1})
		p.expect(want+" <nil>", p.passWaves(99), err)
	}
}

package core

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

func TestNewTreeThatStillWaitsDoesNotRestartWithItsDependency(t *testing.T) {
	p := newPlayer(t, "t after=net\n  a", "start", "dependency net begun=1")
	p.expect("nothing decided\n", p.try("dependency net begun=2"))
}

func TestEditForgetsRemovedJobsPoolsAndStartConditions(t *testing.T) {
	const migrate = "t\n  migrate transient"
	p := newPlayerAt(t, release.Level, migrate+"\n  p named=2 starts_after=migrate:finished\n  job transient schedule=manual", "start")
	p.expect("true 1 1", p.tree.MustFinish("t/migrate"), len(p.tree.AllNames()), len(slices.Collect(p.tree.Jobs())))
	p.edit(migrate)
	p.expect("false 0 0", p.tree.MustFinish("t/migrate"), len(p.tree.AllNames()), len(slices.Collect(p.tree.Jobs())))
}

func TestNamedInstancesShareThePlaceOfTheirPoolAfterAnEdit(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  p named=2", "start", "names t/p add=(a,b)")
	p.edit("t\n  web replicas=1\n  p named=2")
	pool := p.tree.nodes.byPath["t/p"]
	for _, n := range pool.children {
		p.expect("0 true", n.pos, n.ord == pool.ord)
	}
}

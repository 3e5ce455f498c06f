package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestShapeHasTheNamedInstances(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  users named=5", "start", "names t/users add=(ann,bob)")
	var ids []string
	for _, c := range p.tree.Shape().Children[0].Children {
		ids = append(ids, c.ID)
	}
	p.expect("[ann bob]", ids)
}

func TestLowerMaxShrinksAScaledPool(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  web pool=1:5", "start", "scale t/web 4")
	p.edit("t\n  web pool=1:2")
	p.expect("2", p.tree.Scaled()[0].Size)
}

func TestScaleDoesNotReportTheOtherInstancesAsChanged(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  web replicas=2", "start")
	_, err := p.tree.Step(tree.Scale{Path: "t/web", Size: 3}, tree.Stamp{Index: p.index + 1})
	p.expect("<nil> [t t/web t/web/3]", err, sortedChanges(p.tree))
}

func TestRefusalOfAScaleSaysWhy(t *testing.T) {
	const spec = "t\n  g supervisor\n    a\n  db exclusive\n  job schedule=manual"
	for name, c := range map[string]struct {
		level      int
		path, want string
	}{
		"a supervisor":        {jobRefusalLevel, "t/g", "has no replicas and is not a pool"},
		"an exclusive worker": {jobRefusalLevel, "t/db", "runs as one process"},
		"a job":               {jobRefusalLevel, "t/job", "is a job"},
		"a job at level 7":    {jobRefusalLevel - 1, "t/job", "runs as one process"},
	} {
		p := newPlayerAt(t, c.level, spec, "start")
		if got := p.try("scale " + c.path + " 2"); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestUpdateContinuesWhenAScaleRemovesTheInstanceOnTrial(t *testing.T) {
	p := newPlayerAt(t, 8, "t update=1:10s\n  a replicas=1\n  b", "boot")
	p.edit("t update=1:10s\n  a replicas=1 run=2\n  b run=2")
	p.play("scale t/a 0")
	r, _ := p.tree.Rollout()
	p.expect("[t/b]", r.Trying)
}

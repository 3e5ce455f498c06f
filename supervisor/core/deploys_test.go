package core

import (
	"strings"
	"testing"
)

// These tests are about the instances of a service when deploys, rollbacks and scales overlap.

func TestNewInstanceWithoutAProvenRevisionJoinsTheOthers(t *testing.T) {
	for name, c := range map[string]struct{ first, events string }{
		"new service":   {"t\n  db", "boot"},
		"single worker": {formText(1, "volume"), "boot, exit t/migrate, settle"},
		"correction":    {formText(1, "replicas=2"), "boot, crash t/migrate"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, 6, c.first)
			p.markAsProject(true)
			p.play(strings.Split(c.events, ", ")...)
			p.edit(formText(2, "replicas=2"))
			p.play("restart t/migrate", "settle now", "exit t/migrate", "settle now")
			p.edit(formText(3, "replicas=2 needs=ssd"))
			p.play("scale t/web 3", "settle now")
			p.expect("web/1=2 web/2=2 web/3=2", p.describeWeb())
			added := p.tree.nodes.byPath["t/web/3"]
			p.expect("map[label:ssd] [3]", added.spec.Placement.Needs, added.nextSpec.Program.Argv)
			p.play("exit t/migrate", "settle")
			p.expect("web/1=3 web/2=3 web/3=3", p.describeWeb())
		})
	}
}

func TestRestartingServiceServesDuringTheNextMigration(t *testing.T) {
	for level, want := range map[int]string{5: "", 6: "web=2"} {
		p := newChangeOfForm(t, level, "volume", formText(2, "volume"))
		p.play("exit t/migrate", "advance")
		p.edit(formText(3, "volume"))
		p.play("settle now")
		p.expect(want, p.describeWeb())
	}
}

func TestOnlyServingInstanceWaitsForAnExtraInstance(t *testing.T) {
	const (
		project = "t edition=2 update=1:10s\n  db"
		web     = "\n  web port=80 replicas=1"
	)
	for level, want := range map[int]string{5: "web/1=3", 6: "web/1=2 web/2=3"} {
		p := newPlayerAt(t, level, project, "compose", "boot")
		p.edit(project + web + " run=2")
		p.play("settle now")
		p.edit(project + web + " run=3")
		p.play("settle now")
		p.expect(want, p.describeWeb())
	}
}

func TestExtraInstanceTakesThePathOfARemovedInstance(t *testing.T) {
	const project = "t edition=2 update=1:10s\n  web port=80"
	p := newPlayerAt(t, 6, project+" replicas=2 run=1", "boot")
	p.edit(project + " replicas=1 run=2")
	p.play("settle now")
	p.expect("web/1=1 web/2=2", p.describeWeb())
}

func TestSingleWorkerOnTrialKeepsItsTurn(t *testing.T) {
	p := newPlayerAt(t, 6, "t update=1:10s\n  a run=1\n  b run=1", "compose", "boot")
	p.edit("t update=1:10s\n  a run=1\n  b run=2")
	p.play("settle now")
	p.edit("t update=1:10s\n  a run=3\n  b run=3")
	p.expectRunning("updating() a=1 b=3")
}

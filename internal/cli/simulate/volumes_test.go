package simulate

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func TestChildWithAVolumeMovesOnlyWithItsData(t *testing.T) {
	const file = "name: shop\nchildren: [{id: db, run: ./db, files: ./build, volumes: [data]}]\n"
	cfg := Config{Trees: []tree.Spec{parse(t, file)}, Nodes: 3, For: 3 * time.Minute}
	home := nodeOf(run(t, cfg), "shop/db")
	for _, c := range []struct {
		fault          spec.Fault
		moves          bool
		shortest, most time.Duration
	}{
		{spec.Fault{At: 10 * time.Second, Drain: home}, true, lastPassTime, copyTime},
		{spec.Fault{At: 10 * time.Second, Node: home, Down: time.Minute}, false, time.Minute, 2 * time.Minute},
	} {
		cfg.Faults = []spec.Fault{c.fault}
		r := run(t, cfg)
		moved := slices.ContainsFunc(r.Lives, func(l Life) bool { return l.Node != home })
		if downtime := longest(r, "shop/db"); moved != c.moves || downtime < c.shortest || downtime > c.most {
			t.Errorf("%v: down for %v, with the runs %+v", c.fault, downtime, r.Lives)
		}
	}
}

func TestMirroredChildFailsOverAndMoves(t *testing.T) {
	const file = "name: shop\nchildren: [{id: db, run: ./db, volumes: [data, log], mirror: 1GiB}]\n"
	cfg := Config{Trees: []tree.Spec{parse(t, file)}, Nodes: 3, For: 3 * time.Minute}
	home := nodeOf(run(t, cfg), "shop/db")
	for _, fault := range []spec.Fault{{At: 10 * time.Second, Drain: home}, {At: 10 * time.Second, Node: home, Down: time.Minute}} {
		cfg.Faults = []spec.Fault{fault}
		r := run(t, cfg)
		moved := slices.ContainsFunc(r.Lives, func(l Life) bool { return l.Node != home })
		if downtime := longest(r, "shop/db"); !moved || downtime > 15*time.Second {
			t.Errorf("%v: down for %v, with the runs %+v", fault, downtime, r.Lives)
		}
	}
}

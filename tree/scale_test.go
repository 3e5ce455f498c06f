package tree

import (
	"reflect"
	"testing"
)

// TestScaledReplicasHold checks when the number of replicas that an operator has set outlasts a new spec.
func TestScaledReplicasHold(t *testing.T) {
	s := Spec{Name: "shop", Children: []ChildSpec{
		{ID: "web", Replicas: 2, Program: &Program{Ports: []Port{{At: 80}}}},
		{ID: "kv", Replicas: 3, Program: &Program{Ports: []Port{{At: 90, Each: true}}}},
	}}
	nest(&s)
	for _, c := range []struct {
		path             string
		file, size, want int
		holds            bool
	}{
		{"shop/inner/web", 2, 5, 5, true},
		{"shop/inner/web", 1, 5, 2, false}, // the file has another number now
		{"shop/inner/kv", 3, 3, 3, true},
		{"shop/inner/kv", 3, 4, 3, false}, // a fourth instance would have no address
		{"shop/inner/gone", 2, 5, 0, false},
	} {
		size, holds := Scaled{Path: c.path, File: c.file, Size: c.size, Replicas: true}.Holds(&s)
		if size != c.want || holds != c.holds {
			t.Errorf("%+v: got %d, %v", c, size, holds)
		}
	}
}

func TestMaxScaleOfPool(t *testing.T) {
	pool := ChildSpec{Pool: &Pool{Size: 1, Max: 7}, Program: &Program{}}
	if got := pool.MaxScale(); got != 7 {
		t.Errorf("got %d, want 7", got)
	}
}

func TestScaledSingleWorkerHolds(t *testing.T) {
	for name, c := range map[string]struct {
		holds  bool
		change func(s *Spec, web *ChildSpec)
	}{
		"unchanged":            {true, func(*Spec, *ChildSpec) {}},
		"listen":               {true, func(_ *Spec, web *ChildSpec) { web.Program.Ports = []Port{{Listen: 80}} }},
		"a pool":               {false, func(_ *Spec, web *ChildSpec) { web.Pool = &Pool{Max: 9} }},
		"exclusive tree":       {false, func(s *Spec, _ *ChildSpec) { s.Exclusive = true }},
		"exclusive supervisor": {false, func(s *Spec, _ *ChildSpec) { s.Children[0].Exclusive = true }},
	} {
		s := nestedSpec(volumeUser("web", nil))
		c.change(&s, &s.Children[0].Children[0])
		scaled := Scaled{Path: "shop/inner/web", Size: 3, Replicas: true}
		_, holds := scaled.Holds(&s)
		inner := Shape{Scaled: map[string]Scaled{scaled.Path: scaled}}.WithScaledWorkers(s).Children[0]
		if web := inner.Children[0]; holds != c.holds || (web.Replicas == 1) != c.holds {
			t.Errorf("%s: the size holds: %v, and the worker has %d replicas", name, holds, web.Replicas)
		}
		if inner.Replicas != 0 || s.Children[0].Children[0].Replicas != 0 {
			t.Errorf("%s: the supervisor or the original spec has got replicas", name)
		}
	}
}

func TestEachAfterListenKeepsAWorkerSingle(t *testing.T) {
	c := ChildSpec{Program: &Program{Ports: []Port{{Listen: 80}, {Each: true}}}}
	if got := c.SeveralInstancesConflict(false); got != "each" {
		t.Errorf("got %q, want each", got)
	}
}

func TestScaledSingleWorkerInheritsTheNearestUpdatePolicy(t *testing.T) {
	web := volumeUser("web", nil)
	web.Update = &UpdatePolicy{How: UpdateByReload}
	s := nestedSpec(web)
	s.Update, s.Children[0].Supervisor.Update = &UpdatePolicy{Parallel: 2}, &UpdatePolicy{Parallel: 3, Order: StopFirst}
	sh := Shape{Scaled: map[string]Scaled{"shop/inner/web": {Path: "shop/inner/web", Size: 3, Replicas: true}}}
	got := sh.WithScaledWorkers(s).Children[0].Children[0].Update
	if want := (&UpdatePolicy{Parallel: 3, Order: StopFirst, How: UpdateByReload}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestScaledReplicasAndPoolsKeepTheirSpec(t *testing.T) {
	web, jobs := volumeUser("web", nil), volumeUser("jobs", nil)
	web.Replicas, jobs.Pool = 2, &Pool{Max: 9}
	s := nestedSpec(web, jobs)
	sh := Shape{Scaled: map[string]Scaled{
		"shop/inner/web":  {Path: "shop/inner/web", Size: 3, File: 2, Replicas: true},
		"shop/inner/jobs": {Path: "shop/inner/jobs", Size: 3},
	}}
	if got := sh.WithScaledWorkers(s); !reflect.DeepEqual(got, s) {
		t.Errorf("got %+v", got.Children[0].Children)
	}
}

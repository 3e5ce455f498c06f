package tree

import "testing"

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

package tree

import (
	"slices"
	"strings"
	"testing"
)

// TestInstanceLimits: how many there may be, and how they may be spread.
func TestInstanceLimits(t *testing.T) {
	policy := DefaultRestartPolicy()
	for _, tt := range []struct {
		spoil func(c *ChildSpec)
		want  string // "": it is accepted
	}{
		{func(c *ChildSpec) { c.Replicas = MaxChildren - 3 }, ""}, // the others and their supervisor are 3
		{func(c *ChildSpec) { c.Replicas = MaxChildren + 1 }, "replicas must be 0 to 100000"},
		{func(c *ChildSpec) { c.Replicas = -1 }, "replicas must be 0 to 100000"},
		{func(c *ChildSpec) { c.Pool = &Pool{Max: 1, RestartPolicy: policy} }, ""},
		{func(c *ChildSpec) { c.Pool = &Pool{Size: 1, Max: 1, RestartPolicy: policy} }, ""},
		{func(c *ChildSpec) { c.Pool = &Pool{Size: 2, Max: 1, RestartPolicy: policy} }, "size of its pool must be 0 to 1"},
		{func(c *ChildSpec) { c.Pool = &Pool{Max: 0, RestartPolicy: policy} }, "max of its pool must be 1 to 100000"},
		{func(c *ChildSpec) { c.Pool = &Pool{Max: MaxChildren + 1, RestartPolicy: policy} }, "max of its pool must be 1 to 100000"},
		{func(c *ChildSpec) { c.Pool = &Pool{Max: MaxChildren, RestartPolicy: policy} }, "a tree has at most 100000 children"},
		{func(c *ChildSpec) { c.Placement.Instances = ApartSoftly }, ""},
		{func(c *ChildSpec) { c.Placement.Instances = "far" }, `unknown spread "far"`},
	} {
		s := good()
		tt.spoil(&s.Children[0])
		if err := s.Validate(); (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%q is expected, got %v", tt.want, err)
		}
	}
}

func TestNamedPoolExpandsToItsNames(t *testing.T) {
	s := good()
	s.Children[0].Pool = &Pool{Max: 5, Named: true}
	var got []string
	for _, c := range (Shape{Names: map[string][]string{"shop/a": {"ann", "bob"}}}).Expand(s).Children[0].Children {
		got = append(got, c.ID)
	}
	if want := []string{"ann", "bob"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyTemporaryReplicasHaveATemporarySupervisor(t *testing.T) {
	for _, c := range []struct {
		child ChildSpec
		want  RestartType
	}{
		{ChildSpec{RestartType: Temporary, Replicas: 2}, Temporary},
		{ChildSpec{RestartType: Transient, Replicas: 2}, Permanent},
		{ChildSpec{RestartType: Temporary, Pool: &Pool{Max: 2}}, Permanent},
	} {
		if got := (Spec{Children: []ChildSpec{c.child}}).Expand().Children[0].RestartType; got != c.want {
			t.Errorf("%+v: got %s, want %s", c.child, got, c.want)
		}
	}
}

func TestUpdatePolicyOfASingleWorkerNeedsHowOrOrder(t *testing.T) {
	policy := UpdatePolicy{Parallel: 1, Deadline: DefaultUpdateTime}
	checkWorker(t, "update is for a supervisor or for the instances of one child", func(w *ChildSpec) { w.Update = &policy })
	policy.Order = StopFirst
	checkWorker(t, "", func(w *ChildSpec) { w.Update = &policy })
}

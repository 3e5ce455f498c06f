package supervisor

import (
	"context"
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestBorrowedSpecsChangeNothing: AddChild gives the errors, the spec and the tree that Add gives, whose
// children never borrow a spec.
func TestBorrowedSpecsChangeNothing(t *testing.T) {
	idle := ComponentFunc(func(context.Context) error { return nil })
	nested, err := New("in").AddChild("a", idle).AddChild("b", idle).AddChild("c", idle).Build()
	if err != nil {
		t.Fatal(err)
	}
	valid := reach.NewCounter(t, "valid trees")
	reach.Check(t, func(rt *rapid.T) {
		short, long := New("shop"), New("shop")
		for i, kind := range rapid.SliceOfN(rapid.IntRange(0, 9), 0, 9).Draw(rt, "kinds") {
			c := Child{ID: fmt.Sprint("c", i), Component: idle}
			switch kind {
			case 5:
				c.Replicas = 2
			case 6:
				c.Component = nested
			case 7:
				c.ID = rapid.SampledFrom([]string{"c2", "a b", ""}).Draw(rt, "id")
			case 8:
				c.Component = ComponentFunc(nil)
			}
			if long.Add(c); c.Replicas > 0 {
				short.Add(c)
			} else {
				short.AddChild(c.ID, c.Component)
			}
		}
		got, want := outcomeOf(short), outcomeOf(long)
		valid.CountIf(len(want) > 1) // an invalid tree has only its error
		if !reflect.DeepEqual(got, want) {
			rt.Fatalf("%+v, not\n%+v", got, want)
		}
	}, valid)
}

func outcomeOf(b *Builder) []any {
	s, err := b.Build()
	if err != nil {
		return []any{err.Error()}
	}
	local := newLocalTree(s)
	ds, err := local.Step(tree.Start{Path: "shop"}, tree.Stamp{Index: 1})
	return []any{s.Spec(), len(s.workers), local.Children(), ds, err}
}

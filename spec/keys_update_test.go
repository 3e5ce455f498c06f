package spec

import (
	"fmt"
	"reflect"
	"testing"
)

func TestWrittenParallelRulesOutWaves(t *testing.T) {
	const file = "{name: t, update: %s, children: [{id: p, pool: {named: %v, update: %s, template: {run: x}}}]}"
	for _, c := range []struct {
		root, pool string
		isNamed    bool
		want       bool
	}{
		{"{}", "{}", true, true},
		{"{min_ready: 1s}", "{deadline: 1m}", true, true},
		{"{}", "{parallel: 1}", true, false},
		{"{parallel: 1}", "{min_ready: 1s}", true, false},
		{"{parallel: 3}", "{}", true, false},
		{"{parallel: 3}", "{parallel: 1}", true, false},
		{"{parallel: 1}", "{parallel: 3}", true, false},
		{"{parallel: 1}", "{parallel: 1}", false, true}, // it is stored as version 0.9 stored it
	} {
		text := fmt.Sprintf(file, c.root, c.isNamed, c.pool)
		s, err := Parse("t.yaml", []byte(text))
		if err != nil || s.Children[0].Update.AllowsWaves() != c.want {
			t.Fatalf("%s gives %+v, %v", text, s, err)
		}
		if again, err := Parse("t.yaml", Format(s)); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%s is formatted as another tree (%v):\n%s", text, err, Format(s))
		}
	}
}

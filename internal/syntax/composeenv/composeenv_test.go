package composeenv

import (
	"slices"
	"testing"
)

// The tests of env_file in package runner cover the syntax of values.

func TestEntriesHaveTheirLineAndSource(t *testing.T) {
	got, err := Parse("# first\nA='1\n2' # note\n\nB\nC=$B$D", FromMap(nil), FromMap(map[string]string{"B": "b"}))
	want := []Entry{
		{Name: "A", Value: "1\n2", Line: 2, Source: "A='1\n2' # note"},
		{Name: "B", IsBare: true, Line: 5, Source: "B"},
		{Name: "C", Value: "b", Line: 6, Source: "C=$B$D", HasUnsetVariable: true},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestInterpolate(t *testing.T) {
	for _, c := range []struct {
		text, want string
		missing    []string
	}{
		{"$SET.${SET}_$$SET $ $1", "v.v_$SET $ $1", nil},
		{`${A:-{"a": {}}}!${A:-{}`, `{"a": {}}!{`, nil},
		{"${A:-${B:-$$}}${A+x}${SET:+$SET}", "$v", nil},
		{"$A${B}${C?why}${EMPTY:?why}${EMPTY?why}$EMPTY", "", []string{"A", "B", "C", "EMPTY"}},
	} {
		var missing []string
		in := Interpolator{LookUp: FromMap(map[string]string{"SET": "v", "EMPTY": ""}), OnMissing: func(name string, _ bool) { missing = append(missing, name) }}
		got, err := in.Interpolate(c.text)
		if err != nil || got != c.want || !slices.Equal(missing, c.missing) {
			t.Errorf("%s gives %q and lacks %q: %v", c.text, got, missing, err)
		}
	}
}

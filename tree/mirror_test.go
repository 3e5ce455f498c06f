package tree

import "testing"

func TestValidateMirrors(t *testing.T) {
	const invalid, differs = "shop/inner/a: mirror needs volumes", "shop/inner/b: all children that share the volume data"
	for name, c := range map[string]struct {
		want   string
		change func(a, b *ChildSpec)
	}{
		"smallest":   {"", func(_, _ *ChildSpec) {}},
		"largest":    {"", func(a, b *ChildSpec) { a.Program.Mirror, b.Program.Mirror = MaxMirror, MaxMirror }},
		"too small":  {invalid, func(a, _ *ChildSpec) { a.Program.Mirror-- }},
		"too large":  {invalid, func(a, _ *ChildSpec) { a.Program.Mirror = MaxMirror + 1 }},
		"one byte":   {invalid, func(a, _ *ChildSpec) { a.Program.Mirror = 1 }},
		"no volumes": {invalid, func(a, _ *ChildSpec) { a.Program.Volumes = nil }},
		"each_node":  {invalid, func(a, _ *ChildSpec) { a.Program.Volumes, a.EachNode = []Volume{{Name: "own"}}, true }},
		"two sizes":  {differs, func(_, b *ChildSpec) { b.Program.Mirror++ }},
		"only one":   {differs, func(_, b *ChildSpec) { b.Program.Mirror = 0 }},
		"function":   {"mirror is for processes", func(a, _ *ChildSpec) { a.Program = &Program{Func: "f", Mirror: MinMirror} }},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := volumeUser("a", nil, "data"), volumeUser("b", nil, "data")
			a.Program.Mirror, b.Program.Mirror = MinMirror, MinMirror
			c.change(&a, &b)
			checkSpec(t, nestedSpec(a, b), c.want)
		})
	}
}

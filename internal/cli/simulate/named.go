package simulate

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file invents names for named pools, because a tree file has none.

// exampleNames returns the names example-1, example-2 and so on for each named pool, by path. A pool gets count names,
// or fewer if its max is lower.
func exampleNames(spec *tree.Spec, count int) map[string][]string {
	names := make(map[string][]string)
	spec.EachProgram(func(path string, _ *tree.Program) {
		pool := spec.Pool(path)
		if pool == nil || !pool.Named {
			return
		}
		for i := range min(count, pool.Max) {
			names[path] = append(names[path], fmt.Sprint("example-", i+1))
		}
		slices.Sort(names[path])
	})
	return names
}

// NamesToExplain returns one name for each named pool of a tree, by path. If selected is the path of an instance, its pool
// has that name.
func NamesToExplain(spec *tree.Spec, selected string) map[string][]string {
	names := exampleNames(spec, 1)
	if pool, name := path.Dir(selected), path.Base(selected); names[pool] != nil && tree.ValidInstanceName(name) {
		names[pool] = []string{name}
	}
	return names
}

// exampleNameCommands returns the commands that give each named pool of a tree as many names as there are nodes.
func (w *world) exampleNameCommands(spec *tree.Spec) (cmds []fsm.Command) {
	names := exampleNames(spec, w.cfg.Nodes)
	for _, pool := range slices.Sorted(maps.Keys(names)) {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNames, By: "simulation", Names: &fsm.Names{Path: pool, Add: names[pool]}})
	}
	return cmds
}

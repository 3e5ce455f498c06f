package api

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// checkImageMove refuses to move the children at and below path to a node that cannot run one of their images. It leaves an
// unknown path or node to the move itself.
func checkImageMove(v fsm.View, path, to string) error {
	t := v.Tree(tree.TreeName(path))
	target, err := v.Node(to)
	if t == nil || err != nil {
		return nil
	}
	top, found := t.Find(path)
	if !found {
		return nil
	}
	hasHomeOnTarget := func(name string) bool {
		volume, _ := v.Volume(name)
		return volume.Home == target.ID
	}
	for c := range top.All() {
		p := t.Program(c.Path())
		// A move to the home of the child's volumes cancels an earlier move.
		if p == nil || p.Container == nil || c.PerNode() || slices.ContainsFunc(v.VolumesByPath()[c.Path()], hasHomeOnTarget) {
			continue
		}
		if why := v.WhyNoImage(target.ID, p.HasOwnNetwork()); why != "" {
			return fmt.Errorf("%w: %s cannot move to %s, which %s", tree.ErrRefused, c.Path(), target.Name, why)
		}
	}
	return nil
}

package keeper

import (
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/base/linux"
)

// This file uses cgroups to protect the node from the load of its children. It works without privileges. Package
// priority adds to it, and is all there is without controllers.

// reservedMemory is how much of the node's own memory the kernel must not reclaim for the children. It is enough for
// about 10,000 children. Memory that the node does not use is not held back.
const reservedMemory = 256 << 20

// protectNode separates the node from its children, unless that would affect other programs.
//
// The node's leaf and the folder of all children then have equal weights. So the node can get half of the processors
// however many processes the children have, and its bulk work cannot take more. The children are scheduled among
// themselves as before.
func (g *cgroups) protectNode() {
	if !g.mayChangeHome() {
		return
	}
	// This controller also lets the keeper distinguish an out-of-memory kill from other kills.
	_ = g.enableController("memory") // the error is reported when a child with a limit starts
	home := filepath.Dir(g.base)
	leaf := filepath.Join(home, leafName)
	// There is no leaf in the root cgroup. Without clone3, most children run in the leaf too.
	if !hasXattr(leaf, leafMark) || !linux.CanForkIntoCgroup() {
		return
	}
	// A kernel may lack any of these. `selfware-node doctor` reports the result.
	_ = enableControllerInHome(home, "cpu")
	_ = enableControllerInHome(home, "io")
	_ = writeCgroupNumber(leaf, "memory.min", reservedMemory)
	_ = writeCgroupNumber(leaf, "memory.swap.max", 0)
}

// mayChangeHome reports whether the home cgroup is meant for the node, or has nothing but nodes in it.
func (g *cgroups) mayChangeHome() bool {
	home, name := filepath.Dir(g.base), readFields("/proc/self/comm")
	foreign := func(pid string) bool { return !slices.Equal(readFields("/proc/"+pid+"/comm"), name) }
	return g.base != "" && (isDelegated(home) || hasSubtreeController(home, "memory") || !slices.ContainsFunc(readFields(home+"/cgroup.procs"), foreign))
}

package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file is about the groups of workers that shared volumes link (fsm.VolumeGroup). A group gets its first node and
// the target of a move as one request, and all its workers stop for the last pass of a move.

// withGroup returns r with the other users of its group as companions. It returns r itself if the worker is in no group.
func withGroup(v fsm.View, r tree.Request) tree.Request {
	g := v.VolumeGroupOf(r.Path)
	if g == nil {
		return r
	}
	t, lastChild := v.Tree(tree.TreeName(r.Path)), ""
	for _, path := range g.Users {
		other, found := t.Asks(path)
		if !found || path == r.Path {
			continue
		}
		missingRequirement(v, &other) // for its uses; if something is missing, it is missing on every node
		if isIdleJob(v, path) {
			other.Placement.CPU, other.Placement.Memory = 0, 0
		}
		if len(r.Placement.Nodes) == 0 {
			r.Placement.Nodes = keepAllowedNodes(v, &r, other.Placement.Nodes) // each child must ask for an untrusted node itself
		}
		if other.Kin == "" || other.Kin != lastChild { // the instances of a child avoid the same nodes
			r.Avoid, lastChild = slices.Concat(r.Avoid, homesToAvoid(v, other)), other.Kin
		}
		other.Stays, other.Volume, other.Last, other.Avoid, other.Only = false, "", "", nil, ""
		r.With = append(r.With, other)
	}
	return r
}

// isIdleJob reports whether the worker at path is a job without a run. Such a job reserves nothing.
func isIdleJob(v fsm.View, path string) bool {
	worker, found := v.Tree(tree.TreeName(path)).Find(path)
	return found && worker.Spec().Job != nil && v.Where()[path] == "" && worker.Phase() != tree.PhasePending
}

// mergeGroups replaces the requests for which isFree holds by one request for each group. reqs[i] is then part of
// merged[index[i]].
func mergeGroups(v fsm.View, reqs []tree.Request, isFree func(tree.Request) bool) (merged []tree.Request, index []int) {
	merged, index = make([]tree.Request, 0, len(reqs)), make([]int, len(reqs))
	first := make(map[*fsm.VolumeGroup]int)
	for i, r := range reqs {
		g := v.VolumeGroupOf(r.Path)
		at, isMerged := first[g]
		switch {
		case g == nil || !isFree(r):
			index[i], merged = len(merged), append(merged, r)
		case isMerged:
			index[i] = at
		default:
			index[i], first[g] = len(merged), len(merged)
			merged = append(merged, withGroup(v, r))
		}
	}
	return merged, index
}

// isUntied reports whether a waiting worker may go to any node, because no volume keeps it on one.
func isUntied(r tree.Request) bool { return !hasVolume(r) }

// usersMovingWith returns the workers that move together with a volume.
func usersMovingWith(v fsm.View, name string) []string {
	if g := v.VolumeGroup(name); g != nil {
		return g.Users
	}
	return v.VolumeUsers(name)
}

// whyGroupCannotStop names a worker of the group that could not stop together with the others, or returns "". g may be
// nil.
func whyGroupCannotStop(v fsm.View, g *fsm.VolumeGroup) string {
	if g == nil {
		return ""
	}
	for _, path := range g.Users {
		if why := v.Tree(tree.TreeName(path)).WhyCannotMoveNow(path); why != "" {
			return path + " " + why
		}
	}
	return ""
}

// groupVolumeLeftBehind returns a volume of the group that is on the source of a move or is being created there, but is
// not part of the move. It returns "" if there is none.
func groupVolumeLeftBehind(v fsm.View, t fsm.Transfer, g *fsm.VolumeGroup) string {
	for _, name := range g.Volumes {
		other, _ := v.TransferOf(name)
		if other.Generation != t.Generation && (isVolumeOn(v, name, t.From) || other.Kind == fsm.TransferCreate && other.To == t.From) {
			return name
		}
	}
	return ""
}

// whyGroupMoveEnds returns why the move of a group must end before its last pass, or "".
func whyGroupMoveEnds(v fsm.View, t fsm.Transfer) string {
	for _, name := range t.Volumes {
		g := v.VolumeGroup(name)
		if g == nil {
			continue
		}
		if left := groupVolumeLeftBehind(v, t, g); left != "" {
			return "the children that share " + name + " have got another volume, " + left
		}
		if t.Phase == tree.TransferStopping { // the other workers would stay down while this one waits
			return whyGroupCannotStop(v, g)
		}
		break
	}
	return ""
}

// nextToStop returns the users of a group's volumes that must stop now. Workers with a published port stop before the
// servers behind them, which they need to finish their requests. Workers without ports stop first, so that no client waits
// while they use up their grace. But if no server has a port, those workers may be the servers, with sockets in the volume.
func nextToStop(v fsm.View, users []string) []string {
	var withoutPorts, published, servers []string
	hasServers := false
	for _, path := range users {
		worker, found := v.Tree(tree.TreeName(path)).Find(path)
		if !found {
			continue
		}
		kind := &withoutPorts
		switch ports := worker.Spec().Program.Ports; {
		case slices.ContainsFunc(ports, func(p tree.Port) bool { return p.Publish != 0 }):
			kind = &published
		case len(ports) > 0:
			kind, hasServers = &servers, true
		}
		if v.Where()[path] != "" {
			*kind = append(*kind, path)
		}
	}
	switch {
	case hasServers && len(withoutPorts) > 0:
		return withoutPorts
	case len(published) > 0:
		return published
	}
	return append(servers, withoutPorts...)
}

// stopGroupCommands returns the commands that stop the next users of a group's volumes. While one of the users runs as a
// job, the others keep running.
func stopGroupCommands(v fsm.View, t fsm.Transfer, how fsm.Evict) (cmds []fsm.Command) {
	if v.RunningJobOf(v.VolumeGroup(t.Volumes[0])) != "" {
		return nil
	}
	for _, path := range nextToStop(v, v.VolumeUsers(t.Volumes...)) {
		for _, cmd := range evictIfPossible(v, path, how) {
			if last := len(cmds) - 1; last >= 0 && cmds[last].Evict.Node == cmd.Evict.Node && len(cmds[last].Evict.Lives) < maxAssigns {
				cmds[last].Evict.Lives = append(cmds[last].Evict.Lives, cmd.Evict.Lives...)
			} else {
				cmds = append(cmds, cmd)
			}
		}
	}
	return cmds
}

// checkNodeOfGroup checks a worker that is on a node, and lacks volumes. It returns a volume if the worker's group belongs
// on another node. waits is true while a transfer keeps that undecided.
func checkNodeOfGroup(v fsm.View, path, node string) (elsewhere string, waits bool) {
	if v.VolumeGroupOf(path) == nil {
		return "", false
	}
	r := tree.Request{Path: path}
	if v.TieToVolumes(&r) != "" {
		return "", true
	}
	if r.Last != node {
		return r.Volume, false
	}
	return "", false
}

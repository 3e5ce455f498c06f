package core

import (
	"path"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

// This file says which networks are in force. A change of networks restarts nothing. But workers of several revisions run side by
// side during an update or its rollback, so the networks of the earlier revisions stay in force until the rollout ends (P42).

// maxEarlierNetworks limits rollout.Networks, which grows if files are applied while an update is halted.
const maxEarlierNetworks = 8

// Reach returns what the containers of the tree may reach. The caller must not change the result.
func (t *Tree) Reach() netreach.Reach {
	spec, earlier := &t.nodes.spec, t.updates.rollout.earlierNetworks()
	if len(earlier) == 0 && !netreach.SeparatesContainers(spec) {
		return nil
	}
	current := netreach.MembershipsOf(spec)
	for _, n := range t.nodes.leavingNodes() { // a removed worker may need its peers in order to stop
		if _, isKnown := current.Find(n.path); isKnown || !n.isWorker() {
			continue
		}
		owner := n.path
		if n.spec.ID == "" {
			owner = path.Dir(n.path)
		}
		current[owner] = netreach.MembershipOf(spec, n.spec)
	}
	return append(netreach.Reach{current}, earlier...)
}

// earlierNetworks returns the networks of the earlier revisions that are still in force. r may be nil.
func (r *rollout) earlierNetworks() []netreach.Memberships {
	if !r.isActive() {
		return nil
	}
	return r.Networks
}

// networksToKeep returns rollout.Networks for a rollout from current to next that replaces r. r may be nil.
func (r *rollout) networksToKeep(current, next *tree.Spec) []netreach.Memberships {
	kept := slices.Clone(r.earlierNetworks())
	if len(kept) == 0 && !netreach.SeparatesContainers(current) && !netreach.SeparatesContainers(next) {
		return nil
	}
	if now := netreach.MembershipsOf(current); !slices.ContainsFunc(kept, now.Equal) {
		kept = append(kept, now)
	}
	kept = slices.DeleteFunc(kept, netreach.MembershipsOf(next).Equal)
	if len(kept) > maxEarlierNetworks {
		kept = slices.Delete(kept, 1, 2) // the first is the revision to which a rollback returns
	}
	if len(kept) == 0 {
		return nil
	}
	return kept
}

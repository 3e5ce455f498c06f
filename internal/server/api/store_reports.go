package api

import (
	"cmp"
	"path"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file brings what the stores report to the leader into the list of problems. The other nodes get it with the
// leader's usage, which they fetch for that list anyway.

// ownStoreProblems returns what this node, as the leader, knows to be wrong in the stores. It returns nil if that is
// nothing.
func (s *Server) ownStoreProblems() *view.StoreReport {
	reports, shortages := s.shipping.Reports(), s.shipping.Shortages()
	r := view.StoreReport{Faults: make(map[string]string), NotCreated: make(map[string]string), Unusable: make(map[string]string)}
	r.WentBack = s.cluster.WentBack()
	r.EarlierBackups, r.Erasures = s.shipping.EarlierBackups(), s.shipping.ErasureProgress()
	s.cluster.Machine().View(func(v fsm.View) {
		r.Mirrors = s.adviseOnMirrors(v)
		for _, volume := range v.Volumes() {
			found := findCopy(reports, volume)
			if found.Fault != "" {
				r.Faults[volume.Name] = found.Fault
			}
			if found.Older {
				r.Older = append(r.Older, volume.Name)
			}
		}
		for _, n := range v.Roster().All() {
			if why := v.WhyNoStore(n.ID); why != "" {
				r.Unusable[n.ID] = why
			}
			r.Orphans = append(r.Orphans, describeOrphans(v, n.ID, reports[n.ID].Orphans)...)
		}
		for _, t := range v.Transfers() {
			why := cmp.Or(s.shipping.StoreFailure(t.To), findTransferReport(reports, t).Failed)
			if why != "" && t.Kind == fsm.TransferCreate {
				for _, name := range t.Volumes {
					r.NotCreated[name] = why
				}
			}
		}
		for _, short := range shortages {
			r.Files = append(r.Files, view.ScarceFiles{Path: userOfFolder(v, short.Folder), Nodes: len(short.Holders), Voters: short.Kept, Damage: short.Damage})
		}
	})
	if len(r.Faults)+len(r.NotCreated)+len(r.Files)+len(r.Unusable)+len(r.Orphans)+len(r.WentBack)+len(r.Mirrors)+len(r.EarlierBackups)+len(r.Erasures) == 0 {
		return nil
	}
	return &r
}

// describeOrphans returns those copies on a node that an operator may need, because the home of their volume is not running.
func describeOrphans(v fsm.View, node string, orphans []plan.Orphan) (all []diskreport.OrphanedCopy) {
	for _, o := range orphans {
		volume, exists := v.Volume(o.Name)
		if home := v.Roster().Node(volume.Home); exists && path.IsAbs(o.Path) && (home == nil || home.State != fsm.NodeAlive) {
			older := o.Generation < volume.Generation || o.Generation == volume.Generation && o.Mark < volume.Mark
			all = append(all, diskreport.OrphanedCopy{Volume: o.Name, Node: node, Path: o.Path, Older: older})
		}
	}
	return all
}

// findCopy returns what the node of a volume has reported about it, or the zero value.
func findCopy(reports map[string]plan.Report, volume fsm.Volume) plan.Copy {
	copies := reports[volume.Home].Copies
	if i, found := slices.BinarySearchFunc(copies, plan.Copy{Name: volume.Name}, plan.Copy.Compare); found {
		return copies[i]
	}
	return plan.Copy{}
}

// findTransferReport returns what the target of a transfer has reported about it, or the zero value.
func findTransferReport(reports map[string]plan.Report, t fsm.Transfer) plan.TransferReport {
	for _, r := range reports[t.To].Transfers {
		if r.Generation == t.Generation {
			return r
		}
	}
	return plan.TransferReport{}
}

// userOfFolder returns the path of a child that uses the folder, or else the name of the folder's tree.
func userOfFolder(v fsm.View, f plan.Folder) string {
	user := f.Tree
	if t := v.Tree(f.Tree); t != nil {
		spec := t.Spec()
		spec.EachProgram(func(path string, p *tree.Program) {
			if user == f.Tree && slices.ContainsFunc(p.ShippedFolders(), func(files tree.Files) bool { return files.Digest == f.Digest }) {
				user = path
			}
		})
	}
	return user
}

// storeProblems returns what the leader knows to be wrong in the stores.
func (s *Server) storeProblems(leader string, usages []apitype.NodeUsage) view.StoreReport {
	var r *view.StoreReport
	if leader == s.cfg.Self.ID {
		r = s.ownStoreProblems()
	} else if i := slices.IndexFunc(usages, func(u apitype.NodeUsage) bool { return u.ID == leader }); i >= 0 {
		r = usages[i].Stores
	}
	if r == nil {
		return view.StoreReport{}
	}
	return *r
}

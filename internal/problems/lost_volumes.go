package problems

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds workers that wait for volumes whose node is lost or not in the cluster.

// checkVolumeHome reports a volume that a pending worker needs, and whose node is lost or not in the cluster. The finding
// also covers the worker's other volumes on that node.
func (w *treeWalk) checkVolumeHome(c core.Inspected, volume volumestatus.Status) *finding {
	mayReturn := volume.Availability != volumestatus.HomeGone
	if mayReturn && (volume.IsHomeRunning() || c.PerNode() || w.r.NoLeader) {
		return nil
	}
	if w.isReportedWithItsPool(c, volume) {
		return w.addLostInstance(c, volume)
	}
	f := w.addFinding(view.VolumeUnavailable, volume.Name, view.Act, c.Since(), func(f *finding) {
		f.Path, f.lostHolder = c.Path(), volume.Home
		if mayReturn {
			f.Node = volume.Home
		}
	}).addSubject(c.Path())
	if f.subjects > 1 { // they share the volume
		f.Path = w.name
	}
	described := len(f.volumes)
	for _, name := range slices.Concat([]string{volume.Name}, w.v.VolumesByPath()[c.Path()]) {
		if other := w.volumes.Find(name); other.Exists() && other.Home == volume.Home && !slices.Contains(f.volumes, name) {
			f.volumes = append(f.volumes, name)
		}
	}
	if len(f.volumes) > described {
		w.describeLostVolumes(f, c)
	}
	return f
}

// lostInstances describes the volumes that the named instances of a tree had on a lost node.
type lostInstances struct {
	// saved counts the volumes with a backup, savedPools has their pools, and oldest is the instant of the oldest backup.
	saved      int
	savedPools []string
	oldest     tree.WallTime
	// unsaved has the names of the volumes without a backup.
	unsaved []string
}

// isReportedWithItsPool reports whether c is a named instance whose lost volume belongs in the one finding for all names. A
// mirror, a shared volume and a copy that was left in a store each have advice of their own.
func (w *treeWalk) isReportedWithItsPool(c core.Inspected, volume volumestatus.Status) bool {
	hasOrphan := slices.ContainsFunc(w.r.Stores.Orphans, func(o diskreport.OrphanedCopy) bool { return o.Volume == volume.Name })
	return c.Named() && volume.Group == nil && !volume.Mirror.HasImage() && !hasOrphan
}

// countLostVolumes adds the volumes that c has on a node to lost.
func (w *treeWalk) countLostVolumes(lost *lostInstances, c core.Inspected, home string) {
	for _, name := range w.v.VolumesByPath()[c.Path()] {
		volume := w.volumes.Find(name)
		if !volume.Exists() || volume.Home != home || !w.isReportedWithItsPool(c, volume) {
			continue
		}
		backup, exists := w.findUsableBackup(volume.Volume)
		if !exists {
			lost.unsaved = append(lost.unsaved, name)
			continue
		}
		lost.saved++
		lost.oldest = min(cmp.Or(lost.oldest, backup.at), backup.at)
		if !slices.Contains(lost.savedPools, c.Pool()) {
			lost.savedPools = append(lost.savedPools, c.Pool())
		}
	}
}

// describeBackups says how many of the volumes have a backup, and which have none.
func (lost *lostInstances) describeBackups() string {
	if len(lost.unsaved) == 0 {
		return "each volume has a backup"
	}
	missing := "no backup is known for " + textutil.ShortList(lost.unsaved)
	if lost.saved == 0 {
		return missing
	}
	verb := "have"
	if lost.saved == 1 {
		verb = "has"
	}
	return fmt.Sprintf("%s of %s volumes %s a backup, but %s", textutil.Number(lost.saved), textutil.Number(lost.saved+len(lost.unsaved)), verb, missing)
}

// addLostInstance adds c to the one finding about the named instances of its tree that were on the home of a volume.
func (w *treeWalk) addLostInstance(c core.Inspected, volume volumestatus.Status) *finding {
	home, mayReturn := volume.HomeName, volume.Availability != volumestatus.HomeGone
	f := w.addFinding(view.VolumeUnavailable, w.name+" on "+home, view.Act, c.Since(), func(f *finding) {
		f.Path, f.lostHolder = c.Pool(), volume.Home
		f.singular, f.plural = "waits for its data on "+home, "wait for their data on "+home
	}).addSubject(c.Path())
	lost := &f.lostInstances
	w.countLostVolumes(lost, c, volume.Home)
	if f.Path != c.Pool() {
		f.Path = w.name
	}
	f.Cause, f.Remedies = "the current copies are on an earlier node named "+home+", which is not in this cluster", nil
	if mayReturn {
		f.Node, f.Cause = volume.Home, "the current copies are on "+home+", which is lost"
		if w.explainBrokenLink(f, volume.Home) {
			return f
		}
		if !c.Exclusive() && !slices.Contains(w.r.Stores.WentBack, volume.Home) {
			f.Cause += "; " + textutil.MayStillServe(home)
		}
		f.addRemedies(w.returnRemedy(volume.Home, home))
	}
	f.Cause += "; " + lost.describeBackups()
	if lost.saved > 0 {
		text := "Restore the latest backups, which are up to " + view.Span(w.Now.Sub(lost.oldest.Time())) + " old; the later changes are lost"
		f.addRemedies(view.Remedy{Text: text, Command: cmdline.FormatWithFlags("volumes restore", lost.savedPools, "--lost-node="+home)})
	}
	if len(lost.unsaved) > 0 {
		w.offerWaysWithoutBackup(f, lost.unsaved, mayReturn)
	}
	return f
}

// offerWaysWithoutBackup adds the commands for the first of some lost volumes that have no backup. Each takes only one volume.
func (s *survey) offerWaysWithoutBackup(f *finding, volumes []string, homeMayReturn bool) {
	first, from := volumes[0], len(f.Remedies)
	f.addRemedies(s.restoreRemedies(s.volumes.Find(first).Volume)...)
	s.offerOrphanedCopies(f, first, homeMayReturn)
	f.addRemedies(replaceVolumeRemedies(first)...)
	if len(volumes) > 1 {
		for i := from; i < len(f.Remedies); i++ {
			f.Remedies[i].Text += " (for each volume without a backup)"
		}
	}
}

// describeLostVolumes sets the headline, the cause and the remedies of a finding about f.volumes, which c waits for.
func (w *treeWalk) describeLostVolumes(f *finding, c core.Inspected) {
	first := w.volumes.Find(f.volumes[0])
	noun := "volume "
	if len(f.volumes) > 1 {
		noun = "volumes "
	}
	f.singular, f.plural = "waits for its "+noun+textutil.ShortList(f.volumes), "wait for the "+noun+textutil.ShortList(f.volumes)
	f.Cause, f.Remedies = w.describeLostCopy(first.Volume)+"an earlier node named "+first.HomeName+", which is not in this cluster", nil
	mayReturn, mirror := first.Availability != volumestatus.HomeGone, status.Describe(w.v, first.Volume)
	if mayReturn {
		f.Cause = w.describeLostCopy(first.Volume) + first.HomeName + ", which is lost"
		if !mirror.TakesOver && w.explainBrokenLink(f, first.Home) {
			return
		}
		f.addRemedies(w.returnRemedy(first.Home, first.HomeName))
	}
	if mirror.IsInSync {
		f.Cause = mirror.Why
		w.offerToResume(f, first.Home, first.Mirror.Standby)
	}
	if mirror.TakesOver { // each of the other commands would lose data
		return
	}
	w.offerPromotions(f, first) // a promotion covers all volumes of the worker
	w.offerRestores(f)
	for _, name := range f.volumes {
		w.offerOrphanedCopies(f, name, mayReturn)
	}
	hasOrphan := slices.ContainsFunc(w.r.Stores.Orphans, func(o diskreport.OrphanedCopy) bool { return o.Volume == first.Name && !o.Older })
	if mayReturn && !c.Exclusive() && !hasOrphan && !slices.Contains(w.r.Stores.WentBack, first.Home) {
		f.Cause += "; " + textutil.MayStillServe(first.HomeName)
	}
	for _, name := range f.volumes {
		f.addRemedies(replaceVolumeRemedies(name)...)
	}
}

// offerRestores adds one command for each backup of f.volumes, because a restore covers all volumes of a backup.
func (s *survey) offerRestores(f *finding) {
	var covered fsm.BackupSet
	for _, name := range f.volumes {
		remedies := s.restoreRemedies(s.volumes.Find(name).Volume)
		if len(remedies) > 0 && !slices.Contains(covered.Volumes, name) {
			covered, _ = s.v.BackupSetOf(name)
			f.addRemedies(remedies...)
		}
	}
}

// offerOrphanedCopies adds the commands that import a volume from the store of a machine that has joined again as a new
// node. If no node has reported such a copy and the home cannot return, it says where to look.
func (s *survey) offerOrphanedCopies(f *finding, volume string, homeMayReturn bool) {
	importFrom := func(path, node string) string {
		return "tar -C " + cmdline.Quote(path) + " -c . | " + cmdline.FormatWithFlags("volumes import", []string{volume}, "--replace", "--node="+node)
	}
	found := false
	for _, o := range s.r.Stores.Orphans {
		if o.Volume != volume {
			continue
		}
		node, what := s.names.Of(o.Node), "its data"
		if o.Older {
			what = "an older copy"
		}
		found = true
		f.Cause += "; " + what + " is still in " + o.Path + " on " + node
		f.addRemedies(view.Remedy{Text: "Import " + what + ": run this on " + node, Command: importFrom(o.Path, node)})
	}
	if !found && !homeMayReturn {
		const text = "If that machine still has the folder `data` of this volume in its store, import it: run this there"
		f.addRemedies(view.Remedy{Text: text, Command: importFrom("FOLDER", "NODE")})
	}
}

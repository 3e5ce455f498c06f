package risk

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file finds the volumes that would be served empty, although another cluster has left backups of them.

// ServesData reports whether anybody works with the volumes of a tree: it has a URL, a published port, or a worker whose
// volumes have no backup. A tree without these is how a new cluster learns of the repositories that it restores from.
func ServesData(t tree.Spec) (serves bool) {
	backups := t.BackupsByVolume()
	t.EachWorker(func(_ string, w *tree.ChildSpec) {
		hasBackup := len(w.Program.Volumes) > 0 && backups[w.Program.Volumes[0].Name] != nil
		isPublished := slices.ContainsFunc(w.Program.Ports, func(port tree.Port) bool { return port.Publish != 0 })
		serves = serves || !hasBackup || isPublished || len(w.Sites) > 0
	})
	return serves
}

// ListNewlyServedVolumes returns the full names of the volumes of Next that have a repository, and that Running does not serve.
func ListNewlyServedVolumes(c Comparison) (names []string) {
	before, didServe := c.Running.BackupsByVolume(), ServesData(c.Running)
	for name, backup := range c.Next.BackupsByVolume() {
		if _, existed := before[name]; backup != nil && backup.To != "" && !(existed && didServe) {
			names = append(names, c.Next.Name+"/"+name)
		}
	}
	slices.Sort(names)
	return names
}

// ListEmptyVolumes returns the risk of serving new volumes of a tree, if a search has found backups of one of them. A repository
// that cannot be read may have such backups. The remedy offers no backup, because this cluster may have made newer ones.
func ListEmptyVolumes(treeName string, newlyServed []string, found apitype.Backups) (risks List) {
	withBackups := slices.DeleteFunc(slices.Clone(newlyServed), func(name string) bool {
		return !slices.ContainsFunc(found.Backups, func(b apitype.Backup) bool { return paths.IsWithin(b.Volume, name) })
	})
	switch {
	case len(withBackups) > 0:
		risks.AddHarmfulAbout(EmptyVolumes, "", textutil.AndList(withBackups)+" would start empty, but the repository has backups from another cluster",
			"first apply only the children that have `backup`, without URLs and published ports (in a Compose file, give the other services "+
				"`profiles: [later]`); then run `"+cmdline.Format("volumes backups")+"`, give the name of a backup to `"+
				cmdline.Format("volumes restore")+"`, and apply this file again")
	case len(found.Faults) > 0:
		risks.AddHarmfulAbout(EmptyVolumes, "", "it is not known whether a new volume has earlier backups: "+strings.Join(found.Faults, "; "),
			"correct the repository's address or password, or fix the repository, and apply this file again")
	}
	return risks.InTree(treeName)
}

// AreEmptyVolumesConfirmed reports whether a confirmation accepts whatever ListEmptyVolumes returns for a tree. The search can then
// be left out.
func AreEmptyVolumesConfirmed(treeName, confirmation string) bool {
	return IsConfirmed(ListEmptyVolumes(treeName, nil, apitype.Backups{Faults: []string{""}})[0], confirmation)
}

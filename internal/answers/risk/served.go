package risk

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// ServesData reports whether anybody works with the volumes of a tree: it has a URL, a published port, or a worker whose
// volumes have no backup. A tree without these is how a new cluster learns of the repositories that it restores from.
func ServesData(t tree.Spec) (serves bool) {
	backups := t.BackupsByVolume()
	eachWorker(t.Name, t.Children, func(_ string, w *tree.ChildSpec) {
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

package risk

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file words the risks of requests that change no tree file.

// ListDeletedNames returns the risks of deleting a tree. counts has the number of names in each of its named pools, by path.
func ListDeletedNames(treeName string, counts map[string]int) (risks List) {
	for _, pool := range slices.Sorted(maps.Keys(counts)) {
		if counts[pool] > 0 {
			risks.AddHarmful(NamesDeleted, pool+" loses its "+textutil.Count(counts[pool], "name", "names")+", which the next apply does not bring back",
				"keep the tree, or first save the list with `"+cmdline.Format("instances list", pool)+"`")
		}
	}
	return risks.InTree(treeName)
}

// ListTakenOverData returns the risk that new names of a pool get existing volumes, or the backups of volumes with those names.
func ListTakenOverData(pool string, volumes, backups []string) (risks List) {
	if all := slices.Concat(volumes, backups); len(all) > 0 {
		volume, _, _ := strings.Cut(all[0], "@")
		purge := cmdline.FormatWithFlags("instances remove", []string{pool, path.Base(volume)}, "--purge")
		risks.AddHarmfulAbout(NameHasData, strings.Join(all, " "), "a new instance of "+pool+" takes over the data that is kept under its name, in "+
			listSomeNames(all), "choose another name, or first erase that data, as with `"+purge+"`")
	}
	return risks.InTree(tree.TreeName(pool))
}

// ListErasedData returns the risk of purging some names of a pool. losses lists what is deleted. identity differs for a later
// instance with one of the names. sameNames has the paths of the instances with those names in other pools.
func ListErasedData(pool string, names, sameNames []string, losses, identity string) (risks List) {
	change := "erasing " + listSomeNames(names) + " of " + pool
	if len(sameNames) > 0 {
		change += " (but not " + listSomeNames(sameNames) + ": each pool needs its own purge)"
	}
	risks.AddHarmfulAbout(DataErased, pool+" "+identity, change+" permanently deletes "+losses, "leave out --purge")
	return risks.InTree(tree.TreeName(pool))
}

// ListRepairWithoutCopy returns the risk of repairing a volume whose image cannot be saved, for the reason why.
func ListRepairWithoutCopy(volume, why string) (risks List) {
	risks.AddHarmfulAbout(RepairWithoutCopy, volume, volume+" may be repaired without a saved image ("+why+"), and e2fsck changes both copies "+
		"and may drop damaged files, which you then cannot undo", "make room on its node")
	return risks.InTree(tree.TreeName(volume))
}

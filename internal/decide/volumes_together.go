package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file keeps the plain volumes of a Compose project on one node. A site needs all of them, so each further node
// would be one more machine whose loss takes the site down.

// projectHomes implements placement.Input.RelatedHomes. It returns nothing for a worker that has a volume already.
func projectHomes(v fsm.View, path string, chosen map[string]string) (homes []string) {
	names, t := v.VolumesByPath()[path], v.Tree(tree.TreeName(path))
	if len(names) == 0 || !t.IsCompose() || findHomeOfWorker(v, path) != "" {
		return nil
	}
	users := usersMovingWith(v, names[0])
	if !slices.ContainsFunc(users, func(user string) bool { return hasOnlyCopyOfData(t, user) }) {
		return nil
	}
	twins := findTwins(v, listDataServices(t), path)
	var plannedHomes []string // of volumes that are new too
	for child := range t.Inspect() {
		other := child.Path()
		isTwin := slices.ContainsFunc(twins, func(twin dataService) bool { return twin.worker.Pool() == child.Pool() })
		if isTwin || !hasOnlyCopyOfData(t, other) || slices.Contains(users, other) {
			continue
		}
		existing := findHomeOfWorker(v, other)
		switch home := cmp.Or(existing, chosen[other], v.Where()[other]); {
		case home == "":
		case existing != "":
			homes = append(homes, home)
		case child.Phase() != tree.PhaseStopping:
			plannedHomes = append(plannedHomes, home)
		}
	}
	if len(homes) == 0 {
		homes = plannedHomes
	}
	homesOfTwins := expectedHomes(v, twins, chosen)
	return slices.DeleteFunc(homes, func(home string) bool { return slices.Contains(homesOfTwins, home) })
}

// hasOnlyCopyOfData is like hasDataOnOneNode, but false for a service with a mirror.
func hasOnlyCopyOfData(t *core.Tree, path string) bool {
	worker, _ := t.Find(path)
	return hasDataOnOneNode(t, path) && worker.Spec().Program.Mirror == 0
}

// hasDataOnOneNode reports whether the child at path is a service with volumes, other than one for each instance. Jobs and
// migrations are no services.
func hasDataOnOneNode(t *core.Tree, path string) bool {
	worker, found := t.Find(path)
	if !found || !worker.Worker() || worker.Spec().Job != nil || t.MustFinish(path) {
		return false
	}
	isForAll := func(volume tree.Volume) bool { return volume.Shared || t.Kin(path) == "" }
	return slices.ContainsFunc(worker.Spec().Program.Volumes, isForAll)
}

// findHomeOfWorker returns the node on which a volume of a worker or of its group exists or is being created, or "".
func findHomeOfWorker(v fsm.View, path string) string {
	names := v.VolumesByPath()[path]
	if g := v.VolumeGroupOf(path); g != nil {
		names = g.Volumes
	}
	for _, name := range names {
		volume, _ := v.Volume(name)
		transfer, _ := v.TransferOf(name)
		if home := cmp.Or(transfer.To, volume.Home); home != "" {
			return home
		}
	}
	return ""
}

// evictForFirstVolume returns the command that takes a worker to the other volumes of its project, or away from a twin, if
// an update has just given it its first volume. Such a worker has kept its node without a placement, and has no process
// yet. Its next run has another reason than the update, so this happens only once.
func evictForFirstVolume(v fsm.View, now time.Duration, worker core.Inspected) []fsm.Command {
	path, node := worker.Path(), worker.Node()
	if worker.StartReason() != tree.CauseUpdate || worker.Spawned() || worker.Spec().Stays || findHomeOfWorker(v, path) != "" {
		return nil
	}
	homes, twinsOn := projectHomes(v, path, nil), make(map[string]int)
	for _, home := range twinHomes(v, path, nil) {
		twinsOn[home]++
	}
	if slices.Contains(homes, node) || len(homes) == 0 && twinsOn[node] == 0 {
		return nil
	}
	r := requestOnTarget(v, fsm.Transfer{Volumes: v.VolumesByPath()[path]})
	r.Last, r.Avoid = node, slices.Concat(r.Avoid, homesToAvoid(v, r))
	switch target := placement.Place(r, placementInput(v, now)).Node; {
	case slices.Contains(homes, target):
		return evictIfPossible(v, path, fsm.Evict{Why: "its new volume joins the other volumes of the project"})
	case target != "" && twinsOn[target] < twinsOn[node]:
		return evictIfPossible(v, path, fsm.Evict{Why: "its new volume avoids a service with the same image"})
	}
	return nil
}

package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor"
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
	services := slices.DeleteFunc(slices.Clone(users), func(user string) bool { return !hasOnlyCopyOfData(t, user) })
	if len(services) == 0 {
		return nil
	}
	var homesOfTwins []string // services with the same image may replicate each other
	var plannedHomes []string // of volumes that are new too
	for child := range t.Inspect() {
		other := child.Path()
		if !hasOnlyCopyOfData(t, other) || slices.Contains(users, other) {
			continue
		}
		isTwin := func(service string) bool { return haveSameImage(t.Program(service), t.Program(other)) }
		existing := findHomeOfWorker(v, other)
		switch home := cmp.Or(existing, chosen[other], v.Where()[other]); {
		case home == "":
		case slices.ContainsFunc(services, isTwin):
			homesOfTwins = append(homesOfTwins, home)
		case existing != "":
			homes = append(homes, home)
		case child.Phase() != tree.PhaseStopping:
			plannedHomes = append(plannedHomes, home)
		}
	}
	if len(homes) == 0 {
		homes = plannedHomes
	}
	return slices.DeleteFunc(homes, func(home string) bool { return slices.Contains(homesOfTwins, home) })
}

// hasOnlyCopyOfData reports whether the child at path is a service with plain volumes, other than one for each
// instance. Jobs and migrations are no services.
func hasOnlyCopyOfData(t *supervisor.Tree, path string) bool {
	worker, found := t.Find(path)
	if !found || !worker.Worker() || worker.Spec().Job != nil || t.MustFinish(path) {
		return false
	}
	p := worker.Spec().Program
	isForAll := func(volume tree.Volume) bool { return volume.Shared || t.Kin(path) == "" }
	return p.Mirror == 0 && slices.ContainsFunc(p.Volumes, isForAll)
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

// haveSameImage also compares the content, because two services that are built alike have images with different names.
func haveSameImage(a, b *tree.Program) bool {
	x, y := a.Container, b.Container
	if x == nil || y == nil {
		return false
	}
	return x.Image == y.Image || len(x.Folders) > 0 && slices.Equal(x.Folders, y.Folders)
}

// evictToProjectHome returns the command that takes a worker to the other volumes of its project, if an update has just
// given it its first volume. Such a worker has kept its node without a placement, and has no process yet. Its next run
// has another reason than the update, so this happens only once.
func evictToProjectHome(v fsm.View, now time.Duration, worker supervisor.Inspected) []fsm.Command {
	if worker.StartReason() != tree.CauseUpdate || worker.Spawned() {
		return nil
	}
	path := worker.Path()
	homes := projectHomes(v, path, nil)
	if len(homes) == 0 {
		return nil
	}
	r := requestOnTarget(v, fsm.Transfer{Volumes: v.VolumesByPath()[path]})
	r.Last, r.Avoid = worker.Node(), slices.Concat(r.Avoid, homesToAvoid(v, r))
	target := placement.Place(r, placementInput(v, now)).Node
	if slices.Contains(homes, worker.Node()) || !slices.Contains(homes, target) {
		return nil
	}
	return evictIfPossible(v, path, fsm.Evict{Why: "its new volume joins the other volumes of the project"})
}

package decide

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// volumeRevisions are the tree files that the property test switches between. They rename workers, add instances, and
// pass volumes from one worker to another.
var volumeRevisions = []string{
	"{id: db, run: x, volumes: [a]}, {id: api, run: x}",
	"{id: db, run: y, volumes: [a, b]}, {id: api, run: x}",
	"{id: db, run: x, volumes: [a], replicas: 2}",
	"{id: db2, run: x, volumes: [a], exclusive: true}, {id: api, run: x, volumes: [c]}",
	"{id: db, run: x}, {id: api, run: x, volumes: [a]}",
	"{id: db, run: x, volumes: [a]}, {id: all, run: x, each_node: true, volumes: [e]}",
}

// sharedVolumeRevisions are like volumeRevisions. They share volumes, link groups and split them again.
var sharedVolumeRevisions = []string{
	"{id: db, run: x, volumes: {a: {shared: true}}, replicas: 3}, {id: api, run: x, volumes: {a: {shared: true}}}",
	"{id: db, run: x, volumes: {a: {shared: true}, b: {shared: true}}, replicas: 2}, {id: api, run: x, volumes: {b: {shared: true}, c: {}}}",
	"{id: db, run: y, volumes: {a: {shared: true}}, replicas: 2, update: {order: start_first}}, {id: api, run: y, volumes: {a: {shared: true}}}",
	"{id: db2, run: x, volumes: {a: {shared: true}}, exclusive: true}, {id: job, run: x, schedule: manual, volumes: {a: {shared: true}}}",
	"{id: db, run: x, volumes: [a]}, {id: api, run: x, volumes: [c]}",
	"{id: db, run: x, replicas: 2}, {id: api, run: x}",
}

var volumeNodes = []string{"n1", "n2", "n3"}

// volumeWorld takes random steps of operators, nodes and stores, and lets the leader act only now and then.
type volumeWorld struct {
	*testCluster
	rng       *rand.Rand
	header    string
	revisions []string
	volumes   map[string]fsm.Volume // after the previous step
	frozen    map[uint64]bool       // the moves that have reached their last pass
	moves     int
	revision  int
}

// TestVolumesUnderRandomSteps checks the part of P23 that the replicated state is responsible for.
func TestVolumesUnderRandomSteps(t *testing.T) {
	rng, moves := seed.Rand(t), 0
	for run := range 300 {
		w := &volumeWorld{testCluster: newTestCluster(t, volumeNodes...), rng: rng, volumes: make(map[string]fsm.Volume), frozen: make(map[uint64]bool)}
		w.header = fmt.Sprintf("edition: %d\nname: shop\nstrategy: %s\n", 1+run%2, []string{"one_for_one", "rest_for_one", "one_for_all"}[run%3])
		w.revisions = volumeRevisions
		if run >= 180 {
			w.revisions = sharedVolumeRevisions
			w.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3 + rng.IntN(fsm.MaxLevel-2)}})
		}
		w.applyRevision(0)
		for range 250 {
			w.takeRandomStep()
			w.M.View(w.checkOrders)
			w.M.View(w.checkLastPasses)
			w.M.View(w.checkVolumes)
		}
		w.checkSnapshot()
		w.healAndCheck()
		moves += w.moves
	}
	if moves < 100 {
		t.Errorf("only %d volumes were moved", moves)
	}
}

func (w *volumeWorld) applyRevision(i int) {
	parsed, err := oldspec.Parse("tree.yaml", []byte(w.header+"children: ["+w.revisions[i]+"]\n"))
	if err != nil {
		w.T.Fatal(err)
	}
	if w.Try(fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed}) == nil {
		w.revision = i
	}
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

func (w *volumeWorld) takeRandomStep() {
	node, path := pick(w.rng, volumeNodes...), pick(w.rng, "shop", "shop/db", "shop/db2", "shop/db/2", "shop/api")
	switch n := w.rng.IntN(100); {
	case n < 30:
		for i, cmd := range w.ask(w.decider) {
			if err := w.Try(cmd); err != nil && (i == 0 || !errors.Is(err, tree.ErrStale)) { // an earlier command can make it stale
				w.T.Fatalf("the leader proposes %+v, which is refused: %v", cmd, err)
			}
		}
	case n < 55:
		w.Apply(w.nodeEvents()...)
	case n < 75:
		w.reportRandomStep()
	case n < 81:
		_ = w.Try(verbCommand("move", path, pick(w.rng, "", node)))
	case n < 85:
		_ = w.Try(verbCommand(pick(w.rng, "stop", "start", "start", "restart", "pause", "resume", "resume"), path, ""))
	case n < 88:
		_ = w.Try(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node, On: w.rng.IntN(3) == 0}})
	case n < 89:
		_ = w.Try(lostCommand(node))
	case n < 93:
		w.bringBack(node)
	case n < 95:
		w.applyRevision(w.rng.IntN(len(w.revisions)))
	default:
		w.Clock += time.Duration(w.rng.IntN(20)) * time.Second
	}
}

func (w *volumeWorld) bringBack(node string) {
	w.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: node, Name: node, Boot: "b1", BootSeq: 1}}})
}

// reportRandomStep proposes any step for a transfer, also steps that are late or too early.
func (w *volumeWorld) reportRandomStep() {
	if all := w.transfers(); len(all) > 0 {
		op := pick(w.rng, fsm.VolumeCopied, fsm.VolumeCopied, fsm.VolumeCopied, fsm.VolumeCommit, fsm.VolumeCommit, fsm.VolumeCommit, fsm.VolumeFreeze, fsm.VolumeAbort)
		_ = w.Try(volumeCommand(fsm.VolumeChange{Op: op, Transfer: pick(w.rng, all...).Generation, Why: "a fault"}))
	}
}

// checkOrders checks that an order names a generation only on the home, and never during a last pass.
func (w *volumeWorld) checkOrders(v fsm.View) {
	for _, node := range volumeNodes {
		for _, o := range v.Orders(node) {
			for _, used := range o.Program.Volumes {
				name := used.FullName("shop", o.Instance)
				volume, _ := v.Volume(name)
				transfer, _ := v.TransferOf(name)
				if used.Generation != 0 && (used.Generation != volume.Generation || volume.Home != node || transfer.Phase == tree.TransferFinal) {
					w.T.Fatalf("P23: %s has the order %+v with %+v, but the state has %+v and %+v", node, o, used, volume, transfer)
				}
			}
		}
	}
}

// checkLastPasses checks that no user of a volume has a node during its last pass.
func (w *volumeWorld) checkLastPasses(v fsm.View) {
	for _, t := range v.Transfers() {
		if t.Kind != fsm.TransferMove || t.Phase != tree.TransferFinal || w.frozen[t.Generation] {
			continue
		}
		w.frozen[t.Generation] = true // later, an update may give the volume to a worker that runs
		for _, path := range v.VolumeUsers(t.Volumes...) {
			if v.Where()[path] != "" {
				w.T.Fatalf("P23: the last pass of %+v has begun while %s is on %s", t, path, v.Where()[path])
			}
		}
	}
}

// checkVolumes checks that no volume disappears or is created twice, and that its numbers only grow.
func (w *volumeWorld) checkVolumes(v fsm.View) {
	for name, old := range w.volumes {
		now, _ := v.Volume(name)
		if now.ID != old.ID || now.Generation < old.Generation || now.Opened < old.Opened || (now.Home == old.Home) != (now.Generation == old.Generation) {
			w.T.Fatalf("the volume %+v has become %+v", old, now)
		}
		if now.Home != old.Home {
			w.moves++
		}
	}
	for _, volume := range v.Volumes() {
		w.volumes[volume.Name] = volume
	}
}

// checkSnapshot checks that a restored machine derives the same users of volumes.
func (w *volumeWorld) checkSnapshot() {
	data, err := w.M.Snapshot()
	restored := fsm.New()
	if err == nil {
		err = restored.Restore(data)
	}
	if err != nil {
		w.T.Fatal(err)
	}
	w.M.View(func(v fsm.View) {
		restored.View(func(r fsm.View) {
			if !reflect.DeepEqual(v.VolumesByPath(), r.VolumesByPath()) || len(v.Volumes()) != len(r.Volumes()) || len(v.Transfers()) != len(r.Transfers()) {
				w.T.Fatalf("the users of volumes are %v, and after a restore %v", v.VolumesByPath(), r.VolumesByPath())
			}
			for path := range v.VolumesByPath() {
				if !reflect.DeepEqual(v.VolumeGroupOf(path), r.VolumeGroupOf(path)) {
					w.T.Fatalf("the group of %s is %+v, and after a restore %+v", path, v.VolumeGroupOf(path), r.VolumeGroupOf(path))
				}
			}
		})
	})
}

// healAndCheck ends all faults. Then no transfer is left, and every worker runs.
func (w *volumeWorld) healAndCheck() {
	for _, node := range volumeNodes {
		w.bringBack(node)
		w.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node}})
	}
	for _, verb := range []string{"resume", "start"} {
		for _, path := range []string{"shop", "shop/db", "shop/db2", "shop/db/2", "shop/api"} {
			_ = w.Try(verbCommand(verb, path, ""))
		}
	}
	if w.revisions[0] == sharedVolumeRevisions[0] { // a revision may have linked an unused volume on another node
		w.settle()
		w.finishTransfers()
		_ = w.Try(verbCommand("move", "shop", "n1"))
		w.settle()
		w.finishTransfers()
	}
	w.applyRevision(pick(w.rng, 0, 2, 3, 5)) // in these, no worker has two volumes that could be on different nodes
	for range 12 {
		w.Clock += 20 * time.Second
		w.settle()
		w.finishTransfers()
	}
	w.M.View(func(v fsm.View) {
		workers := slices.Collect(v.Tree("shop").Inspect())
		for _, c := range workers {
			if c.Worker() && c.Spec().Job == nil && c.Phase() != tree.PhaseRunning || len(v.Transfers()) > 0 {
				why, _ := Explain(v, c.Path())
				w.T.Fatalf("%s%s: %s is %s (%s), with the transfers %+v", w.header, w.revisions[w.revision], c.Path(), c.Phase(), why.Why, v.Transfers())
			}
		}
	})
}

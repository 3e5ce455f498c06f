package volumestatus

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

var nodeNames = []string{"n1", "n2", "n3"}

func newState(t *testing.T) *statetest.State {
	s := statetest.New(t)
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	for _, name := range nodeNames {
		s.Node(name, nil)
	}
	return s
}

// applyShop applies a tree with the workers a and b, in which the given worker has the volume shop/data.
func applyShop(s *statetest.State, user string) {
	spec := statetest.Rolling("of-"+user, "a", "b")
	for _, c := range spec.Children {
		if c.ID == user {
			c.Program.Volumes = []tree.Volume{{Name: "data"}}
		}
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
}

func describeData(s *statetest.State) (status Status) {
	s.M.View(func(v fsm.View) { status = Describe(v).Find("shop/data") })
	return status
}

// randomCommand returns a command that may change the availability of shop/data. The state refuses many of them.
func randomCommand(r *rand.Rand, data Status, step uint64) fsm.Command {
	node := nodeNames[r.IntN(len(nodeNames))]
	switch r.IntN(12) {
	case 0:
		return fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: data.Home, Boot: "b1"}}
	case 1, 2: // the lost node returns, or a new node takes its name
		id := []string{node, node + "-new"}[r.IntN(2)]
		return fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: node, Boot: "b1", BootSeq: step}}}
	}
	change := fsm.VolumeChange{Volumes: []string{"shop/data"}, Node: node, Replace: true}
	ops := []fsm.VolumeOp{fsm.VolumeCreate, fsm.VolumeDrain, fsm.VolumeDrain, fsm.VolumeImport, fsm.VolumeRemove}
	if data.Transfer != nil {
		change.Transfer = data.Transfer.Generation
		ops = []fsm.VolumeOp{fsm.VolumeCopied, fsm.VolumeFreeze, fsm.VolumeCommit, fsm.VolumeCommit, fsm.VolumeAbort}
	}
	change.Op = ops[r.IntN(len(ops))]
	return fsm.Command{Type: fsm.TypeVolume, Volume: &change}
}

func TestStatusAgreesWithTheRuleForPlacement(t *testing.T) {
	r, s, seen := seed.Rand(t), newState(t), make(map[Availability]bool)
	applyShop(s, "a")
	for step := range uint64(3000) {
		_ = s.Try(randomCommand(r, describeData(s), step+2))
		s.M.View(func(v fsm.View) {
			data, request := Describe(v).Find("shop/data"), tree.Request{Path: "shop/a"}
			seen[data.Availability] = true
			waits := v.TieToVolumes(&request) != ""
			home := v.Roster().Node(request.Last)
			mayStart := !waits && home != nil && home.State == fsm.NodeAlive
			if mayStart != (data.Availability == Available) || mayStart && home != data.HomeNode {
				t.Fatalf("step %d: the status is %+v, but the request is %+v, and waits is %v", step, data, request, waits)
			}
			if waits != (data.WaitsForTransfer() || data.Exists() && data.HomeNode == nil) {
				t.Fatalf("step %d: the status is %+v, but waits is %v", step, data, waits)
			}
		})
	}
	if len(seen) != int(Available)+1 {
		t.Errorf("the commands have reached only %v", seen)
	}
}

// startWorker places a worker on n1, and reports that it runs.
func startWorker(s *statetest.State, path string) {
	var worker tree.Status
	s.M.View(func(v fsm.View) { worker, _ = v.Tree("shop").Child(path) })
	s.Apply(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: path, Epoch: worker.Epoch, Node: "n1"}}})
	s.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: path, Epoch: worker.Epoch, Type: tree.EventStarted}}})
}

func TestMainUserHasTheVolumeInTheTreeFile(t *testing.T) {
	s := newState(t)
	applyShop(s, "b")
	startWorker(s, "shop/a")
	startWorker(s, "shop/b")
	applyShop(s, "a") // b keeps its previous revision until a has been updated
	if got := describeData(s).Users; !slices.Equal(got, []string{"shop/a", "shop/b"}) {
		t.Errorf("the users are %q", got)
	}
}

package exchange

import (
	"context"
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/spec"
)

// leadingCluster is a cluster whose log is a state in memory.
type leadingCluster struct {
	Cluster
	*statetest.State
}

func (c leadingCluster) Machine() *fsm.Machine        { return c.M }
func (c leadingCluster) Watch() <-chan struct{}       { return nil }
func (c leadingCluster) Verify(context.Context) error { return nil }
func (c leadingCluster) Submit(_ context.Context, cmd fsm.Command) (fsm.Result, error) {
	return fsm.Result{}, c.Try(cmd)
}

func (c leadingCluster) changeMirror(op record.Op, node string) {
	c.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: op, Volume: "shop/data", Node: node}})
}

// testReleases releases the volumes whose home is alive.
type testReleases struct {
	cluster  leadingCluster
	released []fsm.Volume
}

func (r *testReleases) ReleaseDuring(_ context.Context, names []string, submit func() error) ([]fsm.Volume, error) {
	r.cluster.M.View(func(v fsm.View) {
		r.released = slices.DeleteFunc(v.ExistingVolumes(names), func(volume fsm.Volume) bool { return v.Roster().Node(volume.Home).State != fsm.NodeAlive })
	})
	return nil, submit()
}

func (r *testReleases) FindRelease(name string, generation uint64) (fsm.Volume, bool) {
	if len(r.released) == 0 || r.released[0].Name != name || r.released[0].Generation != generation {
		return fsm.Volume{}, false
	}
	return r.released[0], true
}

type testLeader struct {
	leadingCluster
	*Exchange
}

// propose sends a change with the numbers of the current record, and reports whether it was committed.
func (l testLeader) propose(node string, op record.Op) bool {
	m := l.volume().Mirror
	change := record.Change{Op: op, Volume: "shop/data", Node: "n1", ID: m.ID, Epoch: m.Epoch, Version: m.Version, Number: m.ID}
	plan, err := l.answerRequest(context.Background(), node, steps.Request{Change: &change})
	return err == nil && !plan.IsRefused
}

func (l testLeader) volume() (volume fsm.Volume) {
	l.M.View(func(v fsm.View) { volume, _ = v.Volume("shop/data") })
	return volume
}

// newTestLeader returns a leader with a mirror on n1, whose standby n2 has not caught up.
func newTestLeader(t *testing.T) testLeader {
	c := leadingCluster{State: statetest.New(t)}
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	l := testLeader{c, New("n1", c, &testReleases{cluster: c}, nil)}
	for _, node := range []string{"n1", "n2", "n3"} {
		c.Node(node, nil)
		if _, err := l.answerRequest(t.Context(), node, steps.Request{Change: &record.Change{Op: record.Register, Host: &record.Host{Key: node}}}); err != nil {
			t.Fatal(err)
		}
	}
	l.applyChildren(t, "{id: db, run: x, volumes: [data], mirror: 1GiB}")
	l.addMirror("shop/data")
	c.changeMirror(record.Assign, "n2")
	return l
}

func (l testLeader) applyChildren(t *testing.T, children string) {
	shop, err := spec.Parse("shop.yaml", []byte("{name: shop, children: ["+children+"]}"))
	if err != nil {
		t.Fatal(err)
	}
	l.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: &shop})
}

// addMirror creates a volume on n1, converts it, and returns the id of its mirror.
func (l testLeader) addMirror(name string) uint64 {
	var number uint64
	l.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{name}, Node: "n1"}})
	l.M.View(func(v fsm.View) { number = v.LastGeneration() })
	l.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: number}},
		fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Convert, Volume: name}})
	var volume fsm.Volume
	l.M.View(func(v fsm.View) { volume, _ = v.Volume(name) })
	id := volume.Mirror.ID
	l.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Converted, Volume: name, Node: "n1", ID: id, Number: id}})
	return id
}

func TestNodeProposesOnlyInItsOwnName(t *testing.T) {
	l := newTestLeader(t)
	if l.propose("n2", record.Add) || l.propose("n3", record.Rejoin) || l.propose("n1", record.Force) || l.propose("n3", record.Assign) {
		t.Error("a node has proposed a change of another node, of the leader or of an operator")
	}
	if !l.propose("n1", record.Add) {
		t.Error("the home cannot add its standby")
	}
}

func TestReplacedCopyStaysUntilTheNewStandbyIsInSync(t *testing.T) {
	l := newTestLeader(t)
	volume := l.volume()
	leftoverOnN2 := func() steps.Leftover {
		plan, err := l.answerRequest(t.Context(), "n2", steps.Request{Reports: []steps.Report{{ID: volume.Mirror.ID, Volume: volume.Name, VolumeID: volume.ID}}})
		if err != nil || len(plan.Leftovers) != 1 {
			t.Fatalf("got the plan %+v and the error %v", plan, err)
		}
		return plan.Leftovers[0]
	}
	l.changeMirror(record.Assign, "n3")
	if got := leftoverOnN2(); got.IsUnneeded || got.IsOutdated {
		t.Errorf("the previous copy may be deleted too early: %+v", got)
	}
	l.propose("n1", record.Add)
	if got := leftoverOnN2(); got.IsUnneeded || !got.IsOutdated || !got.IsReplaced {
		t.Errorf("the previous copy does not stay for a day: %+v", got)
	}
}

func TestWhichImagesAreReleased(t *testing.T) {
	remove := func(l testLeader) {
		change := fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"shop/data"}}
		if _, err := l.releases.ReleaseDuring(t.Context(), change.Volumes, func() error { return l.Try(fsm.Command{Type: fsm.TypeVolume, Volume: &change}) }); err != nil {
			t.Fatal(err)
		}
	}
	loseHome := func(l testLeader) {
		l.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n1", Boot: "b1"}})
	}
	makePlain := func(l testLeader) {
		l.applyChildren(t, "{id: db, run: x, volumes: [data]}")
		l.changeMirror(record.Convert, "")
		m := l.volume().Mirror
		if err := l.commitChange(t.Context(), "n1", record.Change{Op: record.Converted, Volume: "shop/data", ID: m.ID, Epoch: m.Epoch, Number: m.Next}); err != nil {
			t.Fatal(err)
		}
	}
	for name, test := range map[string]struct {
		change func(testLeader)
		want   []string
	}{
		"removed":                  {remove, []string{"n1", "n2"}},
		"converted":                {makePlain, []string{"n1", "n2"}},
		"removed with a lost home": {func(l testLeader) { loseHome(l); remove(l) }, nil},
		"removed after a forced choice": {func(l testLeader) {
			l.propose("n1", record.Add)
			loseHome(l)
			l.changeMirror(record.Force, "n2")
			remove(l)
		}, []string{"n2"}},
	} {
		l := newTestLeader(t)
		before := l.volume()
		test.change(l)
		for _, node := range []string{"n1", "n2"} {
			var got steps.Leftover
			l.M.View(func(v fsm.View) {
				got = l.describeLeftover(v, node, steps.Report{ID: before.Mirror.ID, Volume: before.Name, VolumeID: before.ID, Pair: before.Mirror.Pair})
			})
			if !got.IsSuperseded || got.IsReleased != slices.Contains(test.want, node) {
				t.Errorf("%s: the image on %s is %+v", name, node, got)
			}
		}
	}
}

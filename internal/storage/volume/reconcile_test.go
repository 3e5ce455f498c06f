package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/plan"
)

// plant makes a copy in dir. It gets no stamp if s has no generation.
func (c *testCluster) plant(dir string, s stamp) {
	c.Helper()
	c.must(os.MkdirAll(filepath.Join(dir, dataFolder), 0o700))
	if s.Generation > 0 {
		c.must(writeStamp(dir, s))
	}
}

func ownStamp(id, generation uint64) stamp {
	return stamp{Cluster: "c1", Node: "a", ID: id, Generation: generation}
}

// whereabouts says where the node has copies.
func (n *testNode) whereabouts() string {
	incoming, _ := filepath.Glob(filepath.Join(n.place.Store, incomingFolder, "*", "*"))
	return strings.Repeat("installed ", len(n.place.listInstalled())) + strings.Repeat("incoming ", len(incoming)) +
		strings.Repeat("retired ", len(n.place.listRetired())) +
		strings.Repeat("discarded ", len(listNames(filepath.Join(n.place.Store, discardedFolder))))
}

func planWith(id, generation uint64, here bool) plan.Volumes {
	return plan.Volumes{LastGeneration: generation, All: []plan.Volume{{Name: pgdata, ID: id, Generation: generation, Here: here}}}
}

// released adds the release of a generation of the volume with the id 3.
func released(generation uint64, p plan.Volumes) plan.Volumes {
	p.Released = []plan.Volume{{Name: pgdata, ID: 3, Generation: generation}}
	return p
}

func TestWhatIsDeleted(t *testing.T) {
	removed := plan.Volumes{LastGeneration: 9, Removed: []plan.Volume{{Name: pgdata, ID: 3}}}
	aborted := planWith(3, 5, false)
	aborted.LastGeneration = 7
	homeIsDown := released(5, planWith(3, 7, false))
	homeIsDown.HomeIsDown = []string{pgdata}
	own, foreign := ownStamp(3, 5), stamp{Cluster: "c2", Node: "a", ID: 3, Generation: 5}
	for name, test := range map[string]struct {
		installed, incoming *stamp // the incoming copy has generation 7
		plan                plan.Volumes
		soon, afterADay     string
	}{
		"current":                 {&own, nil, planWith(3, 5, true), "installed", "installed"},
		"outdated":                {&own, nil, released(5, planWith(3, 7, false)), "retired", ""},
		"outdated, not released":  {&own, nil, planWith(3, 7, false), "retired", "retired"},
		"earlier one released":    {&own, nil, released(4, planWith(3, 7, false)), "retired", "retired"},
		"outdated, home is down":  {&own, nil, homeIsDown, "retired", "retired"},
		"outdated at the home":    {&own, nil, planWith(3, 7, true), "installed", "installed"},
		"newer than the plan":     {&own, nil, planWith(3, 4, false), "installed", "installed"},
		"unknown id":              {&own, nil, planWith(6, 7, false), "installed", "installed"},
		"not in the plan":         {&own, nil, plan.Volumes{LastGeneration: 9}, "installed", "installed"},
		"removed":                 {&own, nil, released(5, removed), "", ""},
		"removed, not released":   {&own, nil, removed, "retired", "retired"},
		"another id removed":      {new(ownStamp(4, 5)), nil, removed, "installed", "installed"},
		"other cluster":           {&foreign, nil, removed, "installed", "installed"},
		"other node":              {&stamp{Cluster: "c1", Node: "z", ID: 3, Generation: 5}, nil, planWith(3, 7, false), "installed", "installed"},
		"no stamp":                {&stamp{}, nil, removed, "installed", "installed"},
		"replaced":                {&own, new(ownStamp(3, 7)), released(5, planWith(3, 7, true)), "installed retired", "installed"},
		"replaced, not released":  {&own, new(ownStamp(3, 7)), planWith(3, 7, true), "installed retired", "installed retired"},
		"foreign copy makes way":  {&foreign, new(ownStamp(3, 7)), planWith(3, 7, true), "installed retired", "installed retired"},
		"unknown id makes way":    {&own, new(ownStamp(7, 7)), planWith(7, 7, true), "installed retired", "installed retired"},
		"newer copy stays":        {new(ownStamp(3, 8)), new(ownStamp(3, 7)), planWith(3, 7, true), "installed incoming", "installed incoming"},
		"interrupted install":     {nil, new(ownStamp(3, 7)), planWith(3, 7, true), "installed", "installed"},
		"aborted":                 {nil, new(ownStamp(3, 7)), aborted, "", ""},
		"removed while empty":     {nil, new(ownStamp(3, 7)), removed, "", ""},
		"aborted and unfinished":  {nil, &stamp{}, removed, "", ""},
		"unfinished is not used":  {nil, &stamp{}, planWith(3, 7, true), "incoming", "incoming"},
		"beyond the plan":         {nil, &stamp{}, planWith(3, 6, false), "incoming", "incoming"},
		"made under a later plan": {nil, &stamp{ID: 3, Generation: 7, Plan: [3]uint64{0, 1, 0}}, removed, "incoming", "incoming"},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, func(c *testCluster) {
				c.pass(0)
				if test.installed != nil {
					c.plant(homeDir(c.a.place.Store, pgdata), *test.installed)
				}
				if test.incoming != nil {
					c.plant(c.a.place.incomingDir(pgdata, 7), *test.incoming)
				}
				c.a.follow(sentPlan{volumes: test.plan})
				c.a.stop() // saves the reviews of a whole day
				c.pass(keepRetired - time.Minute)
				c.a.start()
				c.a.follow(sentPlan{volumes: test.plan})
				soon := strings.TrimSpace(c.a.whereabouts())
				c.pass(2 * time.Minute)
				if later := strings.TrimSpace(c.a.whereabouts()); soon != test.soon || later != test.afterADay {
					c.Errorf("the copies are %q, and %q after a day; want %q and %q", soon, later, test.soon, test.afterADay)
				}
			})
		})
	}
}

// retiredGenerations returns the generations of the node's retired copies, in ascending order.
func (n *testNode) retiredGenerations() (generations []uint64) {
	for _, c := range n.place.listRetired() {
		s, err := readStamp(c.dir)
		n.c.must(err)
		generations = append(generations, s.Generation)
	}
	slices.Sort(generations)
	return generations
}

func (c *testCluster) moveToOtherNode() {
	c.Helper()
	c.precopy()
	c.freeze()
	c.complete()
}

func TestMovesLeaveOneRetiredCopy(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		for range 3 {
			source, generation := c.home, c.volume.Generation
			c.moveToOtherNode()
			if got := source.retiredGenerations(); !slices.Equal(got, []uint64{generation}) {
				c.Fatalf("after generation %d has moved away, the retired copies are %v", generation, got)
			}
		}
	})
}

func TestRetiredCopyThatMayBeTheOnlyOneIsKept(t *testing.T) {
	homeIsDown := planWith(3, 9, false)
	homeIsDown.HomeIsDown = []string{pgdata}
	for name, test := range map[string]struct {
		// The older copy has generation 5, and is retired when generation 7 has become current.
		sealed       uint64
		newer        stamp
		newerIsEmpty bool
		plan         plan.Volumes
		want         []uint64
	}{
		"moved":                          {7, ownStamp(3, 8), false, planWith(3, 9, false), []uint64{8}},
		"replaced by an import":          {0, ownStamp(3, 8), false, planWith(3, 9, false), []uint64{5, 8}},
		"replaced after an aborted move": {6, ownStamp(3, 8), false, planWith(3, 9, false), []uint64{5, 8}},
		"newer copy has another id":      {7, ownStamp(4, 8), false, planWith(3, 9, false), []uint64{5, 8}},
		"newer copy has lost its data":   {7, ownStamp(3, 8), true, planWith(3, 9, false), []uint64{5, 8}},
		"home is down":                   {7, ownStamp(3, 8), false, homeIsDown, []uint64{5, 8}},
		"current copy is missing":        {7, ownStamp(3, 8), false, planWith(3, 9, true), []uint64{5, 8}},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, func(c *testCluster) {
				c.pass(0)
				older := ownStamp(3, 5)
				older.Sealed = test.sealed
				c.plant(homeDir(c.a.place.Store, pgdata), older)
				c.a.follow(sentPlan{volumes: released(5, planWith(3, 7, false))})
				c.a.stop()
				newer := filepath.Join(c.a.place.Store, retiredFolder, fmt.Sprintf("%d@%s", time.Now().Unix(), flatten(pgdata)))
				c.plant(newer, test.newer)
				if test.newerIsEmpty {
					c.must(os.Remove(filepath.Join(newer, dataFolder)))
				}
				c.a.start()
				c.a.follow(sentPlan{volumes: test.plan})
				if got := c.a.retiredGenerations(); !slices.Equal(got, test.want) {
					c.Errorf("the retired copies are %v, want %v", got, test.want)
				}
			})
		})
	}
}

func TestCopyInUseIsNotDeleted(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		c.a.set(func() { c.a.inUse = true })
		c.home, c.removed, c.released = nil, []plan.Volume{c.volume}, []plan.Volume{c.volume}
		c.publish()
		c.pass(time.Minute)
		c.must(c.check(c.a))
		c.a.set(func() { c.a.inUse = false })
		c.pass(retryEvery)
		if got := c.a.whereabouts(); got != "" || !c.a.m.Report().Empty {
			c.Errorf("the copies are %q, and the report is %+v", got, c.a.m.Report())
		}
	})
}

func TestOutdatedPlansCreateNothingAgain(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("file", []byte("data"))
		c.precopy()
		c.finishMove()
		c.a.restart()
		c.a.follow(c.a.plans[0])
		c.a.follow(c.a.plans[1])
		c.expectFinding(c.a.place.Check(pgdata, 1, 1, 0), Missing)
	})
}

func TestReportOfCopies(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("file", randomBytes(1, 1<<20))
		c.pass(measureEvery + reviewEvery)
		if r := c.a.m.Report(); r.Empty || len(r.Copies) != 1 || r.Copies[0].Path != c.a.data() || r.Copies[0].Bytes>>20 != 1 {
			c.Errorf("the report is %+v", r)
		}
		c.must(os.RemoveAll(c.a.data()))
		c.pass(reviewEvery)
		if r := c.a.m.Report(); !strings.Contains(r.Copies[0].Fault, "is missing") {
			c.Errorf("the report is %+v", r)
		}
		if _, err := os.Stat(c.b.place.Store); err == nil || !c.b.m.Report().Empty {
			c.Error("a node without volumes has made a folder, or does not report that it is empty")
		}
	})
}

func TestCreationKeepsTrying(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.must(os.WriteFile(c.a.place.Store, nil, 0o600))
		c.begin(plan.Create, c.a)
		if r := c.await(); r.Failed == "" {
			c.Fatalf("the report is %+v", r)
		}
		c.must(os.Remove(c.a.place.Store))
		c.pass(retryEvery)
		c.complete()
	})
}

func TestStoreInMemoryIsRefused(t *testing.T) {
	if _, err := os.Stat("/dev/shm"); err != nil {
		t.Skip("there is no /dev/shm")
	}
	if err := checkFileSystem("/dev/shm", false); err == nil || checkFileSystem("/dev/shm", true) != nil {
		t.Errorf("tmpfs must be refused unless it is allowed; the error is %v", err)
	}
}

func TestCheckSaysWhatItFound(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		place, home := c.a.place, homeDir(c.a.place.Store, pgdata)
		c.expectFinding(place.Check(pgdata, 5, 5, 0), Missing)
		c.plant(home, ownStamp(3, 5))
		c.must(place.Check(pgdata, 5, 5, 0))
		c.expectFinding(place.Check(pgdata, 0, 0, 0), Invalid)
		c.expectFinding(place.Check("shop/..", 5, 5, 0), Invalid)
		c.expectFinding(place.Check(pgdata+"/2", 5, 5, 0), Missing)
		c.expectFinding(place.Check(pgdata, 6, 6, 0), Older)
		c.expectFinding(place.Check(pgdata, 4, 4, 0), Newer)
		c.expectFinding(Place{place.Store, "c2", "a"}.Check(pgdata, 5, 5, 0), Foreign)
		c.expectFinding(Place{place.Store, "c1", "b"}.Check(pgdata, 5, 5, 0), Foreign)
		for _, text := range []string{"", "{}", `{"format":2,"cluster":"c1","node":"a","generation":5}`} {
			c.must(os.WriteFile(filepath.Join(home, stampFile), []byte(text), 0o600))
			c.expectFinding(place.Check(pgdata, 5, 5, 0), Unreadable)
		}
	})
}

func TestChangeOwner(t *testing.T) {
	need.Root(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		outside := c.TempDir()
		c.write("folder/file", nil)
		c.write("other", nil)
		c.must(errors.Join(os.Symlink(outside, c.path("link")), os.Chown(c.path("other"), 7, 0), os.WriteFile(outside+"/file", nil, 0o600)))
		c.must(ChangeOwner(c.a.data(), 1000, 1001))
		for path, want := range map[string][2]uint32{
			c.path("."): {1000, 1001}, c.path("folder/file"): {1000, 1001}, c.path("link"): {1000, 1001},
			c.path("other"): {7, 1001}, outside: {0, 0}, outside + "/file": {0, 0},
		} {
			info, err := os.Lstat(path)
			c.must(err)
			if got := [2]uint32{statOf(info).Uid, statOf(info).Gid}; got != want {
				c.Errorf("%s belongs to %v, want %v", path, got, want)
			}
		}
	})
}

func TestInterruptedInstallOfSeveralVolumes(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		volumes := []plan.Volume{{Name: pgdata, ID: 7}, {Name: "shop/wal/2", ID: 7}}
		creating := plan.Volumes{LastGeneration: 7, Incoming: []plan.Transfer{{Generation: 7, Kind: plan.Create, Volumes: volumes}}}
		c.a.follow(sentPlan{volumes: creating})
		c.a.stop()
		home := homeDir(c.a.place.Store, pgdata)
		c.must(errors.Join(os.MkdirAll(filepath.Dir(home), passMode), os.Rename(c.a.place.incomingDir(pgdata, 7), home)))
		c.a.start()
		c.a.follow(sentPlan{volumes: creating})
		c.must(c.a.place.Check(pgdata, 7, 7, 0))
		c.expectFinding(c.a.place.Check("shop/wal/2", 7, 7, 0), Installing)
		committed := planWith(7, 7, true)
		committed.All = append(committed.All, plan.Volume{Name: "shop/wal/2", ID: 7, Generation: 7, Here: true})
		c.a.follow(sentPlan{volumes: committed})
		c.must(c.a.place.Check("shop/wal/2", 7, 7, 0))
		if got := c.a.whereabouts(); got != "installed installed " {
			c.Errorf("the copies are %q", got)
		}
	})
}

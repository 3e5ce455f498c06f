package decide

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/treeinfo/twins"
	"github.com/selfware/selfware/internal/wire/link"
)

// busyServices make n3 the last choice of a placement by the number of children.
var busyServices = []string{"{id: x, image: app, nodes: [n3]}", "{id: y, image: app, nodes: [n3]}", "{id: z, image: app, nodes: [n3]}"}

const (
	plainMember       = "{id: m#, image: db, volumes: {m#: /d}}"
	memberWithSidecar = "{id: s#, image: exporter, volumes: {m#: {path: /d, shared: true}}}, {id: m#, image: db, volumes: {m#: {path: /d, shared: true}}}"
)

// withMembers returns busyServices and count members, in which # stands for a number from 1 on.
func withMembers(member string, count int) []string {
	services := slices.Clone(busyServices)
	for i := range count {
		services = append(services, strings.ReplaceAll(member, "#", fmt.Sprint(i+1)))
	}
	return services
}

// homesOfMembers returns the homes of the volumes whose names begin with m.
func (c *testCluster) homesOfMembers() map[string]string {
	homes := make(map[string]string)
	c.M.View(func(v fsm.View) {
		for _, volume := range v.Volumes() {
			if strings.HasPrefix(volume.Name, "shop/m") {
				homes[volume.Name] = volume.Home
			}
		}
	})
	return homes
}

func (c *testCluster) countMembersByNode() map[string]int {
	counts := make(map[string]int)
	for _, home := range c.homesOfMembers() {
		counts[home]++
	}
	return counts
}

func (c *testCluster) expectMembersOnNodes(want int) {
	c.T.Helper()
	if len(c.countMembersByNode()) != want {
		c.T.Errorf("the members are on %v, want %d nodes", c.homesOfMembers(), want)
	}
}

func (c *testCluster) twinMoves() (moves []twins.Move) {
	c.M.View(func(v fsm.View) { moves = ListTwinMoves(v, v.Tree("shop")) })
	return moves
}

func (c *testCluster) setDraining(node string, isOn bool) {
	c.T.Helper()
	c.do(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node, On: isOn}})
	c.finishTransfers()
}

func TestTwinsPreferDifferentNodes(t *testing.T) {
	for name, test := range map[string]struct {
		member string
		nodes  int
	}{
		"plain":         {plainMember, 3},
		"same content":  {"{id: m#, image: db#, volumes: {m#: /d#}}", 3},
		"sidecars":      {memberWithSidecar, 3},
		"nodes":         {"{id: m#, image: db, volumes: {m#: /d}, nodes: [n1]}", 1},
		"pack":          {"{id: m#, image: db, volumes: {m#: /d}, placement: pack}", 1},
		"shared volume": {"{id: m#, image: db, volumes: {m: {path: /d, shared: true}}}", 1},
		"other images":  {"{id: m#, image: '#db', volumes: {m#: /d}}", 1},
	} {
		t.Run(name, func(t *testing.T) {
			for _, counts := range [][]int{{0, 3}, {0, 1, 2, 3}} {
				c := newProjectCluster(t)
				for _, count := range counts {
					c.applyServices(true, withMembers(test.member, count)...)
				}
				c.expectMembersOnNodes(test.nodes)
				if moves := c.twinMoves(); len(moves) > 0 {
					t.Errorf("got the moves %+v", moves)
				}
			}
		})
	}
}

func TestTwinIsAddedWithANewBuild(t *testing.T) {
	c := newProjectCluster(t)
	c.applyServices(true, withMembers("{id: m#, image: d-build#, volumes: {m#: /d}}", 2)...)
	c.slow["shop/m1"], c.slow["shop/m2"] = true, true
	c.applyServices(true, withMembers("{id: m#, image: e-build#, volumes: {m#: /d}}", 3)...)
	c.expectMembersOnNodes(3)
}

func TestTwinsGetTheirFirstVolumesWhileTheyRun(t *testing.T) {
	for before, after := range map[string]string{
		"{id: m#, image: db}":                            plainMember,
		"{id: s#, image: exporter}, {id: m#, image: db}": memberWithSidecar,
	} {
		c := newProjectCluster(t)
		c.setDraining("n3", true)
		c.applyServices(true, withMembers(before, 3)...)
		c.setDraining("n3", false)
		c.applyServices(true, withMembers(after, 3)...)
		for range 8 {
			c.wait(10 * time.Second)
			c.finishTransfers()
		}
		c.expectMembersOnNodes(3)
	}
}

func TestTwinAvoidsTheNodeThatALaterTwinPrefers(t *testing.T) {
	for _, node := range volumeNodes {
		c := newProjectCluster(t)
		c.applyServices(true, append(withMembers(plainMember, 2), "{id: m3, image: db, volumes: {m3: /d}, nodes: ["+node+"]}")...)
		c.expectMembersOnNodes(3)
	}
}

func TestTwinsOfATreeFileAreNotCounted(t *testing.T) {
	c := newProjectCluster(t)
	c.applyServices(false, busyServices...)
	c.applyServices(false, withMembers(plainMember, 3)...)
	c.expectMembersOnNodes(2)
	if moves := c.twinMoves(); len(moves) > 0 {
		t.Errorf("got the moves %+v", moves)
	}
}

func TestTwinsShareANodeWhileAnotherIsDegraded(t *testing.T) {
	c := newProjectCluster(t)
	c.Says("n2", link.Health{Level: link.HealthDegraded, Reason: "disk: nearly full"})
	c.applyServices(true, withMembers(plainMember, 3)...)
	c.expectMembersOnNodes(2)
	if moves := c.twinMoves(); len(moves) > 0 {
		t.Errorf("got the moves %+v", moves)
	}
	c.Says("n2", link.Health{})
	if moves := c.twinMoves(); len(moves) != 1 || moves[0].To != "n2" {
		t.Errorf("got the moves %+v, want one to n2", moves)
	}
}

func TestCopyOfABackupIgnoresTwins(t *testing.T) {
	c := newProjectCluster(t)
	c.applyServices(true, busyServices...)
	c.applyServices(true, withMembers(plainMember, 2)...)
	for _, number := range []string{"1", "2"} {
		_ = c.Try(verbCommand("move", "shop/m"+number, "n"+number)) // it may be there already
		c.finishTransfers()
	}
	c.expectVolumes("shop/m1@n1 shop/m2@n2")
	volume := c.volume("shop/m1")
	c.M.View(func(v fsm.View) {
		if got := chooseOtherNode(v, c.Clock, []fsm.Volume{volume}, ""); got.Node != "n2" {
			t.Errorf("the copy goes to %s (%s), want the emptier node n2", got.Node, got.Why)
		}
	})
}

// twinWorld takes the random steps of a team that runs a growing cluster of members beside other services.
type twinWorld struct {
	*testCluster
	rng      *rand.Rand
	nodes    []string
	member   string
	services []string // other than the members
	members  int
	drained  string
	followed int // the number of moves from ListTwinMoves
}

// TestTwinsUnderRandomSteps checks that a new member goes to a node with the fewest members, that a member moves only for
// a drain or a move, and that the listed moves separate the members as far as the nodes allow.
func TestTwinsUnderRandomSteps(t *testing.T) {
	rng, followed := seed.Rand(t), 0
	for range 60 {
		w := &twinWorld{testCluster: newProjectCluster(t), rng: rng, nodes: slices.Clone(volumeNodes), member: pick(rng, plainMember, memberWithSidecar)}
		w.addMembers()
		for range 12 {
			w.takeRandomStep()
		}
		w.undrain()
		w.followListedMoves()
		followed += w.followed
	}
	if followed < 5 {
		t.Errorf("only %d moves were listed", followed)
	}
}

func (w *twinWorld) takeRandomStep() {
	before := w.homesOfMembers()
	switch w.rng.IntN(8) {
	case 0:
		w.addMembers()
	case 1:
		w.services = append(w.services, fmt.Sprintf("{id: other%d, image: '%[1]x', volumes: {other%[1]d: /o}}", len(w.services)%10))
		w.deploy()
	case 2:
		w.nodes = append(w.nodes, fmt.Sprint("n", len(w.nodes)+1))
		w.Node(w.nodes[len(w.nodes)-1], nil)
		w.wait(2 * time.Minute) // the leader rebalances after one
	case 3:
		node := pick(w.rng, w.nodes...)
		w.do(lostCommand(node))
		w.Node(node, nil)
		w.settle()
	case 4:
		w.followListedMoves()
		return
	default:
		w.drainAnotherNode()
		return
	}
	w.finishTransfers()
	after := w.homesOfMembers()
	for name, home := range before {
		if after[name] != home {
			w.T.Fatalf("%s has moved from %s to %s", name, home, after[name])
		}
	}
}

func (w *twinWorld) deploy() {
	w.applyServices(true, append(withMembers(w.member, w.members), w.services...)...)
}

func (w *twinWorld) addMembers() {
	before := w.countMembersByNode()
	w.members += 1 + w.rng.IntN(2)
	w.deploy()
	w.expectFewestGotMembers(before)
}

func (w *twinWorld) undrain() {
	if w.drained != "" {
		w.setDraining(w.drained, false)
		w.drained = ""
	}
}

func (w *twinWorld) drainAnotherNode() {
	w.undrain()
	before := w.countMembersByNode()
	w.drained = pick(w.rng, w.nodes...)
	w.setDraining(w.drained, true)
	w.expectFewestGotMembers(before)
	if w.rng.IntN(2) == 0 {
		w.undrain()
	}
}

// expectFewestGotMembers checks that no node has got a member while another node had fewer.
func (w *twinWorld) expectFewestGotMembers(before map[string]int) {
	after := w.countMembersByNode()
	if len(w.homesOfMembers()) != w.members || after[w.drained] > 0 {
		w.T.Fatalf("want %d members, and none on %q, got %v", w.members, w.drained, w.homesOfMembers())
	}
	for _, node := range w.nodes {
		for _, other := range w.nodes {
			if other != w.drained && after[node] > before[node] && after[node] > after[other]+1 {
				w.T.Fatalf("%s: the members by node were %v, and are %v", w.member, before, after)
			}
		}
	}
}

func (w *twinWorld) followListedMoves() {
	for moves := w.twinMoves(); len(moves) > 0; moves = w.twinMoves() {
		before := w.countMembersByNode()
		w.do(verbCommand("move", moves[0].Path, ""))
		w.finishTransfers()
		if after := w.countMembersByNode(); len(moves) != 1 || len(after) != len(before)+1 || after[moves[0].To] != 1 {
			w.T.Fatalf("after the first of %+v, the members by node are %v; they were %v", moves, after, before)
		}
		w.followed++
	}
	usable := slices.DeleteFunc(slices.Clone(w.nodes), func(node string) bool { return node == w.drained })
	if used := slices.Sorted(maps.Keys(w.countMembersByNode())); len(used) != min(w.members, len(usable)) {
		w.T.Fatalf("no move is listed, but %d members use only %v of %v", w.members, used, usable)
	}
}

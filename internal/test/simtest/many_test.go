package simtest

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// drawInstances gives some workers of a drawn tree instances. It draws from a stream of its own, so that what
// else a seed decides stays as it was. Such a worker has an id of its own: in the next tree of that name it
// may be alone again, and one cannot become many.
func (p *Plan) drawInstances(spec *tree.Spec) {
	h := fnv.New64a()
	h.Write([]byte(strings.Join(workers(*spec), " ")))
	r := chance{rand.New(rand.NewPCG(p.Seed, h.Sum64()))}
	crowds := make(map[string]bool) // that others could hardly be apart from
	eachChild(*spec, func(path string, c *tree.ChildSpec) {
		if c.Program == nil || !r.odds(12) {
			return
		}
		crowds[path] = true
		c.ID = "r" + strings.TrimPrefix(c.ID, "w")
		c.Placement.ApartFrom = nil
		if r.odds(25) {
			if c.EachNode, c.MoveAfter = true, 0; c.Exits != nil {
				c.Exits.MoveOn = nil
			}
			return
		}
		if r.odds(40) {
			c.Pool = &tree.Pool{Size: r.IntN(3), Max: 4, RestartPolicy: r.policy()}
			return
		}
		if c.Replicas = 1 + r.IntN(3); c.Replicas < p.Nodes && r.odds(30) {
			c.Placement.Instances = tree.ApartStrictly
		}
	})
	eachChild(*spec, func(_ string, c *tree.ChildSpec) {
		c.Placement.ApartFrom = slices.DeleteFunc(c.Placement.ApartFrom, func(path string) bool { return crowds[path] })
	})
}

// drawScaling draws sizes for the pools of the plan's trees, those of later applies among them, from a stream
// of its own.
func (p *Plan) drawScaling() {
	r := chance{rand.New(rand.NewPCG(p.Seed, 0x5ca1e))}
	trees := slices.Clone(p.Trees)
	for _, f := range p.Faults {
		if f.Tree != nil {
			trees = append(trees, *f.Tree)
		}
	}
	hasReplicas := make(map[string]bool) // the client's record of sizes knows only pools
	for _, t := range trees {
		eachChild(t, func(path string, c *tree.ChildSpec) { hasReplicas[path] = hasReplicas[path] || c.Replicas > 0 })
	}
	for _, t := range trees {
		for _, path := range slices.DeleteFunc(poolsOf(t), func(path string) bool { return hasReplicas[path] }) {
			for at := r.between(0, p.Safety/3); at < p.Safety; at += r.between(p.Safety/10, p.Safety/2) {
				p.add(Fault{At: at, What: "scale", Path: path, Count: r.IntN(5)})
			}
		}
	}
}

// poolsOf lists the paths of a spec's pools.
func poolsOf(spec tree.Spec) (paths []string) {
	eachChild(spec, func(path string, c *tree.ChildSpec) {
		if c.Pool != nil {
			paths = append(paths, path)
		}
	})
	return paths
}

func scaleCommand(f Fault) fsm.Command {
	return fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: f.Path, Size: f.Count}}
}

// sized is a pool's size as the user set it, and the size that the file had then.
type sized struct{ size, file int }

// recordScale records an acknowledged scale.
func (c *client) recordScale(path string, size int, index uint64) {
	name := tree.TreeName(path)
	spec := c.specs[name]
	if p := spec.Pool(path); p != nil {
		c.sizes[path] = sized{size, p.Size}
	}
	below := workers(c.acknowledgedSpec(name))
	c.forgetStopped(func(p string) bool { return strings.HasPrefix(p, path+"/") && !slices.Contains(below, p) })
	c.history[name] = append(c.history[name], applied{index, spec})
}

// recordApply records an acknowledged apply. A pool keeps its size until the size in the file changes.
func (c *client) recordApply(spec tree.Spec) {
	for path, s := range c.sizes {
		if tree.TreeName(path) != spec.Name {
			continue
		}
		if p := spec.Pool(path); p == nil || p.Size != s.file {
			delete(c.sizes, path)
		} else {
			c.sizes[path] = sized{min(s.size, p.Max), s.file}
		}
	}
}

// acknowledgedSpec returns the acknowledged spec of a tree, with the current sizes of its pools.
func (c *client) acknowledgedSpec(name string) tree.Spec {
	var data tree.Spec
	copySpec(c.specs[name], &data)
	eachChild(data, func(path string, child *tree.ChildSpec) {
		if s, ok := c.sizes[path]; ok {
			child.Pool.Size = s.size
		}
	})
	return data
}

// copySpec makes a deep copy of a spec.
func copySpec(spec tree.Spec, into *tree.Spec) {
	data, err := json.Marshal(spec)
	if err == nil {
		err = json.Unmarshal(data, into)
	}
	if err != nil {
		panic(err) // a spec is plain data
	}
}

// eachOf lists the paths of the children that have an instance on each node.
func eachOf(spec tree.Spec) (paths []string) {
	eachChild(spec, func(path string, c *tree.ChildSpec) {
		if c.EachNode {
			paths = append(paths, path)
		}
	})
	return paths
}

// oneOnEach: there is one instance for each node of the cluster that fits, and each is
// on its node, or on none while that is not there.
func (s *sim) oneOnEach(t *core.Tree, shape tree.Spec, has []string) {
	var want []string
	eachChild(shape, func(path string, c *tree.ChildSpec) {
		if !c.EachNode {
			return
		}
		for _, m := range s.machines {
			if len(c.Placement.Nodes) == 0 || slices.Contains(c.Placement.Nodes, m.name) {
				want = append(want, path+"/"+m.name)
			}
		}
	})
	slices.Sort(want)
	slices.Sort(has)
	if has = slices.Compact(has); !slices.Equal(has, want) {
		s.failf("tree %s has the instances %v of nodes, the machines are %v", t.Name(), has, want)
	}
	for _, path := range has {
		name := path[strings.LastIndex(path, "/")+1:]
		if st, _ := t.Child(path); st.Node != "" && s.machineNamed(name).id != st.Node {
			s.failf("%s is on %s", path, st.Node)
		}
	}
}

// sameInstances: a tree has the instances that were acknowledged, no more and no fewer.
func (s *sim) sameInstances(t *core.Tree, shape tree.Spec) {
	var has, each []string
	for _, c := range t.Children() {
		if r := t.Kin(c.Path); r != "" && slices.Contains(eachOf(shape), r) {
			each = append(each, c.Path)
		} else if !c.Supervisor && parent(c.Path) != siteNames && parent(c.Path) != sleepingNames { // names are no part of a spec
			has = append(has, c.Path)
		}
	}
	s.oneOnEach(t, shape, each)
	if want := workers(shape); !slices.Equal(has, want) {
		s.failf("P2: tree %s has the workers %v, what was acknowledged has %v", t.Name(), has, want)
	}
}

// TestEachNodeFollowsTheCluster: an instance on each node; a node that is killed has none
// until it is back, nobody else notices, and one that leaves takes its instance away.
func TestEachNodeFollowsTheCluster(t *testing.T) {
	runScenes(t, 4, func(s *sim) {
		spec := flatTree("each", tree.RestForOne, 2)
		spec.Children[0].EachNode = true
		s.apply(spec)
		agent := func(m *machine) string { return "each/c1/" + m.name }
		runs := func(m *machine) bool {
			st, ok := s.status(agent(m))
			return ok && st.Phase == tree.PhaseRunning && st.Node == m.id
		}
		s.waitUntil(20*time.Second, "an instance runs on each node", func() bool {
			return !slices.ContainsFunc(s.machines, func(m *machine) bool { return !runs(m) })
		})
		s.waitUntilSettled(20 * time.Second)
		others, lives := s.followers(), s.countLives("each/c2")
		m := others[len(others)-1]
		m.crash()
		s.waitUntil(20*time.Second, "its instance waits for it", func() bool {
			st, ok := s.status(agent(m))
			return ok && st.Phase == tree.PhaseAway && st.Node == ""
		})
		if st, _ := s.status("each/c1"); st.Phase != tree.PhaseRunning || st.Budget.Used != 0 {
			s.failf("the loss of a node is felt by all instances: %+v", st)
		}
		m.boot()
		s.waitUntil(30*time.Second, "the node has its instance again", func() bool { return runs(m) })
		s.waitUntilSettled(30 * time.Second)
		if c2, _ := s.status("each/c2"); s.countLives("each/c2") > lives+1 {
			s.failf("%+v was restarted because of an instance before it", c2)
		}
		for _, other := range s.machines {
			if n := s.countLives(agent(other)); other != m && n != 1 {
				s.failf("%s had %d lives", agent(other), n)
			}
		}
		s.checkPromises()
	})
}

// spread counts the instances of a child that run, by machine.
func (s *sim) spread(path string) map[string]int {
	on := make(map[string]int)
	s.viewTree(tree.TreeName(path), func(t *core.Tree) {
		for _, c := range t.Children() {
			if t.Kin(c.Path) == path && c.Phase == tree.PhaseRunning {
				on[s.machineNamed(c.Node).name]++
			}
		}
	})
	return on
}

// TestReplicasStaySpread: of four instances on four machines, one of which dies, the lost
// one shares a machine with another, or waits if it may not (spread: strict), and has the
// machine when that is back. When the machine that two share dies, they part. The others
// live on.
func TestReplicasStaySpread(t *testing.T) {
	for seed := range uint64(4) {
		bubble(t, options{seed: seed + 1, nodes: 4, profile: gossip.Fast, verbose: verbose()}, func(s *sim) {
			spec := flatTree("shop", tree.OneForOne, 2)
			spec.Children[0].Replicas, spec.Children[1].Replicas = 4, 4
			spec.Children[0].Placement.Mode = tree.Pack // alone, they would be where most is
			spec.Children[1].Placement.Instances = tree.ApartStrictly
			s.formCluster()
			s.apply(spec)
			s.waitUntilSettled(20 * time.Second)
			m := s.leader()
			if seed%2 == 1 {
				m = s.followers()[0]
			}
			for range 2 {
				m = s.spreadWithout(m)
			}
			s.checkPromises()
			s.fillOutcome(&outcome{})
		})
	}
}

// spreadWithout has a machine die and come back, and judges where the instances are. It
// gives a machine that two share.
func (s *sim) spreadWithout(m *machine) (crowded *machine) {
	s.t.Helper()
	before := s.everyWorker()
	m.crash()
	time.Sleep(10 * time.Second)
	softly, strictly := s.spread("shop/c1"), s.spread("shop/c2")
	if fmt.Sprint(slices.Sorted(maps.Values(softly))) != "[1 1 2]" || fmt.Sprint(slices.Sorted(maps.Values(strictly))) != "[1 1 1]" {
		s.t.Fatalf("seed %d: without %s there are the instances %v, and strictly spread %v\n%s", s.opt.seed, m.name, softly, strictly, s.describeCluster())
	}
	for name, n := range softly {
		if n == 2 {
			crowded = s.machineNamed(name)
		}
	}
	m.boot()
	s.waitUntilSettled(30 * time.Second)
	if strictly = s.spread("shop/c2"); len(strictly) != 4 {
		s.failf("%s is back, and strictly spread instances are %v", m.name, strictly)
	}
	s.liveOn(before, func(was tree.Status) bool { return was.Node == m.id })
	return crowded
}

package simtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/tree"
)

// This file draws plans with mirrored volumes, and checks P30.

var mirroredVolumes = []string{"shop/data", "shop/wal", "shop/uploads"}

// mirroredTree returns a tree in which c1 has the volume data, and from version 2 on also wal. c2 and c3 share uploads.
func mirroredTree(version int) tree.Spec {
	spec := flatTree("shop", tree.OneForOne, 3)
	spec.RestartPolicy.MaxRestarts, spec.RetryAfter = 100, time.Second
	for _, c := range spec.Children {
		c.Program.Argv, c.Program.Mirror = []string{"sim", strconv.Itoa(version)}, tree.MinMirror
		c.Program.Volumes = []tree.Volume{{Name: "uploads", Shared: true}}
	}
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}, {Name: "wal"}}[:min(version, 2)]
	return spec
}

// mirrorKinds lacks the faults that wipe a disk or put an older one back, because they can destroy the only current copy.
var mirrorKinds = []kind{crashes, powers, agents, stops, pauses, winners, freezes, cuts, parts, breaks, flaps, storms, disks, totalOutages}

// drawMirrors makes the plan of a seed with mirrored volumes.
func drawMirrors(seed uint64) Plan {
	r, version := chanceOf(seed), 1+int(min(seed%4, 1))
	p := Plan{
		Seed: seed, Mirrors: true, Nodes: oneOf(r, 3, 3, 4, 5), Profile: oneOf(r, gossip.LAN, gossip.LAN, gossip.Fast),
		Snapshots: oneOf[uint64](r, 0, 20), Latency: r.between(time.Millisecond, 10*time.Millisecond), Safety: 90 * time.Second,
		Trees: []tree.Spec{mirroredTree(version)},
	}
	if seed%6 == 5 {
		p.Profile = gossip.Patient
	}
	p.drawSettings(r)
	for at := r.between(0, 20*time.Second); at < p.Safety; at += r.between(5*time.Second, 40*time.Second) {
		oneOf(r, mirrorKinds...)(r, &p, at)
	}
	for at := r.between(0, 10*time.Second); at < p.Safety; at += r.between(5*time.Second, 20*time.Second) {
		p.drawFaultsOfCopies(r, at)
	}
	for at := r.between(0, 10*time.Second); at < p.Safety; at += r.between(time.Second, 15*time.Second) {
		switch r.IntN(5) {
		case 0:
			version++
			p.add(Fault{At: at, What: "apply", Tree: new(mirroredTree(version))})
		case 1, 2:
			p.add(Fault{At: at, What: "verb-move", Path: p.path(r), To: oneOf(r, "", fmt.Sprintf("n%d", 1+r.IntN(p.Nodes)))})
		default:
			oneOf(r, kills, drains, drains)(r, &p, at)
		}
	}
	slices.SortStableFunc(p.Faults, compareTimes)
	return p
}

// drawFaultsOfCopies draws up to three faults of one volume's home and standby, close together. A write is at risk only if
// one fault makes the copies differ, and another one strikes before the log says so.
func (p *Plan) drawFaultsOfCopies(r chance, at time.Duration) {
	volume := oneOf(r, mirroredVolumes...)
	for _, choices := range [][]string{
		{"agent-kill", "pause", "alone", "session-cut"},
		{"image-error", "image-error", "image-hang", "drbd-cut"},
		{"power", "power", "freeze", "drbd-cut"},
	} {
		if r.odds(65) {
			role := oneOf(r, "home", "standby")
			p.add(Fault{At: at, What: oneOf(r, choices...), Who: role + " of " + volume, Path: volume, For: r.between(0, 12*time.Second)})
			at += r.between(0, 700*time.Millisecond)
		}
	}
}

// TestMirrors runs such plans.
func TestMirrors(t *testing.T) {
	runFeaturePlans(t, "mirrors", 6, drawMirrors, []string{
		"image-error", "image-hang", "drbd-cut", "power", "verb-move", "drain", "apply",
		"mirror: drop", "mirror: catch up", "mirror: rejoin", "mirror: yield", "mirror: offer", "mirror: release",
	})
}

// TestMirrorsWithOneCurrentCopy fails a disk while the home cannot tell the leader. The program goes on writing to the other
// disk, although the log says that both copies are current.
func TestMirrorsWithOneCurrentCopy(t *testing.T) {
	const volume, at = "shop/wal", 5 * time.Second
	for _, role := range []string{"home", "standby"} {
		t.Run(role, func(t *testing.T) {
			parallelUnlessExact(t)
			p := Plan{Seed: 1, Nodes: 5, Profile: gossip.LAN, Latency: time.Millisecond, Mirrors: true, Safety: 20 * time.Second}
			p.Trees = []tree.Spec{mirroredTree(2)}
			p.add(Fault{At: at, What: "image-error", Who: role + " of " + volume, Path: volume, For: 10 * time.Second})
			if role == "home" { // the standby restarts with the only current copy
				p.add(Fault{At: at + time.Second, What: "power", Who: "standby of " + volume, For: time.Second})
			} else { // the failover becomes due, and the standby can offer only the child's other volume
				p.add(Fault{At: at, What: "agent-kill", Who: "home of " + volume, For: 14 * time.Second})
			}
			out := runPlan(t, p, verbose())
			for _, f := range p.Faults {
				if out.bites[f.What] == 0 {
					t.Errorf("%s did nothing", f.What)
				}
			}
		})
	}
}

// waitForMirrorHosts waits until all nodes have registered. Before the first one has, a tree with a mirror is refused.
func (s *sim) waitForMirrorHosts() {
	s.waitUntil(10*time.Second, "all nodes can keep mirrors", func() (all bool) {
		s.view(func(v fsm.View) { all = len(v.MirrorHosts()) == len(s.machines) })
		return all
	})
}

// machineWithCopy returns the machine that a target such as "home of shop/data" names, or nil if it is down or there is none.
func (s *sim) machineWithCopy(target string) *machine {
	role, name, _ := strings.Cut(target, " of ")
	var volume fsm.Volume
	s.view(func(v fsm.View) { volume, _ = v.Volume(name) })
	switch {
	case role == "home" && volume.Home != "":
		return s.resolveTarget(volume.Home)
	case volume.Mirror.HasImage() && volume.Mirror.Standby != "":
		return s.resolveTarget(volume.Mirror.Standby)
	}
	return nil
}

// whyMirrorsUnsettled says why a worker with mirrored volumes does not run or is not protected, or returns "".
func (s *sim) whyMirrorsUnsettled() (why string) {
	s.view(func(v fsm.View) {
		s.devices.mu.Lock()
		defer s.devices.mu.Unlock()
		for _, c := range v.Tree("shop").Children() {
			if c.Phase != tree.PhaseRunning {
				why = fmt.Sprintf("P30: %s is %s", c.Path, c.Phase)
			}
		}
		for _, volume := range v.Volumes() {
			home := s.devices.find(volume.Home, volume.Name)
			_, isMoving := v.TransferOf(volume.Name)
			if isMoving || status.Describe(v, volume).State != tree.MirrorProtected || !home.IsMounted || !home.IsSynced() || !home.peer.HasAll {
				why = fmt.Sprintf("P30: %s moves or is not protected: %+v; its home has %+v, and the peer has %+v", volume.Name, volume.Mirror, home.Copy, home.peer.Copy)
			}
		}
	})
	return why
}

// failoverTime is how long after the end of its home's lease a child must run on the standby.
const failoverTime = 2 * time.Second

// checkFailover takes the home of a volume away from a cluster at rest, and checks that the standby replaces it in time.
func (s *sim) checkFailover(settleLimit time.Duration) {
	r := chanceOf(s.opt.seed + 1)
	volume := oneOf(r, "shop/data", "shop/uploads")
	home, standby := s.machineWithCopy("home of "+volume), s.machineWithCopy("standby of "+volume)
	f := Fault{What: oneOf(r, "power", "crash", "alone", "freeze", "agent-kill"), Who: home.name}
	s.notef("last fault %v", f)
	undo := s.injectFault(f)
	var users []string
	s.waitUntil(s.fenceBound(), "P30: the lease of "+home.name+" ends", func() (hasEnded bool) {
		s.view(func(v fsm.View) { users, hasEnded = v.VolumeUsers(volume), v.Roster().Node(home.id).Fenced })
		return hasEnded
	})
	s.waitUntil(failoverTime, fmt.Sprintf("P30: %v run on %s", users, standby.name), func() bool {
		return !slices.ContainsFunc(users, func(path string) bool {
			st, _ := s.status(path)
			return st.Phase != tree.PhaseRunning || st.Node != standby.id
		})
	})
	undo()
	s.waitUntilSettled(settleLimit)
}

package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file has the operations and faults of TestPairs.

// disturbance is an operation or a fault.
type disturbance struct {
	name  string
	begin func(*scene)
	// prepare, if set, runs before both disturbances of a pair, while nothing else happens.
	prepare func(*scene)
}

var disturbances = []disturbance{
	{name: "update", begin: func(s *scene) { s.update("", false) }},
	{name: "broken-update", begin: func(s *scene) { s.update(s.drawFlaw(), oneOf(s.rand, false, false, true)) }},
	{name: "canary", begin: func(s *scene) { s.update("", true) }},
	{name: "paused-update", begin: (*scene).updateAndPause},
	{name: "rollback", begin: (*scene).rollBack, prepare: func(s *scene) { s.update("", false) }},
	{name: "secret", begin: func(s *scene) { s.setSecret("") }},
	{name: "wrong-secret", begin: func(s *scene) { s.setSecret(s.drawFlaw()) }},
	{name: "file", begin: func(s *scene) { s.writeFile("") }},
	{name: "broken-file", begin: func(s *scene) { s.writeFile(s.drawFlaw()) }},
	{name: "rolling-restart", begin: (*scene).restartInTurns},
	{name: "scale", begin: (*scene).scale},
	{name: "drain", begin: func(s *scene) { s.setDrained(s.drawHost(), true) }},
	{name: "undrain", begin: (*scene).drainAndUndrain},
	{name: "move", begin: (*scene).move},
	{name: "rebalance", begin: (*scene).rebalance, prepare: (*scene).crowdReplicas},
	{name: "crash", begin: func(s *scene) {
		s.hitProgram(func(p *program) { s.crash(p, false) }, webPath, webPath, dbPath, poolPath)
	}},
	{name: "crash-loop", begin: (*scene).beginCrashLoop},
	{name: "unready", begin: func(s *scene) { s.hitProgram(func(p *program) { s.setUnwell(p, true) }, webPath) }},
	{name: "hang", begin: func(s *scene) { s.hitProgram(s.hang, webPath) }},
	{name: "closed-port", begin: func(s *scene) {
		s.hitProgram(func(p *program) { p.portClosed, s.portClosedAt = true, s.now }, frontPath)
	}},
	{name: "hanging-job", begin: func(s *scene) { s.cfg.JobTime = MaxFor }},
	{name: "lost-node", begin: func(s *scene) { s.loseMachine(s.drawHost()) }},
	{name: "lost-leader", begin: (*scene).loseLeader},
	{name: "partition", begin: func(s *scene) { s.cutOffMachine(calmTime) }},
	{name: "hiccup", begin: func(s *scene) { s.cutOffMachine(15 * time.Second) }}, // the node is suspect, but never lost
}

func (s *scene) drawFlaw() flaw {
	return oneOf(s.rand, exitsAtOnce, neverReady, exitsLater, turnsUnready, hangs)
}

// drawHost returns the node of a random process, so that nodes with much to lose are hit more often.
func (s *scene) drawHost() *host {
	if len(s.programs) == 0 {
		return s.hosts[0]
	}
	return oneOf(s.rand, s.programs...).host
}

// newChange returns a change that may reach every instance, unless it has a flaw.
func (s *scene) newChange(kind string, f flaw) *change {
	c := &change{name: fmt.Sprint(kind, len(s.changes)), flaw: f, reached: make(map[string]bool), wereFailing: make(map[string]bool), limit: noLimit}
	if f != "" {
		c.limit = s.app.parallel
		s.notef("%s %s", c.name, f)
	}
	s.changes[c.name] = c
	return c
}

// update applies new versions of web, mailer and the migration, and sometimes of db. Only one of them has the flaw.
func (s *scene) update(f flaw, canary bool) {
	flaws := oneOf(s.rand, [3]flaw{0: f}, [3]flaw{0: f}, [3]flaw{1: f})
	if s.app.migrates && s.rand.IntN(3) == 0 {
		flaws = [3]flaw{2: f}
	}
	web, mailer := s.newChange("v", flaws[0]), s.newChange("v", flaws[1])
	s.release = release{db: s.release.db, migration: s.newChange("v", flaws[2]).name, web: web.name, mailer: mailer.name, canary: canary}
	if s.rand.IntN(4) == 0 {
		s.release.db = s.newChange("v", "").name
	}
	if canary {
		canaries := 1
		if _, active := s.activeRollout(); active || len(s.commands) > 0 { // instances that are being updated change again at once
			canaries = s.app.parallel
		}
		web.limit, mailer.limit = min(web.limit, canaries+s.extras()), canaries
	}
	file := parse(s.t, s.app.file(s.release))
	s.submit(fmt.Sprintf("apply %+v", s.release), fsm.Command{Type: fsm.TypeApplyTree, Tree: &file}, nil)
}

// extras returns how many extra instances web may have.
func (s *scene) extras() int {
	if s.app.startsFirst() {
		return s.app.parallel
	}
	return 0
}

// updateAndPause pauses an update soon after its start. Only the instances whose turn has come may still get it.
func (s *scene) updateAndPause() {
	s.update("", false)
	s.scheduleAfter(s.between(0, 4*time.Second), func() {
		versions := []*change{s.changes[s.release.web], s.changes[s.release.mailer]}
		s.submit("pause the update", verbCommand(fsm.Verb{Verb: "rollout-pause", Path: "shop"}), func() {
			for _, c := range versions {
				c.limit = min(c.limit, len(c.reached)+s.app.parallel)
			}
		})
	})
}

// rollBack reverts the update that is under way, or else returns to the first revision.
func (s *scene) rollBack() {
	revert := fsm.Verb{Verb: "rollout-revert", Path: "shop"}
	if _, active := s.activeRollout(); !active {
		revert.Version = 1
	}
	s.submit(fmt.Sprintf("roll back to revision %d", revert.Version), verbCommand(revert), func() {
		s.rollbackBeganAt = s.now
		s.liftLimitsOfGoodChanges()
	})
}

func verbCommand(v fsm.Verb) fsm.Command { return fsm.Command{Type: fsm.TypeVerb, Verb: &v} }

func (s *scene) setSecret(f flaw) {
	c := s.newChange("secret", f)
	cmd := fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: []byte(c.name)}}
	s.submit("set "+c.name, cmd, func() { s.secret = c })
}

// writeFile changes the watched file on all nodes at once, as a configuration tool would.
func (s *scene) writeFile(f flaw) {
	s.file, s.fileWrittenAt = s.newChange("file", f), s.now
	s.notef("write %s", s.file.name)
}

func (s *scene) restartInTurns() {
	path := oneOf(s.rand, webPath, webPath, "shop")
	s.submit("restart "+path, verbCommand(fsm.Verb{Verb: "restart", Path: path, Rolling: s.app.edition != tree.EditionServices}), nil)
}

func (s *scene) scale() {
	size := 1 + s.rand.IntN(6)
	s.submit(fmt.Sprint("scale web to ", size), fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: webPath, Size: size}}, func() {
		s.resize(size)
	})
}

func (s *scene) setDrained(h *host, drained bool) {
	cmd := fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: h.id, On: drained}}
	s.submit(fmt.Sprintf("drain %s: %v", h.id, drained), cmd, func() { s.drained[h] = drained })
}

// drainAndUndrain takes a drain back, often before it is finished.
func (s *scene) drainAndUndrain() {
	h := s.drawHost()
	s.setDrained(h, true)
	s.scheduleAfter(s.between(0, 10*time.Second), func() { s.setDrained(h, false) })
}

// move moves the children that may have volumes. A named node may be where they are, which cancels an earlier move.
func (s *scene) move() {
	path, to := dbPath, oneOf(s.rand, "", s.drawHost().id)
	if s.app.queues > 0 {
		path = oneOf(s.rand, dbPath, queuePath)
	}
	s.submit("move "+path+" to "+to, verbCommand(fsm.Verb{Verb: "move", Path: path, To: to}), nil)
}

// crowdReplicas moves everything off one node, so that there is something to rebalance.
func (s *scene) crowdReplicas() {
	h := s.drawHost()
	s.setDrained(h, true)
	s.runFor(40 * time.Second)
	s.setDrained(h, false)
}

func (s *scene) rebalance() {
	var moves []decide.Rebalance
	s.machine.View(func(v fsm.View) { moves = slices.Concat(decide.ListAllRebalances(v, "")) })
	for _, m := range moves {
		s.submit("rebalance "+m.Path, m.Command(), nil)
	}
}

// hitProgram calls hit for a random process of one of the children, if one is up.
func (s *scene) hitProgram(hit func(*program), children ...string) {
	child := oneOf(s.rand, children...)
	up := slices.DeleteFunc(slices.Clone(s.programs), func(p *program) bool { return p.child != child || !p.up || !p.isRunning() })
	if len(up) > 0 {
		p := oneOf(s.rand, up...)
		s.notef("it hits %s on %s", p.path, p.host.id)
		hit(p)
	}
}

// beginCrashLoop makes one instance of web, or the database, crash at every start.
func (s *scene) beginCrashLoop() {
	s.hitProgram(func(p *program) {
		s.crashLooping = p.path
		s.crash(p, false)
	}, webPath, dbPath)
}

func (s *scene) loseMachine(h *host) {
	s.notef("%s loses its power", h.id)
	s.powerOff(-1, h, s.between(2*time.Second, calmTime))
}

func (s *scene) loseLeader() {
	if s.lead != nil {
		s.loseMachine(s.lead.host)
	}
}

func (s *scene) cutOffMachine(atMost time.Duration) {
	h := s.drawHost()
	s.notef("%s is cut off", h.id)
	s.partitionNetwork(-1, spec.Fault{Partition: []string{h.id}, For: s.between(2*time.Second, atMost)})
}

// repair ends the faults, and makes the corrections that only an operator can make.
func (s *scene) repair() {
	s.notef("repair")
	s.crashLooping, s.cfg.JobTime = "", jobTime
	for _, p := range s.programs {
		p.portClosed = false
		switch {
		case !p.isRunning():
		case p.job:
			s.exit(p)
		case p.flawOf() == "":
			p.killDelay = 0
			s.setUnwell(p, false)
		}
	}
	for _, h := range s.hosts {
		if s.drained[h] {
			s.setDrained(h, false)
		}
	}
	if s.file.flaw != "" {
		s.writeFile("")
	}
	if s.secret.flaw != "" {
		s.setSecret("")
	}
	flaws := s.changes[s.release.web].flaw + s.changes[s.release.mailer].flaw + s.changes[s.release.migration].flaw
	if _, active := s.activeRollout(); flaws != "" && (active || s.mayGiveUp || s.hasLeftWorkerBehind()) {
		s.update("", false)
	}
}

// hasLeftWorkerBehind reports whether an update went on without a worker that was failing before it. That worker keeps the new
// revision, even if it has a flaw.
func (s *scene) hasLeftWorkerBehind() bool {
	return slices.ContainsFunc(s.report.Events, func(e Event) bool { return strings.HasPrefix(e.Text, "the update goes on without") })
}

// resumeIfHalted resumes a halted update, ends the mix that a rollback has left, and starts a tree that was allowed to give up.
func (s *scene) resumeIfHalted() {
	isMixed := false
	s.machine.View(func(v fsm.View) { isMixed = len(v.Tree("shop").KeptWorkers()) > 0 })
	if _, isActive := s.activeRollout(); isMixed && !isActive {
		s.update("", false)
	}
	if r, _ := s.activeRollout(); r.Phase == tree.RolloutHalted {
		s.submit("resume the update", verbCommand(fsm.Verb{Verb: "rollout-resume", Path: "shop"}), s.liftLimitsOfGoodChanges)
	}
	if s.mayGiveUp {
		s.submit("start shop", verbCommand(fsm.Verb{Verb: "start", Path: "shop"}), nil)
	}
}

func (s *scene) liftLimitsOfGoodChanges() {
	for _, c := range s.changes { // order-free: each by itself
		if c.flaw == "" {
			c.limit = noLimit
		}
	}
}

// activeRollout returns the update that is under way, as an operator would see it.
func (s *scene) activeRollout() (r tree.RolloutStatus, active bool) {
	s.machine.View(func(v fsm.View) { r, active = v.Tree("shop").Rollout() })
	return r, active && r.Phase != tree.RolloutReverted
}

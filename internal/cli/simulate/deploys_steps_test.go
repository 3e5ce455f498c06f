package simulate

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/view"
)

// This file has the steps of TestDeploys. A step is written as NAME or NAME=ARGUMENT, and is valid at any time, so any
// part of a history is a history too. The lists repeat a step to make it more likely.

var (
	editSteps = strings.Fields(`code=ok code=ok code=slow code=fails code=hangs setting db=ok db=hangs
		migration=ok migration=ok migration=slow migration=slow migration=slow migration=fails migration=hangs
		uploads=none uploads=web uploads=web uploads=both uploads=all replicas=none replicas=1 replicas=2
		order=none order=start_first order=stop_first url=shop url=store url=none name=migrate name=upgrade
		side=ok side=fails checkout=1 checkout=2 correct correct correct`)
	operationSteps = strings.Fields(`rollback rollback rollback secret=ok secret=ok secret=wrong scale=1 scale=3
		advice snapshot drain=web drain=db drain=migration lose=web lose=db lose=migration
		cut=migration cut=migration cut=db isolate=migration`)
	waitSteps = strings.Fields(`settle settle settle settle wait=0s wait=1s wait=4s wait=7s wait=20s`)
)

// drawSteps returns the history of a seed.
func drawSteps(seed uint64) (steps []string) {
	r := rand.New(rand.NewPCG(seed, 0))
	if r.IntN(5) == 0 { // a first deploy that does not finish, although its site serves
		steps = append(steps, "url=none", "side=fails")
	}
	for round := range 2 + r.IntN(5) {
		if round > 0 && r.IntN(5) < 2 {
			steps = append(steps, oneOf(r, operationSteps...))
		} else {
			for range 1 + r.IntN(3) {
				steps = append(steps, oneOf(r, editSteps...))
			}
			steps = append(steps, "apply")
			if r.IntN(8) == 0 { // an outage during the migration of this deploy
				steps = append(steps, oneOf(r, "wait=1s", "wait=4s"), oneOf(r, "cut", "isolate", "lose")+"=migration")
			}
		}
		steps = append(steps, oneOf(r, waitSteps...))
	}
	return steps
}

// editCheckout carries out a step that only changes the working copy. It returns false for any other step.
func (h *history) editCheckout(name, argument string) bool {
	c := &h.checkout
	h.builds++
	builds := map[string]*build{"code": &c.code, "migration": &c.migration, "db": &c.db, "side": &c.side}
	choices := map[string]*string{
		"uploads": &c.uploads, "replicas": &c.replicas, "order": &c.order, "url": &c.url, "name": &c.name,
	}
	switch {
	case builds[name] != nil:
		*builds[name] = build{h.builds, argument}
		c.hasSide = c.hasSide || name == "side"
	case choices[name] != nil:
		*choices[name] = argument
	case name == "setting":
		c.setting++
	case name == "checkout":
		if i := len(h.commits) - 1 - h.parseNumber(argument); i >= 0 {
			*c = h.commits[i]
		}
	case name == "correct":
		for _, b := range builds { // order-free: each by itself
			if isBroken(b.behavior) {
				*b = build{h.builds, "ok"}
			}
		}
	default:
		return false
	}
	return true
}

func isBroken(behavior string) bool { return behavior == "fails" || behavior == "hangs" }

func (h *history) parseNumber(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		h.t.Fatalf("cannot read a step: %v", err)
	}
	return n
}

func (h *history) takeStep(step string) {
	h.addNote("> " + step)
	name, argument, _ := strings.Cut(step, "=")
	if h.editCheckout(name, argument) || name != "apply" && len(h.commits) == 0 {
		return
	}
	switch name {
	case "apply":
		h.applyCheckout()
	case "wait":
		h.runFor(time.Duration(h.parseNumber(strings.TrimSuffix(argument, "s"))) * time.Second)
	case "settle":
		if h.waitForDeploy() {
			h.judgeRepeatedApply()
		}
	case "rollback":
		h.submit(verbCommand(fsm.Verb{Verb: "rollout-revert", Path: "shop"}))
	case "secret":
		h.setSecret(argument)
	case "scale":
		h.submit(fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: webPath, Size: h.parseNumber(argument)}})
	case "advice":
		h.followAdvice()
	case "snapshot":
		h.reloadState()
	case "drain", "lose", "cut", "isolate":
		h.takeNodeAway(name, argument)
	default:
		h.t.Fatalf("there is no step %q", step)
	}
}

func (h *history) applyCheckout() {
	cmd := newApplyCommand(h.buildTree(h.checkout), "ann")
	cmd.Compose = true
	h.recordIfSiteHasServed()
	h.commits = append(h.commits, h.checkout)
	if !h.submit(cmd) && len(h.commits) == 1 {
		h.t.Fatalf("the first deploy is refused:\n%s", h.tellStory())
	}
}

// setSecret gives the secret a new value. A migration fails with a value whose quality is "wrong".
func (h *history) setSecret(quality string) {
	h.hasWrongSecret = quality == "wrong"
	value := []byte(strconv.Itoa(h.builds))
	h.submit(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: value}})
}

// reloadState replaces the state by its own snapshot, which must change nothing.
func (h *history) reloadState() {
	snapshot, err := h.machine.Snapshot()
	if err == nil {
		err = h.machine.Restore(snapshot)
	}
	if err != nil {
		h.t.Fatalf("cannot reload the state: %v\n%s", err, h.tellStory())
	}
}

// takeNodeAway drains the node of a service, or cuts its power ("lose") or its network, for a while. With "isolate", the
// network stays down for longer than the deadline of a deploy. One node at a time is away.
func (h *history) takeNodeAway(how, role string) {
	const returnTime = 15 * time.Second
	awayFor := 25 * time.Second
	if how == "isolate" {
		awayFor += projectDeadline
	}
	p := h.findService(role)
	if p == nil || h.now < max(h.drainedUntil, h.lostUntil) {
		return
	}
	switch how {
	case "drain":
		h.drainedUntil = h.now + awayFor + returnTime
		if m := h.findService("migration"); m != nil && m.host == p.host && m.hasVolume {
			m.mayBeStopped = true
		}
		h.drainNode(-1, p.host.id, awayFor)
	case "lose":
		h.lostUntil = h.now + awayFor + returnTime
		h.cutPower(p.host, awayFor)
	default:
		h.lostUntil = h.now + awayFor + returnTime
		h.partitionNetwork(-1, spec.Fault{Partition: []string{p.host.id}, For: awayFor})
	}
}

// followAdvice carries out the first action that the list of problems offers for the update.
func (h *history) followAdvice() {
	machine, now, reports := (&Live{w: h.world}).State()
	var listed []view.Problem
	machine.View(func(v fsm.View) { listed = problems.List(v, reports, now) })
	rollout, _ := h.readTree().Rollout()
	for _, problem := range listed {
		i := slices.IndexFunc(problem.Remedies, func(r view.Remedy) bool { return r.Action != "" })
		isHeldUp := problem.Kind == view.UpdateHalted || problem.Kind == view.Updating && rollout.Migration != ""
		if !isHeldUp || i < 0 {
			continue
		}
		remedy := problem.Remedies[i]
		h.addNote("> " + remedy.Command)
		for _, p := range h.services {
			p.mayBeStopped = p.mayBeStopped || p.path == remedy.Target
		}
		h.powerOffDisconnected()
		h.submit(verbCommand(fsm.Verb{Verb: remedy.Action, Path: remedy.Target}))
	}
}

// powerOffDisconnected does what the advice asks for before the run of a migration on a lost node is ended.
func (h *history) powerOffDisconnected() {
	for _, on := range h.hosts {
		if on.hasPower() && len(h.partitions) > 0 && h.partitions[0][on.id] {
			h.cutPower(on, time.Second)
		}
	}
}

func (h *history) cutPower(of *host, d time.Duration) {
	for _, p := range h.services {
		p.mayBeStopped = p.mayBeStopped || p.host == of
	}
	h.powerOff(-1, of, d)
}

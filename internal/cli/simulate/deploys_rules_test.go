package simulate

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file has the rules of TestDeploys. They look at processes and routes, and at what status would print.

type deployRule string

const (
	ruleNoPause        deployRule = "a site that starts first does not pause"
	ruleShortPause     deployRule = "a site that stops first pauses only for its restart or move"
	ruleUninterrupted  deployRule = "no deploy, rollback or outage stops a migration or its database"
	ruleOneMigration   deployRule = "two migrations never run at once"
	ruleMigrationFirst deployRule = "a version starts after its migration has succeeded"
	ruleNoOldMigration deployRule = "a rollback does not repeat a migration on a newer schema"
	ruleRecovery       deployRule = "the advice and a corrected commit bring the site back"
	ruleRepeatedApply  deployRule = "repeating a successful apply restarts nothing"
	ruleRollback       deployRule = "an update that crashes a site that has served is rolled back"
)

var deployRules = []deployRule{
	ruleNoPause, ruleShortPause, ruleUninterrupted, ruleOneMigration, ruleMigrationFirst, ruleNoOldMigration,
	ruleRecovery, ruleRepeatedApply, ruleRollback,
}

// longestPause is enough for a move and a slow start, and half as long as a slow migration.
const longestPause = 15 * time.Second

// judgeRule counts that a rule has applied, and records the first rule that does not hold.
func (h *history) judgeRule(rule deployRule, holds bool) {
	h.judged[rule]++
	if !holds && h.broken == "" {
		h.broken = rule
		h.addNote("BROKEN: " + string(rule))
	}
}

func (h *history) findService(role string) *service {
	for _, p := range h.services {
		if p.role == role && p.isRunning() {
			return p
		}
	}
	return nil
}

// readTree returns the tree shop, or nil before its first deploy.
func (w *world) readTree() (t *core.Tree) {
	w.machine.View(func(v fsm.View) { t = v.Tree("shop") })
	return t
}

// judgeStart is called for each new process.
func (h *history) judgeStart(p *service) {
	h.addNote(fmt.Sprintf("%s runs version %d (%s) for schema %d", p.path, p.version, p.behavior, p.schema))
	h.startsAndExits++
	switch p.role {
	case "migration":
		h.judgeRule(ruleOneMigration, h.findService("migration") == nil)
		if t := h.readTree(); t.Origin().Rollback && hasSchema(t.Spec(), p.schema) {
			h.judgeRule(ruleNoOldMigration, !h.succeeded[p.describeProgram()] || h.schema == p.schema)
		}
		h.schema = p.schema
	case "web", "worker":
		h.judgeRule(ruleMigrationFirst, h.migrated[p.schema] || len(h.migrated) > 0 && h.wasRestored(p.schema))
	}
}

// wasRestored reports whether a rollback has returned to a revision with this schema. That revision then runs on the
// schema that it finds.
func (h *history) wasRestored(schema int) bool {
	t := h.readTree()
	revisions := append(slices.Clone(t.Versions()), core.Version{Spec: t.Spec(), Origin: t.Origin()})
	return slices.ContainsFunc(revisions, func(v core.Version) bool {
		return v.Origin.Rollback && hasSchema(v.Spec, schema)
	})
}

func hasSchema(spec tree.Spec, schema int) bool {
	return slices.ContainsFunc(spec.Children, func(c tree.ChildSpec) bool {
		return c.Program.Env["SCHEMA"] == strconv.Itoa(schema)
	})
}

// judgeChanges is called after anything that may have ended a process or changed a route.
func (h *history) judgeChanges() {
	h.countRollback()
	hasWebExited, hasBrokenWeb := false, false
	for _, p := range h.services {
		hasBrokenWeb = hasBrokenWeb || p.role == "web" && isBroken(p.behavior)
		if !p.isRunning() {
			hasWebExited = hasWebExited || p.role == "web"
			h.judgeExit(p)
		}
	}
	h.services = slices.DeleteFunc(h.services, func(p *service) bool { return !p.isRunning() })
	if hasBrokenWeb || h.now < h.lostUntil {
		h.mustServe, h.pausedAt = false, 0
	} else {
		h.judgeSite(hasWebExited)
	}
}

// countRollback counts each rollback past a migration as a test of ruleNoOldMigration, which judgeStart enforces.
func (h *history) countRollback() {
	t := h.readTree()
	if t != nil && t.Origin().Rollback && t.Version() != h.judgedRollback && !hasSchema(t.Spec(), h.schema) {
		h.judgedRollback = t.Version()
		h.judged[ruleNoOldMigration]++
	}
}

func (h *history) judgeExit(p *service) {
	h.startsAndExits++
	// A node ends a back-off by itself, so the leader may decide on a stop before it learns of the retry.
	wasInBackoff := func(m *service) bool { return m.retriedAt > max(0, h.now-p.killDelay-2*h.delays.Trip) }
	switch {
	case p.mayBeStopped || h.now < h.drainedUntil:
	case p.role == "web" && p.hasExitedByItself && p.behavior == "fails" && p.version == h.codeOnTrial:
		h.judgeRollback()
	case p.role == "migration":
		h.judgeRule(ruleUninterrupted, p.hasExitedByItself || wasInBackoff(p))
	case p.role == "db":
		m := h.findService("migration")
		h.judgeRule(ruleUninterrupted, m == nil || m.mayBeStopped || wasInBackoff(m))
	}
}

// recordIfSiteHasServed is called before each apply, and sets codeOnTrial.
func (h *history) recordIfSiteHasServed() {
	h.codeOnTrial = 0
	if !h.isSiteServed() || h.findService("migration") != nil || h.readTree().RollbackSpec() != nil {
		return
	}
	hasCrashed := slices.ContainsFunc(h.commits, func(c commit) bool { return isBroken(c.code.behavior) })
	isInDoubt := func(p *service) bool {
		mayBeBetweenCrashes := hasCrashed && h.now < p.startedAt+slowStartTime+tree.DefaultMinReady
		return p.role == "web" && (isBroken(p.behavior) || !h.migrated[p.schema] || mayBeBetweenCrashes)
	}
	if !slices.ContainsFunc(h.services, isInDoubt) {
		h.codeOnTrial = h.checkout.code.number
	}
}

// judgeRollback is called when the build in codeOnTrial has crashed. It looks at the update once the leader knows of that.
func (h *history) judgeRollback() {
	h.codeOnTrial = 0
	crashedAt := h.now
	h.scheduleAfter(10*h.delays.Trip, func() {
		if max(h.submittedAt, h.lostUntil) < crashedAt {
			h.judgeRule(ruleRollback, h.readTree().Origin().Rollback)
		}
	})
}

// judgeSite is called while the nodes and the versions of the site are healthy.
func (h *history) judgeSite(hasWebExited bool) {
	serves := h.isSiteServed()
	switch {
	case !h.mustServe:
		h.mustServe = serves
	case !serves && h.isBrokenWebDue():
		h.mustServe, h.pausedAt = false, 0
	case h.pausedAt != 0:
		isShort := h.now-max(h.pausedAt, h.submittedAt) <= longestPause
		if serves || !isShort {
			h.judgeRule(ruleShortPause, isShort)
			h.pausedAt = 0
		}
	case serves && !hasWebExited:
	case !slices.ContainsFunc(h.commits, h.mayStopFirst):
		h.judgeRule(ruleNoPause, serves)
	case !serves:
		h.pausedAt = h.now
	}
}

// isBrokenWebDue reports whether a node has the order to run a broken version of the site.
func (h *history) isBrokenWebDue() bool {
	for _, on := range h.hosts {
		for _, o := range on.orders { // order-free: any
			if o.Program.Env["ROLE"] == "web" && isBroken(o.Program.Env["BEHAVIOR"]) {
				return true
			}
		}
	}
	return false
}

// mayStopFirst reports whether the manual lets the site of a commit pause.
func (h *history) mayStopFirst(c commit) bool {
	return c.isSingle() || c.order == "stop_first" || c.uploads != "none" && h.now < h.drainedUntil
}

// isSiteServed reports whether the port of the site leads to a process that is up.
func (h *history) isSiteServed() bool {
	t := h.readTree()
	if t == nil {
		return false
	}
	backends, _ := t.Backends(webPath)
	return slices.ContainsFunc(h.services, func(p *service) bool {
		return p.isUp && slices.Contains(backends, tree.Backend{Path: p.path, Node: p.host.id})
	})
}

// judgeRepeatedApply is called when the last commit has been deployed.
func (h *history) judgeRepeatedApply() {
	isRebalancing := false // which moves replicas whether or not anything is applied
	h.machine.View(func(v fsm.View) { isRebalancing = len(decide.ListRebalances(v, "")) > 0 })
	if isRebalancing || h.checkout != h.commits[len(h.commits)-1] || h.now < max(h.drainedUntil, h.lostUntil) {
		return
	}
	before := h.startsAndExits
	h.applyCheckout()
	h.commits = h.commits[:len(h.commits)-1]
	h.runFor(2 * time.Second)
	h.judgeRule(ruleRepeatedApply, h.startsAndExits == before)
}

// judgeRecovery deploys a corrected commit. If that fails, it follows the advice, and deploys the commit once more.
func (h *history) judgeRecovery() {
	h.runFor(max(0, h.drainedUntil-h.now, h.lostUntil-h.now))
	if h.hasWrongSecret {
		h.takeStep("secret=ok")
	}
	h.takeStep("correct")
	h.takeStep("apply")
	isDeployed := h.waitForDeploy()
	if !isDeployed {
		h.takeStep("advice")
		h.takeStep("wait=4s")
		h.takeStep("apply")
		isDeployed = h.waitForDeploy()
	}
	isOutdated := func(p *service) bool {
		return p.role == "web" && (p.version != h.checkout.code.number || p.schema != h.checkout.migration.number)
	}
	h.judgeRule(ruleRecovery, isDeployed && h.isSiteServed() && !slices.ContainsFunc(h.services, isOutdated))
}

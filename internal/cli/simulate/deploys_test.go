package simulate

import (
	"container/heap"
	"fmt"
	"math"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/tree"
)

// TestDeploys plays seeded histories of what a team does to a Compose project, and judges them by deployRules. The
// conversion, the state machine, the leader's decisions and the list of problems are real.
//
// SELFWARE_HISTORIES sets the number of histories, and SELFWARE_LEVEL the level of the cluster. SELFWARE_STEPS replaces
// the search by one history, and prints all that happens in it.
func TestDeploys(t *testing.T) {
	const shortCount, usualCount, maxFailures = 300, 2000, 30
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // the heap is tiny, so it would be collected all the time
	s := newDeploySearch(t, readNumber(t, "SELFWARE_LEVEL", fsm.MaxLevel))
	if steps := strings.Fields(os.Getenv("SELFWARE_STEPS")); len(steps) > 0 {
		s.tellsDecisions = true
		t.Log(s.expectToPass(steps).tellStory())
		return
	}
	count := usualCount
	if testing.Short() {
		count = shortCount
	}
	count = readNumber(t, "SELFWARE_HISTORIES", count)
	first, failures := seed.For(t), 0
	for n := first; n < first+uint64(count) && failures < maxFailures; n++ {
		if rule := s.playHistory(drawSteps(n)).broken; rule != "" {
			failures++
			steps := shrinkSteps(drawSteps(n), func(steps []string) bool { return s.playHistory(steps).broken == rule })
			t.Errorf("SELFWARE_SEED=%d breaks the rule %q: SELFWARE_STEPS='%s'", n, rule, strings.Join(steps, " "))
		}
	}
	for _, rule := range deployRules {
		t.Logf("judged %d times: %s", s.judged[rule], rule)
		if s.judged[rule] == 0 {
			t.Errorf("no history has tested that %s", rule)
		}
	}
}

// expectOnlyLevelToBreak plays a history for each fault that the search has found at a released level. That level must
// keep these faults, so they also show that the rules can fail.
func expectOnlyLevelToBreak(t *testing.T, level int, faults map[string]deployRule) {
	released, current := newDeploySearch(t, level), newDeploySearch(t, fsm.MaxLevel)
	for steps, rule := range faults {
		if broken := released.playHistory(strings.Fields(steps)).broken; broken != rule {
			t.Errorf("at level %d, %q breaks the rule %q, want %q", level, steps, broken, rule)
		}
		current.expectToPass(strings.Fields(steps))
	}
}

func TestDeploysThatLevel5Breaks(t *testing.T) {
	expectOnlyLevelToBreak(t, 5, map[string]deployRule{
		"migration=hangs apply settle":                                           ruleRecovery,
		"apply settle migration=slow uploads=web":                                ruleShortPause,
		"uploads=web apply settle migration=slow order=start_first":              ruleShortPause,
		"uploads=web apply settle setting apply migration=slow":                  ruleShortPause,
		"apply settle replicas=2 apply code=ok replicas=1":                       ruleNoPause,
		"apply settle migration=hangs apply":                                     ruleNoOldMigration,
		"apply settle secret=wrong migration=ok apply settle":                    ruleNoOldMigration,
		"db=hangs apply migration=slow correct apply wait=7s rollback settle":    ruleUninterrupted,
		"apply settle migration=hangs name=upgrade apply checkout=1 code=ok":     ruleNoOldMigration,
		"uploads=web apply settle replicas=1 apply migration=slow apply scale=3": ruleShortPause,
		"apply migration=ok uploads=all apply wait=7s replicas=2":                ruleMigrationFirst,
		"uploads=web apply settle uploads=both migration=hangs apply scale=3":    ruleMigrationFirst,
		"apply migration=ok apply wait=7s rollback":                              ruleNoPause,
		"migration=slow apply wait=4s cut=migration":                             ruleOneMigration,
	})
}

func TestDeploysThatLevel6Breaks(t *testing.T) {
	const losesExtraInstance = "url=none side=fails apply wait=7s migration=ok order=start_first apply settle " +
		"uploads=both apply wait=7s lose=db"
	expectOnlyLevelToBreak(t, 6, map[string]deployRule{
		"url=none side=fails apply settle code=fails apply settle": ruleRollback,
		losesExtraInstance: ruleNoPause,
	})
}

func TestSiteStartsFirstAfterAnOutageDuringItsMigration(t *testing.T) {
	const steps = "apply settle migration=ok apply wait=4s migration=slow order=start_first uploads=all apply wait=4s lose=migration"
	newDeploySearch(t, fsm.MaxLevel).expectToPass(strings.Fields(steps))
}

func readNumber(t *testing.T, variable string, usual int) int {
	text := os.Getenv(variable)
	if text == "" {
		return usual
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s is %q: set it to a number above 0", variable, text)
	}
	return n
}

// deploySearch is what all histories share.
type deploySearch struct {
	converter
	level  int
	judged map[deployRule]int
	// tellsDecisions adds the decisions of the cluster to the story, which takes time.
	tellsDecisions bool
}

func newDeploySearch(t *testing.T, level int) *deploySearch {
	c := converter{t: t, dir: t.TempDir(), trees: make(map[layout]tree.Spec)}
	return &deploySearch{converter: c, level: level, judged: make(map[deployRule]int)}
}

func (s *deploySearch) expectToPass(steps []string) *history {
	h := s.playHistory(steps)
	if h.broken != "" {
		s.t.Errorf("SELFWARE_STEPS='%s' breaks the rule %q", strings.Join(steps, " "), h.broken)
	}
	return h
}

// shrinkSteps leaves out steps for as long as the rest still fails.
func shrinkSteps(steps []string, fails func([]string) bool) []string {
	for i := range slices.Backward(steps) {
		if fewer := slices.Delete(slices.Clone(steps), i, i+1); fails(fewer) {
			return shrinkSteps(fewer, fails)
		}
	}
	return steps
}

// history is a simulated cluster with the project and its team. It depends only on its steps.
type history struct {
	*world
	*deploySearch

	// What the team has done.
	checkout                             commit
	commits                              []commit // those that were applied
	builds                               int
	hasWrongSecret                       bool
	submittedAt, drainedUntil, lostUntil time.Duration

	// What the programs have done.
	services       []*service
	migrated       map[int]bool    // the schemas whose migration has succeeded
	schema         int             // of the last migration that has begun
	succeeded      map[string]bool // by describeProgram
	startsAndExits int

	// What the rules remember.
	mustServe      bool // the site has served since the last fault
	judgedRollback int  // the revision
	codeOnTrial    int  // the build of the site that must be rolled back if it fails, or 0
	pausedAt       time.Duration
	broken         deployRule
}

// playHistory takes the steps, and then corrects the project. It ends early if a rule is broken.
func (s *deploySearch) playHistory(steps []string) *history {
	h := &history{world: newWorld(Config{Nodes: 3, Typical: true}), deploySearch: s}
	h.migrated, h.succeeded = make(map[int]bool), make(map[string]bool)
	h.checkout.layout = layout{uploads: "none", replicas: "none", order: "none", url: "shop", name: "migrate"}
	h.machine, h.runProgram = fsm.NewAt(s.level), h.runService
	h.times.Tick = time.Second // most ticks find nothing to do
	if !s.tellsDecisions {
		h.lastReported.index = math.MaxUint64
	}
	if err := h.bootstrapCluster(); err != nil {
		s.t.Fatal(err)
	}
	h.setSecret("ok")
	for _, step := range append([]string{"code=ok", "migration=ok", "db=ok"}, steps...) {
		if h.broken == "" {
			h.takeStep(step)
		}
	}
	if h.broken == "" {
		h.judgeRecovery()
	}
	return h
}

// runFor simulates for a time, and judges each change.
func (h *history) runFor(d time.Duration) {
	end := h.now + d
	for len(h.agenda) > 0 && h.agenda[0].at <= end {
		next := heap.Pop(&h.agenda).(action)
		h.now = next.at
		next.do()
		if h.clientsStale || h.pausedAt != 0 {
			h.clientsStale = false
			h.judgeChanges()
		}
	}
	h.now = end
}

// submit lets the leader commit a command of the team, and reports whether it was accepted.
func (h *history) submit(cmd fsm.Command) bool {
	if h.lead == nil {
		h.runFor(h.delays.Election)
	}
	h.submittedAt = h.now
	return h.submitAndRun(cmd, func(end time.Duration) { h.runFor(end - h.now) })
}

// submitAndRun gives the leader a command, simulates with runUntil until it is committed, and reports whether it was accepted.
func (w *world) submitAndRun(cmd fsm.Command, runUntil func(time.Duration)) (isAccepted bool) {
	cmd.By = "ann"
	onRefused := func(err error) {
		isAccepted = false
		w.addNote(err.Error())
	}
	onApplied := func() { isAccepted = true }
	w.lead.waiting = append(w.lead.waiting, proposal{cmd: cmd, onApplied: onApplied, onRefused: onRefused})
	w.lead.proposeNext()
	runUntil(w.now + 2*w.delays.Trip) // another entry may be in flight
	return isAccepted
}

// waitForDeploy waits as apply --wait does, and reports whether the last commit has been deployed.
func (h *history) waitForDeploy() bool {
	const stableFor = 2 * time.Second
	for end, wasUp := h.now+4*projectDeadline, false; h.now < end && h.broken == ""; {
		before := h.startsAndExits
		h.runFor(stableFor)
		r, hasRollout := h.readTree().Rollout()
		isUp := !hasRollout && h.isTreeUp()
		switch {
		case r.Phase == tree.RolloutHalted && (r.Next == 0 || r.Migration != ""), r.Phase == tree.RolloutReverted:
			return false
		case wasUp && isUp && h.startsAndExits == before:
			return fsm.Tag(h.readTree().Spec()) == fsm.Tag(*h.buildTree(h.commits[len(h.commits)-1]))
		}
		wasUp = isUp
	}
	return false
}

func (h *history) isTreeUp() bool {
	return h.readTree().Status() == tree.TreeRunning && h.findService("migration") == nil
}

func (w *world) addNote(text string) { w.addEvent(Event{Kind: KindFault, Text: text}) }

func (w *world) tellStory() string {
	var story strings.Builder
	for _, e := range w.report.Events {
		fmt.Fprintf(&story, "\n%8.3f %s", e.At.Seconds(), e.Text)
	}
	return story.String()
}

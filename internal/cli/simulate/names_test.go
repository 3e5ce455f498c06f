package simulate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// The rules of TestNames (P37).
const (
	ruleNamesKept    = "a pool has exactly the names that were accepted"
	ruleNameOnce     = "no exclusive name runs twice"
	ruleNamesRun     = "each name that works runs the current revision, and no removed name runs"
	ruleBadRevision  = "a bad revision reaches at most parallel instances"
	ruleSignUpsEnd   = "an update ends although names keep arriving"
	ruleBrokenTenant = "a broken instance undoes no update"
	ruleWaves        = "a large pool is updated in waves of at most a quarter"
)

const (
	tenantsPath     = "saas/tenants"
	tenantsParallel = 2
	tenantsTimes    = "min_ready: 2s, deadline: 1m"
	// anchorName is never removed or broken, so each revision has an instance that can try it.
	anchorName = "keep"
)

var nameSteps = strings.Fields(`add=a add=b add=c add=d add=a,b,c,d,e remove=a remove=b remove=c,d remove=a,b,c,d,e
	break=a break=c fix=a deploy=ok deploy=ok deploy=bad deploy=bad sign-ups waves waves rollback max=1 max=1000 snapshot
	lose=n1 lose=n2 cut=n1 cut=n3 drain=n2 wait=0s wait=1s wait=3s wait=3s wait=10s settle`)

// TestNames plays seeded histories of a service with one exclusive process for each customer. SELFWARE_HISTORIES and
// SELFWARE_STEPS are as for TestDeploys.
func TestNames(t *testing.T) {
	judged := make(map[string]int)
	if steps := strings.Fields(os.Getenv("SELFWARE_STEPS")); len(steps) > 0 {
		s := playNames(t, judged, steps)
		if t.Log(s.tellStory()); s.broken != "" {
			t.Errorf("the steps break the rule %q", s.broken)
		}
		return
	}
	count := 500
	if testing.Short() {
		count = 100
	}
	first := seed.For(t)
	for n := first; n < first+uint64(readNumber(t, "SELFWARE_HISTORIES", count)); n++ {
		r, steps := rand.New(rand.NewPCG(n, 0)), []string{"add=a,b,c,d,e"}
		for range 4 + r.IntN(10) {
			steps = append(steps, oneOf(r, nameSteps...))
		}
		if rule := playNames(t, judged, steps).broken; rule != "" {
			steps = shrinkSteps(steps, func(steps []string) bool { return playNames(t, judged, steps).broken == rule })
			t.Fatalf("SELFWARE_SEED=%d breaks the rule %q: SELFWARE_STEPS='%s'", n, rule, strings.Join(steps, " "))
		}
	}
	for _, rule := range []string{ruleNamesKept, ruleNameOnce, ruleNamesRun, ruleBadRevision, ruleSignUpsEnd, ruleBrokenTenant, ruleWaves} {
		if judged[rule] == 0 {
			t.Errorf("no history has tested that %s", rule)
		}
	}
}

func TestDeployToManyCustomersTakesMinutes(t *testing.T) {
	for customers, limit := range map[int]time.Duration{100: 2 * time.Minute, 1000: 4 * time.Minute} {
		s := playNames(t, make(map[string]int), nil)
		s.runProgram, s.update = runHealthyProgram, ""
		s.changeNames(listCustomers(customers-1), nil)
		s.runFor(time.Minute)
		began := s.now
		s.deploy("ok")
		for s.isRolling() && s.now < began+limit {
			s.runFor(time.Second)
		}
		if t.Logf("%d customers: %v", customers, s.now-began); s.isRolling() || s.currentVersion() != s.version {
			t.Errorf("the deploy to %d customers has not succeeded after %v", customers, limit)
		}
	}
}

// saas is a simulated cluster with a named pool. It depends only on its steps.
type saas struct {
	*world
	t      *testing.T
	judged map[string]int
	broken string // the first rule that was broken

	names, brokenNames map[string]bool
	version, max       string // of the last file
	update             string // the keys of that map in the file
	builds, signUps    int
	versions           map[*process]string
	awayUntil          time.Duration
}

func playNames(t *testing.T, judged map[string]int, steps []string) *saas {
	s := &saas{
		world: newWorld(Config{Nodes: 3, Typical: true}), t: t, judged: judged, version: "ok-0", max: "1000",
		update: fmt.Sprintf("parallel: %d, %s", tenantsParallel, tenantsTimes),
		names:  make(map[string]bool), brokenNames: make(map[string]bool), versions: make(map[*process]string),
	}
	s.runProgram, s.times.Tick = s.runTenant, time.Second
	if err := s.bootstrapCluster(); err != nil {
		t.Fatal(err)
	}
	for _, step := range slices.Concat([]string{"max=1000", "add=" + anchorName, "settle"}, steps, []string{"settle"}) {
		if s.broken == "" {
			s.takeStep(step)
			s.judgeNames()
		}
	}
	return s
}

func (s *saas) judge(rule string, holds bool) {
	s.judged[rule]++
	if !holds && s.broken == "" {
		s.broken = rule
		s.addNote("! " + rule)
	}
}

func (s *saas) runFor(d time.Duration) { s.runUntil(s.now + d) }

func (s *saas) takeStep(step string) {
	s.addNote("> " + step)
	switch name, argument, _ := strings.Cut(step, "="); name {
	case "add":
		s.changeNames(strings.Split(argument, ","), nil)
	case "remove":
		s.changeNames(nil, strings.Split(argument, ","))
	case "break", "fix":
		s.setBroken(argument, name == "break")
	case "deploy":
		s.deploy(argument)
	case "max":
		s.max = argument
		s.applyFile()
	case "sign-ups":
		s.deployBesideSignUps()
	case "waves":
		s.beginWaves()
	case "rollback":
		s.submit(verbCommand(fsm.Verb{Verb: "rollout-revert", Path: "saas"}))
	case "snapshot":
		s.reloadState()
	case "lose", "cut", "drain":
		s.takeNodeAway(name, argument)
	case "wait":
		d, _ := time.ParseDuration(argument)
		s.runFor(d)
	case "settle":
		s.settle()
	default:
		s.t.Fatalf("there is no step %q", step)
	}
}

// submit gives the leader a command, and reports whether it was accepted.
func (s *saas) submit(cmd fsm.Command) bool {
	for s.lead == nil {
		s.runFor(s.delays.Election)
	}
	return s.submitAndRun(cmd, s.runUntil)
}

func (s *saas) changeNames(add, remove []string) {
	if !s.submit(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: tenantsPath, Add: add, Remove: remove}}) {
		return
	}
	for _, name := range add {
		s.names[name] = true
	}
	for _, name := range remove {
		delete(s.names, name)
	}
}

func (s *saas) deploy(quality string) {
	s.builds++
	s.version = fmt.Sprint(quality, "-", s.builds)
	s.applyFile()
}

func (s *saas) applyFile() {
	const file = `{name: saas, update: {%s},
  children: [{id: tenants, pool: {named: true, max: %s, template: {run: [tenant, %s], exclusive: true}}}]}`
	parsed, err := spec.Parse("saas.yaml", fmt.Appendf(nil, file, s.update, s.max, s.version))
	if err != nil {
		s.t.Fatal(err)
	}
	s.submit(newApplyCommand(&parsed, "ann"))
}

// setBroken makes a customer's process fail with every revision, or ends that. It happens between updates, because nobody can
// tell a customer that breaks during its trial from a bad revision.
func (s *saas) setBroken(name string, isBroken bool) {
	s.settle()
	s.brokenNames[name] = isBroken
	for _, on := range s.hosts {
		if p := on.procs[tenantsPath+"/"+name]; p != nil && isBroken {
			on.failTenant(p)
		}
	}
	s.runFor(10 * time.Second)
}

// deployBesideSignUps adds names faster than a good update takes its turns.
func (s *saas) deployBesideSignUps() {
	s.settle()
	s.max = "1000"
	s.deploy("ok")
	var added []string
	for len(added) < 60 && s.isRolling() {
		s.signUps++
		added = append(added, fmt.Sprint("new-", s.signUps))
		s.changeNames(added[len(added)-1:], nil)
		s.runFor(500 * time.Millisecond)
	}
	s.judge(ruleSignUpsEnd, !s.isRolling())
	if slices.ContainsFunc(slices.Collect(maps.Keys(s.names)), func(name string) bool { return s.brokenNames[name] }) {
		s.judge(ruleBrokenTenant, s.currentVersion() == s.version)
	}
	s.changeNames(nil, added)
}

// beginWaves enlarges the pool, takes parallel out of the file, and deploys until a wave is on trial.
func (s *saas) beginWaves() {
	s.settle()
	s.max, s.update = "1000", tenantsTimes
	s.applyFile()
	s.changeNames(listCustomers(16), nil)
	s.settle()
	s.deploy("ok")
	for s.isRolling() && s.countOnTrial() <= tenantsParallel {
		s.runFor(time.Second)
	}
	s.judge(ruleWaves, s.isRolling() && s.countOnTrial() <= len(s.names)/4)
}

func listCustomers(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("customer-", i))
	}
	return names
}

func (s *saas) countOnTrial() (count int) {
	s.machine.View(func(v fsm.View) {
		r, _ := v.Tree("saas").Rollout()
		count = len(r.Trying)
	})
	return count
}

func (s *saas) takeNodeAway(how, node string) {
	const awayFor = 25 * time.Second
	if s.now < s.awayUntil {
		return
	}
	s.awayUntil = s.now + awayFor + 15*time.Second
	switch how {
	case "drain":
		s.drainNode(-1, node, awayFor)
	case "lose":
		s.powerOff(-1, s.hostByName(node), awayFor)
	default:
		s.partitionNetwork(-1, spec.Fault{Partition: []string{node}, For: awayFor})
	}
}

func (s *saas) reloadState() {
	snapshot, err := s.machine.Snapshot()
	if err == nil {
		err = s.machine.Restore(snapshot)
	}
	if err != nil {
		s.t.Fatalf("cannot reload the state: %v\n%s", err, s.tellStory())
	}
}

func (s *saas) isRolling() (isRolling bool) {
	s.machine.View(func(v fsm.View) {
		r, _ := v.Tree("saas").Rollout()
		isRolling = r.Phase != "" && r.Phase != tree.RolloutReverted
	})
	return isRolling
}

func (s *saas) currentVersion() (version string) {
	s.machine.View(func(v fsm.View) { version = v.Tree("saas").Spec().Children[0].Program.Argv[1] })
	return version
}

// settle waits for the end of all faults and updates, and then judges the processes.
func (s *saas) settle() {
	s.runUntil(max(s.now, s.awayUntil))
	for end := s.now + 5*time.Minute; s.now < end && (s.isRolling() || !s.runsAllNames()); {
		s.runFor(time.Second)
	}
	s.judge(ruleNamesRun, !s.isRolling() && s.runsAllNames())
	s.runFor(tree.DefaultMinReady) // so that no process that works counts as failing
}

func (s *saas) runsAllNames() bool {
	want, version := maps.Clone(s.names), s.currentVersion()
	maps.DeleteFunc(want, func(name string, _ bool) bool { return s.brokenNames[name] })
	for _, on := range s.hosts {
		for path, p := range on.procs { // order-free: all must pass
			name := strings.TrimPrefix(path, tenantsPath+"/")
			if !s.names[name] || s.versions[p] != version {
				return false
			}
			delete(want, name)
		}
	}
	return len(want) == 0 && strings.HasPrefix(version, "ok")
}

func (s *saas) judgeNames() {
	s.machine.View(func(v fsm.View) {
		names, _ := v.Tree("saas").Names(tenantsPath)
		s.judge(ruleNamesKept, slices.Equal(names, slices.Sorted(maps.Keys(s.names))))
	})
}

// runTenant judges the start of a process, and simulates it.
func (s *saas) runTenant(on *host, p *process, o tree.Order) {
	s.versions[p], p.killDelay = o.Program.Argv[1], 300*time.Millisecond
	copies, bad := 0, 0
	for _, h := range s.hosts {
		for path, other := range h.procs { // order-free: sums
			if path == p.path {
				copies++
			}
			if s.versions[other] == s.versions[p] && s.names[strings.TrimPrefix(path, tenantsPath+"/")] {
				bad++
			}
		}
	}
	s.judge(ruleNameOnce, copies == 1)
	isBad := strings.HasPrefix(s.versions[p], "bad")
	if isBad {
		s.judge(ruleBadRevision, bad <= tenantsParallel)
	}
	runHealthyProgram(on, p, o)
	if isBad || s.brokenNames[o.Instance] {
		s.scheduleAfter(time.Second, func() { on.failTenant(p) })
	}
}

// failTenant ends a process with exit code 1, unless it has ended already.
func (h *host) failTenant(p *process) {
	if h.procs[p.path] == p {
		h.endProcess(p, -1)
		h.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
	}
}

package simulate

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// The rules of TestRollbacks.
const (
	ruleUpdateEnds deployRule = "every update ends"
	ruleRestored   deployRule = "what worked before an update works after it"
	ruleKept       deployRule = "a worker that is broken anyway undoes no update that works"
	ruleOnlyItself deployRule = "a failed addition takes back only itself"
)

// shopChildren has the keys of the children that each revision has. Tenants come and go.
var shopChildren = map[string]string{
	"api": "", "web": "replicas: 2, ports: {http: 8080}", "queue": "replicas: 3", "report": "starts_after: [api]",
	"indexer": "each_node: true, nodes: [n3]",
}

const (
	shopDeadline = 40 * time.Second
	// rebalanceTime is enough for replicas to spread again after an outage.
	rebalanceTime = 4 * time.Minute
)

// TestRollbacks plays seeded histories of updates beside workers that are broken for reasons of their own, for tree files and
// Compose projects. It takes the variables of TestDeploys.
func TestRollbacks(t *testing.T) {
	level, judged := readNumber(t, "SELFWARE_LEVEL", fsm.MaxLevel), make(map[deployRule]int)
	play := func(steps []string) *shop { return playShop(t, level, steps, judged) }
	if steps := strings.Fields(os.Getenv("SELFWARE_STEPS")); len(steps) > 0 {
		s := play(steps)
		t.Logf("%s\nbroken rule: %q", s.tellStory(), s.broken)
		return
	}
	count := 400
	if testing.Short() {
		count = 150
	}
	first, failures := seed.For(t), 0
	for n := first; n < first+uint64(readNumber(t, "SELFWARE_HISTORIES", count)) && failures < 10; n++ {
		if rule := play(drawShopSteps(n)).broken; rule != "" {
			failures++
			steps := shrinkSteps(drawShopSteps(n), func(steps []string) bool { return play(steps).broken == rule })
			t.Errorf("SELFWARE_SEED=%d breaks the rule %q: SELFWARE_STEPS='%s'", n, rule, strings.Join(steps, " "))
		}
	}
	for _, rule := range []deployRule{ruleUpdateEnds, ruleRestored, ruleKept, ruleOnlyItself} {
		if judged[rule] == 0 {
			t.Errorf("no history has tested that %s", rule)
		}
	}
}

func TestRollbacksThatLevel7Breaks(t *testing.T) {
	for steps, rule := range map[string]deployRule{
		"break=api:crashes deploy=api:ok":                               ruleUpdateEnds,
		"deploy=api:ok,web:ok break=web:unready revert":                 ruleUpdateEnds,
		"compose break=queue/2:crashes deploy=queue:ok":                 ruleUpdateEnds,
		"signup=unready wait=1s signup=ok wait=20s signup=crashes":      ruleOnlyItself,
		"signup=ok settle signup=unready wait=1s cancel signup=crashes": ruleOnlyItself,
		"break=api:hangs deploy=api:ok,web:ok":                          ruleUpdateEnds,
		"deploy=api:ok,web:ok break=api:hangs wait=90s revert":          ruleUpdateEnds,
		"outage deploy=indexer:crashes":                                 ruleRestored,
		"break=indexer:unready deploy=indexer:ok,queue:ok":              ruleUpdateEnds,
	} {
		for level, want := range map[int]deployRule{7: rule, fsm.MaxLevel: ""} {
			if s := playShop(t, level, strings.Fields(steps), make(map[deployRule]int)); s.broken != want {
				t.Errorf("at level %d, %q breaks the rule %q, want %q", level, steps, s.broken, want)
			}
		}
	}
}

func TestFirstDeployIsFinishedAlthoughItsNodeHasBecomeSuspect(t *testing.T) {
	steps := strings.Fields("compose outage deploy=indexer:crashes")
	if s := playShop(t, fsm.MaxLevel, steps, make(map[deployRule]int)); s.broken != "" {
		t.Errorf("the update breaks the rule %q", s.broken)
	}
}

// drawShopSteps returns the history of a seed. Each step is valid at any time.
func drawShopSteps(seed uint64) (steps []string) {
	r := rand.New(rand.NewPCG(seed, 0))
	children := slices.Sorted(maps.Keys(shopChildren))
	drawBuild := func() string { return oneOf(r, "ok", "ok", "ok", "slow", "crashes", "unready", "hangs") }
	if r.IntN(2) == 0 {
		steps = append(steps, "compose")
	}
	for range 3 + r.IntN(6) {
		switch draw := r.IntN(12); {
		case draw < 4:
			var changes []string
			for _, i := range r.Perm(len(children))[:1+r.IntN(3)] {
				changes = append(changes, children[i]+":"+drawBuild())
			}
			steps = append(steps, "deploy="+strings.Join(changes, ","))
		case draw < 6:
			target := oneOf(r, append(children, "web/1", "queue/2")...)
			child, _, _ := strings.Cut(target, "/")
			before := oneOf(r, "wait=0s", "deploy="+child+":ok") // so that a revert changes the broken child
			steps = append(steps, before, "break="+target+oneOf(r, ":crashes", ":unready", ":hangs"), oneOf(r, "wait=0s", "revert"))
		case draw < 8:
			steps = append(steps, "signup="+drawBuild(), oneOf(r, "wait=1s", "wait=20s", "cancel"), "signup="+drawBuild())
		case draw < 9:
			steps = append(steps, "outage", "deploy="+oneOf(r, "indexer", oneOf(r, children...))+":"+drawBuild())
		default:
			steps = append(steps, oneOf(r, "revert", "revert", "repair", "kill="+oneOf(r, children...)))
		}
		steps = append(steps, oneOf(r, "settle", "settle", "wait=0s", "wait=1s", "wait=4s", "wait=20s"))
	}
	return steps
}

// shop is a simulated cluster with the tree of TestRollbacks.
type shop struct {
	*world
	t         *testing.T
	isCompose bool
	builds    int
	faults    map[string]string // how a child or an instance fails with every build, by path
	running   []*shopProcess
	outageEnd time.Duration
	knownAt   time.Duration // when the cluster can know of all faults

	// What the rules remember since the tree was last at rest.
	worked   map[string]bool // the paths of the workers that served then
	tenants  map[string]bool // whether each of these must be in the tree; nil once another change was made
	mustKeep int             // the revision that must not be rolled back, or 0
	judged   map[deployRule]int
	broken   deployRule
}

type shopProcess struct {
	*process
	host       *host
	behavior   string
	readySince time.Duration // 0 while it does not serve
}

func playShop(t *testing.T, level int, steps []string, judged map[deployRule]int) *shop {
	s := &shop{world: newWorld(Config{Nodes: 3, Typical: true}), t: t, faults: make(map[string]string), judged: judged}
	s.machine, s.runProgram, s.times.Tick = fsm.NewAt(level), s.runShopProgram, time.Second
	s.isCompose = slices.Contains(steps, "compose")
	if os.Getenv("SELFWARE_STEPS") == "" {
		s.lastReported.index = math.MaxUint64 // telling the decisions takes time
	}
	if err := s.bootstrapCluster(); err != nil {
		t.Fatal(err)
	}
	first := maps.Clone(shopChildren)
	for id := range first { // order-free: each by itself
		first[id] = "ok-0"
	}
	s.apply(first)
	for _, step := range slices.Concat([]string{"settle"}, steps, []string{"settle"}) {
		if s.broken == "" {
			s.takeStep(step)
		}
	}
	return s
}

func (s *shop) takeStep(step string) {
	s.addNote("> " + step)
	name, argument, _ := strings.Cut(step, "=")
	switch name {
	case "compose":
	case "deploy", "revert":
		s.changeRevision(name, argument)
	case "signup", "cancel":
		s.changeTenants(argument)
	case "wait":
		d, _ := time.ParseDuration(argument)
		s.runUntil(s.now + d)
	case "settle":
		s.settle()
	case "repair":
		s.mustKeep = 0
		clear(s.faults)
	default:
		s.settle() // a fault that begins during an update is that update's fault
		s.causeFault(name, argument)
	}
}

func (s *shop) causeFault(name, argument string) {
	target, behavior, _ := strings.Cut(argument, ":")
	isHit := func(path string) bool { return strings.HasPrefix(path+"/", "shop/"+target+"/") }
	switch name {
	case "outage":
		s.outageEnd = s.now + shopDeadline
		s.powerOff(-1, s.hosts[2], s.outageEnd-s.now)
		s.runUntil(s.outageEnd - shopDeadline/2)
	case "kill", "break":
		for _, p := range s.listRunning() {
			if isHit(p.path) {
				s.actAs(p, cmp.Or(strings.Replace(behavior, "hangs", "crashes", 1), "crashes"))
			}
		}
		if name == "break" {
			s.faults["shop/"+target], s.knownAt = behavior, max(s.knownAt, s.now+map[string]time.Duration{"hangs": 2 * shopDeadline}[behavior])
			maps.DeleteFunc(s.worked, func(path string, _ bool) bool { return isHit(path) })
			s.runUntil(s.now + 15*time.Second) // too short to tell a hang from a slow start
		}
		s.runUntil(s.now + time.Second/2)
	default:
		s.t.Fatalf("there is no step %q", name)
	}
}

// readBuilds returns the build of each child of the current revision.
func (s *shop) readBuilds() map[string]string {
	builds := make(map[string]string)
	for _, c := range s.readTree().Spec().Children {
		builds[c.ID] = c.Program.Argv[0]
	}
	return builds
}

func (s *shop) newBuild(behavior string) string {
	s.builds++
	return behavior + "-" + strconv.Itoa(s.builds)
}

func isGoodBuild(build string) bool {
	return strings.HasPrefix(build, "ok") || strings.HasPrefix(build, "slow")
}

func (s *shop) apply(builds map[string]string) {
	text := fmt.Sprintf("name: shop\nupdate: {min_ready: 2s, deadline: %v, per_child: %v}\nchildren:\n", shopDeadline, s.isCompose)
	for _, id := range slices.Sorted(maps.Keys(builds)) {
		text += fmt.Sprintf("  - {id: %s, run: [%s], %s}\n", id, builds[id], shopChildren[id])
	}
	file, err := spec.Parse("shop.yaml", []byte(text))
	if err != nil {
		s.t.Fatalf("%v\n%s", err, text)
	}
	cmd := newApplyCommand(&file, "ann")
	cmd.Compose = s.isCompose
	if !s.submitAndRun(cmd, s.runUntil) {
		s.t.Fatalf("the file is refused:%s", s.tellStory())
	}
}

// changeRevision deploys new builds, such as "api:ok,web:crashes", or rolls back.
func (s *shop) changeRevision(name, changes string) {
	before, next, wasAtRest := s.readBuilds(), s.readBuilds(), s.isAtRest()
	s.tenants, s.mustKeep = nil, 0
	revision := s.readTree().Version() + 1
	if name == "revert" {
		if versions := s.readTree().Versions(); len(versions) > 0 {
			for _, c := range versions[len(versions)-1].Spec.Children {
				next[c.ID] = c.Program.Argv[0]
			}
		}
		wasAtRest = s.submitAndRun(verbCommand(fsm.Verb{Verb: "rollout-revert", Path: "shop"}), s.runUntil) && wasAtRest
	} else {
		for change := range strings.SplitSeq(changes, ",") {
			id, behavior, _ := strings.Cut(change, ":")
			next[id] = s.newBuild(behavior)
		}
		s.apply(next)
	}
	if wasAtRest && s.now > s.outageEnd && s.deservesToStay(before, next, name == "revert") {
		s.mustKeep = revision
	}
}

// deservesToStay reports whether the manual promises that an update to the builds in next is not rolled back.
func (s *shop) deservesToStay(before, next map[string]string, isRollback bool) bool {
	hasProof := isRollback
	for id := range shopChildren { // order-free: any and all
		path := "shop/" + id
		hasWorked := s.worked[path] || s.worked[path+"/1"] && s.worked[path+"/2"] || s.worked[path+"/n3"]
		switch {
		case before[id] == next[id]:
		case id == "report" && !isRollback && !s.worked["shop/api"]:
			return false
		case s.faults[path] != "" && s.now > s.knownAt:
		case !hasWorked || !isGoodBuild(next[id]):
			return false
		default:
			hasProof = true
		}
	}
	return hasProof
}

// changeTenants adds a tenant whose build has this behavior. Without a behavior, it removes the oldest tenant.
func (s *shop) changeTenants(behavior string) {
	builds, id := s.readBuilds(), fmt.Sprintf("tenant%02d", s.builds)
	s.mustKeep = 0
	if behavior != "" {
		builds[id] = s.newBuild(behavior)
	} else {
		ids := slices.Sorted(maps.Keys(builds))
		i := slices.IndexFunc(ids, func(id string) bool { return strings.HasPrefix(id, "tenant") })
		if i < 0 {
			return
		}
		id = ids[i]
		delete(builds, id)
	}
	if s.tenants != nil && (behavior == "" || isGoodBuild(behavior)) {
		s.tenants[id] = behavior != ""
	} else {
		delete(s.tenants, id)
	}
	s.apply(builds)
}

func (s *shop) isAtRest() bool {
	r, hasRollout := s.readTree().Rollout()
	return !hasRollout || r.Phase == tree.RolloutReverted
}

// settle lets the update end, judges it, and notes what works.
func (s *shop) settle() {
	for end := s.now + 20*shopDeadline; !s.isAtRest() && s.now < end; {
		s.runUntil(s.now + 2*time.Second)
	}
	s.runUntil(s.now + 20*time.Second)
	if s.outageEnd != 0 && s.now < s.outageEnd+rebalanceTime {
		s.runUntil(s.outageEnd + rebalanceTime)
	}
	s.judgeRule(ruleUpdateEnds, s.isAtRest())
	serving := make(map[string]bool)
	for _, p := range s.listRunning() {
		if p.readySince != 0 && s.now >= p.readySince+tree.DefaultMinReady {
			serving[p.path] = true
		}
	}
	for path := range s.worked { // order-free: all
		if _, exists := s.readTree().Child(path); exists {
			s.judgeRule(ruleRestored, serving[path])
		}
	}
	for id, mustExist := range s.tenants { // order-free: all
		s.judgeRule(ruleOnlyItself, mustExist == (s.readBuilds()[id] != ""))
	}
	if s.mustKeep != 0 {
		s.judgeRule(ruleKept, s.readTree().Version() == s.mustKeep)
	}
	s.worked, s.tenants, s.mustKeep = serving, make(map[string]bool), 0
}

func (s *shop) judgeRule(rule deployRule, holds bool) {
	s.judged[rule]++
	if !holds {
		s.broken = cmp.Or(s.broken, rule)
	}
}

func (s *shop) listRunning() []*shopProcess {
	s.running = slices.DeleteFunc(s.running, func(p *shopProcess) bool { return p.host.procs[p.path] != p.process })
	return s.running
}

// runShopProgram simulates a new process. A slow one runs, but is not ready for 8 s.
func (s *shop) runShopProgram(on *host, proc *process, o tree.Order) {
	p := &shopProcess{process: proc, host: on}
	p.behavior, _, _ = strings.Cut(o.Program.Argv[0], "-")
	s.running = append(s.running, p)
	after := func(delay time.Duration, behavior string) {
		s.scheduleAfter(delay, func() {
			if on.procs[p.path] == proc {
				s.actAs(p, cmp.Or(s.findFault(p.path), behavior))
			}
		})
	}
	switch cmp.Or(s.findFault(p.path), p.behavior) {
	case "slow":
		after(time.Second/2, "unready")
		after(8*time.Second, "ok")
	case "hangs": // it never passes its startup check
	case "crashes": // it serves for a moment
		s.scheduleAfter(time.Second/2, func() { s.actAs(p, "ok") })
		after(1250*time.Millisecond, "crashes")
	default:
		after(time.Second/2, p.behavior)
	}
}

func (s *shop) findFault(path string) string {
	return cmp.Or(s.faults[path], s.faults[path[:strings.LastIndex(path, "/")]])
}

// actAs makes a process crash, fail its readiness check, or serve.
func (s *shop) actAs(p *shopProcess, behavior string) {
	ev := tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted}
	p.readySince = 0
	switch {
	case p.host.procs[p.path] != p.process, behavior == "hangs":
		return
	case behavior == "crashes":
		p.host.endProcess(p.process, -1)
		ev.Type, ev.Reason, ev.Code = tree.EventExited, tree.ExitError, 1
	case behavior == "unready":
		ev.NotReady = "503"
	default:
		p.readySince = s.now
	}
	p.host.reportEvent(ev)
}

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
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// The rules of TestRollbacksOfConvertedData (P39).
const (
	ruleNoOlderCode    deployRule = "no worker gets code older than its data, unless a person has confirmed that or it has failed its own trial"
	ruleLastWorking    deployRule = "a worker that fails its trial goes back only to the last code that worked for it"
	ruleNoQuestion     deployRule = "a deploy of new code needs no confirmation"
	ruleMixIsListed    deployRule = "the tree lists exactly the workers that run other code than its file has"
	ruleKeptHasRun     deployRule = "a worker keeps only code that it has run"
	ruleReaderGoesBack deployRule = "a worker that only reads a volume keeps no code"
)

// The search must also reach these situations, in which the same rules apply.
const (
	waveKeepsCode        deployRule = "a wave finishes its trials in a rollback"
	unreachableKeepsCode deployRule = "a worker keeps its code while its node is unreachable"
	sharerKeepsCode      deployRule = "a worker keeps its code although a sidecar reads its volume"
)

// bankChildren has the keys of each child. All but web convert their volume when they start.
var bankChildren = map[string]string{
	"db":      "{id: db, %s, volumes: [db]}",
	"queue":   "{id: queue, %s, replicas: 2, volumes: [queue]}",
	"tenants": "{id: tenants, pool: {named: true, template: {%s, volumes: [data]}}}",
	"web":     "{id: web, %s, replicas: 2, ports: {http: 8080}}",
}

// With the step "sidecar", db shares its volume with a child that reads it, and that gets each new code of db.
const (
	bankSharedDB = "{id: db, %s, volumes: {db: {shared: true}}}"
	bankSidecar  = "{id: backup, %s, image: backup, volumes: {db: {path: /src, shared: true, read_only: true}}}"
)

const (
	bankTenants  = "a,b,c,d,e,f,g,h,i,j,k,l" // enough for waves of three
	bankMinReady = 2 * time.Second
	bankDeadline = time.Minute
)

// TestRollbacksOfConvertedData plays seeded histories of updates of programs that convert their volumes. It takes the variables of
// TestDeploys.
func TestRollbacksOfConvertedData(t *testing.T) {
	level, judged := readNumber(t, "SELFWARE_LEVEL", fsm.MaxLevel), make(map[deployRule]int)
	play := func(steps []string) *bank { return playBank(t, level, steps, judged) }
	if steps := strings.Fields(os.Getenv("SELFWARE_STEPS")); len(steps) > 0 {
		b := play(steps)
		t.Logf("%s\nbroken rule: %q", b.tellStory(), b.broken)
		return
	}
	count := 400
	if testing.Short() {
		count = 20
	}
	first, failures := seed.For(t), 0
	for n := first; n < first+uint64(readNumber(t, "SELFWARE_HISTORIES", count)) && failures < 5; n++ {
		if rule := play(drawBankSteps(n)).broken; rule != "" {
			failures++
			steps := shrinkSteps(drawBankSteps(n), func(steps []string) bool { return play(steps).broken == rule })
			t.Errorf("SELFWARE_SEED=%d breaks the rule %q: SELFWARE_STEPS='%s'", n, rule, strings.Join(steps, " "))
		}
	}
	t.Logf("judged: %v", judged)
	rules := []deployRule{ruleNoOlderCode, ruleLastWorking, ruleNoQuestion, ruleMixIsListed, ruleKeptHasRun, ruleUpdateEnds, ruleRestored}
	if !testing.Short() {
		rules = append(rules, waveKeepsCode, unreachableKeepsCode, sharerKeepsCode, ruleReaderGoesBack)
	}
	for _, rule := range rules {
		if judged[rule] == 0 {
			t.Errorf("no history has tested that %s", rule)
		}
	}
}

func TestLevel8GivesOldCodeToConvertedData(t *testing.T) {
	for _, steps := range []string{"deploy=tenants@tenants/l:exits", "compose deploy=db,web@web:exits", "compose sidecar deploy=db,web@web:exits"} {
		for level, want := range map[int]deployRule{8: ruleNoOlderCode, fsm.MaxLevel: ""} {
			if b := playBank(t, level, strings.Fields(steps), make(map[deployRule]int)); b.broken != want {
				t.Errorf("at level %d, %q breaks the rule %q, want %q", level, steps, b.broken, want)
			}
		}
	}
}

// drawBankSteps returns the history of a seed. Each step is valid at any time.
func drawBankSteps(seed uint64) []string {
	r := rand.New(rand.NewPCG(seed, 0))
	steps := []string{oneOf(r, "compose", "file"), oneOf(r, "strict", "lenient", "lenient")}
	drawWorker := func() string {
		return oneOf(r, "db", "queue/1", "queue/2", "tenants/a", "tenants/b", "tenants/f", "tenants/h", "tenants/l")
	}
	drawDeploy := func() string {
		changed := oneOf(r, "tenants", "tenants,web", "db,web", "db,queue,web", "db,queue,tenants,web")
		failing := oneOf(r, "nobody", "web", "web", drawWorker(), drawWorker(), drawWorker(), "tenants")
		return "deploy=" + changed + "@" + failing + oneOf(r, ":exits", ":exits", ":converts", ":hangs")
	}
	for i := range 4 + r.IntN(10) {
		switch draw := r.IntN(12); {
		case draw < 3 || i == 0:
			steps = append(steps, drawDeploy())
		case draw < 5:
			steps = append(steps, oneOf(r, "revert", "revert", "old-file", "fixed", "setting", "secret", "rollout=pause", "rollout=resume"))
		case draw < 8:
			steps = append(steps, oneOf(r, "kill", "kill", "stop", "start", "pause", "resume", "move")+"="+drawWorker())
		case draw < 9:
			steps = append(steps, oneOf(r, "remove", "add")+"="+oneOf(r, "a", "b", "z"))
		default:
			steps = append(steps, oneOf(r, "cut=n2", "cut=n3", "outage=n1", "outage=n3", "freeze=n2", "freeze=n3", "snapshot"))
		}
		steps = append(steps, oneOf(r, "settle", "wait=0s", "wait=1s", "wait=3s", "wait=5s", "wait=8s"))
	}
	if r.IntN(2) == 0 {
		steps = slices.Insert(steps, 0, "sidecar")
	}
	return steps
}

// bank is a simulated cluster with the tree of TestRollbacksOfConvertedData. The code of a child is a number, and higher numbers are
// newer.
type bank struct {
	*world
	t          *testing.T
	isCompose  bool
	hasSidecar bool
	isStrict   bool // code exits if its data is newer

	file, previousFile map[string]int // the code of each child in the user's files
	newestCode         int
	setting            int
	failing, failure   string // the path below which newestCode fails, and how
	awayUntil          time.Duration

	workers map[string]*bankWorker // by path
	judged  map[deployRule]int
	broken  deployRule
}

// bankWorker is what the rules remember about a worker and its volume.
type bankWorker struct {
	process *process
	host    *host
	upSince time.Duration // 0 unless process has come up

	started       []int // all code that was started
	data          int   // the newest code that has converted the volume
	last, working int   // the last code that was started, and the last that has passed its trial
	hasFailed     bool
	isConfirmed   bool // a person has agreed to older code
	hasServed     bool // when the tree was last at rest, and it has no reason of its own to be down since
}

func playBank(t *testing.T, level int, steps []string, judged map[deployRule]int) *bank {
	b := &bank{
		world: newWorld(Config{Nodes: 3, Typical: true}), t: t, judged: judged, workers: make(map[string]*bankWorker),
		isCompose: slices.Contains(steps, "compose"), isStrict: slices.Contains(steps, "strict"), hasSidecar: slices.Contains(steps, "sidecar"),
		file: map[string]int{"db": 1, "queue": 1, "tenants": 1, "web": 1}, newestCode: 1,
	}
	b.machine, b.runProgram, b.times.Tick, b.previousFile = fsm.NewAt(level), b.runBankProgram, time.Second, b.file
	if os.Getenv("SELFWARE_STEPS") == "" {
		b.lastReported.index = math.MaxUint64 // telling the decisions takes time
	}
	if err := b.bootstrapCluster(); err != nil {
		t.Fatal(err)
	}
	for _, step := range slices.Concat([]string{"secret", "setting", "add=" + bankTenants, "settle"}, steps, []string{"settle"}) {
		if b.broken == "" {
			b.takeStep(step)
		}
	}
	return b
}

func (b *bank) takeStep(step string) {
	b.addNote("> " + step)
	for b.lead == nil {
		b.runFor(b.delays.Election)
	}
	switch name, argument, _ := strings.Cut(step, "="); name {
	case "compose", "file", "strict", "lenient", "sidecar":
	case "deploy":
		b.deploy(argument)
	case "fixed":
		b.failing = ""
		b.apply(b.file)
	case "setting":
		b.setting++
		b.apply(b.file)
	case "old-file":
		b.apply(b.previousFile)
	case "revert":
		b.revert()
	case "secret":
		b.submitAndRun(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "bank/key", Data: fmt.Append(nil, b.now)}}, b.runUntil)
	case "rollout":
		b.submitAndRun(verbCommand(fsm.Verb{Verb: fsm.VerbRollout + argument, Path: "bank"}), b.runUntil)
	case "stop", "start", "pause", "resume", "move":
		b.worker("bank/" + argument).hasServed = false
		b.submitAndRun(verbCommand(fsm.Verb{Verb: name, Path: "bank/" + argument}), b.runUntil)
	case "add":
		b.submitAndRun(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "bank/tenants", Add: strings.Split(argument, ",")}}, b.runUntil)
	case "remove":
		b.worker("bank/tenants/" + argument).hasServed = false
		b.submitAndRun(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "bank/tenants", Remove: []string{argument}}}, b.runUntil)
	case "wait":
		d, _ := time.ParseDuration(argument)
		b.runFor(d)
	case "settle":
		b.settle()
	default:
		b.causeFault(name, argument)
	}
}

func (b *bank) causeFault(name, argument string) {
	awayFor := map[string]time.Duration{"cut": 25 * time.Second, "outage": 25 * time.Second, "freeze": 8 * time.Second}[name]
	switch {
	case name == "kill":
		if w := b.worker("bank/" + argument); w.isRunning() {
			w.hasFailed = w.hasFailed || w.working != w.last
			w.host.failTenant(w.process)
		}
	case name == "snapshot":
		snapshot, err := b.machine.Snapshot()
		if err = cmp.Or(err, b.machine.Restore(snapshot)); err != nil {
			b.t.Fatalf("cannot reload the state: %v\n%s", err, b.tellStory())
		}
	case awayFor == 0:
		b.t.Fatalf("there is no step %q", name)
	case b.now < b.awayUntil:
	case name == "outage":
		b.awayUntil = b.now + awayFor + 15*time.Second
		b.powerOff(-1, b.hostByName(argument), awayFor)
	default: // after a freeze, the node has only been suspect
		b.awayUntil = b.now + awayFor + 15*time.Second
		b.partitionNetwork(-1, spec.Fault{Partition: []string{argument}, For: awayFor})
	}
}

// deploy gives children new code. The argument is like "db,web@web:exits".
func (b *bank) deploy(argument string) {
	children, fault, _ := strings.Cut(argument, "@")
	b.failing, b.failure, _ = strings.Cut("bank/"+fault, ":")
	b.newestCode++
	b.previousFile, b.file = b.file, maps.Clone(b.file)
	for id := range strings.SplitSeq(children, ",") {
		b.file[id] = b.newestCode
	}
	for _, d := range b.apply(b.file) {
		id, _, _ := strings.Cut(strings.TrimPrefix(d.Path, "bank/"), "/")
		b.judge(ruleNoQuestion, b.file[id] != b.newestCode)
	}
	b.judge(ruleNoQuestion, true)
}

// apply confirms the downgrades of a file, applies it, and returns them.
func (b *bank) apply(codes map[string]int) (downgrades []core.Downgrade) {
	text := fmt.Sprintf("name: bank\nupdate: {min_ready: %v, deadline: %v, per_child: %v}\nchildren:\n", bankMinReady, bankDeadline, b.isCompose)
	for _, id := range slices.Sorted(maps.Keys(codes)) {
		keys := fmt.Sprintf(`run: [app, "%d"], env: {SETTING: "%d"}, secrets: {key: bank/key}`, codes[id], b.setting)
		children := []string{bankChildren[id]}
		if id == "db" && b.hasSidecar {
			children = []string{bankSharedDB, bankSidecar}
		}
		for _, child := range children {
			text += "  - " + fmt.Sprintf(child, keys) + "\n"
		}
	}
	file, err := spec.Parse("bank.yaml", []byte(text))
	if err != nil {
		b.t.Fatalf("%v\n%s", err, text)
	}
	file.EachProgram(func(_ string, p *tree.Program) {
		if p.Container != nil { // the code of a container is its image
			p.Container.Folders = []tree.Files{{Arch: "amd64", Digest: fmt.Sprintf("sha256:%064d", codes["db"])}}
		}
	})
	if t := b.readBank(); t != nil {
		downgrades = t.Downgrades(&file)
	}
	b.confirm(downgrades)
	cmd := newApplyCommand(&file, "ann")
	cmd.Compose = b.isCompose
	b.submitAndRun(cmd, b.runUntil)
	return downgrades
}

func (b *bank) revert() {
	t := b.readBank()
	target, err := t.RevertTarget()
	if err != nil {
		return
	}
	b.confirm(t.DowngradesOfRevert())
	for _, v := range append(slices.Clip(t.Versions()), core.Version{Number: t.Version(), Spec: t.Spec()}) {
		if v.Number == target {
			b.confirm(t.Downgrades(&v.Spec))
		}
	}
	b.submitAndRun(verbCommand(fsm.Verb{Verb: "rollout-revert", Path: "bank"}), b.runUntil)
}

func (b *bank) confirm(downgrades []core.Downgrade) {
	for _, d := range downgrades {
		w := b.worker(cmp.Or(d.Path, strings.Replace(d.Volume, "/data/", "/tenants/", 1)))
		w.isConfirmed, w.hasServed, w.working = true, false, 0
	}
}

func (b *bank) readBank() (t *core.Tree) {
	b.machine.View(func(v fsm.View) { t = v.Tree("bank") })
	return t
}

func (b *bank) worker(path string) *bankWorker {
	if b.workers[path] == nil {
		b.workers[path] = new(bankWorker)
	}
	return b.workers[path]
}

func (w *bankWorker) isRunning() bool {
	return w.process != nil && w.host.procs[w.process.path] == w.process
}

// runBankProgram judges the start of a process, and simulates it.
func (b *bank) runBankProgram(on *host, p *process, o tree.Order) {
	code, _ := strconv.Atoi(o.Program.Argv[1])
	w, hasVolume := b.worker(p.path), len(o.Program.Volumes) > 0 && !o.Program.Volumes[0].ReadOnly
	switch {
	case !hasVolume:
	case code < w.last && w.hasFailed && !w.isConfirmed:
		b.judge(ruleLastWorking, code >= w.working)
	default:
		b.judge(ruleNoOlderCode, code >= w.last || w.isConfirmed)
	}
	if code != w.last {
		w.isConfirmed = w.isConfirmed && code > b.codeInFile(p.path) // the confirmed code is still to come
		w.hasFailed = w.hasFailed && b.now < b.awayUntil             // a crash that a node reports late fails the next trial
		w.started, w.last = append(w.started, code), code
	}
	w.process, w.host, w.upSince, p.killDelay = p, on, 0, 300*time.Millisecond

	failure := ""
	if code == b.newestCode && strings.HasPrefix(p.path+"/", b.failing+"/") && b.failing != "" {
		failure = b.failure
	}
	if hasVolume && b.isStrict && code < w.data {
		failure, w.hasServed = "exits", false
	}
	if failure != "exits" {
		w.data = max(w.data, code)
	}
	w.hasFailed = w.hasFailed || failure != ""
	b.scheduleAfter(500*time.Millisecond, func() {
		if on.procs[p.path] == p && failure != "hangs" {
			on.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted})
			w.upSince = b.now
		}
	})
	if failure == "exits" || failure == "converts" {
		b.scheduleAfter(time.Second, func() { on.failTenant(p) })
	}
}

// codeInFile returns the code that the tree's current revision has for the worker at path.
func (b *bank) codeInFile(path string) (code int) {
	file := b.readBank().Spec()
	file.EachProgram(func(child string, p *tree.Program) {
		if strings.HasPrefix(path+"/", child+"/") {
			code, _ = strconv.Atoi(p.Argv[1])
		}
	})
	return code
}

// runFor lets time pass, and notes the code that has passed its trial.
func (b *bank) runFor(d time.Duration) {
	for end := b.now + d; b.now < end; {
		b.runUntil(min(end, b.now+time.Second))
		t := b.readBank()
		if t == nil {
			continue
		}
		onTrial := 0
		for path, w := range b.workers { // order-free: each by itself
			status, _ := t.Child(path)
			if w.isRunning() && w.upSince != 0 && b.now > w.upSince+bankMinReady+time.Second && status.Turn == "" && w.host.hasSession {
				w.hasFailed = false
				if !w.isConfirmed {
					w.working = w.last
				}
			}
			if status.KeptRevision != 0 && w.process != nil && !w.host.hasSession {
				b.judged[unreachableKeepsCode]++
			}
			if status.KeptRevision != 0 && status.Named && status.Turn == tree.TurnTries {
				onTrial++
			}
		}
		if onTrial > 1 {
			b.judged[waveKeepsCode]++
		}
	}
}

func (b *bank) readPhase() tree.RolloutPhase {
	r, _ := b.readBank().Rollout()
	return r.Phase
}

// settle lets all faults and the update end, and judges the result.
func (b *bank) settle() {
	b.runFor(b.awayUntil - b.now)
	isMoving := func() bool { return b.readPhase() == tree.RolloutUpdating || b.readPhase() == tree.RolloutReverting }
	for end := b.now + 6*bankDeadline; isMoving() && b.now < end; {
		b.runFor(2 * time.Second)
	}
	b.runFor(12 * time.Second)
	t := b.readBank()
	isExcused := func(c tree.Status) bool { // an update waits for a paused worker, and a rollback for one that refuses its data
		w := b.worker(c.Path)
		return c.Paused != nil || b.isStrict && w.last < w.data
	}
	if isMoving() || b.readPhase() == tree.RolloutHalted {
		b.judge(ruleUpdateEnds, !isMoving() || slices.ContainsFunc(t.Children(), isExcused))
		for _, w := range b.workers { // order-free: all
			w.hasServed = false
		}
		return
	}
	b.judge(ruleUpdateEnds, true)
	for _, c := range t.Children() {
		if c.Supervisor || c.Extra {
			continue
		}
		w := b.worker(c.Path)
		code, _ := strconv.Atoi(t.Program(c.Path).Argv[1])
		if c.Paused == nil {
			b.judge(ruleMixIsListed, slices.Contains(t.KeptWorkers(), c.Path) == (code != b.codeInFile(c.Path)))
		}
		if c.KeptRevision != 0 {
			b.judge(ruleKeptHasRun, slices.Contains(w.started, code))
		}
		if c.Path == "bank/backup" {
			b.judge(ruleReaderGoesBack, c.KeptRevision == 0)
		}
		if c.Path == "bank/db" && b.hasSidecar && c.KeptRevision != 0 {
			b.judged[sharerKeepsCode]++
		}
		serves := w.isRunning() && w.upSince != 0 && b.now > w.upSince+bankMinReady
		if w.hasServed && b.readPhase() == tree.RolloutReverted && !w.hasFailed {
			b.judge(ruleRestored, serves)
		}
		w.hasServed = serves && c.Paused == nil
	}
}

func (b *bank) judge(rule deployRule, holds bool) {
	b.judged[rule]++
	if !holds && b.broken == "" {
		b.broken = rule
		b.addNote("! " + string(rule))
	}
}

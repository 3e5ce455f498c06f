package simulate

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/tree"
)

const (
	// calmTime is how long the application is left alone after the second disturbance. Machines return within it.
	calmTime = 150 * time.Second
	// recoveryTime is how long the application may take to recover after the repair. It includes the longest retry delay.
	recoveryTime       = 10 * time.Minute
	jobPeriod, jobTime = 20 * time.Second, 2 * time.Second
)

// TestPairs runs an application with dependencies and clients through pairs of operations and faults, and checks P24
// and P25 after each step. The second disturbance of a pair begins while the first has its effect. In the end the
// faults are repaired, and the application must recover (P5).
//
// The state machine, the leader's decisions and the list of problems are real. SELFWARE_PAIRS sets the number of
// scenes. A round of 2 * len(disturbances)² scenes has every ordered pair once in each edition.
func TestPairs(t *testing.T) {
	base, round := seed.For(t), 2*len(disturbances)*len(disturbances)
	order := rand.New(rand.NewPCG(base, 0)).Perm(round)
	total := coverage{listed: make(map[string]int)}
	for i := range countScenes(t, round) {
		n := order[i%round]
		edition, first, second := 1+n%2, disturbances[n/2%len(disturbances)], disturbances[n/2/len(disturbances)]
		t.Run(fmt.Sprintf("%d-%s+%s-edition%d", i, first.name, second.name, edition), func(t *testing.T) {
			s := newScene(t, rand.New(rand.NewPCG(base, uint64(i)+1)), edition, &total)
			s.play(first, second)
		})
	}
	t.Logf("%+v", total)
	if total.scenes >= round && (min(total.plannedStops, total.limitedStarts, total.startsAfterMove, total.skippedMigrations, total.standIns, total.earlyRetries) == 0 || len(total.listed) < 3) {
		t.Errorf("a checker had nothing to check: %+v", total)
	}
}

// countScenes returns how many scenes to run. Each takes less than 10 ms.
func countScenes(t *testing.T, round int) int {
	text := os.Getenv("SELFWARE_PAIRS")
	switch {
	case text != "":
	case testing.Short():
		return 25
	case need.IsTestAll():
		return 5 * round
	default:
		return round
	}
	count, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("SELFWARE_PAIRS is %q: set it to a number of scenes", text)
	}
	return count
}

// coverage counts what the checkers have seen.
type coverage struct {
	scenes, plannedStops, limitedStarts, startsAfterMove, skippedMigrations, standIns int
	earlyRetries                                                                      int            // of children that name their dependency in starts_after
	listed                                                                            map[string]int // how often each kind of defect was found in the list
}

// scene is a simulated cluster with the application, its operator and the checkers.
type scene struct {
	*world
	*coverage
	t    *testing.T
	rand *rand.Rand
	app  application

	// What the operator has asked for.
	release      release
	size         int
	secret, file *change
	changes      map[string]*change
	drained      map[*host]bool
	commands     []*operatorCommand

	// The programs and their faults.
	programs        []*program
	schema          int // the version of the newest migration that has run
	crashLooping    string
	crashTimes      map[string][]time.Duration
	dbSeenAt        map[*host]time.Duration
	dbLostWithNode  bool
	portClosedAt    time.Duration
	fileWrittenAt   time.Duration
	rollbackBeganAt time.Duration
	// mayGiveUp is set once a child has exceeded its restart limit in edition 1. P24 is not checked after that.
	mayGiveUp bool

	// What the checkers remember.
	failures            map[string]failure // the last one of each instance
	stoppedWhileServing map[string]bool    // instances that were stopped, and have not started again
	jobSucceededAt      time.Duration
	retryDueSince       map[string]time.Duration // instances that must start, since their dependency is up again
	unlistedSince       map[defect]time.Duration
}

func newScene(t *testing.T, r *rand.Rand, edition int, total *coverage) *scene {
	s := &scene{
		coverage: total, t: t, rand: r, app: drawApplication(r, edition), release: release{db: "v0", migration: "v0", web: "v0", mailer: "v0"},
		changes: make(map[string]*change), drained: make(map[*host]bool), crashTimes: make(map[string][]time.Duration),
		dbSeenAt: make(map[*host]time.Duration), failures: make(map[string]failure), stoppedWhileServing: make(map[string]bool),
		retryDueSince: make(map[string]time.Duration),
	}
	s.newChange("v", "")
	s.size, s.secret, s.file = s.app.replicas, s.newChange("secret", ""), s.newChange("file", "")
	s.world = newWorld(Config{
		Trees: []tree.Spec{parse(t, s.app.file(s.release))}, Nodes: oneOf(r, 3, 3, 4, 5), Typical: oneOf(r, false, true), JobTime: jobTime,
	})
	s.world.runProgram = s.runProgram
	s.times.Tick = 500 * time.Millisecond // most ticks find nothing to do
	if err := s.bootstrapCluster(); err != nil {
		t.Fatal(err)
	}
	s.tickPrograms()
	s.scenes++
	return s
}

// play runs the scene from the first start of the application to its recovery.
func (s *scene) play(first, second disturbance) {
	s.runUntilFinished()
	for _, d := range []disturbance{first, second} {
		if d.prepare != nil {
			d.prepare(s)
			s.runFor(time.Second)
			s.runUntilFinished()
		}
	}
	s.begin(first)
	s.runFor(s.between(0, oneOf(s.rand, time.Second, 8*time.Second, 8*time.Second, 40*time.Second)))
	s.begin(second)
	s.runFor(calmTime)
	s.machine.View(func(v fsm.View) { s.skippedMigrations += len(v.Tree("shop").Skipped()) })
	s.repair()
	s.runUntilFinished()
}

func (s *scene) begin(d disturbance) {
	s.notef("%s begins", d.name)
	d.begin(s)
	s.checkStep()
}

// runUntilFinished runs until everything that the operator has asked for is done.
func (s *scene) runUntilFinished() {
	for end := s.now + recoveryTime; s.findUnfinished() != ""; {
		if s.now > end {
			s.failf("P5: %s, %v after the last fault: %s", s.findUnfinished(), recoveryTime, describeProblems(s.listProblems()))
		}
		s.runFor(5 * time.Second)
		s.resumeIfHalted()
		s.runFor(time.Second)
	}
}

// runFor simulates for a time, and runs the checkers after each step that has changed something.
func (s *scene) runFor(d time.Duration) {
	end := s.now + d
	for len(s.agenda) > 0 && s.agenda[0].at <= end {
		s.sendCommands()
		next := heap.Pop(&s.agenda).(action)
		s.now = next.at
		next.do()
		if s.clientsStale {
			s.clientsStale = false
			s.sendCommands()
			s.checkStep()
		}
	}
	s.now = end
}

// operatorCommand is a command that the operator repeats until a leader has answered.
type operatorCommand struct {
	what       string
	cmd        fsm.Command
	onAccepted func()
	sentTo     *leadership
	answered   bool
	refusal    error
}

// submit queues a command. onAccepted may be nil.
func (s *scene) submit(what string, cmd fsm.Command, onAccepted func()) {
	cmd.By = "ann"
	s.commands = append(s.commands, &operatorCommand{what: what, cmd: cmd, onAccepted: onAccepted})
	s.sendCommands()
}

// sendCommands handles the answer to the oldest command, and sends the next command if there is a leader.
func (s *scene) sendCommands() {
	if len(s.commands) > 0 && s.commands[0].answered {
		c := s.commands[0]
		s.commands = s.commands[1:]
		s.notef("%s (error: %v)", c.what, c.refusal)
		if c.refusal == nil && c.onAccepted != nil {
			c.onAccepted()
		}
	}
	if len(s.commands) == 0 || s.lead == nil || s.commands[0].sentTo == s.lead {
		return
	}
	c := s.commands[0]
	c.sentTo = s.lead
	s.lead.waiting = append(s.lead.waiting, proposal{cmd: c.cmd, onApplied: func() { c.answered = true }, onRefused: func(err error) { c.refusal = err }})
	s.lead.proposeNext()
}

func (s *scene) between(from, to time.Duration) time.Duration {
	return from + time.Duration(s.rand.Int64N(int64(to-from))).Truncate(time.Millisecond)
}

// notef adds a line to the story that a failure prints.
func (s *scene) notef(format string, args ...any) {
	s.addEvent(Event{Kind: KindFault, Text: "> " + fmt.Sprintf(format, args...)})
}

// failf ends the scene, and prints its story without the runs of the job.
func (s *scene) failf(format string, args ...any) {
	s.t.Helper()
	var story strings.Builder
	for _, e := range slices.DeleteFunc(s.report.Events, func(e Event) bool { return e.Path == reportPath }) {
		fmt.Fprintf(&story, "%9.3f %s\n", e.At.Seconds(), e.Text)
	}
	s.t.Fatalf("at %v: %s\n%d nodes, %+v\n%s", s.now, fmt.Sprintf(format, args...), len(s.hosts), s.app, &story)
}

package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"log/slog"
	"math/rand/v2"
	"os/exec"
	"path"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

var (
	libraryTraces = flag.Uint64("library.traces", 1000, "how many traces TestLibrary compares")
	librarySeed   = flag.Uint64("library.seed", 1, "the seed of those traces")
)

// More values of step.why. With these, step.worker may also be a supervisor.
const (
	removeChild = 3
	addChild    = 4 // as the trace first had it, but as the last child of its supervisor
)

// drawWithEdits returns a trace in which children are removed and added between the exits. No start fails.
func drawWithEdits(seed, number uint64) *trace {
	t, r := draw(seed, number), rand.New(rand.NewPCG(number, seed))
	size := 0
	t.walk(func(int, string, child) { size++ })
	for i := range t.steps {
		t.steps[i].fails = 0
	}
	for range 1 + r.IntN(5) {
		which, at := 1+r.IntN(size), 0
		for _, what := range []int{removeChild, addChild} {
			if r.IntN(5) > 0 {
				at += r.IntN(min(4, len(t.steps)-at+1))
				t.steps = slices.Insert(t.steps, at, step{after: r.IntN(2), worker: which, why: what})
				at++
			}
		}
	}
	return t
}

// libraryPlayer runs a trace with real goroutines. Like machine, it lets one of them start or stop at a time.
type libraryPlayer struct {
	t        *testing.T
	handle   *supervisor.Handle
	paths    []string // by number
	children map[string]supervisor.Child
	out      []byte

	mu    sync.Mutex
	runs  map[string]*componentRun
	step  int
	loose map[int]bool // the steps in which a supervisor gave up or shut down
}

// componentRun is one call of a component, which returns what it receives from exit.
type componentRun struct {
	ctx  context.Context
	exit chan error
	isUp bool
}

func (p *libraryPlayer) newComponent(path string) supervisor.ComponentFunc {
	return func(ctx context.Context) error {
		run := &componentRun{ctx: ctx, exit: make(chan error)}
		p.mu.Lock()
		p.runs[path] = run
		p.mu.Unlock()
		return <-run.exit
	}
}

func (p *libraryPlayer) onEntry(e supervisor.Entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if d := e.Decision; d != nil && (d.Verdict == tree.VerdictEscalate || d.Verdict == tree.VerdictShutdown) {
		p.loose[p.step] = true
	}
}

// build returns the supervisor with the given number, and leaves number at its last child.
func (p *libraryPlayer) build(s *super, number *int) *supervisor.Supervisor {
	b := supervisor.New(treeName).WithStrategy(strategies[s.strategy]).WithRestartPolicy(s.policy()).
		WithAutoShutdown(shutdowns[s.auto]).WithLogger(slog.New(slog.DiscardHandler)).WithEvents(p.onEntry)
	for _, c := range s.children {
		*number++
		at := p.paths[*number]
		added := supervisor.Child{ID: path.Base(at), RestartType: restartTypes[c.restart], Significant: c.significant}
		if c.sup == nil {
			added.Component, added.Ready = p.newComponent(at), true
		} else {
			added.Component = p.build(c.sup, number)
		}
		p.children[at] = added
		b.Add(added)
	}
	sup, err := b.Build()
	if err != nil {
		p.t.Fatal(err)
	}
	return sup
}

// advance lets the last cancelled component return or, if there is none, the first new component get ready.
func (p *libraryPlayer) advance() bool {
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	alive := p.handle.Alive()
	for _, at := range slices.Backward(alive) {
		if run := p.runs[at]; run.ctx.Err() != nil {
			p.out = append(p.out, stopped, byte(slices.Index(p.paths, at)))
			run.exit <- nil
			return true
		}
	}
	for _, at := range alive {
		if run := p.runs[at]; !run.isUp {
			p.out = append(p.out, started, byte(slices.Index(p.paths, at)))
			run.isUp = true
			supervisor.Ready(run.ctx)
			return true
		}
	}
	return false
}

// finishStep plays all starts and stops that are due, and reports whether the supervisor still runs.
func (p *libraryPlayer) finishStep() bool {
	for p.advance() {
	}
	select {
	case <-p.handle.Done():
		p.out = append(p.out, dead)
		return false
	default:
		p.out = append(p.out, end)
		return true
	}
}

func (p *libraryPlayer) beginStep(s step, seen map[string]int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.step++
	switch at := p.paths[s.worker]; {
	case s.why == removeChild:
		noWait, cancel := context.WithCancel(p.t.Context())
		cancel()
		if err := p.handle.Remove(noWait, at); !errors.Is(err, tree.ErrUnknown) {
			seen["removed"]++
		}
	case s.why == addChild:
		if err := p.handle.Add(path.Dir(at), p.children[at]); err != nil {
			p.out = append(p.out, absent)
			seen["refused"]++
		} else {
			seen["added"]++
		}
	case !slices.Contains(p.handle.Alive(), at):
		p.out = append(p.out, absent)
	case s.why == 0:
		p.runs[at].exit <- errors.New("crash")
	default:
		p.runs[at].exit <- nil
	}
}

// playLibrary is like ours, for the Go library. It counts the edits in seen.
func playLibrary(t *testing.T, tr *trace, seen map[string]int) (out []byte, loose map[int]bool) {
	p := &libraryPlayer{
		t: t, paths: []string{treeName}, children: make(map[string]supervisor.Child),
		runs: make(map[string]*componentRun), loose: make(map[int]bool),
	}
	tr.walk(func(_ int, path string, _ child) { p.paths = append(p.paths, path) })
	ctx, stop := context.WithCancel(t.Context())
	defer p.finishStep()
	defer stop()
	var err error
	if p.handle, err = p.build(&tr.root, new(0)).Start(ctx); err != nil {
		t.Fatal(err)
	}
	for i := 0; p.finishStep() && i < len(tr.steps); i++ {
		time.Sleep(time.Duration(tr.steps[i].after) * time.Second)
		p.beginStep(tr.steps[i], seen)
	}
	return p.out, p.loose
}

// TestLibrary compares Handle.Add and Handle.Remove with OTP's start_child, terminate_child and delete_child.
func TestLibrary(t *testing.T) {
	o, seen := startOTP(t), make(map[string]int)
	var traces []*trace
	for number := range *libraryTraces {
		traces = append(traces, drawWithEdits(*librarySeed, number))
	}
	answers, err := o.ask(traces)
	if err != nil {
		t.Fatal(err)
	}
	for number, tr := range traces {
		synctest.Test(t, func(t *testing.T) {
			out, loose := playLibrary(t, tr, seen)
			if !bytes.Equal(masked(out, loose), masked(answers[number], loose)) {
				t.Fatalf("trace %d of seed %d\nours:   %s\ntheirs: %s\nsteps:  %+v\n%s",
					number, *librarySeed, story(out), story(answers[number]), tr.steps, (&trace{root: tr.root}).script())
			}
		})
	}
	t.Log(seen)
	if min(seen["added"], seen["removed"], seen["refused"]) < int(*libraryTraces/4) {
		t.Error("the traces have too few edits")
	}
}

// startOTP starts an Erlang that answers traces until the test ends.
func startOTP(t *testing.T) *otp {
	if _, err := exec.LookPath("erl"); err != nil {
		t.Skip("needs the program erl")
	}
	dir := t.TempDir()
	if err := build(dir); err != nil {
		t.Fatal(err)
	}
	o, err := run(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { o.close() })
	return o
}

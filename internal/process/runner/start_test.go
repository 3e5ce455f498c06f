package runner

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"time"
)

// slowStep is an extra, last start step. For the key "slow" it blocks until release is called, whatever becomes
// of its context.
type slowStep struct {
	*rig
	began    chan context.Context
	result   chan error
	returned chan struct{} // closed when the runner has received the result
	applied  chan struct{} // closed when the runner has used the result
}

func newSlowStep(t *testing.T) *slowStep {
	r, err := newRunner(t, Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	s := &slowStep{began: make(chan context.Context, 1), result: make(chan error), returned: make(chan struct{}), applied: make(chan struct{})}
	r.steps = append(slices.Clone(startSteps), s.step)
	s.rig = startRig(t, r)
	return s
}

func (s *slowStep) step(r *Runner, p *proc) error {
	if p.key != "slow" {
		return nil
	}
	suspended := make(chan struct{})
	return r.runInBackground(p, backgroundWork{
		run: func(ctx context.Context) startStep {
			<-suspended
			s.began <- ctx
			err := <-s.result
			return func(*Runner, *proc) error {
				close(s.applied)
				return err
			}
		},
		onSlow:    func() { close(suspended) },
		afterSlow: func() { close(s.returned) },
	})
}

// startAndBlock starts spec under the key "slow", and returns the context of the step once that blocks.
func (s *slowStep) startAndBlock(spec Spec) context.Context {
	s.Helper()
	spec.Key, spec.Argv = "slow", []string{"sleep", "100"}
	s.start(spec)
	select {
	case ctx := <-s.began:
		return ctx
	case <-time.After(patience):
		s.Fatal("the step has not begun")
		return nil
	}
}

func (s *slowStep) release(err error) {
	s.result <- err
	<-s.returned
}

func (s *slowStep) expectDropped() {
	s.Helper()
	select {
	case <-s.applied:
		s.Error("the result of a cancelled step was used")
	default:
	}
}

func TestWaitingStepDelaysNoOtherStart(t *testing.T) {
	s := newSlowStep(t)
	ctx := s.startAndBlock(Spec{})
	s.sh("other", "sleep 100")
	s.wait("other", Up)
	if live := s.Live(); len(live) != 2 || live[1].PID != 0 || ctx.Err() != nil {
		t.Errorf("while the step waits: %+v, %v", live, ctx.Err())
	}
	s.release(nil)
	s.wait("slow", Up)
}

func TestWaitingStepFailsTheStart(t *testing.T) {
	s := newSlowStep(t)
	s.startAndBlock(Spec{})
	s.release(errors.New("no luck"))
	if e := s.wait("slow", Failed); e.Err != "no luck" {
		t.Errorf("got %s", e)
	}
}

// TestStopDuringWaitLeavesNothing: the child ends at once, without waiting for the step.
func TestStopDuringWaitLeavesNothing(t *testing.T) {
	for name, stop := range map[string]func(*Runner){
		"stop": func(r *Runner) { r.Stop("slow", "test") },
		"kill": func(r *Runner) { r.Kill("slow") },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSlowStep(t)
			ctx := s.startAndBlock(Spec{Secrets: Secrets{Env: []string{"A=b"}}})
			defer s.release(nil)
			secrets, _ := s.secretsFolder("slow")
			if _, err := os.Stat(secrets); err != nil {
				t.Fatal(err)
			}
			stop(s.Runner)
			if e := s.wait("slow", Failed); e.Err != errCancelled.Error() || !e.Requested || e.PID != 0 {
				t.Errorf("got %s", e)
			}
			if ctx.Err() == nil {
				t.Error("the step was not cancelled")
			}
			if live := s.Live(); len(live) > 0 || !isMissing(secrets) {
				t.Errorf("left: %+v, or the folder %s", live, secrets)
			}
		})
	}
}

// TestLateResultIsDropped: it reaches neither the stopped child nor its successor with the same key.
func TestLateResultIsDropped(t *testing.T) {
	s := newSlowStep(t)
	s.startAndBlock(Spec{})
	s.Stop("slow", "test")
	s.wait("slow", Failed)
	hook := newStage(t)
	s.start(Spec{Key: "slow", Dir: hook.dir, Argv: []string{"true"}, Hooks: &Hooks{BeforeStart: shellHooks(gate("before"))}})
	s.wait("slow", Preparing)
	s.release(errors.New("late"))
	s.sh("other", "sleep 100") // the queue is in order, so this comes after anything that the result has queued
	s.wait("other", Up)
	s.expectDropped()
	if live := s.Live(); len(live) != 2 || live[1].PID != 0 {
		t.Errorf("the successor does not wait for its hook any more: %+v", live)
	}
}

// TestRunnerEndsDuringWait: neither a shutdown nor an upgrade waits for a step.
func TestRunnerEndsDuringWait(t *testing.T) {
	for name, detach := range map[string]bool{"shutdown": false, "upgrade": true} {
		t.Run(name, func(t *testing.T) {
			s := newSlowStep(t)
			ctx := s.startAndBlock(Spec{})
			if detach {
				s.Detach()
			}
			if err := s.stop(); err != nil || ctx.Err() == nil {
				t.Errorf("Run: %v; context of the step: %v", err, ctx.Err())
			}
			s.release(nil)
			s.expectDropped()
			if len(s.queue) > 0 {
				t.Error("the child was queued again")
			}
		})
	}
}

func TestLeaseEndsDuringWait(t *testing.T) {
	s := newSlowStep(t)
	s.Hold(BootTime() + time.Hour)
	s.startAndBlock(Spec{Exclusive: true})
	s.Hold(BootTime())
	s.release(nil)
	if e := s.wait("slow", Failed); !e.Fenced || e.PID != 0 {
		t.Errorf("got %+v", e)
	}
}

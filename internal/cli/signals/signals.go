package signals

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/exit"
)

// Handler cancels the program's context at the first SIGINT, SIGTERM or SIGHUP. At the second
// signal it exits the program, unless a command has called ClaimSecondSignal. The processes of a node
// follow other rules: see EnterNodeMode.
type Handler struct {
	ch            chan os.Signal
	done          chan struct{}
	secondSignal  chan struct{}
	secondClaimed atomic.Bool
	nohup         bool
	role          atomic.Int32
	wg            sync.WaitGroup
}

// The roles of a process: a command, a node's keeper with or without a terminal, or an agent.
const (
	roleCommand int32 = iota
	roleKeeperAtTerminal
	roleKeeperAsService
	roleAgent
)

// nohupKey is set in the environment of a keeper that was started with nohup, so that the new binary
// still knows this after an upgrade.
const nohupKey = "SELFWARE_NOHUP"

// Catch starts to handle signals, and returns the context that they cancel. The caller must call Stop.
func Catch(parent context.Context) (*Handler, context.Context) {
	ctx, cancel := context.WithCancelCause(parent)
	s := &Handler{ch: make(chan os.Signal, 2), done: make(chan struct{}), secondSignal: make(chan struct{})}
	signal.Notify(s.ch, syscall.SIGINT, syscall.SIGTERM)
	s.nohup = signal.Ignored(syscall.SIGHUP) || os.Getenv(nohupKey) != ""
	if !s.nohup {
		signal.Notify(s.ch, syscall.SIGHUP)
	}
	s.wg.Go(func() {
		defer cancel(nil)
		for {
			select {
			case sig := <-s.ch:
				switch first := ctx.Err() == nil; {
				case s.shouldIgnore(sig, first):
				case first:
					cancel(fmt.Errorf("interrupted by a signal (%v)", sig))
				case !s.secondClaimed.Load():
					os.Exit(exit.Failed)
				default:
					close(s.secondSignal)
					return
				}
			case <-s.done:
				return
			}
		}
	})
	return s, ctx
}

// shouldIgnore reports whether a signal has no effect. first is true if no signal has canceled the
// context yet.
func (s *Handler) shouldIgnore(sig os.Signal, first bool) bool {
	switch role := s.role.Load(); {
	case role == roleCommand:
		return false
	case sig == syscall.SIGHUP:
		return role != roleKeeperAtTerminal || !first
	default:
		return !first && (role == roleAgent || sig != syscall.SIGINT)
	}
}

// ClaimSecondSignal returns a channel that is closed at the second signal. That signal then no longer
// exits the program.
func (s *Handler) ClaimSecondSignal() <-chan struct{} {
	s.secondClaimed.Store(true)
	return s.secondSignal
}

// Stop ends the handling of signals.
func (s *Handler) Stop() {
	signal.Stop(s.ch)
	close(s.done)
	s.wg.Wait()
}

// InterruptedError is the error of a command that was waiting when the user interrupted it.
type InterruptedError struct{ error }

// AsInterrupted marks err as an InterruptedError.
func AsInterrupted(err error) error { return InterruptedError{err} }

// ExplainInterrupt returns err, unless the user has interrupted the command. In that case the error says
// what continues in the cluster, and how to watch or stop it.
func ExplainInterrupt(c *cli.Context, err error, whatContinues, advice string) error {
	if c.Context.Err() == nil {
		return err
	}
	return InterruptedError{fmt.Errorf("%w: %s; %s", context.Cause(c.Context), whatContinues, advice)}
}

// IgnoreIfInterrupted returns nil if the user has interrupted the command, which is the normal way to
// stop following. Otherwise it returns err.
func IgnoreIfInterrupted(c *cli.Context, err error) error {
	if c.Context.Err() != nil {
		return nil
	}
	return err
}

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/selfware/selfware/keeper"
)

// signals ends the program's context at the first SIGINT, SIGTERM or SIGHUP, and the program
// itself at the second, unless a command handles that one (second). With the processes of a node
// it is different: see serve.
type signals struct {
	ch    chan os.Signal
	done  chan struct{}
	again chan struct{}
	taken atomic.Bool
	nohup bool
	role  atomic.Int32
	wg    sync.WaitGroup
}

// Roles of a process: a command, the keeper of a node at a terminal or without one, or an agent.
const (
	isCommand int32 = iota
	atTerminal
	isService
	isAgent
)

// nohupKey is set in the environment of a keeper that was started with nohup. The next binary of an
// upgrade needs to know.
const nohupKey = "SELFWARE_NOHUP"

func catchSignals(parent context.Context) (*signals, context.Context) {
	ctx, cancel := context.WithCancelCause(parent)
	s := &signals{ch: make(chan os.Signal, 2), done: make(chan struct{}), again: make(chan struct{})}
	signal.Notify(s.ch, syscall.SIGINT, syscall.SIGTERM)
	if s.nohup = signal.Ignored(syscall.SIGHUP) || os.Getenv(nohupKey) != ""; !s.nohup {
		signal.Notify(s.ch, syscall.SIGHUP)
	}
	s.wg.Go(func() {
		defer cancel(nil)
		for {
			select {
			case sig := <-s.ch:
				switch first := ctx.Err() == nil; {
				case s.drops(sig, first):
				case first:
					cancel(fmt.Errorf("ended by signal (%v)", sig))
				case !s.taken.Load():
					os.Exit(exitFailed)
				default:
					close(s.again)
					return
				}
			case <-s.done:
				return
			}
		}
	})
	return s, ctx
}

// serve tells that this process is one of a node from now on. Who sends a signal often reaches all
// of them, or several times: systemctl kill, pkill. So only a second Ctrl-C ends a node at once. A
// hangup ends one that has a terminal; others are services, to which it means "read your
// configuration". A log that nobody reads any more (SIGPIPE) ends none.
//
// The signals are caught, not ignored: children would inherit that.
func (s *signals) serve(agent bool) {
	role := isService
	switch {
	case agent:
		role = isAgent
	case !s.nohup && keeper.HasTerminal():
		role = atTerminal
	}
	if s.nohup {
		os.Setenv(nohupKey, "1")
	}
	s.role.Store(role)
	signal.Notify(s.ch, syscall.SIGHUP)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
}

// drops tells whether a signal does nothing. first: none has ended the context.
func (s *signals) drops(sig os.Signal, first bool) bool {
	switch role := s.role.Load(); {
	case role == isCommand:
		return false
	case sig == syscall.SIGHUP:
		return role != atTerminal || !first
	default:
		return !first && (role == isAgent || sig != syscall.SIGINT)
	}
}

// second returns a channel that is closed at the second signal, which then does not end the
// program.
func (s *signals) second() <-chan struct{} {
	s.taken.Store(true)
	return s.again
}

func (s *signals) stop() {
	signal.Stop(s.ch)
	close(s.done)
	s.wg.Wait()
}

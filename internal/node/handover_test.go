package node

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

// slowNode has the parts of a real node, each replaced by one that takes a given time to end.
type slowNode struct {
	delays   map[string]time.Duration // by part, and for "close"
	fails    string                   // the part that fails at once
	leaseAge func() (time.Duration, bool)

	mu    sync.Mutex
	ended map[string]time.Duration // since the handover began
}

var errPart = errors.New("the part has failed")

func freshLease() (time.Duration, bool) { return 0, true }

// handOver returns when the agent has ended and when the handover has, both since its beginning.
func (s *slowNode) handOver(t *testing.T, times decide.Times) (agent, all time.Duration, err error) {
	began := time.Now()
	s.ended = make(map[string]time.Duration)
	end := func(name string) {
		select {
		case <-time.After(s.delays[name]):
		case <-t.Context().Done():
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.ended[name] = time.Since(began)
	}
	parts := (&Node{gossip: noGossip{}}).partsInStartOrder()
	for i, p := range parts {
		parts[i].run = func(ctx context.Context) error {
			if p.name == s.fails {
				return errPart
			}
			<-ctx.Done()
			end(p.name)
			return nil
		}
	}
	started := startParts(t.Context(), parts)
	synctest.Wait()
	h := handover{times: times, log: slog.New(slog.DiscardHandler), leaseAge: s.leaseAge, close: func() error { end("close"); return nil }}
	err = h.run(started)
	agent, _ = s.endOf(agentPart)
	return agent, time.Since(began), err
}

func (s *slowNode) endOf(name string) (at time.Duration, ended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, ended = s.ended[name]
	return at, ended
}

// TestHandoverIsBounded: whichever part hangs, the next agent gets most of the lease, and the
// keeper need not kill this process.
func TestHandoverIsBounded(t *testing.T) {
	names := []string{"close"}
	for _, p := range (&Node{gossip: noGossip{}}).partsInStartOrder() {
		if p.name != agentPart {
			names = append(names, p.name)
		}
	}
	for _, profile := range []gossip.Profile{gossip.Fast, gossip.LAN, gossip.WAN, gossip.Cloud, gossip.Patient} {
		for _, name := range names {
			synctest.Test(t, func(t *testing.T) {
				times := decide.TimesOf(profile)
				s := slowNode{delays: map[string]time.Duration{name: time.Hour}, leaseAge: freshLease}
				agent, all, err := s.handOver(t, times)
				if err != nil || all-agent > min(times.Fence/4, times.Return/2) || all >= 10*time.Second {
					t.Errorf("%s, %s hangs: the agent ended after %v, the handover after %v: %v", profile, name, agent, all, err)
				}
				if _, closed := s.endOf("close"); closed {
					t.Errorf("%s: the stores were closed while %s still ran", profile, name)
				}
			})
		}
	}
}

func TestHandoverEndsTheAPIBeforeTheAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slow = 3 * time.Second
		s := slowNode{delays: map[string]time.Duration{"api": slow, "notify": slow}, leaseAge: freshLease}
		agent, all, err := s.handOver(t, decide.TimesOf(gossip.LAN))
		if _, closed := s.endOf("close"); agent != slow || all != slow || !closed || err != nil {
			t.Errorf("the agent ended after %v, the handover after %v, want both after %v; closed: %v, error: %v", agent, all, slow, closed, err)
		}
	})
}

func TestHandoverWaitsForAFreshLease(t *testing.T) {
	for _, tt := range []struct {
		name, fails   string
		needed        bool
		renewed, want time.Duration
	}{
		{name: "renewed after an election", needed: true, renewed: time.Second, want: time.Second},
		{name: "no leader", needed: true, renewed: time.Hour, want: prepareTimeout},
		{name: "no exclusive child", renewed: time.Hour},
		{name: "a part has failed", fails: "cluster", needed: true, renewed: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := slowNode{fails: tt.fails, leaseAge: func() (time.Duration, bool) {
				if time.Since(began) < tt.renewed {
					return 2 * time.Second, tt.needed
				}
				return 0, tt.needed
			}}
			agent, _, err := s.handOver(t, decide.TimesOf(gossip.LAN))
			if agent != tt.want || errors.Is(err, errPart) != (tt.fails != "") {
				t.Errorf("%s: the agent ended after %v, want %v; error: %v", tt.name, agent, tt.want, err)
			}
		})
	}
}

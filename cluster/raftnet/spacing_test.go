package raftnet

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const testGap = 80 * time.Millisecond

// spacedLink is a transport with a HeartbeatGap, and a server whose log ends with entry 1.
type spacedLink struct {
	*Transport
	t *testing.T
}

func newSpacedLink(t *testing.T) spacedLink {
	sim := newPipeNet()
	leader := New(Config{Layer: NewLayer(LayerConfig{Listener: sim.listen("a"), Dial: sim.dial}), HeartbeatGap: testGap})
	follower := New(Config{Layer: NewLayer(LayerConfig{Listener: sim.listen("b"), Dial: sim.dial})})
	t.Cleanup(func() { leader.Close(); follower.Close() })
	go func() {
		for {
			select {
			case rpc := <-follower.Consumer():
				req := rpc.Command.(*raft.AppendEntriesRequest)
				rpc.Respond(&raft.AppendEntriesResponse{Term: req.Term, Success: req.PrevLogEntry <= 1}, nil)
			case <-t.Context().Done():
				return
			}
		}
	}()
	return spacedLink{leader, t}
}

// send returns for how long a request was held back. It sends a heartbeat if previous is 0.
func (l spacedLink) send(term, previous uint64) time.Duration {
	began := time.Now()
	if err := l.AppendEntries("b", "b", &raft.AppendEntriesRequest{Term: term, PrevLogEntry: previous}, new(raft.AppendEntriesResponse)); err != nil {
		l.t.Error(err)
	}
	return time.Since(began)
}

func TestHeartbeatIsHeldOnlyWhileItIsUnnecessary(t *testing.T) {
	const heartbeat, accepted, refused, later = 0, 1, 2, testGap / 4
	for name, c := range map[string]struct {
		before func(spacedLink) // runs after an accepted append in term 1
		term   uint64
		want   time.Duration
	}{
		"after an append":   {func(spacedLink) {}, 1, testGap},
		"in a newer term":   {func(spacedLink) {}, 2, 0},
		"accepted append":   {func(l spacedLink) { time.AfterFunc(later, func() { l.send(1, accepted) }) }, 1, later + testGap},
		"refused append":    {func(l spacedLink) { time.AfterFunc(later, func() { l.send(1, refused) }) }, 1, testGap},
		"hurry begins":      {func(l spacedLink) { time.AfterFunc(later, func() { l.HurryHeartbeats() }) }, 1, later},
		"hurry has ended":   {func(l spacedLink) { l.HurryHeartbeats()() }, 1, testGap},
		"one hurry is left": {func(l spacedLink) { l.HurryHeartbeats(); l.HurryHeartbeats()() }, 1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newSpacedLink(t)
				if held := l.send(1, heartbeat) + l.send(1, accepted); held != 0 {
					t.Errorf("the first heartbeat and the append after it were held for %v", held)
				}
				c.before(l)
				if held := l.send(c.term, heartbeat); held != c.want {
					t.Errorf("the heartbeat was held for %v, want %v", held, c.want)
				}
			})
		})
	}
}

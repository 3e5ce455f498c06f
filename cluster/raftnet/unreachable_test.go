package raftnet

import (
	"testing"
	"testing/synctest"
	"time"
)

// inTerm runs f with a leader whose first peer has been silent for a minute.
func inTerm(t *testing.T, f func(t *testing.T, v *victim, silent *peer)) {
	synctest.Test(t, func(t *testing.T) {
		v := start(t, true)
		<-v.notify
		v.peers[0].silent.Store(true)
		if err := v.Barrier(time.Second).Error(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		f(t, v, v.peers[0])
	})
}

// TestSilentServerIsSentEntriesOnceItIsBack: raft alone would wait for up to 10 s more.
func TestSilentServerIsSentEntriesOnceItIsBack(t *testing.T) {
	inTerm(t, func(t *testing.T, v *victim, silent *peer) {
		trans := v.trans.(*Transport)
		if f := trans.Follower(silent.id); f.Match >= v.LastIndex() {
			t.Fatalf("it has entries that it never acknowledged: %+v", f)
		}
		silent.silent.Store(false)
		time.Sleep(2 * time.Second) // a request that it swallowed takes 1 s to fail
		if f := trans.Follower(silent.id); f.Match != v.LastIndex() || f.Term != v.CurrentTerm() {
			t.Errorf("2 s after it is back, of %d entries: %+v", v.LastIndex(), f)
		}
	})
}

// TestSilentServerWithNewerTerm: its answer to a heartbeat is enough for the leader to
// find out that its term is over, though raft looks only at answers to entries.
func TestSilentServerWithNewerTerm(t *testing.T) {
	inTerm(t, func(t *testing.T, v *victim, silent *peer) {
		silent.newer.Store(v.CurrentTerm() + 5)
		silent.silent.Store(false)
		select {
		case <-v.notify:
		case <-time.After(2 * time.Second):
			t.Errorf("it is %s in term %d", v.State(), v.CurrentTerm())
		}
	})
}

// lastRequestsTime is how long raft may still send requests after it has stopped replicating to a server.
// Its goroutines choose at random between the signal to stop and another request, and each request to a
// silent server takes a second to fail.
const lastRequestsTime = 30 * time.Second

// TestNobodyWaitsForServersInVain checks that a leader stops asking a silent server, and stops waiting for
// its answer, when the server is removed, the leader loses its term, or the leader shuts down.
func TestNobodyWaitsForServersInVain(t *testing.T) {
	for name, end := range map[string]func(t *testing.T, v *victim){
		"removed": func(t *testing.T, v *victim) {
			if err := v.RemoveServer("b", 0, 0).Error(); err != nil {
				t.Fatal(err)
			}
		},
		"deposed": func(t *testing.T, v *victim) {
			v.peers[1].silent.Store(true)
			<-v.notify
			v.peers[1].refuses.Store(true)
		},
		"shut down": func(t *testing.T, v *victim) {
			go func() { <-v.notify }()
			began := time.Now()
			if err := v.Shutdown().Error(); err != nil || time.Since(began) > lastRequestsTime {
				t.Errorf("after %v: %v", time.Since(began), err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inTerm(t, func(t *testing.T, v *victim, silent *peer) {
				silent.refuses.Store(true)
				end(t, v)
				time.Sleep(lastRequestsTime)
				before := silent.asked.Load()
				time.Sleep(time.Minute)
				if n := silent.asked.Load() - before; n > 0 {
					t.Errorf("it was asked %d times", n)
				}
			})
		})
	}
}

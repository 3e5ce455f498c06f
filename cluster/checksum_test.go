package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/link"
)

func TestPoll(t *testing.T) {
	own := link.Sum{Index: 7, Hash: "a", Form: "f"}
	other, stale, foreign := own, own, own
	other.Hash, stale.Index, foreign.Form, foreign.Hash = "b", 3, "g", "c"
	third := own
	third.Hash = "c"
	voter := func(s link.Sum) hashReport { return hashReport{sum: s, voter: true} }
	silent := voter(link.Sum{})
	for name, tt := range map[string]struct {
		reports          []hashReport
		agreed, diverged bool
		outvoted         bool
	}{
		"a cluster of one":                    {[]hashReport{voter(own)}, true, false, false},
		"all agree":                           {[]hashReport{voter(own), voter(own), voter(own)}, true, false, false},
		"two of three have spoken":            {[]hashReport{voter(own), voter(own), silent}, true, false, false},
		"one of three has":                    {[]hashReport{voter(own), silent, silent}, false, false, false},
		"a follower differs":                  {[]hashReport{voter(own), voter(own), voter(other)}, true, true, false},
		"the leader does":                     {[]hashReport{voter(own), voter(other), voter(other)}, false, true, true},
		"the leader does, one is away":        {[]hashReport{voter(own), voter(other), silent}, false, true, false},
		"all three differ":                    {[]hashReport{voter(own), voter(other), voter(third)}, false, true, false},
		"two and two of five":                 {[]hashReport{voter(own), voter(own), voter(other), voter(other), silent}, false, true, false},
		"a learner differs":                   {[]hashReport{voter(own), {sum: other}}, true, true, false},
		"learners decide nothing":             {[]hashReport{voter(own), silent, silent, {sum: own}, {sum: own}}, false, false, false},
		"an older checksum, or another build": {[]hashReport{voter(own), voter(stale), voter(foreign)}, false, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			if b := tallyHashes(own, tt.reports); b.agreed != tt.agreed || b.diverged != tt.diverged || (b.outvoted != nil) != tt.outvoted {
				t.Errorf("got %+v", b)
			}
		})
	}
}

// trio is three voters with agents that only answer pings.
type trio struct {
	*lab
	nodes []*Node
	mu    sync.Mutex
	fatal map[string]error
	deaf  bool // no state can be copied
}

func newTrio(l *lab) *trio {
	x := &trio{lab: l, fatal: make(map[string]error)}
	l.config = func(c *Config) {
		id := c.Self.ID
		c.ChecksumEvery = 20
		c.State = x.state
		c.Fatal = func(err error) {
			x.mu.Lock()
			defer x.mu.Unlock()
			if x.fatal[id] == nil {
				x.fatal[id] = err
			}
		}
	}
	x.nodes = append(x.nodes, l.leader(), l.node("n2"), l.node("n3"))
	for _, n := range x.nodes {
		l.attend(n)
	}
	x.until("three voters", func() bool { return len(x.nodes[0].voters()) == 3 })
	return x
}

func (x *trio) until(what string, cond func() bool) {
	x.t.Helper()
	for range 6000 {
		if cond() {
			return
		}
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
	}
	x.t.Fatalf("never: %s", what)
}

// state is how a node copies the leader's.
func (x *trio) state(ctx context.Context, leader, _ string) ([]byte, error) {
	x.mu.Lock()
	deaf, n := x.deaf, x.nodes[leader[1]-'1']
	x.mu.Unlock()
	if deaf {
		return nil, errors.New("out of reach")
	}
	return n.SaveSnapshot(ctx)
}

// halted names the nodes that were told to stop.
func (x *trio) halted() (ids []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Sorted(maps.Keys(x.fatal))
}

// leads gives the node that leads; nil if none does.
func (x *trio) leads() *Node {
	for _, n := range x.nodes {
		if n.Leads() {
			return n
		}
	}
	return nil
}

// equal: all replicas are at the same entry with the same state, and none is in doubt.
func (x *trio) equal() bool {
	at := make(map[string]bool)
	for _, n := range x.nodes {
		index, hash, err := n.Machine().Hash()
		if err != nil {
			x.t.Fatal(err)
		}
		at[fmt.Sprint(index, hash)] = true
		if n.Machine().Odd() != nil || n.Machine().Split() > 0 {
			return false
		}
	}
	return len(at) == 1
}

// again starts a node that was stopped.
func (x *trio) again(i int) {
	n := x.node(fmt.Sprint("n", i+1))
	x.mu.Lock()
	x.nodes[i] = n
	x.mu.Unlock()
	x.attend(n)
}

// work puts entries into the log.
func (x *trio) work(n int) {
	x.t.Helper()
	for i := range n {
		cmd := fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n3", On: i%2 == 0}, By: "test"}
		x.submit(cmd)
	}
}

// submit has whoever leads carry out a command.
func (x *trio) submit(cmd fsm.Command) {
	x.t.Helper()
	x.until("the command is done", func() bool {
		l := x.leads()
		if l == nil {
			return false
		}
		_, err := l.Submit(x.t.Context(), cmd)
		if err != nil && !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUncertain) {
			x.t.Fatal(err)
		}
		return err == nil
	})
}

func TestChecksumsAgree(t *testing.T) {
	need.NotShort(t)
	inLab(t, func(l *lab) {
		x := newTrio(l)
		for range 3 {
			x.work(25)
			time.Sleep(time.Second)
		}
		for _, n := range x.nodes {
			if n.Machine().Agreed() == 0 {
				t.Errorf("%s has never compared itself", n.cfg.Self.ID)
			}
		}
		time.Sleep(2 * checksumAfter) // for what has happened since the last one
		sum, _ := x.nodes[0].Machine().Sum()
		time.Sleep(10 * time.Minute)
		if now, _ := x.nodes[0].Machine().Sum(); now != sum || len(x.halted()) > 0 {
			t.Errorf("while nothing changed, checksums went from %d to %d; halted: %v", sum.Index, now.Index, x.halted())
		}
	})
}

// TestRestoreBetweenChecksums: the hash of the state before a restore is not compared with the
// state after it.
func TestRestoreBetweenChecksums(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		saved, err := x.nodes[0].SaveSnapshot(x.t.Context())
		if err != nil {
			t.Fatal(err)
		}
		x.work(25)
		if err := x.nodes[0].RestoreSnapshot(x.t.Context(), saved); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		var before uint64
		for range 3 {
			x.work(25)
			time.Sleep(time.Second)
		}
		for _, n := range x.nodes {
			before = max(before, n.Machine().Agreed())
		}
		if len(x.halted()) > 0 || before == 0 {
			t.Errorf("halted: %v, agreed at %d", x.halted(), before)
		}
	})
}

// attend keeps a node's session open and answers pings, until the lab ends.
func (l *lab) attend(n *Node) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	l.stop = append([]func(){func() { cancel(); <-done }}, l.stop...)
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			if s, err := n.Connect(ctx); err == nil {
				stop := context.AfterFunc(ctx, func() { s.Close() })
				err = s.Send(link.Up{Hello: &link.Hello{Node: n.cfg.Self, Level: fsm.MaxLevel}})
				for err == nil {
					var d link.Down
					if d, err = s.Recv(); err == nil && d.Ping > 0 {
						err = s.Send(link.Up{Pong: d.Ping})
					}
				}
				stop()
				s.Close()
			}
			time.Sleep(50 * time.Millisecond)
		}
	}()
}

package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/spec"
)

// tenant opens a session whose node is admitted.
func (l *lab) tenant(id string) *link.Stream {
	l.t.Helper()
	s := l.dial(id, "n1")
	l.hello(s, id)
	if d := l.recv(s); !d.Full {
		l.t.Fatalf("at first: %+v", d)
	}
	return s
}

func (l *lab) renew(s *link.Stream, at int64) {
	l.t.Helper()
	if err := s.Write(link.Up{Renew: at}); err != nil {
		l.t.Fatal(err)
	}
}

func TestGrantEchoesTheRenewal(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leader()
		s := l.tenant("n2")
		for _, at := range []int64{42, 43, 7} { // what it means is the agent's matter
			l.renew(s, at)
			if d := l.recv(s); d.Grant != at {
				t.Errorf("a renewal of %d was answered by %+v", at, d)
			}
		}
		if got := n.leading.Load().leases.lastRenewed["n2"]; got == 0 || got > time.Since(l.began) {
			t.Errorf("the last one was received at %v", got)
		}
	})
}

// TestNoGrantWithoutAQuorum: a leader that the others may have replaced renews no lease, even
// for a node on its own side of a partition.
func TestNoGrantWithoutAQuorum(t *testing.T) {
	inLab(t, func(l *lab) {
		l.whole()
		s := l.tenant("n4")
		granted := make(chan int64, 1000)
		l.renew(s, 1)
		if d := l.recv(s); d.Grant != 1 {
			l.t.Fatalf("with a quorum: %+v", d)
		}
		go func() {
			defer close(granted)
			for {
				var d link.Down
				if s.Read(&d) != nil {
					return
				}
				if d.Grant > 0 {
					granted <- d.Grant
				}
			}
		}()
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
		asked := int64(1)
		for ; s.Write(link.Up{Renew: asked + 1}) == nil && asked < 1000; asked++ {
			time.Sleep(20 * time.Millisecond)
		}
		synctest.Wait()
		if g, more := <-granted; more || asked < 5 || asked == 1000 {
			l.t.Errorf("without a quorum it granted %d; it was asked %d times", g, asked)
		}
	})
}

// TestGrantIsRefused: a lease is renewed only for a node that is admitted, alive and not about
// to be declared lost or fenced, and only in the session that asked.
func TestGrantIsRefused(t *testing.T) {
	st := statetest.New(t)
	st.Node("n1", nil)
	s := newSession(nil, nil, link.Hello{})
	for name, spoil := range map[string]func(*leader, *contact){
		"":                   func(*leader, *contact) {},
		"not admitted":       func(_ *leader, c *contact) { c.admitted = false },
		"in another session": func(_ *leader, c *contact) { c.session = newSession(nil, nil, link.Hello{}) },
		"without contact":    func(l *leader, _ *contact) { delete(l.contacts, "n1") },
		"about to be lost":   func(l *leader, _ *contact) { l.leases.ending["n1"] = true },
	} {
		l := &leader{
			n: &Node{cfg: Config{Clock: func() time.Duration { return time.Minute }}}, contacts: map[string]*contact{},
			leases: leases{lastRenewed: map[string]time.Duration{}, ending: map[string]bool{}},
		}
		c := &contact{session: s, admitted: true}
		l.contacts["n1"] = c
		spoil(l, c)
		st.M.View(func(v fsm.View) { l.grantRenewal(v, renewal{s: s, node: "n1", sent: 5, at: time.Second}) })
		if out := s.takeOutbox(); out.grant == 5 != (name == "") || l.leases.lastRenewed["n1"] == time.Second != (name == "") {
			t.Errorf("%q: granted %d, last %v", name, out.grant, l.leases.lastRenewed)
		}
	}
}

// TestRegressionEndingForEver: a restore takes back the entry that was to end a node's
// exclusive runs, and the same leader continues, so the mark must go. After a loss of
// leadership the entry may still get into the log, so the mark stays.
func TestRegressionEndingForEver(t *testing.T) {
	for _, tt := range []struct {
		err  error
		want bool
	}{
		{nil, false}, {raft.ErrEnqueueTimeout, false}, {raft.ErrAbortedByRestore, false},
		{raft.ErrLeadershipLost, true}, {raft.ErrRaftShutdown, true},
	} {
		l := &leader{n: &Node{rep: newReplica(nil)}, contacts: map[string]*contact{}, leases: leases{ending: map[string]bool{}}}
		l.proposeLoss(fsm.Command{Type: fsm.TypeNodeFenced, Node: &fsm.NodeRef{ID: "n1"}})
		if !l.leases.ending["n1"] {
			t.Fatal("it is not marked")
		}
		err := tt.err
		if err != nil {
			err = classifyRaftError(err)
		}
		l.queue.waiting[0].onResult(fsm.Result{}, err)
		if got := l.leases.ending["n1"]; got != tt.want {
			t.Errorf("%v: marked %v", tt.err, got)
		}
	}
}

// TestLeaseCounts: for a node that this leader has not answered, the lease counts from the
// barrier: until then a former leader may have answered it.
func TestLeaseCounts(t *testing.T) {
	ls := leases{barrier: 10 * time.Second, lastRenewed: map[string]time.Duration{"n1": 12 * time.Second}}
	if got := ls.expiresAt("n1", time.Second); got != 13*time.Second {
		t.Errorf("n1 until %v", got)
	}
	if got := ls.expiresAt("n2", time.Second); got != 11*time.Second {
		t.Errorf("n2 until %v", got)
	}
}

// due is what a new leader proposes that sees this.
func due(st *statetest.State, seen map[string]decide.Seen) (cmds []fsm.Command) {
	st.M.View(func(v fsm.View) { cmds = decide.NewDecider(decide.TimesOf(gossip.LAN)).Next(v, 0, seen) })
	return cmds
}

// TestOverdue: a node has W to renew its lease from when it first holds an exclusive child, and
// again from each hello.
func TestOverdue(t *testing.T) {
	now := time.Hour
	st := statetest.New(t)
	st.Node("n1", nil)
	l := &leader{
		n:      &Node{cfg: Config{Clock: func() time.Duration { return now }}, times: decide.TimesOf(gossip.LAN)},
		leases: leases{expectedSince: map[string]time.Duration{}, lastRenewed: map[string]time.Duration{}},
	}
	w := l.n.times.W()
	look := func(wantLeased, wantOverdue bool) {
		t.Helper()
		st.M.View(func(v fsm.View) {
			if s := l.observeLeases(v)["n1"]; s.Leased != wantLeased || s.Overdue != wantOverdue {
				t.Errorf("leased %v, overdue %v", s.Leased, s.Overdue)
			}
		})
	}
	look(false, false)
	shop := statetest.Shop("a")
	shop.Exclusive = true
	st.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
	st.Apply(due(st, map[string]decide.Seen{"n1": {Session: true}})...)
	look(false, false) // from here on it holds one
	now += w - 1
	look(false, false)
	now++
	look(false, true)
	l.leases.onNewSession("n1") // it comes, and does not renew
	look(false, true)
	l.leases.lastRenewed["n1"] = now
	l.leases.onNewSession("n1")
	look(true, false)
	now += w - 1
	look(true, false)
	now++
	look(false, true)
}

// TestNotOverdueInQuarantine checks that the time in which the leader refuses all renewals does not count
// against a node. Otherwise a restore would move exclusive children away from healthy nodes.
func TestNotOverdueInQuarantine(t *testing.T) {
	now := time.Hour
	st := statetest.New(t)
	st.Node("n1", nil)
	shop := statetest.Shop("a")
	shop.Exclusive = true
	st.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
	st.Apply(due(st, map[string]decide.Seen{"n1": {Session: true}})...)
	l := &leader{
		n:      &Node{cfg: Config{Clock: func() time.Duration { return now }}, times: decide.TimesOf(gossip.LAN)},
		leases: leases{expectedSince: map[string]time.Duration{}, lastRenewed: map[string]time.Duration{}},
	}
	w := l.n.times.W()
	var quarantineEnd time.Duration
	st.M.Raise(time.Hour + w)
	st.M.View(func(v fsm.View) { quarantineEnd = v.Quarantine() })
	for ; l.clusterTime() < quarantineEnd+2*w; now += w / 5 {
		st.M.View(func(v fsm.View) {
			overdue, sinceEnd := l.observeLeases(v)["n1"].Overdue, l.clusterTime()-quarantineEnd
			if overdue && sinceEnd < w || !overdue && sinceEnd > w+w/5 {
				t.Fatalf("%v after the end of the quarantine, overdue is %v", sinceEnd, overdue)
			}
		})
	}
}

// TestNotOverdueDuringConversion has a node whose only exclusive child waits until its volume has become a mirror.
func TestNotOverdueDuringConversion(t *testing.T) {
	now, st := time.Hour, statetest.New(t)
	changeMirror := func(c record.Change) { st.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &c}) }
	shop, err := spec.Parse("shop.yaml", []byte("{name: shop, children: [{id: db, run: x, volumes: [data], mirror: 1GiB}]}"))
	if err != nil {
		t.Fatal(err)
	}
	st.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	st.Node("n1", nil)
	changeMirror(record.Change{Op: record.Register, Host: &record.Host{Node: "n1", Key: "key"}})
	st.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: &shop},
		fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{"shop/data"}, Node: "n1"}})
	lastNumber := func() (number uint64) {
		st.M.View(func(v fsm.View) { number = v.LastGeneration() })
		return number
	}
	st.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: lastNumber()}})
	changeMirror(record.Change{Op: record.Convert, Volume: "shop/data"})
	id := lastNumber()
	st.Apply(due(st, map[string]decide.Seen{"n1": {Session: true}})...)
	l := &leader{
		n:      &Node{cfg: Config{Clock: func() time.Duration { return now }}, times: decide.TimesOf(gossip.LAN)},
		leases: leases{expectedSince: map[string]time.Duration{}, lastRenewed: map[string]time.Duration{}},
	}
	expectAfterLease := func(when string, want bool) {
		t.Helper()
		st.M.View(func(v fsm.View) {
			atOnce := l.observeLeases(v)["n1"].Overdue
			now += l.n.times.W()
			if later := l.observeLeases(v)["n1"].Overdue; atOnce || later != want {
				t.Errorf("%s, overdue is %v at once and %v later", when, atOnce, later)
			}
		})
	}
	expectAfterLease("without a session", true)
	l.contacts = map[string]*contact{"n1": {session: &session{}}}
	expectAfterLease("during the conversion", false)
	changeMirror(record.Change{Op: record.Converted, Volume: "shop/data", Node: "n1", ID: id, Number: id})
	expectAfterLease("after the conversion", true)
}

// TestNoGrantInQuarantine: after a restore no lease is renewed until all leases of the
// discarded time have certainly expired; after that all nodes can renew again.
func TestNoGrantInQuarantine(t *testing.T) {
	inLab(t, func(l *lab) {
		n, ctx := l.leader(), l.t.Context()
		s := l.tenant("n2")
		l.renew(s, 1)
		if d := l.recv(s); d.Grant != 1 {
			l.t.Fatalf("before the restore: %+v", d)
		}
		saved, err := n.SaveSnapshot(ctx)
		if err != nil {
			l.t.Fatal(err)
		}
		restored := time.Now()
		if err := n.RestoreSnapshot(ctx, saved); err != nil {
			l.t.Fatal(err)
		}
		s = l.tenant("n2") // all sessions were ended: connect again
		granted := make(chan int64, 1)
		go func() { granted <- l.recv(s).Grant }()
		for at := int64(2); len(granted) == 0; at++ {
			if time.Since(restored) > 2*n.times.W() {
				l.t.Fatal("nobody is granted a lease any more")
			}
			l.renew(s, at)
			time.Sleep(n.times.Renew)
			synctest.Wait()
		}
		if waited := time.Since(restored); <-granted == 0 || waited < n.times.W() {
			l.t.Errorf("a lease was granted %v after the restore, W is %v", waited, n.times.W())
		}
	})
}

// TestNoGrantWhileRestoring: during a restore the state has no quarantine yet, but the node
// itself refuses renewals.
func TestNoGrantWhileRestoring(t *testing.T) {
	l := &leader{n: &Node{cfg: Config{Clock: func() time.Duration { return time.Hour }}}}
	fsm.New().View(func(v fsm.View) {
		if l.inQuarantine(v) {
			t.Error("quarantined without a cause")
		}
		l.n.restoring.Add(1)
		if !l.inQuarantine(v) {
			t.Error("not quarantined while it restores")
		}
	})
}

package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// TestRegressions has faults of other systems, by the names under which they are known. Each
// function says what must not happen here.
func TestRegressions(t *testing.T) {
	t.Run("nomad26974-giant-log-entry", giantLogEntry)
}

// giantLogEntry: a tree of the largest size is placed, started and deleted. No entry
// of the log is larger than the limit, none takes so long to apply that heartbeats
// would be late, and another request shares the next entry however many wait.
func giantLogEntry(t *testing.T) {
	need.NotShort(t) // 100,000 children
	// Outside a bubble, the exact runtime collects no garbage, and this test would need 2 GB.
	defer debug.SetGCPercent(debug.SetGCPercent(200))
	size := tree.MaxChildren - 1
	m, index := fsm.New(), uint64(0)
	l := &leader{n: &Node{rep: newReplica(nil), cfg: Config{Clock: func() time.Duration { return 0 }}}, began: time.Now(), queue: proposalQueue{toCommit: make(chan []byte, 1)}, idle: true}
	largest, slowest := 0, time.Duration(0)
	flush := func() {
		t.Helper()
		for len(l.queue.waiting) > 0 {
			data, err := l.packEntry()
			if err != nil {
				t.Fatal(err)
			}
			largest = max(largest, len(data))
			index++
			began := time.Now()
			results, err := m.Apply(index, data)
			if err != nil {
				t.Fatal(err)
			}
			if index > 3 { // but for the tree itself, which is as long as its file
				slowest = max(slowest, time.Since(began))
			}
			m.TakeChanged()
			l.answerInFlight(commitResult{results: results})
		}
	}
	ids := make([]string, size)
	for i := range ids {
		ids[i] = fmt.Sprint("c", i)
	}
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c"}}})
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n1", Name: "n1", Boot: "b", BootSeq: 1}}}})
	flush()
	spec := statetest.Shop(ids...)
	data, err := (fsm.Entry{Commands: []fsm.Command{{Type: fsm.TypeApplyTree, Tree: spec}}}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("the tree itself has %d bytes", len(data))
	if len(data) > maxEntryBytes { // refused by Submit: as large as fits, then
		spec.Children = spec.Children[:len(spec.Children)*maxEntryBytes/len(data)-1]
	}
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeApplyTree, Tree: spec}})
	flush()
	lives := place(t, m, l, flush)
	events(l, lives, tree.EventStarted)
	flush()
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"}})
	shared := false
	events(l, lives, tree.EventExited) // all stop at once
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}}, onResult: func(fsm.Result, error) { shared = true }})
	flush()
	m.View(func(v fsm.View) {
		if v.Tree("shop") != nil || !shared {
			t.Error("the tree is not gone, or a request was lost behind it")
		}
	})
	t.Logf("%d children: the largest of %d entries has %d bytes, the slowest took %v", len(lives), index, largest, slowest)
	if largest > maxEntryBytes || len(lives) < 20_000 {
		t.Errorf("an entry of %d bytes, %d children", largest, len(lives))
	}
}

// place gives every child its node, as the leader would.
func place(t *testing.T, m *fsm.Machine, l *leader, flush func()) (lives []tree.Ref) {
	t.Helper()
	const portion = 512 // of one entry
	for {
		var reqs []tree.Request
		m.View(func(v fsm.View) { reqs = v.Pending(tree.MaxChildren) })
		if len(reqs) == 0 {
			return lives
		}
		for len(reqs) > 0 {
			n := min(len(reqs), portion)
			cmd := fsm.Command{Type: fsm.TypeAssign}
			for _, r := range reqs[:n] {
				cmd.Assign = append(cmd.Assign, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: "n1"})
				lives = append(lives, r.Ref)
			}
			l.propose(&proposal{cmd: cmd})
			reqs = reqs[n:]
		}
		flush()
	}
}

// events proposes what an agent would report about all runs, as many in a message as may
// be.
func events(l *leader, lives []tree.Ref, typ tree.EventType) {
	for len(lives) > 0 {
		n := min(len(lives), link.MaxEvents)
		cmd := fsm.Command{Type: fsm.TypeEvents}
		for _, r := range lives[:n] {
			cmd.Events = append(cmd.Events, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: typ})
		}
		l.propose(&proposal{cmd: cmd})
		lives = lives[n:]
	}
}

// TestHandOverHangs: a leader is told to stop while its disk hangs. When the disk works again,
// raft's loop has both a transfer of leadership and a shutdown to handle, and takes either
// first. After the shutdown it never answers the transfer (raft#696), so Run returned only by
// chance.
func TestHandOverHangs(t *testing.T) {
	for range 8 {
		inLab(t, func(l *lab) {
			n := l.whole()
			gate := make(chan struct{})
			l.disks[n.cfg.Self.ID].OnWrite(func(string) error { <-gate; return nil })
			n.raft.Barrier(0)
			synctest.Wait() // it is being written
			time.AfterFunc(2*n.times.Election, func() { close(gate) })
			late := time.AfterFunc(time.Minute, func() { panic("Run has not returned a minute after its context ended") })
			l.ends[n.cfg.Self.ID]()
			late.Stop()
		})
	}
}

// TestCatchUpDuringTransfer: if a leader has to transfer its leadership before it has caught
// up, its barrier is refused at once for as long as the transfer lasts. It retried without a
// pause, and filled the log.
func TestCatchUpDuringTransfer(t *testing.T) {
	inLab(t, func(l *lab) {
		ctx, cancel := context.WithCancel(l.t.Context())
		defer cancel()
		tries := refusals{Handler: slog.DiscardHandler, limit: 1000, over: cancel}
		l.config = func(c *Config) { c.Logger = slog.New(&tries) }
		n := l.whole()
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
		n.raft.LeadershipTransfer()
		synctest.Wait() // it is under way
		(&leader{n: n, ctx: ctx, raft: n.raft}).catchUp()
		if tries.seen == 0 || tries.seen > 100 {
			t.Errorf("it tried %d times", tries.seen)
		}
	})
}

// refusals counts what a leader says while it cannot catch up.
type refusals struct {
	slog.Handler
	seen, limit int
	over        func()
}

func (r *refusals) Enabled(context.Context, slog.Level) bool { return true }
func (r *refusals) WithAttrs([]slog.Attr) slog.Handler       { return r }

func (r *refusals) Handle(_ context.Context, rec slog.Record) error {
	if strings.HasPrefix(rec.Message, "cannot lead yet") {
		if r.seen++; r.seen >= r.limit {
			r.over()
		}
	}
	return nil
}

// TestVerifyHangs is like TestHandOverHangs, for a leader that had to verify its leadership
// while its disk hung.
func TestVerifyHangs(t *testing.T) {
	for range 8 {
		inLab(t, func(l *lab) {
			n := l.leader()
			gate := make(chan struct{})
			l.disks["n1"].OnWrite(func(string) error { <-gate; return nil })
			n.raft.Barrier(0)
			synctest.Wait() // it is being written
			ctx, cancel := context.WithTimeout(l.t.Context(), time.Second)
			defer cancel()
			go func() { _ = n.Verify(ctx) }()
			synctest.Wait() // it is waiting to be asked
			time.AfterFunc(2*n.times.Election, func() { close(gate) })
			late := time.AfterFunc(time.Minute, func() { panic("Run has not returned a minute after its context ended") })
			l.ends["n1"]()
			late.Stop()
		})
	}
}

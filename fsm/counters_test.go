package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// counted has the children a and b of shop running on n1, as one group with a budget of one restart.
func counted(t *testing.T, level int) *harness {
	h, spec := newHarness(t, "n1", "n2"), treeOf("shop", "a", "b")
	spec.Strategy, spec.RestartPolicy.MaxRestarts = tree.RestForOne, 1
	spec.Children[1].Program.Probe = &tree.Probe{Notify: true}
	if level > 0 {
		h.must(raiseTo(level))
	}
	h.must(applyTree(spec))
	for _, path := range []string{"shop/a", "shop/b"} {
		h.placeAll("n1")
		h.must(event(h.ref(path), tree.EventStarted))
	}
	return h
}

func (h *harness) counts() string {
	var all []string
	for _, one := range h.m.s.monitoring.Counters {
		for _, c := range one.Counts {
			all = append(all, fmt.Sprintf("%s:%s=%d", c.Verdict, c.Cause, c.Total))
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestCountersByCause(t *testing.T) {
	for want, ev := range map[string]tree.ChildEvent{
		"restart:crash=1 restart:group=1": {Path: "shop/a", Type: tree.EventExited, Reason: tree.ExitError},
		"restart:oom=1":                   {Path: "shop/b", Type: tree.EventExited, Reason: tree.ExitKilled, OOM: tree.OOMLimit},
		"restart:liveness=1":              {Path: "shop/b", Type: tree.EventExited, Reason: tree.ExitTimeout},
		"restart:probe=1":                 {Path: "shop/b", Type: tree.EventCrashed, PID: 7},
		"restart:crash=3":                 {Path: "shop/b", Type: tree.EventRestarted, Restarts: 3},
		"move:crash=1 restart:crash=1":    {Path: "shop/b", Type: tree.EventExited, Reason: tree.ExitError, Word: tree.VerdictMove},
		"escalate:=1":                     {Path: "shop/b", Type: tree.EventExited, Reason: tree.ExitError, Fatal: true},
	} {
		h := counted(t, 1)
		ev.Epoch = h.ref(ev.Path).Epoch
		if h.must(Command{Type: TypeEvents, Events: []tree.ChildEvent{ev, ev}}); h.restored().counts() != want {
			t.Errorf("%+v, sent twice: %s, want %s", ev, h.restored().counts(), want)
		}
	}
	for want, cmd := range map[string]Command{
		"restart:operator=2":                 verb("restart", "shop", ""),
		"move:operator=1 restart:operator=1": verb("move", "shop/b", "n2"),
		"move:node=2 restart:node=2":         lost("n1", 1),
		"":                                   verb("stop", "shop", ""),
	} {
		h, old := counted(t, 1), counted(t, 0)
		h.must(cmd)
		if old.must(cmd); h.counts() != want || old.counts() != "" {
			t.Errorf("%s, want %s; at level 0: %s", h.counts(), want, old.counts())
		}
	}
}

func TestCountersOutlastARestoreAndEndWithTheirTree(t *testing.T) {
	h := counted(t, 1)
	saved := h.snapshot()
	h.must(lost("n1", 1))
	next, err := h.m.Successor(Resealed{}, "", saved, 0, 0)
	if back := h.restored(); err != nil || back.m.Restore(next) != nil || back.counts() != h.counts() {
		t.Errorf("after a restore: %q, %v", back.counts(), err)
	}
	if h.must(deleteTree("shop")); h.counts() != "" || !bytes.Equal(h.snapshot(), h.restored().snapshot()) {
		t.Errorf("after a delete: %q, or a replica from a snapshot differs", h.counts())
	}
}

func TestOutboxBelongsToItsReceiver(t *testing.T) {
	h := counted(t, 1)
	change := func(c NotifyChange) Command { return Command{Type: TypeNotify, Notify: &c} }
	set := change(NotifyChange{Set: &Notify{Format: "json"}})
	note := change(NotifyChange{Version: h.must(set)[0].Index, Outbox: "x"})
	if h.must(note); h.restored().m.s.monitoring.Notify.Outbox != "x" || set.Needs().Level != 1 {
		t.Error("the outbox is not kept, or needs no level")
	}
	h.must(set)
	h.refused(tree.ErrStale, note)
	h.refused(tree.ErrStale, change(NotifyChange{Set: &Notify{Format: "json", URL: Sealed{Key: 9}}}))
	h.must(change(NotifyChange{Set: &Notify{}}))
	h.refused(tree.ErrStale, change(NotifyChange{Outbox: "x"}))
}

func TestHeartbeatIsKeptUntilItIsRemoved(t *testing.T) {
	h := counted(t, 4)
	change := func(c NotifyChange) Command { return Command{Type: TypeNotify, Notify: &c} }
	set, setText := change(NotifyChange{Heartbeat: &Sealed{Data: []byte("url")}}), change(NotifyChange{Set: &Notify{Format: "text"}})
	remove := change(NotifyChange{Heartbeat: &Sealed{}})
	for _, c := range []Command{set, setText, remove} {
		if need := c.Needs(); need.Level != 4 {
			t.Errorf("%+v needs %+v, want level 4", c.Notify, need)
		}
	}
	h.must(set, setText, change(NotifyChange{Set: &Notify{}}), deleteTree("shop"))
	h.refused(tree.ErrStale, change(NotifyChange{Heartbeat: &Sealed{Key: 9, Data: []byte("other")}}))
	if got := h.restored().m.s.monitoring.Heartbeat; string(got.Data) != "url" {
		t.Errorf("the heartbeat is %+v", got)
	}
	h.must(setText, remove)
	if got := h.restored().m.s.monitoring; got.Heartbeat.Version != 0 || got.Notify.Format != "text" {
		t.Errorf("after removing the heartbeat: %+v", got)
	}
}

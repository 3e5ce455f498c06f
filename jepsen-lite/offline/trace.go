package offline

import (
	"fmt"
	"math"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// logTracer applies a raft log, and records the resulting commands and decisions.
type logTracer struct {
	log     *history.Log
	machine *fsm.Machine
}

// applyEntries applies the entries from after+1 to upTo. Earlier entries are in the snapshot that a
// recovery wrote.
func (t *logTracer) applyEntries(s *raftstore.Store, after, upTo uint64) error {
	t.machine = fsm.New()
	if after > 0 {
		metas, err := s.Snapshots().List()
		if err == nil && (len(metas) == 0 || metas[0].Index != after) {
			err = fmt.Errorf("the last snapshot is not that of the recovery, at index %d", after)
		}
		if err == nil {
			err = cluster.ReadLog(s, t.machine, upTo, t.applyEntry)
		}
		if err != nil {
			return err
		}
	}
	for i := uint64(1); after == 0 && i <= upTo; i++ {
		var l raft.Log
		if err := s.GetLog(i, &l); err != nil {
			return fmt.Errorf("cannot read log entry %d: %w", i, err)
		}
		if l.Type != raft.LogCommand {
			continue
		}
		if err := t.applyEntry(i, l.Data); err != nil {
			return err
		}
	}
	t.machine.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			t.log.Names[n.ID] = n.Name
		}
	})
	return nil
}

func (t *logTracer) applyEntry(index uint64, data []byte) error {
	e, err := fsm.DecodeEntry(data)
	if err != nil {
		return err
	}
	results, err := t.machine.Apply(index, data)
	if err != nil {
		return err
	}
	for i := range e.Commands {
		t.recordCommand(index, &e.Commands[i], results[i])
	}
	t.machine.View(func(v fsm.View) {
		records, _ := v.Records(index-1, math.MaxInt32, fsm.MaxRecords)
		for _, r := range records {
			t.log.Records = append(t.log.Records, history.Record{Index: r.Index, N: r.N, Sentence: r.Sentence})
			if r.Decision != nil {
				t.log.Decisions = append(t.log.Decisions, *r.Decision)
			}
		}
	})
	return nil
}

func (t *logTracer) recordCommand(index uint64, c *fsm.Command, r fsm.Result) {
	switch c.Type {
	case fsm.TypeEvents:
		t.recordEnds(index, c.Events, r.Decisions)
	case fsm.TypeNodeLost:
		t.log.Commands = append(t.log.Commands, history.Command{
			Index: index, Type: "lost", By: c.Node.ID, Request: c.Node.Reason,
		})
	case fsm.TypeNodeSuspect:
		if c.Node.On && r.Err == nil {
			t.log.Commands = append(t.log.Commands, history.Command{Index: index, Type: "suspect", By: c.Node.ID})
		}
	case fsm.TypeApplyTree, fsm.TypeDeleteTree, fsm.TypeVerb, fsm.TypeNames:
		kind := map[fsm.Type]string{fsm.TypeApplyTree: "apply", fsm.TypeDeleteTree: "delete", fsm.TypeVerb: "verb", fsm.TypeNames: "names"}[c.Type]
		did := history.Command{Index: index, Type: kind, By: c.By, Request: c.Request}
		if r.Err != nil {
			did.Error = r.Err.Error()
		}
		t.log.Commands = append(t.log.Commands, did)
	}
}

// recordEnds records for each reported end of a life whether it led to a decision. If a command reports
// one child twice, the positions of the decisions tell the reports apart.
func (t *logTracer) recordEnds(index uint64, events []tree.ChildEvent, ds []tree.Decision) {
	led := make(map[string][]uint16)
	for _, d := range ds {
		if isVerdictOnEndedLife(d.Verdict) && d.Cause.Kind != tree.CauseAutonomy && !slices.Contains(led[d.Path], d.Pos) {
			led[d.Path] = append(led[d.Path], d.Pos)
		}
	}
	for _, ev := range events {
		switch ev.Type {
		case tree.EventExited, tree.EventCrashed, tree.EventFenced:
			decided := len(led[ev.Path]) > 0
			if decided {
				led[ev.Path] = led[ev.Path][1:]
			}
			t.log.Ends = append(t.log.Ends, history.End{
				Index: index, Path: ev.Path, Epoch: ev.Epoch, Type: string(ev.Type), Decided: decided,
			})
		}
	}
}

// isVerdictOnEndedLife reports whether v decides what happens to a child whose life has ended.
func isVerdictOnEndedLife(v tree.Verdict) bool {
	switch v {
	case tree.VerdictRestart, tree.VerdictMove, tree.VerdictEscalate, tree.VerdictFinish,
		tree.VerdictFail, tree.VerdictStopped, tree.VerdictShutdown:
		return true
	}
	return false
}

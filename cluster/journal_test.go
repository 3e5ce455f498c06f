package cluster

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// TestWhatTheLeaderWarnsOf: a node that is lost without a word, and what stays down. The leader
// itself tells its successor that it stops, through the state.
func TestWhatTheLeaderWarnsOf(t *testing.T) {
	var out bytes.Buffer
	m := fsm.New()
	apply := func(index uint64, cmds ...fsm.Command) {
		t.Helper()
		data, err := fsm.Entry{Commands: cmds}.Encode()
		if err == nil {
			_, err = m.Apply(index, data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	cmds := []fsm.Command{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c", Generation: 1}}}
	for i, id := range []string{"stops", "bye", "silent"} {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: id, Boot: "b", BootSeq: 1, Address: fmt.Sprint(i)}}})
	}
	apply(1, cmds...)
	apply(2, fsm.Command{Type: fsm.TypeNodeStops, Node: &fsm.NodeRef{ID: "stops", Boot: "b"}})
	l := &leader{
		n:        &Node{log: slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelWarn})), rep: &replica{m: m}},
		contacts: map[string]*contact{"bye": {bye: true}, "silent": {}},
	}
	for _, id := range []string{"stops", "bye", "silent", "unknown"} {
		l.logNodeLost(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Reason: "it is gone"}}, l.announcedStop(id))
		l.logNodeLost(fsm.Command{Type: fsm.TypeNodeFenced, Node: &fsm.NodeRef{ID: id}}, false)
	}
	l.logFailures([]fsm.Result{{}, {Decisions: []tree.Decision{
		{Path: "shop/api", Verdict: tree.VerdictRestart, Sentence: "it restarts"}, {Path: "shop", Verdict: tree.VerdictFail, Sentence: "it gives up"},
	}}})
	for _, want := range []string{`"a node is lost" lost=silent why="it is gone"`, `"a node is lost" lost=unknown why="it is gone"`, `"stays down" path=shop why="it gives up"`} {
		if !strings.Contains(out.String(), "level=WARN msg="+want+"\n") {
			t.Errorf("the log has no warning %s", want)
		}
	}
	if n := strings.Count(out.String(), "\n"); n != 3 {
		t.Errorf("%d warnings:\n%s", n, out.String())
	}
}

package fsm

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// To end the lives of another cluster, a restore puts them on a placeholder node and declares that node
// lost (restore_other_cluster.go). This file then removes the traces of the placeholder: pinned children
// wait for the name of their old node, and the decisions speak of a restore instead of an outage.

// savedNodes says where the children of another cluster were.
type savedNodes struct {
	placeholder string            // the id of the other cluster
	nameByID    map[string]string // the names of its nodes
	nameByPath  map[string]string // the node of each child that has had one
}

// findSavedNodes must be called before detachFromCluster.
func (snap *snapshot) findSavedNodes() savedNodes {
	saved := savedNodes{placeholder: snap.ClusterID, nameByID: make(map[string]string), nameByPath: make(map[string]string)}
	for _, n := range snap.Nodes {
		if n != nil {
			saved.nameByID[n.ID] = n.Name
		}
	}
	for _, t := range snap.Trees {
		for _, child := range slices.Concat(t.Leaving, t.Nodes) {
			// Only is set while the child is on its way to a node that an operator has named.
			saved.nameByPath[child.Path] = saved.nameOf(child.Path, cmp.Or(child.Life.Only, child.Life.Node, child.Life.Last))
		}
	}
	return saved
}

// nameOf returns the name of a node that the state of the child at path refers to. Anything that is not
// the id of a saved node is returned unchanged.
func (saved savedNodes) nameOf(path, id string) string {
	if id == saved.placeholder {
		return saved.nameByPath[path]
	}
	return cmp.Or(saved.nameByID[id], id)
}

// removePlaceholder rewrites the trees and the records of the restore so that they do not mention the
// placeholder node.
func (s *state) removePlaceholder(saved savedNodes) error {
	for name, t := range s.trees { // order-free: each is changed alone
		ts := t.State()
		saved.rewriteDecisions(ts.History)
		for _, children := range [][]core.NodeState{ts.Nodes, ts.Leaving} {
			for i := range children {
				saved.rewriteChild(t, &children[i])
			}
		}
		rewritten, err := core.FromState(ts)
		if err != nil {
			return err
		}
		s.trees[name] = rewritten
	}
	for _, r := range s.records {
		if r.Index == s.index && r.Decision != nil { // the other decisions are shared with the current state
			saved.rewriteDecision(r.Decision)
		}
	}
	return nil
}

func (saved savedNodes) rewriteChild(t *core.Tree, child *core.NodeState) {
	nodeName := saved.nameByPath[child.Path]
	child.Life.Last = ""
	if c, found := t.Find(child.Path); found && c.Worker() && c.Spec().Stays && !c.PerNode() {
		child.Life.Last = nodeName // placement finds a node by its id or by its name
	}
	if child.Life.Start == "failover:"+saved.placeholder {
		child.Life.Start = "failover:" + nodeName
	}
	saved.rewriteDecisions(child.History)
	if child.Job == nil {
		return
	}
	runs := []*tree.JobRun{child.Job.Run}
	for i := range child.Job.Done {
		runs = append(runs, &child.Job.Done[i])
	}
	for _, run := range runs {
		for i := 0; run != nil && i < len(run.Attempts); i++ {
			run.Attempts[i].Node = saved.nameOf(child.Path, run.Attempts[i].Node)
		}
	}
}

func (saved savedNodes) rewriteDecisions(history []*tree.Decision) {
	for _, d := range history {
		saved.rewriteDecision(d)
	}
}

// rewriteDecision replaces the node ids in d with names. If d followed from the loss of the placeholder,
// it gets the restore as its cause.
func (saved savedNodes) rewriteDecision(d *tree.Decision) {
	byRestore := d.Cause.Path == saved.placeholder
	d.Node, d.Cause.Path = saved.nameOf(d.Path, d.Node), saved.nameOf(d.Path, d.Cause.Path)
	if !byRestore {
		return
	}
	d.Cause = tree.Cause{Kind: tree.CauseOperator, Detail: string(newMessage("cluster.restored", plainText(saved.placeholder)))}
	messageID := "restored.ended"
	switch d.Verdict {
	case tree.VerdictMove, tree.VerdictRestart, tree.VerdictStart:
		d.Verdict, d.Node, messageID = tree.VerdictStart, "", "restored.starts"
	case tree.VerdictWait:
		messageID = "restored.waits"
	case tree.VerdictResume:
		messageID = "restored.resumed"
	}
	d.Sentence = string(newMessage(messageID))
}

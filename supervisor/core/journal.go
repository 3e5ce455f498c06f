package core

import (
	"github.com/selfware/selfware/tree"
)

// journal records decisions: in the result of the Step, and in the history of the child (history.go).
type journal struct {
	*stepEnv
	nodes   *nodeIndex
	changes *changeSet

	out []tree.Decision // the result of the current Step
	// rootDecisionsOnly makes Step return only the decisions about the root.
	rootDecisionsOnly bool
	buf               []byte          // a buffer for sentences and packed histories
	unpacked          []tree.Decision // a buffer for one history

	// compactHistories replaces node.history in an in-process supervisor, and is indexed by node.ord. It
	// is nil in a cluster.
	compactHistories []compactHistory
	templates        []*tree.Decision // the recent templates of compactHistories
	// spareRing is the memory of the history of the node that was dropped last. The next history reuses it.
	spareRing *decisionRing
}

// recordDecision records a decision about n, with n's current node, epoch and restart window.
func (jn *journal) recordDecision(n *node, v tree.Verdict, c tree.Cause, sentence text) {
	jn.recordDecisionOn(n, n.life.Node, v, c, sentence)
}

// recordDecisionOn is like recordDecision, but names host as the node.
func (jn *journal) recordDecisionOn(n *node, host string, v tree.Verdict, c tree.Cause, sentence text) {
	b := n.restartBudget()
	d := tree.Decision{
		Stamp: jn.at, Path: n.path, Verdict: v, Epoch: n.life.Epoch, Node: host,
		Cause: c, Before: b, After: b, Sentence: string(sentence),
	}
	if n.life.isRestarting() {
		d.Epoch = n.life.Next
	}
	jn.storeDecision(n, d)
}

// storeDecision adds d to n's history and to the result of the current Step.
func (jn *journal) storeDecision(n *node, d tree.Decision) {
	n.life.Reason = ""
	if jn.oldRulesStoreSentences() {
		jn.renderInFirstWording(n, &d)
	}
	jn.addToHistory(n, &d)
	if !jn.rootDecisionsOnly || n == jn.nodes.root {
		jn.out = append(jn.out, d)
	}
	jn.changes.markChanged(n)
}

// lastReason returns the sentence of the last decision about n. If that decision is no message, n's life has the sentence.
func (jn *journal) lastReason(n *node) string {
	last := jn.lastDecision(n)
	if !text(last.Sentence).IsMessage() {
		return n.life.Reason
	}
	return last.InWords().Sentence
}

package core

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has the texts that old levels store in place of today's (old_rules.go).

// renderInFirstWording turns the messages in d into the sentences that level 0 stores. At that level, n's
// life also has a copy of the sentence.
func (jn *journal) renderInFirstWording(n *node, d *tree.Decision) {
	worded := *d // Word makes its receiver escape to the heap; the copy spares other levels that cost
	jn.buf = worded.Word(message.First, jn.buf)
	*d, n.life.Reason = worded, worded.Sentence
}

// chooseOldDisplacedMessage returns the id of the message that the tree's level has where restartOneDisplaced has chosen id.
func (env *stepEnv) chooseOldDisplacedMessage(n *node, r startOptions, id string) string {
	if env.level < standbyMessageLevel && id == "uprooted.mirror" {
		id = "uprooted.waits"
	}
	if env.level >= admissionLevel || id != "uprooted.waits" || n.home != "" {
		return id
	}
	if r.anywhere {
		return "uprooted"
	}
	return "uprooted.moves"
}

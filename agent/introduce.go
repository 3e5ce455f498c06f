package agent

import (
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/link"
)

// Introduce sends the current labels of the node to the leader. It may be called at any time.
func (a *Agent) Introduce() {
	wait.Wake(a.introduce)
}

// nodeDescription returns the description of the node, with its current labels.
func (a *Agent) nodeDescription() link.Node {
	n := a.cfg.Node
	if a.cfg.Labels != nil {
		n.Labels = a.cfg.Labels()
	}
	return n
}

// restartSession ends the session so that a new one begins, because only the first message of a session
// describes the node.
func (a *Agent) restartSession() {
	if a.ses != nil && a.ses.helloSent { // otherwise the description is not sent yet
		a.ses.close(errChanged)
	}
}

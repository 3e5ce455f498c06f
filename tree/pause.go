package tree

import (
	"time"

	"github.com/selfware/selfware/tree/message"
)

// Pause is an operator's command that nothing may start at and below a path until the Resume. Running
// children keep running, and a child that ends waits for the Resume.
type Pause struct {
	Path string `json:"path"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why,omitempty"`
}

// Resume ends the Pause of the same path, and starts the children that should run.
type Resume struct {
	Path string `json:"path"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why,omitempty"`
	// Draining are the nodes that are being drained. Children that the pause kept there leave
	// now.
	Draining []string `json:"draining,omitempty"`
}

func (Pause) isInput()  {}
func (Resume) isInput() {}

// PauseStatus is a pause that applies to a child: its own, that of a supervisor above, or that of
// its node.
type PauseStatus struct {
	Path  string        `json:"path,omitempty"` // the paused path
	Node  string        `json:"node,omitempty"` // the paused node, if no path is paused
	By    string        `json:"by,omitempty"`
	Why   string        `json:"why,omitempty"`
	Since time.Duration `json:"since,omitempty"` // cluster time
}

func (p *PauseStatus) String() string { return renderText(p.Text()) }

// Text returns the same as String, as a message.
func (p *PauseStatus) Text() message.Text {
	if p.Node != "" {
		return newMessage("paused.node", plainText(p.Node), describeRequester(p.By, p.Why))
	}
	return newMessage("paused", text(p.Path), describeRequester(p.By, p.Why))
}

// PauseNode is an operator's command that nothing may start on a node until ResumeNode. Children on the
// node keep running, and a child that ends waits there for the resume. The caller makes sure that
// nothing is placed on the node in the meantime.
type PauseNode struct {
	Node string `json:"node"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why,omitempty"`
}

// ResumeNode ends a PauseNode, and starts the children that should run, on that node or elsewhere. By
// and Why may be messages.
type ResumeNode struct {
	Node string `json:"node"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why,omitempty"`
	// Draining are the nodes that are being drained. Children that the pause kept there leave
	// now.
	Draining []string `json:"draining,omitempty"`
}

func (PauseNode) isInput()  {}
func (ResumeNode) isInput() {}

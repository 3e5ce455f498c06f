package view

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Severity says how soon a problem needs a person.
type Severity string

// The severities, the worst first.
const (
	Act   Severity = "act"   // critical: it will not fix itself
	Watch Severity = "watch" // warning: it may become critical
	Note  Severity = "note"  // info: something is in progress
)

// Kind names a sort of problem. Alerts match on it, so a name never changes.
type Kind string

// Problem is one cause of trouble, however many children it affects.
type Problem struct {
	ID       string       `json:"id" doc:"The same for as long as the problem lasts, on every node"`
	Severity Severity     `json:"severity" enum:"act,watch,note" doc:"act is critical, watch is a warning, note is info"`
	Kind     Kind         `json:"kind"`
	Path     string       `json:"path,omitempty" doc:"The child or tree that it is about"`
	Node     string       `json:"node,omitempty" doc:"Name of the node that it is about"`
	Since    time.Time    `json:"since,omitzero"`
	Headline string       `json:"headline" doc:"What is wrong, and its effect in numbers"`
	Cause    string       `json:"cause,omitempty"`
	CausedBy string       `json:"caused_by,omitempty" doc:"The id of the problem that probably causes this one, such as that of a lost node"`
	Down     int          `json:"down,omitempty" doc:"Number of children that are down because of this problem"`
	Culprit  string       `json:"culprit,omitempty" doc:"The worker whose failure is the cause; its log is on the node"`
	Budget   *tree.Budget `json:"budget,omitempty" doc:"How much of its restart limit is used now"`
	Output   []string     `json:"output,omitempty" doc:"The last lines of the program that has failed; only for those who may read logs"`
	Remedies []Remedy     `json:"remedies,omitempty"`
	// Affects are the paths of all workers that it is about, whether they run or not.
	Affects []string `json:"-"`
	// PostAfter is how long the problem must be listed as a warning before package notify posts it. It is 0 if the
	// problem is posted only when it is critical.
	PostAfter time.Duration `json:"-"`
}

// Remedy is something to do about a problem.
type Remedy struct {
	Text    string `json:"text" example:"Start pay"`
	Command string `json:"command,omitempty" example:"selfware-node start pay"`
	Action  string `json:"action,omitempty" doc:"The operation of the API that carries out the remedy, if there is one" example:"start"`
	Target  string `json:"target,omitempty" doc:"Path or node of the action"`
}

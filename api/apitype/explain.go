package apitype

import (
	"time"
)

// Explanation describes how much downtime each kind of fault can cause for children.
type Explanation struct {
	Profile  string      `json:"profile" enum:"lan,fast,wan,cloud,patient"`
	Children []Explained `json:"children"`
	Note     string      `json:"note,omitempty" doc:"How the downtimes differ if many nodes fail together"`
}

// Explained is the explanation for one worker. Gaps lists the faults in the same order for all workers.
type Explained struct {
	Path      string `json:"path"`
	Exclusive bool   `json:"exclusive"`
	By        string `json:"by,omitempty" doc:"The child, supervisor or tree that makes it exclusive"`
	StandIn   bool   `json:"stand_in,omitempty" doc:"A stand-in ends its downtime after the loss of a node, unless another instance serves"`
	Note      string `json:"note,omitempty"`
	Gaps      []Gap  `json:"gaps"`
	// Clients has an entry for each of its ports.
	Clients []ClientWaits `json:"clients,omitempty"`
}

// Gap is the longest downtime of a child that a fault can cause, as long as a majority of the voters is
// healthy. It does not include the time that the program itself takes to start.
type Gap struct {
	Fault   string        `json:"fault"`
	Longest time.Duration `json:"longest" doc:"In nanoseconds"`
	Terms   []GapTerm     `json:"terms,omitempty" doc:"The parts that add up to this time"`
	Note    string        `json:"note,omitempty"`
}

// GapTerm is one of the durations that add up to a Gap.
type GapTerm struct {
	Time time.Duration `json:"time" doc:"In nanoseconds; negative if it is subtracted"`
	What string        `json:"what"`
}

package view

import "time"

// MaxProblems is the maximum length of the list. The least severe problems are left out.
const MaxProblems = 100

// Overview summarizes a cluster: one sentence, its counts, and the list of problems.
type Overview struct {
	Sentence string `json:"sentence" example:"All right. 469 of 469 children run. 3 nodes are up, and the cluster can lose any one node."`
	Act      int    `json:"act" doc:"Number of critical problems, including those left out of the list"`
	Watch    int    `json:"watch" doc:"Number of warnings"`
	Notes    int    `json:"notes" doc:"Number of problems with the severity info"`

	Children int `json:"children" doc:"Workers that should run"`
	Running  int `json:"running"`
	// Unreachable is part of Running.
	Unreachable int `json:"unreachable,omitempty" doc:"How many of the running workers are on suspect nodes, so that nobody knows whether they still run"`
	Nodes       int `json:"nodes" doc:"Nodes that are alive"`

	Leader       string `json:"leader,omitempty"`
	Voters       int    `json:"voters"`
	VotersAlive  int    `json:"voters_alive"`
	Margin       int    `json:"margin" doc:"How many more voters the cluster can lose; -1 without a quorum"`
	FailoverRoom bool   `json:"failover_room" doc:"Whether the other nodes have enough CPU and memory for the children of the fullest node"`

	Index      uint64        `json:"index"`
	Now        time.Time     `json:"now" doc:"The current time on the clock of the last leader, which all times here use. Compute ages from it"`
	Age        time.Duration `json:"age" doc:"Nanoseconds since the answering node last had contact with a leader"`
	LastChange time.Time     `json:"last_change,omitzero"`

	Problems []Problem `json:"problems" doc:"The worst first"`
}

package view

// MaxSteps is how many steps, and how many decisions, a Preview names.
const MaxSteps = 200

// Preview is what an action would do, assuming that every program stops and starts as ordered.
type Preview struct {
	Question string `json:"question" example:"Restart shop/store, and 11 others with it?"`
	Confirm  string `json:"confirm" doc:"Label of the button" example:"Restart 12 children"`
	Sentence string `json:"sentence" example:"12 children stop, 12 start."`
	Command  string `json:"command" example:"selfware-node restart shop/store --group"`
	Stops    int    `json:"stops" doc:"Children that would stop"`
	Starts   int    `json:"starts"`
	Waits    int    `json:"waits" doc:"Children that should run afterwards, and cannot"`
	Stays    int    `json:"stays,omitempty" doc:"Children that cannot move, and would keep running on a drained node"`
	Copies   int    `json:"copies,omitempty" doc:"Volumes that would be copied to another node"`
	Keeps    int    `json:"keeps,omitempty" doc:"Volumes that cannot move"`
	// Steps ends with the children that have to wait. If the list is too long, other steps are left out
	// first.
	Steps     []Step   `json:"steps" doc:"In order. A long list is cut short"`
	Decisions []string `json:"decisions" doc:"The decisions that would be made at once. A long list is cut short"`
	Partial   bool     `json:"partial,omitempty" doc:"The dry run stopped before the end, so more may happen"`
	// Risks is set by the API, not by the dry run.
	Risks []Risk `json:"risks,omitempty" doc:"What the action would lose or open. It then needs a confirmation"`
}

// Step is one thing that happens to a child or a volume.
type Step struct {
	Round int    `json:"round" doc:"From 1; steps of the same round do not wait for each other"`
	Does  string `json:"does" enum:"stop,start,wait,stay,copy,keep"`
	Path  string `json:"path" doc:"The child; for copy and keep, the volume"`
	Node  string `json:"node,omitempty"`
	Why   string `json:"why,omitempty" doc:"What it waits for, why it stays, or that it is an extra instance"`
}

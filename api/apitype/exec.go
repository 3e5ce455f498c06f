package apitype

// ExecTarget is the run of a worker in whose environment a command can run.
type ExecTarget struct {
	Path  string `json:"path" example:"shop/web/2"`
	Epoch uint64 `json:"epoch"`
	Node  string `json:"node"` // its name
	Ready bool   `json:"ready"`
}

// Exec asks to run a command in the environment of a worker.
type Exec struct {
	Path         string        `json:"path" minLength:"1" maxLength:"8192" example:"shop/web/2" doc:"The worker, from GET /v1/exec"`
	Epoch        uint64        `json:"epoch" doc:"Its run, from GET /v1/exec"`
	Command      []string      `json:"command" minItems:"1" maxItems:"4096" doc:"The program and its arguments; no shell is used"`
	Terminal     *ExecTerminal `json:"terminal,omitempty" doc:"Gives the command a terminal instead of pipes"`
	User         string        `json:"user,omitempty" maxLength:"256" example:"www-data" doc:"Runs the command as this USER or USER:GROUP, instead of the worker's user"`
	NewContainer bool          `json:"new_container,omitempty" doc:"Runs the command in a new container of the worker, which must be stopped if it has a volume that is not shared. The epoch is then ignored"`
}

// ExecTerminal describes the terminal of a command.
type ExecTerminal struct {
	Type    string `json:"type,omitempty" maxLength:"256" doc:"The value of TERM"`
	Columns uint16 `json:"columns" maximum:"65535"`
	Rows    uint16 `json:"rows" maximum:"65535"`
}

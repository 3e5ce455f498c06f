package action

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
)

// Operation is a row of the table.
type Operation struct {
	Name string
	// Route is the path of its POST request. The target takes the place of {node}, or else is in the body.
	Route    string
	Argument Argument
	// TakesGroup: the operation can include the siblings that a crash would restart.
	TakesGroup bool
	// TakesReason: the request has a field for a reason. Other operations record it as part of the author.
	TakesReason bool
}

// OnNode reports whether the target of the operation is a node.
func (op Operation) OnNode() bool { return strings.Contains(op.Route, "{node}") }

// Author returns what is recorded as the author of the operation. It includes the reason if the request has no field for it.
func (op Operation) Author(by, why string) string {
	if why == "" || op.TakesReason {
		return by
	}
	return by + ": " + why
}

// The operations that change the names in a named pool.
const (
	AddInstances    = "instances-add"
	RemoveInstances = "instances-remove"
)

var operations = []Operation{
	{Name: "start", Route: "/v1/start"},
	{Name: "stop", Route: "/v1/stop"},
	{Name: "restart", Route: "/v1/restart", TakesGroup: true},
	{Name: "move", Route: "/v1/move", Argument: To, TakesGroup: true},
	{Name: "pause", Route: "/v1/pause", TakesReason: true},
	{Name: "resume", Route: "/v1/resume", TakesReason: true},
	{Name: "reset", Route: "/v1/reset", TakesReason: true},
	{Name: "scale", Route: "/v1/scale", Argument: Size},
	{Name: AddInstances, Route: "/v1/instances", Argument: Instances},
	{Name: RemoveInstances, Route: "/v1/instances", Argument: Instances},
	{Name: "drain", Route: "/v1/nodes/{node}/drain"},
	{Name: "undrain", Route: "/v1/nodes/{node}/undrain"},
	{Name: "pause-node", Route: "/v1/nodes/{node}/pause", Argument: For, TakesReason: true},
	{Name: "resume-node", Route: "/v1/nodes/{node}/resume", TakesReason: true},
	{Name: "rollout-pause", Route: "/v1/rollout/pause"},
	{Name: "rollout-resume", Route: "/v1/rollout/resume"},
	{Name: "rollout-revert", Route: "/v1/rollout/revert", Argument: Version},
}

// Argument is what an operation takes besides its target: the JSON name of a field of view.Action, or "".
type Argument string

// The values of Argument.
const (
	To        Argument = "to"
	Size      Argument = "size"
	For       Argument = "for"
	Version   Argument = "version"   // top does not ask for it
	Instances Argument = "instances" // top does not ask for it
)

// DefaultFor is the value of For if the operator gives none.
const DefaultFor = time.Hour

// ParseFor returns the duration of the pause of a node. An empty text means DefaultFor.
func ParseFor(text string) (time.Duration, error) {
	if text == "" {
		return DefaultFor, nil
	}
	duration, err := time.ParseDuration(text)
	if err != nil || duration <= 0 {
		return 0, InvalidForError(strconv.Quote(text))
	}
	return duration, nil
}

// InvalidForError returns the error for an invalid value of For. value is how the message shows it.
func InvalidForError(value string) error {
	return fmt.Errorf("%s is not a valid time for a pause; write 30m or 2h", value)
}

// Prompt returns the words with which a terminal asks for the argument, or "" if it does not ask.
func (a Argument) Prompt() string {
	switch a {
	case To:
		return "To node (empty for any): "
	case Size:
		return "Number of instances: "
	case For:
		return "For how long (empty for " + textutil.Duration(DefaultFor) + "): "
	}
	return ""
}

// Names returns the names of all operations, in the order in which messages list them.
func Names() (names []string) {
	for _, op := range operations {
		names = append(names, op.Name)
	}
	return names
}

// Find returns the operation with a name. For an unknown name it returns the zero value, which takes nothing.
func Find(name string) Operation {
	for _, op := range operations {
		if op.Name == name {
			return op
		}
	}
	return Operation{}
}

package action

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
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
const DefaultFor = "1h"

// Prompt returns the words with which a terminal asks for the argument, or "" if it does not ask.
func (a Argument) Prompt() string {
	switch a {
	case To:
		return "To node (empty for any): "
	case Size:
		return "Number of instances: "
	case For:
		return "For how long (empty for " + DefaultFor + "): "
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

// Request is an operation that an operator has confirmed. Its dry run has checked the arguments.
type Request struct {
	Operation, Target string
	To, For           string
	Instances         string // names, separated by spaces
	Size              int
	Version           int // only Encode uses it
	Group             bool
	// Why must be empty unless the operation takes a reason.
	Why string
}

// Encode returns the path and the JSON body of the POST request. The body is nil if the route takes none.
func (r Request) Encode() (path string, body []byte) {
	op := Find(r.Operation)
	fields := struct {
		Path    string   `json:"path,omitempty"`
		Size    *int     `json:"size,omitempty"`
		Add     []string `json:"add,omitempty"`
		Remove  []string `json:"remove,omitempty"`
		To      string   `json:"to,omitempty"`
		For     string   `json:"for,omitempty"`
		Why     string   `json:"why,omitempty"`
		Version int      `json:"version,omitempty"`
		Group   bool     `json:"group,omitempty"`
	}{To: r.To, For: r.For, Why: r.Why, Version: r.Version, Group: r.Group}
	switch {
	case op.Argument == Size:
		fields.Size = &r.Size
	case op.Name == AddInstances:
		fields.Add = strings.Fields(r.Instances)
	case op.Name == RemoveInstances:
		fields.Remove = strings.Fields(r.Instances)
	}
	path = strings.Replace(op.Route, "{node}", url.PathEscape(r.Target), 1)
	switch {
	case !strings.Contains(op.Route, "{node}"):
		fields.Path = r.Target
	case op.Argument == "" && !op.TakesReason:
		return path, nil
	}
	body, _ = json.Marshal(fields) // a plain struct
	return path, body
}

// Client is the part of *client.Client that Send uses. Done is apitype.Done, which this package cannot import.
type Client[Done any] interface {
	Verb(ctx context.Context, verb, path, to string) (Done, error)
	VerbGroup(ctx context.Context, verb, path, to string) (Done, error)
	Rollout(ctx context.Context, verb tree.RolloutVerb, tree string) (Done, error)
	Pause(ctx context.Context, path, why string) (Done, error)
	Resume(ctx context.Context, path, why string) (Done, error)
	Reset(ctx context.Context, path, why string) (Done, error)
	Scale(ctx context.Context, path string, size int) (Done, error)
	AddInstances(ctx context.Context, path string, names ...string) (Done, error)
	RemoveInstances(ctx context.Context, path string, names ...string) (Done, error)
	Drain(ctx context.Context, node string) (Done, error)
	Undrain(ctx context.Context, node string) (Done, error)
	PauseNode(ctx context.Context, node string, long time.Duration, why string) (Done, error)
	ResumeNode(ctx context.Context, node, why string) (Done, error)
}

// Send carries out a request through a client. The client has no method that posts to any route, so an
// operation with a method of its own needs a case here.
func Send[Done any](ctx context.Context, cl Client[Done], r Request) (Done, error) {
	switch r.Operation {
	case "pause":
		return cl.Pause(ctx, r.Target, r.Why)
	case "resume":
		return cl.Resume(ctx, r.Target, r.Why)
	case "reset":
		return cl.Reset(ctx, r.Target, r.Why)
	case "scale":
		return cl.Scale(ctx, r.Target, r.Size)
	case AddInstances:
		return cl.AddInstances(ctx, r.Target, strings.Fields(r.Instances)...)
	case RemoveInstances:
		return cl.RemoveInstances(ctx, r.Target, strings.Fields(r.Instances)...)
	case "drain":
		return cl.Drain(ctx, r.Target)
	case "undrain":
		return cl.Undrain(ctx, r.Target)
	case "pause-node":
		duration, _ := time.ParseDuration(cmp.Or(r.For, DefaultFor)) // the dry run has checked it
		return cl.PauseNode(ctx, r.Target, duration, r.Why)
	case "resume-node":
		return cl.ResumeNode(ctx, r.Target, r.Why)
	}
	if verb, ok := strings.CutPrefix(r.Operation, "rollout-"); ok {
		return cl.Rollout(ctx, tree.RolloutVerb(verb), r.Target)
	}
	if r.Group {
		return cl.VerbGroup(ctx, r.Operation, r.Target, r.To)
	}
	return cl.Verb(ctx, r.Operation, r.Target, r.To)
}

package preview

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// ErrAction is the error of an Action that makes no sense in any state.
var ErrAction = errors.New("invalid action")

// unsupportedField returns the name of a field that is set although the operation does not take it, or
// "".
func unsupportedField(a view.Action) string {
	switch op := action.Find(a.Operation); {
	case a.To != "" && op.Argument != action.To:
		return "to"
	case a.Group && !op.TakesGroup:
		return "group"
	case a.Rolling && (a.Operation != "restart" || a.Group || a.AtOnce):
		return "rolling"
	case a.AtOnce && a.Operation != "restart":
		return "at_once"
	case a.Force && a.Operation != "drain":
		return "force"
	case a.Size != 0 && op.Argument != action.Size:
		return "size"
	case a.Version != 0 && op.Argument != action.Version:
		return "version"
	case a.For != "" && op.Argument != action.For:
		return "for"
	case a.Instances != "" && op.Argument != action.Instances:
		return "instances"
	}
	return ""
}

// Command returns what the action writes to the log.
func Command(v fsm.View, a view.Action) (fsm.Command, error) {
	if field := unsupportedField(a); field != "" {
		return fsm.Command{}, fmt.Errorf("%w: %s does not take %q", ErrAction, a.Operation, field)
	}
	if a.OnNode() {
		n, err := v.Node(a.Target)
		if err != nil {
			return fsm.Command{}, err
		}
		a.Target = n.ID
	}
	if a.Operation == "move" {
		if err := decide.CheckMove(v, a.Target, a.To); err != nil {
			return fsm.Command{}, err
		}
	}
	switch a.Operation {
	case "start", "stop", "restart", "move", "pause", "resume", "reset", "rollout-pause", "rollout-resume", "rollout-revert":
		return fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{
			Verb: a.Operation, Path: a.Target, To: a.To, Group: a.Group, Version: a.Version,
			Rolling: a.Rolling, AtOnce: a.AtOnce,
		}}, nil
	case "scale":
		return fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: a.Target, Size: a.Size}}, nil
	case action.AddInstances, action.RemoveInstances:
		return namesCommand(a)
	case "drain", "undrain":
		return fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: a.Target, On: a.Operation == "drain", Force: a.Force}}, nil
	case "resume-node":
		return fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: a.Target}}, nil
	case "pause-node":
		long, err := time.ParseDuration(cmp.Or(a.For, action.DefaultFor))
		if err != nil || long <= 0 {
			return fsm.Command{}, fmt.Errorf("%w: %q is not a valid time for a pause; write 30m or 2h", ErrAction, a.For)
		}
		return fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: a.Target, For: long}}, nil
	}
	return fsm.Command{}, fmt.Errorf("%w: there is no operation %q", ErrAction, a.Operation)
}

// namesCommand returns the command that adds or removes the instances of the action.
func namesCommand(a view.Action) (fsm.Command, error) {
	change := &fsm.Names{Path: a.Target, Add: strings.Fields(a.Instances)}
	if len(change.Add) == 0 {
		return fsm.Command{}, fmt.Errorf("%w: give the name of at least one instance", ErrAction)
	}
	if a.Operation == action.RemoveInstances {
		change.Add, change.Remove = nil, change.Add
	}
	return fsm.Command{Type: fsm.TypeNames, Names: change}, tree.CheckNames(change.Add, change.Remove)
}

// describeNameChange returns the verb and the object for the question before instances are added or removed.
func describeNameChange(a view.Action) (verb, object string) {
	names := slices.Compact(slices.Sorted(strings.FieldsSeq(a.Instances)))
	object = names[0]
	if len(names) > 1 {
		object = textutil.Number(len(names)) + " instances"
	}
	if a.Operation == action.RemoveInstances {
		return "remove", object + " from " + a.Target
	}
	return "add", object + " to " + a.Target
}

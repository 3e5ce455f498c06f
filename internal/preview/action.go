package preview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// Command returns what an operator's action writes to the log. The preview and the real request both call it.
//
// It leaves an unknown target to the state machine, so that a repeated request gets the answer of the first request even if
// the target is gone by then.
func Command(v fsm.View, a view.Action) (fsm.Command, error) {
	if err := a.Check(); err != nil {
		return fsm.Command{}, err
	}
	if !action.Find(a.Operation).TakesReason {
		a.Why = "" // it is a part of the author
	}
	if n, err := v.Node(a.Target); err == nil && a.OnNode() {
		a.Target = n.ID
	}
	switch a.Operation {
	case "start", "stop", "restart", "pause", "resume", "reset", "rollout-pause", "rollout-resume", "rollout-revert":
		return verbCommand(a), nil
	case "move":
		return verbCommand(a), decide.CheckMove(v, a.Target, a.To)
	case "scale":
		return fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: a.Target, Size: a.Size}}, nil
	case action.AddInstances, action.RemoveInstances:
		return instancesCommand(a)
	case "drain", "undrain":
		return fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: a.Target, On: a.Operation == "drain", Force: a.Force}}, nil
	case "pause-node":
		duration, err := action.ParseFor(a.For)
		if err != nil {
			return fsm.Command{}, fmt.Errorf("%w: %w", view.ErrAction, err)
		}
		return fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: a.Target, For: duration, Why: a.Why}}, nil
	case "resume-node":
		return fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: a.Target, Why: a.Why}}, nil
	}
	return fsm.Command{}, fmt.Errorf("the operation %s has no command", a.Operation)
}

func verbCommand(a view.Action) fsm.Command {
	return fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{
		Verb: a.Operation, Path: a.Target, To: a.To, Why: a.Why, Group: a.Group, Version: a.Version, Rolling: a.Rolling, AtOnce: a.AtOnce,
	}}
}

func instancesCommand(a view.Action) (fsm.Command, error) {
	names := strings.Fields(a.Instances)
	switch {
	case len(names) == 0:
		return fsm.Command{}, fmt.Errorf("%w: give the name of at least one instance", view.ErrAction)
	case a.Operation == action.RemoveInstances:
		return NamesCommand(a.Target, nil, names)
	}
	return NamesCommand(a.Target, names, nil)
}

// NamesCommand is the part of Command that changes the names in a named pool. The API calls it directly, because one
// request can both add and remove names. It checks the names, so that the log need not carry a request that it would refuse.
func NamesCommand(pool string, add, remove []string) (fsm.Command, error) {
	return fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: pool, Add: add, Remove: remove}}, tree.CheckNames(add, remove)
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

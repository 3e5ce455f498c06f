package view

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
)

// ErrAction is the error of an Action that makes no sense in any state.
var ErrAction = errors.New("invalid action")

// Operations lists the valid values of Action.Operation.
var Operations = action.Names()

// Action is something that an operator does to a child, a tree or a node.
type Action struct {
	Operation string `json:"operation" enum:"start,stop,restart,move,pause,resume,reset,scale,instances-add,instances-remove,drain,undrain,pause-node,resume-node,rollout-pause,rollout-resume,rollout-revert"`
	Target    string `json:"target" minLength:"1" maxLength:"8192" doc:"A path, or a node by name or id" example:"shop/web/api"`
	To        string `json:"to,omitempty" maxLength:"256" doc:"For move: the node"`
	Group     bool   `json:"group,omitempty" doc:"For restart and move: with the siblings that a crash would restart"`
	Rolling   bool   `json:"rolling,omitempty" doc:"For restart: the workers take turns"`
	AtOnce    bool   `json:"at_once,omitempty" doc:"For restart: all workers stop together, even instances"`
	Force     bool   `json:"force,omitempty" doc:"For drain: also stop the children that fit on no other node"`
	Size      int    `json:"size,omitempty" minimum:"0" maximum:"100000" doc:"For scale"`
	Version   int    `json:"version,omitempty" minimum:"1" doc:"For rollout-revert"`
	For       string `json:"for,omitempty" maxLength:"32" doc:"For pause-node; 1h if empty"`
	Instances string `json:"instances,omitempty" doc:"For instances-add and instances-remove: the names, separated by spaces"`
}

// OnNode reports whether the target is a node.
func (a Action) OnNode() bool {
	return strings.HasSuffix(a.Operation, "drain") || strings.HasSuffix(a.Operation, "-node")
}

// CommandLine returns the shell command that performs the action.
func (a Action) CommandLine() string {
	command, args := a.Operation, []string{a.Target}
	if verb, ok := strings.CutPrefix(a.Operation, fsm.VerbRollout); ok {
		command = "rollout " + verb
	}
	var flags []string
	switch {
	case action.Find(a.Operation).Argument == action.Size:
		args = append(args, strconv.Itoa(a.Size))
	case action.Find(a.Operation).Argument == action.Instances:
		command, args = strings.Replace(command, "-", " ", 1), append(args, strings.Fields(a.Instances)...)
	case a.To != "":
		flags = append(flags, "--to="+a.To)
	case a.Version > 0:
		flags = append(flags, "--to="+strconv.Itoa(a.Version))
	case a.For != "":
		flags = append(flags, "--for="+a.For)
	}
	if a.Group {
		flags = append(flags, "--group")
	}
	switch {
	case a.Rolling:
		flags = append(flags, "--rolling")
	case a.AtOnce:
		flags = append(flags, "--all-at-once")
	case a.Force:
		flags = append(flags, "--force")
	}
	return cmdline.FormatWithFlags(command, args, flags...)
}

// unsupportedField returns the name of a field that is set although the operation does not take it, or
// "".
func (a Action) unsupportedField() string {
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
func (a Action) Command(v fsm.View) (fsm.Command, error) {
	if field := a.unsupportedField(); field != "" {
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
		return a.namesCommand()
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
func (a Action) namesCommand() (fsm.Command, error) {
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
func (a Action) describeNameChange() (verb, object string) {
	names := slices.Compact(slices.Sorted(strings.FieldsSeq(a.Instances)))
	object = names[0]
	if len(names) > 1 {
		object = formatNumber(len(names)) + " instances"
	}
	if a.Operation == action.RemoveInstances {
		return "remove", object + " from " + a.Target
	}
	return "add", object + " to " + a.Target
}

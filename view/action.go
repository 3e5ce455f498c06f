package view

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/wire/action"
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
	// Why is the reason that is recorded when the action is carried out. A dry run does not take it.
	Why string `json:"-"`
}

// OnNode reports whether the target is a node.
func (a Action) OnNode() bool { return action.Find(a.Operation).OnNode() }

// Check returns an ErrAction if the operation does not exist, or does not take one of the fields that are set.
func (a Action) Check() error {
	if !slices.Contains(Operations, a.Operation) {
		return fmt.Errorf("%w: there is no operation %q", ErrAction, a.Operation)
	}
	if field := a.unsupportedField(); field != "" {
		return fmt.Errorf("%w: %s does not take %q", ErrAction, a.Operation, field)
	}
	return nil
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

// CommandLine returns the shell command that performs the action.
func (a Action) CommandLine() string {
	command, args := a.Operation, []string{a.Target}
	if verb, ok := strings.CutPrefix(a.Operation, "rollout-"); ok {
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

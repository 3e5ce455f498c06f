package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/tree"
)

// removedChildDecisions is how many decisions `why` shows for a removed child. It shows as many for an
// existing child.
const removedChildDecisions = 32

// showRemovedChild prints the last decisions about a child that is no longer in any tree, for example
// because its update was rolled back. It always returns err, the error from looking the child up.
func showRemovedChild(c *cli.Context, cl *client.Client, err error) error {
	name := c.Args().First()
	var p *api.Problem
	if !errors.As(err, &p) || p.Code != api.CodeNotFound || c.Bool("json") {
		return err
	}
	events, failed := cl.EventsOf(c.Context, name, "", removedChildDecisions)
	if failed != nil {
		return err
	}
	y := api.Why{Child: api.ChildStatus{Path: name, Status: "removed"}}
	for _, e := range events {
		if e.Decision != nil && e.Path == name {
			y.Decisions, y.DecidedAt = append(y.Decisions, *e.Decision), append(y.DecidedAt, e.At)
		}
	}
	if len(y.Decisions) > 0 {
		show.Why(c.App.Writer, y, outputStyle())
	}
	return err
}

// noteFailedUpdate tells a person who reads a child's log that a failed update of the child ran on
// another node, and how to read the log there.
func noteFailedUpdate(c *cli.Context, cl *client.Client, name string) {
	if !isTerminal(os.Stderr) || c.Bool("json") || c.String("node") != "" {
		return
	}
	y, err := cl.Why(c.Context, name)
	if err != nil {
		return
	}
	ran, failed := "", ""
	for _, d := range y.Decisions {
		if d.Cause.Kind == tree.CauseRevert && d.Verdict == tree.VerdictRestart {
			failed = ran
		}
		if d.Verdict == tree.VerdictUp {
			ran = d.Node
		}
	}
	if failed != "" && failed != y.Child.Node {
		logs := cmdline.FormatWithFlags("logs", []string{name}, "--node="+failed)
		fmt.Fprintf(c.App.ErrWriter, "an update of %s failed on %s: `%s` has its output\n", name, failed, logs)
	}
}

package main

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/textutil"
)

func leaveCommand() *cli.Command {
	return &cli.Command{
		Name: "leave", Usage: "remove a node from the cluster permanently",
		ArgsUsage: "[NODE]",
		Description: "   All children of the node stop at once and move to other nodes, so drain it first. Children that fit on no\n" +
			"   other node are named and stay down. Without NODE, the node on this machine leaves. A node that has\n" +
			"   left can come back only as a new node, so use drain for temporary maintenance. The command asks for\n" +
			"   confirmation only in a terminal. With fewer than three nodes, the cluster cannot survive the loss of its leader.\n\n" +
			"   A node that has volumes cannot leave. Drain it, or name each volume with --lose. A child whose volume is\n" +
			"   lost starts on another node with an empty volume.",
		Flags: []cli.Flag{
			yesFlag(),
			&cli.StringSliceFlag{Name: "lose", Usage: "give up the data in this `VOLUME` or backup of the node; may be repeated"},
			&cli.BoolFlag{Name: "stolen", Usage: "also replace all keys of the cluster; use this if somebody else may have the node's data dir", DisableDefaultText: true},
		},
		Action: withClient(removeNode),
	}
}

func removeNode(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	if name == "" {
		t, err := findTarget(c)
		if err != nil {
			return err
		}
		if t.data == "" {
			return usagef("NODE is missing: selfware-node leave NODE")
		}
		s, err := loadNodeSettings(t.data)
		if err != nil {
			return err
		}
		name = s.ID
	}
	st, err := cl.Status(c.Context)
	if err != nil {
		return err
	}
	d, err := previewEvacuation(c, cl, st, name, func(apitype.Leaving) bool { return false })
	if err != nil {
		return err
	}
	if c.IsSet("lose") {
		warnOfLostHomes(c, cl, c.StringSlice("lose")...)
	}
	if err := confirmLeave(c, d); err != nil {
		return err
	}
	defer progress.Begin(c.Context, "node "+name+" to leave").End()
	done, err := sendLeave(c, cl, name)
	if c.Bool("stolen") {
		err = rewordRefusalForStolenNode(err)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "%s\nIts data dir is no longer needed.\n", done.Message)
	if c.Bool("stolen") {
		if err := revokeStolenKeys(c, cl); err != nil {
			return err
		}
	}
	if len(d.stranded) > 0 {
		return fmt.Errorf("node %s has left, but no other node can run these children: %s", d.node, shortList(d.stranded))
	}
	return nil
}

// confirmLeave tells a person what will happen, and asks for confirmation.
func confirmLeave(c *cli.Context, e evacuation) error {
	if !shouldPrompt(c) || e.node == "" {
		return nil
	}
	text := fmt.Sprintf("Node %s will leave the cluster permanently (children that must move: %d). It can come back only as a new node.", e.node, len(e.before))
	if lost := c.StringSlice("lose"); len(lost) > 0 {
		text += " The data in " + show.Clean(textutil.AndList(lost)) + " will be lost."
	}
	return askForConfirmation(c, text+" Continue?")
}

func sendLeave(c *cli.Context, cl *client.Client, name string) (apitype.Done, error) {
	if c.IsSet("lose") {
		return cl.LeaveAndLose(c.Context, name, c.StringSlice("lose"))
	}
	return cl.Leave(c.Context, name)
}

// rewordRefusalForStolenNode replaces the advice to rescue a node's data first. The node that refuses does not know
// about --stolen. Other errors are returned unchanged.
func rewordRefusalForStolenNode(err error) error {
	var p *apitype.Problem
	if !errors.As(err, &p) {
		return err
	}
	parts := regexp.MustCompile(`^([^;]*); .* give (?:up the data|it up) with (--lose .*)$`).FindStringSubmatch(p.Detail)
	if parts == nil {
		return err
	}
	reworded := *p
	reworded.Detail = parts[1] + "; do not take data from a stolen machine, but restore it from a backup afterwards; " +
		"the node keeps its access until you give up the data with " + parts[2]
	return &reworded
}

// revokeStolenKeys rotates the cluster's keys, so that the stolen data dir of a node no longer gives
// access.
func revokeStolenKeys(c *cli.Context, cl *client.Client) error {
	done, err := cl.Rotate(c.Context)
	if err != nil {
		return fmt.Errorf("the node has left, but its keys are still valid: %w; fix this, then run `selfware-node rotate`", err)
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	fmt.Fprintln(c.App.Writer, "Run `selfware-node access ca` on a node, and give the new certificate to the programs that call the API, such as CI and Prometheus. "+
		"Until then they trust the stolen key.")
	err = adviseReplacingSecrets(c, cl, "The node may have had these secrets. Revoke them in the systems that accept them, and set new values")
	adviseReplacingOtherValues(c, cl, "may have been on the node")
	fmt.Fprintln(c.App.Writer, "Tree files, shipped files and volumes are not encrypted. Change any password that is written in them too.")
	return err
}

func forgetCommand() *cli.Command {
	return &cli.Command{
		Name: "forget", Usage: "remove nodes that have left the cluster from the node list", ArgsUsage: "NODE...",
		Action: withClient(func(c *cli.Context, cl *client.Client) error {
			for _, node := range c.Args().Slice() {
				done, err := cl.Forget(c.Context, node)
				if err != nil {
					return err
				}
				fmt.Fprintln(c.App.Writer, done.Message)
			}
			return nil
		}),
	}
}

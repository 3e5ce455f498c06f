package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/node"
)

func leaveCommand() *cli.Command {
	return &cli.Command{
		Name: "leave", Usage: "remove a node from the cluster for good; without NODE, that of --data", Category: catNode,
		ArgsUsage: "[NODE]",
		Flags: []cli.Flag{
			yesFlag(),
			&cli.BoolFlag{Name: "stolen", Usage: "somebody else may have the node's data dir: also make all keys of the cluster new", DisableDefaultText: true},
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
		s, err := node.Load(t.data)
		if err != nil {
			return err
		}
		name = s.ID
	}
	d, err := previewEvacuation(c, cl, name)
	if err != nil {
		return err
	}
	if shouldPrompt(c) && d.node != "" {
		question := fmt.Sprintf("Node %s leaves the cluster for good (children that have to leave it: %d). It can come back only as a new node. Continue?", d.node, len(d.before))
		if err := askForConfirmation(c, question); err != nil {
			return err
		}
	}
	defer progress.Begin(c.Context, "node "+name+" to leave").End()
	done, err := cl.Leave(c.Context, name)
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
		return fmt.Errorf("node %s has left, but these children run nowhere now: %s", d.node, shortList(d.stranded))
	}
	return nil
}

// revokeStolenKeys rotates the cluster's keys, so that the stolen data dir of a node no longer gives
// access.
func revokeStolenKeys(c *cli.Context, cl *client.Client) error {
	done, err := cl.Rotate(c.Context)
	if err != nil {
		return fmt.Errorf("the node has left, but the keys that it had still hold: %w; then: selfware-node rotate", err)
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return adviseReplacingSecrets(c, cl, "It may have had these secrets; make them worthless where they are used, and set new ones")
}

func forgetCommand() *cli.Command {
	return &cli.Command{
		Name: "forget", Usage: "take nodes that have left off the lists", Category: catNode, ArgsUsage: "NODE...",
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

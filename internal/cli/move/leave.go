package move

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/secrets"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/volumes"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/view"
)

// LeaveCommand returns the command leave.
func LeaveCommand() *command.Command {
	return &command.Command{
		Name: "leave", Usage: "remove a node from the cluster permanently",
		ArgsUsage: "[NODE]",
		Group:     command.MaintainNodes,
		Description: "   All children of the node stop at once and move to other nodes, so drain it first. Children that fit on no\n" +
			"   other node are named and stay down. Without NODE, the node on this machine leaves. A node that has\n" +
			"   left can come back only as a new node, so use drain for temporary maintenance. The command asks for\n" +
			"   confirmation only in a terminal. With fewer than three nodes, the cluster cannot survive the loss of its leader.\n\n" +
			"   A node that has volumes cannot leave. Drain it, or name each volume with --lose. A child whose volume is\n" +
			"   lost starts on another node with an empty volume. A running node cannot leave either while `status` lists\n" +
			"   stranded copies on it, except with --stolen.",
		Examples: []command.Example{
			{Args: "leave n3", Purpose: "Remove n3 from the cluster"},
			{Args: "leave n3 --stolen", Purpose: "Remove a compromised node, and replace the cluster's keys"},
			{Args: "leave n3 --lose shop/pgdata", Purpose: "Remove a dead node, and give up the volume that it had"},
		},
		Flags: []cli.Flag{
			flags.Yes(),
			&cli.StringSliceFlag{Name: "lose", Usage: "give up the data in this `VOLUME` or backup of the node; may be repeated"},
			&cli.BoolFlag{Name: "stolen", Usage: "also replace all keys of the cluster; use this if somebody else may have the node's data dir", DisableDefaultText: true},
		},
		Action: connect.WithClient(removeNode),
	}
}

func removeNode(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	if name == "" {
		t, err := connect.FindTarget(c)
		if err != nil {
			return err
		}
		if t.Data == "" {
			return exit.Usagef("NODE is missing: selfware-node leave NODE")
		}
		s, err := datadir.LoadSettings(t.Data)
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
	advice, err := checkStoreOfLeaver(c, cl, st, d.node)
	if err != nil {
		return err
	}
	if c.IsSet("lose") {
		volumes.WarnOfLostHomes(c, cl, c.StringSlice("lose")...)
	}
	if err := confirmLeave(c, d); err != nil {
		return err
	}
	defer progress.Begin(c.Context, "node "+name+" to leave").End()
	done, err := sendLeave(c, cl, name)
	if c.Bool("stolen") && isRefusalForStrandedCopies(err) { // not at once, because a leader of version 0.9 does not know that request
		done, err = cl.LeaveStolen(c.Context, name, c.StringSlice("lose"))
	}
	if c.Bool("stolen") {
		err = rewordRefusalForStolenNode(err)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "%s\n%s\n", done.Message, advice)
	if c.Bool("stolen") {
		if err := revokeStolenKeys(c, cl); err != nil {
			return err
		}
	}
	if len(d.stranded) > 0 {
		return fmt.Errorf("node %s has left, but no other node can run these children: %s", d.node, console.ShortList(d.stranded))
	}
	return nil
}

// checkStoreOfLeaver says what may be done with the node's disk. If the node reports stranded copies, it shows those problems instead,
// before anybody is asked. The leader would refuse too, unless it has version 0.9. A stolen node must lose its access whatever it reports.
func checkStoreOfLeaver(c *cli.Context, cl *client.Client, st apitype.Status, node string) (advice string, err error) {
	const mayHaveData = "Its store may still have data of volumes. Copy what you need before you delete the store."
	if c.Bool("stolen") {
		return "Its store may still have data of volumes. Do not trust that data, but restore backups with `selfware-node volumes restore VOLUME`.", nil
	}
	i := slices.IndexFunc(st.Nodes, func(n apitype.NodeStatus) bool { return n.Name == node })
	if i < 0 || st.Nodes[i].Status == apitype.NodeLost || st.Nodes[i].Status == apitype.NodeLeft {
		return mayHaveData, nil
	}
	all, err := cl.Problems(c.Context)
	if err != nil {
		return "", err
	}
	listKept := func(kind view.Kind) []view.Problem {
		return slices.DeleteFunc(slices.Clone(all.Problems), func(p view.Problem) bool { return p.Node != node || p.Kind != kind })
	}
	if stranded := listKept(view.StrandedDataKept); len(stranded) > 0 {
		var text strings.Builder
		sentence := "cannot let " + node + " leave: it may have the only copy of some data. Import or save what you need, " +
			"delete these copies, and try again after a few seconds."
		show.Problems(&text, view.Overview{Sentence: sentence, Now: all.Now, Problems: stranded}, len(stranded), show.Style{})
		return "", errors.New(strings.TrimSpace(text.String()))
	}
	isKnown := st.Nodes[i].Status != apitype.NodeSuspect && len(all.Problems) >= all.Act+all.Watch+all.Notes
	if !isKnown || c.IsSet("lose") || len(listKept(view.ReplacedDataKept)) > 0 {
		return mayHaveData, nil
	}
	return "Its data dir is no longer needed.", nil
}

// confirmLeave tells a person what will happen, and asks for confirmation.
func confirmLeave(c *cli.Context, e evacuation) error {
	if !console.ShouldPrompt(c) || e.node == "" {
		return nil
	}
	text := fmt.Sprintf("Node %s will leave the cluster permanently (children that must move: %d). It can come back only as a new node.", e.node, len(e.before))
	if lost := c.StringSlice("lose"); len(lost) > 0 {
		text += " The data in " + show.Clean(textutil.AndList(lost)) + " will be lost."
	}
	return console.Confirm(c, text+" Continue?")
}

func sendLeave(c *cli.Context, cl *client.Client, name string) (apitype.Done, error) {
	if c.IsSet("lose") {
		return cl.LeaveAndLose(c.Context, name, c.StringSlice("lose"))
	}
	return cl.Leave(c.Context, name)
}

func isRefusalForStrandedCopies(err error) bool {
	p, isAnswer := errors.AsType[*apitype.Problem](err)
	return isAnswer && slices.ContainsFunc(p.Risks, func(r view.Risk) bool { return r.Code == string(risk.StrandedCopy) })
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
	reworded.Detail = parts[1] + "; do not take data from a stolen machine, but restore a backup with volumes restore afterwards; " +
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
	err = secrets.AdviseReplacing(c, cl, "The node may have had these secrets. Revoke them in the systems that accept them, and set new values")
	secrets.AdviseReplacingOtherValues(c, cl, "may have been on the node")
	fmt.Fprintln(c.App.Writer, "Tree files, shipped files and volumes are not encrypted. Change any password that is written in them too.")
	return err
}

// ForgetCommand returns the command forget.
func ForgetCommand() *command.Command {
	return &command.Command{
		Name: "forget", Usage: "remove nodes that have left the cluster from the node list", ArgsUsage: "NODE...",
		Group:    command.MaintainNodes,
		Examples: []command.Example{{Args: "forget n3", Purpose: "Stop listing n3 after it has left"}},
		Action: connect.WithClient(func(c *cli.Context, cl *client.Client) error {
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

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/node"
)

func upgradeCommand() *cli.Command {
	return &cli.Command{
		Name: "upgrade", Usage: "switch a running node to another version of the program, without restarting its children", Category: catNode,
		Description: "   The node switches to the new binary in place: its process stays the same, and no child is\n" +
			"   restarted or signalled. For a few hundred milliseconds it takes no orders. If the new\n" +
			"   program does not start, or ends soon after, the node goes back to the former one.\n\n" +
			"   An hour after the last node was upgraded, the cluster begins to use what the new version\n" +
			"   adds, and from then on no node can go back to the former one. --finish does this at once.\n" +
			"   After an upgrade with --hold only --finish does it.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "binary", Usage: "`PATH` of the new program (default: this one)"},
			&cli.BoolFlag{Name: "hold", Usage: "keep it possible to go back to the former version until --finish", DisableDefaultText: true},
			&cli.BoolFlag{Name: "finish", Usage: "upgrade no node, but have the cluster use what the new version adds from now on", DisableDefaultText: true},
			yesFlag(),
		},
		Action: func(c *cli.Context) error {
			if c.Bool("finish") {
				return finishUpgrade(c)
			}
			return upgradeNode(c)
		},
	}
}

func upgradeNode(c *cli.Context) error {
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	binary := c.String("binary")
	if binary == "" {
		if binary, err = os.Executable(); err != nil {
			return fmt.Errorf("cannot find the own binary: %w", err)
		}
	}
	if _, err := node.Load(dir); err != nil { // this binary may be the new version, and unable to read the data dir
		return fmt.Errorf("%w%s", explainDataDirError(dir, err), restoreBinaryAdvice(dir, binary))
	}
	if c.Bool("hold") {
		if err := node.HoldLevel(dir); err != nil {
			return err
		}
	}
	var dial *net.OpError
	if err := keeper.Upgrade(dir, binary); errors.As(err, &dial) && dial.Op == "dial" && !errors.Is(err, fs.ErrPermission) {
		return explainNotRunning(dir, err)
	} else if err != nil {
		return fmt.Errorf("%w%s", err, restoreBinaryAdvice(dir, binary))
	}
	fmt.Fprintf(c.App.Writer, "The node of %s runs %s now.\n", dir, binary)
	return nil
}

func finishUpgrade(c *cli.Context) error {
	if c.Bool("hold") || c.String("binary") != "" {
		return usagef("cannot use --finish with --hold or --binary: it is about the whole cluster, once all nodes are upgraded")
	}
	return withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
		st, err := cl.Status(ctx)
		if err != nil {
			return api.Done{}, err
		}
		if up := st.Cluster.Upgrade; up != nil && len(up.Blocked) == 0 {
			if err := askForConfirmation(c, "No node can go back to an older version after this. Finish the upgrade?"); err != nil {
				return api.Done{}, err
			}
		}
		done, err := cl.FinishUpgrade(ctx)
		var p *api.Problem
		lacksRoute := errors.As(err, &p) && p.Status == http.StatusNotFound // version 0.1
		if lacksRoute || err == nil && leaderIsOlder(ctx, cl, st) {
			return done, fmt.Errorf("cannot finish the upgrade yet: the leader, %s, still runs an older version; upgrade it first", st.Cluster.Leader)
		}
		return done, err
	})(c)
}

// leaderIsOlder reports whether the leader supports no higher level than the cluster's, although the
// client's node does. Such a leader considers the upgrade finished.
func leaderIsOlder(ctx context.Context, cl *client.Client, st api.Status) bool {
	if st.Cluster.Upgrade != nil {
		return false
	}
	asked, err := cl.Version(ctx)
	return err == nil && asked.Level > st.Cluster.Level
}

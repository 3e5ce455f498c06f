package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/node"
)

const (
	// downgradeCheckTimeout limits explainDowngrade, which may have to wait for the election of a leader.
	downgradeCheckTimeout = 10 * time.Second
	// highestUnreportedLevel is the level of version 0.2, the last version that does not report its level.
	highestUnreportedLevel = 1
)

func upgradeCommand() *cli.Command {
	return &cli.Command{
		Name: "upgrade", Usage: "switch a running node to a new selfware version without restarting its programs",
		Description: "   The node switches to the new binary in place. Its children are not restarted or signalled, and the node\n" +
			"   is unavailable for a few hundred milliseconds. If the new binary does not start, or exits soon after,\n" +
			"   the node goes back to the previous binary.\n\n" +
			"   One hour after the last node was upgraded, the cluster turns on the features of the new version. From\n" +
			"   then on, no node can go back to the previous version. Use --finish to do this immediately. If you\n" +
			"   upgraded with --hold, the cluster waits for --finish.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "binary", Usage: "`PATH` of the new binary (default: the binary that runs this command)"},
			&cli.BoolFlag{Name: "hold", Usage: "stay able to go back to the previous version until you run upgrade --finish", DisableDefaultText: true},
			&cli.BoolFlag{Name: "finish", Usage: "after all nodes are upgraded, turn on the new version's features; this cannot be undone", DisableDefaultText: true},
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
			return fmt.Errorf("cannot find the path of this binary: %w", err)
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
		return fmt.Errorf("%w%s", explainDowngrade(c.Context, dir, binary, err), restoreBinaryAdvice(dir, binary))
	}
	fmt.Fprintf(c.App.Writer, "The node of %s runs %s now.\n", dir, binary)
	return nil
}

// explainDowngrade returns the error of a failed upgrade, with the reason in front of it if the binary
// is too old for the cluster. The keeper's own error says only that the agent has exited.
func explainDowngrade(ctx context.Context, dir, binary string, failure error) error {
	ctx, cancel := context.WithTimeout(ctx, downgradeCheckTimeout)
	defer cancel()
	build, err := readBuildInfo(ctx, binary)
	if err != nil || build.Version == "" || build.Level >= supportedLevel {
		return failure
	}
	cl, err := newClient(target{data: dir})
	if err != nil {
		return failure
	}
	defer cl.Close()
	st, err := cl.Status(ctx)
	if err != nil || build.Level >= st.Cluster.Level {
		return failure
	}
	return fmt.Errorf("cannot go back to an older version: the cluster has finished its upgrade to level %d, which %s does not support\n"+
		"The node keeps running its current version. Next time, upgrade with --hold to stay able to go back.\nDetails: %w", st.Cluster.Level, binary, failure)
}

// readBuildInfo asks another binary for its version and level.
func readBuildInfo(ctx context.Context, binary string) (buildInfo, error) {
	build := buildInfo{Level: highestUnreportedLevel}
	path, err := filepath.Abs(binary) // or a bare name would be looked up in PATH
	if err != nil {
		return build, err
	}
	out, err := exec.CommandContext(ctx, path, "version", "--json").Output()
	if err == nil {
		err = json.Unmarshal(out, &build)
	}
	return build, err
}

func finishUpgrade(c *cli.Context) error {
	if c.Bool("hold") || c.String("binary") != "" {
		return usagef("cannot use --finish with --hold or --binary: run it separately, after all nodes are upgraded")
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

//go:build linux && !clientonly

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/release"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/node"
)

const (
	// downgradeCheckTimeout limits checkLevelOfBinary, which may have to wait for the election of a leader.
	downgradeCheckTimeout = 10 * time.Second
	// highestUnreportedLevel is the level of version 0.2, the last version that does not report its level.
	highestUnreportedLevel = 1
)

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
	if err := confirmContainerRestarts(c, dir, binary); err != nil {
		return err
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

// confirmContainerRestarts lists the containers that a downgrade to binary would restart, and asks a person at a terminal.
func confirmContainerRestarts(c *cli.Context, dir, binary string) error {
	paths := keeper.ListRestartsByUpgrade(dir, binary)
	if len(paths) == 0 {
		return nil
	}
	if err := checkLevelOfBinary(c.Context, dir, binary); err != nil {
		return fmt.Errorf("%w%s", err, restoreBinaryAdvice(dir, binary))
	}
	fmt.Fprintf(c.App.ErrWriter, "%s is an older version, which cannot use the network of these containers. They will restart:\n  %s\n",
		binary, strings.Join(paths, "\n  "))
	if !shouldPrompt(c) {
		return nil
	}
	return askForConfirmation(c, "Downgrade the node?")
}

// explainDowngrade returns the error of a failed upgrade, with the reason in front of it if the binary
// is too old for the cluster. The keeper's own error says only that the agent has exited.
func explainDowngrade(ctx context.Context, dir, binary string, failure error) error {
	if err := checkLevelOfBinary(ctx, dir, binary); err != nil {
		return fmt.Errorf("%w\nDetails: %w", err, failure)
	}
	return failure
}

// checkLevelOfBinary returns an error if binary is known to be too old for the cluster.
func checkLevelOfBinary(ctx context.Context, dir, binary string) error {
	ctx, cancel := context.WithTimeout(ctx, downgradeCheckTimeout)
	defer cancel()
	build, err := readBuildInfo(ctx, binary)
	if err != nil || build.Version == "" || build.Level >= release.Level {
		return nil
	}
	cl, err := newClient(target{data: dir})
	if err != nil {
		return nil
	}
	defer cl.Close()
	st, err := cl.Status(ctx)
	if err != nil || build.Level >= st.Cluster.Level {
		return nil
	}
	const advice = "The node keeps running its current version. Next time, upgrade with --hold to stay able to go back."
	return fmt.Errorf("cannot go back to an older version: the cluster has finished its upgrade to level %d, which %s does not support\n%s",
		st.Cluster.Level, binary, advice)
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

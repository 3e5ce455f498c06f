//go:build linux && !clientonly

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/process/keeper"
)

// releaseCheckTimeout limits each question that checkReleases asks the running node.
const releaseCheckTimeout = 2 * time.Second

func upgradeNode(c *cli.Context) error {
	dir, err := datadir.Find(c)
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
		return fmt.Errorf("%w%s", datadir.ExplainError(dir, err), restoreBinaryAdvice(dir, binary))
	}
	if err := switchBinary(c.Context, dir, binary, c.Bool("hold")); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "The node of %s runs %s now.\n", dir, binary)
	return nil
}

// switchBinary makes the running node of dir execute binary.
func switchBinary(ctx context.Context, dir, binary string, hold bool) error {
	err := checkReleases(ctx, dir, binary)
	undoHold := func() error { return nil }
	if err == nil && hold {
		undoHold, err = node.HoldLevel(dir)
	}
	if err == nil {
		err = keeper.Upgrade(dir, binary)
	}
	var dial *net.OpError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &dial) && dial.Op == "dial" && !errors.Is(err, fs.ErrPermission):
		return datadir.ExplainNotRunning(dir, err)
	case keeper.WasRolledBack(err):
		err = errors.Join(err, undoHold())
	}
	return fmt.Errorf("%w%s", err, restoreBinaryAdvice(dir, binary))
}

// checkReleases returns an error if the node of dir must not switch to binary. What it cannot find out is no error, so
// that a node whose agent does not start can be upgraded. The keeper and the new agent repeat the checks.
func checkReleases(ctx context.Context, dir, binary string) error {
	next, err := keeper.QueryLevel(binary)
	if err != nil {
		return nil
	}
	if err := keeper.CheckNextLevel(binary, next); err != nil {
		return fmt.Errorf("cannot upgrade: %w", err)
	}
	cl, err := connect.NewClient(connect.Target{Data: dir})
	if err != nil {
		return nil
	}
	defer cl.Close()
	running, known := fetchNodeLevel(ctx, cl)
	switch {
	case !known || running == next:
		return nil
	case running < release.PreviousLevel:
		return fmt.Errorf("cannot upgrade: %w", &release.TooOldError{Who: "the node of " + dir, Level: running})
	}
	if next < running {
		return CheckDowngrade(ctx, dir, binary, next)
	}
	if level, known := findClusterLevel(ctx, cl, dir); known && level < release.PreviousLevel {
		return fmt.Errorf("cannot upgrade: %w", &release.UnfinishedError{Level: level})
	}
	return nil
}

// CheckDowngrade returns an error if the cluster of dir is known to be past the level of binary. The keeper checks that too,
// because the command may belong to the previous release, and because an older worker node would not notice it.
func CheckDowngrade(ctx context.Context, dir, binary string, next int) error {
	cl, err := connect.NewClient(connect.Target{Data: dir})
	if err != nil {
		return nil
	}
	defer cl.Close()
	if level, known := findClusterLevel(ctx, cl, dir); known && level > next {
		const advice = "The node keeps running its current version. Next time, upgrade with --hold to stay able to go back."
		return fmt.Errorf("cannot go back to an older version: the cluster has finished its upgrade to level %d, which %s does not support\n%s",
			level, binary, advice)
	}
	return nil
}

// fetchNodeLevel returns the newest level that the client's node knows.
func fetchNodeLevel(ctx context.Context, cl *client.Client) (level int, known bool) {
	ctx, cancel := context.WithTimeout(ctx, releaseCheckTimeout)
	defer cancel()
	v, err := cl.Version(ctx)
	if old := new(release.TooOldError); errors.As(err, &old) {
		return old.Level, true
	}
	return v.Level, err == nil
}

// findClusterLevel returns the level of the cluster of dir. cl is a client of its node.
func findClusterLevel(ctx context.Context, cl *client.Client, dir string) (level int, known bool) {
	for _, source := range []*client.Client{cl, cl.Stale()} { // without a leader, only the second answers
		asking, cancel := context.WithTimeout(ctx, releaseCheckTimeout)
		st, err := source.Status(asking)
		cancel()
		if err == nil && st.Cluster.Index > 0 {
			return st.Cluster.Level, true
		}
	}
	return node.AskLeaderForLevel(ctx, dir) // on a worker node, nobody may read the status
}

// restoreBinaryAdvice says how to put the previous binary back after a failed upgrade. It returns "" if
// binary has not replaced the file that the node is running. Only root can see which file that is, so
// other users get advice with a condition.
func restoreBinaryAdvice(dir, binary string) string {
	path, err := filepath.Abs(binary)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return ""
	}
	exe := fmt.Sprintf("/proc/%d/exe", readKeeperPID(dir))
	restore := fmt.Sprintf("\n  install -m 755 %s %s", exe, cmdline.Quote(path))
	switch running, err := os.Readlink(exe); {
	case errors.Is(err, fs.ErrPermission):
		return "\nIf " + path + " has replaced the node's binary, the node will use it at its next start.\n" +
			"To restore the previous binary, install the previous version again, or run this as root:" + restore
	case running == path+deletedSuffix:
		return "\n" + path + " has replaced the node's binary, so the node will use it at its next start. To restore the previous binary:" + restore
	}
	return ""
}

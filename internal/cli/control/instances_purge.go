package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
)

func removeInstancesCommand() *command.Command {
	purge := &cli.BoolFlag{Name: "purge", DisableDefaultText: true, Usage: "also erase their volumes, logs and backups; implies --wait"}
	remove := changeInstancesCommand("remove", "stop and remove instances; their data is kept unless you add --purge", "wait until these instances have exited",
		(*client.Client).RemoveInstances, purge, flags.Yes())
	remove.Description = "   --purge also works for names that were removed earlier. It needs the role admin, and a script needs --yes.\n" +
		"   It waits for up to 10 minutes, unless you set --timeout. If a node or the repository cannot be reached, it says so\n" +
		"   and exits with code 1, and the cluster finishes the erasure later."
	remove.Examples = []command.Example{{Args: "instances remove saas/tenants bolt", Purpose: "Stop the instance of a customer, and keep its volumes"}}
	removeOnly := remove.Action
	remove.Action = func(c *cli.Context) error {
		if c.Bool("purge") {
			return connect.WithClient(purgeInstances)(c)
		}
		return removeOnly(c)
	}
	return remove
}

func purgeInstances(c *cli.Context, cl *client.Client) error {
	pool, names := c.Args().First(), slices.Compact(slices.Sorted(slices.Values(c.Args().Tail())))
	done, err := console.SendWithConsent(c, cl, func(cl *client.Client) (apitype.Done, error) { return cl.PurgeInstances(c.Context, pool, names...) })
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, show.Clean(done.Message))
	timeout := await.ErasureTimeout
	if c.IsSet("timeout") {
		timeout = c.Duration("timeout")
	}
	isPurged := make(map[string]bool)
	for _, name := range names {
		isPurged[pool+"/"+name] = true
	}
	err = await.Erased(c.Context, cl, timeout, func(e apitype.Erasure) bool {
		return slices.ContainsFunc(e.Paths, func(path string) bool { return isPurged[path] })
	})
	inOtherPools := checkNoSameNames(done.SameNames)
	if err != nil {
		return signals.ExplainInterrupt(c, errors.Join(err, inOtherPools), "the erasure continues", "`selfware-node status` lists what holds it up")
	}
	if err := errors.Join(checkNoForeignSnapshots(c.Context, cl, done.Volumes), inOtherPools); err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, "the erasure is finished")
	return nil
}

// checkNoSameNames returns an error with a command for each pool in apitype.Done.SameNames.
func checkNoSameNames(instances []string) error {
	if len(instances) == 0 {
		return nil
	}
	namesByPool := make(map[string][]string)
	for _, instance := range instances {
		pool := path.Dir(instance)
		namesByPool[pool] = append(namesByPool[pool], path.Base(instance))
	}
	lines := []string{"the erasure leaves the same names in other pools, and a new instance with such a name would get their data:"}
	for _, pool := range slices.Sorted(maps.Keys(namesByPool)) {
		purge := cmdline.FormatWithFlags("instances remove", append([]string{pool}, namesByPool[pool]...), "--purge")
		lines = append(lines, show.Clean("  "+pool+": erase with `"+purge+"`"))
	}
	return errors.New(strings.Join(lines, "\n"))
}

// checkNoForeignSnapshots returns an error if a repository has snapshots of the erased volumes that another cluster has made. An
// erasure leaves those, because that cluster may still be in production.
func checkNoForeignSnapshots(ctx context.Context, cl *client.Client, volumes []string) error {
	if len(volumes) == 0 {
		return nil
	}
	only := ""
	if len(volumes) == 1 {
		only = volumes[0]
	}
	list, err := cl.Backups(ctx, only, false)
	if err != nil {
		return fmt.Errorf("the erasure is finished, but it is not known whether other clusters have left snapshots: %w", err)
	}
	left := slices.DeleteFunc(list.Backups, func(b apitype.Backup) bool { return !b.Earlier || !slices.Contains(volumes, b.Volume) })
	if len(left) == 0 {
		return nil
	}
	return fmt.Errorf("the erasure has left %s of another cluster, which may still be in use\n`%s` lists them, and `%s` removes one",
		textutil.Count(len(left), "snapshot", "snapshots"), show.Clean(cmdline.Format("volumes backups", left[0].Volume)), show.Clean(cmdline.Format("volumes remove", left[0].Name)))
}

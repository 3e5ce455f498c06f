package volumes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

func repairVolumeCommand() *command.Command {
	return &command.Command{
		Name: "repair", Usage: "check and repair the file system of a mirrored volume", ArgsUsage: "VOLUME",
		Description: "   The command stops the volume's children, saves a copy of its image if the home has room, runs e2fsck, and\n" +
			"   starts the children again. If you interrupt it, the repair goes on, and the children start afterwards.\n" +
			"   Without room for the copy, a person is asked first, and a script needs --yes.",
		Examples: []command.Example{{Args: "volumes repair shop/pgdata", Purpose: "Repair a mirrored volume that has become read-only"}},
		Flags:    []cli.Flag{flags.Yes()},
		Action:   connect.WithClient(repairVolume),
	}
}

func repairVolume(c *cli.Context, cl *client.Client) (err error) {
	name, err := volumeArgument(c)
	if err != nil {
		return err
	}
	users, err := findUsersToRestart(c.Context, cl, name)
	if err != nil {
		return err
	}
	asker := console.NewConsent(c, "Repair it anyway?")
	if err := confirmRepair(c, cl, asker, name); err != nil {
		return err
	}
	var stopped []string
	defer func() { err = errors.Join(err, startAfterRepair(c, cl, stopped)) }()
	for _, user := range slices.Backward(users) {
		stopped = slices.Insert(stopped, 0, user.Path) // a request that fails may have been carried out
		if user.Status == tree.PhaseFailed {
			continue
		}
		if _, err := cl.Verb(c.Context, "stop", user.Path, ""); err != nil {
			return err
		}
	}
	waitWhileUserStops(c, cl, name)
	done, err := asker.Send(cl, func(cl *client.Client) (apitype.Done, error) {
		defer progress.Begin(c.Context, "the repair of "+name).End()
		return cl.RepairVolume(c.Context, name)
	})
	if err == nil {
		fmt.Fprintln(c.App.Writer, show.Clean(done.Message))
	}
	return err
}

// confirmRepair asks for confirmation before any child stops, unless the home has room to save the volume's image.
func confirmRepair(c *cli.Context, cl *client.Client, asker *console.Consent, name string) error {
	err := cl.CheckRepair(c.Context, name)
	p, isAnswer := errors.AsType[*apitype.Problem](err)
	if err == nil || c.Context.Err() != nil || isAnswer && p.Code == apitype.CodeForbidden {
		return err
	}
	return asker.Ask(risk.ListRepairWithoutCopy(name, err.Error()))
}

// findUsersToRestart returns the workers that should be running on a volume. It fails if the volume cannot be repaired now.
func findUsersToRestart(ctx context.Context, cl *client.Client, name string) ([]apitype.ChildStatus, error) {
	all, err := cl.Volumes(ctx)
	i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == name })
	switch {
	case err != nil:
		return nil, err
	case i < 0:
		return nil, fmt.Errorf("there is no volume %s; `selfware-node volumes` lists the names", name)
	case all[i].Mirror == nil:
		return nil, fmt.Errorf("cannot repair %s: it is not mirrored, so it has no file system of its own", name)
	case all[i].Status != apitype.VolumeReady && all[i].Status != apitype.VolumeFaulty:
		return nil, fmt.Errorf("cannot repair %s while it is %s; see `selfware-node volumes`", name, all[i].Status)
	case all[i].User == "":
		return nil, nil
	}
	t, err := cl.Tree(ctx, tree.TreeName(name))
	return slices.DeleteFunc(t.Children, func(ch apitype.ChildStatus) bool {
		return ch.Supervisor || !usesVolume(ch.Path, all[i]) ||
			slices.Contains([]tree.Phase{tree.PhaseStopped, tree.PhaseFinished, tree.PhaseScheduled, tree.PhasePaused}, ch.Status)
	}), err
}

func usesVolume(path string, v apitype.Volume) bool {
	return path == v.User || slices.ContainsFunc(v.SharedBy(), func(child string) bool { return paths.IsWithin(path, child) })
}

func startAfterRepair(c *cli.Context, cl *client.Client, paths []string) (err error) {
	for _, path := range paths {
		if done, failed := cl.Verb(context.WithoutCancel(c.Context), "start", path, ""); failed != nil {
			err = errors.Join(err, fmt.Errorf("cannot start %s again (%w); run: %s", path, failed, cmdline.Format("start", path)))
		} else {
			fmt.Fprintln(c.App.Writer, show.Clean(done.Message))
		}
	}
	return err
}

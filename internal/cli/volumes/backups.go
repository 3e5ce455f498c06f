package volumes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// restorePollInterval is short, because the command ends when the children start.
	restorePollInterval = 20 * time.Millisecond
	// restoreRetryTimeout is how long restore keeps asking a cluster that does not answer.
	restoreRetryTimeout = time.Minute
	// snapshotIDLength is the length of what follows the @ in the name of a snapshot.
	snapshotIDLength = 8
)

func backupsCommand() *command.Command {
	return &command.Command{
		Name: "backups", Usage: "list the backups of volumes, and their last runs", ArgsUsage: "[VOLUME]",
		IsReadOnly: true, IsList: true,
		Description: "   It lists the copies on the nodes and the snapshots in the repositories. `run-job CHILD/backup` makes a\n" +
			"   backup now. The exit code is 1 if a repository cannot be read.",
		Examples: []command.Example{{Args: "volumes backups shop/pgdata", Purpose: "See the backups of a volume, and why the last one failed"}},
		Flags:    []cli.Flag{flags.JSON()},
		Action:   connect.WithClient(listBackups),
	}
}

func restoreVolumeCommand() *command.Command {
	return &command.Command{
		Name: "restore", Usage: "replace the data of a volume by a backup", ArgsUsage: "VOLUME|BACKUP|PATH...",
		Description: "   It says what will be lost and asks for confirmation. Then it stops the volume's children, restores all\n" +
			"   volumes that were backed up at the same instant, and starts the children again. The backup and the\n" +
			"   replaced data are kept for at least a day, and so is the last backup before the restore.\n" +
			"   If the restore fails or you interrupt it, nothing is changed. If there is no room to keep the backup, it\n" +
			"   asks whether to use the backup up; --yes answers that too. A lost node keeps the replaced data until you\n" +
			"   delete it.\n\n" +
			"   It takes the latest backup of VOLUME, or the BACKUP that `volumes backups` lists, such as shop/pgdata@17.\n" +
			"   If the latest backup may be from a rehearsal, it lists the candidates, and you must name one.\n\n" +
			"   With --lost-node, it restores the latest backups of all volumes that the children at or below each PATH have on\n" +
			"   that node, such as those of a named pool. You can repeat the command after an interruption.",
		Examples: []command.Example{
			{Args: "volumes restore shop/pgdata", Purpose: "Use the latest backup, after the volume's node was lost"},
			{Args: "volumes restore shop/pgdata --at 2h", Purpose: "Go back to before a mistake of two hours ago"},
			{Args: "volumes restore shop/pgdata --into staging", Purpose: "Rehearse a restore in the tree staging, while shop keeps running"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "at", Usage: "take the last backup at or before this `TIME`, such as 2h, 15:04 or 2026-11-04T03:00:00Z"},
			&cli.StringFlag{Name: "into", Usage: "restore into this other volume or tree (`NAME`), such as staging, and leave VOLUME as it is"},
			&cli.StringFlag{Name: "lost-node", Usage: "restore all volumes of PATH that wait for this lost `NODE`"},
			flags.Yes(),
		},
		Action: connect.WithClient(restoreVolume),
	}
}

func listBackups(c *cli.Context, cl *client.Client) (err error) {
	volume := ""
	if c.Args().Present() {
		if volume, err = volumeArgument(c); err != nil {
			return err
		}
	}
	list, err := fetchBackups(c.Context, cl, volume, false)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		err = console.PrintJSON(c, list)
	case volume != "" && len(list.Backups)+len(list.Jobs) == 0:
		return noBackupError(volume)
	default:
		show.Backups(c.App.Writer, list, volume != "", console.Style())
	}
	return errors.Join(err, repositoryError(list))
}

func fetchBackups(ctx context.Context, cl *client.Client, volume string, copiesOnly bool) (apitype.Backups, error) {
	defer progress.Begin(ctx, "the list of backups").End()
	return cl.Backups(ctx, volume, copiesOnly)
}

func repositoryError(list apitype.Backups) (err error) {
	for _, fault := range slices.Concat(list.Faults, list.Damage) {
		err = errors.Join(err, errors.New(show.Clean(fault)))
	}
	return err
}

func removeBackup(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	if console.ShouldPrompt(c) {
		if err := console.Confirm(c, "This permanently deletes the backup "+show.Clean(name)+". Continue?"); err != nil {
			return err
		}
	}
	done, err := cl.RemoveBackup(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if _, number, _ := strings.Cut(name, "@"); len(number) != snapshotIDLength { // a copy, which an older cluster can remove too
		return nil
	}
	return await.Erased(c.Context, cl, await.ErasureTimeout, func(e apitype.Erasure) bool { return e.Snapshot == name })
}

func noBackupError(volume string) error {
	return fmt.Errorf("no volume with the name %s has a backup or the key backup; `%s` lists the names; to restore from a repository, "+
		"first apply a tree file that names it", volume, cmdline.Format("volumes"))
}

func restoreVolume(c *cli.Context, cl *client.Client) error {
	if c.IsSet("lost-node") {
		return restoreLostNode(c, cl)
	}
	if c.NArg() > 1 {
		return exit.Usagef("unexpected argument %q: name one volume or backup, or add --lost-node", c.Args().Get(1))
	}
	choice, err := parseBackupChoice(c)
	if err != nil {
		return err
	}
	backup, list, err := choice.findBackup(c.Context, cl)
	if c.Context.Err() != nil {
		return fmt.Errorf("%w: nothing was changed", context.Cause(c.Context))
	}
	if err != nil {
		return err
	}
	volumes, err := cl.Volumes(c.Context)
	if err != nil {
		return err
	}
	options := client.RestoreOptions{Into: choice.into}
	preview, err := cl.PreviewRestore(c.Context, backup.Name, options)
	if err != nil {
		return err
	}
	show.RestorePreview(c.App.Writer, backup, preview, list.Backups, volumes, console.Style())
	if len(list.Damage) > 0 && choice.name == "" {
		fmt.Fprintf(c.App.ErrWriter, "warning: a newer backup may be among the unreadable snapshots: %v\n", repositoryError(list))
	}
	WarnOfLostHomes(c, cl, preview.Volumes...)
	return confirmAndRestore(c, cl, "Restore it?", backup, options)
}

// confirmAndRestore asks a question, restores a backup and prints the result. If there is no room to keep the backup, it offers
// to use it up.
func confirmAndRestore(c *cli.Context, cl *client.Client, question string, backup apitype.Backup, options client.RestoreOptions) error {
	if err := console.Confirm(c, question); err != nil {
		return err
	}
	r, err := cl.RestoreBackupWith(c.Context, backup.Name, options)
	if err == nil {
		r, err = followRestore(c.Context, cl, r)
	}
	switch {
	case err != nil:
		return err
	case r.MayUseUp && !options.UseUp:
		show.NoRoomForBackup(c.App.Writer, backup, r)
		return confirmAndRestore(c, cl, "Use up the backup?", backup, client.RestoreOptions{UseUp: true})
	case r.Status == apitype.RestoreFailed:
		return fmt.Errorf("the restore has failed, and nothing was changed: %s", show.Clean(r.Failure))
	}
	show.Restored(c.App.Writer, r)
	volumes, _ := cl.Volumes(c.Context) // the restore has succeeded, and this only adds a hint
	fmt.Fprint(c.App.Writer, describeConversions(volumes, r.Volumes))
	return nil
}

// describeConversions returns a line for each restored volume that must become a mirror before it can be used.
func describeConversions(all []apitype.Volume, restored []string) (lines string) {
	for _, v := range all {
		if v.Mirror != nil && v.Mirror.State == tree.MirrorConverting && slices.Contains(restored, v.Name) {
			lines += show.Clean(v.Name) + " is now being copied into a new mirror, and its programs wait for that. `selfware-node volumes` shows the progress.\n"
		}
	}
	return lines
}

// followRestore waits until a restore has ended, also across a change of leader. If ctx ends, it cancels the restore.
func followRestore(ctx context.Context, cl *client.Client, r apitype.VolumeRestore) (apitype.VolumeRestore, error) {
	waiting := progress.Begin(ctx, "the restore")
	defer waiting.End()
	began, answered := time.Now(), time.Now()
	var commands await.CommandWatch
	for !slices.Contains([]apitype.RestorePhase{apitype.RestoreDone, apitype.RestoreFailed}, r.Status) {
		step := cmp.Or(commands.DescribeWait(ctx, cl, r.Volumes...), string(r.Status))
		waiting.For("the restore (" + show.Clean(step) + ")")
		if !wait.Sleep(ctx, min(max(time.Since(began)/20, restorePollInterval), await.PollInterval)) {
			return r, cancelRestore(ctx, cl, r)
		}
		next, err := cl.VolumeRestore(ctx, r)
		p, isProblem := errors.AsType[*apitype.Problem](err)
		switch {
		case err == nil:
			r, answered = next, time.Now()
		case isProblem && p.Status < http.StatusInternalServerError, time.Since(answered) > restoreRetryTimeout:
			return r, fmt.Errorf("%w\nThe restore may still be under way: see `%s`", err, cmdline.Format("volumes"))
		}
	}
	return r, nil
}

func cancelRestore(interrupted context.Context, cl *client.Client, r apitype.VolumeRestore) error {
	if _, err := cl.CancelRestore(context.WithoutCancel(interrupted), r); err != nil {
		return fmt.Errorf("%w, but the restore could not be cancelled (%v): see `%s`", context.Cause(interrupted), err, cmdline.Format("volumes"))
	}
	return fmt.Errorf("%w: the restore is cancelled, and nothing was changed", context.Cause(interrupted))
}

// HasProblemOfKind reports whether one of the problems is of that kind, and about the child that job backs up.
func HasProblemOfKind(problems []view.Problem, job apitype.BackupJob, kind view.Kind) bool {
	return slices.ContainsFunc(problems, func(p view.Problem) bool { return p.Kind == kind && p.Path == strings.TrimSuffix(job.Path, "/backup") })
}

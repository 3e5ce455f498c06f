package volumes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/show"
)

// This file is `volumes restore --lost-node`. It keeps no record of its progress: a repeated command finds what is left.

// parallelRestores is how many restores run at once.
const parallelRestores = 8

// lostData has the volumes that a lost node has for some children.
type lostData struct {
	node     string
	children []string
}

// listVolumes returns those that are still unavailable. A mirror whose standby has all data needs no backup.
func (l lostData) listVolumes(ctx context.Context, cl *client.Client) ([]apitype.Volume, error) {
	all, err := cl.Volumes(ctx)
	return slices.DeleteFunc(all, func(v apitype.Volume) bool {
		isUsed := slices.ContainsFunc(l.children, func(path string) bool { return paths.IsWithin(v.User, path) })
		return !isUsed || v.Node != l.node || v.Status != apitype.VolumeUnavailable || v.Mirror != nil && v.Mirror.InSync
	}), err
}

func restoreLostNode(c *cli.Context, cl *client.Client) error {
	if c.IsSet("at") || c.IsSet("into") {
		return exit.Usagef("--lost-node restores the latest backups in place, so it cannot be combined with --at or --into")
	}
	lost := lostData{node: c.String("lost-node"), children: c.Args().Slice()}
	volumes, err := lost.listVolumes(c.Context, cl)
	if err != nil {
		return err
	}
	if len(volumes) == 0 {
		return fmt.Errorf("no volume of %s waits for a lost node named %s, so nothing was changed; `%s` shows where they are",
			show.Clean(textutil.AndList(lost.children)), show.Clean(lost.node), cmdline.Format("volumes"))
	}
	backups, unsaved, err := findLatestBackups(c.Context, cl, volumes)
	if err != nil {
		return err
	}
	if len(backups) == 0 {
		return unsaved
	}
	show.LostNodePreview(c.App.Writer, lost.node, backups, console.Style())
	if unsaved != nil {
		fmt.Fprintln(c.App.ErrWriter, "warning:", unsaved)
	}
	if err := console.Confirm(c, "Restore them?"); err != nil {
		return err
	}
	return errors.Join(lost.restoreAll(c, cl, backups), unsaved)
}

// findLatestBackups returns one backup for all volumes of each instant. It never takes a backup of an earlier volume, which may
// belong to another customer. unsaved names the volumes without a backup.
func findLatestBackups(ctx context.Context, cl *client.Client, volumes []apitype.Volume) (backups []apitype.Backup, unsaved, err error) {
	lacksCopy := func(v apitype.Volume) bool { return v.Backup == nil || v.Backup.Fault != "" }
	list, err := fetchBackups(ctx, cl, "", !slices.ContainsFunc(volumes, lacksCopy))
	if err != nil {
		return nil, nil, err
	}
	byVolume, isCovered := make(map[string][]apitype.Backup), make(map[string]bool)
	for _, b := range listOwnBackups(list.Backups) {
		byVolume[b.Volume] = append(byVolume[b.Volume], b)
	}
	var missing []string
	for _, v := range volumes {
		switch b, found := (backupChoice{}).pickBackup(byVolume[v.Name]); {
		case isCovered[v.Name]:
		case !found:
			missing = append(missing, v.Name)
		default:
			backups = append(backups, b)
			for _, other := range b.With {
				isCovered[other] = true
			}
		}
	}
	if len(missing) > 0 {
		const format = "no backup of %s can be restored now; `%s` says what else you can do"
		unsaved = errors.Join(fmt.Errorf(format, show.Clean(console.ShortList(missing)), cmdline.Format("status")), repositoryError(list))
	}
	return backups, unsaved, nil
}

// restoreAll restores the backups, a few at a time. If the node returns meanwhile, its remaining volumes keep their newer data.
func (l lostData) restoreAll(c *cli.Context, cl *client.Client, backups []apitype.Backup) error {
	var failed []string
	restored := 0
	for batch := range slices.Chunk(backups, parallelRestores) {
		waiting, err := l.listVolumes(c.Context, cl)
		if err != nil {
			return fmt.Errorf("%w\nnot all volumes are restored; run the command again to continue", err)
		}
		for i, result := range restoreWaiting(c.Context, cl, batch, waiting) {
			switch name := batch[i].Volume; {
			case result.err != nil:
				failed = append(failed, name)
				fmt.Fprintln(c.App.ErrWriter, show.Clean("cannot restore "+name+": "+strings.ReplaceAll(result.err.Error(), "\n", "; ")))
			case result.ID == 0:
				fmt.Fprintln(c.App.Writer, show.Clean(name+" no longer waits for "+l.node+", and is left as it is."))
			default:
				restored++
				show.RestoredBriefly(c.App.Writer, result.VolumeRestore)
			}
		}
	}
	fmt.Fprintf(c.App.Writer, "Restored %d of %s.\n", restored, textutil.Count(len(backups), "backup", "backups"))
	if len(failed) > 0 {
		return fmt.Errorf("cannot restore %s; run the command again to continue", show.Clean(console.ShortList(failed)))
	}
	return nil
}

// restoreResult is zero for a backup that was skipped.
type restoreResult struct {
	apitype.VolumeRestore
	err error
}

// restoreWaiting restores those backups whose volumes are among the waiting ones, all at once.
func restoreWaiting(ctx context.Context, cl *client.Client, backups []apitype.Backup, waiting []apitype.Volume) []restoreResult {
	results := make([]restoreResult, len(backups))
	var restores sync.WaitGroup
	for i, b := range backups {
		if !slices.ContainsFunc(waiting, func(v apitype.Volume) bool { return v.Name == b.Volume }) {
			continue
		}
		restores.Go(func() {
			r, err := cl.RestoreBackup(ctx, b.Name)
			if err == nil {
				r, err = followRestore(ctx, cl, r)
			}
			if err == nil && r.Status == apitype.RestoreFailed {
				err = errors.New(r.Failure)
			}
			results[i] = restoreResult{r, err}
		})
	}
	restores.Wait()
	return results
}

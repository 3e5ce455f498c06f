package volumes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file chooses the backup for `volumes restore`. Time decides only among the backups of one volume, because the newest
// backup with a name may belong to a rehearsal.

// repositoryGlance is how long restore waits for the repository if it has a copy on a node anyway.
const repositoryGlance = 3 * time.Second

// backupChoice says which backup of a volume the user wants: the one with a name, the last one until a time, or the latest.
type backupChoice struct {
	volume, name string
	until        time.Time
	// into is the value of --into, which the commands in a refusal must repeat.
	into string
}

func parseBackupChoice(c *cli.Context) (choice backupChoice, err error) {
	volume, _, isNamed := strings.Cut(c.Args().First(), "@")
	choice.volume, choice.into = volume, c.String("into")
	switch {
	case !tree.ValidVolumeName(volume):
		_, err = volumeArgument(c)
	case c.IsSet("into") && !tree.ValidID(c.String("into")) && !tree.ValidVolumeName(c.String("into")):
		err = exit.Usagef("--into %q is neither a tree, such as staging, nor a volume, such as staging/pgdata", c.String("into"))
	case isNamed && c.IsSet("at"):
		err = exit.Usagef("name a backup, or a volume with --at, but not both")
	case isNamed:
		choice.name = c.Args().First()
	case c.IsSet("at"):
		choice.until, err = flags.ParsePastTime("at", c.String("at"), time.Now())
	}
	return choice, err
}

// pickBackup returns the backup with the chosen name, or else the last usable one until the chosen time. Of two with the same
// instant, the copy on a node is quicker.
func (choice backupChoice) pickBackup(backups []apitype.Backup) (best apitype.Backup, found bool) {
	for _, b := range backups {
		switch {
		case choice.name != "":
			if b.Name == choice.name {
				return b, true
			}
		case b.Fault != "" || choice.endsBefore(b.At):
		case !found || b.At.After(best.At) || b.At.Equal(best.At) && b.Node != "":
			best, found = b, true
		}
	}
	return best, found
}

func (choice backupChoice) endsBefore(t time.Time) bool {
	return !choice.until.IsZero() && t.Truncate(time.Second).After(choice.until) // times are listed in seconds
}

func listOwnBackups(all []apitype.Backup) []apitype.Backup {
	return slices.DeleteFunc(slices.Clone(all), func(b apitype.Backup) bool { return b.Earlier })
}

// groupOtherBackups returns the backups of each other volume, in the order of their first backups.
func groupOtherBackups(all []apitype.Backup) (groups [][]apitype.Backup) {
	for _, b := range all {
		switch i := slices.IndexFunc(groups, func(group []apitype.Backup) bool { return group[0].Other.ID == b.Other.ID }); {
		case !b.Earlier:
		case i < 0:
			groups = append(groups, []apitype.Backup{b})
		default:
			groups[i] = append(groups[i], b)
		}
	}
	return groups
}

// listCandidates returns the best backup of each volume that the user may mean. isClear is set if there is only one, and it
// cannot be from a rehearsal.
func (choice backupChoice) listCandidates(all []apitype.Backup) (candidates []apitype.Backup, isClear bool) {
	if choice.name != "" {
		if b, found := choice.pickBackup(all); found {
			return []apitype.Backup{b}, true
		}
		return nil, false
	}
	own, hasOwn := choice.pickBackup(listOwnBackups(all))
	// A volume counts even without a backup that fits. Its backups may have expired, while those of its rehearsal stay.
	others := slices.DeleteFunc(groupOtherBackups(all), func(group []apitype.Backup) bool {
		return slices.ContainsFunc(group, func(b apitype.Backup) bool { return choice.endsBefore(b.Other.Created) })
	})
	for _, group := range others {
		b, found := choice.pickBackup(group)
		if !found && hasOwn { // a copy on a node that is down may still have the data that counts
			b = group[len(group)-1]
			found = !choice.endsBefore(b.At)
		}
		if found && (!hasOwn || b.Other.Rival) {
			candidates = append(candidates, b)
		}
	}
	if hasOwn {
		return append(candidates, own), len(candidates) == 0
	}
	return candidates, len(others) == 1 && len(candidates) == 1 && !candidates[0].Other.Later
}

// refuseToGuess returns the error that lists several candidates, or one that may be from a rehearsal.
func (choice backupChoice) refuseToGuess(candidates []apitype.Backup) error {
	lines := []string{"cannot choose a backup of " + choice.volume + ": several volumes have had that name, and a backup may be " +
		"from a rehearsal or from a volume that began empty. Nothing was changed. Name the backup that you want:"}
	lines = append(lines, show.RestoreCandidates(candidates, choice.into)...)
	return errors.New(strings.Join(append(lines, "`"+cmdline.Format("volumes backups", choice.volume)+"` lists all backups."), "\n"))
}

// findBackup asks the cluster for the backup. It also returns the list with the other backups of the volume, as far as they
// are known.
func (choice backupChoice) findBackup(ctx context.Context, cl *client.Client) (apitype.Backup, apitype.Backups, error) {
	list, err := fetchBackups(ctx, cl, choice.volume, true)
	if err != nil {
		return apitype.Backup{}, list, err
	}
	usable, isEnough := list.Backups, false
	if b, isClear := choice.listCandidates(usable); isClear && choice.until.IsZero() && (!b[0].Earlier || choice.name != "") {
		var more apitype.Backups
		more, isEnough = choice.glanceAtRepository(ctx, cl, list.Jobs)
		others := slices.DeleteFunc(slices.Clone(more.Backups), func(b apitype.Backup) bool { return !b.Earlier })
		usable = slices.Concat(usable, listSnapshotsAfterCopies(more.Backups, time.Now()), others)
		list.Backups, list.Damage = append(list.Backups, more.Backups...), more.Damage
	}
	if !isEnough {
		if list, err = fetchBackups(ctx, cl, choice.volume, false); err != nil {
			return apitype.Backup{}, list, err
		}
		usable = list.Backups
	}
	switch candidates, isClear := choice.listCandidates(usable); {
	case len(candidates) == 0 || len(list.Faults) > 0: // the repository may have a better backup
		return apitype.Backup{}, list, choice.explainFailure(list)
	case !isClear:
		return apitype.Backup{}, list, choice.refuseToGuess(candidates)
	default:
		return candidates[0], list, nil
	}
}

// glanceAtRepository returns all backups if the repository answers soon. A snapshot of the present volume is rarely newer than
// its copy, so a repository that is down must not delay the restore. isEnough is false only if the repository has not answered,
// and is known to have the data of an earlier volume.
func (choice backupChoice) glanceAtRepository(ctx context.Context, cl *client.Client, jobs []apitype.BackupJob) (_ apitype.Backups, isEnough bool) {
	glance, cancel := context.WithTimeout(ctx, repositoryGlance)
	defer cancel()
	list, err := fetchBackups(glance, cl, choice.volume, false)
	if err == nil && len(list.Faults) == 0 || choice.name != "" {
		return list, true
	}
	overview, _ := cl.Problems(ctx) // the copy will do without it
	return list, !slices.ContainsFunc(jobs, func(job apitype.BackupJob) bool { return HasProblemOfKind(overview.Problems, job, view.EarlierBackup) })
}

// listSnapshotsAfterCopies returns the snapshots of the present volume that are newer than all copies. They exist after the
// machines were put back to snapshots of their disks.
func listSnapshotsAfterCopies(all []apitype.Backup, now time.Time) []apitype.Backup {
	copies := slices.DeleteFunc(slices.Clone(all), func(b apitype.Backup) bool { return b.Node == "" })
	return slices.DeleteFunc(slices.Clone(all), func(b apitype.Backup) bool {
		return b.Earlier || b.At.After(now) || slices.ContainsFunc(copies, func(c apitype.Backup) bool { return !b.At.After(c.At) })
	})
}

// explainFailure says why find has no result.
func (choice backupChoice) explainFailure(list apitype.Backups) error {
	seeList := "`" + cmdline.Format("volumes backups", choice.volume) + "` lists its backups"
	switch {
	case len(list.Faults) > 0 && len(list.Backups) > 0:
		return fmt.Errorf("%w\nTo restore the copy on a node instead, give its name: %s", repositoryError(list), seeList)
	case len(list.Faults) > 0:
		return repositoryError(list)
	case len(list.Damage) > 0:
		return fmt.Errorf("%w\nThe backup that you want may be among the unreadable snapshots: %s", repositoryError(list), seeList)
	case len(list.Backups)+len(list.Jobs) == 0:
		return noBackupError(choice.volume)
	case len(list.Backups) == 0:
		return fmt.Errorf("%s has no backup yet; `%s` makes one", choice.volume, cmdline.Format("run-job", list.Jobs[0].Path))
	case choice.name != "":
		return fmt.Errorf("there is no backup %s; %s", choice.name, seeList)
	case !choice.until.IsZero():
		return fmt.Errorf("%s has no usable backup that is so old; %s", choice.volume, seeList)
	}
	return fmt.Errorf("no backup of %s can be restored now; %s, with the reasons", choice.volume, seeList)
}

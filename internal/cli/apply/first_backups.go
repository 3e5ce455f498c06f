package apply

import (
	"context"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/cli/volumes"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/syntax/repoaddress"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxFirstBackups is how many commands for first backups an apply prints.
const maxFirstBackups = 10

// addedBackup is the key backup of a child whose volumes had no backup before, or not in that repository.
type addedBackup struct {
	child       string
	isNamedPool bool
	// mayHaveEarlierData is set if a volume is new, so that the repository may have the data that it should get.
	mayHaveEarlierData bool
}

// listAddedBackups compares tree files with the trees in the cluster, so it must be called before they are applied.
func listAddedBackups(ctx context.Context, cl *client.Client, files []tree.Spec) (added []addedBackup) {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	for _, next := range files {
		var children []string
		next.EachBackup(func(path string, _ *tree.Backup) { children = append(children, path) })
		if len(children) == 0 {
			continue
		}
		if previous, err := treefile.FetchRunning(ctx, cl, next.Name); err == nil {
			added = append(added, compareBackups(previous, next, children)...)
		}
	}
	return added
}

// compareBackups returns the backups that next adds. children are its children with the key backup.
func compareBackups(previous, next tree.Spec, children []string) (added []addedBackup) {
	before := previous.BackupsByVolume()
	for _, path := range children {
		child, isAdded, isNew := treefile.FindChild(next, path), false, false
		for _, v := range child.Program.Volumes {
			was, existed := before[v.Name]
			isAdded = isAdded || was == nil || child.Backup.To != "" && !repoaddress.IsSameRepository(was.To, child.Backup.To)
			isNew = isNew || !existed
		}
		if isAdded {
			added = append(added, addedBackup{child: path, isNamedPool: child.IsNamedPool(), mayHaveEarlierData: isNew && child.Backup.To != ""})
		}
	}
	return added
}

// printFirstBackups prints the commands that run added backups now. The cluster has their paths, which depend on the
// instances and on shared volumes.
//
// After a backup of a new volume, `volumes restore` no longer chooses the data of an earlier volume by itself. So there
// is no command if --wait has found such data, and a caution as long as that is not known.
func printFirstBackups(c *cli.Context, cl *client.Client, trees []string, added []addedBackup) {
	if len(added) == 0 {
		return
	}
	var problems []view.Problem
	isSearched := false
	if c.Bool("wait") && slices.ContainsFunc(added, func(b addedBackup) bool { return b.mayHaveEarlierData }) {
		found, err := awaitEarlierBackups(c.Context, cl, trees)
		problems, isSearched = found, err == nil
	}
	ctx, cancel := context.WithTimeout(c.Context, connect.PreviewTimeout)
	defer cancel()
	list, _ := cl.Backups(ctx, "", true) // the deploy does not depend on this advice
	var lines []string
	for _, b := range added {
		jobs := slices.DeleteFunc(slices.Clone(list.Jobs), func(job apitype.BackupJob) bool { return !paths.IsWithin(job.Path, b.child) })
		if b.isNamedPool && len(jobs) > 1 {
			lines = append(lines, b.advise(volumestatus.FormatBackupOfPool(b.child), jobs, problems, isSearched)...)
			continue
		}
		for i, job := range jobs {
			lines = append(lines, b.advise(cmdline.Format("run-job", job.Path), jobs[i:i+1], problems, isSearched)...)
		}
	}
	if more := len(lines) - maxFirstBackups; more > 0 {
		lines = append(lines[:maxFirstBackups], fmt.Sprintf("… and %d more, which `selfware-node volumes backups` lists", more))
	}
	for _, line := range lines {
		fmt.Fprintln(c.App.Writer, line)
	}
}

// advise returns the line that offers a command which runs the jobs, or no line if one of them has earlier data to restore.
func (b addedBackup) advise(command string, jobs []apitype.BackupJob, problems []view.Problem, isSearched bool) []string {
	hasProblem := func(kind view.Kind) bool {
		return slices.ContainsFunc(jobs, func(job apitype.BackupJob) bool { return volumes.HasProblemOfKind(problems, job, kind) })
	}
	switch {
	case hasProblem(view.EarlierBackup):
		return nil
	case b.mayHaveEarlierData && (!isSearched || hasProblem(view.RepositoryUnread)):
		return []string{show.Clean("unless you want to restore earlier data from the repository, make the first backup now: " + command)}
	}
	return []string{show.Clean("to make the first backup now: " + command)}
}

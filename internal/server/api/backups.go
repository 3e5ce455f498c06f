package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// This file lists and removes the backups of volumes, and starts their runs. backup_restores.go restores them.

// repositoryTimeout is how long the repositories of one request may take to list their snapshots.
const repositoryTimeout = time.Minute

type backupsInput struct {
	Asked
	Volume     string `query:"volume" maxLength:"256" doc:"Only the backups of the volumes that have or had this name" example:"shop/pgdata"`
	CopiesOnly bool   `query:"copies_only" doc:"Do not ask the repositories"`
}

func (in *backupsInput) includes(volume string) bool {
	return in.mayShow(volume) && (in.Volume == "" || in.Volume == volume)
}

type backupInput struct {
	Written
	Name string `path:"name" maxLength:"300" doc:"Name of the backup, with its slashes as %2F" example:"shop/pgdata@17"`
}

func (s *Server) getBackups(ctx context.Context, in *backupsInput) (*answer[apitype.Backups], error) {
	reports := s.shipping.Reports()
	var sets []fsm.BackupSet
	a, err := s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.Backups, error) {
		list := apitype.Backups{Backups: []apitype.Backup{}, Jobs: []apitype.BackupJob{}}
		for _, c := range p.v.BackupCopies() {
			if in.includes(c.Volume) {
				list.Backups = append(list.Backups, describeCopy(p.v, c, reports))
			}
		}
		for _, set := range p.v.BackupSets() {
			if slices.ContainsFunc(set.Volumes, in.includes) {
				sets, list.Jobs = append(sets, set), append(list.Jobs, p.describeBackupJob(set))
			}
		}
		if in.Volume != "" {
			sets = setsWithSnapshotsOf(p.v, in.Volume)
		}
		return list, nil
	})
	if err != nil {
		return nil, err
	}
	if !in.CopiesOnly {
		s.addSnapshots(ctx, &a.Body, in, sets)
	}
	slices.SortStableFunc(a.Body.Backups, func(a, b apitype.Backup) int { return cmp.Or(cmp.Compare(a.Volume, b.Volume), a.At.Compare(b.At)) })
	return a, nil
}

// describeCopy converts a copy. reports are those of the stores, by node id.
func describeCopy(v fsm.View, c fsm.BackupCopy, reports map[string]plan.Report) apitype.Backup {
	volume, _ := v.Volume(c.Volume)
	b := apitype.Backup{Name: c.Name(), Volume: c.Volume, At: c.At.Time(), Bytes: c.Bytes, Node: c.NodeName, Paused: c.Paused, Earlier: volume.ID != c.VolumeID}
	b.With = slices.DeleteFunc(volumesOfCopy(v, c), func(name string) bool { return name == c.Volume })
	where := volumestatus.AvailabilityOn(v.Roster().Node(c.Node))
	if b.Earlier {
		isRival := where != volumestatus.HomeGone && volumestatus.IsNew(volume, time.Now()) && !v.IsGivenUp(c.Volume, c.VolumeID)
		b.Other = apitype.OtherVolume{ID: volumestatus.LocalVolumeID(c.VolumeID), Rival: isRival}
	}
	if c.KeptUntil > v.Clock() {
		b.KeptUntil = time.UnixMilli(v.WallAt(c.KeptUntil)).UTC()
	}
	switch {
	case where == volumestatus.HomeGone:
		b.Fault = "its node is not in this cluster"
	case where == volumestatus.HomeLost:
		b.Fault = "its node is lost"
	case c.HasReplacedData(volume) && c.KeptUntil != 0 && !c.IsBeforeRestore:
		b.Fault = "it was restored once, and a later restore went further back"
	case c.HasReplacedData(volume):
		b.Fault = "it is the last backup before a restore"
	case slices.Contains(reports[c.Node].MissingBackups, c.Number):
		b.Fault = "its node does not find it"
	default:
		b.Fault = v.WhyNoStore(c.Node)
	}
	return b
}

// volumesOfCopy returns the volumes whose copies have the instant of c, sorted.
func volumesOfCopy(v fsm.View, c fsm.BackupCopy) (names []string) {
	for _, other := range v.BackupCopies() {
		if other.Number == c.Number {
			names = append(names, other.Volume)
		}
	}
	return names
}

// addSnapshots adds what the repositories of some sets have for their volumes.
func (s *Server) addSnapshots(ctx context.Context, list *apitype.Backups, in *backupsInput, sets []fsm.BackupSet) {
	ctx, cancel := context.WithTimeout(ctx, repositoryTimeout)
	defer cancel()
	known := s.listRepositories(ctx, list, sets)
	for _, set := range sets {
		backups, others := known[listingKeyOf(set)], make(map[string]map[string]leader.OtherVolume) // by volume
		for _, backup := range backups {
			for _, snapshot := range backup {
				if !in.includes(snapshot.Volume) || !isListedWith(set, snapshot.Volume, sets) {
					continue
				}
				if others[snapshot.Volume] == nil {
					others[snapshot.Volume] = s.shipping.FindOtherVolumes(snapshot.Volume, slices.Concat(backups...))
				}
				b := describeSnapshot(snapshot, backup)
				if other, isOther := others[snapshot.Volume][snapshot.Identity]; isOther {
					b.Earlier, b.Other = true, apitype.OtherVolume{ID: other.ID, Created: other.Created.Time(), Later: other.IsLater, Rival: other.IsRival}
				}
				list.Backups = append(list.Backups, b)
			}
		}
	}
}

// isListedWith reports whether the snapshots of a volume in the repository of one of all sets are listed for that set. A volume
// that is in no set, because it was renamed or removed, is listed for the first set with that repository.
func isListedWith(set fsm.BackupSet, volume string, all []fsm.BackupSet) bool {
	i := slices.IndexFunc(all, func(other fsm.BackupSet) bool { return slices.Contains(other.Volumes, volume) })
	if i < 0 {
		i = slices.IndexFunc(all, func(other fsm.BackupSet) bool {
			return other.Settings.To == set.Settings.To && tree.TreeName(other.Path) == tree.TreeName(set.Path)
		})
	}
	return all[i].Path == set.Path
}

// listingKey is the same for the sets that get the same list from a repository.
type listingKey struct{ tree, repository string }

func listingKeyOf(set fsm.BackupSet) listingKey {
	return listingKey{tree.TreeName(set.Path), set.Settings.To}
}

// maxParallelListings limits the memory that the processes of restic take for one request.
const maxParallelListings = 8

// listRepositories returns the backups in the repositories of some sets, and adds their faults to list. It asks different
// repositories at the same time, so that one that hangs holds up no other.
func (s *Server) listRepositories(ctx context.Context, list *apitype.Backups, sets []fsm.BackupSet) map[listingKey][][]restic.Snapshot {
	known, byRepository := make(map[listingKey][][]restic.Snapshot), make(map[string][]fsm.BackupSet)
	for _, set := range sets {
		if _, isKnown := known[listingKeyOf(set)]; !isKnown && set.Settings.To != "" {
			known[listingKeyOf(set)], byRepository[set.Settings.To] = nil, append(byRepository[set.Settings.To], set)
		}
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	slots := make(chan struct{}, maxParallelListings)
	for _, sets := range byRepository {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			for _, set := range sets {
				backups, damage, err := s.listSnapshots(ctx, set)
				mu.Lock()
				known[listingKeyOf(set)] = backups
				if err != nil {
					list.Faults = append(list.Faults, err.Error())
				} else if damage != "" {
					list.Damage = append(list.Damage, damage)
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	slices.Sort(list.Faults)
	slices.Sort(list.Damage)
	return known
}

// listSnapshots returns the backups of a set's tree in its repository. damage says why some snapshots are left out.
func (s *Server) listSnapshots(ctx context.Context, set fsm.BackupSet) (backups [][]restic.Snapshot, damage string, err error) {
	backups, err = s.shipping.ListSnapshots(ctx, set.Volumes[0], set.Settings)
	if _, isPartial := errors.AsType[restic.UnreadableError](err); isPartial {
		return backups, "the repository of " + set.Child() + " is damaged: " + err.Error(), nil
	}
	if err != nil {
		return nil, "", fmt.Errorf("cannot read the repository of %s: %w", set.Child(), err)
	}
	return backups, "", nil
}

func describeSnapshot(s restic.Snapshot, backup []restic.Snapshot) apitype.Backup {
	b := apitype.Backup{Name: s.Name(), Volume: s.Volume, At: s.At.Time(), Bytes: s.Bytes}
	for _, other := range backup {
		if other.Volume != s.Volume {
			b.With = append(b.With, other.Volume)
		}
	}
	return b
}

func (p *stateReader) describeBackupJob(set fsm.BackupSet) apitype.BackupJob {
	job := p.v.BackupJob(set.Path)
	out := apitype.BackupJob{Path: set.Path, Volumes: set.Volumes, Check: describeRepositoryCheck(set, job)}
	out.JobStatus = apitype.JobStatus{
		Schedule: set.Settings.Schedule, TimeZone: set.Settings.TimeZone, Problem: job.Timer.Problem, Skipped: job.Skipped,
		NextRun: job.Timer.Next.Time(), Runs: []apitype.JobRun{},
	}
	for _, run := range p.listBackupRuns(set) {
		out.Runs = append(out.Runs, p.convertJobRun(run))
	}
	return out
}

// listBackupRuns returns the runs of a set, the newest first. The Reason of a run that is under way says what it is doing.
func (p *stateReader) listBackupRuns(set fsm.BackupSet) []tree.JobRun {
	job := p.v.BackupJob(set.Path)
	runs := slices.Clone(job.Results)
	for _, run := range job.Runs() {
		current := run.Result
		current.Reason = "it " + volumestatus.DescribeBackupRun(p.v, set, *run)
		runs = append(runs, current)
	}
	return volumestatus.SortedRuns(runs)
}

// findBackupToRun returns the set that run-job means by a path. It returns false if the path is a job, or has no backups.
func findBackupToRun(v fsm.View, path string) (set fsm.BackupSet, found bool, err error) {
	if _, isJob := v.Job(path); isJob {
		return set, false, nil
	}
	switch sets := volumestatus.FindBackupSets(v, path); len(sets) {
	case 0:
		return set, false, nil
	case 1:
		return sets[0], true, nil
	default:
		advice, child := "name one of them, such as "+sets[0].Path, fsm.BackupSet{Path: path}.Child()
		if _, isNamedPool := v.Tree(tree.TreeName(sets[0].Path)).Names(child); isNamedPool {
			advice += ", or make them all with `" + volumestatus.FormatBackupOfPool(child) + "`"
		}
		return set, false, badRequest("%s has %d separate backups; %s", path, len(sets), advice)
	}
}

func (s *Server) removeBackup(ctx context.Context, in *backupInput) (*answer[apitype.Done], error) {
	change := fsm.BackupChange{Op: fsm.BackupRemove, Path: in.Name}
	isRepeated := false
	s.cluster.Machine().View(func(v fsm.View) { isRepeated = v.HasAnswered(in.Key) })
	b, err := s.findNamedBackup(ctx, in.Name)
	if err != nil && !isRepeated {
		return nil, err
	}
	if b.settings != nil {
		snapshot := b.snapshotOf(b.volume)
		change.Snapshot = &fsm.RemovedSnapshot{Name: in.Name, Backup: snapshot.Backup, At: snapshot.At, Repository: repostate.Digest(b.settings.To)}
	}
	return s.submitCommand(ctx, in.Written, fsm.Command{Type: fsm.TypeBackup, Backup: &change}, "Removed the backup "+in.Name+"; its data is being deleted")
}

// missingBackupNotes returns one note that names the volumes of tree files that have no backup, or nil if there are none.
func (s *Server) missingBackupNotes(files ...tree.Spec) []applynote.Note {
	var names []string
	for _, file := range files {
		settings := file.BackupsByVolume()
		for _, name := range sortedKeys(settings) {
			if settings[name] == nil {
				names = append(names, file.Name+"/"+name)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	fact, remedy := volumestatus.AdviseBackup(names)
	return []applynote.Note{{Code: applynote.NoBackup, Text: fact + ": " + remedy, ComposeText: fact + ": " + volumestatus.AdviseBackupInCompose(names)}}
}

// describeBackupsOn says what happens to the backups on a node that is drained, or returns "" if it has none.
func describeBackupsOn(v fsm.View, nameOrID string) string {
	n, err := v.Node(nameOrID)
	if err != nil {
		return ""
	}
	var replaced, others []string
	for _, c := range v.BackupCopies() {
		volume, _ := v.Volume(c.Volume)
		latest, _ := v.BackupOf(volume)
		switch _, hasSet := v.BackupSetOf(c.Volume); {
		case c.Node != n.ID:
		case hasSet && c == latest && c.KeptUntil <= v.Clock():
			replaced = append(replaced, c.Volume)
		default:
			others = append(others, c.Name())
		}
	}
	var clauses []string
	if len(replaced) > 0 {
		clauses = append(clauses, "it has the backup of "+nameVolumes(replaced)+", so another node that fits gets a new backup")
	}
	if len(others) > 0 {
		clauses = append(clauses, "no new backup replaces its copy "+textutil.AndList(others[:min(len(others), maxNamedVolumes)]))
	}
	return textutil.JoinClauses(clauses...)
}

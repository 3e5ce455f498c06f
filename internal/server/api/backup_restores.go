package api

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/tree"
)

// This file restores volumes from their backups.

// RestoreChoice has the parameters of a restore of volumes.
type RestoreChoice struct {
	Name  string `path:"name" maxLength:"300" doc:"Name of the backup, with its slashes as %2F" example:"shop/pgdata@17"`
	Into  string `query:"into" maxLength:"256" doc:"The volume or the tree that gets the data, instead of the backup's own volumes" example:"staging"`
	UseUp bool   `query:"use_up" doc:"Turn the copy on a node into its volumes. That needs no room, but the copy is then no longer a backup"`
}

// targetPaths returns the names for which the caller needs rights.
func (c RestoreChoice) targetPaths() []string { return []string{c.Name, cmp.Or(c.Into, c.Name)} }

type restoreBackupInput struct {
	Written
	RestoreChoice
}

type volumeRestoreInput struct {
	Asked
	ID     uint64 `path:"id" doc:"Id of the restore"`
	Volume string `query:"volume" required:"true" maxLength:"256" doc:"One of its volumes" example:"shop/pgdata"`
}

type cancelRestoreInput struct {
	Written
	ID     uint64 `path:"id" doc:"Id of the restore"`
	Volume string `query:"volume" required:"true" maxLength:"256" doc:"One of its volumes" example:"shop/pgdata"`
}

func (s *Server) previewRestore(ctx context.Context, in *RestoreChoice) (*answer[apitype.RestorePreview], error) {
	_, preview, err := s.planRestore(ctx, *in)
	if err != nil {
		return nil, err
	}
	return &answer[apitype.RestorePreview]{Body: preview}, nil
}

func (s *Server) restoreVolumes(ctx context.Context, in *restoreBackupInput) (*answer[apitype.VolumeRestore], error) {
	change, _, err := s.planRestore(ctx, in.RestoreChoice)
	if err != nil {
		return nil, err
	}
	for _, name := range change.Restore.Volumes { // a new volume counts towards the share of its tree
		release, err := s.reserveImport(ctx, name)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	done, err := s.submitCommand(ctx, in.Written, fsm.Command{Type: fsm.TypeBackup, Backup: &change}, "")
	if err != nil {
		return nil, err
	}
	s.recordAction(ctx, in.Written, fsm.AuditRestore, strings.Join(change.Restore.Volumes, ", "))
	a := &answer[apitype.VolumeRestore]{Index: done.Index}
	s.readState(func(p *stateReader) {
		for _, r := range p.v.Restores() { // the last one, since a volume has one restore at a time
			if slices.Equal(r.Volumes, change.Restore.Volumes) {
				a.Body = p.describeRestore(r)
			}
		}
	})
	return a, nil
}

func findRestore(v fsm.View, id uint64, volume string) (fsm.Restore, error) {
	r, exists := v.Restore(id)
	if !exists || !slices.Contains(r.Volumes, volume) {
		return r, notFound("%s has no restore %d, or it is no longer kept", volume, id)
	}
	return r, nil
}

func (s *Server) getVolumeRestore(ctx context.Context, in *volumeRestoreInput) (*answer[apitype.VolumeRestore], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.VolumeRestore, error) {
		r, err := findRestore(p.v, in.ID, in.Volume)
		if err != nil {
			return apitype.VolumeRestore{}, err
		}
		return p.describeRestore(r), nil
	})
}

var statusOfRestorePhase = map[tree.TransferPhase]apitype.RestorePhase{
	tree.TransferCopying: apitype.RestorePreparing, tree.TransferStopping: apitype.RestoreStopping, tree.TransferFinal: apitype.RestoreInstalling,
}

func (p *stateReader) describeRestore(r fsm.Restore) apitype.VolumeRestore {
	out := apitype.VolumeRestore{ID: r.Number, Volumes: r.Volumes, At: r.At.Time(), Status: apitype.RestoreDone, Failure: p.names.replaceIDs(r.Failure)}
	volume, _ := p.v.Volume(r.Volumes[0])
	switch t, _ := p.v.TransferOf(r.Volumes[0]); {
	case !r.Ended:
		out.Status, out.Node = statusOfRestorePhase[t.Phase], p.names.nameOf(t.To)
	case len(r.ToStart) > 0:
		out.Status = apitype.RestoreStarting
	case r.Failure != "":
		out.Status, out.MayUseUp = apitype.RestoreFailed, r.MayUseUp
	default:
		out.Node, out.GoBack, out.IsOfInstance = volume.HomeName, formatWayBack(p.v, r), areOfOneInstance(p.v, r.Volumes)
		if !out.IsOfInstance {
			out.Migrations = listMigrationCommands(p.v, r.Volumes)
		}
		for _, path := range p.v.VolumeUsers(r.Volumes...) {
			if t := p.v.Tree(tree.TreeName(path)); t.IsStoppedByOperator(path) || t.HasFailed(path) {
				out.Down = append(out.Down, path)
			}
		}
	}
	return out
}

// areOfOneInstance reports whether some volumes are all own volumes of the same named instance.
func areOfOneInstance(v fsm.View, volumes []string) bool {
	pool, _ := v.FindInstanceOfVolume(volumes[0])
	return pool != "" && !slices.ContainsFunc(volumes, func(name string) bool { return instanceSuffix(name) != instanceSuffix(volumes[0]) })
}

// formatWayBack returns the command that restores the last backup before a restore, or "" if there is no other backup to go to.
func formatWayBack(v fsm.View, r fsm.Restore) string {
	c, found := v.LastCopyBefore(r)
	set, hasSet := v.BackupSetOf(c.Volume)
	switch holder := v.Roster().Node(c.Node); {
	case !found || c.At == r.At:
	case holder != nil && holder.State == fsm.NodeAlive:
		return cmdline.FormatRestore(c.Name())
	case hasSet && set.Settings.To != "":
		return cmdline.FormatWithFlags("volumes restore", []string{c.Volume}, "--at="+c.At.Time().Format(time.RFC3339))
	}
	return ""
}

// listMigrationCommands returns the commands that run again what may be a migration in the tree of restored volumes: a child
// that has finished, or a hook before_start. The users of the volumes have just run their hooks, and a named instance
// migrates only its own volumes.
func listMigrationCommands(v fsm.View, volumes []string) (commands []string) {
	users := v.VolumeUsers(volumes...)
	if len(users) == 0 {
		return nil
	}
	for c := range v.Tree(tree.TreeName(users[0])).Inspect() {
		switch spec := c.Spec(); {
		case !c.Worker() || c.Named() || spec.Job != nil || spec.Program == nil:
		case c.Phase() == tree.PhaseFinished:
			commands = append(commands, cmdline.Format("start", c.Pool()))
		case len(spec.Program.BeforeStart) > 0 && c.Wanted() && !slices.Contains(users, c.Path()):
			commands = append(commands, cmdline.Format("restart", c.Pool()))
		}
	}
	return slices.Compact(commands)
}

func (s *Server) cancelRestore(ctx context.Context, in *cancelRestoreInput) (_ *answer[apitype.Done], err error) {
	s.cluster.Machine().View(func(v fsm.View) { _, err = findRestore(v, in.ID, in.Volume) })
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: in.ID}}
	done, err := s.submitCommand(ctx, in.Written, cmd, "Cancelled the restore; "+in.Volume+" is unchanged")
	if err == nil {
		s.recordAction(ctx, in.Written, fsm.AuditCancelRestore, in.Volume)
	}
	return done, err
}

package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file restores volumes from their backups.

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

func (s *Server) addRestoreOfVolumesRoutes() {
	begin := newOperation(http.MethodPost, "restore-backup", "/v1/backups/{name}/restore", "volumes", "Begin to restore a backup, with all volumes of its instant")
	begin.Description = "The children that use the volumes are stopped and started again. The changes since the backup are lost."
	addRoute(s, await, access.Admin, begin, s.restoreVolumes)
	addRoute(s, read, access.Operate, newGetOperation("volume-restore", "/v1/restores/{id}", "volumes", "Get the progress of a restore of volumes"), s.getVolumeRestore)
	addRoute(s, write, access.Admin, newOperation(http.MethodDelete, "cancel-restore", "/v1/restores/{id}", "volumes", "Cancel a restore of volumes"), s.cancelRestore)
}

func (s *Server) restoreVolumes(ctx context.Context, in *backupInput) (_ *answer[apitype.VolumeRestore], err error) {
	if err := s.cfg.Cluster.Verify(ctx); err != nil {
		return nil, err
	}
	change := fsm.BackupChange{Op: fsm.BackupRestore}
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if i := slices.IndexFunc(v.BackupCopies(), func(c fsm.BackupCopy) bool { return c.Name() == in.Name }); i >= 0 {
			c := v.BackupCopies()[i]
			change.Restore = &fsm.Restore{Volumes: volumesOfCopy(v, c), At: c.At, Copy: c.Number}
		}
	})
	if change.Restore == nil {
		if change.Restore, change.Node, err = s.planRestoreOfSnapshot(ctx, in.Name); err != nil {
			return nil, err
		}
	}
	done, err := s.submitCommand(ctx, in.Written, fsm.Command{Type: fsm.TypeBackup, Backup: &change}, "")
	if err != nil {
		return nil, err
	}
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

// planRestoreOfSnapshot looks for a backup in the repository of its volume, and chooses the node for its restore.
func (s *Server) planRestoreOfSnapshot(ctx context.Context, name string) (_ *fsm.Restore, node string, err error) {
	volume, _, _ := strings.Cut(name, "@")
	var set fsm.BackupSet
	var why string
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		set, _ = v.BackupSetOf(volume)
		if set.Settings != nil {
			node, why = decide.NodeForImport(v, volume)
		}
	})
	unknown := notFound("there is no backup %q; a newer one may have replaced it; list them with: selfware-node volumes backups", name)
	switch {
	case set.Settings == nil || set.Settings.To == "":
		return nil, "", unknown
	case node == "":
		return nil, "", fmt.Errorf("%w: cannot choose a node for %s: %s", tree.ErrRefused, volume, why)
	}
	ctx, cancel := context.WithTimeout(ctx, repositoryTimeout)
	defer cancel()
	backups, _, err := s.listSnapshots(ctx, set)
	if err != nil {
		return nil, "", s.toProblemWithDefault(err, CodeRefused)
	}
	for _, backup := range backups {
		r, isNamed := &fsm.Restore{At: backup[0].At, Bytes: backup[0].Bytes, Settings: set.Settings}, false
		for _, snapshot := range backup {
			r.Volumes, r.Snapshots = append(r.Volumes, snapshot.Volume), append(r.Snapshots, snapshot.ID)
			isNamed = isNamed || describeSnapshot(snapshot, nil).Name == name
		}
		if isNamed {
			return r, node, nil
		}
	}
	return nil, "", unknown
}

func findRestore(v fsm.View, id uint64, volume string) (fsm.Restore, error) {
	r, exists := v.Restore(id)
	if !exists || !slices.Contains(r.Volumes, volume) {
		return r, notFound("%s has no restore %d, or it is no longer kept", volume, id)
	}
	return r, nil
}

func (s *Server) getVolumeRestore(ctx context.Context, in *volumeRestoreInput) (*answer[apitype.VolumeRestore], error) {
	return answerRead(ctx, s, in.Asked, func(p *stateReader) (apitype.VolumeRestore, error) {
		r, err := findRestore(p.v, in.ID, in.Volume)
		if err != nil {
			return apitype.VolumeRestore{}, err
		}
		return p.describeRestore(r), nil
	})
}

var statusOfRestorePhase = map[fsm.TransferPhase]string{fsm.TransferCopying: "preparing", fsm.TransferStopping: "stopping", fsm.TransferFinal: "installing"}

func (p *stateReader) describeRestore(r fsm.Restore) apitype.VolumeRestore {
	out := apitype.VolumeRestore{ID: r.Number, Volumes: r.Volumes, At: r.At.Time(), Status: "done", Failure: p.names.replaceIDs(r.Failure)}
	volume, _ := p.v.Volume(r.Volumes[0])
	switch t, _ := p.v.TransferOf(r.Volumes[0]); {
	case !r.Ended:
		out.Status, out.Node = statusOfRestorePhase[t.Phase], p.names.nameOf(t.To)
	case len(r.ToStart) > 0:
		out.Status = "starting"
	case r.Failure != "":
		out.Status = "failed"
	default:
		out.Node = volume.HomeName
		for _, path := range p.v.VolumeUsers(r.Volumes...) {
			if t := p.v.Tree(tree.TreeName(path)); t.IsStoppedByOperator(path) || t.HasFailed(path) {
				out.Down = append(out.Down, path)
			}
		}
	}
	return out
}

func (s *Server) cancelRestore(ctx context.Context, in *cancelRestoreInput) (_ *answer[Done], err error) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { _, err = findRestore(v, in.ID, in.Volume) })
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: in.ID}}
	return s.submitCommand(ctx, in.Written, cmd, "Cancelled the restore; "+in.Volume+" is unchanged")
}

package api

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file lists and removes volumes, and accepts older copies. volume_data.go imports and exports their data.

// volumeInput is the input of a write to a volume.
type volumeInput struct {
	Written
	Name string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as they are or as %2F" example:"shop/pgdata"`
}

type acceptInput struct {
	Written
	Name string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as %2F" example:"shop/pgdata"`
}

func (s *Server) getVolumes(ctx context.Context, in *Asked) (*answer[[]apitype.Volume], error) {
	reports := s.shipping.Reports()
	return s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.Volume, error) {
		return s.newVolumeLister(p, reports).listVolumes(), nil
	})
}

func (s *Server) newVolumeLister(p *stateReader, reports map[string]plan.Report) volumeLister {
	return volumeLister{stateReader: p, reports: reports, mirrorReport: s.mirrorReport, profile: profileOrDefault(s.cfg.Self.Profile)}
}

// volumeLister combines the replicated state of volumes with the reports of the stores.
type volumeLister struct {
	*stateReader
	reports map[string]plan.Report // by node id
	profile string
	// mirrorReport is Server.mirrorReport.
	mirrorReport status.Reports
}

func (l volumeLister) listVolumes() []apitype.Volume {
	all := []apitype.Volume{}
	for _, volume := range l.volumes() {
		if !l.mayShow(volume.Name) || !volume.Exists() && volume.Transfer == nil {
			continue
		}
		all = append(all, l.describeInFull(volume))
	}
	return all
}

func (l volumeLister) describeInFull(volume volumestatus.Status) apitype.Volume {
	out := l.describeVolume(volume)
	l.addMirror(&out, volume.Volume)
	l.addUserAndTransfer(&out, volume)
	return out
}

// volumes returns the description of all volumes, which it computes on the first call.
func (p *stateReader) volumes() volumestatus.List {
	if p.volumeList == nil {
		p.volumeList = volumestatus.Describe(p.v)
	}
	return p.volumeList
}

func (l volumeLister) describeVolume(volume volumestatus.Status) apitype.Volume {
	if !volume.Exists() {
		return apitype.Volume{Name: volume.Name, Node: l.names.nameOf(volume.Transfer.To)}
	}
	out := apitype.Volume{Name: volume.Name, Node: volume.HomeName, Status: apitype.VolumeReady, EachNode: volume.PerNode, Since: time.UnixMilli(volume.Since).UTC()}
	if f := volume.Failure; f != nil {
		out.Failure = &apitype.VolumeFailure{Why: l.names.replaceIDs(f.Why), To: l.names.nameOf(f.To), At: l.wallTime(f.At), Count: f.Count}
	}
	if c, exists := l.v.BackupOf(volume.Volume); exists {
		out.Backup = new(describeCopy(l.v, c, l.reports))
	}
	found := findCopy(l.reports, volume.Volume)
	out.Bytes, out.Path, out.Fault = found.Bytes, found.Path, cmp.Or(l.v.WhyNoStore(volume.Home), found.Fault)
	switch {
	case volume.Availability == volumestatus.HomeGone:
		out.Status, out.Fault = apitype.VolumeUnavailable, "its node is not in this cluster"
		return out
	case volume.Availability == volumestatus.HomeLost:
		out.Status, out.Fault = apitype.VolumeUnavailable, "its node is lost"
		return out
	case out.Fault != "":
		out.Status = apitype.VolumeFaulty
	}
	if volume.HomeNode.Draining && !volume.PerNode && l.explained < maxExplained {
		why := decide.WhyVolumeStays(l.v, volume.Name)
		out.Stays = l.names.replaceIDs(why)
		out.AwaitsRetry = volume.Failure != nil && why == volumestatus.WhyRetryIsAwaited(volume.Failure)
		l.explained += min(len(out.Stays), 1)
	}
	return out
}

var statusOfTransfer = map[fsm.TransferKind]apitype.VolumeState{
	fsm.TransferCreate: apitype.VolumeCreating, fsm.TransferImport: apitype.VolumeImporting,
	fsm.TransferMove: apitype.VolumeMoving, fsm.TransferRestore: apitype.VolumeRestoring,
}

func (l volumeLister) addUserAndTransfer(out *apitype.Volume, volume volumestatus.Status) {
	var ports []tree.Port
	if user := volume.MainUser(); user != "" {
		if c, found := l.v.Tree(tree.TreeName(user)).Find(user); found {
			out.User, ports = user, slices.Clip(c.Spec().Program.Ports)
		}
	}
	if g := volume.Group; g != nil {
		out.Group = &apitype.VolumeGroup{Children: append([]string{}, volumestatus.ChildrenOf(l.v, g.Users)...)}
		for _, user := range g.Users {
			ports = append(ports, l.v.Tree(tree.TreeName(user)).Program(user).Ports...)
		}
	}
	if volume.Group.IsShared(volume.Name) {
		out.Group.SharedBy = volumestatus.ChildrenOf(l.v, volume.Users)
	}
	if volume.Transfer == nil {
		return
	}
	t := *volume.Transfer
	report := findTransferReport(l.reports, t)
	out.Status = statusOfTransfer[t.Kind]
	out.Transfer = &apitype.VolumeTransfer{
		ID: t.Generation, To: l.names.nameOf(t.To), Phase: t.Phase,
		Pass: report.Pass, Done: report.Done, Total: report.Total, Estimate: report.Estimate,
	}
	if t.Phase == tree.TransferStopping {
		out.Transfer.Job = l.v.RunningJobOf(volume.Group)
	}
	if t.Kind == fsm.TransferCreate {
		out.Fault = report.Failed
	}
	for _, port := range ports {
		hold := cmp.Or(port.Hold, profiles.Hold(decide.TimesOf(gossip.Profile(l.profile))))
		out.Transfer.Hold = min(cmp.Or(out.Transfer.Hold, hold), hold)
	}
}

func (s *Server) removeVolume(ctx context.Context, in *volumeInput) (done *answer[apitype.Done], err error) {
	cmd := fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{in.Name}}}
	logsNote := s.volumeNote(func(v fsm.View) string {
		if instance := v.FindLastVolumeOwner(in.Name); instance != "" {
			return "the logs of " + instance + " are being erased"
		}
		return ""
	})
	submit := func() (err error) {
		done, err = s.submitAndDescribe(ctx, in.Written, cmd, func(fsm.Result) string { return "Removed the volume " + in.Name })
		return err
	}
	kept, err := s.shipping.ReleaseDuring(ctx, cmd.Volume.Volumes, submit)
	if err != nil {
		return nil, err
	}
	fate := "its data is being deleted"
	if len(kept) > 0 {
		done.Body.KeptBy, fate = kept[0].HomeName, textutil.KeepsCopy(kept[0].HomeName)
	}
	done.Body.Message = textutil.JoinClauses(done.Body.Message, fate, logsNote, s.removalNote(in.Name))
	return done, nil
}

// removalNote says what happens to the backups and the users of a removed volume.
func (s *Server) removalNote(name string) string {
	return s.volumeNote(func(v fsm.View) string {
		var clauses []string
		for _, c := range v.BackupCopies() {
			if c.Volume == name {
				clauses = append(clauses, "its backup "+c.Name()+" stays")
			}
		}
		for _, path := range v.VolumeUsers(name) {
			if v.VolumeGroup(name).IsShared(name) {
				clauses = append(clauses, "the children that share it get a new, empty volume when they start")
				break
			}
			clauses = append(clauses, path+" gets a new, empty volume when it starts")
		}
		return textutil.JoinClauses(clauses...)
	})
}

func (s *Server) acceptVolume(ctx context.Context, in *acceptInput) (*answer[apitype.Done], error) {
	var err error
	reports := s.shipping.Reports()
	s.cluster.Machine().View(func(v fsm.View) {
		// A repeated request finds its own earlier result. The state machine refuses an unknown volume.
		if volume, exists := v.Volume(in.Name); exists && !volume.AcceptsOlder && !findCopy(reports, volume).Older {
			const format = "%w: %s has not reported an older copy of %s, so there is nothing to accept; see selfware-node volumes"
			err = fmt.Errorf(format, tree.ErrRefused, volume.HomeName, in.Name)
		}
	})
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeAccept, Volumes: []string{in.Name}}}
	return s.submitAndDescribe(ctx, in.Written, cmd, func(fsm.Result) string {
		return "Accepted the older copy of " + in.Name + "; it is now the current copy"
	})
}

// describeVolumeWait says for which import, move or creation of its volumes a worker waits, or returns "".
func (p *stateReader) describeVolumeWait(c tree.Status) string {
	for _, name := range p.v.VolumesByPath()[c.Path] {
		switch volume := p.volumes().Find(name); {
		case c.Phase == tree.PhaseStarting && !volume.Exists() && volume.Transfer == nil && !p.v.HasRoomForVolumes(1):
			return "its volume " + name + " cannot be created, because the cluster has too many volumes"
		case c.Phase == tree.PhaseStarting && !volume.Exists():
			return "its volume " + name + " is being created"
		case (c.Phase == tree.PhaseStarting || c.Phase == tree.PhasePending) && status.WhyUsersWait(p.v, volume.Volume) != "":
			return "its volume " + name + " " + status.WhyUsersWait(p.v, volume.Volume)
		case c.Phase != tree.PhasePending || !volume.WaitsForTransfer():
		case volume.Transfer.Kind == fsm.TransferImport:
			return "its volume " + name + " is being imported"
		case volume.Transfer.Kind == fsm.TransferRestore:
			return "its volume " + name + " is being restored"
		default:
			return "its volume " + name + " is being moved to " + p.names.nameOf(volume.Transfer.To)
		}
	}
	return ""
}

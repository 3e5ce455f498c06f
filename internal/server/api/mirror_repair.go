package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/risk"
)

// This file repairs the file system of a mirrored volume. The request is answered by the volume's home.

type repairInput struct {
	By     string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Name   string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as %2F" example:"shop/pgdata"`
	DryRun bool   `query:"dry_run" doc:"Only check that there is room to save the image first. The workers may be running"`
}

func cannotRepairError(name, why string) error {
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("cannot repair %s: %s", name, why))
}

func (s *Server) repairVolume(ctx context.Context, in *repairInput) (*answer[apitype.Done], error) {
	if !requestInfoOf(ctx).here {
		home, err := s.answerRead(ctx, Asked{}, func(p *stateReader) (fsm.Node, error) { return findHomeForRepair(p.v, in.Name) })
		if err != nil {
			return nil, err
		}
		if !in.DryRun {
			s.recordAction(ctx, Written{By: in.By}, fsm.AuditRepair, in.Name)
		}
		if home.Body.ID != s.cfg.Self.ID {
			return nil, redirectToNode(ctx, "the volume", &home.Body)
		}
	}
	if in.DryRun {
		if err := s.node.CheckRepair(in.Name); err != nil {
			return nil, newProblem(http.StatusConflict, apitype.CodeRefused, "on "+s.cfg.Self.Name+", "+err.Error())
		}
		return s.doneAnswer("There is room to save the image of " + in.Name), nil
	}
	if noRoom := s.node.CheckRepair(in.Name); noRoom != nil {
		if err := checkConfirmed(ctx, risk.ListRepairWithoutCopy(in.Name, "on "+s.cfg.Self.Name+", "+noRoom.Error())); err != nil {
			return nil, err
		}
	}
	s.log.Info("repairing a volume", "volume", in.Name, "by", requestInfoOf(ctx).rights.Name)
	summary, err := s.node.RepairMirror(ctx, in.Name)
	if err != nil {
		return nil, cannotRepairError(in.Name, err.Error())
	}
	return s.doneAnswer(fmt.Sprintf("Checked %s on %s: %s", in.Name, s.cfg.Self.Name, summary)), nil
}

func findHomeForRepair(v fsm.View, name string) (fsm.Node, error) {
	volume, exists := v.Volume(name)
	switch home := v.Roster().Node(volume.Home); {
	case !exists:
		return fsm.Node{}, notFound("there is no volume %q", name)
	case !volume.Mirror.HasImage():
		return fsm.Node{}, cannotRepairError(name, "it is not mirrored, so it has no file system of its own")
	case home == nil || home.State != fsm.NodeAlive:
		return fsm.Node{}, cannotRepairError(name, "its home "+volume.HomeName+" is not running")
	default:
		return *home, nil
	}
}

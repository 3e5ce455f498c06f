package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/tree"
)

// This file imports and exports the data of volumes, and lets a node leave without its volumes.

const tarType = "application/x-tar"

type exportInput struct {
	Name string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as they are or as %2F" example:"shop/pgdata"`
}

type importInput struct {
	By      string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded with the import"`
	Name    string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as they are or as %2F" example:"shop/pgdata"`
	Node    string `query:"node" maxLength:"256" doc:"Node for the volume, by name or id. The default is its current node, or else a suitable node"`
	Replace bool   `query:"replace" doc:"Replace the data of an existing volume"`
}

func (s *Server) exportVolume(ctx context.Context, in *exportInput) (*huma.StreamResponse, error) {
	return s.bulkAnswer(tarType, func(w io.Writer) error {
		if err := s.shipping.Export(ctx, in.Name, w); err != nil {
			return s.toProblemWithDefault(err, apitype.CodeRefused)
		}
		return nil
	}), nil
}

func (s *Server) importVolume(ctx context.Context, in *importInput) (*answer[apitype.Done], error) {
	release, err := s.reserveImport(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	defer release()
	node, err := s.chooseImportNode(ctx, in)
	if err != nil {
		return nil, err
	}
	by := Written{By: in.By}.recordedAuthor(ctx)
	err = s.shipping.Import(ctx, in.Name, node, in.Replace, by, bulkBodyOf(ctx))
	if errors.Is(err, store.ErrBadInput) {
		return nil, badRequest("%v", err)
	}
	if in.Replace && errors.Is(err, tree.ErrUnknown) {
		const format = "there is no volume %q to replace; omit --replace to create it, or list the volumes with: selfware-node volumes"
		return nil, newProblem(http.StatusNotFound, apitype.CodeNotFound, fmt.Sprintf(format, in.Name))
	}
	if err != nil {
		return nil, s.toProblemWithDefault(err, apitype.CodeRefused)
	}
	return s.doneAnswer(s.volumeNote(func(v fsm.View) string {
		volume, _ := v.Volume(in.Name)
		text := "Imported the volume " + in.Name + " on " + volume.HomeName
		if len(v.VolumeUsers(in.Name)) == 0 {
			text += "; no child uses it yet"
		}
		return text
	})), nil
}

func (s *Server) chooseImportNode(ctx context.Context, in *importInput) (node string, err error) {
	if err := s.cluster.Verify(ctx); err != nil {
		return "", err
	}
	node, why := in.Node, ""
	s.cluster.Machine().View(func(v fsm.View) {
		if node == "" {
			node, why = decide.NodeForImport(v, in.Name)
		}
		err = decide.CheckNewHome(v, in.Name, node)
	})
	if node == "" {
		return "", fmt.Errorf("%w: cannot choose a node for %s: %s; name one with --node", tree.ErrRefused, in.Name, why)
	}
	return node, err
}

type leaveInput struct {
	Written
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
	Body *apitype.Leave
}

func (s *Server) removeNodeWithVolumes(ctx context.Context, in *leaveInput) (*answer[apitype.Done], error) {
	note := s.volumeNote(func(v fsm.View) string {
		return textutil.JoinClauses(describeLoss(v, in.Node, in.Body.Lose), s.describeImagesOn(v, in.Node))
	})
	if err := s.cluster.LeaveAndLose(in.withAuthor(ctx), in.Node, in.Key, in.Body.Lose); err != nil {
		return nil, s.toProblemWithDefault(err, apitype.CodeRefused)
	}
	return s.doneAnswer(textutil.JoinClauses(describeLeft(in.Node), note)), nil
}

// describeLoss says what a successful request to leave does to the volumes in lose. v is the state before the request.
// The request also succeeds if the node has left already, so that it can be repeated, but then it removes nothing.
func describeLoss(v fsm.View, node string, lose []string) string {
	lose = slices.Compact(slices.Sorted(slices.Values(lose)))
	if n, err := v.Node(node); err == nil && n.State != fsm.NodeGone {
		return "the data in " + nameVolumes(lose) + " is lost"
	}
	clauses := []string{"it had left already, so --lose has removed nothing"}
	for _, name := range lose[:min(len(lose), maxNamedVolumes)] {
		if volume, exists := v.Volume(name); exists {
			clauses = append(clauses, "the volume "+name+" is on "+volume.HomeName)
		} else {
			clauses = append(clauses, fmt.Sprintf("there is no volume %q", name))
		}
	}
	return textutil.JoinClauses(clauses...)
}

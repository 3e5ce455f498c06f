package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"

	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/store"
)

// These limit a fileapi.RoomRequest without and with manifests.
const (
	maxRoomRequest      = 8 << 20
	maxExactRoomRequest = 80 << 20
)

type roomInput struct {
	By    string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Name  string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Exact bool   `query:"exact" doc:"The request has the manifests. Without it, the answer only says where room may be short"`
}

func (in *roomInput) treeOfFiles() string { return in.Name }

func (s *Server) planRoom(ctx context.Context, in *roomInput) (*answer[fileapi.RoomAnswer], error) {
	return s.answerRoomRequest(ctx, in.Name, leader.Deploy{Exact: in.Exact, DryRun: true})
}

func (s *Server) makeRoom(ctx context.Context, in *roomInput) (*answer[fileapi.RoomAnswer], error) {
	return s.answerRoomRequest(ctx, in.Name, leader.Deploy{Exact: in.Exact, By: Written{By: in.By}.recordedAuthor(ctx)})
}

type pruneInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

func (in *pruneInput) treeOfFiles() string { return in.Name }

func (s *Server) pruneRevisions(ctx context.Context, in *pruneInput) (*answer[fileapi.RoomAnswer], error) {
	dropped, err := s.shipping.Prune(ctx, in.Name, Written{By: in.By}.recordedAuthor(ctx))
	return &answer[fileapi.RoomAnswer]{s.replicaIndex(), fileapi.RoomAnswer{Dropped: dropped}}, err
}

// answerRoomRequest completes d from the request, and passes it to the coordinator.
func (s *Server) answerRoomRequest(ctx context.Context, name string, d leader.Deploy) (*answer[fileapi.RoomAnswer], error) {
	rights, err := s.admission.rightsFromReplica(ctx)
	if err != nil {
		return nil, err
	}
	limit := int64(maxRoomRequest)
	if d.Exact {
		release, err := acquireSlot(ctx, s.capacity.previews)
		if err != nil {
			return nil, err
		}
		defer release()
		limit = maxExactRoomRequest
	}
	var request fileapi.RoomRequest
	if err := json.NewDecoder(io.LimitReader(bulkBodyOf(ctx), limit)).Decode(&request); err != nil {
		return nil, badRequest("cannot read the request body: %v", err)
	}
	d.Folders, d.VisibleTree = request.Folders, rights.Tree
	if d.Spec, err = parseResolvedFile(name, request.File); err != nil {
		return nil, err
	}
	room, err := s.shipping.MakeRoom(ctx, d)
	if errors.Is(err, store.ErrBadInput) {
		return nil, badRequest("%v", err)
	}
	return &answer[fileapi.RoomAnswer]{s.replicaIndex(), room}, err
}

package api

import (
	"context"
	"io"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

type exportBackupInput struct {
	Name string `path:"name" maxLength:"300" doc:"Name of the backup, with its slashes as %2F" example:"shop/pgdata@17"`
}

func (s *Server) exportBackup(ctx context.Context, in *exportBackupInput) (*huma.StreamResponse, error) {
	b, err := s.findNamedBackup(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	s.cluster.Machine().View(func(v fsm.View) {
		if holder := v.Roster().Node(b.copy.Node); b.settings == nil && (holder == nil || holder.State != fsm.NodeAlive) {
			err = message.Refuse(tree.ErrRefused, "backup.down", message.Plain(in.Name), message.Plain(b.copy.NodeName))
		}
	})
	if err != nil {
		return nil, err
	}
	return s.bulkAnswer(tarType, func(w io.Writer) (err error) {
		if b.settings == nil {
			err = s.shipping.ExportCopy(ctx, b.copy, w)
		} else {
			err = s.shipping.ExportSnapshot(ctx, b.snapshotOf(b.volume), b.settings, w)
		}
		if err != nil {
			return s.toProblemWithDefault(err, apitype.CodeRefused)
		}
		return nil
	}), nil
}

package api

import (
	"context"

	"github.com/selfware/selfware/internal/storage/fileapi"
)

type volumeOwnerInput struct {
	Name      string `path:"name" maxLength:"64" doc:"Name of the tree"`
	Volume    string `path:"volume" pattern:"^[^/]+$" maxLength:"64" doc:"Name of the volume in the tree file"`
	Subfolder string `query:"subfolder" maxLength:"4096" doc:"A folder in the volume. Without it, the top folder is described"`
}

var _ filesRequest = (*volumeOwnerInput)(nil)

func (in *volumeOwnerInput) treeOfFiles() string { return in.Name }

func (s *Server) getVolumeOwner(ctx context.Context, in *volumeOwnerInput) (*answer[fileapi.VolumeOwner], error) {
	_, index, err := s.readTreeSpec(ctx, Asked{}, in.Name)
	if err != nil {
		return nil, err
	}
	owner, err := s.shipping.ReadVolumeOwner(ctx, in.Name+"/"+in.Volume, in.Subfolder)
	if err != nil {
		return nil, err
	}
	return &answer[fileapi.VolumeOwner]{index, owner}, nil
}

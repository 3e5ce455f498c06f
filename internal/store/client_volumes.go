package store

import (
	"context"
	"io"
	"net/http"

	"github.com/selfware/selfware/internal/volume"
)

// ImportVolume sends a tar archive into the incoming transfer with this generation, and returns when the transfer is
// ready to be committed. If the store refuses the archive, the error is ErrConflict.
func (c *Client) ImportVolume(ctx context.Context, generation uint64, archive io.Reader) error {
	return withVolumeKind(volume.Import(ctx, &http.Client{Transport: c.transport}, baseURL, generation, archive))
}

// ExportVolume returns a tar archive of a volume, which must have this generation. The reader returns io.EOF only if the
// archive is complete. If the store refuses, the error is ErrConflict.
func (c *Client) ExportVolume(ctx context.Context, name string, generation uint64) (io.ReadCloser, error) {
	archive, err := volume.Export(ctx, &http.Client{Transport: c.transport}, baseURL, name, generation)
	return archive, withVolumeKind(err)
}

func withVolumeKind(err error) error {
	if volume.IsRefusal(err) {
		return errorf(ErrConflict, "%v", err)
	}
	return err
}

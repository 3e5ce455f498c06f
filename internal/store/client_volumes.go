package store

import (
	"context"
	"io"
	"net/http"

	"github.com/selfware/selfware/internal/volume"
)

// ImportVolume sends a tar archive into the incoming transfer with this generation.
func (c *Client) ImportVolume(ctx context.Context, generation uint64, archive io.Reader) error {
	return volume.Import(ctx, &http.Client{Transport: c.transport}, baseURL, generation, archive)
}

// ExportVolume returns a tar archive of a volume, which must have this generation.
func (c *Client) ExportVolume(ctx context.Context, name string, generation uint64) (io.ReadCloser, error) {
	return volume.Export(ctx, &http.Client{Transport: c.transport}, baseURL, name, generation)
}

package store

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

// ImportVolume sends a tar archive into the incoming transfer with this generation, and returns when the transfer is
// ready to be committed. If the store refuses the archive, the error is ErrConflict.
func (c *Client) ImportVolume(ctx context.Context, generation uint64, archive io.Reader) error {
	calls := &volumeCalls{transport: c.transport}
	return calls.withKind(volume.Import(ctx, &http.Client{Transport: calls}, baseURL, generation, archive))
}

// ExportVolume returns a tar archive of a volume, which must have this generation. The reader returns io.EOF only if the
// archive is complete. maxPause limits the freeze. If the store refuses, the error is ErrConflict.
func (c *Client) ExportVolume(ctx context.Context, name string, generation uint64, maxPause time.Duration) (io.ReadCloser, error) {
	calls := &volumeCalls{transport: c.transport}
	archive, err := volume.Export(ctx, &http.Client{Transport: calls}, baseURL, name, generation, maxPause)
	return archive, calls.withKind(err)
}

// ReadVolumeOwner is volume.ReadOwner for this store.
func (c *Client) ReadVolumeOwner(ctx context.Context, name string, generation uint64, subfolder string) (fileapi.VolumeOwner, error) {
	return volume.ReadOwner(ctx, &http.Client{Transport: c.transport}, baseURL, name, generation, subfolder)
}

// ExportBackup is volume.ExportBackup for this store.
func (c *Client) ExportBackup(ctx context.Context, name string, export volume.BackupExport) (io.ReadCloser, error) {
	return volume.ExportBackup(ctx, &http.Client{Transport: c.transport}, baseURL, name, export)
}

// ListSnapshots is volume.ListSnapshots for this store.
func (c *Client) ListSnapshots(ctx context.Context, name string, r plan.Repository) (backups [][]restic.Snapshot, refused bool, err error) {
	return volume.ListSnapshots(ctx, &http.Client{Transport: c.transport}, baseURL, name, r)
}

// NoteVolumeUse tells the node's own store that children have started or exited on the volumes at paths. If awaitMarks is
// set, it returns when the leader has recorded the marks of all volumes.
func (c *Client) NoteVolumeUse(ctx context.Context, paths []string, awaitMarks bool) error {
	data, err := encodeMessage(volumeUse{Paths: paths, Wait: awaitMarks})
	if err != nil {
		return err
	}
	return c.postOnly(ctx, pathVolumeUse, bytes.NewReader(data))
}

// VolumesOfCommands returns Node.VolumesOfCommands.
func (c *Client) VolumesOfCommands(ctx context.Context) ([]string, error) {
	return postForAnswer[[]string](ctx, c, pathCommands, nil)
}

// volumeCalls carries a request of package volume, and remembers the status of the answer.
type volumeCalls struct {
	transport http.RoundTripper
	status    int
}

func (v *volumeCalls) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := v.transport.RoundTrip(r)
	if err == nil {
		v.status = resp.StatusCode
	}
	return resp, err
}

func (v *volumeCalls) withKind(err error) error {
	if kind := kindOfStatus(v.status); kind != nil && err != nil {
		return errorf(kind, "%v", err)
	}
	return err
}

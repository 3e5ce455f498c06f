package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
)

// Backups lists the backups of the volumes with a name, or with "" those of all volumes. Unless copiesOnly is set, it also
// asks the repositories, which may take a minute. Config.Timeout does not apply.
func (c *Client) Backups(ctx context.Context, volume string, copiesOnly bool) (apitype.Backups, error) {
	query := url.Values{"volume": {volume}, "copies_only": {strconv.FormatBool(copiesOnly)}}
	return callJSON[apitype.Backups](ctx, c, request{method: http.MethodGet, path: "/v1/backups", query: query, read: true, noTimeout: true})
}

// StartRun is like RunJob, with the options of a backup.
func (c *Client) StartRun(ctx context.Context, run apitype.RunJob) (apitype.JobRun, error) {
	return postJSON[apitype.JobRun](ctx, c, "/v1/runs", run)
}

// CancelBackup cancels the runs of the backup with a path, such as shop/db/backup.
func (c *Client) CancelBackup(ctx context.Context, path string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/runs", query: url.Values{"path": {path}}})
}

// RemoveBackup deletes the copy that a node has as the backup of a volume. name is an apitype.Backup.Name.
func (c *Client) RemoveBackup(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/backups/" + url.PathEscape(name)})
}

// RestoreBackup begins to restore the backup with a name. VolumeRestore follows the restore. Config.Timeout does not apply.
func (c *Client) RestoreBackup(ctx context.Context, name string) (apitype.VolumeRestore, error) {
	return callJSON[apitype.VolumeRestore](ctx, c, request{method: http.MethodPost, path: "/v1/backups/" + url.PathEscape(name) + "/restore", keyless: true, noTimeout: true})
}

// VolumeRestore returns the progress of a restore that RestoreBackup has returned.
func (c *Client) VolumeRestore(ctx context.Context, r apitype.VolumeRestore) (apitype.VolumeRestore, error) {
	path, query := locateRestore(r)
	return getJSON[apitype.VolumeRestore](ctx, c, path, query)
}

// CancelRestore ends a restore that RestoreBackup has returned, and leaves its volumes unchanged. It fails if that is too late.
func (c *Client) CancelRestore(ctx context.Context, r apitype.VolumeRestore) (apitype.Done, error) {
	path, query := locateRestore(r)
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: path, query: query})
}

func locateRestore(r apitype.VolumeRestore) (path string, query url.Values) {
	return "/v1/restores/" + strconv.FormatUint(r.ID, 10), url.Values{"volume": r.Volumes[:min(1, len(r.Volumes))]}
}

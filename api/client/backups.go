package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
)

// Backups lists the backups of the volumes with a name, or with "" those of all volumes. Unless copiesOnly is set, it also
// asks the repositories, which may take a minute. Config.Timeout does not apply.
func (c *Client) Backups(ctx context.Context, volume string, copiesOnly bool) (apitype.Backups, error) {
	query := omitIfEmpty(url.Values{"volume": {volume}, "copies_only": {strconv.FormatBool(copiesOnly)}}, "volume")
	return callJSON[apitype.Backups](ctx, c, request{method: http.MethodGet, path: "/v1/backups", query: query, read: true, noTimeout: true})
}

// SearchBackups lists the last backups that other clusters have made of the new volumes of a tree file, which need not be
// applied. It asks the file's repositories, which may take a minute. Config.Timeout does not apply.
func (c *Client) SearchBackups(ctx context.Context, text string) (apitype.Backups, error) {
	return callJSON[apitype.Backups](ctx, c, request{
		method: http.MethodPost, path: "/v1/backups/search", body: []byte(text), contentType: "application/yaml", read: true, noTimeout: true,
	})
}

// StartRun is like RunJob, with the options of a backup.
func (c *Client) StartRun(ctx context.Context, run apitype.RunJob) (apitype.JobRun, error) {
	return postJSON[apitype.JobRun](ctx, c, "/v1/runs", run)
}

// CancelBackup cancels the runs of the backup with a path, such as shop/db/backup.
func (c *Client) CancelBackup(ctx context.Context, path string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/runs", query: url.Values{"path": {path}}})
}

// RemoveBackup deletes a copy on a node, or a snapshot in a repository. name is an apitype.Backup.Name. A snapshot is gone when
// Erasures no longer lists it. Config.Timeout does not apply.
func (c *Client) RemoveBackup(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/backups/" + url.PathEscape(name), noTimeout: true})
}

// RestoreBackup begins to restore the backup with a name. VolumeRestore follows the restore. Config.Timeout does not apply.
func (c *Client) RestoreBackup(ctx context.Context, name string) (apitype.VolumeRestore, error) {
	return c.RestoreBackupWith(ctx, name, RestoreOptions{})
}

// RestoreOptions are the options of RestoreBackupWith.
type RestoreOptions struct {
	// Into is the volume or the tree that gets the data. The default is the backup's own volumes.
	Into string
	// UseUp turns the copy on a node into its volumes. That needs no room, but the copy is then no longer a backup.
	UseUp bool
}

func (o RestoreOptions) query() url.Values {
	query := url.Values{}
	if o.Into != "" {
		query.Set("into", o.Into)
	}
	if o.UseUp {
		query.Set("use_up", "true")
	}
	return query
}

// RestoreBackupWith is like RestoreBackup, with options.
func (c *Client) RestoreBackupWith(ctx context.Context, name string, options RestoreOptions) (apitype.VolumeRestore, error) {
	path := "/v1/backups/" + url.PathEscape(name) + "/restore"
	return callJSON[apitype.VolumeRestore](ctx, c, request{method: http.MethodPost, path: path, query: options.query(), keyless: true, noTimeout: true})
}

// PreviewRestore says what RestoreBackupWith would do, and changes nothing. Config.Timeout does not apply.
func (c *Client) PreviewRestore(ctx context.Context, name string, options RestoreOptions) (apitype.RestorePreview, error) {
	path := "/v1/backups/" + url.PathEscape(name) + "/preview"
	return callJSON[apitype.RestorePreview](ctx, c, request{method: http.MethodGet, path: path, query: options.query(), noTimeout: true})
}

// ExportBackup is like ExportVolume, for the backup with a name. It freezes nothing.
func (c *Client) ExportBackup(ctx context.Context, name string, w io.Writer) error {
	return c.downloadArchive(ctx, "/v1/backups/"+url.PathEscape(name)+"/archive", w)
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

package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/bulkio"
)

// Volumes lists the volumes, sorted by name.
func (c *Client) Volumes(ctx context.Context) ([]apitype.Volume, error) {
	return getJSON[[]apitype.Volume](ctx, c, "/v1/volumes", nil)
}

// RemoveVolume removes a volume and deletes its data. The worker that uses it must be stopped, or wait for a node.
func (c *Client) RemoveVolume(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/volumes/" + url.PathEscape(name)})
}

// AcceptVolume makes the older copy that the node of a volume has found the current copy. The later changes are lost.
func (c *Client) AcceptVolume(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodPost, path: "/v1/volumes/" + url.PathEscape(name) + "/accept"})
}

// PromoteVolume makes the copy of a mirrored volume on a node the current copy. The writes that it lacks are lost.
func (c *Client) PromoteVolume(ctx context.Context, name, node string) (apitype.Done, error) {
	return c.promoteCopy(ctx, name, url.Values{"node": {node}})
}

// PromoteKeptCopy is like PromoteVolume, for the copy that the node has kept from before a promotion or a change of standby.
func (c *Client) PromoteKeptCopy(ctx context.Context, name, node string) (apitype.Done, error) {
	return c.promoteCopy(ctx, name, url.Values{"node": {node}, "kept": {"true"}})
}

func (c *Client) promoteCopy(ctx context.Context, name string, query url.Values) (apitype.Done, error) {
	query.Set("lose_writes", "true")
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodPost, path: "/v1/volumes/" + url.PathEscape(name) + "/promote", query: query})
}

// RepairVolume checks and repairs the file system of a mirrored volume, whose workers must be stopped. It waits for the result.
func (c *Client) RepairVolume(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodPost, path: "/v1/volumes/" + url.PathEscape(name) + "/repair", keyless: true, noTimeout: true})
}

// CheckRepair returns an error unless RepairVolume would have room to save the volume's image first. It changes nothing.
func (c *Client) CheckRepair(ctx context.Context, name string) error {
	r := request{method: http.MethodPost, path: "/v1/volumes/" + url.PathEscape(name) + "/repair", query: url.Values{"dry_run": {"true"}}, keyless: true}
	_, err := callJSON[apitype.Done](ctx, c, r)
	return err
}

// ExportVolume writes the data of a volume to w, as a tar archive. Workers that run on it are frozen for a moment. After
// an error, w may have a part of the archive.
func (c *Client) ExportVolume(ctx context.Context, name string, w io.Writer) error {
	return c.downloadArchive(ctx, "/v1/volumes/"+url.PathEscape(name), w)
}

func (c *Client) downloadArchive(ctx context.Context, path string, w io.Writer) error {
	res, err := c.sendRequest(ctx, bulkRequest(http.MethodGet, path, nil, nil))
	if err != nil {
		return err
	}
	defer res.Body.Close()
	_, err = bulkio.Copy(w, res.Body)
	return err
}

// ImportOptions are the options of ImportVolume.
type ImportOptions struct {
	// Node is where the volume will be. The default is its current node, or else a suitable node.
	Node string
	// Replace allows the import to replace the data of an existing volume.
	Replace bool
}

// ImportVolume fills a volume from a tar archive. No worker may run on the volume. Its tree need not exist yet.
func (c *Client) ImportVolume(ctx context.Context, name string, archive io.Reader, options ImportOptions) (apitype.Done, error) {
	query := url.Values{"replace": {strconv.FormatBool(options.Replace)}}
	if options.Node != "" {
		query.Set("node", options.Node)
	}
	return callJSON[apitype.Done](ctx, c, bulkRequest(http.MethodPut, "/v1/volumes/"+url.PathEscape(name), query, archive))
}

// LeaveAndLose is like Leave, and gives up the data in the node's volumes. volumes must name them all.
func (c *Client) LeaveAndLose(ctx context.Context, node string, volumes []string) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/leave", apitype.Leave{Lose: volumes})
}

// LeaveStolen is like LeaveAndLose for a node that others may control. It leaves even if it reports stranded copies.
func (c *Client) LeaveStolen(ctx context.Context, node string, volumes []string) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/leave", apitype.Leave{Lose: volumes, Stolen: true})
}

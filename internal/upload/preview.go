package upload

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/selfware/selfware/internal/fileapi"
)

// Preview is what an apply would upload for one source.
type Preview struct {
	// Source is the path or the URL, and Children are the children to which this preview applies.
	Source   string   `json:"source"`
	Children []string `json:"children"`
	Arch     string   `json:"arch,omitempty"`
	Digest   string   `json:"digest"`
	// Replaces is the digest of the children's present folder, if they have one.
	Replaces string `json:"replaces,omitempty"`
	// Size is the size of all files in the folder.
	Size int64 `json:"size"`
	fileapi.FilesPreview
}

// Previews returns, for each tree, the folders that differ from its current revision or that the cluster lacks.
func (d *Deploy) Previews(ctx context.Context) ([][]Preview, error) {
	all := make([][]Preview, len(d.trees))
	for i, t := range d.trees {
		for _, u := range t.uses {
			old := t.currentDigest(u)
			if u.local == nil || old == u.local.digest && t.isPresent(old) {
				continue
			}
			same := slices.IndexFunc(all[i], func(p Preview) bool { return p.Digest == u.local.digest && p.Replaces == old && p.Arch == u.files.Arch })
			if same >= 0 {
				all[i][same].Children = append(all[i][same].Children, u.path)
				continue
			}
			p, err := d.previewUse(ctx, t, u, old)
			if err != nil {
				return nil, fmt.Errorf("cannot compare %s with the files in the cluster: %w", u.local.name, err)
			}
			if slices.ContainsFunc(all[i], func(other Preview) bool { return other.Digest == p.Digest }) {
				p.Bytes = 0 // the folder is sent once
			}
			all[i] = append(all[i], p)
		}
	}
	return all, nil
}

func (d *Deploy) previewUse(ctx context.Context, t *treeFile, u folderUse, old string) (p Preview, err error) {
	d.opts.Progress("the leader to compare " + u.local.name + " with the files that it has")
	p = Preview{Source: u.local.name, Children: []string{u.path}, Arch: u.files.Arch, Digest: u.local.digest, Replaces: old, Size: u.local.Manifest.Size()}
	req := request{method: http.MethodPost, route: "/" + p.Digest + "/plan"}
	if t.isPresent(old) {
		req.query = url.Values{"against": {old}}
	}
	err = Retry(ctx, func() (_ bool, err error) {
		p.FilesPreview, err = sendManifest[fileapi.FilesPreview](ctx, d.remoteOf(t), u.local.Manifest, req)
		return false, err
	})
	return p, err
}

// currentDigest returns the digest of the folder that u replaces, or "".
func (t *treeFile) currentDigest(u folderUse) string {
	for _, c := range t.cluster.Current {
		if c.Path == u.path && (c.Arch == u.files.Arch || c.Arch == "" || u.files.Arch == "") {
			return c.Digest
		}
	}
	return ""
}

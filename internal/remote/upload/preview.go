package upload

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/wire/layout"
)

// Preview is what an apply would upload for one source.
type Preview struct {
	// Source is the path, the URL or the name of the image, and Children are the children to which this preview applies.
	Source   string   `json:"source"`
	Children []string `json:"children"`
	Arch     string   `json:"arch,omitempty"`
	Digest   string   `json:"digest"`
	// Replaces is the digest of the children's present folder, if they have one.
	Replaces string `json:"replaces,omitempty"`
	// Image is set if the folder is an image. ReplacesImage is the name of the children's present image, if they have one.
	Image         bool   `json:"image,omitempty"`
	ReplacesImage string `json:"replaces_image,omitempty"`
	// Size is the size of all files in the folder.
	Size int64 `json:"size"`
	fileapi.FilesPreview
}

// Previews returns, for each tree, the folders that differ from its current revision or that the cluster lacks.
func (d *Deploy) Previews(ctx context.Context) ([][]Preview, error) {
	all := make([][]Preview, len(d.trees))
	for i, t := range d.trees {
		room, err := d.askForRoom(ctx, t, planRoomRoute)
		if err != nil {
			return nil, err
		}
		d.warnOfDropped(t, room, "would no longer keep")
		for _, u := range t.uses {
			old := t.replacedFolder(u).Digest
			if u.local == nil || old == u.local.digest && t.isPresent(old) {
				continue
			}
			same := slices.IndexFunc(all[i], func(p Preview) bool { return p.Digest == u.local.digest && p.Replaces == old && p.Arch == u.files.Arch })
			if same >= 0 {
				// A child may mount one folder at several paths.
				all[i][same].Children = slices.Compact(append(all[i][same].Children, u.path))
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
	req := request{method: http.MethodPost, route: "/" + p.Digest + "/plan", query: url.Values{"ignore_room": {"true"}}} // askForRoom decides what fits
	if t.isPresent(old) {
		req.query.Set("against", old)
	}
	err = Retry(ctx, func() (_ bool, err error) {
		p.FilesPreview, err = sendManifest[fileapi.FilesPreview](ctx, d.remoteOf(t), u.local.Manifest, req)
		return false, err
	})
	if u.image != "" {
		p.Source, p.Image, p.ReplacesImage = image.Name(u.image), true, t.replacedFolder(u).Image
		for i, change := range p.Changes {
			p.Changes[i].Path = strings.TrimPrefix(change.Path, layout.RootFolder) // as the container sees it
		}
	}
	return p, err
}

// replacedFolder returns the folder of the current revision that u replaces, or the zero value.
func (t *treeFile) replacedFolder(u folderUse) fileapi.CurrentFiles {
	for _, c := range t.cluster.Current {
		hasSameRole := c.Mount == u.mountPath() && (c.Image != "") == (u.image != "")
		if c.Path == u.path && hasSameRole && (c.Arch == u.files.Arch || c.Arch == "" || u.files.Arch == "") {
			return c
		}
	}
	return fileapi.CurrentFiles{}
}

// ListChangedImages returns the names of the images that replace another image of a child in the current revisions.
func (d *Deploy) ListChangedImages() (names []string) {
	for _, t := range d.trees {
		for _, u := range t.uses {
			if old := t.replacedFolder(u).Digest; u.image != "" && old != "" && old != u.files.Digest {
				names = append(names, u.image)
			}
		}
	}
	return names
}

package upload

import (
	"context"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/shipping/fileapi"
	"github.com/selfware/selfware/internal/shipping/folder"
	"github.com/selfware/selfware/internal/shipping/folder/source"
)

// ShippedFile is a file inside a shipped folder. Folder is as the tree file names it, and Path is relative to Folder.
type ShippedFile struct{ Folder, Path string }

// ListNewEnvFiles returns the env files in local folders that the current revisions do not ship. It skips the files for whose
// paths on this machine isHarmless returns true.
func (d *Deploy) ListNewEnvFiles(ctx context.Context, isHarmless func(path string) bool) (files []ShippedFile, _ error) {
	for _, t := range d.trees {
		for _, u := range t.uses {
			if u.local == nil || u.image != "" || u.files.Path == "" || u.local.File != "" || t.isPresent(u.local.digest) {
				continue
			}
			var paths []string
			for _, e := range u.local.Manifest.Entries {
				if e.Kind == folder.File && e.Size > 0 && source.IsEnvFile(path.Base(e.Path)) && !isHarmless(filepath.Join(u.local.Dir, e.Path)) {
					paths = append(paths, e.Path)
				}
			}
			paths, err := d.dropShippedPaths(ctx, t, u, paths)
			if err != nil {
				return nil, err
			}
			for _, name := range paths {
				files = append(files, ShippedFile{path.Clean(u.files.Path), name})
			}
		}
	}
	return files, nil
}

// dropShippedPaths removes the paths that are also in the folder which u replaces. A child that is new, or has a new path, is
// compared with another child that has the same mount.
func (d *Deploy) dropShippedPaths(ctx context.Context, t *treeFile, u folderUse, paths []string) ([]string, error) {
	old := t.replacedFolder(u)
	for _, c := range t.cluster.Current {
		if old.Digest == "" && c.Image == "" && c.Mount == u.mountPath() {
			old = c
		}
	}
	if len(paths) == 0 || !old.Present {
		return paths, nil
	}
	if before, err := d.remoteOf(t).Manifest(ctx, old.Digest); err == nil {
		return slices.DeleteFunc(paths, func(name string) bool {
			i, found := before.Find(name)
			return found && before.Entries[i].Size > 0
		}), nil
	}
	// Only an administrator may read a manifest. A preview needs fewer rights, but lists only the first changes.
	preview, err := d.previewUse(ctx, t, u, old.Digest)
	return slices.DeleteFunc(paths, func(name string) bool {
		return len(preview.Changes) < fileapi.MaxListedChanges && !slices.Contains(preview.Changes, fileapi.FileChange{Path: name, Kind: "add"})
	}), err
}

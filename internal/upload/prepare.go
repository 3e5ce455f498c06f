package upload

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/fileapi"
	"github.com/selfware/selfware/internal/folder/source"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// File is a tree file.
type File struct {
	// Path is where the file is. Relative paths in the file start at its folder. For "-" and "" they start at the working
	// directory.
	Path string
	Text string
}

// Options has the functions that report on an upload. Each may be nil.
type Options struct {
	// Progress is called with what the upload is waiting for, such as "the upload of ./build: 1.0 MiB of 9.5 MiB".
	Progress func(waitingFor string)
	// Warn is called with a sentence about the tree file at path.
	Warn func(path, warning string)
}

// Deploy is a set of tree files whose sources have been read.
type Deploy struct {
	client  *client.Client
	opts    Options
	trees   []*treeFile
	sources map[sourceKey]*localFolder
}

// sourceKey identifies a source, so that it is read once.
type sourceKey struct {
	path, url, checksum string
	// treeFile is set if the folder may contain the tree file. That file is left out, so the result depends on it.
	treeFile string
}

// sourceKeyOf returns the key of a source in the tree file at treePath.
func sourceKeyOf(treePath string, f tree.Files) sourceKey {
	if f.Path == "" {
		return sourceKey{url: f.URL, checksum: f.SHA256}
	}
	path := filepath.Clean(f.Path)
	if path == "." || !filepath.IsLocal(path) {
		return sourceKey{path: path, treeFile: treePath}
	}
	return sourceKey{path: filepath.Join(filepath.Dir(treePath), path)}
}

// localFolder is a source that has been read.
type localFolder struct {
	*source.Source
	name, digest string
}

// treeFile is a tree file. Its Text and its spec have digests instead of paths and URLs.
type treeFile struct {
	File
	spec    tree.Spec
	uses    []folderUse
	cluster fileapi.TreeFiles
}

// folderUse is one folder in the `files` of a child.
type folderUse struct {
	path  string // of the child
	child *tree.ChildSpec
	files *tree.Files
	local *localFolder // nil if the folder is only in the cluster
}

// Prepare reads or downloads the sources of tree files. It uploads nothing. The caller must call Close.
func Prepare(ctx context.Context, cl *client.Client, files []File, opts Options) (*Deploy, error) {
	if opts.Progress == nil {
		opts.Progress = func(string) {}
	}
	if opts.Warn == nil {
		opts.Warn = func(string, string) {}
	}
	d := &Deploy{client: cl, opts: opts, sources: make(map[sourceKey]*localFolder)}
	for _, f := range files {
		t, err := d.loadTree(ctx, f)
		if err != nil {
			return nil, err
		}
		d.trees = append(d.trees, t)
	}
	for _, t := range d.trees {
		if err := d.resolveTree(ctx, t); err != nil {
			return nil, errors.Join(err, d.Close())
		}
	}
	return d, nil
}

// loadTree parses a tree file. If it has files, it also asks the cluster about them, which fails early if the cluster or
// the caller cannot use files.
func (d *Deploy) loadTree(ctx context.Context, f File) (t *treeFile, err error) {
	t = &treeFile{File: f}
	t.spec, err = spec.Parse(f.Path, []byte(f.Text))
	if err != nil {
		return nil, err
	}
	t.uses = appendUses(nil, t.spec.Name, t.spec.Children)
	if len(t.uses) > 0 {
		t.cluster, err = d.remoteOf(t).Describe(ctx)
	}
	return t, err
}

func (d *Deploy) remoteOf(t *treeFile) Remote { return Remote{d.client, t.spec.Name} }

func appendUses(all []folderUse, parent string, children []tree.ChildSpec) []folderUse {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Program != nil {
			for j := range c.Program.Files {
				all = append(all, folderUse{path: path, child: c, files: &c.Program.Files[j]})
			}
		}
		all = appendUses(all, path, c.Children)
	}
	return all
}

// resolveTree gives each folder of a tree its digest.
func (d *Deploy) resolveTree(ctx context.Context, t *treeFile) error {
	if len(t.uses) == 0 {
		return nil
	}
	for i := range t.uses {
		u := &t.uses[i]
		if err := d.resolveUse(ctx, t, u); err != nil {
			return fmt.Errorf("%s: cannot use the files of %s: %w", t.Path, u.path, err)
		}
	}
	for _, warning := range treeWarnings(t) {
		d.opts.Warn(t.Path, warning)
	}
	t.Text = string(spec.Format(t.spec))
	return nil
}

// resolveUse sets the digest of a folder. A download is skipped if the current revision has a folder from a download with
// the same checksum.
func (d *Deploy) resolveUse(ctx context.Context, t *treeFile, u *folderUse) (err error) {
	if u.files.Digest != "" {
		return nil
	}
	downloaded := slices.IndexFunc(t.cluster.Current, func(c fileapi.CurrentFiles) bool { return c.Present && c.SHA256 == u.files.SHA256 })
	if u.files.URL != "" && downloaded >= 0 {
		u.files.Digest = t.cluster.Current[downloaded].Digest
		return nil
	}
	u.local, err = d.openSource(ctx, t, *u.files)
	if err == nil {
		u.files.Digest = u.local.digest
	}
	return err
}

// openSource reads a source, unless it has been read already.
func (d *Deploy) openSource(ctx context.Context, t *treeFile, f tree.Files) (*localFolder, error) {
	key, name := sourceKeyOf(t.Path, f), source.Name(f)
	if known := d.sources[key]; known != nil {
		return known, nil
	}
	d.opts.Progress("the checksums of " + name)
	// Only the tree's own file is left out, so that the digest does not depend on which trees are applied together.
	opened, err := source.Open(ctx, f, source.Options{Dir: filepath.Dir(t.Path), TreeFile: t.Path, Progress: func(done, total int64) {
		text := "the download of " + name + ": " + textutil.Bytes(done)
		if total >= 0 {
			text += " of " + textutil.Bytes(total)
		}
		d.opts.Progress(text)
	}})
	if err != nil {
		return nil, err
	}
	for _, warning := range opened.Warnings {
		d.opts.Warn(t.Path, warning)
	}
	d.sources[key] = &localFolder{opened, name, opened.Manifest.Digest()}
	return d.sources[key], nil
}

// Close removes the temporary files of downloads.
func (d *Deploy) Close() error {
	var errs []error
	for _, s := range d.sources {
		errs = append(errs, s.Close())
	}
	return errors.Join(errs...)
}

// HasFiles reports whether any of the trees has files.
func (d *Deploy) HasFiles() bool {
	return slices.ContainsFunc(d.trees, func(t *treeFile) bool { return len(t.uses) > 0 })
}

// Texts returns the tree files to send. The text of a tree without files is unchanged.
func (d *Deploy) Texts() (texts []string) {
	for _, t := range d.trees {
		texts = append(texts, t.Text)
	}
	return texts
}

// isPresent reports whether the cluster has a folder of the tree's current revision.
func (t *treeFile) isPresent(digest string) bool {
	return slices.ContainsFunc(t.cluster.Current, func(c fileapi.CurrentFiles) bool { return c.Digest == digest && c.Present })
}

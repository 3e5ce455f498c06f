package upload

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// File is a tree file.
type File struct {
	// Path is where the file is. Relative paths in the file start at its folder. For "-" and "" they start at the working
	// directory.
	Path string
	Text string
	// LeftOut has the paths of further files that are not shipped with the folders that contain them.
	LeftOut []string
	// OmitsCovered leaves out the parts of a mounted folder that the container's other mounts cover.
	OmitsCovered bool
	// FormerlyShipped has the files of LeftOut that version 0.5 shipped. Their removal alone restarts no child with a volume.
	FormerlyShipped []string
	// IsTracked reports whether git tracks a file. It must be set if FormerlyShipped is.
	IsTracked func(path string) bool
	// IsFirstContent is source.Options.Includes for the folders in first_content.
	IsFirstContent func(dir, entry string) bool
	// CanContentWait, if set, reports whether the first content for a path in a child is no reason to restart it.
	CanContentWait func(id, path string) bool
	// AdviseOnVolumes, if set, says how to keep the data in the VOLUME paths at which a child mounts nothing.
	AdviseOnVolumes func(id string, paths []string) string
	// DaemonNames is as in image.Reader.
	DaemonNames map[string]string
	// PulledImages has the names of images in registries that are not pinned.
	PulledImages []string
	// HealthChecks is set if the children may use the HEALTHCHECK of their images.
	HealthChecks HealthCheckUser
}

// Options says how to read images, and has the functions that report on an upload. Each function may be nil.
type Options struct {
	// AcceptRisks, if set, makes Apply confirm what the file loses or opens. It receives those risks.
	AcceptRisks func([]view.Risk)
	// Pull reads images from their registries even if the current revision has an image of the same name.
	Pull bool
	// CacheDir is the folder that remembers the digests of images. If it is "", or Pull is set, they are always read.
	CacheDir string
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
	images  *image.Reader
	// imageFolders has the images that have been read, by their digests.
	imageFolders map[string]*localFolder
}

// sourceKey identifies a source, so that it is read once.
type sourceKey struct {
	path, url, checksum string
	// treeFile is set if the folder may contain the tree file. That file is left out, so the result depends on it.
	treeFile string
	// isMount is set for the source of a mount, which may be empty.
	isMount        bool
	isFirstContent bool
	// mountPoints is the text of source.Options.MountPoints.
	mountPoints string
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

// localFolder is a source or an image that has been read. For an image, Source has only a Manifest.
type localFolder struct {
	*source.Source
	name, digest string
	readBlock    func(hash folder.Hash, buf []byte) ([]byte, error)
}

// treeFile is a tree file. Its Text and its spec have digests instead of paths and URLs.
type treeFile struct {
	File
	spec    tree.Spec
	uses    []folderUse // those of images are added when the images are resolved
	images  []imageUse
	cluster fileapi.TreeFiles
	volumes []apitype.Volume // all volumes of the cluster, if a child has both an image and a volume
	// postponed has the first content of existing volumes that postponeFirstContent has taken out of uses.
	postponed []folderUse
	// storedImages has the images that have been read from the cluster, by their digests.
	storedImages map[string]*imageView
	imageViews   map[string]*imageView // by the child's path, for the first architecture
	warned       []string              // the warnings about images that have been reported
}

// folderUse is one folder of a child: of its `files`, of a mount, or its image for one architecture.
type folderUse struct {
	path  string // of the child
	child *tree.ChildSpec
	files *tree.Files
	local *localFolder // nil if the folder is only in the cluster
	mount *tree.Mount  // nil unless the folder is mounted, or is first content
	image string       // the name of the image, or "" if the folder is none

	isFirstContent bool
}

// mountPath returns where the folder is mounted in the container, or "".
func (u folderUse) mountPath() string {
	if u.mount == nil {
		return ""
	}
	return u.mount.Path
}

// describe returns a phrase for messages, such as "the files of shop/api".
func (u folderUse) describe() string {
	if u.isFirstContent {
		return fmt.Sprintf("the first content for %q of %s", u.mount.Path, u.path)
	}
	if u.mount != nil {
		return fmt.Sprintf("the files for the mount %q of %s", u.mount.Path, u.path)
	}
	return "the files of " + u.path
}

// sourceOptions returns the options for reading the folder's source. treePath is as File.Path.
func (u folderUse) sourceOptions(treePath string) source.Options {
	// Only the tree's own file is left out, so that the digest does not depend on which trees are applied together.
	return source.Options{Dir: filepath.Dir(treePath), TreeFile: treePath, MayBeEmpty: u.mount != nil}
}

// Prepare reads or downloads the sources and the images of tree files. It uploads nothing. The caller must call Close.
func Prepare(ctx context.Context, cl *client.Client, files []File, opts Options) (*Deploy, error) {
	if opts.Progress == nil {
		opts.Progress = func(string) {}
	}
	if opts.Warn == nil {
		opts.Warn = func(string, string) {}
	}
	d := newDeploy(cl, opts)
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

func newDeploy(cl *client.Client, opts Options) *Deploy {
	images := image.NewReader(opts.Progress)
	if opts.CacheDir != "" {
		images.Manifests = imageCache(opts.CacheDir)
	}
	return &Deploy{
		client: cl, opts: opts, sources: make(map[sourceKey]*localFolder), images: images, imageFolders: make(map[string]*localFolder),
	}
}

// loadTree parses a tree file. If it has files or images, it also asks the cluster about them, which fails early if the cluster or
// the caller cannot use files.
func (d *Deploy) loadTree(ctx context.Context, f File) (t *treeFile, err error) {
	t = &treeFile{File: f, storedImages: make(map[string]*imageView), imageViews: make(map[string]*imageView)}
	t.spec, err = spec.Parse(f.Path, []byte(f.Text))
	if err != nil {
		return nil, err
	}
	t.uses = appendUses(nil, t.spec.Name, t.spec.Children)
	t.images = appendImageUses(nil, t.spec.Name, t.spec.Children)
	if len(t.uses)+len(t.images) > 0 {
		t.cluster, err = d.remoteOf(t).Describe(ctx)
	}
	if err == nil && slices.ContainsFunc(t.images, func(u imageUse) bool { return len(u.child.Program.Volumes) > 0 }) {
		t.volumes, err = d.client.Volumes(ctx)
	}
	return t, err
}

func (d *Deploy) remoteOf(t *treeFile) Remote { return Remote{d.client, t.spec.Name} }

// appendUses appends the folders of `files`, of shipped mounts and of first content.
func appendUses(all []folderUse, parent string, children []tree.ChildSpec) []folderUse {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Program != nil {
			for j := range c.Program.Files {
				all = append(all, folderUse{path: path, child: c, files: &c.Program.Files[j]})
			}
		}
		if c.Program != nil && c.Program.Container != nil {
			for j := range c.Program.Container.Mounts {
				if m := &c.Program.Container.Mounts[j]; m.Host == "" {
					all = append(all, folderUse{path: path, child: c, files: &m.Files, mount: m})
				}
			}
			for j := range c.Program.Container.FirstContent {
				m := &c.Program.Container.FirstContent[j]
				all = append(all, folderUse{path: path, child: c, files: &m.Files, mount: m, isFirstContent: true})
			}
		}
		all = appendUses(all, path, c.Children)
	}
	return all
}

// resolveTree gives each folder of a tree its digest.
func (d *Deploy) resolveTree(ctx context.Context, t *treeFile) error {
	if len(t.uses)+len(t.images) == 0 {
		return nil
	}
	for i := range t.uses {
		u := &t.uses[i]
		if err := d.resolveUse(ctx, t, u); err != nil {
			return fmt.Errorf("%s: cannot use %s: %w", t.Path, u.describe(), err)
		}
	}
	if err := errors.Join(append(t.checkPrivateFiles(ctx), t.listMissingEnvFiles()...)...); err != nil {
		return fmt.Errorf("%s: %w", t.Path, err)
	}
	if err := d.checkEnvFiles(ctx, t); err != nil {
		return err
	}
	d.images.DaemonNames = t.DaemonNames
	d.inspectDaemonImages(ctx, t)
	for _, u := range t.images {
		if err := d.resolveImage(ctx, t, u); err != nil {
			return fmt.Errorf("%s: cannot use the image %s for %s: %w", t.Path, image.Name(u.child.Program.Container.Image), u.path, err)
		}
	}
	postponed, err := d.adoptHealthChecks(ctx, t)
	if err != nil {
		return err
	}
	if err := d.postponeFirstContent(ctx, t); err != nil {
		return err
	}
	if err := d.adoptWithRestarts(ctx, t, postponed); err != nil {
		return err
	}
	t.omitUnneededInfo()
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
	downloaded := slices.IndexFunc(t.cluster.Current, func(c fileapi.CurrentFiles) bool {
		return c.Present && c.SHA256 == u.files.SHA256 && (c.Mount != "") == (u.mount != nil)
	})
	if u.files.URL != "" && downloaded >= 0 {
		u.setFolder(t.cluster.Current[downloaded].Digest, t.cluster.Current[downloaded].File)
		return nil
	}
	u.local, err = d.openSource(ctx, t, *u)
	if err != nil {
		return err
	}
	if u.mount != nil && u.local.File != "" && !tree.ValidMountFile(u.local.File) {
		return fmt.Errorf("a file named %q cannot be mounted; rename it", u.local.File)
	}
	if v, hasVolume := u.findVolume(); hasVolume && u.local.File != "" && v.Subfolder == "" {
		return errors.New("it is a single file; name the folder that contains it")
	}
	u.setFolder(u.local.digest, u.local.File)
	d.keepUnchangedMount(ctx, t, u)
	d.warnOfLeftOutEnvFiles(ctx, t, *u)
	return nil
}

// setFolder sets the digest of the folder. file is as source.Source.File, and matters only for a mount.
func (u folderUse) setFolder(digest, file string) {
	u.files.Digest = digest
	if u.mount != nil {
		u.mount.File = file
	}
}

// openSource reads a source, unless it has been read already.
func (d *Deploy) openSource(ctx context.Context, t *treeFile, u folderUse) (*localFolder, error) {
	key, name := sourceKeyOf(t.Path, *u.files), source.Name(*u.files)
	opts := u.sourceOptions(t.Path)
	opts.LeftOut, opts.MountPoints = t.LeftOut, u.listMountPoints(t.File)
	key.isMount, key.mountPoints = u.mount != nil, fmt.Sprint(opts.MountPoints)
	if u.isFirstContent {
		key.isFirstContent, opts.Includes = true, t.IsFirstContent
	}
	if known := d.sources[key]; known != nil {
		return known, nil
	}
	d.opts.Progress("the checksums of " + name)
	opts.Progress = func(done, total int64) {
		text := "the download of " + name + ": " + textutil.Bytes(done)
		if total >= 0 {
			text += " of " + textutil.Bytes(total)
		}
		d.opts.Progress(text)
	}
	opened, err := source.Open(ctx, *u.files, opts)
	if err != nil {
		return nil, err
	}
	for _, warning := range opened.Warnings {
		d.opts.Warn(t.Path, warning)
	}
	d.sources[key] = &localFolder{opened, name, opened.Manifest.Digest(), opened.Blocks.ReadHash}
	return d.sources[key], nil
}

// Close removes the temporary files of downloads and images.
func (d *Deploy) Close() error {
	errs := []error{d.images.Close()}
	for _, s := range d.sources {
		errs = append(errs, s.Close())
	}
	return errors.Join(errs...)
}

// HasFiles reports whether any of the trees has files or images.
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

// Specs returns the trees of Texts.
func (d *Deploy) Specs() (specs []tree.Spec) {
	for _, t := range d.trees {
		specs = append(specs, t.spec)
	}
	return specs
}

// isPresent reports whether the cluster has a folder of the tree's current revision.
func (t *treeFile) isPresent(digest string) bool {
	return slices.ContainsFunc(t.cluster.Current, func(c fileapi.CurrentFiles) bool { return c.Digest == digest && c.Present })
}

package upload

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/tree"
)

// imageUse is a child with an image.
type imageUse struct {
	path  string
	child *tree.ChildSpec
	// hasGivenFolders is set if the tree file states the digests.
	hasGivenFolders bool
}

func appendImageUses(all []imageUse, parent string, children []tree.ChildSpec) []imageUse {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Program != nil && c.Program.Container != nil {
			all = append(all, imageUse{path, c, len(c.Program.Container.Folders) > 0})
		}
		all = appendImageUses(all, path, c.Children)
	}
	return all
}

// resolveImage gives a child the folders of its image, checks the child against the image, and adds the image's stop signal
// and ports.
func (d *Deploy) resolveImage(ctx context.Context, t *treeFile, u imageUse) (err error) {
	c := u.child.Program.Container
	var views []*imageView
	isPulled := d.opts.Pull || slices.Contains(t.PulledImages, c.Image)
	switch pinned := t.pinnedFolders(u); {
	case u.hasGivenFolders:
		views, err = d.viewGivenFolders(ctx, t, c)
	case !isPulled && len(pinned) > 0 && t.hasAll(pinned):
		c.Folders, c.Info = pinned, t.currentImageInfo(u, pinned[0])
		views, err = d.viewPinnedFolders(ctx, t, u)
	default:
		views, err = d.readImage(ctx, t, u)
		if err == nil && !isPulled && hasReplacedFolder(pinned, c.Folders) {
			d.warnOfChild(t, u.path, fmt.Sprintf("no reachable node has the image %s, so it was read again, and it has changed in the registry", image.Name(c.Image)))
		}
	}
	if err != nil {
		return err
	}
	for i := range c.Folders {
		t.uses = append(t.uses, folderUse{path: u.path, child: u.child, files: &c.Folders[i], image: c.Image, local: d.imageFolders[c.Folders[i].Digest]})
	}
	warn := func(warning string) { d.warnOfChild(t, u.path, warning) }
	for _, v := range views {
		if err := checkChildInImage(ctx, u.child.Program, v, warn); err != nil {
			if e, isAboutVolumes := errors.AsType[*imageVolumeError](err); isAboutVolumes && t.AdviseOnVolumes != nil {
				e.advice = t.AdviseOnVolumes(u.child.ID, e.paths)
			}
			return err
		}
	}
	if len(views) > 0 {
		t.imageViews[u.path] = views[0]
		adoptStopSignal(u.child.Program, views[0].config.StopSignal, warn)
		d.warnOfHiddenFiles(ctx, t, u, views[0])
	}
	return addExposedPorts(u, views, warn)
}

// warnOfChild reports a warning about a child, unless it has been reported already, for another architecture.
func (d *Deploy) warnOfChild(t *treeFile, childPath, warning string) {
	warning = childPath + ": " + warning
	if !slices.Contains(t.warned, warning) {
		t.warned = append(t.warned, warning)
		d.opts.Warn(t.Path, warning)
	}
}

// currentImageFolders returns the folders that the current revision has for the name of a child's image, sorted by
// architecture. They are the child's own, or else those of the first child with that name.
func (t *treeFile) currentImageFolders(u imageUse) (folders []tree.Files) {
	owner, text := "", u.child.Program.Container.Image
	for _, c := range t.cluster.Current {
		if c.Image == text && (owner == "" || c.Path == u.path) {
			owner = c.Path
		}
	}
	for _, c := range t.cluster.Current {
		if c.Image == text && c.Path == owner {
			folders = append(folders, tree.Files{Arch: c.Arch, Digest: c.Digest})
		}
	}
	return folders
}

// currentImageInfo returns what the current revision knows about a pinned image. The child's own record comes first.
func (t *treeFile) currentImageInfo(u imageUse, pinned tree.Files) (info tree.ImageInfo) {
	for _, c := range t.cluster.Current {
		isSameImage := c.Image == u.child.Program.Container.Image && c.Digest == pinned.Digest
		if isSameImage && c.ImageInfo != (tree.ImageInfo{}) && (info.HealthCheck == "" || c.Path == u.path && c.ImageInfo.HealthCheck != "") {
			info = c.ImageInfo
		}
	}
	return info
}

// pinnedFolders is like currentImageFolders, but only for an image in a registry. Other images are never pinned.
func (t *treeFile) pinnedFolders(u imageUse) []tree.Files {
	if !image.IsInRegistry(u.child.Program.Container.Image) {
		return nil
	}
	return t.currentImageFolders(u)
}

func (t *treeFile) hasAll(folders []tree.Files) bool {
	return !slices.ContainsFunc(folders, func(f tree.Files) bool { return !t.isPresent(f.Digest) })
}

// hasReplacedFolder reports whether an architecture of before has another folder, or none, in after.
func hasReplacedFolder(before, after []tree.Files) bool {
	return slices.ContainsFunc(before, func(f tree.Files) bool { return !slices.Contains(after, f) })
}

// nodesWithoutImage returns the nodes for whose architecture a child's image has no folder.
func (t *treeFile) nodesWithoutImage(u imageUse) []string {
	return unfitNodes(u.child, t.cluster.Architectures, func(arch string) bool {
		_, found := tree.FilesFor(u.child.Program.Container.Folders, arch)
		return found
	})
}

// readImage reads a child's image for the architecture of each node, and sets Container.Folders and Container.Info. It also
// keeps the architectures that the image has in the current revision, because their nodes may only be unreachable.
func (d *Deploy) readImage(ctx context.Context, t *treeFile, u imageUse) (views []*imageView, err error) {
	c := u.child.Program.Container
	ofNodes := slices.Compact(slices.Sorted(maps.Values(t.cluster.Architectures)))
	if len(ofNodes) == 0 {
		return nil, errors.New("no node has reported its architecture; see `selfware-node status`, and try again")
	}
	wanted := slices.Clone(ofNodes)
	for _, f := range t.currentImageFolders(u) {
		wanted = append(wanted, f.Arch)
	}
	slices.Sort(wanted)
	var lacking *image.PlatformError
	for _, arch := range slices.Compact(wanted) {
		entry, view, err := d.openImage(ctx, t, c.Image, arch)
		if missing, isMissing := errors.AsType[*image.PlatformError](err); isMissing {
			lacking = missing
			continue
		}
		if err != nil {
			return nil, err
		}
		if len(c.Folders) == 0 {
			c.Info = tree.ImageInfo{Version: d.images.RegistryVersion(ctx, c.Image, filepath.Dir(t.Path)), HealthCheck: entry.HealthCheck}
		}
		c.Folders = append(c.Folders, tree.Files{Arch: arch, Digest: entry.Digest})
		views = append(views, view)
	}
	switch nodes := t.nodesWithoutImage(u); {
	case len(nodes) == len(t.cluster.Architectures):
		lacking.Wanted = ofNodes
		return nil, lacking
	case len(nodes) > 0:
		d.warnOfChild(t, u.path, fmt.Sprintf("the image %s is not built for the architecture of %s, so the child cannot run there", image.Name(c.Image), listNames(nodes)))
	}
	return views, nil
}

// openImage makes an image for one architecture available for the upload. It reads the image, unless it recognizes it as one
// that the cluster has.
func (d *Deploy) openImage(ctx context.Context, t *treeFile, text, arch string) (cacheEntry, *imageView, error) {
	if entry, view := d.openKnownImage(ctx, t, text, arch); view != nil {
		return entry, view, nil
	}
	read, err := d.readAndRemember(ctx, t, text, arch)
	if err != nil {
		return cacheEntry{}, nil, err
	}
	d.registerImage(t, text, arch, read, d.images.ReadBlock)
	return newCacheEntry(read), d.viewLocalImage(read), nil
}

// registerImage makes an image available for the upload, and reports its warnings.
func (d *Deploy) registerImage(t *treeFile, text, arch string, read *image.Image, readBlock func(folder.Hash, []byte) ([]byte, error)) {
	if d.imageFolders[read.Digest] != nil {
		return
	}
	name := image.Name(text)
	for _, warning := range read.Warnings {
		d.opts.Warn(t.Path, name+": "+warning)
	}
	d.imageFolders[read.Digest] = &localFolder{
		Source: &source.Source{Manifest: read.Manifest}, name: name + " for " + arch, digest: read.Digest, readBlock: readBlock,
	}
}

// viewPinnedFolders returns the images in Container.Folders, which are those of the current revision. It does not add an
// architecture, because the tag may by now name a newer image than the other architectures have.
func (d *Deploy) viewPinnedFolders(ctx context.Context, t *treeFile, u imageUse) (views []*imageView, err error) {
	c := u.child.Program.Container
	if nodes := t.nodesWithoutImage(u); len(nodes) > 0 {
		const advice = "apply with --pull to read the image again, which updates it for all architectures"
		if len(nodes) == len(t.cluster.Architectures) {
			return nil, fmt.Errorf("the cluster does not have it for the architecture of %s; %s", listNames(nodes), advice)
		}
		d.warnOfChild(t, u.path, fmt.Sprintf("the cluster does not have the image %s for the architecture of %s, so the child cannot run there; %s",
			image.Name(c.Image), listNames(nodes), advice))
	}
	for _, f := range c.Folders {
		v, err := d.viewStoredImage(ctx, t, f.Digest)
		if hasCode(err, apitype.CodeForbidden) {
			v, err = d.viewRegistryInstead(ctx, t, u, f)
		}
		if err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}

// viewRegistryInstead reads a pinned image from its registry, for a caller who may see plans but may not download files.
func (d *Deploy) viewRegistryInstead(ctx context.Context, t *treeFile, u imageUse, pinned tree.Files) (*imageView, error) {
	text := u.child.Program.Container.Image
	read, err := d.images.Read(ctx, text, "", pinned.Arch)
	if err != nil {
		return nil, fmt.Errorf("only the role admin may read it from the cluster, and %w", err)
	}
	if read.Digest != pinned.Digest {
		d.warnOfChild(t, u.path, fmt.Sprintf("the plan uses the settings of the newer image %s in the registry, "+
			"because only the role admin may read the image in the cluster", image.Name(text)))
	}
	return d.viewLocalImage(read), nil
}

// viewGivenFolders returns the images whose digests the tree file states. It leaves out an image that it cannot get, unless
// that image's ports are needed: the leader refuses a digest that it does not know.
func (d *Deploy) viewGivenFolders(ctx context.Context, t *treeFile, c *tree.Container) (views []*imageView, err error) {
	for _, f := range c.Folders {
		v, err := d.viewStoredImage(ctx, t, f.Digest)
		switch {
		case err == nil:
			views = append(views, v)
		case c.Expose:
			return nil, fmt.Errorf("%w; remove digests to read the image again", err)
		}
	}
	return views, nil
}

func (d *Deploy) viewLocalImage(read *image.Image) *imageView {
	return &imageView{manifest: read.Manifest, config: read.Config, readBlocks: func(_ context.Context, hashes []folder.Hash) (map[folder.Hash][]byte, error) {
		blocks := make(map[folder.Hash][]byte)
		for _, hash := range hashes {
			data, err := d.images.ReadBlock(hash, nil)
			if err != nil {
				return nil, err
			}
			blocks[hash] = data
		}
		return blocks, nil
	}}
}

// viewStoredImage downloads the manifest and the settings of an image in the cluster, once.
func (d *Deploy) viewStoredImage(ctx context.Context, t *treeFile, digest string) (*imageView, error) {
	if known := t.storedImages[digest]; known != nil {
		return known, nil
	}
	d.opts.Progress("the settings of the images of " + t.spec.Name)
	v, remote := new(imageView), d.remoteOf(t)
	err := Retry(ctx, func() (_ bool, err error) {
		v.manifest, err = remote.Manifest(ctx, digest)
		if err != nil && !t.isPresent(digest) {
			err = errors.New(err.Error()) // no node may have this folder, so waiting would not help
		}
		return false, err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read it from the cluster: %w", err)
	}
	v.readBlocks = func(ctx context.Context, hashes []folder.Hash) (map[folder.Hash][]byte, error) {
		return remote.fetchBlocks(ctx, digest, v.manifest, hashes)
	}
	if err := v.loadConfig(ctx); err != nil {
		return nil, fmt.Errorf("cannot read it from the cluster: %w", err)
	}
	t.storedImages[digest] = v
	return v, nil
}

// fetchBlocks downloads the blocks with these hashes, which must not be holes, from a folder in the cluster.
func (r Remote) fetchBlocks(ctx context.Context, digest string, m *folder.Manifest, hashes []folder.Hash) (map[folder.Hash][]byte, error) {
	index, blocks := folder.NewIndex(m), make(map[folder.Hash][]byte)
	var wanted folder.BlockSet
	for _, hash := range hashes {
		number, _ := index.Find(hash)
		wanted.Add(number)
	}
	err := Retry(ctx, func() (bool, error) {
		return false, r.ReadBlocks(ctx, digest, index, wanted, func(number int, data []byte) error {
			blocks[index.Block(number).Hash] = slices.Clone(data)
			return nil
		})
	})
	return blocks, err
}

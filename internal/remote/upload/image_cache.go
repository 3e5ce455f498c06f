package upload

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/folder"
)

// This file avoids reading an image that the cluster has already.

// cacheKeepTime is how long an entry stays in the cache without being used.
const cacheKeepTime = 90 * 24 * time.Hour

// imageCache is a folder with a file for each image that has been read, named after its identity, and for each manifest that
// a registry has sent. All errors are ignored, because without a file the image is simply read again.
type imageCache string

// manifestPrefix begins the names of the files with manifests.
const manifestPrefix = "manifest-"

// LoadManifest implements image.ManifestCache.
func (c imageCache) LoadManifest(hex string) []byte { return c.loadFile(manifestPrefix + hex) }

// SaveManifest implements image.ManifestCache.
func (c imageCache) SaveManifest(hex string, text []byte) { c.saveFile(manifestPrefix+hex, text) }

// cacheEntry is what reading an image has resulted in. Of the image's content and settings, it has only the health check.
type cacheEntry struct {
	Digest   string   `json:"digest"`
	Warnings []string `json:"warnings,omitempty"`
	// HealthCheck is as in tree.ImageInfo.
	HealthCheck string `json:"healthcheck"`
}

func newCacheEntry(read *image.Image) cacheEntry {
	check, _ := json.Marshal(read.HealthCheck) // it has only texts and numbers
	return cacheEntry{Digest: read.Digest, Warnings: read.Warnings, HealthCheck: string(check)}
}

func (c imageCache) loadEntry(identity string) (entry cacheEntry, found bool) {
	if json.Unmarshal(c.loadFile(identity), &entry) != nil { // also for a file that is half written
		return cacheEntry{}, false
	}
	return entry, true
}

func (c imageCache) saveEntry(identity string, entry cacheEntry) {
	data, _ := json.Marshal(entry)
	c.saveFile(identity, data)
}

// loadFile returns the content of a file, or nil. The file then counts as used.
func (c imageCache) loadFile(name string) []byte {
	path := filepath.Join(string(c), name)
	data, _ := os.ReadFile(path)
	_ = os.Chtimes(path, time.Time{}, time.Now())
	return data
}

// saveFile also removes the files that have expired.
func (c imageCache) saveFile(name string, data []byte) {
	_ = os.MkdirAll(string(c), 0o700)
	_ = os.WriteFile(filepath.Join(string(c), name), data, 0o600)
	files, _ := os.ReadDir(string(c))
	for _, file := range files {
		if info, err := file.Info(); err == nil && time.Since(info.ModTime()) > cacheKeepTime {
			_ = os.Remove(filepath.Join(string(c), file.Name()))
		}
	}
}

// inspectDaemonImages prepares identifyImage for all images of a tree, so that Docker's command runs only once.
func (d *Deploy) inspectDaemonImages(ctx context.Context, t *treeFile) {
	var texts []string
	for _, u := range t.images {
		if c := u.child.Program.Container; d.opts.CacheDir != "" && len(c.Folders) == 0 {
			texts = append(texts, c.Image)
		}
	}
	d.images.InspectDaemonImages(ctx, texts)
}

// identifyImage returns the key of an image in the cache, or "" if it cannot be cached.
func (d *Deploy) identifyImage(ctx context.Context, t *treeFile, text, arch string) string {
	if d.opts.CacheDir == "" {
		return ""
	}
	return d.images.Identify(ctx, text, filepath.Dir(t.Path), arch)
}

// readAndRemember reads an image, and adds it to the cache.
func (d *Deploy) readAndRemember(ctx context.Context, t *treeFile, text, arch string) (*image.Image, error) {
	identity := d.identifyImage(ctx, t, text, arch)
	read, err := d.images.Read(ctx, text, filepath.Dir(t.Path), arch)
	if err == nil && identity != "" && identity == d.identifyImage(ctx, t, text, arch) {
		imageCache(d.opts.CacheDir).saveEntry(identity, newCacheEntry(read))
	}
	return read, err
}

// recallImage returns what reading an image would result in, if the cache knows that.
func (d *Deploy) recallImage(ctx context.Context, t *treeFile, text, arch string) (entry cacheEntry, found bool) {
	if identity := d.identifyImage(ctx, t, text, arch); identity != "" {
		entry, found = imageCache(d.opts.CacheDir).loadEntry(identity)
	}
	return entry, found && entry.Digest != ""
}

// findCurrentVersion is like recallImage, but looks for one of the registry's versions of an image in the current revision.
// That also works on a machine that has never read the image. The health check may be unknown.
func (t *treeFile) findCurrentVersion(arch string, versions ...string) (entry cacheEntry, found bool) {
	for _, c := range t.cluster.Current {
		if c.ImageInfo.Version != "" && slices.Contains(versions, c.ImageInfo.Version) && c.Arch == arch && entry.HealthCheck == "" {
			entry, found = cacheEntry{Digest: c.Digest, HealthCheck: c.ImageInfo.HealthCheck}, true
		}
	}
	return entry, found
}

// openKnownImage is like openImage for an image that is recognized as one of the tree's current revision. It takes the
// manifest and the settings from the cluster. If that is not possible, view is nil.
func (d *Deploy) openKnownImage(ctx context.Context, t *treeFile, text, arch string) (entry cacheEntry, view *imageView) {
	if d.opts.Pull {
		return entry, nil
	}
	entry, found := t.findCurrentVersion(arch, d.images.RegistryVersion(ctx, text, filepath.Dir(t.Path)))
	if !found {
		entry, found = d.recallImage(ctx, t, text, arch)
	}
	if !found { // this comes last, because a registry counts it as a pull
		entry, found = t.findCurrentVersion(arch, d.images.FetchRegistryVersions(ctx, text, filepath.Dir(t.Path))...)
	}
	if !found || !t.isPresent(entry.Digest) {
		return entry, nil
	}
	view, err := d.viewStoredImage(ctx, t, entry.Digest)
	if err != nil {
		return entry, nil // for example, the caller's role may not download files
	}
	identity := d.identifyImage(ctx, t, text, arch)
	// The cluster asks for blocks only if it loses the image during the apply, or if another tree needs it.
	readLayers := sync.OnceValue(func() error {
		read, err := d.images.Read(ctx, text, filepath.Dir(t.Path), arch)
		if err == nil && read.Digest != entry.Digest {
			if identity != "" {
				imageCache(d.opts.CacheDir).saveEntry(identity, cacheEntry{})
			}
			return errors.New("the image has changed meanwhile; apply again")
		}
		return err
	})
	known := &image.Image{Manifest: view.manifest, Digest: entry.Digest, Warnings: entry.Warnings}
	d.registerImage(t, text, arch, known, func(hash folder.Hash, buf []byte) ([]byte, error) {
		if err := readLayers(); err != nil {
			return nil, err
		}
		return d.images.ReadBlock(hash, buf)
	})
	return entry, view
}

package upload

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/folder"
)

// This file avoids reading an image that the cluster has already.

// cacheKeepTime is how long an entry stays in the cache without being used.
const cacheKeepTime = 90 * 24 * time.Hour

// imageCache is a folder with a file for each image that has been read, named after its identity. All errors are
// ignored, because without an entry the image is simply read again.
type imageCache string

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
	path := filepath.Join(string(c), identity)
	data, err := os.ReadFile(path)
	if err != nil || json.Unmarshal(data, &entry) != nil {
		return cacheEntry{}, false
	}
	_ = os.Chtimes(path, time.Time{}, time.Now())
	return entry, true
}

// saveEntry also removes the entries that have expired. A file that is half written is not valid JSON.
func (c imageCache) saveEntry(identity string, entry cacheEntry) {
	data, _ := json.Marshal(entry)
	_ = os.MkdirAll(string(c), 0o700)
	_ = os.WriteFile(filepath.Join(string(c), identity), data, 0o600)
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

// findCurrentVersion is like recallImage, but looks for the registry's version of the image in the current revision. That also
// works on a machine that has never read the image. The health check may be unknown.
func (d *Deploy) findCurrentVersion(ctx context.Context, t *treeFile, text, arch string) (entry cacheEntry, found bool) {
	version := d.images.RegistryVersion(ctx, text, filepath.Dir(t.Path))
	for _, c := range t.cluster.Current {
		if version != "" && c.ImageInfo.Version == version && c.Arch == arch && entry.HealthCheck == "" {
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
	entry, found := d.findCurrentVersion(ctx, t, text, arch)
	if !found {
		entry, found = d.recallImage(ctx, t, text, arch)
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

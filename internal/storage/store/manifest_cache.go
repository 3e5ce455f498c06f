package store

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

// The requests of one update need the old and the new manifest several times within a few seconds.
const (
	cachedManifests   = 2
	manifestCacheTime = 5 * time.Second
)

// manifestCache has the manifests that were used last, so that they need not be decoded and checked again.
type manifestCache struct {
	mu sync.Mutex
	// entries has the most recent manifest first.
	entries []cachedManifest
	expiry  *time.Timer
}

type cachedManifest struct {
	id plan.Folder
	manifest
}

// findManifest returns a folder's manifest if it is in the cache with exactly this encoded form.
func (c *manifestCache) findManifest(id plan.Folder, encoded []byte) (manifest, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.entries {
		if e.id == id && bytes.Equal(e.encoded, encoded) {
			return e.manifest, true
		}
	}
	return manifest{}, false
}

// addManifest makes a manifest the most recent one.
func (c *manifestCache) addManifest(id plan.Folder, m manifest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	others := slices.DeleteFunc(c.entries, func(e cachedManifest) bool { return e.id == id })
	c.entries = append([]cachedManifest{{id, m}}, others[:min(len(others), cachedManifests-1)]...)
	if c.expiry == nil {
		c.expiry = time.AfterFunc(manifestCacheTime, c.dropManifests)
	}
	c.expiry.Reset(manifestCacheTime)
}

func (c *manifestCache) dropManifests() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = nil
}

package image

import (
	"io"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// indexMember is the index of an archive in the OCI form.
const indexMember = "index.json"

func blobMember(digest v1.Hash) string { return "blobs/" + digest.Algorithm + "/" + digest.Hex }

// listSiblings returns the images for all platforms, if saved is a part of an image for several platforms. Docker lists only
// one platform in manifestMember, and the others only in an index.
func (a *archive) listSiblings(saved tarball.Descriptor) []tarball.Descriptor {
	for _, top := range a.readIndex(indexMember) {
		if !top.MediaType.IsIndex() {
			continue
		}
		var siblings []tarball.Descriptor
		hasSaved := false
		for _, entry := range a.readIndex(blobMember(top.Digest)) {
			if sibling, found := a.readManifest(entry.Digest); found {
				siblings, hasSaved = append(siblings, sibling), hasSaved || sibling.Config == saved.Config
			}
		}
		if hasSaved {
			return siblings
		}
	}
	return nil
}

// readIndex returns the first entries of an index, or nil if the archive has no valid index of that name.
func (a *archive) readIndex(name string) []v1.Descriptor {
	const maxEntries = 64
	member, err := a.findMember(name)
	if err != nil {
		return nil
	}
	index, err := v1.ParseIndexManifest(io.LimitReader(member, maxConfigBytes))
	if err != nil {
		return nil
	}
	return index.Manifests[:min(len(index.Manifests), maxEntries)]
}

// readManifest returns the members of an image. It reports false if the archive lacks the manifest, as it does for the
// platforms that Docker has not pulled.
func (a *archive) readManifest(digest v1.Hash) (saved tarball.Descriptor, found bool) {
	member, err := a.findMember(blobMember(digest))
	if err != nil {
		return saved, false
	}
	manifest, err := v1.ParseManifest(io.LimitReader(member, maxConfigBytes))
	if err != nil {
		return saved, false
	}
	saved.Config = blobMember(manifest.Config.Digest)
	for _, l := range manifest.Layers {
		saved.Layers = append(saved.Layers, blobMember(l.Digest))
	}
	return saved, true
}

package image

import (
	"errors"
	"fmt"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// formatError means that what a name refers to is intact, but cannot be used.
type formatError string

func (e formatError) Error() string { return string(e) }

const (
	errNotAnImage formatError = "it is not a container image, but another kind of artifact; check the name and the tag"
	errSchema1    formatError = "the image has the obsolete format \"schema 1\"; use a newer tag, or push it again with a current Docker"
	errEncrypted  formatError = "its layers are encrypted; decrypt the image with `skopeo copy --decryption-key`"
)

// manifest is an image manifest or an index. Its content says which, because media types are often missing.
type manifest struct {
	SchemaVersion int
	Manifests     []v1.Descriptor
	Config        v1.Descriptor
	Layers        []v1.Descriptor
}

func (m *manifest) isIndex() bool { return m.Manifests != nil && m.Config.Digest == v1.Hash{} }

// repository has manifests and blobs by their digests. It is a repository in a registry, an OCI archive or an OCI layout.
type repository interface {
	readManifest(entry v1.Descriptor) (*manifest, error)
	findBlob(entry v1.Descriptor) (blob, error)
	// explainError turns an error of the other methods, or of a blob, into a message for the user.
	explainError(err error) error
}

// indexWalker finds the images in the indexes of a repository.
type indexWalker struct {
	repository repository
	// mayBePartial is set if the repository may have only some of the platforms that an index lists. Then each image is
	// looked up at once, and left out if a part is missing. firstMissing is the error of the first such image.
	mayBePartial bool
	firstMissing error
	// lookupsLeft is how many more manifests may be read. Entries that need more are ignored.
	lookupsLeft int
}

// listEntries returns the images among the entries of an index, and in the indexes among them. It ignores other artifacts.
func (w *indexWalker) listEntries(entries []v1.Descriptor) (variants []*variant, err error) {
	for _, entry := range entries {
		switch {
		case entry.Platform != nil && entry.Platform.OS == unknownOS:
		case entry.MediaType.IsImage() && entry.Platform != nil && !w.mayBePartial:
			variants = append(variants, w.variantOf(entry, *entry.Platform))
		case w.lookupsLeft > 0 && (entry.MediaType.IsImage() || entry.MediaType.IsIndex() || entry.MediaType == ""):
			w.lookupsLeft--
			found, err := w.lookUpEntry(entry)
			if _, isMissing := errors.AsType[missingError](err); isMissing && w.firstMissing == nil {
				w.firstMissing = err
			} else if err != nil && !isMissing && !errors.Is(err, errNotAnImage) {
				return nil, err
			}
			variants = append(variants, found...)
		}
	}
	return variants, nil
}

func (w *indexWalker) lookUpEntry(entry v1.Descriptor) ([]*variant, error) {
	m, err := w.repository.readManifest(entry)
	if err != nil {
		return nil, w.repository.explainError(err)
	}
	if m.isIndex() {
		return w.listEntries(m.Manifests)
	}
	c, err := w.readContents(m)
	if err != nil {
		return nil, err
	}
	platform := c.platform()
	if entry.Platform != nil && entry.Platform.OS != "" {
		platform = *entry.Platform
	}
	if platform.OS == "" || platform.OS == unknownOS { // a signature or an attestation
		return nil, errNotAnImage
	}
	return []*variant{w.variantOf(entry, platform)}, nil
}

// variantOf returns a variant that reads its manifest when it is opened, so that those which are not used take no memory.
func (w *indexWalker) variantOf(entry v1.Descriptor, platform v1.Platform) *variant {
	return &variant{platform: platform, open: func() (*contents, error) {
		m, err := w.repository.readManifest(entry)
		if err != nil {
			return nil, w.repository.explainError(err)
		}
		return w.readContents(m)
	}}
}

// readContents reads the configuration of an image, and finds its layers.
func (w *indexWalker) readContents(m *manifest) (*contents, error) {
	switch {
	case m.SchemaVersion == 1:
		return nil, errSchema1
	case !m.Config.MediaType.IsConfig():
		return nil, errNotAnImage
	}
	c := &contents{explain: w.repository.explainError}
	for _, entry := range append([]v1.Descriptor{m.Config}, m.Layers...) {
		if strings.HasSuffix(string(entry.MediaType), "+encrypted") {
			return nil, errEncrypted
		}
		if entry.Digest == (v1.Hash{}) || entry.Size < 0 {
			return nil, c.explain(fmt.Errorf("the manifest lists a blob of %d bytes without a valid digest or size", entry.Size))
		}
		b, err := w.repository.findBlob(entry)
		if err != nil {
			return nil, c.explain(err)
		}
		c.blobs = append(c.blobs, b)
	}
	if err := readDocument(c.blobs[0], &c.config); err != nil {
		return nil, c.explain(err)
	}
	c.configDigest, c.blobs = m.Config.Digest, c.blobs[1:]
	return c, nil
}

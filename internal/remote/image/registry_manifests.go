package image

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/remote/download"
)

// This file requests manifests and indexes from a registry.

// ManifestCache keeps manifests and indexes by the hex digits of their digests, because registries count each download of
// one as a pull. The Reader verifies what it loads.
type ManifestCache interface {
	// LoadManifest returns nil if the cache has no such manifest.
	LoadManifest(hex string) []byte
	// SaveManifest may do nothing.
	SaveManifest(hex string, text []byte)
}

// requestManifest passes the answer to a request for a tag or a digest to read. A download that breaks off is repeated and
// not resumed, because the tag may have moved.
func (r *registryImage) requestManifest(method, identifier string, read func(*http.Response) error) error {
	accepted := []string{string(types.OCIImageIndex), string(types.OCIManifestSchema1), string(types.DockerManifestList), string(types.DockerManifestSchema2)}
	return r.policy.Retry(r.ctx, func() error {
		request, err := http.NewRequestWithContext(r.ctx, method, r.urlOf("manifests", identifier), nil)
		if err != nil {
			return err
		}
		request.Header.Set("Accept", strings.Join(accepted, ","))
		response, err := r.client.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return download.StatusError(response.StatusCode)
		}
		return read(response)
	})
}

// askForDigest returns the digest of the image's name, with a HEAD request. It is zero if the registry does not state it.
func (r *registryImage) askForDigest() (digest v1.Hash, err error) {
	err = r.requestManifest(http.MethodHead, r.ref.Identifier(), func(response *http.Response) error {
		digest = cmp.Or(parseDigest(r.ref.Identifier()), parseDigest(response.Header.Get("Docker-Content-Digest")))
		return nil
	})
	return digest, err
}

// parseDigest returns the zero Hash for a text that is not a valid digest, such as a tag.
func parseDigest(text string) v1.Hash {
	digest, err := v1.NewHash(text)
	if err != nil {
		return v1.Hash{}
	}
	return digest
}

func (r *registryImage) readManifest(entry v1.Descriptor) (*manifest, error) {
	if entry.Size > maxDocumentBytes {
		return nil, errDocumentTooLarge
	}
	m, _, err := r.fetchManifest(entry.Digest.String())
	return m, err
}

// fetchManifest returns the manifest or the index with a tag or a digest, and its digest.
func (r *registryImage) fetchManifest(identifier string) (_ *manifest, digest v1.Hash, err error) {
	digest = parseDigest(identifier)
	if m := r.loadCachedManifest(digest); m != nil {
		return m, digest, nil
	}
	m := new(manifest)
	var text []byte
	err = r.requestManifest(http.MethodGet, identifier, func(response *http.Response) (err error) {
		text, err = readDocumentText(blob{size: response.ContentLength, digest: digest, open: func() (io.ReadCloser, error) { return response.Body, nil }})
		if err != nil {
			return err
		}
		return json.Unmarshal(text, m)
	})
	if err != nil {
		return nil, v1.Hash{}, err
	}
	digest = cmp.Or(digest, v1.Hash{Algorithm: "sha256", Hex: fmt.Sprintf("%x", sha256.Sum256(text))})
	if r.cache != nil {
		r.cache.SaveManifest(digest.Hex, text)
	}
	return m, digest, nil
}

// loadCachedManifest returns nil unless the cache has an intact manifest with a digest, which may be zero.
func (r *registryImage) loadCachedManifest(digest v1.Hash) *manifest {
	if r.cache == nil || digest == (v1.Hash{}) {
		return nil
	}
	m, text := new(manifest), io.NopCloser(bytes.NewReader(r.cache.LoadManifest(digest.Hex)))
	if readDocument(blob{size: -1, digest: digest, open: func() (io.ReadCloser, error) { return text, nil }}, m) != nil {
		return nil
	}
	return m
}

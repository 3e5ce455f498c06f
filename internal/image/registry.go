package image

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// maxIndexLookups limits the requests for the entries of an index that state no platform, such as nested indexes.
const maxIndexLookups = 32

const localImageHint = "For an image that was built on this machine, write " + daemonPrefix + "NAME:TAG"

// registryImage is a name in a registry.
type registryImage struct {
	ref      name.Reference
	loggedIn bool
	lookups  int
}

// listRegistryVariants resolves a name. The variants are fetched by their digests, so a tag that moves does not affect them.
func listRegistryVariants(ctx context.Context, ref name.Reference, stallTimeout time.Duration) ([]*variant, error) {
	r := &registryImage{ref: ref}
	login, err := authn.Resolve(ctx, authn.DefaultKeychain, ref.Context())
	if err != nil {
		// The error may quote the file, or the output of a credential helper.
		return nil, fmt.Errorf("cannot read Docker's stored credentials; check Docker's config.json and the credential helper that it names, or run %s", r.loginCommand())
	}
	r.loggedIn = login != authn.Anonymous
	found, err := remote.Get(ref, remote.WithContext(ctx), remote.WithAuth(login), remote.WithUserAgent("selfware"),
		remote.WithTransport(guardedTransport{remote.DefaultTransport, stallTimeout}))
	if err != nil {
		return nil, r.explainLookupError(err)
	}
	if !found.MediaType.IsIndex() {
		c, err := r.readContents(found.Image())
		if err != nil {
			return nil, err
		}
		return []*variant{variantOf(c)}, nil
	}
	return r.listIndex(found.ImageIndex())
}

// listIndex returns the images of an index, and of the indexes in it. It ignores entries of other types. err is the error
// from opening the index.
func (r *registryImage) listIndex(index v1.ImageIndex, err error) (variants []*variant, _ error) {
	if err != nil {
		return nil, r.explainError(err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, r.explainError(err)
	}
	for _, entry := range manifest.Manifests {
		open := func() (*contents, error) { return r.readContents(index.Image(entry.Digest)) }
		switch {
		case entry.MediaType.IsImage() && entry.Platform != nil:
			variants = append(variants, &variant{platform: *entry.Platform, open: open})
		case r.lookups >= maxIndexLookups:
		case entry.MediaType.IsIndex():
			r.lookups++
			nested, err := r.listIndex(index.ImageIndex(entry.Digest))
			if err != nil {
				return nil, err
			}
			variants = append(variants, nested...)
		case entry.MediaType.IsImage():
			r.lookups++
			c, err := open()
			if err == nil {
				variants = append(variants, variantOf(c))
			} else if !errors.Is(err, errNotAnImage) {
				return nil, err
			}
		}
	}
	return variants, nil
}

var errNotAnImage = errors.New("it is not a container image, but another kind of artifact; check the name and the tag")

// readContents fetches the configuration of an image. err is the error from opening the image.
func (r *registryImage) readContents(img v1.Image, err error) (*contents, error) {
	if err != nil {
		return nil, r.explainError(err)
	}
	manifest, err := img.Manifest()
	switch {
	case err != nil:
		return nil, r.explainError(err)
	case !manifest.Config.MediaType.IsConfig():
		return nil, errNotAnImage
	case manifest.Config.Size < 0 || manifest.Config.Size > maxConfigBytes:
		return nil, fmt.Errorf("the configuration of the image has %d bytes, and the limit is %d", manifest.Config.Size, maxConfigBytes)
	}
	c := &contents{explain: r.explainError}
	c.config, err = img.ConfigFile()
	if err != nil {
		return nil, r.explainError(err)
	}
	for _, entry := range manifest.Layers {
		l, err := img.LayerByDigest(entry.Digest)
		if err != nil {
			return nil, r.explainError(err)
		}
		c.blobs = append(c.blobs, blob{entry.Size, l.Compressed})
	}
	return c, nil
}

func (r *registryImage) loginCommand() string {
	if host := r.ref.Context().RegistryStr(); host != name.DefaultRegistry {
		return "`docker login " + host + "`"
	}
	return "`docker login`"
}

// explainLookupError is explainError for the first request, which may fail because the image is in no registry.
func (r *registryImage) explainLookupError(err error) error {
	answer, answered := errors.AsType[*transport.Error](err)
	repository := r.ref.Context()
	if answered && answer.StatusCode == http.StatusNotFound {
		return fmt.Errorf("the registry %s has no image %q with the tag or digest %q; correct the name, or push the image first. %s",
			repository.RegistryStr(), repository.RepositoryStr(), r.ref.Identifier(), localImageHint)
	}
	// A local image usually has a name without a registry. The default registry answers an unknown name with 401.
	unreachable := !answered && !isSelfExplanatory(err) && !errors.Is(err, remote.ErrSchema1)
	unknownName := answered && answer.StatusCode == http.StatusUnauthorized
	if repository.RegistryStr() == name.DefaultRegistry && (unreachable || unknownName) {
		return fmt.Errorf("%w. %s", r.explainError(err), localImageHint)
	}
	return r.explainError(err)
}

// explainError describes a failed request. It leaves out URLs and the text of answers, because both may contain tokens.
func (r *registryImage) explainError(err error) error {
	host := r.ref.Context().RegistryStr()
	if answer, answered := errors.AsType[*transport.Error](err); answered {
		return r.explainStatus(answer.StatusCode)
	}
	if refusal, refused := errors.AsType[*transportError](err); refused {
		return fmt.Errorf("the registry %s %s", host, refusal.text)
	}
	switch {
	case isSelfExplanatory(err):
		return err
	case errors.Is(err, remote.ErrSchema1):
		return errors.New("the image has the obsolete format \"schema 1\"; use a newer tag, or push it again with a current Docker")
	}
	for range 4 { // a request for a token fails within the request that needs it
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err
		}
	}
	text, _, _ := strings.Cut(err.Error(), "\n")
	if strings.Contains(text, "://") || strings.Contains(text, "malformed") || strings.Contains(text, "Location header") {
		text = "its answer is invalid"
	}
	return fmt.Errorf("cannot read from the registry %s: %.300q; check the name and the network, and try again", host, text)
}

func (r *registryImage) explainStatus(status int) error {
	host := r.ref.Context().RegistryStr()
	denied := status == http.StatusUnauthorized || status == http.StatusForbidden
	switch {
	case denied && r.loggedIn:
		return fmt.Errorf("the registry %s refuses the stored login for this image, or has no such image; check the name, and run %s", host, r.loginCommand())
	case denied:
		return fmt.Errorf("the registry %s needs a login for this image, or has no such image; check the name, and run %s", host, r.loginCommand())
	case status == http.StatusTooManyRequests:
		return fmt.Errorf("the registry %s limits the number of downloads; try again later, or run %s for a higher limit", host, r.loginCommand())
	case status == http.StatusNotFound:
		return fmt.Errorf("the registry %s lacks a part of the image; push the image again", host)
	}
	return fmt.Errorf("the registry %s answers %d %s; try again later", host, status, http.StatusText(status))
}

// isSelfExplanatory reports whether an error has the same meaning for every source of an image.
func isSelfExplanatory(err error) bool {
	_, isLocal := errors.AsType[*spoolError](err)
	_, isLimit := errors.AsType[limitError](err)
	return isLocal || isLimit || errors.Is(err, context.Canceled)
}

package image

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/selfware/selfware/internal/remote/download"
)

// maxRegistryLookups limits the requests for the entries of an index that state no platform, such as nested indexes.
const maxRegistryLookups = 32

// registryImage is a name in a registry. It implements repository.
type registryImage struct {
	ctx         context.Context
	ref         name.Reference
	policy      download.Policy
	cache       ManifestCache       // may be nil
	storedLogin authn.Authenticator // Docker's; nil before the first request
	loggedIn    bool
	connections *connectionPool
	client      *http.Client
	scheme      string
	// usesLoginFromEnv is true once the login in loginVariable has been tried.
	usesLoginFromEnv bool
}

// resolvedName is what a name in a registry refers to. Registries such as Docker Hub limit the GETs of manifests, but not the
// HEADs. So the manifest or the index is fetched only when its content is needed.
type resolvedName struct {
	repository *registryImage
	// digest is the digest of top. top is nil until it has been fetched.
	digest v1.Hash
	top    *manifest
	err    error
}

// resolveInRegistry asks the registry about a name, once.
func (r *Reader) resolveInRegistry(ctx context.Context, text string, ref name.Reference) *resolvedName {
	n := r.resolved[text]
	if n == nil {
		r.progress("the image " + Name(text))
		n = &resolvedName{repository: &registryImage{ctx: ctx, ref: ref, policy: r.policy, cache: r.Manifests}}
		n.err = n.repository.tryEachLogin(n.lookUpDigest)
		r.resolved[text] = n
	}
	return n
}

// resolveIfInRegistry is like resolveInRegistry, but returns nil for other images and after an error.
func (r *Reader) resolveIfInRegistry(ctx context.Context, text, dir string) *resolvedName {
	ref, err := r.resolveReference(text, dir)
	if err != nil || ref.registry == nil {
		return nil
	}
	if n := r.resolveInRegistry(ctx, text, ref.registry); n.err == nil {
		return n
	}
	return nil
}

// RegistryVersion returns the digest of the manifest or the index from which Read takes an image in a registry. It downloads
// nothing if the registry states that digest. It returns "" for other images, and after an error, which Read then reports.
func (r *Reader) RegistryVersion(ctx context.Context, text, dir string) string {
	if n := r.resolveIfInRegistry(ctx, text, dir); n != nil {
		return n.digest.String()
	}
	return ""
}

// FetchRegistryVersions fetches the manifest or the index of an image in a registry, and returns the versions under which
// a tree may have stored that image: its RegistryVersion, and the digest of its parts, which version 0.9 has stored.
func (r *Reader) FetchRegistryVersions(ctx context.Context, text, dir string) []string {
	n := r.resolveIfInRegistry(ctx, text, dir)
	if n == nil || n.loadTop() != nil {
		return nil
	}
	parts := []v1.Hash{n.top.Config.Digest} // the configuration lists the layers
	for _, entry := range n.top.Manifests {
		parts = append(parts, entry.Digest)
	}
	return []string{n.digest.String(), fmt.Sprintf("sha256:%x", sha256.Sum256(fmt.Append(nil, parts)))}
}

// lookUpDigest sets n.digest. It fetches n.top only if the registry does not state the digest in its answer to HEAD.
func (n *resolvedName) lookUpDigest() (err error) {
	n.digest, err = n.repository.askForDigest()
	status, isRefused := errors.AsType[download.StatusError](err)
	if isRefused && status != http.StatusTooManyRequests || err == nil && n.digest == (v1.Hash{}) {
		return n.fetchTopByName()
	}
	return err
}

func (n *resolvedName) fetchTopByName() (err error) {
	n.top, n.digest, err = n.repository.fetchManifest(n.repository.ref.Identifier())
	return err
}

// fetchTopByDigest fetches what the tag referred to at lookUpDigest. If the registry has no such manifest, its digest was
// wrong or has been deleted, and the tag decides.
func (n *resolvedName) fetchTopByDigest() (err error) {
	n.top, _, err = n.repository.fetchManifest(n.digest.String())
	_, isOther := errors.AsType[checksumError](err)
	if _, isTag := n.repository.ref.(name.Tag); isTag && (isOther || statusOf(err) == http.StatusNotFound) {
		return n.fetchTopByName()
	}
	return err
}

// loadTop sets n.top, or returns a message for the user.
func (n *resolvedName) loadTop() error {
	if n.err == nil && n.top == nil {
		n.err = n.repository.tryEachLogin(n.fetchTopByDigest)
	}
	return n.err
}

// listVariants returns the images of the name. They are fetched by their digests, so a tag that moves does not affect them.
func (n *resolvedName) listVariants() ([]*variant, error) {
	if err := n.loadTop(); err != nil {
		return nil, err
	}
	top, walker := n.top, &indexWalker{repository: n.repository, lookupsLeft: maxRegistryLookups}
	if top.isIndex() {
		return walker.listEntries(top.Manifests)
	}
	c, err := walker.readContents(top)
	if err != nil {
		return nil, err
	}
	return []*variant{{platform: c.platform(), open: func() (*contents, error) { return c, nil }}}, nil
}

// tryEachLogin calls request with the login that has worked before, or at first with Docker's stored login, if there is one.
// If the registry refuses, it tries the login in loginVariable. Its errors are messages for the user.
func (r *registryImage) tryEachLogin(request func() error) (err error) {
	if r.storedLogin == nil {
		if r.storedLogin, err = authn.Resolve(r.ctx, authn.DefaultKeychain, r.ref.Context()); err != nil {
			// The error may quote the file, or the output of a credential helper.
			return fmt.Errorf("cannot read Docker's stored credentials; check Docker's config.json and the credential helper that it names, or run %s", r.loginCommand())
		}
		err = r.connect(r.storedLogin)
	}
	if err == nil {
		err = request()
	}
	if mayNeedOtherLogin(err) && !r.usesLoginFromEnv {
		fromEnv, invalid := readLoginFromEnv(r.ref.Context().Registry)
		if invalid != nil {
			return fmt.Errorf("%w. %w", r.explainLookupError(err), invalid)
		}
		r.usesLoginFromEnv = fromEnv != nil
		if fromEnv != nil && !hasSamePassword(r.storedLogin, fromEnv) {
			if err = r.connect(authn.FromConfig(*fromEnv)); err == nil {
				err = request()
			}
		}
	}
	if err != nil {
		return r.explainLookupError(err)
	}
	return nil
}

// connect sets r.client.
func (r *registryImage) connect(login authn.Authenticator) error {
	host := r.ref.Context().RegistryStr()
	r.loggedIn, r.connections = login != authn.Anonymous, &connectionPool{registry: host, certificateDirs: listCertificateDirs()}
	base := transport.NewUserAgent(registryTransport{
		next: r.policy.Guard(r.connections), hostname: hostnameOf(host), loggedIn: r.loggedIn, lookUpHost: net.DefaultResolver.LookupNetIP,
	}, "selfware")
	r.client = new(http.Client)
	return r.policy.Retry(r.ctx, func() (err error) {
		r.client.Transport, r.scheme, err = logIn(r.ctx, r.ref.Context(), login, base)
		return err
	})
}

func (r *registryImage) urlOf(kind, identifier string) string {
	repository := r.ref.Context()
	address := url.URL{Scheme: r.scheme, Host: repository.RegistryStr(), Path: "/v2/" + repository.RepositoryStr() + "/" + kind + "/" + identifier}
	return address.String()
}

func (r *registryImage) findBlob(entry v1.Descriptor) (blob, error) {
	return blob{size: entry.Size, digest: entry.Digest, open: func() (io.ReadCloser, error) { return r.openBlob(entry) }}, nil
}

// openBlob begins a download. A layer that the registry may not distribute has URLs of other servers.
func (r *registryImage) openBlob(entry v1.Descriptor) (io.ReadCloser, error) {
	if entry.Data != nil {
		return io.NopCloser(bytes.NewReader(entry.Data)), nil
	}
	body, err := r.policy.Open(r.ctx, r.client, r.urlOf("blobs", entry.Digest.String()), entry.Size)
	for _, address := range entry.URLs[:min(len(entry.URLs), maxRegistryLookups)] {
		if err != nil && (strings.HasPrefix(address, "https://") || r.scheme == "http") {
			body, err = r.policy.Open(r.ctx, r.client, address, entry.Size)
		}
	}
	if err != nil {
		return nil, err
	}
	return body, nil
}

package image

import (
	"bytes"
	"context"
	"crypto/sha256"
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
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/base/download"
)

// maxRegistryLookups limits the requests for the entries of an index that state no platform, such as nested indexes.
const maxRegistryLookups = 32

// registryImage is a name in a registry. It implements repository.
type registryImage struct {
	ctx         context.Context
	ref         name.Reference
	policy      download.Policy
	loggedIn    bool
	connections *connectionPool
	client      *http.Client
	scheme      string
	// usesLoginFromEnv is true once the login in loginVariable has been tried.
	usesLoginFromEnv bool
}

// resolvedName is the manifest or the index that a name in a registry refers to.
type resolvedName struct {
	repository *registryImage
	top        *manifest
	err        error
}

// resolveInRegistry asks the registry about a name, once.
func (r *Reader) resolveInRegistry(ctx context.Context, text string, ref name.Reference) resolvedName {
	resolved, isKnown := r.resolved[text]
	if !isKnown {
		r.progress("the image " + Name(text))
		resolved.repository = &registryImage{ctx: ctx, ref: ref, policy: r.policy}
		resolved.top, resolved.err = resolved.repository.resolveNameWithEachLogin()
		r.resolved[text] = resolved
	}
	return resolved
}

// RegistryVersion returns a digest of the manifest or the index from which Read takes an image in a registry, and downloads
// nothing else. It returns "" for other images, and after an error, which Read then reports.
func (r *Reader) RegistryVersion(ctx context.Context, text, dir string) string {
	ref, err := r.resolveReference(text, dir)
	if err != nil || ref.registry == nil {
		return ""
	}
	resolved := r.resolveInRegistry(ctx, text, ref.registry)
	if resolved.err != nil {
		return ""
	}
	digests := []v1.Hash{resolved.top.Config.Digest} // the configuration lists the layers
	for _, entry := range resolved.top.Manifests {
		digests = append(digests, entry.Digest)
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256(fmt.Append(nil, digests)))
}

// listVariants returns the images of the name. They are fetched by their digests, so a tag that moves does not affect them.
func (n resolvedName) listVariants() ([]*variant, error) {
	if n.err != nil {
		return nil, n.err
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

// resolveNameWithEachLogin calls resolveName with Docker's stored login, if there is one. If the registry refuses, it tries
// the login in loginVariable. Its errors are messages for the user.
func (r *registryImage) resolveNameWithEachLogin() (*manifest, error) {
	stored, err := authn.Resolve(r.ctx, authn.DefaultKeychain, r.ref.Context())
	if err != nil {
		// The error may quote the file, or the output of a credential helper.
		return nil, fmt.Errorf("cannot read Docker's stored credentials; check Docker's config.json and the credential helper that it names, or run %s", r.loginCommand())
	}
	top, err := r.resolveName(stored)
	if mayNeedOtherLogin(err) {
		fromEnv, invalid := readLoginFromEnv(r.ref.Context().Registry)
		if invalid != nil {
			return nil, fmt.Errorf("%w. %w", r.explainLookupError(err), invalid)
		}
		r.usesLoginFromEnv = fromEnv != nil
		if fromEnv != nil && !hasSamePassword(stored, fromEnv) {
			top, err = r.resolveName(authn.FromConfig(*fromEnv))
		}
	}
	if err != nil {
		return nil, r.explainLookupError(err)
	}
	return top, nil
}

// resolveName sets r.client, and returns the manifest or the index that the name of the image refers to.
func (r *registryImage) resolveName(login authn.Authenticator) (*manifest, error) {
	host := r.ref.Context().RegistryStr()
	r.loggedIn, r.connections = login != authn.Anonymous, &connectionPool{registry: host, certificateDirs: listCertificateDirs()}
	base := transport.NewUserAgent(registryTransport{
		next: r.policy.Guard(r.connections), hostname: hostnameOf(host), loggedIn: r.loggedIn, lookUpHost: net.DefaultResolver.LookupNetIP,
	}, "selfware")
	r.client = new(http.Client)
	err := r.policy.Retry(r.ctx, func() (err error) {
		r.client.Transport, r.scheme, err = logIn(r.ctx, r.ref.Context(), login, base)
		return err
	})
	if err != nil {
		return nil, err
	}
	return r.fetchManifest(r.ref.Identifier())
}

func (r *registryImage) urlOf(kind, identifier string) string {
	repository := r.ref.Context()
	address := url.URL{Scheme: r.scheme, Host: repository.RegistryStr(), Path: "/v2/" + repository.RepositoryStr() + "/" + kind + "/" + identifier}
	return address.String()
}

func (r *registryImage) readManifest(entry v1.Descriptor) (*manifest, error) {
	if entry.Size > maxDocumentBytes {
		return nil, errDocumentTooLarge
	}
	return r.fetchManifest(entry.Digest.String())
}

// fetchManifest returns the manifest or the index with a tag or a digest. A download that breaks off is repeated and not
// resumed, because the tag may have moved.
func (r *registryImage) fetchManifest(identifier string) (*manifest, error) {
	digest, _ := v1.NewHash(identifier) // zero for a tag
	accepted := []string{string(types.OCIImageIndex), string(types.OCIManifestSchema1), string(types.DockerManifestList), string(types.DockerManifestSchema2)}
	m := new(manifest)
	err := r.policy.Retry(r.ctx, func() error {
		request, err := http.NewRequestWithContext(r.ctx, http.MethodGet, r.urlOf("manifests", identifier), nil)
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
		return readDocument(blob{size: response.ContentLength, digest: digest, open: func() (io.ReadCloser, error) { return response.Body, nil }}, m)
	})
	return m, err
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

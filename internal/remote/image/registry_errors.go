package image

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/download"
)

const (
	localImageHint     = "For an image that was built on this machine, write " + daemonPrefix + "NAME:TAG"
	pullWithDockerHint = "or run `docker pull` and write " + daemonPrefix + "NAME:TAG"
)

func (r *registryImage) loginCommand() string {
	if host := r.ref.Context().RegistryStr(); host != name.DefaultRegistry {
		return "`docker login " + host + "`"
	}
	return "`docker login`"
}

// statusOf returns the status with which the registry or its token service has answered, or 0.
func statusOf(err error) int {
	if answer, answered := errors.AsType[*transport.Error](err); answered {
		return answer.StatusCode
	}
	status, _ := errors.AsType[download.StatusError](err)
	return int(status)
}

// explainLookupError is explainError for the first request, which may fail because the image is in no registry.
func (r *registryImage) explainLookupError(err error) error {
	_, isTLS := errors.AsType[*download.TLSError](err)
	status, repository := statusOf(err), r.ref.Context()
	switch {
	case isTLS, isSelfExplanatory(err):
	case status == http.StatusNotFound:
		return fmt.Errorf("the registry %s has no image %q with the tag or digest %q; correct the name, or push the image first. %s",
			repository.RegistryStr(), repository.RepositoryStr(), r.ref.Identifier(), localImageHint)
	case repository.RegistryStr() == name.DefaultRegistry && (status == 0 || status == http.StatusUnauthorized):
		// A local image usually has a name without a registry. The default registry answers an unknown name with 401.
		return fmt.Errorf("%w. %s", r.explainError(err), localImageHint)
	}
	return r.explainError(err)
}

// explainError describes a failed request. It leaves out URLs and the text of answers, because both may contain tokens.
func (r *registryImage) explainError(err error) error {
	host := r.ref.Context().RegistryStr()
	// This comes first, because err may also have the answer to a second try without TLS.
	if failure, isTLS := errors.AsType[*download.TLSError](err); isTLS {
		return explainTLSError(failure, r.connections.firstUnusableFile())
	}
	if refusal, refused := errors.AsType[*refusalError](err); refused {
		return fmt.Errorf("the registry %s %s", host, refusal.text)
	}
	if status := statusOf(err); status != 0 {
		return r.explainStatus(status)
	}
	if stall, stalled := errors.AsType[download.StallError](err); stalled {
		return fmt.Errorf("the registry %s has sent nothing for %s; check the network, and try again", host, textutil.Duration(time.Duration(stall)))
	}
	if isSelfExplanatory(err) {
		return err
	}
	for range 4 { // a request for a token fails within the request that needs it
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err
		}
	}
	return explainRegistryLibraryError(host, err)
}

// explainRegistryLibraryError explains an error for which go-containerregistry or net/http has only a text.
func explainRegistryLibraryError(host string, err error) error {
	text, _, _ := strings.Cut(err.Error(), "\n")
	if strings.Contains(text, "private or link-local") {
		return fmt.Errorf("the token service of the registry %s redirects to a private address; configure it with host names, %s", host, pullWithDockerHint)
	}
	if strings.Contains(text, "://") || strings.Contains(text, "malformed") || strings.Contains(text, "Location header") {
		text = "its answer is invalid"
	}
	return fmt.Errorf("cannot read from the registry %s: %.300q; check the name and the network, and try again", host, text)
}

func (r *registryImage) explainStatus(status int) error {
	host := r.ref.Context().RegistryStr()
	denied := status == http.StatusUnauthorized || status == http.StatusForbidden
	switch {
	case denied && r.usesLoginFromEnv:
		return fmt.Errorf("the registry %s refuses the login in %s for this image, or has no such image; check the name and that variable", host, loginVariable)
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
	_, isUnsupported := errors.AsType[formatError](err)
	return isLocal || isLimit || isUnsupported || errors.Is(err, context.Canceled)
}

package image

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// An image that was built on this machine has a name without a registry. The default registry answers
// such a name with 401, if it can be reached at all.
func TestFailedLookupSuggestsTheLocalImage(t *testing.T) {
	denied, unreachable := &transport.Error{StatusCode: http.StatusUnauthorized}, errors.New("no route to host")
	for _, c := range []struct {
		image    string
		failure  error
		wantHint bool
	}{
		{"api:dev", denied, true},
		{"api:dev", unreachable, true},
		{"api:dev", &transport.Error{StatusCode: http.StatusNotFound}, true},
		{"example.com/api:dev", &transport.Error{StatusCode: http.StatusNotFound}, true},
		{"example.com/api:dev", denied, false},
		{"api:dev", &transport.Error{StatusCode: http.StatusTooManyRequests}, false},
		{"api:dev", context.Canceled, false},
	} {
		ref, err := name.ParseReference(c.image)
		check(t, err)
		got := (&registryImage{ref: ref}).explainLookupError(c.failure)
		if strings.Contains(got.Error(), daemonPrefix) != c.wantHint {
			t.Errorf("%s fails with %q; want a hint: %t", c.image, got, c.wantHint)
		}
	}
}

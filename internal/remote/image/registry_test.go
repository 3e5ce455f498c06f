package image

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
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

// The token service and the storage are at a second address. The download breaks off, and by then the token and the
// link to the storage have expired.
func TestDownloadFromASecondAddressIsResumed(t *testing.T) {
	registry, l := newTestRegistry(t), newLayer(t, "a=1")
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, l))
	writeFile(t, os.Getenv("DOCKER_CONFIG"), "config.json", fmt.Appendf(nil, `{"auths": {%q: {"username": "me", "password": "secret"}}}`, registry.host))
	content, err := l.Compressed()
	check(t, err)
	packed, err := io.ReadAll(content)
	check(t, err)
	var generation atomic.Int32
	valid := func() string { return fmt.Sprint("token-", generation.Load()) }
	second := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		_, password, _ := req.BasicAuth()
		switch {
		case req.URL.Path == "/token" && password == "secret" && req.FormValue("scope") == "repository:app:pull":
			fmt.Fprintf(w, `{"token": %q}`, valid())
		case req.URL.Path != "/"+valid() || req.Header.Get("Authorization") != "":
			w.WriteHeader(http.StatusForbidden)
		case req.Header.Get("Range") == "bytes=20-":
			http.ServeContent(w, req, "", time.Time{}, bytes.NewReader(packed))
		default:
			generation.Add(1)
			_, _ = w.Write(packed[:20])
		}
	}))
	check(t, second.Listener.Close())
	second.Listener, err = net.Listen("tcp", "127.0.0.2:0")
	check(t, err)
	second.Start()
	defer second.Close()
	registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		switch {
		case req.Header.Get("Authorization") != "Bearer "+valid():
			w.Header().Set("WWW-Authenticate", `Bearer realm="`+second.URL+`/token",service="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case strings.HasSuffix(req.URL.Path, digestOf(t, packed).Hex):
			http.Redirect(w, req, second.URL+"/"+valid(), http.StatusTemporaryRedirect)
		default:
			return false
		}
		return true
	})
	expectImage(t, text, "", "amd64", "a=1")
	if generation.Load() != 1 {
		t.Errorf("the download has begun %d times", generation.Load())
	}
}

func TestStatedSizesAreRefusedBeforeTheDownload(t *testing.T) {
	registry, img := newTestRegistry(t), newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1"), newLayer(t, "b=2"))
	text := registry.push(t, "app:1", img)
	for want, enlarge := range map[string]func(*v1.Manifest){
		"its layers have more than 16": func(m *v1.Manifest) { m.Layers[0].Size, m.Layers[1].Size = 9<<30, 9<<30 },
		"has more than 8.0 MiB":        func(m *v1.Manifest) { m.Config.Size = 1 << 30 },
		"or 100000 values":             func(m *v1.Manifest) { m.Config.URLs = make([]string, maxDocumentValues) },
	} {
		m, err := img.Manifest()
		check(t, err)
		enlarge(m)
		registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
			return strings.Contains(req.URL.Path, "/manifests/") && json.NewEncoder(w).Encode(m) == nil
		})
		expectImage(t, text, "", "amd64", want)
	}
}

func TestTagThatMovesAfterItsLookupIsNotFollowed(t *testing.T) {
	registry, r := newTestRegistry(t), newTestReader(t)
	first := newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1"))
	text := registry.push(t, "app:1", first)
	version := r.RegistryVersion(t.Context(), text, "")
	registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=2")))
	read, err := r.Read(t.Context(), text, "", "amd64")
	check(t, err)
	digest, err := first.Digest()
	check(t, err)
	if got := describeRoot(t, r, read); got != "a=1" || version != digest.String() {
		t.Errorf("the version %s has the files %q, want %s with a=1", version, got, digest)
	}
}

// A proxy may state the digest of another form of the manifest.
func TestWrongDigestInHEADIsCorrected(t *testing.T) {
	registry, img := newTestRegistry(t), newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1"))
	text, wrong := registry.push(t, "app:1", img), digestOf(t, nil).String()
	digest, err := img.Digest()
	check(t, err)
	for _, answer := range []int{http.StatusNotFound, http.StatusOK} {
		registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
			switch {
			case req.Method == http.MethodHead:
				w.Header().Set("Docker-Content-Digest", wrong)
			case strings.HasSuffix(req.URL.Path, wrong):
				http.Error(w, "{}", answer)
			default:
				return false
			}
			return true
		})
		r := newTestReader(t)
		_, err := r.Read(t.Context(), text, "", "amd64")
		if version := r.RegistryVersion(t.Context(), text, ""); err != nil || version != digest.String() {
			t.Errorf("with the answer %d, the version is %s, want %s (%v)", answer, version, digest, err)
		}
		_, err = r.Read(t.Context(), registry.host+"/app@"+wrong, "", "amd64")
		if err == nil {
			t.Errorf("with the answer %d, a name with a digest gets another image", answer)
		}
	}
}

// The limit of pulls does not apply to HEAD, so only the GET shows that a login is needed.
func TestLoginFromEnvIsTriedAtTheLimitOfPulls(t *testing.T) {
	registry := newTestRegistry(t)
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")))
	registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		_, password, _ := req.BasicAuth()
		switch {
		case req.URL.Path == "/v2/":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case req.Method == http.MethodGet && password != "secret":
			w.WriteHeader(http.StatusTooManyRequests)
		default:
			return false
		}
		return true
	})
	expectImage(t, text, "", "amd64", "limits the number of downloads")
	t.Setenv(loginVariable, fmt.Sprintf(`{"auths": {%q: {"username": "me", "password": "secret"}}}`, registry.host))
	expectImage(t, text, "", "amd64", "a=1")
}

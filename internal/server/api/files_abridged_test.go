package api_test

import (
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/test/poll"
)

// applyAndListBases applies shippedShop, and returns the base of each manifest that was sent. If hideBase is set, the
// leader is asked for a base that it does not have.
func (w *filesWorld) applyAndListBases(t *testing.T, hideBase bool) []string {
	var mu sync.Mutex
	var bases []string
	node := must(url.Parse(w.nodes[len(w.nodes)-1].web.URL))(t)
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(node)
		if !strings.HasSuffix(r.In.URL.Path, "/manifest") {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		bases = append(bases, r.In.URL.Query().Get("base"))
		if hideBase && r.In.URL.Query().Has("base") {
			r.Out.URL.RawQuery = "base=sha256:" + strings.Repeat("a", 64)
		}
	}})
	defer proxy.Close()
	cl := must(client.New(client.Config{API: proxy.URL, Timeout: poll.Deadline}))(t)
	defer cl.Close()
	if _, _, err := upload.Apply(t.Context(), cl, w.file(shippedShop), upload.Options{}); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	return bases
}

func TestAnUpdateAbridgesItsManifestIfItCan(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	w.write("build/data", blocksOfNoise(2))
	if bases := w.applyAndListBases(t, false); !slices.Equal(bases, []string{""}) {
		t.Errorf("the first apply used the bases %q", bases)
	}
	first := w.digest()
	w.write("build/api", []byte("second"))
	if bases := w.applyAndListBases(t, false); !slices.Equal(bases, []string{first}) {
		t.Errorf("an update used the bases %q", bases)
	}
	second := w.digest()
	w.write("build/api", []byte("third"))
	if bases := w.applyAndListBases(t, true); !slices.Equal(bases, []string{second, ""}) || w.digest() == second {
		t.Errorf("an update whose base is gone used the bases %q", bases)
	}
}

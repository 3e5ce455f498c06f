package imagetest

import (
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/test/need"
)

func TestRegistryServesAnIndexOnlyWithThePassword(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	zstdLayer := loadCachedLayer(t, []File{{Path: "/a", Data: "text"}}, true)
	registry := Serve(t, map[string]Image{"shop/tiny:1": Tiny(t, Options{}).withLayer(zstdLayer).InIndex()})
	tag, err := name.NewTag(registry.Host + "/shop/tiny:1")
	check(t, err)
	if _, err := remote.Get(tag); err == nil || !strings.Contains(err.Error(), "UNAUTHORIZED") {
		t.Errorf("without a password: got the error %v", err)
	}
	t.Setenv("DOCKER_CONFIG", registry.DockerConfig)
	for arch, want := range map[string]types.MediaType{runtime.GOARCH: types.OCILayerZStd, OtherArch(): types.DockerLayer} {
		image, err := remote.Image(tag, remote.WithAuthFromKeychain(authn.DefaultKeychain), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}))
		check(t, err)
		manifest, err := image.Manifest()
		check(t, err)
		if got := manifest.Layers[len(manifest.Layers)-1].MediaType; got != want {
			t.Errorf("the last layer for %s has the type %s, want %s", arch, got, want)
		}
	}
}

func TestDebianImagesHaveTheirLibraries(t *testing.T) {
	need.TestAll(t)
	for script, build := range map[string]func(testing.TB) Image{
		"nginx -v; curl --version; test ! -e /etc/nginx/conf.d/deleted.conf; test ! -e /docker-entrypoint.d/deleted.sh": Nginx,
		"redis-server --version; setpriv --reuid redis --regid redis --clear-groups redis-cli --version":                Redis,
		"for program in postgres psql initdb; do /usr/lib/postgresql/*/bin/$program --version; done":                    Postgres,
		"python -c 'import gunicorn.app.wsgiapp, psycopg2, redis, sqlite3, ssl'":                                        Python,
	} {
		t.Run(script[:5], func(t *testing.T) {
			if out, err := commandIn(t, build(t).Folder(t), 0, "set -e; "+script).CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}

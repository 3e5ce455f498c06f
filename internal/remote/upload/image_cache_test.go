package upload

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/tree"
)

// pullWorld deploys the child shop/web with `pull_policy: always`, from a registry that counts pulls as Docker Hub does.
type pullWorld struct {
	t       *testing.T
	tag     name.Tag
	options Options
	cluster fileapi.TreeFiles
	stored  map[string]*imageView
	// pulls counts the GETs of manifests, and blobs those of configurations and layers.
	pulls, blobs atomic.Int32
	// headStatus, if it is set, is the answer to each HEAD, which then has no digest.
	headStatus atomic.Int32
}

func newPullWorld(t *testing.T) *pullWorld {
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	w := &pullWorld{t: t, options: Options{Progress: func(string) {}, Warn: func(_, _ string) {}}, stored: make(map[string]*imageView)}
	w.cluster.Architectures = map[string]string{"n1": "amd64", "n2": "arm64"}
	handler := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodHead && w.headStatus.Load() != 0:
			answer.WriteHeader(int(w.headStatus.Load()))
			return
		case r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/manifests/"):
			w.pulls.Add(1)
		case r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/blobs/"):
			w.blobs.Add(1)
		}
		handler.ServeHTTP(answer, r)
	}))
	t.Cleanup(server.Close)
	var err error
	w.tag, err = name.NewTag(server.Listener.Addr().String() + "/web:main")
	w.check(err)
	return w
}

func (w *pullWorld) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// push moves the tag to an index with an image for each architecture. It returns the digests of these images.
func (w *pullWorld) push(version string, architectures ...string) (digests []v1.Hash) {
	var index v1.ImageIndex = empty.Index
	for _, arch := range architectures {
		img, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: arch, Config: v1.Config{Cmd: []string{"/app", version, arch}}})
		w.check(err)
		digest, err := img.Digest()
		w.check(err)
		digests = append(digests, digest)
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Platform: &v1.Platform{OS: "linux", Architecture: arch}})
	}
	w.check(remote.Push(w.tag, index))
	return digests
}

// deploy resolves the image, makes it the current revision, and checks its version and the number of pulls.
func (w *pullWorld) deploy(wantVersion string, wantPulls int32) {
	w.t.Helper()
	w.pulls.Store(0)
	w.blobs.Store(0)
	c := &tree.Container{Image: w.tag.String()}
	file := &treeFile{cluster: w.cluster, storedImages: w.stored, imageViews: make(map[string]*imageView)}
	d := newDeploy(nil, w.options)
	defer d.Close()
	views, err := d.readImage(w.t.Context(), file, imageUse{path: "shop/web", child: &tree.ChildSpec{Program: &tree.Program{Container: c}}})
	w.check(err)
	w.cluster.Current = nil
	for i, f := range c.Folders {
		w.stored[f.Digest] = views[i]
		w.cluster.Current = append(w.cluster.Current, fileapi.CurrentFiles{Path: "shop/web", Arch: f.Arch, Digest: f.Digest, Image: c.Image, ImageInfo: c.Info, Present: true})
		if got := views[i].config.Cmd; !slices.Equal(got, []string{"/app", wantVersion, f.Arch}) {
			w.t.Errorf("%s gets the image %v, want the version %s", f.Arch, got, wantVersion)
		}
	}
	if got := w.pulls.Load(); got != wantPulls {
		w.t.Errorf("the deploy has fetched %d manifests, want %d", got, wantPulls)
	}
}

func (w *pullWorld) expectNoDownload() {
	w.t.Helper()
	if got := w.blobs.Load(); got > 0 {
		w.t.Errorf("%d blobs of an unchanged image were downloaded", got)
	}
}

func TestManifestIsFetchedOnlyIfItsTagHasMoved(t *testing.T) {
	w := newPullWorld(t)
	for _, version := range []string{"one", "two", "one"} {
		w.push(version, "amd64", "arm64")
		w.deploy(version, 3)
		w.deploy(version, 0)
		w.expectNoDownload()
	}
}

func TestManifestIsFetchedIfHEADTellsNoDigest(t *testing.T) {
	for _, status := range []int32{http.StatusOK, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented} {
		w := newPullWorld(t)
		for _, version := range []string{"one", "two"} {
			w.push(version, "amd64", "arm64")
			w.headStatus.Store(status)
			w.deploy(version, 3)
			w.deploy(version, 1)
			w.expectNoDownload()
			w.headStatus.Store(0)
			w.deploy(version, 0)
		}
	}
}

func TestMachineFetchesNoManifestTwice(t *testing.T) {
	w := newPullWorld(t)
	w.options.CacheDir = t.TempDir()
	w.push("one", "amd64") // each deploy must find out that n2 cannot run it
	w.deploy("one", 2)
	w.deploy("one", 0)
	w.cluster.Current = nil // as after a plan
	w.deploy("one", 0)
	w.options.Pull = true
	w.deploy("one", 0)
	w.push("two", "amd64", "arm64")
	w.deploy("two", 3)

	files, err := os.ReadDir(w.options.CacheDir)
	w.check(err)
	for _, file := range files {
		w.check(os.WriteFile(filepath.Join(w.options.CacheDir, file.Name()), []byte(`{"manifests": []}`), 0o600))
	}
	w.deploy("two", 3)
	w.deploy("two", 0)
}

func TestImageThatVersion09HasRecordedIsNotDownloadedAgain(t *testing.T) {
	w := newPullWorld(t)
	digests := w.push("one", "amd64", "arm64")
	w.deploy("one", 3)
	for i := range w.cluster.Current {
		w.cluster.Current[i].ImageInfo.Version = fmt.Sprintf("sha256:%x", sha256.Sum256(fmt.Appendf(nil, "[: %s %s]", digests[0], digests[1])))
	}
	w.deploy("one", 1)
	w.expectNoDownload()
	w.deploy("one", 0)
}

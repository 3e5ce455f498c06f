package image

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// member is an entry of a tar archive.
type member struct {
	tar.Header
	content string
}

// parseMembers reads words of the forms folder/, file=content, symlink->target, hardlink=>target and pipe|.
func parseMembers(words string) (all []member) {
	for word := range strings.FieldsSeq(words) {
		m := member{Mode: 0o755}
		switch {
		case strings.Contains(word, "->"):
			m.Typeflag = tar.TypeSymlink
			m.Name, m.Linkname, _ = strings.Cut(word, "->")
		case strings.Contains(word, "=>"):
			m.Typeflag = tar.TypeLink
			m.Name, m.Linkname, _ = strings.Cut(word, "=>")
		case strings.HasSuffix(word, "/"):
			m.Typeflag, m.Name = tar.TypeDir, word
		case strings.HasSuffix(word, "|"):
			m.Typeflag, m.Name = tar.TypeFifo, strings.TrimSuffix(word, "|")
		default:
			m.Typeflag = tar.TypeReg
			m.Name, m.content, _ = strings.Cut(word, "=")
		}
		all = append(all, m)
	}
	return all
}

func writeTar(t *testing.T, members []member) []byte {
	t.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, m := range members {
		m.Size = int64(len(m.content))
		check(t, w.WriteHeader(&m.Header))
		_, err := io.WriteString(w, m.content)
		check(t, err)
	}
	check(t, w.Close())
	return out.Bytes()
}

func newTestReader(t *testing.T) *Reader {
	r := NewReader(func(string) {})
	r.policy.Pause = 0
	t.Cleanup(func() { check(t, r.Close()) })
	return r
}

// mergeMembers reads and merges layers.
func mergeMembers(t *testing.T, r *Reader, all ...[]member) (*Image, error) {
	t.Helper()
	var layers []layer
	for _, members := range all {
		data := writeTar(t, members)
		logged, err := r.readLayer(t.Context(), bytes.NewReader(data), digestOf(t, data), new(usedLimits))
		if err != nil {
			return nil, err
		}
		l, err := r.loadEntries(logged)
		check(t, err)
		layers = append(layers, l)
	}
	return r.assembleImage(layers, layout.Config{})
}

func digestOf(t *testing.T, data []byte) v1.Hash {
	t.Helper()
	hash, _, err := v1.SHA256(bytes.NewReader(data))
	check(t, err)
	return hash
}

func readContent(t *testing.T, r *Reader, e *folder.Entry) (content string) {
	t.Helper()
	for _, hash := range e.Blocks {
		data, err := r.ReadBlock(hash, nil)
		check(t, err)
		content += string(data)
	}
	return content
}

// describeRoot is the reverse of parseMembers.
func describeRoot(t *testing.T, r *Reader, img *Image) string {
	t.Helper()
	var words []string
	for _, e := range img.Manifest.Entries {
		name, inRoot := strings.CutPrefix(e.Path, "rootfs/")
		if inRoot {
			suffixes := map[folder.Kind]string{
				folder.Dir: "/", folder.File: "=" + readContent(t, r, &e), folder.Symlink: "->" + e.Target,
				folder.HardLink: "=>" + strings.TrimPrefix(e.Target, "rootfs/"),
			}
			words = append(words, name+suffixes[e.Kind])
		}
	}
	return strings.Join(words, " ")
}

func newLayer(t *testing.T, words string, options ...tarball.LayerOption) v1.Layer {
	t.Helper()
	data := writeTar(t, parseMembers(words))
	l, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data)), nil }, options...)
	check(t, err)
	return l
}

// newImage returns an image for a platform such as linux/amd64.
func newImage(t *testing.T, platform string, config v1.Config, layers ...v1.Layer) v1.Image {
	t.Helper()
	p, err := v1.ParsePlatform(platform)
	check(t, err)
	img, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: p.OS, Architecture: p.Architecture, Variant: p.Variant, Config: config})
	check(t, err)
	img, err = mutate.AppendLayers(img, layers...)
	check(t, err)
	return img
}

// testRegistry is a registry on loopback.
type testRegistry struct {
	host        string
	handler     http.Handler                // answers as the registry, without the interceptor
	interceptor atomic.Pointer[interceptor] // a request that has timed out may still be in progress
}

// An interceptor may answer a request in place of the registry.
type interceptor func(w http.ResponseWriter, req *http.Request) (answered bool)

func (r *testRegistry) intercept(f interceptor) { r.interceptor.Store(&f) }

// newTestRegistry also hides the credentials of the user who runs the tests.
func newTestRegistry(t *testing.T) *testRegistry {
	home := t.TempDir()
	for _, variable := range []string{"HOME", "DOCKER_CONFIG", "XDG_CONFIG_HOME", "XDG_RUNTIME_DIR", "REGISTRY_AUTH_FILE"} {
		t.Setenv(variable, home)
	}
	r, handler := new(testRegistry), registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		intercept := r.interceptor.Load()
		if intercept == nil || !(*intercept)(w, req) {
			handler.ServeHTTP(w, req)
		}
	}))
	t.Cleanup(server.Close)
	r.handler = handler
	r.host = server.Listener.Addr().String()
	return r
}

// push stores an image or an index, and returns its full name.
func (r *testRegistry) push(t *testing.T, tag string, img remote.Taggable) string {
	t.Helper()
	check(t, remote.Push(parseTag(t, r.host+"/"+tag), img))
	return r.host + "/" + tag
}

func parseTag(t *testing.T, text string) name.Tag {
	t.Helper()
	tag, err := name.NewTag(text)
	check(t, err)
	return tag
}

func regularMember(name string, content []byte) member {
	return member{tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644}, string(content)}
}

// saveImage returns what `docker save` writes. The old form has plain layers, and a link for a layer that occurs twice. In
// the OCI form each other layer is compressed.
func saveImage(t *testing.T, img v1.Image, ociForm bool) []byte {
	t.Helper()
	config, err := img.RawConfigFile()
	check(t, err)
	layers, err := img.Layers()
	check(t, err)
	saved := tarball.Descriptor{Config: "blobs/sha256/" + digestOf(t, config).Hex, RepoTags: []string{"app:dev"}}
	members, earlier := []member{regularMember(saved.Config, config)}, make(map[string]string)
	for i, l := range layers {
		open := l.Uncompressed
		if ociForm && i%2 == 1 {
			open = l.Compressed
		}
		content, err := open()
		check(t, err)
		data, err := io.ReadAll(content)
		check(t, err)
		m := regularMember(fmt.Sprintf("%d/layer.tar", i), data)
		switch first, repeated := earlier[m.content]; {
		case ociForm:
			m.Name = "blobs/sha256/" + digestOf(t, data).Hex
		case repeated:
			m = parseMembers(m.Name + "->../" + first)[0]
		default:
			earlier[m.content] = m.Name
		}
		members, saved.Layers = append(members, m), append(saved.Layers, m.Name)
	}
	manifest, err := json.Marshal(tarball.Manifest{saved})
	check(t, err)
	return writeTar(t, append(members, regularMember(manifestMember, manifest)))
}

func writeFile(t *testing.T, dir, name string, data []byte) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(dir, name), data, 0o755))
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

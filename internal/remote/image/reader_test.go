package image

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/compression"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	ocilayout "github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

func TestEverySourceGivesTheSameDigest(t *testing.T) {
	registry, dir, temp := newTestRegistry(t), t.TempDir(), t.TempDir()
	config := v1.Config{
		Cmd: []string{"app"}, ExposedPorts: map[string]struct{}{"80": {}, "80/tcp": {}, "53/udp": {}}, Volumes: map[string]struct{}{"/data/": {}, "cache": {}},
	}
	base := newLayer(t, "a=1 b=2")
	img := newImage(t, "linux/amd64", config, base, newLayer(t, ".wh.a c=3", tarball.WithCompression(compression.ZStd)), base,
		static.NewLayer(writeTar(t, parseMembers(".wh.b d=4")), types.OCIUncompressedLayer))
	digest, err := img.Digest()
	check(t, err)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = w.Write(saveImage(t, img, true))
	check(t, errors.Join(err, w.Close()))
	writeFile(t, dir, "oci.tgz", packed.Bytes())
	writeFile(t, dir, "oci.tar", saveImage(t, img, true))
	writeFile(t, dir, "old.tar", saveImage(t, img, false))
	writeFile(t, dir, "docker", fmt.Appendf(nil, "#!/bin/sh\n[ \"$*\" = 'save app:latest' ] && exec cat '%s/old.tar'\necho no such image >&2; exit 1\n", dir))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("TMPDIR", temp)
	digests := make(map[string]bool)
	for _, text := range []string{
		registry.push(t, "app:1", img), registry.host + "/app@" + digest.String(), registry.host + "/app:other@" + digest.String(),
		"docker-archive:old.tar", "docker-archive:oci.tar", "docker-archive:oci.tgz:docker.io/library/app:dev", "docker-daemon:app",
	} {
		r := newTestReader(t)
		read, err := r.Read(t.Context(), text, dir, "amd64")
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		got := describeRoot(t, r, read) + " " + readContent(t, r, &read.Manifest.Entries[1])
		if got != `a=1 c=3 d=4 {"Cmd":["app"],"ExposedPorts":["53/udp","80/tcp"],"Volumes":["/cache","/data"]}` {
			t.Errorf("%s has %s", text, got)
		}
		digests[read.Digest] = true
	}
	if left, _ := os.ReadDir(temp); len(digests) != 1 || len(left) > 0 {
		t.Errorf("the digests are %v, and the temporary files %v", digests, left)
	}
	_, err = newTestReader(t).Read(t.Context(), "docker-daemon:other:1", dir, "amd64")
	expectError(t, err, `"no such image"; check that Docker is running`)
}

func TestArchiveErrors(t *testing.T) {
	dir := t.TempDir()
	first, second := newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=first")), newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=second"))
	check(t, tarball.MultiWriteToFile(filepath.Join(dir, "two.tar"), map[name.Tag]v1.Image{parseTag(t, "one:1"): first, parseTag(t, "two:1"): second}))
	saved := saveImage(t, first, false)
	writeFile(t, dir, "damaged.tar", bytes.Replace(saved, []byte("first"), []byte("worst"), 1))
	writeFile(t, dir, "short.tar", saved[:1700])
	writeFile(t, dir, "export.tar", writeTar(t, parseMembers("a=1")))
	writeFile(t, dir, "windows.tar", saveImage(t, newImage(t, "windows/amd64", v1.Config{}), false))
	r := newTestReader(t)
	for text, want := range map[string]string{
		"two.tar": "choose one with docker-archive:FILE:NAME:TAG", "two.tar:three:1": `has no image "three:1"`, "none.tar": "there is no file",
		"damaged.tar": "does not match its digest", "short.tar": "the archive is damaged", "export.tar": "not with `docker export`",
		"windows.tar": "use an image for Linux", ".": "not a regular file", "": "the path is missing",
	} {
		_, err := r.Read(t.Context(), archivePrefix+text, dir, "amd64")
		expectError(t, err, want)
	}
	read, err := r.Read(t.Context(), archivePrefix+"two.tar:two:1", dir, "amd64")
	check(t, err)
	if got := describeRoot(t, r, read); got != "a=second" {
		t.Errorf("two:1 has %s", got)
	}
}

func TestArchiveWithSeveralPlatforms(t *testing.T) {
	index, layers := v1.ImageIndex(empty.Index), make(map[string]v1.Hash)
	var saved tarball.Descriptor
	for _, arch := range []string{"s390x", "arm64", "amd64"} {
		img := newImage(t, "linux/"+arch, v1.Config{}, newLayer(t, "is="+arch))
		manifest, err := img.Manifest()
		check(t, err)
		index, layers[arch] = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img}), manifest.Layers[0].Digest
		saved = tarball.Descriptor{Config: blobMember(manifest.Config.Digest), Layers: []string{blobMember(layers[arch])}}
	}
	content, dir := t.TempDir(), t.TempDir()
	written, err := ocilayout.Write(content, mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: index}))
	check(t, err)
	manifest, err := json.Marshal(tarball.Manifest{saved})
	check(t, errors.Join(err, written.RemoveBlob(layers["s390x"])))
	writeFile(t, content, manifestMember, manifest)
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	check(t, errors.Join(w.AddFS(os.DirFS(content)), w.Close()))
	writeFile(t, dir, "app.tar", packed.Bytes())
	r := newTestReader(t)
	for _, arch := range []string{"amd64", "arm64"} {
		read, err := r.Read(t.Context(), "docker-archive:app.tar", dir, arch)
		check(t, err)
		if got := describeRoot(t, r, read); got != "is="+arch {
			t.Errorf("%s: got %s", arch, got)
		}
	}
	_, err = r.Read(t.Context(), "docker-archive:app.tar", dir, "s390x")
	expectError(t, err, "but not for s390x")
}

func TestIndexIsResolvedOnce(t *testing.T) {
	registry := newTestRegistry(t)
	entry := func(platform string) mutate.IndexAddendum {
		p, err := v1.ParsePlatform(platform)
		check(t, err)
		return mutate.IndexAddendum{Add: newImage(t, platform, v1.Config{}, newLayer(t, "is="+platform)), Platform: p}
	}
	nested := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: entry("linux/riscv64").Add})
	text := registry.push(t, "app:1", mutate.AppendManifests(empty.Index, entry("windows/amd64"), entry("unknown/unknown"),
		entry("linux/amd64/v3"), entry("linux/amd64"), entry("linux/arm64/v8"), mutate.IndexAddendum{Add: nested}))
	r := newTestReader(t)
	for arch, want := range map[string]string{"amd64": "is=linux/amd64", "arm64": "is=linux/arm64/v8", "riscv64": "is=linux/riscv64"} {
		read, err := r.Read(t.Context(), text, "", arch)
		check(t, err)
		if got := describeRoot(t, r, read); got != want {
			t.Errorf("%s: got %s, want %s", arch, got, want)
		}
		registry.push(t, "app:1", newImage(t, "linux/s390x", v1.Config{}))
	}
	_, err := r.Read(t.Context(), text, "", "s390x")
	expectError(t, err, `"linux/riscv64", but not for s390x; use another tag`)
	_, err = r.Read(t.Context(), registry.host+"/app:2", "", "amd64")
	expectError(t, err, `has no image "app" with the tag or digest "2"`)
}

func TestLogin(t *testing.T) {
	registry := newTestRegistry(t)
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")))
	registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		_, password, _ := req.BasicAuth()
		if password != "right-secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			http.Error(w, "wrong password "+password, http.StatusUnauthorized)
		}
		return password != "right-secret"
	})
	withPassword := func(password string) string {
		return fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, registry.host, base64.StdEncoding.EncodeToString([]byte("me:"+password)))
	}
	for config, want := range map[string]string{
		"{}": "needs a login", withPassword("wrong-secret"): "refuses the stored login", `{"auths": "secret"}`: "cannot read Docker's stored credentials",
	} {
		writeFile(t, os.Getenv("DOCKER_CONFIG"), "config.json", []byte(config))
		_, err := newTestReader(t).Read(t.Context(), text, "", "amd64")
		expectError(t, err, want)
		expectError(t, err, "`docker login "+registry.host+"`")
		if strings.Contains(fmt.Sprint(err), "secret") {
			t.Errorf("the error shows the password: %v", err)
		}
	}
	writeFile(t, os.Getenv("DOCKER_CONFIG"), "config.json", []byte(withPassword("right-secret")))
	_, err := newTestReader(t).Read(t.Context(), text, "", "amd64")
	check(t, err)
	if got := Name("me:secret@example.com/app@sha256:00"); got != "example.com/app@sha256:00" {
		t.Errorf("the name is %s", got)
	}
}

func TestLoginWithToken(t *testing.T) {
	registry := newTestRegistry(t)
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")))
	for answer, want := range map[string]string{`{"token": "secret"}`: "<nil>", `{"other": "secret"}`: "no token", `{"token": "old-secret"}`: "docker login"} {
		registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
			switch {
			case req.URL.Path == "/token":
				fmt.Fprint(w, answer)
			case req.Header.Get("Authorization") == "Bearer secret":
				return false
			default:
				w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+registry.host+`/token",service="test"`)
				http.Error(w, req.Header.Get("Authorization"), http.StatusUnauthorized)
			}
			return true
		})
		_, err := newTestReader(t).Read(t.Context(), text, "", "amd64")
		if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("with the answer %s: got %s, want %s", answer, got, want)
		}
	}
}

func TestFaultyRegistry(t *testing.T) {
	registry, l := newTestRegistry(t), newLayer(t, "a=1")
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, l))
	digest, err := l.Digest()
	check(t, err)
	size, err := l.Size()
	check(t, err)
	for _, c := range []struct {
		want    string
		timeout time.Duration
		answer  http.HandlerFunc
	}{
		{"has sent nothing", 200 * time.Millisecond, func(_ http.ResponseWriter, req *http.Request) { <-req.Context().Done() }},
		{"has sent nothing", 200 * time.Millisecond, func(w http.ResponseWriter, req *http.Request) {
			_ = http.NewResponseController(w).Flush()
			<-req.Context().Done()
		}},
		{"checksum", time.Minute, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, size)) }},
		{"lacks a part", time.Minute, http.NotFound},
	} {
		registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
			isLayer := strings.HasSuffix(req.URL.Path, digest.Hex)
			if isLayer {
				c.answer(w, req)
			}
			return isLayer
		})
		r := newTestReader(t)
		r.policy.StallTimeout = c.timeout
		_, err := r.Read(t.Context(), text, "", "amd64")
		expectError(t, err, c.want)
	}
}

func TestIncompleteCopyInDocker(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "app.tar", writeTar(t, []member{
		regularMember("config.json", []byte("{}")), regularMember(manifestMember, []byte(`[{"Config": "config.json", "Layers": ["layer.tar"]}]`)),
	}))
	writeFile(t, dir, "docker", fmt.Appendf(nil, "#!/bin/sh\nexec cat '%s/app.tar'\n", dir))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for text, want := range map[string]string{
		"docker-daemon:app":      `in Docker is incomplete (it lacks the file "layer.tar"); upgrade Docker, and pull`,
		"docker-archive:app.tar": "save the image again",
	} {
		_, err := newTestReader(t).Read(t.Context(), text, dir, "amd64")
		expectError(t, err, want)
	}
}

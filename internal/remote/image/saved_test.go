package image

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	ocilayout "github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/test/need"
)

// namedEntry returns an entry of an index. With two names it has the annotations of buildx.
func namedEntry(content mutate.Appendable, names ...string) mutate.IndexAddendum {
	annotations := make(map[string]string)
	for i, name := range names {
		annotations[[]string{"org.opencontainers.image.ref.name", "io.containerd.image.name"}[i]] = name
	}
	return mutate.IndexAddendum{Add: content, Annotations: annotations}
}

// writeLayout writes the layout NAME and the archive NAME.tar.
func writeLayout(t *testing.T, dir, name string, entries ...mutate.IndexAddendum) {
	t.Helper()
	_, err := ocilayout.Write(filepath.Join(dir, name), mutate.AppendManifests(empty.Index, entries...))
	check(t, err)
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	check(t, errors.Join(w.AddFS(os.DirFS(filepath.Join(dir, name))), w.Close()))
	writeFile(t, dir, name+".tar", packed.Bytes())
}

// expectImage checks that the files of an image, or else the error from reading it, contain want.
func expectImage(t *testing.T, text, dir, arch, want string) {
	t.Helper()
	r := newTestReader(t)
	read, err := r.Read(t.Context(), text, dir, arch)
	if err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s for %s: got the error %v, want %q", text, arch, err, want)
	}
	if err == nil && describeRoot(t, r, read) != want {
		t.Errorf("%s for %s: got %s, want %q", text, arch, describeRoot(t, r, read), want)
	}
}

func TestOCIArchivesAndLayouts(t *testing.T) {
	dir := t.TempDir()
	build := func(platform, content string) v1.Image {
		return newImage(t, platform, v1.Config{}, newLayer(t, "is="+content))
	}
	app, arm, db, attestation := build("linux/amd64", "app"), build("linux/arm64", "arm"), build("linux/amd64", "db"), build("unknown/unknown", "proof")
	platforms := mutate.AppendManifests(empty.Index, namedEntry(attestation), namedEntry(arm), namedEntry(app))
	nested := mutate.AppendManifests(empty.Index, namedEntry(platforms))
	writeLayout(t, dir, "plain", namedEntry(app))
	writeLayout(t, dir, "app:1", namedEntry(app))
	writeLayout(t, dir, "buildx", namedEntry(nested, "1", "docker.io/library/app:1"), namedEntry(nested, "latest", "docker.io/library/app:latest"))
	writeLayout(t, dir, "flat", namedEntry(arm, "1"), namedEntry(app, "1"), namedEntry(attestation))
	writeLayout(t, dir, "two", namedEntry(app, "1", "example.com/app:1"), namedEntry(db, "1", "example.com/db:1"), namedEntry(arm, "localhost/arm:2"))
	writeLayout(t, dir, "unnamed", namedEntry(app), namedEntry(db))
	writeLayout(t, dir, "chart", namedEntry(mutate.ConfigMediaType(app, "application/vnd.cncf.helm.config.v1+json")))
	for _, c := range []struct{ name, tag, arch, want string }{
		{"plain", "", "amd64", "is=app"},
		{"plain", "", "arm64", "but not for arm64"},
		{"plain", ":1", "amd64", `has no image "1"`},
		{"app:1", "", "amd64", "is=app"},
		{"buildx", "", "arm64", "is=arm"},
		{"buildx", ":latest", "amd64", "is=app"},
		{"buildx", ":app:1", "amd64", "is=app"},
		{"flat", "", "amd64", "is=app"},
		{"flat", ":1", "arm64", "is=arm"},
		{"two", "", "amd64", "the archive has 3 images"},
		{"two", ":1", "amd64", "the archive has 2 images"},
		{"two", ":example.com/db:1", "amd64", "is=db"},
		{"two", ":arm:2", "arm64", "is=arm"},
		{"unnamed", "", "amd64", `["@0" "@1"]`},
		{"unnamed", ":@1", "amd64", "is=db"},
		{"chart", "", "amd64", "no image that can run"},
	} {
		for _, text := range []string{"oci:" + c.name, "oci-archive:" + c.name + ".tar", "docker-archive:" + c.name + ".tar"} {
			expectImage(t, text+c.tag, dir, c.arch, c.want)
		}
	}
}

func TestEachBlobOfALayoutIsVerified(t *testing.T) {
	dir := t.TempDir()
	writeLayout(t, dir, "app", namedEntry(mutate.AppendManifests(empty.Index, namedEntry(newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1"))))))
	blobs, err := filepath.Glob(dir + "/app/blobs/sha256/*")
	if err != nil || len(blobs) != 4 {
		t.Fatalf("the blobs are %v: %v", blobs, err)
	}
	for _, file := range blobs {
		intact, err := os.ReadFile(file)
		check(t, err)
		changed := bytes.Clone(intact)
		changed[4]++ // the time of a gzip file, which its own checksum does not cover
		writeFile(t, "", file, changed)
		expectImage(t, "oci:app", dir, "amd64", "does not match its digest")
		check(t, os.Remove(file))
		expectImage(t, "oci:app", dir, "amd64", "lacks the file")
		writeFile(t, "", file, intact)
	}
}

func TestEveryCompressionIsRead(t *testing.T) {
	need.NotShort(t)
	for _, program := range []string{"gzip", "bzip2", "xz", "zstd"} {
		t.Run(program, func(t *testing.T) {
			need.Program(t, program)
			compress := func(data []byte) []byte {
				command := exec.Command(program, "-1")
				command.Stdin = bytes.NewReader(data)
				packed, err := command.Output()
				check(t, err)
				return packed
			}
			plain := writeTar(t, parseMembers("BZh9=1"))
			config := `{"os": "linux", "architecture": "amd64", "rootfs": {"diff_ids": ["` + digestOf(t, plain).String() + `"]}}`
			save := func(layer []byte) []byte {
				return writeTar(t, []member{
					regularMember("config", []byte(config)), regularMember("layer", layer),
					regularMember(manifestMember, []byte(`[{"Config": "config", "Layers": ["layer"]}]`)),
				})
			}
			dir, whole := t.TempDir(), compress(save(plain))
			writeFile(t, dir, "whole", whole)
			writeFile(t, dir, "short", whole[:len(whole)/2])
			writeFile(t, dir, "layer", save(compress(plain)))
			writeFile(t, dir, "streams", save(append(compress(plain[:700]), compress(plain[700:])...)))
			for name, want := range map[string]string{"whole": "BZh9=1", "layer": "BZh9=1", "streams": "BZh9=1", "short": "is damaged"} {
				expectImage(t, archivePrefix+name, dir, "amd64", want)
			}
		})
	}
}

func TestFilterOfXZIsNotCalledDamage(t *testing.T) {
	need.NotShort(t)
	need.Program(t, "xz")
	packed, err := exec.Command("xz", "--x86", "--lzma2=preset=0", "--stdout", "doc.go").Output()
	check(t, err)
	dir := t.TempDir()
	writeFile(t, dir, "app.tar.xz", packed)
	expectImage(t, "docker-archive:app.tar.xz", dir, "amd64", "a filter of xz")
}

func TestOversizedPartsOfAnArchiveAreRefused(t *testing.T) {
	dir := t.TempDir()
	var hugeFile bytes.Buffer
	check(t, tar.NewWriter(&hugeFile).WriteHeader(&tar.Header{Name: "huge", Size: 1 << 40}))
	// The first layer does not match its digest, so the limit must have been found before any content was read.
	twoLayers := saveImage(t, newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=first"), static.NewLayer(hugeFile.Bytes(), types.OCIUncompressedLayer)), false)
	for want, content := range map[string][]byte{
		"its layers have more than 16": bytes.Replace(twoLayers, []byte("first"), []byte("worst"), 1),
		"or 100000 values":             writeTar(t, []member{regularMember(indexMember, []byte(`{"manifests": [`+strings.Repeat("{},", maxDocumentValues)+`{}]}`))}),
		"has more than 8.0 MiB":        writeTar(t, []member{regularMember(manifestMember, make([]byte, maxDocumentBytes+1))}),
		"its settings":                 saveImage(t, newImage(t, "linux/amd64", v1.Config{Env: []string{strings.Repeat(",", 1<<20)}}), false),
		// These are the headers of zstd with a window of 2 GiB, and of xz with a dictionary of 4 GiB.
		"needs a window": []byte("\x28\xb5\x2f\xfd\x00\xa8\x01\x00\x00"),
		"a window of":    []byte("\xfd7zXZ\x00\x00\x04\xe6\xd6\xb4\x46\x02\x00\x21\x01\x28\x00\x00\x00\xe6\xa0\x11\xb3"),
	} {
		writeFile(t, dir, "app.tar", content)
		expectImage(t, "docker-archive:app.tar", dir, "amd64", want)
	}
}

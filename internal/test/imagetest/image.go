package imagetest

import (
	"cmp"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/wire/layout"
)

const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Image is an image for the architecture of this machine. Its methods do not change it.
type Image struct {
	layers []layer
	config layout.Config
	check  *v1.HealthConfig
	// inIndex is set by InIndex.
	inIndex bool
}

// Options say what to add to an image.
type Options struct {
	// Files become one more layer.
	Files []File
	// Config works like the lines of a Dockerfile. Env, ExposedPorts and Volumes are added to those of the image. Other
	// fields replace the image's value if they are set, and an Entrypoint also clears the image's Cmd.
	Config layout.Config
	// HealthCheck replaces the HEALTHCHECK of the image if it is set.
	HealthCheck *v1.HealthConfig
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// With returns a new image that is based on this one.
func (i Image) With(t testing.TB, options Options) Image {
	t.Helper()
	if len(options.Files) > 0 {
		added, err := newMemoryLayer(options.Files)
		check(t, err)
		i = i.withLayer(added)
	}
	i.config, i.check = mergeConfigs(i.config, options.Config), cmp.Or(options.HealthCheck, i.check)
	return i
}

func (i Image) withLayer(l layer) Image {
	i.layers = append(slices.Clip(i.layers), l)
	return i
}

func mergeConfigs(c, added layout.Config) layout.Config {
	c.User = cmp.Or(added.User, c.User)
	c.WorkingDir = cmp.Or(added.WorkingDir, c.WorkingDir)
	c.StopSignal = cmp.Or(added.StopSignal, c.StopSignal)
	if added.Entrypoint != nil {
		c.Entrypoint, c.Cmd = added.Entrypoint, nil
	}
	if added.Cmd != nil {
		c.Cmd = added.Cmd
	}
	c.Env = slices.Clone(c.Env)
	for _, variable := range added.Env {
		key, _, _ := strings.Cut(variable, "=")
		c.Env = append(slices.DeleteFunc(c.Env, func(old string) bool { return strings.HasPrefix(old, key+"=") }), variable)
	}
	c.ExposedPorts = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.ExposedPorts, added.ExposedPorts))))
	c.Volumes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Volumes, added.Volumes))))
	return c
}

// Archive writes the image to a temporary file, as "docker save" would, and returns its path. The tag is a name such as
// "example.com/app:1".
func (i Image) Archive(t testing.TB, tag string) string {
	t.Helper()
	parsed, err := name.NewTag(tag)
	check(t, err)
	plain := Image{config: i.config, check: i.check}
	for _, l := range i.layers {
		plain = plain.withLayer(l.withoutCompression())
	}
	path := filepath.Join(t.TempDir(), "image.tar")
	check(t, tarball.WriteToFile(path, parsed, plain.buildFor(t, runtime.GOARCH)))
	return path
}

// needsOCIFormat reports whether the image has a zstd layer, which Docker's own format does not allow.
func (i Image) needsOCIFormat() bool {
	return slices.ContainsFunc(i.layers, func(l layer) bool { return l.IsZstd })
}

// buildFor returns the image with a config that names an architecture.
func (i Image) buildFor(t testing.TB, arch string) v1.Image {
	t.Helper()
	image, gzipType := empty.Image, types.DockerLayer
	if i.needsOCIFormat() {
		image, gzipType = mutate.ConfigMediaType(mutate.MediaType(image, types.OCIManifestSchema1), types.OCIConfigJSON), types.OCILayer
	}
	c := i.config
	image, err := mutate.ConfigFile(image, &v1.ConfigFile{
		Architecture: arch, OS: "linux", Created: v1.Time{Time: fileTime}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			User: c.User, Env: c.Env, Entrypoint: c.Entrypoint, Cmd: c.Cmd, WorkingDir: c.WorkingDir, StopSignal: c.StopSignal,
			ExposedPorts: toSet(c.ExposedPorts), Volumes: toSet(c.Volumes), Healthcheck: i.check,
		},
	})
	check(t, err)
	for _, l := range i.layers {
		switch {
		case l.IsZstd:
			l.mediaType = types.OCILayerZStd
		case l.Stored == l.Plain:
			l.mediaType = types.DockerUncompressedLayer
		default:
			l.mediaType = gzipType
		}
		full, err := partial.CompressedToLayer(l)
		check(t, err)
		image, err = mutate.AppendLayers(image, full)
		check(t, err)
	}
	return image
}

func toSet(all []string) map[string]struct{} {
	set := make(map[string]struct{})
	for _, one := range all {
		set[one] = struct{}{}
	}
	return set
}

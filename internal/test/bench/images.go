package bench

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file turns builds into container images.

// withImages is withStores for an imageRow.
func (l *lab) withImages(ctx context.Context, measure func(*realCluster) error) error {
	return l.withStores(ctx, func(c *realCluster) error {
		// The root of containers must reach the stores, and send to the socket.
		if err := errors.Join(os.Chmod(l.dir, 0o711), os.Chmod(c.dir, 0o711), os.Chown(l.childStarts.path(), layout.FirstID, -1)); err != nil {
			return err
		}
		return measure(c)
	})
}

// makeImage adds the child to a build, at the path that it has on the machine. From then on the build is deployed as an
// image with one layer.
func (l *lab) makeImage(b *build) error {
	b.archive = b.dir + ".tar"
	return b.addProgram(l.argv[0], l.argv[0])
}

// prepareDeploy returns the keys with which a child gets a build. For an image, it first writes the archive.
func (l *lab) prepareDeploy(b *build) (keys string, err error) {
	if b.archive == "" {
		return b.filesKey(), nil
	}
	return fmt.Sprintf("image: %q, mounts: {%q: {host: %[2]q}}", "docker-archive:"+b.archive, l.childStarts.path()), b.writeArchive()
}

// imageName is the tag in the archive. Two benchmarks on one machine have different names.
func imageName() string { return fmt.Sprint("example.com/selfware-bench:", os.Getpid()) }

// writeArchive writes the build in the format of `docker save`.
func (b *build) writeArchive() error {
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	if err := errors.Join(files.AddFS(os.DirFS(b.dir)), files.Close()); err != nil {
		return err
	}
	config := fmt.Appendf(nil, `{"architecture":%q,"os":"linux","config":{},"rootfs":{"type":"layers","diff_ids":["sha256:%x"]}}`,
		runtime.GOARCH, sha256.Sum256(layer.Bytes()))
	manifest := fmt.Appendf(nil, `[{"Config":"config.json","RepoTags":[%q],"Layers":["layer.tar"]}]`, imageName())
	file, err := os.Create(b.archive)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(file)
	add := func(name string, content []byte) error {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content))}); err != nil {
			return err
		}
		_, err := archive.Write(content)
		return err
	}
	return errors.Join(add("manifest.json", manifest), add("config.json", config), add("layer.tar", layer.Bytes()), archive.Close(), file.Close())
}

// timeDockerRuns returns the milliseconds from each `docker run` of an image to the child's first instruction. It
// returns no samples if Docker is not installed or does not answer.
func (l *lab) timeDockerRuns(ctx context.Context, b *build, count int) (samples []float64, err error) {
	const name = "docker"
	args := slices.Concat([]string{"--volume", l.childStarts.path() + ":" + l.childStarts.path(), imageName()}, l.argv, []string{name})
	err = l.withDocker(ctx, b, func(docker dockerProgram) (err error) {
		for docker != "" && err == nil && len(samples) < count {
			w := l.childStarts.expectStarts(name)
			err = docker.withContainer(ctx, args, func() error {
				starts, err := w.wait(ctx, readyTimeout)
				samples = append(samples, toMillis(starts[name].at-w.after))
				return err
			})
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return samples, nil
}

// copyAsLayout copies a build to a folder that has the form of an image in a store, and opens that image.
func (b *build) copyAsLayout(dir string) (*oci.Image, error) {
	if err := errors.Join(os.CopyFS(filepath.Join(dir, layout.RootFolder), os.DirFS(b.dir)), os.WriteFile(filepath.Join(dir, layout.ConfigFile), []byte("{}"), 0o600)); err != nil {
		return nil, err
	}
	if output, err := exec.Command("chown", "-R", fmt.Sprint(layout.FirstID, ":", layout.FirstID), dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("cannot give the image to the root of containers: %w: %s", err, output)
	}
	return oci.OpenImage(dir, nil)
}

package image

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

const (
	// maxArchiveMembers limits the files in an archive. `docker save` writes at most four for each layer.
	maxArchiveMembers = 100_000
	// manifestMember lists the images of an archive. Both the old form and the OCI form of `docker save` have it.
	manifestMember = "manifest.json"
)

// archive is the output of `docker save`, without compression.
type archive struct {
	content *io.SectionReader
	files   map[string]extent
	links   map[string]string // a layer that occurs twice is a link
}

func checkArchiveExists(name string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("there is no file %q; write it with `docker save -o`, or correct the path, which is relative to the tree file", filepath.Clean(name))
	case err != nil:
		return withoutPath(err)
	case !info.Mode().IsRegular():
		return fmt.Errorf("%q is not a regular file; name a file that `docker save` wrote", filepath.Clean(name))
	}
	return nil
}

func (r *Reader) listArchiveVariants(ctx context.Context, ref reference, progress func(done int64)) ([]*variant, error) {
	if err := checkArchiveExists(ref.archive); err != nil {
		return nil, err
	}
	file, err := os.Open(ref.archive)
	if err != nil {
		return nil, withoutPath(err)
	}
	r.archives = append(r.archives, file)
	info, err := file.Stat()
	if err != nil {
		return nil, withoutPath(err)
	}
	plain, compressed, err := decompress(file)
	if err != nil {
		return nil, explainArchiveError(err)
	}
	defer plain.Close()
	content := io.NewSectionReader(file, 0, info.Size())
	if compressed {
		content, err = r.spool.addStream(newBoundedReader(ctx, plain, progress))
	}
	if err != nil {
		return nil, explainArchiveError(err)
	}
	return listSavedVariants(content, ref.tag)
}

func (r *Reader) listDaemonVariants(ctx context.Context, name string, progress func(done int64)) ([]*variant, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var stderr bytes.Buffer
	save := exec.CommandContext(ctx, "docker", "save", name)
	save.Stderr, save.WaitDelay = &stderr, time.Second
	output, err := save.StdoutPipe()
	if err == nil {
		err = save.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot run `docker save`: %w; install Docker, or name a registry or an archive instead", err)
	}
	defer context.AfterFunc(ctx, func() { output.Close() })()
	content, err := r.spool.addStream(newBoundedReader(ctx, output, progress))
	if err != nil {
		cancel()
		_ = save.Wait() // it has been killed, and err says why
		return nil, err
	}
	if err := save.Wait(); err != nil {
		return nil, fmt.Errorf("`docker save %s` has failed (%w): %.500q; check that Docker is running, and build or pull the image first",
			name, err, strings.TrimSpace(stderr.String()))
	}
	return listSavedVariants(content, "")
}

// listSavedVariants returns the images with a tag in the output of `docker save`. If tag is "", all images must have one name.
func listSavedVariants(content *io.SectionReader, tag string) (variants []*variant, err error) {
	a, err := indexArchive(content)
	if err != nil {
		return nil, explainArchiveError(err)
	}
	if size := a.files[manifestMember].length; size == 0 || size > maxConfigBytes {
		return nil, errors.New("the archive has no usable " + manifestMember + "; write it with `docker save`, and not with `docker export`")
	}
	all, err := tarball.LoadManifest(func() (io.ReadCloser, error) { return rewind(content), nil })
	if err != nil {
		return nil, explainArchiveError(err)
	}
	chosen, err := chooseSavedImages(all, tag)
	if err != nil {
		return nil, err
	}
	for _, saved := range chosen {
		c, err := a.readContents(saved)
		if err != nil {
			return nil, explainArchiveError(err)
		}
		variants = append(variants, variantOf(c))
	}
	if len(chosen) > 0 {
		for _, sibling := range a.listSiblings(chosen[0]) {
			// Docker may have the manifest of a platform without its layers.
			if c, err := a.readContents(sibling); err == nil {
				variants = append(variants, variantOf(c))
			}
		}
	}
	return variants, nil
}

// seekableStream lets package tar skip the members that it does not need.
type seekableStream struct{ *io.SectionReader }

func (seekableStream) Close() error { return nil }

// rewind returns a new reader at the beginning of content.
func rewind(content *io.SectionReader) seekableStream {
	return seekableStream{io.NewSectionReader(content, 0, content.Size())}
}

func chooseSavedImages(all tarball.Manifest, tag string) (chosen tarball.Manifest, err error) {
	var names []string
	haveOneName := true
	for _, saved := range all {
		names = append(names, saved.RepoTags...)
		haveOneName = haveOneName && len(saved.RepoTags) > 0 && slices.Equal(saved.RepoTags, all[0].RepoTags)
		if slices.ContainsFunc(saved.RepoTags, func(other string) bool { return fullTagName(other) == fullTagName(tag) }) {
			chosen = append(chosen, saved)
		}
	}
	names = names[:min(len(names), 20)]
	switch {
	case tag == "" && (haveOneName || len(all) == 1):
		return all, nil
	case tag == "":
		return nil, fmt.Errorf("the archive has %d images, with the names %.200q; choose one with %sFILE:NAME:TAG", len(all), names, archivePrefix)
	case len(chosen) == 0:
		return nil, fmt.Errorf("the archive has no image %q; use one of the names %.200q", tag, names)
	}
	return chosen, nil
}

// indexArchive finds the members of an archive. Package tarball would read each compressed layer twice, and would take all
// layers to be compressed like the first.
func indexArchive(content *io.SectionReader) (*archive, error) {
	a := &archive{content: content, files: make(map[string]extent), links: make(map[string]string)}
	stream := rewind(content)
	members := tar.NewReader(stream)
	for range maxArchiveMembers {
		header, err := members.Next()
		if errors.Is(err, io.EOF) {
			return a, nil
		}
		if err != nil {
			return nil, err
		}
		name := cleanPath(header.Name)
		switch header.Typeflag {
		case tar.TypeReg:
			offset, _ := stream.Seek(0, io.SeekCurrent) // this cannot fail
			a.files[name] = extent{offset, header.Size}
		case tar.TypeSymlink:
			a.links[name] = header.Linkname
		case tar.TypeLink:
			a.links[name] = path.Join("/", header.Linkname)
		}
	}
	return nil, fmt.Errorf("it has more than %d files", maxArchiveMembers)
}

func (a *archive) findMember(name string) (*io.SectionReader, error) {
	resolved, err := resolveLinks(name, func(name string) string { return a.links[name] })
	at, found := a.files[resolved]
	if err != nil || !found {
		return nil, fmt.Errorf("it lacks the file %.200q", name)
	}
	return io.NewSectionReader(a.content, at.offset, at.length), nil
}

func (a *archive) readContents(saved tarball.Descriptor) (*contents, error) {
	config, err := a.findMember(saved.Config)
	if err != nil {
		return nil, err
	}
	c := &contents{explain: explainArchiveError}
	c.config, err = v1.ParseConfigFile(io.LimitReader(config, maxConfigBytes))
	if err != nil {
		return nil, err
	}
	for _, name := range saved.Layers {
		member, err := a.findMember(name)
		if err != nil {
			return nil, err
		}
		c.blobs = append(c.blobs, blob{member.Size(), func() (io.ReadCloser, error) { return rewind(member), nil }})
	}
	return c, nil
}

func explainArchiveError(err error) error {
	if isSelfExplanatory(err) {
		return err
	}
	return fmt.Errorf("the archive is damaged or is not from `docker save` (%w); save the image again", withoutPath(err))
}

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
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/selfware/selfware/internal/base/textutil"
)

const (
	// maxArchiveMembers limits the files in an archive. `docker save` writes at most four for each layer.
	maxArchiveMembers = 100_000
	// maxMemberNameBytes limits the memory for their names.
	maxMemberNameBytes = 16 << 20
)

// archive has the positions of the files in a tar archive.
type archive struct {
	content *io.SectionReader // without compression
	files   map[string]extent
	links   map[string]string // a layer that occurs twice is a link
}

// checkArchiveExists returns an error unless name is a regular file or an OCI layout.
func checkArchiveExists(name string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("there is no file or folder %q; save the image there, or correct the path, which is relative to the tree file", filepath.Clean(name))
	case err != nil:
		return withoutPath(err)
	case info.Mode().IsRegular():
		return nil
	}
	_, err = os.Stat(name + "/" + indexMember)
	if errors.Is(err, fs.ErrPermission) {
		return withoutPath(err)
	}
	if err != nil {
		return fmt.Errorf("%q is not a regular file, nor a folder with an %s; name an archive or an OCI layout", filepath.Clean(name), indexMember)
	}
	return nil
}

// listArchiveVariants reads an archive or an OCI layout. Its content says what it is, and not the prefix of the name.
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
	if info.IsDir() {
		return savedImages{layoutFolder(ref.archive).findMember, ref}.listVariants()
	}
	plain, compressed, err := decompress(file)
	if err != nil {
		return nil, explainArchiveError(err)
	}
	defer plain.Close()
	var a *archive
	if compressed {
		a, err = r.spoolArchive(newBoundedReader(ctx, plain, progress))
	} else {
		a, err = indexArchiveInPlace(io.NewSectionReader(file, 0, info.Size()))
	}
	if err != nil {
		return nil, explainArchiveError(err)
	}
	return savedImages{a.findMember, ref}.listVariants()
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
	a, err := r.spoolArchive(newBoundedReader(ctx, output, progress))
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		cancel()
		_ = save.Wait() // it has been killed, and err says why
		return nil, explainArchiveError(err)
	}
	if err := save.Wait(); err != nil {
		return nil, fmt.Errorf("`docker save %s` has failed (%w): %.500q; check that Docker is running, and build or pull the image first",
			name, err, strings.TrimSpace(stderr.String()))
	}
	if err != nil {
		return nil, explainArchiveError(err)
	}
	return savedImages{a.findExportedMember, reference{prefix: archivePrefix}}.listVariants()
}

// spoolArchive copies an archive to the spool. It checks each header on the way, and so stops at the first that is wrong.
func (r *Reader) spoolArchive(from io.Reader) (*archive, error) {
	start := r.spool.size
	a, err := indexArchive(io.TeeReader(from, r.spool), func() int64 { return r.spool.size - start })
	if err != nil {
		return nil, err
	}
	// The checksum of the compression comes last. Some versions of tar add zeros after it.
	if _, err := io.Copy(io.Discard, from); err != nil && !errors.Is(err, gzip.ErrHeader) {
		return nil, err
	}
	a.content = io.NewSectionReader(r.spool.file, start, r.spool.size-start)
	return a, nil
}

func indexArchiveInPlace(content *io.SectionReader) (*archive, error) {
	a, err := indexArchive(content, func() int64 {
		offset, _ := content.Seek(0, io.SeekCurrent) // this cannot fail
		return offset
	})
	if err == nil {
		a.content = content
	}
	return a, err
}

// indexArchive finds the members of an archive. position returns how far the stream has been read.
func indexArchive(stream io.Reader, position func() int64) (*archive, error) {
	a := &archive{files: make(map[string]extent), links: make(map[string]string)}
	_, isInPlace := stream.(io.Seeker)
	members, nameBytes := tar.NewReader(stream), 0
	for count := 1; ; count++ {
		header, err := members.Next()
		if errors.Is(err, io.EOF) {
			return a, nil
		}
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return nil, err
		}
		nameBytes += len(header.Name) + len(header.Linkname)
		if count > maxArchiveMembers || nameBytes > maxMemberNameBytes {
			return nil, limitError(fmt.Sprintf("its archive has more than %d files, or their names take more than %s; "+
				"write it with `docker save`, and not with `docker export`", maxArchiveMembers, textutil.Bytes(maxMemberNameBytes)))
		}
		if !isInPlace && header.Size > maxStreamBytes-position() {
			return nil, errTooLarge
		}
		name := cleanPath(header.Name)
		switch header.Typeflag {
		case tar.TypeReg:
			a.files[name] = extent{position(), header.Size}
		case tar.TypeSymlink:
			a.links[name] = strings.Clone(header.Linkname)
		case tar.TypeLink:
			a.links[name] = strings.Clone(path.Join("/", header.Linkname))
		}
	}
}

// missingError is the name of a file that an archive or a layout lacks.
type missingError string

func (e missingError) Error() string { return fmt.Sprintf("it lacks the file %.200q", string(e)) }

// seekableStream lets package tar skip the content that it does not need.
type seekableStream struct{ *io.SectionReader }

func (seekableStream) Close() error { return nil }

func (a *archive) findMember(name string) (blob, error) {
	resolved, err := resolveLinks(name, func(name string) string { return a.links[name] })
	at, found := a.files[resolved]
	if err != nil || !found {
		return blob{}, missingError(name)
	}
	open := func() (io.ReadCloser, error) {
		return seekableStream{io.NewSectionReader(a.content, at.offset, at.length)}, nil
	}
	return blob{size: at.length, open: open, isLocal: true}, nil
}

// incompleteExportError is a file that is missing in the output of a successful `docker save`. With its containerd store,
// Docker can run an image of which it has not kept all layers, so saving the image again would not help.
type incompleteExportError struct{ error }

func (e incompleteExportError) Unwrap() error { return e.error }

// findExportedMember is findMember for an archive that comes straight from Docker.
func (a *archive) findExportedMember(name string) (blob, error) {
	member, err := a.findMember(name)
	if err != nil {
		return blob{}, incompleteExportError{err}
	}
	return member, nil
}

// layoutFolder is the path of an OCI layout.
type layoutFolder string

func (dir layoutFolder) findMember(name string) (blob, error) {
	file := string(dir) + "/" + cleanPath(name)
	info, err := os.Stat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist), err == nil && !info.Mode().IsRegular():
		return blob{}, missingError(name)
	case err != nil:
		return blob{}, err
	}
	return blob{size: info.Size(), open: func() (io.ReadCloser, error) { return os.Open(file) }, isLocal: true}, nil
}

func explainArchiveError(err error) error {
	if isSelfExplanatory(err) {
		return err
	}
	if failure, found := errors.AsType[*fs.PathError](err); found {
		return fmt.Errorf("cannot read %q: %w", filepath.Clean(failure.Path), failure.Err)
	}
	if _, isIncomplete := errors.AsType[incompleteExportError](err); isIncomplete {
		return fmt.Errorf("the copy of the image in Docker is incomplete (%w); upgrade Docker, and pull the image again, or pull its base image and build it again", err)
	}
	return fmt.Errorf("the archive is damaged or is not an image (%w); save the image again", err)
}

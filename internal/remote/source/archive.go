package source

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/flate"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
)

const tarBlockSize = 512

var (
	// zipPrograms are the extensions of zip files that are used as they are.
	zipPrograms       = []string{".jar", ".war", ".pyz", ".whl"}
	archiveExtensions = []string{".tar", ".tgz", ".tbz2", ".zip"}
	// unsupportedFormats has the first bytes of the formats that cannot be unpacked.
	unsupportedFormats = map[string]string{"xz": "\xfd7zXZ\x00", "zstd": "\x28\xb5\x2f\xfd", "7z": "7z\xbc\xaf\x27\x1c", "rar": "Rar!\x1a\x07"}
)

// unpackDownload puts the content of a download into the folder. It tells the format from the first bytes. A download that is
// not an archive becomes an executable file with the given name.
func (u *unpacker) unpackDownload(ctx context.Context, file io.ReaderAt, size int64, name string) error {
	if size == 0 {
		return errors.New("the download is empty")
	}
	openRaw := func() (io.Reader, error) { return bufio.NewReader(io.NewSectionReader(file, 0, size)), nil }
	raw := bufio.NewReader(io.NewSectionReader(file, 0, size))
	head, _ := raw.Peek(tarBlockSize) // an error comes again with the next read
	startsWith := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	switch {
	case isTarHeader(head): // first, because a tar file begins with a file name, which may resemble anything
		return u.unpackStream(ctx, openRaw, name)
	case (startsWith("PK\x03\x04") || startsWith("PK\x05\x06")) && !slices.Contains(zipPrograms, path.Ext(name)):
		return u.unpackZip(ctx, file, size)
	case startsWith("\x1f\x8b"):
		open := func() (io.Reader, error) { return gzip.NewReader(io.NewSectionReader(file, 0, size)) }
		return u.unpackStream(ctx, open, strings.TrimSuffix(name, ".gz"))
	case startsWith("BZh"):
		open := func() (io.Reader, error) { return bzip2.NewReader(io.NewSectionReader(file, 0, size)), nil }
		return u.unpackStream(ctx, open, strings.TrimSuffix(name, ".bz2"))
	}
	for format, magic := range unsupportedFormats {
		if startsWith(magic) {
			return fmt.Errorf("the format %s is not supported; use tar, tar.gz, tar.bz2 or zip, or unpack it yourself and give files the folder", format)
		}
	}
	return u.unpackStream(ctx, openRaw, name)
}

// isTarHeader reports whether block has the mark of a POSIX or GNU header, or is a valid header of the format before them.
func isTarHeader(block []byte) bool {
	if len(block) < tarBlockSize {
		return false
	}
	const markOffset = 257
	_, err := tar.NewReader(bytes.NewReader(block)).Next()
	return err == nil || bytes.HasPrefix(block[markOffset:], []byte("ustar\x00")) || bytes.HasPrefix(block[markOffset:], []byte("ustar  \x00"))
}

// unpackStream unpacks a tar stream, or stores any other stream as a file with the given name.
// open returns the stream from its beginning.
func (u *unpacker) unpackStream(ctx context.Context, open func() (io.Reader, error), name string) error {
	limit := u.limit
	openLimited := func() (io.Reader, error) {
		stream, err := open()
		// This second limit also counts what never becomes an entry, such as an endless series of extended headers.
		return limitedReader{ctx, damageReader{stream}, new(limit)}, damagedError(err)
	}
	stream, err := openLimited()
	if err != nil {
		return err
	}
	head, err := io.ReadAll(io.LimitReader(stream, tarBlockSize))
	if err != nil {
		return err
	}
	stream = io.MultiReader(bytes.NewReader(head), stream)
	switch {
	case isTarHeader(head):
		return u.unpackTar(ctx, tar.NewReader(stream), openLimited)
	case slices.Contains(archiveExtensions, path.Ext(name)) || strings.Contains(name, ".tar."):
		return errors.New("it is named like an archive, but is empty or is not one; check that the URL leads to the file itself and not to a web page")
	case name == "" || name == "." || name == "..":
		return errors.New("it is not an archive, and the URL does not end in a name for the file")
	}
	u.singleFile = name
	return u.unpackMember(ctx, member{name: name, kind: folder.File, executable: true, modTime: time.Now(), size: unknownSize, content: stream})
}

// unpackTar writes the members of an archive. If there are many, it first counts them all in a stream from open.
func (u *unpacker) unpackTar(ctx context.Context, archive *tar.Reader, open func() (io.Reader, error)) error {
	for members := 0; ; members++ {
		if members == u.uncountedEntries {
			again, err := open()
			if err == nil {
				err = (&entryCounter{maxEntries: u.maxEntries}).countTar(again)
			}
			if err != nil {
				return err
			}
		}
		h, err := archive.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil && !errors.Is(err, tar.ErrInsecurePath): // unpackMember checks the name
			return damagedError(err)
		}
		m := member{name: h.Name, executable: h.Mode&0o111 != 0, modTime: h.ModTime, target: h.Linkname}
		switch h.Typeflag {
		case tar.TypeXGlobalHeader:
			continue
		case tar.TypeDir:
			m.kind = folder.Dir
		case tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse:
			m.kind, m.size, m.content = folder.File, h.Size, damageReader{archive}
		case tar.TypeSymlink:
			m.kind = folder.Symlink
		case tar.TypeLink:
			m.kind = folder.HardLink
		}
		if err := u.unpackMember(ctx, m); err != nil {
			return err
		}
	}
}

func (u *unpacker) unpackZip(ctx context.Context, file io.ReaderAt, size int64) error {
	if statedZipEntries(file, size) > uint64(u.maxEntries) {
		return tooManyEntriesError(u.maxEntries)
	}
	archive, err := zip.NewReader(file, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // unpackMember checks the names
		return damagedError(err)
	}
	// A zip file states all its sizes at its end, so it can be refused before anything is written.
	if len(archive.File) > u.maxEntries {
		return tooManyEntriesError(u.maxEntries)
	}
	limit := u.limit
	for _, f := range archive.File {
		if err := limit.subtract(int64(min(f.UncompressedSize64, math.MaxInt64))); err != nil {
			return err
		}
	}
	for _, f := range archive.File {
		if err := u.unpackZipEntry(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

func (u *unpacker) unpackZipEntry(ctx context.Context, f *zip.File) error {
	const encrypted, madeOnUnix = 1, 3
	if f.Flags&encrypted != 0 {
		return errors.New("the archive is encrypted; unpack it yourself and give files the folder")
	}
	m := member{name: f.Name, executable: f.Mode()&0o111 != 0, modTime: f.Modified}
	if f.CreatorVersion>>8 != madeOnUnix {
		m.name = strings.ReplaceAll(m.name, `\`, "/") // as some tools for Windows write it
	}
	if f.Mode().IsDir() || strings.HasSuffix(m.name, "/") {
		m.kind = folder.Dir
		return u.unpackMember(ctx, m)
	}
	content, err := f.Open()
	if err != nil {
		return damagedError(err)
	}
	defer content.Close()
	switch f.Mode().Type() {
	case 0:
		m.kind, m.size, m.content = folder.File, int64(f.UncompressedSize64), damageReader{content}
	case fs.ModeSymlink:
		target, err := io.ReadAll(io.LimitReader(content, maxPathBytes+1))
		if err != nil {
			return damagedError(err)
		}
		m.kind, m.target = folder.Symlink, string(target)
	}
	return u.unpackMember(ctx, m)
}

// damagedError explains the errors of the packages that read archives. It returns other errors unchanged.
func damagedError(err error) error {
	_, isBadBzip2 := errors.AsType[bzip2.StructuralError](err)
	_, isBadFlate := errors.AsType[flate.CorruptInputError](err)
	known := []error{io.ErrUnexpectedEOF, tar.ErrHeader, tar.ErrFieldTooLong, gzip.ErrHeader, gzip.ErrChecksum, zip.ErrFormat, zip.ErrChecksum, zip.ErrAlgorithm}
	if isBadBzip2 || isBadFlate || slices.Contains(known, err) {
		return fmt.Errorf("the archive is damaged or incomplete: %w", err)
	}
	return err
}

// damageReader applies damagedError to the errors of a reader.
type damageReader struct{ from io.Reader }

func (r damageReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	return n, damagedError(err)
}

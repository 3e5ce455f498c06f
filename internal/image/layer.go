package image

import (
	"archive/tar"
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"path"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/selfware/selfware/internal/folder"
	"github.com/selfware/selfware/internal/image/layout"
	"github.com/selfware/selfware/internal/textutil"
)

const (
	// maxNameBytes limits the memory for the paths, link targets and attributes in all layers of an image.
	maxNameBytes = 128 << 20
	// maxStreamBytes limits a layer or an archive after decompression, with the headers and the padding.
	maxStreamBytes = 2 * folder.MaxShippedBytes
	// maxZstdWindow limits the memory for decompression. It allows what the zstd command allows by default.
	maxZstdWindow = 128 << 20
)

// special is the kind of devices, sockets and pipes. They replace what lower layers have, and are then left out.
const special folder.Kind = 0

// limitError says which limit an image exceeds.
type limitError string

func (e limitError) Error() string { return "the image exceeds a limit: " + string(e) }

var (
	errTooLarge       = limitError("its layers have more than " + textutil.Bytes(folder.MaxShippedBytes) + "; move large data into a volume")
	errTooManyEntries = limitError("its layers have more than " + strconv.Itoa(folder.MaxEntries) + " files and folders")
)

// layer lists the entries of a layer in the order of its archive, with the whiteouts. Paths and the targets of hard links
// are clean and relative to the root.
type layer []folder.Entry

// usedLimits counts what the layers of an image have used of the limits.
type usedLimits struct {
	entries, nameBytes int
	bytes              int64
}

// countEntry adds an entry to the counts, and fails if that exceeds a limit.
func (u *usedLimits) countEntry(e *folder.Entry) error {
	u.entries++
	u.nameBytes += len(e.Path) + len(e.Target)
	for _, x := range e.Xattrs {
		u.nameBytes += len(x.Value)
	}
	switch {
	case e.Size > folder.MaxShippedBytes-u.bytes:
		return errTooLarge
	case u.entries > folder.MaxEntries:
		return errTooManyEntries
	case u.nameBytes > maxNameBytes:
		return limitError("its paths take more than " + textutil.Bytes(maxNameBytes))
	}
	u.bytes += e.Size
	return checkPathLength(e.Path)
}

// readLayer reads a layer, which may be compressed, and puts its content into the spool. diffID is the digest of the layer
// without compression.
func readLayer(ctx context.Context, from io.Reader, diffID v1.Hash, to *spool, used *usedLimits) (layer, error) {
	hash, err := v1.Hasher(diffID.Algorithm)
	if err != nil {
		return nil, err
	}
	plain, _, err := decompress(from)
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	stream := io.TeeReader(newBoundedReader(ctx, plain, nil), hash)
	entries, err := readEntries(tar.NewReader(stream), to, used)
	if err != nil {
		return nil, err
	}
	// The digests also cover the padding after the last entry.
	if _, err := io.Copy(io.Discard, stream); err != nil {
		return nil, err
	}
	if hex.EncodeToString(hash.Sum(nil)) != diffID.Hex {
		return nil, errors.New("the content of the layer does not match its digest")
	}
	return entries, nil
}

func readEntries(archive *tar.Reader, to *spool, used *usedLimits) (entries layer, err error) {
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return entries, nil
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			return nil, err
		case header.Typeflag == tar.TypeXGlobalHeader:
			continue
		}
		e := entryFromHeader(header)
		if err := used.countEntry(&e); err != nil {
			return nil, err
		}
		e.Blocks, err = to.addFile(archive, e.Size)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
}

// entryFromHeader returns an entry without Blocks. An owner that containers cannot have becomes layout.IDCount.
func entryFromHeader(h *tar.Header) folder.Entry {
	e := folder.Entry{
		Path: cleanPath(h.Name), Mode: uint32(h.Mode & 0o7777), UID: boundID(h.Uid), GID: boundID(h.Gid), ModTime: h.ModTime.UnixNano(),
	}
	switch h.Typeflag {
	case tar.TypeDir:
		e.Kind = folder.Dir
	case tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse:
		e.Kind, e.Size = folder.File, h.Size
		if value := h.PAXRecords["SCHILY.xattr."+folder.CapabilityXattr]; value != "" {
			e.Xattrs = []folder.Xattr{{Name: folder.CapabilityXattr, Value: []byte(value)}}
		}
	case tar.TypeSymlink:
		e.Kind, e.Mode, e.Target = folder.Symlink, folder.ModeSymlink, strings.Clone(h.Linkname)
	case tar.TypeLink:
		return folder.Entry{Path: e.Path, Kind: folder.HardLink, Target: cleanPath(h.Linkname)}
	default:
		e.Kind = special
	}
	return e
}

func boundID(id int) uint32 {
	if id < 0 || id > layout.IDCount {
		return layout.IDCount
	}
	return uint32(id)
}

// cleanPath returns a name as a path relative to the root, which is "". The name ".." never leads above the root.
func cleanPath(name string) string { return strings.Clone(path.Clean("/" + name)[1:]) }

// decompress recognizes gzip and zstd by their first bytes, because media types are often wrong and archives have none.
// Any other content is returned as it is.
func decompress(from io.Reader) (plain io.ReadCloser, compressed bool, err error) {
	buffered := bufio.NewReaderSize(from, folder.BlockSize)
	head, err := buffered.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, false, err
	}
	isSkippableFrame := len(head) == 4 && head[0]&0xf0 == 0x50 && string(head[1:]) == "\x2a\x4d\x18"
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b\x08")):
		plain, err = gzip.NewReader(buffered)
		return plain, true, err
	case string(head) == "\x28\xb5\x2f\xfd", isSkippableFrame:
		decoder, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxZstdWindow))
		if err != nil {
			return nil, true, err
		}
		return decoder.IOReadCloser(), true, nil
	}
	return io.NopCloser(buffered), false, nil
}

// boundedReader fails after maxStreamBytes, or when its context is done.
type boundedReader struct {
	ctx      context.Context
	from     io.Reader
	done     int64
	progress func(done int64) // may be nil
}

func newBoundedReader(ctx context.Context, from io.Reader, progress func(done int64)) io.Reader {
	return &boundedReader{ctx: ctx, from: from, progress: progress}
}

func (r *boundedReader) Read(p []byte) (int, error) {
	switch {
	case r.ctx.Err() != nil:
		return 0, context.Cause(r.ctx)
	case r.done > maxStreamBytes:
		return 0, errTooLarge
	}
	n, err := r.from.Read(p)
	r.done += int64(n)
	if r.progress != nil {
		r.progress(r.done)
	}
	return n, err
}

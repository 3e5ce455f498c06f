package image

import (
	"archive/tar"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"path"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

// special is the kind of devices, sockets and pipes. They replace what lower layers have, and are then left out.
const special folder.Kind = 0

// layer lists the entries of a layer in the order of its archive, with the whiteouts. Paths and the targets of hard links
// are clean and relative to the root.
type layer []folder.Entry

// readLayer reads a layer, which may be compressed. It puts its content into the spool, and returns the part of the log
// that has its entries. diffID is the digest of the layer without compression.
func (r *Reader) readLayer(ctx context.Context, from io.Reader, diffID v1.Hash, used *usedLimits) (extent, error) {
	hash, err := v1.Hasher(diffID.Algorithm)
	if err != nil {
		return extent{}, err
	}
	plain, _, err := decompress(from)
	if err != nil {
		return extent{}, err
	}
	defer plain.Close()
	stream := io.TeeReader(newBoundedReader(ctx, plain, nil), hash)
	archive := tar.NewReader(stream)
	entries, err := r.entries.appendLayer(func(add func(*loggedEntry) error) error {
		return visitEntries(archive, used, func(e *folder.Entry) error {
			logged, err := r.spool.addFile(*e, archive)
			if err != nil {
				return err
			}
			return add(logged)
		})
	})
	if err != nil {
		return extent{}, err
	}
	// The digests also cover the padding after the last entry.
	if _, err := io.Copy(io.Discard, stream); err != nil {
		return extent{}, err
	}
	if hex.EncodeToString(hash.Sum(nil)) != diffID.Hex {
		return extent{}, errors.New("the content of the layer does not match its digest")
	}
	return entries, nil
}

// visitEntries calls visit with each entry that is within the limits, before its content is read.
func visitEntries(archive *tar.Reader, used *usedLimits, visit func(*folder.Entry) error) error {
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			return err
		case header.Typeflag == tar.TypeXGlobalHeader:
			continue
		}
		e := entryFromHeader(header)
		if err := used.countEntry(&e); err != nil {
			return err
		}
		if err := visit(&e); err != nil {
			return err
		}
	}
}

// loadEntries returns a layer from the log, and makes its blocks available.
func (r *Reader) loadEntries(at extent) (entries layer, err error) {
	err = r.entries.visitLayer(at, func(e *loggedEntry) error {
		r.spool.registerBlocks(e)
		entries = append(entries, e.Entry)
		return nil
	})
	return entries, err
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

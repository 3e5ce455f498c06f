package imagetest

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/klauspost/compress/zstd"
)

// File is a file, a folder or a symbolic link in a layer. Missing parents are implied, and belong to root.
type File struct {
	// Path is absolute. It ends with a slash for a folder.
	Path string
	Data string
	// Link makes the File a symbolic link to this target.
	Link string
	// Mode has the bits of chmod(2). The default is 0o755 for a folder and if Data begins with "#!", and otherwise 0o644.
	Mode     int64
	UID, GID int

	// source is the file of this machine that has the content, if Data does not. sourceInfo describes it.
	source     string
	sourceInfo fs.FileInfo
}

// fileTime is the time of all files that are not copied from the machine, so that digests are the same in each run.
var fileTime = time.Date(2024, time.January, 1, 0, 0, 0, 0, time.UTC)

func (f File) tarHeader() *tar.Header {
	h := &tar.Header{Name: strings.TrimPrefix(f.Path, "/"), Uid: f.UID, Gid: f.GID, ModTime: fileTime, Mode: cmp.Or(f.Mode, 0o755)}
	switch {
	case f.Link != "":
		h.Typeflag, h.Linkname, h.Mode = tar.TypeSymlink, f.Link, 0o777
	case strings.HasSuffix(f.Path, "/"):
		h.Typeflag = tar.TypeDir
	case f.source != "":
		h.Typeflag, h.Size, h.ModTime = tar.TypeReg, f.sourceInfo.Size(), f.sourceInfo.ModTime().Truncate(time.Second)
	default:
		h.Typeflag, h.Size = tar.TypeReg, int64(len(f.Data))
		if f.Mode == 0 && !strings.HasPrefix(f.Data, "#!") {
			h.Mode = 0o644
		}
	}
	return h
}

func (f File) writeTo(archive *tar.Writer) error {
	if err := archive.WriteHeader(f.tarHeader()); err != nil {
		return err
	}
	if f.source == "" {
		_, err := io.WriteString(archive, f.Data)
		return err
	}
	content, err := os.Open(f.source)
	if err != nil {
		return err
	}
	defer content.Close()
	_, err = io.Copy(archive, content)
	return err
}

// blobInfo identifies the bytes of a layer.
type blobInfo struct {
	Digest v1.Hash
	Size   int64
}

// layerInfo describes a layer as it is stored, and as a plain tar archive.
type layerInfo struct {
	Stored, Plain blobInfo
	IsZstd        bool
}

// layer implements partial.CompressedLayer. It knows its digests, so that no layer is read until it is used.
type layer struct {
	layerInfo
	mediaType types.MediaType
	open      func() (io.ReadCloser, error)
}

func (l layer) Digest() (v1.Hash, error)            { return l.Stored.Digest, nil }
func (l layer) DiffID() (v1.Hash, error)            { return l.Plain.Digest, nil }
func (l layer) Size() (int64, error)                { return l.Stored.Size, nil }
func (l layer) MediaType() (types.MediaType, error) { return l.mediaType, nil }
func (l layer) Compressed() (io.ReadCloser, error)  { return l.open() }

// openPlain returns the layer's tar archive.
func (l layer) openPlain() (io.ReadCloser, error) {
	full, err := partial.CompressedToLayer(l)
	if err != nil {
		return nil, err
	}
	return full.Uncompressed()
}

// withoutCompression returns the layer as "docker save" stores it.
func (l layer) withoutCompression() layer {
	return layer{Stored: l.Plain, Plain: l.Plain, open: l.openPlain}
}

// blobMeter is a writer that finds the blobInfo of what is written to it.
type blobMeter struct {
	hash hash.Hash
	size int64
}

func (m *blobMeter) Write(data []byte) (int, error) {
	m.size += int64(len(data))
	return m.hash.Write(data)
}

func (m *blobMeter) blobInfo() blobInfo {
	return blobInfo{Digest: v1.Hash{Algorithm: "sha256", Hex: hex.EncodeToString(m.hash.Sum(nil))}, Size: m.size}
}

// writeLayer writes the files in their order, with the fastest level of gzip or zstd.
func writeLayer(w io.Writer, files []File, isZstd bool) (layerInfo, error) {
	stored, plain := &blobMeter{hash: sha256.New()}, &blobMeter{hash: sha256.New()}
	var compressor io.WriteCloser
	var err error
	if isZstd {
		compressor, err = zstd.NewWriter(io.MultiWriter(w, stored), zstd.WithEncoderLevel(zstd.SpeedFastest))
	} else {
		compressor, err = gzip.NewWriterLevel(io.MultiWriter(w, stored), gzip.BestSpeed)
	}
	if err != nil {
		return layerInfo{}, err
	}
	archive := tar.NewWriter(io.MultiWriter(compressor, plain))
	for _, f := range files {
		if err := f.writeTo(archive); err != nil {
			return layerInfo{}, errors.Join(err, compressor.Close())
		}
	}
	err = errors.Join(archive.Close(), compressor.Close())
	return layerInfo{Stored: stored.blobInfo(), Plain: plain.blobInfo(), IsZstd: isZstd}, err
}

// newMemoryLayer returns a layer that is compressed with gzip.
func newMemoryLayer(files []File) (layer, error) {
	var blob bytes.Buffer
	info, err := writeLayer(&blob, files, false)
	return layer{layerInfo: info, open: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(blob.Bytes())), nil }}, err
}

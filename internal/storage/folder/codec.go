package folder

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
)

// An encoded manifest is manifestMagic, one byte for the version, and a body that is compressed with DEFLATE. The
// body is a sequence of CBOR items in the core deterministic encoding: the number of entries, each entry (see wire.go),
// and then the hashes of each file that is not empty, as a byte string. The hashes come last because they do not
// compress, and would spoil the compression of the names.
//
// Digests are computed from the body before compression, and are stored in the cluster's state. So the body of
// version 1 must never change.
const (
	manifestMagic   = "SWFM"
	manifestVersion = 1
	manifestHeader  = manifestMagic + string(rune(manifestVersion))
)

// bodyChunkBytes is about how much of the body writeBody passes on at once.
const bodyChunkBytes = 16 << 10

var errManifestTooLarge = fmt.Errorf("%w: its manifest has more than %d MiB", ErrTooLarge, MaxManifestBytes>>20)

// mustSucceed is for calls that fail only if their constant arguments are wrong.
func mustSucceed[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Digest identifies the content of the folder: "sha256:" and 64 hex digits. It covers everything but the times.
func (m *Manifest) Digest() string { return m.hashBody(false) }

// Checksum is like Digest, but also covers the times.
func (m *Manifest) Checksum() string { return m.hashBody(true) }

func (m *Manifest) hashBody(withTimes bool) string {
	hash := sha256.New()
	hash.Write([]byte(manifestHeader))
	m.writeBody(func(chunk []byte) { hash.Write(chunk) }, withTimes)
	return "sha256:" + hex.EncodeToString(hash.Sum(nil))
}

// writeBody passes the body to write, in chunks that are valid only during the call.
func (m *Manifest) writeBody(write func(chunk []byte), withTimes bool) {
	chunk := appendHead(nil, cborUnsigned, uint64(len(m.Entries)))
	writeIfFull := func() {
		if len(chunk) >= bodyChunkBytes {
			write(chunk)
			chunk = chunk[:0]
		}
	}
	previous := &Entry{}
	for i := range m.Entries {
		chunk, previous = appendEntry(chunk, previous, &m.Entries[i], withTimes), &m.Entries[i]
		writeIfFull()
	}
	for i := range m.Entries {
		blocks := m.Entries[i].Blocks
		if len(blocks) > 0 {
			chunk = appendHead(chunk, cborBytes, uint64(len(blocks))*sha256.Size)
		}
		for block := range blocks {
			chunk = append(chunk, blocks[block][:]...)
			writeIfFull()
		}
	}
	write(chunk)
}

// Encode validates the manifest, and returns its compressed form for the network and for the disk.
func (m *Manifest) Encode() ([]byte, error) {
	if err := m.Validate(); err != nil {
		return nil, err
	}
	out := bytes.NewBufferString(manifestHeader)
	compressor := mustSucceed(flate.NewWriter(out, flate.DefaultCompression))
	bodyLen := 0
	m.writeBody(func(chunk []byte) {
		bodyLen += len(chunk)
		compressor.Write(chunk) // Close returns the first error.
	}, true)
	if err := compressor.Close(); err != nil {
		return nil, err
	}
	if max(bodyLen, out.Len()) > MaxManifestBytes {
		return nil, errManifestTooLarge
	}
	return out.Bytes(), nil
}

// Decode parses and validates the result of Encode. The data may come from an untrusted source.
func Decode(data []byte) (*Manifest, error) {
	body, err := decompressBody(data)
	if err != nil {
		return nil, fmt.Errorf("invalid manifest: %w", err)
	}
	m, err := decodeBody(body)
	if err != nil {
		return nil, fmt.Errorf("invalid manifest: %w", err)
	}
	return m, nil
}

func decompressBody(data []byte) ([]byte, error) {
	rest, found := bytes.CutPrefix(data, []byte(manifestMagic))
	switch {
	case len(data) > MaxManifestBytes:
		return nil, errManifestTooLarge
	case !found || len(rest) == 0 || rest[0] == 0:
		return nil, errors.New("the header is missing")
	case rest[0] > manifestVersion:
		return nil, fmt.Errorf("%w (format %d)", ErrNewerFormat, rest[0])
	}
	compressed := bytes.NewReader(rest[1:])
	// Most of a body is hashes, which do not compress, so it rarely outgrows this buffer.
	body := bytes.NewBuffer(make([]byte, 0, min(2*len(data), MaxManifestBytes)+bytes.MinRead))
	_, err := body.ReadFrom(io.LimitReader(flate.NewReader(compressed), MaxManifestBytes+1))
	switch {
	case err != nil:
		return nil, err
	case body.Len() > MaxManifestBytes:
		return nil, errManifestTooLarge
	case compressed.Len() > 0:
		return nil, errors.New("there are bytes after its end")
	}
	return body.Bytes(), nil
}

func decodeBody(body []byte) (*Manifest, error) {
	items := &itemReader{rest: body}
	entries, err := decodeEntries(items)
	if err != nil {
		return nil, err
	}
	for i := range entries {
		if err := decodeHashes(items, &entries[i]); err != nil {
			return nil, err
		}
	}
	m := &Manifest{Entries: entries}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	// CBOR has several ways to write a value. Accept only the one that Encode uses.
	same := true
	m.writeBody(func(chunk []byte) {
		if same {
			body, same = bytes.CutPrefix(body, chunk)
		}
	}, true)
	if !same || len(body) > 0 {
		return nil, errors.New("it is not in the deterministic encoding")
	}
	return m, nil
}

func decodeEntries(items *itemReader) ([]Entry, error) {
	count := items.readHead(cborUnsigned)
	entries := make([]Entry, 0, min(count, MaxEntries, uint64(len(items.rest)/entryFields)))
	var used usedLimits
	var e Entry
	for range count {
		e = items.readEntry(&e)
		if items.err != nil {
			return nil, fmt.Errorf("entry %d: %w", len(entries), items.err)
		}
		if err := used.countEntry(&e); err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	return entries, items.err
}

func decodeHashes(items *itemReader, e *Entry) error {
	count := BlockCount(e.Size)
	if count == 0 {
		return nil
	}
	hashes := items.readByteString()
	if items.err != nil {
		return fmt.Errorf("the hashes of %.300q: %w", e.Path, items.err)
	}
	if len(hashes) != count*sha256.Size {
		return fmt.Errorf("the hashes of %.300q do not match its size of %d bytes", e.Path, e.Size)
	}
	e.Blocks = make([]Hash, count)
	for i := range e.Blocks {
		e.Blocks[i] = Hash(hashes[i*sha256.Size:])
	}
	return nil
}

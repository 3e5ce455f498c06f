package folder

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/fxamacker/cbor/v2"
)

// An encoded manifest is manifestMagic, one byte for the version, and a body that is compressed with DEFLATE. The
// body is a sequence of CBOR items in the core deterministic encoding: the number of entries, a wireEntry for each,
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

type wireEntry struct {
	_ struct{} `cbor:",toarray"`
	// The path is the first Shared bytes of the previous entry's path, followed by Suffix.
	Shared   uint16
	Suffix   cbor.ByteString
	Kind     Kind
	Mode     uint32
	UID, GID uint32
	Target   cbor.ByteString
	Xattrs   []wireXattr
	// TimeStep is the difference to the previous entry's time. It may wrap around.
	TimeStep int64
	Size     int64
}

type wireXattr struct {
	_           struct{} `cbor:",toarray"`
	Name, Value cbor.ByteString
}

var (
	cborEncoding = mustSucceed(cbor.CoreDetEncOptions().EncMode())
	cborDecoding = mustSucceed(cbor.DecOptions{
		MaxArrayElements: maxXattrs,
		MaxNestedLevels:  4,
		IndefLength:      cbor.IndefLengthForbidden,
		TagsMd:           cbor.TagsForbidden,
	}.DecMode())

	errManifestTooLarge = fmt.Errorf("%w: its manifest has more than %d MiB", ErrTooLarge, MaxManifestBytes>>20)
)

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
	m.writeBody(func(item []byte) { hash.Write(item) }, withTimes)
	return "sha256:" + hex.EncodeToString(hash.Sum(nil))
}

// writeBody passes the CBOR items of the body to write.
func (m *Manifest) writeBody(write func(item []byte), withTimes bool) {
	write(mustSucceed(cborEncoding.Marshal(len(m.Entries))))
	previous := &Entry{}
	for i := range m.Entries {
		wire := toWireEntry(previous, &m.Entries[i])
		if !withTimes {
			wire.TimeStep = 0
		}
		write(mustSucceed(cborEncoding.Marshal(&wire)))
		previous = &m.Entries[i]
	}
	var hashes []byte
	for i := range m.Entries {
		hashes = hashes[:0]
		for _, hash := range m.Entries[i].Blocks {
			hashes = append(hashes, hash[:]...)
		}
		if len(hashes) > 0 {
			write(mustSucceed(cborEncoding.Marshal(hashes)))
		}
	}
}

func toWireEntry(previous, e *Entry) wireEntry {
	shared := min(commonPrefixLen(previous.Path, e.Path), maxPathLen)
	wire := wireEntry{
		Shared: uint16(shared), Suffix: cbor.ByteString(e.Path[shared:]),
		Kind: e.Kind, Mode: e.Mode, UID: e.UID, GID: e.GID, Target: cbor.ByteString(e.Target),
		TimeStep: e.ModTime - previous.ModTime, Size: e.Size,
	}
	for _, x := range e.Xattrs {
		wire.Xattrs = append(wire.Xattrs, wireXattr{Name: cbor.ByteString(x.Name), Value: cbor.ByteString(x.Value)})
	}
	return wire
}

func fromWireEntry(previous *Entry, wire *wireEntry) (Entry, error) {
	if int(wire.Shared) > len(previous.Path) {
		return Entry{}, errors.New("a path shares more bytes than the previous path has")
	}
	e := Entry{
		Path: previous.Path[:wire.Shared] + string(wire.Suffix),
		Kind: wire.Kind, Mode: wire.Mode, UID: wire.UID, GID: wire.GID, Target: string(wire.Target),
		ModTime: previous.ModTime + wire.TimeStep, Size: wire.Size,
	}
	for _, x := range wire.Xattrs {
		e.Xattrs = append(e.Xattrs, Xattr{Name: string(x.Name), Value: []byte(x.Value)})
	}
	return e, nil
}

// Encode validates the manifest, and returns its compressed form for the network and for the disk.
func (m *Manifest) Encode() ([]byte, error) {
	if err := m.Validate(); err != nil {
		return nil, err
	}
	out := bytes.NewBufferString(manifestHeader)
	compressor := mustSucceed(flate.NewWriter(out, flate.DefaultCompression))
	bodyLen := 0
	m.writeBody(func(item []byte) {
		bodyLen += len(item)
		compressor.Write(item) // Close returns the first error.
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
	body, err := io.ReadAll(io.LimitReader(flate.NewReader(compressed), MaxManifestBytes+1))
	switch {
	case err != nil:
		return nil, err
	case len(body) > MaxManifestBytes:
		return nil, errManifestTooLarge
	case compressed.Len() > 0:
		return nil, errors.New("there are bytes after its end")
	}
	return body, nil
}

func decodeBody(body []byte) (*Manifest, error) {
	entries, rest, err := decodeEntries(body)
	if err != nil {
		return nil, err
	}
	for i := range entries {
		if rest, err = decodeHashes(rest, &entries[i]); err != nil {
			return nil, err
		}
	}
	m := &Manifest{Entries: entries}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	// CBOR has several ways to write a value. Accept only the one that Encode uses.
	same := true
	m.writeBody(func(item []byte) {
		if same {
			body, same = bytes.CutPrefix(body, item)
		}
	}, true)
	if !same || len(body) > 0 {
		return nil, errors.New("it is not in the deterministic encoding")
	}
	return m, nil
}

func decodeEntries(body []byte) (entries []Entry, rest []byte, err error) {
	var count uint64
	if rest, err = cborDecoding.UnmarshalFirst(body, &count); err != nil {
		return nil, nil, err
	}
	var used usedLimits
	var e Entry
	for range count {
		var wire wireEntry
		if rest, err = cborDecoding.UnmarshalFirst(rest, &wire); err != nil {
			return nil, nil, fmt.Errorf("entry %d: %w", len(entries), err)
		}
		if e, err = fromWireEntry(&e, &wire); err != nil {
			return nil, nil, err
		}
		if err := used.countEntry(&e); err != nil {
			return nil, nil, err
		}
		entries = append(entries, e)
	}
	return entries, rest, nil
}

func decodeHashes(data []byte, e *Entry) (rest []byte, err error) {
	count := BlockCount(e.Size)
	if count == 0 {
		return data, nil
	}
	var hashes []byte
	if rest, err = cborDecoding.UnmarshalFirst(data, &hashes); err != nil {
		return nil, fmt.Errorf("the hashes of %.300q: %w", e.Path, err)
	}
	if len(hashes) != count*sha256.Size {
		return nil, fmt.Errorf("the hashes of %.300q do not match its size of %d bytes", e.Path, e.Size)
	}
	e.Blocks = make([]Hash, count)
	for i := range e.Blocks {
		e.Blocks[i] = Hash(hashes[i*sha256.Size:])
	}
	return rest, nil
}

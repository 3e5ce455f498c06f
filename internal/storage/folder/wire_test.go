package folder

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/test/seed"
)

// wireEntry and wireXattr are the types with which version 0.3 writes an entry, through a CBOR library.
type wireEntry struct {
	_        struct{} `cbor:",toarray"`
	Shared   uint16
	Suffix   cbor.ByteString
	Kind     Kind
	Mode     uint32
	UID, GID uint32
	Target   cbor.ByteString
	Xattrs   []wireXattr
	TimeStep int64
	Size     int64
}

type wireXattr struct {
	_           struct{} `cbor:",toarray"`
	Name, Value cbor.ByteString
}

func TestEntriesAreWrittenAsByACBORLibrary(t *testing.T) {
	library := mustSucceed(cbor.CoreDetEncOptions().EncMode())
	for _, n := range []int64{0, 23, 24, 255, 256, 65535, 65536, math.MaxUint32, math.MaxUint32 + 1, math.MaxInt64} {
		text := strings.Repeat("\xff", int(min(n, 70_000)))
		previous := &Entry{Path: text[:min(len(text), 300)]}
		e := Entry{Path: previous.Path + text, Kind: Kind(n), Mode: uint32(n), UID: uint32(n + 1), GID: uint32(n - 1), Target: text, ModTime: ^n, Size: n}
		wire := wireEntry{
			Shared: uint16(len(previous.Path)), Suffix: cbor.ByteString(text), Kind: e.Kind, Mode: e.Mode, UID: e.UID, GID: e.GID,
			Target: cbor.ByteString(text), TimeStep: e.ModTime, Size: e.Size,
		}
		for range n % 25 {
			e.Xattrs, wire.Xattrs = append(e.Xattrs, Xattr{"name", []byte(text)}), append(wire.Xattrs, wireXattr{Name: "name", Value: cbor.ByteString(text)})
		}
		want := mustSucceed(library.Marshal(wire))
		if !bytes.Equal(appendEntry(nil, previous, &e, true), want) {
			t.Errorf("%d is written differently", n)
		}
		items := itemReader{rest: want}
		got := items.readEntry(previous)
		if items.err != nil || len(items.rest) > 0 || got.Path != e.Path || got.ModTime != e.ModTime || !equalExceptTime(&got, &e) {
			t.Errorf("%d is read differently (error: %v)", n, items.err)
		}
	}
}

func TestOnlyTheWrittenFormOfABodyIsAccepted(t *testing.T) {
	body := bodyOf(volumeManifest())
	for i := range body {
		if _, err := decodeBody(body[:i]); err == nil {
			t.Errorf("the first %d bytes were accepted", i)
		}
		for _, b := range []byte{0, 0x18, 0x1b, 0x1f, 0x3b, 0x5b, 0x60, 0x80, 0x9b, cborNull} {
			changed := slices.Clone(body)
			changed[i] = b
			if m, err := decodeBody(changed); err == nil && !bytes.Equal(bodyOf(m), changed) {
				t.Errorf("%#x at byte %d was accepted", b, i)
			}
		}
	}
}

func TestIndexTellsSimilarHashesApart(t *testing.T) {
	random, file := seed.Rand(t), Entry{Path: "a", Kind: File, Size: 200 * BlockSize}
	for range BlockCount(file.Size) {
		file.Blocks = append(file.Blocks, Hash{0: byte(random.IntN(3)), 5: byte(random.IntN(3)), 31: byte(random.IntN(3))})
	}
	index := NewIndex(manifestOf(file))
	needed := index.Needed()
	for number, hash := range file.Blocks {
		var want []int32
		for other := range file.Blocks {
			if file.Blocks[other] == hash && !hash.IsHole() {
				want = append(want, int32(other))
			}
		}
		if !slices.Equal(index.numbersOf(hash), want) || want != nil && !slices.Equal(index.duplicatesOf(number), want) {
			t.Fatalf("block %d is not found at %v", number, want)
		}
		if needed.Has(number) != (want != nil && int(want[0]) == number) {
			t.Fatalf("block %d, which is at %v, is needed: %v", number, want, needed.Has(number))
		}
	}
}

package folder

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/seed"
)

func dirEntry(path string) Entry { return Entry{Path: path, Kind: Dir, Mode: ModeExecutable} }

func linkEntry(path, target string) Entry {
	return Entry{Path: path, Kind: Symlink, Mode: ModeSymlink, Target: target}
}

func fileEntry(path, data string) Entry {
	e := Entry{Path: path, Kind: File, Mode: ModeReadOnly, Size: int64(len(data))}
	for block := range slices.Chunk([]byte(data), BlockSize) {
		e.Blocks = append(e.Blocks, HashBlock(block))
	}
	return e
}

func manifestOf(entries ...Entry) *Manifest {
	return &Manifest{Entries: append([]Entry{dirEntry(".")}, entries...)}
}

// volumeManifest uses every field.
func volumeManifest() *Manifest {
	file := fileEntry("a/\xff\n", string(zeroBlock[:])+"end")
	file.Mode, file.UID, file.GID, file.ModTime = 0o4755, 1000, math.MaxUint32, math.MinInt64
	file.Xattrs = []Xattr{{"security.capability", []byte{1, 0, 2}}, {"user.empty", []byte{}}}
	link := linkEntry("a.link", "/etc/\xfe")
	link.ModTime = math.MaxInt64
	return manifestOf(dirEntry("a"), file, link, Entry{Path: "b", Kind: HardLink, Target: file.Path}, fileEntry("empty", ""))
}

func bodyOf(m *Manifest) (body []byte) {
	m.writeBody(func(item []byte) { body = append(body, item...) }, true)
	return body
}

// compressBody encodes a manifest's body without checking it.
func compressBody(body []byte) []byte {
	out := bytes.NewBufferString(manifestHeader)
	w := mustSucceed(flate.NewWriter(out, flate.BestSpeed))
	w.Write(body)
	w.Close()
	return out.Bytes()
}

func TestManifestSurvivesEncoding(t *testing.T) {
	data, err := volumeManifest().Encode()
	check(t, err)
	got, err := Decode(data)
	check(t, err)
	if !reflect.DeepEqual(got, volumeManifest()) {
		t.Errorf("got %+v", got)
	}
}

// Digests are stored in clusters. If this test fails, the format has changed.
func TestDigestIsStable(t *testing.T) {
	const want = "sha256:390e0beff2f8f55eae28408700ada322c636bf68661de48f6965cfdc49ec33b1"
	if got := volumeManifest().Digest(); got != want {
		t.Errorf("got %s", got)
	}
}

func TestDigestCoversAllButTimes(t *testing.T) {
	original := volumeManifest()
	for name, change := range map[string]func(*Entry){
		"time":   func(e *Entry) { e.ModTime++ },
		"path":   func(e *Entry) { e.Path += "x" },
		"kind":   func(e *Entry) { e.Kind++ },
		"mode":   func(e *Entry) { e.Mode++ },
		"user":   func(e *Entry) { e.UID++ },
		"group":  func(e *Entry) { e.GID-- },
		"size":   func(e *Entry) { e.Size++ },
		"block":  func(e *Entry) { e.Blocks[1][31]++ },
		"target": func(e *Entry) { e.Target = "x" },
		"xattr":  func(e *Entry) { e.Xattrs[0].Value[0]++ },
	} {
		m := volumeManifest()
		change(&m.Entries[2])
		if (m.Digest() == original.Digest()) != (name == "time") || m.Checksum() == original.Checksum() {
			t.Errorf("%s: the digest or the checksum is wrong", name)
		}
		if changes := Diff(original, m); (len(changes.Changed)+len(changes.Added) == 0) != (name == "time") {
			t.Errorf("%s: got %+v", name, changes)
		}
	}
}

func TestInvalidManifestsAreRefused(t *testing.T) {
	for _, c := range []struct {
		m    *Manifest
		want string
	}{
		{&Manifest{}, "first entry"},
		{&Manifest{Entries: []Entry{fileEntry(".", "")}}, "first entry"},
		{manifestOf(dirEntry("..")), "must be relative"},
		{manifestOf(dirEntry(".")), "must be relative"},
		{manifestOf(dirEntry("/etc")), "must be relative"},
		{manifestOf(dirEntry("a"), dirEntry("a/../b")), "must be relative"},
		{manifestOf(dirEntry("a"), dirEntry("a/")), "must be relative"},
		{manifestOf(dirEntry("a\x00")), "zero byte"},
		{manifestOf(dirEntry(strings.Repeat("n", 256))), "longer than 255"},
		{manifestOf(dirEntry(strings.Repeat("n", 4096))), "longer than 4095"},
		{manifestOf(dirEntry(strings.Repeat("n/", MaxDepth) + "n")), "levels deep"},
		{manifestOf(dirEntry("a"), dirEntry("a")), "listed twice"},
		{manifestOf(dirEntry("a"), dirEntry("a.b"), dirEntry("a/b")), "out of order"},
		{manifestOf(dirEntry("a"), dirEntry("ab/c")), "parent"},
		{manifestOf(linkEntry("a", "b"), dirEntry("a/b")), "parent"},
		{manifestOf(fileEntry("a", ""), dirEntry("a/b")), "parent"},
		{manifestOf(Entry{Path: "a", Kind: 9}), "unknown kind"},
		{manifestOf(Entry{Path: "a", Kind: File, Mode: 0o10000}), "invalid mode"},
		{manifestOf(Entry{Path: "a", Kind: File, Size: -1}), "invalid size"},
		{manifestOf(Entry{Path: "a", Kind: Dir, Size: 1, Blocks: []Hash{{}}}), "invalid size"},
		{manifestOf(Entry{Path: "a", Kind: File, Size: BlockSize + 1, Blocks: []Hash{{}}}), "do not match"},
		{manifestOf(Entry{Path: "a", Kind: File, Size: math.MaxInt64}), "too large"},
		{manifestOf(linkEntry("a", "")), "must have a target"},
		{manifestOf(linkEntry("a", "b\x00")), "zero byte"},
		{manifestOf(Entry{Path: "a", Kind: HardLink, Target: "b"}, fileEntry("b", "")), "earlier file"},
		{manifestOf(Entry{Path: "a", Kind: HardLink, Target: "."}), "earlier file"},
		{manifestOf(fileEntry("a", ""), Entry{Path: "b", Kind: HardLink, Target: "a", UID: 1}), "of its own"},
		{manifestOf(Entry{Path: "a", Kind: File, Xattrs: []Xattr{{Name: "x"}, {Name: "x"}}}), "extended attribute"},
	} {
		_, err := c.m.Encode()
		wantError(t, err, c.want)
		_, err = Decode(compressBody(bodyOf(c.m)))
		wantError(t, err, c.want)
	}
}

func TestDecodeIsStrict(t *testing.T) {
	body := bodyOf(volumeManifest())
	good := compressBody(body)
	for want, data := range map[string][]byte{
		"header is missing":   []byte("PK\x03\x04"),
		"newer version":       []byte(manifestMagic + "\x02"),
		"bytes after its end": append(slices.Clone(good), 0),
		"deterministic":       compressBody(append([]byte{0x18}, body...)),
		"not in the determin": compressBody(append(slices.Clone(body), 0)),
		"entry 0":             compressBody([]byte("\x1b\xff\xff\xff\xff\xff\xff\xff\xff")),
		"more than 64 MiB":    compressBody(make([]byte, MaxManifestBytes+1)),
	} {
		_, err := Decode(data)
		wantError(t, err, want)
	}
	for length := range good {
		if _, err := Decode(good[:length]); err == nil {
			t.Errorf("the first %d bytes were accepted", length)
		}
	}
}

func TestSharedPrefixesCannotExhaustMemory(t *testing.T) {
	long := &Entry{Path: strings.Repeat("n", 4000)}
	first, next := appendEntry(nil, &Entry{}, long, true), appendEntry(nil, long, long, true)
	body := slices.Concat(appendHead(nil, cborUnsigned, MaxEntries), first, bytes.Repeat(next, 40_000))
	if _, err := Decode(compressBody(body)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v", err)
	}
	used := usedLimits{entries: MaxEntries - 1}
	check(t, used.countEntry(&Entry{}))
	wantError(t, used.countEntry(&Entry{}), "more than 1000000 entries")
}

func TestManifestIsCompact(t *testing.T) {
	const files = 2000
	m := manifestOf(dirEntry("node_modules"), dirEntry("node_modules/some-package"))
	for i := range files {
		m.Entries = append(m.Entries, fileEntry(fmt.Sprintf("node_modules/some-package/file-%d.js", i), fmt.Sprint(i)))
	}
	m.Sort()
	data, err := m.Encode()
	check(t, err)
	if perFile := len(data) / files; perFile > len(Hash{})+4 {
		t.Errorf("a file takes %d bytes", perFile)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(bodyOf(volumeManifest()))
	f.Add(bodyOf(manifestOf(dirEntry("a"), linkEntry("a/b", "../c"), linkEntry("c", "a/x/.."), fileEntry("d", "text"))))
	f.Add(compressBody(bodyOf(volumeManifest())))
	f.Fuzz(func(t *testing.T, data []byte) {
		// Mutations of compressed data rarely reach the parser, so the input is also tried as a body.
		m, err := Decode(data)
		if err != nil {
			m, err = decodeBody(data)
		}
		if err != nil {
			return
		}
		encoded, err := m.Encode()
		check(t, err)
		again, err := Decode(encoded)
		check(t, err)
		if !reflect.DeepEqual(m, again) {
			t.Errorf("%+v became %+v", m, again)
		}
		if index := NewIndex(m); m.CheckShipped() == nil && index.Bytes(index.Needed()) > m.Size() {
			t.Error("more bytes are needed than the folder has")
		}
	})
}

// Sort puts the entries in the order that a manifest requires.
func (m *Manifest) Sort() {
	slices.SortFunc(m.Entries, func(a, b Entry) int { return ComparePaths(a.Path, b.Path) })
}

func TestCheckShipped(t *testing.T) {
	const out, loop = "leads out of the folder", "loop"
	huge := Entry{Path: "a", Kind: File, Mode: ModeReadOnly, Size: MaxShippedBytes + 1}
	huge.Blocks = make([]Hash, BlockCount(huge.Size))
	for _, c := range []struct {
		m    *Manifest
		want string
	}{
		{manifestOf(dirEntry("a"), linkEntry("a/up", ".."), linkEntry("b", "a/up/a//./up"), linkEntry("c", "x/y/../..")), ""},
		{manifestOf(dirEntry("a"), dirEntry("a/b"), linkEntry("deep", "a/b"), linkEntry("x", "deep/../..")), ""},
		{manifestOf(linkEntry("a", "/etc")), out},
		{manifestOf(linkEntry("a", "..")), out},
		{manifestOf(dirEntry("a"), linkEntry("b", "a/../..")), out},
		{manifestOf(linkEntry("b", "missing/../../x")), out},
		{manifestOf(fileEntry("a", ""), linkEntry("b", "a/../..")), out},
		{manifestOf(linkEntry("a", "here/.."), linkEntry("here", ".")), out},
		{manifestOf(linkEntry("a", "missing/../here/.."), linkEntry("here", ".")), out},
		{manifestOf(dirEntry("a"), linkEntry("a/up", ".."), linkEntry("b", "a/up"), linkEntry("c", "b/../x")), `"c" to "b/../x" ` + out},
		{manifestOf(linkEntry("a", "b"), linkEntry("b", "a")), loop},
		{manifestOf(Entry{Path: "a", Kind: File, Mode: 0o4555}), "must be 0555"},
		{manifestOf(Entry{Path: "a", Kind: File, Mode: 0o644}), "must be 0444"},
		{manifestOf(Entry{Path: "a", Kind: File, Mode: 0o444, GID: 1}), "owner"},
		{manifestOf(Entry{Path: "a", Kind: File, Mode: 0o444, Xattrs: []Xattr{{Name: "security.capability"}}}), "attributes"},
		{manifestOf(fileEntry("a", ""), Entry{Path: "b", Kind: HardLink, Target: "a"}), "hard links"},
		{manifestOf(huge), "16 GiB"},
	} {
		if c.want == "" {
			check(t, c.m.CheckShipped())
		} else {
			wantError(t, c.m.CheckShipped(), c.want)
		}
	}
}

func TestDiff(t *testing.T) {
	block := strings.Repeat("x", BlockSize)
	before := manifestOf(fileEntry("big", block+"old"), fileEntry("gone", "moved"), fileEntry("same", "same"))
	after := manifestOf(fileEntry("big", block+"new"), fileEntry("copy", "new"), fileEntry("here", "moved"),
		fileEntry("same", "same"), fileEntry("zeros", "\x00\x00"))
	want := Changes{Added: []string{"copy", "here", "zeros"}, Changed: []string{"big"}, Removed: []string{"gone"}}
	if got := Diff(before, after); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
	if index := NewIndex(after); index.Bytes(index.Needed()) != int64(len(block+"new"+"moved"+"same")) {
		t.Error("a receiver should need each block once, and no hole")
	}
	if got := Diff(nil, before); len(got.Added) != 3 {
		t.Errorf("without an earlier manifest: got %+v", got)
	}
}

func TestBlockSetAgreesWithAMap(t *testing.T) {
	random := seed.Rand(t)
	for range 200 {
		var set, decoded BlockSet
		want := map[int]bool{}
		for range random.IntN(60) {
			n := random.IntN(40)
			set.Add(n)
			want[n] = true
		}
		check(t, json.Unmarshal(mustSucceed(json.Marshal(set)), &decoded))
		var numbers []int
		for batch := range decoded.Batches(7) {
			if batch.Len() == 0 || batch.Len() > 7 {
				t.Fatalf("a batch has %d blocks", batch.Len())
			}
			numbers = slices.AppendSeq(numbers, batch.All())
		}
		if n := random.IntN(41); !slices.Equal(numbers, slices.Sorted(maps.Keys(want))) || set.Has(n) != want[n] {
			t.Fatalf("got %v, want %v", numbers, want)
		}
	}
	for _, bad := range []string{"\x01", "\x00\x00", "\x00\x01\x00\x01", "\x80", "\x01\x80\x80\x80\x01", "\x01" + strings.Repeat("\xff", 9) + "\x01"} {
		wantError(t, new(BlockSet).UnmarshalBinary([]byte(bad)), "invalid set")
	}
}

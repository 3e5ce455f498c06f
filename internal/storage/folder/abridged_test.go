package folder

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// numberedFiles returns a manifest with one file for each number. Equal numbers have equal content, and 0 is empty.
func numberedFiles(numbers ...int) *Manifest {
	var entries []Entry
	for i, number := range numbers {
		e := Entry{Path: fmt.Sprintf("%04d", i), Kind: File, Mode: ModeReadOnly, Size: int64(number%20) * BlockSize}
		for block := range number % 20 {
			e.Blocks = append(e.Blocks, HashBlock(fmt.Append(nil, number, block)))
		}
		entries = append(entries, e)
	}
	return manifestOf(entries...)
}

func abridge(t testing.TB, m, base *Manifest) []byte {
	t.Helper()
	data, err := m.EncodeAbridged(base.Fingerprints())
	check(t, err)
	return data
}

func TestAbridgedManifestIsCompleted(t *testing.T) {
	base := numberedFiles(1, 2, 0, 3, 3, 4)
	for _, numbers := range [][]int{{}, {1, 2, 0, 3, 3, 4}, {4, 3, 2, 1}, {5, 1, 2, 0, 6, 3, 4, 4, 4}, {0, 0, 3, 3, 3}, {21, 22}} {
		m := numberedFiles(numbers...)
		want := m.Checksum()
		got, err := DecodeAbridged(abridge(t, m, base), base)
		if err != nil || got.Checksum() != want || m.Checksum() != want {
			t.Errorf("the files %v did not survive (error: %v)", numbers, err)
		}
	}
}

func TestAbridgedManifestHasOnlyNewHashes(t *testing.T) {
	var numbers []int
	for i := range 100 {
		numbers = append(numbers, 20*i+16)
	}
	base := numberedFiles(numbers...)
	numbers[50]++
	if size := len(abridge(t, numberedFiles(numbers...), base)); size > 1500 {
		t.Errorf("one changed file in 100 takes %d bytes", size)
	}
}

func TestWrongRunsAreRefused(t *testing.T) {
	base := numberedFiles(1, 2)
	encoded, err := numberedFiles(1, 2, 3).Encode()
	check(t, err)
	for name, numbers := range map[string][]uint64{
		"past the end":             {1, 4, 1, 1},
		"past the end of the base": {1, 1, 1, 3},
		"overlapping":              {2, 1, 1, 2, 2, 2, 1},
		"another size":             {1, 1, 2, 1},
		"huge number":              {1, 1 << 63, 1, 1},
	} {
		var data []byte
		for _, number := range numbers {
			data = binary.AppendUvarint(data, number)
		}
		if _, err := DecodeAbridged(append(data, encoded...), base); err != errBadRuns {
			t.Errorf("%s: got %v", name, err)
		}
	}
	_, err = base.EncodeAbridged(base.Fingerprints()[1:])
	wantError(t, err, "cut off")
}

func FuzzDecodeAbridged(f *testing.F) {
	base := numberedFiles(1, 2, 0, 3)
	f.Add(abridge(f, numberedFiles(3, 1, 2, 4), base))
	f.Fuzz(func(t *testing.T, data []byte) {
		if m, err := DecodeAbridged(data, base); err == nil {
			check(t, m.Validate())
		}
	})
}

func TestShiftedBlocksAreReused(t *testing.T) {
	old := make([]byte, 4*BlockSize+100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(old)
	edit := func(data []byte, at, removed int, inserted string) []byte {
		return slices.Concat(data[:at], []byte(inserted), data[at+removed:])
	}
	withData := func(data []byte) nodes {
		return nodes{".": dirNode(), "lib": dirNode(), "lib/data": fileNode(string(data))}
	}
	before := newSource(t, withData(old))
	for name, c := range map[string]struct {
		data    []byte
		missing []int
	}{
		"inserted":         {edit(old, BlockSize+5, 0, "new"), []int{1}},
		"removed":          {edit(old, BlockSize+5, 7, ""), []int{1}},
		"at the beginning": {edit(old, 0, 0, "new"), []int{0}},
		"two edits":        {edit(edit(old, 2*BlockSize+5, 0, "new"), 5, 0, "new"), []int{0, 1, 2}},
	} {
		after, to := newSource(t, withData(c.data)), newDestination(t, tempDir(t))
		w := to.openWriter(t, after.manifest, unsyncedDisk{})
		damaged, err := w.CopyFrom(t.Context(), before.Reader)
		check(t, err)
		if missing := slices.Collect(w.Missing().All()); !slices.Equal(missing, c.missing) || len(damaged) > 0 {
			t.Errorf("%s: the blocks %v are missing, want %v; damaged: %v", name, missing, c.missing, damaged)
		}
		check(t, receiveStream(w, after.streamOf(t, w.Missing())))
		check(t, w.Finish(t.Context()))
		wantFolder(t, to.final, withData(c.data))
	}
}

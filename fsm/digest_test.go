package fsm

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// checkDigests: those that are kept entry by entry equal those of a restored state, without a recheck
// of the trees.
func checkDigests(f failer, m, restored *Machine) {
	f.Helper()
	if m.s.digestTrees() != restored.s.digestTrees() || m.s.digestRecords() != restored.s.digestRecords() {
		f.Fatalf("index %d: the digests are not those of a full computation (P9)", m.s.index)
	}
}

// encodedAtOnce returns the snapshot as the library of CBOR makes it.
func encodedAtOnce(m *Machine) []byte {
	snap := m.s.baseSnapshot()
	snap.Records = m.s.retainedRecords()
	for _, name := range slices.Sorted(maps.Keys(m.s.trees)) {
		snap.Trees = append(snap.Trees, m.s.trees[name].State())
	}
	return must(encMode.Marshal(snap))
}

// TestImageKeepsItsState, whatever is applied before it is encoded.
func TestImageKeepsItsState(t *testing.T) {
	for seed := range 20 {
		m, want := New(), make(map[*Image][]byte)
		for _, e := range logs(40).Example(seed) {
			want[m.Image()] = encodedAtOnce(m)
			apply(t, m, e)
		}
		for image, then := range want {
			if got := must(image.encodeToBytes()); !bytes.Equal(got, then) {
				t.Fatalf("seed %d, index %d: %q", seed, image.index, Differences(got, then))
			}
		}
		if m.Image().Release(); len(m.s.images) > 1 {
			t.Errorf("%d images are still served", len(m.s.images))
		}
	}
}

// TestApplyGoesOnWhileASnapshotIsWritten, to a writer that stands still.
func TestApplyGoesOnWhileASnapshotIsWritten(t *testing.T) {
	h := pools(t, 1000)
	want, image := encodedAtOnce(h.m), h.m.Image()
	r, w := io.Pipe()
	go func() { w.CloseWithError(image.Encode(w)) }()
	var got bytes.Buffer
	for err := error(nil); err == nil; _, err = io.CopyN(&got, r, writeChunkSize) {
		h.must(verb("restart", "t0", ""), verb("restart", "t9", ""), checksum(nil))
	}
	if !bytes.Equal(got.Bytes(), want) {
		t.Errorf("it differs: %q", Differences(got.Bytes(), want))
	}
	if err := h.m.Image().Encode(w); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a write that fails: %v", err)
	}
}

func TestRestoreFromAStream(t *testing.T) {
	data, m, broken := pools(t, 100).snapshot(), New(), errors.New("bad sector")
	if err := m.RestoreFrom(iotest.OneByteReader(bytes.NewReader(data))); err != nil || !bytes.Equal(snapshotOf(t, m), data) {
		t.Errorf("restored byte by byte, it differs (%v)", err)
	}
	for _, at := range []int{0, len(data) / 4, len(data)} {
		if err := m.RestoreFrom(io.MultiReader(bytes.NewReader(data[:at]), iotest.ErrReader(broken))); !errors.Is(err, broken) {
			t.Errorf("a read that fails after %d bytes: %v", at, err)
		}
	}
	if err := m.Restore(append(data, 0)); err == nil {
		t.Error("a byte too many is accepted")
	}
}

// TestSilentChangeIsFound, although no entry touches what has changed.
func TestSilentChangeIsFound(t *testing.T) {
	need.NotShort(t)
	h := pools(t, 4000)
	h.crashAndUp("t9/pool/400")
	last := func(s *state) core.State { return s.trees["t9"].State() }
	for name, damage := range map[string]func(*state){
		"nothing":  func(*state) {},
		"a child":  func(s *state) { last(s).Nodes[400].Window[0]++ },
		"a spec":   func(s *state) { last(s).Spec.Children[0].Program.Argv[0] = "other" },
		"a record": func(s *state) { s.retainedRecords()[MaxRecords-100].Wall++ },
		"a node":   func(s *state) { s.nodes[poolNode(1)].Since++ },
	} {
		other := h.restored()
		damage(&other.m.s)
		h.also = []*Machine{other.m}
		found := false
		for i := 0; i <= MaxRecords/recheckRecords && !found; i++ {
			h.crashAndUp("t0/pool/1")
			h.must(checksum(nil))
			found = *h.sum() != *other.sum()
		}
		if found != (name != "nothing") {
			t.Errorf("%s has changed; the checksums differ: %v", name, found)
		}
	}
}

// TestNoBacklogForTheChecksum after a mass start, or a restore.
func TestNoBacklogForTheChecksum(t *testing.T) {
	need.NotShort(t)
	h := pools(t, 10_000)
	for _, s := range []*state{&h.m.s, &h.restored().m.s} {
		s.digests.bytesHashed = 0
		if s.digestTrees(); s.digests.bytesHashed > 2*recheckBytes {
			t.Errorf("%d bytes were left to hash", s.digests.bytesHashed)
		}
	}
}

// TestChecksumIsAFormat: builds of one level must compute the same.
func TestChecksumIsAFormat(t *testing.T) {
	h := running(t)
	h.must(event(h.ref("shop/a"), tree.EventExited), checksum(nil))
	if _, whole, _ := h.m.Hash(); h.sum().Hash != whole {
		t.Errorf("at level 0 it is %s, and the snapshot has %s", h.sum().Hash, whole)
	}
	if h.must(raiseTo(1), checksum(nil)); h.sum().Hash != "5aafb7c8df4a4fb034ff6b5ecb15c26d" {
		t.Errorf("at level 1 it is %s", h.sum().Hash)
	}
}

package fsm

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

func checksum(sum *link.Sum) Command { return Command{Type: TypeChecksum, Sum: sum} }

func (h *harness) sum() *link.Sum {
	h.Helper()
	sum, ok := h.m.Sum()
	if !ok {
		h.Fatalf("no hash is remembered")
	}
	return &sum
}

// both applies an entry to two machines, and gives what the second says.
func (h *harness) both(other *harness, cmd Command) error {
	h.Helper()
	h.must(cmd)
	other.index = h.index
	_, err := other.m.Apply(h.index, encoded(h, Entry{
		Time: time.Duration(h.index) * time.Second, Wall: int64(h.index), Commands: []Command{cmd},
	}))
	return err
}

// TestChecksum: a replica that is not equal to the majority's learns it at the next
// checksum entry, and knows it until it has their state, or they have its own.
func TestChecksum(t *testing.T) {
	h := running(t)
	other := h.restored()
	if _, ok := h.m.Sum(); ok || h.m.Agreed() != 0 {
		t.Error("a hash is remembered that nobody asked for")
	}
	if err := h.both(other, checksum(nil)); err != nil || *h.sum() != *other.sum() || h.sum().Index != h.index {
		t.Fatalf("two equal replicas: %v; %+v and %+v", err, h.sum(), other.sum())
	}
	first := h.sum()
	if err := h.both(other, checksum(first)); err != nil || h.m.Agreed() != first.Index || other.m.Agreed() != first.Index {
		t.Fatalf("equal at %d: %v, agreed at %d and %d", first.Index, err, h.m.Agreed(), other.m.Agreed())
	}
	other.m.Raise(0) // a bit that flipped in memory
	if err := h.both(other, checksum(h.sum())); err != nil {
		t.Fatalf("the hash of before it differed: %v", err)
	}
	sum := h.sum()
	err := h.both(other, checksum(sum))
	var d *Diverged
	if !errors.As(err, &d) || d.Index != sum.Index || d.Theirs != sum.Hash || d.Told != h.index || other.m.Odd() != d {
		t.Fatalf("a replica that differs: %v", err)
	}
	if !strings.Contains(err.Error(), d.Ours) || !strings.Contains(err.Error(), d.Theirs) {
		t.Errorf("the error does not say how it differs: %v", err)
	}
	if other.sum().Index != h.index || h.m.Agreed() != sum.Index || h.m.Odd() != nil {
		t.Error("the entry was not applied, or the good replica lost count")
	}
	if _ = h.both(other, checksum(h.sum())); other.m.Odd() != d {
		t.Error("told again, it forgot when it was told first")
	}
	other.must(checksum(other.sum()))
	if other.m.Odd() != nil {
		t.Errorf("a majority has come to agree with it, and it still says: %v", other.m.Odd())
	}
}

// TestSplit: all replicas know that no state has a majority, until one has.
func TestSplit(t *testing.T) {
	h := running(t)
	h.must(checksum(nil))
	first := h.sum()
	h.must(checksum(Split(first.Index)))
	if h.m.Split() != first.Index || h.m.Odd() != nil || h.m.Agreed() != 0 {
		t.Errorf("split at %d, odd: %v, agreed at %d", h.m.Split(), h.m.Odd(), h.m.Agreed())
	}
	h.must(checksum(first))
	if h.m.Split() != 0 || h.m.Agreed() != first.Index {
		t.Errorf("after a majority was found: split at %d, agreed at %d", h.m.Split(), h.m.Agreed())
	}
}

// TestAdopt: a replica that differs goes on from the state of another, knowing nothing
// against itself, and the entries after it leave both equal.
func TestAdopt(t *testing.T) {
	h := running(t)
	other := h.restored()
	other.m.Raise(0)
	_ = h.both(other, checksum(nil))
	if err := h.both(other, checksum(h.sum())); err == nil {
		t.Fatal("it does not differ")
	}
	other.m.Adopt(h.restored().m)
	for range 2 {
		if err := h.both(other, checksum(nil)); err != nil || other.m.Odd() != nil || *h.sum() != *other.sum() {
			t.Errorf("after it took the other's state: %v; %+v and %+v", err, h.sum(), other.sum())
		}
	}
}

// TestDifferences names what a developer must look at, and no more than anybody reads.
func TestDifferences(t *testing.T) {
	h := running(t)
	same := h.snapshot()
	if got := Differences(same, h.snapshot()); len(got) != 0 {
		t.Errorf("of equal states: %q", got)
	}
	other := h.restored()
	other.m.s.generation = 7
	other.m.s.records[0].Sentence = strings.Repeat("x", 10_000)
	for id, n := range other.m.s.nodes {
		if next := *n; n.Name == "n1" {
			next.Draining = true
			other.m.s.nodes[id] = &next
		}
	}
	got := Differences(other.snapshot(), same)
	all := strings.Join(got, "\n")
	for _, want := range []string{"generation: 7 here, 1 there", "].draining: true here, false there", "].sentence: xxx"} {
		if !strings.Contains(all, want) {
			t.Errorf("nothing says %q:\n%s", want, all)
		}
	}
	if len(got) != 3 {
		t.Errorf("%d differences, want 3:\n%s", len(got), all)
	}
	for i := range other.m.s.records {
		other.m.s.records[i].Sentence = strings.Repeat("y", 10_000)
	}
	other.m.s.records = append(other.m.s.records, make([]Record, 100)...)
	got = Differences(other.snapshot(), same)
	if len(got) > maxDifferences+1 || !strings.HasPrefix(got[len(got)-1], "and ") {
		t.Errorf("%d differences are told, the last is %q", len(got), got[len(got)-1])
	}
	for _, d := range got {
		if len(d) > maxDifferenceLen {
			t.Errorf("one has %d bytes: %s", len(d), d)
		}
	}
}

// TestChecksumSaysNothing: of an entry that is not remembered, of another build's
// encoding, and after a restore.
func TestChecksumSaysNothing(t *testing.T) {
	h := running(t)
	h.must(checksum(nil))
	wrong := *h.sum()
	wrong.Hash = "0"
	for name, sum := range map[string]link.Sum{
		"an older entry": {Index: 1, Hash: "0", Form: wrong.Form},
		"another form":   {Index: wrong.Index, Hash: "0", Form: "other"},
	} {
		if err := h.both(h.restored(), checksum(&sum)); err != nil || h.m.Agreed() != 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
	for range 2 * maxSums {
		h.must(checksum(nil))
	}
	if len(h.m.sums.recent) != maxSums {
		t.Errorf("%d hashes are remembered", len(h.m.sums.recent))
	}
	if err := h.m.Restore(h.snapshot()); err != nil {
		t.Fatal(err)
	}
	h.must(checksum(&wrong))
	if sum, ok := h.m.Sum(); !ok || sum.Index != h.index {
		t.Errorf("after a restore: %+v", sum)
	}
}

// TestChecksumIsNoState: whoever applied checksums, or did not remember them, has
// the same bytes.
func TestChecksumIsNoState(t *testing.T) {
	h := running(t)
	h.must(checksum(nil))
	if other := h.restored(); !bytes.Equal(other.snapshot(), h.snapshot()) || len(other.m.sums.recent) != 0 {
		t.Error("what is remembered is in the snapshot")
	}
}

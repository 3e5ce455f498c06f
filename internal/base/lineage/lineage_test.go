package lineage

import (
	"fmt"
	"testing"
)

// dir is a data dir. The last start that its cluster has accepted is the first of its lineage.
type dir struct {
	Lineage
	name string
	seq  uint64
}

func (d *dir) start() (uint64, string) {
	d.seq++
	boot := fmt.Sprint(d.name, d.seq)
	d.Lineage = d.Next(d.seq, boot)
	return d.seq, boot
}

func (d *dir) accepted() {
	d.Lineage = Lineage{}.Next(d.seq, fmt.Sprint(d.name, d.seq))
}

// TestACopyIsNotTheOriginal, however often either of them is started after the copy was made.
func TestACopyIsNotTheOriginal(t *testing.T) {
	for _, before := range []int{0, 1, 5} {
		for _, known := range []bool{false, true} {
			original := dir{name: "a"}
			for range before {
				original.start()
			}
			if known && before > 0 {
				original.accepted()
			}
			copied := original
			copied.name = "b"
			for i := range 3 * maxBoots {
				seq, boot := original.start()
				if !original.Has(seq, boot) && i < maxBoots-before {
					t.Fatalf("the original has forgotten its start %d", seq)
				}
				for range 2 {
					copied.start()
				}
				if copied.Has(seq, boot) {
					t.Fatalf("the copy claims start %d of the original (%d starts before, accepted: %v)", seq, before, known)
				}
				original.accepted()
			}
		}
	}
}

func TestNext(t *testing.T) {
	var l Lineage
	if !l.Has(7, "x") {
		t.Error("a data dir without records is refused")
	}
	l = l.Next(5, "e").Next(6, "f").Next(7, "g")
	for _, tt := range []struct {
		seq  uint64
		boot string
		want bool
	}{{4, "anything", true}, {5, "e", true}, {6, "f", true}, {7, "g", true}, {6, "e", false}, {8, "h", false}} {
		if l.Has(tt.seq, tt.boot) != tt.want {
			t.Errorf("Has(%d, %s) is %v", tt.seq, tt.boot, !tt.want)
		}
	}
	if again := l.Next(7, "G"); again.Has(7, "g") || !again.Has(7, "G") || !again.Has(6, "f") {
		t.Errorf("number 7 was used twice: %+v", again)
	}
	if gap := l.Next(9, "i"); gap.First != 9 || !gap.Has(7, "unknown") {
		t.Errorf("start 8 was not recorded: %+v", gap)
	}
	if short := l.Short(1); !short.Has(5, "e") || short.Has(6, "f") || short.Lacks(6, "f") || short.Lacks(7, "g") || !short.Lacks(8, "h") || !short.Lacks(5, "x") {
		t.Errorf("the first of three: %+v", short)
	}
}

package supervisor

import (
	"encoding/binary"
	"time"

	"github.com/selfware/selfware/tree"
)

// history is the last decisions about a child, oldest first, packed into a quarter of their size.
// Each has only the fields in which it differs from the one before: a bit mask and the differences
// of its numbers, then a bit mask and its texts. Checksums are computed from these bytes, so they
// are a format: add new fields at the end.
type history string

// fields are those of a decision, except for its path.
type fields struct {
	numbers [16]int64
	texts   [6]string
}

func fieldsOf(d *tree.Decision) fields {
	b, a := &d.Before, &d.After
	return fields{
		[...]int64{
			int64(d.Index), int64(d.Pos), int64(d.Time), int64(d.Epoch), int64(b.Used), int64(a.Used), int64(d.Delay), int64(d.Count), int64(d.First),
			int64(d.Generation), int64(b.Max), int64(b.Period), int64(b.Held), int64(a.Held), int64(a.Max - b.Max), int64(a.Period - b.Period),
		},
		[...]string{string(d.Verdict), d.Node, string(d.Cause.Kind), d.Cause.Path, d.Cause.Detail, d.Sentence},
	}
}

func (f *fields) decision(path string) tree.Decision {
	n, s := &f.numbers, &f.texts
	return tree.Decision{
		Stamp: tree.Stamp{Index: uint64(n[0]), Pos: uint16(n[1]), Time: time.Duration(n[2]), Generation: uint64(n[9])},
		Epoch: tree.Epoch(n[3]), Delay: time.Duration(n[6]), Count: int(n[7]), First: time.Duration(n[8]),
		Before: tree.Budget{Used: int(n[4]), Max: int(n[10]), Period: time.Duration(n[11]), Held: int(n[12])},
		After:  tree.Budget{Used: int(n[5]), Max: int(n[10] + n[14]), Period: time.Duration(n[11] + n[15]), Held: int(n[13])},
		Path:   path, Verdict: tree.Verdict(s[0]), Node: s[1], Cause: tree.Cause{Kind: tree.CauseKind(s[2]), Path: s[3], Detail: s[4]}, Sentence: s[5],
	}
}

// differing returns a bit for each index at which a and b differ.
func differing[T comparable](a, b []T) (mask uint64) {
	for i := range a {
		if a[i] != b[i] {
			mask |= 1 << i
		}
	}
	return mask
}

// write appends the decision that follows f to b, and makes f its fields.
func (f *fields) write(b []byte, d *tree.Decision) []byte {
	next := fieldsOf(d)
	b = binary.AppendUvarint(b, differing(f.numbers[:], next.numbers[:]))
	for i, n := range &next.numbers {
		if n != f.numbers[i] {
			b = binary.AppendUvarint(b, uint64(n-f.numbers[i]))
		}
	}
	b = binary.AppendUvarint(b, differing(f.texts[:], next.texts[:]))
	for i, s := range &next.texts {
		if s != f.texts[i] {
			b = append(binary.AppendUvarint(b, uint64(len(s))), s...)
		}
	}
	*f = next
	return b
}

// read makes f the fields of the first decision in h, which follows f, and returns the rest.
func (f *fields) read(h history) history {
	for i, mask := 0, h.cutNumber(); mask != 0; i, mask = i+1, mask>>1 {
		if mask&1 != 0 {
			f.numbers[i] += int64(h.cutNumber())
		}
	}
	for i, mask := 0, h.cutNumber(); mask != 0; i, mask = i+1, mask>>1 {
		if mask&1 != 0 {
			size := h.cutNumber()
			f.texts[i], h = string(h[:size]), h[size:]
		}
	}
	return h
}

// cutNumber removes the varint that h begins with.
func (h *history) cutNumber() (n uint64) {
	for i := 0; ; i++ {
		b := (*h)[i]
		if n |= uint64(b&0x7f) << (7 * i); b < 0x80 {
			*h = (*h)[i+1:]
			return n
		}
	}
}

// recall returns the history that a State has.
func recall(ds []*tree.Decision) history {
	var f fields
	b := make([]byte, 0, 512)
	for _, d := range ds {
		if d != nil { // it is nil only in bad data
			b = f.write(b, d)
		}
	}
	return history(b)
}

// unpack appends the decisions to ds.
func (h history) unpack(path string, ds []tree.Decision) []tree.Decision {
	for f := (fields{}); h != ""; {
		h = f.read(h)
		ds = append(ds, f.decision(path))
	}
	return ds
}

// list returns the decisions as a State has them.
func (h history) list(path string) []*tree.Decision { return pointers(h.unpack(path, nil), nil) }

func pointers(ds []tree.Decision, to []*tree.Decision) []*tree.Decision {
	for i := range ds {
		to = append(to, &ds[i])
	}
	return to
}

// addToHistory adds a decision about n. If there are too many then, another one goes.
func (t *Tree) addToHistory(n *node, d *tree.Decision) {
	if t.openings != nil {
		t.openings[n.ord].add(t.variantOf(*d))
		return
	}
	t.unpacked = append(n.history.unpack(n.path, t.unpacked[:0]), *d)
	ds := t.unpacked
	if t.level > 0 {
		ds = fold(ds)
	}
	var f fields
	t.room = t.room[:0]
	for i := max(0, len(ds)-HistoryLimit); i < len(ds); i++ {
		t.room = f.write(t.room, &ds[i])
	}
	n.history = history(t.room)
}

// decisions appends n's history to ds, as it is stored.
func (t *Tree) decisions(n *node, ds []tree.Decision) []tree.Decision {
	if t.openings != nil {
		return append(ds, t.opening(n)...)
	}
	return n.history.unpack(n.path, ds)
}

// lastDecision returns the newest decision about n; it has no verdict if there is none.
func (t *Tree) lastDecision(n *node) tree.Decision {
	if t.openings != nil && t.openings[n.ord].later != nil {
		r := t.openings[n.ord].later
		return r.kept[(r.oldest+len(r.kept)-1)%len(r.kept)].decision(n.path)
	}
	if ds := t.opening(n); len(ds) > 0 {
		return ds[len(ds)-1]
	}
	var f fields
	for h := n.history; h != ""; {
		h = f.read(h)
	}
	return f.decision(n.path)
}

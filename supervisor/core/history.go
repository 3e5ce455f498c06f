package core

import (
	"encoding/binary"
	"time"

	"github.com/selfware/selfware/tree"
)

// history holds the latest decisions about a child, oldest first, packed into a quarter of their size.
// Each decision has only the fields in which it differs from the previous decision: a bit mask and the
// differences of the numbers, then a bit mask and the strings. Checksums are computed from these bytes,
// so they are a fixed format: add new fields at the end.
type history string

// decisionFields holds all fields of a decision except its path.
type decisionFields struct {
	numbers [16]int64
	texts   [6]string
}

func flattenDecision(d *tree.Decision) decisionFields {
	b, a := &d.Before, &d.After
	return decisionFields{
		[...]int64{
			int64(d.Index), int64(d.Pos), int64(d.Time), int64(d.Epoch), int64(b.Used), int64(a.Used), int64(d.Delay), int64(d.Count), int64(d.First),
			int64(d.Generation), int64(b.Max), int64(b.Period), int64(b.Held), int64(a.Held), int64(a.Max - b.Max), int64(a.Period - b.Period),
		},
		[...]string{string(d.Verdict), d.Node, string(d.Cause.Kind), d.Cause.Path, d.Cause.Detail, d.Sentence},
	}
}

func (f *decisionFields) toDecision(path string) tree.Decision {
	n, s := &f.numbers, &f.texts
	return tree.Decision{
		Index: uint64(n[0]), Pos: uint16(n[1]), Time: time.Duration(n[2]), Generation: uint64(n[9]),
		Epoch: tree.Epoch(n[3]), Delay: time.Duration(n[6]), Count: int(n[7]), First: time.Duration(n[8]),
		Before: tree.Budget{Used: int(n[4]), Max: int(n[10]), Period: time.Duration(n[11]), Held: int(n[12])},
		After:  tree.Budget{Used: int(n[5]), Max: int(n[10] + n[14]), Period: time.Duration(n[11] + n[15]), Held: int(n[13])},
		Path:   path, Verdict: tree.Verdict(s[0]), Node: s[1], Cause: tree.Cause{Kind: tree.CauseKind(s[2]), Path: s[3], Detail: s[4]}, Sentence: s[5],
	}
}

// diffMask returns a bit for each index at which a and b differ.
func diffMask[T comparable](a, b []T) (mask uint64) {
	for i := range a {
		if a[i] != b[i] {
			mask |= 1 << i
		}
	}
	return mask
}

// appendDelta appends to b how d differs from f, and then sets f to the fields of d.
func (f *decisionFields) appendDelta(b []byte, d *tree.Decision) []byte {
	next := flattenDecision(d)
	b = binary.AppendUvarint(b, diffMask(f.numbers[:], next.numbers[:]))
	for i, n := range &next.numbers {
		if n != f.numbers[i] {
			b = binary.AppendUvarint(b, uint64(n-f.numbers[i]))
		}
	}
	b = binary.AppendUvarint(b, diffMask(f.texts[:], next.texts[:]))
	for i, s := range &next.texts {
		if s != f.texts[i] {
			b = append(binary.AppendUvarint(b, uint64(len(s))), s...)
		}
	}
	*f = next
	return b
}

// readDelta applies the first delta in h to f, and returns the rest of h.
func (f *decisionFields) readDelta(h history) history {
	for i, mask := 0, h.cutVarint(); mask != 0; i, mask = i+1, mask>>1 {
		if mask&1 != 0 {
			f.numbers[i] += int64(h.cutVarint())
		}
	}
	for i, mask := 0, h.cutVarint(); mask != 0; i, mask = i+1, mask>>1 {
		if mask&1 != 0 {
			size := h.cutVarint()
			f.texts[i], h = string(h[:size]), h[size:]
		}
	}
	return h
}

// cutVarint removes the varint at the start of h, and returns its value.
func (h *history) cutVarint() (n uint64) {
	for i := 0; ; i++ {
		b := (*h)[i]
		n |= uint64(b&0x7f) << (7 * i)
		if b < 0x80 {
			*h = (*h)[i+1:]
			return n
		}
	}
}

// packHistory packs the decisions of a State into a history.
func packHistory(ds []*tree.Decision) history {
	var f decisionFields
	b := make([]byte, 0, 512)
	for _, d := range ds {
		if d != nil { // it is nil only in bad data
			b = f.appendDelta(b, d)
		}
	}
	return history(b)
}

// unpack appends the decisions to ds.
func (h history) unpack(path string, ds []tree.Decision) []tree.Decision {
	for f := (decisionFields{}); h != ""; {
		h = f.readDelta(h)
		ds = append(ds, f.toDecision(path))
	}
	return ds
}

// toStateFormat unpacks the decisions into the form that a State has.
func (h history) toStateFormat(path string) []*tree.Decision {
	return appendPointers(h.unpack(path, nil), nil)
}

func appendPointers(ds []tree.Decision, to []*tree.Decision) []*tree.Decision {
	for i := range ds {
		to = append(to, &ds[i])
	}
	return to
}

// addToHistory adds a decision to n's history. If the history is then too long, it drops or merges
// another decision.
func (jn *journal) addToHistory(n *node, d *tree.Decision) {
	if jn.compactHistories != nil {
		jn.addToCompactHistory(n, jn.toCompactDecision(*d))
		return
	}
	jn.unpacked = append(n.history.unpack(n.path, jn.unpacked[:0]), *d)
	if jn.oldRulesLackFolding() {
		jn.setHistory(n, jn.unpacked)
		return
	}
	jn.setHistory(n, foldHistory(jn.unpacked))
}

// setHistory makes the last HistoryLimit decisions of ds the history of n.
func (jn *journal) setHistory(n *node, ds []tree.Decision) {
	var f decisionFields
	jn.buf = jn.buf[:0]
	for i := max(0, len(ds)-HistoryLimit); i < len(ds); i++ {
		jn.buf = f.appendDelta(jn.buf, &ds[i])
	}
	n.history = history(jn.buf)
}

// appendHistory appends n's decisions to ds as they are stored, without rendering their messages.
func (jn *journal) appendHistory(n *node, ds []tree.Decision) []tree.Decision {
	if jn.compactHistories != nil {
		return append(ds, jn.expandCompactHistory(n)...)
	}
	return n.history.unpack(n.path, ds)
}

// lastDecision returns the newest decision about n. If there is none, the result has no verdict.
func (jn *journal) lastDecision(n *node) tree.Decision {
	if jn.compactHistories != nil && jn.compactHistories[n.ord].later != nil {
		r := jn.compactHistories[n.ord].later
		return r.kept[(r.oldest+len(r.kept)-1)%len(r.kept)].toDecision(n.path)
	}
	if ds := jn.expandCompactHistory(n); len(ds) > 0 {
		return ds[len(ds)-1]
	}
	var f decisionFields
	for h := n.history; h != ""; {
		h = f.readDelta(h)
	}
	return f.toDecision(n.path)
}

package fsm

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor"
)

// This file computes the hash for a checksum entry. From level 1 on it costs what has changed: each
// child and each record has a digest, and these are added up. At level 0 it is the SHA-256 of the
// whole snapshot, as builds of that level expect.

const (
	// maxUnhashed is how many changes of children may wait for the next checksum. Beyond it, the entry
	// that made them hashes them.
	maxUnhashed = 2048
	// Each checksum also reads so much of the trees and of the records again, in turn. So it finds
	// changes that no entry has made.
	recheckBytes   = 512 << 10
	recheckRecords = 256
)

// digests is what a replica keeps from one checksum to the next, besides what its trees keep.
type digests struct {
	hasher
	unhashed   int                 // changes of children
	records    []supervisor.Digest // of those that were kept at the last checksum
	newRecords int                 // since then

	// Where the next recheck begins.
	tree         string
	part, record int
}

// hasher implements supervisor.Hasher.
type hasher struct {
	buf  bytes.Buffer
	read int   // bytes so far
	err  error // the first one
}

func (h *hasher) Hash(v any, more string) supervisor.Digest {
	h.buf.Reset()
	h.err = cmp.Or(h.err, bufferMode.MarshalToBuffer(v, &h.buf))
	h.buf.WriteString(more)
	h.read += h.buf.Len()
	sum := sha256.Sum256(h.buf.Bytes())
	if h.buf.Cap() > recheckBytes { // of large specs or secrets
		h.buf = bytes.Buffer{}
	}
	return supervisor.Digest{binary.BigEndian.Uint64(sum[:]), binary.BigEndian.Uint64(sum[8:])}
}

// checksum returns a hash that depends on nothing but the state.
func (s *state) checksum() (string, error) {
	if s.level == 0 {
		return s.image().hash()
	}
	s.recheckTrees()
	sum := s.digestTrees().Plus(s.digestRecords()).Plus(s.digests.Hash(s.rest(), ""))
	return hex.EncodeToString(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, sum[0]), sum[1])), s.digests.err
}

// hashAhead keeps the work that is left for the next checksum small.
func (s *state) hashAhead() {
	if s.digests.unhashed > maxUnhashed {
		s.digestTrees()
	}
}

func (s *state) digestTrees() (sum supervisor.Digest) {
	for _, t := range s.trees { // order-free: a sum
		sum = sum.Plus(t.Digest(&s.digests))
	}
	s.digests.unhashed = 0
	return sum
}

// recheckTrees goes on where it stopped last time, to the end of the last tree at most.
func (s *state) recheckTrees() {
	s.digestTrees() // what has changed does not count
	d, names := &s.digests, slices.Sorted(maps.Keys(s.trees))
	from, found := slices.BinarySearch(names, d.tree)
	if d.read = 0; !found {
		d.part = 0
	}
	for _, d.tree = range names[from:] {
		for t := s.trees[d.tree]; t.Recheck(d.part); {
			t.Digest(d)
			if d.part++; d.read >= recheckBytes {
				return
			}
		}
		d.part = 0
	}
	d.tree = ""
}

func (s *state) digestRecords() (sum supervisor.Digest) {
	d, kept := &s.digests, s.kept()
	known := min(len(d.records), max(0, len(kept)-d.newRecords))
	d.record = max(0, d.record-(len(d.records)-known))
	d.records, d.newRecords = slices.Delete(d.records, 0, len(d.records)-known), 0
	for range min(known, recheckRecords) {
		d.record = (d.record + 1) % known
		d.records[d.record] = d.Hash(&kept[d.record], "")
	}
	for i := known; i < len(kept); i++ {
		d.records = append(d.records, d.Hash(&kept[i], ""))
	}
	for _, r := range d.records {
		sum = sum.Plus(r)
	}
	return sum
}

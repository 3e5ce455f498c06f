package fsm

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
)

// This file computes the hash for a checksum entry. The cost is proportional to what has changed: each
// child and each record has a digest, and the hash is their sum.

const (
	// maxUnhashed is how many changes of children may wait for the next checksum. An entry that exceeds
	// this number hashes them itself.
	maxUnhashed = 2048
	// Each checksum also rehashes this much of the trees and of the records, in rotation. That finds
	// changes that no entry has made.
	recheckBytes   = 512 << 10
	recheckRecords = 256
)

// digestCache is what a replica keeps from one checksum to the next, in addition to the digests that its
// trees keep.
type digestCache struct {
	hasher
	unhashed   int           // number of changes of children that are not hashed yet
	records    []core.Digest // digests of the records that were retained at the last checksum
	newRecords int           // number of records added since the last checksum

	// Where the next recheck begins.
	tree         string
	part, record int
}

// hasher implements core.Hasher.
type hasher struct {
	buf         bytes.Buffer
	bytesHashed int   // bytes hashed so far
	err         error // the first error
}

func (h *hasher) Hash(v any, more string) core.Digest {
	h.buf.Reset()
	h.err = cmp.Or(h.err, bufferMode.MarshalToBuffer(v, &h.buf))
	h.buf.WriteString(more)
	h.bytesHashed += h.buf.Len()
	sum := sha256.Sum256(h.buf.Bytes())
	if h.buf.Cap() > recheckBytes { // after a large spec or secret
		h.buf = bytes.Buffer{}
	}
	return core.Digest{binary.BigEndian.Uint64(sum[:]), binary.BigEndian.Uint64(sum[8:])}
}

// computeChecksum returns a hash that depends only on the state.
func (s *state) computeChecksum() (string, error) {
	if s.oldRulesHashWholeSnapshot() {
		return s.newImage().sha256Hex()
	}
	s.recheckTrees()
	sum := s.digestTrees().Plus(s.digestRecords()).Plus(s.digests.Hash(s.baseSnapshot(), ""))
	return hex.EncodeToString(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, sum[0]), sum[1])), s.digests.err
}

// hashIfManyChanges hashes the changed children early, so that little work is left for the next
// checksum.
func (s *state) hashIfManyChanges() {
	if s.digests.unhashed > maxUnhashed {
		s.digestTrees()
	}
}

func (s *state) digestTrees() (sum core.Digest) {
	for _, t := range s.trees { // order-free: a sum
		sum = sum.Plus(t.Digest(&s.digests))
	}
	s.digests.unhashed = 0
	return sum
}

// recheckTrees rehashes about recheckBytes of the trees. It continues where the last call stopped, and
// goes no further than the end of the last tree.
func (s *state) recheckTrees() {
	s.digestTrees() // first, so that changed children do not count towards recheckBytes
	d, names := &s.digests, slices.Sorted(maps.Keys(s.trees))
	from, found := slices.BinarySearch(names, d.tree)
	d.bytesHashed = 0
	if !found {
		d.part = 0
	}
	for _, d.tree = range names[from:] {
		for t := s.trees[d.tree]; t.Recheck(d.part); {
			t.Digest(d)
			d.part++
			if d.bytesHashed >= recheckBytes {
				return
			}
		}
		d.part = 0
	}
	d.tree = ""
}

func (s *state) digestRecords() (sum core.Digest) {
	d, kept := &s.digests, s.retainedRecords()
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

package folder

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"iter"
	"slices"
	"sort"
)

// BlockSet is a set of block numbers (see Index), stored as ranges. The zero value is the empty set. In JSON it is
// a string. Like a slice, a copy shares its memory with the original.
type BlockSet struct {
	// ranges are ascending, not empty, and do not touch each other.
	ranges []blockRange
}

// blockRange includes start and excludes end.
type blockRange struct {
	start, end int32
}

var errBadBlockSet = errors.New("invalid set of blocks")

// Add adds a number, which must be less than MaxBlocks. Adding in ascending order is fastest.
func (s *BlockSet) Add(number int) {
	n := int32(number)
	i := sort.Search(len(s.ranges), func(i int) bool { return s.ranges[i].end >= n })
	switch {
	case i == len(s.ranges) || n+1 < s.ranges[i].start:
		s.ranges = slices.Insert(s.ranges, i, blockRange{n, n + 1})
	case n+1 == s.ranges[i].start:
		s.ranges[i].start = n
	case n == s.ranges[i].end && i+1 < len(s.ranges) && s.ranges[i+1].start == n+1:
		s.ranges[i].end = s.ranges[i+1].end
		s.ranges = slices.Delete(s.ranges, i+1, i+2)
	case n == s.ranges[i].end:
		s.ranges[i].end++
	}
}

// Has reports whether a number is in the set.
func (s BlockSet) Has(number int) bool {
	i := sort.Search(len(s.ranges), func(i int) bool { return int(s.ranges[i].end) > number })
	return i < len(s.ranges) && int(s.ranges[i].start) <= number
}

// Len returns the number of blocks in the set.
func (s BlockSet) Len() int {
	count := 0
	for _, r := range s.ranges {
		count += int(r.end - r.start)
	}
	return count
}

// All returns the numbers in ascending order.
func (s BlockSet) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, r := range s.ranges {
			for n := r.start; n < r.end; n++ {
				if !yield(int(n)) {
					return
				}
			}
		}
	}
}

// Batches divides the set into sets of at most limit blocks.
func (s BlockSet) Batches(limit int) iter.Seq[BlockSet] {
	return func(yield func(BlockSet) bool) {
		var batch BlockSet
		count := 0
		for n := range s.All() {
			batch.Add(n)
			count++
			if count < limit {
				continue
			}
			if !yield(batch) {
				return
			}
			batch, count = BlockSet{}, 0
		}
		if count > 0 {
			yield(batch)
		}
	}
}

// MarshalBinary writes two varints for each range: its distance from the previous range, and its length. The result
// has at most MaxBlocks+1 bytes.
func (s BlockSet) MarshalBinary() ([]byte, error) {
	var data []byte
	var end int32
	for _, r := range s.ranges {
		data = binary.AppendUvarint(data, uint64(r.start-end))
		data = binary.AppendUvarint(data, uint64(r.end-r.start))
		end = r.end
	}
	return data, nil
}

// UnmarshalBinary parses the result of MarshalBinary. The data may come from an untrusted source.
func (s *BlockSet) UnmarshalBinary(data []byte) error {
	const limit = uint64(MaxBlocks)
	var ranges []blockRange
	var end uint64
	for len(data) > 0 {
		gap, gapLen := binary.Uvarint(data)
		if gapLen <= 0 || gap > limit || gap == 0 && end > 0 {
			return errBadBlockSet
		}
		count, countLen := binary.Uvarint(data[gapLen:])
		if countLen <= 0 || count == 0 || count > limit || end+gap+count > limit {
			return errBadBlockSet
		}
		ranges = append(ranges, blockRange{int32(end + gap), int32(end + gap + count)})
		end += gap + count
		data = data[gapLen+countLen:]
	}
	s.ranges = ranges
	return nil
}

// MarshalText returns the binary form in base64, with the alphabet for URLs.
func (s BlockSet) MarshalText() ([]byte, error) {
	data, err := s.MarshalBinary()
	return base64.RawURLEncoding.AppendEncode(nil, data), err
}

// UnmarshalText parses the result of MarshalText.
func (s *BlockSet) UnmarshalText(text []byte) error {
	data, err := base64.RawURLEncoding.AppendDecode(nil, text)
	if err != nil {
		return errBadBlockSet
	}
	return s.UnmarshalBinary(data)
}

package folder

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"sort"
	"sync"
)

// Index numbers the blocks of a valid manifest from 0, in the order of its entries, and finds blocks by their hash.
// It is safe for concurrent use.
type Index struct {
	manifest  *Manifest
	positions []blockPosition
	byHash    func() hashOrder
}

// hashOrder finds the blocks that have the same hash.
type hashOrder struct {
	// numbers has all blocks but holes, sorted by hash and then by number.
	numbers []int32
	// groupStart has, for each block but holes, the position in numbers of the first block with its hash.
	groupStart []int32
}

type blockPosition struct {
	entry, block int32
}

// Block says where a block is and what it contains.
type Block struct {
	// Entry is the file's position in Manifest.Entries.
	Entry  int
	Offset int64
	Len    int
	Hash   Hash
}

// NewIndex returns the index of a manifest.
func NewIndex(m *Manifest) *Index {
	x := &Index{manifest: m, positions: make([]blockPosition, 0, len(m.Entries))}
	for entry := range m.Entries {
		for block := range m.Entries[entry].Blocks {
			x.positions = append(x.positions, blockPosition{int32(entry), int32(block)})
		}
	}
	x.byHash = sync.OnceValue(x.sortByHash)
	return x
}

func (x *Index) sortByHash() hashOrder {
	// Integers sort much faster than hashes that must be looked up. A key is the beginning of a hash, followed by the number.
	const numberMask = 1<<32 - 1
	keys := make([]uint64, 0, len(x.positions))
	for n := range int32(len(x.positions)) {
		if hash := x.hashOf(n); !hash.IsHole() {
			keys = append(keys, binary.BigEndian.Uint64(hash[:])&^numberMask|uint64(n))
		}
	}
	slices.Sort(keys)
	order := hashOrder{numbers: make([]int32, len(keys)), groupStart: make([]int32, len(x.positions))}
	for start, end := 0, 0; start < len(keys); start = end {
		for ; end < len(keys) && keys[end]&^numberMask == keys[start]&^numberMask; end++ {
			order.numbers[end] = int32(keys[end] & numberMask)
		}
		x.sortSimilarHashes(order, start, end)
	}
	return order
}

// sortSimilarHashes sorts a part of order.numbers whose hashes begin alike, and sets their groupStart.
func (x *Index) sortSimilarHashes(order hashOrder, start, end int) {
	slices.SortFunc(order.numbers[start:end], func(a, b int32) int {
		return cmp.Or(bytes.Compare(x.hashOf(a)[:], x.hashOf(b)[:]), cmp.Compare(a, b))
	})
	group := start
	for i := start; i < end; i++ {
		if i > group && *x.hashOf(order.numbers[i]) != *x.hashOf(order.numbers[group]) {
			group = i
		}
		order.groupStart[order.numbers[i]] = int32(group)
	}
}

func (x *Index) hashOf(number int32) *Hash {
	at := x.positions[number]
	return &x.manifest.Entries[at.entry].Blocks[at.block]
}

// Len returns the number of blocks, including holes.
func (x *Index) Len() int { return len(x.positions) }

// Block returns a block. The number must be less than Len.
func (x *Index) Block(number int) Block {
	at := x.positions[number]
	e := &x.manifest.Entries[at.entry]
	return Block{Entry: int(at.entry), Offset: int64(at.block) * BlockSize, Len: e.BlockLen(int(at.block)), Hash: e.Blocks[at.block]}
}

// Number returns the number of a block of an entry.
func (x *Index) Number(entry, block int) int {
	return block + sort.Search(len(x.positions), func(n int) bool { return int(x.positions[n].entry) >= entry })
}

// Find returns the lowest number of a block with this hash. It does not find holes.
func (x *Index) Find(hash Hash) (int, bool) {
	numbers := x.numbersOf(hash)
	if len(numbers) == 0 {
		return 0, false
	}
	return int(numbers[0]), true
}

// numbersOf returns the numbers of all blocks with this hash, in ascending order.
func (x *Index) numbersOf(hash Hash) []int32 {
	all := x.byHash().numbers
	all = all[sort.Search(len(all), func(i int) bool { return bytes.Compare(x.hashOf(all[i])[:], hash[:]) >= 0 }):]
	return all[:sort.Search(len(all), func(i int) bool { return *x.hashOf(all[i]) != hash })]
}

// isFirstOfHash reports whether a block is no hole, and has the lowest number among the blocks with its hash.
func (x *Index) isFirstOfHash(number int) bool {
	order := x.byHash()
	return len(order.numbers) > 0 && int(order.numbers[order.groupStart[number]]) == number
}

// duplicatesOf is a faster numbersOf for the hash of a block, which must not be a hole.
func (x *Index) duplicatesOf(number int) []int32 {
	order := x.byHash()
	start := order.groupStart[number]
	end := int(start) + 1
	for end < len(order.numbers) && order.groupStart[order.numbers[end]] == start {
		end++
	}
	return order.numbers[start:end]
}

// Needed returns the blocks that a receiver needs. A block that occurs several times is listed once, and holes are
// not listed.
func (x *Index) Needed() BlockSet {
	var set BlockSet
	for n := range x.Len() {
		if x.isFirstOfHash(n) {
			set.Add(n)
		}
	}
	return set
}

// Bytes returns the total length of the blocks in a set. It ignores numbers that the manifest does not have.
func (x *Index) Bytes(set BlockSet) int64 {
	var total int64
	for n := range set.All() {
		if n < x.Len() {
			total += int64(x.Block(n).Len)
		}
	}
	return total
}

// Verify checks that data is the content of a block. Its errors match ErrBadStream.
func (x *Index) Verify(number int, data []byte) error {
	if number < 0 || number >= x.Len() {
		return fmt.Errorf("%w: the manifest has no block %d", ErrBadStream, number)
	}
	b := x.Block(number)
	if len(data) != b.Len || HashBlock(data) != b.Hash {
		return x.mismatchError(b)
	}
	return nil
}

func (x *Index) mismatchError(b Block) error {
	path := x.manifest.Entries[b.Entry].Path
	return fmt.Errorf("%w: the block at byte %d of %q does not match the manifest", ErrBadStream, b.Offset, path)
}

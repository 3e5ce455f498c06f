package folder

import (
	"bytes"
	"cmp"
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
	// byHash returns the numbers of all blocks but holes, sorted by hash and then by number.
	byHash func() []int32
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
	x := &Index{manifest: m}
	for entry := range m.Entries {
		for block := range m.Entries[entry].Blocks {
			x.positions = append(x.positions, blockPosition{int32(entry), int32(block)})
		}
	}
	x.byHash = sync.OnceValue(x.sortByHash)
	return x
}

func (x *Index) sortByHash() []int32 {
	numbers := make([]int32, 0, len(x.positions))
	for n := range int32(len(x.positions)) {
		if !x.hashOf(n).IsHole() {
			numbers = append(numbers, n)
		}
	}
	slices.SortFunc(numbers, func(a, b int32) int {
		return cmp.Or(bytes.Compare(x.hashOf(a)[:], x.hashOf(b)[:]), cmp.Compare(a, b))
	})
	return numbers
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
	all := x.byHash()
	all = all[sort.Search(len(all), func(i int) bool { return bytes.Compare(x.hashOf(all[i])[:], hash[:]) >= 0 }):]
	return all[:sort.Search(len(all), func(i int) bool { return *x.hashOf(all[i]) != hash })]
}

// Needed returns the blocks that a receiver needs. A block that occurs several times is listed once, and holes are
// not listed.
func (x *Index) Needed() BlockSet {
	var set BlockSet
	for n := range x.Len() {
		first, found := x.Find(*x.hashOf(int32(n)))
		if found && first == n {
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

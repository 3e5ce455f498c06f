package raftstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	bolterrors "go.etcd.io/bbolt/errors"
)

// bbolt has checksums only for its two meta pages, and trusts everything else that it reads. A
// flipped bit in a page's element count hides its last entries; one in a pointer shows an older
// version of a part of the tree; one in a meta page undoes the last write. A node that forgets
// acknowledged entries in this way can make a majority forget them. So this file reads the bolt
// file by itself, before bolt does, and accepts only what a healthy bolt writes: each field of
// each page in use must agree with the others, with a checksum, or with the chain of the
// entries. boundsfile.go covers the one case in which all of these agree.

// errDamaged is wrapped by every error about bytes that differ from what was written.
var errDamaged = errors.New("the file is damaged")

func damagedError(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{errDamaged}, args...)...)
}

// fileContents describes the contents of a verified file.
type fileContents struct {
	commit uint64 // the checksum of the newest meta page
	bounds logBounds
	conf   map[string][]byte
	// gaps are the indexes of entries whose predecessor is missing, except the first entry.
	gaps        []uint64
	sizes       []indexedSize
	used        int64 // bytes of the pages that hold all this
	initialized bool  // the file has been used: the buckets exist
	oldFormat   bool  // written in an earlier format, without checksums
}

// lockAndVerify verifies the file while no other process can write to it. A missing or empty
// file is fine.
func lockAndVerify(path string) (contents fileContents, err error) {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return contents, nil
	}
	if err != nil {
		return contents, err
	}
	defer f.Close()
	if fi, err := f.Stat(); err != nil || fi.Size() == 0 {
		return contents, err
	}
	// Open the file with bolt only to take the lock. In read-only mode bolt reads just the meta pages.
	lock, err := openBoltFile(path, true)
	if err != nil {
		if _, worse := verifyBoltFile(f); worse != nil && !errors.Is(err, bolterrors.ErrTimeout) {
			err = worse
		}
		return contents, err
	}
	defer lock.Close()
	contents, err = verifyBoltFile(f)
	if err != nil {
		return contents, err
	}
	if contents.oldFormat {
		return contents, errors.New("it was written by a version of selfware before this format; move the directory away and join as a new node")
	}
	if record, found := readBoundsRecord(filepath.Dir(path)); found {
		return contents, record.checkContents(inodeOf(f), contents)
	}
	return contents, nil
}

// Sizes and flags of bolt's pages.
const (
	pageHead   = 16
	elemSize   = 16
	metaSize   = 64 // the part with a checksum, which follows it
	bucketHead = 16

	flagBranch = 1
	flagLeaf   = 2
	flagMeta   = 4

	boltMagic   = 0xED0CDAED
	boltVersion = 2
	maxPageSize = 64 << 10

	// newFileTxID is the transaction of a file to which nothing has been committed.
	newFileTxID = 1
)

var native = binary.NativeEndian

// verifier reads one file.
type verifier struct {
	r        io.ReaderAt
	pageSize int
	pages    uint64 // number of pages that may be in use
	txID     uint64 // of the newest meta page
	commit   uint64 // the checksum of the newest meta page
	seen     map[uint64]bool
}

// verifyBoltFile reads and checks everything in a file.
func verifyBoltFile(r io.ReaderAt) (contents fileContents, err error) {
	v := &verifier{r: r, seen: make(map[uint64]bool)}
	root, err := v.readMetaPages()
	if err != nil {
		return contents, err
	}
	contents.commit = v.commit
	buckets := make(map[string][]byte)
	if err := v.walkTree(root, nil, func(k, val []byte, bucket bool) error {
		if !bucket {
			return damagedError("the root holds %q", k)
		}
		buckets[string(k)] = bytes.Clone(val)
		return nil
	}); err != nil {
		return contents, err
	}
	conf, log := buckets[string(confBucket)], buckets[string(logBucket)]
	switch {
	case len(buckets) == 0 && v.txID == newFileTxID:
		return contents, nil // created but never used
	case conf == nil || log == nil || len(buckets) != 2:
		return contents, damagedError("its buckets are not the known ones")
	}
	contents.initialized = true
	if err := v.verifyLogBucket(log, &contents); err != nil || contents.oldFormat {
		return contents, err
	}
	contents.conf, err = v.readConfBucket(conf)
	contents.used = int64(len(v.seen)) * int64(v.pageSize)
	return contents, err
}

// usedBytes returns how much of a bolt file holds pages, or 0 if that cannot be read. The file itself is
// longer, and raft-boltdb does not report the number.
func usedBytes(r io.ReaderAt) int64 {
	v := verifier{r: r}
	if _, err := v.readMetaPages(); err != nil {
		return 0
	}
	return int64(v.pages) * int64(v.pageSize)
}

// readMetaPages checks both meta pages and returns the root page of the newest transaction. If the newer
// meta page is damaged, bolt would use the previous transaction, which lacks acknowledged writes, so
// that is an error here.
func (v *verifier) readMetaPages() (root uint64, err error) {
	var head [pageHead + metaSize + 8]byte
	if _, err := v.r.ReadAt(head[:], 0); err != nil {
		return 0, damagedError("the first page cannot be read (%v)", err)
	}
	v.pageSize = int(native.Uint32(head[pageHead+8:]))
	if v.pageSize < 512 || v.pageSize > maxPageSize || v.pageSize&(v.pageSize-1) != 0 {
		return 0, damagedError("pages of %d bytes", v.pageSize)
	}
	var txids [2]uint64
	for i := range txids {
		if _, err := v.r.ReadAt(head[:], int64(i*v.pageSize)); err != nil {
			return 0, damagedError("meta page %d cannot be read (%v)", i, err)
		}
		m := head[pageHead:]
		h := fnv.New64a()
		h.Write(m[:metaSize-8])
		isMetaPage := native.Uint64(head[:]) == uint64(i) && native.Uint16(head[8:]) == flagMeta
		isKnownFormat := native.Uint32(m) == boltMagic && native.Uint32(m[4:]) == boltVersion && int(native.Uint32(m[8:])) == v.pageSize
		if !isMetaPage || !isKnownFormat || native.Uint64(m[metaSize-8:]) != h.Sum64() {
			return 0, damagedError("the checksum of meta page %d is wrong", i)
		}
		txids[i] = native.Uint64(m[48:])
		if i == 0 || txids[i] > txids[0] {
			root, v.pages = native.Uint64(m[16:]), native.Uint64(m[40:])
			v.txID, v.commit = txids[i], h.Sum64()
		}
	}
	if txids[0]+1 != txids[1] && txids[1]+1 != txids[0] {
		return 0, damagedError("its meta pages are of transactions %d and %d", txids[0], txids[1])
	}
	return root, nil
}

// walkTree visits the elements of the B-tree whose top is page id, in order. first is the key by which
// the parent page refers to that page, or nil for a root.
func (v *verifier) walkTree(id uint64, first []byte, visit func(k, val []byte, bucket bool) error) error {
	if id < 2 || id >= v.pages || v.seen[id] {
		return damagedError("a pointer to page %d", id)
	}
	page := make([]byte, v.pageSize)
	at := int64(id) * int64(v.pageSize)
	if _, err := v.r.ReadAt(page, at); err != nil {
		return damagedError("page %d cannot be read (%v)", id, err)
	}
	more := uint64(native.Uint32(page[12:]))
	if native.Uint64(page) != id || more >= v.pages-id {
		return damagedError("the head of page %d is wrong", id)
	}
	for p := id; p <= id+more; p++ {
		if v.seen[p] {
			return damagedError("page %d is used twice", p)
		}
		v.seen[p] = true
	}
	if more > 0 {
		page = make([]byte, int(more+1)*v.pageSize)
		if _, err := v.r.ReadAt(page, at); err != nil {
			return damagedError("page %d cannot be read (%v)", id, err)
		}
	}
	used, err := v.walkPage(page, id, first, visit)
	if err != nil {
		return err
	}
	if want := (used+v.pageSize-1)/v.pageSize - 1; int(more) != want {
		return damagedError("page %d is followed by %d more, not %d", id, want, more)
	}
	return nil
}

// walkPage visits the elements of one page and returns the number of bytes used. Bolt writes
// keys and values without gaps, directly behind the list of elements.
func (v *verifier) walkPage(page []byte, id uint64, first []byte, visit func(k, val []byte, bucket bool) error) (used int, err error) {
	flags, n := native.Uint16(page[8:]), int(native.Uint16(page[10:]))
	if flags != flagLeaf && flags != flagBranch || flags == flagBranch && n < 1 {
		return 0, damagedError("the head of page %d is wrong", id)
	}
	used = pageHead + n*elemSize
	if used > len(page) {
		return 0, damagedError("page %d counts %d elements", id, n)
	}
	var last []byte
	for i := range n {
		at := pageHead + i*elemSize
		e, err := readElement(page, at, used, flags)
		if err != nil {
			return 0, damagedError("element %d of page %d is wrong", i, id)
		}
		used = e.end
		if i > 0 && bytes.Compare(last, e.key) >= 0 || i == 0 && first != nil && !bytes.Equal(first, e.key) {
			return 0, damagedError("the keys of page %d are out of order", id)
		}
		last = e.key
		if flags == flagBranch {
			err = v.walkTree(e.child, e.key, visit)
		} else {
			err = visit(e.key, e.val, e.bucket)
		}
		if err != nil {
			return 0, err
		}
	}
	return used, nil
}

// element is an element of a page.
type element struct {
	key, val []byte
	child    uint64 // of a branch
	bucket   bool   // of a leaf
	end      int
}

// readElement reads the element whose header is at offset at, and whose key must begin at offset data.
func readElement(page []byte, at, data int, flags uint16) (e element, err error) {
	d := page[at:]
	var pos, ksize, vsize int
	if flags == flagBranch {
		pos, ksize, e.child = int(native.Uint32(d)), int(native.Uint32(d[4:])), native.Uint64(d[8:])
	} else {
		pos, ksize, vsize = int(native.Uint32(d[4:])), int(native.Uint32(d[8:])), int(native.Uint32(d[12:]))
		kind := native.Uint32(d)
		e.bucket = kind == 1
		if kind > 1 {
			return e, errDamaged
		}
	}
	if at+pos != data || ksize == 0 || ksize > len(page)-data || vsize > len(page)-data-ksize {
		return e, errDamaged
	}
	e.end = data + ksize + vsize
	e.key, e.val = page[data:data+ksize], page[data+ksize:e.end]
	return e, nil
}

// walkBucket visits the elements of a bucket. head is its header. If inline is true, the bucket must be
// stored within its parent's page.
func (v *verifier) walkBucket(head []byte, inline bool, visit func(k, val []byte, bucket bool) error) error {
	if len(head) < bucketHead || native.Uint64(head[8:]) != 0 {
		return damagedError("the head of a bucket is wrong")
	}
	root := native.Uint64(head)
	switch {
	case root == 0 && len(head) >= bucketHead+pageHead:
		page := head[bucketHead:]
		used, err := v.walkPage(page, 0, nil, visit)
		if err == nil && (used != len(page) || native.Uint16(page[8:]) != flagLeaf) {
			err = damagedError("a bucket in the root page has the wrong size")
		}
		return err
	case root == 0 || inline || len(head) != bucketHead:
		return damagedError("the head of a bucket is wrong")
	}
	// Bolt keeps an empty bucket within its parent's page.
	empty := true
	err := v.walkTree(root, nil, func(k, val []byte, bucket bool) error {
		empty = false
		return visit(k, val, bucket)
	})
	if err == nil && empty {
		err = damagedError("page %d has no elements", root)
	}
	return err
}

// readConfBucket reads confBucket.
func (v *verifier) readConfBucket(head []byte) (map[string][]byte, error) {
	conf := make(map[string][]byte)
	err := v.walkBucket(head, true, func(k, val []byte, bucket bool) (err error) {
		if bucket || !knownKeys[string(k)] {
			return damagedError("an unknown key %q", k)
		}
		conf[string(k)], err = stripChecksum(string(k), val)
		return err
	})
	return conf, err
}

// verifyLogBucket reads logBucket. Every entry must have the right checksum and continue the chain, and the
// log must reach at least as far as the end mark says.
func (v *verifier) verifyLogBucket(head []byte, contents *fileContents) error {
	w := chainWalk{contents: contents}
	if err := v.walkBucket(head, false, w.visitElement); err != nil {
		return err
	}
	got, mark := w.got, w.mark
	switch {
	case !w.marked && w.plain == 0 && got.first == 0:
		return nil // never used
	case !w.marked && got.first == 0:
		contents.oldFormat = true
		return nil
	case !w.marked:
		return damagedError("the log has no mark of its end")
	case w.plain > 0:
		return damagedError("the checksum of entry %d is missing", w.plain)
	case mark.first > 0 && got.first > mark.first, got.last < mark.last, got.last == mark.last && got.sum != mark.sum:
		return damagedError("the log has entries %d to %d, not %d to %d as it should", got.first, got.last, mark.first, mark.last)
	}
	contents.bounds = got
	return nil
}

// chainWalk checks the entries of a log one after the other. The end mark comes last.
type chainWalk struct {
	contents  *fileContents
	got, mark logBounds
	marked    bool
	plain     uint64 // an entry without checksums
}

func (w *chainWalk) visitElement(k, val []byte, bucket bool) error {
	if bucket || len(k) != 8 {
		return damagedError("the log has a key %q", k)
	}
	var l raft.Log
	if err := decodeEntry(val, &l); err != nil {
		return err
	}
	index := binary.BigEndian.Uint64(k)
	if index == markIndex {
		w.marked = true
		text, err := stripChecksum(keyTail, l.Data)
		if err == nil {
			w.mark, err = decodeTail(text)
		}
		return err
	}
	if len(l.Extensions) == 0 && w.got.first == 0 {
		w.plain = index
		return nil
	}
	return w.checkEntry(index, &l)
}

func (w *chainWalk) checkEntry(index uint64, l *raft.Log) error {
	prev, sum, err := stripChainChecksums(index, l)
	switch {
	case err != nil:
		return err
	case w.got.first == 0:
		w.got.first = index
	case index != w.got.last+1:
		w.contents.gaps = append(w.contents.gaps, index)
		if prev != 0 {
			return damagedError("entry %d is missing", index-1)
		}
	case prev != w.got.sum:
		return damagedError("entry %d does not follow entry %d", index, w.got.last)
	}
	w.got.last, w.got.sum = index, sum
	w.contents.sizes = append(w.contents.sizes, indexedSize{index, entrySize(l)})
	return nil
}

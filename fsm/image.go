package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/supervisor/core"
)

// Image is the state at one log index, which can be encoded while Apply continues. A tree is copied when
// the encoder reaches it, or before an entry changes it. Apply waits for these copies, but never for the
// encoding of children or for the writer.
type Image struct {
	index   uint64
	base    []byte // the encoded result of state.baseSnapshot
	err     error  // the error from encoding base
	records []Record
	trees   []*core.Tree // sorted by name

	mu sync.Mutex
	// unwritten holds the trees that are not encoded yet. The value is the copy of the tree, or nil if
	// it has not been copied.
	unwritten map[*core.Tree]*core.Copy
}

// Image returns an image of the current state. The caller must call Encode or Release; until then Apply
// copies trees for the image.
func (m *Machine) Image() *Image {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := m.s.newImage()
	m.s.copyTreeForImages(nil) // drops the images that are finished
	m.s.images = append(m.s.images, i)
	return i
}

// newImage returns an image that is not registered in s.images, so Apply does not copy trees for it.
func (s *state) newImage() *Image {
	i := &Image{index: s.index, records: slices.Clone(s.retainedRecords()), unwritten: make(map[*core.Tree]*core.Copy, len(s.trees))}
	i.base, i.err = encMode.Marshal(s.baseSnapshot())
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		i.trees = append(i.trees, s.trees[name])
		i.unwritten[s.trees[name]] = nil
	}
	return i
}

// copyTreeForImages copies a tree that is about to change, for each image that has not encoded it yet.
func (s *state) copyTreeForImages(t *core.Tree) {
	s.images = slices.DeleteFunc(s.images, func(i *Image) bool {
		i.mu.Lock()
		defer i.mu.Unlock()
		if c, needed := i.unwritten[t]; needed && c == nil {
			i.unwritten[t] = t.Copy()
		}
		return len(i.unwritten) == 0
	})
}

// takeTreeCopy returns t as it was when the image was made. It does not need the machine's lock: no Step
// begins before copyTreeForImages has returned, and Digest writes nothing that Copy reads.
func (i *Image) takeTreeCopy(t *core.Tree) *core.Copy {
	i.mu.Lock()
	defer i.mu.Unlock()
	c := i.unwritten[t]
	delete(i.unwritten, t)
	if c == nil {
		return t.Copy()
	}
	return c
}

// Release frees an image that will not be encoded.
func (i *Image) Release() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.unwritten = nil
	i.trees = nil
	i.records = nil
	i.base = nil
}

// Encode writes the snapshot, child by child, and releases the image.
func (i *Image) Encode(w io.Writer) error {
	defer i.Release()
	e := &streamEncoder{w: w, err: i.err}
	e.writeMapWithOverrides(i.base, map[any]func(){
		keyTrees: func() {
			e.beginArray(len(i.trees))
			for _, t := range i.trees {
				if e.err == nil {
					encodeTree(e, i.takeTreeCopy(t))
				}
			}
		},
		keyRecords: func() {
			e.beginArray(len(i.records))
			for k := range i.records {
				e.writeValue(&i.records[k])
			}
		},
	})
	return e.flush()
}

func encodeTree(e *streamEncoder, c *core.Copy) {
	var root []byte
	root, e.err = encMode.Marshal(&c.Root)
	e.writeMapWithOverrides(root, map[any]func(){"nodes": func() {
		e.beginArray(c.Len())
		for ns := range c.Nodes() {
			e.writeValue(ns)
		}
	}})
}

func (i *Image) encodeToBytes() ([]byte, error) {
	var b bytes.Buffer
	if err := i.Encode(&b); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

func (i *Image) sha256Hex() (string, error) {
	h := sha256.New()
	if err := i.Encode(h); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

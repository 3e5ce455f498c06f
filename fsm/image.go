package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/supervisor"
)

// Image is the state at one log index, to be encoded while Apply goes on. A tree is copied when
// its turn comes, or before an entry changes it. Apply waits for such copies, never for the encoding
// of children or for the writer.
type Image struct {
	index   uint64
	rest    []byte // state.rest, encoded
	err     error  // of that
	records []Record
	trees   []*supervisor.Tree // by name

	mu sync.Mutex
	// unwritten has the trees that are still needed, each with its copy once there is one.
	unwritten map[*supervisor.Tree]*supervisor.Copy
}

// Image returns the present state. Call Encode or Release, or trees are copied for nothing.
func (m *Machine) Image() *Image {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := m.s.image()
	m.s.preserve(nil) // drops those that are done
	m.s.images = append(m.s.images, i)
	return i
}

// image returns an image of which Apply knows nothing.
func (s *state) image() *Image {
	i := &Image{index: s.index, records: slices.Clone(s.kept()), unwritten: make(map[*supervisor.Tree]*supervisor.Copy, len(s.trees))}
	i.rest, i.err = encMode.Marshal(s.rest())
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		i.trees = append(i.trees, s.trees[name])
		i.unwritten[s.trees[name]] = nil
	}
	return i
}

// preserve copies a tree that is about to change, for the images that need it.
func (s *state) preserve(t *supervisor.Tree) {
	s.images = slices.DeleteFunc(s.images, func(i *Image) bool {
		i.mu.Lock()
		defer i.mu.Unlock()
		if c, needed := i.unwritten[t]; needed && c == nil {
			i.unwritten[t] = t.Copy()
		}
		return len(i.unwritten) == 0
	})
}

// take returns a tree as it was. It needs no lock of the machine: no Step begins before preserve has
// returned, and Digest writes nothing that Copy reads.
func (i *Image) take(t *supervisor.Tree) *supervisor.Copy {
	i.mu.Lock()
	defer i.mu.Unlock()
	c := i.unwritten[t]
	if delete(i.unwritten, t); c == nil {
		return t.Copy()
	}
	return c
}

// Release frees an image that will not be encoded.
func (i *Image) Release() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.unwritten, i.trees, i.records, i.rest = nil, nil, nil, nil
}

// Encode writes the snapshot, child by child, and releases the image.
func (i *Image) Encode(w io.Writer) error {
	defer i.Release()
	e := &encoder{w: w, err: i.err}
	e.fields(i.rest, map[any]func(){
		keyTrees: func() {
			e.list(len(i.trees))
			for _, t := range i.trees {
				if e.err == nil {
					encodeTree(e, i.take(t))
				}
			}
		},
		keyRecords: func() {
			e.list(len(i.records))
			for k := range i.records {
				e.value(&i.records[k])
			}
		},
	})
	return e.flush()
}

func encodeTree(e *encoder, c *supervisor.Copy) {
	var root []byte
	root, e.err = encMode.Marshal(&c.Root)
	e.fields(root, map[any]func(){"nodes": func() {
		e.list(c.Len())
		for ns := range c.Nodes() {
			e.value(ns)
		}
	}})
}

func (i *Image) bytes() ([]byte, error) {
	var b bytes.Buffer
	if err := i.Encode(&b); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

func (i *Image) hash() (string, error) {
	h := sha256.New()
	if err := i.Encode(h); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

package relay

import (
	"slices"
	"sync"
)

const (
	smallPiece = 2<<10 - frameHeader
	// maxPiece is enough for the largest datagram.
	maxPiece = 64<<10 - frameHeader
	// bulkPiece is for long streams between nodes. With its TLS it fills four of the kernel's largest segments.
	bulkPiece = 252<<10 - frameHeader
)

// piece is a part of a stream, or a datagram. It has room in front for the header of a frame.
type piece struct {
	buf  []byte
	n    int
	pool *sync.Pool // nil if it is from none
}

var smallPieces, largePieces, bulkPieces = poolOf(smallPiece), poolOf(maxPiece), poolOf(bulkPiece)

func poolOf(size int) *sync.Pool {
	pool := new(sync.Pool)
	pool.New = func() any { return &piece{buf: make([]byte, frameHeader+size), pool: pool} }
	return pool
}

// pieceFor returns one with room for n bytes.
func pieceFor(n int) *piece {
	switch {
	case n <= smallPiece:
		return smallPieces.Get().(*piece)
	case n <= maxPiece:
		return largePieces.Get().(*piece)
	}
	return bulkPieces.Get().(*piece)
}

func (p *piece) room() []byte { return p.buf[frameHeader:] }
func (p *piece) data() []byte { return p.room()[:p.n] }

// long tells whether more is likely to follow at once.
func (p *piece) long() bool { return p.n >= maxPiece }

func (p *piece) free() {
	if p.pool != nil {
		p.pool.Put(p)
	}
}

// shrink returns the data in a piece that is at least half full.
func (p *piece) shrink() *piece {
	if 2*p.n >= len(p.buf) {
		return p
	}
	defer p.free()
	return &piece{buf: slices.Clone(p.buf[:frameHeader+p.n]), n: p.n}
}

package relay

import (
	"slices"
	"sync"
)

const (
	// maxPiece is enough for the largest datagram.
	maxPiece   = 64<<10 - frameHeader
	smallPiece = 2<<10 - frameHeader
)

// piece is a part of a stream, or a datagram. It has room in front for the header of a frame.
type piece struct {
	buf  []byte
	n    int
	pool *sync.Pool // nil if it is from none
}

var largePieces, smallPieces = poolOf(maxPiece), poolOf(smallPiece)

func poolOf(size int) *sync.Pool {
	pool := new(sync.Pool)
	pool.New = func() any { return &piece{buf: make([]byte, frameHeader+size), pool: pool} }
	return pool
}

func newPiece() *piece { return largePieces.Get().(*piece) }

// pieceFor returns one with room for n bytes.
func pieceFor(n int) *piece {
	if n <= smallPiece {
		return smallPieces.Get().(*piece)
	}
	return newPiece()
}

func (p *piece) room() []byte { return p.buf[frameHeader:] }
func (p *piece) data() []byte { return p.room()[:p.n] }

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

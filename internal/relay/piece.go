package relay

import (
	"slices"
	"sync"
)

const (
	smallPiece = 2<<10 - frameHeader
	// maxPiece is enough for the largest datagram.
	maxPiece = 64<<10 - frameHeader
	// bulkPiece is the size for bulk transfers between nodes. With the overhead of TLS, it fills four of
	// the kernel's largest segments.
	bulkPiece = 252<<10 - frameHeader
)

// piece is a part of a stream, or a datagram. It has room in front for the header of a frame.
type piece struct {
	buf  []byte
	n    int
	pool *sync.Pool // nil if the piece is not from a pool
}

var smallPieces, largePieces, bulkPieces = newPiecePool(smallPiece), newPiecePool(maxPiece), newPiecePool(bulkPiece)

func newPiecePool(size int) *sync.Pool {
	pool := new(sync.Pool)
	pool.New = func() any { return &piece{buf: make([]byte, frameHeader+size), pool: pool} }
	return pool
}

// allocPiece returns a piece from a pool with room for n bytes.
func allocPiece(n int) *piece {
	switch {
	case n <= smallPiece:
		return smallPieces.Get().(*piece)
	case n <= maxPiece:
		return largePieces.Get().(*piece)
	}
	return bulkPieces.Get().(*piece)
}

func (p *piece) payloadBuffer() []byte { return p.buf[frameHeader:] }
func (p *piece) data() []byte          { return p.payloadBuffer()[:p.n] }

// isLarge reports whether the piece is so large that more data is likely to follow at once.
func (p *piece) isLarge() bool { return p.n >= maxPiece }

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

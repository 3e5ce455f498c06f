package relay

import (
	"encoding/binary"
	"errors"
	"io"
)

// A tunnel carries frames: one byte for the kind, three for the length, four for the channel, and then
// the data. The relay that dialed opens a channel with a question, and gets an answer. After a yes, each
// side sends data, and then one frameEOF or frameAbort.
const (
	frameQuestion byte = iota + 0x11 // in JSON
	frameData                        // also carries the answer
	frameBlocked                     // data that uses up the window
	frameEOF
	frameAbort
	frameReset       // the sender has abandoned the channel
	frameWindow      // its length is how much more may be sent, and no data follows
	frameGoAway      // from the gate: open no more channels; to the gate: no channel is left, so close the tunnel
	frameLastRequest // from the gate, for proxy.ManyRequests: close the channel as soon as it has no request

	frameHeader = 8
)

var errFrame = errors.New("cannot read from another relay: the frame is not one that may come now")

// frame is the header of a frame.
type frame struct {
	kind    byte
	n       int
	channel uint32
}

func (f frame) appendTo(b []byte) []byte {
	return binary.BigEndian.AppendUint64(b, uint64(f.kind)<<56|uint64(f.n)<<32|uint64(f.channel))
}

// readFrame reads the next frame. p holds its data, or is nil if this kind of frame has no data.
func readFrame(r io.Reader, header *[frameHeader]byte) (f frame, p *piece, err error) {
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return f, nil, err
	}
	all := binary.BigEndian.Uint64(header[:])
	f = frame{header[0], int(all >> 32 & (1<<24 - 1)), uint32(all)}
	switch {
	case f.kind == frameWindow || f.kind > frameBlocked && f.kind <= frameLastRequest && f.n == 0:
		return f, nil, nil
	case f.kind < frameQuestion || f.kind > frameBlocked || f.n > bulkPiece:
		return f, nil, errFrame
	}
	p = allocPiece(f.n)
	p.n, err = io.ReadFull(r, p.payloadBuffer()[:f.n])
	return f, p, err
}

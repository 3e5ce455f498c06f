package relay

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net"
	"sync/atomic"
)

// A tunnel carries frames: a byte for the kind, three for the length, and that many bytes. The relay that has
// dialled sends a question, and gets an answer. After a yes, each side sends data, and then one frameEOF or
// frameAbort. Then the next question may come.
const (
	frameMessage byte = iota + 1 // in JSON
	frameData
	frameEOF
	frameAbort

	frameHeader = 4
)

var (
	errFrame   = errors.New("cannot read from another relay: the frame is not one that may come now")
	errAborted = errors.New("the connection was reset on another node")
)

// tunnel is a connection to another relay.
type tunnel struct {
	conn    net.Conn
	batcher *batchConn // below conn, if that is a socket
	header  [frameHeader]byte
	peer    *peer // nil if the other relay has dialled
	dead    atomic.Bool
	// kill closes conn, as the end of the context does that the tunnel was made with.
	kill context.CancelFunc
}

func newTunnel(ctx context.Context, conn net.Conn, p *peer) *tunnel {
	t := &tunnel{conn: conn, peer: p}
	t.batcher, _ = below(conn).(*batchConn)
	ctx, t.kill = context.WithCancel(ctx)
	context.AfterFunc(ctx, func() {
		below(conn).Close() // first: TLS would wait until it can say that it closes
		conn.Close()
	})
	return t
}

func below(conn net.Conn) net.Conn {
	if wrapper, is := conn.(interface{ NetConn() net.Conn }); is {
		return below(wrapper.NetConn())
	}
	return conn
}

// readFrame reads a frame of this kind, or the end of a stream.
func (t *tunnel) readFrame(kind byte) (*piece, error) {
	_, err := io.ReadFull(t.conn, t.header[:])
	switch got, n := t.header[0], int(binary.BigEndian.Uint32(t.header[:])&(1<<24-1)); {
	case err != nil:
	case kind == frameData && got == frameEOF && n == 0:
		return nil, io.EOF
	case kind == frameData && got == frameAbort && n == 0:
		return nil, errAborted
	case got != kind || n > maxPiece:
		err = errFrame
	default:
		p := newPiece()
		if p.n, err = io.ReadFull(t.conn, p.room()[:n]); err == nil {
			return p, nil
		}
		p.free()
	}
	if t.cut(); err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return nil, err
}

// writeFrame fills in the header of a frame, and sends it.
func (t *tunnel) writeFrame(kind byte, frame []byte) (err error) {
	binary.BigEndian.PutUint32(frame, uint32(kind)<<24|uint32(len(frame)-frameHeader))
	if t.batcher != nil && len(frame) > maxRecord {
		err = t.batcher.batch(t.conn, frame)
	} else {
		_, err = t.conn.Write(frame)
	}
	if err != nil {
		t.dead.Store(true) // what has arrived can still be read
	}
	return err
}

func (t *tunnel) send(message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	return t.writeFrame(frameMessage, append(make([]byte, frameHeader, frameHeader+len(text)), text...))
}

func (t *tunnel) receive(message any) error {
	p, err := t.readFrame(frameMessage)
	if err != nil {
		return err
	}
	defer p.free()
	return json.Unmarshal(p.data(), message)
}

func (t *tunnel) read() (*piece, error) { return t.readFrame(frameData) }
func (t *tunnel) write(p *piece) error  { return t.writeFrame(frameData, p.buf[:frameHeader+p.n]) }
func (t *tunnel) closeWrite() error     { return t.writeFrame(frameEOF, make([]byte, frameHeader)) }
func (t *tunnel) abort() error          { return t.writeFrame(frameAbort, make([]byte, frameHeader)) }

func (t *tunnel) cut() {
	t.dead.Store(true)
	t.kill()
}

func (t *tunnel) release() {
	if t.dead.Load() {
		t.cut()
	} else if t.peer != nil {
		t.peer.keep(t)
	}
}

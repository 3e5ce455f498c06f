package relay

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// tunnels are both ends of one.
type tunnels struct {
	near, far *tunnel
	grown     atomic.Int64
	accepted  chan *channel
}

func withTunnels(t *testing.T, test func(*testing.T, *tunnels)) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		both := &tunnels{accepted: make(chan *channel, 1)}
		both.near = newTunnel(t.Context(), near, &both.grown, nil)
		both.far = newTunnel(t.Context(), far, &both.grown, func(c *channel) { both.accepted <- c })
		go both.near.run()
		go both.far.run()
		test(t, both)
	})
}

func (both *tunnels) open() (near, far *channel) {
	near = both.near.openChannel()
	near.sendJSON(frameQuestion, question{})
	far = <-both.accepted
	far.receiveJSON(new(question))
	return near, far
}

func writeAll(c *channel, text []byte, size func() int) {
	for p := allocPiece(bulkPiece); len(text) > 0; text = text[p.n:] {
		if p.n = copy(p.payloadBuffer()[:size()], text); c.writePiece(p) != nil {
			return
		}
	}
	c.closeWrite()
}

func readAll(c *channel, pause func()) (text []byte, err error) {
	for ; ; pause() {
		p, err := c.readPiece()
		if err != nil {
			return text, err
		}
		text = append(text, p.data()...)
		p.free()
	}
}

func whole() int { return maxPiece }

// Whatever the sizes and speeds, a channel brings all in order, or a beginning and an error if it was cut.
func TestChannelsKeepToThemselves(t *testing.T) {
	withTunnels(t, func(t *testing.T, both *tunnels) {
		var all sync.WaitGroup
		for seed := range uint64(48) {
			near, far := both.open()
			ends, cut := []*channel{near, far}, seed%4 == 0
			var ways sync.WaitGroup
			for i := range ends {
				sizes, pauses := rand.New(rand.NewPCG(seed, uint64(i))), rand.New(rand.NewPCG(seed, 2))
				text := make([]byte, sizes.IntN(1<<20))
				rand.NewChaCha8([32]byte{byte(seed), byte(i)}).Read(text)
				ways.Go(func() { writeAll(ends[i], text, func() int { return maxPiece >> sizes.IntN(17) }) })
				ways.Go(func() {
					got, err := readAll(ends[1-i], func() { <-time.After(time.Duration(pauses.Uint64N(1 + seed%3))) })
					if !bytes.HasPrefix(text, got) || err == io.EOF && len(got) < len(text) || err != io.EOF && !cut {
						t.Errorf("seed %d: %d of %d bytes, %v", seed, len(got), len(text), err)
					}
				})
			}
			if cut {
				time.AfterFunc(time.Duration(seed), ends[seed/4%2].cut)
			}
			all.Go(func() { ways.Wait(); near.closeCleanly(); far.closeCleanly() })
		}
		all.Wait()
		if load, usable := both.near.currentLoad(); load != 0 || !usable || both.grown.Load() != 0 {
			t.Errorf("load %d, usable %v, windows of %d bytes are left", load, usable, both.grown.Load())
		}
	})
}

func TestStalledChannelHoldsUpNoOther(t *testing.T) {
	withTunnels(t, func(t *testing.T, both *tunnels) {
		text := make([]byte, 1<<20)
		for _, size := range []int{1, smallPiece + 1, maxPiece} {
			near, far := both.open()
			go writeAll(near, text, func() int { return size })
			synctest.Wait()
			kept := 0
			for _, p := range far.queue {
				kept += cap(p.buf)
			}
			if kept > 2*maxPiece {
				t.Errorf("pieces of %d bytes: %d are kept", size, kept)
			}
		}
		near, far := both.open()
		go writeAll(near, text, whole)
		if got, err := readAll(far, func() {}); len(got) != len(text) || err != io.EOF {
			t.Error(len(got), err)
		}
	})
}

func TestWindowGrowsWhileThereIsRoom(t *testing.T) {
	for others, grows := range map[int64]bool{0: true, maxWindowGrowth: false} {
		withTunnels(t, func(t *testing.T, both *tunnels) {
			both.grown.Store(others)
			near, far := both.open()
			go writeAll(near, make([]byte, 1<<20), whole)
			if _, err := readAll(far, func() {}); err != io.EOF || far.window > firstWindow != grows {
				t.Errorf("others have %d: a window of %d, %v", others, far.window, err)
			}
		})
	}
}

func TestSendingBeyondTheWindowEndsTheTunnel(t *testing.T) {
	withTunnels(t, func(t *testing.T, both *tunnels) {
		near, far := both.open()
		near.credit = 1 << 30
		writeAll(near, make([]byte, 1<<20), whole)
		if got, err := readAll(far, func() {}); len(got) != maxPiece || err != io.ErrUnexpectedEOF {
			t.Error(len(got), err)
		}
	})
}

func TestBulkPiecesStayWithinTheWindow(t *testing.T) {
	withTunnels(t, func(t *testing.T, both *tunnels) {
		near, far := both.open()
		text, largest := make([]byte, 16<<20), 0
		rand.NewChaCha8([32]byte{}).Read(text)
		go writeAll(near, text, func() int {
			synctest.Wait() // the reader keeps up
			room := near.maxWriteSize()
			largest = max(largest, room)
			return room
		})
		if got, err := readAll(far, func() {}); !bytes.Equal(got, text) || err != io.EOF || largest != bulkPiece {
			t.Errorf("%d bytes in pieces of up to %d, %v", len(got), largest, err)
		}
		near, far = both.open()
		writeAll(near, text, func() int { return maxPiece + 1 })
		if got, err := readAll(far, func() {}); len(got) != 0 || err != io.ErrUnexpectedEOF {
			t.Errorf("beyond the window: %d bytes, %v", len(got), err)
		}
	})
}

func TestDrainedTunnelEndsAfterItsLastChannel(t *testing.T) {
	for side := range 2 {
		withTunnels(t, func(t *testing.T, both *tunnels) {
			near, far := both.open()
			[]*tunnel{both.near, both.far}[side].drain()
			if synctest.Wait(); both.near.openChannel() != nil {
				t.Error("it takes another channel")
			}
			writeAll(near, []byte("last"), whole)
			near.closeCleanly()
			synctest.Wait()
			if got, err := readAll(far, func() {}); string(got) != "last" || err != io.EOF || both.near.ctx.Err() == nil {
				t.Errorf("%q, %v; the tunnel: %v", got, err, both.near.ctx.Err())
			}
		})
	}
}

// The tunnel of such a node is closed too, but its first question may come before that.
func TestQuestionOfANodeThatHasLeftIsNotAnswered(t *testing.T) {
	withTunnels(t, func(t *testing.T, both *tunnels) {
		r := &relay{ctx: t.Context(), known: link.PortsDown{Absent: &link.Absent{Gone: []string{"n2"}}}}
		near := both.near.openChannel()
		near.sendJSON(frameQuestion, question{})
		r.serveChannel(<-both.accepted, "n2")
		if err := near.receiveJSON(new(answer)); err != errAborted {
			t.Error(err)
		}
	})
}

// writeCounter is a connection that counts its writes, and discards the data.
type writeCounter struct {
	net.Conn
	writes atomic.Int32
}

func (c *writeCounter) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return len(b), nil
}

func TestReadyChannelsShareWrites(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // as in a relay that is not busy
	synctest.Test(t, func(t *testing.T) {
		const clients = 64
		near, _ := net.Pipe()
		conn, start := &writeCounter{Conn: near}, make(chan struct{})
		tunnel := newTunnel(t.Context(), conn, nil, nil)
		go tunnel.writeOutbox()
		for range clients {
			c := tunnel.openChannel()
			go func() {
				<-start
				c.postFrame(frameData, []byte("request"))
			}()
		}
		synctest.Wait()
		close(start)
		synctest.Wait()
		if writes := conn.writes.Load(); writes == 0 || writes > clients/4 {
			t.Errorf("%d clients that were ready at once needed %d writes", clients, writes)
		}
	})
}

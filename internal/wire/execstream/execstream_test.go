package execstream

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// echoProcess copies its input to its output, but only as fast as the output is read.
type echoProcess struct {
	stdin   *io.PipeWriter
	stdout  *io.PipeReader
	deaf    bool // it never reads its input
	signals chan syscall.Signal
	closed  chan struct{}
}

func (p *echoProcess) Streams() (io.WriteCloser, io.Reader, io.Reader) {
	if p.deaf {
		return p.stdin, readerUntil(p.closed), strings.NewReader("")
	}
	return p.stdin, p.stdout, strings.NewReader("a warning")
}
func (p *echoProcess) PID() int                  { return 1 }
func (p *echoProcess) Resize(uint16, uint16)     {}
func (p *echoProcess) Signal(sig syscall.Signal) { p.signals <- sig }
func (p *echoProcess) Wait() Exit                { return Exit{Code: 200, Reason: "why"} }
func (p *echoProcess) Close()                    { p.stdout.Close(); close(p.closed) }

// readerUntil has no data, and ends when the channel is closed.
type readerUntil chan struct{}

func (r readerUntil) Read([]byte) (int, error) {
	<-r
	return 0, io.EOF
}

func serveEcho(t *testing.T, deaf bool) (*echoProcess, net.Conn) {
	p := &echoProcess{deaf: deaf, signals: make(chan syscall.Signal, 1), closed: make(chan struct{})}
	p.stdout, p.stdin = io.Pipe()
	node, client := net.Pipe()
	var serving sync.WaitGroup
	serving.Go(func() { Serve(t.Context(), node, p) })
	t.Cleanup(serving.Wait)
	return p, client
}

func TestBytesArriveUnchangedBeforeTheExitCode(t *testing.T) {
	p, conn := serveEcho(t, false)
	input := make([]byte, 3*inputWindow*maxData+1)
	rand.NewChaCha8([32]byte{}).Read(input)
	c := NewClient(conn)
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { c.SendInput(t.Context(), bytes.NewReader(input)) })
	var stdout, stderr bytes.Buffer
	exit, err := c.Wait(&stdout, &stderr)
	if err != nil || exit != (Exit{200, "why"}) || !bytes.Equal(stdout.Bytes(), input) || stderr.String() != "a warning" {
		t.Errorf("%v, %v, %d of %d bytes, stderr %q", exit, err, stdout.Len(), len(input), &stderr)
	}
	<-p.closed
}

func TestUnreadInputDelaysNeitherSignalsNorTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, conn := serveEcho(t, true)
		c, input := NewClient(conn), bytes.NewReader(make([]byte, 2*inputWindow*maxData))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go c.SendInput(ctx, io.LimitReader(input, input.Size()))
		ended := make(chan error)
		go func() {
			_, err := c.Wait(io.Discard, io.Discard)
			ended <- err
		}()
		select {
		case err := <-ended:
			t.Fatalf("an idle session has ended: %v", err)
		case <-time.After(10 * maxSilence):
		}
		synctest.Wait() // orders the reads of the input before the next line
		if input.Len() == 0 {
			t.Error("the client has read all input, although the command reads none")
		}
		c.Signal(syscall.SIGTERM)
		if sig := <-p.signals; sig != syscall.SIGTERM {
			t.Errorf("got %v", sig)
		}
		conn.Close()
		<-p.closed
		if err := <-ended; !errors.Is(err, ErrDisconnected) {
			t.Errorf("got %v", err)
		}
	})
}

func TestFaultyClientEndsTheCommand(t *testing.T) {
	for name, test := range map[string]struct {
		sends []byte
		after time.Duration
	}{
		"silent":         {nil, maxSilence},
		"huge frame":     {[]byte{byte(frameInput), 255, 255, 255, 255}, 0},
		"ignored window": {bytes.Repeat([]byte{byte(frameInput), 0, 0, 0, 1, 'x'}, 2*inputWindow+1), 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, conn := serveEcho(t, true)
			go io.Copy(io.Discard, conn)
			began := time.Now()
			_, _ = conn.Write(test.sends) // the node may close first
			<-p.closed
			if took := time.Since(began); took != test.after {
				t.Errorf("%s: the command was killed after %v, want %v", name, took, test.after)
			}
		})
	}
}

func TestClientStaysInsideTheWindowThatItHasBeenGiven(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodeEnd, clientEnd := net.Pipe()
		defer nodeEnd.Close()
		node, c := newFrameConn(nodeEnd), NewClient(clientEnd)
		go c.SendInput(t.Context(), bytes.NewReader(make([]byte, 2*inputWindow*maxData)))
		go c.Wait(io.Discard, io.Discard)
		var frames atomic.Int32
		go func() {
			for _, _, err := node.receive(); err == nil; _, _, err = node.receive() {
				frames.Add(1)
			}
		}()
		want := func(count int32, when string) {
			if synctest.Wait(); frames.Load() != count {
				t.Errorf("%s: %d frames, want %d", when, frames.Load(), count)
			}
		}
		want(16, "if the node does not widen the window")
		_ = node.send(frameWiden, []byte{48})
		want(64, "in the wider window")
		_ = node.sendFrames(frameInputTaken, 8, nil)
		want(72, "after confirmations")
	})
}

func TestEachPieceOfInputIsPassedOnAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, conn := serveEcho(t, false)
		c := NewClient(conn)
		stdin, keyboard := io.Pipe()
		screen, stdout := io.Pipe()
		defer keyboard.Close()
		go c.SendInput(t.Context(), stdin)
		go c.Wait(stdout, io.Discard)
		began := time.Now()
		for _, size := range slices.Repeat([]int{1, maxData, maxData + 1, inputBatch}, inputWindow) {
			_, _ = keyboard.Write(make([]byte, size))
			if _, err := io.ReadFull(screen, make([]byte, size)); err != nil || time.Since(began) != 0 {
				t.Fatalf("%d bytes came back after %v: %v", size, time.Since(began), err)
			}
		}
	})
}

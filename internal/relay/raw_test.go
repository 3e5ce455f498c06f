package relay

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"syscall"
	"testing"
)

// socketPair returns the ends of a connection of TCP.
func socketPair(t *testing.T) (near, far *net.TCPConn) {
	lis, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	if near, err = net.DialTCP("tcp", nil, lis.Addr().(*net.TCPAddr)); err == nil {
		far, err = lis.AcceptTCP()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close(); far.Close() })
	return near, far
}

func TestReadingAheadKeepsTheBytesAndTheEnd(t *testing.T) {
	near, far := socketPair(t)
	text := make([]byte, 8<<20)
	rand.NewChaCha8([32]byte{}).Read(text)
	go func() {
		wrapTunnelConn(near).Write(text)
		near.Close()
	}()
	var got bytes.Buffer
	in, sizes := wrapTunnelConn(far), rand.New(rand.NewPCG(1, 1))
	var err error
	for err == nil {
		_, err = io.CopyN(&got, in, 1<<sizes.IntN(20))
	}
	if err != io.EOF || !bytes.Equal(got.Bytes(), text) {
		t.Errorf("%d of %d bytes, %v", got.Len(), len(text), err)
	}
}

func TestReadingAheadReportsAReset(t *testing.T) {
	near, far := socketPair(t)
	newStream(near, false).cut()
	if _, err := io.ReadAll(wrapTunnelConn(far)); !errors.Is(err, syscall.ECONNRESET) {
		t.Error(err)
	}
}

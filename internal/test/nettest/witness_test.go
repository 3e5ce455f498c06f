package nettest

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
)

// This file has the server that containers run. It answers each line and each datagram with a greeting. Over TCP, a line may
// also request a transfer.

const (
	witnessWord = "witness"
	// The witness listens on both ports, over TCP and UDP. Trees declare only the first.
	declaredPort, undeclaredPort = 7000, 7001
	// declare has the key with which a child declares declaredPort.
	declare = "ports: {main: {listen: 7000, protocol: both, hold: 1m}}"
)

// greeting says who has answered, and which address the client has had for it.
type greeting struct {
	path, node string
	epoch      uint64
	client     string
}

func formatGreeting(client net.Addr) []byte {
	ip, _, _ := net.SplitHostPort(client.String())
	return fmt.Appendln(nil, os.Getenv("SELFWARE_CHILD"), os.Getenv("SELFWARE_NODE"), os.Getenv("SELFWARE_EPOCH"), ip)
}

func readGreeting(r io.Reader) (g greeting, err error) {
	_, err = fmt.Fscanln(r, &g.path, &g.node, &g.epoch, &g.client)
	return g, err
}

// The requests. A transfer is named after the side that closes its direction first.
const (
	askGreeting = "greet"
	askResult   = "result" // of the upload of an earlier transfer with this seed
	askReset    = "reset"
	clientFirst = "client-first"
	serverFirst = "server-first"
	bothAtOnce  = "both-at-once"
)

// request is a line from a client. The seed determines the bytes of both directions.
type request struct {
	kind             string
	seed             uint64
	upload, download int
}

func (r request) send(w io.Writer) error {
	_, err := fmt.Fprintln(w, r.kind, r.seed, r.upload, r.download)
	return err
}

func makeBytes(seed uint64, size int) []byte {
	var key [32]byte
	binary.BigEndian.PutUint64(key[:], seed)
	data := make([]byte, size)
	rand.NewChaCha8(key).Read(data)
	return data
}

func sendAndClose(conn net.Conn, seed uint64, size int) error {
	_, err := conn.Write(makeBytes(seed, size))
	return errors.Join(err, conn.(*net.TCPConn).CloseWrite())
}

// errWrongData marks wrong bytes and wrong addresses, which no load explains.
var errWrongData = errors.New("wrong data")

func receiveExactly(r io.Reader, seed uint64, size int) error {
	got, err := io.ReadAll(r)
	if !bytes.HasPrefix(makeBytes(seed, size), got) || err == nil && len(got) < size {
		return fmt.Errorf("%w: the %d bytes that have arrived are not the %d that were sent (error: %v)", errWrongData, len(got), size, err)
	}
	return err
}

// runInOrder calls send and receive in the order that a kind of transfer has for one side.
func runInOrder(kind, sendsFirstIn string, send, receive func() error) error {
	switch kind {
	case bothAtOnce:
		sent := make(chan error, 1)
		go func() { sent <- send() }()
		return errors.Join(receive(), <-sent)
	case sendsFirstIn:
		return errors.Join(send(), receive())
	}
	return errors.Join(receive(), send())
}

// runWitness serves the given ports, and never returns.
func runWitness(ports []string) {
	for i := range ports {
		if _, _, err := serveWitness(":" + ports[len(ports)-1-i]); err != nil { // the first port is last, since the node waits for it
			panic(err)
		}
	}
	select {}
}

func serveWitness(address string) (tcp, udp io.Closer, err error) {
	packets, err := net.ListenPacket("udp4", address)
	if err != nil {
		return nil, nil, err
	}
	listener, err := net.Listen("tcp4", address)
	if err != nil {
		return nil, nil, err
	}
	go func() {
		data := make([]byte, 1<<16)
		for n, from, err := packets.ReadFrom(data); err == nil; n, from, err = packets.ReadFrom(data) {
			packets.WriteTo(append(formatGreeting(from), data[:n]...), from)
		}
	}()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go serveRequests(conn)
		}
	}()
	return listener, packets, nil
}

// uploadResults has a channel for each transfer, by its seed.
var uploadResults sync.Map

func serveRequests(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	for {
		var r request
		if _, err := fmt.Fscanln(in, &r.kind, &r.seed, &r.upload, &r.download); err != nil {
			return
		}
		result := make(chan error, 1)
		if r.upload > 0 {
			uploadResults.Store(r.seed, result)
		}
		conn.Write(formatGreeting(conn.RemoteAddr()))
		switch r.kind {
		case askGreeting:
			continue
		case askResult:
			if earlier, found := uploadResults.LoadAndDelete(r.seed); found {
				fmt.Fprint(conn, <-earlier.(chan error))
			}
		case askReset:
			in.ReadByte() // the client has read the greeting
			conn.(*net.TCPConn).SetLinger(0)
		default:
			result <- runInOrder(r.kind, serverFirst,
				func() error { return sendAndClose(conn, r.seed+1, r.download) }, func() error { return receiveExactly(in, r.seed, r.upload) })
		}
		return
	}
}

package mirrortest

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"time"
)

// This file has the disk of a guest's store. qemu reaches it through the NBD protocol.

const (
	blockSize = 4096
	// cacheBlocks is the size of the disk's write cache. A full cache is flushed.
	cacheBlocks = 64 << 20 / blockSize

	nbdRead, nbdWrite, nbdFlush = 0, 1, 3
)

// disk has a write cache that a power cut loses, and can hang.
type disk struct {
	file     *os.File
	listener net.Listener
	// While isHung is set, the disk answers no request.
	isHung atomic.Bool
	isOff  atomic.Bool
	// flushed has the previous content of the blocks that were written since the last flush, by their offset.
	flushed map[int64][]byte
	// ended is closed when the disk serves no more requests.
	ended chan struct{}
}

// powerOnDisk serves the file at path to one client of the socket path.nbd.
func powerOnDisk(path string) (*disk, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", path+".nbd")
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	d := &disk{file: file, listener: listener, flushed: make(map[int64][]byte), ended: make(chan struct{})}
	go func() {
		defer close(d.ended)
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			d.serve(conn)
		}
	}()
	return d, nil
}

// cutPower loses three quarters of the blocks in the cache. The client must have exited.
func (d *disk) cutPower() error {
	d.isOff.Store(true)
	err := d.listener.Close()
	<-d.ended
	for offset, block := range d.flushed {
		if err == nil && rand.IntN(4) > 0 {
			_, err = d.file.WriteAt(block, offset)
		}
	}
	return errors.Join(err, d.file.Close())
}

type nbdRequest struct {
	_       [6]byte
	Command uint16
	Cookie  uint64
	Offset  int64
	Length  uint32
}

// serve returns when the client has gone.
func (d *disk) serve(conn net.Conn) {
	const greeting, supportsFlush, replyMagic = "NBDMAGIC\x00\x00\x42\x02\x81\x86\x12\x53", 5, 0x67446698
	order, input := binary.BigEndian, bufio.NewReader(conn)
	size, _ := d.file.Seek(0, io.SeekEnd)
	reply := append(order.AppendUint32(order.AppendUint64([]byte(greeting), uint64(size)), supportsFlush), make([]byte, 124)...)
	for {
		var request nbdRequest
		if _, err := conn.Write(reply); err != nil || binary.Read(input, order, &request) != nil {
			return
		}
		for d.isHung.Load() && !d.isOff.Load() {
			<-time.After(50 * time.Millisecond)
		}
		if d.isOff.Load() {
			return
		}
		var code syscall.Errno
		data, err := d.execute(request, input)
		if err != nil {
			code, data = syscall.EIO, nil
		}
		reply = order.AppendUint32(order.AppendUint32(reply[:0], replyMagic), uint32(code))
		reply = append(order.AppendUint64(reply, request.Cookie), data...)
	}
}

// execute returns the data that a request reads. input has the data that it writes.
func (d *disk) execute(request nbdRequest, input io.Reader) ([]byte, error) {
	data := make([]byte, request.Length)
	switch request.Command {
	case nbdRead:
		_, err := d.file.ReadAt(data, request.Offset)
		return data, err
	case nbdWrite:
		if _, err := io.ReadFull(input, data); err != nil {
			return nil, err
		}
		return nil, d.writeToCache(data, request.Offset)
	case nbdFlush:
		clear(d.flushed)
		return nil, nil
	}
	return nil, errors.ErrUnsupported
}

func (d *disk) writeToCache(data []byte, offset int64) error {
	if len(d.flushed) >= cacheBlocks {
		clear(d.flushed)
	}
	start, end := offset&^(blockSize-1), (offset+int64(len(data))+blockSize-1)&^(blockSize-1)
	previous := make([]byte, end-start)
	if _, err := d.file.ReadAt(previous, start); err != nil {
		return err
	}
	for at := start; at < end; at += blockSize {
		if d.flushed[at] == nil {
			d.flushed[at] = previous[at-start:][:blockSize]
		}
	}
	_, err := d.file.WriteAt(data, offset)
	return err
}

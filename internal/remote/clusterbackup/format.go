package clusterbackup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	// Magic is how a backup with files begins. It contains line ends, which a transfer in text mode would change.
	Magic   = "SELFWARE-FULL\r\n\x1a"
	version = 1

	recordHeaderLen = 5
)

// The kinds of records.
const (
	recordSnapshot = 'S'
	recordManifest = 'M' // the name of the tree, a zero byte, and an encoded manifest
	recordBlock    = 'B'
	recordEnd      = 'E'
)

// maxRecordLen has the greatest length of each kind of record.
var maxRecordLen = map[byte]int{
	recordSnapshot: apitype.MaxSnapshot, recordManifest: folder.MaxManifestBytes + 256, recordBlock: folder.BlockSize, recordEnd: sha256.Size,
}

var errDamaged = errors.New("it is damaged or cut short")

// recordWriter writes a backup.
type recordWriter struct {
	out *bufio.Writer
	sum hash.Hash
}

func newRecordWriter(w io.Writer) *recordWriter {
	rw := &recordWriter{out: bufio.NewWriterSize(w, 4*folder.BlockSize), sum: sha256.New()}
	_ = rw.writeBytes(binary.BigEndian.AppendUint32([]byte(Magic), version)) // this only fills the buffer
	return rw
}

func (w *recordWriter) writeBytes(data []byte) error {
	w.sum.Write(data)
	_, err := w.out.Write(data)
	return err
}

func (w *recordWriter) writeRecord(kind byte, data []byte) error {
	if err := w.writeBytes(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(data)))); err != nil {
		return err
	}
	return w.writeBytes(data)
}

// writeEnd writes the last record, which has the checksum, and flushes the backup.
func (w *recordWriter) writeEnd() error {
	if err := w.writeRecord(recordEnd, w.sum.Sum(nil)); err != nil {
		return err
	}
	return w.out.Flush()
}

// recordReader reads a backup from its beginning.
type recordReader struct {
	in     *bufio.Reader
	sum    hash.Hash
	offset int64
	data   bytes.Buffer
}

func newRecordReader(r io.Reader) (*recordReader, error) {
	rr := &recordReader{in: bufio.NewReaderSize(r, 4*folder.BlockSize), sum: sha256.New()}
	head, err := rr.readBytes(len(Magic) + 4)
	if err != nil {
		return nil, err
	}
	if string(head[:len(Magic)]) != Magic {
		return nil, errors.New("it was not written by `raft snapshot save --with-files`")
	}
	if v := binary.BigEndian.Uint32(head[len(Magic):]); v != version {
		return nil, fmt.Errorf("it has the format %d, and this version reads %d; use the selfware-node that wrote it", v, version)
	}
	return rr, nil
}

// readBytes returns the next n bytes, which are valid until the next call.
func (r *recordReader) readBytes(n int) ([]byte, error) {
	r.data.Reset()
	_, err := io.CopyN(&r.data, r.in, int64(n))
	if errors.Is(err, io.EOF) {
		return nil, errDamaged
	}
	r.sum.Write(r.data.Bytes())
	r.offset += int64(n)
	return r.data.Bytes(), err
}

// readRecord returns the next record, whose data is valid until the next call. At the end of a backup whose checksum is
// right, it returns io.EOF.
func (r *recordReader) readRecord() (kind byte, data []byte, err error) {
	sum := r.sum.Sum(nil)
	header, err := r.readBytes(recordHeaderLen)
	if err != nil {
		return 0, nil, err
	}
	kind, length := header[0], int64(binary.BigEndian.Uint32(header[1:]))
	if length == 0 || length > int64(maxRecordLen[kind]) {
		return 0, nil, errDamaged
	}
	data, err = r.readBytes(int(length))
	if err != nil || kind != recordEnd {
		return kind, data, err
	}
	_, err = r.in.ReadByte()
	if !bytes.Equal(data, sum) || err == nil {
		return 0, nil, errDamaged
	}
	return 0, nil, err
}

package folder

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"
)

// A stream of blocks is one byte for the version, any number of frames, and a frame header of the kind frameEnd. A
// frame header has one byte for the kind, four for the block's number and four for the length of the data that
// follows, in big-endian order. Each block is compressed on its own.
const (
	streamVersion  = 1
	frameHeaderLen = 9

	frameEnd        = 0
	framePlain      = 1
	frameCompressed = 2
)

const (
	// minCompressLen is the length below which compression saves too little.
	minCompressLen = 128
	// maxSkippedBytes is the most data that is sent without another attempt, after data that did not compress.
	maxSkippedBytes = 2 << 20
	// alwaysCompressedBytes is the beginning of a stream that is compressed even on a fast connection, and at a higher
	// level than the rest, so that small updates stay small.
	alwaysCompressedBytes = 256 << 10
	// compressTimePerByte is about the time that fast compression takes. If a connection sends a byte in less time,
	// compression only slows it down.
	compressTimePerByte = 10 * time.Nanosecond
	// minSpareTime limits how long Fastest takes to notice that a fast connection has become slow.
	minSpareTime = -100 * time.Millisecond
)

// Compression says when an Encoder compresses. Data that does not compress is always sent as it is.
type Compression int

const (
	// Smallest compresses all that it can. Use it when the Encoder writes to memory.
	Smallest Compression = iota
	// Fastest compresses only while the connection is the bottleneck: it spends no more time on compression than
	// writes take beyond compressTimePerByte. Use it when the Encoder writes to a connection, or to a pipe that feeds one.
	Fastest
)

// Encoder writes a stream of blocks.
type Encoder struct {
	out         *bufio.Writer
	compression Compression
	compressor  *flate.Writer
	level       int // of compressor
	compressed  bytes.Buffer
	// attempted counts the bytes that went through the compressor.
	attempted int64
	// skip is the number of bytes to send uncompressed before compression is tried again. After a block that does not
	// compress, skip is set to backoff, and backoff doubles.
	skip, backoff int
	// spareTime is the time that writes have taken beyond compressTimePerByte, minus the time spent on compression.
	spareTime time.Duration
}

// NewEncoder starts a stream. The caller must call Close.
func NewEncoder(w io.Writer, compression Compression) *Encoder {
	e := &Encoder{out: bufio.NewWriterSize(w, 2*BlockSize), compression: compression}
	e.out.WriteByte(streamVersion) // This only fills the buffer.
	return e
}

// Write adds a block of 1 to BlockSize bytes to the stream.
func (e *Encoder) Write(number int, data []byte) error {
	if number < 0 || number >= MaxBlocks || len(data) == 0 || len(data) > BlockSize {
		return fmt.Errorf("cannot send block %d with %d bytes", number, len(data))
	}
	if e.shouldCompress(len(data)) && e.tryCompress(data) {
		return e.writeFrame(frameCompressed, number, e.compressed.Bytes())
	}
	return e.writeFrame(framePlain, number, data)
}

func (e *Encoder) shouldCompress(length int) bool {
	if e.skip > 0 {
		e.skip -= length
		return false
	}
	return length >= minCompressLen && (e.compression == Smallest || e.attempted < alwaysCompressedBytes || e.spareTime >= 0)
}

// tryCompress fills e.compressed, and reports whether that saved at least a sixteenth.
func (e *Encoder) tryCompress(data []byte) bool {
	start := time.Now()
	level := flate.BestSpeed
	if e.attempted < alwaysCompressedBytes {
		level = flate.DefaultCompression
	}
	if e.compressor == nil || e.level != level {
		e.compressor, e.level = mustSucceed(flate.NewWriter(nil, level)), level
	}
	e.compressed.Reset()
	e.compressor.Reset(&e.compressed)
	e.compressor.Write(data) // Close returns the first error.
	err := e.compressor.Close()
	e.attempted += int64(len(data))
	e.spareTime -= time.Since(start)
	if err == nil && e.compressed.Len() <= len(data)-len(data)/16 {
		e.backoff = 0
		return true
	}
	e.skip = e.backoff
	e.backoff = min(2*e.backoff+len(data), maxSkippedBytes)
	return false
}

func (e *Encoder) writeFrame(kind byte, number int, data []byte) error {
	start := time.Now()
	header := [frameHeaderLen]byte{kind}
	binary.BigEndian.PutUint32(header[1:], uint32(number))
	binary.BigEndian.PutUint32(header[5:], uint32(len(data)))
	if _, err := e.out.Write(header[:]); err != nil {
		return err
	}
	_, err := e.out.Write(data)
	e.spareTime = max(e.spareTime+time.Since(start)-time.Duration(len(data))*compressTimePerByte, minSpareTime)
	return err
}

// Close ends the stream and flushes it. It does not close the underlying writer.
func (e *Encoder) Close() error {
	if err := e.writeFrame(frameEnd, 0, nil); err != nil {
		return err
	}
	return e.out.Flush()
}

// Decoder reads a stream of blocks from an untrusted source. It may read past the end of the stream, unless its
// source is a *bufio.Reader of at least the default size.
type Decoder struct {
	in             *bufio.Reader
	started, ended bool
	decompressor   io.Reader
	frame, block   []byte
}

// NewDecoder returns a Decoder that reads from r.
func NewDecoder(r io.Reader) *Decoder {
	// The extra byte shows whether a block decompresses to more than BlockSize.
	return &Decoder{in: bufio.NewReader(r), frame: make([]byte, BlockSize), block: make([]byte, BlockSize+1)}
}

// Next returns the next block. Its data is valid until the next call, and the caller must check it with
// Index.Verify. Next returns io.EOF at the end of the stream, and io.ErrUnexpectedEOF if the stream was cut off.
func (d *Decoder) Next() (number int, data []byte, err error) {
	if d.ended {
		return 0, nil, io.EOF
	}
	if err := d.readVersion(); err != nil {
		return 0, nil, err
	}
	var header [frameHeaderLen]byte
	if err := d.readFull(header[:]); err != nil {
		return 0, nil, err
	}
	if header == [frameHeaderLen]byte{frameEnd} {
		d.ended = true
		return 0, nil, io.EOF
	}
	kind, block, length := header[0], binary.BigEndian.Uint32(header[1:]), binary.BigEndian.Uint32(header[5:])
	if kind != framePlain && kind != frameCompressed || block >= uint32(MaxBlocks) || length == 0 || length > BlockSize {
		return 0, nil, fmt.Errorf("%w: a frame has an invalid header", ErrBadStream)
	}
	data = d.frame[:length]
	if err := d.readFull(data); err != nil {
		return 0, nil, err
	}
	if kind == frameCompressed {
		data, err = d.decompressBlock(data)
	}
	return int(block), data, err
}

func (d *Decoder) readVersion() error {
	if d.started {
		return nil
	}
	var version [1]byte
	if err := d.readFull(version[:]); err != nil {
		return err
	}
	switch {
	case version[0] > streamVersion:
		return fmt.Errorf("%w: %w (format %d)", ErrBadStream, ErrNewerFormat, version[0])
	case version[0] < streamVersion:
		return fmt.Errorf("%w: the header is missing", ErrBadStream)
	}
	d.started = true
	return nil
}

func (d *Decoder) readFull(buf []byte) error {
	_, err := io.ReadFull(d.in, buf)
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

func (d *Decoder) decompressBlock(data []byte) ([]byte, error) {
	compressed := bytes.NewReader(data)
	if d.decompressor == nil {
		d.decompressor = flate.NewReader(compressed)
	} else if err := d.decompressor.(flate.Resetter).Reset(compressed, nil); err != nil {
		return nil, err
	}
	length := 0
	var err error
	for err == nil && length <= BlockSize {
		var n int
		n, err = d.decompressor.Read(d.block[length:])
		length += n
	}
	if !errors.Is(err, io.EOF) || length == 0 || length > BlockSize || compressed.Len() > 0 {
		return nil, fmt.Errorf("%w: a block is damaged or decompresses to more than %d bytes", ErrBadStream, BlockSize)
	}
	return d.block[:length], nil
}

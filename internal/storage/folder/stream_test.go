package folder

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/seed"
)

func encodeBlocks(t testing.TB, blocks ...string) ([]byte, *Encoder) {
	var stream bytes.Buffer
	e := NewEncoder(&stream, Smallest)
	for number, block := range blocks {
		check(t, e.Write(number, []byte(block)))
	}
	check(t, e.Close())
	return stream.Bytes(), e
}

func decodeBlocks(stream []byte) (blocks []string, err error) {
	d := NewDecoder(bytes.NewReader(stream))
	for {
		_, data, err := d.Next()
		if errors.Is(err, io.EOF) {
			return blocks, nil
		}
		if err != nil {
			return blocks, err
		}
		blocks = append(blocks, string(data))
	}
}

func TestCompressionAdaptsToTheData(t *testing.T) {
	noise := slices.Repeat([]string{randomText(seed.Rand(t), BlockSize)}, 100)
	stream, e := encodeBlocks(t, noise...)
	if e.attempted > 10*BlockSize || len(stream) != 1+100*(frameHeaderLen+BlockSize)+frameHeaderLen {
		t.Errorf("tried to compress %d bytes of noise, and sent %d", e.attempted, len(stream))
	}
	mixed := append(noise, slices.Repeat([]string{strings.Repeat("text", BlockSize/4)}, 100)...)
	stream, _ = encodeBlocks(t, mixed...)
	if len(stream) > 101*BlockSize+maxSkippedBytes {
		t.Errorf("compression did not start again after the noise: %d bytes", len(stream))
	}
	if got, err := decodeBlocks(stream); err != nil || !slices.Equal(got, mixed) {
		t.Errorf("the blocks have changed: %v", err)
	}
}

func TestFastestCompressesOnlyWhileWritesAreSlow(t *testing.T) {
	e := NewEncoder(io.Discard, Fastest)
	e.spareTime = -time.Second
	first := e.shouldCompress(BlockSize)
	e.attempted = alwaysCompressedBytes
	onFastLink := e.shouldCompress(BlockSize)
	e.spareTime = time.Second
	if onSlowLink := e.shouldCompress(BlockSize); !first || onFastLink || !onSlowLink {
		t.Errorf("at first: %v, on a fast link: %v, on a slow link: %v", first, onFastLink, onSlowLink)
	}
}

func TestBadStreamsAreRefused(t *testing.T) {
	good, _ := encodeBlocks(t, "short", strings.Repeat("long", 100))
	for length := range good {
		if _, err := decodeBlocks(good[:length]); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("the first %d bytes: got %v", length, err)
		}
	}
	frame := func(kind byte, data []byte) []byte {
		var stream bytes.Buffer
		e := NewEncoder(&stream, Smallest)
		check(t, errors.Join(e.writeFrame(kind, 0, data), e.Close()))
		return stream.Bytes()
	}
	deflate := func(length int) []byte { return compressBody(make([]byte, length))[len(manifestHeader):] }
	for name, stream := range map[string][]byte{
		"newer format":       {streamVersion + 1},
		"unknown kind":       frame(7, []byte("x")),
		"long frame":         frame(framePlain, make([]byte, BlockSize+1)),
		"one byte too many":  frame(frameCompressed, deflate(BlockSize+1)),
		"decompression bomb": frame(frameCompressed, deflate(4<<20)),
		"empty block":        frame(frameCompressed, deflate(0)),
		"cut compression":    frame(frameCompressed, deflate(1000)[:8]),
	} {
		if _, err := decodeBlocks(stream); !errors.Is(err, ErrBadStream) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func FuzzDecoder(f *testing.F) {
	stream, _ := encodeBlocks(f, "short", strings.Repeat("long", 100))
	f.Add(stream)
	f.Fuzz(func(t *testing.T, stream []byte) {
		blocks, _ := decodeBlocks(stream)
		for _, block := range blocks {
			if block == "" || len(block) > BlockSize {
				t.Errorf("a block has %d bytes", len(block))
			}
		}
	})
}

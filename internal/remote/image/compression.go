package image

import (
	"bufio"
	"compress/bzip2"
	"errors"
	"io"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
	"github.com/ulikunitz/xz/lzma"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
)

// maxWindow limits the memory for decompression. It allows `xz -9`, and what the zstd command allows by default.
const maxWindow = 128 << 20

var errWindowTooLarge = limitError("its compression needs a window of more than " + textutil.Bytes(maxWindow) + "; compress it with the default settings")

const errXZFilter formatError = "it is compressed with a filter of xz, such as --x86, which is not supported; compress it with the default settings"

// decompress recognizes gzip, bzip2, xz and zstd by their first bytes, because media types are often wrong and archives have
// none. Any other content is returned as it is.
func decompress(from io.Reader) (plain io.ReadCloser, compressed bool, err error) {
	buffered := bufio.NewReaderSize(from, folder.BlockSize)
	peeked, err := buffered.Peek(10)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, false, err
	}
	head := string(peeked)
	isSkippableFrame := len(head) >= 4 && head[0]&0xf0 == 0x50 && head[1:4] == "\x2a\x4d\x18"
	switch {
	case strings.HasPrefix(head, "\x1f\x8b\x08"):
		plain, err = gzip.NewReader(buffered)
		return plain, true, err
	case strings.HasPrefix(head, "BZh") && (strings.HasSuffix(head, "1AY&SY") || strings.HasSuffix(head, "\x17\x72\x45\x38\x50\x90")):
		// The mark of the first block or of the end is needed too, because a tar archive may begin with the name "BZh".
		return io.NopCloser(bzip2.NewReader(buffered)), true, nil
	case strings.HasPrefix(head, "\xfd7zXZ\x00"):
		decoder, err := xz.ReaderConfig{DictCap: maxWindow}.NewReader(buffered)
		return decoderReader{io.NopCloser(decoder)}, true, err
	case strings.HasPrefix(head, "\x28\xb5\x2f\xfd"), isSkippableFrame:
		decoder, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return nil, true, err
		}
		return decoderReader{decoder.IOReadCloser()}, true, nil
	}
	return io.NopCloser(buffered), false, nil
}

// decoderReader tells the settings that a decoder does not support from damage.
type decoderReader struct{ io.ReadCloser }

// xzReportsUnknownFilter recognizes the texts with which package xz refuses a filter.
func xzReportsUnknownFilter(err error) bool {
	return strings.HasPrefix(err.Error(), "xz: ") && strings.Contains(err.Error(), "filter")
}

func (r decoderReader) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)
	if _, isTooLarge := errors.AsType[*lzma.ErrDictSize](err); isTooLarge || errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		return n, errWindowTooLarge
	}
	if err != nil && xzReportsUnknownFilter(err) {
		return n, errXZFilter
	}
	return n, err
}

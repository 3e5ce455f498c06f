package bounded

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
)

func TestReadAllAtTheLimit(t *testing.T) {
	for _, size := range []int{0, 1, minChunkSize, minChunkSize + 1, 3*maxChunkSize + 7} {
		want := bytes.Repeat([]byte("abcdefg"), size)[:size]
		for name, open := range map[string]func() io.Reader{
			"known size": func() io.Reader { return bytes.NewReader(want) },
			"stream":     func() io.Reader { return iotest.DataErrReader(bytes.NewReader(want)) },
		} {
			if got, err := ReadAll(open(), int64(size)); err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s of %d bytes: got %d bytes, %v", name, size, len(got), err)
			}
			if _, err := ReadAll(open(), int64(size)-1); size > 0 && !errors.Is(err, ErrTooLarge) {
				t.Errorf("%s of %d bytes, one past the limit: got %v", name, size, err)
			}
		}
	}
}

func TestReadAllReportsInputThatIsCutShort(t *testing.T) {
	r := io.MultiReader(strings.NewReader("abc"), iotest.ErrReader(io.ErrUnexpectedEOF))
	if got, err := ReadAll(r, 10); got != nil || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestRefusedStreamTakesOnlyTheLimit(t *testing.T) {
	const limit = 16 << 20
	stream := struct{ io.Reader }{bytes.NewReader(make([]byte, 2*limit))}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := ReadAll(stream, limit)
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, ErrTooLarge) || took > limit+2*maxChunkSize {
		t.Errorf("got %v after %d bytes of memory", err, took)
	}
}

func TestSizeOfFileCountsFromItsOffset(t *testing.T) {
	path := filepath.Join(t.TempDir(), "digits")
	if err := os.WriteFile(path, []byte("0123456789"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.Seek(2, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	head, whole, err := Peek(f, 3)
	if size := KnownSize(whole); err != nil || string(head) != "234" || size != 8 {
		t.Fatalf("got %q of %d bytes, %v", head, size, err)
	}
	if got, err := ReadAll(whole, 8); err != nil || string(got) != "23456789" {
		t.Errorf("got %q, %v", got, err)
	}
}

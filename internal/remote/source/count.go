package source

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
)

// This file counts the entries of a source without keeping them. Listing a million entries takes hundreds of MiB, so a source
// with too many is refused before that. The counts ignore all other faults, which are reported when the source is read.

// maxAllPathBytes is what a manifest allows for all its paths together.
const maxAllPathBytes = 128 << 20

// entryCounter counts entries and the bytes of their paths.
type entryCounter struct {
	maxEntries         int
	entries, pathBytes int
}

func (c *entryCounter) countPath(name string) error {
	c.entries++
	c.pathBytes += len(name)
	switch {
	case c.entries > c.maxEntries:
		return tooManyEntriesError(c.maxEntries)
	case c.pathBytes > maxAllPathBytes:
		return fmt.Errorf("%w: its paths take more than %s, which is the limit for files", folder.ErrTooLarge, textutil.Bytes(maxAllPathBytes))
	}
	return nil
}

func tooManyEntriesError(maxEntries int) error {
	return fmt.Errorf("%w: it has more than %d entries, which is the limit for files", folder.ErrTooLarge, maxEntries)
}

// countFolder counts what is below the folder dir of top, which is "" for top itself.
func (c *entryCounter) countFolder(ctx context.Context, top, dir string, skip folder.SkipFunc) error {
	file, err := os.Open(top + "/" + dir + "/") // with the slash, it does not wait for a named pipe
	if err != nil {
		return nil
	}
	defer file.Close()
	for ctx.Err() == nil && strings.Count(dir, "/") < folder.MaxDepth {
		batch, _ := file.ReadDir(256)
		if len(batch) == 0 {
			break
		}
		for _, e := range batch {
			name := path.Join(dir, e.Name())
			if e.Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 || skip(name, e.IsDir()) {
				continue
			}
			err := c.countPath(name)
			if err == nil && e.IsDir() {
				err = c.countFolder(ctx, top, name, skip)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// countTar counts the members of a tar stream.
func (c *entryCounter) countTar(stream io.Reader) error {
	archive := tar.NewReader(stream)
	for {
		h, err := archive.Next()
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return nil
		}
		if h.Typeflag == tar.TypeXGlobalHeader {
			continue
		}
		if err := c.countPath(path.Clean(h.Name)); err != nil {
			return err
		}
	}
}

// statedZipEntries returns the number of entries that the end of a zip file states, or 0. Package zip has that number only
// after it has read all entries into memory.
func statedZipEntries(file io.ReaderAt, size int64) uint64 {
	const endLen, maxCommentLen, locatorLen = 22, 0xffff, 20
	tail := make([]byte, min(size, locatorLen+endLen+maxCommentLen))
	if _, err := file.ReadAt(tail, size-int64(len(tail))); err != nil {
		return 0
	}
	end := bytes.LastIndex(tail, []byte("PK\x05\x06"))
	if end < locatorLen || len(tail)-end < endLen {
		return 0
	}
	locator := tail[end-locatorLen:]
	if !bytes.HasPrefix(locator, []byte("PK\x06\x07")) {
		return uint64(binary.LittleEndian.Uint16(tail[end+10:]))
	}
	var zip64End [40]byte
	_, err := file.ReadAt(zip64End[:], int64(binary.LittleEndian.Uint64(locator[8:])))
	if err != nil || string(zip64End[:4]) != "PK\x06\x06" {
		return 0
	}
	return binary.LittleEndian.Uint64(zip64End[32:])
}

package volume

import (
	"archive/tar"
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// This file writes sparse files to an archive in GNU's format 1.0 for PAX, which package tar can read but not write. The
// content of such an entry is a list of the file's regions with data, followed by that data.

const (
	tarBlockSize = 512
	// maxRegions keeps the list of regions below 1 MiB, which is the most that package tar reads.
	maxRegions = 25_000
	// minSavedBytes is how large the holes of a file must be together to be worth a format that not every tar reads.
	minSavedBytes = 16 << 10
)

// region is a part of a file, from start to just before end.
type region struct{ start, end int64 }

// listDataRegions returns at most limit regions that cover all data of a file. If the file has more, the regions include
// its smallest holes.
func listDataRegions(f *os.File, size int64, limit int) (regions []region, err error) {
	minHole := int64(1)
	for offset := int64(0); offset < size; {
		start, err := f.Seek(offset, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) { // the rest is a hole
			break
		}
		if err == nil {
			offset, err = f.Seek(start, unix.SEEK_HOLE)
		}
		if errors.Is(err, unix.EINVAL) { // the file system does not tell
			return []region{{0, size}}, nil
		}
		if err != nil {
			return nil, err
		}
		if offset > size {
			return nil, errChanged
		}
		// GNU tar reads each region in whole blocks.
		regions = appendRegion(regions, region{start - start%tarBlockSize, min(offset+paddingOf(offset), size)}, minHole)
		for len(regions) > limit {
			all := regions
			regions, minHole = regions[:0], 2*minHole
			for _, r := range all {
				regions = appendRegion(regions, r, minHole)
			}
		}
	}
	return regions, nil
}

// appendRegion adds a region, or extends the last region if the hole between the two is smaller than minHole.
func appendRegion(regions []region, next region, minHole int64) []region {
	if last := len(regions) - 1; last >= 0 && next.start-regions[last].end < minHole {
		regions[last].end = next.end
		return regions
	}
	return append(regions, next)
}

func paddingOf(size int64) int64 { return (tarBlockSize - size%tarBlockSize) % tarBlockSize }

func totalSize(regions []region) (size int64) {
	for _, r := range regions {
		size += r.end - r.start
	}
	return size
}

// writeSparseFile writes a whole entry for the file f, whose ordinary header is h.
func (p *packer) writeSparseFile(h *tar.Header, f *os.File, regions []region) error {
	list := fmt.Appendf(nil, "%d\n", len(regions)+1)
	for _, r := range regions {
		list = fmt.Appendf(list, "%d\n%d\n", r.start, r.end-r.start)
	}
	list = fmt.Appendf(list, "%d\n0\n", h.Size) // GNU tar takes the size of the file from the last region
	list = append(list, make([]byte, paddingOf(int64(len(list))))...)
	stored := int64(len(list)) + totalSize(regions)
	p.sparseFiles++
	header, err := encodeSparseHeader(h, stored, p.sparseFiles)
	if err != nil {
		return err
	}
	if _, err := p.raw.Write(append(header, list...)); err != nil {
		return err
	}
	for _, r := range regions {
		copied, err := io.CopyBuffer(struct{ io.Writer }{p.raw}, io.NewSectionReader(f, r.start, r.end-r.start), p.buffer)
		if err != nil || copied != r.end-r.start {
			return cmp.Or(err, errChanged)
		}
	}
	_, err = p.raw.Write(make([]byte, paddingOf(stored)))
	return err
}

// encodeSparseHeader changes h into the header of a sparse file with stored bytes of content, and encodes it. A program
// that does not know the format extracts that content under a name with this number, and not under the file's name.
func encodeSparseHeader(h *tar.Header, stored int64, number int) ([]byte, error) {
	// Package tar leaves out the records with this prefix. So they are written with a random prefix of the same length,
	// which is then replaced. No checksum covers them.
	const prefix = "GNU.sparse."
	standIn := "G" + rand.Text()[:len(prefix)-1]
	h.PAXRecords[standIn+"major"], h.PAXRecords[standIn+"minor"] = "1", "0"
	h.PAXRecords[standIn+"name"], h.PAXRecords[standIn+"realsize"] = h.Name, strconv.FormatInt(h.Size, 10)
	h.Name, h.Size = "GNUSparseFile.0/"+strconv.Itoa(number), stored
	var encoded bytes.Buffer
	err := tar.NewWriter(&encoded).WriteHeader(h)
	return bytes.ReplaceAll(encoded.Bytes(), []byte(standIn), []byte(prefix)), err
}

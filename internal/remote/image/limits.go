package image

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	// maxNameBytes limits the memory for the paths, link targets and attributes in all layers of an image.
	maxNameBytes = 128 << 20
	// maxStreamBytes limits a layer or an archive after decompression, with the headers and the padding.
	maxStreamBytes = 2 * folder.MaxShippedBytes
	// maxStoredBytes limits the layers of an image as they are stored. It allows a header and padding for each entry.
	maxStoredBytes = folder.MaxShippedBytes + folder.MaxEntries<<10
	// These are the limits of Linux.
	maxNameLen, maxTargetLen = 255, 4095
)

// limitError says which limit an image exceeds.
type limitError string

func (e limitError) Error() string { return "the image exceeds a limit: " + string(e) }

var (
	errTooLarge         = limitError("its layers have more than " + textutil.Bytes(folder.MaxShippedBytes) + "; move large data into a volume")
	errTooManyEntries   = limitError("its layers have more than " + strconv.Itoa(folder.MaxEntries) + " files and folders")
	errSettingsTooLarge = limitError("its settings, such as ENV and CMD, take more than " + textutil.Bytes(folder.MaxImageConfigBytes))
)

// usedLimits counts what the layers of an image have used of the limits.
type usedLimits struct {
	entries, nameBytes int
	bytes              int64
	// inodes estimates what mergeLayers will count, including the folders that no layer lists. folders has a hash of the
	// path of each folder, which takes far less memory than the path.
	inodes  int
	folders map[uint64]struct{}
	seed    maphash.Seed
}

// countEntry adds an entry to the counts, and fails if that exceeds a limit.
func (u *usedLimits) countEntry(e *folder.Entry) error {
	if err := checkEntryNames(e); err != nil {
		return err
	}
	u.entries++
	u.nameBytes += len(e.Path) + len(e.Target)
	for _, x := range e.Xattrs {
		u.nameBytes += len(x.Value)
	}
	if !isWhiteout(e.Path) {
		u.countInodes(e)
	}
	switch {
	case e.Size > folder.MaxShippedBytes-u.bytes:
		return errTooLarge
	case max(u.entries, u.inodes) > folder.MaxEntries:
		return errTooManyEntries
	case u.nameBytes > maxNameBytes:
		return limitError("its paths take more than " + textutil.Bytes(maxNameBytes))
	}
	u.bytes += e.Size
	return nil
}

func (u *usedLimits) countInodes(e *folder.Entry) {
	if e.Kind == folder.Dir {
		u.addFolder(e.Path)
	} else if e.Kind != folder.HardLink {
		u.inodes++
	}
	for end := strings.LastIndexByte(e.Path, '/'); end > 0 && u.addFolder(e.Path[:end]); end = strings.LastIndexByte(e.Path[:end], '/') {
		u.nameBytes += end
	}
}

// addFolder counts a folder, and reports whether it is new.
func (u *usedLimits) addFolder(name string) bool {
	if u.folders == nil {
		u.folders, u.seed = make(map[uint64]struct{}), maphash.MakeSeed()
	}
	key := maphash.String(u.seed, name)
	if _, known := u.folders[key]; known {
		return false
	}
	u.folders[key] = struct{}{}
	u.inodes++
	return true
}

func checkEntryNames(e *folder.Entry) error {
	for name := range splitPath(e.Path) {
		if len(strings.TrimPrefix(name, whiteoutPrefix)) > maxNameLen {
			return limitError(fmt.Sprintf("the path %.100q has a name of more than %d bytes", "/"+e.Path, maxNameLen))
		}
	}
	if len(e.Target) > maxTargetLen {
		return limitError(fmt.Sprintf("the target of the link %.100q has more than %d bytes", "/"+e.Path, maxTargetLen))
	}
	return checkPathLength(e.Path)
}

// checkLimitsInAdvance refuses layers without reading their content. It uses their sizes, and the headers of those that are
// on this machine and not compressed.
func checkLimitsInAdvance(ctx context.Context, layers []blob) error {
	var total int64
	for _, b := range layers {
		if b.size > maxStoredBytes-total {
			return errTooLarge
		}
		total += b.size
	}
	var used usedLimits
	for i, b := range layers {
		if !b.isLocal {
			continue
		}
		// A compressed layer fails at its first header. Damage is reported when the layer is read.
		if exceeded, found := errors.AsType[limitError](countHeaders(ctx, b, &used)); found {
			return fmt.Errorf("layer %d of %d: %w", i+1, len(layers), exceeded)
		}
	}
	return nil
}

func countHeaders(ctx context.Context, b blob, used *usedLimits) error {
	content, err := b.open()
	if err != nil {
		return err
	}
	defer content.Close()
	return visitEntries(tar.NewReader(content), used, func(*folder.Entry) error { return ctx.Err() })
}

// boundedReader fails after maxStreamBytes, or when its context is done.
type boundedReader struct {
	ctx      context.Context
	from     io.Reader
	done     int64
	progress func(done int64) // may be nil
}

func newBoundedReader(ctx context.Context, from io.Reader, progress func(done int64)) io.Reader {
	return &boundedReader{ctx: ctx, from: from, progress: progress}
}

func (r *boundedReader) Read(p []byte) (int, error) {
	switch {
	case r.ctx.Err() != nil:
		return 0, context.Cause(r.ctx)
	case r.done > maxStreamBytes:
		return 0, errTooLarge
	}
	n, err := r.from.Read(p)
	r.done += int64(n)
	if r.progress != nil {
		r.progress(r.done)
	}
	return n, err
}

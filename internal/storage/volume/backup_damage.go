package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// This file finds the files of a backup that the disk has damaged. Their sizes and times are right, so every later backup
// would link to them.

// contentCheckPeriod is how often a run reads the previous backup before it uses its files.
const contentCheckPeriod = 7 * 24 * time.Hour

var errWrongContent = errors.New("its content has changed")

// markDamagedFiles reads all files of a backup, and returns the first fault. It changes the modification time of each damaged
// file. That file then no longer matches the manifest of any backup that links to it, so the next run fetches it again.
func markDamagedFiles(ctx context.Context, data string, manifest *folder.Manifest) (first error) {
	buffer := make([]byte, folder.BlockSize)
	for i := range manifest.Entries {
		e := &manifest.Entries[i]
		if len(e.Blocks) == 0 || ctx.Err() != nil {
			continue
		}
		file := filepath.Join(data, e.Path)
		switch err := checkContent(ctx, file, e, buffer); {
		case errors.Is(err, errWrongContent), errors.Is(err, unix.EIO):
			markErr := os.Chtimes(file, time.Time{}, time.Unix(0, e.ModTime).Add(-time.Second))
			first = cmp.Or(first, fmt.Errorf("its backup in %s is damaged in %q: %w", filepath.Dir(data), e.Path, errors.Join(withoutPath(err), markErr)))
		case err != nil:
			first = cmp.Or(first, readError(file, err))
		}
	}
	return cmp.Or(ctx.Err(), first)
}

// checkContent returns errWrongContent if a block of a file does not have the hash that is in its entry.
func checkContent(ctx context.Context, file string, e *folder.Entry, buffer []byte) error {
	f, err := os.OpenFile(file, os.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	for block, want := range e.Blocks {
		content := buffer[:e.BlockLen(block)]
		_, err := io.ReadFull(f, content)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if folder.HashBlock(content) != want {
			return errWrongContent
		}
	}
	return nil
}

// checkIfDue calls markDamagedFiles if the base was made in another contentCheckPeriod than the present one.
func (b *backupBase) checkIfDue(ctx context.Context) error {
	if b.root == "" {
		return nil
	}
	s, err := readStamp(filepath.Dir(b.root))
	if err == nil && s.Instant.At.Time().Truncate(contentCheckPeriod).Equal(time.Now().Truncate(contentCheckPeriod)) {
		return nil
	}
	return markDamagedFiles(ctx, b.root, b.manifest)
}

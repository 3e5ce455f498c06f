package restic

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"golang.org/x/sys/unix"
)

// failedRestoreText matches the first sign that a restore will fail.
var failedRestoreText = regexp.MustCompile(`ignoring error for|` + lostDataText.String())

// Restore writes the entries of a snapshot into a folder, with holes for their zeros. It does not sync them.
func (c Client) Restore(ctx context.Context, id, dir string) error {
	if !snapshotID.MatchString(id) {
		return fmt.Errorf("%q is not the id of a snapshot", id)
	}
	help, err := c.run(ctx, call{args: []string{"restore", "--help"}, patience: shortPatience})
	if err != nil {
		return err
	}
	args := []string{"restore", "--no-lock", "--quiet", "--verify", "--target=" + dir, id}
	keepsHoles := bytes.Contains(help.stdout, []byte("--sparse"))
	if keepsHoles {
		args = append(args, "--sparse")
	} else if err := c.checkRoomForHoles(ctx, id); err != nil {
		return err
	}
	if _, err := c.run(ctx, call{args: args, patience: transferPatience, hopeless: failedRestoreText}); err != nil {
		return err
	}
	if err := restoreOddLinks(dir); err != nil || keepsHoles {
		return err
	}
	buffer := make([]byte, 1<<20)
	return filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			err = punchHoles(ctx, path, buffer)
		}
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
			return nil // the data is right, and only takes more room
		}
		return err
	})
}

// checkRoomForHoles returns an error unless the files of a snapshot fit on the disk with their holes filled.
func (c Client) checkRoomForHoles(ctx context.Context, id string) error {
	out, err := c.run(ctx, call{args: []string{"stats", "--no-lock", "--json", id}, patience: transferPatience, hopeless: lostDataText})
	if err != nil {
		return err
	}
	var stats struct {
		Size int64 `json:"total_size"`
	}
	if err := json.Unmarshal(out.stdout, &stats); err != nil {
		return fmt.Errorf("cannot read the size of the snapshot: %w", err)
	}
	if err := c.CheckRoom(stats.Size); err != nil {
		return fmt.Errorf("%w; that includes the holes of sparse files, which restic fills before version 0.15", err)
	}
	return nil
}

const holeSize = 4 << 10

// punchHoles frees the blocks of a file that have only zeros. It skips files with privileges, which would lose them.
func punchHoles(ctx context.Context, path string, buffer []byte) error {
	info, err := os.Lstat(path)
	if err != nil || info.Size() < holeSize || info.Mode()&(fs.ModeSetuid|fs.ModeSetgid) != 0 {
		return err
	}
	if _, err := unix.Lgetxattr(path, "security.capability", nil); err == nil {
		return nil
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	for offset := int64(0); offset < info.Size() && err == nil; offset += int64(len(buffer)) {
		n, readErr := io.ReadFull(f, buffer[:min(int64(len(buffer)), info.Size()-offset)])
		if err = cmp.Or(readErr, ctx.Err()); err == nil {
			err = punchZeros(f, offset, buffer[:n])
		}
	}
	return cmp.Or(os.Chtimes(path, time.Time{}, info.ModTime()), err)
}

// punchZeros frees the blocks of zeros in data, which a file has at an offset.
func punchZeros(f *os.File, offset int64, data []byte) error {
	var zeros [holeSize]byte
	for start, end := 0, 0; start < len(data); start = end + holeSize {
		end = start
		for bytes.HasPrefix(data[end:], zeros[:]) {
			end += holeSize
		}
		if end == start {
			continue
		}
		if err := unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, offset+int64(start), int64(end-start)); err != nil {
			return &fs.PathError{Op: "punch a hole in", Path: f.Name(), Err: err}
		}
	}
	return nil
}

package restic

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

// This file preserves odd links: symbolic links whose targets are not UTF-8. restic changes those before version 0.16.

// linksFile has the path and the target of each odd link, each followed by a zero byte. This is a stored format.
const linksFile = "links"

// saveOddLinks writes the linksFile of a source if it needs one, and returns the entries to store in addition.
func saveOddLinks(s Source) (entries []string, err error) {
	var list []byte
	err = filepath.WalkDir(s.Dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.Type() != fs.ModeSymlink {
			return nil // restic reports what it cannot read
		}
		target, err := os.Readlink(path)
		if !utf8.ValidString(target) {
			list = fmt.Appendf(list, "%s\x00%s\x00", strings.TrimPrefix(path, s.Dir+"/"), target)
		}
		return err
	})
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return []string{linksFile}, os.WriteFile(filepath.Join(s.Dir, linksFile), list, 0o600)
}

// restoreOddLinks corrects the links in a restored folder.
func restoreOddLinks(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	list, err := root.ReadFile(linksFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for fields := strings.Split(string(list), "\x00"); len(fields) > 2; fields = fields[2:] {
		if err := retargetLink(root, fields[0], fields[1]); err != nil && !errors.Is(err, fs.ErrNotExist) { // it may be excluded
			return fmt.Errorf("cannot restore the link %q: %w", fields[0], err)
		}
	}
	return err
}

// retargetLink changes the target of a link. It keeps the link's owner and times, and the times of its folder.
func retargetLink(root *os.Root, path, target string) error {
	if current, err := root.Readlink(path); err != nil || current == target {
		return err
	}
	parent, err := root.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer parent.Close()
	var link, folder unix.Stat_t
	fd, name := int(parent.Fd()), filepath.Base(path)
	if err := cmp.Or(unix.Fstat(fd, &folder), unix.Fstatat(fd, name, &link, unix.AT_SYMLINK_NOFOLLOW)); err != nil {
		return err
	}
	if err := root.Remove(path); err != nil {
		return err
	}
	if err := root.Symlink(target, path); err != nil {
		return err
	}
	return cmp.Or(
		root.Lchown(path, int(link.Uid), int(link.Gid)),
		unix.UtimesNanoAt(fd, name, []unix.Timespec{link.Atim, link.Mtim}, unix.AT_SYMLINK_NOFOLLOW),
		unix.UtimesNanoAt(fd, ".", []unix.Timespec{folder.Atim, folder.Mtim}, 0),
	)
}

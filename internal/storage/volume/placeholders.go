package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
)

// Placeholders are the files that a shared volume has got from the image of a container with read_only, such as the welcome page
// of a web server. They give way to the image of a container that writes, so the order of the starts does not matter. Once a
// program has added or changed a file beside them, or the volume has moved, they are data like any other.

// placeholdersFile is beside the data. It has one line from identifyFile for each placeholder.
const placeholdersFile = "placeholders"

func placeholdersPath(data string) string { return filepath.Join(filepath.Dir(data), placeholdersFile) }

// identifyFile returns a line that changes when a file is written or replaced, but not when it gets another folder or owner.
func identifyFile(e *foundEntry) string {
	return fmt.Sprintf("%d %d %d %q\n", e.stat.Ino, e.stat.Size, e.stat.Mtim.Nano(), e.name)
}

// walkFiles is like walkEntries, but does not visit folders.
func walkFiles(at int, name string, visit func(*foundEntry) error) error {
	return walkEntries(at, name, ".", func(e *foundEntry) error {
		if e.stat.Mode&unix.S_IFMT == unix.S_IFDIR {
			return nil
		}
		return visit(e)
	})
}

// recordPlaceholders records the files in dir, which are about to be renamed into the volume at path.
func recordPlaceholders(path, dir string) error {
	lines, err := os.ReadFile(placeholdersPath(path)) // another subfolder may have placeholders too
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	err = walkFiles(unix.AT_FDCWD, dir, func(e *foundEntry) error {
		lines = append(lines, identifyFile(e)...)
		return nil
	})
	if err != nil || len(lines) == 0 {
		return err
	}
	return linux.WriteFileDurably(placeholdersPath(path), lines, 0o600)
}

// keepPlaceholders turns the placeholders of the volume at path into data.
func keepPlaceholders(path string) error {
	if err := os.Remove(placeholdersPath(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// readPlaceholders returns the set of the placeholders of the volume at path. Without a list, all files are data.
func readPlaceholders(path string) map[string]bool {
	lines, _ := os.ReadFile(placeholdersPath(path))
	isPlaceholder := make(map[string]bool)
	for line := range strings.Lines(string(lines)) {
		isPlaceholder[line] = true
	}
	return isPlaceholder
}

// hasData reports whether an open folder of the volume at path has other files than placeholders.
func hasData(path string, dir *os.File) bool {
	isPlaceholder := readPlaceholders(path)
	return nil != walkFiles(int(dir.Fd()), ".", func(e *foundEntry) error {
		if !isPlaceholder[identifyFile(e)] {
			return errFoundFile
		}
		return nil
	})
}

// removePlaceholders deletes the files in a folder of the volume at path, if all of them are placeholders. It keeps the
// folders, because running containers may have mounted them.
func removePlaceholders(path, subfolder string) error {
	isPlaceholder := readPlaceholders(path)
	if len(isPlaceholder) == 0 {
		return nil
	}
	dir, err := openSubfolder(path, subfolder)
	if err != nil {
		return err
	}
	defer dir.Close()
	if !hasData(path, dir) {
		err = walkFiles(int(dir.Fd()), ".", func(e *foundEntry) error {
			if !isPlaceholder[identifyFile(e)] { // a program has just written it
				return nil
			}
			return unix.Unlinkat(e.at, e.name, 0)
		})
	}
	if err != nil || subfolder != "" {
		return err
	}
	return os.Remove(placeholdersPath(path))
}

package linux

import (
	"errors"
	"io"
	"os"
)

// IsEmptyFolder reports whether path is a folder that can be read and has no entries.
func IsEmptyFolder(path string) bool {
	dir, err := os.Open(path)
	if err != nil {
		return false
	}
	defer dir.Close()
	_, err = dir.Readdirnames(1)
	return errors.Is(err, io.EOF)
}

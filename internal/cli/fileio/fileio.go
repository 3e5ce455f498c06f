package fileio

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/google/renameio/v2"
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/bounded"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
)

// WriteAtomically writes a file that only its owner can read, completely or not at all.
func WriteAtomically(path string, data []byte) error {
	return StreamAtomically(path, func(w io.Writer) error {
		if _, err := w.Write(data); err != nil {
			return fmt.Errorf("cannot write %s: %w", path, err)
		}
		return nil
	})
}

// StreamAtomically is like WriteAtomically, for content that write produces.
func StreamAtomically(path string, write func(io.Writer) error) error {
	f, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path))) // mode 0600
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	defer f.Cleanup()
	if err := write(&linux.WritebackFile{File: f.File}); err != nil {
		return err
	}
	if err := f.CloseAtomicallyReplace(); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	// A folder that cannot be read, or is on some network file systems, cannot be synced.
	if err := linux.SyncDir(filepath.Dir(path)); err != nil && !errors.Is(err, os.ErrPermission) && !errors.Is(err, syscall.EINVAL) {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	return nil
}

// Read reads a file, or standard input for "-", up to a limit.
func Read(c *cli.Context, path string, limit int64) ([]byte, error) {
	var r io.Reader = c.App.Reader
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, err)
		}
		defer f.Close()
		r = f
	}
	data, err := bounded.ReadAll(r, limit)
	switch {
	case errors.Is(err, bounded.ErrTooLarge):
		return nil, fmt.Errorf("cannot use %s: it is larger than %d bytes", path, limit)
	case err != nil:
		return nil, fmt.Errorf("cannot read %s: %w", path, err)
	}
	return data, nil
}

// ReadText is like Read, for a text such as a token.
func ReadText(c *cli.Context, path string, limit int64) (string, error) {
	data, err := Read(c, path, limit)
	if err != nil {
		return "", err
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", fmt.Errorf("cannot read %s: %w", path, err)
	}
	return text, nil
}

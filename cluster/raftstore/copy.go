package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Copy copies the store of a stopped node into a folder that is empty or does not exist. It
// changes nothing in dir, and fails if another process has the store open. No node can open the
// store while it is being copied.
func Copy(dir, to string) error {
	db, _, err := openStopped(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := os.MkdirAll(to, 0o700); err != nil {
		return fmt.Errorf("cannot copy raft store: %w", err)
	}
	data, err := os.ReadFile(filepath.Join(dir, fileName))
	if err == nil {
		err = os.WriteFile(filepath.Join(to, fileName), data, 0o600)
	}
	if err == nil && db.wal != nil {
		err = copyWAL(db.wal.dir, filepath.Join(to, walDir))
	}
	if snaps := filepath.Join(dir, snapDir); err == nil {
		if _, missing := os.Stat(snaps); !errors.Is(missing, os.ErrNotExist) {
			err = os.CopyFS(filepath.Join(to, snapDir), os.DirFS(snaps))
		}
	}
	if err != nil {
		return fmt.Errorf("cannot copy raft store: %w", err)
	}
	return nil
}

// copyWAL copies the write-ahead log. It creates the folder itself, because CopyFS would make it
// world-readable.
func copyWAL(dir, to string) error {
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(dir))
}

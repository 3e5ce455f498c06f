package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/store"
)

// This file keeps a node from creating a second store. If the store's disk is not mounted, a new store would be on the
// file system below the mount point, and the next boot would hide it with all its volumes.

// recordFile, in the data dir, says whether the node has a store. A node without that file has never had a store, or
// had one only under version 0.3.
const recordFile = "store"

// The contents of recordFile.
const (
	storeCreated   = "created\n"
	storeMayCreate = "may create\n"
)

// readRecord returns the content of recordFile, or "" if there is none. A file that cannot be read counts as storeCreated.
func readRecord(dataDir string) string {
	text, err := os.ReadFile(filepath.Join(dataDir, recordFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return ""
	case string(text) == storeMayCreate:
		return storeMayCreate
	}
	return storeCreated
}

func writeRecord(dataDir, text string) error {
	path := filepath.Join(dataDir, recordFile)
	if err := linux.WriteFileDurably(path, []byte(text), 0o600); err != nil {
		return err
	}
	return os.Chmod(path, 0o644) // root may write it for a node that runs as another user
}

// AllowNewStore lets the node in dataDir create a store at dir, although it has had a store. The node may be running.
func AllowNewStore(dataDir, dir string) error {
	if store.Exists(dir) {
		return fmt.Errorf("cannot create a store: %s is a store already", dir)
	}
	return writeRecord(dataDir, storeMayCreate)
}

// recordStore notes in the data dir that the node has a store. After a failure, the next start of the store tries again.
func (h *Host) recordStore() {
	h.hadStore.Store(true)
	if readRecord(h.cfg.DataDir) == storeCreated {
		return
	}
	if err := writeRecord(h.cfg.DataDir, storeCreated); err != nil {
		h.cfg.Log.Warn("cannot record that this node has a store", "why", err)
	}
}

// isStoreMissing reports whether the node has had a store, does not find it, and may not create another.
func (h *Host) isStoreMissing() bool {
	if store.Exists(h.cfg.Dir) {
		return false
	}
	record := readRecord(h.cfg.DataDir)
	return record == storeCreated || record == "" && h.hadStore.Load()
}

func (h *Host) missingStoreError() error {
	create := cmdline.FormatWithFlags("volumes create-store", nil, "--data="+h.cfg.DataDir)
	return store.Unusable(fmt.Errorf("the store %s is missing; mount its disk, or, if it is lost for good, run this on its machine: %s", h.cfg.Dir, create))
}

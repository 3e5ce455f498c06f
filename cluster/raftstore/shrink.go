package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"
)

// A bbolt file never shrinks by itself. Open rewrites the file before anybody writes to it, if it has at
// least shrinkMinFileSize bytes and at most shrinkMaxUsed of them are in use. Free pages cost disk space
// but no time, so a start should not spend long on removing them. That is why shrinkMaxUsed is small. A
// log that is full of large entries needs its space anyway.
const (
	shrinkMinFileSize = 64 << 20
	shrinkMaxUsed     = 16 << 20
)

// tempFileName is the name of a new raft.db while it is being written. A file left by a crash is
// overwritten.
const tempFileName = fileName + ".new"

// shrinkIfMostlyFree replaces a verified file that is mostly free with a smaller copy. One of the two
// files is always there and complete. After an error the old file stays.
func shrinkIfMostlyFree(dir string, contents fileContents) error {
	path, next := filepath.Join(dir, fileName), filepath.Join(dir, tempFileName)
	if fi, err := os.Stat(path); err != nil || !contents.initialized || fi.Size() < shrinkMinFileSize || contents.used > shrinkMaxUsed {
		return nil
	}
	old, err := openRawBolt(path) // nobody else may write to it
	if err != nil {
		return err
	}
	defer old.Close()
	err = os.Remove(next)
	if err == nil || errors.Is(err, os.ErrNotExist) {
		err = copyFile(old, next)
	}
	if err == nil {
		err = checkSameContents(next, contents)
	}
	if err == nil {
		err = os.Rename(next, path)
	}
	if err != nil {
		os.Remove(next)
		return fmt.Errorf("cannot rewrite %s: %w", path, err)
	}
	return syncDirs(dir)
}

// openRawBolt opens and locks a file with bbolt itself, because raft-boltdb cannot copy a file.
func openRawBolt(path string) (*bbolt.DB, error) {
	var file *os.File
	db, err := bbolt.Open(path, 0o600, boltOptions(false, &file))
	if err != nil {
		return nil, err
	}
	if err := checkNotReplaced(file, path); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// copyFile copies the contents of a file into a new one. The transaction ends with an fsync.
func copyFile(old *bbolt.DB, path string) error {
	to, err := openRawBolt(path)
	if err != nil {
		return err
	}
	err = old.View(func(from *bbolt.Tx) error {
		return to.Update(func(tx *bbolt.Tx) error {
			for _, name := range [][]byte{logBucket, confBucket} {
				b, err := tx.CreateBucket(name)
				if err != nil {
					return err
				}
				b.FillPercent = 1 // keys are only ever added at the end
				if err := from.Bucket(name).ForEach(b.Put); err != nil {
					return err
				}
			}
			return nil
		})
	})
	return errors.Join(err, to.Close())
}

// checkSameContents verifies the copy in the same way as the next start will.
func checkSameContents(path string, want fileContents) error {
	got, err := lockAndVerify(path)
	if err == nil && (got.bounds != want.bounds || len(got.conf) != len(want.conf)) {
		err = errors.New("the copy has different contents")
	}
	return err
}

package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"
)

// A bbolt file never shrinks by itself. Open rewrites it before anybody writes to it, if it has
// at least shrinkFrom bytes and no more than shrinkTo of them are in use. Free pages take up
// disk space but no time, so a start must not lose much time on them: that is why shrinkTo is
// small. A log that is full of large entries needs its space anyway.
const (
	shrinkFrom = 64 << 20
	shrinkTo   = 16 << 20
)

// newName is the new file while it is being written. One left by a crash is overwritten.
const newName = fileName + ".new"

// shrink replaces a verified file that is mostly free by a smaller one. One of the two is
// always there and complete. After an error the old one stays.
func shrink(dir string, has contentsOf) error {
	path, next := filepath.Join(dir, fileName), filepath.Join(dir, newName)
	if fi, err := os.Stat(path); err != nil || !has.made || fi.Size() < shrinkFrom || has.used > shrinkTo {
		return nil
	}
	old, err := openBuckets(path) // nobody else may write to it
	if err != nil {
		return err
	}
	defer old.Close()
	err = os.Remove(next)
	if err == nil || errors.Is(err, os.ErrNotExist) {
		err = copyFile(old, next)
	}
	if err == nil {
		err = sameContents(next, has)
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

// openBuckets opens and locks a file with bbolt itself, because raft-boltdb cannot copy a file.
func openBuckets(path string) (*bbolt.DB, error) {
	var file *os.File
	db, err := bbolt.Open(path, 0o600, boltOptions(false, &file))
	if err != nil {
		return nil, err
	}
	if err := inPlace(file, path); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// copyFile copies the contents of a file into a new one. The transaction ends with an fsync.
func copyFile(old *bbolt.DB, path string) error {
	to, err := openBuckets(path)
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

// sameContents verifies the copy in the same way as the next start will.
func sameContents(path string, want contentsOf) error {
	got, err := verifyLocked(path)
	if err == nil && (got.at != want.at || len(got.conf) != len(want.conf)) {
		err = errors.New("the copy has different contents")
	}
	return err
}

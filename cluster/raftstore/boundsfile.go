package raftstore

import (
	"encoding/binary"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Bolt never overwrites a page in use, so its free pages hold older versions of the log, each with
// correct checksums and its own end mark. If a damaged pointer leads to such a page, raft.db looks healthy
// but lacks its last writes. Nothing in raft.db reveals that, unless bolt writes its whole list of free
// pages at each commit, which is up to 256 KiB after a compaction. So the bounds file says which log the
// newest commit holds.
//
// The bounds file is overwritten after each write to raft.db, and is never synced. It counts only if it
// names the newest commit of this very raft.db. So a crash, a full disk or a run of an earlier version can
// only turn the check off until the next Open, and cannot make Open refuse a healthy log.
const (
	boundsFileName   = "bounds"
	boundsRecordSize = 8 + 8 + 20
)

// boundsRecord is the content of the bounds file.
type boundsRecord struct {
	inode  uint64 // of raft.db; a file that replaces raft.db counts its commits from the start
	commit uint64 // the checksum of the commit's meta page
	bounds logBounds
}

func (r boundsRecord) encode() []byte {
	val := binary.BigEndian.AppendUint64(encodeUint64(r.inode), r.commit)
	return prependChecksum(boundsFileName, append(val, r.bounds.encode()...))
}

// readBoundsRecord reads the bounds file in dir. found is false if the file is missing or damaged.
func readBoundsRecord(dir string) (r boundsRecord, found bool) {
	sealed, err := os.ReadFile(filepath.Join(dir, boundsFileName))
	if err != nil {
		return r, false
	}
	val, err := stripChecksum(boundsFileName, sealed)
	if err != nil || len(val) != boundsRecordSize {
		return r, false
	}
	r.inode, r.commit = binary.BigEndian.Uint64(val), binary.BigEndian.Uint64(val[8:])
	r.bounds, err = decodeTail(val[16:])
	return r, err == nil
}

// checkContents returns an error if the record is for the commit that was read from the file with this
// inode, and names another log.
func (r boundsRecord) checkContents(inode uint64, contents fileContents) error {
	got := contents.bounds
	if r.inode != inode || r.commit != contents.commit || r.bounds == got {
		return nil
	}
	return damagedError("it shows an older log with entries %d to %d, and its last write left entries %d to %d",
		got.first, got.last, r.bounds.first, r.bounds.last)
}

// inodeOf returns the number of a file's inode, or 0 if that is unknown.
func inodeOf(f *os.File) uint64 {
	var stat unix.Stat_t
	_ = unix.Fstat(int(f.Fd()), &stat)
	return stat.Ino
}

// boundsFile writes the bounds file for an open raft.db. The zero value writes nothing.
type boundsFile struct {
	file, db *os.File
	inode    uint64 // of db
}

// createBoundsFile empties or creates the bounds file in dir. If that fails, it returns the zero value.
func createBoundsFile(dir string, db *os.File) boundsFile {
	file, err := os.OpenFile(filepath.Join(dir, boundsFileName), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return boundsFile{}
	}
	return boundsFile{file: file, db: db, inode: inodeOf(db)}
}

// record writes that the newest commit holds a log with these bounds. No other commit may begin
// meanwhile. After an error the file names an earlier commit or has a wrong checksum, which is harmless.
func (f boundsFile) record(bounds logBounds) {
	if f.file == nil {
		return
	}
	v := verifier{r: f.db}
	if _, err := v.readMetaPages(); err != nil {
		return
	}
	_, _ = f.file.WriteAt(boundsRecord{f.inode, v.commit, bounds}.encode(), 0)
}

func (f boundsFile) close() {
	if f.file != nil {
		_ = f.file.Close()
	}
}

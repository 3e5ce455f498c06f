package volume

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file keeps the hashes of a volume's settled files from one backup to the next, so that each backup reads only the
// files that have changed. They are in a file, because they would take too much memory between backups. They are valid only
// for this process: after a power cut, a file can have its ctime without the content that was hashed.

// settledPrefix begins the name of such a file in the scratch folder. The file has the number of entries, a settledRecord
// for each entry, and the manifest.
const settledPrefix = "settled-"

// settledRecord has the device, the inode, and the seconds and nanoseconds of the ctime. It is zero if the entry is not a
// settled file.
type settledRecord [4]uint64

const settledRecordSize = 32

func settledName(v plan.Volume) string {
	return fmt.Sprintf("%s%d@%s", settledPrefix, v.Generation, flatten(v.Name))
}

// findSettled returns the settled files of the previous scan in a transfer, or else those of the last backup.
func (m *Manager) findSettled(v plan.Volume, t plan.Transfer) map[inode]settledFile {
	if previous := m.lastScan(v, t); previous != nil {
		return previous.settled
	}
	m.clearScratch()
	data, err := os.ReadFile(m.cfg.Place.scratchPath(settledName(v)))
	if err != nil || len(data) < 8 {
		return nil
	}
	count := binary.BigEndian.Uint64(data)
	if count > uint64(len(data)-8)/settledRecordSize {
		return nil
	}
	records := data[8:]
	manifest, err := folder.Decode(records[count*settledRecordSize:])
	if err != nil || uint64(len(manifest.Entries)) != count {
		return nil
	}
	settled := make(map[inode]settledFile, count)
	for i, e := range manifest.Entries {
		var r settledRecord
		for field := range r {
			r[field] = binary.BigEndian.Uint64(records[i*settledRecordSize+8*field:])
		}
		if r != (settledRecord{}) {
			settled[inode{r[0], r[1]}] = settledFile{ctime: unix.NsecToTimespec(int64(r[2])*1e9 + int64(r[3])), entry: e}
		}
	}
	return settled
}

// saveSettled keeps the settled files of a scan for the next backup. If that fails, that backup only reads more.
func (m *Manager) saveSettled(v plan.Volume, result *scanResult) {
	records := make([]settledRecord, len(result.manifest.Entries))
	for file, s := range result.settled {
		if i, found := result.manifest.Find(s.entry.Path); found {
			records[i] = settledRecord{file.device, file.number, uint64(s.ctime.Sec), uint64(s.ctime.Nsec)}
		}
	}
	data := binary.BigEndian.AppendUint64(nil, uint64(len(records)))
	for _, r := range records {
		for _, field := range r {
			data = binary.BigEndian.AppendUint64(data, field)
		}
	}
	encoded, err := result.manifest.Encode()
	if err == nil {
		err = m.writeScratchFile(settledName(v), bytes.Join([][]byte{data, encoded}, nil))
	}
	if err != nil {
		m.cfg.Log.Info("cannot keep the hashes of a volume for its next backup", "volume", v.Name, "err", err)
	}
}

// writeScratchFile replaces a file atomically, without a sync.
func (m *Manager) writeScratchFile(name string, data []byte) error {
	dir, err := m.makeScratchFolder()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
		return err
	}
	return os.Rename(filepath.Join(dir, name), m.cfg.Place.scratchPath(name))
}

// makeScratchFolder returns a new folder that only the store can reach. The caller must delete it.
func (m *Manager) makeScratchFolder() (string, error) {
	m.clearScratch()
	if err := os.MkdirAll(m.cfg.Place.scratchPath(""), privateMode); err != nil {
		return "", err
	}
	return os.MkdirTemp(m.cfg.Place.scratchPath(""), "")
}

// discardScratch deletes the scratch folder. If that fails, it makes sure that no hashes in it are used.
func (m *Manager) discardScratch() {
	dir := m.cfg.Place.scratchPath("")
	if len(listNames(dir)) == 0 {
		return
	}
	if err := errors.Join(m.removeSettledExcept(nil), m.discardCopy(dir)); err != nil {
		m.cfg.Log.Warn("cannot delete the temporary files of backups", "err", err)
	}
}

// removeSettledExcept deletes the hashes of all volumes but those that have their home here.
func (m *Manager) removeSettledExcept(volumes []plan.Volume) (err error) {
	names := listNames(m.cfg.Place.scratchPath(""))
	isWanted := make(map[string]bool)
	for _, v := range volumes {
		if v.Here && len(names) > 0 {
			isWanted[settledName(v)] = true
		}
	}
	for _, name := range names {
		if strings.HasPrefix(name, settledPrefix) && !isWanted[name] {
			err = errors.Join(err, os.Remove(m.cfg.Place.scratchPath(name)))
		}
	}
	return err
}

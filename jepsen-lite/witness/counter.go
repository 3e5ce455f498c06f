package witness

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/jepsen-lite/history"
)

// PayloadFile is the shipped file whose checksum is Script.Payload.
const PayloadFile = "payload"

// volumePath returns the folder of the volume that has the same name as this child.
func volumePath() string {
	return os.Getenv("VOLUME_" + strings.ToUpper(filepath.Base(os.Getenv("SELFWARE_CHILD"))))
}

// The value n of a counter is stored in slot n % slots. Each slot is in another block of the file, so a copy that
// misses a changed block has a gap.
const (
	slots    = 32
	slotSize = 64 << 10
)

// counter is a number in a volume. It is stored twice: in slots, which are synced after each write, and in a mapped file,
// which is written at the start and at the end. The second write finds its page dirty, so it changes none of the file's
// times. More writes would hide a move that trusts those times: it would notice that the block changes while it is copied.
type counter struct {
	slots  *os.File
	mapped []byte
	value  uint64
}

// openCounter opens the counter in dir, and returns what it found there. The files stay open until the process exits.
func openCounter(dir string) (*counter, history.Stored, error) {
	found := history.Stored{Time: history.Now(), Type: history.Opened}
	slotFile, err := openSized(filepath.Join(dir, "slots"), slots*slotSize)
	if err != nil {
		return nil, found, err
	}
	mappedFile, err := openSized(filepath.Join(dir, "mapped"), slotSize)
	if err != nil {
		return nil, found, err
	}
	defer mappedFile.Close() // the mapping keeps it open for writing
	c := &counter{slots: slotFile}
	c.mapped, err = unix.Mmap(int(mappedFile.Fd()), 0, slotSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, found, err
	}
	found.Value, found.Gaps, err = readSlots(slotFile)
	c.value, found.Mapped = found.Value, binary.BigEndian.Uint64(c.mapped)
	binary.BigEndian.PutUint64(c.mapped, c.value)
	return c, found, errors.Join(err, linux.SyncDir(dir))
}

func openSized(path string, size int64) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	return f, errors.Join(f.Truncate(size), f.Sync())
}

// readSlots returns the highest value, and how many of the values just before it are not in their slots.
func readSlots(f *os.File) (highest uint64, gaps int, err error) {
	var values [slots]uint64
	for i := range values {
		var encoded [8]byte
		if _, err := f.ReadAt(encoded[:], int64(i)*slotSize); err != nil {
			return 0, 0, err
		}
		values[i] = binary.BigEndian.Uint64(encoded[:])
		highest = max(highest, values[i])
	}
	for n := highest; n > 0 && highest-n < slots; n-- {
		if values[n%slots] != n {
			gaps++
		}
	}
	return highest, gaps, nil
}

// increment adds one, and returns when the slot is on disk.
func (c *counter) increment() (history.Stored, error) {
	c.value++
	_, err := c.slots.WriteAt(binary.BigEndian.AppendUint64(nil, c.value), int64(c.value%slots)*slotSize)
	err = errors.Join(err, c.slots.Sync())
	return history.Stored{Time: history.Now(), Type: history.Saved, Value: c.value}, err
}

// flush writes the value to the mapped file, and returns when that is on disk.
func (c *counter) flush() (history.Stored, error) {
	binary.BigEndian.PutUint64(c.mapped, c.value)
	err := unix.Msync(c.mapped, unix.MS_SYNC)
	return history.Stored{Time: history.Now(), Type: history.Flushed, Mapped: c.value}, err
}

// PayloadChecksum returns the Script.Payload for the content of a PayloadFile.
func PayloadChecksum(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// verifyPayload compares the PayloadFile in the working directory with a checksum.
func verifyPayload(checksum string) history.Stored {
	found := history.Stored{Time: history.Now(), Type: history.Verified}
	content, err := os.ReadFile(PayloadFile)
	switch {
	case err != nil:
		found.Fault = err.Error()
	case PayloadChecksum(content) != checksum:
		found.Fault = fmt.Sprintf("the %d bytes of %s have a wrong checksum", len(content), PayloadFile)
	}
	return found
}

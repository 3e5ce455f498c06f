//go:build linux

package uplink

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// recordDir is not /run/selfware, which systemd removes when one node stops.
const recordDir = "/run/selfware.uplinks"

// sharedChanges lists the changes that the nodes of one network namespace share. Nodes of different versions read it.
type sharedChanges struct {
	// Opened has the indexes of the interfaces on which a node has turned forwarding on.
	Opened []int `json:"opened,omitempty"`
	// IPForward is the value of ip_forward that a node has last seen.
	IPForward bool `json:"ip_forward,omitempty"`
	// Firewalls has the firewalls to which a node has added something.
	Firewalls []firewall `json:"firewalls,omitempty"`
}

// A record is the locked file that stores the shared changes.
type record struct {
	sharedChanges
	file  *os.File
	saved []byte
}

// recordPath names the record after the boot and the cookie of the network namespace. Unlike the namespace's inode
// number, the cookie is never used again.
var recordPath = sync.OnceValues(func() (string, error) {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "", err
	}
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", err
	}
	defer unix.Close(fd)
	cookie, err := unix.GetsockoptUint64(fd, unix.SOL_SOCKET, unix.SO_NETNS_COOKIE)
	if err != nil {
		return "", fmt.Errorf("cannot identify the network namespace, which needs Linux 5.14 or later: %w", err)
	}
	return fmt.Sprintf("%s/%s-%d", recordDir, bytes.TrimSpace(boot), cookie), nil
})

func recordExists() bool {
	path, err := recordPath()
	if err == nil {
		_, err = os.Stat(path)
	}
	return err == nil
}

// lockRecord locks and reads the record of this network namespace, which it creates if there is none.
func lockRecord(timeout time.Duration) (*record, error) {
	path, err := recordPath()
	if err != nil {
		return nil, err
	}
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		file, err := tryLockFile(path)
		if err != nil {
			return nil, fmt.Errorf("cannot lock %s: %w", path, err)
		}
		if file != nil {
			return readRecord(file)
		}
	}
	return nil, fmt.Errorf("cannot lock %s: another node on this machine has held the lock for %v", path, timeout)
}

// tryLockFile returns no file if another process holds the lock, or has just removed the file or its folder.
func tryLockFile(path string) (*os.File, error) {
	if err := os.Mkdir(recordDir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var st unix.Stat_t
	if err = unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err == nil {
		err = unix.Fstat(int(file.Fd()), &st)
	}
	if err == nil && st.Nlink > 0 {
		return file, nil
	}
	file.Close()
	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil, nil
	}
	return nil, err
}

func readRecord(file *os.File) (*record, error) {
	rec := &record{file: file}
	var err error
	if rec.saved, err = io.ReadAll(file); err == nil && len(rec.saved) > 0 {
		// A decoder ignores the end of a longer record, which remains if a node is killed in saveChanges.
		err = json.NewDecoder(bytes.NewReader(rec.saved)).Decode(&rec.sharedChanges)
	}
	if err != nil {
		file.Close()
		return nil, fmt.Errorf("cannot read %s: %w", file.Name(), err)
	}
	return rec, nil
}

// saveChanges writes the record in place, because the lock belongs to the file.
func (r *record) saveChanges() error {
	text, err := json.Marshal(r.sharedChanges)
	if err != nil || bytes.Equal(text, r.saved) {
		return err
	}
	if _, err := r.file.WriteAt(text, 0); err != nil {
		return err
	}
	r.saved = text
	return r.file.Truncate(int64(len(text)))
}

func (r *record) addFirewall(f firewall) error {
	if !slices.Contains(r.Firewalls, f) {
		r.Firewalls = append(r.Firewalls, f)
	}
	return r.saveChanges()
}

// discardAll makes unlock remove the record.
func (r *record) discardAll() { r.saved = nil }

// unlock releases the lock, and removes a record that is empty or discarded.
func (r *record) unlock() {
	if len(r.saved) == 0 {
		_ = os.Remove(r.file.Name())
		_ = os.Remove(recordDir) // unless it has the record of another network namespace
	}
	r.file.Close()
}

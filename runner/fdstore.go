package runner

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/metrics"
)

// A child may store descriptors with FDSTORE=1, and its next process on this node gets them as
// sd_listen_fds(3) says. The keeper has a copy of each, for the next runner.

const (
	// maxStoredFiles is how many descriptors a child may store.
	maxStoredFiles = 64
	// maxFileName bounds an FDNAME, in bytes; systemd's bound.
	maxFileName = 255
)

// storedFile is a descriptor that a child has stored. The rest of it is its name in the keeper.
type storedFile struct {
	fd    int
	Child string        // Spec.Name
	Store string        // of storeName
	Name  string        // FDNAME
	Keep  bool          // FDPOLL=0: also when its other end has been closed
	At    time.Duration // a BootTime; each of a child has a later one than that before
}

func (f storedFile) key() string {
	text, _ := json.Marshal(f)
	return wire.ChildFile + string(text)
}

// hungUp tells whether f is of no use any more.
func (f storedFile) hungUp() bool {
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(f.fd)}}, 0) // POLLHUP and POLLERR need not be asked for
	return n > 0 && !f.Keep
}

// is tells whether a descriptor is the same open file as f. Where kcmp(2) is missing or forbidden, it
// can tell for sockets only.
func (f storedFile) is(fd int) bool {
	self := uintptr(os.Getpid())
	if order, _, no := unix.Syscall6(unix.SYS_KCMP, self, self, 0, uintptr(f.fd), uintptr(fd), 0); no == 0 {
		return order == 0
	}
	var a, b unix.Stat_t
	return unix.Fstat(f.fd, &a) == nil && unix.Fstat(fd, &b) == nil && a.Mode&unix.S_IFMT == unix.S_IFSOCK && a.Dev == b.Dev && a.Ino == b.Ino
}

// storeName tells for whom descriptors are stored. Another user must not get them, and another command
// would not expect them.
func storeName(s *Spec) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", s.User, s.Group, s.Argv))
	return fmt.Sprintf("%x", sum[:16])
}

// notifyStore handles FDSTOREREMOVE=1 and FDSTORE=1, and returns the descriptors that it has not taken.
// Under mu.
func (r *Runner) notifyStore(p *proc, lines []string, fds []int) (rest []int) {
	name := valueOf(lines, "FDNAME")
	if slices.Contains(lines, "FDSTOREREMOVE=1") {
		r.dropStored(p.name, func(f storedFile) bool { return f.Name == name })
	}
	if !slices.Contains(lines, "FDSTORE=1") {
		return fds
	}
	if name == "" || len(name) > maxFileName || strings.ContainsFunc(name, func(c rune) bool { return c < ' ' || c > '~' || c == ':' }) {
		name = "stored"
	}
	r.dropStored(p.name, storedFile.hungUp)
	for _, fd := range fds {
		f := storedFile{fd: fd, Child: p.name, Store: p.notify.store, Name: name, Keep: slices.Contains(lines, "FDPOLL=0"), At: BootTime()}
		if !r.addStored(f) {
			rest = append(rest, fd)
		}
	}
	return rest
}

// addStored stores f, unless it is there already or there is no room. Under mu.
func (r *Runner) addStored(f storedFile) bool {
	for _, other := range r.stored[f.Child] {
		if other.is(f.fd) {
			return false
		}
		f.At = max(f.At, other.At+1)
	}
	all := 0
	for _, files := range r.stored {
		all += len(files)
	}
	if len(r.stored[f.Child]) >= maxStoredFiles || all >= wire.MaxChildFiles {
		metrics.LimitStoredFiles.Reached()
		r.log.Warn("no room for a descriptor that a child wants to store", "path", f.Child, "each_child", maxStoredFiles, "all", wire.MaxChildFiles)
		return false
	}
	copied, err := unix.FcntlInt(uintptr(f.fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		r.log.Warn("cannot store a descriptor of a child", "path", f.Child, "err", err)
		return false
	}
	r.send(&wire.Message{Op: wire.Store, Key: f.key(), FDs: []int{copied}})
	r.stored[f.Child] = append(r.stored[f.Child], f)
	return true
}

// dropStored closes some of the descriptors of a child. Under mu.
func (r *Runner) dropStored(child string, which func(storedFile) bool) {
	var kept []storedFile
	for _, f := range r.stored[child] {
		if !which(f) {
			kept = append(kept, f)
			continue
		}
		unix.Close(f.fd)
		r.send(&wire.Message{Op: wire.Store, Key: f.key()})
	}
	if r.stored[child] = kept; kept == nil {
		delete(r.stored, child)
	}
}

// Retain closes the descriptors that children have stored, except for those whose names are wanted.
func (r *Runner) Retain(wanted func(name string) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for child := range r.stored {
		if !wanted(child) {
			r.dropStored(child, func(storedFile) bool { return true })
		}
	}
}

// lendStored returns copies of the descriptors in a store, and tells l of them. Those that the child has in
// another store are closed.
func (r *Runner) lendStored(child, store string, l *launch) (fds []int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dropStored(child, func(f storedFile) bool { return f.Store != store || f.hungUp() })
	var names []string
	for _, f := range r.stored[child] {
		if copied, err := unix.FcntlInt(uintptr(f.fd), unix.F_DUPFD_CLOEXEC, 0); err == nil {
			fds, names = append(fds, copied), append(names, f.Name)
		}
	}
	if len(fds) > 0 {
		l.env = mergeEnv(l.env, []string{envListenFDs + "=" + strconv.Itoa(len(fds)), envListenNames + "=" + strings.Join(names, ":")})
	}
	return fds
}

// adoptStored takes over what children have stored with earlier runners.
func (r *Runner) adoptStored() {
	r.stored = make(map[string][]storedFile)
	maps.DeleteFunc(r.keeper.stored, func(key string, fd int) bool {
		f := storedFile{fd: fd}
		text, ok := strings.CutPrefix(key, wire.ChildFile)
		if !ok || json.Unmarshal([]byte(text), &f) != nil {
			return false
		}
		r.stored[f.Child] = append(r.stored[f.Child], f)
		return true
	})
	for _, files := range r.stored {
		slices.SortFunc(files, func(a, b storedFile) int { return cmp.Compare(a.At, b.At) })
	}
}

// closeStored closes the copies of this runner, which ends.
func (r *Runner) closeStored() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, files := range r.stored {
		for _, f := range files {
			unix.Close(f.fd)
		}
	}
	clear(r.stored)
}

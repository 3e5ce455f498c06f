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

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// A child can store descriptors with FDSTORE=1, and its next process on this node receives them as
// sd_listen_fds(3) describes. The keeper holds a copy of each descriptor for the next runner.
//
// A socket that listens on one of the child's own ports is not stored. The next process gets another port, or needs its
// fixed port to be free. The relay holds the clients until that process listens.

const (
	// maxStoredFiles is how many descriptors a child may store.
	maxStoredFiles = 64
	// maxFDName is the length limit of an FDNAME in bytes, as in systemd.
	maxFDName = 255
)

// storedFile is a descriptor that a child has stored. The exported fields, as JSON, form its name in the
// keeper.
type storedFile struct {
	fd    int
	Child string        // Spec.Name
	Store string        // see fdStoreID
	Name  string        // FDNAME
	Keep  bool          // FDPOLL=0: keep it even when its other end has been closed
	At    time.Duration // a BootTime; strictly increasing among the files of one child
}

func (f storedFile) keyInKeeper() string {
	text, _ := json.Marshal(f)
	return wire.ChildFile + string(text)
}

// isHungUp reports whether the other end of f was closed, so that f should be dropped.
func (f storedFile) isHungUp() bool {
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(f.fd)}}, 0) // poll always reports POLLHUP and POLLERR
	return n > 0 && !f.Keep
}

// isSameFile reports whether fd is the same open file as f. Where kcmp(2) is missing or forbidden, it
// only recognizes sockets.
func (f storedFile) isSameFile(fd int) bool {
	self := uintptr(os.Getpid())
	if order, _, no := unix.Syscall6(unix.SYS_KCMP, self, self, 0, uintptr(f.fd), uintptr(fd), 0); no == 0 {
		return order == 0
	}
	var a, b unix.Stat_t
	return unix.Fstat(f.fd, &a) == nil && unix.Fstat(fd, &b) == nil && a.Mode&unix.S_IFMT == unix.S_IFSOCK && a.Dev == b.Dev && a.Ino == b.Ino
}

// listensOnAny reports whether fd is a socket that receives the clients of one of the ports. A connection is no such socket.
func listensOnAny(fd int, ports []sockets.Port) bool {
	var port sockets.Port
	switch addr, _ := unix.Getsockname(fd); addr := addr.(type) { // it fails for other files
	case *unix.SockaddrInet4:
		port.Number = addr.Port
	case *unix.SockaddrInet6:
		port.Number = addr.Port
	}
	switch protocol, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PROTOCOL); protocol {
	case unix.IPPROTO_TCP, unix.IPPROTO_MPTCP:
		port.Network = "tcp"
	case unix.IPPROTO_UDP:
		port.Network = "udp"
	}
	_, noPeer := unix.Getpeername(fd)
	return noPeer != nil && slices.ContainsFunc(ports, func(p sockets.Port) bool { return p.Network == port.Network && p.Number == port.Number })
}

// fdStoreID identifies the user and the command that descriptors are stored for. Another user must not
// get the descriptors, and another command would not expect them.
func fdStoreID(s *Spec) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", s.User, s.Group, s.Argv))
	return fmt.Sprintf("%x", sum[:16])
}

// handleFDStore handles FDSTOREREMOVE=1 and FDSTORE=1, and returns the descriptors that it has not
// stored. Under mu.
func (r *Runner) handleFDStore(p *proc, lines []string, fds []int) (rest []int) {
	name := getEnv(lines, "FDNAME")
	if slices.Contains(lines, "FDSTOREREMOVE=1") {
		r.dropStoredFiles(p.name, func(f storedFile) bool { return f.Name == name })
	}
	if !slices.Contains(lines, "FDSTORE=1") {
		return fds
	}
	if name == "" || len(name) > maxFDName || strings.ContainsFunc(name, func(c rune) bool { return c < ' ' || c > '~' || c == ':' }) {
		name = "stored"
	}
	r.dropStoredFiles(p.name, storedFile.isHungUp)
	for _, fd := range fds {
		f := storedFile{fd: fd, Child: p.name, Store: p.notify.store, Name: name, Keep: slices.Contains(lines, "FDPOLL=0"), At: BootTime()}
		if listensOnAny(fd, p.notify.ports) || !r.addStoredFile(f) {
			rest = append(rest, fd)
		}
	}
	return rest
}

// addStoredFile stores f, and reports whether it did. It refuses a duplicate, and any file beyond the
// limits. Under mu.
func (r *Runner) addStoredFile(f storedFile) bool {
	for _, other := range r.storedFiles[f.Child] {
		if other.isSameFile(f.fd) {
			return false
		}
		f.At = max(f.At, other.At+1)
	}
	all := 0
	for _, files := range r.storedFiles {
		all += len(files)
	}
	if len(r.storedFiles[f.Child]) >= maxStoredFiles || all >= wire.MaxChildFiles {
		metrics.LimitStoredFiles.Reached()
		r.log.Warn("no room for a descriptor that a child wants to store", "path", f.Child, "each_child", maxStoredFiles, "all", wire.MaxChildFiles)
		return false
	}
	copied, err := unix.FcntlInt(uintptr(f.fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		r.log.Warn("cannot store a descriptor of a child", "path", f.Child, "err", err)
		return false
	}
	r.sendToKeeper(&wire.Message{Op: wire.Store, Key: f.keyInKeeper(), FDs: []int{copied}})
	r.storedFiles[f.Child] = append(r.storedFiles[f.Child], f)
	return true
}

// dropStoredFiles closes the stored descriptors of a child for which shouldDrop returns true. Under mu.
func (r *Runner) dropStoredFiles(child string, shouldDrop func(storedFile) bool) {
	var kept []storedFile
	for _, f := range r.storedFiles[child] {
		if !shouldDrop(f) {
			kept = append(kept, f)
			continue
		}
		unix.Close(f.fd)
		r.sendToKeeper(&wire.Message{Op: wire.Store, Key: f.keyInKeeper()})
	}
	r.storedFiles[child] = kept
	if kept == nil {
		delete(r.storedFiles, child)
	}
}

// Retain closes the descriptors that children have stored, except for the children for whose names
// wanted returns true.
func (r *Runner) Retain(wanted func(name string) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for child := range r.storedFiles {
		if !wanted(child) {
			r.dropStoredFiles(child, func(storedFile) bool { return true })
		}
	}
}

// copyStoredFiles returns copies of the descriptors that a child has stored under this store ID, and
// adds their count and names to the environment of l. It closes the descriptors that the child has under
// other IDs.
func (r *Runner) copyStoredFiles(child, store string, l *launch) (fds []int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dropStoredFiles(child, func(f storedFile) bool { return f.Store != store || f.isHungUp() })
	var names []string
	for _, f := range r.storedFiles[child] {
		if copied, err := unix.FcntlInt(uintptr(f.fd), unix.F_DUPFD_CLOEXEC, 0); err == nil {
			fds, names = append(fds, copied), append(names, f.Name)
		}
	}
	if len(fds) > 0 {
		l.env = mergeEnv(l.env, []string{envListenFDs + "=" + strconv.Itoa(len(fds)), envListenNames + "=" + strings.Join(names, ":")})
	}
	return fds
}

// adoptStoredFiles takes over the descriptors that children stored under earlier runners.
func (r *Runner) adoptStoredFiles() {
	r.storedFiles = make(map[string][]storedFile)
	maps.DeleteFunc(r.keeper.stored, func(key string, fd int) bool {
		f := storedFile{fd: fd}
		text, ok := strings.CutPrefix(key, wire.ChildFile)
		if !ok || json.Unmarshal([]byte(text), &f) != nil {
			return false
		}
		r.storedFiles[f.Child] = append(r.storedFiles[f.Child], f)
		return true
	})
	for _, files := range r.storedFiles {
		slices.SortFunc(files, func(a, b storedFile) int { return cmp.Compare(a.At, b.At) })
	}
}

// closeStoredFiles closes this runner's copies of the stored descriptors. The keeper's copies stay open.
func (r *Runner) closeStoredFiles() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, files := range r.storedFiles {
		for _, f := range files {
			unix.Close(f.fd)
		}
	}
	clear(r.storedFiles)
}

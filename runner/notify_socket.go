package runner

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
)

// As a rule the NOTIFY_SOCKET has an abstract name (it begins with @), which works in a chroot and leaves
// nothing behind. Such names belong to a network namespace, so a child with one of its own gets a path, in
// the keeper's folder in memory. Anybody on the machine can write to either: a message counts only if its
// sender, as the kernel names it, belongs to the child.

// listenNotify makes a socket with a name that nobody can guess.
func (r *Runner) listenNotify(path bool) (fd int, name string, err error) {
	random := strings.ToLower(rand.Text())
	name = "@selfware/notify/" + random
	if path {
		name, err = leftover.SecretsDir(r.keeper.marker)
		name = filepath.Join(name, "notify-"+random)
	}
	if err == nil {
		fd, err = unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	}
	if err == nil {
		if err = bindNotify(fd, name); err != nil {
			unlinkSocket(fd)
			unix.Close(fd)
		}
	}
	if err != nil {
		return -1, "", fmt.Errorf("cannot make its NOTIFY_SOCKET: %v", err)
	}
	return fd, name, nil
}

func bindNotify(fd int, name string) error {
	if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSCRED, 1); err != nil {
		return err
	}
	if err := unix.Bind(fd, &unix.SockaddrUnix{Name: name}); err != nil || !filepath.IsAbs(name) {
		return err
	}
	return os.Chmod(name, 0o666) // the child may change its user
}

// socketPath returns the file of a socket; "" if it has none, or fd is -1.
func socketPath(fd int) string {
	address, _ := unix.Getsockname(fd)
	if local, ok := address.(*unix.SockaddrUnix); ok && filepath.IsAbs(local.Name) {
		return local.Name
	}
	return ""
}

func unlinkSocket(fd int) {
	if path := socketPath(fd); path != "" {
		os.Remove(path)
	}
}

// closeNotify closes the socket of p. Its file stays for as long as p runs: the next runner goes on with it.
func (r *Runner) closeNotify(p *proc) {
	if p.notify.fd < 0 {
		return
	}
	if p.hasEnded() || p.end.failure != "" {
		unlinkSocket(p.notify.fd)
	}
	r.notices.Delete(p.notify.fd)
	unix.Close(p.notify.fd)
	p.notify.fd = -1
}

// unreachable says so if a process of p cannot reach the socket; else it returns "". Under mu.
func (p *proc) unreachable() string {
	ours, _ := os.Readlink("/proc/self/ns/net")
	for _, pid := range p.family.Members(func() []int { return nil }) {
		if its, err := os.Readlink("/proc/" + strconv.Itoa(pid) + "/ns/net"); err == nil && its != ours && socketPath(p.notify.fd) == "" {
			return "; it has a network namespace of its own, so set notify_socket: path"
		}
	}
	return ""
}

// notice is a message to a NOTIFY_SOCKET, and what the kernel says of its sender.
type notice struct {
	text   string
	fds    []int // the receiver closes them, which is also the answer that BARRIER=1 waits for
	pid    int
	uid    uint32
	cgroup uint64 // the inode of its cgroup; 0 = not known
}

// receiveNotify reads one message. There may be descriptors despite an error.
func receiveNotify(fd int) (n notice, err error) {
	var buf [maxNotify]byte
	oob := make([]byte, unix.CmsgSpace(unix.SizeofUcred)+unix.CmsgSpace(4*maxStoredFiles)+unix.CmsgSpace(4))
	// Only for this call: a runner of an earlier version may get the socket, and would not close the pidfds.
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSPIDFD, 1)
	size, oobn, flags, _, err := unix.Recvmsg(fd, buf[:], oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSPIDFD, 0)
	if err != nil {
		return n, err
	}
	messages, err := unix.ParseSocketControlMessage(oob[:oobn])
	for _, m := range messages {
		if cred, err := unix.ParseUnixCredentials(&m); err == nil {
			n.pid, n.uid = int(cred.Pid), cred.Uid
		} else if fds, err := unix.ParseUnixRights(&m); err == nil {
			n.fds = append(n.fds, fds...)
		} else if m.Header.Type == unix.SCM_PIDFD && len(m.Data) == 4 {
			n.cgroup = cgroupOfPidfd(int(int32(binary.NativeEndian.Uint32(m.Data))))
		}
	}
	if flags&unix.MSG_TRUNC != 0 {
		return n, fmt.Errorf("it has more than %d bytes", maxNotify)
	}
	n.text = string(buf[:size])
	return n, err
}

// cgroupOfPidfd closes a pidfd, and returns the inode of the cgroup of its process, or 0. Recent kernels
// know it also when that has been reaped.
func cgroupOfPidfd(fd int) uint64 {
	defer unix.Close(fd)
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_CGROUPID | unix.PIDFD_INFO_EXIT}
	if unix.IoctlPidfdInfo(fd, &info) != nil {
		return 0
	}
	return info.Cgroupid
}

// sent tells whether a process of p has sent n. Of a sender that is gone, the kernel may know only the
// user. Then it counts if that user could do with p what it likes anyway.
func (p *proc) sent(n *notice) bool {
	switch {
	case n.pid <= 0: // of another pid namespace
		return false
	case n.pid == p.pid, n.pid == p.family.Keeper: // systemd-notify speaks in the name of its parent if it may
		return true
	}
	family, trusted := p.family, n.uid == 0 || n.uid == p.notify.uid || runsAs(p.pid, n.uid)
	if !trusted {
		family.Mark = 0 // every process can give itself one
	}
	var cgroup unix.Stat_t
	switch {
	case family.Has(n.pid):
		return true
	case n.cgroup != 0 && unix.Stat(family.Cgroup, &cgroup) == nil:
		return n.cgroup == cgroup.Ino
	}
	return trusted && unix.Kill(n.pid, 0) == unix.ESRCH
}

func runsAs(pid int, uid uint32) bool {
	status, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	return strings.Contains(string(status), fmt.Sprintf("\nUid:\t%d\t", uid))
}

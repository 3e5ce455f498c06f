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
)

// A NOTIFY_SOCKET normally has an abstract name (beginning with @), which works in a chroot and leaves
// no file behind. Abstract names belong to a network namespace, so a child with its own namespace gets a
// path instead, in the keeper's in-memory folder. Anybody on the machine can write to both kinds of
// socket. A message therefore counts only if its sender, as identified by the kernel, belongs to the
// child.

// openNotifySocket creates a socket with a name that nobody can guess.
func (r *Runner) openNotifySocket(asFile bool) (fd int, name string, err error) {
	random := strings.ToLower(rand.Text())
	name = "@selfware/notify/" + random
	if asFile {
		name, err = r.MemoryDir()
		name = filepath.Join(name, "notify-"+random)
	}
	if err != nil {
		return -1, "", fmt.Errorf("cannot make its NOTIFY_SOCKET: %v", err)
	}
	fd, err = listenForNotifications(name)
	return fd, name, err
}

// listenForNotifications creates a socket with this name.
func listenForNotifications(name string) (int, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err == nil {
		if err = bindNotifySocket(fd, name); err != nil {
			unlinkSocket(fd)
			unix.Close(fd)
		}
	}
	if err != nil {
		return -1, fmt.Errorf("cannot make its NOTIFY_SOCKET: %v", err)
	}
	return fd, nil
}

func bindNotifySocket(fd int, name string) error {
	if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSCRED, 1); err != nil {
		return err
	}
	if err := unix.Bind(fd, &unix.SockaddrUnix{Name: name}); err != nil || !filepath.IsAbs(name) {
		return err
	}
	return os.Chmod(name, 0o666) // the child may change its user
}

// socketPath returns the file of a socket, or "" if it has none or fd is -1.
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

// closeNotifySocket closes the socket of p. The socket's file stays while p is running, because the next
// runner will use it.
func (r *Runner) closeNotifySocket(p *proc) {
	if p.notify.fd < 0 {
		return
	}
	if p.hasEnded() || p.end.failure != "" {
		unlinkSocket(p.notify.fd)
	}
	r.notifyPoller.Delete(p.notify.fd)
	unix.Close(p.notify.fd)
	p.notify.fd = -1
}

// describeUnreachableSocket returns a hint if a process of p cannot reach the NOTIFY_SOCKET, and
// otherwise "". Under mu.
func (p *proc) describeUnreachableSocket() string {
	ours, _ := os.Readlink("/proc/self/ns/net")
	for _, pid := range p.family.Members(func() []int { return nil }) {
		if its, err := os.Readlink("/proc/" + strconv.Itoa(pid) + "/ns/net"); err == nil && its != ours && socketPath(p.notify.fd) == "" {
			return "; it has a network namespace of its own, so set notify_socket: path"
		}
	}
	return ""
}

// notification is a message to a NOTIFY_SOCKET, with the kernel's information about its sender.
type notification struct {
	text   string
	fds    []int // the receiver must close them, which is also the reply that BARRIER=1 waits for
	pid    int
	uid    uint32
	cgroup uint64 // the inode of the sender's cgroup; 0 = unknown
}

// receiveNotification reads one message. It can return descriptors even with an error.
func receiveNotification(fd int) (n notification, err error) {
	var buf [maxNotifyBytes]byte
	oob := make([]byte, unix.CmsgSpace(unix.SizeofUcred)+unix.CmsgSpace(4*maxStoredFiles)+unix.CmsgSpace(4))
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSPIDFD, 1)
	size, oobn, flags, _, err := unix.Recvmsg(fd, buf[:], oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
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
		return n, fmt.Errorf("it has more than %d bytes", maxNotifyBytes)
	}
	n.text = string(buf[:size])
	return n, err
}

// cgroupOfPidfd returns the inode of the cgroup of a pidfd's process, or 0, and closes the pidfd. Recent
// kernels know the cgroup even after the process has been reaped.
func cgroupOfPidfd(fd int) uint64 {
	defer unix.Close(fd)
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_CGROUPID | unix.PIDFD_INFO_EXIT}
	if unix.IoctlPidfdInfo(fd, &info) != nil {
		return 0
	}
	return info.Cgroupid
}

// isSenderOf reports whether a process of p sent n. If the sender has exited, the kernel may know only
// its user. The message then counts if that user has full control over p anyway.
func (p *proc) isSenderOf(n *notification) bool {
	switch {
	case n.pid <= 0: // a sender in another pid namespace
		return false
	case n.pid == p.pid, n.pid == p.family.Keeper: // systemd-notify sends in the name of its parent if it is allowed to
		return true
	}
	family, trusted := p.family, n.uid == 0 || n.uid == p.notify.uid || runsAsUser(p.pid, n.uid)
	if !trusted {
		family.Mark = 0 // any process can put the mark into its own environment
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

func runsAsUser(pid int, uid uint32) bool {
	status, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	return strings.Contains(string(status), fmt.Sprintf("\nUid:\t%d\t", uid))
}

package keeper

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

const openFolderFlags = unix.O_RDONLY | unix.O_DIRECTORY | unix.O_CLOEXEC

// cgroups manages folders in a cgroup v2 tree, one for each child. With a cgroup, the processes of a
// child are killed with it even if they have left its process group. No cgroup is used twice, because
// Linux kills a process that is forked into a cgroup that was killed before. Only the main thread uses
// this type.
type cgroups struct {
	base   string // "" if no cgroup v2 tree can be used
	lock   int    // a descriptor that holds the lock on base; 0 = none
	made   int
	spare  string   // for the next child
	dir    int      // a descriptor of spare
	unused []string // cgroups of children that have exited, to be removed
}

// openCgroups creates a folder below the keeper's own cgroup, with a name that identifies the keeper. If
// that is impossible, the keeper uses only process groups.
func openCgroups(token string) *cgroups {
	me, _ := leftover.ReadStat(os.Getpid())
	name := fmt.Sprintf("selfware-%d-%d-%s", os.Getpid(), me.Start, token)
	mount := cgroupMount()
	own, err := os.ReadFile("/proc/self/cgroup")
	if mount == "" || err != nil {
		return &cgroups{}
	}
	for line := range strings.Lines(string(own)) {
		path, ok := strings.CutPrefix(strings.TrimSpace(line), "0::")
		if !ok {
			continue
		}
		home := homeCgroupOf(filepath.Join(mount, path))
		removeStaleCgroups(home)
		g := &cgroups{base: filepath.Join(home, name)}
		for range 2 { // another keeper may have found the folder before it was locked
			g.createAndLockBase()
			if unix.Access(filepath.Join(g.base, "cgroup.kill"), unix.W_OK) == nil {
				return g
			}
		}
		g.unlockBase()
		os.Remove(g.base) // Linux before 5.14
	}
	return &cgroups{}
}

// createAndLockBase creates the keeper's folder if it is missing, and locks it. The lock shows that this
// keeper is alive to keepers in other pid namespaces, which cannot see its pid. An exec releases the lock.
func (g *cgroups) createAndLockBase() {
	_ = unix.Mkdir(g.base, 0o755)
	fd, err := unix.Open(g.base, openFolderFlags, 0)
	if err != nil {
		return
	}
	_ = unix.FcntlFlock(uintptr(fd), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK})
	g.unlockBase()
	g.lock = fd
}

func (g *cgroups) unlockBase() {
	if g.lock != 0 {
		unix.Close(g.lock)
		g.lock = 0
	}
}

// isLocked reports whether a keeper holds the lock of createAndLockBase on a folder. It takes no lock
// itself, so it cannot keep the owner from locking.
func isLocked(folder string) bool {
	fd, err := unix.Open(folder, openFolderFlags, 0)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	return unix.FcntlFlock(uintptr(fd), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}

// removeStaleCgroups removes the empty cgroups of keepers that have exited and whose data dirs were not
// used again. It checks the pid as well as the lock, because older keepers hold no lock.
func removeStaleCgroups(parent string) {
	all, _ := filepath.Glob(filepath.Join(parent, "selfware-*-*-*"))
	for _, base := range all {
		var pid int
		var start uint64
		if n, _ := fmt.Sscanf(filepath.Base(base), "selfware-%d-%d-", &pid, &start); n < 2 || isLocked(base) {
			continue
		}
		if stat, err := leftover.ReadStat(pid); err != nil || stat.Start != start {
			_ = leftover.RemoveCgroup(base)
		}
	}
}

func cgroupMount() string {
	f, err := os.Open("/proc/self/mounts")
	if err != nil {
		return ""
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if w := strings.Fields(lines.Text()); len(w) > 3 && w[2] == "cgroup2" {
			return w[1]
		}
	}
	return ""
}

// takeFor returns the cgroup for a new process, and a descriptor of the folder into which it must be forked.
func (g *cgroups) takeFor(s *wire.Spec) (group string, dir int, err error) {
	if s.Cgroup != "" {
		return g.createForContainer(s)
	}
	group, dir = g.takeSpare()
	return group, dir, nil
}

// createBelowBase creates a cgroup below the keeper's folder. It creates that folder again if it is missing: an
// older keeper in another pid namespace ignores the lock, and removes every empty cgroup.
func (g *cgroups) createBelowBase(path string) error {
	if err := unix.Mkdir(path, 0o755); err != unix.ENOENT {
		return err
	}
	g.createAndLockBase()
	return unix.Mkdir(path, 0o755)
}

// takeSpare returns an empty cgroup and a descriptor of its folder. It returns "" and -1 if there is no
// cgroup.
func (g *cgroups) takeSpare() (path string, fd int) {
	if g.spare != "" && unix.Access(g.spare, unix.F_OK) == unix.ENOENT { // an older keeper has removed it
		unix.Close(g.dir)
		g.spare = ""
	}
	g.prepareSpare()
	if g.spare == "" {
		return "", -1
	}
	path, g.spare = g.spare, ""
	return path, g.dir
}

// prepareSpare creates the next cgroup in advance, so that no start has to wait for it.
func (g *cgroups) prepareSpare() {
	if g.base == "" || g.spare != "" {
		return
	}
	path := filepath.Join(g.base, strconv.Itoa(g.made))
	g.made++
	if g.createBelowBase(path) != nil {
		return
	}
	var err error
	if g.dir, err = unix.Open(path, openFolderFlags, 0); err != nil {
		g.markUnused(path)
		return
	}
	g.spare = path
}

// markUnused queues the cgroup of a child that has exited for removal.
func (g *cgroups) markUnused(path string) {
	if path != "" {
		g.unused = append(g.unused, path)
	}
}

// removeSomeUnused removes up to eight unused cgroups, oldest first. A cgroup that still has processes
// is queued again.
func (g *cgroups) removeSomeUnused() {
	for range min(len(g.unused), 8) {
		path := g.unused[0]
		g.unused = g.unused[1:]
		if err := leftover.RemoveCgroup(path); err == unix.EBUSY {
			g.unused = append(g.unused, path)
		}
	}
}

// findUnused queues for removal the cgroups that are not in busy. It is called after an upgrade.
func (g *cgroups) findUnused(busy map[string]bool) {
	if g.base == "" {
		return // the pattern would match in the working directory
	}
	each, _ := filepath.Glob(filepath.Join(g.base, "[0-9]*"))
	for _, path := range each {
		if !busy[path] {
			g.markUnused(path)
		}
	}
}

// close restores the node's cgroup to the state in which the keeper found it.
func (g *cgroups) close() {
	if g.base != "" {
		g.unlockBase()
		_ = leftover.RemoveCgroup(g.base) // the next keeper removes what is not empty
		restoreHome(filepath.Dir(g.base))
	}
}

// readKernelFile reads the beginning of a file in /proc or /sys into buf. Such a read never waits for a
// disk.
func readKernelFile(path string, buf []byte) string {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer unix.Close(fd)
	n, _ := unix.Read(fd, buf)
	return string(buf[:max(n, 0)])
}

// isCgroupEmpty reports whether the cgroup exists, and it and the cgroups below it contain at most
// zombies.
func isCgroupEmpty(cgroup string) bool {
	var buf [64]byte
	return cgroup != "" && strings.Contains(readKernelFile(cgroup+"/cgroup.events", buf[:]), "populated 0")
}

// killCgroup kills all processes in a cgroup. The kernel does that without waiting for a disk.
func killCgroup(path string) {
	if path != "" {
		_ = writeCgroupFile(path, "cgroup.kill", "1")
	}
}

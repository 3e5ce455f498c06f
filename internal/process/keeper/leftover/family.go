package leftover

import (
	"bytes"
	"hash/fnv"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// maxAncestorDepth limits the walk from a process to its ancestors.
const maxAncestorDepth = 1024

// Family is all processes of one run of a child. If there is a cgroup, they are the processes in it.
// Otherwise they descend from PID, or from an orphan that is in PID's process group or has the Mark. The
// keeper is a subreaper (prctl(2)), so every orphan is its child.
type Family struct {
	Keeper int    // the pid of the keeper
	First  int    // the process that the keeper forked
	PID    int    // the process that the keeper waits for: First, or an orphan once First has exited
	Cgroup string // a folder; "" = none
	Mark   uint64 // from MarkOf; 0 = none
}

// MarkOf returns the number that marks the processes of a key: their soft limit of file locks. It is
// below the hard limit, which identifies the keeper (mark.go).
func MarkOf(marker, key string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(marker + key))
	return h.Sum64()>>8 | 1<<55
}

// MarkForks gives a mark to the processes that this process forks, until undo is called.
func MarkForks(mark uint64) (undo func()) {
	var was unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_LOCKS, &was) != nil {
		return func() {}
	}
	_ = unix.Setrlimit(unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: mark, Max: was.Max}) // on failure, the process group must suffice
	return func() { _ = unix.Setrlimit(unix.RLIMIT_LOCKS, &was) }
}

// Group returns the process group of PID. A process in the keeper's session can join any group of that
// session, so for such a process only its own group and the group of First are accepted.
func (f Family) Group() int {
	group, err := unix.Getpgid(f.PID)
	if err != nil || group <= 1 {
		return f.PID
	}
	if group == f.PID || group == f.First {
		return group
	}
	ours, _ := unix.Getsid(f.Keeper)
	if session, err := unix.Getsid(f.PID); err != nil || session == ours {
		return f.PID
	}
	return group
}

// Root returns the direct child of the keeper that is pid or its ancestor. It returns 0 if there is
// none.
func (f Family) Root(pid int) int {
	at := pid
	for range maxAncestorDepth {
		switch stat, err := ReadStat(at); {
		case err != nil && at != pid: // an ancestor has just ended
			at = pid
		case err != nil || stat.Parent == 0:
			return 0
		case stat.Parent == f.Keeper:
			return at
		default:
			at = stat.Parent
		}
	}
	return 0
}

// Has reports whether a process belongs to f. It may be a zombie.
func (f Family) Has(pid int) bool {
	if f.isInGroup(pid) {
		return true
	}
	if f.Cgroup != "" {
		own, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/cgroup")
		name := filepath.Join(filepath.Base(filepath.Dir(f.Cgroup)), filepath.Base(f.Cgroup))
		if bytes.Contains(own, []byte(name+"\n")) || bytes.Contains(own, []byte(name+"/")) {
			return true
		}
		f.Mark = 0
	}
	root := f.Root(pid)
	return root != 0 && (f.isFamilyRoot(root) || f.isFamilyRoot(pid)) // the root may have ended by now
}

func (f Family) isInGroup(pid int) bool {
	group, err := unix.Getpgid(pid)
	return pid > 0 && err == nil && group == f.Group()
}

func (f Family) isFamilyRoot(pid int) bool {
	if pid == f.PID || f.isInGroup(pid) {
		return true
	}
	soft, _ := fileLockLimits(pid)
	return f.Mark != 0 && soft == f.Mark
}

// Members lists the processes of f, which may include zombies. It calls orphans only if there is no
// cgroup. orphans returns the keeper's direct children, and may omit those that are known to belong to
// other families.
func (f Family) Members(orphans func() []int) (all []int) {
	if f.Cgroup != "" {
		return pidsInCgroup(f.Cgroup)
	}
	all = []int{f.PID}
	for _, pid := range orphans() {
		if pid != f.PID && f.isFamilyRoot(pid) {
			all = append(all, pid)
		}
	}
	for i := 0; i < len(all); i++ {
		all = append(all, childrenOfThreads(all[i])...)
	}
	return all
}

// Signal signals a process if it belongs to f. It never signals another process that has reused the pid.
func (f Family) Signal(pid int, sig unix.Signal) bool {
	stat, err := ReadStat(pid)
	return err == nil && f.Has(pid) && Signal(pid, stat.Start, sig) == nil
}

// RemoveCgroup removes a cgroup and the cgroups below it, except those that have processes.
func RemoveCgroup(path string) error {
	if err := unix.Rmdir(path); err != unix.EBUSY {
		return err
	}
	below, _ := os.ReadDir(path)
	for _, entry := range below {
		if entry.IsDir() {
			_ = RemoveCgroup(filepath.Join(path, entry.Name()))
		}
	}
	return unix.Rmdir(path)
}

// pidsInCgroup lists the processes in a cgroup and in the cgroups below it.
func pidsInCgroup(cgroup string) (all []int) {
	var info unix.Stat_t
	if unix.Stat(cgroup, &info) != nil || info.Nlink <= 2 { // there is no cgroup below it
		all, _ = readPIDs(cgroup + "/cgroup.procs")
		return all
	}
	_ = filepath.WalkDir(cgroup, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			some, _ := readPIDs(path + "/cgroup.procs")
			all = append(all, some...)
		}
		return nil
	})
	return all
}

// Children lists the children of a process's main thread, which also inherits the orphans.
func Children(of int) []int {
	id := strconv.Itoa(of)
	pids, err := readPIDs("/proc/" + id + "/task/" + id + "/children")
	if err == nil || unix.Kill(of, 0) == unix.ESRCH {
		return pids
	}
	pids, _ = AllPIDs() // a kernel without CONFIG_PROC_CHILDREN
	return slices.DeleteFunc(pids, func(pid int) bool {
		stat, err := ReadStat(pid)
		return err != nil || stat.Parent != of
	})
}

func childrenOfThreads(pid int) []int {
	all, id := Children(pid), strconv.Itoa(pid)
	threads, _ := os.ReadDir("/proc/" + id + "/task")
	for _, thread := range threads {
		if thread.Name() != id {
			some, _ := readPIDs("/proc/" + id + "/task/" + thread.Name() + "/children")
			all = append(all, some...)
		}
	}
	return all
}

// readPIDs reads a list of pids. It runs whenever a child exits, so it uses plain system calls.
func readPIDs(path string) (pids []int, err error) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer unix.Close(fd)
	var text []byte
	var buf [4096]byte
	for n := 1; n > 0; {
		n, err = unix.Read(fd, buf[:])
		text = append(text, buf[:max(n, 0)]...)
	}
	for word := range strings.FieldsSeq(string(text)) {
		if pid, _ := strconv.Atoi(word); pid > 0 {
			pids = append(pids, pid)
		}
	}
	return pids, err
}

// Runs reports whether the process with this pid and start time exists and is not a zombie.
func Runs(pid int, start uint64) bool {
	stat, err := ReadStat(pid)
	if err != nil || stat.Start != start {
		return false
	}
	if stat.State != 'Z' {
		return true
	}
	threads, _ := os.ReadDir("/proc/" + strconv.Itoa(pid) + "/task") // State describes only the first thread
	return len(threads) > 1
}

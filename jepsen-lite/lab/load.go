package lab

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// highestPriority is the lowest nice value.
const highestPriority = -20

// raisedPriority is shared by all runs in this process.
var raisedPriority struct {
	sync.Mutex
	users        int // calls of RaisePriority that are not restored yet
	originalNice int
}

// RaisePriority gives all threads of the tester the highest priority, until every caller has called restore. The
// tester forwards the nodes' packets, so a load that starved it would be a network fault. Nodes do not inherit the
// priority.
func RaisePriority() (restore func(), err error) {
	raisedPriority.Lock()
	defer raisedPriority.Unlock()
	if raisedPriority.users == 0 {
		raisedPriority.originalNice = niceOfThread(os.Getpid())
		if err := setNiceOfAllThreads(highestPriority); err != nil {
			_ = setNiceOfAllThreads(raisedPriority.originalNice)
			return nil, newUnableError("the tester cannot raise its priority: %v", err)
		}
	}
	raisedPriority.users++
	return sync.OnceFunc(releaseRaisedPriority), nil
}

func releaseRaisedPriority() {
	raisedPriority.Lock()
	defer raisedPriority.Unlock()
	raisedPriority.users--
	if raisedPriority.users == 0 {
		_ = setNiceOfAllThreads(raisedPriority.originalNice) // a process may always lower its priority
	}
}

// setNiceOfAllThreads makes several passes, because a new thread inherits the value of one that may not be changed yet.
func setNiceOfAllThreads(nice int) error {
	for range 3 {
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			return err
		}
		for _, thread := range threads {
			id, _ := strconv.Atoi(thread.Name()) // all names are numbers
			if err := unix.Setpriority(unix.PRIO_PROCESS, id, nice); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
		}
	}
	return nil
}

// niceOfThread returns the nice value of a thread, or 0 if there is no such thread.
func niceOfThread(id int) int {
	priority, err := unix.Getpriority(unix.PRIO_PROCESS, id)
	if err != nil {
		return 0
	}
	return 20 - priority // the system call returns 1 to 40
}

// dropRaisedPriority undoes RaisePriority for the calling thread, and so for the processes that it starts.
func dropRaisedPriority() error {
	id := unix.Gettid()
	if niceOfThread(id) >= 0 {
		return nil
	}
	return unix.Setpriority(unix.PRIO_PROCESS, id, 0)
}

const (
	// realDiskParent holds the data dirs of a lab with Config.RealDisk.
	realDiskParent = "/var/tmp"
	// realDiskLinks is the pattern of the links in the folder of a lab that point to those data dirs. With them, the
	// next lab can clean up after a tester that was killed.
	realDiskLinks = "*.real"
)

// checkRealDisk returns an *Unable if the files in dir are kept in memory.
func checkRealDisk(dir string) error {
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		return newUnableError("cannot use %s: %v", dir, err)
	}
	if fs.Type == unix.TMPFS_MAGIC || uint32(fs.Type) == unix.RAMFS_MAGIC {
		return newUnableError("%s is in memory, and a disk flood needs a real disk", dir)
	}
	return nil
}

// mountRealDisk mounts a new folder of the machine's disk as the disk of a node.
func (d *disk) mountRealDisk() error {
	if err := checkRealDisk(realDiskParent); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(realDiskParent, labDirPrefix)
	if err != nil {
		return fmt.Errorf("cannot make a disk: %w", err)
	}
	if err := os.Symlink(dir, d.dir+".real"); err != nil {
		return errors.Join(fmt.Errorf("cannot make a disk: %w", err), os.Remove(dir))
	}
	if err := unix.Mount(dir, d.dir, "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("cannot make a disk: %w", err)
	}
	return nil
}

// removeRealDisks removes the folders that mountRealDisk has made for the lab in dir.
func removeRealDisks(dir string) error {
	links, _ := filepath.Glob(filepath.Join(dir, realDiskLinks)) // the pattern is valid
	var errs []error
	for _, link := range links {
		target, err := os.Readlink(link)
		if err == nil && filepath.Dir(target) == realDiskParent && strings.HasPrefix(filepath.Base(target), labDirPrefix) {
			err = os.RemoveAll(target)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

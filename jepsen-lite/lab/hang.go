package lab

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// With Config.HungDisks, the binary of each node is on the disk image with its data dir, and the node
// runs in two cgroups of its own. The memory cgroup lets the lab reclaim the node's page cache. The
// blkio cgroup lets it throttle the disk to one byte a second, which holds up reads as well as writes.

// cgroupLinks is the pattern of the links in the folder of a lab that point to its cgroups. With them,
// the next lab can clean up after a tester that was killed.
const cgroupLinks = "*.cgroup"

var throttleFiles = []string{"blkio.throttle.read_bps_device", "blkio.throttle.write_bps_device"}

// hangSetup is what a node needs for HangDisk.
type hangSetup struct {
	binary        string // the copy on its disk
	memory, blkio string // the folders of its cgroups
}

// ownCgroup returns the folder of this process's cgroup for a controller of cgroup v1. The cgroups of
// nodes are made below it, so that its limits hold for them too.
func ownCgroup(controller string) (string, error) {
	text, _ := os.ReadFile("/proc/self/cgroup") // without it, no controller is found
	for line := range strings.Lines(string(text)) {
		_, path, found := strings.Cut(strings.TrimSpace(line), ":"+controller+":")
		dir := filepath.Join("/sys/fs/cgroup", controller, path)
		if found && unix.Access(dir, unix.W_OK) == nil {
			return dir, nil
		}
	}
	return "", newUnableError("hanging disks need root and a writable %s controller of cgroup v1 in /sys/fs/cgroup", controller)
}

// HungDisks returns an *Unable that says why disks cannot hang on this machine, or nil if they can.
func HungDisks() error {
	if _, err := ownCgroup("memory"); err != nil {
		return err
	}
	blkio, err := ownCgroup("blkio")
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(blkio, throttleFiles[0])); err != nil {
		return newUnableError("hanging disks need a kernel with CONFIG_BLK_DEV_THROTTLING")
	}
	if unix.Access("/dev/loop-control", unix.W_OK) != nil {
		return newUnableError("hanging disks need loop devices")
	}
	return nil
}

// makeCgroup makes a cgroup for a node, which is removed with the lab.
func (b *labDir) makeCgroup(controller, node string) (string, error) {
	parent, err := ownCgroup(controller)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(parent, filepath.Base(b.path)+"-"+node)
	if err := os.Symlink(dir, filepath.Join(b.path, node+"."+controller+".cgroup")); err != nil {
		return "", fmt.Errorf("cannot record a cgroup: %w", err)
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", newUnableError("cannot make a cgroup: %v", err)
	}
	return dir, nil
}

// prepareHang makes the cgroups of a node, and copies the binary to its disk.
func (n *procNode) prepareHang() (err error) {
	h := &hangSetup{binary: filepath.Join(n.disk.mountPoint(), "selfware-node")}
	if h.memory, err = n.lab.dir.makeCgroup("memory", n.name); err != nil {
		return err
	}
	if h.blkio, err = n.lab.dir.makeCgroup("blkio", n.name); err != nil {
		return err
	}
	if err := copyBinaryIfMissing(n.lab.cfg.Binary, h.binary); err != nil {
		return err
	}
	n.hang = h
	return evictFromPageCache(h.binary)
}

// evictFromPageCache drops a file from the page cache, so that its pages count for the cgroup that reads
// them next.
func evictFromPageCache(path string) error {
	f, err := os.Open(path)
	if err == nil {
		err = errors.Join(f.Sync(), unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
	}
	if err != nil {
		return fmt.Errorf("cannot drop the binary from the page cache: %w", err)
	}
	return nil
}

// launcherArgs returns the beginning of a command line that enters the cgroups and executes the binary.
func (h *hangSetup) launcherArgs() []string {
	const script = `echo $$ >"$1/cgroup.procs" && echo $$ >"$2/cgroup.procs" && shift 2 && exec "$@"`
	return []string{"/bin/sh", "-c", script, "sh", h.memory, h.blkio, h.binary}
}

// memoryUsage returns the bytes that count for the memory cgroup.
func (h *hangSetup) memoryUsage() uint64 {
	text, _ := os.ReadFile(filepath.Join(h.memory, "memory.usage_in_bytes"))
	n, _ := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64) // 0 shows as a lack of evidence
	return n
}

// HangDisk reclaims as much of a node's page cache as the kernel can, as when memory is short. Then it
// makes the disk with the node's binary and data dir hang, until ResumeDisk. It returns how many bytes
// were reclaimed, and needs CanDiskHang.
func HangDisk(node Node) (reclaimed uint64, err error) {
	n, ok := node.(*procNode)
	if !ok || n.hang == nil {
		return 0, newUnableError("the disk of %s cannot hang: Config.HungDisks", node.Name())
	}
	var info unix.Stat_t
	if err := unix.Stat(n.disk.mountPoint(), &info); err != nil {
		return 0, fmt.Errorf("cannot find the disk of %s: %w", n.name, err)
	}
	before := n.hang.memoryUsage()
	if err := os.WriteFile(filepath.Join(n.hang.memory, "memory.force_empty"), []byte("0"), 0); err != nil {
		return 0, fmt.Errorf("cannot reclaim the page cache of %s: %w", n.name, err)
	}
	reclaimed = before - min(before, n.hang.memoryUsage())
	rule := fmt.Appendf(nil, "%d:%d 1", unix.Major(info.Dev), unix.Minor(info.Dev))
	for _, file := range throttleFiles {
		if err := os.WriteFile(filepath.Join(n.hang.blkio, file), rule, 0); err != nil {
			return 0, fmt.Errorf("cannot make the disk of %s hang: %w", n.name, err)
		}
	}
	return reclaimed, nil
}

// ResumeDisk ends the effect of HangDisk, if there is one.
func ResumeDisk(node Node) error {
	n, ok := node.(*procNode)
	if !ok || n.hang == nil {
		return nil
	}
	return unthrottleCgroup(n.hang.blkio)
}

// unthrottleCgroup removes all limits of a blkio cgroup. It does nothing to other cgroups.
func unthrottleCgroup(cgroup string) error {
	for _, file := range throttleFiles {
		path := filepath.Join(cgroup, file)
		rules, _ := os.ReadFile(path) // another controller has no such file
		for rule := range strings.Lines(string(rules)) {
			device, _, _ := strings.Cut(rule, " ")
			if err := os.WriteFile(path, []byte(device+" 0"), 0); err != nil {
				return fmt.Errorf("cannot resume a disk: %w", err)
			}
		}
	}
	return nil
}

// removeCgroups removes the cgroups of the lab in dir, whose nodes were killed.
func removeCgroups(dir string) error {
	links, _ := filepath.Glob(filepath.Join(dir, cgroupLinks))
	var cgroups []string
	var errs []error
	for _, link := range links {
		cgroup, _ := os.Readlink(link)
		ours := strings.HasPrefix(cgroup, "/sys/fs/cgroup/") && cgroup == filepath.Clean(cgroup) &&
			strings.HasPrefix(filepath.Base(cgroup), filepath.Base(dir)+"-")
		if ours {
			cgroups = append(cgroups, cgroup)
			errs = append(errs, unthrottleCgroup(cgroup)) // processes cannot end while they wait for the disk
		}
	}
	deadline := time.Now().Add(diskReleaseTimeout)
	for _, cgroup := range cgroups {
		err := unix.Rmdir(cgroup)
		for errors.Is(err, unix.EBUSY) && time.Now().Before(deadline) {
			time.Sleep(5 * time.Millisecond)
			err = unix.Rmdir(cgroup)
		}
		if err != nil && !errors.Is(err, unix.ENOENT) {
			errs = append(errs, fmt.Errorf("cannot remove the cgroup %s: %w", cgroup, err))
		}
	}
	return errors.Join(errs...)
}

package keeper

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
)

// cgroups are folders in a cgroup v2 tree, one for each child. So the processes of a child end with
// it even if they have left its process group. No cgroup is used twice: Linux kills a process that
// is forked into a cgroup that was killed before. Only the main thread uses this.
type cgroups struct {
	base  string // "" = there is no cgroup v2 tree that can be used
	made  int
	spare string   // for the next child
	dir   int      // a descriptor of spare
	used  []string // their children have ended; to be removed
}

// openCgroups makes a folder below the keeper's own cgroup, with a name that tells the keeper.
// Where that is impossible, process groups have to do.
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
		base := filepath.Join(homeOf(filepath.Join(mount, path)), name)
		removeForgotten(filepath.Dir(base))
		if !ok || os.Mkdir(base, 0o755) != nil {
			continue
		}
		if unix.Access(filepath.Join(base, "cgroup.kill"), unix.W_OK) == nil {
			return &cgroups{base: base}
		}
		os.Remove(base) // Linux before 5.14
	}
	return &cgroups{}
}

// removeForgotten removes empty folders of keepers that have ended, whose data dirs were not used
// again.
func removeForgotten(parent string) {
	all, _ := filepath.Glob(filepath.Join(parent, "selfware-*-*-*"))
	for _, base := range all {
		var pid int
		var start uint64
		if n, _ := fmt.Sscanf(filepath.Base(base), "selfware-%d-%d-", &pid, &start); n < 2 {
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

// take returns an empty cgroup, and a descriptor of its folder, or -1 if there is none.
func (g *cgroups) take() (path string, fd int) {
	g.prepare()
	if g.spare == "" {
		return "", -1
	}
	path, g.spare = g.spare, ""
	return path, g.dir
}

// prepare makes the next folder in advance, so that no start waits for it.
func (g *cgroups) prepare() {
	if g.base == "" || g.spare != "" {
		return
	}
	path := filepath.Join(g.base, strconv.Itoa(g.made))
	g.made++
	if unix.Mkdir(path, 0o755) != nil {
		return
	}
	var err error
	if g.dir, err = unix.Open(path, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0); err != nil {
		g.give(path)
		return
	}
	g.spare = path
}

// give takes back the cgroup of a child that has ended.
func (g *cgroups) give(path string) {
	if path != "" {
		g.used = append(g.used, path)
	}
}

// tidy removes some of the used folders, the oldest first, if they have no processes any more.
func (g *cgroups) tidy() {
	for range min(len(g.used), 8) {
		path := g.used[0]
		g.used = g.used[1:]
		if err := leftover.RemoveCgroup(path); err == unix.EBUSY {
			g.used = append(g.used, path)
		}
	}
}

// recall finds the folders that no child uses, after an upgrade.
func (g *cgroups) recall(busy map[string]bool) {
	if g.base == "" {
		return // the pattern would match in the working directory
	}
	each, _ := filepath.Glob(filepath.Join(g.base, "[0-9]*"))
	for _, path := range each {
		if !busy[path] {
			g.give(path)
		}
	}
}

// close leaves the cgroup of the node as the keeper has found it.
func (g *cgroups) close() {
	if g.base != "" {
		_ = leftover.RemoveCgroup(g.base) // the next keeper removes what is not empty
		restoreHome(filepath.Dir(g.base))
	}
}

// readSome reads the beginning of a file of the kernel, which waits for no disk.
func readSome(path string, buf []byte) string {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer unix.Close(fd)
	n, _ := unix.Read(fd, buf)
	return string(buf[:max(n, 0)])
}

// isEmpty tells whether there is a cgroup, and only zombies are in it and below it.
func isEmpty(cgroup string) bool {
	var buf [64]byte
	return cgroup != "" && strings.Contains(readSome(cgroup+"/cgroup.events", buf[:]), "populated 0")
}

// killCgroup kills all processes in a cgroup. The kernel does that without waiting for a disk.
func killCgroup(path string) {
	if path != "" {
		_ = writeSetting(path, "cgroup.kill", "1")
	}
}

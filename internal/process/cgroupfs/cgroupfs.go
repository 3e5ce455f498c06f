package cgroupfs

import (
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// LegacyHierarchies returns the mount points of cgroup v1.
var LegacyHierarchies = sync.OnceValue(func() (mounts []string) {
	text, _ := os.ReadFile("/proc/self/mounts")
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 2 && words[2] == "cgroup" {
			mounts = append(mounts, words[1])
		}
	}
	return mounts
})

// PathInHierarchy removes the mount point from the folder of a cgroup v2. The folder need not exist. The result is "" if
// the folder is not below such a mount point.
func PathInHierarchy(folder string) string {
	folder = filepath.Clean(folder)
	mount := folder
	for parent := filepath.Dir(folder); parent != filepath.Dir(parent); parent = filepath.Dir(parent) {
		var fs unix.Statfs_t
		if unix.Statfs(parent, &fs) == nil && fs.Type == unix.CGROUP2_SUPER_MAGIC {
			mount = parent
		}
	}
	return strings.TrimPrefix(folder, mount)
}

// LegacyCopies returns where the v1 hierarchies would have copies of the folder of a cgroup v2.
func LegacyCopies(folder string) (copies []string) {
	path := PathInHierarchy(folder)
	if path == "" {
		return nil
	}
	for _, mount := range LegacyHierarchies() {
		copies = append(copies, mount+path)
	}
	return copies
}

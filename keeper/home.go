package keeper

import (
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// Home returns the cgroup in which the node of this process was started, or "" without cgroup v2.
// delegated reports whether the keeper may set limits for children there.
func Home() (cgroup string, delegated bool) {
	own, _ := os.ReadFile("/proc/self/cgroup")
	_, path, found := strings.Cut("\n"+string(own), "\n0::")
	mount := cgroupMount()
	if !found || mount == "" {
		return "", false
	}
	cgroup = homeCgroupOf(filepath.Join(mount, strings.TrimSpace(path)))
	return cgroup, unix.Access(cgroup, unix.W_OK) == nil && !belongsToSystemd(cgroup)
}

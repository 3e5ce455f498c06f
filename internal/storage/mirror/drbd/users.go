package drbd

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/selfware/selfware/internal/base/textutil"
)

// maxNamedUsers limits the processes that a message names.
const maxNamedUsers = 3

// DescribeUsers names the processes that keep the device from being released, or returns "". dir is where it may be mounted.
func (d Device) DescribeUsers(dir string) string {
	pids, names := slices.Collect(d.listUsers), []string{}
	if len(pids) == 0 && !d.IsMountedAt(dir) {
		pids = d.listOtherMounters()
	}
	for _, pid := range pids[:min(len(pids), maxNamedUsers)] {
		program, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)) // it may have exited
		names = append(names, fmt.Sprintf("process %d (%q)", pid, bytes.TrimSpace(program)))
	}
	if len(pids) > maxNamedUsers {
		names = append(names, fmt.Sprint(len(pids)-maxNamedUsers, " more"))
	}
	return textutil.AndList(names)
}

// listOtherMounters returns the processes that have the device mounted in a mount namespace other than the node's.
func (d Device) listOtherMounters() (pids []int) {
	own, _ := os.Readlink("/proc/self/ns/mnt")
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		if namespace, _ := os.Readlink(dir + "/ns/mnt"); namespace == own {
			continue
		}
		mounts, _ := os.ReadFile(dir + "/mountinfo")
		if pid, err := strconv.Atoi(filepath.Base(dir)); err == nil && bytes.Contains(mounts, fmt.Appendf(nil, " %d:%d ", deviceMajor, d.Minor)) {
			pids = append(pids, pid)
		}
	}
	return pids
}

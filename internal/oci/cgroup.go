package oci

import (
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// The keeper creates and removes the cgroup v2 folders of a container. On a machine that also has cgroup v1, runc
// repeats their path in each v1 hierarchy. This file creates and removes those copies.

// legacyHierarchies returns the mount points of cgroup v1.
var legacyHierarchies = sync.OnceValue(func() (mounts []string) {
	text, _ := os.ReadFile("/proc/self/mounts")
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 2 && words[2] == "cgroup" {
			mounts = append(mounts, words[1])
		}
	}
	return mounts
})

// pathInHierarchy removes the mount point from the folder of a cgroup v2.
func pathInHierarchy(folder string) string {
	mount := folder
	for parent := filepath.Dir(mount); parent != mount && isCgroup2(parent); parent = filepath.Dir(mount) {
		mount = parent
	}
	return strings.TrimPrefix(folder, mount)
}

func isCgroup2(folder string) bool {
	var fs unix.Statfs_t
	return unix.Statfs(folder, &fs) == nil && fs.Type == unix.CGROUP2_SUPER_MAGIC
}

// Cgroup returns the cgroup of the bundle's processes, relative to the keeper's folder of cgroups.
func (b *Bundle) Cgroup() string {
	if b.Inside == "" {
		return b.ID
	}
	return filepath.Join(b.Inside, wire.ProgramCgroup, b.ID)
}

// legacyCgroups returns the copies of a cgroup, which is relative to the keeper's folder of cgroups.
func (p Place) legacyCgroups(cgroup string) (folders []string) {
	for _, mount := range legacyHierarchies() {
		folders = append(folders, filepath.Join(mount, pathInHierarchy(p.Cgroups), cgroup))
	}
	return folders
}

// createLegacyCgroups creates the cgroups that `runc exec --cgroup` expects. Errors are left for runc to report: it
// does not use every hierarchy.
func (b *Bundle) createLegacyCgroups() {
	for _, folder := range b.place.legacyCgroups(b.Cgroup()) {
		parent := filepath.Dir(folder)
		if _, err := os.Stat(parent + "/cpuset.cpus"); err == nil { // a new cpuset would have no processors
			_ = os.WriteFile(parent+"/cgroup.clone_children", []byte("1"), 0)
		}
		_ = os.Mkdir(folder, 0o755)
	}
}

func (p Place) removeLegacyCgroups(cgroup string) {
	for _, folder := range p.legacyCgroups(cgroup) {
		_ = leftover.RemoveCgroup(folder)
	}
}

package oci

import (
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// The keeper creates and removes the cgroup v2 folders of a container. On a machine that also has cgroup v1, runc
// repeats their path in each v1 hierarchy. This file creates and removes those copies. Package leftover removes the
// copies of the keeper's own folder.

// Cgroup returns the cgroup of the bundle's processes, relative to the keeper's folder of cgroups.
func (b *Bundle) Cgroup() string {
	if b.Inside == "" {
		return b.ID
	}
	return filepath.Join(b.Inside, wire.ProgramCgroup, b.ID)
}

func (b *Bundle) legacyCgroups() []string {
	return cgroupfs.LegacyCopies(filepath.Join(b.place.Cgroups, b.Cgroup()))
}

// createLegacyCgroups creates the cgroups that `runc exec --cgroup` expects. Errors are left for runc to report: it
// does not use every hierarchy.
func (b *Bundle) createLegacyCgroups() {
	for _, folder := range b.legacyCgroups() {
		parent := filepath.Dir(folder)
		if _, err := os.Stat(parent + "/cpuset.cpus"); err == nil { // a new cpuset would have no processors
			_ = os.WriteFile(parent+"/cgroup.clone_children", []byte("1"), 0)
		}
		_ = os.Mkdir(folder, 0o755)
	}
}

func (b *Bundle) removeLegacyCgroups() {
	for _, folder := range b.legacyCgroups() {
		_ = leftover.RemoveCgroup(folder)
	}
}

package keeper

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// This file enables controllers for the cgroups of the children. A cgroup that contains processes cannot
// enable controllers for the cgroups below it, so its processes are first moved to a leaf:
//
//	selfware-node.service/     home: where the node was started
//	    node/                  keeper, agent, watcher
//	    selfware-PID-…/        cgroups.base
//	        17/                a child
//
// Several nodes may share a home, as the nodes of `selfware-node dev` do.

const (
	leafName = "node"
	// leafMark is an extended attribute that distinguishes the leaf from another program's cgroup of the
	// same name.
	leafMark = "user.selfware.leaf"
	// maxMoveRounds limits how often moveProcesses repeats to catch processes that were forked
	// meanwhile.
	maxMoveRounds = 8
)

// homeCgroupOf returns the home of a keeper that was started in the given cgroup: its parent if it is a
// leaf, and otherwise the cgroup itself.
func homeCgroupOf(cgroup string) string {
	if hasXattr(cgroup, leafMark) {
		return filepath.Dir(cgroup)
	}
	return cgroup
}

func hasXattr(cgroup, name string) bool {
	_, err := unix.Getxattr(cgroup, name, nil)
	return err == nil
}

// isDelegated reports whether systemd has marked the cgroup as delegated.
func isDelegated(cgroup string) bool {
	return hasXattr(cgroup, "user.delegate") || hasXattr(cgroup, "trusted.delegate")
}

// belongsToSystemd reports whether the cgroup is an undelegated systemd unit, which the keeper could
// change only because it runs as root.
func belongsToSystemd(cgroup string) bool {
	unit := strings.HasSuffix(cgroup, ".service") || strings.HasSuffix(cgroup, ".scope")
	return unit && os.Geteuid() == 0 && !isDelegated(cgroup) && unix.Access("/run/systemd/system", unix.F_OK) == nil
}

func hasSubtreeController(cgroup, controller string) bool {
	return slices.Contains(readFields(cgroup+"/cgroup.subtree_control"), controller)
}

// enableController enables a controller for each child. The CPU controller changes how they are
// scheduled, so no controller is enabled before it is needed.
func (g *cgroups) enableController(controller string) error {
	if hasSubtreeController(g.base, controller) {
		return nil
	}
	if err := enableControllerInHome(filepath.Dir(g.base), controller); err != nil {
		return err
	}
	return writeCgroupFile(g.base, "cgroup.subtree_control", "+"+controller)
}

// enableControllerInHome enables a controller for the node's leaf, and for all children together.
func enableControllerInHome(home, controller string) error {
	switch {
	case belongsToSystemd(home):
		return errors.New("the node's cgroup is not delegated to it: run it from a unit with Delegate=yes")
	case !slices.Contains(readFields(home+"/cgroup.controllers"), controller):
		return errors.New("the node's cgroup lacks the controller: it needs cgroup v2 without v1, Delegate=yes, and on a Raspberry Pi cgroup_enable=memory")
	}
	if err := moveProcessesToLeaf(home); err != nil {
		return err
	}
	return writeCgroupFile(home, "cgroup.subtree_control", "+"+controller)
}

// moveProcessesToLeaf moves the processes of home to its leaf. The root cgroup, which has no
// cgroup.type, is the only cgroup that may keep its processes.
func moveProcessesToLeaf(home string) error {
	if len(readFields(home+"/cgroup.type")) == 0 {
		return nil
	}
	leaf := filepath.Join(home, leafName)
	if err := unix.Mkdir(leaf, 0o755); err == nil {
		_ = unix.Setxattr(leaf, leafMark, []byte("1"), 0) // without the mark the leaf still works, but is never removed
	} else if err != unix.EEXIST {
		return fmt.Errorf("cannot create a cgroup for the node: %w", err)
	}
	return moveProcesses(home, leaf)
}

// restoreHome undoes enableController once no other node uses home. That matters because no process can
// be started in a cgroup that has controllers enabled for the cgroups below it.
func restoreHome(home string) {
	leaf := filepath.Join(home, leafName)
	entries, _ := os.ReadDir(home)
	other := func(e os.DirEntry) bool { return e.IsDir() && e.Name() != leafName && e.Name() != ".control" } // .control belongs to systemd
	if !hasXattr(leaf, leafMark) || slices.ContainsFunc(entries, other) {
		return
	}
	for _, controller := range readFields(home + "/cgroup.subtree_control") {
		if writeCgroupFile(home, "cgroup.subtree_control", "-"+controller) != nil {
			return
		}
	}
	if moveProcesses(leaf, home) == nil {
		unix.Rmdir(leaf)
	}
}

func moveProcesses(from, to string) error {
	for range maxMoveRounds {
		pids := readFields(from + "/cgroup.procs")
		if len(pids) == 0 {
			return nil
		}
		for _, pid := range pids {
			if err := writeCgroupFile(to, "cgroup.procs", pid); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
		}
	}
	return errors.New("other processes do not leave the node's cgroup: give it one of its own")
}

// readFields returns the space-separated fields of a kernel file, or nothing if the file cannot be read.
func readFields(path string) []string {
	text, _ := os.ReadFile(path)
	return strings.Fields(string(text))
}

// writeCgroupFile writes value to a file of a cgroup.
func writeCgroupFile(cgroup, file, value string) error {
	fd, err := unix.Open(cgroup+"/"+file, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err == nil {
		_, err = unix.Write(fd, []byte(value))
		unix.Close(fd)
	}
	if err != nil {
		return fmt.Errorf("cannot write %s to %s: %w", value, file, err)
	}
	return nil
}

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

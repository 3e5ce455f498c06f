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

// This file hands controllers down to the cgroups of the children. A cgroup that holds processes
// cannot do that, so these first go to a leaf:
//
//	selfware-node.service/     home: where the node was started
//	    node/                  keeper, agent, watcher
//	    selfware-PID-…/        cgroups.base
//	        17/                a child
//
// Several nodes may share a home, as those of dev do.

const (
	leafName = "node"
	// leafMark is an extended attribute that tells the leaf from somebody's cgroup of that name.
	leafMark = "user.selfware.leaf"
	// moveRounds bounds how often a cgroup is emptied of processes that were forked meanwhile.
	moveRounds = 8
)

// homeOf returns the home of a keeper that is started in a cgroup.
func homeOf(cgroup string) string {
	if hasMark(cgroup, leafMark) {
		return filepath.Dir(cgroup)
	}
	return cgroup
}

func hasMark(cgroup, name string) bool {
	_, err := unix.Getxattr(cgroup, name, nil)
	return err == nil
}

// isDelegated tells whether systemd says so.
func isDelegated(cgroup string) bool {
	return hasMark(cgroup, "user.delegate") || hasMark(cgroup, "trusted.delegate")
}

// belongsToSystemd tells whether only the rights of root would let the keeper change a cgroup.
func belongsToSystemd(cgroup string) bool {
	unit := strings.HasSuffix(cgroup, ".service") || strings.HasSuffix(cgroup, ".scope")
	return unit && os.Geteuid() == 0 && !isDelegated(cgroup) && unix.Access("/run/systemd/system", unix.F_OK) == nil
}

// countMemory enables the memory controller, which tells a kill for lack of memory from any other,
// unless that would change something for other programs.
func (g *cgroups) countMemory() {
	home, name := filepath.Dir(g.base), wordsIn("/proc/self/comm")
	foreign := func(pid string) bool { return !slices.Equal(wordsIn("/proc/"+pid+"/comm"), name) }
	if g.base != "" && (isDelegated(home) || handsDown(home, "memory") || !slices.ContainsFunc(wordsIn(home+"/cgroup.procs"), foreign)) {
		_ = g.enable("memory") // a child with a limit will be told why not
	}
}

func handsDown(cgroup, controller string) bool {
	return slices.Contains(wordsIn(cgroup+"/cgroup.subtree_control"), controller)
}

// enable gives all children a controller. That of the CPU changes how they are scheduled, so none is
// enabled before it is needed.
func (g *cgroups) enable(controller string) error {
	home := filepath.Dir(g.base)
	switch {
	case handsDown(g.base, controller):
		return nil
	case belongsToSystemd(home):
		return errors.New("the node's cgroup is not delegated to it: run it from a unit with Delegate=yes")
	case !slices.Contains(wordsIn(home+"/cgroup.controllers"), controller):
		return errors.New("the node's cgroup lacks the controller: it needs cgroup v2 without v1, and Delegate=yes")
	}
	if err := vacate(home); err != nil {
		return err
	}
	if err := writeSetting(home, "cgroup.subtree_control", "+"+controller); err != nil {
		return err
	}
	return writeSetting(g.base, "cgroup.subtree_control", "+"+controller)
}

// vacate moves the processes of home to its leaf. Only the root of all cgroups, which has no type,
// may keep them.
func vacate(home string) error {
	if len(wordsIn(home+"/cgroup.type")) == 0 {
		return nil
	}
	leaf := filepath.Join(home, leafName)
	if err := unix.Mkdir(leaf, 0o755); err == nil {
		_ = unix.Setxattr(leaf, leafMark, []byte("1"), 0) // without it the leaf works too, and stays
	} else if err != unix.EEXIST {
		return fmt.Errorf("cannot create a cgroup for the node: %w", err)
	}
	return moveProcesses(home, leaf)
}

// restoreHome undoes enable, once no other node is there: nothing can be started in a cgroup that hands
// controllers down.
func restoreHome(home string) {
	leaf := filepath.Join(home, leafName)
	entries, _ := os.ReadDir(home)
	other := func(e os.DirEntry) bool { return e.IsDir() && e.Name() != leafName && e.Name() != ".control" } // that is systemd's
	if !hasMark(leaf, leafMark) || slices.ContainsFunc(entries, other) {
		return
	}
	for _, controller := range wordsIn(home + "/cgroup.subtree_control") {
		if writeSetting(home, "cgroup.subtree_control", "-"+controller) != nil {
			return
		}
	}
	if moveProcesses(leaf, home) == nil {
		unix.Rmdir(leaf)
	}
}

func moveProcesses(from, to string) error {
	for range moveRounds {
		pids := wordsIn(from + "/cgroup.procs")
		if len(pids) == 0 {
			return nil
		}
		for _, pid := range pids {
			if err := writeSetting(to, "cgroup.procs", pid); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
		}
	}
	return errors.New("other processes do not leave the node's cgroup: give it one of its own")
}

// wordsIn returns the words in a file of the kernel; none if it cannot be read.
func wordsIn(path string) []string {
	text, _ := os.ReadFile(path)
	return strings.Fields(string(text))
}

// writeSetting writes to a file of a cgroup.
func writeSetting(cgroup, file, value string) error {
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

package sockets

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// This file finds the process that owns a socket. That reads the files of many processes, so use it only
// to explain faults.

// Owner names the process that owns the socket. It returns "another program" if this process cannot find
// out.
func (s Socket) Owner() string {
	all, _ := os.ReadDir("/proc")
	for _, e := range all {
		if pid, err := strconv.Atoi(e.Name()); err == nil && slices.Contains(socketInodes(e.Name()), s.inode) {
			name, _ := os.ReadFile("/proc/" + e.Name() + "/comm")
			return fmt.Sprintf("%+q (pid %d)", strings.TrimSpace(string(name)), pid)
		}
	}
	return "another program"
}

// OfGroup returns the addresses on which a process, its children and the members of its process group
// listen.
func OfGroup(pid int, network string) (addrs []string) {
	var own []string
	all, _ := os.ReadDir("/proc")
	for _, e := range all {
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat")
		f := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:])) // state, parent, group
		if len(f) > 2 && slices.Contains([]string{e.Name(), f[1], f[2]}, strconv.Itoa(pid)) {
			own = append(own, socketInodes(e.Name())...)
		}
	}
	for s := range All(network) {
		if slices.Contains(own, s.inode) {
			addrs = append(addrs, s.Addr.String())
		}
	}
	slices.Sort(addrs)
	return slices.Compact(addrs)
}

// socketInodes returns the inodes of the sockets that a process has open.
func socketInodes(pid string) (all []string) {
	dir := "/proc/" + pid + "/fd/"
	fds, _ := os.ReadDir(dir)
	for _, fd := range fds {
		to, _ := os.Readlink(dir + fd.Name())
		if inode, is := strings.CutPrefix(to, "socket:["); is {
			all = append(all, strings.TrimSuffix(inode, "]"))
		}
	}
	return all
}

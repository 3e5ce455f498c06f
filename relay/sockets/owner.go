package sockets

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// This file tells whose a socket is. That takes a look at many processes, so it is for explaining faults.

// Owner names the process that has the socket, as far as this one may know.
func (s Socket) Owner() string {
	all, _ := os.ReadDir("/proc")
	for _, e := range all {
		if pid, err := strconv.Atoi(e.Name()); err == nil && slices.Contains(inodes(e.Name()), s.inode) {
			name, _ := os.ReadFile("/proc/" + e.Name() + "/comm")
			return fmt.Sprintf("%+q (pid %d)", strings.TrimSpace(string(name)), pid)
		}
	}
	return "another program"
}

// OfGroup returns the addresses on which a process and those of its group listen.
func OfGroup(pid int, network string) (addrs []string) {
	var own []string
	all, _ := os.ReadDir("/proc")
	for _, e := range all {
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat")
		f := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:])) // state, parent, group
		if len(f) > 2 && slices.Contains([]string{e.Name(), f[1], f[2]}, strconv.Itoa(pid)) {
			own = append(own, inodes(e.Name())...)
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

// inodes returns those of the sockets of a process.
func inodes(pid string) (all []string) {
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

package sockets

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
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
	for _, relative := range recentProcesses.listRelatives(strconv.Itoa(pid)) {
		own = append(own, socketInodes(relative)...)
	}
	if len(own) == 0 {
		return nil
	}
	for s := range All(network) {
		if slices.Contains(own, s.inode) {
			addrs = append(addrs, s.Addr.String())
		}
	}
	slices.Sort(addrs)
	return slices.Compact(addrs)
}

// recentProcesses is shared by all calls of OfGroup. When many programs are slow to listen, each would otherwise read the files
// of all the others, and slow them down further.
var recentProcesses processTable

// processTable caches how the processes of the machine are related.
type processTable struct {
	mu sync.Mutex
	// relatives has, by pid, the process itself, its children and the members of its process group.
	relatives map[string][]string
	until     time.Time
}

// listRelatives reads the table again if it has expired, or lacks the process. The caller must not change the result.
func (t *processTable) listRelatives(pid string) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now := time.Now(); now.After(t.until) || t.relatives[pid] == nil {
		t.relatives = readRelatives()
		t.until = expiryOfTable(now)
	}
	return t.relatives[pid]
}

// readRelatives returns processTable.relatives.
func readRelatives() map[string][]string {
	relatives := make(map[string][]string)
	all, _ := os.ReadDir("/proc")
	for _, e := range all {
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat")
		f := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:])) // state, parent, group
		if len(f) <= 2 {
			continue
		}
		for _, pid := range slices.Compact([]string{f[1], f[2], e.Name()}) {
			relatives[pid] = append(relatives[pid], e.Name())
		}
	}
	return relatives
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

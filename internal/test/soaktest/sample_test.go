package soaktest

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/test/lab"
)

// The figures that have a rule of their own, or that depend on something that fills in the first third.
const (
	agentMemory   = "agent: " + memory
	raftFile      = "raft.db, KiB"
	raftPages     = "raft.db: pages in use, KiB"
	snapshots     = "snapshots, KiB"
	childOutput   = "logs: output, KiB"
	runMarks      = "logs: most marks of a child, KiB"
	shippedFiles  = "store: shipped folders, KiB"
	volumes       = "store: volumes and the rest, KiB"
	processRecord = "record of processes, KiB"
	restOfData    = "rest of the data dir, KiB"

	memory  = "anonymous memory, KiB"
	threads = "threads"
)

// node is a node with what is needed to sample it. Its processes must last for the whole run, because a new
// process would hide what the old one has leaked.
type node struct {
	*lab.Node
	client *client.Client
	pids   map[string]int // by the role of the process
	cgroup string         // the folder with the cgroups of its children; "" if it has none
}

// findProcesses sets pids and cgroup.
func (n *node) findProcesses(agent int) error {
	relays, stores := n.RelayPIDs(), n.StorePIDs()
	if len(relays) != 1 || len(stores) != 1 {
		return fmt.Errorf("the relays are %v, and the stores are %v", relays, stores)
	}
	n.pids = map[string]int{"keeper": n.PID(), "agent": agent, "relay": relays[0], "store": stores[0]}
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(file) // the process may have exited
		args := strings.Split(string(text), "\x00")
		if len(args) > 3 && args[1] == watcher.Word && strings.HasPrefix(args[3], n.Dir+"/") {
			pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			n.pids["watcher"], n.cgroup = pid, args[2]
			return err
		}
	}
	return errors.New("there is no watcher")
}

// sample returns the current figures of a node by name.
func (s *soak) sample(n *node) map[string]float64 {
	figures := make(map[string]float64)
	for role, pid := range n.pids {
		status := s.readFile(fmt.Sprintf("/proc/%d/status", pid))
		figures[role+": "+memory] = s.numberAfter(status, "RssAnon:") + s.numberAfter(status, "VmSwap:")
		figures[role+": "+threads] = s.numberAfter(status, "Threads:")
		descriptors, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
		s.check(err)
		figures[role+": descriptors"] = float64(len(descriptors))
	}
	details, err := n.client.Details(s.t.Context(), n.Name, false)
	s.check(err)
	figures["agent: goroutines"] = s.numberAfter(details.Goroutines, " of ")
	// The other mounts belong to the machine. The path of the store begins with the path of the data dir.
	figures["mounts"] = float64(strings.Count(s.readFile(fmt.Sprintf("/proc/%d/mounts", n.PID())), " "+n.Dir))
	if n.cgroup != "" {
		figures["cgroups"] = s.countFolders(n.cgroup)
	}
	figures["logs: folders"] = s.countFolders(filepath.Join(n.Dir, "logs"))
	figures[raftPages] = s.readUsedPages(filepath.Join(n.Dir, "raft", "raft.db"))
	s.addDiskUse(n, figures)
	return figures
}

// addDiskUse adds each file and folder of the data dir and the store to one of the figures.
func (s *soak) addDiskUse(n *node, figures map[string]float64) {
	marksByLog := make(map[string]float64)
	figures[snapshots] = 0
	s.walk(n.Dir, func(path string, info fs.FileInfo) {
		switch {
		case path == "raft/raft.db":
			figures[raftFile] += diskKiB(info)
		case strings.HasPrefix(path, "raft/snapshots/"):
			figures[snapshots] += diskKiB(info)
		case strings.HasPrefix(path, "logs/") && strings.HasPrefix(info.Name(), logs.Marks+"."):
			marksByLog[filepath.Dir(path)] += diskKiB(info)
			figures[runMarks] = max(figures[runMarks], marksByLog[filepath.Dir(path)])
		case strings.HasPrefix(path, "logs/"):
			figures[childOutput] += diskKiB(info)
		case path == "run/lives":
			figures[processRecord] += diskKiB(info)
		default:
			figures[restOfData] += diskKiB(info)
		}
	})
	s.walk(n.Dir+".store", func(path string, info fs.FileInfo) {
		if strings.HasPrefix(path, "files/") || strings.HasPrefix(path, "manifests/") {
			figures[shippedFiles] += diskKiB(info)
		} else {
			figures[volumes] += diskKiB(info)
		}
	})
}

func diskKiB(info fs.FileInfo) float64 { return float64(info.Sys().(*syscall.Stat_t).Blocks) / 2 }

// walk calls visit with the relative path of everything below root. It skips what is deleted meanwhile.
func (s *soak) walk(root string, visit func(path string, info fs.FileInfo)) {
	s.check(fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if path == "." {
			return err
		}
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if err == nil {
			visit(path, info)
		}
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENODEV) { // a removed cgroup gives ENODEV
			return nil
		}
		return err
	}))
}

func (s *soak) countFolders(root string) (count float64) {
	s.walk(root, func(_ string, info fs.FileInfo) {
		if info.IsDir() {
			count++
		}
	})
	return count
}

// readUsedPages returns the KiB up to the last page that a bbolt file has ever used. The file's first page has that
// figure. Opening the file with bbolt would wait for the node's lock.
func (s *soak) readUsedPages(path string) float64 {
	const magic, magicAt, pageSizeAt, pagesAt = 0xED0CDAED, 16, 24, 56
	file, err := os.Open(path)
	s.check(err)
	defer file.Close()
	var header [pagesAt + 8]byte
	_, err = file.ReadAt(header[:], 0)
	s.check(err)
	order := binary.NativeEndian
	if order.Uint32(header[magicAt:]) != magic {
		s.t.Fatalf("%s is not a file of bbolt", path)
	}
	return float64(order.Uint64(header[pagesAt:])) * float64(order.Uint32(header[pageSizeAt:])) / 1024
}

// processorSeconds returns the processor time of the test and of the nodes' processes, by role. It includes the
// processes that they have waited for: the commands of the test, and the children of the keepers.
func (s *soak) processorSeconds() map[string]float64 {
	const firstTime, times, ticksPerSecond = 11, 4, 100 // the fields are counted from the end of the name
	seconds := make(map[string]float64)
	add := func(role string, pid int) {
		stat := s.readFile(fmt.Sprintf("/proc/%d/stat", pid))
		for _, field := range strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])[firstTime:][:times] {
			seconds[role] += s.numberAfter(field, "") / ticksPerSecond
		}
	}
	add("test", os.Getpid())
	for _, n := range s.nodes {
		for role, pid := range n.pids {
			add(role, pid)
		}
	}
	return seconds
}

func (s *soak) readFile(path string) string {
	s.t.Helper()
	text, err := os.ReadFile(path)
	s.check(err)
	return string(text)
}

// numberAfter returns the number that follows the first label in a text.
func (s *soak) numberAfter(text, label string) (number float64) {
	s.t.Helper()
	_, rest, _ := strings.Cut(text, label)
	if _, err := fmt.Sscan(rest, &number); err != nil {
		s.t.Fatalf("there is no number after %q in:\n%s", label, text)
	}
	return number
}

func (s *soak) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

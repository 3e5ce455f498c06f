package keeper

import (
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// detectOOMKill returns the details if a child was killed for lack of memory, and otherwise nil. It
// reads the child's cgroup, which never waits for a disk.
func detectOOMKill(cgroup string, status unix.WaitStatus) *wire.OOM {
	if cgroup == "" {
		return nil
	}
	var buf [256]byte
	events := readKernelFile(cgroup+"/memory.events", buf[:])
	if parseCounter(events, "oom_kill") == 0 { // "oom" also counts events that the child has survived
		return nil
	}
	number := func(file string) int64 {
		n, _ := strconv.ParseInt(strings.TrimSpace(readKernelFile(cgroup+"/"+file, buf[:])), 10, 64) // "max" is 0
		return n
	}
	killed := status.Signal() == unix.SIGKILL || status.ExitStatus() == 128+int(unix.SIGKILL) // as a shell reports it
	if !killed && number("memory.oom.group") == 0 {
		return nil // the child lost a process earlier, but kept running
	}
	oom := &wire.OOM{Peak: number("memory.peak")}
	if parseCounter(events, "oom") > 0 {
		oom.Limit = number("memory.max")
	}
	return oom
}

// parseCounter returns the number for name from lines of the form "name number".
func parseCounter(text, name string) (n int) {
	for line := range strings.Lines(text) {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			n, _ = strconv.Atoi(strings.TrimSpace(value))
		}
	}
	return n
}

// nodeOOMScore makes the kernel kill nearly any child before the keeper, whose death would kill all
// children.
const nodeOOMScore = "-500"

// oomScore is the keeper's oom_score_adj, if that protects the keeper. The agent and the watcher inherit
// it.
type oomScore struct {
	fd    int
	value string // "" if the keeper is not protected
}

// protectFromOOM lowers the OOM score of this process, if that is allowed and no score was set. Call it
// before watcher.HideMemory, after which only root can open the file.
func protectFromOOM() oomScore {
	const path = "/proc/self/oom_score_adj"
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return oomScore{}
	}
	value := strings.Join(readFields(path), "")
	if value == "0" {
		value = nodeOOMScore
	}
	if _, err := unix.Write(fd, []byte(value)); err != nil || !strings.HasPrefix(value, "-") {
		unix.Close(fd)
		return oomScore{}
	}
	return oomScore{fd, value}
}

// suspendProtection sets the score to 0 until resumeProtection, so that a child inherits 0. Changing the
// child's score after the fork would be too late for processes that the child forks at once.
func (s oomScore) suspendProtection() { s.write("0") }

func (s oomScore) resumeProtection() { s.write(s.value) }

func (s oomScore) write(value string) {
	if s.value != "" {
		unix.Write(s.fd, []byte(value))
	}
}

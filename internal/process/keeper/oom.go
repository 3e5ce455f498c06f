package keeper

import (
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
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

// oomScore is the keeper's oom_score_adj. The agent and the watcher inherit it.
type oomScore struct {
	file  *os.File // nil if the score cannot be changed
	value int
}

// protectFromOOM lowers the OOM score of this process, if that is allowed and no score was set. The death of the keeper
// would kill all children. Call it before watcher.HideMemory, after which only root can open the file.
func protectFromOOM() oomScore {
	value, err := readOwnOOMScore()
	if err != nil {
		return oomScore{}
	}
	file, err := os.OpenFile(ownOOMScoreFile, os.O_WRONLY, 0)
	if err != nil {
		return oomScore{}
	}
	s := oomScore{file, value}
	if value == 0 && s.write(nodeOOMScore) {
		s.value = nodeOOMScore
	}
	return s
}

// takeScoreOfChild sets the score that the next child must inherit, until undo is called. Changing the child's score
// after the fork would be too late for processes that the child forks at once.
func (s oomScore) takeScoreOfChild(hasVolume bool) (undo func()) {
	s.write(childOOMScore(s.value, hasVolume))
	return func() { s.write(s.value) }
}

func (s oomScore) write(value int) (ok bool) {
	_, err := s.file.WriteString(strconv.Itoa(value)) // a nil file returns an error
	return err == nil
}

package keeper

import (
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// oomOf tells whether a child has ended for lack of memory; nil if not. It reads the child's cgroup,
// which waits for no disk.
func oomOf(cgroup string, status unix.WaitStatus) *wire.OOM {
	if cgroup == "" {
		return nil
	}
	var buf [256]byte
	events := readSome(cgroup+"/memory.events", buf[:])
	if counter(events, "oom_kill") == 0 { // "oom" alone also counts what the child has survived
		return nil
	}
	number := func(file string) int64 {
		n, _ := strconv.ParseInt(strings.TrimSpace(readSome(cgroup+"/"+file, buf[:])), 10, 64) // "max" is 0
		return n
	}
	killed := status.Signal() == unix.SIGKILL || status.ExitStatus() == 128+int(unix.SIGKILL) // as a shell reports it
	if !killed && number("memory.oom.group") == 0 {
		return nil // it has lost a process at some time, and went on
	}
	oom := &wire.OOM{Peak: number("memory.peak")}
	if counter(events, "oom") > 0 {
		oom.Limit = number("memory.max")
	}
	return oom
}

// counter returns a number from lines of "name number".
func counter(text, name string) (n int) {
	for line := range strings.Lines(text) {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			n, _ = strconv.Atoi(strings.TrimSpace(value))
		}
	}
	return n
}

// nodeScore has the kernel kill nearly any child before the keeper, with which all of them would end.
const nodeScore = "-500"

// oomScore is the keeper's oom_score_adj, if that protects it. Agent and watcher inherit it.
type oomScore struct {
	fd    int
	value string // "" = it does not
}

// protectFromOOM lowers the score of this process, if it may and nobody has chosen one. Only root could
// open that file after watcher.HideMemory.
func protectFromOOM() oomScore {
	const path = "/proc/self/oom_score_adj"
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return oomScore{}
	}
	value := strings.Join(wordsIn(path), "")
	if value == "0" {
		value = nodeScore
	}
	if _, err := unix.Write(fd, []byte(value)); err != nil || !strings.HasPrefix(value, "-") {
		unix.Close(fd)
		return oomScore{}
	}
	return oomScore{fd, value}
}

// suspend sets the score to 0 until resume, for a child to inherit. To change that of the child
// instead would come too late for what it forks at once.
func (s oomScore) suspend() { s.write("0") }

func (s oomScore) resume() { s.write(s.value) }

func (s oomScore) write(value string) {
	if s.value != "" {
		unix.Write(s.fd, []byte(value))
	}
}

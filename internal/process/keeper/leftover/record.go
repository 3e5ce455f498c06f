package leftover

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/cgroupfs"
)

const (
	recordFileName = "lives"
	markerKey      = "SELFWARE_RUN"
	killTimeout    = 5 * time.Second // how long to wait for killed processes to exit
	lockWait       = 2 * time.Second // a forked child holds a copy of the lock until it executes its program
	compactFrom    = 4096            // the file may be compacted once it has this many lines
)

// Record is the record of the processes that a keeper has started. The next keeper in the same folder
// reads it. It is a file with a line for each start and each exit, and is compacted when it has grown.
// It is not synced, because a crash of the machine ends the processes too. Only one goroutine may use
// it.
type Record struct {
	path string
	lock *os.File
	log  *slog.Logger
	head Head
	old  *previousKeeper // for Sweep

	file        *os.File
	lines       int
	live        map[int]uint64 // start time by pid
	writeFailed bool           // the last write failed, and this was logged
}

// Head is the beginning of the file. It identifies the boot of the machine and the keeper.
type Head struct {
	Boot    string
	Token   string // random; part of Marker
	Session int    // of the keeper, and of its children unless they leave it
	Cgroup  string // folder of the cgroup that all children are in; "" = none
}

// Marker is an entry in the environment of all children.
func (h Head) Marker() string { return markerKey + "=" + h.Token }

func (h Head) formatHeader() string {
	text := fmt.Sprintf("selfware-lives 1 %s %s %d\n", h.Boot, h.Token, h.Session)
	if h.Cgroup != "" {
		text += "g " + h.Cgroup + "\n"
	}
	return text
}

// Open locks dir, which must exist, and reads the record in it. It neither kills processes nor writes
// the record: Sweep does both. boot names this boot of the machine; "" = ask the kernel.
func Open(dir, boot string, log *slog.Logger) (*Record, error) {
	var err error
	if boot == "" {
		if boot, err = BootID(); err != nil {
			return nil, err
		}
	}
	lock, err := lockDir(dir)
	if err != nil {
		return nil, err
	}
	r := &Record{path: filepath.Join(dir, recordFileName), lock: lock, log: log, live: make(map[int]uint64)}
	if r.old, err = readRecord(r.path); err != nil {
		r.Close()
		return nil, err
	}
	session, _ := unix.Getsid(0)
	r.head = Head{Boot: boot, Token: rand.Text(), Session: session}
	return r, nil
}

// Reopen continues a record after this process has executed another binary. lock is the descriptor that
// Lock returned before.
func Reopen(dir string, lock int, h Head, live map[int]uint64, log *slog.Logger) (*Record, error) {
	unix.CloseOnExec(lock)
	r := &Record{
		path: filepath.Join(dir, recordFileName), lock: os.NewFile(uintptr(lock), "lock"), log: log, head: h, live: live,
	}
	return r, r.rewriteFile()
}

// Sweep kills the processes that the earlier keeper left behind, and begins a new file. It returns
// how many it has killed.
func (r *Record) Sweep() (killed int, err error) {
	if r.old != nil && r.old.Boot == r.head.Boot {
		killed = r.old.killAll(r.log, make(map[int]bool))
	}
	if killed > 0 {
		r.log.Info("killed processes left over from an earlier run", "processes", killed)
	}
	r.old = nil
	return killed, r.rewriteFile()
}

// KillRest kills the remaining processes of this keeper, which is about to exit.
func (r *Record) KillRest() {
	if killed := (&previousKeeper{Head: r.head, live: r.live}).killAll(r.log, make(map[int]bool)); killed > 0 {
		r.log.Info("killed processes that had left their process group", "processes", killed)
	}
}

// KillAll kills the processes of a keeper that has ended. dir is its run folder.
func (h Head) KillAll(dir string, log *slog.Logger) {
	seen := h.killMarked() // first, because the record is on a disk, which may hang
	e, err := readRecord(filepath.Join(dir, recordFileName))
	if err != nil || e == nil || e.Token != h.Token {
		e = &previousKeeper{}
	}
	e.Head = h
	if killed := e.killAll(log, seen); killed > 0 {
		log.Warn("the keeper was killed, so its remaining processes were killed too", "processes", killed)
	}
}

// Head returns the beginning of the file.
func (r *Record) Head() Head { return r.head }

// Use sets the cgroup that all children are in. It must be called before Sweep.
func (r *Record) Use(cgroup string) { r.head.Cgroup = cgroup }

// Lock returns the descriptor of the lock, for Reopen.
func (r *Record) Lock() int { return int(r.lock.Fd()) }

func lockDir(dir string) (*os.File, error) {
	lock, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return nil, fmt.Errorf("cannot lock the run folder: %v", err)
	}
	for deadline := time.Now().Add(lockWait); ; time.Sleep(10 * time.Millisecond) {
		err = unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return lock, nil
		}
		if !errors.Is(err, unix.EWOULDBLOCK) || time.Now().After(deadline) {
			lock.Close()
			return nil, fmt.Errorf("cannot use %s: another node process uses it (%v); stop that one first", filepath.Dir(dir), err)
		}
	}
}

// Born records a new process.
func (r *Record) Born(pid int, start uint64) {
	r.live[pid] = start
	r.appendLine(fmt.Appendf(nil, "+ %d %d\n", pid, start))
}

// Died records the end of a process.
func (r *Record) Died(pid int) {
	delete(r.live, pid)
	r.appendLine(fmt.Appendf(nil, "- %d\n", pid))
}

// appendLine adds a line. A failure is only logged: without the record, processes are still found by
// Marker and cgroup.
func (r *Record) appendLine(line []byte) {
	if r.file == nil {
		return // closed
	}
	_, err := r.file.Write(line)
	if err != nil && !r.writeFailed {
		r.log.Warn("cannot record processes; the next keeper finds them only by their environment and cgroup", "err", err)
	}
	r.writeFailed = err != nil
	r.lines++
	if r.lines < compactFrom || r.lines < 4*len(r.live) {
		return
	}
	if err := r.rewriteFile(); err != nil {
		r.lines = 0 // try again after as many more lines
		r.log.Warn("cannot shorten the record of processes", "err", err)
	}
}

// rewriteFile replaces the file with one that lists only the running processes.
func (r *Record) rewriteFile() error {
	text := []byte(r.head.formatHeader())
	for pid, start := range r.live {
		text = fmt.Appendf(text, "+ %d %d\n", pid, start)
	}
	tmp := r.path + ".new"
	f, err := os.OpenFile(tmp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_APPEND, 0o640)
	if err != nil {
		return fmt.Errorf("cannot record processes: %v", err)
	}
	_, err = f.Write(text)
	if err == nil {
		err = os.Rename(tmp, r.path)
	}
	if err != nil {
		f.Close()
		return fmt.Errorf("cannot record processes: %v", err)
	}
	if r.file != nil {
		r.file.Close()
	}
	r.file, r.lines = f, len(r.live)
	return nil
}

// Close closes the file and releases the lock.
func (r *Record) Close() {
	if r.file != nil {
		r.file.Close()
		r.file = nil
	}
	r.lock.Close()
}

// previousKeeper is what the record of an earlier keeper says: its head, and the processes whose exit is
// not recorded.
type previousKeeper struct {
	Head
	live map[int]uint64
}

// readRecord reads a record. It returns nil if there is none, or if its head is incomplete, as after a
// full disk.
func readRecord(path string) (*previousKeeper, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the record of processes: %v", err)
	}
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Scan()
	e := &previousKeeper{live: make(map[int]uint64)}
	var version int
	if _, err := fmt.Sscanf(lines.Text(), "selfware-lives %d %s %s %d", &version, &e.Boot, &e.Token, &e.Session); err != nil || version != 1 {
		return nil, nil
	}
	for lines.Scan() {
		var pid int
		var start uint64
		if n, _ := fmt.Sscanf(lines.Text(), "+ %d %d", &pid, &start); n == 2 {
			e.live[pid] = start
		} else if n, _ := fmt.Sscanf(lines.Text(), "- %d", &pid); n == 1 {
			delete(e.live, pid)
		} else if path, ok := strings.CutPrefix(lines.Text(), "g "); ok && strings.HasSuffix(path, e.Token) {
			e.Cgroup = path
		}
	}
	return e, nil
}

// killAll kills the processes of the earlier keeper until none is found, for at most killTimeout. It
// adds their pids to seen, and returns the size of that set.
func (e *previousKeeper) killAll(log *slog.Logger, seen map[int]bool) int {
	pause := time.Millisecond
	for deadline := time.Now().Add(killTimeout); ; time.Sleep(pause) {
		left, err := e.killOwnedProcesses(seen)
		if err != nil {
			log.Warn("cannot look for processes of an earlier run", "err", err)
		}
		if left == 0 {
			break
		}
		if time.Now().After(deadline) {
			log.Warn("processes of an earlier run are still there after SIGKILL", "count", left)
			break
		}
		pause = min(2*pause, 100*time.Millisecond)
	}
	for _, folder := range append(cgroupfs.LegacyCopies(e.Cgroup), e.Cgroup) {
		_ = RemoveCgroup(folder)
	}
	if err := e.removeSecrets(); err != nil {
		log.Error("cannot remove the secrets of an earlier run", "err", err)
	}
	return len(seen)
}

func (e *previousKeeper) killOwnedProcesses(seen map[int]bool) (left int, err error) {
	pids, err := AllPIDs()
	for _, pid := range pids {
		if pid == os.Getpid() {
			continue
		}
		stat, err := ReadStat(pid)
		if err != nil || stat.State == 'Z' || !e.ownsProcess(pid, stat) {
			continue
		}
		left++
		seen[pid] = true
		killIfSameProcess(pid, stat.Start)
	}
	if e.Cgroup != "" && left > 0 { // this kills all at once, however fast they fork
		_ = os.WriteFile(filepath.Join(e.Cgroup, "cgroup.kill"), []byte("1"), 0)
	}
	return left, err
}

// ownsProcess reports whether the earlier keeper has started a process. A pid alone does not prove that,
// because pids are reused. The process must be one of these:
//
//   - a recorded process, with the recorded start time
//   - a process in the group of a recorded one and in the keeper's session, if no other process has
//     the pid of the group's leader by now
//   - a process with the keeper's limit, with its Marker in the environment, or in its cgroup, even
//     if it has left its group
func (e *previousKeeper) ownsProcess(pid int, stat Stat) bool {
	if start, ok := e.live[pid]; ok && start != 0 && start == stat.Start {
		return true
	}
	if start, ok := e.live[stat.Group]; ok && start != 0 && stat.Session == e.Session && stat.Start >= start {
		leader, err := ReadStat(stat.Group)
		if err != nil || leader.Start == start {
			return true
		}
	}
	return e.isMarked(pid) || hasEnv(pid, e.Marker()) || e.Cgroup != "" && isInCgroup(pid, e.Token)
}

// killIfSameProcess kills the process with this pid and start time, and never another.
func killIfSameProcess(pid int, start uint64) { _ = Signal(pid, start, unix.SIGKILL) }

// Signal signals the process with this pid and start time, and never another. It compares the start time
// while it holds a pidfd, which always refers to the same process.
func Signal(pid int, start uint64, sig unix.Signal) error {
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if stat, err := ReadStat(pid); err != nil || stat.Start != start {
		return unix.ESRCH
	}
	return unix.PidfdSendSignal(fd, sig, nil, 0)
}

// Sweep kills the processes that a keeper has left behind. dir is its run folder.
func Sweep(dir string, log *slog.Logger) error {
	r, err := Open(dir, "", log)
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = r.Sweep()
	return err
}

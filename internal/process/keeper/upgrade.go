package keeper

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// An upgrade replaces the binary of the keeper and of its agent. The keeper's process stays, and so do
// its children:
//
//  1. Upgrade asks the new binary which versions of state it reads, and sends a request to Socket. The
//     keeper refuses a binary that is too old (releases.go).
//  2. The keeper tells the agent to exit without stopping its children.
//  3. The main thread writes the state to a memory file and executes the new binary, which reads it.
//  4. The new binary is on trial (trial.go): its agent must run within trialTime, keep running for
//     proofTime, and then answer a check. Otherwise the keeper rolls back: it executes the previous binary
//     with the current state. It has kept a descriptor of that binary, whose file may be gone by then.
//
// After that, agents are restarted as usual until one keeps running: there is no second rollback.
//
// If the new binary cannot be executed, the keeper continues with its own binary (see restoreFileLimit).
// If the new binary crashes before it has read the state, the keeper is dead, and so are its children.

const (
	// stateVersion is the version of state that this binary reads and writes. It prints the version
	// when it is started with versionWord.
	stateVersion = 4
	versionWord  = "__selfware_keeper_versions"
	// replyTimeout limits the wait for another binary to print its versions, and for a keeper to answer.
	// yieldTime is how long an agent may take to exit without its children. upgradeTime limits a whole
	// upgrade: yieldTime, trialTime, the checks that a hung agent misses, and trialTime after the rollback.
	replyTimeout = 5 * time.Second
	yieldTime    = 10 * time.Second
	upgradeTime  = 40 * time.Second
	// spareDescriptors is more than the number of descriptors that a new binary opens before it parks
	// the stored files.
	spareDescriptors = 16
)

// Socket is the path of the socket on which a keeper accepts requests to upgrade.
func Socket(dir string) string { return filepath.Join(dir, "keeper.sock") }

// MaybeAnswer must be called first in main. If a keeper started this process only to ask for its
// stateVersion, or as its watcher, it does that work and exits.
func MaybeAnswer() {
	if len(os.Args) == 2 && os.Args[1] == versionWord {
		fmt.Printf("selfware-keeper %d,%s\n", stateVersion, adviceForOldKeepers())
		os.Exit(0)
	}
	killLeftoversIfWatcher(os.Args)
}

// Upgrade asks the keeper of a data dir to execute another binary in its place. It waits until the
// agent of that binary has proved itself, or the keeper has rolled back. If it returns an error,
// nothing has changed, unless the error says so.
func Upgrade(dir, binary string) error {
	path, err := filepath.Abs(binary)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return fmt.Errorf("cannot upgrade: %w", err)
	}
	versions, err := queryStateVersions(path)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("cannot upgrade: %s did not answer within %v; if this machine or its disk is busy, try again later", path, replyTimeout)
	}
	if err != nil {
		return fmt.Errorf("cannot upgrade: %s is not a selfware binary that supports upgrades: %w", path, err)
	}
	preloadBinary(path)
	conn, err := net.Dial("unix", Socket(dir))
	if err != nil {
		return fmt.Errorf("cannot upgrade: no node is running in %s: %w", dir, err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(upgradeTime + 3*replyTimeout)) // both binaries may ask the other for its level
	fmt.Fprintf(conn, "upgrade %s %s\n", versions, path)
	answer, err := bufio.NewReader(conn).ReadString('\n')
	switch {
	case err != nil:
		return fmt.Errorf("cannot tell whether the upgrade succeeded: the keeper did not answer: %w", err)
	case answer != "done\n":
		return errors.New("cannot upgrade: " + strings.TrimSpace(answer))
	}
	return nil
}

// queryStateVersions asks a binary which versions of state it reads. The answer is a list with commas.
func queryStateVersions(path string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), replyTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, path, versionWord).Output()
	if err != nil {
		return "", cmp.Or(ctx.Err(), err)
	}
	versions, ok := strings.CutPrefix(strings.TrimSpace(string(out)), "selfware-keeper ")
	if !ok || strings.ContainsAny(versions, " \n") {
		return "", errors.New("it does not report which keeper state versions it can read")
	}
	return versions, nil
}

// upgradeRequest is an upgrade from its request to its answer. It survives the change of binaries. Only
// the main thread uses it.
type upgradeRequest struct {
	conn *net.UnixConn // nil if it was lost
	// In the previous binary:
	path     string // of the new binary
	versions string // of the state that it reads
	yielding bool   // the agent was told to yield
	// In the new binary:
	former       int  // a descriptor of the previous binary, for a rollback; 0 = none
	formerLevel  int  // of the previous binary; 0 if it has not answered
	runs         bool // the new agent has sent Running
	awaitsAnswer bool // proofTime is over
	late         bool // the new agent did not send Running in time
	// In the previous binary, after a rollback: the reason for the rollback.
	failed string
	// In a binary that has executed itself after a failed exec: the answer.
	outcome string
}

func (r *upgradeRequest) sendReply(err error) {
	if r.conn == nil {
		return
	}
	text := "done\n"
	if err != nil {
		text = strings.ReplaceAll(err.Error(), "\n", " ") + "\n"
	}
	r.conn.SetWriteDeadline(time.Now().Add(time.Second))
	io.WriteString(r.conn, text)
	r.conn.Close()
}

// acceptUpgrades listens on Socket. If that fails, the keeper keeps running, but cannot be upgraded.
func (k *Keeper) acceptUpgrades() {
	path := Socket(k.cfg.Dir)
	os.Remove(path) // this process holds the lock, so no other keeper uses the socket
	lis, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
	if err == nil {
		err = os.Chmod(path, 0o600)
	}
	if err != nil {
		k.log.Warn("cannot accept upgrade requests", "err", err)
		return
	}
	k.threads.Go(func() {
		for {
			conn, err := lis.AcceptUnix()
			if err != nil {
				return
			}
			r, err := readUpgradeRequest(conn)
			if err != nil {
				(&upgradeRequest{conn: conn}).sendReply(err)
				continue
			}
			select {
			case k.requests <- r:
			case <-time.After(replyTimeout):
				r.sendReply(errors.New("another upgrade is in progress"))
			}
		}
	})
}

func readUpgradeRequest(conn *net.UnixConn) (*upgradeRequest, error) {
	conn.SetReadDeadline(time.Now().Add(replyTimeout))
	line, err := bufio.NewReader(io.LimitReader(conn, 8<<10)).ReadString('\n')
	if err != nil {
		return nil, err
	}
	w := strings.SplitN(strings.TrimSpace(line), " ", 3)
	if len(w) != 3 || w[0] != "upgrade" || !filepath.IsAbs(w[2]) {
		return nil, fmt.Errorf("the keeper does not understand %q", line)
	}
	return &upgradeRequest{conn: conn, path: w[2], versions: w[1]}, unix.Access(w[2], unix.X_OK)
}

// beginUpgrade asks the agent to exit and leave the children running. Without an agent, it executes the
// new binary at once.
func (k *Keeper) beginUpgrade(r *upgradeRequest) {
	if k.upgrade != nil || k.ending {
		r.sendReply(errors.New("another upgrade is in progress, or the node is stopping"))
		return
	}
	if err := k.checkNextBinary(r); err != nil {
		k.log.Warn("refusing an upgrade", "why", err)
		r.sendReply(err)
		return
	}
	k.upgrade = r
	r.yielding = true
	k.log.Info("upgrading", "binary", r.path)
	k.procs.lock()
	alive := k.procs.agent != 0
	k.procs.sendToAgent(&wire.Message{Op: wire.Yield})
	k.procs.mu.Unlock()
	if !alive {
		k.performUpgrade()
		return
	}
	k.due.Reset(yieldTime)
}

// state is what a binary passes to the next binary, as JSON in a memory file. So the names of its fields
// must not change. Fields may be added, but if a binary depends on a new field, that is a new version.
type state struct {
	Version int
	Words   []string
	Head    leftover.Head
	Until   time.Duration
	Lives   []lifeState
	Stored  map[string]int
	Groups  int
	Lock    int
	Reply   int // the connection of the client that asked for the upgrade; 0 = none
	Watcher int // its pid; 0 = none

	Former int    // a descriptor of the binary that wrote this, for a rollback; 0 = none
	Failed string // if this is a rollback, its reason

	// Outcome is only passed by a binary to itself, so it needs no version: see restoreFileLimit.
	Outcome string `json:",omitempty"`
}

type lifeState struct {
	Key           string
	PID           int
	Start         uint64
	Born          time.Duration
	Exclusive     bool
	Note          []byte
	Kept          []int
	Group         string
	Ended, Fenced bool
	Status        uint32
	OOM           *wire.OOM `json:",omitempty"`
	Left          string    `json:",omitempty"`
	Family        family
}

// performUpgrade executes the new binary in this process, which keeps its children. It returns only if
// that fails.
func (k *Keeper) performUpgrade() {
	r := k.upgrade
	files := fileLimit()
	err := k.execNewBinary(r)
	k.log.Error("cannot execute the new binary; continuing with the current binary", "binary", r.path, "err", err)
	err = fmt.Errorf("cannot execute %s: %w; the node keeps running the current binary", r.path, err)
	k.restoreFileLimit(files, err)
	k.upgrade = nil
	r.sendReply(err)
	k.due.Reset(0)
}

// fileLimit returns the limit of open files of this process.
func fileLimit() (limit unix.Rlimit) {
	_ = unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) // it cannot fail with these arguments
	return limit
}

// restoreFileLimit restores the limit of open files after a failed exec. before is the limit that the
// keeper had, and outcome is the answer to the request for the upgrade.
//
// Go raises that limit at the start of a program, and gives children the original one. syscall.Exec goes
// back to the original limit for good, even if it fails. Only a new start of the program brings back both
// the raised limit and the original one for children. So the keeper executes its own binary again, and
// then this function does not return.
func (k *Keeper) restoreFileLimit(before unix.Rlimit, outcome error) {
	if fileLimit() == before {
		return
	}
	err := k.execWithState("/proc/self/exe", &state{Outcome: outcome.Error()})
	_ = unix.Setrlimit(unix.RLIMIT_NOFILE, &before) // the hard limit has not changed
	k.log.Warn("cannot execute this binary again: until the node is restarted, new children inherit the keeper's limit of open files", "limit", before.Cur, "err", err)
}

// execNewBinary executes the new binary, and passes on a descriptor of this binary for a rollback. The path
// of this binary may belong to another file by then. For a copy there may be no room, or no permission to
// execute it.
func (k *Keeper) execNewBinary(r *upgradeRequest) error {
	former, err := unix.Open("/proc/self/exe", unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(former)
	return k.execWithState(r.path, &state{Former: former})
}

// execWithState fills in s and executes the binary at path, which reads s.
func (k *Keeper) execWithState(path string, s *state) error {
	if conn := k.upgrade.conn; conn != nil {
		file, err := conn.File() // a copy that outlives the exec
		if err != nil {
			return err
		}
		defer file.Close()
		s.Reply = int(file.Fd())
	}
	memory, err := unix.MemfdCreate("selfware-keeper", unix.MFD_CLOEXEC)
	if err != nil {
		return err
	}
	out := os.NewFile(uintptr(memory), "state")
	defer out.Close()
	defer k.procs.files.unpin()
	if err := k.fetchForExec(); err != nil {
		return fmt.Errorf("cannot pass on the output of all children: %w", err)
	}
	// reaping is held until the other binary runs, so that no process is reaped whose status is not in
	// the state. procs.mu is not held: deadlines must be enforced even if reading the binary hangs.
	k.reaping.Lock()
	defer k.reaping.Unlock()
	k.procs.lock()
	k.procs.conn = nil // messages that arrive now would not be in the state
	k.fillState(s)
	k.procs.mu.Unlock()
	if err := json.NewEncoder(out).Encode(s); err != nil {
		return err
	}
	fds := append(s.listDescriptors(memory), k.hidden...)
	keepOpenOnExec(fds, true)
	defer keepOpenOnExec(fds, false)
	select {
	case <-k.stopRequested:
		return errors.New("the node is stopping")
	default:
	}
	k.ipcLock.passOn()
	defer k.ipcLock.withhold()
	return syscall.Exec(path, os.Args, append(os.Environ(), watcher.StateKey+"="+strconv.Itoa(memory)))
}

// fetchForExec fetches the stored files, since an exec keeps only the descriptor table of the calling
// thread. It leaves low numbers free for the next binary, because a fork copies the table up to the
// highest descriptor in use.
func (k *Keeper) fetchForExec() error {
	for range spareDescriptors {
		if fd, err := unix.FcntlInt(k.null.Fd(), unix.F_DUPFD_CLOEXEC, 0); err == nil {
			defer unix.Close(fd)
		}
	}
	return k.procs.files.fetchAndPin()
}

// keepOpenOnExec sets whether descriptors survive an exec. Only the main thread forks, so no child can
// inherit them meanwhile.
func keepOpenOnExec(fds []int, on bool) {
	for _, fd := range fds {
		flag := unix.FD_CLOEXEC
		if on {
			flag = 0
		}
		unix.FcntlInt(uintptr(fd), unix.F_SETFD, flag)
	}
}

// listDescriptors returns all descriptors in s, plus also.
func (s *state) listDescriptors(also int) []int {
	fds := []int{also, s.Lock}
	for _, fd := range []int{s.Reply, s.Former} {
		if fd != 0 {
			fds = append(fds, fd)
		}
	}
	for _, fd := range s.Stored {
		fds = append(fds, fd)
	}
	for _, c := range s.Lives {
		fds = append(fds, c.Kept...)
	}
	return fds
}

// fillState writes everything that the keeper knows into s. The caller holds procs.mu.
func (k *Keeper) fillState(s *state) {
	l := k.procs
	s.Version = stateVersion
	s.Words = k.cfg.Words
	s.Head = k.record.Head()
	s.Until = l.until
	s.Stored = make(map[string]int)
	for name, f := range l.stored {
		s.Stored[name] = f.fd
	}
	s.Groups, s.Lock, s.Watcher = k.groups.made, k.record.Lock(), l.watcher
	for _, c := range l.byKey {
		s.Lives = append(s.Lives, lifeState{
			Key: c.key, PID: c.pid, Start: c.start, Born: c.forked, Exclusive: c.exclusive, Note: c.note, Kept: descriptorsOf(c.kept),
			Group: c.group, Ended: c.ended, Fenced: c.fenced, Status: uint32(c.status), Left: c.left, OOM: c.oom, Family: c.family,
		})
	}
}

package leaseguard

import (
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

const (
	// MaxProcesses is how many processes a Table can list.
	MaxProcesses = 32_768
	// Size is the size of the memory file of a Table. Only the pages that are in use take memory.
	Size = int64(unsafe.Sizeof(memory{}))
	// WatcherEnv is set in the environment of a watcher that gets the Files of a Table.
	WatcherEnv = "SELFWARE_LEASE_TABLE"
	// maxCgroupName is enough for the cgroup of a command inside a container, which has the longest name.
	maxCgroupName = 64
)

// Files are the descriptors through which processes share a Table.
type Files struct {
	Memory int // a memory file of Size bytes
	Timer  int // a timerfd of CLOCK_BOOTTIME, which wakes the guards
}

// Process describes the processes of one run of an exclusive child, or of a command that runs for such a child.
type Process struct {
	// PID is the process that the keeper waits for, and Start is its start time in /proc. Both are 0 during the fork.
	PID   int
	Start uint64
	// Mark is the soft limit of file locks that the processes inherit if they were not forked into a cgroup.
	Mark uint64
	// Cgroup is the folder of their cgroup, or "".
	Cgroup string
}

// memory is the content of the memory file. All times are nanoseconds of CLOCK_BOOTTIME, and 0 means never set.
type memory struct {
	keeperPID                     atomic.Int64
	keeperDeadline, agentDeadline atomic.Int64
	slotsUsed                     atomic.Int64 // the slots beyond this number have never been used
	slots                         [MaxProcesses + 1]slot
}

// slot holds one Process. The keeper changes the other fields only while serial is 0, and never uses a serial twice.
type slot struct {
	serial, pid, start, mark atomic.Uint64
	cgroup                   [maxCgroupName / 8]atomic.Uint64 // the path below Table.cgroups, padded with zeros
}

// Table is one process's view of the shared memory. Only the keeper may call the Set methods, Add and Remove, and it must
// not call Add and Remove concurrently. SetDeadline, Add, Remove, Deadline and Renew do nothing on a nil Table.
type Table struct {
	files   Files
	cgroups string
	mapping []byte
	shared  *memory

	lastSerial uint64
	freeSlots  []Entry
}

// Entry identifies a Process in a Table. It is the number of a slot, counted from 1, or 0 for none.
type Entry int

// Open maps a Table. cgroups is the keeper's folder of cgroups, or "". After a success the Table owns the files.
func Open(files Files, cgroups string) (*Table, error) {
	mapping, err := syscall.Mmap(files.Memory, 0, int(Size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil, os.NewSyscallError("mmap", err)
	}
	return &Table{files: files, cgroups: cgroups, mapping: mapping, shared: (*memory)(unsafe.Pointer(&mapping[0]))}, nil
}

// Close releases the memory and the files. No method may be running, or be called afterwards.
func (t *Table) Close() {
	_ = syscall.Munmap(t.mapping) // it fails only for an address that is not mapped
	syscall.Close(t.files.Memory)
	syscall.Close(t.files.Timer)
}

// Files returns the descriptors that another process needs for Open.
func (t *Table) Files() Files { return t.files }

// SetKeeper records the pid of the keeper.
func (t *Table) SetKeeper(pid int) { t.shared.keeperPID.Store(int64(pid)) }

// Keeper returns the pid of the keeper.
func (t *Table) Keeper() int { return int(t.shared.keeperPID.Load()) }

// Deadline returns until when the listed processes may run, or 0 if no deadline has been set.
func (t *Table) Deadline() time.Duration {
	if t == nil {
		return 0
	}
	return time.Duration(max(t.shared.keeperDeadline.Load(), t.shared.agentDeadline.Load()))
}

// SetDeadline records a deadline that the keeper has received. If the previous deadline has passed, the keeper must
// have killed the listed processes.
func (t *Table) SetDeadline(until time.Duration) {
	if t != nil {
		t.shared.keeperDeadline.Store(int64(until))
		t.scheduleGuards()
	}
}

// Renew records a deadline that the agent is about to send to the keeper, so that it counts even if the keeper is slow.
// It may be earlier than the previous deadline. Renew does nothing if the previous deadline has passed, because the
// listed processes may have successors on other nodes by now.
func (t *Table) Renew(until time.Duration) {
	if bootTime() >= t.Deadline() {
		return
	}
	until = max(until, 1)
	t.shared.agentDeadline.Store(int64(until))
	if until < t.Deadline() {
		t.shared.keeperDeadline.Store(int64(until))
	}
	t.scheduleGuards()
}

// Add lists a process. To change an Entry, add the new Process before removing the old Entry, so that a guard always
// finds one of them. There is one spare slot for that.
func (t *Table) Add(p Process) Entry {
	if t == nil {
		return 0
	}
	e := t.takeFreeSlot()
	if e == 0 {
		return 0
	}
	s := &t.shared.slots[e-1]
	s.pid.Store(uint64(p.PID))
	s.start.Store(p.Start)
	s.mark.Store(p.Mark)
	var words [len(s.cgroup)]uint64
	if name, isBelow := strings.CutPrefix(p.Cgroup, t.cgroups+"/"); isBelow && len(name) <= maxCgroupName {
		copy(bytesOf(&words), name)
	}
	for i, word := range words {
		s.cgroup[i].Store(word)
	}
	t.lastSerial++
	s.serial.Store(t.lastSerial)
	if t.isOverdue() { // the guards may have found the list empty
		t.scheduleGuards()
	}
	return e
}

func (t *Table) takeFreeSlot() (e Entry) {
	if n := len(t.freeSlots); n > 0 {
		e, t.freeSlots = t.freeSlots[n-1], t.freeSlots[:n-1]
	} else if t.shared.slotsUsed.Load() < int64(len(t.shared.slots)) {
		e = Entry(t.shared.slotsUsed.Add(1))
	}
	return e
}

// Remove removes an Entry, which may be 0.
func (t *Table) Remove(e Entry) {
	if e != 0 {
		t.shared.slots[e-1].serial.Store(0)
		t.freeSlots = append(t.freeSlots, e)
	}
}

// listProcesses returns the listed processes. It leaves out a slot that the keeper changes meanwhile.
func (t *Table) listProcesses() (all []Process) {
	for i := range t.shared.slotsUsed.Load() {
		s := &t.shared.slots[i]
		serial := s.serial.Load()
		p := Process{PID: int(s.pid.Load()), Start: s.start.Load(), Mark: s.mark.Load()}
		var words [len(s.cgroup)]uint64
		for i := range words {
			words[i] = s.cgroup[i].Load()
		}
		if name := strings.TrimRight(string(bytesOf(&words)), "\x00"); name != "" {
			p.Cgroup = t.cgroups + "/" + name
		}
		if serial != 0 && serial == s.serial.Load() {
			all = append(all, p)
		}
	}
	return all
}

func bytesOf(words *[maxCgroupName / 8]uint64) []byte {
	return (*[maxCgroupName]byte)(unsafe.Pointer(words))[:]
}

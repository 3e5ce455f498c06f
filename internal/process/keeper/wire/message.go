package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"
)

// Limits of a message. Linux allows 2 MiB of arguments and environment, and more only with a larger
// stack.
const (
	MaxFrame = 8 << 20
	MaxKey   = 4 << 10
	MaxNote  = 256 << 10
	MaxFDs   = 80
	maxWords = 1 << 16
)

// ChildFile is the prefix of the Key in a Store message for a descriptor that belongs to a child. The
// keeper has room for MaxChildFiles such descriptors.
const (
	ChildFile     = "child "
	MaxChildFiles = 4096
)

// Op is the kind of a message.
type Op uint8

// Messages of an agent to its keeper. Key names the process that a message is about.
const (
	// Attach is the first message of an agent. The answer is Welcome, a Life for each process, a
	// Stored for each descriptor, and Attached.
	Attach Op = iota + 1
	// Sweep kills what an earlier keeper left behind. The answer is Swept.
	Sweep
	// Running says that the node has begun its work.
	Running
	// Spawn starts a process: Spec, Exclusive, Note. Number has the flags SignalsFirst, HasReaper and Stateless. The
	// answer is Spawned or Failed.
	Spawn
	// Signal sends the signal Number to the process group. If Note is set, it replaces the stored note.
	Signal
	// Note replaces the note that is stored with the process.
	Note
	// Forget removes a process that has ended.
	Forget
	// Hold lets exclusive processes run until Number, a BootTime in nanoseconds.
	Hold
	// Store stores a descriptor under Key, replacing an earlier descriptor. Without a descriptor, it
	// only closes the earlier one.
	Store
	// LastWord says that the agent is about to exit. Note says why, for people.
	LastWord
	// Status asks the service manager to show Note.
	Status
	// StopTime says that the service manager gives the children Number nanoseconds to exit when the node
	// stops.
	StopTime
	// Stop is like Signal, but for the stop signal. From then on, the child's other processes may
	// outlive its main process, and the child has ended when the last of them has exited.
	Stop
	// Follow makes the process with PID and Start the main process of the child. It implies Follows.
	Follow
	// Freeze freezes the cgroup of the child until Number, a BootTime in nanoseconds. The keeper also thaws it at Thaw, and
	// when the agent's connection ends. There is no answer: the agent reads the cgroup's files.
	Freeze
	Thaw
	// Answer answers Check. It comes from the agent's main loop, and so shows that the agent works.
	Answer
	// Exiting says that the agent's main loop has ended, so that no further Answer comes.
	Exiting
)

// Messages of a keeper to its agent.
const (
	// Welcome begins the answer to Attach. PID is the keeper's pid, and Key is the marker in the
	// environment of all children. Number is how many nanoseconds the children have to exit when the
	// node stops, or 0 if the keeper does not know. Cgroup is the folder with the cgroups of children, or "".
	Welcome Op = iota + 64
	// Life is a process that the keeper has: PID, Start, Number (the BootTime of its fork), Note,
	// and the descriptors that are stored with it. If it has ended, its Exited follows.
	Life
	// Stored is a descriptor that an agent stored under Key.
	Stored
	// Attached ends the answer to Attach.
	Attached
	// Swept answers Sweep. Number is how many processes were killed.
	Swept
	// Spawned answers Spawn. PID and Start identify the new process. Note says which limits are not
	// enforced.
	Spawned
	// Failed answers a Spawn that failed. Number is the error of fork or exec. Fenced is set if the
	// process is exclusive and such processes may not run now. Note says which required limits cannot be
	// enforced, if that is the reason.
	Failed
	// Exited reports the end of a child. Number is the wait status. Each new agent gets the message
	// again until an agent sends Forget. Fenced is set if the keeper killed the process at its deadline.
	// Note names the processes that were killed after a Stop, or otherwise those that the main process
	// left behind.
	Exited
	// Unsent says that a signal could not be sent. Number is the error.
	Unsent
	// Yield asks the agent to exit and leave its children running.
	Yield
	// Waits says that a process of the child has exited, and that the keeper now waits for PID. Number
	// is the wait status of the main process, or -1 if the main process still runs.
	Waits
	// Leases is the first message of a connection, and does not wait for Attach. It has the descriptors of the
	// table that the keeper shares with the agent and the watcher. Cgroup is as in Welcome.
	Leases
	// NewRelease follows Welcome if the keeper has just taken over from an earlier release, and rolls back if this
	// agent exits.
	NewRelease
	// Check asks for an Answer. An agent that misses too many checks is killed.
	Check
)

// Message is a message in either direction. Its Op tells which fields are used.
type Message struct {
	Op        Op
	Exclusive bool
	Fenced    bool
	Key       string
	PID       int
	Start     uint64
	Number    int64
	Note      []byte
	Spec      *Spec
	OOM       *OOM // set in Exited after an out-of-memory kill
	// Cgroup is the folder of the child's cgroup in Spawned and Life; "" = none.
	Cgroup string
	// Follows, in Spawn, keeps the other processes from being killed when the main process exits. The
	// agent then answers Waits with Follow or with SIGKILL.
	Follows bool
	// EndsWithAgent, in Spawn, makes the keeper kill the child when the agent's connection ends. Terminal
	// makes the child's standard input its controlling terminal.
	EndsWithAgent, Terminal bool
	// FDs are the descriptors that are sent with the message. The receiver must close its copies. Send
	// closes the sender's copies, unless Lent is set.
	FDs  []int
	Lent bool
	// Sent, if set, is called when the descriptors of this message and of all earlier messages are no
	// longer needed, or when the connection has ended. It must not block.
	Sent func()
	// Short is set if some descriptors are missing, because the receiver had reached its limit.
	Short bool
}

// Spec says what to fork and execute.
type Spec struct {
	Path, Dir string
	Argv, Env []string
	Umask     int // -1 = unchanged
	Cred      *syscall.Credential
	Limits    *Limits // nil = none
	// Files has, for each descriptor of the child, its index in Message.FDs, or -1 for /dev/null. The
	// keeper stores Message.FDs[Keep:] for as long as it keeps the process.
	Files []int
	Keep  int
	// Cgroup is set if the program is a container runtime. It is the cgroup that the keeper must create, relative to the
	// Cgroup of Welcome. Detaches says that the runtime exits when it has started the real program. The keeper then
	// sends Waits with the pid of that program.
	Cgroup   string
	Detaches bool
}

// The flags in the Number of a Spawn.
const (
	// SignalsFirst is for a child of which only the main process gets the stop signal.
	SignalsFirst = 1 << iota
	// HasReaper is for a command that joins a container below a reaper, which a kill must spare.
	HasReaper
	// Stateless is for a process of a child without volumes, which the kernel should kill first when memory runs out.
	Stateless
)

// ProgramCgroup is the cgroup below Spec.Cgroup into which a runtime must put a new container.
const ProgramCgroup = "program"

var errBroken = errors.New("cannot read a message: it is broken")

// checkLimits returns an error if m exceeds a limit.
func (m *Message) checkLimits() error {
	switch {
	case len(m.Key) > MaxKey:
		return fmt.Errorf("cannot send a message: its key has %d bytes, %d at most", len(m.Key), MaxKey)
	case len(m.Note) > MaxNote:
		return fmt.Errorf("cannot send a message: its note has %d bytes, %d at most", len(m.Note), MaxNote)
	case len(m.FDs) > MaxFDs:
		return fmt.Errorf("cannot send a message: it has %d descriptors, %d at most", len(m.FDs), MaxFDs)
	}
	return nil
}

// headerSize is the size of the header before each body: the body's length, and the number of
// descriptors.
const headerSize = 5

// encode returns header and body.
func (m *Message) encode() ([]byte, error) {
	if err := m.checkLimits(); err != nil {
		return nil, err
	}
	b := make([]byte, headerSize, 256)
	flags, isRuntime := byte(0), m.Spec != nil && m.Spec.Cgroup != ""
	for i, set := range []bool{m.Exclusive, m.Fenced, m.Spec != nil, m.Follows, m.EndsWithAgent, m.Terminal, isRuntime, isRuntime && m.Spec.Detaches} {
		if set {
			flags |= 1 << i
		}
	}
	b = append(b, byte(m.Op), flags)
	b = appendString(appendString(b, m.Key), m.Cgroup)
	b = binary.AppendVarint(b, int64(m.PID))
	b = binary.AppendUvarint(b, m.Start)
	b = binary.AppendVarint(b, m.Number)
	b = appendString(b, string(m.Note))
	b = appendFixed(b, m.OOM)
	if isRuntime {
		b = appendString(b, m.Spec.Cgroup)
	}
	if m.Spec != nil {
		b = m.Spec.appendEncoded(b)
	}
	if len(b) > MaxFrame {
		return nil, fmt.Errorf("cannot send a message of %d bytes: %w", len(b), syscall.E2BIG)
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-headerSize))
	b[4] = byte(len(m.FDs))
	return b, nil
}

func (s *Spec) appendEncoded(b []byte) []byte {
	b = appendString(appendString(b, s.Path), s.Dir)
	for _, list := range [][]string{s.Argv, s.Env} {
		b = binary.AppendVarint(b, int64(len(list)))
		for _, word := range list {
			b = appendString(b, word)
		}
	}
	b = appendFixed(b, s.Limits)
	numbers := []int{s.Umask, s.Keep, len(s.Files)}
	numbers = append(numbers, s.Files...)
	if c := s.Cred; c != nil {
		numbers = append(numbers, int(c.Uid), int(c.Gid))
		for _, g := range c.Groups {
			numbers = append(numbers, int(g))
		}
	}
	for _, n := range numbers {
		b = binary.AppendVarint(b, int64(n))
	}
	return b
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// reader decodes a body. After the first error it returns zeros, and bad is set.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) readByte() byte {
	if len(r.b) == 0 {
		r.bad = true
		return 0
	}
	c := r.b[0]
	r.b = r.b[1:]
	return c
}

func (r *reader) readUvarint() uint64 {
	n, size := binary.Uvarint(r.b)
	return n * uint64(r.consumeBytes(size))
}

func (r *reader) readVarint() int64 {
	n, size := binary.Varint(r.b)
	return n * int64(r.consumeBytes(size))
}

// consumeBytes skips size bytes and returns 1. If size is not positive, which is how package binary
// reports a malformed number, it sets bad and returns 0.
func (r *reader) consumeBytes(size int) int {
	if size <= 0 {
		r.b, r.bad = nil, true
		return 0
	}
	r.b = r.b[size:]
	return 1
}

func (r *reader) readString() string {
	n := r.readUvarint()
	if n > uint64(len(r.b)) {
		r.b, r.bad = nil, true
		return ""
	}
	s := string(r.b[:n])
	r.b = r.b[n:]
	return s
}

func (r *reader) readStrings() []string {
	n := r.readVarint()
	if n < 0 || n > maxWords || n > int64(len(r.b)) {
		r.b, r.bad = nil, true
		return nil
	}
	list := make([]string, n)
	for i := range list {
		list[i] = r.readString()
	}
	return list
}

// decodeMessage decodes the body of a message.
func decodeMessage(body []byte) (*Message, error) {
	r := reader{b: body}
	m := &Message{Op: Op(r.readByte())}
	flags := r.readByte()
	m.Exclusive, m.Fenced = flags&1 != 0, flags&2 != 0
	m.EndsWithAgent, m.Terminal = flags&16 != 0, flags&32 != 0
	m.Key, m.Cgroup, m.Follows = r.readString(), r.readString(), flags&8 != 0
	m.PID = int(r.readVarint())
	m.Start, m.Number = r.readUvarint(), r.readVarint()
	if note := r.readString(); note != "" {
		m.Note = []byte(note)
	}
	m.OOM = readFixed[OOM](&r)
	cgroup := ""
	if flags&64 != 0 {
		cgroup = r.readString()
	}
	if flags&4 != 0 {
		m.Spec = r.readSpec()
		m.Spec.Cgroup, m.Spec.Detaches = cgroup, cgroup != "" && flags&128 != 0
	}
	if r.bad || len(r.b) > 0 || m.checkLimits() != nil {
		return nil, errBroken
	}
	return m, nil
}

func (r *reader) readSpec() *Spec {
	s := &Spec{Path: r.readString(), Dir: r.readString(), Argv: r.readStrings(), Env: r.readStrings()}
	s.Limits = readFixed[Limits](r)
	s.Umask, s.Keep = int(r.readVarint()), int(r.readVarint())
	n := r.readVarint()
	if n < 0 || n > MaxFDs {
		r.bad = true
		return s
	}
	for range n {
		s.Files = append(s.Files, int(r.readVarint()))
	}
	if len(r.b) == 0 {
		return s
	}
	s.Cred = &syscall.Credential{Uid: uint32(r.readVarint()), Gid: uint32(r.readVarint())}
	for len(r.b) > 0 && !r.bad {
		s.Cred.Groups = append(s.Cred.Groups, uint32(r.readVarint()))
	}
	return s
}

// Check reports whether a Spawn has a program, and all descriptors that its Spec names.
func (m *Message) Check() bool {
	s := m.Spec
	if s == nil || len(s.Argv) == 0 || s.Keep < 0 || s.Keep > len(m.FDs) {
		return false
	}
	return !slices.ContainsFunc(s.Files, func(at int) bool { return at < -1 || at >= s.Keep })
}

const (
	// UsualStop is how long children may take to exit if it is unknown when the node will be killed.
	// Docker kills it after 10 s.
	UsualStop = 8 * time.Second
	// Forever is a stop time without a limit.
	Forever time.Duration = 1 << 62
)

// Ending says how to stop a process. It is the part of a note that a keeper reads, so that the keeper
// can stop children when their agent cannot. It is stored as JSON.
type Ending struct {
	Name    string // for the log
	StopSig syscall.Signal
	Grace   time.Duration
	StopAt  time.Duration `json:",omitempty"` // the BootTime at which the stop signal was sent; 0 = not sent
	// HookUntil is set if the agent has begun the stop with a hook. The hook may run until this
	// BootTime.
	HookUntil time.Duration `json:",omitempty"`
	// PostponedAt is the last BootTime at which the agent of a stopping node said that it will stop the process later.
	PostponedAt time.Duration `json:",omitempty"`
}

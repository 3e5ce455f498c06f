package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"syscall"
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

// ChildFile begins the Key of a Store for a descriptor of a child. There may be MaxChildFiles of them.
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
	// Running: the node has begun its work.
	Running
	// Spawn starts a process: Spec, Exclusive, Note. The answer is Spawned or Failed.
	Spawn
	// Signal sends the signal Number to the process group. If Note is set, it replaces the stored
	// one.
	Signal
	// Note replaces the note that is stored with the process.
	Note
	// Forget removes a process that has ended.
	Forget
	// Hold lets exclusive processes run until Number, a BootTime in nanoseconds.
	Hold
	// Store stores a descriptor under Key, in place of an earlier one. Without a descriptor, it
	// only closes the earlier one.
	Store
	// LastWord: the agent is about to end. Note says why, for people.
	LastWord
	// Status: the service manager is to show Note. Keepers of 042555e ignore it.
	Status
	// StopTime: the service manager gives the children Number nanoseconds to end when the node stops.
	StopTime
	// Stop is Signal for the stop signal. From then on the other processes of the child may outlast its
	// main one: it has ended with the last of them.
	Stop
	// Follow makes the process of PID and Start the main one of the child, and implies Follows.
	Follow
)

// Messages of a keeper to its agent.
const (
	// Welcome: PID is that of the keeper, Key the marker in the environment of all children. Number
	// is how many nanoseconds these have to end when the node stops; 0: the keeper does not know.
	Welcome Op = iota + 64
	// Life is a process that the keeper has: PID, Start, Number (the BootTime of its fork), Note,
	// and the descriptors that are stored with it. If it has ended, its Exited follows.
	Life
	// Stored is a descriptor that an agent stored under Key.
	Stored
	// Attached ends the answer to Attach.
	Attached
	// Swept: Number processes were killed.
	Swept
	// Spawned: PID and Start are those of the new process. Note says which limits are not enforced.
	Spawned
	// Failed: Number is the error of fork or exec. Fenced: it is exclusive, and such processes may
	// not run now. Note says which required limits cannot be enforced, if that is the reason.
	Failed
	// Exited: Number is the wait status. Each agent gets it again, until one sends Forget. Fenced:
	// the keeper has killed the process because its time was over. Note names the processes that
	// were killed after a Stop, or else those that the main process left behind.
	Exited
	// Unsent: the signal could not be sent; Number is the error.
	Unsent
	// Yield asks the agent to end without its children.
	Yield
	// Waits: a process of the child has ended, and the keeper waits for PID now. Number is the wait
	// status of the main process, or -1 if that runs.
	Waits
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
	OOM       *OOM // of Exited, if that is why
	// Cgroup, of Spawned and Life, is the folder of the child's cgroup; "" = none.
	Cgroup string
	// Follows, of Spawn: when the main process ends, the others are not killed. The agent answers Waits
	// with Follow or with SIGKILL.
	Follows bool
	// FDs are descriptors that go with it. The receiver must close its copies. Send closes those of
	// the sender, unless Lent is set.
	FDs  []int
	Lent bool
	// Sent, if set, is called when the descriptors of this message and of all before it are not needed any
	// more, or the connection has ended. It must not wait.
	Sent func()
	// Short: some descriptors are missing, because the receiver had none left.
	Short bool
}

// Spec says what to fork and execute.
type Spec struct {
	Path, Dir string
	Argv, Env []string
	Umask     int // -1 = as it is
	Cred      *syscall.Credential
	Limits    *Limits // nil = none
	// Files has, for each descriptor of the child, its index in Message.FDs, or -1 for /dev/null.
	// The keeper stores those from index Keep on for as long as it has the process.
	Files []int
	Keep  int
}

var errBroken = errors.New("cannot read a message: it is broken")

// check returns an error if m exceeds a limit.
func (m *Message) check() error {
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

// header is the size of what comes before each body: its length, and the number of its descriptors.
const header = 5

// encode returns header and body.
func (m *Message) encode() ([]byte, error) {
	if err := m.check(); err != nil {
		return nil, err
	}
	b := make([]byte, header, 256)
	flags := byte(0)
	for i, set := range []bool{m.Exclusive, m.Fenced, m.Spec != nil, m.Follows} {
		if set {
			flags |= 1 << i
		}
	}
	b = append(b, byte(m.Op), flags)
	b = appendText(appendText(b, m.Key), m.Cgroup)
	b = binary.AppendVarint(b, int64(m.PID))
	b = binary.AppendUvarint(b, m.Start)
	b = binary.AppendVarint(b, m.Number)
	b = appendText(b, string(m.Note))
	b = appendFixed(b, m.OOM)
	if m.Spec != nil {
		b = m.Spec.append(b)
	}
	if len(b) > MaxFrame {
		return nil, fmt.Errorf("cannot send a message of %d bytes: %w", len(b), syscall.E2BIG)
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-header))
	b[4] = byte(len(m.FDs))
	return b, nil
}

func (s *Spec) append(b []byte) []byte {
	b = appendText(appendText(b, s.Path), s.Dir)
	for _, list := range [][]string{s.Argv, s.Env} {
		b = binary.AppendVarint(b, int64(len(list)))
		for _, word := range list {
			b = appendText(b, word)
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

func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// reader decodes a body. After the first error it returns zeros, and bad is set.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.bad = true
		return 0
	}
	c := r.b[0]
	r.b = r.b[1:]
	return c
}

func (r *reader) unsigned() uint64 {
	n, size := binary.Uvarint(r.b)
	return n * uint64(r.skip(size))
}

func (r *reader) number() int64 {
	n, size := binary.Varint(r.b)
	return n * int64(r.skip(size))
}

// skip returns 1, or 0 for a number that is broken.
func (r *reader) skip(size int) int {
	if size <= 0 {
		r.b, r.bad = nil, true
		return 0
	}
	r.b = r.b[size:]
	return 1
}

func (r *reader) text() string {
	n := r.unsigned()
	if n > uint64(len(r.b)) {
		r.b, r.bad = nil, true
		return ""
	}
	s := string(r.b[:n])
	r.b = r.b[n:]
	return s
}

func (r *reader) words() []string {
	n := r.number()
	if n < 0 || n > maxWords || n > int64(len(r.b)) {
		r.b, r.bad = nil, true
		return nil
	}
	list := make([]string, n)
	for i := range list {
		list[i] = r.text()
	}
	return list
}

// decode reads a body.
func decode(body []byte) (*Message, error) {
	r := reader{b: body}
	m := &Message{Op: Op(r.byte())}
	flags := r.byte()
	m.Exclusive, m.Fenced = flags&1 != 0, flags&2 != 0
	m.Key, m.Cgroup, m.Follows = r.text(), r.text(), flags&8 != 0
	m.PID = int(r.number())
	m.Start, m.Number = r.unsigned(), r.number()
	if note := r.text(); note != "" {
		m.Note = []byte(note)
	}
	m.OOM = readFixed[OOM](&r)
	if flags&4 != 0 {
		m.Spec = r.spec()
	}
	if r.bad || len(r.b) > 0 || m.check() != nil {
		return nil, errBroken
	}
	return m, nil
}

func (r *reader) spec() *Spec {
	s := &Spec{Path: r.text(), Dir: r.text(), Argv: r.words(), Env: r.words()}
	s.Limits = readFixed[Limits](r)
	s.Umask, s.Keep = int(r.number()), int(r.number())
	n := r.number()
	if n < 0 || n > MaxFDs {
		r.bad = true
		return s
	}
	for range n {
		s.Files = append(s.Files, int(r.number()))
	}
	if len(r.b) == 0 {
		return s
	}
	s.Cred = &syscall.Credential{Uid: uint32(r.number()), Gid: uint32(r.number())}
	for len(r.b) > 0 && !r.bad {
		s.Cred.Groups = append(s.Cred.Groups, uint32(r.number()))
	}
	return s
}

// Check tells whether a Spawn has a program, and all descriptors that its Spec names.
func (m *Message) Check() bool {
	s := m.Spec
	if s == nil || len(s.Argv) == 0 || s.Keep < 0 || s.Keep > len(m.FDs) {
		return false
	}
	for _, at := range s.Files {
		if at < -1 || at >= s.Keep {
			return false
		}
	}
	return true
}

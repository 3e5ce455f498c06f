package history

import (
	"cmp"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/tree"
)

// Time is a point in time, in nanoseconds of the machine's CLOCK_MONOTONIC.
type Time int64

// Sub returns the duration from u to t.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Add returns the time d after t.
func (t Time) Add(d time.Duration) Time { return t + Time(d) }

// Never is later than every other Time.
const Never = Time(1<<63 - 1)

// Now returns the current time of CLOCK_MONOTONIC.
func Now() Time {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts) // fails for unknown clocks only
	return Time(ts.Nano())
}

// At converts a time that this process got from time.Now. It returns 0 for the zero time.
func At(t time.Time) Time {
	if t.IsZero() {
		return 0
	}
	return Now().Add(-time.Since(t))
}

// Run describes a run: its options, and when its phases began.
type Run struct {
	Workload string        `json:"workload"`
	Nemeses  []string      `json:"nemeses"`
	Backend  string        `json:"backend"`
	Profile  string        `json:"profile"`
	Seed     uint64        `json:"seed"`
	Length   time.Duration `json:"length"`
	Binary   string        `json:"binary,omitempty"` // the version that the nodes reported
	Nodes    []string      `json:"nodes"`
	Checkers []string      `json:"checkers"`
	Children []Child       `json:"children"`
	MaxNames int           `json:"max_names,omitempty"` // the limit of the named pool, if there is one

	Began  Time `json:"began"`  // the clients started
	Faults Time `json:"faults"` // the earliest time for a fault
	Healed Time `json:"healed"` // all faults were healed
	Ended  Time `json:"ended"`  // the clients stopped; the final reads follow
	Killed Time `json:"killed"` // the nodes were killed, so that their disks can be read
	// Settled is the time after Healed at which all expected children ran again. It is 0 if they never
	// did.
	Settled Time `json:"settled"`
	// Term and Index are the raft term and the log index before the first fault. Only runs with loads have them.
	Term  uint64 `json:"term,omitempty"`
	Index uint64 `json:"index,omitempty"`

	// Listed holds the problems that nodes listed during the run, and Uncured the problems that they
	// still listed at the end.
	Listed  []Listed `json:"listed,omitempty"`
	Uncured []string `json:"uncured,omitempty"`
	// Summaries has the times in which the nodes answered with a list.
	Summaries []Summary `json:"summaries,omitempty"`
}

// Listed records that the node By listed a problem for some time.
type Listed struct {
	By   string `json:"by"`
	Kind string `json:"kind"`
	Node string `json:"node,omitempty"`
	// Path is empty if the problem concerns a node or the whole cluster.
	Path   string `json:"path,omitempty"`
	IsInfo bool   `json:"info,omitempty"`
	// HasDown says that children were down because of the problem.
	HasDown bool `json:"down,omitempty"`
	From    Time `json:"from"`
	To      Time `json:"to"`
}

// Summary records that the node By kept answering with the same problems and the same sentence, such as "All right".
type Summary struct {
	By       string `json:"by"`
	Sentence string `json:"sentence"`
	From     Time   `json:"from"`
	To       Time   `json:"to"`
}

// Child describes a worker of the workload, and what the checkers expect of it.
type Child struct {
	Path      string `json:"path"`
	Exclusive bool   `json:"exclusive,omitempty"`
	// Permanent means that the child must run unless a fault prevents it.
	Permanent bool `json:"permanent,omitempty"`
	// Named means that the child is an instance of the named pool, so it must run only while the pool has its name.
	Named bool `json:"named,omitempty"`
	// Watched means that the child has a liveness check. It may hang or wait for its node, but must then be listed as a problem.
	Watched bool `json:"watched,omitempty"`
	// MayHaveStandIn means that the child is the only instance behind a port, and may have an extra instance, such as a stand-in.
	MayHaveStandIn bool `json:"may_have_stand_in,omitempty"`
	// Group is the supervisor whose strategy ties the child to its siblings. Place is the child's
	// position in that supervisor's start order.
	Group string `json:"group,omitempty"`
	Place int    `json:"place,omitempty"`
	// Restarts and Period are the restart limit. The limit is not checked if Period is 0.
	Restarts int           `json:"restarts,omitempty"`
	Period   time.Duration `json:"period,omitempty"`
}

// OpType is a step of an operation.
type OpType string

// Conflict is the error of a Swap that failed because the register had another value.
const Conflict = "conflict"

// Refused is the error of a request that the cluster's state does not allow.
const Refused = "refused"

// An operation begins with Invoke and has at most one outcome: OK, Fail (it certainly had no effect) or
// Info (it may take effect at any later time).
const (
	Invoke OpType = "invoke"
	OK     OpType = "ok"
	Fail   OpType = "fail"
	Info   OpType = "info"
)

// Kind says what an operation does.
type Kind string

// Kinds of operations.
const (
	Write  Kind = "write"  // sets a register to Value
	Read   Kind = "read"   // reads a register; "" means that it does not exist
	Delete Kind = "delete" // deletes a register
	Swap   Kind = "swap"   // sets a register to Value if it holds Expect
	Add    Kind = "add"    // adds an element to the set
	List   Kind = "list"   // lists the set
	Start  Kind = "start"  // starts a child, as an operator would
	Stop   Kind = "stop"
	Pause  Kind = "pause" // pauses a child: no process of it starts until the Resume
	Resume Kind = "resume"
	Reset  Kind = "reset" // resets a child's restart window
	Look   Kind = "look"  // any request, only to see whether it is answered

	AddNames    Kind = "add-names" // adds Values to the named pool
	RemoveNames Kind = "remove-names"
	ListNames   Kind = "list-names"
)

// Limits are the error codes that mean that a documented limit was reached and the request had no
// effect.
var Limits = map[string]bool{"busy": true, "too_large": true, Refused: true}

// Op is the invocation or the outcome of a client's operation.
type Op struct {
	Time    Time     `json:"time"`
	Type    OpType   `json:"type"`
	Process int      `json:"process"` // a client takes a new number after each Info
	ID      string   `json:"id"`      // identifies the operation; the log has it as the command's author
	Node    string   `json:"node"`    // the node that received the request
	Kind    Kind     `json:"kind"`
	Key     string   `json:"key,omitempty"`
	Value   string   `json:"value,omitempty"`
	Expect  string   `json:"expect,omitempty"` // only for Swap
	Values  []string `json:"values,omitempty"` // only for List, and for the kinds about names
	Index   uint64   `json:"index,omitempty"`  // the log index in the response
	Error   string   `json:"error,omitempty"`
	Final   bool     `json:"final,omitempty"` // a read at the end of the run
}

// Fault is one fault, from its first effect to its last.
type Fault struct {
	Nemesis string `json:"nemesis"`
	// With names the combination that this fault was part of, such as "partition-one+kill-agent". It is
	// empty if the fault came alone. Each part of a combination is a separate Fault.
	With     string            `json:"with,omitempty"`
	What     string            `json:"what"`
	Nodes    []string          `json:"nodes"`
	Start    Time              `json:"start"`
	End      Time              `json:"end"`
	Evidence map[string]uint64 `json:"evidence"`
	// Benign, Clock, Quorum, Down, Planned and Load are explained at Traits in package nemesis.
	Benign  bool `json:"benign,omitempty"`
	Clock   bool `json:"clock,omitempty"`
	Quorum  bool `json:"quorum,omitempty"`
	Down    bool `json:"down,omitempty"`
	Planned bool `json:"planned,omitempty"`
	Load    bool `json:"load,omitempty"`
	// NotStarted is the number of children of a load that never began their work.
	NotStarted int `json:"not_started,omitempty"`
	// Effects are what the fault was observed to do to nodes. They do not depend on the name of the
	// nemesis.
	Effects []Effect `json:"effects,omitempty"`
	// Exits record how nodes exited that must not run: copies of nodes, and nodes that a recovery left
	// behind.
	Exits []Exit `json:"exits,omitempty"`
	// Returns has an entry for each child that ran before and after the nemesis stop-all, by path: its node before, and its node after.
	Returns map[string][2]string `json:"returns,omitempty"`
}

// LoadTreePrefix begins the name of each tree whose children make a load.
const LoadTreePrefix = "load-"

// Exit records how a node exited by itself.
type Exit struct {
	Node string `json:"node"` // "copy of n3"
	Code int    `json:"code"` // Endless if it kept running
	// Met means that the original node still runs at the address that it had when it was copied. The
	// copy may find it there, and then refuses to start with exit code 1.
	Met bool `json:"met,omitempty"`
}

// Endless is the Code of a node that did not exit.
const Endless = -2

// EffectKind is the kind of an Effect.
type EffectKind string

// The effects of a fault that change what is guaranteed for a node.
const (
	// Frozen means that all processes of the nodes were stopped, including the children.
	Frozen EffectKind = "frozen"
	// CutOff means that packets of the nodes could not reach a majority of voters.
	CutOff EffectKind = "cut off"
	// Recovered means that all nodes were down, and the named node was made the only voter of the
	// cluster. Log entries that it did not have are lost.
	Recovered EffectKind = "recovered"
)

// Effect is a condition that certainly held for some nodes between From and To.
type Effect struct {
	Kind  EffectKind `json:"kind"`
	Nodes []string   `json:"nodes"`
	From  Time       `json:"from"`
	To    Time       `json:"to"`
	// Index is the last entry of the log that was recovered.
	Index uint64 `json:"index,omitempty"`
}

// Name returns the name of the combination that the fault was part of, or else of its nemesis.
func (f Fault) Name() string { return cmp.Or(f.With, f.Nemesis) }

// Real reports whether there is any evidence that the fault took effect.
func (f Fault) Real() bool {
	for _, n := range f.Evidence {
		if n > 0 {
			return true
		}
	}
	return false
}

// BeatType is the type of a Beat.
type BeatType string

// A life is one process of a child. It begins with Born and ends with Gone, which means that the kernel
// closed its socket.
const (
	Born BeatType = "born"
	Here BeatType = "here" // it runs
	Term BeatType = "term" // it was asked to stop
	Ends BeatType = "ends" // it is about to exit by itself
	Gone BeatType = "gone"
)

// Beat is a message from a child, or the record that its process is gone.
type Beat struct {
	Time Time     `json:"time"` // taken by the child; for Gone, by the tester
	Type BeatType `json:"type"`
	Life int      `json:"life"` // number of the process in this run

	// The remaining fields are set only for Born.
	Child      string `json:"child,omitempty"`
	Generation uint64 `json:"generation,omitempty"`
	Epoch      uint64 `json:"epoch,omitempty"`
	Node       string `json:"node,omitempty"`
	Boot       string `json:"boot,omitempty"` // the machine's boot ID
	PID        int    `json:"pid,omitempty"`
	Reason     string `json:"reason,omitempty"`
	// Every is the interval between the child's beats, if it is longer than the default.
	Every time.Duration `json:"every,omitempty"`
	// SinceFork is how long the process needed from its fork to this beat, or 0 if that is not known.
	SinceFork time.Duration `json:"since_fork,omitempty"`
}

// Attempt is one attempt to add one to a register that checks epochs.
type Attempt struct {
	Time       Time   `json:"time"`
	Life       int    `json:"life"`
	Child      string `json:"child"`
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Accepted   bool   `json:"accepted"`
	Value      uint64 `json:"value"` // the register's value after the attempt
}

// StoredType is the type of a Stored.
type StoredType string

// What a life reports about its volume and its shipped files.
const (
	Opened   StoredType = "opened"   // it found Value, Gaps and Mapped in its volume
	Saved    StoredType = "saved"    // Value is on disk
	Flushed  StoredType = "flushed"  // Mapped is on disk
	Verified StoredType = "verified" // it has checked its shipped files
)

// Stored is a report of a life about its volume or its shipped files.
type Stored struct {
	Time  Time       `json:"time"` // taken by the child: before it reads, or after it has synced
	Type  StoredType `json:"type"`
	Life  int        `json:"life"`
	Child string     `json:"child"`
	Node  string     `json:"node"`
	// Value is the counter in the file that is synced after each write. Gaps is how many of the values before it are missing.
	Value uint64 `json:"value,omitempty"`
	Gaps  int    `json:"gaps,omitempty"`
	// Mapped is the counter in the file that is written through mmap.
	Mapped uint64 `json:"mapped,omitempty"`
	// Fault says what is wrong with the shipped files.
	Fault string `json:"fault,omitempty"`
}

// Request is a client's request to the register behind a port, sent as a line of JSON. It is a Read, or
// a Write of a value that no other client writes.
type Request struct {
	Kind  Kind   `json:"kind"`
	Value string `json:"value,omitempty"`
}

// Reply is the response to a Request: the register's value, the process that responded, and the time at
// which it responded.
type Reply struct {
	Value      string `json:"value"`
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Said       Time   `json:"said"`
}

// Before reports whether r is from an older process than other.
func (r Reply) Before(other Reply) bool {
	return r.Generation < other.Generation || r.Generation == other.Generation && r.Epoch < other.Epoch
}

// Exchange is one request through a relay, with its reply or an error.
type Exchange struct {
	Request
	Node  string `json:"node"` // the node that the client ran on
	Began Time   `json:"began"`
	Ended Time   `json:"ended"`
	// Fresh is set on the first request of a connection. Began is then the time of the dial.
	Fresh bool   `json:"fresh,omitempty"`
	Reply Reply  `json:"reply,omitzero"`
	Error string `json:"error,omitempty"`
}

// Seen is one event that a subscriber received.
type Seen struct {
	Time       Time   `json:"time"`
	Subscriber int    `json:"subscriber"`
	Node       string `json:"node"` // the node that the subscriber was connected to
	Index      uint64 `json:"index"`
	N          int    `json:"n"`
	Kind       string `json:"kind"`
	Path       string `json:"path,omitempty"`
	Verdict    string `json:"verdict,omitempty"`
	Sentence   string `json:"sentence"`
}

// Probe is a node's response to a health request.
type Probe struct {
	Time     Time   `json:"time"`
	Answered Time   `json:"answered"`
	Node     string `json:"node"`
	Status   int    `json:"status"` // the HTTP status; 0 if there was no response
	Says     string `json:"says"`   // the health status in the response, or the error
	Leader   string `json:"leader,omitempty"`
}

// Ready reports whether the node responded that it can serve.
func (p Probe) Ready() bool { return p.Status == 200 && p.Says == "ok" && p.Leader != "" }

// Sample is the resource usage of a node's agent at one point in time.
type Sample struct {
	Time    Time   `json:"time"`
	Node    string `json:"node"`
	PID     int    `json:"pid"`
	Files   int    `json:"files"`
	Threads int    `json:"threads"`
	Memory  int64  `json:"memory"` // resident bytes
	// Waited is the total time for which the agent's threads waited for a processor.
	Waited time.Duration `json:"waited"`
	// Children is the number of children that run on the node.
	Children int `json:"children,omitempty"`
}

// Log is what the data dirs hold after the run.
type Log struct {
	Disks []Disk `json:"disks"`
	// Common is the index at which the states of the disks are compared. Commands and their results are
	// recorded up to the last index that a majority of the disks has.
	Common    uint64            `json:"common"`
	Names     map[string]string `json:"names"` // node names by ID
	Commands  []Command         `json:"commands"`
	Ends      []End             `json:"ends"`
	Decisions []tree.Decision   `json:"decisions"`
	Records   []Record          `json:"records"`
	// Complete means that the log was read from its first entry, so nothing is missing.
	Complete bool `json:"complete"`
}

// Disk is what one node stored.
type Disk struct {
	Node    string  `json:"node"`
	First   uint64  `json:"first"`
	Last    uint64  `json:"last"`
	Entries []Entry `json:"entries"`
	// State is the hash of the state at Log.Common; "" if the disk is behind.
	State string `json:"state"`
	Error string `json:"error,omitempty"` // why the disk could not be read
}

// Entry is one entry of a raft log.
type Entry struct {
	Index uint64 `json:"i"`
	Term  uint64 `json:"t"`
	Hash  string `json:"h"` // of type and data
}

// Command is a user's command in the log. If Type is "lost", it instead records that the node By was
// declared lost, and Request is the reason. If Type is "suspect", it records that the node By became suspect.
type Command struct {
	Index   uint64 `json:"index"`
	Type    string `json:"type"`
	By      string `json:"by"`
	Request string `json:"request"`
	Error   string `json:"error,omitempty"` // why the command was refused
}

// End is an event in the log that reports the end of a life. Decided says whether it led to a decision.
// A repeated report does not.
type End struct {
	Index   uint64     `json:"index"`
	Path    string     `json:"path"`
	Epoch   tree.Epoch `json:"epoch"`
	Type    string     `json:"type"`
	Decided bool       `json:"decided"`
}

// Record is one entry of the event stream, as the state kept it.
type Record struct {
	Index    uint64 `json:"i"`
	N        int    `json:"n"`
	Sentence string `json:"s"`
}

package lab

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Lab is a cluster of real nodes. Only one goroutine may inject faults. Nodes and the read-only methods
// of Node may be called from any goroutine.
type Lab interface {
	// Can returns the faults that this lab supports. It may be called before Start.
	Can() Caps
	// Start creates Config.Nodes nodes, and returns once all are alive and enough of them vote (see
	// Settle).
	Start(ctx context.Context) error
	// Close heals, kills and removes everything. Logs stay, see Node.Log.
	Close() error
	// Nodes returns all nodes in the order in which they joined. It includes nodes that have left,
	// because their processes may still run (see Node.Left).
	Nodes() []Node
	// Join adds a node and returns once it is alive.
	Join(ctx context.Context) (Node, error)
	// Leave removes a node from the cluster permanently, through another node. It does not stop the
	// node's process.
	Leave(ctx context.Context, n Node) error
	// Network controls network faults. It is nil without CanCut.
	Network() Network
	// PowerCut simulates a simultaneous loss of power on nodes: all data that they did not sync is lost.
	// Afterwards the nodes are down, their disks are as after a reboot, and Node.Start starts them. It
	// needs CanPowerCut.
	PowerCut(ctx context.Context, nodes ...Node) (Lost, error)
	// Upgrade replaces the binary of a running node without touching its
	// children. It needs CanUpgrade.
	Upgrade(ctx context.Context, n Node) error
	// Machines changes the addresses and data dirs of nodes. It is nil without CanMove.
	Machines() Machines
	// Witness returns the folder that the tester shares with all nodes. It is the place for the
	// children's program and for the tester's socket.
	Witness() Place
}

// Place is a shared folder with its two paths.
type Place struct {
	Here  string // the path for the tester
	There string // the path for children
}

// Node is one node of a lab.
type Node interface {
	Name() string
	// IP is the node's address in the cluster's network. It may not be reachable
	// from the tester: use HTTP.
	IP() string
	// HTTP returns a client for the node's API at URL. Network faults do not affect the client, and it
	// has no timeout.
	HTTP() *http.Client
	// DataDir is the node's data dir as the tester can read it.
	DataDir() string
	// Log returns the path of the file with the node's output from all its starts.
	Log() string

	// Start starts the node if it is down, and otherwise does nothing. Overlapping faults may call it
	// concurrently.
	Start(ctx context.Context) error
	// Kill kills the keeper, the agent and the children at once. Unlike a power cut, it leaves the disk
	// intact.
	Kill() error
	// Stop shuts the node down gracefully.
	Stop(ctx context.Context) error
	// Freeze stops every process of the node. Thaw resumes them: first the keeper, then the agent, then
	// the children.
	Freeze() error
	Thaw() error

	// Boot returns how often the node has been started.
	Boot() int
	// Left reports whether the node was removed from the cluster.
	Left() bool
	// Keeper returns the process that the lab started, and Agent the keeper's child that talks to the
	// cluster. Both return an error if there is no such process now.
	Keeper() (Proc, error)
	Agent() (Proc, error)
	// Children are all processes below the keeper that are not the agent.
	Children() ([]Proc, error)

	// Disk controls faults of the data dir's disk. It is nil without CanDiskFull.
	Disk() Disk
	// Clock controls the node's clock. It is nil without CanClock.
	Clock() Clock
}

// Proc identifies a process. Pids are reused, but pairs of pid and start time are not.
type Proc struct {
	PID   int    `json:"pid"`
	Start uint64 `json:"start"` // clock ticks since the machine's boot
}

// Ports is a set of a node's ports. A packet matches if its source or destination port is in the set.
type Ports uint8

// The ports of a node, and sets of them. Other is all further traffic.
const (
	Gossip  Ports = 1 << iota // 7400, TCP and UDP
	Cluster                   // 7401: raft, sessions, joins
	API                       // 7402: also requests that nodes forward
	Other

	AllPorts = Gossip | Cluster | API | Other
)

// String names the set.
func (p Ports) String() string {
	if p == AllPorts {
		return "all ports"
	}
	var names []string
	for i, name := range []string{"gossip", "cluster", "api", "other"} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, "+")
}

// Rule says what happens to the packets of one directed link. The zero Rule is a healthy link.
type Rule struct {
	Cut       bool          `json:"cut,omitempty"`
	Delay     time.Duration `json:"delay,omitempty"`
	Jitter    time.Duration `json:"jitter,omitempty"`    // the maximum extra delay; may reorder packets
	Loss      float64       `json:"loss,omitempty"`      // 0 to 1
	Duplicate float64       `json:"duplicate,omitempty"` // 0 to 1
	Reorder   float64       `json:"reorder,omitempty"`   // the share of packets that is delayed by a further Delay+Jitter+5 ms
	Rate      int64         `json:"rate,omitempty"`      // bytes per second; 0 is no limit
}

// Traffic counts packets of one directed link since the lab began.
type Traffic struct {
	Passed     uint64 `json:"passed"`
	Cut        uint64 `json:"cut"` // dropped by a cut
	Lost       uint64 `json:"lost"`
	Delayed    uint64 `json:"delayed"`
	Duplicated uint64 `json:"duplicated"`
	Reordered  uint64 `json:"reordered"`
}

// Network is the network between nodes. Names are those of nodes.
type Network interface {
	// Set replaces the rule for packets from one node to another on the given ports. Without CanShape,
	// only Cut may be set.
	Set(from, to string, ports Ports, rule Rule) error
	// Heal makes every link healthy.
	Heal() error
	// Traffic returns the counters for packets from one node to another, or the sum over all links if
	// both names are empty.
	Traffic(from, to string) (Traffic, error)
}

// Disk is the disk that holds a node's data dir.
type Disk interface {
	// Fill uses up all free space, and returns how many bytes that took.
	Fill() (int64, error)
	// Free gives the space back.
	Free() error
}

// ClockFault describes how a clock is skewed. The zero value is a correct clock.
type ClockFault struct {
	Wall time.Duration `json:"wall,omitempty"` // added to the time of day
	Mono time.Duration `json:"mono,omitempty"` // added to the monotonic and boot time clocks
	Rate int64         `json:"rate,omitempty"` // how much faster those two clocks run, in parts per million; may be negative
}

// Clock is the clock that the processes of a node (not its children) see.
type Clock interface {
	// Set replaces the current skew with f. What Mono and Rate have added so far stays, because a
	// monotonic clock must not go back. So the zero ClockFault corrects only the time of day and the
	// rate.
	Set(f ClockFault) error
	// Reads returns how often the processes read a skewed clock.
	Reads() (uint64, error)
}

// Lost is the evidence of a power cut. Two marker files are written to each disk just before the cut.
// The synced file must survive, and the unsynced file must be lost.
type Lost struct {
	Kept uint64 `json:"kept"` // disks on which the synced mark is there
	Gone uint64 `json:"gone"` // disks on which the mark that was not synced is gone
}

// Caps is a set of faults that a lab supports.
type Caps uint32

// Faults.
const (
	CanKill      Caps = 1 << iota // Node.Kill, Start, Stop; signals to processes
	CanPause                      // SIGSTOP of single processes
	CanFreeze                     // Node.Freeze and Thaw
	CanCut                        // Network with Cut, by direction and port
	CanShape                      // Network with all of Rule
	CanDiskError                  // strace may inject errors into system calls
	CanDiskFull                   // Node.Disk
	CanPowerCut                   // Lab.PowerCut
	CanClock                      // Node.Clock
	CanJoin                       // Lab.Join and Leave
	CanUpgrade                    // Lab.Upgrade
	CanMove                       // Lab.Machines
	CanDiskHang                   // HangDisk
	CanLoad                       // children may use up the machine, because RaisePriority protects the tester
	CanDiskFlood                  // the data dirs share a real disk
)

var capNames = []string{"kill", "pause", "freeze", "cut", "shape", "disk-error", "disk-full", "power-cut", "clock", "join", "upgrade", "move", "disk-hang", "load", "disk-flood"}

// Has reports whether c includes all of want.
func (c Caps) Has(want Caps) bool { return c&want == want }

// String names the faults.
func (c Caps) String() string {
	var names []string
	for i, name := range capNames {
		if c&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "nothing"
	}
	return strings.Join(names, ", ")
}

// Config says what lab to make. Zero values are defaults.
type Config struct {
	// Backend is "netns" (default), "loopback" or "compose".
	Backend string
	// Nodes is the number of nodes. The default is 5, or 3 for compose, as in docker-compose.yml.
	Nodes   int
	Profile string // selfware-node's --profile; "" is lan
	// Binary is the selfware-node to run. If empty it is built from this module
	// into the temporary folder of the lab.
	Binary string
	// Dir is where logs are kept (Dir/NAME.log). It must exist. Data dirs are
	// elsewhere: on tmpfs, loop images or volumes.
	Dir string
	// Seed seeds the random numbers of the switch.
	Seed uint64
	// Clocks asks for CanClock. The nodes then run a build of this module whose clocks can be skewed,
	// and Binary is ignored. See the function Clocks.
	Clocks bool
	// PowerCuts asks for CanPowerCut: each data dir is on a disk image of its own.
	PowerCuts bool
	// Tags are build tags for a binary that the lab builds.
	Tags     string
	LogLevel string // of the nodes; "" is debug
	// Project names a compose project that is already running. The compose back-end refuses that, so
	// leave it empty, and the lab creates its own project.
	Project string
	// HungDisks asks for CanDiskHang: each node has its binary and data dir on a disk image of its own.
	HungDisks bool
	// Stores gives each node a disk on which it can keep shipped files and volumes: not a tmpfs, and large enough.
	Stores bool
	// RealDisk asks for CanDiskFlood: all data dirs are on the disk of /var/tmp. That disk is never filled or cut off.
	RealDisk bool
}

// Unable is the error for a lab or a fault that is not possible on this machine. The tester then exits
// with code 2, not 1.
type Unable struct{ Why string }

// Error says why.
func (u *Unable) Error() string { return "cannot test here: " + u.Why }

func newUnableError(format string, args ...any) error { return &Unable{fmt.Sprintf(format, args...)} }

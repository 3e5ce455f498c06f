package agent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// Defaults and fixed times of an agent.
const (
	DefaultRedial      = 100 * time.Millisecond
	DefaultDialTimeout = 5 * time.Second
	DefaultSendTimeout = 10 * time.Second
	// redialMax is the longest pause between two dials. After an election, a node should find the new
	// leader in less time than the election took.
	redialMax = 250 * time.Millisecond
	// refusedPause is the pause after a leader has refused the node.
	refusedPause = 5 * time.Second
	// byeTimeout is how long Run waits, before it returns, for its last message to be sent.
	byeTimeout = time.Second
)

// Event is an event from the process table.
type Event = runner.Event

// Launch says which process to start.
type Launch struct {
	tree.Ref
	Program *tree.Program
	// Exclusive means that the process may run only until the deadline set by Processes.Hold.
	Exclusive bool
	// LeaseOnly is copied from tree.Order.LeaseOnly.
	LeaseOnly bool
	// Paused means that no health check may end the process. See Processes.SetPaused.
	Paused bool
	// Tail means that if the process fails, its last event must include the end of its output.
	Tail bool
	// IsWake means that the life was asleep, so a client waits for the process.
	IsWake bool
	// Restarts is how often the node has restarted this life without a leader. The same life may be
	// started again, with a higher number, when its process has ended.
	Restarts int
	// Env is KEY=VALUE, sorted, one entry for each key.
	Env []string
	// Secrets are values that only the process may know.
	Secrets runner.Secrets
	// Listens lists the process's ports. Without a startup check, the process counts as started once it
	// listens on them. Memo is stored with the process, for the Ports of the next agent.
	Listens []sockets.Port
	Memo    string
	// Folders are the shipped files and the volumes of the process; nil if it has none.
	Folders *claim.Folders
	// Hostname and Hosts are the name and the /etc/hosts of a container.
	Hostname, Hosts string

	access *netmap.Access // nil without a container
	// defaultHostname and aliases are as in oci.Container.
	defaultHostname string
	aliases         map[string]string
	writers         map[string][]claim.Writer // as in runner.Spec
}

// Processes is the process table of this node. Its methods do not block. The results arrive as events,
// whose Key is Key(ref).
type Processes interface {
	// Start starts a process. After an error, there is no process and no event will come.
	Start(Launch) error
	// Stop stops a process gracefully, and kills it after its grace. It ignores unknown processes.
	Stop(ref tree.Ref, reason string)
	// Hold lets exclusive processes run until a time on Config.Clock. Then they are killed, whatever
	// happens to the agent. The latest call counts. Before the first call, no exclusive process may run.
	Hold(until time.Duration)
	// Settle records that the leader knows about the exit of this process. Until then, each new agent
	// gets the exit event again. Starting the same life again has the same effect.
	Settle(ref tree.Ref)
	// Live returns the processes that have not exited. For a new agent it also returns exited processes
	// that are not settled; events will say how they exited.
	Live() []link.Life
	// Events returns the channel of events. The agent is its only reader. It is closed when the table
	// ends.
	Events() <-chan Event

	// The following methods change a process that is starting or running. They ignore unknown processes.

	// SetStop gives a process the StopSignal and the Grace of p.
	SetStop(ref tree.Ref, p *tree.Program)
	// SetPaused changes Launch.Paused. After a pause, each check has its whole time again.
	SetPaused(ref tree.Ref, paused bool)
	// SetLogAge changes the maximum age of the logs of a process.
	SetLogAge(ref tree.Ref, age time.Duration)
	// SetHosts changes the /etc/hosts of a container.
	SetHosts(ref tree.Ref, text string)
	// UpdateFolders changes Launch.Folders for a start that waits for its volumes.
	UpdateFolders(ref tree.Ref, f *claim.Folders)
	// Renew gives the process the files of l.Secrets. If any file has changed, it also sends the signal
	// l.Program.OnSecret.
	Renew(l Launch)
	// Hurry announces that a process which is being stopped will be killed when left has passed.
	Hurry(ref tree.Ref, left time.Duration)
	// ReloadFiles answers runner.Changed with a reload.
	ReloadFiles(ref tree.Ref)

	// MarkAsleep says whether Config.WaitingStarts of the next agent must list a life as one that sleeps when it has no process.
	MarkAsleep(ref tree.Ref, isAsleep bool)

	// Retain frees the resources that are kept from one process of a child to the next, for all children
	// for which wanted returns false.
	Retain(wanted func(path string) bool)
}

// Config is what an agent needs.
type Config struct {
	// Node describes the node to the leader. ID and Name are required.
	Node link.Node
	// Labels, if set, returns the current labels of the node, which replace those in Node. Call
	// Agent.Introduce when they change.
	Labels func() map[string]string
	// Runner is the process table. Required.
	Runner Processes
	// Ports may be nil if no child has or uses ports.
	Ports Ports
	// Folders returns where the shipped files and the volumes of a program are on this node, with the volumes
	// in the order of the program. It must not block. It may be nil if no child has files or volumes.
	Folders func(treeName, instance string, p *tree.Program) *claim.Folders
	// CheckProgram, if set, returns what this node lacks to start a program, for a life that begins asleep. It may block.
	CheckProgram func(*tree.Program) error
	// MeasureMemory, if set, measures the node and the children with the given pids. It may block. Without it, a deploy wakes
	// sleepers at once.
	MeasureMemory func(pids []int) Memory
	// Placed, if set, reports whether a child is assigned to this node. Orders do not show that, because
	// a child that waits for its siblings has no order.
	Placed func(path string) bool
	// Dial opens a session with the leader, or with a node that redirects. It is called again after
	// each session. The context lasts as long as the session, and Dial must return when it ends.
	// Close of the link must end a Send or Recv that blocks. Required.
	Dial func(context.Context) (link.Link, error)

	// Redial is the first pause after a failed dial. It doubles up to 250 ms (or Redial, if that is
	// longer). Each pause is up to half shorter, at random. 0 = DefaultRedial.
	Redial time.Duration
	// DialTimeout bounds one dial. 0 = DefaultDialTimeout.
	DialTimeout time.Duration
	// SendTimeout ends a session if the leader does not read a message for so long, or sends
	// nothing for so long at its beginning. 0 = DefaultSendTimeout.
	SendTimeout time.Duration
	// Silence ends a session on which nothing has arrived for so long. It must be clearly longer
	// than the pause between the leader's pings. 0 = never: then the link itself must notice a dead
	// peer.
	Silence time.Duration
	// Alone is how long the agent must be without a settled session before it restarts children itself,
	// within the restart limits in their orders. 0 = never.
	Alone time.Duration
	// Reported lists earlier starts of the node (Node.Boot) whose agent ended with AllReported.
	Reported []string
	// WaitingStarts has the keys (see ParseKey) of the runs that the previous agent was ordered to start, but never forked.
	// It also lists the sleepers; see runner.CutAsleepMark.
	WaitingStarts []string
	// Seed seeds the random part of the pauses. Each node needs a different seed.
	Seed uint64

	// End, if set, stops the children when the ctx of Run has ended. While it runs, each child that has
	// exited may start on another node. When End returns, the agent sends Bye, and the leader starts all
	// remaining children elsewhere.
	End func()

	// Lease has the times of the lease that exclusive children need. With the zero Lease, they
	// never run.
	Lease Lease
	// Clock is the time since the machine booted, including suspension. Leases use it. Nil =
	// CLOCK_BOOTTIME.
	Clock func() time.Duration

	// Health, if set, delivers the health of the node whenever it changes. Each session begins with the
	// last value.
	Health <-chan link.Health

	// KeeperChecks, if set, signals each check of the keeper. The main loop then calls AnswerKeeper, which must not block.
	KeeperChecks <-chan struct{}
	AnswerKeeper func()

	// Env is added to the environment of each child. Keys of the program override it.
	Env map[string]string
	// Logger; nil = discard.
	Logger *slog.Logger
}

// Validate returns the first fault of c.
func (c *Config) Validate() error {
	switch {
	case c.Node.ID == "" || c.Node.Name == "":
		return errors.New("cannot use agent config: Node needs ID and Name")
	case c.Runner == nil:
		return errors.New("cannot use agent config: Runner is missing")
	case c.Dial == nil:
		return errors.New("cannot use agent config: Dial is missing")
	case c.KeeperChecks != nil && c.AnswerKeeper == nil:
		return errors.New("cannot use agent config: KeeperChecks needs AnswerKeeper")
	case c.Redial < 0 || c.DialTimeout < 0 || c.SendTimeout < 0 || c.Silence < 0 || c.Alone < 0:
		return errors.New("cannot use agent config: a time is negative")
	}
	return c.Lease.validate()
}

func (c *Config) applyDefaults() {
	c.Redial = cmp.Or(c.Redial, DefaultRedial)
	c.DialTimeout = cmp.Or(c.DialTimeout, DefaultDialTimeout)
	c.SendTimeout = cmp.Or(c.SendTimeout, DefaultSendTimeout)
	if c.Ports == nil {
		c.Ports = noPorts{}
	}
	if c.Clock == nil {
		c.Clock = runner.BootTime
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
}

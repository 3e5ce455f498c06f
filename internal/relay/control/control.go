package control

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// Machine gives access to the processes and ports of a node. Its methods do not block. Relays are
// numbered from 1.
type Machine interface {
	// Relays returns the numbers of the running relays, and for each whether it runs this binary.
	Relays() map[int]bool
	// StartRelay starts a relay. Unless after is 0, the new relay takes over the sockets of the relay
	// with that number.
	StartRelay(number, after int) error
	KillRelay(number int)
	// DialRelay connects to the relay.Config.Control listener of a relay.
	DialRelay(ctx context.Context, number int) (net.Conn, error)
	// Reserve keeps other nodes on the machine from assigning a port until release is called. If running
	// is false, it also fails if any program uses the port.
	Reserve(port int, running bool) (release func(), err error)
	// Listener names the program that listens on a port of localhost. It returns "" if no program does.
	Listener(sockets.Port) string
	// Serves reports whether a process is up and ready, and not about to end.
	Serves(tree.Ref) bool
	// SocketDir creates a folder for the Unix sockets of named instances. All programs of the node can enter it, and it
	// lasts as long as they do.
	SocketDir() (string, error)

	// ContainerNetwork returns the network of the node's containers. It always returns the same value, which is nil on
	// a simulated machine.
	ContainerNetwork() *nodenet.Network
	// Containers returns the node's containers, sorted by path.
	Containers() []netmap.Container
	// NetworkOf returns the value of sockets.Port.Netns for the ports of a container.
	NetworkOf(tree.Ref) string
}

// Config is what a Controller needs. Every field but IsUnhealthy, Filter and Members is required.
type Config struct {
	Machine Machine
	// Node returns the current description of the node. Host is the address at which other nodes reach
	// it.
	Node func() relay.Node
	Host string
	// Relabel is called when Labels has changed. It must not call the Controller.
	Relabel func()
	// IsUnhealthy reports whether a process is being stopped because it has failed its liveness check.
	IsUnhealthy func(tree.Ref) bool
	// Filter closes the ports of programs to other machines. With it, Members must return link.Absent.Members as far as the
	// node knows them without a leader.
	Filter  Filter
	Members func() []string
	// Seed is for the choice of ports, and of the addresses of named instances.
	Seed   uint64
	Logger *slog.Logger
}

// relayTimeout is how long starts and stops wait for a relay that does not answer.
const relayTimeout = 2 * time.Second

// Controller implements agent.Ports.
type Controller struct {
	cfg           Config
	changed, kick chan struct{} // capacity 1; changed wakes the agent, and kick wakes Run
	wg            sync.WaitGroup

	mu    sync.Mutex
	known link.PortsDown
	// fromLeader is true once the addresses come from a leader, and not from a relay. listedAt is when
	// the addresses arrived.
	fromLeader     bool
	listedAt       time.Time
	declared       map[int]bool // all ports that the addresses use
	follow         map[string]bool
	gate           int
	leaderOutdated bool   // the leader has not received the current follow and gate
	seq            uint64 // of the last message to the leader
	labels         map[string]string
	lease          time.Duration
	runs           map[string]*run          // by path
	defaultDrains  map[string]time.Duration // by tree
	nextPort       uint64
	services       netns.Services // nil until the node is asked to run a container
	named          namedBook
	sleep          sleepBook
	servedNames    uint64 // link.PortsUp.NamedIndex
	network        containerNetwork
	filter         filterState

	node     relay.Node
	sessions map[int]*session // by the number of the relay
	started  time.Time        // when the last relay was started
	failures int              // consecutive relays that exited soon after their start
	leaving  bool
}

// New returns a Controller. Run starts it.
func New(cfg Config) *Controller {
	return &Controller{
		cfg: cfg, changed: make(chan struct{}, 1), kick: make(chan struct{}, 1), known: link.PortsDown{Addresses: new(link.Addresses)},
		follow: make(map[string]bool), runs: make(map[string]*run), sessions: make(map[int]*session), nextPort: cfg.Seed,
		named: newNamedBook(), network: newContainerNetwork(cfg.Machine),
		sleep: sleepBook{sleepers: make(map[string]*sleeper), lastRound: cfg.Seed}, // a relay may still be in a round of the previous agent
	}
}

// Changed implements agent.Ports.
func (c *Controller) Changed() <-chan struct{} { return c.changed }

// Learn implements agent.Ports.
func (c *Controller) Learn(d *link.Down) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d.Ports != nil {
		c.fromLeader = c.fromLeader || d.Ports.Addresses != nil
		c.mergePorts(*d.Ports)
	}
	if d.Full && !c.fromLeader { // the leader would have sent any addresses by now
		c.fromLeader = true
		c.mergePorts(link.PortsDown{Addresses: new(link.Addresses), Named: link.NamedInstances{IsComplete: true}})
	}
	for i := range d.Orders {
		if p := d.Orders[i].Program; p != nil {
			c.followUsedAddresses(p)
			if p.Container != nil {
				c.enableServices()
			}
		}
	}
}

// mergePorts merges news into the known state, and passes it on to the relays. The caller holds mu.
func (c *Controller) mergePorts(news link.PortsDown) {
	c.known.Merge(news)
	c.named.forgetRemoved(news.Named)
	c.queueUpdate(func(s *session) { s.next.Ports.Merge(news) })
	if news.Network.Mesh != nil || news.Network.Neighbors != nil || news.Absent != nil {
		c.network.isStale = true
		wait.Wake(c.network.wake)
	}
	c.filter.isStale = c.filter.isStale || news.Addresses != nil || news.Absent != nil || news.Sites != nil
	if news.Addresses == nil {
		return
	}
	c.filter.indexAddresses(news.Addresses.List)
	ids := make(map[string]bool)
	c.listedAt = time.Now()
	c.declared = make(map[int]bool)
	for _, a := range news.Addresses.List {
		ids[a.ID()] = true
		c.declared[a.At] = true
		c.declared[a.Publish] = true
		c.declared[a.Listen] = true
		c.declared[a.Inside] = true
		if a.Publish != 0 || a.HasURL {
			c.followAddress(a.ID())
		}
	}
	c.updateServices()
	c.updateDefaultDrains()
	followed := len(c.follow)
	maps.DeleteFunc(c.follow, func(id string, _ bool) bool { return !ids[id] })
	maps.DeleteFunc(c.known.Routes, func(id string, _ []link.Backend) bool { return !ids[id] })
	c.leaderOutdated = c.leaderOutdated || len(c.follow) != followed
	if len(ids) == 0 {
		c.setFaults(nil)
	} else {
		c.wakeAgentAfterRelayTimeout()
	}
	wait.Wake(c.changed)
	wait.Wake(c.kick)
}

// wakeAgentAfterRelayTimeout makes the agent ask MayStart again when it no longer waits for the relay.
func (c *Controller) wakeAgentAfterRelayTimeout() {
	time.AfterFunc(relayTimeout, func() { wait.Wake(c.changed) })
}

func (c *Controller) followUsedAddresses(p *tree.Program) {
	for _, use := range p.Uses {
		if a := c.findAddress(use); a != nil {
			c.followAddress(a.ID())
		}
	}
}

func (c *Controller) followAddress(id string) {
	if !c.follow[id] {
		c.follow[id], c.leaderOutdated = true, true
		wait.Wake(c.changed)
	}
}

// findAddress returns the address that a value of Program.Uses refers to, or nil. The caller holds mu.
func (c *Controller) findAddress(use string) *link.Address {
	list := c.known.Addresses.List
	for i := range list {
		if list[i].Is(use) && list[i].HasServiceAddress() {
			return &list[i]
		}
	}
	return nil
}

// Tell implements agent.Ports.
func (c *Controller) Tell(hello bool) *link.PortsUp {
	if hello && c.network.nodeNetwork != nil {
		c.sendNodeIfChanged() // Run may not have begun, and the key of the mesh depends on it
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	network := c.takeNetworkReport(hello)
	if !c.leaderOutdated && network == nil && (!hello || c.known.Addresses.Sum == "" && c.gate == 0) {
		return nil
	}
	c.seq++
	up := &link.PortsUp{Seq: c.seq, Follow: slices.Sorted(maps.Keys(c.follow)), NamedIndex: c.servedNames, Network: network}
	c.leaderOutdated = false
	if c.fromLeader {
		up.Sum = c.known.Addresses.Sum
	}
	if c.gate != 0 {
		up.Gate = net.JoinHostPort(c.cfg.Host, strconv.Itoa(c.gate))
	}
	return up
}

// MayStart implements agent.Ports. After the addresses have changed, every program waits until the relay
// serves them, because a program may have an address in its own files.
func (c *Controller) MayStart(p *tree.Program) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, use := range p.Uses {
		if c.findAddress(use) == nil {
			return false
		}
	}
	if c.known.Addresses.Sum == "" || time.Since(c.listedAt) >= relayTimeout {
		return true
	}
	s := c.activeRelay()
	return c.servesCurrentAddresses(s) && (p.Container == nil || c.services == nil || s.report.ServesContainers)
}

// Hold implements agent.Ports.
func (c *Controller) Hold(until time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lease = until
	c.queueUpdate(func(*session) {})
}

// Labels returns the node's own labels, plus labels that name the addresses which the node cannot serve.
func (c *Controller) Labels(own map[string]string) map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.labels) == 0 {
		return own
	}
	all := maps.Clone(c.labels)
	maps.Copy(all, own)
	return all
}

// setFaults turns the faults that the relay reports into labels. The caller holds mu.
func (c *Controller) setFaults(faults []relay.Fault) {
	labels := make(map[string]string)
	for _, f := range faults {
		key := tree.TakenLabel + f.ID
		if f.Published {
			key = tree.UnpublishedLabel + f.ID
		}
		labels[key] = f.Why
		if c.labels[key] == "" {
			c.cfg.Logger.Warn("a port is not served on this node", "port", f.ID, "why", f.Why)
		}
	}
	// A changed reason alone is not worth a new session: the program that holds the port may restart all
	// the time.
	if !maps.EqualFunc(labels, c.labels, func(_, _ string) bool { return true }) {
		c.cfg.Relabel()
	}
	c.labels = labels
}

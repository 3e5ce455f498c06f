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

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// Machine has the processes and the ports of a node. Its methods return at once. Relays have numbers from 1 on.
type Machine interface {
	// Relays returns those that run, and for each whether it is of this binary.
	Relays() map[int]bool
	// StartRelay starts one. It takes over the sockets of the relay after, unless that is 0.
	StartRelay(number, after int) error
	KillRelay(number int)
	// DialRelay connects to its relay.Config.Control.
	DialRelay(ctx context.Context, number int) (net.Conn, error)
	// Reserve keeps other nodes of the machine from giving out a port, until release is called. Unless the program
	// is running already, it is an error if anybody has this port.
	Reserve(port int, running bool) (release func(), err error)
	// Listener names the program that listens on a port of localhost; empty if none does.
	Listener(sockets.Port) string
	// Serves tells whether a process is up and ready, and not about to end.
	Serves(tree.Ref) bool
}

// Config is what a Controller needs. Every field is required.
type Config struct {
	Machine Machine
	// Node describes the node as it is now. Host is how others reach it.
	Node func() relay.Node
	Host string
	// Relabel is called when Labels has changed. It must not call the Controller.
	Relabel func()
	// Seed is for the choice of ports.
	Seed   uint64
	Logger *slog.Logger
}

// patience is how long starts and stops wait for a relay that does not answer.
const patience = 2 * time.Second

// Controller implements agent.Ports.
type Controller struct {
	cfg           Config
	changed, kick chan struct{} // capacity 1: for the agent, and for Run
	wg            sync.WaitGroup

	mu    sync.Mutex
	known link.PortsDown
	// taught: the addresses are from a leader, and not from a relay. listed is when they came.
	taught   bool
	listed   time.Time
	declared map[int]bool // all numbers in them
	follow   map[string]bool
	gate     int
	untold   bool   // the leader does not know follow and gate
	seq      uint64 // of what it was told last
	labels   map[string]string
	lease    time.Duration
	runs     map[string]*run // by path
	nextPort uint64

	node     relay.Node
	sessions map[int]*session // by the number of the relay
	started  time.Time        // the last relay
	failures int              // relays in a row that did not last
	leaving  bool
}

// New returns a Controller. Run starts it.
func New(cfg Config) *Controller {
	return &Controller{
		cfg: cfg, changed: make(chan struct{}, 1), kick: make(chan struct{}, 1), known: link.PortsDown{Addresses: new(link.Addresses)},
		follow: make(map[string]bool), runs: make(map[string]*run), sessions: make(map[int]*session), nextPort: cfg.Seed,
	}
}

func poke(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Changed implements agent.Ports.
func (c *Controller) Changed() <-chan struct{} { return c.changed }

// Learn implements agent.Ports.
func (c *Controller) Learn(d *link.Down) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d.Ports != nil {
		c.taught = c.taught || d.Ports.Addresses != nil
		c.learn(*d.Ports)
	}
	if d.Full && !c.taught { // addresses would have come by now
		c.taught = true
		c.learn(link.PortsDown{Addresses: new(link.Addresses)})
	}
	for i := range d.Orders {
		if p := d.Orders[i].Program; p != nil {
			c.followUses(p)
		}
	}
}

// learn notes news, and passes them on. Under mu.
func (c *Controller) learn(news link.PortsDown) {
	c.known.Merge(news)
	c.tell(func(s *session) { s.next.Ports.Merge(news) })
	if news.Addresses == nil {
		return
	}
	ids := make(map[string]bool)
	c.listed, c.declared = time.Now(), make(map[int]bool)
	for _, a := range news.Addresses.List {
		ids[a.ID()], c.declared[a.At], c.declared[a.Publish], c.declared[a.Listen] = true, true, true, true
		if a.Publish != 0 {
			c.startFollowing(a.ID())
		}
	}
	followed := len(c.follow)
	maps.DeleteFunc(c.follow, func(id string, _ bool) bool { return !ids[id] })
	maps.DeleteFunc(c.known.Routes, func(id string, _ []link.Backend) bool { return !ids[id] })
	c.untold = c.untold || len(c.follow) != followed
	if len(ids) == 0 {
		c.setFaults(nil)
	} else {
		time.AfterFunc(patience, func() { poke(c.changed) })
	}
	poke(c.changed)
	poke(c.kick)
}

func (c *Controller) followUses(p *tree.Program) {
	for _, use := range p.Uses {
		if a := c.find(use); a != nil {
			c.startFollowing(a.ID())
		}
	}
}

func (c *Controller) startFollowing(id string) {
	if !c.follow[id] {
		c.follow[id], c.untold = true, true
		poke(c.changed)
	}
}

// find returns the address that a value of Program.Uses means; nil if there is none. Under mu.
func (c *Controller) find(use string) *link.Address {
	list := c.known.Addresses.List
	for i := range list {
		if list[i].Is(use) {
			return &list[i]
		}
	}
	return nil
}

// Tell implements agent.Ports.
func (c *Controller) Tell(hello bool) *link.PortsUp {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.untold && (!hello || c.known.Addresses.Sum == "" && c.gate == 0) {
		return nil
	}
	c.seq++
	up := &link.PortsUp{Seq: c.seq, Follow: slices.Sorted(maps.Keys(c.follow))}
	if c.untold = false; c.taught {
		up.Sum = c.known.Addresses.Sum
	}
	if c.gate != 0 {
		up.Gate = net.JoinHostPort(c.cfg.Host, strconv.Itoa(c.gate))
	}
	return up
}

// MayStart implements agent.Ports. A program may have an address in its own files, so all wait for a new one.
func (c *Controller) MayStart(p *tree.Program) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, use := range p.Uses {
		if c.find(use) == nil {
			return false
		}
	}
	return c.known.Addresses.Sum == "" || time.Since(c.listed) >= patience || c.serving(c.active())
}

// Hold implements agent.Ports.
func (c *Controller) Hold(until time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lease = until
	c.tell(func(*session) {})
}

// Labels returns the labels of a node, with those that say which addresses it cannot serve.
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

// setFaults takes those of the relay. Under mu.
func (c *Controller) setFaults(faults []relay.Fault) {
	labels := make(map[string]string)
	for _, f := range faults {
		key := tree.TakenLabel + f.ID
		if f.Published {
			key = tree.UnpublishedLabel + f.ID
		}
		if labels[key] = f.Why; c.labels[key] == "" {
			c.cfg.Logger.Warn("a port is not served on this node", "port", f.ID, "why", f.Why)
		}
	}
	// Another reason alone is not worth a new session: the other program may restart all the time.
	if !maps.EqualFunc(labels, c.labels, func(_, _ string) bool { return true }) {
		c.cfg.Relabel()
	}
	c.labels = labels
}

package gossip

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/hashicorp/memberlist"
)

// leaveTimeout is the default timeout of Leave.
const leaveTimeout = 5 * time.Second

// Gossip is this node's membership in the gossip. All methods may be called from any goroutine.
type Gossip struct {
	cfg      Config
	timings  Timings
	log      *slog.Logger
	table    *table
	delegate *delegate
	list     *memberlist.Memberlist
	ring     *memberlist.Keyring
	addr     string        // the address that others use
	lock     chan struct{} // held by Leave and Shutdown; a channel, because they wait while holding it
	ended    chan struct{} // closed by stopMemberlist
}

// New listens on the ports and answers other nodes. It contacts nobody; Run and Join do that. If the
// port is taken, the address does not belong to this machine, or the configuration is wrong, the error
// is suitable for users.
func New(c Config) (*Gossip, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	meta, err := c.encodeOwnMeta(c.Meta)
	if err != nil {
		return nil, err
	}
	g := &Gossip{
		cfg: c, timings: Timing(c.Profile), log: c.Logger, table: newTable(Timing(c.Profile)),
		lock: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	g.delegate = &delegate{table: g.table, changed: make(chan struct{}, 1), log: c.Logger}
	g.delegate.meta.Store(&meta)
	if g.ring, err = memberlist.NewKeyring(nil, c.Key); err != nil {
		return nil, err
	}
	if g.list, err = memberlist.Create(c.memberlistConfig(g.delegate, g.ring, c.Logger)); err != nil {
		return nil, explainMemberlistStartError(c, err)
	}
	g.addr = g.list.LocalNode().Address()
	return g, nil
}

// Members returns all known nodes, including this node, with their newest boot, sorted by node id. The
// list is shared, so the caller must not change it.
func (g *Gossip) Members() []Member { return g.table.listMembers(time.Now()) }

// Changed returns a channel that receives a value when Members may have changed. Only one goroutine may
// read from it.
func (g *Gossip) Changed() <-chan struct{} { return g.delegate.changed }

// Addr returns the gossip address of this node that others use.
func (g *Gossip) Addr() string { return g.addr }

// UseKeys replaces the keys. This node encrypts what it sends with key. It also accepts messages
// encrypted with other, unless other is nil. So the nodes can change keys one by one: first each node
// accepts the new key, then each node uses it, and then each node drops the old key.
//
// The keyring never has more than two keys, and only its last key is removed. For any other key,
// memberlist's RemoveKey writes into a list that other goroutines read.
func (g *Gossip) UseKeys(key, other []byte) error {
	drop := func() error {
		keys := g.ring.GetKeys()
		if len(keys) < 2 || bytes.Equal(keys[1], key) || bytes.Equal(keys[1], other) {
			return nil
		}
		return g.ring.RemoveKey(keys[1])
	}
	if err := errors.Join(drop(), g.ring.AddKey(key), g.ring.UseKey(key), drop()); err != nil || other == nil {
		return err
	}
	return g.ring.AddKey(other)
}

// Leave announces that this node is leaving, and ends gossip. A timeout of 0 means 5 s. Gossip also ends
// after an error, but other nodes may then see this node as dead. Later calls do nothing.
func (g *Gossip) Leave(timeout time.Duration) error {
	if timeout <= 0 {
		timeout = leaveTimeout
	}
	g.lock <- struct{}{}
	defer func() { <-g.lock }()
	if g.hasEnded() {
		return nil
	}
	err := errors.Join(g.announceLeave(timeout/2), g.list.Leave(timeout/2))
	time.Sleep(2 * g.timings.GossipInterval) // the last packets must be sent before the sockets are closed
	g.stopMemberlist()
	if err != nil {
		return fmt.Errorf("cannot tell the others that this node leaves: %v", err)
	}
	return nil
}

// announceLeave sets Leaving in the Meta. Other nodes need the flag, because memberlist does not report
// to its delegates whether a node has left or is dead.
func (g *Gossip) announceLeave(timeout time.Duration) error {
	m, err := decodeMeta(gossipName(g.cfg.NodeID, g.cfg.BootID), *g.delegate.meta.Load())
	if err != nil {
		return err
	}
	m.Leaving = true
	encoded, err := m.encode()
	if err != nil {
		return err
	}
	g.delegate.meta.Store(&encoded)
	return g.list.UpdateNode(timeout)
}

// Shutdown ends gossip at once, so that the others see this node as dead. Some goroutines of
// memberlist, and joins that are under way, end within a few seconds. What they report is ignored.
func (g *Gossip) Shutdown() {
	g.lock <- struct{}{}
	defer func() { <-g.lock }()
	if !g.hasEnded() {
		g.stopMemberlist()
	}
}

// stopMemberlist stops memberlist and marks gossip as ended. The caller holds lock.
func (g *Gossip) stopMemberlist() {
	g.delegate.closed.Store(true)
	if err := g.list.Shutdown(); err != nil {
		g.log.Warn("gossip: cannot shut down cleanly", "error", err)
	}
	close(g.ended)
}

func (g *Gossip) hasEnded() bool {
	select {
	case <-g.ended:
		return true
	default:
		return false
	}
}

// Score returns memberlist's health score for this node. It rises when the node's probes fail or other
// nodes suspect it. 0 means healthy.
func (g *Gossip) Score() int { return g.list.GetHealthScore() }

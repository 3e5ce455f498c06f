package gossip

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/selfware/selfware/internal/base/wait"
)

// delegate implements the callbacks of memberlist. They run under memberlist's locks, so they must not
// call memberlist. They may be called after Shutdown, because memberlist does not wait for its
// goroutines. They then do nothing.
type delegate struct {
	table   *table
	changed chan struct{}
	log     *slog.Logger
	meta    atomic.Pointer[[]byte] // the encoded Meta of this node
	closed  atomic.Bool
}

// signalChange wakes the reader of Changed. It never blocks.
func (d *delegate) signalChange() { wait.Wake(d.changed) }

// NodeMeta returns the Meta of this node. Its size was checked before.
func (d *delegate) NodeMeta(int) []byte { return *d.meta.Load() }

// NotifyAlive refuses nodes whose Meta does not match their name.
func (d *delegate) NotifyAlive(n *memberlist.Node) error {
	_, err := decodeMeta(n.Name, n.Meta)
	return err
}

// NotifyJoin is called when a process is alive, for the first time or again.
func (d *delegate) NotifyJoin(n *memberlist.Node) { d.recordAlive(n) }

// NotifyUpdate is called when a process has a new Meta.
func (d *delegate) NotifyUpdate(n *memberlist.Node) { d.recordAlive(n) }

func (d *delegate) recordAlive(n *memberlist.Node) {
	m, err := decodeMeta(n.Name, n.Meta)
	if err != nil || d.closed.Load() {
		return // NotifyAlive has refused it already
	}
	d.table.markAlive(m, n.Address(), time.Now())
	d.signalChange()
}

// NotifyLeave is called when memberlist declares a process dead, or when the process has left. The
// member is Suspect at first. It becomes Dead after Timings.Confirm, which is signalled as another
// change.
func (d *delegate) NotifyLeave(n *memberlist.Node) {
	if d.closed.Load() {
		return
	}
	d.table.markDown(n.Name, time.Now())
	d.signalChange()
	time.AfterFunc(d.table.confirm, d.signalChange)
}

// NotifyConflict is called when two processes use the same gossip name. Boot ids are random, so one
// process must be a copy of the other.
func (d *delegate) NotifyConflict(existing, other *memberlist.Node) {
	m, err := decodeMeta(existing.Name, existing.Meta)
	if err != nil || d.closed.Load() {
		return
	}
	d.table.recordNameClash(m.NodeID, time.Now())
	d.log.Error("gossip: two processes use one boot id", "node", m.NodeID, "addr", existing.Address(), "other", other.Address())
	d.signalChange()
}

// The other callbacks of memberlist are not needed.

func (d *delegate) NotifyMsg([]byte)                {}
func (d *delegate) GetBroadcasts(int, int) [][]byte { return nil }
func (d *delegate) LocalState(bool) []byte          { return nil }
func (d *delegate) MergeRemoteState([]byte, bool)   {}

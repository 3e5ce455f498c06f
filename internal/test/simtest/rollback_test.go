package simtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/lineage"
)

// image is a machine's data dir as it was at a moment: a backup, or what a snapshot of
// the machine holds.
type image struct {
	id   string
	disk *raftstore.Mem
	seq  uint64 // starts by then
	lineage.Lineage
}

// copyDisk returns an image of the machine's disk.
func (m *machine) copyDisk() image {
	m.s.mu.Lock()
	defer m.s.mu.Unlock()
	return image{m.id, m.disk.Copy(), m.seq, m.lineage}
}

// rollback keeps an image of a machine's disk and gives what puts it back, as soon as
// the cluster can bear that.
func (s *sim) rollback(m *machine) (undo func()) {
	img := m.copyDisk()
	return func() { s.rollWhenBearable(m, img, time.Now().Add(rollPatience)) }
}

// rollPatience is how long whoever puts back an image waits until the cluster is whole.
const rollPatience = 30 * time.Second

func (s *sim) rollWhenBearable(m *machine, img image, until time.Time) {
	switch {
	case s.toleratesRollback(m, img):
		m.putBack(img)
	case time.Now().Before(until):
		s.scheduleAfter(500*time.Millisecond, func() { s.rollWhenBearable(m, img, until) })
	}
}

// toleratesRollback reports whether the cluster is whole, and a majority of the voters can do without the
// disk of m, as for a wiped disk. A machine with an older image still votes, although it has forgotten
// entries. So each voter of that majority must know of its newer start (see cluster/starts.go), or have all
// that it forgets.
func (s *sim) toleratesRollback(m *machine, img image) bool {
	if len(s.machines) < 3 || img.id != m.id || !s.isWhole() || !img.isOlderThan(m) {
		return false
	}
	voters, fit := s.leader().voters(), 0
	for _, x := range s.machines {
		if x != m && slices.Contains(voters, x.id) && (img.seq < m.seq && x.knowsCurrentStartOf(m) || x.hasAllOf(m)) {
			fit++
		}
	}
	return 2*fit > len(voters)
}

// isOlderThan reports whether the machine's disk has more than the image.
func (i image) isOlderThan(m *machine) bool {
	last := m.lastLog()
	return i.seq < m.seq || last > 0 && !i.disk.Holds(last)
}

// knowsCurrentStartOf reports whether this machine's replica names the current start of x.
func (m *machine) knowsCurrentStartOf(x *machine) (known bool) {
	m.p.node.Machine().View(func(v fsm.View) {
		n, err := v.Node(x.id)
		known = err == nil && n.Boot == x.p.boot
	})
	return known
}

// hasAllOf: this machine has applied all that another has stored, and is in its term.
func (m *machine) hasAllOf(x *machine) bool {
	return m.index() >= x.lastLog() && m.p.node.Term() >= x.p.node.Term()
}

// lastLog is the index of the last entry of the machine's log.
func (m *machine) lastLog() (index uint64) {
	_, _ = fmt.Sscan(m.p.node.Stats()["last_log_index"], &index)
	return index
}

// putBack is what happens to a machine whose snapshot is put back: a power cut, and a
// boot from an older disk. What others counted on when they had its word for it counts
// (stored).
func (m *machine) putBack(img image) {
	s := m.s
	s.notef("%s gets back an older disk: start %d of %d", m.name, img.seq, m.seq)
	m.cutPower()
	s.mu.Lock()
	s.retired[m.id] = m.disk
	m.newest, m.seq, m.lineage = max(m.newest, m.seq), img.seq, img.Lineage
	s.mu.Unlock()
	m.replaceDisk(img.disk)
	s.countEffectiveFault("rollback")
	m.boot()
}

// recordStaleRefusal records that a node refuses another, or is refused, because a data directory has gone
// back in time. Any goroutine may call it.
func (p *process) recordStaleRefusal(err error) {
	s := p.m.s
	s.mu.Lock()
	defer s.mu.Unlock()
	m := p.m
	if !isStale(err) {
		id, found := between(err.Error(), "cannot talk to node ", ": its data dir has gone back in time")
		i := slices.IndexFunc(s.machines, func(x *machine) bool { return x.id == id && !x.twin })
		if !found || i < 0 {
			return
		}
		m = s.machines[i]
	}
	if now := time.Now(); now.Sub(m.refused) > refusedLately {
		m.refusedSince, m.refused = now, now
	} else {
		m.refused = now
	}
}

// isStale: the other end says that this node's data dir is older than it was.
func isStale(err error) bool {
	text := err.Error() // a refusal in a session is words alone
	return strings.Contains(text, mux.ErrStale.Error()) || strings.Contains(text, "has a newer start than this one") ||
		strings.Contains(text, "this data dir is a copy") || strings.Contains(text, "this data dir was put back") ||
		strings.Contains(text, "runs twice")
}

func between(text, before, after string) (string, bool) {
	_, rest, ok := strings.Cut(text, before)
	if !ok {
		return "", false
	}
	in, _, ok := strings.Cut(rest, after)
	return in, ok
}

const (
	// refusedLately is longer than an agent waits that was refused in its session.
	refusedLately = 15 * time.Second
	// operatorTime is how long a node is refused until somebody has read the log, where
	// it says that the node must join anew with an empty data dir.
	operatorTime = 10 * time.Second
)

// replaceRefusedDisks does what the log of a refused node asks for: it gives the machine an empty disk. A
// node whose disk never went back must not be refused.
func (s *sim) replaceRefusedDisks() {
	for _, m := range s.machines {
		s.mu.Lock()
		refused := time.Since(m.refused) < refusedLately && !m.refused.IsZero() && !m.twin
		waited := m.refused.Sub(m.refusedSince)
		s.mu.Unlock()
		switch {
		case !refused:
		case m.newest == 0:
			s.failf("%s is refused for a disk that is older than it was, and it never was newer", m.name)
		case waited >= operatorTime:
			s.notef("the operator gives %s an empty disk", m.name)
			s.countEffectiveFault("rollback refused")
			m.crash()
			m.wipe()
			m.boot()
		}
	}
}

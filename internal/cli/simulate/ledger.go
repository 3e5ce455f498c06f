package simulate

import (
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Life is a run of a child: one process, from its start to its exit. Open is true if the process was
// still running at the end of the simulation.
type Life struct {
	Path  string        `json:"path"`
	Node  string        `json:"node"`
	Epoch tree.Epoch    `json:"epoch"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Open  bool          `json:"open,omitempty"`
	// StandIn is true if the process was started as a stand-in for the other instances of its child.
	StandIn bool `json:"stand_in,omitempty"`
}

// Gap is a downtime of a child: a period after its first start in which none of its processes ran, and no stand-in for it.
// Open is true if the gap lasted until the end of the simulation.
type Gap struct {
	Path string `json:"path"`
	// Fault is the number of the fault that caused the gap, counted from 1, or 0 if no fault caused it.
	Fault int           `json:"fault"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Open  bool          `json:"open,omitempty"`
}

// Length returns the duration of the gap.
func (g Gap) Length() time.Duration { return g.To - g.From }

// ledger records all processes, the gaps between them, and the times in which a child ran more
// than once.
type ledger struct {
	lives        []Life
	lifeIndex    map[*process]int // index in lives
	running      map[string]int
	gaps         []Gap
	openGap      map[string]int   // path -> index of its current gap
	regular      map[string]bool  // paths that have run other than as an extra instance
	standIns     map[string][]int // path of a child with instances -> indexes in lives
	overlapTotal map[string]time.Duration
	overlapSince map[string]time.Duration // path -> since when more than one process has been running
}

func newLedger() *ledger {
	return &ledger{
		lifeIndex: make(map[*process]int), running: make(map[string]int), openGap: make(map[string]int),
		overlapTotal: make(map[string]time.Duration), overlapSince: make(map[string]time.Duration),
		regular: make(map[string]bool), standIns: make(map[string][]int),
	}
}

func (b *ledger) recordStart(now time.Duration, h *host, p *process) {
	b.lifeIndex[p] = len(b.lives)
	b.lives = append(b.lives, Life{Path: p.path, Node: h.id, Epoch: p.epoch, From: now, StandIn: p.standIn})
	if p.standIn {
		b.standIns[path.Dir(p.path)] = append(b.standIns[path.Dir(p.path)], b.lifeIndex[p])
	}
	if !p.extra {
		b.regular[p.path] = true
	}
	if i, ok := b.openGap[p.path]; ok {
		b.gaps[i].To = now
		delete(b.openGap, p.path)
	}
	b.running[p.path]++
	if b.running[p.path] == 2 {
		b.overlapSince[p.path] = now
	}
}

// recordExit records the exit of a process. fault is the index of the fault that caused it, or -1.
func (b *ledger) recordExit(now time.Duration, p *process, fault int) {
	b.lives[b.lifeIndex[p]].To = now
	delete(b.lifeIndex, p)
	b.running[p.path]--
	switch b.running[p.path] {
	case 0:
		if p.job || p.extra {
			return // jobs and extra instances are not meant to run all the time
		}
		b.openGap[p.path] = len(b.gaps)
		b.gaps = append(b.gaps, Gap{Path: p.path, Fault: fault + 1, From: now})
	case 1:
		b.overlapTotal[p.path] += now - b.overlapSince[p.path]
		delete(b.overlapSince, p.path)
	}
}

// finalize ends the lives and gaps that are still open. It removes from the gaps the times in which a stand-in ran. It
// also removes gaps of length 0, where a process exits at the moment when the next process starts.
func (b *ledger) finalize(now time.Duration) {
	for _, i := range b.lifeIndex { // order-free: each by itself
		b.lives[i].To, b.lives[i].Open = now, true
	}
	for _, i := range b.openGap { // order-free: each by itself
		b.gaps[i].To, b.gaps[i].Open = now, true
	}
	for worker, since := range b.overlapSince { // order-free: sums of their own
		b.overlapTotal[worker] += now - since
	}
	var parts []Gap
	for _, g := range b.gaps {
		parts = append(parts, g.without(b.standInsFor(g.Path))...)
	}
	b.gaps = slices.DeleteFunc(parts, func(g Gap) bool { return g.To == g.From })
}

// standInsFor returns the runs of the stand-ins for an instance, in start order.
func (b *ledger) standInsFor(instance string) (lives []Life) {
	if !b.regular[instance] {
		return nil
	}
	for _, i := range b.standIns[path.Dir(instance)] {
		lives = append(lives, b.lives[i])
	}
	return lives
}

// without returns the parts of g in which none of the lives ran. The lives must be in start order.
func (g Gap) without(lives []Life) (parts []Gap) {
	for _, l := range lives {
		if l.To <= g.From || l.From >= g.To {
			continue
		}
		parts = append(parts, Gap{Path: g.Path, Fault: g.Fault, From: g.From, To: max(g.From, l.From)})
		g.From = min(l.To, g.To)
	}
	return append(parts, g)
}

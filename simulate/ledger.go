package simulate

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Life is a run of a child: one process, from its start to its end. Open: it had not ended.
type Life struct {
	Path  string        `json:"path"`
	Node  string        `json:"node"`
	Epoch tree.Epoch    `json:"epoch"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Open  bool          `json:"open,omitempty"`
}

// Gap is a time, after the first start of a child, in which none of its processes ran. Open: it
// had not ended.
type Gap struct {
	Path string `json:"path"`
	// Fault is the number of the fault that caused it, from 1; 0 if there is none.
	Fault int           `json:"fault"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Open  bool          `json:"open,omitempty"`
}

// Length returns its duration.
func (g Gap) Length() time.Duration { return g.To - g.From }

// ledger records all processes, the gaps between them, and the times in which a child ran more
// than once.
type ledger struct {
	lives   []Life
	life    map[*process]int // its place in lives
	running map[string]int
	gaps    []Gap
	open    map[string]int // path -> its present gap
	twice   map[string]time.Duration
	double  map[string]time.Duration // since when more than one runs
}

func newLedger() *ledger {
	return &ledger{
		life: make(map[*process]int), running: make(map[string]int), open: make(map[string]int),
		twice: make(map[string]time.Duration), double: make(map[string]time.Duration),
	}
}

func (b *ledger) begin(now time.Duration, h *host, p *process) {
	b.life[p] = len(b.lives)
	b.lives = append(b.lives, Life{Path: p.path, Node: h.id, Epoch: p.epoch, From: now})
	if i, ok := b.open[p.path]; ok {
		b.gaps[i].To = now
		delete(b.open, p.path)
	}
	if b.running[p.path]++; b.running[p.path] == 2 {
		b.double[p.path] = now
	}
}

// end records the end of a process. fault counts from 0; -1 is none.
func (b *ledger) end(now time.Duration, p *process, fault int) {
	b.lives[b.life[p]].To = now
	delete(b.life, p)
	switch b.running[p.path]--; b.running[p.path] {
	case 0:
		if p.job {
			return // it is not meant to run all the time
		}
		b.open[p.path] = len(b.gaps)
		b.gaps = append(b.gaps, Gap{Path: p.path, Fault: fault + 1, From: now})
	case 1:
		b.twice[p.path] += now - b.double[p.path]
		delete(b.double, p.path)
	}
}

// close records what has not ended, and removes gaps of length 0, where one process ends at the
// moment in which the next one starts.
func (b *ledger) close(now time.Duration) {
	for _, i := range b.life { // order-free: each by itself
		b.lives[i].To, b.lives[i].Open = now, true
	}
	for _, i := range b.open { // order-free: each by itself
		b.gaps[i].To, b.gaps[i].Open = now, true
	}
	for _, path := range slices.Collect(maps.Keys(b.double)) { // order-free: sums of their own
		b.twice[path] += now - b.double[path]
	}
	b.gaps = slices.DeleteFunc(b.gaps, func(g Gap) bool { return g.To == g.From })
}

package agent

import (
	"cmp"
	"math"
	"reflect"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file decides how many sleepers a deploy may wake on this node. The evidence is the node's free memory, the limit and the
// reservation of each worker, and what earlier processes have used while they started.
//
//   - While no trial runs, a start needs only the least memory that it is expected to use. So a deploy goes on if one worker fits.
//   - Further starts need the most that they may use. So do the starts under way, and a part of the node stays free for clients.
//   - A revision without a limit runs alone until it has been measured, because it may need any amount.

const (
	// headroomShare is the part of the node's memory that concurrent trials leave free, as a divisor.
	headroomShare = 10
	// marginShare is the part that is added to a measured peak, as a divisor.
	marginShare = 4
	// maxRevisions is how many revisions of a pool keep their measurements.
	maxRevisions = 3
)

// Memory is a measurement of the node, in bytes.
type Memory struct {
	// Free is what new processes can get, and Total is the size of the machine or of the cgroup that limits Free.
	Free, Total int64
	// Used has what the child of each requested pid uses.
	Used map[int]int64
}

// poolMemory is what the processes of a pool, or of a single worker, have used on this node.
type poolMemory struct {
	revisions []*revisionMemory // oldest first
	// last is the peak of the latest start that has succeeded.
	last int64
	// lastPath is the worker that was started last.
	lastPath string
}

// revisionMemory is what the processes of one program have used.
type revisionMemory struct {
	program *tree.Program
	// most is the highest peak of any start. least is the lowest peak of a start that has succeeded, or 0 if none has.
	most, least int64
}

// getOrAddRevision returns the measurements for a program.
func (p *poolMemory) getOrAddRevision(program *tree.Program) *revisionMemory {
	program = withoutVolumeState(program)
	for _, r := range slices.Backward(p.revisions) {
		if reflect.DeepEqual(r.program, program) {
			return r
		}
	}
	r := &revisionMemory{program: program}
	p.revisions = append(p.revisions[max(0, len(p.revisions)-maxRevisions+1):], r)
	return r
}

// withoutVolumeState returns a copy of an order's program that is equal for all instances of a revision.
func withoutVolumeState(ordered *tree.Program) *tree.Program {
	p := *ordered
	p.Volumes = slices.Clone(p.Volumes)
	for i := range p.Volumes {
		v := &p.Volumes[i]
		v.Generation, v.Opened, v.Mark = 0, 0, 0
	}
	return &p
}

// demand is the evidence for how much memory one start needs.
type demand struct {
	pool     *poolMemory
	revision *revisionMemory
	// own is the peak of the worker's latest start that has succeeded. Like limit and reserved, it is 0 if there is none.
	own, limit, reserved int64
}

// isOpenEnded reports whether nothing bounds what the start may use.
func (d *demand) isOpenEnded() bool { return d.limit == 0 && d.revision.least == 0 }

// least returns the memory without which the start would probably fail.
func (d *demand) least() int64 {
	return d.capAtLimit(cmp.Or(max(d.own, d.revision.least), d.pool.last, d.reserved))
}

// most returns the memory that the start may come to use.
func (d *demand) most() int64 {
	if d.limit > 0 && d.revision.least == 0 {
		return d.limit
	}
	peak := max(d.least(), d.revision.most)
	return d.capAtLimit(max(peak+peak/marginShare, d.reserved))
}

func (d *demand) capAtLimit(bytes int64) int64 { return min(bytes, cmp.Or(d.limit, bytes)) }

// memoryBudget is what a node can still give to trials.
type memoryBudget struct {
	free, headroom int64
	hasTrials      bool
	// awaitsMeasurement is true if a start that isOpenEnded is under way or waits.
	awaitsMeasurement bool
}

func newMemoryBudget(m Memory) memoryBudget {
	if m.Total == 0 { // a node that cannot be measured must still deploy
		return memoryBudget{free: math.MaxInt64}
	}
	return memoryBudget{free: m.Free, headroom: m.Total / headroomShare}
}

// addStart deducts what a start that is under way may still take. It has already taken used.
func (b *memoryBudget) addStart(d *demand, used int64, isTrial bool) {
	b.free -= max(0, d.most()-used)
	b.hasTrials = b.hasTrials || isTrial
	b.awaitsMeasurement = b.awaitsMeasurement || isTrial && d.isOpenEnded()
}

// findShortage returns what a start needs and what the node can give it. The start may go on if isShort is false.
func (b *memoryBudget) findShortage(d *demand) (s shortage, isShort bool) {
	s = shortage{needed: d.least(), free: b.free}
	if b.hasTrials {
		s = shortage{needed: d.most(), free: b.free - b.headroom, hasTrials: true, awaitsMeasurement: b.awaitsMeasurement}
	}
	return s, s.needed > s.free || s.awaitsMeasurement
}

// shortage is why a start must wait.
type shortage struct {
	needed, free                 int64
	hasTrials, awaitsMeasurement bool
}

func (s shortage) String() string {
	if s.awaitsMeasurement {
		return "the node first tries one worker alone, to see how much its revision needs"
	}
	why := "it needs about " + textutil.Bytes(s.needed) + ", and the node has " + textutil.Bytes(max(0, s.free))
	if s.hasTrials {
		return why + " to spare beside the trials under way"
	}
	return why + " free"
}

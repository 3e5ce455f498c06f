package keeper

import (
	"time"

	"github.com/selfware/selfware/keeper/leftover"
)

// startProofs is how often the clock must have agreed with /proc before it is believed.
const startProofs = 4

// startClock tells the start times of new processes. To read one from /proc costs a fifth of a fork. But it is
// only the tick of wire.BootTime in which the process was made, and most forks begin and end in the same.
type startClock struct {
	agreed  int
	differs bool // this kernel counts otherwise, as that of a sandbox may
}

// startOf returns leftover.Stat.Start of a process that was forked between two moments; 0 without /proc.
func (c *startClock) startOf(pid int, before, after time.Duration) uint64 {
	first, last := uint64(before/tick), uint64(after/tick)
	if first == last && c.agreed >= startProofs && !c.differs {
		return first
	}
	stat, _ := leftover.ReadStat(pid)
	if stat.Start < first || stat.Start > last {
		c.differs = true
	} else if first == last {
		c.agreed++
	}
	return stat.Start
}

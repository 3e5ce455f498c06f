package keeper

import (
	"time"

	"github.com/selfware/selfware/keeper/leftover"
)

// requiredAgreements is how often the clock must have agreed with /proc before startClock relies on it.
const requiredAgreements = 4

// startClock finds the start times of new processes. Reading a start time from /proc costs a fifth of a
// fork. But the start time is just the tick of wire.BootTime in which the process was created, and most
// forks begin and end in the same tick.
type startClock struct {
	agreed  int
	differs bool // this kernel counts differently, as a sandbox's kernel may
}

// startTimeOf returns leftover.Stat.Start of a process that was forked between before and after. It
// returns 0 without /proc.
func (c *startClock) startTimeOf(pid int, before, after time.Duration) uint64 {
	first, last := uint64(before/clockTick), uint64(after/clockTick)
	if first == last && c.agreed >= requiredAgreements && !c.differs {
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

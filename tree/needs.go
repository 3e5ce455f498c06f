package tree

import (
	"strconv"

	"github.com/selfware/selfware/internal/cronstep"
	"github.com/selfware/selfware/tree/rtsignal"
)

// Need is a part of a command that older nodes may not understand.
type Need struct {
	What  string // as users know it: a key of a tree file, a value, or a request
	Level int
}

// NeedsLevel returns the level that the exit needs, or the zero Need if level 0 supports it.
func (x Exit) NeedsLevel() Need {
	if x == ExitOOM || rtsignal.Number(string(x)) != 0 {
		return Need{What: strconv.Quote(string(x)), Level: 1}
	}
	return Need{}
}

// NeedsLevel returns the level that the stop signal needs, or the zero Need if level 0 supports it.
func (p Program) NeedsLevel() Need { return Exit(p.StopSignal).NeedsLevel() }

// NeedsLevel returns the level that the schedule needs, or the zero Need if a leader at level 1 can
// parse it.
func (j Job) NeedsLevel() Need {
	if cronstep.HasLargeStep(j.Schedule) {
		return Need{What: "a step as large as its range in the schedule " + strconv.Quote(j.Schedule), Level: 2}
	}
	return Need{}
}

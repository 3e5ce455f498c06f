package simproc

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/tree"
)

// Server is what a process does on its ports. Its methods return at once, and do not call the Table.
type Server interface {
	// Signal is the stop signal, End the end of the process.
	Signal()
	End()
}

// Serves tells whether a process is up, and was not asked to stop.
func (t *Table) Serves(ref tree.Ref) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.lives[agent.Key(ref)]
	return p != nil && p.up && !p.stopping
}

// Memo is the agent.Launch.Memo of a process, as the next agent finds it.
type Memo struct {
	Text     string
	Stopping bool
}

// Memos lists those of all processes.
func (t *Table) Memos() (all []Memo) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		all = append(all, Memo{t.lives[key].launch.Memo, t.lives[key].stopping})
	}
	return all
}

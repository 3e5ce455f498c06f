package simtest

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
)

// raiseAfter is how long the cluster waits for somebody to go back.
const raiseAfter = 5 * time.Second

// maxLevel returns the newest level that the machine's build knows, or nil if it knows all. In an upgrade,
// n1, n3 and so on begin with the previous release.
func (m *machine) maxLevel() *int {
	if m.s.opt.upgrade && !m.twin && m.boots == 1 && m.name[len(m.name)-1]%2 == 1 {
		return new(release.PreviousLevel)
	}
	return nil
}

// checkLevelIsKnown checks that no build is given entries of a level that it does not know: a real one would
// stop.
func (o *oracle) checkLevelIsKnown(m *machine, data []byte) {
	e, err := fsm.DecodeEntry(data)
	if err != nil || !o.s.opt.upgrade {
		return
	}
	for _, c := range e.Commands {
		if c.Type != fsm.TypeLevel {
			continue
		}
		if most := m.maxLevel(); most != nil && c.Scale.Size > *most {
			o.s.failf("%s knows level %d, and the cluster went over to %d", m.name, *most, c.Scale.Size)
		}
		o.mu.Lock()
		o.counts.raised++
		o.mu.Unlock()
	}
}

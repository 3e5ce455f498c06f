package fsm

import "github.com/selfware/selfware/tree"

// The level is the version of the rules by which all replicas turn an entry into state.
// Everything that Apply leaves in the state is a format: builds that wrote it differently could
// not be in one cluster. So a build knows the rules of every level, and follows those of the
// level in the state. The leader raises the level once every node knows a higher one (package
// cluster). Level 0 has the rules of version 0.1, and is not stored in the state. Level 1 has the
// rules of version 0.2. Neither may change.

// MaxLevel is the newest level that this build knows.
const MaxLevel = 2

// forms names the encoding of the state at each level. Replicas compare their hashes only if it
// is the same.
var forms = [MaxLevel + 1]string{"f842bb55", "level 1", "level 2"}

// NewAt returns an empty machine for a new cluster that begins at a level which all its nodes
// know.
func NewAt(level int) *Machine {
	m := New()
	m.s.level = level
	return m
}

// Level returns the present level of the state.
func (v View) Level() int { return v.s.level }

// raise brings the cluster to a higher level. A build that does not know this level never gets
// here, since it refuses the entry (known).
func (s *state) raise(level int, by string) Result {
	if level <= s.level {
		return Result{Err: tree.ErrStale}
	}
	s.level = level
	s.closeNew()
	s.record(Record{Kind: KindNode, Sentence: s.keep(say("level", num(level), outside(by)))})
	return Result{}
}

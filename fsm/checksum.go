package fsm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/selfware/selfware/link"
)

// This file finds replicas that differ. A checksum entry makes every replica remember the hash of
// its state right after that entry. It may also carry the hash that a majority of the voters had
// for an earlier checksum entry. A replica with another hash for that entry has diverged: it must
// decide nothing before it has taken over the state of the others (P9). The hashes are not part
// of the state: they are in no snapshot, and a restore drops them.

// maxSums is how many hashes a replica remembers. The leader compares each one before it asks for
// the next, so only two are needed.
const maxSums = 8

// sums are the hashes that a replica remembers, oldest first, and the results of comparing them.
type sums struct {
	last   []link.Sum
	agreed uint64    // index of the newest hash that a majority and this replica had
	odd    *Diverged // nil as long as this replica is not known to differ from the majority
	split  uint64    // index of the newest one if no hash had a majority; 0 if one had
}

// Diverged says that this replica differs from the majority.
type Diverged struct {
	Index        uint64
	Ours, Theirs string
	// Told is the entry at which this replica learned of it.
	Told uint64
}

func (e *Diverged) Error() string {
	return fmt.Sprintf("this replica is not equal to the majority's: after log entry %d its state has the hash %s, theirs has %s",
		e.Index, e.Ours, e.Theirs)
}

// Differ returns an error if ours is not the hash that a majority has; nil if they are equal or
// cannot be compared.
func Differ(ours, theirs link.Sum) error {
	if ours.Index != theirs.Index || ours.Form != theirs.Form || ours.Hash == theirs.Hash {
		return nil
	}
	return &Diverged{Index: ours.Index, Ours: ours.Hash, Theirs: theirs.Hash}
}

// formSplit is the form of a sum which says that no hash has a majority. Builds that do not know
// it take it for an unknown encoding, and compare nothing.
const formSplit = "none"

// Split returns what a checksum entry carries if no hash has a majority.
func Split(index uint64) *link.Sum { return &link.Sum{Index: index, Form: formSplit} }

// compare compares the hashes of the majority in an entry with our own.
func (s *sums) compare(index uint64, cmds []Command) (err error) {
	for i := range cmds {
		if theirs := cmds[i].Sum; cmds[i].Type == TypeChecksum && theirs != nil {
			err = errors.Join(err, s.judge(index, *theirs))
		}
	}
	return err
}

func (s *sums) judge(index uint64, theirs link.Sum) error {
	if theirs.Form == formSplit {
		s.split = theirs.Index
		return nil
	}
	s.split = 0
	ours, ok := s.at(theirs.Index)
	if !ok || ours.Form != theirs.Form {
		return nil
	}
	if err := Differ(ours, theirs); err != nil {
		return s.convict(index, err.(*Diverged))
	}
	s.agreed = max(s.agreed, ours.Index)
	if s.odd != nil && s.odd.Index < ours.Index {
		s.odd = nil // the majority's hash is ours again: by now, all run another build
	}
	return nil
}

func (s *sums) convict(index uint64, d *Diverged) error {
	d.Told = index
	if s.odd == nil {
		s.odd = d
	}
	return d
}

func (s *sums) at(index uint64) (link.Sum, bool) {
	for _, sum := range s.last {
		if sum.Index == index {
			return sum, true
		}
	}
	return link.Sum{}, false
}

// remember notes the hash of the state if one of the commands asks for it.
func (m *Machine) remember(cmds []Command) error {
	if !slices.ContainsFunc(cmds, func(c Command) bool { return c.Type == TypeChecksum }) {
		return nil
	}
	hash, err := m.s.checksum()
	if err != nil {
		return fmt.Errorf("cannot hash the state after log index %d: %w", m.s.index, err)
	}
	if len(m.sums.last) >= maxSums {
		m.sums.last = slices.Delete(m.sums.last, 0, len(m.sums.last)-maxSums+1)
	}
	m.sums.last = append(m.sums.last, link.Sum{Index: m.s.index, Hash: hash, Form: forms[m.s.level]})
	return nil
}

// Sum returns the last hash that this replica remembered; false if it has none.
func (m *Machine) Sum() (link.Sum, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if k := len(m.sums.last); k > 0 {
		return m.sums.last[k-1], true
	}
	return link.Sum{}, false
}

// Agreed returns the newest checksum entry after which this replica was equal to a majority; 0 if
// there was none since the last restore.
func (m *Machine) Agreed() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.agreed
}

// Odd says how this replica differs from the majority; nil if it does not, or has taken over
// their state by now.
func (m *Machine) Odd() *Diverged {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.odd
}

// Convict notes that the leader found its own replica to differ.
func (m *Machine) Convict(d *Diverged) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_ = m.sums.convict(m.s.index, d)
}

// Split returns the checksum entry after which replicas differed and no hash had a majority of
// the voters; 0 if one had at the newest that was compared.
func (m *Machine) Split() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.split
}

// Adopt replaces a state that has diverged by the one of from, which must be at the same entry.
// from cannot be used afterwards.
func (m *Machine) Adopt(from *Machine) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s, m.sums = from.s, from.sums
	m.publish()
}

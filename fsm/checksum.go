package fsm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/wire/link"
)

// This file detects replicas whose state differs. A checksum entry makes every replica store the hash of
// its state right after that entry. The entry may also carry the hash that a majority of the voters had
// for an earlier checksum entry. A replica with a different hash for that earlier entry has diverged: it
// must not decide anything until it has copied the state of the others (P9). The hashes are not part of
// the state: they are in no snapshot, and a restore drops them.

// maxSums is how many hashes a replica keeps. The leader compares each hash before it asks for the next,
// so only two are needed.
const maxSums = 8

// checksumHistory holds the recent hashes of a replica, oldest first, and the results of comparing them
// with the majority's.
type checksumHistory struct {
	recent      []link.Sum
	agreedIndex uint64    // index of the newest hash that this replica shared with a majority
	diverged    *Diverged // nil unless this replica is known to differ from the majority
	splitIndex  uint64    // index of the last compared entry if no hash had a majority there; otherwise 0
}

// Diverged is the error for a replica whose state differs from the majority's.
type Diverged struct {
	Index        uint64
	Ours, Theirs string
	// Told is the log index at which this replica learned that it differs.
	Told uint64
}

func (e *Diverged) Error() string {
	return fmt.Sprintf("this replica is not equal to the majority's: after log entry %d its state has the hash %s, theirs has %s",
		e.Index, e.Ours, e.Theirs)
}

// Differ returns a *Diverged if ours differs from theirs, the hash of the majority. It returns nil if
// the hashes are equal or cannot be compared.
func Differ(ours, theirs link.Sum) error {
	if ours.Index != theirs.Index || ours.Form != theirs.Form || ours.Hash == theirs.Hash {
		return nil
	}
	return &Diverged{Index: ours.Index, Ours: ours.Hash, Theirs: theirs.Hash}
}

// formSplit is the Form of a sum that says that no hash has a majority.
const formSplit = "none"

// Split returns the sum that a checksum entry carries if no hash has a majority.
func Split(index uint64) *link.Sum { return &link.Sum{Index: index, Form: formSplit} }

// compareCommands compares the majority's hashes in the commands of an entry with this replica's hashes.
func (s *checksumHistory) compareCommands(index uint64, cmds []Command) (err error) {
	for i := range cmds {
		if theirs := cmds[i].Sum; cmds[i].Type == TypeChecksum && theirs != nil {
			err = errors.Join(err, s.compareWithMajority(index, *theirs))
		}
	}
	return err
}

func (s *checksumHistory) compareWithMajority(index uint64, theirs link.Sum) error {
	if theirs.Form == formSplit {
		s.splitIndex = theirs.Index
		return nil
	}
	s.splitIndex = 0
	ours, ok := s.sumAtIndex(theirs.Index)
	if !ok || ours.Form != theirs.Form {
		return nil
	}
	if err := Differ(ours, theirs); err != nil {
		return s.markDiverged(index, err.(*Diverged))
	}
	s.agreedIndex = max(s.agreedIndex, ours.Index)
	if s.diverged != nil && s.diverged.Index < ours.Index {
		s.diverged = nil // this replica matches the majority again, because all nodes now run another build
	}
	return nil
}

func (s *checksumHistory) markDiverged(index uint64, d *Diverged) error {
	d.Told = index
	if s.diverged == nil {
		s.diverged = d
	}
	return d
}

func (s *checksumHistory) sumAtIndex(index uint64) (link.Sum, bool) {
	for _, sum := range s.recent {
		if sum.Index == index {
			return sum, true
		}
	}
	return link.Sum{}, false
}

// storeChecksum stores the hash of the state if cmds includes a checksum command.
func (m *Machine) storeChecksum(cmds []Command) error {
	if !slices.ContainsFunc(cmds, func(c Command) bool { return c.Type == TypeChecksum }) {
		return nil
	}
	hash, err := m.s.computeChecksum()
	if err != nil {
		return fmt.Errorf("cannot hash the state after log index %d: %w", m.s.index, err)
	}
	if len(m.sums.recent) >= maxSums {
		m.sums.recent = slices.Delete(m.sums.recent, 0, len(m.sums.recent)-maxSums+1)
	}
	m.sums.recent = append(m.sums.recent, link.Sum{Index: m.s.index, Hash: hash, Form: m.s.currentForm()})
	return nil
}

// Sum returns the last hash that this replica stored. It returns false if there is none.
func (m *Machine) Sum() (link.Sum, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if k := len(m.sums.recent); k > 0 {
		return m.sums.recent[k-1], true
	}
	return link.Sum{}, false
}

// Agreed returns the index of the newest checksum entry at which this replica matched a majority. It
// returns 0 if there has been no such entry since the last restore.
func (m *Machine) Agreed() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.agreedIndex
}

// Odd says how this replica differs from the majority. It returns nil if the replica does not differ, or
// has since adopted the majority's state.
func (m *Machine) Odd() *Diverged {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.diverged
}

// Convict records that the leader found its own replica to differ from the majority.
func (m *Machine) Convict(d *Diverged) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_ = m.sums.markDiverged(m.s.index, d)
}

// Split returns the index of the last compared checksum entry if no hash had a majority of the voters
// there. Otherwise it returns 0.
func (m *Machine) Split() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.sums.splitIndex
}

// Adopt replaces a state that has diverged with the state of from, which must be at the same log index.
// from must not be used afterwards.
func (m *Machine) Adopt(from *Machine) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s, m.sums = from.s, from.sums
	m.updateIndexes()
}

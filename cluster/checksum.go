package cluster

import (
	"cmp"
	"errors"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
)

// How often replicas compare themselves (P9): after this many entries, or after this time if
// there was any entry.
const (
	checksumEvery = 2048
	checksumAfter = 60 * time.Second
)

// reportTime is how long voters may take to report their hash. Only after that does a leader
// conclude that no hash has a majority: a new leader has not yet heard from all of them.
const reportTime = 5 * time.Second

// checksum returns the next checksum command, if one is due. It makes every replica remember
// the hash of its state. It also carries the hash that a majority of the voters remembered at
// the previous checksum, so that a replica with another hash notices, or it says that no hash
// has a majority. A leader whose own replica differs from the majority proposes nothing: it
// hands over, and the majority goes on with another leader.
func (l *leader) checksum() []fsm.Command {
	l.updateHalted()
	m := l.n.rep.m
	own, _ := m.Sum()
	doubt := m.Odd() != nil || m.Split() > 0
	due := l.checksumDue(own, doubt)
	if !due && (own.Index == 0 || l.judged != nil && !doubt || !doubt && m.Agreed() >= own.Index && !l.divergedReport(own)) {
		return nil // the reports of all nodes are counted once a tick, not after each entry
	}
	cmd := fsm.Command{Type: fsm.TypeChecksum}
	if own.Index > 0 {
		v := poll(own, l.reports(own, m.Odd() != nil))
		switch {
		case v.outvoted != nil && m.Odd() == nil:
			m.Convict(v.outvoted)
			l.n.rep.differs()
			l.updateHalted()
			return nil
		case v.agreed:
			cmd.Sum = &own
			due = due || v.diverged || doubt
		case v.split && l.allHeard(own):
			cmd.Sum = fsm.Split(own.Index)
			due = due || m.Split() == 0
		}
	}
	if !due {
		return nil
	}
	l.summed, l.recheck = time.Now(), max(0, l.recheck-1)
	return []fsm.Command{cmd}
}

// checksumDue is true if it is time to compare, whatever came out last time. While the leader
// makes no decisions, the log gets nothing but checksums; they go on, for voters that were
// away.
func (l *leader) checksumDue(own link.Sum, doubt bool) bool {
	index := indexOf(l.n.rep.m)
	changed := index - min(own.Index, index)
	return changed >= cmp.Or(l.n.cfg.ChecksumEvery, checksumEvery) || l.recheck == 2 || l.recheck == 1 && l.allHeard(own) ||
		(changed > 0 || doubt) && time.Since(l.summed) >= checksumAfter
}

// divergedReport is true if a node reported another hash for the same entry and does not know
// yet that it differs.
func (l *leader) divergedReport(own link.Sum) bool {
	for _, c := range l.contacts { // order-free: any will do
		if !c.replica.Odd && fsm.Differ(own, c.sum) != nil {
			return true
		}
	}
	return false
}

// allHeard is true if every voter has reported its hash, or has had the time to.
func (l *leader) allHeard(own link.Sum) bool {
	if time.Since(l.summed) >= reportTime {
		return true
	}
	for _, s := range l.n.voters() {
		c := l.contacts[string(s.ID)]
		if string(s.ID) != l.n.cfg.Self.ID && (c == nil || !c.replica.Odd && c.sum.Index != own.Index) {
			return false
		}
	}
	return true
}

// report is the hash that one server reported for the checksum entry in question.
type report struct {
	sum   link.Sum
	voter bool
	self  bool
}

// reports returns one report per server; the sum is zero for those that have reported nothing.
// Replicas that are known to differ count only if the leader's own replica is one of them: a
// majority among those is then the right state.
func (l *leader) reports(own link.Sum, diverged bool) []report {
	voters := make(map[string]bool)
	for _, s := range l.n.voters() {
		voters[string(s.ID)] = true
	}
	self := l.n.cfg.Self.ID
	rs := []report{{own, voters[self], true}}
	delete(voters, self)
	for id, c := range l.contacts { // order-free: poll counts
		if id != self && (diverged || !c.replica.Odd) {
			rs = append(rs, report{sum: c.sum, voter: voters[id]})
			delete(voters, id)
		}
	}
	for range voters { // voters that have no session
		rs = append(rs, report{voter: true})
	}
	return rs
}

// ballot is the result of counting the reports.
type ballot struct {
	agreed   bool          // a majority of the voters has our hash
	diverged bool          // some server has another hash
	split    bool          // the voters have several hashes, and none has a majority
	outvoted *fsm.Diverged // a majority has the same other hash
}

// poll counts the reports against our own hash. A hash needs a majority of all voters, not just
// of those that reported; fewer could be the wrong half.
func poll(own link.Sum, reports []report) (b ballot) {
	voters, votes := 0, make(map[string]int)
	for _, r := range reports {
		voters += count(r.voter)
		if r.sum.Index != own.Index || r.sum.Form != own.Form {
			continue
		}
		b.diverged = b.diverged || r.sum.Hash != own.Hash
		if r.voter {
			votes[r.sum.Hash]++
		}
	}
	b.split = len(votes) > 1
	for hash, n := range votes { // order-free: one at most has a majority
		if 2*n <= voters {
			continue
		}
		b.agreed, b.split = hash == own.Hash, false
		theirs := own
		theirs.Hash = hash
		errors.As(fsm.Differ(own, theirs), &b.outvoted)
	}
	return b
}

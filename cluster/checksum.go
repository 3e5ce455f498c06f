package cluster

import (
	"cmp"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
)

// Replicas compare their hashes (P9) after checksumEvery entries, or after checksumAfter if there was at
// least one entry.
const (
	checksumEvery = 2048
	checksumAfter = 60 * time.Second
)

// hashReportTimeout is how long voters may take to report their hash. A leader waits that long before it
// concludes that no hash has a majority, because a new leader does not have all reports yet.
const hashReportTimeout = 5 * time.Second

// replicaChecks is the leader's state for comparing the replicas, and for halting when they differ.
type replicaChecks struct {
	lastChecksum time.Time // when this leader last proposed a checksum, or began
	// extraChecksums is how many checksums are due soon because a replica was repaired: one to remember
	// a hash, and one to publish the majority's.
	extraChecksums int
	lastStepDown   time.Time // when this leader last tried to hand over; see stepDown

	// Any goroutine may read the following fields.
	halted      atomic.Pointer[haltedError] // set while this leader makes no decisions
	differences sync.Map                    // node id -> how its replica last differed
}

// recordChecksum records that the leader proposes a checksum.
func (c *replicaChecks) recordChecksum(now time.Time) {
	c.lastChecksum = now
	c.extraChecksums = max(0, c.extraChecksums-1)
}

// recordDifference remembers how the replica of a node has differed. If the report is new and the
// replica has been repaired, the replicas are compared again soon.
func (c *replicaChecks) recordDifference(id string, report link.Replica) {
	if was, _ := c.differences.Swap(id, report.Says); was != report.Says && !report.Odd {
		c.extraChecksums = 2
	}
}

// nextChecksum returns the next checksum command, if one is due. The command makes every replica
// remember the hash of its state. It also carries the result of the previous checksum: either the hash
// of the majority of voters, so that a replica with another hash notices, or the fact that no hash has a
// majority.
//
// If the leader's own replica differs from the majority, the leader proposes nothing and transfers its
// leadership.
func (l *leader) nextChecksum() []fsm.Command {
	l.updateHalted()
	m := l.n.rep.m
	own, _ := m.Sum()
	doubt := m.Odd() != nil || m.Split() > 0
	due := l.isChecksumDue(own, doubt)
	if !due && !l.needsHashTally(own, doubt) {
		return nil
	}
	cmd := fsm.Command{Type: fsm.TypeChecksum}
	if own.Index > 0 {
		v := tallyHashes(own, l.collectHashReports(own, m.Odd() != nil))
		switch {
		case v.outvoted != nil && m.Odd() == nil:
			m.Convict(v.outvoted)
			l.n.rep.requestRepair()
			l.updateHalted()
			return nil
		case v.agreed:
			cmd.Sum = &own
			due = due || v.diverged || doubt
		case v.split && l.allHashesReported(own):
			cmd.Sum = fsm.Split(own.Index)
			due = due || m.Split() == 0
		}
	}
	if !due {
		return nil
	}
	l.replicas.recordChecksum(time.Now())
	return []fsm.Command{cmd}
}

// needsHashTally reports whether the reported hashes must be counted although no checksum is due.
func (l *leader) needsHashTally(own link.Sum, doubt bool) bool {
	switch {
	case own.Index == 0:
		return false
	case doubt:
		return true
	case l.liveness.roster != nil:
		return false // the reports of all nodes are counted once a tick, not after each entry
	}
	return l.n.rep.m.Agreed() < own.Index || l.hasNewMismatch(own)
}

// isChecksumDue reports whether it is time to compare hashes, regardless of the last result. Checksums
// continue while the leader is halted, so that voters that were away can still form a majority.
func (l *leader) isChecksumDue(own link.Sum, doubt bool) bool {
	index := appliedIndexOf(l.n.rep.m)
	changed := index - min(own.Index, index)
	extra := l.replicas.extraChecksums
	switch {
	case changed >= cmp.Or(l.n.cfg.ChecksumEvery, checksumEvery):
		return true
	case extra == 2 || extra == 1 && l.allHashesReported(own):
		return true
	}
	return (changed > 0 || doubt) && time.Since(l.replicas.lastChecksum) >= checksumAfter
}

// hasNewMismatch reports whether a node has reported a different hash for the same entry and does not
// know yet that its replica differs.
func (l *leader) hasNewMismatch(own link.Sum) bool {
	for _, c := range l.contacts { // order-free: any will do
		if !c.replica.Odd && fsm.Differ(own, c.sum) != nil {
			return true
		}
	}
	return false
}

// allHashesReported reports whether every voter has reported its hash, or has had enough time to report
// it.
func (l *leader) allHashesReported(own link.Sum) bool {
	if time.Since(l.replicas.lastChecksum) >= hashReportTimeout {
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

// hashReport is the hash that one server reported for a checksum entry.
type hashReport struct {
	sum   link.Sum
	voter bool
}

// collectHashReports returns one report per server, with a zero sum for a server that has not reported.
// Replicas that are known to differ count only if the leader's own replica differs too: a majority among
// them is then the right state.
func (l *leader) collectHashReports(own link.Sum, diverged bool) []hashReport {
	voters := make(map[string]bool)
	for _, s := range l.n.voters() {
		voters[string(s.ID)] = true
	}
	self := l.n.cfg.Self.ID
	rs := []hashReport{{own, voters[self]}}
	delete(voters, self)
	for id, c := range l.contacts { // order-free: tallyHashes only counts
		if id != self && (diverged || !c.replica.Odd) {
			rs = append(rs, hashReport{sum: c.sum, voter: voters[id]})
			delete(voters, id)
		}
	}
	for range voters { // voters that have no session
		rs = append(rs, hashReport{voter: true})
	}
	return rs
}

// hashTally is the result of counting the hash reports.
type hashTally struct {
	agreed   bool          // a majority of the voters has our hash
	diverged bool          // some server has another hash
	split    bool          // the voters have several hashes, and none has a majority
	outvoted *fsm.Diverged // a majority has the same other hash
}

// tallyHashes compares the reports with our own hash. A hash needs a majority of all voters, not just of
// those that reported, because a smaller group could be the wrong half.
func tallyHashes(own link.Sum, reports []hashReport) (b hashTally) {
	voters, votes := 0, make(map[string]int)
	for _, r := range reports {
		voters += boolToInt(r.voter)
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

package decide

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/gossip"
)

// Fault is an event, other than the child's own failure, that can end a child's process or cut it off.
type Fault string

const (
	NodeLost    Fault = "node lost"    // its machine is off; another node leads
	LeaderLost  Fault = "leader lost"  // its machine is off, and was the leader
	AgentKilled Fault = "agent killed" // its node's agent is killed and does not come back
	DiskHangs   Fault = "disk hangs"   // its node leads, and writes to its disk hang
	Partition   Fault = "partition"    // its node leads, and is cut off from the majority
)

// Faults lists all faults, in the order in which they are shown.
var Faults = []Fault{NodeLost, LeaderLost, AgentKilled, DiskHangs, Partition}

// Gap is the longest downtime of a child because of a fault, as long as a majority of the voters is healthy and the brake is
// off (see BrakeNote). It does not include the time that the program itself takes to start or stop.
type Gap struct {
	Fault Fault
	Terms []Term // Length is their sum, or 0 if there are none
	Note  string
}

// Term is one summand of a Gap. It may be negative.
type Term struct {
	Time time.Duration
	What string
}

// Length returns the sum of the terms.
func (g Gap) Length() (sum time.Duration) {
	for _, t := range g.Terms {
		sum += t.Time
	}
	return sum
}

// GapsOf returns the longest downtime of a child under each fault, computed from the times of a profile.
func GapsOf(profile string, exclusive bool) ([]Gap, error) {
	p, err := gossip.ParseProfile(profile)
	if err != nil {
		return nil, err
	}
	if exclusive {
		return newWorstCase(p).exclusiveGaps(), nil
	}
	return newWorstCase(p).nonExclusiveGaps(), nil
}

// GapsWithStandIn is like GapsOf, for a child that gets a stand-in. It returns nil if the profile has no stand-ins, or if
// there is no such profile.
func GapsWithStandIn(profile string) []Gap {
	p, err := gossip.ParseProfile(profile)
	if err != nil || TimesOf(p).Suspect == 0 {
		return nil
	}
	return newWorstCase(p).standInGaps()
}

// BrakeNote returns a sentence that says how the downtimes differ while the brake is on.
func BrakeNote(profile string) string {
	p, _ := gossip.ParseProfile(profile) // TimesOf accepts any profile
	return fmt.Sprintf("If more than a third of the nodes, and at least two, become unreachable together, "+
		"their children that are not exclusive start elsewhere only after %v of silence.", TimesOf(p).Unreachable)
}

// WorkerNote returns a sentence that says how the downtimes differ on a worker node.
func WorkerNote(profile string) string {
	return fmt.Sprintf("a worker node is lost only after %v of silence", TimesOf(gossip.Profile(profile)).WorkerSilence())
}

// roundTrip is the longest time for a round trip and a write to disk that a profile is meant
// for.
func roundTrip(p gossip.Profile) time.Duration {
	switch p {
	case gossip.Fast:
		return 10 * time.Millisecond
	case gossip.WAN:
		return 400 * time.Millisecond
	}
	return 50 * time.Millisecond
}

// worstCase computes the worst cases from the times of a profile.
type worstCase struct {
	t            Times
	detect, trip time.Duration
}

func newWorstCase(p gossip.Profile) worstCase {
	return worstCase{t: TimesOf(p), detect: gossip.Timing(p).Detect, trip: roundTrip(p)}
}

func (w worstCase) detectionTerm() Term {
	if w.detect >= w.t.Silence {
		return Term{w.detect, "until gossip is sure that the node is dead"}
	}
	return Term{w.t.Silence, "without a message from the node"}
}

// reactionTerms returns the delays after the leader may react: its next check, an entry that records the
// loss, and an entry with the new placement.
func (w worstCase) reactionTerms() []Term {
	return []Term{{w.t.Tick, "until the leader looks again"}, {2 * w.trip, "two log entries"}}
}

func (w worstCase) electionTerms() []Term {
	return []Term{
		{2 * w.t.Heartbeat, "until the voters miss the leader"}, {2 * w.t.Election, "for one split vote"},
		{w.trip, "until the new leader has caught up"},
	}
}

func (w worstCase) leaseTerm(from string) Term {
	return Term{w.t.W(), fmt.Sprintf("until the lease has certainly expired: (%v + %v) x %v + %v from %s",
		w.t.Fence, w.t.Kill, 1+drift, w.t.Slack, from)}
}

// exclusiveGaps computes the downtimes of an exclusive child. Nothing starts elsewhere before the node's
// lease has expired, and a new leader has to wait for a whole lease. On a node that is cut off, the
// agent stops the child at the soft deadline (Times.Soft). If the agent is gone, the keeper kills the
// child at the hard deadline (Times.Fence).
func (w worstCase) exclusiveGaps() []Gap {
	here := concatTerms([]Term{{w.trip, "for a renewal that was on its way"}, w.leaseTerm("its receipt")}, w.reactionTerms())
	if late := w.detectionTerm(); late.Time > w.trip+w.t.W() {
		here = concatTerms([]Term{late}, w.reactionTerms())
	}
	elected := concatTerms(w.electionTerms(), []Term{w.leaseTerm("the new leader's start")}, w.reactionTerms())
	asked := Term{w.t.Renew, "since its node last renewed its lease"}
	return []Gap{
		{NodeLost, here, ""},
		{LeaderLost, elected, ""},
		{AgentKilled, concatTerms(here, []Term{{-w.t.Fence, "for which it still ran"}}),
			"0s if the agent is back within the lease: the keeper has kept the child"},
		{DiskHangs, concatTerms([]Term{{w.t.Stall, "until raft's store gives up on the disk"}}, elected,
			[]Term{asked, {-w.t.Fence, "for which it still ran"}}), "other nodes' children stop, too, if no leader is found before their leases end"},
		{Partition, concatTerms(elected, []Term{asked, {-w.t.Soft, "for which it still ran"}}),
			fmt.Sprintf("it ends there before it begins elsewhere; it has %v to stop, whatever its grace", w.t.Fence-w.t.Soft)},
	}
}

// nonExclusiveGaps computes the downtimes of children that are not exclusive. They move as soon as their
// node is considered lost, and keep running where they can.
func (w worstCase) nonExclusiveGaps() []Gap {
	found := []Term{w.detectionTerm(), {w.t.Grace, "for a session with the new leader"}}
	if e := w.electionTerms(); (Gap{Terms: e}).Length() > (Gap{Terms: found}).Length() {
		found = e
	}
	return []Gap{
		{NodeLost, concatTerms([]Term{w.detectionTerm()}, w.reactionTerms()), ""},
		{LeaderLost, concatTerms(found, w.reactionTerms()), ""},
		{AgentKilled, nil, "the keeper has kept the child; it may run twice until the agent is back"},
		{DiskHangs, nil, "the keeper has kept the child; it may run twice until the agent is back"},
		{Partition, nil, "it runs on there, and may run twice until the partition heals"},
	}
}

// standInGaps computes the times until a stand-in starts. It needs no verdict of gossip. A new leader counts the election as
// silence of the previous leader, and so the longer of the two times applies.
func (w worstCase) standInGaps() []Gap {
	silence := []Term{{w.t.Suspect, "until the node is suspect"}}
	elected := concatTerms(w.electionTerms(), []Term{{w.t.Grace, "for a session with the new leader"}})
	if (Gap{Terms: elected}).Length() < w.t.Suspect {
		elected = silence
	}
	reaction := []Term{{w.t.Tick, "until the leader looks again"}, {3 * w.trip, "three log entries"}}
	gaps := w.nonExclusiveGaps()
	for i, g := range gaps {
		without := fmt.Sprintf("%v if the stand-in has no room; if a child that it needs runs only on the same node, as long as that child takes", g.Length())
		switch g.Fault {
		case NodeLost:
			gaps[i] = Gap{g.Fault, concatTerms(silence, reaction), without}
		case LeaderLost:
			gaps[i] = Gap{g.Fault, concatTerms(elected, reaction), without}
		}
	}
	return gaps
}

func concatTerms(parts ...[]Term) (terms []Term) {
	for _, p := range parts {
		terms = append(terms, p...)
	}
	return terms
}

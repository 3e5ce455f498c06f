package decide

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/gossip"
)

// Fault is an event, other than a failure of its own, that can end a child's process or cut it
// off.
type Fault string

const (
	NodeLost    Fault = "node lost"    // its machine is off; another node leads
	LeaderLost  Fault = "leader lost"  // its machine is off, and was the leader
	AgentKilled Fault = "agent killed" // its node's agent is killed and does not come back
	DiskHangs   Fault = "disk hangs"   // its node leads, and writes to its disk hang
	Partition   Fault = "partition"    // its node leads, and is cut off from the majority
)

// Faults lists all of them, in the order in which they are shown.
var Faults = []Fault{NodeLost, LeaderLost, AgentKilled, DiskHangs, Partition}

// Gap is the longest time for which no process of a child runs because of a fault, as long as a
// majority of the voters is healthy. The time that the program itself takes to start or stop
// comes on top.
type Gap struct {
	Fault Fault
	Terms []Term // Length is their sum; none: 0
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

// GapsOf returns the longest gap of a child under each fault, computed from the times of a
// profile.
func GapsOf(profile string, exclusive bool) ([]Gap, error) {
	p, err := gossip.ParseProfile(profile)
	if err != nil {
		return nil, err
	}
	w := worst{t: TimesOf(p), detect: gossip.Timing(p).Detect, trip: roundTrip(p)}
	if exclusive {
		return w.exclusive(), nil
	}
	return w.shared(), nil
}

// WorkerNote says how the gaps differ on a worker node.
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

// worst computes the worst cases from the times of a profile.
type worst struct {
	t            Times
	detect, trip time.Duration
}

func (w worst) verdict() Term {
	if w.detect >= w.t.Silence {
		return Term{w.detect, "until gossip is sure that the node is dead"}
	}
	return Term{w.t.Silence, "silence"}
}

// act is what follows once the leader may react: its next check, an entry that records the
// loss, and an entry with the new place.
func (w worst) act() []Term {
	return []Term{{w.t.Tick, "until the leader looks again"}, {2 * w.trip, "two log entries"}}
}

func (w worst) election() []Term {
	return []Term{
		{2 * w.t.Heartbeat, "until the voters miss the leader"}, {2 * w.t.Election, "for one split vote"},
		{w.trip, "until the new leader has caught up"},
	}
}

func (w worst) lease(from string) Term {
	return Term{w.t.W(), fmt.Sprintf("until the lease has certainly expired: (%v + %v) x %v + %v from %s",
		w.t.Fence, w.t.Kill, 1+drift, w.t.Slack, from)}
}

// exclusive computes the gaps of an exclusive child. Nothing starts elsewhere before the node's
// lease has expired, and a new leader has to wait for a whole lease. On a node that is cut off,
// the agent stops the child at the soft deadline (Times.Soft); if the agent is gone, the keeper
// kills it at the hard one (Times.Fence).
func (w worst) exclusive() []Gap {
	here := sum([]Term{{w.trip, "for a renewal that was on its way"}, w.lease("its receipt")}, w.act())
	if late := w.verdict(); late.Time > w.trip+w.t.W() {
		here = sum([]Term{late}, w.act())
	}
	elected := sum(w.election(), []Term{w.lease("the new leader's start")}, w.act())
	asked := Term{w.t.Renew, "since its node last renewed its lease"}
	return []Gap{
		{NodeLost, here, ""},
		{LeaderLost, elected, ""},
		{AgentKilled, sum(here, []Term{{-w.t.Fence, "for which it still ran"}}),
			"0s if the agent is back within the lease: the keeper has kept the child"},
		{DiskHangs, sum([]Term{{w.t.Stall, "until raft's store gives up on the disk"}}, elected,
			[]Term{asked, {-w.t.Fence, "for which it still ran"}}), "other nodes' children stop, too, if no leader is found before their leases end"},
		{Partition, sum(elected, []Term{asked, {-w.t.Soft, "for which it still ran"}}),
			fmt.Sprintf("it ends there before it begins elsewhere; it has %v to stop, whatever its grace", w.t.Fence-w.t.Soft)},
	}
}

// shared computes the gaps of all other children. They move as soon as their node is considered
// lost, and keep running where they can.
func (w worst) shared() []Gap {
	found := []Term{w.verdict(), {w.t.Grace, "for a session with the new leader"}}
	if e := w.election(); (Gap{Terms: e}).Length() > (Gap{Terms: found}).Length() {
		found = e
	}
	return []Gap{
		{NodeLost, sum([]Term{w.verdict()}, w.act()), ""},
		{LeaderLost, sum(found, w.act()), ""},
		{AgentKilled, nil, "the keeper has kept the child; it may run twice until the agent is back"},
		{DiskHangs, nil, "the keeper has kept the child; it may run twice until the agent is back"},
		{Partition, nil, "it runs on there, and may run twice until the partition heals"},
	}
}

func sum(parts ...[]Term) (terms []Term) {
	for _, p := range parts {
		terms = append(terms, p...)
	}
	return terms
}

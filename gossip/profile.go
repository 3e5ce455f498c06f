package gossip

import (
	"fmt"
	"time"

	"github.com/hashicorp/memberlist"
)

// Profile names a set of timeouts for a kind of network. The cluster uses the same names for the
// timeouts of raft.
type Profile string

const (
	LAN  Profile = "lan"  // one site, round trips up to about 50 ms; tolerates pauses of 2 s
	Fast Profile = "fast" // one rack, idle machines: finds a dead node in about 1 s; tolerates pauses of 0.4 s
	WAN  Profile = "wan"  // several sites, round trips up to about 400 ms
	// Cloud is for rented machines. It is like LAN, but exclusive children survive pauses of 15 s, and fail over 20 s later.
	Cloud Profile = "cloud"
	// Patient is like Cloud, but all children survive such pauses. Those without a lease leave a dead machine 15 s later,
	// unless they get a stand-in.
	Patient Profile = "patient"
)

// DefaultProfile is the profile of a new cluster. In stored data, an empty profile is lan.
const DefaultProfile = Patient

// ParseProfile reads a profile that a user has given. The empty string is DefaultProfile.
func ParseProfile(s string) (Profile, error) {
	switch p := Profile(s); p {
	case "":
		return DefaultProfile, nil
	case LAN, Fast, WAN, Cloud, Patient:
		return p, nil
	}
	return "", fmt.Errorf("cannot use profile %q: it is none of lan, fast, wan, cloud, patient", s)
}

// Timings are the gossip times of a profile.
type Timings struct {
	ProbeInterval  time.Duration // between two probes by one node; a failed probe takes all of it
	ProbeTimeout   time.Duration // until a probe goes through other nodes
	SuspicionMult  int           // memberlist suspects a node for at least this many probe intervals
	GossipInterval time.Duration // between two rounds in which changes are sent
	TCPTimeout     time.Duration // of one full exchange of state, and of a dial
	PushPull       time.Duration // between two full exchanges with a random member
	Confirm        time.Duration // a member is suspect this long before it is dead
	Rejoin         time.Duration // between two rounds of Run, give or take a fifth
	Conflict       time.Duration // two processes of a node that are both alive this long are two nodes with the same id
	// Detect is the time within which all other nodes nearly always see a crashed node as dead. Probes
	// have a random order, so it can take longer: very rarely by up to ProbeInterval among three nodes,
	// and more often among more nodes. docs/guides/explain.md has the figures.
	Detect time.Duration
}

// Timing returns the times of a profile. For cloud, patient and an unknown profile it returns the times of lan.
//
// SuspicionMult is 3 in lan and fast. With 4, memberlist would want confirmations from more nodes than a
// cluster of three has, and would proceed without any confirmation.
//
// The bounds of lan follow from the probe interval p. An unreachable node is dead after 4p + Confirm
// (2.1 s) at the earliest, so a pause of 2 s does no harm. Among three nodes it is dead within 7p +
// Confirm (3.45 s): 3p until it is probed, p for the probe, and 3p for the suspicion. In fast the same
// sum is 1.36 s. It takes one more p if both other nodes skip a probe at the worst moment (memberlist#350).
func Timing(p Profile) Timings {
	switch p {
	case Fast:
		return Timings{
			ProbeInterval: 180 * time.Millisecond, ProbeTimeout: 100 * time.Millisecond, SuspicionMult: 3,
			GossipInterval: 50 * time.Millisecond, TCPTimeout: 2 * time.Second, PushPull: 30 * time.Second,
			Confirm: 100 * time.Millisecond, Rejoin: 10 * time.Second, Conflict: 30 * time.Second,
			Detect: 1500 * time.Millisecond,
		}
	case WAN:
		return Timings{
			ProbeInterval: 2 * time.Second, ProbeTimeout: time.Second, SuspicionMult: 4,
			GossipInterval: 200 * time.Millisecond, TCPTimeout: 10 * time.Second, PushPull: 30 * time.Second,
			Confirm: time.Second, Rejoin: 10 * time.Second, Conflict: 90 * time.Second,
			Detect: 18 * time.Second,
		}
	}
	return Timings{
		ProbeInterval: 450 * time.Millisecond, ProbeTimeout: 200 * time.Millisecond, SuspicionMult: 3,
		GossipInterval: 100 * time.Millisecond, TCPTimeout: 2 * time.Second, PushPull: 30 * time.Second,
		Confirm: 300 * time.Millisecond, Rejoin: 10 * time.Second, Conflict: 30 * time.Second,
		Detect: 3500 * time.Millisecond,
	}
}

// applyTo writes the times to the configuration of memberlist.
func (t Timings) applyTo(c *memberlist.Config) {
	c.ProbeInterval, c.ProbeTimeout = t.ProbeInterval, t.ProbeTimeout
	c.SuspicionMult = t.SuspicionMult
	c.GossipInterval = t.GossipInterval
	c.TCPTimeout = t.TCPTimeout
	c.PushPullInterval = t.PushPull
	c.GossipToTheDeadTime = 30 * time.Second
	// With the default of 4, a change sometimes does not reach all nodes: the answers to many pings
	// use up its transmissions. For up to nine nodes, 10 means 10 packets for each change.
	c.RetransmitMult = 10
}

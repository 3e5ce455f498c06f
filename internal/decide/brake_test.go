package decide

import (
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
)

// silence is a time in which a node sends nothing. Gossip finds it dead at once.
type silence struct {
	from, until time.Duration
	isRefused   bool // its agent is gone, and its port refuses connections
}

// playSilences runs a leader of five nodes for a minute. It returns its first command about a node, and the time of that command.
func playSilences(t *testing.T, profile gossip.Profile, silences map[string]silence) (command string, at time.Duration) {
	c := newPatientCluster(t, "n1", "n2", "n3", "n4", "n5")
	c.decider = NewDecider(TimesOf(profile))
	for ; c.Clock <= time.Minute; c.Clock += 100 * time.Millisecond {
		seen := make(map[string]Seen)
		for id, s := range silences {
			switch d := c.Clock - s.from; {
			case d < 0 || s.until > 0 && c.Clock >= s.until:
			case s.isRefused:
				seen[id] = Seen{Silent: d, Gone: d, Stayed: d >= time.Second, Refused: true}
			default:
				seen[id] = Seen{Silent: d, Dead: true, DeadFor: d}
			}
		}
		if command = c.askAboutNodes(seen); command != "" {
			return command, c.Clock
		}
	}
	return "", 0
}

func TestBrake(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		profile  gossip.Profile
		silences map[string]silence
		want     string
		at       time.Duration
	}{
		"one node dies":                      {gossip.LAN, map[string]silence{"n1": {}}, "lost n1", 2900 * time.Millisecond},
		"two nodes die":                      {gossip.LAN, map[string]silence{"n1": {}, "n2": {}}, "lost n1, lost n2", 20 * s},
		"two nodes die under patient":        {gossip.Patient, map[string]silence{"n1": {}, "n2": {}}, "lost n1, lost n2", 20 * s},
		"two nodes die under wan":            {gossip.WAN, map[string]silence{"n1": {}, "n2": {}}, "lost n1, lost n2", 60 * s},
		"two agents are killed":              {gossip.LAN, map[string]silence{"n1": {isRefused: true}, "n2": {isRefused: true}}, "lost n1, lost n2", s},
		"an agent is killed in an outage":    {gossip.LAN, map[string]silence{"n1": {}, "n2": {}, "n3": {from: 5 * s, isRefused: true}}, "lost n3", 6 * s},
		"two were last heard a little apart": {gossip.Patient, map[string]silence{"n1": {until: 9 * s}, "n2": {from: s / 2, until: 9 * s}}, "", 0},
		"they come back one by one":          {gossip.LAN, map[string]silence{"n1": {until: 9 * s}, "n2": {until: 16 * s}}, "", 0},
		"the last of many needs long":        {gossip.LAN, map[string]silence{"n1": {until: 19 * s}, "n2": {until: 22 * s}, "n3": {until: 25 * s}}, "", 0},
		"the last of many is dead":           {gossip.LAN, map[string]silence{"n1": {until: 19 * s}, "n2": {until: 22 * s}, "n3": {}}, "lost n3", 26 * s},
		"one of them is dead":                {gossip.LAN, map[string]silence{"n1": {until: 4 * s}, "n2": {}}, "lost n2", 6900 * time.Millisecond},
		"a node dies after the outage":       {gossip.Patient, map[string]silence{"n1": {until: 9 * s}, "n2": {until: 9 * s}, "n3": {from: 10 * s}}, "suspect n3", 12 * s},
	} {
		if got, at := playSilences(t, test.profile, test.silences); got != test.want || at != test.at {
			t.Errorf("%s: the leader proposes %q at %v, want %q at %v", name, got, at, test.want, test.at)
		}
	}
}

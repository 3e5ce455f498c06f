package bench

import (
	"context"
	"fmt"
	"strings"

	"github.com/selfware/selfware/gossip"
)

// row is one benchmark. It may report several results.
type row struct {
	id    string
	title string
	run   func(*lab, context.Context) error
}

var rows = []row{
	{"a", "a child killed, its replacement's first instruction running", (*lab).rowRestart},
	{"b", "a node's processes killed, all its children running elsewhere", (*lab).rowNodeKilled},
	{"c", "a node gone silent, all its children running elsewhere", (*lab).rowNodeFrozen},
	{"d", "a tree applied, its children running; 500 children at once", (*lab).rowApply},
	{"e", "the leader killed, the next write done", (*lab).rowWrite},
	{"g", "a node lost, killed or silent, its exclusive children running elsewhere", (*lab).rowExclusive},
	{"f", "memory of a node, and of each child beyond itself", (*lab).rowMemory},
	{"h", "what TLS adds to a restart, to init and to join; a first login", (*lab).rowTLS},
	{"i", "1,000 nodes connect to one cluster port at once", (*lab).rowHandshakes},
	{"j", "all keys of 100 nodes made new, under children and a writing client", (*lab).rowRotate},
	{"k", "a request and a new connection through relays, beside other proxies", (*lab).rowLatency},
	{"l", "bytes and new connections per second through relays, beside other proxies", (*lab).rowLoad},
	{"m", "memory of a relay, and of each idle connection", (*lab).rowIdleConns},
	{"n", "a child moved under 1,000 new connections a second", (*lab).rowMove},
	{"o", "the node of an exclusive child gone silent, its connections reset", (*lab).rowFreeze},
	{"p", "the dashboard: first screen, commit to seen, 50 viewers of 10,000 children", (*lab).rowDashboard},
	{"q", "100,000 children on 10 nodes: starts, requests, the leader killed", (*lab).rowChildren},
	{"r", "1,000 nodes: one of them lost, beside the same with 10", (*lab).rowNodes},
	{"s", "the metrics of a cluster with 10,000 children scraped", (*lab).rowScrape},
	{"t", "memory of each child, with 20,000 processes on five nodes", (*lab).rowCrowd},
}

// allRows is the name that selects all rows.
const allRows = "all"

// selectRows returns the rows with the given names. Each name is the letter of a row, or "all".
func selectRows(names []string) ([]row, error) {
	if len(names) == 0 {
		names = []string{allRows}
	}
	var chosen []row
	for _, name := range names {
		found := false
		for _, r := range rows {
			if name == allRows || name == r.id {
				chosen, found = append(chosen, r), true
			}
		}
		if !found {
			return nil, fmt.Errorf("%w: there is no row %q: give %s or %s", ErrRow, name, strings.Join(rowIDs(), ", "), allRows)
		}
	}
	return chosen, nil
}

func rowIDs() []string {
	var ids []string
	for _, r := range rows {
		ids = append(ids, r.id)
	}
	return ids
}

// Sample counts and sizes of rows (a) and (d).
const (
	restartCount = 400
	applyCount   = 60
	stormCount   = 5
	stormSize    = 500
)

// lossRepetitions is how often a node is lost in each profile. Each repetition includes an election, the
// detection of the loss, and the node's return.
var lossRepetitions = map[gossip.Profile]int{gossip.LAN: 8, gossip.Fast: 12}

// profiles are the timing profiles that have goals.
var profiles = []gossip.Profile{gossip.LAN, gossip.Fast}

package bench

import (
	"context"
	"fmt"
	"strings"
)

// row is one benchmark. It may report several results.
type row struct {
	id    string
	title string
	run   func(*lab, context.Context) error
}

var rows = []row{
	{"a", "time to restart a child that was killed", (*lab).rowRestart},
	{"a2", "time to restart a child with ulimits, compared with a plain child", (*lab).rowLimitedRestart},
	{"b", "failover after a node's processes are killed", (*lab).rowNodeKilled},
	{"c", "failover after a node stops responding", (*lab).rowNodeFrozen},
	firewallRow("c2", "what a power cut or a pause of a machine costs visitors, with the default profile", (*lab).rowSilence),
	{"d", "time from apply until a child runs; starting 500 children at once", (*lab).rowApply},
	{"d2", "time to apply and to stop many trees, compared with a tenth of them", (*lab).rowManyTrees},
	{"e", "time until the next write after the leader is killed", (*lab).rowWrite},
	{"g", "failover of exclusive children after a node stops responding", (*lab).rowExclusive},
	{"f", "processor time and memory of an idle node, and its memory for each child", (*lab).rowMemory},
	{"i", "TLS handshakes when 1,000 nodes connect to one node at once, compared with crypto/tls", (*lab).rowHandshakes},
	{"j", "time to rotate the keys of 100 nodes while the cluster is in use", (*lab).rowRotate},
	{"k", "latency through a port, compared with other proxies", (*lab).rowLatency},
	{"l", "throughput and new connections per second through a port, compared with other proxies", (*lab).rowLoad},
	{"l2", "processor time of a request to a URL, compared with Caddy and nginx", (*lab).rowRequests},
	{"l3", "time to print a log of 100 MB, compared with Docker", (*lab).rowWholeLog},
	{"l4", "time to pass 500 MB to a command of exec, compared with Docker", (*lab).rowExecInput},
	{"m", "memory of a relay, and of each idle connection", (*lab).rowIdleConns},
	{"n", "moving a child while it gets 1,000 new connections a second", (*lab).rowMove},
	{"n2", "failed requests to a URL during updates, moves and upgrades", (*lab).rowPlannedOperations},
	{"o", "whether data reaches an exclusive child after its node stops responding", (*lab).rowFreeze},
	{"p", "load time and cost of the dashboard and top, with 10,000 children", (*lab).rowDashboard},
	{"q", "starts, requests and failover with 100,000 children on 10 nodes", (*lab).rowChildren},
	{"q2", "adding and removing names in a pool of 10,000, compared with empty commits and with 1,000 names", (*lab).rowNames},
	{"q3", "time to wake one sleeping program, and 200 at once, compared with their start", (*lab).rowWake},
	imageRow("q4", "time to wake a sleeping container, compared with the container runtime alone", (*lab).rowContainerWake),
	{"q5", "requests that are lost or sent twice, of 3,000 timed around the stop of an idle program", (*lab).rowRace},
	{"q6", "memory of a sleeping customer", (*lab).rowSleeperMemory},
	{"q7", "sign-ups, processor time and memory with 10,000 sleeping customers on three nodes", (*lab).rowManySleepers},
	{"r", "failover with 1,000 nodes, compared with 10 nodes", (*lab).rowNodes},
	{"s", "time to scrape the metrics of 10,000 children", (*lab).rowScrape},
	{"u", "bytes that apply sends for one changed line in 100 MB of files, compared with rsync", (*lab).rowChangedLine},
	{"v", "time of the first deploy of 100 MB of files to three nodes, compared with rsync", (*lab).rowFirstDeploy},
	{"w", "failover of a program with files, compared with an installed program", (*lab).rowPrefetched},
	{"x", "downtime when PostgreSQL moves with a volume of 200 MB", (*lab).rowDatabaseMove},
	{"x2", "pause of PostgreSQL during a backup of 200 MB, compared with a move", (*lab).rowBackupPause},
	{"x3", "time to back up 100,000 unchanged files, compared with rsync", (*lab).rowUnchangedBackup},
	{"x4", "time to restore PostgreSQL after its node is lost, compared with a copy and a start after a crash", (*lab).rowRestore},
	{"x5", "time to import and export a volume, compared with tar", (*lab).rowArchives},
	{"y", "memory and leases while 2 GB are shipped and moved", (*lab).rowBulk},
	imageRow("z1", "time to restart an image, compared with the container runtime alone and with Docker", (*lab).rowImageRestart),
	imageRow("z2", "bytes that apply sends for one changed line in a layer of 100 MB, compared with rsync", (*lab).rowChangedLayer),
	imageRow("z3", "latency and throughput of an undeclared port between containers, compared with a plain bridge", (*lab).rowUndeclaredPort),
	imageRow("z4", "latency and throughput of a declared port between containers, compared with other programs", (*lab).rowDeclaredPort),
	imageRow("z5", "time of an apply with unchanged local images, compared with pinned images", (*lab).rowUnchangedImages),
	{"z6", "processor time and disk space for one changed file among 50,000, compared with a first deploy", (*lab).rowOneChangedFile},
}

// allRows is the name that selects all rows.
const allRows = "all"

// selectRows returns the rows with the given names. Each name is the id of a row, or "all".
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
			return nil, fmt.Errorf("there is no row %q: give %s or %s", name, strings.Join(rowIDs(), ", "), allRows)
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
	applyCount   = 30
	stormCount   = 3
	stormSize    = 500
)

// lossRepetitions is how often a node is lost. Each repetition includes an election, the detection of the loss, and the node's
// return.
const lossRepetitions = 6

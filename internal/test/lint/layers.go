package lint

import (
	"maps"
	"slices"
	"strings"
)

// below is everything that is put together by node, in no package of its own.
var below = []string{
	"internal/shipping/restic", "internal/shipping/volumestatus",
	"doctor", "access", "keys", "journal", "tree", "supervisor", "supervisor/health", "supervisor/breaker", "placement", "spec", "link", "link/lineage", "fence",
	"keeper/wire", "keeper/leftover", "keeper/watcher", "keeper", "runner", "runner/logs", "gossip", "fsm", "agent", "api", "api/peer", "function", "function/table",
	"cluster", "cluster/decide", "cluster/raftstore", "cluster/raftnet", "cluster/mux",
	"internal/mirror/drbd", "internal/mirror/exchange", "internal/mirror/local", "internal/mirror/tunnel", "internal/shipping/volume",
	"relay", "relay/control", "relay/sockets", "relay/system", "usage", "metrics", "notify", "internal/operator/childreport", "internal/process/execstream",
	"internal/process/waitlist", "internal/shipping/leader", "internal/shipping/store", "internal/shipping/store/host", "internal/shipping/store/plan", "internal/process/cgroupfs", "internal/container/oci", "internal/container/netns",
	"internal/container/mesh", "internal/container/netmap", "internal/container/nodenet", "internal/operator/diskreport", "internal/operator/diskusage", "internal/operator/imagecheck", "internal/container/uplink",
	"internal/https/issuer",
}

// helpers are the small packages at the bottom, which every package may import.
var helpers = []string{"internal/operator/notice", "internal/network/netconn", "internal/operator/cmdline", "internal/process/linux", "internal/process/priority", "internal/textutil", "internal/wait"}

// layers says which of our packages each may import. Nothing imports upwards,
// and agent and cluster know each other only through link.
var layers = map[string][]string{
	"tree":                            {"internal/https/site", "tree/message", "tree/rtsignal", "internal/treefile/cronstep"},
	"internal/treefile/cronstep":      {},
	"internal/operator/action":        {"tree"},
	"internal/operator/childreport":   {"runner", "usage", "view"},
	"internal/treefile/compose":       {"internal/treefile/composeenv", "spec"},
	"internal/treefile/composedata":   {"internal/treefile/compose", "tree"},
	"internal/treefile/composedeploy": {"api/apitype", "internal/treefile/compose", "internal/treefile/composedata", "tree"},
	"internal/treefile/composeroute":  {"internal/https/htpasswd", "internal/https/site", "internal/treefile/compose", "internal/treefile/composeenv", "spec"},
	"internal/shipping/composecopy":   {"internal/treefile/composedata"},
	"internal/treefile/composeenv":    {"internal/treefile/expand"},
	"internal/operator/eventcode":     {"fsm", "link", "tree/message"},
	"internal/operator/diskreport":    {},
	"internal/operator/diskusage":     {"internal/operator/diskreport"},
	"internal/process/execstream":     {},
	"internal/process/reaper":         {},
	"internal/process/exechelper":     {},
	"internal/treefile/expand":        {"tree"},
	"internal/treefile/fields":        {"tree", "internal/treefile/expand"},
	"internal/treefile/revision":      {"spec", "tree"},
	"internal/operator/usagehistory":  {"usage"},
	"internal/network/netconn":        {},
	"internal/network/relayext":       {"link", "internal/container/netmap", "internal/container/nodenet", "internal/container/netns", "relay/sockets", "tree"},
	"internal/operator/pagesource":    {"internal/https/site", "internal/operator/usagehistory"},
	"internal/operator/machines":      {"api/apitype", "api/client", "cluster/mux", "deploy", "doctor", "keys", "internal/network/ssh", "internal/operator/imagecheck", "internal/operator/logins"},
	"internal/operator/imagecheck":    {"doctor"},
	"internal/network/pipenet":        {},
	"internal/network/proxyproto":     {},
	"internal/process/waitlist":       {},
	"internal/operator/oldnode":       {"api/apitype"},
	"internal/operator/execclient":    {"internal/operator/oldnode", "api/apitype", "api/client"},

	"internal/mirror/record":   {},
	"internal/mirror/steps":    {"internal/mirror/record"},
	"internal/mirror/drbd":     {"internal/mirror/steps", "internal/process/memlock"},
	"internal/mirror/tunnel":   {"internal/mirror/record"},
	"internal/mirror/status":   {"internal/mirror/record", "internal/mirror/steps", "cluster/decide", "fsm", "gossip"},
	"internal/mirror/exchange": {"internal/mirror/record", "internal/mirror/steps", "cluster/decide", "fsm", "tree", "tree/message"},
	"internal/mirror/local": {
		"internal/mirror/record", "internal/mirror/steps", "internal/mirror/drbd", "internal/mirror/tunnel", "internal/container/uplink",
		"internal/shipping/folder", "internal/shipping/store", "internal/shipping/store/host", "internal/shipping/volume", "tree",
	},
	"internal/test/mirrortest": {},

	"internal/container/netmap":       {"tree"},
	"internal/container/nameserver":   {"internal/container/netmap"},
	"internal/container/router":       {"internal/container/netmap", "internal/container/netns"},
	"internal/container/mesh":         {"internal/container/netmap", "internal/container/netns", "internal/container/router"},
	"internal/container/nodenet":      {"tree", "internal/container/mesh", "internal/container/netmap", "internal/container/netns", "internal/container/router", "internal/container/uplink"},
	"internal/container/layout":       {},
	"internal/shipping/folder":        {"internal/container/layout"},
	"internal/network/download":       {},
	"internal/shipping/image":         {"internal/network/download", "internal/shipping/folder", "internal/container/layout"},
	"internal/shipping/folder/source": {"internal/network/download", "internal/shipping/folder", "tree"},
	"internal/process/cgroupfs":       {},
	"internal/container/oci":          {"internal/process/cgroupfs", "internal/container/layout", "internal/container/netmap", "internal/container/netns", "keeper/leftover", "keeper/wire"},
	"internal/container/netns":        {"internal/container/netmap", "internal/container/layout"},
	"internal/container/uplink":       {"internal/container/netmap"},
	"internal/shipping/store/plan":    {"internal/shipping/repostate", "tree"},
	"internal/shipping/volumestatus":  {"internal/shipping/repostate", "fsm", "tree"},
	"internal/operator/notice":        {},
	"internal/shipping/repostate":     {"tree"},
	"internal/shipping/restic":        {"internal/shipping/repostate", "tree/message", "tree", "internal/shipping/store/plan"},
	"internal/shipping/store/claim":   {},
	"internal/shipping/store/host":    {"internal/shipping/folder", "tree", "keys", "runner", "keeper/watcher", "internal/network/pipenet", "internal/shipping/store", "internal/shipping/store/claim", "internal/shipping/store/plan", "internal/shipping/volume"},
	"internal/shipping/fileapi":       {"internal/shipping/folder"},
	"internal/shipping/upload":        {"internal/operator/oldnode", "api/apitype", "api/client", "spec", "tree", "tree/rtsignal", "internal/shipping/fileapi", "internal/shipping/folder", "internal/shipping/folder/source", "internal/shipping/image", "internal/container/layout"},
	"internal/shipping/clusterbackup": {"api/apitype", "api/client", "fsm", "supervisor", "tree", "internal/shipping/folder", "internal/shipping/upload"},
	"internal/shipping/volume":        {"internal/mirror/drbd", "internal/shipping/repostate", "internal/shipping/restic", "internal/operator/diskreport", "internal/container/layout", "tree", "internal/shipping/folder", "internal/shipping/store/plan"},
	"internal/shipping/store":         {"internal/shipping/restic", "internal/operator/diskreport", "tree", "internal/shipping/folder", "internal/container/layout", "internal/shipping/store/plan", "internal/shipping/volume"},
	"internal/shipping/leader":        {"internal/shipping/volume", "link", "internal/shipping/restic", "internal/shipping/volumestatus", "tree", "supervisor", "placement", "fsm", "cluster", "tree/message", "internal/shipping/store", "internal/shipping/store/plan"},

	"internal/https/share":      {},
	"internal/https/htpasswd":   {},
	"internal/https/site":       {},
	"internal/https/sitestatus": {"internal/https/site", "fsm"},
	"internal/https/proxy":      {"internal/network/netconn", "internal/network/proxyproto", "internal/https/htpasswd", "internal/https/share", "internal/https/site"},
	"internal/https/issuer":     {"fsm", "internal/https/site", "tree", "tree/message"},
	"internal/https/verdict":    {"internal/https/site", "tree"},
	"internal/https/judge":      {"internal/https/verdict", "internal/https/site", "fsm", "supervisor", "tree"},
	"internal/test/httpstest":   {},

	"internal/process/linux":      {},
	"internal/process/priority":   {},
	"internal/textutil":           {},
	"internal/wait":               {},
	"internal/operator/cmdline":   {},
	"tree/rtsignal":               {},
	"supervisor":                  {"internal/https/site", "tree", "tree/message"},
	"supervisor/health":           {"internal/network/proxyproto"},
	"supervisor/breaker":          {},
	"placement":                   {"tree"},
	"spec":                        {"internal/https/site", "tree", "tree/rtsignal", "schedule", "internal/treefile/expand", "internal/treefile/fields"},
	"schedule":                    {"internal/treefile/cronstep"},
	"link":                        {"internal/https/site", "internal/container/netmap", "tree", "link/lineage"},
	"link/lineage":                {},
	"usage":                       {"supervisor/health"},
	"metrics":                     {},
	"internal/operator/heartbeat": {},
	"notify":                      {"tree", "tree/message", "view"},
	"doctor":                      {"deploy"},
	"deploy":                      {},
	"fence":                       {},
	"journal":                     {},
	"keeper/wire":                 {"tree/rtsignal"},
	"keeper/leftover":             {"internal/process/cgroupfs"},
	"keeper/watcher":              {"internal/process/leaseguard", "internal/process/memlock"},
	"keeper":                      {"internal/container/netmap", "journal", "keeper/wire", "keeper/leftover", "keeper/watcher", "internal/process/leaseguard", "internal/process/memlock", "internal/container/uplink"},
	"runner":                      {"internal/container/netmap", "internal/container/nodenet", "internal/process/cgroupfs", "internal/process/leaseguard", "internal/process/waitlist", "internal/process/exechelper", "internal/process/reaper", "internal/container/layout", "internal/container/oci", "internal/container/netns", "internal/treefile/composeenv", "internal/shipping/store/claim", "internal/process/execstream", "internal/treefile/expand", "internal/process/pty", "metrics", "keeper/wire", "keeper/leftover", "runner/logs", "supervisor/health", "relay/sockets", "internal/network/proxyproto"},
	"runner/logs":                 {"metrics"},
	"gossip":                      {"journal", "link/lineage"},
	"access":                      {"internal/https/site"},
	"keys":                        {"internal/network/certchain"},
	"internal/network/certchain":  {},
	"fsm":                         {"internal/shipping/repostate", "internal/mirror/record", "internal/https/site", "access", "tree", "supervisor", "supervisor/breaker", "link", "tree/message"},
	"agent":                       {"internal/container/netmap", "internal/network/relayext", "internal/container/oci", "internal/container/netns", "internal/shipping/store/claim", "internal/treefile/expand", "metrics", "tree", "supervisor/health", "link", "runner", "fence", "relay/sockets"},
	"function":                    {"tree", "supervisor", "fence"},
	"function/table":              {"tree", "supervisor", "supervisor/health", "fence", "link", "runner", "agent", "function"},
	"cluster": {
		"internal/https/site", "supervisor", "internal/container/netmap", "internal/operator/unseal", "metrics", "tree/message", "access", "keys", "tree", "supervisor/breaker", "placement", "fsm", "gossip", "link", "link/lineage", "function",
		"cluster/decide", "cluster/raftstore", "cluster/raftnet", "cluster/mux",
	},
	"cluster/decide":             {"internal/mirror/record", "internal/shipping/volumestatus", "tree", "schedule", "supervisor", "supervisor/breaker", "placement", "fsm", "gossip", "link"},
	"cluster/raftstore":          {"journal", "cluster/raftnet"},
	"cluster/raftnet":            {"journal"},
	"relay":                      {"internal/https/proxy", "internal/https/site", "internal/container/netmap", "internal/container/nameserver", "internal/network/relayext", "tree", "link", "fence", "keys", "cluster/mux", "relay/route", "relay/sockets", "internal/network/proxyproto"},
	"relay/route":                {"fence", "link"},
	"relay/sockets":              {"internal/container/netmap", "internal/container/netns"},
	"relay/control":              {"internal/container/netmap", "internal/container/mesh", "internal/container/nodenet", "internal/container/router", "internal/network/relayext", "internal/container/netns", "tree", "link", "fence", "relay", "relay/sockets"},
	"relay/system":               {"internal/https/proxy", "internal/container/netmap", "internal/container/nodenet", "internal/container/router", "internal/network/relayext", "internal/container/netns", "tree", "runner", "keeper/watcher", "keeper/wire", "relay", "relay/sockets"},
	"cluster/mux":                {"metrics", "keys"},
	"api":                        {"tree/message", "internal/shipping/repostate", "internal/mirror/record", "internal/mirror/status", "internal/mirror/steps", "internal/shipping/restic", "internal/https/site", "internal/https/htpasswd", "internal/https/judge", "internal/https/sitestatus", "internal/https/issuer", "internal/container/netmap", "internal/operator/pagesource", "internal/operator/eventcode", "internal/shipping/volumestatus", "api/apitype", "internal/operator/downtime", "internal/operator/diskreport", "internal/treefile/revision", "internal/operator/usagehistory", "internal/shipping/fileapi", "internal/shipping/folder", "internal/shipping/store", "internal/shipping/store/plan", "internal/shipping/leader", "internal/process/execstream", "internal/operator/action", "internal/operator/childreport", "internal/treefile/fields", "doctor", "view", "access", "usage", "metrics", "notify", "internal/operator/heartbeat", "schedule", "api/peer", "api/web", "tree", "supervisor", "supervisor/breaker", "placement", "spec", "fsm", "cluster", "cluster/decide", "runner", "runner/logs", "link", "fence", "relay"},
	"api/web":                    {"internal/mirror/status", "internal/https/site", "internal/https/sitestatus", "internal/container/netmap", "internal/operator/pagesource", "internal/operator/eventcode", "internal/shipping/volumestatus", "internal/treefile/revision", "internal/operator/usagehistory", "spec", "internal/operator/action", "access", "api/peer", "tree", "supervisor", "fsm", "cluster/decide", "usage", "view"},
	"api/apitype":                {"internal/https/site", "internal/container/netmap", "internal/operator/diskreport", "fsm", "link", "spec", "tree", "usage", "view"},
	"internal/operator/downtime": {"api/apitype", "cluster/decide", "tree"},
	"internal/operator/tty":      {},
	"internal/operator/unseal":   {"fsm", "keys"},
	"api/peer":                   {"internal/container/layout"},
	"view":                       {"internal/mirror/record", "internal/mirror/status", "internal/https/site", "internal/https/sitestatus", "internal/container/netmap", "internal/operator/eventcode", "tree/message", "internal/shipping/volumestatus", "internal/operator/diskreport", "internal/operator/action", "tree", "supervisor", "supervisor/breaker", "fsm", "link", "gossip", "cluster/decide"},
	"api/client":                 {"internal/https/site", "internal/operator/oldnode", "api/apitype", "internal/process/execstream", "internal/network/certchain", "doctor", "view", "access", "spec", "tree", "supervisor/breaker"},
	"simulate":                   {"internal/mirror/record", "internal/mirror/status", "tree", "supervisor", "spec", "link", "gossip", "fsm", "cluster/decide", "view"},
	"node":                       below,
	"bench":                      append([]string{"internal/https/site", "node", "api/client", "api/web", "internal/process/pty", "internal/shipping/folder", "internal/container/layout"}, below...),
	"cmd/selfware-node": {
		"internal/https/site", "internal/operator/imagecheck", "api/apitype", "internal/operator/downtime", "internal/operator/tty", "internal/operator/unseal", "internal/shipping/clusterbackup", "internal/shipping/fileapi", "internal/shipping/upload", "notify", "view", "access", "keys", "journal", "node", "api", "api/client", "api/web", "spec", "tree", "tree/rtsignal", "runner", "keeper", "keeper/watcher", "relay/system", "bench", "simulate",
		"internal/container/netmap", "internal/container/uplink", "internal/mirror/drbd", "internal/shipping/store/host", "doctor", "cmd/selfware-node/bundle", "internal/operator/action", "internal/operator/execclient", "internal/process/execstream", "internal/treefile/expand",
		"internal/operator/machines", "cmd/selfware-node/progress", "cmd/selfware-node/top", "internal/operator/oldnode",
		"internal/shipping/composecopy", "internal/treefile/compose", "internal/treefile/composedata", "internal/treefile/composedeploy",
		"cmd/selfware-node/dev", "cmd/selfware-node/importer", "cmd/selfware-node/knock", "cmd/selfware-node/recovery", "cmd/selfware-node/replay", "cmd/selfware-node/show",
	},
	"cmd/selfware-node/dev":         {"internal/https/site", "api/apitype", "internal/shipping/upload", "api/client", "node", "internal/shipping/folder", "internal/shipping/store/host", "keeper/leftover", "cmd/selfware-node/show"},
	"cmd/selfware-node/progress":    {},
	"cmd/selfware-node/top":         {"internal/operator/tty", "api/apitype", "internal/operator/action", "internal/operator/execclient", "internal/process/execstream", "api/client", "tree", "view", "cmd/selfware-node/show"},
	"cmd/selfware-node/importer":    {"internal/https/site", "internal/treefile/compose", "internal/treefile/composedata", "internal/treefile/composedeploy", "internal/treefile/composeenv", "internal/treefile/composeroute", "internal/treefile/expand", "internal/container/layout", "internal/container/netmap", "spec", "tree"},
	"cmd/selfware-node/knock":       {"cmd/selfware-node/progress", "doctor", "keys", "cluster/mux", "link"},
	"cmd/selfware-node/recovery":    {"cluster", "cluster/mux", "cluster/raftstore", "fsm", "node"},
	"cmd/selfware-node/replay":      {"cluster", "cluster/raftstore", "fsm", "node", "tree"},
	"cmd/selfware-node/show":        {"internal/https/site", "internal/https/sitestatus", "api/apitype", "internal/shipping/upload", "cmd/selfware-node/progress", "doctor", "view", "spec", "tree", "simulate", "cmd/selfware-node/replay"},
	"cmd/selfware-node/bundle":      {"api/apitype", "internal/treefile/fields", "doctor", "spec", "view", "cmd/selfware-node/show"},
	"internal/dist":                 {},
	"internal/test/compat":          {},
	"internal/test/compat/frozen":   {},
	"internal/test/compat/frozen/*": {},
	"internal/test/daemontest":      {},
	"internal/test/wordpress":       {},
	"internal/test/e2e":             append([]string{"node"}, below...),
	"tree/message":                  {},
	"internal/test/bug":             {"internal/test/patch"},
	"internal/test/bug/hunt":        {"internal/test/bug"},
	"internal/test/otp":             {"tree", "supervisor", "fsm"},
	"internal/test/explore":         {"tree", "supervisor", "fsm"},
	"internal/test/guide":           {"internal/test/lab"},
	"internal/test/imagetest":       {"internal/shipping/folder", "internal/container/layout", "internal/test/loopback", "internal/test/need", "internal/test/poll"},
	"internal/test/drbdmodel":       {"internal/mirror/steps"},
	"internal/test/leasemodel":      {},
	"internal/test/keepertest":      {"keeper", "keeper/wire"},
	"internal/test/lint":            {},
	"internal/test/machinetest":     {},
	"internal/test/mutation":        {"internal/test/patch"},
	"internal/process/memlock":      {},
	"internal/process/leaseguard":   {},
	"internal/test/monitortest":     {},
	"internal/test/lab":             {"api", "cluster/decide", "gossip", "internal/test/loopback", "internal/test/need", "internal/test/poll"},
	"internal/test/loopback":        {},
	"internal/test/nettest":         {},
	"internal/test/need":            {},
	"internal/test/restserver":      {},
	"internal/test/poll":            {},
	"internal/test/patch":           {},
	"internal/process/pty":          {},
	"internal/test/reference":       {},
	"internal/test/scripttest":      {},
	"internal/test/seed":            {},
	"internal/test/soaktest":        {},
	"internal/test/thindisk":        {"internal/test/need"},
	"internal/test/statetest":       {"fsm", "link", "tree"},
	"internal/test/webtest":         {"internal/https/site", "internal/operator/pagesource", "internal/operator/usagehistory", "access", "api/web", "fsm", "link", "simulate", "spec", "tree", "usage", "view"},
	"internal/test/cgrouptest":      {"api", "internal/test/lab"},
	"internal/test/systemdtest":     {"api", "internal/test/bug", "internal/test/lab"},
	"internal/test/simtest":         append([]string{"node", "internal/test/simtest/simnet"}, below...),
	"internal/test/simtest/*":       append([]string{"internal/test/simtest/simnet"}, below...),
	"internal/test/simtest/simnet":  {},
	"internal/test/simtest/overlay": {"internal/test/patch"},
	"examples/*":                    {},
	"examples/fenced":               {"fence"},
	"examples/embedded":             {"api/client", "cluster", "node"},
	"jepsen-lite": {
		"view", "api", "api/client", "jepsen-lite/check", "jepsen-lite/history", "jepsen-lite/lab", "jepsen-lite/nemesis",
		"jepsen-lite/offline", "jepsen-lite/report", "jepsen-lite/witness", "jepsen-lite/workload",
	},
	"jepsen-lite/*":        {"api", "tree"},
	"jepsen-lite/history":  {"tree"},
	"jepsen-lite/check":    {"tree", "jepsen-lite/history"},
	"jepsen-lite/offline":  {"tree", "fsm", "cluster", "cluster/raftstore", "jepsen-lite/history"},
	"jepsen-lite/report":   {"jepsen-lite/check", "jepsen-lite/history"},
	"jepsen-lite/witness":  {"jepsen-lite/history"},
	"jepsen-lite/workload": {"api", "api/client", "fsm", "spec", "internal/shipping/upload", "jepsen-lite/history", "jepsen-lite/lab", "jepsen-lite/witness"},
	"jepsen-lite/vswitch":  {},
	"jepsen-lite/clock":    {"internal/test/patch"},
	"jepsen-lite/lab":      {"api", "node", "jepsen-lite/vswitch", "jepsen-lite/clock"},
	"jepsen-lite/nemesis":  {"api", "api/client", "jepsen-lite/history", "jepsen-lite/lab", "jepsen-lite/witness"},

	"jepsen-lite/smallwitness": {"jepsen-lite/witness"},
}

// strangers says who may import a third-party module. golang.org/x/sys is the
// kernel's face and belongs where files, sockets and processes are; bench
// measures the floors with the bare libraries.
var strangers = map[string][]string{
	"github.com/google/go-containerregistry": {"internal/shipping/image", "internal/test/imagetest"},
	"github.com/klauspost/compress":          {"internal/shipping/image", "internal/test/imagetest"},
	"github.com/ulikunitz/xz":                {"internal/shipping/image"},

	"github.com/mholt/acmez/v3": {"internal/https/issuer"},
	"golang.org/x/crypto":       {"internal/https/proxy"},

	"github.com/google/nftables":        {"internal/container/*"},
	"github.com/vishvananda/netlink":    {"internal/container/*", "relay/system", "internal/mirror/drbd", "internal/mirror/tunnel"},
	"github.com/mdlayher/netlink":       {"internal/container/router"},
	"github.com/miekg/dns":              {"internal/container/nameserver"},
	"golang.zx2c4.com/wireguard/wgctrl": {"internal/container/mesh", "internal/mirror/tunnel"},
	"github.com/vishvananda/netns":      {"internal/container/*"},

	"github.com/hashicorp/raft":              {"cluster", "cluster/*", "node", "bench", "internal/*", "jepsen-lite/offline"},
	"github.com/hashicorp/raft-boltdb/v2":    {"cluster", "cluster/*", "bench", "internal/*"},
	"github.com/hashicorp/raft-wal":          {"cluster/raftstore"},
	"github.com/hashicorp/go-msgpack/v2":     {"cluster/raftstore"},
	"go.etcd.io/bbolt":                       {"cluster", "cluster/*", "bench", "internal/*"},
	"github.com/hashicorp/go-hclog":          {"cluster", "cluster/*", "bench", "internal/*"},
	"github.com/hashicorp/memberlist":        {"gossip", "bench", "internal/*"},
	"github.com/fxamacker/cbor/v2":           {"link", "fsm", "spec", "gossip", "cluster", "cluster/*", "internal/shipping/store", "internal/shipping/folder", "internal/shipping/image"},
	"github.com/netresearch/go-cron":         {"schedule"},
	"github.com/goccy/go-yaml":               {"spec"},
	"github.com/danielgtaylor/huma/v2":       {"api"},
	"github.com/coreos/go-systemd/v22":       {"keeper"},
	"github.com/landlock-lsm/go-landlock":    {"runner"},
	"github.com/anishathalye/porcupine":      {"jepsen-lite/check", "jepsen-lite/report"},
	"github.com/moby/profiles/seccomp":       {"internal/container/oci"},
	"github.com/opencontainers/runtime-spec": {"internal/container/oci"},
	"github.com/urfave/cli/v2":               {"cmd/selfware-node"},
	"github.com/git-pkgs/gitignore":          {"internal/shipping/folder/source", "internal/treefile/composedata"},
	"golang.org/x/term":                      {"cmd/selfware-node", "cmd/selfware-node/top"},
	"golang.org/x/sys":                       {"api", "api/peer", "usage", "keeper", "keeper/*", "runner", "runner/*", "relay", "relay/system", "agent", "node", "cluster", "cluster/*", "cmd/selfware-node", "cmd/selfware-node/importer", "cmd/selfware-node/top", "bench", "internal/*", "jepsen-lite", "jepsen-lite/*"},
}

// apart are pairs of which neither may reach the other by any way.
var apart = [][2]string{{"agent", "cluster"}, {"api/client", "api"}, {"api/client", "cluster"}}

// checkLayers reads every import of the shipped files against the lists.
func checkLayers(t *tree) []finding {
	var found []finding
	graph := make(map[string][]string)
	for _, s := range t.shipped() {
		allowed, known := rule(layers, s.folder())
		if !known {
			found = append(found, s.found(s.file.Package,
				"package %s is in no layer: say where it belongs, in layers of internal/test/lint", s.folder()))
			continue
		}
		for _, spec := range s.file.Imports {
			p := importPath(spec)
			ours, ok := strings.CutPrefix(p, module+"/")
			switch {
			case ok && !slices.Contains(allowed, ours) && !slices.Contains(helpers, ours):
				found = append(found, s.found(spec.Pos(), "%s may not import %s", s.folder(), ours))
			case ok:
			case isStranger(p) && !mayImportStranger(s.folder(), p):
				found = append(found, s.found(spec.Pos(), "%s may not import %s", s.folder(), p))
			}
			if ok {
				graph[s.folder()] = append(graph[s.folder()], ours)
			}
		}
	}
	return append(found, checkApart(graph)...)
}

// checkApart finds ways between packages that must not know each other, and
// packages that reach themselves.
func checkApart(graph map[string][]string) []finding {
	var found []finding
	for _, pair := range apart {
		for _, way := range [][2]string{pair, {pair[1], pair[0]}} {
			if reaches(graph, way[0], way[1]) {
				found = append(found, finding{way[0], "reaches " + way[1] + " through its imports"})
			}
		}
	}
	for _, from := range slices.Sorted(maps.Keys(graph)) {
		if reaches(graph, from, from) {
			found = append(found, finding{from, "reaches itself through its imports"})
		}
	}
	return found
}

// reaches tells whether a way of at least one import leads from one to the other.
func reaches(graph map[string][]string, from, to string) bool {
	seen := make(map[string]bool)
	var visit func(string) bool
	visit = func(at string) bool {
		for _, next := range graph[at] {
			if next == to {
				return true
			}
			if !seen[next] {
				seen[next] = true
				if visit(next) {
					return true
				}
			}
		}
		return false
	}
	return visit(from)
}

// rule looks a folder up, first by name and then by the nearest "parent/*".
func rule(rules map[string][]string, folder string) ([]string, bool) {
	if allowed, ok := rules[folder]; ok {
		return allowed, true
	}
	for at := folder; ; {
		slash := strings.LastIndexByte(at, '/')
		if slash < 0 {
			return nil, false
		}
		at = at[:slash]
		if allowed, ok := rules[at+"/*"]; ok {
			return allowed, true
		}
	}
}

// isStranger tells a third-party path from the standard library's, whose first
// element has no dot.
func isStranger(p string) bool {
	first, _, _ := strings.Cut(p, "/")
	return strings.Contains(first, ".")
}

func mayImportStranger(folder, p string) bool {
	for _, mod := range slices.Sorted(maps.Keys(strangers)) {
		if within(p, mod) {
			return slices.ContainsFunc(strangers[mod], func(who string) bool {
				parent, all := strings.CutSuffix(who, "/*")
				return who == folder || all && strings.HasPrefix(folder, parent+"/")
			})
		}
	}
	return false
}

package compat

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestUpgradeWithServices upgrades three nodes of the previous release that have ports, a URL, secrets, jobs, a named pool
// and exclusive children, while clients use the ports and write through the API. After each step, every child that no client
// has restarted still has its pid, no request has failed, and no confirmed write is lost. In the long form, one node goes
// back and forward again. After the level has risen, no node can go back.
func TestUpgradeWithServices(t *testing.T) {
	old, now := previousAndPresent(t)
	s := startServices(t, old)
	order := s.inOrder(false)
	s.upgradeUnderLoad(order[0], now)
	// The old leader itself answers that there is nothing left to finish.
	s.fails(now, []string{"runs an older version"}, "upgrade", "--finish", "--yes", "--data", order[0].Dir)
	for _, p := range order[1:] {
		s.upgradeUnderLoad(p, now)
	}
	if whole() {
		s.upgradeUnderLoad(order[0], old)
		s.notFinished(now, order[0].Name+" runs an older version")
		s.upgradeUnderLoad(order[0], now)
	}
	s.raiseLevel(now)
	s.staysBeside(order[0], old)
	s.checkServices()
}

// TestUpgradeWithServicesLeaderFirst has the present version lead nodes of the previous release, then takes
// all nodes back under a leader of that release, and forward again.
func TestUpgradeWithServicesLeaderFirst(t *testing.T) {
	needWhole(t)
	old, now := previousAndPresent(t)
	s := startServices(t, old)
	for _, to := range []build{now, old, now} {
		order := s.inOrder(true)
		s.upgradeUnderLoad(order[0], to)
		s.lead(order[0])
		s.check()
		for _, p := range order[1:] {
			s.upgradeUnderLoad(p, to)
		}
	}
	s.raiseLevel(now)
	s.turnedAway(old, "start the node with version "+release.Name(release.Level))
	s.checkServices()
}

// password is the value of the secret that the services use.
const password = "correct-horse"

// servicesTree is the format of a tree file. It takes the command of an echo server, an IP address
// for the ports, and a file to which each run of the job "tick" appends its epoch.
const servicesTree = `name: services
children:
  - id: web
    run: %[1]s
    env: &env {<<: MARK, PASSWORD: {secret: services/password}}
    ports: {echo: {at: "%[2]s:17401", publish: 17403}}
    replicas: 2
  - id: store
    run: %[1]s
    env: *env
    ports: {echo: {at: "%[2]s:17402", publish: 17404}}
    exclusive: true
  - {id: tenants, pool: {named: true, template: {run: sleep 100000, env: *env}}}
  - {id: tick, run: [sh, -c, 'echo $SELFWARE_EPOCH >>%[3]s'], env: *env, schedule: every 1s}
  - {id: job-n1, run: [printenv, PASSWORD], env: *env, schedule: manual, nodes: [n1]}
  - {id: job-n2, run: [printenv, PASSWORD], env: *env, schedule: manual, nodes: [n2]}
  - {id: job-n3, run: [printenv, PASSWORD], env: *env, schedule: manual, nodes: [n3]}
`

// services is a cluster of several versions that also runs servicesTree, with clients at its ports.
type services struct {
	*mixed
	addresses  []string // of the ports, inside the cluster and at each node
	traffic    *traffic
	servers    []string // the processes behind the ports and the URL, and those of the named pool
	ticks      string   // the file of the job "tick"
	credential string   // with the role view
}

func startServices(t *testing.T, b build) *services {
	t.Helper()
	s := &services{mixed: start(t, b, 10)}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ip := s.Block.IP(100)
	s.ticks = filepath.Join(s.tree.dir, "ticks")
	s.CLIWithInput(password, nil, "secret", "set", "services/password", "--data", s.Nodes[0].Dir)
	s.credential = strings.TrimSpace(s.CLI("access", "add", "viewer", "--role", "view", "--print", "--data", s.Nodes[0].Dir))
	s.Apply(fmt.Sprintf(servicesTree, fmt.Sprintf(`[%q, %s, "127.0.0.1:$(PORT)"]`, self, echoServerArg), ip, s.ticks))
	s.CLI("instances", "add", "services/tenants", "acme", "bolt", "--wait", "--data", s.Nodes[0].Dir)
	s.addresses = []string{ip + ":17401", ip + ":17402"}
	for _, p := range s.Nodes {
		s.addresses = append(s.addresses, p.IP+":17403", p.IP+":17404")
	}
	s.Wait("the ports", func(apitype.Status) string {
		for _, address := range s.addresses {
			conn, err := dialEcho(address)
			if err != nil {
				return err.Error()
			}
			conn.Close()
		}
		return ""
	})
	s.traffic = startTraffic(t, append(echoTargets(s.addresses), startSite(s.Cluster, self, "replicas: 2")...))
	if s.servers = s.serverProcesses(); len(s.servers) != 7 {
		t.Fatalf("want seven servers, have %q", s.servers)
	}
	return s
}

var serverPath = regexp.MustCompile(`^(services/(web|store|tenants)|site/web)`)

func (s *services) serverProcesses() []string {
	return slices.DeleteFunc(s.DescribeProcesses(), func(process string) bool {
		return !serverPath.MatchString(process)
	})
}

// upgradeUnderLoad switches a node to another version. Connections that were open before must
// go on, and the node's relay must be replaced once they are closed.
func (s *services) upgradeUnderLoad(p *lab.Node, b build) {
	s.T.Helper()
	var open []net.Conn
	for _, address := range s.addresses {
		conn, err := dialEcho(address)
		if err != nil {
			s.T.Fatalf("%s: %v", s.versions(), err)
		}
		defer conn.Close()
		open = append(open, conn)
	}
	before := p.RelayPIDs()
	if len(before) != 1 {
		s.T.Fatalf("%s: want one relay on %s, have %v", s.versions(), p.Name, before)
	}
	s.upgrade(p, b)
	s.awaitRelays(p, "a new relay beside the old one", func(now []int) bool { return len(now) == 2 && slices.Contains(now, before[0]) })
	s.runJobOn(p)
	for _, conn := range open {
		if err := requestEcho(conn); err != nil {
			s.T.Fatalf("%s: a connection did not survive the upgrade of %s: %v", s.versions(), p.Name, err)
		}
		conn.Close()
	}
	s.awaitRelays(p, "the new relay alone", func(now []int) bool { return len(now) == 1 && now[0] != before[0] })
	s.checkServices()
}

func (s *services) awaitRelays(p *lab.Node, what string, reached func(pids []int) bool) {
	s.T.Helper()
	s.Wait(what, func(apitype.Status) string {
		if pids := p.RelayPIDs(); !reached(pids) {
			return fmt.Sprintf("%s: the relays of %s are %v", s.versions(), p.Name, pids)
		}
		return ""
	})
}

// runJobOn checks that a node can start a new process with the secret.
func (s *services) runJobOn(p *lab.Node) {
	s.T.Helper()
	if out := s.CLI("run-job", "services/job-"+p.Name, "--data", p.Dir); out != password+"\n" {
		s.T.Fatalf("%s: the job on %s printed %q, want the secret", s.versions(), p.Name, out)
	}
}

// raiseLevel finishes the upgrade. Until then the cluster must have kept its first level.
func (s *services) raiseLevel(b build) {
	s.T.Helper()
	s.requireFirstLevel()
	s.finish(b, fsm.MaxLevel)
	for _, p := range s.Nodes {
		s.runJobOn(p)
	}
	s.checkServices()
}

// checkServices checks that the ports, the URL, the scheduled job and the credential still work, that no
// request has failed, and that the servers have their first processes.
func (s *services) checkServices() {
	s.T.Helper()
	answered, ticks := s.traffic.counts(), len(s.tickRuns())
	s.Wait(s.versions(), func(apitype.Status) string {
		if err := s.traffic.err(); err != nil {
			s.SkipIfStarved(err.Error()) // a port holds a connection only for a limited time
			s.T.Fatalf("%s: %v", s.versions(), err)
		}
		for i, n := range s.traffic.counts() {
			if n < answered[i]+3 {
				return s.traffic.targets[i].address + " does not answer"
			}
		}
		if len(s.tickRuns()) == ticks {
			return "the scheduled job does not run"
		}
		return ""
	})
	if runs := s.tickRuns(); len(slices.Compact(slices.Sorted(slices.Values(runs)))) != len(runs) {
		s.T.Fatalf("%s: a run of the scheduled job was started twice: %v", s.versions(), runs)
	}
	s.RequireSameProcesses(s.versions(), s.servers, s.serverProcesses())
	for _, p := range s.Nodes {
		if code := statusWithCredential(s.T, p.API()+"/v1/nodes", s.credential); code != http.StatusOK {
			s.T.Fatalf("%s: %s answers the credential with status %d", s.versions(), p.Name, code)
		}
	}
	s.T.Logf("requests answered by each address: %v", s.traffic.counts())
}

// tickRuns returns the epoch of each run of the job "tick" so far.
func (s *services) tickRuns() []string {
	text, _ := os.ReadFile(s.ticks) // missing before the first run
	return strings.Fields(string(text))
}

// statusWithCredential returns the HTTP status of a GET request with a credential.
func statusWithCredential(t *testing.T, url, credential string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+credential)
	request.Close = true // a connection that is kept would be closed by the next upgrade
	response, err := (&http.Client{Timeout: poll.Deadline}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	return response.StatusCode
}

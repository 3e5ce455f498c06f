package daemontest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	etcdGuide  = "replicated-services.md"
	etcdSource = sources + "/kv"

	// maxPause is how long the client may go without a confirmed write while a majority of the members is up.
	maxPause = 10 * time.Second
	// maxPauseOfAll applies when all members restart together. It is shorter than the default hold of the profile.
	maxPauseOfAll = 30 * time.Second
)

var etcdMembers = []string{"kv/etcd1", "kv/etcd2", "kv/etcd3"}

// etcdSite runs the project of etcdGuide.
type etcdSite struct {
	*app
	client *etcdClient
}

// TestAppEtcd follows etcdGuide while a client writes. Its steps depend on each other.
func TestAppEtcd(t *testing.T) {
	image := imagetest.Debian(t, "etcd-server", "etcd-client")
	options := siteOptions{profile: "patient", prepareMachine: prepareForContainers}
	e := &etcdSite{app: newAppWithoutBalancer(t, "kv", "\nSTEP\tDURATION\tWRITES\tLONGEST PAUSE", options)}
	e.sh("echo kv >> /srv/trees; mkdir " + etcdSource)
	for _, version := range []string{"1", "2"} {
		config := layout.Config{Env: []string{"RELEASE=" + version}, ExposedPorts: []string{"2379/tcp", "2380/tcp"}}
		archive := image.With(t, imagetest.Options{Config: config}).Archive(t, "etcd:"+version)
		e.sh(fmt.Sprintf("cp %q %s/etcd-%s.tar", archive, etcdSource, version))
	}
	e.deployOnTwoNodes()
	e.measure("per_child and hold", maxPause, func() { e.applySettingsOf("Update one member at a time") })
	e.measure("move", maxPause, e.followListedMove)
	e.measure("apart_from", maxPause, func() { e.applySettingsOf("Keep the members apart") })
	e.measure("update", maxPause, e.updateImage)
	for _, n := range e.Nodes {
		e.measure("reboot "+n.Name, maxPause, func() { e.reboot(n) })
	}
	e.measure("restart all members together", maxPauseOfAll, func() { e.operate("sw restart kv --all-at-once --wait", 0) })
	e.measure("lose the machine of etcd's leader", maxPause, e.loseMachineOfLeader)
}

// writeProject writes the guide's compose.yaml, with a local image, and with a published port for each member.
func (e *etcdSite) writeProject(version string) {
	text := guide.Read(e.T, etcdGuide, "Describe the members").File("compose.yaml")
	text = regexp.MustCompile(`image: .*`).ReplaceAllString(text, "image: docker-archive:etcd-"+version+".tar")
	text = regexp.MustCompile(`(?m)^  etcd(\d):$`).ReplaceAllString(text, "$0\n    ports: ['0.0.0.0:2379$1:2379']")
	e.writeSource("compose.yaml", text)
}

func (e *etcdSite) writeSource(name, text string) {
	if err := os.WriteFile(etcdSource+"/"+name, []byte(text), 0o644); err != nil {
		e.T.Fatal(err)
	}
}

func inEtcdProject(line string) string {
	return "cd " + etcdSource + "; " + strings.Replace(line, "selfware-node ", "sw ", 1)
}

func (e *etcdSite) applyProject() string {
	return e.operate(inEtcdProject(guide.Read(e.T, etcdGuide, "Update one member at a time").Commands("parsed")[0].Line), 0)
}

// deployOnTwoNodes begins where a team is that has not read the guide yet, and has drained a node.
func (e *etcdSite) deployOnTwoNodes() {
	e.expect("sw access ca", "CERTIFICATE")
	e.operate("sw drain n3", 0)
	e.writeProject("1")
	if out := e.applyProject(); !strings.Contains(out, "per_child: false") || strings.Contains(out, "start_first") {
		e.T.Errorf("apply must advise per_child in place of start_first:\n%s", out)
	}
	e.operate("sw undrain n3", 0)
	var addresses []string
	for i, n := range e.Nodes {
		addresses = append(addresses, fmt.Sprintf("%s:2379%d", n.IP, i+1))
	}
	e.client = startEtcdClient(e.T, addresses)
}

// measure runs a step, and then checks the pause and that each member has every confirmed write.
func (e *etcdSite) measure(name string, limit time.Duration, run func()) {
	e.T.Helper()
	began, before := time.Now(), len(e.client.confirmedKeys())
	fmt.Fprintf(e.commands, "\n%s === %s\n", began.Format(clockFormat), name)
	run()
	e.waitForWrites()
	keys := e.client.confirmedKeys()
	for _, address := range e.client.members {
		poll.NoError(e.T, "a member to have all writes", func() error { return findMissingKey(address, keys) })
	}
	pause := e.client.takeLongestPause()
	fmt.Fprintf(e.table, "%s\t%.0f s\t%d\t%.1f s\n", name, time.Since(began).Seconds(), len(keys)-before, pause.Seconds())
	if pause > limit {
		e.T.Errorf("%s: no write was confirmed for %v, want at most %v", name, pause, limit)
	}
}

func (e *etcdSite) waitForWrites() {
	e.T.Helper()
	want := len(e.client.confirmedKeys()) + 20
	poll.Until(e.T, "etcd to confirm writes", func() bool { return len(e.client.confirmedKeys()) >= want })
}

func (e *etcdSite) applySettingsOf(heading string) {
	e.writeSource("compose.selfware.yaml", guide.Read(e.T, etcdGuide, heading).File("compose.selfware.yaml"))
	if out := e.applyProject(); strings.Contains(out, "per_child: false") {
		e.T.Errorf("apply advises what the project has:\n%s", out)
	}
}

func (e *etcdSite) followListedMove() {
	const headline = "have the same image, and both run on"
	e.expect("sw status", headline)
	out := e.operate("sw status", 0)
	move := regexp.MustCompile(`selfware-node move .*`).FindString(out)
	if trouble := e.describeTrouble(); move == "" || trouble != "" {
		e.T.Fatalf("status must name a move, and fail no check: %s\n%s", trouble, out)
	}
	e.operate(inEtcdProject(move), 0)
	if out := e.operate("sw status", 0); strings.Contains(out, headline) {
		e.T.Errorf("status still lists the members:\n%s", out)
	}
	e.requireMembersApart()
}

func (e *etcdSite) requireMembersApart() {
	e.T.Helper()
	used := make(map[*lab.Node]bool)
	for _, path := range etcdMembers {
		n, _ := e.find(path)
		used[n] = true
	}
	if len(used) != len(etcdMembers) {
		e.T.Fatalf("members share a node:\n%s", e.sh("sw volumes"))
	}
}

func (e *etcdSite) updateImage() {
	e.writeProject("2")
	e.applyProject()
	for _, path := range etcdMembers {
		e.expect("sw exec "+path+" -- env", "RELEASE=2")
	}
}

func (e *etcdSite) reboot(n *lab.Node) {
	commands := guide.Read(e.T, etcdGuide, "Reboot a machine").Commands("parsed")
	line := func(i int) string { return inEtcdProject(strings.Replace(commands[i].Line, "n2", n.Name, 1)) }
	e.operate(line(0), 0)
	e.Stop(n)
	e.sh(fmt.Sprintf("ip link del %s; ip netns del %[1]s", n.Name))
	keepChecking(maxPause+memberTimeout, e.waitForWrites)
	e.bootMachine(n)
	e.operate(line(2), 0)
	e.expect(line(3), "is healthy")
	e.requireMembersApart()
}

func (e *etcdSite) bootMachine(n *lab.Node) {
	e.connect(n)
	e.Start(n)
	e.expect(fmt.Sprintf("on %s %q --data %q status", n.Name, e.Bin, n.Dir), "3 nodes are up")
}

func (e *etcdSite) loseMachineOfLeader() {
	out := e.operate("sw exec kv/etcd1 -- etcdctl endpoint status --cluster", 0)
	leader := regexp.MustCompile(`(?m)^http://(etcd\d):2379(?:, [^,]+){3}, true,`).FindStringSubmatch(out)
	if leader == nil {
		e.T.Fatalf("etcd has no leader:\n%s", out)
	}
	n, _ := e.find("kv/" + leader[1])
	e.cutPower(n)
	e.expect("sw status", n.Name+" is lost")
	keepChecking(maxPause, e.waitForWrites)
	e.bootMachine(n)
	e.expect("sw exec kv/etcd1 -- etcdctl endpoint health --cluster", "is healthy")
	e.requireMembersApart()
}

package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// namedTree has a named pool that prefers n1 and n2, and a client on n3. The arguments are the keys that say what each of them runs.
const namedTree = `name: saas
children:
  - id: tenants
    pool:
      named: true
      template: {%s, env: MARK, exclusive: true, grace: 100ms, nodes: [n1, n2], ports: {main: 17003}, probe: {tcp: "127.0.0.1:$(PORT)"}}
  - {id: client, %s, env: MARK, grace: 100ms, nodes: [n3], uses: {TENANTS: tenants}}
`

// namedClient reaches the instances of namedTree from n3.
type namedClient struct {
	*cluster
	// greetingOf returns what the instance with a name says, such as acme@n1, or "" if the connection fails.
	greetingOf func(name string) string
}

func (c *cluster) onN3(args ...string) string {
	c.T.Helper()
	return c.CLI(append([]string{args[0], "--data", c.Nodes[2].Dir}, args[1:]...)...)
}

// runInClient returns the standard output of a script in saas/client, even if it fails.
func (c *cluster) runInClient(script string) string {
	stdout, _, _ := lab.Run(c.T, c.Bin, "exec", "--data", c.Nodes[2].Dir, "saas/client", "--", "sh", "-c", script)
	return strings.TrimSpace(stdout)
}

func (c *cluster) changeNames(verb string, names ...string) {
	c.T.Helper()
	c.CLI(append([]string{"instances", verb, "--wait", "--data", c.Nodes[2].Dir, "saas/tenants"}, names...)...)
}

// expect fails unless the first attempt gets a greeting that begins with want.
func (c namedClient) expect(name, want string) {
	c.T.Helper()
	if got := c.greetingOf(name); !strings.HasPrefix(got, want) || want == "" && got != "" {
		c.SkipIfStarved("a named instance has not answered")
		c.T.Fatalf("%q says %q, want %q", name, got, want)
	}
}

// await is like expect, but tries again.
func (c namedClient) await(when, name, want string) {
	c.T.Helper()
	poll.Wait(c.T, "an answer "+when, func() string {
		if strings.HasPrefix(c.greetingOf(name), want) {
			return ""
		}
		stdout, stderr, _ := lab.Run(c.T, c.Bin, "status", "--data", c.Nodes[2].Dir)
		return stdout + stderr
	})
}

// followNames adds names after the client has started, and follows them through a move, an upgrade and a failover.
func (c namedClient) followNames() {
	c.T.Helper()
	n1, n3 := c.Nodes[0], c.Nodes[2]
	c.expect("acme", "")
	c.changeNames("add", "acme", "bolt", "tasks")
	for _, name := range []string{"acme", "bolt", "tasks"} {
		c.expect(name, name+"@")
	}
	if out := c.onN3("ports"); !strings.Contains(out, "NAME.tenants.saas.internal:17003") || !strings.Contains(out, "$POOL/NAME") {
		c.T.Errorf("ports prints:\n%s", out)
	}
	if out := c.onN3("connect", "saas/tenants/bolt"); !strings.HasPrefix(out, "bolt@") {
		c.T.Errorf("connect prints %q", out)
	}
	for _, path := range []string{"saas/tenants", "saas/tenants/nobody"} {
		if stdout, stderr, code := lab.Run(c.T, c.Bin, "connect", "--data", n3.Dir, path); code == 0 || !strings.Contains(stderr, "pool") {
			c.T.Errorf("connect %s: exit code %d, %q, %q", path, code, stdout, stderr)
		}
	}
	c.changeNames("remove", "bolt")
	c.expect("bolt", "")

	if !strings.HasPrefix(c.greetingOf("acme"), "acme@n1") {
		c.onN3("move", "saas/tenants/acme", "--to", n1.Name)
	}
	c.expect("acme", "acme@n1")
	c.onN3("upgrade", "--binary", c.Bin)
	c.Settled()
	relay := n3.RelayPIDs()[0]
	kill9(c.T, relay)
	c.await("through the next relay", "acme", "acme@n1")
	c.Kill(n1)
	c.await("after the failover", "acme", "acme@")
}

func TestProgramsReachNamedInstances(t *testing.T) {
	c := startCluster(t, 3, "lan")
	self, _ := os.Executable()
	server := fmt.Sprintf(`run: [sh, -c, 'SELFWARE_NODE=$SELFWARE_INSTANCE@$SELFWARE_NODE exec %s %s 127.0.0.1:$PORT']`, self, portServerWord)
	c.Apply(fmt.Sprintf(namedTree, server, "run: sleep 100000"))
	folder := c.runInClient("echo $TENANTS")
	namedClient{c, func(name string) string {
		conn, line, err := greetedOver("unix", folder+"/"+name)
		if err != nil {
			return ""
		}
		conn.Close()
		return line
	}}.followNames()
}

func TestContainersReachNamedInstances(t *testing.T) {
	if !usesImages() {
		rerunWithImages(t, t.Name())
		return
	}
	c := startCluster(t, 3, "lan")
	imagetest.LetContainersPass(t)
	greet := imagetest.File{Path: "/bin/greet", Data: "#!/bin/sh\necho $SELFWARE_INSTANCE@$SELFWARE_NODE\nexec cat\n"}
	image := fmt.Sprintf("image: %q", "docker-archive:"+imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{greet}}).Archive(t, "example.com/box:1"))
	c.Cluster.Apply(fmt.Sprintf(namedTree, image+", run: nc -ll -p 17003 -e greet", image+", run: sleep 100000"))
	byHost := namedClient{c, func(host string) string { return c.runInClient("nc " + host + " 17003 </dev/null") }}
	lookUp := func(name string) string {
		return c.runInClient("nslookup -type=a " + name + ".tenants.saas.internal | sed -n 's/^Address: //p'")
	}
	c.changeNames("add", "gone", "stays")
	cached, lasting := lookUp("gone"), lookUp("stays")
	byHost.expect(cached, "gone@")
	for _, host := range []string{"tenants", "tasks.tenants", "tenants-gone", "tenants.saas.internal"} {
		byHost.expect(host, "")
	}
	c.changeNames("remove", "gone")
	namedClient{c, func(name string) string { return c.runInClient("nc " + name + ".$TENANTS </dev/null") }}.followNames()
	byHost.expect(cached, "")
	byHost.await("at a cached address", lasting, "stays@")
}

package daemontest

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	deskSource = sources + "/desk"
	deskHost   = "desk.test"

	// The paths that import gives to the services of testdata/desk. The test adds replicas: 1 to web.
	deskDB        = "desk/stage-1/db"
	deskMigration = "desk/stage-2/migrate"
	deskWeb       = "desk/stage-3/web"
	deskServer    = deskWeb + "/1"

	// ticketInterval leaves processor time for the nodes, because each request starts a session of PostgreSQL.
	ticketInterval = 200 * time.Millisecond
)

// desk is a site that runs the Compose project in testdata/desk. It uses the registry in the same way as shop.
type desk struct {
	shop
	image  imagetest.Image
	builds int // the number of the newest release, and of its schema
}

// TestAppDeploys deploys good and bad releases of an imported project while a client writes. Each release has a
// migration, which refuses a newer schema.
func TestAppDeploys(t *testing.T) {
	code, err := os.ReadFile("testdata/desk/desk.py")
	if err != nil {
		t.Fatal(err)
	}
	d := &desk{image: imagetest.Python(t).With(t, imagetest.Options{
		Files: []imagetest.File{{Path: "/app/desk.py", Data: string(code)}}, Config: layout.Config{WorkingDir: "/app", User: "nobody"},
	})}
	d.registry = imagetest.Serve(t, map[string]imagetest.Image{"postgres:15": imagetest.Postgres(t)})
	d.app = newApp(t, "desk", deskWeb, prepareForContainers)
	d.forwardRegistry()
	d.deployFirstRelease()
	d.runSteps([]step{
		{"good", d.deployGoodRelease},
		{"crash", d.deployCrashingServer},
		{"wrong-database", d.deployWrongDatabase},
		{"kill", d.killServer},
		{"power-cut", d.cutPowerOfServer},
		{"fixed", d.deployGoodRelease},
	})
}

// deployRelease builds the next release, imports the project with these variables, and returns the output of apply.
func (d *desk) deployRelease(variables string, wantCode int) string {
	d.T.Helper()
	d.builds++
	release := fmt.Sprint("v", d.builds)
	d.registry.Push(d.T, "desk:"+release, d.image.With(d.T, imagetest.Options{Config: layout.Config{Env: []string{fmt.Sprint("SCHEMA=", d.builds)}}}))
	if wantCode == 0 {
		d.release = release
	}
	return d.operate(fmt.Sprintf(`cd %s; export DOCKER_CONFIG=%q REGISTRY=%s RELEASE=%s %s
		sw import compose.yaml > desk.yaml
		sed -i 's|publish: 8080|&, url: http://%s|; s|- id: web|&\n        replicas: 1|' desk.yaml
		echo 'update: {min_ready: 4s}' >> desk.yaml
		sw apply desk.yaml --wait --timeout 4m`, deskSource, d.registry.DockerConfig, d.registry.Host, release, variables, deskHost), wantCode)
}

func (d *desk) deployFirstRelease() {
	d.planned("first deploy", func() {
		d.sh(fmt.Sprintf("echo desk >> /srv/trees; cp -r %s/desk %s", testdata, sources))
		d.expect("sw access ca", "CERTIFICATE")
		d.operate("sw urls set --acme private", 0)
		d.deployRelease("", 0)
		d.waitForBalancer()
		d.balancer.interval, d.balancer.send = ticketInterval, writeTicket
		d.balancer.startRequests(d.T)
		d.waitUntilAllRight()
	})
}

func writeTicket(ctx context.Context, n *lab.Node, _ int) (ticket int, release string, err error) {
	body, err := fetchFromHost(ctx, http.MethodPost, "http://"+n.IP+"/", deskHost, requestTimeout)
	if err == nil {
		_, err = fmt.Sscanf(body, "ticket %d from %s", &ticket, &release)
	}
	return ticket, release, err
}

func (d *desk) deployGoodRelease() {
	d.planned("good deploy", func() {
		requireSame := d.watchProcesses(deskDB)
		d.deployRelease("", 0)
		d.requireSchema(d.builds)
		d.waitUntilServing()
		requireSame()
	})
}

func (d *desk) requireSchema(want int) {
	d.T.Helper()
	if got := d.queryNumber(deskDB, "psql -U desk -Atc 'SELECT max(number) FROM migrations'"); got != want {
		d.T.Fatalf("the database has schema %d, want %d", got, want)
	}
}

// requireRollback deploys a bad release, which must be rolled back without touching the processes that serve.
func (d *desk) requireRollback(variables string) {
	d.T.Helper()
	requireSame := d.watchProcesses(deskDB, deskServer)
	out := d.deployRelease(variables, 1)
	if !strings.Contains(out, "was rolled back") || !strings.Contains(out, "selfware-node start "+deskMigration) {
		d.T.Fatalf("apply does not name the rollback and the command that runs the migration:\n%s", out)
	}
	d.waitUntilServing()
	requireSame()
}

func (d *desk) deployCrashingServer() {
	d.planned("the web server crashes", func() {
		d.requireRollback("WEB_MODULE=missing")
		d.requireSchema(d.builds)
	})
}

func (d *desk) deployWrongDatabase() {
	d.planned("wrong database everywhere", func() { d.requireRollback("DATABASE=db/typo WEB_DATABASE=db/typo") })
	// The server passes its health check, so it gets requests, and a POST is not tried again on the previous revision.
	d.outage("wrong database in web", func() {
		d.requireRollback("WEB_DATABASE=db/typo")
		d.requireSchema(d.builds)
	})
}

func (d *desk) killServer() {
	d.outage("kill the web server", func() {
		_, pid := d.find(deskServer)
		d.sh(fmt.Sprint("kill -KILL ", pid))
		d.waitForNewServer(pid)
	})
}

func (d *desk) waitForNewServer(oldPID int) {
	d.T.Helper()
	d.until(func() string {
		if child := lab.Workers(d.status())[deskServer]; child.PID == oldPID || child.Status != "running" {
			return fmt.Sprintf("%s has no new process: %+v", deskServer, child)
		}
		return ""
	})
	d.waitForRecovery()
}

// cutPowerOfServer kills the machine of the web server. That machine has neither the database nor the operator's registry.
func (d *desk) cutPowerOfServer() {
	home, _ := d.find(deskDB)
	victim := slices.DeleteFunc(slices.Clone(d.Nodes[1:]), func(n *lab.Node) bool { return n == home })[0]
	d.outage("the web server's machine is off", func() {
		if n, pid := d.find(deskServer); n != victim {
			d.operate("sw move "+deskServer+" --to "+victim.Name, 0)
			d.waitForNewServer(pid)
		}
		_, pid := d.find(deskServer)
		d.drained = victim // the load balancer must not use it
		d.cutPower(victim)
		d.waitForNewServer(pid)
	})
	d.planned("the web server's machine boots", func() {
		d.boot(victim)
		d.waitUntilServing()
	})
}

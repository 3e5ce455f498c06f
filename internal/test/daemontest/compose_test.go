package daemontest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	testdata   = "internal/test/daemontest/testdata"
	shopSource = sources + "/shop"

	// The paths that import gives to the services of testdata/shop.
	shopDB    = "shop/stage-1/db"
	shopRedis = "shop/stage-1/redis"
	shopWeb   = "shop/stage-2/web"
	shopNginx = "shop/stage-2/nginx"
)

// shop is a site that runs the Compose project in testdata/shop.
type shop struct {
	*app
	registry     *imagetest.Registry
	stopRegistry func()
}

// TestAppFromCompose imports a Compose project, and runs its images under constant client load. nginx publishes port 80
// on all addresses of the nodes, and the web application listens on port 80 too.
func TestAppFromCompose(t *testing.T) {
	s := &shop{registry: imagetest.Serve(t, map[string]imagetest.Image{
		"nginx:1.27": imagetest.Nginx(t), "redis:7": imagetest.Redis(t), "postgres:15": imagetest.Postgres(t),
		"shop/web:v1": buildWebImage(t, "v1"), "shop/web:v2": buildWebImage(t, "v2"),
	})}
	s.app = newApp(t, "shop", shopNginx, prepareForContainers)
	s.forwardRegistry()
	s.deploy()
	s.runSteps([]step{
		{"update", s.update},
		{"network", s.checkNetwork},
		{"no-registry", s.applyWithoutRegistry},
		{"drain", s.drainNodeOfDatabase},
		{"power-cut-web", s.cutPowerOfFront},
		{"power-cut-db", s.cutPowerOfDatabase},
		{"delete", s.deleteTree},
	})
}

func buildWebImage(t *testing.T, release string) imagetest.Image {
	code, err := os.ReadFile("testdata/shop/web.py")
	if err != nil {
		t.Fatal(err)
	}
	return imagetest.Python(t).With(t, imagetest.Options{
		Files: []imagetest.File{{Path: "/app/web.py", Data: string(code)}},
		Config: layout.Config{
			Cmd: []string{"gunicorn", "--bind", "0.0.0.0:80", "web:app"}, WorkingDir: "/app", User: "nobody",
			Env: []string{"RELEASE=" + release}, ExposedPorts: []string{"80/tcp"},
		},
	})
}

// inNetworkOf calls open in the network namespace of a running node. The sockets that open creates stay there.
func (s *site) inNetworkOf(n *lab.Node, open func() error) {
	s.T.Helper()
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", n.PID()))
	if err != nil {
		s.T.Fatal(err)
	}
	defer namespace.Close()
	if err := netns.Within(namespace, open); err != nil {
		s.T.Fatal(err)
	}
}

// forwardRegistry makes the registry available on the loopback address of the first machine, where the operator works.
// The other machines cannot reach the registry.
func (s *shop) forwardRegistry() {
	var listener net.Listener
	s.inNetworkOf(s.Nodes[0], func() (err error) {
		listener, err = net.Listen("tcp", s.registry.Host)
		return err
	})
	proxy := &http.Server{Handler: httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.registry.Host})}
	go proxy.Serve(listener)
	s.stopRegistry = func() {
		proxy.Close()
		s.registry.Stop()
	}
	s.T.Cleanup(s.stopRegistry)
}

// applyWithLogin applies a tree file with the password for the registry, and waits until the tree runs.
func (s *shop) applyWithLogin(file string) {
	s.T.Helper()
	s.operate(fmt.Sprintf("export DOCKER_CONFIG=%q; sw apply %s --wait --timeout 2m", s.registry.DockerConfig, file), 0)
}

// importAndApply changes the Compose file with a script for sed, imports it, and applies the result unedited.
func (s *shop) importAndApply(edit string) {
	s.T.Helper()
	s.sh(fmt.Sprintf("sed -i %q %s/compose.yaml", edit, shopSource))
	if warnings := s.operate("cd "+shopSource+"; sw import compose.yaml > shop.yaml", 0); strings.Contains(warnings, "warning") {
		s.T.Errorf("import has warnings:\n%s", warnings)
	}
	s.applyWithLogin(shopSource + "/shop.yaml")
}

func (s *shop) deploy() {
	s.planned("deploy", func() {
		s.release = "v1"
		s.sh(fmt.Sprintf("echo shop >> /srv/trees; cp -r %s/shop %s; echo REGISTRY=%s > %s/.env", testdata, sources, s.registry.Host, shopSource))
		s.expect("sw access ca", "CERTIFICATE") // a new cluster refuses secrets until it has made its keys
		s.operate("sw secret set shop/db_password < "+shopSource+"/db_password.txt", 0)
		s.importAndApply("")
		s.waitForBalancer()
		s.balancer.startRequests(s.T)
		s.waitUntilAllRight()
	})
}

func (s *shop) waitUntilAllRight() {
	s.T.Helper()
	s.waitUntilServing()
	poll.Wait(s.T, `status to say "All right"`, s.describeTrouble)
}

func (s *shop) update() {
	s.planned("update", func() {
		requireSame := s.watchProcesses(shopDB, shopRedis, shopNginx)
		s.release = "v2"
		s.importAndApply("s/web:v1/web:v2/")
		s.waitUntilAllRight()
		requireSame()
	})
}

func (s *shop) applyWithoutRegistry() {
	s.planned("apply without the registry", func() {
		s.stopRegistry()
		requireSame := s.watchProcesses(shopDB, shopRedis, shopNginx, shopWeb)
		s.importAndApply("s/replicas: 2/replicas: 3/")
		s.find(shopWeb + "/3")
		s.waitUntilAllRight()
		requireSame()
	})
}

// queryNumber runs a command inside a child, and returns the number that it prints.
func (s *shop) queryNumber(path, command string) int {
	s.T.Helper()
	number, err := strconv.Atoi(s.operate("sw exec "+path+" -- "+command, 0))
	if err != nil {
		s.T.Fatal(err)
	}
	return number
}

// watchData returns a function that fails the test if PostgreSQL or Redis has lost the orders that they have now.
func (s *shop) watchData() (requireKept func()) {
	s.T.Helper()
	countRows := fmt.Sprintf("psql -U shop -Atc 'SELECT count(*) FROM orders WHERE id <= %d'", s.balancer.latest().newestOrder)
	rows := s.queryNumber(shopDB, countRows)
	mark := s.queryNumber(shopRedis, "redis-cli incr mark")
	s.queryNumber(shopRedis, "sh -c 'redis-cli save > /dev/null && redis-cli get orders'")
	return func() {
		s.T.Helper()
		if now := s.queryNumber(shopDB, countRows); rows == 0 || now < rows {
			s.T.Errorf("PostgreSQL has %d of %d orders", now, rows)
		}
		if now := s.queryNumber(shopRedis, "redis-cli get mark"); now != mark {
			s.T.Errorf("Redis has the mark %d, want %d", now, mark)
		}
	}
}

// drainNodeOfDatabase allows failed requests, because PostgreSQL ends its sessions when it stops.
func (s *shop) drainNodeOfDatabase() {
	home, _ := s.find(shopDB)
	requireKept := s.watchData()
	s.outage("drain the database's node", func() {
		s.drained = home
		s.operate(fmt.Sprintf("sw drain %s --timeout %v", home.Name, drainTimeout), 0)
		s.waitForRecovery()
		if now, _ := s.find(shopDB); now == home {
			s.T.Fatalf("the database still runs on %s", home.Name)
		}
		requireKept()
	})
	s.planned("undrain", func() {
		s.drained = nil
		s.operate("sw undrain "+home.Name, 0)
		s.waitUntilAllRight()
	})
}

// cutPowerOfFront kills a machine that has nginx and an instance of the web application, but no data.
func (s *shop) cutPowerOfFront() {
	db, _ := s.find(shopDB)
	redis, _ := s.find(shopRedis)
	var victim *lab.Node
	for _, n := range s.Nodes {
		if n != db && n != redis {
			victim = n
		}
	}
	s.outage("move nginx", func() {
		for _, path := range []string{shopWeb + "/1", shopNginx} {
			if n, _ := s.find(path); n != victim {
				s.operate("sw move "+path+" --to "+victim.Name, 0)
				s.until(func() string {
					if child := lab.Workers(s.status())[path]; child.Node != victim.Name || child.Status != "running" {
						return fmt.Sprintf("%s has not moved: %+v", path, child)
					}
					return ""
				})
			}
		}
		s.waitUntilAllRight()
	})
	requireSame := s.watchProcesses(shopDB, shopRedis)
	s.outage("nginx's machine is off", func() {
		s.drained = victim // the load balancer must not use it
		s.cutPower(victim)
		s.waitForRecovery()
	})
	s.planned("nginx's machine boots", func() {
		s.boot(victim)
		s.waitUntilAllRight()
		requireSame()
	})
}

func (s *shop) boot(n *lab.Node) {
	s.drained = nil
	s.connect(n)
	s.Start(n)
}

func (s *shop) cutPowerOfDatabase() {
	home, _ := s.find(shopDB)
	requireKept := s.watchData()
	s.outage("the database's machine is off", func() {
		s.cutPower(home)
		s.expect("sw status", "volumes import shop/db-data")
	})
	s.outage("the database's machine boots", func() {
		s.boot(home)
		s.waitForRecovery()
		s.waitUntilAllRight()
		requireKept()
	})
}

// deleteTree must be the last step.
func (s *shop) deleteTree() {
	// Containers have the user ids from layout.FirstID on. Bundles are in the stores and in each node's /run.
	// Zombies are from the power cuts: the test inherits them as process 1, and does not reap them.
	leftovers := fmt.Sprintf(`ps -e -o uid=,state=,args= | awk '$1 >= %d && $2 != "Z"'; find %s/*/containers -mindepth 1`, layout.FirstID, s.stores)
	for _, n := range s.Nodes {
		leftovers += fmt.Sprintf(`; grep /containers/ /proc/%d/mountinfo || true; find /proc/%[1]d/root/run -path '*/containers/*'`, n.PID())
	}
	if before := s.sh(leftovers); !strings.Contains(before, "nginx") || !strings.Contains(before, "config.json") {
		s.T.Fatalf("the search for leftovers does not find the running containers:\n%s", before)
	}
	s.outage("delete", func() {
		s.operate("sw delete shop --wait", 0)
		poll.Wait(s.T, "the containers to be removed", func() string {
			out, _ := s.try(leftovers) // the output has any errors
			return out
		})
	})
}

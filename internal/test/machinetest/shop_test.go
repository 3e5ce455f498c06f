package machinetest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/wire/layout"
)

// shop is a laptop and three machines for the project in examples/site.
type shop struct {
	*laptop
	machines []*machine
	// isAborted is true after a step has ended with a fatal error.
	isAborted bool
}

func bootShop(t *testing.T, systems ...system) *shop {
	t.Helper()
	l := openLaptop(t)
	l.run("start-ca")
	return &shop{laptop: l, machines: l.bootMachines(systems...)}
}

// runStep runs a subtest, unless an earlier step was aborted. A failed check does not keep later steps from running.
func (s *shop) runStep(name string, step func()) {
	parent := s.t
	if s.isAborted {
		return
	}
	defer s.reportTo(parent)
	parent.Run(name, func(t *testing.T) {
		s.reportTo(t)
		s.isAborted = true
		step()
		s.isAborted = false
	})
}

func (s *shop) reportTo(t *testing.T) {
	s.t = t
	for _, m := range s.machines {
		m.t = t
	}
}

// localImages is merged into the project, because the laptop cannot reach a registry.
const localImages = `services:
  web: {build: !reset null, image: "docker-archive:web.tar"}
  db: {image: "docker-archive:db.tar"}
`

// copyProject puts the project and its images into the laptop's home folder.
func (s *shop) copyProject() {
	project := lab.Root() + "/examples/site/"
	app, err := os.ReadFile(project + "app.py")
	check(s.t, err)
	web := imagetest.Python(s.t).With(s.t, imagetest.Options{
		Files:  []imagetest.File{{Path: "/app.py", Data: string(app)}},
		Config: layout.Config{User: "nobody", Cmd: []string{"python", "/app.py"}},
	})
	s.upload(web.Archive(s.t, "shop-web"), "web.tar")
	s.upload(imagetest.Postgres(s.t).Archive(s.t, "postgres"), "db.tar")
	s.upload(project+"compose.yaml", "compose.yaml")
	s.writeFile("compose.selfware.yaml", localImages)
}

const (
	usePebble = "selfware-node urls set --acme https://203.0.113.100:14000/dir --acme-root pebble.pem"
	curlShop  = "curl --fail --connect-timeout 10 --max-time 40 https://shop.example.com"
	// saveOrder saves a new order, and adds the shop's answer to the file "confirmed".
	saveOrder = `answer=$(` + curlShop + ` -d "order-$(date +%s%N)") && echo "$answer" >>confirmed`
)

// waitForMirror waits until the database's volume is protected, and returns the machine that runs the database.
func (s *shop) waitForMirror() *machine {
	s.t.Helper()
	row := s.waitFor("the volume is protected", "selfware-node volumes | grep -E '^shop/data +n[123] +n[123] +ready'")
	home := strings.Fields(row)[1]
	return s.machines[slices.IndexFunc(s.machines, func(m *machine) bool { return m.name == home })]
}

// saveOrdersDuring saves orders before, during and after an action. Then it checks that no confirmed order is lost.
func (s *shop) saveOrdersDuring(action func()) {
	s.t.Helper()
	s.waitFor("the shop confirms an order", saveOrder)
	func() {
		var customer sync.WaitGroup
		stop := make(chan struct{})
		customer.Go(func() { s.saveOrdersUntil(stop) })
		defer customer.Wait()
		defer close(stop)
		action()
		s.waitFor("the shop confirms an order again", saveOrder)
	}()
	s.expectConfirmedOrders()
}

func (s *shop) saveOrdersUntil(stop <-chan struct{}) {
	var confirmed, failed int
	for {
		if _, err := s.try(nil, saveOrder); err != nil {
			s.t.Log(time.Now().Format(time.TimeOnly), err)
			failed++
		} else {
			confirmed++
		}
		select {
		case <-time.After(pace):
		case <-stop:
			s.t.Logf("%d orders were confirmed, and %d failed", confirmed, failed)
			return
		}
	}
}

// expectConfirmedOrders checks that the shop lists every order that it has ever confirmed.
func (s *shop) expectConfirmedOrders() {
	s.t.Helper()
	listed := strings.Split(s.waitFor("the shop lists its orders", curlShop), "\n")
	for order := range strings.SplitSeq(s.run("cat confirmed"), "\n") {
		if !slices.Contains(listed, order) {
			s.t.Errorf("the confirmed order %q is lost", order)
		}
	}
}

// cutPowerOfDatabase switches off the machine that runs the database, waits for the failover, and returns that machine.
func (s *shop) cutPowerOfDatabase() *machine {
	s.t.Helper()
	home := s.waitForMirror()
	s.saveOrdersDuring(func() {
		s.waitFor("an order is confirmed just before the power cut", saveOrder)
		home.cutPower()
		began := time.Now()
		s.waitFor("the shop answers without "+home.name, saveOrder)
		s.t.Logf("the shop confirmed an order %v after %s lost power", time.Since(began).Round(time.Second), home.name)
	})
	return home
}

// expectUpgrade checks that an action brings all nodes to version 1.0.0, loses no order and does not restart the database.
func (s *shop) expectUpgrade(action func()) {
	s.t.Helper()
	const (
		startOfDatabase = "selfware-node exec shop/db -- psql -U postgres -Atc 'select pg_postmaster_start_time()'"
		upgradedNodes   = `selfware-node nodes --json | grep -oE '"version": *"v?1\.0\.0"' | wc -l`
	)
	s.expect(upgradedNodes, "0")
	started := s.run(startOfDatabase)
	s.saveOrdersDuring(action)
	s.expect(upgradedNodes, fmt.Sprint(len(s.machines)))
	s.expect(startOfDatabase, started)
}

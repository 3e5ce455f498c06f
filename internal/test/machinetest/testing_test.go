package machinetest

import (
	"regexp"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestDebianTesting runs a node on the newest packages, which are about those of the newest Ubuntu.
func TestDebianTesting(t *testing.T) {
	needMachines(t)
	l := openLaptop(t)
	s := &shop{laptop: l, machines: l.bootMachines(debianTesting)}
	m := s.machines[0]
	s.runStep("add", func() {
		s.installClient(lab.Binary(s.t))
		s.runAndLog("selfware-node machines add --yes root@203.0.113.1")
		m.runAndLog("uname -r; systemctl is-active earlyoom")
	})
	s.runStep("init", func() { runContainerWithInit(m) })
	for _, shape := range leakShapes {
		s.runStep(shape.name, func() { checkLeak(m, shape) })
	}
}

const initTree = `name: box
children:
  - {id: worker, image: "docker-archive:box.tar", run: sleep 1d, init: true, grace: 1s}
`

// runContainerWithInit checks the init that `machines add` has installed, and doctor's advice for a machine without one.
func runContainerWithInit(m *machine) {
	const showFirstProgram = "box/worker -- grep -o ^/dev/init /proc/1/cmdline"
	m.upload(imagetest.Tiny(m.t, imagetest.Options{}).Archive(m.t, "box:1"), "box.tar")
	m.writeFile("box.yaml", initTree)
	m.run("selfware-node apply box.yaml --wait --stable-for 1s --timeout 10m")
	m.expect("selfware-node exec "+showFirstProgram, "/dev/init")
	m.expect("selfware-node restart --outdated", "No child on this node runs a file that was replaced.")

	m.run("dpkg --purge catatonit")
	report := m.runAndLog("selfware-node doctor || true")
	advice := regexp.MustCompile("`(apt install [^`]+)`").FindStringSubmatch(report)
	if advice == nil {
		m.t.Fatal("doctor does not say how to install an init")
	}
	m.runAndLog(advice[1])
	m.expect("selfware-node doctor | grep -c catatonit || true", "0")
	m.expect("selfware-node exec --new "+showFirstProgram, "/dev/init")

	// The init is a file of the machine, and the container still runs the one that was removed.
	m.run("selfware-node restart --outdated >restarted && grep 'box/worker still runs the old /dev/init' restarted")
	m.run("selfware-node delete box --yes --wait")
}

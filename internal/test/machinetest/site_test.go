package machinetest

import (
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/lab"
)

// lowerPriorityOfSystemd leaves the processor to a new agent. The upgrade reloads systemd while that agent asks for its first
// lease. A reload keeps an emulated machine busy for 5 to 8 s, and the profile wan stops the database after 13 s without a lease.
const lowerPriorityOfSystemd = "echo 5 >/sys/fs/cgroup/init.scope/cpu.weight"

// TestFirstSite follows the guide "A site with a database on three machines".
func TestFirstSite(t *testing.T) {
	needMachines(t)
	s := bootShop(t, debian13, debian13, debian13)
	s.installClient(lab.Binary(t))
	s.runStep("project", s.copyProject)
	s.runStep("add", func() {
		for _, m := range s.machines {
			m.run("! command -v selfware-node runc crun drbdsetup restic")
		}
		s.machines[0].run(enableFirewall)
		s.followSection("Create the cluster")
		s.expect(`selfware-node nodes | grep -cE ' alive +(leader|voter) .* 10\.0\.0\.[123]:7401'`, "3")
		for _, m := range s.machines {
			m.run("restic version")
			m.expectMemoryReserve()
		}
	})
	s.runStep("deploy", func() {
		s.run(usePebble)
		s.followSection("Deploy the site")
		s.followSection("Save an order")
		s.waitForMirror()
	})
	s.runStep("leak", func() {
		s.leakMemory()
		s.leakSlowly(s.waitForMirror())
	})
	s.runStep("failure", func() {
		lost := s.cutPowerOfDatabase()
		s.followSection("Rehearse a failure")
		lost.powerOn()
		lost.waitForBoot()
		s.waitForMirror()
	})
	s.runStep("restore", func() {
		s.followSection("Rehearse a restore")
		s.expectConfirmedOrders()
	})
	s.runStep("reboot", func() {
		for _, m := range s.machines {
			m.run("touch /run/before-reboot")
		}
		s.saveOrdersDuring(func() { s.followSection("Reboot the machines") })
		for _, m := range s.machines {
			m.waitForBoot()
			m.run("test ! -e /run/before-reboot")
			m.expectMemoryReserve()
		}
	})
	s.runStep("upgrade", func() {
		deb, err := buildDeb()
		check(s.t, err)
		s.installClientFromDeb(deb)
		for _, m := range s.machines {
			m.run(lowerPriorityOfSystemd)
		}
		s.expectUpgrade(func() { s.followSection("Upgrade selfware") })
	})
	s.runStep("replace", s.replaceMachine)
	s.runStep("uninstall", s.uninstall)
}

func TestFirstSiteGuideShowsTheExample(t *testing.T) {
	page, err := os.ReadFile(lab.Root() + "/docs/guides/first-site.md")
	check(t, err)
	example, err := os.ReadFile(lab.Root() + "/examples/site/compose.yaml")
	check(t, err)
	if !strings.Contains(string(page), "```text\n"+string(example)+"```") {
		t.Error("the Compose file in docs/guides/first-site.md differs from examples/site/compose.yaml")
	}
}

// addedFlags has the flags that the test adds to the guide's commands, because it has no terminal. The profile has the longest
// election timeout: with the default, three emulated machines on two slow cores keep deposing their leader while an image is uploaded.
var addedFlags = map[string]string{
	"machines add":     "--yes --profile wan",
	"machines reboot":  "--yes",
	"machines upgrade": "--yes",
	"volumes restore":  "--yes",
}

// followSection types the commands under a heading of the guide. Each must print what the guide shows.
func (s *shop) followSection(heading string) {
	s.t.Helper()
	for _, c := range guide.Read(s.t, "first-site.md", heading).Commands("machines") {
		for command, flags := range addedFlags {
			if strings.HasPrefix(c.Line, "selfware-node "+command) {
				c.Line += " " + flags
			}
		}
		out := s.runAndLog(c.Line)
		for shown := range strings.SplitSeq(c.Output, "…") {
			if !strings.Contains(out, strings.TrimSpace(shown)) {
				s.t.Fatalf("%s did not print %q", c.Line, shown)
			}
		}
	}
}

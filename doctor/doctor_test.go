package doctor

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/deploy"
)

// expect checks the one complaint among findings by its beginning; "" is none.
func expect(t *testing.T, want string, all ...Finding) {
	t.Helper()
	var got []string
	for _, f := range all {
		if f.Level != OK {
			got = append(got, strings.Join(strings.Fields(fmt.Sprint(f.Level, " ", f.Check, " ", f.Node, " ", f.Text)), " "))
		}
		if (f.Level == OK) != (f.Remedy == "") {
			t.Errorf("complaints have a remedy, and only they: %+v", f)
		}
		if f.Firewall != strings.Contains(f.Remedy, "firewalls between the nodes") { // the command of version 0.9 reads these words
			t.Errorf("the remedy and the field Firewall disagree: %+v", f)
		}
	}
	if len(got) != min(len(want), 1) || want != "" && !strings.HasPrefix(got[0], want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMachine(t *testing.T) {
	unit, _ := deploy.Units.ReadFile("selfware-node.service")
	const packaged, own = "usr/lib/systemd/system/selfware-node.service", "etc/systemd/system/selfware-node.service"
	const enabled, rule = "etc/systemd/system/multi-user.target.wants/selfware-node.service", "etc/needrestart/restart.d/selfware-node.service"
	for _, test := range []struct{ file, text, want string }{
		{own + ".d/a.conf", "[Service]\nUser=ann\nEnvironment=A=b\n#Restart=no", ""},
		{own + ".d/a.conf", "[Service]\nDelegate = no", "watch unit it differs from the shipped unit in Delegate (no limits)"},
		{own, strings.Replace(string(unit), "ExecReload", "#", 1), "watch unit it differs from the shipped unit in ExecReload"},
		{packaged, "", "watch unit there is no"},
		{enabled, "", "watch unit it is not enabled"},
		{rule, "", "watch needrestart"},
		{"proc/sys/kernel/osrelease", "5.13.9", "watch kernel"},
		{"proc/self/limits", "Max open files 1024 4096 files", "watch nofile 4096"},
		{"cg/pids.max", "4915", "watch pids.max 0 of 4915"},
		{"cg/unit/cgroup.controllers", "cpu io pids", "watch cgroup v2 without memory:"},
	} {
		m := Machine{Root: t.TempDir(), Dir: "/var/lib/selfware", Cgroup: "/cg/unit", Delegated: true, InNode: true}
		files := map[string]string{
			packaged: strings.ReplaceAll(string(unit), "/usr/local/", "/usr/"), enabled: "x", "run/systemd/system/x": "x",
			"usr/sbin/needrestart": "x", rule: "x", "etc/needrestart/conf.d/selfware.conf": "x",
			"proc/sys/kernel/osrelease": "5.14.0-70.el9", "proc/self/limits": "Max open files 1024 524288 files",
			"cg/unit/cgroup.controllers": "cpu io memory pids", "cg/unit/pids.max": "max",
		}
		files[test.file] = test.text
		writeMachineFiles(t, m, files)
		expect(t, test.want, append(m.checkSystemdService(), m.checkKernel(), m.checkCgroup(), m.checkOpenFileLimit(), m.checkProcessLimit())...)
	}
	expect(t, "watch cgroup no cgroup v2", Machine{}.checkCgroup())
	expect(t, "watch cgroup its cgroup is not delegated", Machine{Cgroup: "/cg", InNode: true}.checkCgroup())
}

// writeMachineFiles writes the files that are not empty.
func writeMachineFiles(t *testing.T, m Machine, files map[string]string) {
	for name, text := range files {
		if path := filepath.Join(m.Root, name); text != "" && (os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil) {
			t.Fatal("cannot write ", path)
		}
	}
}

func TestRemedyForAMissingController(t *testing.T) {
	for cmdline, want := range map[string]string{
		"quiet":                                      "Delegate=yes",
		"cgroup_disable=cpuset":                      "Delegate=yes",
		"cgroup_disable=memory quiet":                "add cgroup_enable=memory",
		"cgroup_disable=rdma,memory":                 "boot without cgroup_disable=memory",
		"cgroup_disable=memory cgroup_enable=memory": "Delegate=yes",
	} {
		m := Machine{Root: t.TempDir(), Cgroup: "/cg", Delegated: true, InNode: true}
		writeMachineFiles(t, m, map[string]string{"proc/cmdline": cmdline, "proc/self/cgroup": "0::/", "cg/cgroup.controllers": "cpu io pids"})
		if got := m.checkCgroup().Remedy; !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", cmdline, got, want)
		}
	}
}

func TestDisk(t *testing.T) {
	expect(t, "", rateWriteLatency(50, slowWrite), checkFreeSpace("/d", syscall.Statfs_t{Blocks: 100, Bfree: 10, Bavail: 10}))
	expect(t, "watch fsync", rateWriteLatency(50, slowWrite+1))
	expect(t, "act fsync", rateWriteLatency(2, tooSlowWrite+1))
	expect(t, "watch space 95%", checkFreeSpace("/d", syscall.Statfs_t{Blocks: 100, Bfree: 10, Bavail: 5}))
	expect(t, "act space 0% of the disk and 98%", checkFreeSpace("/d", syscall.Statfs_t{Files: 100, Ffree: 2}))
	dir := t.TempDir()
	expect(t, "act fsync cannot write", checkFsync(dir+"/gone"))
	n, _, err := timeSyncedWrites(dir)
	if left, _ := os.ReadDir(dir); n == 0 || err != nil || len(left) > 0 {
		t.Errorf("%d writes, %v; left: %v", n, err, left)
	}
}

func TestCompare(t *testing.T) {
	ahead := func(d time.Duration) func([]Report) {
		return func(r []Report) { r[0].Began, r[0].Ended = r[0].Began.Add(d), r[0].Ended.Add(d) }
	}
	for _, test := range []struct {
		change func([]Report)
		want   string
	}{
		{ahead(400 * time.Millisecond), ""},
		{ahead(time.Second), "watch clock a 1s ahead of"},
		{ahead(-time.Hour), "watch clock a 1h0m0s behind"},
		{func(r []Report) { r[0].Answered = r[0].Answered.Add(3 * time.Second) }, ""},
		{func(r []Report) { r[1].Version = "v1.9.0" }, "watch version b v1.9.0"},
		{func(r []Report) { r[0].Version = "v1.10.0-rc1" }, "watch version a"},
		{func(r []Report) { r[0].Version, r[1].Version, r[2].Version = "", "", "" }, "note version not compared"},
		{func(r []Report) { r[2].Boot = "other" }, "watch machine-id c"},
		{func(r []Report) { r[0].Probes[0].Result = resultNoAnswer }, "act ports b 7401/tcp (cluster) from a: no answer; the other direction works"},
		{func(r []Report) { r[0].Probes[1].Result = resultRefused }, ""},
		{func(r []Report) { r[0].Probes[1].Result = resultNoAnswer }, "watch ports b 7403/tcp"},
		{func(r []Report) { r[0].Probes[1].Result, r[1].Relay = resultRefused, true }, "act ports b 7403/tcp"},
		{func(r []Report) { r[0].Probes[0].Result, r[0].Probes[1].Result = resultNoAnswer, resultNoAnswer }, "act ports b no port is reachable from a"},
	} {
		var reports []Report
		now := time.Unix(1e9, 0)
		for _, pair := range []string{"ab", "ba", "ca"} {
			reports = append(reports, Report{Node: pair[:1], Version: "v1.10.0", Machine: "one", Asked: now, Began: now, Ended: now, Answered: now,
				Probes: []PortProbe{{pair[1:], serviceCluster, "tcp", 7401, resultOpen}, {pair[1:], serviceRelay, "tcp", 7403, resultOpen}}})
		}
		test.change(reports)
		expect(t, test.want, Compare(reports)...)
	}
}

func TestCollectIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := strings.Fields("hangs" + strings.Repeat(" n", MaxNodes-1) + " last")
		reports, missing := Collect(t.Context(), nodes, func(ctx context.Context, node string) (Report, error) {
			if node == "hangs" {
				<-ctx.Done()
			}
			return Report{}, ctx.Err()
		})
		if len(reports) != MaxNodes-1 || len(missing) != 2 {
			t.Fatalf("%d reports, and %v", len(reports), missing)
		}
		expect(t, "note node only 64 nodes were checked, and not last", missing[0])
		expect(t, "act node hangs not examined: no answer within 3.5s", missing[1])
	})
}

func TestLargeDatagramsAreLost(t *testing.T) {
	tunnel, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer tunnel.Close()
	go func() {
		for buf := make([]byte, Datagram); ; {
			if n, from, err := tunnel.ReadFrom(buf); err != nil {
				return
			} else if n < Datagram {
				_, _ = tunnel.WriteTo(buf[:1], from)
			}
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), probeTimeout)
	defer cancel()
	p := Prober{Ping: func(size int) []byte { return make([]byte, max(size, 1)) }}
	if got := p.probePort(ctx, PortProbe{Network: "udp"}, tunnel.LocalAddr().String()); got != resultTooLarge {
		t.Error(got)
	}
}

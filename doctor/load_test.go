package doctor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLoadProtection(t *testing.T) {
	for _, test := range []struct{ keeper, nice, controllers, reserved, want string }{
		{"7", "0", "cpu io memory", "268435456", "its own share"},
		{"7", "-20", "memory", "268435456", "no memory is reserved"},
		{"7", "0", "cpu memory", "0", "not protected"},
		{"7", "-5", "", "", "not protected"},
		{"8", "0", "", "", ""}, // the parent is no keeper
	} {
		m := Machine{Root: t.TempDir(), Dir: "/data", Cgroup: "/home", InNode: true}
		for name, text := range map[string]string{
			"data/run/keeper.pid":         test.keeper,
			"proc/self/status":            "Pid:\t9\nPPid:\t7\n",
			"proc/self/stat":              "9 (a b) c) S 7 9 9 0 -1 4194304 1 0 0 0 3 4 0 0 20 " + test.nice + " 8 0 100",
			"home/cgroup.subtree_control": test.controllers,
			"home/node/memory.min":        test.reserved,
		} {
			path := filepath.Join(m.Root, name)
			if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
				t.Fatal("cannot write ", path)
			}
		}
		got := m.checkLoadProtection()
		if test.want == "" && len(got) == 0 {
			continue
		}
		if len(got) != 1 || test.want == "" || !strings.Contains(got[0].Text, test.want) {
			t.Errorf("%+v: got %+v", test, got)
		}
	}
}

func TestMemoryReserve(t *testing.T) {
	const enough = "268435456"
	for _, test := range []struct{ slice, unit, remedy string }{
		{enough, enough, ""},
		{"max", "536870912", ""},
		{"4096", enough, "systemctl set-property system.slice MemoryMin=256M"},
		{"0", "0", "systemctl set-property a.service MemoryMin=256M && systemctl set-property system.slice MemoryMin=256M"},
	} {
		m := Machine{Root: t.TempDir(), Cgroup: "/cgroup/system.slice/a.service"}
		for folder, reserved := range map[string]string{"/cgroup": "0", "/cgroup/system.slice": test.slice, m.Cgroup: test.unit} {
			folder = m.Root + folder
			if os.MkdirAll(folder, 0o700) != nil || os.WriteFile(folder+"/cgroup.controllers", nil, 0o600) != nil ||
				os.WriteFile(folder+"/memory.min", []byte(reserved), 0o600) != nil {
				t.Fatal("cannot write to ", folder)
			}
		}
		if got := m.checkMemoryReserve(256 << 20); got.Remedy != test.remedy || (got.Level == Watch) != (test.remedy != "") {
			t.Errorf("%+v: got %+v", test, got)
		}
	}
}

func TestAdviceOnEarlyOOM(t *testing.T) {
	const services = "/sys/fs/cgroup/system.slice/"
	for folder, want := range map[string]string{
		services: "earlyoom does not run:", services + "systemd-oomd.service": "systemd-oomd watches no child",
		services + "earlyoom.service": "", "/run/systemd/container": "",
	} {
		m := Machine{Root: t.TempDir(), Cgroup: services + "selfware-node.service"}
		if err := os.MkdirAll(m.Root+folder, 0o700); err != nil {
			t.Fatal(err)
		}
		got, isAdvised := m.checkLeakProtection(), want != ""
		if (len(got) == 1) != isAdvised || isAdvised && (got[0].Level != Note || !strings.Contains(got[0].Text, want)) {
			t.Errorf("with %s: got %v", folder, got)
		}
	}
}

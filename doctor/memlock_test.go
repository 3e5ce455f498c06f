package doctor

import (
	"os"
	"path/filepath"
	"testing"
)

func TestMemoryLock(t *testing.T) {
	for _, test := range []struct{ pid, locked, swap, want string }{
		{"7", "130000", "4096", ""},
		{"7", "28000", "0", ""},
		{"7", "28000", "4096", "watch memlock locking the keeper's heap was refused"},
		{"7", "0", "0", "watch memlock locking the keeper's memory was refused"},
		{"8", "0", "0", ""}, // the parent is no keeper
	} {
		m := Machine{Root: t.TempDir(), Dir: "/data", InNode: true}
		for name, text := range map[string]string{
			"data/run/keeper.pid": test.pid + "\n",
			"proc/self/status":    "Pid:\t9\nPPid:\t7\n",
			"proc/7/status":       "VmLck:\t  " + test.locked + " kB\nVmData:\t 100000 kB\nVmExe:\t 14000 kB\n",
			"proc/meminfo":        "MemTotal: 1 kB\nSwapTotal: " + test.swap + " kB\n",
		} {
			path := filepath.Join(m.Root, name)
			if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
				t.Fatal("cannot write ", path)
			}
		}
		expect(t, test.want, m.checkMemoryLock()...)
	}
}

package usage

import "testing"

func TestFreeMemory(t *testing.T) {
	const v1 = "/sys/fs/cgroup/memory/"
	for name, c := range map[string]struct {
		files       map[string]string
		free, total int64
	}{
		"no limit": {map[string]string{"/cg/unit/memory.max": "max\n"}, 4096, 8192},
		"a limit above the node's cgroup, and page cache": {map[string]string{
			"/cg/unit/memory.max": "3000", "/cg/unit/memory.current": "2900", "/cg/unit/memory.stat": "inactive_file 100\nactive_file 800\n",
		}, 1000, 3000},
		"the machine has less left":  {map[string]string{"/cg/memory.max": "7000", "/cg/memory.current": "100"}, 4096, 8192},
		"more in use than the limit": {map[string]string{"/cg/unit/node/memory.max": "500", "/cg/unit/node/memory.current": "600"}, 0, 500},
		"a container with cgroup v1": {map[string]string{
			"/proc/self/cgroup": "4:memory:/docker/abc\n0::/unit/node\n", v1 + "memory.limit_in_bytes": "2000", v1 + "memory.usage_in_bytes": "500",
		}, 1500, 2000},
	} {
		m := meterOf(t)
		kernel(t, m, map[string]string{"/proc/meminfo": "MemTotal: 8 kB\nMemFree: 1 kB\nMemAvailable: 4 kB\n"})
		kernel(t, m, c.files)
		got := m.files.measureMemory([]int{10, 99})
		if got.Free != c.free || got.Total != c.total || got.Used[10] != 35*pageSize || got.Used[99] != 0 {
			t.Errorf("%s: got %+v, want %d of %d free", name, got, c.free, c.total)
		}
	}
}

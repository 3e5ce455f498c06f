package health

import (
	"os"
	"path/filepath"
	"testing"
)

// TestContainerMemory: the limit of a container counts where the machine has more, and what
// the kernel would give up for a new program does not count as used.
func TestContainerMemory(t *testing.T) {
	const meminfo = "MemTotal: 1048576 kB\nMemAvailable: 943718 kB\n"
	v2 := func(limit, used, stat string) map[string]string {
		return map[string]string{"sys/fs/cgroup/memory.max": limit, "sys/fs/cgroup/memory.current": used, "sys/fs/cgroup/memory.stat": stat}
	}
	for name, c := range map[string]struct {
		files map[string]string
		want  string
		total uint64
	}{
		"a machine": {nil, "Healthy", 1 << 30},
		"v2, full":  {v2("67108864\n", "65431142\n", "anon 62390272\n"), "Unhealthy (Critical): memory: 97.5% of 64 MiB is in use", 64 << 20},
		"v2, page cache": {v2("67108864\n", "65431142\n", "file 33554432\ninactive_file 33554432\nactive_file 0\n"),
			"Healthy", 64 << 20},
		"v2, stale figures": {v2("67108864\n", "4096\n", "inactive_file 8192\n"), "Healthy", 64 << 20},
		"v2, no limit":      {v2("max\n", "1073741824\n", ""), "Healthy", 1 << 30},
		"v1, full": {map[string]string{
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "67108864\n", "sys/fs/cgroup/memory/memory.usage_in_bytes": "60397977\n",
			"sys/fs/cgroup/memory/memory.stat": "inactive_file 0\ntotal_inactive_file 1048576\n",
		}, "Degraded: memory: 88.4% of 64 MiB is in use", 64 << 20},
		"v1, no limit": {map[string]string{
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n", "sys/fs/cgroup/memory/memory.usage_in_bytes": "1073741824\n",
		}, "Healthy", 1 << 30},
		"the machine is full": {map[string]string{
			"proc/meminfo": "MemTotal: 1048576 kB\nMemAvailable: 1024 kB\n", "sys/fs/cgroup/memory.max": "67108864\n", "sys/fs/cgroup/memory.current": "4096\n",
		}, "Unhealthy (Critical): memory: 99.9% of 1024 MiB is in use", 64 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			write(t, root, "proc/meminfo", meminfo)
			for path, text := range c.files {
				write(t, root, path, text)
			}
			if got := (Memory{}).checkUnderRoot(root).String(); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			if got := totalMemory(root); got != c.total {
				t.Errorf("%d bytes in all, want %d", got, c.total)
			}
		})
	}
	if got := totalMemory(t.TempDir()); got != 0 {
		t.Errorf("%d bytes of an unknown machine", got)
	}
}

func write(t *testing.T, root, path, text string) {
	t.Helper()
	path = filepath.Join(root, path)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

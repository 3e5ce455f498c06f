package cgrouptest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
)

// TestImageHasItsLimits: a container sees its limits in /sys/fs/cgroup, and is killed when it exceeds its memory.
func TestImageHasItsLimits(t *testing.T) {
	need.Program(t, "runc", "busybox")
	module := "/usr/lib/uml/modules/" + read("/proc/sys/kernel", "osrelease") + "/kernel/fs/overlayfs/overlay.ko"
	if output, err := exec.Command("busybox", "insmod", module).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	const program = `#!/bin/sh
[ $SELFWARE_ATTEMPT = 0 ] && exec awk 'BEGIN { for (s = "x"; 1; s = s s); }'
echo limits: $(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max)
exec sleep 1000
`
	archive := imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{{Path: "/bin/grow", Data: program}}}).Archive(t, "example.com/grow:1")
	// A store keeps 1 GiB free. A tmpfs can report that much room, and still uses only the memory that its files need.
	if output, err := exec.Command("mount", "-o", "remount,size=4g", "/run").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	n := startNode(t, "images", 0)
	file := filepath.Join(t.TempDir(), "tree.yaml")
	const tree = "{name: t, children: [{id: box, image: %q, run: grow, network: host, limits: {memory: 32MiB, cpu: 900m, required: true}}]}"
	n.must(os.WriteFile(file, fmt.Appendf(nil, tree, "docker-archive:"+archive), 0o644))
	n.cli("apply", file)
	n.await("box", "running", 1)
	n.contains(n.cli("why", "t/box"), "cause oom", "out of memory: killed at its limit of 32MiB")
	n.until("it has written its limits", func() bool { return strings.Contains(read(n.data, "logs/t/box/stdout.log"), "limits:") })
	n.contains(n.cli("logs", "t/box"), "limits: 33554432 90000 100000")
}

package runner

import (
	"fmt"
	"os"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// mountHanging mounts a FUSE file system that never answers. After release, the folder is an ordinary one
// again, and the calls that were waiting fail.
func mountHanging(t *testing.T) (dir string, release func()) {
	need.Root(t)
	dir = t.TempDir()
	fd, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Skip("needs FUSE:", err)
	}
	if err := unix.Mount("hanging", dir, "fuse", 0, fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0", fd)); err != nil {
		unix.Close(fd)
		t.Skip("cannot mount:", err)
	}
	release = sync.OnceFunc(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
		unix.Close(fd)
	})
	t.Cleanup(release)
	return dir, release
}

// TestHangingFilesDelayNoOtherStart: children whose files hang wait alone, can be stopped, and go on later.
func TestHangingFilesDelayNoOtherStart(t *testing.T) {
	g := newRig(t, Config{})
	dir, release := mountHanging(t)
	sleep := []string{"sleep", "100"}
	for key, s := range map[string]Spec{
		"dir":     {Argv: sleep, Dir: dir},
		"program": {Argv: []string{dir + "/program"}},
		"path":    {Argv: sleep, Env: []string{"PATH=" + dir + ":" + os.Getenv("PATH")}},
		"watched": {Argv: sleep, Hooks: &Hooks{WatchFiles: []string{dir + "/conf"}}},
	} {
		s.Key = key
		g.start(s)
	}
	for _, key := range []string{"first", "stopped", "last"} {
		g.start(Spec{Key: key, Argv: sleep, EnvFile: "-" + dir + "/env"})
	}
	g.sh("other", "sleep 100")
	g.wait("other", Up)
	for _, key := range []string{"dir", "stopped"} {
		g.Stop(key, "test")
		if e := g.wait(key, Failed); e.Err != errCancelled.Error() {
			t.Errorf("got %s", e)
		}
	}
	release()
	g.wait("program", Failed)
	for _, key := range []string{"path", "watched", "last"} {
		g.wait(key, Up)
	}
}

// TestRunnerEndsWhileFilesHang: an upgrade does not wait for the files of a child that has not started.
func TestRunnerEndsWhileFilesHang(t *testing.T) {
	g := newRig(t, Config{})
	dir, _ := mountHanging(t)
	g.start(Spec{Argv: []string{dir + "/program"}})
	g.sh("other", "sleep 100")
	g.wait("other", Up)
	if err := g.stop(); err != nil {
		t.Error(err)
	}
}

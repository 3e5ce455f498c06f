package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/oci"
)

// bareRuntimeChild is the name of the child that a bareRuntime starts.
const bareRuntimeChild = "runtime"

// bareRuntime is the floor of row (z1). It starts the bundles that a node would start, with runc or crun alone.
type bareRuntime struct {
	starts     *childStarts
	program    string
	place      oci.Place
	start      oci.Start
	namespaces *netns.Namespaces
	child      int // a pidfd of the running child, or -1
}

// newBareRuntime prepares to run the image of a build. The caller must call close.
func (l *lab) newBareRuntime(c *realCluster, b *build) (*bareRuntime, error) {
	r := &bareRuntime{starts: l.childStarts, child: -1}
	name := fmt.Sprint("selfware-bench-", os.Getpid())
	r.place = oci.Place{Memory: filepath.Join("/dev/shm", name), Disk: filepath.Join(c.dir, "bundles"), Cgroups: "/sys/fs/cgroup/" + name}
	if cgroupfs.PathInHierarchy(r.place.Cgroups) == "" {
		r.place.Cgroups = "/sys/fs/cgroup/unified/" + name
	}
	image, err := b.copyAsLayout(filepath.Join(c.dir, "layout"))
	if err != nil {
		return nil, err
	}
	if r.program, err = oci.FindRuntime(); err != nil {
		return nil, err
	}
	if err := os.Mkdir(r.place.Memory, 0o700); err != nil {
		return nil, err
	}
	if r.namespaces, err = netns.Create(); err != nil {
		return nil, errors.Join(err, os.Remove(r.place.Memory))
	}
	r.start = oci.Start{
		Container: &oci.Container{Hostname: bareRuntimeChild, Mounts: []oci.Mount{{Source: l.childStarts.path(), Path: l.childStarts.path()}}},
		Image:     image, Process: oci.Process{Argv: append(slices.Clip(l.argv), bareRuntimeChild), Dir: "/"},
	}
	r.start.UserNamespace, r.start.NetworkNamespace = r.namespaces.Paths()
	return r, nil
}

// timeRestart kills the child if it runs, waits for its exit, and starts it again. It returns the milliseconds until the
// child's first instruction. They do not include making the new bundle or removing the old one.
func (r *bareRuntime) timeRestart(ctx context.Context) (float64, error) {
	bundle := r.place.NewBundle("")
	if err := bundle.Create(&r.start); err != nil {
		return 0, err
	}
	w := r.starts.expectStarts(bareRuntimeChild)
	r.killChild()
	args := bundle.RunArgs(r.program, false)
	if err := newCommand(context.WithoutCancel(ctx), args[0], args[1:]...).Run(); err != nil {
		return 0, fmt.Errorf("%s failed: %w: %s", r.program, err, bundle.Failure())
	}
	starts, err := w.wait(context.WithoutCancel(ctx), readyTimeout) // close needs the pid
	if err != nil {
		return 0, err
	}
	if r.child, err = unix.PidfdOpen(starts[bareRuntimeChild].pid, 0); err != nil {
		return 0, err
	}
	bundle.Unmount()
	return toMillis(starts[bareRuntimeChild].at - w.after), r.removeBundles(map[string]bool{bundle.ID: true})
}

// killChild kills the child, and waits until it has exited.
func (r *bareRuntime) killChild() {
	if r.child < 0 {
		return
	}
	_ = unix.PidfdSendSignal(r.child, unix.SIGKILL, nil, 0) // it fails only if the child has exited
	for err := error(unix.EINTR); err == unix.EINTR; {
		_, err = unix.Poll([]unix.PollFd{{Fd: int32(r.child), Events: unix.POLLIN}}, int(readyTimeout.Milliseconds()))
	}
	unix.Close(r.child)
	r.child = -1
}

func (r *bareRuntime) removeBundles(except map[string]bool) (err error) {
	for _, bundle := range r.place.FindUnused(except) {
		err = errors.Join(err, bundle.Remove())
		_ = leftover.RemoveCgroup(filepath.Join(r.place.Cgroups, bundle.Cgroup())) // close tries again
	}
	return err
}

// close kills the child, and removes all that the runtime has left.
func (r *bareRuntime) close() error {
	r.killChild()
	err := r.removeBundles(nil)
	for _, folder := range append(cgroupfs.LegacyCopies(r.place.Cgroups), r.place.Cgroups) {
		_ = leftover.RemoveCgroup(folder) // the runtime does not use every hierarchy
	}
	return errors.Join(err, r.namespaces.Close(), os.Remove(r.place.Memory))
}

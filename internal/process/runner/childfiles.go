package runner

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/runner/logs"
)

// childFiles holds the descriptors for one fork: those that are sent to the keeper, and those that the
// runner keeps. The keeper passes forKeeper[:storeFrom] to the child, and stores the rest for the next
// runner.
type childFiles struct {
	r            *Runner
	user         *syscall.Credential // the child's user; nil = the node's own
	forKeeper    []int               // nil once they are sent
	places       []int               // for each descriptor of the child, its index in forKeeper, or -1 for /dev/null
	storeFrom    int                 // index in forKeeper
	helperPipe   int                 // read end of the helper's pipe; -1 if there is none, or once the proc owns it
	notifySocket int                 // the NOTIFY_SOCKET; -1 if there is none, or once the proc owns it
	plan         notifyPlan
	streams      []*logs.Stream
}

// open creates the descriptors for a launch of p, and adds the name of its NOTIFY_SOCKET to the
// environment of l.
func (f *childFiles) open(p *proc, l *launch, helper bool) error {
	f.places = []int{-1, -1, -1}
	for i := range f.plan.stored {
		f.places = append(f.places, i)
	}
	var kept []int // the keeper stores copies of these for the next runner
	var err error
	if p.output.unlogged {
		err = f.openUnloggedOutput(p)
	} else if p.output.check != nil {
		err = f.openCheckOutput(p.output.check)
	} else if p.kind != kindProbe {
		kept, err = f.openOutputs(p)
	}
	if err != nil {
		return err
	}
	if p.output.exec != nil {
		if err := f.addExecStreams(p.output.exec); err != nil {
			return err
		}
	}
	if p.start.spec.needsNotifySocket() {
		if err := f.addNotifySocket(p, l); err != nil {
			return err
		}
		kept = append(kept, f.notifySocket)
	}
	if l.hasReaper() {
		if err := f.addReaperFiles(p, l.container.reaperFiles); err != nil {
			return err
		}
	}
	if helper {
		f.places = append(f.places, -1)
		if f.helperPipe, err = f.addPipe(len(f.places) - 1); err != nil {
			return err
		}
		env, err := writeEnvToMemfd(l.env)
		if err != nil {
			return err
		}
		f.places = append(f.places, len(f.forKeeper))
		f.forKeeper = append(f.forKeeper, env)
	}
	f.storeFrom = len(f.forKeeper)
	for _, fd := range kept {
		copied, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return fmt.Errorf("cannot copy a descriptor: %v", err)
		}
		f.forKeeper = append(f.forKeeper, copied)
	}
	return nil
}

// addNotifySocket creates the NOTIFY_SOCKET of p. A container has its name in its bundle already.
func (f *childFiles) addNotifySocket(p *proc, l *launch) (err error) {
	if l.container != nil {
		f.notifySocket, err = listenForNotifications(p.container.bundle.NotifySocket())
		return err
	}
	var name string
	f.notifySocket, name, err = f.r.openNotifySocket(f.plan.path)
	l.env = mergeEnv(l.env, notifySocketEnv(p.start.spec, name))
	return err
}

// openOutputs creates the pipes for stdout and stderr, and returns their read ends.
func (f *childFiles) openOutputs(p *proc) (ours []int, err error) {
	for i, kind := range logs.Streams {
		out, err := f.addPipe(i + 1)
		if err != nil {
			return nil, err
		}
		f.streams = append(f.streams, f.r.startOutputStream(p, kind, out, p.start.spec.Tail))
		ours = append(ours, out)
		if f.user != nil { // a program may open /dev/stdout, and only the owner of the pipe is allowed to
			if err := unix.Fchown(out, int(f.user.Uid), int(f.user.Gid)); err != nil {
				return nil, fmt.Errorf("cannot give it its output: %v", err)
			}
		}
		if p.start.spec.Container != nil { // many images start as root, and open /dev/stdout as another user
			if err := unix.Fchmod(out, 0o666); err != nil {
				return nil, fmt.Errorf("cannot give it its output: %v", err)
			}
		}
	}
	if p.start.spec.Log.Merge || p.start.spec.Log.Source != "" {
		f.places[2] = f.places[1] // the second pipe stays, unused, because the next runner identifies descriptors by position
	}
	return ours, nil
}

// openUnloggedOutput creates one pipe for stdout and stderr, which is read only when p has ended.
func (f *childFiles) openUnloggedOutput(p *proc) error {
	out, err := f.addPipe(1)
	if err != nil {
		return err
	}
	f.places[2] = f.places[1]
	p.output.unread = os.NewFile(uintptr(out), "output")
	if f.user == nil {
		return nil
	}
	return p.output.unread.Chown(int(f.user.Uid), int(f.user.Gid))
}

// addPipe creates a pipe whose write end becomes the child's descriptor childFD. It returns the read
// end, which is non-blocking.
func (f *childFiles) addPipe(childFD int) (in int, err error) {
	var p [2]int
	if err := unix.Pipe2(p[:], unix.O_CLOEXEC); err != nil {
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	f.places[childFD] = len(f.forKeeper)
	f.forKeeper = append(f.forKeeper, p[1])
	if _, err := unix.FcntlInt(uintptr(p[0]), unix.F_SETFL, unix.O_NONBLOCK); err != nil {
		unix.Close(p[0])
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	return p[0], nil
}

func (f *childFiles) close() {
	closeAll(f.forKeeper)
	for _, fd := range []int{f.helperPipe, f.notifySocket} {
		if fd >= 0 {
			unlinkSocket(fd)
			unix.Close(fd)
		}
	}
	for _, s := range f.streams {
		s.Close()
	}
}

package runner

import (
	"fmt"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/runner/logs"
)

// childFiles are the descriptors around one fork: those that are sent to the keeper, and those
// that stay here. The keeper passes the first of theirs to the child, and stores the others.
type childFiles struct {
	r       *Runner
	user    *syscall.Credential // the child's; nil = the node's own
	theirs  []int               // sent to the keeper; nil from then on
	places  []int               // for each descriptor of the child, its index in theirs, or -1 for /dev/null
	keep    int                 // from this index on, the keeper stores theirs
	status  int                 // read end of the helper's pipe, or -1: there is none, or it is p's by now
	notify  int                 // NOTIFY_SOCKET, likewise
	plan    notifyPlan
	streams []*logs.Stream
}

// open makes the descriptors for a launch of p, and adds the name of its NOTIFY_SOCKET to the environment of l.
func (f *childFiles) open(p *proc, l *launch, helper bool) error {
	f.places = []int{-1, -1, -1}
	for i := range f.plan.stored {
		f.places = append(f.places, i)
	}
	var kept []int // of these the keeper stores copies, for the next runner
	var err error
	if p.kind != kindProbe {
		if kept, err = f.openOutputs(p); err != nil {
			return err
		}
	}
	if p.start.spec.needsNotify() {
		var name string
		if f.notify, name, err = f.r.listenNotify(f.plan.path); err != nil {
			return err
		}
		l.env = mergeEnv(l.env, notifyEnv(p.start.spec, name))
		kept = append(kept, f.notify)
	}
	if helper {
		f.places = append(f.places, -1)
		if f.status, err = f.pipe(len(f.places) - 1); err != nil {
			return err
		}
		env, err := packEnv(l.env)
		if err != nil {
			return err
		}
		f.places, f.theirs = append(f.places, len(f.theirs)), append(f.theirs, env)
	}
	f.keep = len(f.theirs)
	for _, fd := range kept {
		copied, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return fmt.Errorf("cannot copy a descriptor: %v", err)
		}
		f.theirs = append(f.theirs, copied)
	}
	return nil
}

// openOutputs makes the pipes for stdout and stderr, and returns our ends of them.
func (f *childFiles) openOutputs(p *proc) (ours []int, err error) {
	for i, kind := range logs.Streams {
		out, err := f.pipe(i + 1)
		if err != nil {
			return nil, err
		}
		f.streams = append(f.streams, f.r.readOutput(p, kind, out, p.start.spec.Tail))
		ours = append(ours, out)
		if f.user != nil { // a program may open /dev/stdout, which only the owner of the pipe can
			if err := unix.Fchown(out, int(f.user.Uid), int(f.user.Gid)); err != nil {
				return nil, fmt.Errorf("cannot give it its output: %v", err)
			}
		}
	}
	if p.start.spec.Log.Merge || p.start.spec.Log.Source != "" {
		f.places[2] = f.places[1] // the second pipe stays unused: the next runner knows descriptors by their place
	}
	return ours, nil
}

// pipe makes a pipe. The child gets the write end as its descriptor fd; the read end, which does
// not block, is returned.
func (f *childFiles) pipe(fd int) (in int, err error) {
	var p [2]int
	if err := unix.Pipe2(p[:], unix.O_CLOEXEC); err != nil {
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	f.places[fd] = len(f.theirs)
	f.theirs = append(f.theirs, p[1])
	if _, err := unix.FcntlInt(uintptr(p[0]), unix.F_SETFL, unix.O_NONBLOCK); err != nil {
		unix.Close(p[0])
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	return p[0], nil
}

func (f *childFiles) close() {
	closeAll(f.theirs)
	for _, fd := range []int{f.status, f.notify} {
		if fd >= 0 {
			unlinkSocket(fd)
			unix.Close(fd)
		}
	}
	for _, s := range f.streams {
		s.Close()
	}
}

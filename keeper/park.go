package keeper

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// maxRights is how many descriptors Linux passes in one message.
const maxRights = 253

// parking is a thread with a table of descriptors of its own. It ends with the process, or with an exec.
// Descriptors get there and back over a socket pair, one message at a time.
type parking struct {
	outer, inner int // the ends of the pair: in the table of the process, and in that of the thread
	jobs         chan func()
	done         chan struct{}
	thread       sync.WaitGroup
}

func startParking() (*parking, error) {
	keep, err := runtimeDescriptors()
	if err != nil {
		return nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot make a socket pair: %w", err)
	}
	p := &parking{outer: pair[0], inner: pair[1], jobs: make(chan func()), done: make(chan struct{})}
	defer unix.Close(p.inner)
	p.thread.Go(p.run)
	if p.do(func() { err = unshareDescriptors(append(keep, p.inner)) }); err != nil {
		p.stop()
		return nil, fmt.Errorf("cannot call close_range, which Linux has since 5.9: %w", err)
	}
	return p, nil
}

func (p *parking) run() {
	runtime.LockOSThread() // for good; Go runs nothing else on such a thread, and clones no other from it
	for job := range p.jobs {
		job()
		p.done <- struct{}{}
	}
}

// stop ends the thread, which closes all that it has.
func (p *parking) stop() {
	close(p.jobs)
	p.thread.Wait()
	unix.Close(p.outer)
}

// do runs job on the thread, and waits for it. A job must not use an os.File.
func (p *parking) do(job func()) {
	p.jobs <- job
	<-p.done
}

// copyIn copies descriptors into the table of the thread: all, or none.
func (p *parking) copyIn(fds []int) (copies []int, err error) {
	if len(fds) == 0 {
		return nil, nil
	}
	if err = sendRights(p.outer, fds); err == nil {
		p.do(func() { copies, err = receiveRights(p.inner, len(fds)) })
	}
	return copies, err
}

// copyOut is the way back.
func (p *parking) copyOut(fds []int) (copies []int, err error) {
	if p.do(func() { err = sendRights(p.inner, fds) }); err != nil {
		return nil, err
	}
	return receiveRights(p.outer, len(fds))
}

func sendRights(socket int, fds []int) error {
	return unix.Sendmsg(socket, []byte{0}, unix.UnixRights(fds...), nil, 0)
}

func receiveRights(socket, n int) ([]int, error) {
	oob := make([]byte, unix.CmsgSpace(4*n))
	_, size, _, _, err := unix.Recvmsg(socket, []byte{0}, oob, unix.MSG_CMSG_CLOEXEC)
	if err != nil {
		return nil, err
	}
	fds, err := wire.Rights(oob[:size])
	if err != nil || len(fds) != n {
		closeAll(fds)
		return nil, unix.EMFILE
	}
	return fds, nil
}

// runtimeDescriptors lists what Go's runtime may use on any thread: stderr, and what could be its poller.
// The keeper has had a timer by now, so that exists.
func runtimeDescriptors() ([]int, error) {
	fds := []int{unix.Stderr}
	all, err := os.ReadDir("/proc/self/fd")
	for _, entry := range all {
		if to, _ := os.Readlink("/proc/self/fd/" + entry.Name()); to == "anon_inode:[eventpoll]" || to == "anon_inode:[eventfd]" {
			fd, _ := strconv.Atoi(entry.Name())
			fds = append(fds, fd)
		}
	}
	return fds, err
}

// unshareDescriptors gives this thread a table that has only keep. Docker would refuse unshare(2).
func unshareDescriptors(keep []int) error {
	from := uint(0)
	for _, fd := range append(slices.Sorted(slices.Values(keep)), math.MaxInt32) {
		if uint(fd) > from {
			if err := unix.CloseRange(from, uint(fd)-1, unix.CLOSE_RANGE_UNSHARE); err != nil {
				return err
			}
		}
		from = uint(fd) + 1
	}
	return nil
}

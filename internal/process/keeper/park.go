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

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// maxFDsPerMessage is how many descriptors Linux passes in one message.
const maxFDsPerMessage = 253

// parkingThread is a thread with its own descriptor table. It ends with the process, or with an exec.
// Descriptors travel to it and back over a socket pair, one message at a time.
type parkingThread struct {
	outer, inner int // ends of the pair: outer in the process's table, inner in the thread's
	jobs         chan func()
	done         chan struct{}
	thread       sync.WaitGroup
}

func startParkingThread() (*parkingThread, error) {
	keep, err := runtimeDescriptors()
	if err != nil {
		return nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot make a socket pair: %w", err)
	}
	p := &parkingThread{outer: pair[0], inner: pair[1], jobs: make(chan func()), done: make(chan struct{})}
	defer unix.Close(p.inner)
	p.thread.Go(p.run)
	p.runOnThread(func() { err = unshareDescriptors(append(keep, p.inner)) })
	if err != nil {
		p.stop()
		return nil, fmt.Errorf("cannot call close_range, which Linux has since 5.9: %w", err)
	}
	return p, nil
}

func (p *parkingThread) run() {
	runtime.LockOSThread() // never unlocked; Go runs nothing else on such a thread, and clones no thread from it
	for job := range p.jobs {
		job()
		p.done <- struct{}{}
	}
}

// stop ends the thread, which closes all its descriptors.
func (p *parkingThread) stop() {
	close(p.jobs)
	p.thread.Wait()
	unix.Close(p.outer)
}

// runOnThread runs job on the thread, and waits for it. A job must not use an os.File.
func (p *parkingThread) runOnThread(job func()) {
	p.jobs <- job
	<-p.done
}

// copyToThread copies descriptors into the table of the thread: all of them, or none.
func (p *parkingThread) copyToThread(fds []int) (copies []int, err error) {
	if len(fds) == 0 {
		return nil, nil
	}
	if err = sendFDs(p.outer, fds); err == nil {
		p.runOnThread(func() { copies, err = receiveFDs(p.inner, len(fds)) })
	}
	return copies, err
}

// copyFromThread copies descriptors from the table of the thread into the table of the process.
func (p *parkingThread) copyFromThread(fds []int) (copies []int, err error) {
	p.runOnThread(func() { err = sendFDs(p.inner, fds) })
	if err != nil {
		return nil, err
	}
	return receiveFDs(p.outer, len(fds))
}

func sendFDs(socket int, fds []int) error {
	return unix.Sendmsg(socket, []byte{0}, unix.UnixRights(fds...), nil, 0)
}

func receiveFDs(socket, n int) ([]int, error) {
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

// runtimeDescriptors lists the descriptors that Go's runtime may use on any thread: stderr, and any that
// could belong to its poller. The poller exists by now, because the keeper has used a timer.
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

// unshareDescriptors gives this thread its own descriptor table, which has only keep. It uses
// close_range(2), because Docker would refuse unshare(2).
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

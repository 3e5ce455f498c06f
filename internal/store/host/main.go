package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/watcher"
)

// This file is the store's process.

// processWord is the first argument of a store process. It is followed by the folder of the sockets and the id of the
// process. No command has such a name.
const processWord = "store-process"

const (
	// niceness gives the process about a tenth of the share of a busy program, so it still gets on when the machine is
	// fully loaded.
	niceness = 10
	// ioPriority is the lowest level of the best-effort class; see ioprio_set(2). The idle class could starve.
	ioPriority     = 2<<13 | 7
	ioprioOfThread = 1 // IOPRIO_WHO_PROCESS
)

// MaybeRunStore makes this process a store if it was started as one, and then does not return. main calls it early.
func MaybeRunStore() {
	if len(os.Args) != 4 || os.Args[1] != processWord {
		return
	}
	watcher.TakeName()
	runtime.UnlockOSThread()
	if err := runProcess(os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// runProcess returns as soon as the agent is gone. It does not wait for the store, which must survive a crash anyway.
func runProcess(socketDir, id string) error {
	ctx := context.Background()
	if err := os.Chdir(socketDir); err != nil { // the path of a unix socket must be short
		return err
	}
	node := remoteNode(id + nodeSocket)
	agent, a, err := node.open(ctx, call{Kind: callAttach})
	if err != nil {
		return err
	}
	log := slog.New(logForwarder{agent: agent, debug: a.Debug})
	if err := lowerPriority(); err != nil {
		log.Warn("cannot lower the priority of the store's process", "why", err)
	}
	ended := make(chan error, 2)
	go func() {
		_, _ = io.Copy(io.Discard, agent) // the agent sends nothing more
		ended <- nil
	}()
	go func() { ended <- serveStore(ctx, id+storeSocket, a.Settings, node, agent, log) }()
	return <-ended
}

// serveStore opens the store, reports the result to the agent, and serves the agent's requests.
func serveStore(ctx context.Context, socket string, settings Settings, node remoteNode, agent io.Writer, log *slog.Logger) error {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	s, openErr := openStore(ctx, settings, node, log)
	if err := writeFrame(agent, notice{OpenError: textOfError(openErr)}); err != nil || openErr != nil {
		return err // the agent logs openErr
	}
	server := &http.Server{Handler: s, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn)}
	ended := make(chan error, 2)
	go func() { ended <- s.Run(ctx) }()
	go func() { ended <- server.Serve(listener) }()
	return <-ended
}

// lowerPriority lowers the processor and I/O priority of all threads. Linux keeps both for each thread, and a new thread
// inherits them. So it looks for new threads until there are none.
func lowerPriority() error {
	lowered := make(map[int]bool)
	for {
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			return err
		}
		before := len(lowered)
		for _, entry := range threads {
			thread, _ := strconv.Atoi(entry.Name())
			if !lowered[thread] {
				err = errors.Join(err, lowerThreadPriority(thread))
			}
			lowered[thread] = true
		}
		if err != nil || len(lowered) == before {
			return err
		}
	}
}

func lowerThreadPriority(thread int) error {
	// The system call returns 20 minus the nice value. A node that is even nicer stays as it is.
	inverse, err := unix.Getpriority(unix.PRIO_PROCESS, thread)
	if err == nil && 20-inverse < niceness {
		err = unix.Setpriority(unix.PRIO_PROCESS, thread, niceness)
	}
	if _, _, errno := unix.Syscall(unix.SYS_IOPRIO_SET, ioprioOfThread, uintptr(thread), ioPriority); errno != 0 && err == nil {
		err = errno
	}
	if errors.Is(err, unix.ESRCH) { // the thread has exited
		return nil
	}
	return err
}

package host

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"runtime"

	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/storage/store"
)

// This file is the store's process.

// processArgument is the first argument of a store process. It is followed by the folder of the sockets and the id of the
// process. No command has such a name.
const processArgument = "store-process"

// MaybeRunStore makes this process a store if it was started as one, and then does not return. main calls it early, while
// it is locked to the main thread. That keeps background work off the only thread that cannot exit.
func MaybeRunStore() {
	if len(os.Args) != 4 || os.Args[1] != processArgument {
		return
	}
	watcher.TakeName()
	runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + spareProcs)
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
	agent, a, err := node.callAndKeepOpen(ctx, call{Kind: callAttach})
	if err != nil {
		return err
	}
	log := slog.New(logForwarder{agent: agent, debug: a.Debug})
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
	s, openErr := openStore(ctx, settings, store.Config{Node: node, Log: log, InBackground: newBackgroundRunner(log)})
	if err := writeFrame(agent, bulletin{OpenError: textOfError(openErr)}); err != nil || openErr != nil {
		return err // the agent logs openErr
	}
	server := &http.Server{Handler: s, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn)}
	ended := make(chan error, 2)
	go func() { ended <- s.Run(ctx) }()
	go func() { ended <- server.Serve(listener) }()
	return <-ended
}

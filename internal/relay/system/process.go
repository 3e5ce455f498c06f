package system

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/proxy"
)

// Word is the first argument of a relay process. It is followed by the relay's folder, its number, and
// the number of the previous relay.
const Word = "relay"

// MaybeRelay makes this process a relay if it was started as one, and then does not return. main calls it early.
func MaybeRelay() {
	if len(os.Args) != 5 || os.Args[1] != Word {
		return
	}
	watcher.TakeName()
	runtime.UnlockOSThread()
	_ = unix.Setrlimit(unix.RLIMIT_CORE, new(unix.Rlimit))                     // no core file: the memory holds the node's key
	debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), proxy.SoftMemoryLimit)) // a lower GOMEMLIMIT stays
	if err := runRelay(os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func runRelay(dir, number, previous string) error {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := cmp.Or(os.MkdirAll(dir, 0o700), os.Chdir(dir)); err != nil { // the path of a unix socket must be short
		return err
	}
	helpers.Go(func() { adaptGOMAXPROCS(ctx) })
	n := newNetwork()
	if previous != "0" {
		if err := n.inheritSockets(previous + ".sockets"); err != nil {
			fmt.Fprintln(os.Stderr, "cannot take over the sockets of the previous relay:", err)
		}
	}
	heirs, err := listenUnix("unixpacket", number+".sockets")
	if err != nil {
		return err
	}
	defer heirs.Close()
	helpers.Go(func() { n.serveHandovers(heirs) })
	control, err := listenUnix("unix", number+".control")
	if err != nil {
		return err
	}
	return relay.Serve(ctx, relay.Config{Control: control, Network: n, Clock: wire.BootTime, Seed: rand.Uint64()})
}

func listenUnix(network, name string) (*net.UnixListener, error) {
	os.Remove(name) // left by a relay that was killed
	return net.ListenUnix(network, &net.UnixAddr{Name: name})
}

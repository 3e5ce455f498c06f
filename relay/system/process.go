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
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/watcher"
	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/relay"
)

// Word is the first argument of a relay. Its folder, its number and that of the relay before it follow.
const Word = "relay"

// MaybeRelay makes this process a relay if it was started as one, and then does not return. main calls it early.
func MaybeRelay() {
	if len(os.Args) != 5 || os.Args[1] != Word {
		return
	}
	watcher.TakeName()
	runtime.UnlockOSThread()
	_ = unix.Setrlimit(unix.RLIMIT_CORE, new(unix.Rlimit)) // it has the key of the node
	if err := serve(os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func serve(dir, number, after string) error {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := cmp.Or(os.MkdirAll(dir, 0o700), os.Chdir(dir)); err != nil { // the path of a unix socket must be short
		return err
	}
	helpers.Go(func() { followLoad(ctx) })
	n := newNetwork()
	if after != "0" {
		if err := n.inherit(after + ".sockets"); err != nil {
			fmt.Fprintln(os.Stderr, "cannot take over the sockets of the former relay:", err)
		}
	}
	heirs, err := listenUnix("unixpacket", number+".sockets")
	if err != nil {
		return err
	}
	defer heirs.Close()
	helpers.Go(func() { n.bequeath(heirs) })
	control, err := listenUnix("unix", number+".control")
	if err != nil {
		return err
	}
	return relay.Serve(ctx, relay.Config{Control: control, Network: n, Clock: wire.BootTime, Seed: rand.Uint64()})
}

func listenUnix(network, name string) (*net.UnixListener, error) {
	os.Remove(name) // of a relay that was killed
	return net.ListenUnix(network, &net.UnixAddr{Name: name})
}

//go:build linux

package uplink_test

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/deploy"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// maybeRunNode makes the test binary serve as a keeper, and as an agent that creates an uplink and never removes it.
func maybeRunNode() {
	ctx, stop := signal.NotifyContext(context.Background(), unix.SIGTERM)
	defer stop()
	if fd, ok := keeper.Connection(); ok {
		router, err := openNewNamespace()
		if err != nil {
			log.Fatal(err)
		}
		u, err := uplink.Create(router, netmap.DockerUserOn)
		if err != nil {
			log.Fatal(err)
		}
		// The answer to Attach shows that the keeper has the table.
		conn := wire.NewConn(fd)
		_ = conn.Send(&wire.Message{Op: wire.Store, Key: "table", FDs: []int{int(u.Table().Fd())}, Lent: true})
		_ = conn.Send(&wire.Message{Op: wire.Attach})
		for m := new(wire.Message); m.Op != wire.Attached; {
			if m, err = conn.Recv(); err != nil {
				log.Fatal(err)
			}
		}
		fmt.Println("connected")
		<-ctx.Done()
		u.Close()
		router.Close()
		os.Exit(0)
	}
	if len(os.Args) == 3 && os.Args[1] == "keeper" {
		code, err := keeper.Run(ctx, keeper.Config{Dir: os.Args[2], Version: "v9", Agent: os.Args[:1], GroupsOnly: true})
		if err != nil {
			log.Fatal(err)
		}
		os.Exit(code)
	}
}

// TestKeeperCleansUp: nothing is left if the keeper is killed, or stops after an agent that did not call Remove.
func TestKeeperCleansUp(t *testing.T) {
	for _, signal := range []unix.Signal{unix.SIGKILL, unix.SIGTERM} {
		t.Run(unix.SignalName(signal), func(t *testing.T) {
			runInLab(t, func(l lab) {
				l.runShell("iptables-nft -P FORWARD DROP")
				before := l.describeMachine()
				node := exec.Command(os.Args[0], "keeper", l.TempDir())
				node.Stderr = os.Stderr
				output, err := node.StdoutPipe()
				l.check(err)
				l.check(node.Start())
				if line, err := bufio.NewReader(output).ReadString('\n'); line != "connected\n" {
					l.Fatalf("the agent prints %q: %v", line, err)
				}
				l.runShell("iptables-nft -C FORWARD -i selfware+ -j ACCEPT")
				l.check(node.Process.Signal(signal))
				_ = node.Wait()
				poll.Wait(l, "the machine is as before", func() string { return strings.TrimPrefix(l.describeMachine(), before) })
			})
		})
	}
}

// TestUnitsCleanUp: the command that systemd runs after a node has stopped removes what a killed node has left.
func TestUnitsCleanUp(t *testing.T) {
	runInLab(t, func(l lab) {
		before := l.describeMachine()
		for _, name := range []string{"selfware-node.service", "selfware-node@.service"} {
			unit, err := deploy.Units.ReadFile(name)
			l.check(err)
			_, rest, _ := strings.Cut(string(unit), "\nExecStopPost=-/usr/local/bin/selfware-node ")
			word, _, _ := strings.Cut(rest, "\n")
			if word != uplink.CleanupWord {
				l.Fatalf("%s runs %q", name, word)
			}
			_, u := l.newRouter()
			u.Close()
			l.check(exec.Command(os.Args[0], word).Run())
			l.wantMachine(before)
		}
	})
}

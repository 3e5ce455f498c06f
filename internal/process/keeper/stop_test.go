package keeper_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/test/poll"
)

// slow starts a child that saves something at SIGUSR1, which takes a moment, one that never ends by
// itself, and an exclusive one that does not either.
func (a *agent) slow() {
	a.setDeadlineIn(time.Hour)
	for _, e := range []wire.Ending{{Name: "saves", Grace: time.Minute}, {Name: "stays", Grace: time.Second}, {Name: "leased", Grace: time.Minute}} {
		e.StopSig = unix.SIGUSR1
		does := ""
		if e.Name == "saves" {
			does = "sleep 0.3; echo > " + filepath.Join(a.dir, "saved") + "; exit"
		}
		script := "trap '" + does + "' USR1; echo > " + filepath.Join(a.dir, "ready-"+e.Name) + "; while :; do sleep 0.02; done"
		if e.Name == "saves" {
			script = "(" + script + "); :" // behind a wrapper that ends at once
		}
		note, _ := json.Marshal(e)
		a.send(&wire.Message{Op: wire.Spawn, Key: e.Name, Exclusive: e.Name == "leased", Note: note, Spec: &wire.Spec{
			Path: "/bin/sh", Argv: []string{"sh", "-c", script}, Umask: -1, Files: []int{-1, -1, -1},
		}})
	}
}

func (k *kept) slowAreReady() {
	k.Helper()
	eventually(k, "the children are ready", func() bool {
		ready, _ := filepath.Glob(filepath.Join(k.dir, "ready-*"))
		return len(ready) == 3
	})
}

// TestRegressionChildrenWithoutAgent: the node stops while the agent cannot stop the children: it
// stands still, has just been killed, or makes room for the next one. They get their stop signal and
// their grace all the same, also from another binary than the one that forked them.
func TestRegressionChildrenWithoutAgent(t *testing.T) {
	for name, happens := range map[string]func(k *kept, agent int){
		"stands still": func(k *kept, agent int) { poll.StopProcess(k, agent) },
		"was killed":   func(k *kept, agent int) { kill(k, agent, unix.SIGKILL) },
		"does nothing": func(*kept, int) {},
		"stands still after an upgrade": func(k *kept, agent int) {
			if err := keeper.Upgrade(k.dir, copyOfMe(k.T)); err != nil {
				k.Fatal(err)
			}
			poll.StopProcess(k, k.pid("agent"))
		},
		"is to be upgraded": func(k *kept, agent int) {
			poll.StopProcess(k, agent)
			asked := make(chan error, 1)
			go func() { asked <- keeper.Upgrade(k.dir, os.Args[0]) }()
			k.Cleanup(func() {
				if err := <-asked; err == nil {
					k.Error("a node that ends was upgraded")
				}
			})
			eventually(k, "the upgrade begins", func() bool { return strings.Contains(read(k.T, k.log), "msg=upgrading") })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := keep(t, t.TempDir(), "slow")
			agent := k.pid("agent")
			k.slowAreReady()
			happens(k, agent)
			kill(t, k.cmd.Process.Pid, unix.SIGTERM)
			if code := k.code(); code != 0 {
				t.Errorf("exit code %d", code)
			}
			if _, err := os.Stat(filepath.Join(k.dir, "saved")); err != nil {
				t.Error("the child was killed before its grace was over")
			}
			said := read(t, k.log)
			if strings.Count(said, "path=stays grace=1s after=1") != 1 || strings.Count(said, "path=leased grace=1m0s after=") != 1 {
				t.Errorf("the log does not say once of each child that was killed when:\n%s", said)
			}
		})
	}
}

// TestLeaseEndsDuringStop: an exclusive child has no more time than the lease of its node.
func TestLeaseEndsDuringStop(t *testing.T) {
	k := keep(t, t.TempDir(), "slow")
	k.slowAreReady()
	kill(t, k.cmd.Process.Pid, unix.SIGTERM) // the agent then names the end of the lease
	if code := k.code(); code != 0 {
		t.Errorf("exit code %d", code)
	}
	if said := read(t, k.log); !strings.Contains(said, `"the lease of the node ran out before an exclusive child had ended" path=leased grace=1m0s`) {
		t.Errorf("the log does not say why the child was killed:\n%s", said)
	}
}

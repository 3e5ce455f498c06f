package leader

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
)

// nodeWithConsole has a command on shop/data. Its first answers are errors.
type nodeWithConsole struct {
	idleNode
	failures int
}

func (n *nodeWithConsole) VolumesOfCommands(context.Context) ([]string, error) {
	if n.failures > 0 {
		n.failures--
		return nil, errors.New("the agent is busy")
	}
	return []string{"shop/data"}, nil
}

func TestWhichTransfersWaitForACommand(t *testing.T) {
	for name, test := range map[string]struct {
		volume       string
		failures     int
		isLost, want bool
	}{
		"its volume":      {volume: "shop/data", want: true},
		"another volume":  {volume: "shop/other"},
		"a brief failure": {volume: "shop/data", failures: 3, want: true},
		"no answer":       {volume: "shop/data", failures: 1000},
		"a lost home":     {volume: "shop/data", isLost: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			leader := &term{ctx: ctx}
			defer leader.wg.Wait()
			defer cancel()
			home := serveStoreOnDemand(ctx, t, &leader.wg, &nodeWithConsole{failures: test.failures})
			if _, err := home.SendPlan(ctx, planWith(1, plan.Wanted{Folder: folder("a")})); err != nil {
				t.Fatal(err)
			}
			leader.c = New(Config{NodeID: "n1", Local: home})
			f := newFixture(t, 3)
			if test.isLost {
				f.lose("n1")
			}
			volumes := &volumeState{volumes: []*fsm.Volume{{Name: test.volume, Home: "n1"}}}
			restore := fsm.Transfer{Kind: fsm.TransferRestore, Volumes: []string{test.volume}, From: "n2", To: "n3"}
			s := &situation{roster: f.M.Roster(), volumes: volumes}
			if got := leader.isHeldByCommand(s, restore); got != test.want {
				t.Errorf("%s: the restore waits: %v, want %v", name, got, test.want)
			}
		})
	}
}

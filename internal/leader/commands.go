package leader

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
)

// This file keeps a move or a restore in the phase copying while a command of `exec --new` uses one of its volumes. The
// last pass must wait for that command, and the workers would be down meanwhile. The home starts no further commands
// during a transfer. No data depends on this rule.

// commandPoll is how often a transfer asks whether the commands have exited.
const commandPoll = 500 * time.Millisecond

// isHeldByCommand asks the reachable homes of a transfer's volumes whether a command uses one of them.
func (t *term) isHeldByCommand(s *situation, transfer fsm.Transfer) bool {
	usedOn := make(map[string][]string) // by node id
	return slices.ContainsFunc(transfer.Volumes, func(name string) bool {
		home := s.volumes.find(name).Home
		if _, wasAsked := usedOn[home]; !wasAsked && s.isReachable(home) {
			usedOn[home] = t.fetchVolumesOfCommands(home)
		}
		return slices.Contains(usedOn[home], name)
	})
}

// fetchVolumesOfCommands returns nothing if the node has no store, or does not answer in time.
func (t *term) fetchVolumesOfCommands(node string) []string {
	ctx, cancel := context.WithTimeout(t.ctx, unreachableAfter)
	defer cancel()
	client := t.c.clientFor(node)
	defer t.c.closeClient(client)
	for {
		names, err := client.VolumesOfCommands(ctx)
		if err == nil || errors.Is(err, store.ErrNotFound) || !wait.Sleep(ctx, commandPoll) {
			return names
		}
	}
}

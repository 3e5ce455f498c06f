package agent_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/internal/agent"
)

// stuckTable is a process table that blocks the agent's main loop while a test holds its gate.
type stuckTable struct {
	agent.Processes
	gate chan struct{} // capacity 1
}

func (s stuckTable) Retain(func(path string) bool) {
	s.gate <- struct{}{}
	<-s.gate
}

// TestOnlyARunningMainLoopAnswersTheKeeper: the answer does not depend on a leader.
func TestOnlyARunningMainLoopAnswersTheKeeper(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		var answers atomic.Int32
		checks, table := make(chan struct{}, 1), stuckTable{n.procs, make(chan struct{}, 1)}
		expectAnswers := func(want int32) {
			t.Helper()
			synctest.Wait()
			if got := answers.Load(); got != want {
				t.Errorf("%d answers, want %d", got, want)
			}
		}
		n.down.Store(true)
		n.run(func(c *agent.Config) {
			c.Runner, c.KeeperChecks, c.AnswerKeeper = table, checks, func() { answers.Add(1) }
		})
		expectAnswers(0)
		table.gate <- struct{}{}
		checks <- struct{}{}
		expectAnswers(1) // after which the loop is stuck
		checks <- struct{}{}
		expectAnswers(1)
		<-table.gate
		expectAnswers(2)
	})
}

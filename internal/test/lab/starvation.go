package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// An agent is starved if, within one sampleInterval, its threads waited for a processor for more than
// starvedWait in all. The limit is high, since a skip hides a failure: other tests that run at the
// same time must not reach it.
const (
	sampleInterval = 5 * time.Second
	starvedWait    = 4 * time.Second
)

// SkipIfStarved skips the test if the machine was too busy for an agent of the cluster to keep its
// deadlines. Call it only after a promise that depends on time was broken, and before you report that.
func (c *Cluster) SkipIfStarved(brokenPromise string) {
	c.T.Helper()
	if c.starvation.sample() > starvedWait {
		c.T.Skipf("needs a machine that is less busy; not tested: %s: %s", c.starvation.describe(), brokenPromise)
	}
}

// starvationMeter measures how long the agents of a cluster wait for a processor.
type starvationMeter struct {
	mu     sync.Mutex
	waited map[string]agentWait // by data dir, at the last sample
	worst  time.Duration        // the longest wait of an agent between two samples
}

type agentWait struct {
	pid   int
	total time.Duration
}

// start takes samples until the test ends.
func (m *starvationMeter) start(t *testing.T) {
	m.waited = make(map[string]agentWait)
	var sampler sync.WaitGroup
	t.Cleanup(sampler.Wait)
	sampler.Go(func() {
		for {
			select {
			case <-time.After(sampleInterval):
				m.sample()
			case <-t.Context().Done():
				return
			}
		}
	})
}

// watch adds the agents of a node that has just started.
func (m *starvationMeter) watch(dataDir string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.waited[dataDir] = agentWait{}
}

// sample measures each agent, and returns the worst result so far.
func (m *starvationMeter) sample() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	for dataDir, last := range m.waited {
		pid, err := readAgentPID(dataDir)
		if err != nil {
			continue
		}
		if pid != last.pid {
			last.total = 0
		}
		total := readProcessorWait(pid)
		m.worst = max(m.worst, total-last.total)
		m.waited[dataDir] = agentWait{pid, total}
	}
	return m.worst
}

func (m *starvationMeter) describe() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return fmt.Sprintf("the threads of an agent waited up to %v for a processor within %v", m.worst.Round(time.Millisecond), sampleInterval)
}

// readProcessorWait returns how long the threads of a process were ready to run but had no processor.
func readProcessorWait(pid int) (sum time.Duration) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(file) // the thread may have exited
		var ran, waited time.Duration
		if _, err := fmt.Sscan(string(text), &ran, &waited); err == nil {
			sum += waited
		}
	}
	return sum
}

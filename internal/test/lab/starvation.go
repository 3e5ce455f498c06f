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
// starvedWait in all, and starvedRatio times as long as they ran. That takes about ten busy processes for
// each core. The limits are high because a skip hides a failure: the test suite alone must not reach them.
const (
	sampleInterval = 5 * time.Second
	starvedWait    = 4 * time.Second
	starvedRatio   = 10
)

// SkipIfStarved skips the test if the machine was too busy for an agent of the cluster to keep its
// deadlines. Call it only after a promise that depends on time was broken, and before you report that.
func (c *Cluster) SkipIfStarved(brokenPromise string) {
	c.T.Helper()
	c.starvation.sample()
	if c.starvation.wasStarved() {
		c.T.Skipf("needs a machine that is less busy; not tested: %s: %s", c.starvation.describe(), brokenPromise)
	}
}

// starvationMeter measures how long the agents of a cluster wait for a processor.
type starvationMeter struct {
	mu    sync.Mutex
	last  map[string]processorTime // of the agent in each data dir, at the last sample
	worst processorTime            // of one agent between two samples
}

// processorTime is how long the threads of a process ran, and how long they were ready but had no processor.
type processorTime struct {
	pid         int
	ran, waited time.Duration
}

func (p processorTime) isStarved() bool {
	return p.waited > starvedWait && p.waited > starvedRatio*p.ran
}

// start takes samples until the test ends.
func (m *starvationMeter) start(t *testing.T) {
	m.last = make(map[string]processorTime)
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
	m.last[dataDir] = processorTime{}
}

// sample measures each agent, and keeps the worst result.
func (m *starvationMeter) sample() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for dataDir, last := range m.last {
		pid, err := readAgentPID(dataDir)
		if err != nil {
			continue
		}
		if pid != last.pid {
			last = processorTime{}
		}
		now := readProcessorTime(pid)
		m.last[dataDir] = now
		since := processorTime{pid, now.ran - last.ran, now.waited - last.waited}
		if !m.worst.isStarved() && (since.isStarved() || since.waited > m.worst.waited) {
			m.worst = since
		}
	}
}

func (m *starvationMeter) wasStarved() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.worst.isStarved()
}

func (m *starvationMeter) describe() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return fmt.Sprintf("within %v, the threads of an agent waited %v for a processor and ran for %v",
		sampleInterval, m.worst.waited.Round(time.Millisecond), m.worst.ran.Round(time.Millisecond))
}

func readProcessorTime(pid int) processorTime {
	sum := processorTime{pid: pid}
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(file) // the thread may have exited
		var ran, waited time.Duration
		if _, err := fmt.Sscan(string(text), &ran, &waited); err == nil {
			sum.ran += ran
			sum.waited += waited
		}
	}
	return sum
}

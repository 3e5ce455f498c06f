package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

const (
	// Row (q6) has fewSleepers customers. Row (q7) measures with fewSleepers, and again with manySleepers.
	fewSleepers, manySleepers = 1000, 10_000
	// sleepersPerBatch customers sign up with one request while a pool is filled.
	sleepersPerBatch = 100
	// At each size, row (q7) measures signupBursts bursts of signupsPerBurst single sign-ups.
	signupBursts, signupsPerBurst = 3, 10
	// sleepingWindow is how long the processor time of nodes with sleepers is counted. It includes one review of all volumes.
	sleepingWindow = time.Minute
)

// sleeperMemoryGoal is in KiB for each customer.
var sleeperMemoryGoal = goal{stat: byMedian, atMost: 40}

// rowSleeperMemory is row (q6): the memory of a sleeping customer on a single node.
func (l *lab) rowSleeperMemory(ctx context.Context) error {
	customers := l.scaleSize(fewSleepers, 2)
	return l.withOneSleeper(ctx, 1, customers, func(s *customerService, nodes []route) error {
		before, err := sampleMemoryOf(ctx, nodes)
		if err != nil {
			return err
		}
		if err := l.fillPool(ctx, s, 1, customers); err != nil {
			return err
		}
		after, err := sampleMemoryOf(ctx, nodes)
		if err != nil {
			return err
		}
		what := fmt.Sprintf("memory for each of %d sleeping customers on a single node", customers)
		l.addResult(Result{Row: "q6", What: what, Unit: "KiB", Ours: summarize(growthPerChild(before, after, customers-1)), goal: sleeperMemoryGoal})
		return nil
	})
}

// withOneSleeper calls measure when the first customer of a pool sleeps, and so the nodes have started all their processes.
func (l *lab) withOneSleeper(ctx context.Context, nodes, customers int, measure func(*customerService, []route) error) error {
	busybox := l.findInstalledProgram("busybox", "busybox-static")
	if busybox == "" {
		return nil
	}
	return l.withCustomerService(ctx, nodes, func(s *customerService) error {
		if err := s.applyPool(ctx, customers, s.httpdKey(busybox, "127.0.0.1:$(PORT)")+", volumes: [data]"); err != nil {
			return err
		}
		if err := l.fillPool(ctx, s, 0, nodes); err != nil {
			return err
		}
		processes, err := s.listNodeProcesses()
		if err != nil {
			return err
		}
		return measure(s, processes)
	})
}

// fillPool signs up the customers with the numbers from first to end-1, and waits until all customers sleep.
func (l *lab) fillPool(ctx context.Context, s *customerService, first, end int) error {
	for next := first; next < end; next += sleepersPerBatch {
		if err := s.signUp(ctx, next, min(end, next+sleepersPerBatch)); err != nil {
			return err
		}
		if err := s.waitUntilAsleep(ctx, 2*sleepersPerBatch); err != nil {
			return err
		}
	}
	err := retryUntilReady(ctx, func() error {
		volumes, err := s.nodes[0].client.Volumes(ctx)
		if err == nil && len(volumes) != end {
			return fmt.Errorf("%d customers have %d volumes", end, len(volumes))
		}
		return err
	})
	return cmp.Or(err, sleepOrCancel(ctx, customerIdle), s.waitUntilAsleep(ctx, 0))
}

// sampleMemoryOf is like sampleSettledMemory, for the given processes of each node.
func sampleMemoryOf(ctx context.Context, nodes []route) ([][]float64, error) {
	all, wait := make([][]float64, len(nodes)), settleTime
	for range memoryPolls {
		if err := sleepOrCancel(ctx, wait); err != nil {
			return nil, err
		}
		wait = pollInterval
		for i, n := range nodes {
			sum := 0.0
			for _, pid := range n.pids {
				kib, err := anonMemoryKiB(pid)
				if err != nil {
					return nil, err
				}
				sum += kib
			}
			all[i] = append(all[i], sum)
		}
	}
	return all, nil
}

// sampleProcessorUse returns the percentage of a core that each node uses during a time.
func sampleProcessorUse(ctx context.Context, nodes []route, window time.Duration) (percent []float64, err error) {
	var before []time.Duration
	for _, n := range nodes {
		before = append(before, n.processorTime())
	}
	began := monotonicNow()
	if err := sleepOrCancel(ctx, window); err != nil {
		return nil, err
	}
	for i, n := range nodes {
		percent = append(percent, 100*float64(n.processorTime()-before[i])/float64(monotonicNow()-began))
	}
	return percent, nil
}

// signupSamples are the results of single sign-ups at one size of the pool, in milliseconds.
type signupSamples struct {
	served []float64
	// cost is the processor time of all nodes for a sign-up, until its customer sleeps, beyond what they use at rest.
	// It has one sample for each burst.
	cost []float64
}

// measureSignups fills the pool from first customers to size, and then signs up more customers, one by one.
func (l *lab) measureSignups(ctx context.Context, s *customerService, nodes []route, first, size int) (samples signupSamples, err error) {
	if err := cmp.Or(l.fillPool(ctx, s, first, size), sleepOrCancel(ctx, settleTime)); err != nil {
		return samples, err
	}
	var all route
	for _, n := range nodes {
		all.pids = append(all.pids, n.pids...)
	}
	atRest, err := sampleProcessorUse(ctx, []route{all}, settleTime)
	if err != nil {
		return samples, err
	}
	for burst := range signupBursts {
		before, burstBegan := all.processorTime(), monotonicNow()
		for i := range signupsPerBurst {
			number, began := size+burst*signupsPerBurst+i, monotonicNow()
			if err := s.signUp(ctx, number, number+1); err != nil {
				return samples, err
			}
			samples.served = append(samples.served, toMillis(monotonicNow()-began))
		}
		if err := s.waitUntilAsleep(ctx, 0); err != nil {
			return samples, err
		}
		used := toMillis(all.processorTime()-before) - toMillis(monotonicNow()-burstBegan)*atRest[0]/100
		samples.cost = append(samples.cost, used/signupsPerBurst)
	}
	return samples, nil
}

// rowManySleepers is row (q7): sign-ups, processor time and memory with 10,000 sleeping customers on three nodes.
func (l *lab) rowManySleepers(ctx context.Context) error {
	const signups = signupBursts * signupsPerBurst
	few, many := l.scaleSize(fewSleepers, clusterSize), l.scaleSize(manySleepers, clusterSize+signups)
	return l.withOneSleeper(ctx, clusterSize, many+signups, func(s *customerService, nodes []route) error {
		memoryBefore, err1 := sampleMemoryOf(ctx, nodes)
		idle, err2 := sampleProcessorUse(ctx, nodes, idleWindow)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		small, err := l.measureSignups(ctx, s, nodes, clusterSize, few)
		if err != nil {
			return err
		}
		large, err := l.measureSignups(ctx, s, nodes, few+signups, many)
		if err != nil {
			return err
		}
		report := func(what, unit string, ours []float64, floorIs string, floor []float64, g goal) {
			what = fmt.Sprintf("%d sleepers: %s", many, what)
			l.addResult(Result{Row: "q7", What: what, Unit: unit, Ours: summarize(ours), Floor: floorIs, Bare: summarize(floor), goal: g})
		}
		smallPool := fmt.Sprintf("sign-ups: the same cluster with %d customers", few)
		const signupCause = "After a sign-up, the leader plans all volumes again, and a store reports all of its volumes."
		report("a sign-up → the customer's page", "ms", large.served, smallPool, small.served, goal{stat: byMedian, maxRatio: nearFloor, cause: signupCause})
		report("processor time of a sign-up", "ms", large.cost, smallPool, small.cost, goal{stat: byMedian, maxRatio: 1.25, cause: signupCause})
		sleeping, err1 := sampleProcessorUse(ctx, nodes, max(idleWindow, sleepingWindow*time.Duration(l.percent)/100))
		memory, err2 := sampleMemoryOf(ctx, nodes)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		const restCause = "Relays visit every name each second, and stores read the stamp of every volume each minute."
		report("processor time of a node", "% of a core", sleeping, "a node: the same nodes with one customer each", idle,
			goal{stat: byMedian, maxRatio: nearFloor, cause: restCause})
		report("a node's memory for each", "KiB", growthPerChild(memoryBefore, memory, many), "", nil, sleeperMemoryGoal)
		return nil
	})
}

package workload

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// Limits on the operations, so that the search for a linearization finishes in time.
const (
	numRegisters      = 5
	maxOpsPerRegister = 1_400
	maxElements       = 600 // a cluster holds at most 1,000 trees
)

// Clients are the clients of a run. Run runs them until its context ends.
type Clients struct {
	workload Workload
	seed     uint64
	recorder *recordingClient

	mu            sync.Mutex
	opCounts      map[string]int    // operations by key
	lastValues    map[string]string // the value of each register that some client saw last
	lastNames     []string          // the list of the named pool that some client saw last
	haltsDisabled bool              // set by Awaken: clients no longer send the operations in calmKinds

	halting sync.WaitGroup // such operations in flight
}

// NewClients makes the clients of a workload.
func NewClients(w Workload, l lab.Lab, seed uint64, ops *history.Stream[history.Op]) *Clients {
	return &Clients{workload: w, seed: seed, recorder: &recordingClient{lab: l, ops: ops}, opCounts: make(map[string]int), lastValues: make(map[string]string)}
}

// Run sends operations until ctx ends, and then waits for those in flight.
func (c *Clients) Run(ctx context.Context) {
	var all sync.WaitGroup
	for i := range c.workload.Clients {
		all.Go(func() { c.runClient(ctx, i) })
	}
	all.Wait()
}

// runClient sends random operations with pauses between them. It takes a new process number after an
// operation with an unknown outcome.
func (c *Clients) runClient(ctx context.Context, number int) {
	rng := rand.New(rand.NewPCG(c.seed, uint64(number)))
	process := int(c.recorder.lastProcess.Add(1))
	for {
		if !wait.Sleep(ctx, c.workload.Pace/2+rand.N(c.workload.Pace)) {
			return
		}
		op, ok := c.randomOperation(rng)
		n := c.randomNode(rng)
		if !ok || n == nil {
			continue
		}
		// An operation in flight ends by its own timeout, not with the run.
		got := c.runOperation(context.WithoutCancel(ctx), n, process, op)
		if got.Type == history.Info {
			process = int(c.recorder.lastProcess.Add(1))
		}
		c.rememberValue(got)
	}
}

// calmKinds maps each operation that keeps the children from settling to the operation that replaces it at the end of a run.
var calmKinds = map[history.Kind]history.Kind{
	history.Stop: history.Start, history.Pause: history.Resume, history.AddNames: history.ListNames, history.RemoveNames: history.ListNames,
}

// runOperation runs op. After Awaken, it runs its replacement from calmKinds.
func (c *Clients) runOperation(ctx context.Context, n lab.Node, process int, op history.Op) history.Op {
	if calm, halts := calmKinds[op.Kind]; halts && c.tryBeginHalt() {
		defer c.halting.Done()
	} else if halts {
		op.Kind, op.Values = calm, nil
	}
	return c.recorder.runOperation(ctx, n, process, op)
}

// tryBeginHalt registers an operation from calmKinds as in flight. After Awaken it does nothing and returns false.
func (c *Clients) tryBeginHalt() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.haltsDisabled {
		c.halting.Add(1)
	}
	return !c.haltsDisabled
}

// rememberValue stores what a successful operation read or wrote, for later swaps to expect and for IsListed.
func (c *Clients) rememberValue(op history.Op) {
	if op.Type != history.OK {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch op.Kind {
	case history.Write, history.Read, history.Delete, history.Swap:
		c.lastValues[op.Key] = op.Value
	case history.ListNames:
		c.lastNames = op.Values
	}
}

// randomNode returns a node that has not left, or nil if there is none.
func (c *Clients) randomNode(rng *rand.Rand) lab.Node {
	nodes := slices.DeleteFunc(slices.Clone(c.recorder.lab.Nodes()), lab.Node.Left)
	if len(nodes) == 0 {
		return nil
	}
	return nodes[rng.IntN(len(nodes))]
}

// randomOperation returns the next operation, and false if its key has reached its limit of operations.
func (c *Clients) randomOperation(rng *rand.Rand) (history.Op, bool) {
	total := 0
	for _, n := range c.workload.Mix {
		total += n
	}
	pick := rng.IntN(total)
	var op history.Op
	for _, kind := range slices.Sorted(maps.Keys(c.workload.Mix)) {
		pick -= c.workload.Mix[kind]
		if pick < 0 {
			op.Kind = kind
			break
		}
	}
	limit := 1 << 30
	switch op.Kind {
	case history.Write, history.Read, history.Delete, history.Swap:
		op.Key, limit = fmt.Sprintf("reg-%d", rng.IntN(numRegisters)), maxOpsPerRegister
	case history.Add:
		op.Key, limit = "set", maxElements
	case history.List:
		op.Key = "set"
	case history.AddNames, history.RemoveNames:
		op.Key, op.Values = namedPool, randomNames(rng)
	case history.ListNames:
		op.Key = namedPool
	case history.Start, history.Stop:
		paths := c.workload.childPathsWhere(func(t Tree) bool { return t.Toggled })
		op.Key = paths[rng.IntN(len(paths))]
	case history.Pause, history.Resume:
		paths := c.workload.childPathsWhere(func(t Tree) bool { return t.Held })
		op.Key = paths[rng.IntN(len(paths))]
	case history.Reset: // always the same child, so that the others reach their restart limits
		op.Key = c.workload.childPathsWhere(func(t Tree) bool { return t.Period > 0 })[0]
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.opCounts[string(op.Key)]++
	if op.Kind == history.Swap {
		op.Expect = c.lastValues[op.Key]
	}
	return op, c.opCounts[op.Key] <= limit
}

// childPathsWhere returns the paths of the children of all trees that match.
func (w Workload) childPathsWhere(match func(Tree) bool) (paths []string) {
	for _, t := range w.Trees {
		for _, m := range t.Children {
			if match(t) {
				paths = append(paths, t.Name+"/"+m.ID)
			}
		}
	}
	return paths
}

// Awaken starts and resumes all children that clients may have stopped or paused, so that everything
// runs at the end. It first waits for stops, pauses and changes of names in flight, and clients send no more of them.
func (c *Clients) Awaken(ctx context.Context) error {
	c.mu.Lock()
	c.haltsDisabled = true
	c.mu.Unlock()
	c.halting.Wait()
	for _, t := range c.workload.Trees {
		for _, m := range t.Children {
			op := history.Op{Kind: history.Start, Key: t.Name + "/" + m.ID}
			switch {
			case t.Held:
				op.Kind = history.Resume
			case !t.Toggled:
				continue
			}
			if err := c.retryOnAllNodes(ctx, op); err != nil {
				return err
			}
		}
	}
	return nil
}

// Final reads each register, the set and the named pool once more, from the first node that responds.
func (c *Clients) Final(ctx context.Context) error {
	for key := range c.opCounts {
		op := history.Op{Kind: history.Read, Key: key, Final: true}
		switch {
		case key == "set":
			op.Kind = history.List
		case key == namedPool:
			op.Kind = history.ListNames
		case len(key) < 4 || key[:4] != "reg-":
			continue
		}
		if err := c.retryOnAllNodes(ctx, op); err != nil {
			return err
		}
	}
	return nil
}

// retryOnAllNodes sends op to one node after another, for up to three rounds, until it succeeds or is
// refused.
func (c *Clients) retryOnAllNodes(ctx context.Context, op history.Op) error {
	process := int(c.recorder.lastProcess.Add(1))
	var last history.Op
	for range 3 {
		for _, n := range c.recorder.lab.Nodes() {
			if n.Left() {
				continue
			}
			last = c.recorder.runOperation(ctx, n, process, op)
			if last.Type == history.OK || last.Error == history.Refused {
				return nil
			}
			if last.Type == history.Info {
				process = int(c.recorder.lastProcess.Add(1))
			}
		}
	}
	return fmt.Errorf("cannot %s %s at any node: %s", op.Kind, op.Key, last.Error)
}

package stoporder

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

const (
	// maxWait limits how long a child waits for the children that start after it.
	maxWait = 30 * time.Second
	// maxDrain limits how long a child waits for its connections.
	maxDrain = 3 * time.Second
)

// Child is what the last order says about a run. With the zero value, the run starts after no other child.
type Child struct {
	Position *tree.Position
	HasLease bool
	Grace    time.Duration
	// Uses is the result of Program.Used.
	Uses []string
}

// Moment is the state of a stopping node.
type Moment struct {
	Running []tree.Ref
	// Elapsed is the time since the node began to stop. After Limit, all children are killed.
	Elapsed, Limit time.Duration
	IsLeaseFailing bool
}

// Stop says that a run must get its stop signal when its connections have ended, and at the latest after Drain.
type Stop struct {
	Ref   tree.Ref
	Drain time.Duration
}

// Sequence is one stop of a node.
type Sequence struct {
	nodeName  string
	children  map[tree.Ref]Child
	stoppedAt map[tree.Ref]time.Duration // as Moment.Elapsed
}

// New begins the stop of the node with this name.
func New(nodeName string, children map[tree.Ref]Child) *Sequence {
	return &Sequence{nodeName, children, make(map[tree.Ref]time.Duration)}
}

// Next returns the runs whose turn has come. It returns each run only once.
func (s *Sequence) Next(m Moment) (stops []Stop) {
	waitLeft := max(0, min(m.Limit/3, maxWait)-m.Elapsed)
	all := s.groupOf(m.Running)
	hasOthers, hasUnneededOthers := s.findOthers(m.Running)
	waitsForUsers := s.findWaitingForUsers(m, all)
	for _, ref := range m.Running {
		if _, isStopped := s.stoppedAt[ref]; isStopped {
			continue
		}
		position := s.positionOf(ref)
		isAwaited := all.hasPredecessorOf(position)
		waits, drain := waitLeft > 0 && (all.hasSuccessorOf(ref.Path, position) || waitsForUsers[ref]), waitLeft
		if s.isEachNode(ref) {
			// An instance must not wait for a child that waits for an instance itself.
			waits = waits || m.Elapsed < m.Limit/4*3 && (hasUnneededOthers || hasOthers && !isAwaited)
			drain = (m.Limit - m.Elapsed) / 3
		}
		switch {
		case waits && m.IsLeaseFailing && s.children[ref].HasLease:
			drain = 0
		case waits:
			continue
		case isAwaited && waitLeft > 0: // its connections must not use up the time for which others wait
			drain = waitLeft / 2
		}
		s.stoppedAt[ref] = m.Elapsed
		stops = append(stops, Stop{ref, min(drain, maxDrain)})
	}
	return stops
}

// IsOverdue reports whether the grace period of a run has passed since Next returned it.
func (s *Sequence) IsOverdue(ref tree.Ref, elapsed time.Duration) bool {
	at, isStopped := s.stoppedAt[ref]
	return isStopped && elapsed >= at+s.graceOf(ref)
}

func (s *Sequence) graceOf(ref tree.Ref) time.Duration {
	return cmp.Or(s.children[ref].Grace, tree.DefaultGrace)
}

// isEachNode reports whether a run is an each_node instance. Those have the name of their node.
func (s *Sequence) isEachNode(ref tree.Ref) bool { return path.Base(ref.Path) == s.nodeName }

func (s *Sequence) positionOf(ref tree.Ref) tree.Position {
	return *cmp.Or(s.children[ref].Position, &tree.Position{})
}

// findOthers reports whether there is a run that is no each_node instance, and whether there is such a run that no
// instance starts after.
func (s *Sequence) findOthers(running []tree.Ref) (hasOthers, hasUnneeded bool) {
	others := slices.DeleteFunc(slices.Clone(running), s.isEachNode)
	instances := s.groupOfInstances(running)
	isUnneeded := func(ref tree.Ref) bool { return !instances.hasSuccessorOf(ref.Path, s.positionOf(ref)) }
	return len(others) > 0, slices.ContainsFunc(others, isUnneeded)
}

// group combines the positions of runs, so that a run need not be compared with each of them.
type group struct {
	// lowestIndex has an entry for each path at or above a run.
	lowestIndex, highestAfter map[string]int
}

func (s *Sequence) groupOf(runs []tree.Ref) group {
	g := group{make(map[string]int), make(map[string]int)}
	for _, ref := range runs {
		position := s.positionOf(ref)
		for at := range pathsUpFrom(ref.Path) {
			if lowest, found := g.lowestIndex[at]; !found || position.Index[at] < lowest {
				g.lowestIndex[at] = position.Index[at]
			}
		}
		for at, count := range position.After {
			g.highestAfter[at] = max(g.highestAfter[at], count)
		}
	}
	return g
}

// groupOfInstances returns the group of the each_node instances among runs.
func (s *Sequence) groupOfInstances(runs []tree.Ref) group {
	return s.groupOf(slices.DeleteFunc(slices.Clone(runs), func(ref tree.Ref) bool { return !s.isEachNode(ref) }))
}

func (g group) hasSuccessorOf(worker string, position tree.Position) bool {
	for at := range pathsUpFrom(worker) {
		if position.Index[at] < g.highestAfter[at] {
			return true
		}
	}
	return false
}

func (g group) hasPredecessorOf(position tree.Position) bool {
	for at, count := range position.After {
		if lowest, found := g.lowestIndex[at]; found && lowest < count {
			return true
		}
	}
	return false
}

// pathsUpFrom yields the path of a worker, and then the paths of the supervisors above it.
func pathsUpFrom(worker string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(worker); end > 0 && yield(worker[:end]); {
			end = strings.LastIndexByte(worker[:end], '/')
		}
	}
}

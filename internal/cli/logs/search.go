package logs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
)

// This file reads what children wrote on nodes where they ran earlier. The command asks each node by name,
// which works with nodes of every version.

// maxSearchRequests limits a search on all nodes, which takes one request for each child and node. A larger
// search asks only the nodes that the recent decisions about each child name.
const maxSearchRequests = 2000

// logListTimeout is how long a node may take to list its logs.
const logListTimeout = 5 * time.Second

// logSource is the log of one child on one node.
type logSource struct {
	path, node string
	opt        client.LogOptions
}

// earlierLogs reads the logs of some workers on all nodes except the one where each runs or last ran.
type earlierLogs struct {
	logReader
	statuses map[string]apitype.NodeState // of the nodes, by name; nil if the caller may not list them
	allNodes bool                         // also ask the nodes that a child's decisions do not name

	mu       sync.Mutex
	failures map[string]string // why a node could not be asked, by its name
	// unreachable has the node of each worker whose node is suspect or lost, by the worker's path.
	unreachable map[string]string
}

// earlierResult says what readEarlierLogs has found.
type earlierResult struct {
	hasLogs   bool
	hasLines  bool
	isRemoved bool // the worker is no longer in a tree, so its last node was read together with the others
	// unreachable is earlierLogs.unreachable.
	unreachable map[string]string
}

// readEarlierLogs buffers the lines that the workers wrote on earlier nodes, and the lines of the removed workers below
// the paths in parents. It names the nodes that it could not ask on stderr.
func (r logReader) readEarlierLogs(workers, parents []string) (earlierResult, error) {
	if r.opt.Node != "" && len(parents) == 0 || r.opt.Tail < 0 || r.opt.Follow && !r.opt.All {
		return earlierResult{}, nil
	}
	ctx, cancel := context.WithCancelCause(r.c.Context)
	defer cancel(nil)
	e := &earlierLogs{logReader: r, failures: make(map[string]string), unreachable: make(map[string]string)}
	e.listNodes(ctx, len(workers))
	isRemoved := e.allNodes && len(workers) == 1 && r.canSearchRemovedChild(ctx, workers[0])
	sources := make([][]logSource, len(workers))
	forEachInParallel(len(workers), func(i int) { sources[i] = e.findSources(ctx, workers[i]) })
	all := slices.Concat(sources...)
	if isRemoved {
		for node := range e.statuses {
			all = append(all, logSource{workers[0], node, r.opt})
		}
	}
	for _, parent := range parents {
		for _, removed := range e.findRemovedWorkers(ctx, parent, workers) {
			if !slices.Contains(all, removed) {
				all = append(all, removed)
				r.out.text.PathWidth = max(r.out.text.PathWidth, len(removed.path))
			}
		}
	}
	r.out.buffering = true
	forEachInParallel(len(all), func(i int) { e.readSource(ctx, cancel, all[i]) })
	if ctx.Err() != nil {
		return earlierResult{}, context.Cause(ctx)
	}
	for _, node := range slices.Sorted(maps.Keys(e.failures)) {
		fmt.Fprintf(r.c.App.ErrWriter, "warning: lines may be missing: could not ask node %s: %s\n", show.Clean(node), show.Clean(e.failures[node]))
	}
	return earlierResult{len(all) > 0, len(r.out.buffered.lines) > 0, isRemoved, e.unreachable}, nil
}

// canSearchRemovedChild reports whether path is a child that has a log but is no longer in any tree, and
// whether the options allow searching it.
func (r logReader) canSearchRemovedChild(ctx context.Context, path string) bool {
	if r.opt.Follow || r.opt.Run != 0 {
		return false
	}
	_, err := r.cl.Why(ctx, path)
	return connect.IsNotFound(err) && r.cl.Logs(ctx, path, client.LogOptions{Tail: -1}, func(apitype.LogLine) error { return nil }) == nil
}

// forEachInParallel calls f for 0 to n-1, at most maxParallelReads at a time.
func forEachInParallel(n int, f func(i int)) {
	slots := make(chan struct{}, maxParallelReads)
	var all sync.WaitGroup
	for i := range n {
		slots <- struct{}{}
		all.Go(func() {
			f(i)
			<-slots
		})
	}
	all.Wait()
}

// listNodes reads the status of the nodes, and decides whether to ask all of them. A search does, because
// the cluster remembers only the last decisions about a child.
func (e *earlierLogs) listNodes(ctx context.Context, workers int) {
	nodes, err := e.cl.Nodes(ctx)
	if err != nil {
		return // the decisions still name the recent nodes
	}
	e.statuses = make(map[string]apitype.NodeState, len(nodes))
	for _, n := range nodes {
		e.statuses[n.Name] = n.Status
	}
	e.allNodes = !e.opt.Since.IsZero() || e.opt.Grep != "" || e.opt.Run != 0
	if e.allNodes && e.opt.Node == "" && workers*len(nodes) > maxSearchRequests {
		e.allNodes = false
		fmt.Fprintf(e.c.App.ErrWriter, "warning: %d children on %d nodes are too many to ask every node, so only the recent nodes of each child are searched; "+
			"name fewer children to search all nodes\n", workers, len(nodes))
	}
}

// findSources returns the logs that a worker may have on earlier nodes.
func (e *earlierLogs) findSources(ctx context.Context, path string) (sources []logSource) {
	if e.opt.Node != "" {
		return nil
	}
	y, err := e.cl.Why(ctx, path)
	if err != nil || y.Child.Supervisor {
		return nil // reading the log on its current node reports what is wrong
	}
	if y.Child.Unreachable {
		e.mu.Lock()
		e.unreachable[path] = y.Child.Node
		e.mu.Unlock()
	}
	opt := optionsForRun(e.opt, y)
	if opt.Run < 0 || opt.Run > 0 && y.Child.Job == nil {
		return nil // only the runs of a job have the same numbers on all nodes
	}
	nodes, last := make(map[string]bool), ""
	for _, d := range y.Decisions {
		if d.Path == path && d.Node != "" {
			nodes[d.Node], last = true, d.Node
		}
	}
	for name := range e.statuses {
		nodes[name] = nodes[name] || e.allNodes
	}
	delete(nodes, cmp.Or(opt.Node, y.Child.Node, last))
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		if nodes[node] {
			sources = append(sources, logSource{path, node, opt})
		}
	}
	return sources
}

// findRemovedWorkers returns the logs below parent that belong to none of the present workers.
func (e *earlierLogs) findRemovedWorkers(ctx context.Context, parent string, present []string) []logSource {
	if e.opt.Run != 0 {
		return nil
	}
	nodes := slices.Sorted(maps.Keys(e.statuses))
	if e.opt.Node != "" {
		nodes = []string{e.opt.Node}
	}
	found := make([][]logSource, len(nodes))
	forEachInParallel(len(nodes), func(i int) {
		for _, path := range e.listLogs(ctx, parent, nodes[i]) {
			if !slices.Contains(present, path) {
				found[i] = append(found[i], logSource{path, nodes[i], e.opt})
			}
		}
	})
	all := slices.Concat(found...)
	if len(all) > maxSearchRequests {
		fmt.Fprintf(e.c.App.ErrWriter, "warning: only %d of the %d logs of removed children are read; name fewer children, or a --node\n", maxSearchRequests, len(all))
	}
	return all[:min(len(all), maxSearchRequests)]
}

// listLogs returns the paths of the logs that a node has at or below parent.
func (e *earlierLogs) listLogs(ctx context.Context, parent, node string) []string {
	if !e.canAsk(node) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logListTimeout)
	defer cancel()
	paths, err := e.cl.LogNames(ctx, parent, node)
	reason, _, _ := strings.Cut(fmt.Sprint(err), "\n")
	if err != nil && e.allNodes {
		e.mu.Lock()
		defer e.mu.Unlock()
		fmt.Fprintf(e.c.App.ErrWriter, "warning: lines may be missing: could not ask node %s for removed children: %s\n", show.Clean(node), show.Clean(reason))
	}
	return paths
}

// canAsk reports whether a node may answer. If not, it records why.
func (e *earlierLogs) canAsk(node string) bool {
	switch status, isMember := e.statuses[node]; {
	case !isMember && e.statuses != nil && node != e.opt.Node: // --node may be an id
		e.recordFailure(node, "it is no longer in the cluster")
	case status == apitype.NodeLeft:
		e.recordFailure(node, "it is stopped")
	case status == apitype.NodeLost || status == apitype.NodeSuspect:
		e.recordFailure(node, "it is unreachable")
	}
	return !e.hasFailed(node)
}

// readSource buffers the lines of one log, unless its node has failed to answer already. If the buffer is
// full, it calls cancelAll.
func (e *earlierLogs) readSource(ctx context.Context, cancelAll func(error), s logSource) {
	if !e.canAsk(s.node) {
		return
	}
	s.opt.Node, s.opt.Follow = s.node, false
	err := e.cl.Logs(ctx, s.path, s.opt, func(l apitype.LogLine) error {
		return e.out.printOrBuffer(pathLine{Path: s.path, LogLine: l, earlierNode: s.node})
	})
	switch {
	case errors.Is(err, errTooMuchToMerge):
		cancelAll(errTooMuchToMerge)
	case err != nil && !connect.IsNotFound(err):
		reason, _, _ := strings.Cut(err.Error(), "\n")
		e.recordFailure(s.node, reason)
	}
}

func (e *earlierLogs) recordFailure(node, reason string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failures[node] = cmp.Or(e.failures[node], reason)
}

func (e *earlierLogs) hasFailed(node string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.failures[node] != ""
}

// keepLastLines applies the limit of opt again to each child that has lines from earlier nodes, since each
// node has sent that many. lines are sorted by time. As on a node, the start or end of a run does not count,
// and is left out if it is older than a line that is left out.
func keepLastLines(lines []bufferedLine, opt client.LogOptions) []bufferedLine {
	if opt.All {
		return lines
	}
	hasEarlierNode := make(map[string]bool)
	for _, line := range lines {
		l := line.origin
		hasEarlierNode[l.Path] = hasEarlierNode[l.Path] || l.earlierNode != ""
	}
	var kept []bufferedLine
	counts, isCut := make(map[[2]string]int), make(map[string]bool)
	for _, line := range slices.Backward(lines) {
		l := line.origin
		key := [2]string{l.Path}
		if opt.Last == 0 {
			key[1] = cmp.Or(l.Source, l.Stream)
		}
		switch {
		case !hasEarlierNode[l.Path]:
		case l.Event != "" && isCut[l.Path]:
			continue
		case l.Event != "":
		case counts[key] >= cmp.Or(opt.Last, opt.Tail):
			isCut[l.Path] = true
			continue
		default:
			counts[key]++
		}
		kept = append(kept, line)
	}
	slices.Reverse(kept)
	return kept
}

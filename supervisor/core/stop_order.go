package core

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/dependency"
	"github.com/selfware/selfware/tree"
)

// This file orders the workers that one Stop or Delete ends. A worker waits for its clients among them: the workers that name
// it in StartsAfter or Uses, directly or not. It waits for at most dependency.MaxStopWait, which also covers a client whose
// node does not answer. No other kind of stop waits for clients, because a client with a long grace period would hold up the
// restart or the update of a database.
//
// Workers in a cycle do not wait for each other. The order of siblings counts in finding cycles, so this wait and that of
// mayStop never block each other.

// orderedStop is the part that a stopping life has in a Stop or a Delete. It is replaced, never modified.
type orderedStop struct {
	// Command is the epoch of the input. Unlike life.Next, it stays when the life joins another batch.
	Command tree.Epoch `json:"command"`
	// Client is the path of one client that the life waits for, at most until the cluster time Until. Both are zero if the
	// life does not wait.
	Client string        `json:"client,omitempty"`
	Until  time.Duration `json:"until,omitempty"`
}

func (l *life) waitsForClient() bool { return l.Stop != nil && l.Stop.Client != "" }

func (l *life) isStoppedBy(command tree.Epoch) bool {
	return l.Stop != nil && l.Stop.Command == command
}

func (sv *supervision) setOrderedStop(n *node, stop orderedStop) {
	n.life.Stop = &stop
	sv.changes.markChanged(n)
}

// orderStops makes the workers that the current input has stopped wait for their clients.
func (sv *supervision) orderStops(stopped []*node) {
	if sv.oldRulesLackStopOrder() {
		return
	}
	if sv.host != "" || len(stopped) < 2 || !slices.ContainsFunc(stopped, sv.nodes.hasNamedChildren) {
		return
	}
	for _, n := range stopped {
		if n.life.Phase == tree.PhaseStopping {
			sv.setOrderedStop(n, orderedStop{Command: sv.epoch})
		}
	}
	clients := sv.findStoppingClients(sv.epoch)
	for _, n := range stopped {
		// A life without a process serves no client, and would start during the wait.
		if client := clients[n]; client != nil && n.life.Spawned && !n.life.Halted {
			sv.setOrderedStop(n, orderedStop{Command: sv.epoch, Client: client.path, Until: sv.at.Time + dependency.MaxStopWait})
		}
	}
}

// updateClientWaits ends the waits that are overdue, or whose last client has exited. It searches the tree again only when
// the client that a life has stored is gone.
func (sv *supervision) updateClientWaits() {
	var found map[tree.Epoch]map[*node]*node
	for _, n := range sv.queue.listClientWaits() {
		stop := *n.life.Stop
		switch client := sv.nodes.byPath[stop.Client]; {
		case sv.at.Time >= stop.Until || n.parent == nil:
			sv.setOrderedStop(n, orderedStop{Command: stop.Command})
			continue
		case client != nil && client.life.isStoppedBy(stop.Command):
			continue
		case found == nil:
			found = make(map[tree.Epoch]map[*node]*node)
		}
		if found[stop.Command] == nil {
			found[stop.Command] = sv.findStoppingClients(stop.Command)
		}
		next := orderedStop{Command: stop.Command}
		if client := found[stop.Command][n]; client != nil {
			next.Client, next.Until = client.path, stop.Until
		}
		sv.setOrderedStop(n, next)
	}
}

// listClientWaits returns the workers that wait for a client. releaseOrders checks them in each Step, so they are in one of
// its two queues.
func (oq *orderQueue) listClientWaits() (waiting []*node) {
	for _, queue := range [][]*node{oq.due, oq.blocked[blocker{kind: byNextStep}]} {
		for _, n := range queue {
			if n.life.waitsForClient() {
				waiting = append(waiting, n)
			}
		}
	}
	return waiting
}

// nextClientWaitEnd returns the first cluster time at which a worker has waited long enough for its clients.
func (oq *orderQueue) nextClientWaitEnd() (at time.Duration, ok bool) {
	for _, n := range oq.listClientWaits() {
		if until := n.life.Stop.Until; !ok || until < at {
			at, ok = until, true
		}
	}
	return at, ok
}

// findStoppingClients returns one client that is still stopping for each worker of a command that has such a client.
func (sv *supervision) findStoppingClients(command tree.Epoch) map[*node]*node {
	// The vertex index[n] stands for n with all workers below it. The vertex size+index[n] stands for the workers that the
	// strategies start before n.
	nodes, index, needs := make([]*node, 0, sv.nodes.size), make(map[*node]int, sv.nodes.size), make(dependency.Graph, 2*sv.nodes.size)
	sv.nodes.root.walk(func(n *node) { index[n], nodes = len(nodes), append(nodes, n) })
	var clients []int
	sv.nodes.root.walk(func(n *node) {
		own, earlier := index[n], sv.nodes.size+index[n]
		if s := n.parent; s != nil {
			needs[index[s]], needs[earlier] = append(needs[index[s]], own), []int{sv.nodes.size + index[s]}
			if s.strategy.Ordered() && n.pos > 0 {
				previous := index[s.children[n.pos-1]]
				needs[earlier] = []int{previous, sv.nodes.size + previous}
			}
		}
		if !n.isWorker() {
			return
		}
		for _, named := range sv.nodes.listNamedChildren(n) {
			needs[own] = append(needs[own], index[named])
		}
		if len(needs[own]) > 0 && n.life.isStoppedBy(command) {
			clients = append(clients, own)
		}
		needs[own] = append(needs[own], earlier)
	})
	found := make(map[*node]*node)
	for i, client := range needs.FindClients(clients)[:sv.nodes.size] {
		if client != dependency.NoClient && nodes[i].life.isStoppedBy(command) {
			found[nodes[i]] = nodes[client]
		}
	}
	return found
}

func (ni *nodeIndex) hasNamedChildren(n *node) bool { return len(ni.listNamedChildren(n)) > 0 }

// listNamedChildren returns the children of this tree that the worker n names in StartsAfter or Uses.
func (ni *nodeIndex) listNamedChildren(n *node) (named []*node) {
	for _, on := range n.spec.StartsAfter {
		named = append(named, ni.siblingOf(n.childInSpec(), on.ID))
	}
	for _, use := range n.spec.Program.Used() {
		path, _, _ := strings.Cut(use, ":")
		named = append(named, ni.byPath[path])
	}
	return slices.DeleteFunc(named, func(y *node) bool { return y == nil || y.parent == nil })
}

// describeClientWait says which client the worker n waits for.
func (n *node) describeClientWait() text {
	return newMessage("order.stop", text(n.life.Stop.Client), durationText(dependency.MaxStopWait))
}

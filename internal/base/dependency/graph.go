package dependency

import (
	"cmp"
	"slices"
	"time"
)

// MaxStopWait limits how long a worker waits for its clients after a stop or a delete. It is a rule of level 7, so another
// value needs a new level.
const MaxStopWait = 30 * time.Second

// NoClient is the result of FindClients for a vertex that no client needs.
const NoClient = -1

// Graph lists, for each vertex, the vertices that it needs. A vertex is an index into the graph.
type Graph [][]int

// Components returns a number for each vertex. Two vertices have the same number exactly if they are in a cycle. Otherwise a
// vertex has a higher number than all vertices that it needs.
func (g Graph) Components() []int {
	s := componentSearch{g: g, visitedAt: make([]int, len(g)), component: make([]int, len(g))}
	for v := range g {
		if s.visitedAt[v] == 0 {
			s.visit(v)
		}
	}
	return s.component
}

// FindClients returns, for each vertex, the highest of the clients that need it, directly or not, and are in no cycle with it.
func (g Graph) FindClients(clients []int) []int {
	component := g.Components()
	// By component: the highest client that needs it, and the highest client in it.
	outside, inside := slices.Repeat([]int{NoClient}, len(g)+1), slices.Repeat([]int{NoClient}, len(g)+1)
	for _, v := range clients {
		inside[component[v]] = max(inside[component[v]], v)
	}
	clientsFirst := make([]int, len(g))
	for v := range g {
		clientsFirst[v] = v
	}
	slices.SortFunc(clientsFirst, func(a, b int) int { return cmp.Compare(component[b], component[a]) })
	found := make([]int, len(g))
	for _, v := range clientsFirst {
		own := component[v]
		found[v] = outside[own]
		for _, needed := range g[v] {
			if other := component[needed]; other != own {
				outside[other] = max(outside[other], outside[own], inside[own])
			}
		}
	}
	return found
}

// componentSearch is the state of Tarjan's algorithm. Visits and components are numbered from 1.
type componentSearch struct {
	g                    Graph
	visitedAt, component []int
	visits, components   int
	// open has the visited vertices that have no component yet.
	open []int
}

// visit searches from v, and returns the earliest visit among the open vertices that v reaches.
func (s *componentSearch) visit(v int) (earliest int) {
	s.visits++
	s.visitedAt[v], earliest = s.visits, s.visits
	first := len(s.open)
	s.open = append(s.open, v)
	for _, needed := range s.g[v] {
		if s.visitedAt[needed] == 0 {
			earliest = min(earliest, s.visit(needed))
		} else if s.component[needed] == 0 {
			earliest = min(earliest, s.visitedAt[needed])
		}
	}
	if earliest == s.visitedAt[v] {
		s.components++
		for _, member := range s.open[first:] {
			s.component[member] = s.components
		}
		s.open = s.open[:first]
	}
	return earliest
}

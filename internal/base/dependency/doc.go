// Package dependency has what the stops that follow dependencies share: a search for cycles, and the limit of their wait.
//
// The package is pure. Its results depend only on the graph, so replicas may store what follows from them.
package dependency

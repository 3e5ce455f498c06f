// Package inspect has the commands that show the state of a cluster: status, tree, nodes, events, why and top.
package inspect

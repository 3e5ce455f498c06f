// Package function has the types of a Go function that the cluster runs as a child (func: in a tree file).
//
// A program registers its functions with the node that is embedded in it: see node.Start. A function runs only on nodes whose
// program has registered its name. cluster.Func and cluster.Life are other names for the same types.
package function

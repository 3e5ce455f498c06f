// Package function lets a program register functions with the node that is embedded in it. The cluster
// runs them as children (func: in a tree file), but only on nodes whose program has registered the name.
//
// Programs use it through cluster.Func, cluster.Life and cluster.Node.Register, or through
// node.Start. Package internal/agent/table runs the functions.
package function
